"""Ways out of a device group's bad states. The tests run the commands that the product advises."""

import re
import shlex

import pytest

import cli
from daemon import AGENT, nacm
from group_sync import (SYNC, bare, call, commit, edit, in_sync, item, items, lose_journal,
                        no_server, obey, running, server, servers, weight)
from kit.disks import Disk
from kit.group_orders import agree
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import GROUP
from kit.pairs import shared_members
from netconf import wait_for

pytestmark = pytest.mark.engine("device group")

HOST = "198.51.100.11"
LOCK = "<lock><target><running/></target></lock>"


fixture_trio = shared_members("trio", 3)


@pytest.fixture(name="members")
def fixture_members(trio):
    for member in trio:
        if not member.answers():
            member.start()
    in_sync(*trio)
    return trio


def alarm(member, kind):
    return wait_for(lambda: member.alarms().get(kind), f"{kind} on {member.name}", pause=0.3)


def reason(member, name):
    """The advice beside a member's state."""
    return wait_for(lambda: next((leaf.text for leaf in member.status().find(
        f"member[name='{name}']") if leaf.tag == "reason" and "'noria" in leaf.text), None),
        "the advice", pause=0.3)


def row(name, leaf, member, value):
    return f"""<group-sync xmlns="{SYNC}"><member-value><member>{member}</member>
        <path>/noria-null:null/item[name='{name}']/{leaf}</path><value>{value}</value>
        </member-value></group-sync>"""


def test_group_sync_ends_a_conflict_and_the_own_side_follows(members):
    alpha, bravo, charlie = members
    assert "<ok/>" in edit(alpha, server("web", 1) + server("shop", 2) + item("both"))
    alpha.do("drain", "shop", HOST)
    alpha.stop()
    assert "is away" in wait_for(lambda: bravo.states()["alpha"] == "away" and bravo.noria(
        "group", "sync", "--from", "alpha").err, "the refusal")
    assert "<ok/>" in edit(bravo, server("web", 1, weight=3) + no_server("shop") + item("own")
                           + row("both", "value", "charlie", "7"))
    for member in (bravo, charlie):
        member.stop()
    alpha.start().do("set", "virtual-server", "web", "real-server", f"{HOST}:80", "weight", "2")
    obey(alpha, alarm(alpha, "group-not-writable"))
    for member in (bravo, charlie):
        member.start()
    alarm(bravo, "group-conflict")
    former = bravo.read(f'<agent xmlns="{AGENT}"><revision/></agent>').findtext("agent/revision")

    asked = bravo.noria("group", "sync", "--from", "alpha")
    assert asked.status == 1 and "add --yes" in asked.err
    for line in ("weight is 3 here and 2 on alpha", "shop is only on alpha", "own is only here",
                 "value of the member charlie is 7 here and the shared value on alpha",
                 f"The order drain by root on the real server {HOST} port 80 of shop is not here"):
        assert line in asked.out
    assert "has changed the differences" in call(
        bravo, f'<sync-from xmlns="{SYNC}"><member>alpha</member><digest>{16 * "0"}</digest>'
        "</sync-from>")
    sync = f'<sync-from xmlns="{SYNC}"><member>alpha</member>{{}}</sync-from>'.format
    digest = re.search(r">(\w{16})</digest>", call(bravo, sync("<dry-run>true</dry-run>")))[1]
    alpha.do("resume", "shop", HOST)
    assert "has changed the differences" in call(bravo, sync(f"<digest>{digest}</digest>"))
    alpha.do("drain", "shop", HOST)
    assert weight(bravo, "web") == "3"

    bravo.do("group", "sync", "--from", "alpha", "--yes")
    in_sync(*members)
    agree(members, {HOST: "drain"})
    for member in members:
        assert weight(member, "web") == "2" and "own" not in items(member)
        assert "member-value" not in running(member)
    assert "Nothing differs." in charlie.do("group", "sync", "--from", "bravo", "--dry-run")
    bravo.do("rollback", former)
    bravo.do("commit")
    assert weight(alpha, "web") == "3"


