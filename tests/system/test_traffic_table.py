"""A standby gets a table that is too large to list, or says that it has not."""

import contextlib
import socket

import pytest

from cli import noria
from flows import IDLE_PORT, SHORT_PORT, Flows, count_flows
from kit.connection_sync import (ADDRESS6, CLIENT, INSTANCE, LARGE, PREFERRED, find_learning,
                                 read_counters)
from kit.failover import KEEPING, commit, host, inside, runs_daemon
from kit.hosts import entered
from kit.vrrp_nodes import REAL, fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import stays, wait_for
from vrrp import ADDRESS, run

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

SERVERS = "".join(f"set virtual-server {words}\n" for words in (
    *(f"p{port} address {ADDRESS}:{port} forwarding-method dr real-server {REAL}:{port}"
      for port in (IDLE_PORT, SHORT_PORT)),
    f"six address [{ADDRESS6}]:53 protocol udp real-server [2001:db8:7::1]:53", "six persistence"))


@pytest.fixture(name="busy")
def fixture_busy(nodes, bridge):
    """A master with a large table, and its clients."""
    master = nodes(1, null=False)
    commit(master, INSTANCE, SERVERS, KEEPING)
    wait_for(lambda: runs_daemon(master, "master"), "the master", pause=0.5)
    with host(bridge, "client", CLIENT) as name, \
            contextlib.closing(Flows(name, master.name)) as flows:
        flows.add_idle(LARGE)
        yield master, flows


def test_traffic_table_is_whole_before_the_standby_preempts(nodes, busy):
    """The master's agent is killed, and misses some connections."""
    master, flows = busy
    run(*inside(master), "ip", "address", "add", ADDRESS6, "dev", "lo")
    master.daemon.kill()
    flows.add_idle(500)
    master.daemon.start()
    standby = nodes(2, null=False)
    with entered(master.name), socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as client:
        client.sendto(b"?", (ADDRESS6, 53))
    with flows.come_and_go(100):
        commit(standby, INSTANCE, SERVERS, KEEPING, PREFERRED)
        wait_for(standby.holds, "the preemption", pause=0.5)
    assert count_flows(standby.name, IDLE_PORT) == flows.idle
    assert "cannot be recorded" not in master.daemon.log()
    six, = (line.split() for line in read_counters(standby) if "2001:db8:7::1" in line)
    assert six[-3:] == ["1", "0", "1"], "a template and a flow"
    done = noria(standby.daemon, "fail-over")
    assert done.status == 0 and "the newest connections of p80" in done.out, done
    wait_for(lambda: runs_daemon(standby, "backup"), "the move", pause=0.5)
    commit(master, "set director main parameters sync-persist-mode 1\n")
    done = noria(master.daemon, "fail-over")
    assert "'sync-persist-mode' leaves connections out" in done.out, done


def test_traffic_table_stays_incomplete_while_the_link_drops_datagrams(nodes, busy):
    master, flows = busy
    standby = nodes(2, null=False)
    shaper = (*inside(master), "tc", "qdisc")
    run(*shaper, "add", "dev", "eth0", "root", "tbf", "rate", "100mbit", "burst", "600",
        "limit", "100000")  # drops larger frames
    flows.add_idle(100)  # The master's agent does not see these.
    commit(standby, INSTANCE, SERVERS, KEEPING, PREFERRED)
    wait_for(lambda: "only a part of its table" in find_learning(standby), "the word", pause=0.5)
    stays(master.holds, "the master", 13, 0.5)
    run(*shaper, "delete", "dev", "eth0", "root")
    flows.add_idle(100)
    wait_for(standby.holds, "the preemption", pause=0.5)
    assert count_flows(standby.name, IDLE_PORT) == flows.idle
