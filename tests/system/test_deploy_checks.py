"""The floor for failing checks, checks that select a role, and a resume that waits for checks."""

import concurrent.futures

import pytest

from deploy import expect, read, run, sorry, tags
from health import QUICK, Listener, check, checked, health
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.steering import action_on
from netconf import RpcError, real, stays, wait_for
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)
from verdict import Verdict, wait_until_well

STATE, EXCEPTION = "health/status/state", "health/status/exception"
FLOOR = "<min-servers>2</min-servers>"
ROLE = "<alpha>true</alpha><selects-role>true</selects-role>"
KEPT = "failed-servers-serve"


def start(count):
    return [Listener(address=f"127.0.0.{number}") for number in range(1, count + 1)]


def name(listener):
    return f"web {listener.address}"


def serve(session, listeners, settings="", timers=QUICK):
    """With a floor, the clients go to another port, of which a failed check says nothing."""
    session.set(checked(timers + check("port") + settings, *(
        real(each.address, 80, health(f"<connect-port>{each.port}</connect-port>"))
        if settings == FLOOR else each.real(tags("all")) for each in listeners)))
    expect(session, STATE, dict.fromkeys(map(name, listeners), "up"))


def stop(session, *listeners):
    """One after the other."""
    for listener in listeners:
        listener.close()
        wait_for(lambda: read(session, STATE)[name(listener)] == "down", "the failed check")


def expect_kept(session, *listeners):
    expect(session, EXCEPTION, dict.fromkeys(map(name, listeners), "kept"))
    wait_for(lambda: bool(Verdict(session).find(KEPT)) == bool(listeners), "the alarm to follow")


@pytest.mark.sanitized
@own_daemon
def test_the_floor_keeps_the_last_servers_that_fail(daemon, session):
    first, second, third = listeners = start(3)
    serve(session, listeners, FLOOR)
    stop(session, first)
    expect_kept(session)
    stop(session, second, third)
    expect_kept(session, second, third)
    verdict = Verdict(session)
    assert verdict.status == "critical" and not verdict.find("quorum-lost")
    assert "min-servers keeps 2 failed servers" in verdict.find(KEPT).text
    assert run(daemon, "servers web", 2).count("kept, down") == 2
    daemon.stop()
    with daemon.start().session() as again:
        expect_kept(again, second, third)
        run(daemon, f"drain --host {third.address}")
        expect_kept(again, second)
        assert "has no real server" in run(daemon, f"drain --host {second.address}", 1)
        run(daemon, "delete virtual-server web health min-servers")
        assert "only min-servers keeps" in run(daemon, "validate")
        run(daemon, f"resume --host {third.address}")
        for listener in listeners:
            listener.open()
        wait_until_well(again)


def test_the_floor_brings_no_dead_server_back(daemon, session):
    dead, retired, last = listeners = start(3)
    typo = Listener(address="127.0.0.9")
    typo.close()
    serve(session, listeners, FLOOR)
    stop(session, dead)
    expect_kept(session)
    run(daemon, f"delete virtual-server web real-server {retired.address}:80")
    run(daemon, f"set virtual-server web real-server {typo.address}:{typo.port}")
    run(daemon, "commit")
    expect(session, STATE, {name(dead): "down", name(last): "up", name(typo): "down"})
    stays(lambda: not read(session, EXCEPTION), "no dead server serves", 0.5)


def test_the_floor_yields_to_a_backup_pool_and_to_no_sorry_page(daemon, session):
    first, backup = start(2)
    serve(session, [first], FLOOR)
    session.set(checked("", sorry(backup.real())))
    stop(session, first)
    expect_kept(session, first)
    session.set(checked("<check-sorry-servers>true</check-sorry-servers>"))
    expect_kept(session)
    wait_for(lambda: (lost := Verdict(session).find("quorum-lost")) and "backup pool" in lost.text,
             "the backup pool")


