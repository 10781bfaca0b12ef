"""A standby gets the master's connections, whatever happens to the sync."""

import contextlib
import struct

import pytest

from cli import noria
from flows import IDLE_PORT, SHORT_PORT, Flows, count_flows
from kit.connection_sync import (INSTANCE, LARGE, PREFERRED, WEB,  # noqa: F401 (a fixture)
                                 find_learning, fixture_waiting)
from kit.failover import commit, inside, runs_daemon
from kit.nodes import ADDRESS
from kit.pairs import directors, instance, refusal
from kit.vrrp_nodes import REAL, fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import stays, wait_for
from vrrp import ADDRESS as VIRTUAL
from vrrp import run

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]


class Pair:
    """Two directors whose sync link has a tunnel's MTU, with waiting and generated clients."""

    def __init__(self, nodes, bridge, waiting):
        self.master, self.standby = nodes(1, null=False), nodes(2, null=False)
        self.bridge, self.waiting = bridge, waiting
        run("ip", "link", "add", "sync", "up", "type", "bridge")
        waiting.stack.callback(run, "ip", "link", "delete", "sync")
        for number, node in enumerate((self.master, self.standby), 1):
            run("ip", "link", "add", f"sync{number}", "up", "master", "sync", "type", "veth",
                "peer", "name", "sync0", "netns", node.name)
            waiting.stack.callback(run, "ip", "link", "delete", f"sync{number}")
            run(*inside(node), "sh", "-ec", "sysctl -qw net.ipv4.ip_forward=1; ip link set sync0 "
                f"mtu 1400 up; ip address add 10.51.0.{number}/24 dev sync0")
        self.flows = waiting.stack.enter_context(
            contextlib.closing(Flows(waiting.client, self.master.name)))
        run("ip", "-n", self.master.name, "neighbour", "delete", REAL, "dev", "eth0")

    def join(self, node):
        commit(node, INSTANCE, WEB, "set vrrp instance web keep-connections sync0\n")

    def start_master(self):
        self.join(self.master)
        wait_for(lambda: runs_daemon(self.master, "master"), "the master", pause=0.5)

    def start_both(self):
        self.start_master()
        self.connect(1)
        self.join(self.standby)
        self.await_standby()

    def connect(self, count):
        self.waiting.connect()
        self.flows.idle += 1
        self.flows.add_idle(count)

    def has_all(self):
        return count_flows(self.standby.name, IDLE_PORT) == self.flows.idle

    def await_standby(self):
        wait_for(lambda: not self.learns() and self.standby.state() == "backup" and self.has_all(),
                 "the whole table", seconds=40, pause=0.5)

    def learns(self):
        return "learning" in find_learning(self.standby)

    def await_last_copy(self):
        """A standby asks once more after its first copy. That would hide a loss."""
        stays(self.has_all, "the time until the second copy", 17, 2)

    @contextlib.contextmanager
    def cut(self):
        run("ip", "link", "set", "sync2", "nomaster")
        yield
        run("ip", "link", "set", "sync2", "master", "sync")

    def fail_master(self):
        run("ip", "link", "set", self.master.port, "down")
        run("ip", "link", "set", "sync1", "down")
        wait_for(self.standby.holds, "the take-over", pause=0.5)
        self.waiting.hear_the_server()


def has_whole_record(node):
    """The third word of the file is the epoch of the last gap."""
    with open(node.daemon.run / "connections", "rb") as records:
        return not struct.unpack("3I", records.read(12))[2]


def four_ports(pair):
    """Each record is whole, so no node has to list its table."""
    for node in (pair.master, pair.standby):
        run(*inside(node), "sysctl", "-qw", "net.ipv4.vs.sync_ports=4")
    pair.start_master()
    wait_for(lambda: has_whole_record(pair.master), "the end of the first listing", pause=0.2)
    pair.connect(LARGE)
    stays(pair.master.holds, "the daemon's last buffers", 4, 1)
    pair.join(pair.standby)
    pair.await_standby()
    assert "was incomplete" not in pair.master.daemon.log()
    pair.connect(2000)
    pair.await_standby()
    assert "asking again" not in pair.standby.daemon.log()


def short_loss(pair):
    pair.start_both()
    with pair.cut():
        pair.connect(2000)
        stays(lambda: not pair.has_all(), "the loss", 2, 0.5)
    wait_for(lambda: pair.learns() or pair.has_all(), "the repair", pause=0.2)
    # A copy that was under way at the cut may fill the table before the standby notices the loss.
    wait_for(lambda: pair.learns() or "asking again" in pair.standby.daemon.log(), "the request",
             pause=0.2)
    assert not pair.learns() and "asking again" in pair.standby.daemon.log()


def restarted_daemon(pair):
    pair.start_both()
    pair.await_last_copy()
    ipvsadm = (*inside(pair.standby), "ipvsadm")
    run(*ipvsadm, "--stop-daemon", "backup")
    pair.connect(2000)
    run(*ipvsadm, "--start-daemon", "backup", "--mcast-interface", "sync0", "--syncid", "51")


