"""A failed check has a reason, and the role, the floor and the status follow that reason."""

import socket

import pytest

from deploy import expect, read, run, sorry
from health import HASTY, QUICK, Datagrams, Listener, check, checked, hear_and_say, health, status
from kit.snmp import NORIA, walk
from kit.snmp_traps import (ALARM_CLEARED, fixture_daemon,  # noqa: F401 (fixtures)
                            fixture_receivers, target)
from kit.snmp_users import agent
from netconf import real, server, servers, wait_for
from verdict import Verdict, wait_until_well

STATE, EXCEPTION, REASON = (f"health/status/{leaf}" for leaf in ("state", "exception", "reason"))
PAGE = check("page", "<http><url><path>/</path></url></http>")
ROLE = "<alpha>true</alpha><selects-role>true</selects-role>"
GOOD, BAD = (hear_and_say(b"HTTP/1.0 %d X\r\n\r\n" % code) for code in (200, 503))
UP, DOWN = 5, 6  # noriaRealServerUp and noriaRealServerDown
CHECK_REASON = f"{NORIA}.3.1.1.19"
KEPT = "failed-servers-serve"

STREAMS = {
    "dialogue": "<tcp><step><number>1</number><expect>never</expect></step></tcp>",
    "dns-tcp": "<dns><transport>tcp</transport></dns>",
    "sip-tcp": "<sip><transport>tcp</transport></sip>",
    **{kind: f"<{kind}/>" for kind in "http https ftp smtp imap pop3 nntp ldap".split()},
    **{kind: f"<{kind}><username>a</username></{kind}>" for kind in ("mysql", "postgresql")},
}
DATAGRAMS = {"udp": "<udp><require-reply>3f</require-reply></udp>", "dns": "<dns/>",
             "sip": "<sip/>", "radius": "<radius><secret>s</secret></radius>"}


def check_all(session, kinds, address, port):
    session.set(servers("".join(
        server(kind, health(HASTY + check("it", content)) + real(address, port), "192.0.2.1",
               number)
        for number, (kind, content) in enumerate(kinds.items(), 1))))


def expect_all(session, kinds, address, reason):
    expect(session, REASON, {f"{kind} {address}": reason for kind in kinds})


@pytest.mark.sanitized
def test_the_reason_of_each_stream_follows_its_server(session):
    listener = Listener(lambda connection: connection.sendall(b"no\r\n"))
    check_all(session, STREAMS, listener.address, listener.port)
    expect_all(session, STREAMS, listener.address, "wrong-answer")
    listener.answer = "hang"
    expect_all(session, STREAMS, listener.address, "no-answer")
    assert not read(session, "health/status/port-is-dead")
    listener.close()
    expect_all(session, STREAMS, listener.address, "refused")
    # A full backlog drops each SYN, like a host that is off.
    with socket.create_server((listener.address, listener.port), backlog=0):
        expect_all(session, STREAMS, listener.address, "unreached")
        assert len(read(session, "health/status/port-is-dead")) == len(STREAMS)


def test_the_reason_of_each_datagram_follows_its_server(session):
    silent = Datagrams(None)
    check_all(session, DATAGRAMS, silent.address, silent.port)
    expect_all(session, DATAGRAMS, silent.address, "unreached")
    silent.socket.connect((silent.address, 9))  # The kernel now refuses all other senders.
    expect_all(session, DATAGRAMS, silent.address, "refused")
    assert not read(session, "health/status/port-is-dead"), "the clients use TCP"


def test_a_wrong_answer_counts_although_the_run_times_out(session):
    listener = Listener(lambda connection: (connection.sendall(b"replica"), connection.recv(1)))
    check_all(session, {"web": STREAMS["dialogue"]}, listener.address, listener.port)
    expect_all(session, ["web"], listener.address, "wrong-answer")


def serve(session, settings, *answers):
    listeners = [Listener(answer, f"127.0.0.{number}") for number, answer in enumerate(answers, 1)]
    session.set(checked(QUICK + PAGE + settings, *(each.real() for each in listeners)))
    expect(session, STATE, {f"web {each.address}": "up" if each.answer is GOOD else "down"
                            for each in listeners})
    return listeners


