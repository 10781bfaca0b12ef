"""Clients that wait in vain are noticed, also where the counters of IPVS do not show them."""

import contextlib

import pytest

from director import director, directors, run
from firewall import Clients
from netconf import real, server, servers, stays, wait_for
from nftables import UDP, V4, ip, open_socket, virtual
from verdict import Verdict

pytestmark = [pytest.mark.kernel, pytest.mark.usefixtures("ipvs")]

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