def test_three_sides_of_a_group_are_merged_two_at_a_time(members):
    alpha = members[0]
    assert "<ok/>" in edit(alpha, server("three", 33))
    for member in members:
        member.stop()
    for number, member in enumerate(members):
        assert "<ok/>" in commit(member.start(), server("three", 33, weight=11 + number),
                                 f'<alone xmlns="{SYNC}"/>')
        member.stop()
    for member in members:
        member.start()
    for member in members:
        wait_for(lambda member=member: set(member.states().values()) == {"conflict"},
                 "three sides", pause=0.3)
    third = re.search(r"Also in conflict: (\w+)\.", alpha.noria("group", "conflicts").out)[1]
    refusal = alpha.noria("group", "resolve", "--take", third).err
    assert "two at a time" in refusal
    partial = alpha.noria(*re.search("'noria (.*)'", refusal)[1].split()).out
    assert "Another side is left" in partial and "Nothing is merged" not in partial
    weights = {"alpha": "11", "bravo": "12", "charlie": "13"}
    assert set(re.findall(r"^  \w+: (\d+)", partial, re.MULTILINE)) == {
        weights[third], weights[re.search(r"--take (\w+)", refusal)[1]]}
    # A decision lapses if it comes while a member still catches up with the first merge.
    wait_for(lambda: alpha.noria("group", "resolve", "--take", third).status == 0
             or "conflict" not in alpha.states().values(), "the second merge", pause=0.3)
    in_sync(*members)
    assert weight(alpha, "three") == weights[third]


def test_group_resolves_a_conflict_beside_a_held_member(members):
    alpha, bravo, charlie = members
    assert "<ok/>" in commit(alpha, item("picky") + row("picky", "prepare", "charlie", "refuse"),
                             f'<without xmlns="{SYNC}">charlie</without>')
    for member in (alpha, bravo):
        member.stop()
    for member in (alpha, bravo):
        assert "<ok/>" in commit(member.start(), item("torn", f"<value>{member.name}</value>"),
                                 f'<alone xmlns="{SYNC}"/>')
        member.stop()
    for member in (alpha, bravo):
        member.start()
    wait_for(lambda: alpha.states() == {"alpha": "conflict", "bravo": "conflict", "charlie": "held"}
             and "--take" in alpha.noria("group", "conflicts").out, "the conflict", pause=0.3)
    said = alpha.do("group", "resolve", "--take", "bravo")
    assert "are merged" in said and "charlie is held" in said
    assert "value bravo" in alpha.do("config", "null", "item", "torn")
    alpha.do("configure", text="delete null item picky\ncommit\n")
    in_sync(*members)


def test_group_sync_needs_another_member(members):
    for name in ("alpha", "zulu"):
        assert "no other member" in members[0].noria("group", "sync", "--from", name).err
    assert "--from MEMBER" in members[0].noria("group", "sync").err


@pytest.mark.parametrize("reader", [0, 1])
def test_group_advice_frees_a_held_member(members, reader):
    alpha, bravo, _ = members
    assert "<ok/>" in commit(alpha, item("picky") + row("picky", "prepare", "bravo", "refuse"),
                             f'<without xmlns="{SYNC}">bravo</without>')
    advice = alarm(members[reader], "group-member-held")
    assert "other direction" in bravo.noria("group", "sync", "--from", "alpha", "--yes").err
    assert "picky is only here" in obey(members[reader], advice)
    in_sync(*members)
    assert all("picky" not in items(member) for member in members)


def test_group_member_without_its_journal_catches_up(members):
    alpha, bravo, _ = members
    assert "<ok/>" in edit(alpha, item("kept") + row("kept", "value", "bravo", "own"))
    lose_journal(bravo)
    bravo.start()
    in_sync(*members)
    assert bravo.read('<null xmlns="urn:noria:yang:noria-null"/>').findtext(
        "null/item[name='kept']/held") == "own"
    assert "<ok/>" in edit(bravo, item("later"))
    assert "later" in items(alpha)
    alpha.do("configure", text="delete null item kept\ncommit\n")


def test_group_starts_anew_without_journals_and_a_member_with_one_is_a_conflict(group_factory):
    alpha, bravo, charlie = trio = group_factory(3)
    assert "<ok/>" in edit(alpha, item("former"))
    charlie.stop()
    for member in (alpha, bravo):
        lose_journal(member)
        member.config.write_text(member.config.read_text() + item(f"of-{member.name}"))
    for member in (alpha, bravo):
        member.start()
    shown = obey(alpha, reason(alpha, "alpha"))
    assert "of-alpha is only here" in shown and "start anew" in shown
    in_sync(alpha, bravo)
    assert items(alpha) == items(bravo) == ["of-bravo"]
    alarm(charlie.start(), "group-conflict")
    charlie.do("group", "resolve", "--take", "charlie")
    in_sync(*trio)
    assert items(alpha) == ["former"]


