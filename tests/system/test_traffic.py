"""Requests through a virtual address, in namespaces of one kernel."""

import re
import subprocess

import pytest

from director import director, directors
from kit.traffic import Traffic, fixture_network  # noqa: F401 (a fixture)
from netconf import real, server, servers, wait_for

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

WEB = servers(server("web", "<scheduler>rr</scheduler>" + real("198.51.100.11", 80)
                     + real("198.51.100.12", 80), "192.0.2.80", 80))


@pytest.mark.smoke
def test_requests_alternate_and_are_counted(network, daemon, session):
    # A port of its own: the kernel may still have connections of other tests, and use them again.
    session.set(WEB.replace("<port>80</port>", "<port>82</port>", 1))
    with Traffic(82) as traffic:
        traffic.more(20)
    assert set(traffic.replies) == {"web1", "web2"}
    assert all(a != b for a, b in zip(traffic.replies, traffic.replies[1:]))
    # The kernel adds its processors' counters up every two seconds.
    made = len(traffic.replies)
    wait_for(lambda: session.get("virtual-servers/virtual-server/statistics/connections")
             == [str(made)], f"{made} connections to be counted")
    per_server = session.get("virtual-servers/virtual-server/real-server/statistics/connections")
    assert sum(map(int, per_server)) == made
    for leaf in ("in-packets", "out-packets", "in-bytes", "out-bytes"):
        assert int(session.get(f"virtual-servers/virtual-server/statistics/{leaf}")[0]) > 0


def test_a_drained_server_gets_no_more_requests(network, daemon, session):
    session.set(WEB)
    with Traffic() as traffic:
        traffic.more(4)
        session.set(servers(server("web", real("198.51.100.11", 80, "<weight>0</weight>"))))
        start = len(traffic.replies) + 1
        traffic.more(10)
    assert set(traffic.replies[start:]) == {"web2"}
    assert "LOST" not in " ".join(traffic.replies)


@pytest.mark.parametrize("end", ["stop", "kill"])
def test_no_request_is_lost_while_the_agent_restarts(network, daemon, session, end):
    session.set(WEB)
    with Traffic() as traffic:
        for _ in range(3):
            traffic.more(5)
            getattr(daemon, end)()
            traffic.more(5)
            daemon.start()
            traffic.more(5)
    assert len(traffic.replies) >= 45
    assert not [reply for reply in traffic.replies if reply not in ("web1", "web2")]


def test_replies_that_do_not_come_back_are_told(network, daemon, session):
    """Checks pass, as they come from the director itself, and clients wait in vain."""
    # A port of its own: the kernel revives a deleted real server with its earlier connections.
    session.set(directors(director("main", content="<reconciliation><interval>1</interval></reconciliation>"))
                + WEB.replace("<port>80</port>", "<port>81</port>", 1))
    connect = ["ip", "netns", "exec", "client", "/usr/bin/python3", "-c",
               "import socket; socket.create_connection(('192.0.2.80', 81), 1)"]

    def alarms():
        return re.findall(r"<alarm>.*?replies-missing.*?</alarm>", session.data("get"), re.S)

    def after_another_client():
        """The alarm ends some seconds after the last client, so clients keep coming."""
        assert subprocess.run(connect, stderr=subprocess.DEVNULL, check=False).returncode
        return "".join(alarms())
    subprocess.run(["sysctl", "-qw", "net.ipv4.ip_forward=0"], check=True)
    try:
        # The first comparison may have seen the connections of the other real server alone.
        wait_for(lambda: "198.51.100.11:80 of tcp 192.0.2.80:81" in after_another_client(), "the alarm")
        wait_for(lambda: "<perceived-severity>critical" in after_another_client(), "no client to be served")
    finally:
        subprocess.run(["sysctl", "-qw", "net.ipv4.ip_forward=1"], check=True)
    for _ in range(4):
        subprocess.run(connect, check=False)
    wait_for(lambda: "<is-cleared>true" in alarms()[0], "the end of the alarm")
