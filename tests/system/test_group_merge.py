"""Members of a device group that were apart: joins, catch-ups, merges and conflicts."""

import re
import shutil

import pytest

from group_sync import (DELETE, SYNC, call, commit, edit, in_sync, item, items, obey, no_server,
                        running, server, servers, sync_status, weight)
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.pairs import fixture_shared_pair  # noqa: F401 (a fixture)
from netconf import wait_for

pytestmark = pytest.mark.engine("device group")


@pytest.fixture(autouse=True)
def both_run(request):
    """A test that fails must not leave the next one a member that is down."""
    yield
    for member in request.node.funcargs.get("pair", []):
        member.mend()
        if not member.answers():
            member.start()


def apart(pair, on_alpha, on_bravo):
    """Each member commits while the other is down; then both run."""
    for member, other, configuration in ((*pair, on_alpha), (*reversed(pair), on_bravo)):
        other.stop()
        if member is pair[1]:
            member.start()
        reply = edit(member, configuration)
        assert "<ok/>" in reply, reply
    pair[0].start()


def scheduler(member, name):
    """Without the prefix, which only libyang 2 writes."""
    return servers(member)[name].findtext("scheduler", "").split(":")[-1]


def wait_for_conflicts(pair, count):
    for member in pair:
        wait_for(lambda member=member: sync_status(member).findtext("conflicts") == str(count),
                 f"{count} conflicts on {member.name}")


def test_both_sides_of_a_cut_group_commit_and_are_merged(pair):
    alpha, bravo = pair
    assert "<ok/>" in edit(alpha, server("web", 1) + server("old", 2))
    bravo.cut()
    assert "<ok/>" in edit(alpha, server("web", 1, weight=5) + no_server("old"))
    assert "<ok/>" in edit(bravo, server("web", 1, more="<scheduler>lc</scheduler>") + item("b"))
    bravo.mend()
    in_sync(*pair)
    for member in pair:
        assert weight(member, "web") == "5" and "b" in items(member)
        assert scheduler(member, "web") == "lc"
        assert "old" not in servers(member)


def test_a_conflict_in_the_group_changes_nothing_until_a_person_decides(pair):
    alpha, bravo = pair
    assert "<ok/>" in edit(alpha, server("shop", 3))
    apart(pair, server("shop", 3, weight=2) + item("from-alpha"),
          server("shop", 3, weight=3, more="<scheduler>lc</scheduler>"))
    wait_for_conflicts(pair, 1)
    assert (weight(alpha, "shop"), weight(bravo, "shop")) == ("2", "3")
    assert "from-alpha" not in items(bravo)
    assert "group-conflict" in alpha.noria("alarms").out
    verdict = bravo.noria()
    assert verdict.status == 2 and verdict.out.startswith("Critical alarm: group-sync (group-conf")
    shown = bravo.noria("group", "conflicts").out
    assert "weight" in shown and "root on alpha" in shown and "root on bravo" in shown
    assert "no conflict in 'shpo'" in bravo.noria("group", "resolve", "--take", "alpha", "shpo").err
    bravo.do("group", "resolve", "--take", "alpha", *shown.splitlines()[0].split())
    for member in pair:
        assert weight(member, "shop") == "2" and "from-alpha" in items(member)
        assert scheduler(member, "shop") == "lc"
    in_sync(*pair)


def test_changes_that_are_invalid_together_are_a_conflict_of_the_group(pair):
    alpha, _ = pair
    apart(pair, server("one", 4) + item("beside-one"), server("two", 4))
    wait_for_conflicts(pair, 2)
    assert "'noria group resolve" in alpha.noria("group", "conflicts").out
    alpha.do("group", "resolve", "--take", "bravo")
    for member in pair:
        assert "two" in servers(member) and "one" not in servers(member)
        assert "beside-one" in items(member)


def test_a_conflict_of_the_group_shows_a_value_that_is_the_default(pair):
    assert "<ok/>" in edit(pair[0], server("news", 61, weight=5))
    removal = server("news", 61, weight=5).replace("<weight>", f"<weight {DELETE}>")
    apart(pair, removal, server("news", 61, weight=73))
    wait_for_conflicts(pair, 1)
    shown = pair[0].noria("group", "conflicts").out
    assert re.search(r"alpha\W+1\b", shown) and re.search(r"bravo\W+73\b", shown), shown
    pair[0].do("group", "resolve", "--take", "alpha")
    in_sync(*pair)