def test_the_floor_counts_as_no_working_server_for_a_drain(daemon, session):
    failed, working = listeners = start(2)
    serve(session, listeners, FLOOR)
    stop(session, failed)
    assert "fail their checks" in run(daemon, f"drain --host {working.address}", 1)


@pytest.mark.sanitized
def test_with_a_role_only_a_lost_quorum_is_a_fault(daemon, session):
    leader, replica = listeners = start(2)
    replica.close()
    session.set(checked(QUICK + check("role") + ROLE, *(each.real() for each in listeners)))
    expect(session, STATE, {name(leader): "up", name(replica): "down"})
    wait_until_well(session)
    assert "other role" in run(daemon, "servers web")
    run(daemon, f"drain --host {replica.address}")
    run(daemon, f"resume --host {replica.address} --wait --timeout 20")
    stop(session, leader)
    wait_for(lambda: Verdict(session).status == "critical", "the lost quorum")
    assert Verdict(session).kinds() == ["quorum-lost"]
    replica.open()
    wait_until_well(session)
    with pytest.raises(RpcError, match="min-servers"):
        session.set(checked(FLOOR))


@own_daemon
def test_resume_waits_for_a_server_that_had_its_role(daemon, session):
    patched, _ = listeners = start(2)
    serve(session, listeners, ROLE)
    run(daemon, f"drain --host {patched.address}")
    stop(session, patched)
    run(daemon, f"resume --host {patched.address} --wait --timeout 1", 1)


@pytest.mark.sanitized
@pytest.mark.parametrize("target", ["--host 127.0.0.1", "--tag all", "web 127.0.0.1", "web"])
def test_resume_waits_for_the_checks(daemon, session, target):
    patched, _ = listeners = start(2)
    serve(session, listeners)
    run(daemon, f"drain {target} --force")
    stop(session, patched)
    refusal = run(daemon, f"resume {target} --wait --timeout 1", 1)
    assert f"{patched.address}:{patched.port} of web" in refusal and "refused" in refusal
    assert name(patched) in read(session, "order/kind")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(run, daemon, f"resume {target} --wait")
        patched.open()
        waiting.result()
    assert not read(session, "order/kind") and read(session, STATE)[name(patched)] == "up"


@pytest.mark.parametrize("target", ["--host 127.0.0.1", "--tag all"])
def test_resume_waits_also_if_it_has_no_order_to_end(daemon, session, target):
    dead, _ = listeners = start(2)
    serve(session, listeners)
    stop(session, dead)
    assert "has not passed" in run(daemon, f"resume {target} --wait --timeout 1", 1)


def test_resume_waits_for_a_server_whose_force_up_would_hold_again(daemon, session):
    patched, _ = listeners = start(2)
    serve(session, listeners)
    session.rpc(action_on("force-up", patched.address, port=patched.port))
    run(daemon, f"drain --host {patched.address}")
    stop(session, patched)
    assert "has not passed" in run(daemon, f"resume --host {patched.address} --wait --timeout 1", 1)
    assert "whatever its checks say" in run(daemon, f"resume --host {patched.address}")


@own_daemon
def test_a_rename_during_the_wait_fails_the_resume(daemon, session):
    patched, _ = listeners = start(2)
    serve(session, listeners)
    run(daemon, f"drain web {patched.address}")
    stop(session, patched)
    session.request(action_on("resume", patched.address, "<wait>60</wait>", patched.port))
    run(daemon, "rename virtual-server web shop")
    run(daemon, "commit")
    with pytest.raises(RpcError, match="renamed"):
        session.reply()
    assert read(session, "order/kind") == {f"shop {patched.address}": "drain"}


@own_daemon
def test_resume_trusts_no_result_from_before_its_call(daemon, session):
    patched, _ = listeners = start(2)
    serve(session, listeners, timers="<delay-loop>600</delay-loop>")
    run(daemon, f"drain --host {patched.address}")
    patched.close()
    run(daemon, f"resume --host {patched.address} --wait --timeout 1", 1)
