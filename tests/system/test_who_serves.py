"""The status and the guards ask who serves: real servers, a backup pool, or only a sorry page."""

import concurrent.futures

import pytest

from deploy import run
from health import QUICK, Listener, check, checked, health
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from netconf import RpcError, wait_for
from verdict import Verdict, wait_until_well

OPERATIONS = "urn:noria:yang:noria-operations"
POOL = "<check-sorry-servers>true</check-sorry-servers>"


def sorry(listener):
    return listener.real().replace("real-server>", "sorry-server>")


def name(listener):
    return f"{listener.address}:{listener.port}"


def start(count):
    """Servers on as many hosts."""
    return [Listener(address=f"127.0.0.{number}") for number in range(1, count + 1)]


def serve(session, *servers, settings=""):
    session.set(checked(QUICK + check("port") + settings, *servers))
    wait_for(lambda: set(session.get("virtual-servers/virtual-server/*/health/status/state"))
             == {"up"}, "the checks")
    wait_until_well(session)


def stop(session, *listeners):
    def count_down():
        return session.get("virtual-servers/virtual-server/*/health/status/state").count("down")
    before = count_down()
    for listener in listeners:
        listener.close()
    wait_for(lambda: count_down() == before + len(listeners), "the checks")


def expect(session, status, words):
    def is_reached():
        verdict = Verdict(session)
        lost = verdict.find("quorum-lost")
        return verdict.status == status and lost and words in lost.text
    wait_for(is_reached, f"the status {status}: {words}")


@pytest.mark.sanitized
def test_who_serves_decides_the_status(session):
    first, second, backup, page = start(4)
    serve(session, first.real(), second.real(), sorry(backup), settings=POOL + "<quorum>2</quorum>")
    stop(session, first)
    expect(session, "warning", "The backup pool serves.")
    stop(session, backup)
    expect(session, "warning", "The real servers that serve have weight 1; the quorum is 2.")
    stop(session, second)
    expect(session, "critical", "No real server is up")
    backup.open()
    expect(session, "warning", "The backup pool serves.")
    session.set(checked("<check-sorry-servers>false</check-sorry-servers>", sorry(page)))
    expect(session, "critical", "Clients get a sorry page.")


@pytest.mark.sanitized
def test_who_serves_refuses_the_drain_of_the_last_server(daemon, session):
    dead, last, page = start(3)
    serve(session, dead.real(), last.real(), sorry(page))
    stop(session, dead)
    for target in (f"--host {last.address}", f"web {name(last)}"):
        assert "has no real server for new clients" in run(daemon, f"drain {target}", 1)
    with pytest.raises(RpcError) as refused:
        session.rpc(f'<drain-host xmlns="{OPERATIONS}"><address>{last.address}</address>'
                    "</drain-host>")
    assert refused.value.app_tag == "last-server"
    assert not session.get("virtual-servers/virtual-server/real-server/order/kind")
    assert "Without" not in run(daemon, f"drain --host {dead.address}")
    for target in (f"--host {last.address}", f"web {name(last)}"):
        assert "has no real server for new clients" in run(daemon, f"drain --force {target}")
        run(daemon, f"resume {target}")
    assert "Without its real servers" in run(daemon, "drain web")


def test_who_serves_only_warns_for_a_single_host(daemon, session):
    first, second = Listener(), Listener()
    serve(session, first.real(), second.real())
    with pytest.raises(RpcError) as refused:
        session.rpc(f'<drain-host xmlns="{OPERATIONS}"><address>127.0.0.1</address>'
                    "<keep-serving>true</keep-serving></drain-host>")
    assert refused.value.app_tag == "last-server"
    assert "has no real server for new clients" in run(daemon, "drain --host 127.0.0.1")


def test_who_serves_lets_one_of_two_simultaneous_drains_pass(daemon, session):
    listeners = start(2)
    serve(session, *(listener.real() for listener in listeners))

    def call(own, operation, listener):
        try:
            own.rpc(f'<{operation}-host xmlns="{OPERATIONS}"><address>{listener.address}</address>'
                    f"</{operation}-host>")
        except RpcError:
            return False
        return True

    with daemon.session() as other, concurrent.futures.ThreadPoolExecutor() as pool:
        for _ in range(10):
            done = list(pool.map(call, (session, other), ["drain"] * 2, listeners))
            assert sorted(done) == [False, True]
            assert call(session, "resume", listeners[done.index(True)])