def wait_for_reason(session, listener, reason):
    wait_for(lambda: read(session, REASON).get(f"web {listener.address}") == reason, reason)


def wait_for_faults(session, *kinds):
    wait_for(lambda: Verdict(session).kinds("fault") == list(kinds), f"only {kinds}")


@pytest.mark.loopback
def test_a_dead_replica_is_a_fault_until_it_answers_again(daemon, receivers):
    receiver = receivers().start()
    with daemon.session() as session:
        session.set(agent(target(receiver.port)))
        _, replica = serve(session, ROLE, GOOD, BAD)
        wait_for_reason(session, replica, "wrong-answer")
        wait_until_well(session)
        assert "other role" in run(daemon, "servers web")
        replica.close()
        wait_for_faults(session, "real-server-down")
        assert "refused" in Verdict(session).find("real-server-down").text
        assert "other role" not in run(daemon, "servers web", 1)
        receiver.wait(DOWN)
        wait_for(lambda: sorted(walk(daemon.snmp_port, CHECK_REASON).values()) == ["1", "4"],
                 "none(1) and refused(4)")
        replica.open()
        wait_until_well(session)
        receiver.wait(UP)
        receiver.wait(ALARM_CLEARED)


def test_a_restart_neither_raises_nor_clears_the_alarm_of_a_replica(daemon):
    with daemon.session() as session:
        _, replica, dead = serve(session, ROLE, GOOD, BAD, BAD)
        dead.close()
        wait_for_faults(session, "real-server-down")
        session.set(checked("<warmup>3600</warmup>"))
    daemon.stop()
    with daemon.start().session() as session:
        assert read(session, EXCEPTION) == {f"web {replica.address}": "other-role"}
        assert Verdict(session).kinds().count("real-server-down") == 1


def test_resume_waits_until_a_former_leader_answers_as_a_replica(daemon, session):
    patched, _ = serve(session, ROLE, GOOD, GOOD)
    run(daemon, f"drain --host {patched.address}")
    patched.close()
    assert "refused" in run(daemon, f"resume --host {patched.address} --wait --timeout 1", 1)
    patched.answer = BAD
    patched.open()
    run(daemon, f"resume --host {patched.address} --wait --timeout 60")


def expect_kept(session, *listeners):
    expect(session, EXCEPTION, {f"web {each.address}": "kept" for each in listeners})


def test_beside_a_server_that_passes_the_floor_keeps_no_dead_port(daemon, session):
    first, second, third = serve(session, "<min-servers>3</min-servers>", GOOD, GOOD, GOOD)
    assert "min-servers 3 covers all real servers" in run(daemon, "status")
    first.answer = second.answer = BAD
    expect_kept(session, first, second)
    assert Verdict(session).status == "warning"
    first.close()
    expect_kept(session, second)
    third.close()
    wait_for_reason(session, third, "refused")
    second.close()
    wait_for_reason(session, second, "refused")
    expect_kept(session, second, third)
    assert "critical" in run(daemon, "alarms", 2)
    assert Verdict(session).status == "critical"
    first.answer = GOOD
    first.open()
    expect_kept(session)


def test_a_floor_that_is_set_during_the_outage_takes_a_server_back(session):
    only, = serve(session, "", GOOD)
    only.answer = BAD
    wait_for_faults(session, "quorum-lost", "real-server-down")
    session.set(checked("<min-servers>1</min-servers>"))
    expect_kept(session, only)
    wait_for_faults(session, KEPT, "real-server-down")


def test_a_backup_serves_in_place_of_a_new_server(session):
    old, backup, new = (Listener(answer, f"127.0.0.{number}")
                        for number, answer in enumerate((GOOD, GOOD, "hang"), 1))
    session.set(checked(QUICK + PAGE + "<check-sorry-servers>true</check-sorry-servers>",
                        old.real(), sorry(backup.real())))
    expect(session, STATE, {"web 127.0.0.1": "up", "web 127.0.0.2": "up"})
    session.set(checked("", new.real()))
    assert "served-by" not in status(session)[""]
    old.close()
    wait_for(lambda: status(session)[""].get("served-by") == "backup-pool", "the backup")
    assert status(session)[""]["quorum-state"] == "met"