def silence_while_learning(pair):
    shaper = (*inside(pair.master), "tc", "qdisc")
    pair.start_master()
    pair.connect(2000)
    run(*shaper, "add", "dev", "sync0", "root", "tbf", "rate", "100mbit", "burst", "600",
        "limit", "100000")  # drops all but the notes
    pair.join(pair.standby)
    wait_for(lambda: "only a part" in find_learning(pair.standby), "the word", pause=0.5)
    with pair.cut():
        stays(pair.learns, "the learning", 15, 0.5)
        run(*shaper, "delete", "dev", "sync0", "root")


def removed_server(pair):
    """The table is too large to be compared with the kernel's list."""
    pair.start_both()
    pair.flows.add_idle(LARGE)
    pair.await_standby()
    for order in ("force-down", "resume"):
        for node in (pair.master, pair.standby):
            assert noria(node.daemon, "call", "virtual-server", "web", "real-server",
                         f"{REAL}:80", order).status == 0
            wait_for(lambda node=node: not count_flows(node.name, IDLE_PORT), "no entries")
    pair.waiting.ends.clear()
    pair.waiting.connect()
    pair.flows.idle = 1
    assert noria(pair.master.daemon, "fail-over").status == 0
    assert pair.has_all()


def removal_on_the_standby_alone(pair):
    pair.start_both()
    pair.await_last_copy()
    order = ("call", "virtual-server", "web", "real-server", f"{REAL}:80")
    assert noria(pair.standby.daemon, *order, "force-down").status == 0
    wait_for(lambda: not count_flows(pair.standby.name, IDLE_PORT), "no entries")
    assert noria(pair.standby.daemon, *order, "resume").status == 0
    wait_for(pair.has_all, "the repair", seconds=8, pause=0.5)


def new_address(pair):
    """The second copy of the table can hide only one of the two losses."""
    pair.start_both()
    run(*inside(pair.master), "sh", "-ec",
        "ip address flush dev sync0; ip address add 10.51.0.7/24 dev sync0")
    for _ in range(2):
        pair.connect(100)
        pair.await_standby()


def second_master(pair):
    """The standby's switch port forwards nothing for a while, but the sync link works."""
    pair.start_both()
    commit(pair.master, PREFERRED)
    pair.await_last_copy()
    run("ip", "link", "set", pair.standby.port, "nomaster")
    wait_for(lambda: pair.standby.holds() and not runs_daemon(pair.standby, "backup"),
             "the second master", pause=0.5)
    pair.connect(100)
    stays(lambda: not pair.has_all(), "the daemon's last buffers", 4, 1)
    run("ip", "link", "set", pair.standby.port, "master", pair.bridge)


def cleared_standby(pair):
    pair.start_both()
    commit(pair.standby, "set director main reconciliation interval 2\n")
    pair.await_last_copy()
    run(*inside(pair.standby), "ipvsadm", "--clear")


def imperfect_link(pair, count, *fault):
    """The standby gets its first copy over that link, and stays ready while clients come."""
    pair.start_master()
    for node in (pair.master, pair.standby):
        commit(node, f"set virtual-server short address {VIRTUAL}:{SHORT_PORT} "
                     f"forwarding-method dr real-server {REAL}:{SHORT_PORT}\n")
    pair.connect(count)
    run("tc", "qdisc", "add", "dev", "sync2", "root", "netem", *fault)
    with pair.flows.come_and_go(1000):
        pair.join(pair.standby)
        pair.await_standby()
        stays(lambda: not pair.learns(), "the readiness", 20, 0.5)


def lossy_link(pair):
    imperfect_link(pair, 120000, "loss", "3%")


def doubling_link(pair):
    imperfect_link(pair, LARGE, "duplicate", "100%")


def reordering_link(pair):
    imperfect_link(pair, LARGE, "delay", "1ms", "reorder", "50%")


@pytest.mark.parametrize("situation", [
    four_ports, short_loss, new_address, restarted_daemon, silence_while_learning, removed_server,
    removal_on_the_standby_alone, second_master, cleared_standby, lossy_link, doubling_link,
    reordering_link],
    ids=lambda situation: situation.__name__)
def test_traffic_readiness_keeps_the_waiting_clients(nodes, bridge, waiting, situation):
    pair = Pair(nodes, bridge, waiting)
    situation(pair)
    if pair.master.holds():
        pair.await_standby()
    pair.fail_master()


def test_traffic_readiness_ends_with_the_sync_link_but_keeps_no_failed_master(tmp_path):
    """The two standbys go on hearing each other."""
    with directors(tmp_path, 3, null=False, links=2) as (alpha, bravo, charlie):
        for member in (alpha, bravo, charlie):
            member.start_service()
        alpha.commit(f"set virtual-server web address {ADDRESS}:80 real-server 127.0.0.1:80",
                     "set virtual-server web health delay-loop 300ms retry 0 check port tcp",
                     *instance("web", 51, ADDRESS),
                     "set vrrp instance web keep-connections eth1 track-readiness true")
        wait_for(alpha.holds, "the master", pause=0.5)
        for _ in range(2):
            for change, readiness in ((alpha.mend, "ready"), (lambda: alpha.cut(1), "not-yet")):
                change()
                bravo.wait_until(readiness, alpha)
                charlie.wait_until(readiness, alpha)
        assert "datagrams get lost" in refusal(alpha, "group", "maintenance", "--timeout", "1s")
        alpha.stop_service()
        wait_for(lambda: bravo.holds() or charlie.holds(), "the take-over", seconds=30, pause=0.5)
