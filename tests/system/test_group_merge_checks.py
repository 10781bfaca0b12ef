"""A merge of a device group is checked like a commit, and a catch-up keeps a commit's author."""

import re

import pytest

from group_sync import (bare, call, commit, in_sync, item, running, server, servers, state,
                        sync_status)
from kit.pairs import fixture_shared_pair  # noqa: F401 (a fixture)
from netconf import wait_for

pytestmark = pytest.mark.engine("device group")

HISTORY = "urn:noria:yang:noria-history"
FIRST, SECOND, THIRD = (f"real-server 198.51.100.{host} 80" for host in (11, 12, 13))
USER, COMMUNITY = "netconf-server user", "snmp-agent community"


def apart(pair, on_alpha, on_bravo):
    """Each member commits while the other is down; then both run."""
    alpha, bravo = pair
    in_sync(*pair)
    bravo.stop()
    alpha.commit(*on_alpha)
    alpha.stop()
    bravo.start().commit(*on_bravo)
    alpha.start()


def conflicts(pair, count):
    """Wait for so many conflicts, and return their list."""
    for member in pair:
        wait_for(lambda member=member: sync_status(member).findtext("conflicts") == str(count),
                 f"{count} conflicts", pause=0.1)
    return pair[0].noria("group", "conflicts").out


def resolve(pair, take):
    assert "are merged" in pair[0].do("group", "resolve", "--take", take)
    in_sync(*pair)


def values(member, path):
    return [node.text for node in bare(running(member)).findall(path)]


def real_servers(member, name):
    return [node.text for node in servers(member)[name].findall("real-server/address")]


def last_revision(member):
    revisions = state(member, f'<history xmlns="{HISTORY}"/>').findall("history/revision")
    last = max(revisions, key=lambda revision: int(revision.findtext("number")))
    return last.findtext("user"), last.findtext("comment")


def test_a_merge_that_leaves_no_real_server_is_a_conflict(pair):
    alpha, bravo = pair
    web = "virtual-server web"
    alpha.commit(f"set {web} address 203.0.113.1 port 80 {FIRST}", f"set {web} {SECOND}",
                 "set commit-policy refuse-loss true")
    apart(pair, [f"delete {web} {FIRST}", f"set {web} description shop"],
          [f"delete {web} {SECOND}"])
    assert "no real server will take new clients" in conflicts(pair, 2)
    assert real_servers(alpha, "web") == ["198.51.100.12"]
    # A decision that keeps both deletions opens the conflicts again.
    alpha.noria("group", "resolve", "--take", "alpha", *web.split(), *FIRST.split())
    alpha.noria("group", "resolve", "--take", "bravo")
    conflicts(pair, 2)
    resolve(pair, "bravo")
    assert real_servers(alpha, "web") == ["198.51.100.11"]
    assert servers(bravo)["web"].findtext("description") == "shop"
    alpha.commit("delete commit-policy")


@pytest.mark.parametrize("quorum, third", [(1, 831), (2, 830)], ids=["down", "quorum"])
def test_a_merge_that_leaves_too_few_working_servers_is_a_conflict(pair, quorum, third):
    """The agent itself answers on port 830, and nothing on port 831."""
    alpha, bravo = pair
    name = f"checked{quorum}"
    web = f"virtual-server {name}"
    alpha.commit(f"set {web} address 203.0.113.5 port {quorum}",
                 f"set {web} health quorum {quorum} delay-loop 0.2 retry 0 check port tcp",
                 f"set {web} sorry-server 127.0.0.9 830",
                 *(f"set {web} real-server 127.0.0.{host} {port}"
                   for host, port in ((1, 830), (2, 830), (3, third))))
    for member in pair:
        wait_for(lambda member=member: f"{quorum + 1} of 3" in member.noria("servers").out,
                 "the checks' results", pause=0.2)
    bravo.cut()
    for host, member in enumerate(pair, 1):
        member.commit(f"delete {web} real-server 127.0.0.{host} 830")
    bravo.mend()
    assert "Clients may lose a service" in conflicts(pair, 2)
    resolve(pair, "alpha")
    assert real_servers(bravo, name) == ["127.0.0.2", "127.0.0.3"]
    alpha.commit(f"delete {web}")


def test_losses_that_one_side_has_committed_are_merged(pair):
    alpha, bravo = pair
    alpha.commit(*(f"set virtual-server {name} address 203.0.113.2 port {port} {FIRST}"
                   for port, name in enumerate(("one", "two", "empty", "narrow", "three"), 1)),
                 f"set virtual-server three {SECOND}", f"set virtual-server three {THIRD}",
                 *(f"set virtual-server narrow allowed-client 10.{net}.0.0/16" for net in range(3)))
    apart(pair, ["delete virtual-server one", f"delete virtual-server empty {FIRST}",
                 "delete virtual-server narrow allowed-client 10.0.0.0/16",
                 f"delete virtual-server three {FIRST}"],
          ["delete virtual-server two", "set virtual-server empty description unused",
           "delete virtual-server narrow allowed-client 10.1.0.0/16",
           f"delete virtual-server three {SECOND}"])
    in_sync(*pair)
    assert not {"one", "two"} & set(servers(bravo)) and not real_servers(bravo, "empty")
    assert real_servers(alpha, "three") == ["198.51.100.13"]


