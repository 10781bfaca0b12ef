"""The orders serve and stand-by, which take the place of 'enabled' on one node."""

import subprocess

import pytest

from cli import noria
from health import QUICK, Listener, check, health, wait_state
from kit.ipvs import table
from kit.resource_agents import fixture_agents, run  # noqa: F401 (a fixture)
from netconf import BASE, SERVERS, RpcError, item, items, real, server, servers, wait_for

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

PLACED = "<bind-address><interface>lo</interface></bind-address>"
OFF = "<enabled>false</enabled>"
REAL = real("10.0.0.1", 80)


def order(session, kind, *names):
    session.rpc(f'<order-virtual-servers xmlns="{SERVERS}"><kind>{kind}</kind>'
                + "".join(f"<name>{name}</name>" for name in names) + "</order-virtual-servers>")


def served(ipvs):
    return sorted(address for _, address in table(ipvs))


def is_placed():
    return "192.0.2.1/" in subprocess.run(["ip", "address", "show", "lo"], capture_output=True,
                                          text=True, check=True).stdout


def test_an_order_takes_the_place_of_enabled(ipvs, daemon_factory):
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(servers(server("web", PLACED + REAL, "192.0.2.1", 80)
                            + server("mail", OFF + REAL, "192.0.2.2", 80)))
        stored = noria(daemon, "config").out
        assert served(ipvs) == ["192.0.2.1:80"] and is_placed()
        assert noria(daemon, *"call virtual-server web stand-by reason test".split()).status == 0
        assert noria(daemon, *"call virtual-server mail serve".split()).status == 0
        assert served(ipvs) == ["192.0.2.2:80"] and not is_placed()
        assert session.get("virtual-servers/virtual-server/oper-status") == ["active", "disabled"]
        assert session.get("virtual-servers/virtual-server/order/kind") == ["serve", "stand-by"]
        assert noria(daemon, "config").out == stored
        session.set(servers(server("web", "", "192.0.2.1", 81)
                            + server("mail", "", "192.0.2.3", 80)))
        assert served(ipvs) == ["192.0.2.3:80"]
    daemon.kill()
    ipvs("-C")
    ipvs("-A", "-t", "192.0.2.1:81")  # as if the agent had ended before the kernel had the order
    with daemon.start().session() as session:
        assert served(ipvs) == ["192.0.2.3:80"] and not is_placed()
        assert noria(daemon, *"call virtual-server web release".split()).status == 0
        assert served(ipvs) == ["192.0.2.1:81", "192.0.2.3:80"] and is_placed()
        session.set(servers(server("mail", operation="delete") + server("web", operation="delete")))
        session.set(servers(server("mail", OFF + REAL, "192.0.2.2", 80)))
        assert served(ipvs) == []


def test_an_order_to_serve_is_refused_as_a_commit_would_be(ipvs, daemon_factory):
    with daemon_factory().session() as session:
        session.set(servers(server("web", OFF + REAL, "192.0.2.1", 80)
                            + server("mixed", OFF + real("2001:db8::1", 80), "192.0.2.2", 80)))
        for name, reason in (("mixed", "cannot reach an IPv6"), ("gone", "no virtual server gone")):
            with pytest.raises(RpcError, match=reason):
                order(session, "serve", "web", name)
        assert served(ipvs) == [] and not session.get("virtual-servers/virtual-server/order/kind")


def test_an_order_waits_for_a_commit_of_its_virtual_server(ipvs, daemon_factory):
    """The commit fails late, and the table is that of the configuration before and of the order."""
    daemon = daemon_factory(null=True)
    with daemon.session() as session, daemon.session() as other:
        session.set(servers(server("web", REAL, "192.0.2.1", 80)))
        other.edit(servers(server("web", "", "192.0.2.1", 81))
                   + items(item("late", "<apply>fail</apply><delay>1000</delay>")))
        other.send(f'<rpc xmlns="{BASE}" message-id="9"><commit/></rpc>')
        wait_for(lambda: served(ipvs) == ["192.0.2.1:81"], "the commit to be at work")
        order(session, "stand-by", "web")
        assert served(ipvs) == []


@pytest.mark.parametrize("enabled", ("true", "false"))
def test_the_cluster_agent_starts_and_stops_checks_and_verdict(ipvs, daemon_factory, agents,
                                                               enabled):
    daemon, listener = daemon_factory(), Listener()
    with daemon.session() as session:
        session.set(servers(server("web", f"<enabled>{enabled}</enabled>{PLACED}{listener.real()}"
                                   + health(QUICK + check("port")), "192.0.2.1", 80)))
        assert run(agents, "virtual-server", "start", daemon).returncode == 0
        assert served(ipvs) == ["192.0.2.1:80"]
        wait_state(session, listener, "up")
        assert "serves" in noria(daemon, "servers").out
        listener.close()
        wait_state(session, listener, "down")
        wait_for(lambda: noria(daemon, "servers").status == 2, "the verdict")
        assert run(agents, "virtual-server", "stop", daemon).returncode == 0
        assert served(ipvs) == [] and "stands by" in noria(daemon, "servers").out
        wait_for(lambda: noria(daemon).status == 0, "the node to be well")
        advice = "noria call virtual-server web release"
        assert advice in noria(daemon, "diagnose", "web").out
        assert noria(daemon, *advice.split()[1:]).status == 0
        assert len(served(ipvs)) == (enabled == "true")
