"""One configuration on the members of a device group: commits, vetoes, locks, confirmed commits."""

import concurrent.futures
import re

import pytest

from cli import advice_of, follow_advice
from group_sync import (call, commit, edit, in_sync, item, items, running, server, servers, state,
                        sync_status, weight)
from kit.pairs import shared_members
from netconf import wait_for

pytestmark = [pytest.mark.sanitized, pytest.mark.engine("device group")]

REVISION = '<agent xmlns="urn:noria:yang:noria-agent"><revision/></agent>'


fixture_trio = shared_members("trio", 3)


def test_a_group_commit_holds_on_all_members_when_it_is_answered(trio):
    for number, member in enumerate(trio):
        assert "<ok/>" in edit(member, server(f"all{number}", 10 + number))
        assert all(f"all{number}" in servers(other) for other in trio)
    assert [node.text for node in sync_status(trio[2]).findall("committed-on")][0] == "charlie"
    assert "charlie" in trio[0].do("history")


def test_a_veto_in_the_group_names_the_member_and_changes_nothing(trio):
    alpha, bravo, _ = trio
    path = "/noria-null:null/item[name='veto']/prepare"
    row = f"""<group-sync xmlns="urn:noria:yang:noria-group-sync"><member-value><path>{path}</path>
              <member>bravo</member><value>refuse</value></member-value></group-sync>"""
    logged = len(alpha.log())
    reply = edit(alpha, item("veto") + row)
    assert "On bravo:" in reply, reply
    line, = (line for line in alpha.log()[logged:].splitlines() if "did not take a commit" in line)
    assert "by root on alpha" in line and "On bravo: " in line
    assert not any("veto" in items(member) for member in trio)
    assert "<ok/>" in edit(bravo, item("after-veto"))


def test_slips_that_one_member_notices_bring_no_advice_to_leave_it_out(trio):
    path = "/noria-null:null/item[name='slip']/apply"
    row = f"""<group-sync xmlns="urn:noria:yang:noria-group-sync"><member-value><path>{path}</path>
              <member>bravo</member><value>fail</value></member-value></group-sync>"""
    reply = edit(trio[0], item("slip") + row)
    assert "On bravo:" in reply and "--without" not in reply, reply


def metrics(member):
    tree = member.read('<metrics xmlns="urn:noria:yang:noria-metrics"/>')
    return {each.findtext("name"): each.findtext("sample/number") for each in tree.iter("metric")}


def test_a_group_counts_its_members_and_commits(trio):
    assert "<ok/>" in edit(trio[0], item("counted"))
    assert "<ok/>" not in edit(trio[0], item("uncounted", "<prepare>refuse</prepare>"))
    wait_for(lambda: metrics(trio[0])["device-group-refused-commits"] not in (None, "0"),
             "a sample", pause=1)
    found = metrics(trio[0])
    assert found["device-group-members"] == found["device-group-members-present"] == "3"
    assert float(found["device-group-commits"]) and float(found["device-group-commit-seconds"])


@pytest.mark.parametrize("lines, refusal", [
    (["compute-pool cluster-name pool controller alfa"], "No 'controller' is a member"),
    (["cluster name shop node alfa id 1 link 0 address 192.0.2.1"], "No 'node' is a member"),
    (["volumes resource r0 node alfa address 192.0.2.1 port 7789",
      "volumes resource r0 node brvo address 192.0.2.2 port 7789",
      "volumes resource r0 volume 0 minor 0 disk /dev/nothing"], "No 'node' is a member"),
    (["null item far", "group-sync placement \"/noria-null:null/item[name='far']\" member alfa"],
     "Name one of: "),
    (["null item odd", "group-sync member-value \"/noria-null:null/item[name='odd']/delay\" bravo "
      "value long"], "On bravo: "),
    (["--member bravo netconf-server listen all port 831"], "is local: each member has its own")])
def test_a_group_refuses_what_no_member_would_get_or_one_could_not(trio, lines, refusal):
    alpha = trio[0]
    try:
        alpha.do("load", "-", text="\n".join(lines))
        for command in ("validate", "commit"):
            assert refusal in alpha.noria(command).err
    finally:
        alpha.do("discard")


def test_clients_on_all_members_of_a_group_commit_at_once(trio):
    def work(number):
        with trio[number].session() as session:
            return [edit(session, server(f"busy{number}-{each}", 100 + 10 * number + each))
                    for each in range(8)]

    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        replies = [reply for some in pool.map(work, range(3)) for reply in some]
    assert all("<ok/>" in reply for reply in replies), replies
    in_sync(*trio)
    assert [sum("busy" in name for name in servers(member)) for member in trio] == [24] * 3


def test_local_entries_stay_on_their_member_of_the_group(trio):
    alpha, bravo, _ = trio
    listen = """<snmp-agent xmlns="urn:noria:yang:noria-agent"><listen><name>own</name>
                <address>127.0.0.1</address><port>1161</port></listen></snmp-agent>"""
    assert "<ok/>" in edit(alpha, listen + item("beside-local"))
    assert "1161" in running(alpha) and "1161" not in running(bravo)
    assert "beside-local" in items(bravo)