def test_group_advice_frees_a_held_member_without_its_journal(group_factory):
    alpha, bravo = group_factory(2)
    lose_journal(bravo)
    assert "<ok/>" in edit(alpha, item("picky") + row("picky", "prepare", "bravo", "refuse"))
    advice = alarm(bravo.start(), "group-member-held")
    assert "cannot take it back" in edit(bravo, item("refused"))
    assert "picky is only here" in obey(alpha, advice)
    in_sync(alpha, bravo)
    assert "<ok/>" in edit(bravo, item("later")) and items(alpha) == ["later"]


def commit_apart(*changes):
    """Each member commits its change while all others are down. All of them stay down."""
    for member, _ in changes:
        member.stop()
    for member, change in changes:
        assert "<ok/>" in commit(member.start(), change, f'<alone xmlns="{SYNC}"/>')
        member.stop()


def resolve_as_advised(member):
    """Returns the list of conflicts."""
    alarm(member, "group-conflict")
    shown = member.noria("group", "conflicts").out
    assert "are merged" in member.do(*shlex.split(cli.advice_of(shown, "noria group resolve"))[1:])
    return shown


def test_group_merge_is_valid_with_the_values_of_a_member_that_is_away(members):
    alpha, bravo, charlie = members
    assert "<ok/>" in edit(alpha, server("main", 40))
    charlie.stop()
    moved = f"""<group-sync xmlns="{SYNC}"><member-value><member>charlie</member>
        <path>/noria-virtual-server:virtual-servers/virtual-server[name='main']/address</path>
        <value>203.0.113.41</value></member-value></group-sync>"""
    commit_apart((alpha, moved), (bravo, server("second", 41)))
    bravo.start()
    assert re.search("not valid together: .*On charlie: ", resolve_as_advised(alpha.start()))
    in_sync(alpha, bravo, charlie.start())


@pytest.mark.parametrize("state", ["held", "conflict"])
def test_group_advice_helps_a_member_that_returns_and_refuses_a_merge(members, state):
    alpha, bravo, charlie = members
    sour, sweet = f"sour-{state}", f"sweet-{state}"
    charlie.stop()
    commit_apart((alpha, item(sour) + row(sour, "prepare", "charlie", "refuse")),
                 (bravo, item(sweet)),
                 *([(charlie, item("own-of-charlie"))] if state == "conflict" else []))
    in_sync(alpha.start(), bravo.start())
    assert {sour, sweet} <= set(items(alpha))
    charlie.start()
    if state == "held":
        assert f"{sweet} is only here" in obey(charlie, alarm(charlie, "group-member-held"))
    else:
        assert "told to refuse" in resolve_as_advised(charlie)
    in_sync(*members)
    assert sour not in items(alpha) and (sweet in items(charlie)) == (state == "conflict")


def test_group_lock_of_a_silent_member_ends(members):
    alpha, _, charlie = members
    with charlie.session() as session:
        session.rpc(LOCK)
        with charlie.hanging():
            wait_for(lambda: "<ok/>" in edit(alpha, item("unlocked")), "a commit", pause=0.5)
        wait_for(lambda: alpha.states()["charlie"] == "behind", "charlie to answer")
        alpha.do("set", "null", "item", "passed")
        assert "A session on charlie has locked running" in alpha.noria("commit").err
        alpha.do("commit", "--without", "charlie")
        obey(charlie, reason(charlie, "charlie"))
    in_sync(*members)
    assert {"unlocked", "passed"} <= set(items(charlie))


def test_group_trial_of_a_silent_members_session_ends(members):
    alpha, _, charlie = members
    with charlie.session() as session:
        assert "<ok/>" in commit(session, item("tried"), "<confirmed/>")
        with charlie.hanging():
            wait_for(lambda: "<ok/>" in edit(alpha, item("untried")), "a commit", pause=0.5)
        wait_for(lambda: "untried" in items(charlie), "the catch-up", pause=0.3)
        in_sync(*members)
    assert all("tried" not in items(member) for member in members)


def test_group_advice_ends_a_trial_that_a_member_lacks(members):
    alpha, bravo, _ = members
    alpha.do("set", "null", "item", "pending")
    assert "for 600 seconds on alpha, " in alpha.do("commit", "--confirm", "10m")
    obey(bravo, reason(bravo.restart(), "bravo"))
    in_sync(*members)
    assert "pending" not in items(alpha)


