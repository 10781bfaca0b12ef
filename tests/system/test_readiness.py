"""Only a ready member takes the addresses of VRRP. Real keepalived in a device group.

Each member runs the service itself, and checks it. A client asks who answers at the address.
"""

import os
import signal
import subprocess

import pytest

from kit.hosts import program
from kit.nodes import ADDRESS, SECOND, SERVICE
from kit.pairs import fixture_pair, instance, refusal  # noqa: F401 (a fixture)
from netconf import stays, wait_for
from verdict import Verdict

pytestmark = pytest.mark.engine("keepalived")

TOKEN = "a-token-for-the-status-page"


def test_readiness_names_a_standby_whose_instance_is_disabled(pair):
    alpha, _ = pair
    alpha.commit("set --member bravo vrrp instance web enabled false")
    text = wait_for(lambda: alpha.alarms().get("group-no-standby"), "the alarm", pause=1)
    assert "On bravo: It is disabled." in text


def test_the_command_group_exits_with_the_status_of_a_failing_service(pair):
    for member in pair:
        member.stop_service()
    wait_for(lambda: (shown := pair[1].noria("group")).status == 2 and " failing " in shown.out,
             "the exit status", pause=0.5)
    for member in pair:
        member.start_service()
    wait_for(lambda: pair[1].noria("group").status == 0, "the end of the fault", pause=0.5)


def test_readiness_guards_each_planned_move(pair):
    alpha, bravo = pair
    assert "web vrrp-instance redundant alpha alpha, bravo" in " ".join(alpha.do("group").split())
    alpha.commit(f"set metrics openmetrics enabled true token {TOKEN}", *instance("a", 52, SECOND))
    alpha.comes_to_serve(SECOND)
    bravo.stop_service()
    bravo.wait_until("not-ready")
    for words in ("fail-over", "group hand-over", "group maintenance", "call begin-maintenance",
                  "call vrrp instance web override-priority priority 5"):
        assert ("bravo is not ready for the VRRP instance web: virtual-server web: No real server"
                in refusal(alpha, *words.split()))
    assert alpha.answerer(SECOND) == "alpha"
    alpha.do(*"set --member bravo vrrp instance web priority 255".split())
    assert "it is not ready" in refusal(alpha, "commit")
    assert "On bravo" in wait_for(lambda: alpha.alarms().get("group-no-standby"), "it", pause=1)
    shown = alpha.noria("group")
    assert shown.status == 1 and "no standby" in shown.out and alpha.answerer() == "alpha"
    page = subprocess.check_output([*alpha.node.prefix, "curl", "-sf", "--noproxy", "*", "-u",
                                    f"any:{TOKEN}", "http://127.0.0.1:9830/"], text=True)
    assert "serves: alpha; ready: alpha<" in page and "bravo: virtual-server web: No real" in page

    bravo.start_service()
    bravo.wait_until("ready")
    alpha.do("group", "hand-over")
    assert alpha.answerer() == "bravo" and not alpha.alarms()
    alpha.stop_service()
    wait_for(lambda: "quorum-lost" in alpha.alarms(), "the fault", pause=0.2)
    for words in ("resume --vrrp web", "group take-back"):
        assert "alpha is not ready" in refusal(alpha, *words.split())
    bravo.stop()
    alpha.wait_for_present()
    assert "alpha is not ready" in refusal(alpha, "group", "take-back")
    assert alpha.status().findtext("duty") == "handed-over"
    bravo.start()
    bravo.wait_until("ready", alpha)
    bravo.keeps_serving()
    alpha.do("group", "take-back", "--force")
    wait_for(lambda: alpha.vrrp_state() == "master", "the forced move", pause=0.2)


@pytest.mark.parametrize("grouped", [False, True])
def test_readiness_holds_preemption_back_and_somebody_serves(pair, grouped):
    alpha, bravo = pair
    if grouped:
        alpha.commit(*instance("inner", 52, SECOND), "set vrrp sync-group both member web",
                     "set vrrp sync-group both member inner")
    alpha.power_off()
    alpha.stop_service()
    bravo.comes_to_serve()
    alpha.start()
    wait_for(lambda: alpha.vrrp_state() == "backup", "keepalived", pause=0.2)
    bravo.keeps_serving()
    alpha.restart()
    bravo.stop()
    bravo.keeps_serving()
    bravo.start()
    if grouped:
        alpha.start_service()
        alpha.comes_to_serve(SECOND)
    else:
        bravo.power_off()
        wait_for(lambda: alpha.vrrp_state() == "master", "the last member", pause=0.2)