def test_a_lock_holds_in_the_whole_group(trio):
    alpha, bravo, _ = trio
    lock = "<lock><target><running/></target></lock>"
    with alpha.session() as holder, bravo.session() as other:
        assert "<ok/>" in holder.rpc(lock)
        assert "lock-denied" in call(other, lock)
        reply = edit(other, item("locked"))
        assert "in-use" in reply and "--without" not in reply
        assert "<ok/>" in edit(holder, item("by-holder"))
        look, end = (advice.split() for advice in re.findall("'noria ([^']*)'", reply))
        bravo.do(*end[:-1], re.search(r"locked-by-session:? +(\d+)", bravo.do(*look))[1])
        wait_for(lambda: "<ok/>" in edit(bravo, item("unlocked")), "the lock to end")
    assert {"by-holder", "unlocked"} <= set(items(trio[2]))


def test_a_user_confirms_by_way_of_another_member_of_the_group(trio):
    alpha, bravo, _ = trio
    for _ in range(3):  # the sessions of the two members get different ids
        bravo.session().socket.close()
    alpha.do("configure", text="set null item forwarded\ncommit --confirm 60\n")
    assert "Confirmed" in alpha.do("--member", "bravo", "commit")


def test_a_member_value_in_a_new_entry_says_that_all_of_the_group_get_the_entry(trio):
    alpha, bravo, _ = trio
    line = ["set", "--member", "bravo", "null", "item", "own", "value"]
    warning = alpha.noria(*line, "1").err
    assert "null item own is new, and all members get it" in warning
    assert "is new" not in alpha.noria(*line, "2").err
    follow_advice(advice_of(warning, "noria"), alpha)
    alpha.do("commit")
    assert ["own" in [one.text for one in state(member, item("own")).iterfind("null/item/name")]
            for member in (alpha, bravo)] == [False, True]


def test_a_confirmed_commit_is_confirmed_on_any_member_of_the_group(trio):
    alpha, bravo, charlie = trio
    assert "<ok/>" in commit(alpha, item("kept"), "<confirmed/><persist>t</persist>")
    assert "kept" in items(charlie)
    assert "in-use" in edit(charlie, item("meanwhile"))
    assert "<ok/>" in commit(bravo, "", "<persist-id>t</persist-id>")
    assert "<ok/>" in edit(charlie, item("afterwards"))
    charlie.restart()
    in_sync(*trio)
    assert all({"kept", "afterwards"} <= set(items(member)) for member in trio)


@pytest.mark.parametrize("end", ["time", "session", "restart"])
def test_an_unconfirmed_commit_ends_in_the_whole_group(trio, end):
    alpha = trio[0]
    terms = {"time": "<confirm-timeout>3</confirm-timeout><persist>t</persist>", "session": "",
             "restart": "<persist>t</persist>"}[end]
    with alpha.session() as session:
        assert "<ok/>" in commit(session, item("tried"), "<confirmed/>" + terms)
        assert end == "time" or "tried" in items(trio[1])
    if end == "restart":
        alpha.kill()
        alpha.start()
    wait_for(lambda: not any("tried" in items(member) for member in trio), "the rollback")
    in_sync(*trio)
    assert "<ok/>" in edit(trio[1], item(f"after-{end}"))


def test_a_rollback_holds_in_the_whole_group(trio):
    alpha, bravo, _ = trio
    edit(alpha, server("back", 50, weight=1))
    edit(alpha, server("back", 50, weight=7))
    bravo.do("rollback", str(int(state(bravo, REVISION).findtext("agent/revision")) - 1))
    bravo.do("commit")
    assert weight(alpha, "back") == "1"


def test_a_member_of_the_group_that_hangs_is_passed_over_and_catches_up(trio):
    alpha, _, charlie = trio
    with charlie.hanging():
        assert "<ok/>" in edit(alpha, item("while-hanging"))
        assert sync_status(alpha).findtext("not-committed-on") == "charlie"
        wait_for(lambda: alpha.states()["charlie"] == "held", "charlie to be held")
        wait_for(lambda: "does not answer" in alpha.noria("alarms").out, "the alarm")
    wait_for(lambda: "while-hanging" in items(charlie), "the catch-up")
    in_sync(*trio)


def test_slips_are_named_and_stay_rolled_back_on_each_member(trio):
    trio[0].do("configure", text="set virtual-server slip address 192.0.2.99:80\n"
               "set virtual-server slip real-server 127.0.0.1:1\n"
               "set virtual-server slip health delay-loop 1s retry 0 check port tcp\n"
               "commit --confirm 120\n")
    wait_for(lambda: all("noria rollback" in each.noria("status").out for each in trio),
             "the way back", pause=0.3)
    trio[0].do("commit", "--cancel")
    wait_for(lambda: not any("slip" in servers(each) for each in trio), "the rollback")
    assert all("already rolled back" in each.noria("rollback").err for each in trio)
