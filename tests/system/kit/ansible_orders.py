"""The Ansible module 'order', called without Ansible."""

import sys

import yaml

from playbooks import PLAYBOOKS

sys.path.append(str(PLAYBOOKS))

from plugins.modules import order as module  # noqa: E402
from plugins.plugin_utils import orders  # noqa: E402


def give(node, order, check=False, **options):
    defaults = {name: option.get("default") for name, option
                in yaml.safe_load(module.DOCUMENTATION)["options"].items()}
    with node.session() as session:
        return orders.give(session, {**defaults, "order": order, "wait": False, **options}, check)


def held(node, leaf="kind"):
    """A leaf of each order in force."""
    with node.session() as session:
        data = session.get(orders.noria("virtual-server", "virtual-servers"))
    return {f"{each.findtext('address')}:{each.findtext('port')}": each.findtext(f"order/{leaf}")
            for each in data.iterfind(".//order/..")}


def settle(node, order, **options):
    """Check mode foresees a change and makes none. A second run changes nothing."""
    before = held(node)
    assert give(node, order, True, **options)["changed"] and held(node) == before
    result = give(node, order, **options)
    assert result["changed"]
    assert not any(give(node, order, check, **options)["changed"] for check in (True, False))
    return result