def test_readiness_is_tracked_only_by_the_setting(pair):
    alpha, bravo = pair
    alpha.stop_service()
    alpha.wait_until("not-ready")
    wait_for(lambda: "service-outage" in bravo.noria("group").out, "the outage", pause=1)
    assert alpha.vrrp_state() == "master"
    alpha.commit("set vrrp instance web track-readiness true preempt enabled false",
                 "set vrrp agent-hold-time 2")
    bravo.comes_to_serve()
    alpha.start_service()
    alpha.commit("set vrrp instance web preempt enabled true")
    bravo.keeps_serving()
    alpha.comes_to_serve()
    assert "vrrp-fault" not in alpha.log()
    bravo.wait_until("ready")
    alpha.kill()
    bravo.comes_to_serve()
    alpha.start()
    alpha.comes_to_serve()


@pytest.mark.parametrize("grouped", [False, True])
def test_readiness_covers_a_hung_agent_without_preemption(pair, grouped):
    alpha, bravo = pair
    group = [*instance("inner", 52, SECOND), "set vrrp instance inner preempt enabled false",
             "set vrrp sync-group both member web", "set vrrp sync-group both member inner"]
    alpha.commit("set vrrp instance web track-readiness true preempt enabled false",
                 "set vrrp agent-hold-time 5", *(group if grouped else []))
    for member in pair:
        member.wait_until("ready")
        wait_for((member.run / "vrrp-guard").exists, "the guard")
    serving = wait_for(alpha.answerer, "a master")
    master, backup = (alpha, bravo) if serving == "alpha" else (bravo, alpha)
    with master.hanging():
        with backup.hanging():
            stays(lambda: master.answerer() == master.name, "the master serves", 9, 0.5)
        backup.comes_to_serve()
        assert f"{master.name} well" not in backup.noria("status").out
        stays(lambda: "group-two-masters" not in backup.log(), "no false alarm", 7, 1)
        backup.power_off()
        master.comes_to_serve()
    wait_for(lambda: "while the agent hung" in master.log(), "the cause")
    with master.session() as session:
        wait_for(lambda: session.get("vrrp/instance/effective-priority") ==
                 session.get("vrrp/instance/priority"), "its own priority", pause=0.2)
    master.keeps_serving()


def test_readiness_leaves_out_a_virtual_server_that_is_down_everywhere(pair):
    alpha, bravo = pair
    alpha.commit(f"set virtual-server dead address {ADDRESS}:81 real-server 127.0.0.1:81",
                 "set virtual-server dead health delay-loop 300ms retry 0 check port tcp")
    bravo.wait_until("not-ready")
    alpha.power_off()
    alpha.stop_service()
    bravo.comes_to_serve()
    alpha.start()
    wait_for(lambda: alpha.vrrp_state() == "backup", "keepalived", pause=0.2)
    bravo.keeps_serving()
    assert "alpha is not ready" in refusal(bravo, "group", "hand-over")
    alpha.start_service()
    alpha.comes_to_serve()
    alpha.do("group", "hand-over")
    assert alpha.answerer() == "bravo"


def test_readiness_leaves_one_holder_when_the_keepalived_of_the_master_hangs(pair):
    alpha, bravo = pair
    child = int((alpha.run / "vrrp" / "vrrp.pid").read_text())
    os.kill(child, signal.SIGSTOP)
    wait_for(lambda: not alpha.holds(), "the address to be removed", pause=0.2)
    bravo.comes_to_serve()
    serves = "service[name='web']/member[name='alpha']/serves"
    wait_for(lambda: bravo.status().findtext(serves) == "false", "alpha's new role", pause=0.2)
    assert alpha.vrrp_state() == "fault"
    assert "keepalived has not answered" in alpha.noria("status", COLUMNS="400").out
    bravo.do(*"set --member alpha vrrp instance web priority 50".split())
    assert "is stopped or hangs" in refusal(bravo, "commit")
    assert not {"vrrp-split-brain", "group-two-masters"} & {*alpha.alarms(), *bravo.alarms()}
    os.kill(child, signal.SIGCONT)
    alpha.comes_to_serve()
    wait_for(lambda: not bravo.holds(), "one holder", pause=0.2)
    assert "another program" not in alpha.log()