def test_an_edit_ends_a_conflict_of_the_group(pair):
    assert "<ok/>" in edit(pair[0], server("mail", 5))
    apart(pair, server("mail", 5, weight=2), no_server("mail"))
    wait_for_conflicts(pair, 1)
    assert "<ok/>" in edit(pair[0], no_server("mail"))
    in_sync(*pair)


def test_a_member_of_the_group_that_cannot_follow_is_held(pair):
    alpha, bravo = pair
    row = f"""<group-sync xmlns="{SYNC}"><member-value>
              <path>/noria-null:null/item[name='hard']/apply</path>
              <member>bravo</member><value>fail</value></member-value></group-sync>"""
    assert "On bravo:" in commit(alpha, item("hard") + row)
    assert "not on bravo" in alpha.do("commit", "--without", "bravo")
    wait_for(lambda: alpha.states()["bravo"] == "held", "bravo to be held")
    wait_for(lambda: "group-member-held" in alpha.noria("alarms").out, "the alarm")
    assert "cannot catch up" in edit(bravo, item("refused"))
    alpha.do("delete", "null", "item", "hard")
    alpha.do("commit")
    assert "member-value" not in running(alpha)
    in_sync(*pair)


def test_a_state_folder_from_a_backup_catches_up_with_its_group(pair, tmp_path):
    alpha, bravo = pair
    bravo.stop()
    shutil.copytree(bravo.state, tmp_path / "backup")
    bravo.start()
    in_sync(*pair)
    for name in ("since-1", "since-2", "since-3"):
        assert "<ok/>" in edit(bravo, item(name))
    alpha.stop()
    bravo.stop()
    for file in bravo.state.glob("*"):
        if file.is_file():
            file.unlink()
    for file in (tmp_path / "backup").glob("*"):
        if file.is_file():
            shutil.copy(file, bravo.state)
    bravo.start()
    assert "<ok/>" in edit(bravo, item("after-restore"))
    alpha.start()
    in_sync(*pair)
    assert all({"since-1", "since-3", "after-restore"} <= set(items(member)) for member in pair)


def test_the_log_of_the_group_outlives_a_fold_of_the_journal(pair):
    alpha, bravo = pair
    assert "<ok/>" in edit(alpha, server("folded", 6))
    bravo.stop()
    with alpha.session() as session:
        assert "<ok/>" in edit(session, server("folded", 6, weight=9))
        for number in range(12):
            assert "<ok/>" in edit(session, "".join(
                item(f"fill{each}", f"<value>{number}{'x' * 200}</value>") for each in range(200)))
    wait_for((alpha.state / "running").exists, "the fold")
    alpha.stop()
    bravo.start()
    assert "<ok/>" in edit(bravo, server("folded", 6, more="<scheduler>lc</scheduler>"))
    alpha.start()
    in_sync(*pair)
    assert weight(bravo, "folded") == "9"
    assert scheduler(alpha, "folded") == "lc"


def test_a_node_joins_a_group_and_leaves_it_with_what_it_has(group_factory):
    alpha, bravo = group_factory(2, joined=False)
    assert "<ok/>" in edit(alpha, server("web", 1, weight=5) + server("group-only", 2))
    assert "<ok/>" in edit(bravo, server("web", 1, weight=2) + server("own", 3))
    token = alpha.invite()
    shown = bravo.do("group", "join", token, "--dry-run")
    assert "is 2 here and 5 in the group" in shown and "stays on this node alone" in shown
    assert "group-only" not in servers(bravo)
    assert "<ok/>" in edit(alpha, item("after-dry-run"))
    bravo.do("group", "join", token, "--yes")
    assert "after-dry-run" in items(bravo)
    in_sync(alpha, bravo)
    assert (weight(alpha, "web"), weight(bravo, "web")) == ("5", "2")
    assert set(servers(alpha)) == {"web", "group-only"}
    assert set(servers(bravo)) == {"web", "group-only", "own"}

    assert "no member" in alpha.noria("set", "--member", "brvao", "null", "limit", "5").err
    alpha.do("set", "--member", "bravo", "virtual-server", "web", "scheduler", "lc")
    assert "Committed on alpha and bravo." in alpha.do("commit")
    assert scheduler(bravo, "web") == "lc"
    assert scheduler(alpha, "web") != "lc"
    assert "scheduler lc" in alpha.do("config", "--member", "bravo")
    assert "scheduler lc" in alpha.do("config", "--member", "bravo", "virtual-servers")
    intended = ('<get-data xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-nmda"><datastore '
                'xmlns:d="urn:ietf:params:xml:ns:yang:ietf-datastores">d:intended</datastore>'
                "</get-data>")
    assert "lc</scheduler>" in call(bravo, intended) and "<name>own<" not in call(alpha, intended)
    saved = alpha.do("config")
    assert "--member bravo virtual-server web scheduler lc\n" in saved
    assert "--member bravo virtual-server own\n" in saved
    assert "virtual-server web scheduler on bravo" in alpha.do("log")
    alpha.do("load", "--replace", "-", text=saved)
    assert "no changes" in alpha.noria("compare").err
    shared = alpha.noria("set", "virtual-server", "web", "scheduler", "rr")
    assert "bravo keeps its own value of virtual-server web scheduler" in shared.err
    alpha.do("delete", "--member", "bravo", "virtual-server", "web", "lb_algo")
    alpha.do("commit")
    assert scheduler(bravo, "web") != "lc"
    bravo.restart()
    assert weight(bravo, "web") == "2"

    bravo.do("group", "leave")
    assert "group-sync" not in running(bravo) and weight(bravo, "web") == "2"
    assert "<ok/>" in edit(bravo, item("alone")) and "alone" not in items(alpha)