def test_who_serves_relies_on_no_new_server(daemon, session):
    old, new = Listener(), Listener("hang", "127.0.0.2")
    session.set(checked(QUICK + check("page", "<http/>"),
                        old.real(health("<enabled>false</enabled>"))))
    session.set(checked("", new.real()))
    run(daemon, f"drain web {name(old)}", 1)
    run(daemon, f"delete virtual-server web real-server {name(old)}")
    assert "Loss: Virtual server web: no real server that works now" in run(daemon, "validate")


def test_who_serves_counts_a_backup_pool_for_both_guards(daemon, session):
    real, first, second = start(3)
    serve(session, real.real(), sorry(first), sorry(second), settings=POOL)
    run(daemon, "set commit-policy refuse-loss true watch true")
    run(daemon, "commit")
    assert "serves from its backup pool" in run(daemon, f"drain --host {real.address}")
    run(daemon, f"resume --host {real.address}")
    run(daemon, f"set virtual-server web real-server {name(real)} enabled false")
    assert "so its backup pool will serve" in run(daemon, "validate")
    run(daemon, "commit")
    expect(session, "warning", "The backup pool serves.")

    run(daemon, "set virtual-server web health check port connect-port 1")
    assert "rolled back" in run(daemon, "commit", 1)
    run(daemon, "discard")
    expect(session, "warning", "The backup pool serves.")
    wait_for(lambda: session.get("virtual-servers/virtual-server/sorry-server/health/status/state")
             == ["up", "up"], "the former check")
    stop(session, first)
    assert "no working sorry server" in run(daemon, f"drain --host {second.address}", 1)
    run(daemon, f"delete virtual-server web sorry-server {name(second)}")
    assert "its sorry servers serve its clients now" in run(daemon, "commit", 1)


def test_who_serves_does_not_let_a_backup_pool_hide_a_slip(daemon, session):
    real, backup = start(2)
    serve(session, real.real(), sorry(backup), settings=POOL)
    run(daemon, f"set virtual-server web real-server {name(real)} health check own tcp")
    run(daemon, f"set virtual-server web real-server {name(real)} health check own connect-port 1")
    assert "rolled back" in run(daemon, "commit --watch", 1)


def test_who_serves_foresees_that_a_new_sorry_page_passes(daemon, session):
    real, page = start(2)
    session.set(checked(QUICK + check("port") + "<quorum>2</quorum>", real.real()))
    expect(session, "warning", "have weight 1")
    run(daemon, f"set virtual-server web sorry-server {name(page)} health check tcp")
    assert "Loss: Virtual server web" in run(daemon, "validate")


def test_who_serves_does_not_count_a_new_server_on_a_drained_host(daemon, session):
    first, second = start(2)
    session.set(checked(QUICK + check("port") + "<quorum>2</quorum>", first.real()))
    session.set(checked(QUICK + check("port"), second.real(), name="other", address="192.0.2.2"))
    expect(session, "warning", "have weight 1")
    wait_for(lambda: session.get("virtual-servers/virtual-server/real-server/health/status/state")
             == ["up", "up"], "the checks")
    run(daemon, f"drain --host {second.address}")
    session.set(checked("", second.real()))
    assert session.get("virtual-servers/virtual-server/real-server/order/kind") == ["drain"] * 2
    assert "the quorum of web is met" not in daemon.log()


def test_who_serves_lets_a_dead_service_be_changed(daemon, session):
    real, = start(1)
    serve(session, real.real())
    run(daemon, "set commit-policy refuse-loss true")
    run(daemon, "commit")
    stop(session, real)
    run(daemon, f"delete virtual-server web real-server {name(real)}")
    wait_for(lambda: "Loss" not in run(daemon, "validate"), "the preview", 10)
    run(daemon, "commit")


def test_who_serves_names_the_cut_of_udp_flows(daemon, session):
    first, second = start(2)
    serve(session, first.real(), second.real())
    run(daemon, f"delete virtual-server web real-server {name(first)}")
    assert "leaves at once" not in run(daemon, "validate")
    run(daemon, "discard")
    run(daemon, "set virtual-server web protocol udp")
    run(daemon, "set commit-policy refuse-loss true")
    run(daemon, "commit --accept-loss")
    run(daemon, f"delete virtual-server web real-server {name(first)}")
    assert f"{first.address} port {first.port} leaves at once, which cuts" in run(daemon, "commit")
