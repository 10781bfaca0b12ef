"""A new name for a VRRP instance that a volume and the synchronisation of connections follow."""

import pytest

from cli import Terminal, noria
from kit.commands import commit
from kit.volume_vrrp import FOLLOWS, fixture_node, instance  # noqa: F401 (a fixture)
from netconf import stays, wait_for
from volume import volumes

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]


def test_rename_keeps_what_follows_an_instance(ipvs, node):
    def roles_hold():
        return node.is_("role", "Primary") and "master sync" in ipvs("-L", "--daemon")

    assert node.set(instance() + volumes(FOLLOWS)) == ""
    commit(node.daemon, "set director main sync-daemon vrrp-instance web master interface vr0")
    wait_for(roles_hold, "the roles", pause=0.2)
    seen = len(node.daemon.log())
    assert noria(node.daemon, "rename", "web", "front").status == 0
    assert Terminal(node.daemon, "commit").end().lines == ["Committed."]
    stays(roles_hold, "the roles", 2, 0.2)
    since = node.daemon.log()[seen:]
    assert "is renamed to front" in since and ": from " not in since and "daemon" not in since

    # Another instance can have another master.
    assert noria(node.daemon, "load", "-", text="""
        set vrrp instance other interface vr0 vrid 99 virtual-address 10.9.0.99/24
        set volume r0 vrrp-instance other""").status == 0
    asked = Terminal(node.daemon, "commit")
    asked.wait_for("[y/N]")
    asked.type("n\n")
    assert "This commit stops or unmounts the volume r0, unless" in asked.end().out
    commit(node.daemon, "discard", "rename vrrp instance front web",
           "delete director main sync-daemon")
