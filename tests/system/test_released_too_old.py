"""A group works with the last release, and with no older one."""

import pytest

from group_sync import in_sync
from kit.networks import Network
from kit.nodes import ADDRESS
from kit.pairs import instance
from kit.upgrades import (LAST, OWN_SYSTEM, THIS_TREE, V0_7_0,  # noqa: F401 (a fixture)
                          fixture_pair, install)
from netconf import wait_for


def test_no_join_mixes_this_version_with_one_that_is_too_old(tmp_path):
    with Network(tmp_path) as network:
        new, old = network.add(), network.add()
        install(old, V0_7_0, OWN_SYSTEM)
        try:
            for joiner, inviter in ((old.start(), new.start()), (new, old)):
                refused = joiner.noria("group", "join", inviter.invite(), "--yes")
                assert refused.status != 0 and "to 0.8.0" in refused.err, refused
                assert len(inviter.status().findall("member")) == 1
                assert joiner.status().find("member") is None
                inviter.do("group", "leave")
        finally:
            new.stop()
            old.stop()


@pytest.mark.parametrize("release, before", [pytest.param(LAST, OWN_SYSTEM, id=LAST)])
def test_a_member_that_is_too_old_is_neither_well_nor_ready_until_its_upgrade(pair):
    new, old = pair
    new.commit(*instance("web", 51, ADDRESS))
    new.comes_to_serve()
    install(old, V0_7_0, OWN_SYSTEM)
    old.restart()
    install(new, THIS_TREE, OWN_SYSTEM)
    new.restart()
    wait_for(lambda: "upgrade it to 0.8.0 first" in new.noria().out, "the advice", pause=0.3)
    assert new.noria().status == 1
    new.comes_to_serve()
    status = new.status()
    assert status.findtext("member[name='bravo']/verdict") == "warning"
    assert status.findtext("service/member[name='bravo']/readiness") == "unknown"
    for words in (["maintenance"], ["invite"]):
        assert new.noria("group", *words).status != 0, words
    assert new.answerer() == new.name
    in_sync(*pair)
    for setting in ("real-server 127.0.0.2:80 tag blue", "health min-servers 1",
                    "health selects-role true"):  # The older member does not know these.
        new.do("set", "virtual-server", "web", *setting.split())
        refused = new.noria("commit")
        assert refused.status == 1 and old.name in refused.err, refused
        new.do("discard")

    install(old, LAST, OWN_SYSTEM)
    old.restart()
    wait_for(lambda: new.noria().status == 0, "a pair that is well", pause=0.3)
    old.wait_until("ready", new)
    new.do("group", "maintenance")
    assert new.answerer() == old.name
