"""New names in a device group with real keepalived: no address moves, and orders stay."""

import re

from group_sync import in_sync
from kit.group_orders import agree
from kit.nodes import SECOND
from kit.pairs import fixture_pair, instance  # noqa: F401 (a fixture)
from netconf import wait_for


def changes_of_state(members):
    return [re.findall(r"(?:instance|group) \S+: from .*", member.log()) for member in members]


def test_rename_in_a_group_moves_no_address(pair):
    alpha, bravo = pair
    alpha.do("fail-over", "web")
    bravo.comes_to_serve()
    before = changes_of_state(pair)
    bravo.commit("rename vrrp instance web front")
    bravo.keeps_serving()
    assert changes_of_state(pair) == before
    assert re.search(r"front +fault, handed over .* fail-over by root", alpha.noria("vrrp").out)
    assert "--member alpha vrrp instance front priority 150" in bravo.do("config")

    # Only its readiness keeps alpha from preempting now.
    alpha.do("resume")
    alpha.comes_to_serve()
    alpha.commit("set vrrp instance front track-readiness true", *instance("inner", 52, SECOND),
                 "set vrrp sync-group both member front", "set vrrp sync-group both member inner")
    alpha.comes_to_serve(SECOND)
    alpha.stop_service()
    bravo.comes_to_serve()
    bravo.comes_to_serve(SECOND)
    wait_for(lambda: alpha.vrrp_state("front") == "backup", "alpha to be a backup", pause=0.2)
    bravo.keeps_serving()
    before = changes_of_state(pair)
    alpha.commit("rename vrrp instance front outer", "rename vrrp sync-group both all",
                 "rename virtual-server web shop")
    bravo.keeps_serving()
    bravo.keeps_serving()
    assert changes_of_state(pair) == before
    assert [one.vrrp_state("outer") for one in pair] == ["backup", "master"]
    alpha.start_service()
    alpha.comes_to_serve()

    # A member that was away follows, and the order can still be ended for all.
    alpha.do("drain", "shop", "127.0.0.1", "--timeout", "0")
    agree(pair, {"127.0.0.1": "drain"})
    bravo.stop()
    alpha.wait_for_present()
    alpha.commit("rename shop web")
    bravo.start()
    in_sync(*pair)
    agree(pair, {"127.0.0.1": "drain"})
    bravo.do("resume", "web")
    agree(pair, {})
