"""TCP clients of a real server that is gone or drains: who is told, moves and comes back."""

import contextlib
import socket
import struct
import subprocess

import pytest

from health import check, health
from kit.drains import ECHO, ONE, TWO
from kit.steering import act, order_of
from kit.traffic import CLEANUP, set_up_network
from netconf import real, server, servers, stays, wait_for

pytestmark = pytest.mark.kernel

SOON = 30  # seconds; without a word a client tries for 15 minutes
TIMES = "<delay-loop>0.2</delay-loop><timeout>5</timeout><retry>0</retry><warmup>0</warmup>"
PERSISTENCE = "<persistence><timeout>300</timeout></persistence>"


@pytest.fixture(name="network", scope="module")
def fixture_network():
    set_up_network()
    processes = [subprocess.Popen(["ip", "netns", "exec", f"web{n}",
                                   "/usr/bin/python3", "-c", ECHO, address])
                 for n, address in ((1, ONE), (2, TWO))]
    for address in (ONE, TWO):
        wait_for(lambda address=address: not socket.socket().connect_ex((address, 80)),
                 "the servers")
    yield
    for process in processes:
        process.terminate()
        process.wait(10)
    subprocess.run(["sh", "-c", CLEANUP], check=True)


@contextlib.contextmanager
def connection(port, source=0):
    """A connection to the virtual server, and who answers it; its end leaves no TIME_WAIT."""
    with socket.create_connection(("192.0.2.80", port), 10, ("198.51.100.1", source)) as one:
        one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        yield one, one.makefile().readline().strip()


def peer(port, source=0):
    """Who answers a new connection; None: nobody does."""
    try:
        with connection(port, source) as (_, name):
            return name
    except OSError:
        return None


def configure(session, port, content=""):
    content = "<scheduler>rr</scheduler>" + content + real(ONE, 80) + real(TWO, 80)
    session.set(servers(server(f"web{port}", content, "192.0.2.80", port)))


def order(session, port, action, address, content=""):
    act(session, action, address, content, name=f"web{port}")


def other(address):
    return TWO if address == ONE else ONE


def test_a_client_is_told_that_its_server_is_gone(network, ipvs, daemon, session):
    configure(session, 8001)
    with connection(8001) as (one, name):
        order(session, 8001, "force-down", name)

        def is_over():
            try:
                one.sendall(b"x\n")
                return False
            except OSError:
                return True
        wait_for(is_over, "the client to be told", SOON)
    assert peer(8001) == other(name)


@pytest.mark.parametrize("port, content", [(8002, ""), (8003, PERSISTENCE),
                                           (8004, "<scheduler>sh</scheduler>")])
def test_new_connections_avoid_a_server_that_is_inhibited(network, ipvs, daemon, session, tmp_path,
                                                          port, content):
    """Also from a port that was used before, with persistence, and with a hash of the address."""
    for address in (ONE, TWO):
        (tmp_path / address).write_text("0\n")
    configure(session, port, health(TIMES + "<on-failure>inhibit</on-failure>"))
    session.set(servers(server(f"web{port}", content + "".join(
        real(address, 80, health(check("file", f"<file><path>{tmp_path / address}</path></file>")))
        for address in (ONE, TWO)))))
    used = peer(port, 6000)
    assert used in (ONE, TWO)
    (tmp_path / used).write_text("1\n")
    states = f"virtual-servers/virtual-server[name='web{port}']/real-server/oper-status"
    wait_for(lambda: session.get(states).count("active") == 1, "the verdict to hold")
    wait_for(lambda: peer(port, 6000) == other(used), "the other server to answer", SOON)
    stays(lambda: peer(port, 6000) == other(used) and peer(port) == other(used),
          "it alone answers", 2)


def test_an_idle_client_that_persistence_ties(network, ipvs, daemon, session):
    """Weight 0 keeps it, the order drain does not, unless it waits for it."""
    configure(session, 8005, PERSISTENCE)
    used = peer(8005)
    assert peer(8005) == used
    session.set(servers(server("web8005", real(used, 80, "<weight>0</weight>"))))
    stays(lambda: peer(8005) == used, "the client comes back", 3)
    session.set(servers(server("web8005", real(used, 80, "<weight>1</weight>"))))

    order(session, 8005, "drain", used, "<timeout>0</timeout><wait-for>persistence</wait-for>")
    stays(lambda: peer(8005) == used, "the client comes back", 3)
    state = order_of(session, used, name="web8005")
    assert (state["drained"], state["waits-for-persistence"]) == ("false", "true")
    daemon.stop()
    daemon.start()
    with daemon.session() as again:
        wait_for(lambda: order_of(again, used, name="web8005").get("connections-left") == "1",
                 "the client to count")
        assert peer(8005) == used
        order(again, 8005, "drain", used)
        wait_for(lambda: order_of(again, used, name="web8005")["drained"] == "true",
                 "the drain to end", 60)
        assert peer(8005) == other(used)
