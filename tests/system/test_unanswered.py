"""Clients that wait in vain are noticed, also where the counters of IPVS do not show them."""

import contextlib

import pytest

from director import director, directors, run
from firewall import Clients
from netconf import real, server, servers, stays, wait_for
from nftables import UDP, V4, ip, open_socket, reset, virtual
from verdict import Verdict

pytestmark = [pytest.mark.kernel, pytest.mark.usefixtures("ipvs"), pytest.mark.engine("IPVS")]

OFTEN = directors(director("main", content="<reconciliation><interval>1</interval>"
                                           "</reconciliation>"))


@pytest.fixture(name="clients", scope="module")
def fixture_clients():
    clients = Clients()
    yield clients
    clients.close()


def test_repeated_syns_are_no_sign_of_life(session, clients):
    def kinds_with_a_client():
        stack.enter_context(clients.knock(V4.other, V4.direct))
        return Verdict(session).kinds()

    session.set(OFTEN + servers(
        virtual("web", V4.direct, more="<forwarding-method>dr</forwarding-method>")))
    wait_for(lambda: clients.fare(V4.direct) == "ok", "a served client")
    with contextlib.ExitStack() as stack:
        ip(f"address delete {V4.direct}/32 dev lo", "server")
        wait_for(lambda: kinds_with_a_client() == ["handshakes-missing", "no-replies"], "the alarm",
                 pause=0.3)
    ip(f"address add {V4.direct}/32 dev lo", "server")
    wait_for(lambda: clients.fare(V4.direct) == "ok" and not Verdict(session).kinds(), "its end",
             pause=0.5)


def kinds_beside(kept, session, clients):
    """The conditions, after an old connection has carried more data than SYNs could."""
    assert all(clients.carries(*kept, data=90 * b"?") for _ in range(20))
    return Verdict(session).kinds()


def test_slips_of_the_method_are_noticed_beside_old_connections(session, clients):
    def kinds_with_a_client():
        clients.knock(V4.client, V4.second).close()
        return kinds_beside(kept, session, clients)

    session.set(servers(virtual("web", V4.second)))
    kept = wait_for(lambda: clients.open(V4.second), "a served client")
    session.set(servers(server("web", "<forwarding-method>dr</forwarding-method>")))
    wait_for(lambda: kinds_with_a_client() == ["handshakes-missing", "no-replies"], "the alarm",
             seconds=20, pause=0.1)
    session.set(servers(virtual("web", V4.second)))
    wait_for(lambda: not Verdict(session).kinds(), "its end", pause=0.2)
    for end in kept:
        reset(end)


def test_slips_of_a_real_server_differ_from_a_scan(session, clients):
    def is_well_with_a_single_syn():
        clients.knock(V4.stranded, V4.direct).close()
        return not kinds_beside(kept, session, clients)

    def is_told_with_a_waiting_client():
        stack.enter_context(clients.knock(V4.stranded, V4.direct))
        return "handshakes-missing" in kinds_beside(kept, session, clients)

    session.set(OFTEN + servers(
        virtual("web", V4.direct, more="<forwarding-method>dr</forwarding-method>")))
    kept = wait_for(lambda: clients.open(V4.direct), "a served client")
    wait_for(lambda: not kinds_beside(kept, session, clients), "the start")
    stays(is_well_with_a_single_syn, "no alarm", 6, pause=0.2)
    with contextlib.ExitStack() as stack:
        wait_for(is_told_with_a_waiting_client, "the alarm", pause=0.2)
    wait_for(lambda: clients.fare(V4.direct) == "ok" and not Verdict(session).kinds(), "its end",
             pause=0.5)
    for end in kept:
        reset(end)


def test_traffic_that_a_route_of_the_director_loses_differs_from_a_flood(session, clients):
    def kinds_with_a_client():
        clients.knock(V4.client, V4.second).close()
        return Verdict(session).kinds()

    def is_well_with_a_flood():
        for _ in range(5):
            clients.knock(V4.other, V4.second).close()
        assert not kinds_beside(kept, session, clients)
        return True

    session.set(OFTEN + servers(virtual("web", V4.second)))
    kept = wait_for(lambda: clients.open(V4.second), "a served client")
    wait_for(lambda: not kinds_beside(kept, session, clients), "the start")
    with contextlib.ExitStack() as routes:
        ip("link add astray up arp off type veth peer name nowhere\nlink set nowhere up")
        routes.callback(ip, "link delete astray")
        # The flood's replies must reach the director, or it rightly misses them.
        ip(f"route replace {V4.other} via {V4.director}", "server")
        routes.callback(ip, f"route replace {V4.other} dev back", "server")
        ip(f"route add {V4.other} dev astray")
        stays(is_well_with_a_flood, "no alarm", 6, pause=0.2)
        ip(f"route add {V4.client} dev astray")
        wait_for(lambda: kinds_with_a_client() == ["replies-missing"], "the alarm", pause=0.1)
        assert Verdict(session).status == "warning", "forged SYNs look the same"
        assert "routes lead to the clients" in str(Verdict(session).find("replies-missing"))
    wait_for(lambda: clients.fare(V4.second) == "ok" and not Verdict(session).kinds(), "its end",
             pause=0.5)
    for end in kept:
        reset(end)


@pytest.mark.packet_filter
def test_a_mark_needs_replies_only_for_connections(session, clients):
    def is_well_with_a_datagram():
        with open_socket("client", V4.stranded, UDP) as sender:
            sender.sendto(b"!", (V4.virtual, 80))
        return not Verdict(session).find("replies-missing")

    def is_told():
        assert clients.connect(V4.stranded, V4.virtual) is None
        return Verdict(session).kinds() == ["replies-missing", "no-replies"]

    rule = f"PREROUTING -t mangle -d {V4.virtual} -j MARK --set-mark 7".split()
    session.set(OFTEN + servers(server("web", real(V4.real, 0), mark=7)))
    run("iptables-legacy", "-A", *rule)
    try:
        stays(is_well_with_a_datagram, "no alarm", 3, pause=0.2)
        wait_for(is_told, "the alarm", pause=0.3)
    finally:
        run("iptables-legacy", "-D", *rule)
