"""Verdicts on real servers, with the null backend in the place of health checks and of the kernel."""

import time

import pytest

from kit.daemons import configured
from kit.steering import OPERATIONS, act, judge, order_of, quorum_lost, sum_of, verdict
from netconf import RpcError, real, server, servers, wait_for

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]

WEB = server("web", real("10.0.0.1", 80) + real("10.0.0.2", 80), "192.0.2.1", 80)


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    return configured(daemon_factory(null="all"), servers(WEB))


def test_a_verdict_holds_for_its_real_server(session):
    judge(session, verdict("10.0.0.1", "down") + verdict("10.0.0.2", "up", more="<weight>5</weight>"))
    assert sum_of(session, "10.0.0.1") is None
    assert sum_of(session, "10.0.0.2") == 5
    judge(session, verdict("10.0.0.1", "down", more="<inhibit>true</inhibit>"))
    assert sum_of(session, "10.0.0.1") == 0
    judge(session, verdict("10.0.0.1", "unchecked"))
    assert sum_of(session, "10.0.0.1") == -1


def test_what_is_not_configured_is_dropped(session):
    judge(session, verdict("10.0.0.9", "down") + verdict("10.0.0.1", "down", port=81) +
          verdict("10.0.0.1", "down", name="ftp") + "<quorum-lost-of>ftp</quorum-lost-of>")
    assert sum_of(session, "10.0.0.9") == -1
    assert sum_of(session, "10.0.0.1", 81) == -1
    assert sum_of(session, "10.0.0.1", name="ftp") == -1
    assert not quorum_lost(session, "ftp")


def test_what_is_deleted_is_forgotten(session):
    judge(session, verdict("10.0.0.1", "down") + verdict("10.0.0.2", "down") +
          "<quorum-lost-of>web</quorum-lost-of>")
    session.set(servers(server("web", real("10.0.0.1", 80, operation="delete"))))
    session.set(servers(server("web", real("10.0.0.1", 80))))
    assert sum_of(session, "10.0.0.1") == -1
    assert sum_of(session, "10.0.0.2") is None
    assert quorum_lost(session)
    session.set(servers(server("web", operation="delete")))
    session.set(servers(WEB))
    assert sum_of(session, "10.0.0.2") == -1
    assert not quorum_lost(session)


def test_verdicts_outlive_a_restart(daemon):
    with daemon.session() as session:
        judge(session, verdict("10.0.0.1", "down") + "<quorum-lost-of>web</quorum-lost-of>")
    daemon.stop()
    daemon.start()
    with daemon.session() as session:
        assert sum_of(session, "10.0.0.1") is None
        assert sum_of(session, "10.0.0.2") == -1
        assert quorum_lost(session)
        judge(session, verdict("10.0.0.1", "up") + "<quorum-back-of>web</quorum-back-of>")
        assert not quorum_lost(session)


def test_verdicts_outlive_a_crash_some_seconds_later(daemon):
    with daemon.session() as session:
        judge(session, verdict("10.0.0.1", "down"))
    wait_for((daemon.state / "verdicts").exists, "the verdicts to be stored")
    daemon.kill()
    daemon.start()
    with daemon.session() as session:
        assert sum_of(session, "10.0.0.1") is None


def test_damaged_files_are_told_and_the_agent_starts(daemon):
    with daemon.session() as session:
        judge(session, verdict("10.0.0.1", "down"))
    daemon.stop()
    (daemon.state / "verdicts").write_bytes(b"NORIA1\r\n nonsense")
    daemon.start()
    assert "verdicts cannot be used as it is" in daemon.log()
    with daemon.session() as session:
        assert sum_of(session, "10.0.0.1") == -1


def test_thousands_of_verdicts_take_a_moment(daemon, session):
    begun = time.monotonic()
    session.set(servers("".join(
        server(f"s{i}", "".join(real(f"10.1.{j}.{i}", 80) for j in range(100)), "192.0.2.2", 80 + i)
        for i in range(100))))
    taken = time.monotonic() - begun
    content = "".join(verdict(f"10.1.{j}.{i}", "down", name=f"s{i}")
                      for i in range(100) for j in range(100))
    begun = time.monotonic()
    judge(session, content)
    # Most of it is the reading of the request, which is no shorter than the configuration.
    assert time.monotonic() - begun < 5 + 3 * taken
    assert sum_of(session, "10.1.99.99", name="s99") is None


def maintained(content, address="10.0.0.1"):
    inside = f'<maintenance xmlns="{OPERATIONS}">{content}</maintenance>' if content else (
        f'<maintenance xmlns="{OPERATIONS}" nc:operation="delete"/>')
    return servers(server("web", real(address, 80, inside)))


def test_maintenance_by_configuration(daemon):
    with daemon.session() as session:
        session.set(maintained("<order>force-down</order><owner>ann</owner><reason>disk</reason>"))
        wait_for(lambda: sum_of(session, "10.0.0.1") is None, "it to be out")
        order = order_of(session, "10.0.0.1")
        assert {k: order[k] for k in ("kind", "owner", "reason", "configured")} == {
            "kind": "force-down", "owner": "ann", "reason": "disk", "configured": "true"}
        with pytest.raises(RpcError) as error:
            act(session, "resume", "10.0.0.1")
        assert "delete virtual-server web real-server 10.0.0.1 80 maintenance" in str(error.value)
    daemon.stop()
    daemon.start()
    with daemon.session() as session:
        assert order_of(session, "10.0.0.1")["since"] == order["since"]
        act(session, "force-up", "10.0.0.1")
        assert sum_of(session, "10.0.0.1") == -1
        act(session, "resume", "10.0.0.1")
        assert sum_of(session, "10.0.0.1") is None
        session.set(maintained("<order>drain</order>"))
        wait_for(lambda: order_of(session, "10.0.0.1")["kind"] == "drain", "the other order")
        session.set(maintained(None))
        wait_for(lambda: order_of(session, "10.0.0.1") == {}, "it to be over")
        assert sum_of(session, "10.0.0.1") == -1


def test_maintenance_that_is_not_changed_leaves_orders_alone(session):
    session.set(maintained("<order>force-down</order>"))
    wait_for(lambda: order_of(session, "10.0.0.1"), "the order")
    act(session, "force-up", "10.0.0.1", "<duration>600</duration>")
    session.set(servers(server("web", real("10.0.0.1", 80, "<weight>7</weight>"))))
    assert order_of(session, "10.0.0.1")["kind"] == "force-up"
    act(session, "force-up", "10.0.0.1", "<duration>1</duration>")
    wait_for(lambda: order_of(session, "10.0.0.1")["kind"] == "force-down", "the order's end")
    assert sum_of(session, "10.0.0.1") is None