def test_many_losses_of_both_sides_hide_no_loss_of_the_merge(pair):
    alpha, _ = pair
    names = [f"virtual-server many{number}" for number in range(240)]
    last = "virtual-server zulu"
    alpha.commit(*(f"set {name} address 203.0.113.3 port {port}"
                   for port, name in enumerate(names, 1)),
                 f"set {last} address 203.0.113.4 port 80 {FIRST}", f"set {last} {SECOND}")
    apart(pair, [*(f"delete {name}" for name in names[:120]), f"set {last} {FIRST} weight 0"],
          [*(f"delete {name}" for name in names[120:]), f"delete {last} {SECOND}"])
    conflicts(pair, 2)
    resolve(pair, "alpha")
    assert "many" not in running(alpha) and len(real_servers(alpha, "zulu")) == 2


def test_a_merge_that_leaves_no_administrator_is_a_conflict(pair):
    alpha, bravo = pair
    bravo.commit("set nacm rule-list admins group admins rule all action permit",
                 *(line for name in ("ann", "bob") for line in (
                     f"set {USER} {name} password $6$salt$hash",
                     f"set nacm groups group admins user-name {name}")))
    apart(pair, [f"delete {USER} ann"], [f"delete {USER} bob"])
    assert "no administrator" in conflicts(pair, 2)
    resolve(pair, "alpha")
    assert values(bravo, "netconf-server/user/name") == ["bob"]
    # Root may delete the last administrator, and the merge follows.
    apart(pair, [f"delete {USER} bob"], ["set null item beside"])
    in_sync(*pair)
    assert not values(bravo, "netconf-server/user/name")


@pytest.mark.parametrize("deleter", [0, 1])
def test_a_grant_that_both_add_and_one_deletes_again_is_a_conflict(pair, deleter):
    """Whichever member merges, one case has the deletion in the other member's log."""
    grants = {f"{USER} twin": "password $6$salt$hash", f"{COMMUNITY} twin": "",
              "restconf token twin": f"user twin hash {64 * '0'}",
              "nacm rule-list twin": "group twin", "nacm groups group twin": "user-name twin"}
    sides = [[f"set {name} {settings}" for name, settings in grants.items()] for _ in pair]
    sides[deleter] += ["commit", *(f"delete {name}" for name in reversed(grants))]
    apart(pair, *sides)
    conflicts(pair, len(grants))
    resolve(pair, pair[deleter].name)
    assert not any("twin" in running(member) for member in pair)


def test_two_versions_of_a_grant_are_never_mixed(pair):
    alpha, bravo = pair
    rules = "set nacm rule-list"
    alpha.commit(*(f"set {COMMUNITY} hidden source 10.{net}.0.0/16" for net in (1, 2)),
                 *(f"{rules} {name} group staff" for name in ("both", "left", "right")))
    apart(pair, [f"delete {COMMUNITY} hidden source 10.1.0.0/16",
                 f"{rules} both rule no action deny", f"{rules} left rule a action deny"],
          [f"delete {COMMUNITY} hidden source 10.2.0.0/16",
           f"{rules} both rule yes action permit", f"{rules} right rule b action deny"])
    assert "hidden" not in conflicts(pair, 2)
    resolve(pair, "alpha")
    assert values(bravo, "snmp-agent/community/source") == ["10.2.0.0/16"]
    assert [values(bravo, f"nacm/rule-list[name='{name}']/rule/name")
            for name in ("both", "left", "right")] == [["no"], ["a"], ["b"]]


def test_equal_grants_and_changes_of_different_grants_are_merged(pair):
    same = f"set {USER} same password $6$salt$hash"
    apart(pair, [same, "set nacm groups group brief user-name x", "commit",
                 "delete nacm groups group brief"],
          [same, "set nacm groups group other user-name y"])
    in_sync(*pair)
    assert "other" in values(pair[0], "nacm/groups/group/name")


def comment(text):
    return f'<comment xmlns="{HISTORY}">{text}</comment>'


@pytest.mark.parametrize("terms", ["", f'<watch xmlns="{HISTORY}">true</watch>', "<confirmed/>"],
                         ids=["plain", "watched", "confirmed"])
def test_a_catch_up_keeps_the_user_and_the_comment(pair, terms):
    alpha, bravo = pair
    bravo.stop()
    with alpha.session() as session:
        missed = server(f"missed{len(terms)}", 10 + len(terms))
        assert "<ok/>" in commit(session, missed, terms + comment("für 7"))
        assert "<ok/>" in call(session, "<commit/>")
    in_sync(alpha, bravo.start())
    assert last_revision(bravo) == ("root", "für 7")


def test_a_merge_keeps_the_comments_out_of_its_conflicts(pair):
    alpha, bravo = pair
    bravo.stop()
    for text in ("first", "second"):
        assert "<ok/>" in commit(alpha, item("why", f"<value>{text[0]}</value>"), comment(text))
    alpha.stop()
    assert "<ok/>" in commit(bravo.start(), item("why", "<value>t</value>"), comment("third"))
    alpha.start()
    assert not re.search("second|third", conflicts(pair, 1))
    resolve(pair, "alpha")
    assert re.fullmatch("(merge: )?first; second", last_revision(bravo)[1])
    assert re.fullmatch("(merge: )?third", last_revision(alpha)[1])
