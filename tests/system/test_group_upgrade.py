"""A pair of directors is upgraded member by member, under commits and traffic.

The last release runs on Debian 12, and this tree on Debian 13. Other tests have other mixtures.
An earlier release is built from git's history, unless NORIA_EARLIER names a tree with its build.
"""

import pytest

from debian_releases import DEBIAN_12, DEBIAN_13
from group_sync import edit, in_sync, item, items, server, sync_status
from kit.group_orders import agree
from kit.nodes import ADDRESS
from kit.pairs import instance
from kit.upgrades import (BOTH, LAST, OWN_SYSTEM, THIS_TREE,  # noqa: F401 (a fixture)
                          fixture_pair, history, install, meanwhile, request_until)
from netconf import SERVERS, stays, wait_for


def merges(*members):
    return sum(member.log().count("merged with") for member in members)


def stay_quiet(*members):
    """The members get in sync, and then store nothing."""
    in_sync(*members)
    known = [history(member) for member in members]
    stays(lambda: [history(member) for member in members] == known, "the members are quiet", 1, 0.4)
    in_sync(*members)


def commit_until(end, member):
    """The entries that were committed, one after the other."""
    names = []
    for number in range(12):  # the history keeps 50 revisions
        names.append(f"{member.name}-{number}")
        assert "<ok/>" in edit(member, item(names[-1]))
        if end.wait(0.5):
            break
    return names


def upgrade(member, other, debian):
    known, merged = {one: history(one) for one in (member, other)}, merges(member, other)
    install(member, THIS_TREE, debian)
    names = meanwhile(commit_until, other, lambda: in_sync(member.restart(), other))
    stay_quiet(member, other)
    assert merges(member, other) == merged
    assert all(revisions and revisions <= history(one) for one, revisions in known.items())
    assert set(names) <= set(items(member)) == set(items(other))


def quarrel(new, old, name):
    """Each commits another value while the other's agent is down."""
    old.stop()
    assert "<ok/>" in edit(new, item(name, "<value>new</value>"))
    new.stop()
    assert "<ok/>" in edit(old.start(), item(name, "<value>old</value>"))
    new.start()
    wait_for(lambda: sync_status(new).findtext("conflicts") == "1", "the conflict", pause=0.3)


def work_together(new, old):
    for member, other in ((new, old), (old, new)):
        member.do("set", "null", "item", f"tried-on-{member.name}")
        member.do("commit", "--confirm", "10m")
        other.do("commit")
        assert f"tried-on-{member.name}" in items(other)
        member.do("drain", "web", "127.0.0.2")
        agree([new, old], {"127.0.0.2": "drain"})
        wait_for(lambda: new.read(f'<virtual-servers xmlns="{SERVERS}"/>').find(
            ".//unheard-member") is None, "the reports of the drain")
        other.do("resume", "web", "127.0.0.2")
        agree([new, old], {})
    for way in (["resolve", "--take", old.name], ["sync", "--yes", "--from", old.name]):
        quarrel(new, old, way[0])
        new.do("group", *way)
        in_sync(new, old)
        assert "value old" in new.do("config", "null", "item", way[0])


@pytest.mark.parametrize("release, before", [pytest.param(LAST, OWN_SYSTEM, id=LAST)])
def test_group_upgrade_has_the_release_obey_the_drain_of_a_maintenance(pair):
    new, old = pair
    new.commit(f"set virtual-server web real-server {new.address}:80")
    new.do("call", "begin-maintenance")
    upgrade(new, old, OWN_SYSTEM)
    agree(pair, {new.address: "drain"})
    in_sync(old.restart(), new)
    agree(pair, {new.address: "drain"})
    new.do("group", "take-back")
    agree(pair, {})


@pytest.mark.parametrize("first", ["standby", "master"])
@pytest.mark.parametrize("release, before, after", [
    pytest.param(LAST, DEBIAN_12, DEBIAN_13, id=LAST, marks=BOTH)])
def test_group_upgrade_loses_no_commit_and_no_request(pair, after, first):
    pair[0].commit(*instance("web", 51, ADDRESS))
    pair[0].comes_to_serve()
    one, other = pair if first == "master" else reversed(pair)

    def roll():
        upgrade(one, other, after)
        work_together(one, other)
        stay_quiet(one, other)
        upgrade(other, one, after)
    answers = meanwhile(request_until, one, roll)
    assert len(answers) > 10 and all(answers)
    pair[0].comes_to_serve()


def id_of(member):
    """Ids are random. The member with the lower id leads a merge."""
    return int(member.status().findtext(f"member[name='{member.name}']/id"))


def add_server(member, host):
    assert "<ok/>" in edit(member, server(f"s{host}", host, more="<scheduler>lc</scheduler>"))


@BOTH
@pytest.mark.parametrize("first", ["leader", "follower"])
@pytest.mark.parametrize("release, before, after", [
    pytest.param(LAST, DEBIAN_12, DEBIAN_13, id="last_on_12_to_13"),
    pytest.param(LAST, DEBIAN_13, DEBIAN_13, id="last_on_13_to_13"),
    pytest.param(THIS_TREE, DEBIAN_12, DEBIAN_13, id="this_on_12_to_13")])
def test_group_upgrade_leaves_a_mixed_pair_quiet(pair, after, first):
    new, old = sorted(pair, key=id_of, reverse=first == "follower")
    new.do("drain", "web", "127.0.0.2")
    known = history(new), history(old)
    install(new, THIS_TREE, after)
    stay_quiet(new.restart(), old)
    stay_quiet(new, old.restart())
    assert (history(new), history(old)) == known
    agree(pair, {"127.0.0.2": "drain"})

    for member in pair:
        add_server(member, member.number)
        member.do("set", "virtual-server", f"s{member.number}", "scheduler", "wrr")
        member.do("commit", "--confirm", "10m")
        in_sync(new, old)
        member.do("commit")
    stay_quiet(new, old)
    assert merges(new, old) == 0
    assert "group-conflict" not in new.log() + old.log()

    old.stop()
    add_server(new, 3)
    new.stop()
    add_server(old.start(), 4)
    stay_quiet(new.start(), old)
    assert merges(new, old) == 1
    assert known[0] < history(new) and known[1] < history(old)
