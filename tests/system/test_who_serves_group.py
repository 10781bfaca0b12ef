"""Readiness, moves and the guards of a pair ask who serves. Each member has servers of its own."""

import pytest

from kit.nodes import ADDRESS
from kit.pairs import directors, instance, refusal
from netconf import wait_for
from verdict import Verdict

WEB = "set virtual-server web "
WORKING, DEAD = "127.0.0.1:80", "127.0.0.2:81"


@pytest.fixture(name="pair")
def fixture_pair(tmp_path):
    with directors(tmp_path) as members:
        for member in members:
            member.start_service()
        yield members


def serve(alpha, bravo, *lines):
    alpha.commit(f"{WEB}address {ADDRESS}:80 real-server {DEAD}",
                 f"{WEB}health delay-loop 300ms retry 0 check port tcp",
                 *(WEB + line for line in lines), *instance("web", 51, ADDRESS),
                 "set vrrp instance web track-readiness true")
    wait_for(lambda: alpha.holds() != bravo.holds(), "a master", pause=0.2)


def expect(member, status):
    def is_reached():
        with member.session() as session:
            verdict = Verdict(session)
        return verdict.status == status and verdict.find("quorum-lost")
    wait_for(is_reached, f"{member.name} to be {status}", pause=0.2)


def test_who_serves_moves_the_address_to_a_working_backup_pool(pair):
    alpha, bravo = pair
    serve(*pair, f"sorry-server {WORKING}", "health check-sorry-servers true")
    alpha.comes_to_serve()
    for member in pair:
        member.wait_until("ready", alpha)
        expect(member, "warning")
    alpha.stop_service()
    bravo.comes_to_serve()
    bravo.stop_service()
    for member in pair:
        expect(member, "critical")


@pytest.mark.parametrize("line, status", [(f"sorry-server {WORKING}", "critical"),
                                          (f"real-server {WORKING}", "warning")],
                         ids=["page", "survivor"])
def test_who_serves_fails_no_take_back_while_clients_get_answers(pair, line, status):
    alpha, _ = pair
    serve(*pair, line, "health quorum 2")
    for member in pair:
        expect(member, status)
    alpha.do("group", "hand-over")
    assert "unserved" not in alpha.do("group", "take-back")
    assert alpha.answerer()


@pytest.mark.parametrize("line", ["health ha-suspend true", "enabled false"])
def test_who_serves_guards_a_drain_on_a_member_that_runs_no_checks(pair, line):
    alpha, bravo = pair
    serve(*pair, f"real-server {WORKING}", line)
    if line == "enabled false":
        alpha.do("call", "virtual-server", "web", "serve")
    alpha.comes_to_serve()
    wait_for(lambda: "real-server-down" in alpha.alarms(), "the master's check")

    def is_loss():
        return "no real server that works now" in " ".join(bravo.do("validate").split())
    bravo.do("delete", "virtual-server", "web", "real-server", WORKING)
    wait_for(is_loss, "the master's results")
    bravo.do("discard")
    assert "has no real server for new clients" in refusal(bravo, "drain", "web", WORKING)
    bravo.do("drain", "web", DEAD)


def test_who_serves_refuses_a_drain_that_ends_a_tracked_quorum(pair):
    alpha, _ = pair
    alpha.commit(f"{WEB}address {ADDRESS}:80 real-server {WORKING} real-server 127.0.0.2:80",
                 f"{WEB}health delay-loop 300ms quorum 2 check port tcp",
                 *instance("web", 51, ADDRESS))
    warned = alpha.noria("drain", "--host", WORKING.split(":")[0], COLUMNS="400")
    assert warned.status == 0 and "lacks its quorum" in warned.out + warned.err, warned
    alpha.do("resume", "--host", WORKING.split(":")[0])
    alpha.commit("set vrrp instance web track-virtual-server web")
    assert "lacks its quorum" in refusal(alpha, "drain", "web", WORKING)