def test_one_of_three_members_of_a_group_commits_only_alone(group_factory):
    alpha, bravo, charlie = group_factory(3)
    in_sync(alpha, bravo, charlie)
    bravo.stop()
    charlie.stop()
    alpha.wait_for_present()
    assert "noria commit --alone" in commit(alpha, item("lonely"))
    wait_for(lambda: "group-not-writable" in alpha.noria("alarms").out, "the alarm", pause=0.5)
    alpha.do("commit", "--alone")
    bravo.start()
    in_sync(alpha, bravo)
    assert "lonely" in items(bravo)


def test_a_join_is_refused_before_the_group_lists_a_node_whose_engine_would_refuse(group_factory,
                                                                                   tmp_path):
    alpha, bravo = group_factory(2, joined=False)
    bravo.do("backup", str(tmp_path / "alone"))
    token = alpha.invite()
    assert "<ok/>" in edit(alpha, item("picky") + f"""<group-sync xmlns="{SYNC}"><member-value>
        <path>/noria-null:null/item[name='picky']/prepare</path><member>bravo</member>
        <value>refuse</value></member-value></group-sync>""")
    for option in ("--dry-run", "--yes"):
        assert "told to refuse" in bravo.noria("group", "join", token, option).err
    assert list(alpha.states()) == ["alpha"]
    alpha.do("configure", text="delete null item picky\ncommit\n")
    bravo.do("group", "join", token, "--yes")
    in_sync(alpha, bravo)
    refused = bravo.noria("restore", str(tmp_path / "alone"), "--yes")
    assert refused.status and "from before this node joined" in refused.err
    assert bravo.states() == {"alpha": "level", "bravo": "level"}


def test_a_replaced_member_of_a_group_inherits_its_values_and_an_old_backup_keeps_the_key(
        group_factory, tmp_path):
    alpha, bravo, charlie = group_factory(3)
    assert "<ok/>" in edit(alpha, server("web", 1))
    alpha.do("set", "--member", "bravo", "virtual-server", "web", "scheduler", "lc")
    alpha.do("set", "device-group", "away-alarm-delay", "1")
    alpha.do("commit")
    charlie.do("backup", str(tmp_path / "backup"))
    bravo.stop()
    alpha.wait_for_present(charlie)
    alpha.do("group", "remove", "bravo")
    assert "<ok/>" in edit(alpha, item("since"))
    refused = charlie.noria("restore", str(tmp_path / "backup"), "--yes")
    assert refused.status == 1
    obey(charlie, refused.err)
    assert "- null item since" in charlie.do("compare")
    charlie.do("discard")
    charlie.do("restore", str(tmp_path / "backup"), "--yes", "--force")
    in_sync(alpha, charlie)
    assert "since" in items(charlie)

    replacement, = group_factory(1, joined=False, name="bravo")
    assert "this node takes it" in replacement.join(alpha)
    assert scheduler(replacement, "web") == "lc"

    # On a new machine, the backup has nothing but the old key.
    charlie.stop()
    shutil.rmtree(charlie.state)
    charlie.start().do("restore", str(tmp_path / "backup"), "--yes")
    advice = wait_for(lambda: charlie.alarms().get("group-member-away"), "the alarm", pause=0.3)
    leave, remove, invite = re.findall(r"'noria ([^']*)'", advice.partition("from a backup")[2])
    charlie.do(*leave.split())
    alpha.do(*remove.split())
    charlie.do("group", "join", alpha.do(*invite.split()).split()[-1], "--take-group", "--yes")
    in_sync(alpha, replacement, charlie)
    assert "since" in items(charlie)
