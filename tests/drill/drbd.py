"""What DRBD itself says of its resources, in the words that DRBD 8.4 has in /proc/drbd."""

import dataclasses
import re

AT_REST = ("StandAlone", "WFConnection", "Connected", "PausedSyncS", "PausedSyncT")
APART = ("StandAlone", "Disconnecting", "Unconnected", "Timeout", "BrokenPipe", "NetworkFailure",
         "ProtocolError", "TearDown", "WFConnection", "WFReportParams")
WORDS_OF_8_4 = {"Connecting": "WFConnection", "Off": "WFReportParams", "Established": "Connected"}


@dataclasses.dataclass
class Device:
    """A volume of a resource on one node."""

    minor: str
    backing: str  # the disk's path, or "none"
    connection: str = "StandAlone"
    role: str = "Secondary"
    disk: str = "Diskless"
    peer_disk: str = "DUnknown"


@dataclasses.dataclass
class Resource:
    """A resource on one node; one that is down has no devices."""

    devices: dict[str, Device] = dataclasses.field(default_factory=dict)  # by volume number
    options: dict[str, str] = dataclasses.field(default_factory=dict)  # those that are not default

    @property
    def up(self) -> bool:
        return bool(self.devices)

    @property
    def primary(self) -> bool:
        return any(device.role == "Primary" for device in self.devices.values())

    @property
    def connected(self) -> bool:
        return any(device.connection not in APART for device in self.devices.values())

    @property
    def alone(self) -> bool:
        """It does not try to reach its peer."""
        return all(device.connection == "StandAlone" for device in self.devices.values())

    @property
    def in_sync(self) -> bool:
        return self.up and all(
            (device.connection, device.disk, device.peer_disk) == (
                "Connected", "UpToDate", "UpToDate") for device in self.devices.values())

    @property
    def has_data(self) -> bool:
        """Each volume has current data within reach."""
        return self.up and all("UpToDate" in (device.disk, device.peer_disk)
                               for device in self.devices.values())

    def __str__(self) -> str:
        return ",".join(f"{device.role} {device.connection} {device.disk}"
                        for device in self.devices.values()) or "down"


def parse_states(proc: str) -> dict[str, list[str]]:
    """Connection, role, disk and the peer's disk by minor, from the text of /proc/drbd."""
    return {minor: state for minor, *state in re.findall(
        r"^ *(\d+): cs:(\w+) ro:(\w+)/\w+ ds:(\w+)/(\w+)", proc, re.M)}


def parse_events(events: str) -> dict[str, list[str]]:
    """The same from 'drbdsetup events2 --now', as DRBD 9 has no states in /proc/drbd."""
    objects = {}
    for kind, rest in re.findall(r"^exists (\S+) (.*)", events, re.M):
        fields = dict(re.findall(r"([\w-]+):(\S*)", rest))
        objects[kind, fields["name"], fields.get("volume")] = fields
    states = {}
    for (kind, name, volume), device in objects.items():
        if kind != "device":
            continue
        link = objects.get(("connection", name, None), {}).get("connection", "StandAlone")
        copy = objects.get(("peer-device", name, volume), {})
        word = copy.get("replication", "Off") if link == "Connected" else link
        states[device["minor"]] = [
            WORDS_OF_8_4.get(word, word), objects.get(("resource", name, None), {}).get("role", ""),
            device["disk"], copy.get("peer-disk", "DUnknown")]
    return states


def parse(shown: str, states: dict[str, list[str]]) -> dict[str, Resource]:
    """The resources by name, from the output of 'drbdsetup show' and the states by minor."""
    resources = {}
    for name, body in re.findall(r'^resource "?(\w+)"? \{(.*?)^\}', shown, re.M | re.S):
        options = re.findall(r'^\s*([\w-]+)\s+"?([^";\n{]+)"?;', body, re.M)
        resource = Resource(options=dict(options))
        for number, minor, backing in re.findall(
                r'volume (\d+) \{\s*device\s+minor (\d+);(?:\s*disk\s+"([^"]+)";)?', body):
            resource.devices[number] = Device(minor, backing or "none", *states.get(minor, ()))
        resources[name] = resource
    return resources