def test_group_member_without_room_for_a_commit_votes_no(group_factory):
    alpha, bravo = group_factory(2)
    alpha.do("configure", text="set group-sync commit-needs all\ncommit\n")
    with Disk(bravo) as disk:
        in_sync(alpha, bravo)
        disk.fail("full")
        with open(disk.path / "filler", "r+b") as filler:  # small writes still work
            filler.truncate(filler.seek(0, 2) - (100 << 10))
        many = "".join(server(f"s{host}", host, more=f"<description>{200 * 'x'}</description>")
                       for host in range(1, 200))
        for terms in ("<confirmed/>", ""):
            refusal = commit(alpha, many, terms)
            assert "On bravo: Cannot store" in refusal
            assert not servers(alpha) and not servers(bravo)
        assert "not on bravo" in obey(alpha, refusal)
        assert "its disk takes writes" in alarm(alpha, "group-member-held")
        advice = wait_for(lambda: re.search("cannot take .*", bravo.noria(
            "group", "sync", "--from", "alpha", "--yes").err), "the failure", pause=0.3)[0]
        assert "Free space" in advice and "group sync" not in advice
        disk.mend()
        in_sync(alpha, bravo)
        assert len(servers(bravo)) == 199


def test_group_changes_its_key_when_the_disk_has_room_again(group_factory):
    alpha, bravo = group_factory(2)
    with Disk(alpha) as disk:
        in_sync(alpha, bravo)
        disk.fail("full")
        assert "<ok/>" in call(alpha, f'<remove-member xmlns="{GROUP}"><name>bravo</name>'
                                      "</remove-member>")
        wait_for(lambda: "keeps its old key" in alpha.log(), "the failure")
        disk.mend()
        wait_for(lambda: "all members use the new key" in alpha.log(), "the new key", pause=0.3)


@pytest.mark.parametrize("side", ["group", "node"])
def test_group_join_shows_orders_and_rights_and_takes_either_side(group_factory, side):
    alpha, bravo = pair = group_factory(2, joined=False)
    assert "<ok/>" in edit(alpha, server("web", 1, weight=5) + item("group"))
    assert "<ok/>" in edit(bravo, server("web", 1, weight=2) + item("node") + nacm(
        "<group><name>staff</name><user-name>lab</user-name></group>") + f"""
        <netconf-server xmlns="{AGENT}"><user><name>lab</name>
        <password>$6$saltsalt${86 * "a"}</password></user></netconf-server>""")
    alpha.do("drain", "web", HOST)
    bravo.do("drain", "--host", HOST)
    token = alpha.invite()
    shown = bravo.do("group", "join", token, "--dry-run")
    assert f"on the host {HOST} is only here: it will hold on all members" in shown
    assert "of web is not here: this node gets it" in shown
    assert "user lab has the rights of staff" in shown
    alpha.do("resume", "web", HOST)
    bravo.do("group", "join", token, "--yes", f"--take-{side}")
    in_sync(*pair)
    agree(pair, {HOST: "drain"} if side == "node" else {})
    for member in pair:
        assert items(member) == [side] and weight(member, "web") == "25"[side == "group"]
        assert "member-value" not in running(member)


def test_group_join_applies_only_what_it_has_shown(group_factory):
    alpha, bravo = group_factory(2, joined=False)
    assert "<ok/>" in edit(alpha, server("web", 1, more="<description>shop</description>")
                           + "".join(item(f"n{number}") for number in range(250)))
    assert "<ok/>" in edit(bravo, server("web", 1))
    words = ["group", "join", alpha.invite(), "--take-node"]
    terminal = cli.Terminal(bravo, *words,
                            program=[*bravo.node.prefix, cli.NORIA, "--socket", bravo.socket])
    terminal.wait_for("[y/N]")
    assert terminal.read().count("is only in the group: all members lose it") == 250
    for line in ("set virtual-server late address 203.0.113.2:80",
                 "set --member alpha virtual-server late scheduler rr",
                 "set --member alpha virtual-server late", "commit"):
        alpha.do(*line.split())
    terminal.type("y\n")
    assert "has changed the differences" in terminal.end().out and not bravo.states()
    shown = bravo.do(*words, "--dry-run")
    for line in ("web description is not set here and shop in the group",
                 "late scheduler of the member alpha is the shared value here and rr in the group",
                 "late is for no member here and for alpha in the group"):
        assert line in shown


def test_group_join_gives_an_empty_node_the_groups_settings(group_factory):
    alpha, = group_factory(1)
    bravo = group_factory.add(failure_timeout=None).start()
    alpha.do("configure", text="set group-sync commit-needs all\nset null limit 9\ncommit\n")
    assert "keeps its value" not in bravo.join(alpha)
    assert bare(running(bravo)).find("group-sync/member-value") is None
    assert bravo.read(f'<device-group xmlns="{GROUP}"/>').findtext(".//failure-timeout") == "3000"
