"""Orders for a host: all real servers of an address at once, in all virtual servers."""

import pytest

from cli import noria
from kit.alarms import AGES
from kit.daemons import configured
from kit.notifications import Subscriber
from kit.steering import HOST, OTHER, act, drain, hosts, order_of, resume, sum_of
from netconf import RpcError, real, server, servers, wait_for
from verdict import Verdict

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    """Two virtual servers with the same two hosts."""
    return configured(daemon_factory(null="all"), servers("".join(
        server(name, real(HOST, port) + real(OTHER, port), "192.0.2.1", port)
        for name, port in (("web", 80), ("mail", 25)))))


def weights(session, address=HOST):
    return [sum_of(session, address, port, name) for name, port in (("web", 80), ("mail", 25))]


def test_a_host_drains_in_all_virtual_servers_and_is_given_back(session):
    drain(session)
    assert weights(session) == [0, 0] and weights(session, OTHER) == [-1, -1]
    state = hosts(session)[HOST]
    assert (state["reason"], state["owner"], state["real-servers"], state["drained"]) == (
        "new disk", "root", "2", "false")
    assert order_of(session, HOST)["reason"] == "new disk"
    assert rf"real-server web\ {HOST}:80 drain" in session.data("get", AGES)
    resume(session)
    assert weights(session) == [-1, -1] and not hosts(session)


def test_a_host_that_drains_gets_no_clients_by_later_configuration(session):
    drain(session)
    session.set(servers(server("new", real(HOST, 81) + real(OTHER, 81), "192.0.2.1", 81)))
    wait_for(lambda: sum_of(session, HOST, 81, "new") == 0, "the order on the new real server")
    assert sum_of(session, OTHER, 81, "new") == -1
    resume(session)
    assert sum_of(session, HOST, 81, "new") == -1


def test_a_drain_that_outlives_its_real_servers_is_shown(daemon, session):
    drain(session)
    assert "host-drain" not in Verdict(session).kinds()
    session.set(servers("".join(server(name, real(HOST, port, operation="delete"))
                                for name, port in (("web", 80), ("mail", 25)))))
    assert "host-drain" in Verdict(session).kinds("ordered")
    assert HOST in noria(daemon).out
    resume(session)
    assert not Verdict(session).kinds("ordered")


def test_an_order_for_a_host_outlives_a_crash(daemon):
    with daemon.session() as session:
        drain(session)
    daemon.kill()
    daemon.start()
    with daemon.session() as session:
        assert weights(session) == [0, 0]
        resume(session)
    daemon.kill()
    daemon.start()
    with daemon.session() as session:
        assert weights(session) == [-1, -1]


def test_other_orders_on_a_host_stay(session):
    act(session, "force-down", HOST)
    drain(session)
    assert weights(session) == [None, 0]
    resume(session)
    assert weights(session) == [None, -1]


def test_one_real_server_of_a_host_is_put_in_alone(session):
    drain(session)
    with pytest.raises(RpcError) as refused:
        act(session, "resume", HOST)
    assert refused.value.tag == "in-use" and "resume-host" in refused.value.message
    act(session, "force-up", HOST)
    assert weights(session) == [-1, 0]
    act(session, "resume", HOST)
    assert weights(session) == [0, 0], "the host still drains"


def test_the_end_of_a_hosts_drain_is_told(daemon, session):
    with Subscriber(daemon.socket) as subscriber:
        subscriber.subscribe()
        drain(session)
        for name, port in (("web", 80), ("mail", 25)):  # nobody counts connections here
            act(session, "force-down", HOST, port=port, name=name)
        event = subscriber.next("host-drained")
        assert (event.findtext("address"), event.findtext("real-servers")) == (HOST, "2")
        assert event.findtext("reason") == "new disk"
    assert hosts(session)[HOST]["drained"] == "true"


def test_what_is_wrong_with_an_order_for_a_host_is_told(session):
    for call, address, tag in ((drain, "10.9.9.9", "data-missing"),
                               (resume, "10.9.9.9", "data-missing"),
                               (drain, "web", "invalid-value")):
        with pytest.raises(RpcError) as refused:
            call(session, address)
        assert refused.value.tag == tag
    with pytest.raises(RpcError):
        drain(session, more="<reason>" + "x" * 256 + "</reason>")
    assert not hosts(session)
