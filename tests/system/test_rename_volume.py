"""A new name for a VRRP instance that a volume and the synchronisation of connections follow."""

import pytest

from netconf import stays, wait_for
from test_rename_traffic import commit
from test_volume_vrrp import FOLLOWS, fixture_node, instance  # noqa: F401 (a fixture)
from volume import volumes

pytestmark = pytest.mark.kernel


def test_rename_keeps_what_follows_an_instance(ipvs, node):
    def roles_hold():
        return node.is_("role", "Primary") and "master sync" in ipvs("-L", "--daemon")

    assert node.set(instance() + volumes(FOLLOWS)) == ""
    commit(node.daemon, "set director main sync-daemon vrrp-instance web master interface vr0")
    wait_for(roles_hold, "the roles", pause=0.2)
    seen = len(node.daemon.log())
    commit(node.daemon, "rename vrrp instance web front")
    stays(roles_hold, "the roles", 2, 0.2)
    since = node.daemon.log()[seen:]
    assert "is renamed to front" in since and ": from " not in since and "daemon" not in since
    commit(node.daemon, "rename vrrp instance front web", "delete director main sync-daemon")
