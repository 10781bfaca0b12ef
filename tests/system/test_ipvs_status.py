"""The verdict on what a director depends on: its namespace, conntrack and the routing daemon."""

import contextlib
import pathlib
import signal
import socket
import subprocess

import pytest

from cli import noria
from director import director, directors, run
from kit.announcements import ANNOUNCE, BIND, ONE, TWO, offering, order, reach
from netconf import real, server, servers, stays, wait_for
from verdict import Verdict, wait_until_not_well, wait_until_well

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

ALARMS = "alarms/alarm-list/alarm/alarm-type-id"
EXPORTED = "virtual-servers/virtual-server/announce/exported"
LOCAL = BIND + real("127.0.0.1", 80)


def offered():
    return servers(server("web", f'<announce xmlns="{ANNOUNCE}"/>' + LOCAL, ONE, 80))


def test_verdict_needs_a_routing_daemon_for_an_offer(session, tmp_path):
    def start(stack):
        process = stack.enter_context(subprocess.Popen(
            ["bird", "-f", "-c", tmp_path / "bird.conf", "-s", tmp_path / "bird.ctl"]))
        stack.callback(process.kill)
        return process

    def find_text():
        found = Verdict(session).find("routing-daemon-down")
        return found.text if found else ""

    (tmp_path / "bird.conf").write_text(
        "router id 192.0.2.1; protocol device {} protocol rip { ipv4 { export all; }; }\n"
        "protocol kernel { kernel table 110; learn; ipv4 { import all; }; }\n")
    with contextlib.ExitStack() as stack:
        bird = start(stack)
        session.set(offered())
        wait_until_well(session)
        # The end of a daemon is an outage only if the agent has seen its sessions.
        wait_for(lambda: session.get(EXPORTED) == ["true"], "the daemon's answer")
        bird.send_signal(signal.SIGSTOP)
        assert wait_until_not_well(session).find("routing-daemon-down")
        wait_for(lambda: Verdict(session).find("routing-daemon-down").is_alarm, "the alarm")
        assert "bird is stopped" in find_text() and Verdict(session).status == "warning"
        bird.kill()
        bird.wait()
        wait_for(lambda: "no routing daemon runs" in find_text(), "the daemon's end")
        wait_for(lambda: Verdict(session).status == "critical", "the outage", pause=0.5)
        order(session, "drain")
        wait_until_well(session)
        order(session, "resume")
        wait_for(find_text, "the offer without a daemon")
        start(stack)
        wait_until_well(session)


def test_verdict_only_warns_if_it_has_never_seen_a_routing_daemon(session):
    """One that the agent does not know may announce the route."""
    session.set(offered())
    assert wait_until_not_well(session).find("routing-daemon-down")
    stays(lambda: Verdict(session).status == "warning", "the warning", 8, 1)


def test_verdict_has_no_alarm_through_commits_orders_and_a_start(daemon):
    named = f'<routing-daemon xmlns="{ANNOUNCE}">noriad</routing-daemon>'
    with daemon.session() as session:
        session.set(offered() + directors(director("main", content=named)))
        reach(ONE)
        session.set(servers(offering("other", TWO)))
        session.set(servers(server("other", operation="delete")))
        assert noria(daemon, "drain", "--director").status == 0
        found = Verdict(session)
        assert (found.status, found.kinds()) == ("well", ["drained"])
        assert noria(daemon, "resume", "--director").status == 0
    daemon.stop()
    with daemon.start().session() as session:
        wait_until_well(session)
        assert not session.get(ALARMS)


def test_verdict_finds_what_the_table_lacks(session, ipvs):
    members = "".join(f"<member><name>m{port}</name><address>{ONE}</address><port>{port}</port>"
                      "</member>" for port in (80, 81))
    session.set(servers(server("web", members + LOCAL + real("127.0.0.2", 80))))
    wait_until_well(session)
    ipvs("-d", "-t", f"{ONE}:80", "-r", "127.0.0.2:80")
    assert "127.0.0.2" in Verdict(session).find("real-server-absent").resource
    ipvs("-D", "-t", f"{ONE}:81")
    assert Verdict(session).kinds() == ["absent"]


def test_verdict_is_unknown_without_the_namespace(session, netns):
    session.set(directors(director("blue", netns("blue")))
                + servers(server("web", "<director>blue</director>" + LOCAL, ONE, 80)))
    wait_until_well(session)
    netns("blue", there=False)
    wait_for(lambda: Verdict(session).kinds() == ["unknown", "director-down"], "both conditions")
    netns("blue")
    wait_until_well(session)


@pytest.mark.packet_filter
def test_verdict_warns_before_conntrack_is_full(session):
    """A rule turns conntrack on. Each datagram to another port is a connection."""
    def is_told():
        count = int(limit.with_name("nf_conntrack_count").read_text())  # with those of other tests
        limit.write_text(str(count * 100 // 95))
        return Verdict(session).kinds() == ["conntrack-full"]

    limit = pathlib.Path("/proc/sys/net/netfilter/nf_conntrack_max")
    rule = "OUTPUT -m conntrack --ctstate NEW -j ACCEPT".split()
    session.set(servers(server("web", LOCAL, ONE, 80)))
    with contextlib.ExitStack() as stack, socket.socket(type=socket.SOCK_DGRAM) as sender:
        run("iptables-legacy", "-A", *rule)
        stack.callback(run, "iptables-legacy", "-D", *rule)
        stack.callback(limit.write_text, limit.read_text())
        for port in range(20000, 20095):
            sender.sendto(b"!", ("127.0.0.1", port))
        wait_for(is_told, "the alarm", pause=0.5)
    wait_until_well(session)