@pytest.mark.parametrize("command", ["hand-over", "maintenance"])
def test_readiness_keeps_a_member_out_through_commits_and_a_boot(pair, command):
    alpha, bravo = pair
    bravo.do("group", command, "alpha", "--reason", "new kernel")
    assert alpha.answerer() == "bravo"
    assert bravo.status().findtext("member[name='alpha']/maintenance/reason") == "new kernel"
    assert "No other member" in refusal(bravo, "group", command)
    bravo.commit(*instance("new", 52, SECOND))
    bravo.comes_to_serve(SECOND)
    alpha.power_off()
    if command == "maintenance":
        bravo.restart()
        wait_for(lambda: "away, maintenance" in bravo.noria("group").out, "its state", pause=0.5)
        assert bravo.noria("status").status == 0
    alpha.start()
    wait_for(lambda: alpha.vrrp_state("new") == "fault", "keepalived", pause=0.2)
    bravo.keeps_serving(SECOND)
    assert not bravo.alarms()
    if command == "maintenance":
        assert "noria group take-back" in refusal(alpha, "resume")
        assert "web: alpha is master" in bravo.do("group", "take-back", "alpha")
    else:
        alpha.do("resume")
    alpha.comes_to_serve()
    alpha.comes_to_serve(SECOND)


def wait_for_lost_quorum(member, status):
    """The lost quorum gives the member this status, and has an alarm unless it is a note."""
    def has_status():
        verdict = Verdict(session)
        lost = verdict.find("quorum-lost")
        return lost and (verdict.status, lost.status, lost.is_alarm) == (
            status, status, status != "well")
    with member.session() as session:
        wait_for(has_status, f"{member.name} to be {status}", pause=0.3)


def test_a_fault_is_critical_only_if_no_other_member_serves(pair):
    alpha, bravo = pair
    alpha.wait_until("ready", bravo)
    bravo.stop_service()
    wait_for_lost_quorum(bravo, "warning")
    for member in pair:
        member.restart()
        alpha.wait_until("ready", bravo)
        wait_for_lost_quorum(bravo, "warning")
    assert "critical alarm" not in bravo.log()
    bravo.do("group", "maintenance")
    wait_for_lost_quorum(bravo, "well")
    assert "a fault in maintenance: web" in bravo.do("status")
    assert "bravo is not ready" in refusal(bravo, "group", "take-back")
    before = len(bravo.log())
    bravo.restart()
    alpha.wait_until("ready", bravo)
    wait_for_lost_quorum(bravo, "well")
    assert "alarm quorum-lost" not in bravo.log()[before:]
    alpha.stop_service()
    wait_for_lost_quorum(bravo, "critical")
    alpha.start_service()
    wait_for_lost_quorum(bravo, "well")
    alpha.commit("set --member bravo virtual-server web")
    wait_for_lost_quorum(bravo, "critical")
    alpha.commit("delete group-sync placement "
                 "\"/noria-virtual-server:virtual-servers/virtual-server[name='web']\"")
    wait_for_lost_quorum(bravo, "well")
    alpha.stop()
    wait_for_lost_quorum(bravo, "critical")


def test_readiness_ends_when_keepalived_hangs(pair):
    alpha, bravo = pair
    os.kill(int((bravo.run / "vrrp" / "vrrp.pid").read_text()), signal.SIGSTOP)
    wait_for(lambda: "keepalived has not answered" in alpha.noria("group").out, "it", pause=1)
    assert "bravo is not ready" in refusal(alpha, "call", "begin-maintenance")
    assert alpha.answerer() == "alpha"


def moves(*members):
    return sum(member.log().count("instance web: from backup to master") for member in members)


def test_readiness_moves_nothing_for_a_fault_that_the_standby_has_not_noticed_yet(pair):
    alpha, bravo = pair
    minor = SERVICE.replace("80", "81")
    alpha.commit("set vrrp instance web track-readiness true",
                 f"set virtual-server minor address {ADDRESS}:81 real-server 192.0.2.200:81",
                 "set virtual-server minor health delay-loop 300ms warmup 0 check port tcp",
                 "set --member bravo virtual-server minor health delay-loop 1h")

    with program(alpha.switch, minor):
        bravo.restart()
        bravo.wait_until("ready", alpha)
        before = moves(*pair)
    bravo.wait_until("not-ready", alpha)
    stays(alpha.holds, "the master", 5, 0.3)
    alpha.commit("set --member bravo virtual-server minor health delay-loop 300ms",
                 "set --member alpha virtual-server minor health delay-loop 1h")
    alpha.wait_until("not-ready")
    with program(alpha.switch, minor):
        alpha.wait_until("ready")
        stays(alpha.holds, "the master", 5, 0.3)
    assert moves(*pair) == before


def test_readiness_moves_nothing_for_a_fault_that_only_a_master_can_see(pair):
    alpha, _ = pair
    alpha.commit("set vrrp instance web track-readiness true",
                 "set virtual-server web health ha-suspend true")
    alpha.stop_service()
    alpha.wait_until("not-ready")
    stays(alpha.holds, "the master", 6, 0.3)


