"""Which settings of the drill hold for both members of a device group, and how changes merge."""

from typing import Mapping, TypeVar

MARK = "snmp-agent location"  # each commit of a step sets it: it tells which configuration runs
CONTACT = "snmp-agent contact"  # the plain commit after each step sets it
LOCAL = ("storage ", "netconf-server listen ", "snmp-agent listen ")
# The first commit gives these a shared value. Later commits give them member values.
OVERRIDDEN = tuple(f"vrrp instance web {leaf}"
                   for leaf in ("priority", "interface", "virtual-router-id"))
MEMBER_VALUES = (MARK, CONTACT, *OVERRIDDEN)

Key = TypeVar("Key")
Value = TypeVar("Value")


def is_shared(path: str) -> bool:
    return not path.startswith(LOCAL) and path not in MEMBER_VALUES


def shared_part(configuration: Mapping[str, str]) -> dict[str, str]:
    return {path: value for path, value in configuration.items() if is_shared(path)}


def merge(base: Mapping[Key, Value], *sides: Mapping[Key, Value]) -> dict[Key, Value]:
    """The base with the changes of all sides. No two sides may have changed the same key."""
    merged = {key: value for key, value in base.items() if all(key in side for side in sides)}
    for side in sides:
        merged |= {key: value for key, value in side.items() if base.get(key) != value}
    return merged