def test_readiness_refuses_a_planned_move_to_a_failed_script_with_a_weight(pair, tmp_path):
    alpha, bravo = pair
    flags = {member: tmp_path / f"up-{member.name}" for member in pair}
    for flag in flags.values():
        flag.touch()
    alpha.commit("set vrrp script proxy command /usr/bin/true",
                 *(f"set --member {member.name} vrrp script proxy command '/usr/bin/test -e {flag}'"
                   for member, flag in flags.items()),
                 "set vrrp instance web track-readiness true track-script proxy weight 2")
    flags[bravo].unlink()
    assert "script proxy" in wait_for(lambda: bravo.alarms().get("vrrp-tracked-failed"), "it")
    assert bravo.noria("status").status == 1
    for words in ("group maintenance", "group hand-over", "fail-over"):
        assert "script proxy" in refusal(alpha, *words.split())
    flags[bravo].touch()
    bravo.wait_until("ready", alpha)

    flags[alpha].unlink()  # 150 still wins against 102
    alpha.wait_until("not-ready")
    stays(alpha.holds, "the master", 6, 0.3)
    alpha.do("group", "maintenance")
    assert alpha.answerer() == "bravo" and "vrrp-tracked-failed" not in alpha.alarms()
    assert "script proxy" in refusal(alpha, "group", "take-back")
    flags[alpha].touch()
    wait_for(lambda: not alpha.noria("group", "take-back").status, "the take-back", pause=1)
    alpha.comes_to_serve()


def test_readiness_leaves_a_member_in_its_fault_while_a_script_fails(pair, tmp_path):
    """keepalived calls a new priority BACKUP_PRIORITY also in the fault state."""
    alpha, bravo = pair
    flag = tmp_path / "up"
    flag.touch()
    alpha.commit("set vrrp script proxy command /usr/bin/true",
                 f"set --member alpha vrrp script proxy command '/usr/bin/test -e {flag}'",
                 "set vrrp instance web track-script proxy")
    wait_for(lambda: "succeeded" in alpha.do("show", "vrrp", "script"), "its run", pause=0.5)
    alpha.comes_to_serve()
    alpha.wait_until("ready")
    before = len(alpha.log())
    flag.unlink()
    bravo.comes_to_serve()
    bravo.keeps_serving()
    assert "from fault to" not in alpha.log()[before:] and "vrrp-fault" in alpha.alarms()


def test_readiness_keeps_a_member_that_has_met_nobody_from_preempting(pair):
    alpha, bravo = pair
    alpha.power_off()
    bravo.comes_to_serve()
    rule = "rule {} ipproto udp dport 5415 blackhole"
    alpha.node.ip(rule.format("add"))
    alpha.start()
    wait_for(lambda: alpha.vrrp_state() == "backup", "keepalived", pause=0.2)
    bravo.keeps_serving()
    assert "has met no member" in alpha.noria("group", COLUMNS="400").out
    alpha.restart()
    bravo.keeps_serving()
    alpha.node.ip(rule.format("del"))
    alpha.comes_to_serve()


def test_readiness_has_the_remaining_master_announce_after_a_cut(pair):
    alpha, bravo = pair
    alpha.switch.ip("ntable change name arp_cache dev switch0 base_reachable 3600000 "
                    "delay_probe 3600000")
    alpha.commit("set vrrp instance web gratuitous-arp delay 0",
                 "set --member bravo vrrp instance web advertise-interval 4000")
    alpha.keeps_serving()  # After the reload, bravo has to learn alpha's short interval again.
    alpha.cut()
    bravo.comes_to_serve()
    alpha.mend()  # bravo hears alpha long before its own next advertisement
    wait_for(lambda: not bravo.holds(), "one master", pause=0.2)
    wait_for(lambda: alpha.answerer() == "alpha", "the announcement", 10, pause=0.2)


def test_take_back_is_not_refused_when_no_master_is_left(pair):
    alpha, bravo = pair
    alpha.do("group", "maintenance")
    bravo.comes_to_serve()
    alpha.stop_service()
    bravo.kill()
    wait_for(lambda: "away" in alpha.noria("group").out, "bravo to be away", pause=0.5)
    assert "is not ready" in refusal(alpha, "group", "take-back")
    bravo.kill_keepalived()
    wait_for(lambda: "vrrp-successor-lost" in alpha.alarms(), "the alarm", pause=1)
    alpha.noria("group", "take-back")
    wait_for(alpha.holds, "the address", pause=0.2)


def test_a_tracked_virtual_server_moves_the_address_with_its_quorum(pair):
    alpha, bravo = pair
    alpha.commit("set vrrp instance web track-virtual-server web weight -100")
    alpha.stop_service()
    bravo.comes_to_serve()
    assert "(quorum-lost: the quorum of the virtual server web is lost)" in alpha.log()
    alpha.start_service()
    alpha.comes_to_serve()
