"""A server that has clients stays in sight: its row, its checks, its orders, and its counts."""

import contextlib
import itertools
import pathlib
import re
import socket
import socketserver
import subprocess
import threading
import time

import pytest

from deploy import expect, read, run, sorry, tags
from health import HASTY, check, health
from kit.hosts import entered, socket_in
from kit.ipvs import weights
from kit.notifications import Subscriber
from kit.snmp import AGENT, NORIA, REAL, put, wait_for_snmp, walk
from kit.traffic import CLEANUP, set_up_network
from netconf import real, server, servers, stays, wait_for
from verdict import Verdict, wait_until_well

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

ONE, TWO, ADDRESS = "198.51.100.11", "198.51.100.12", "192.0.2.80"
PORTS = itertools.count(8100)  # The kernel remembers the connections that a test has cut.
ROLE = check("role", "<http><url><path>/primary</path></url></http>")
CHECKED = health(HASTY + ROLE)
UNTIES = pathlib.Path("/proc/sys/net/ipv4/vs/expire_quiescent_template")
CALL = f"call virtual-server web real-server {ONE}:80"
DELETE = f"delete virtual-server web real-server {ONE}:80"


class Stream(socketserver.StreamRequestHandler):
    """Answers a check by the role, 'slow' by a line a second, and other lines by the address."""

    def handle(self):
        web = self.server.web
        with contextlib.suppress(OSError):
            for line in self.rfile:
                if line.startswith(b"GET"):
                    while self.rfile.readline().strip():
                        pass
                    status = 200 if line.split()[1].decode() in web.paths else 503
                    self.wfile.write(f"HTTP/1.0 {status} So\r\n\r\n".encode())
                    return
                for _ in range(6 if line == b"slow\n" else 1):
                    time.sleep(line == b"slow\n")
                    self.wfile.write(f"{web.address}\n".encode())


class Datagram(socketserver.BaseRequestHandler):
    def handle(self):
        self.request[1].sendto(self.server.web.address.encode(), self.client_address)


class Web:
    """A real server that can stop gracefully, lose its role, and be switched off."""

    def __init__(self, number):
        self.name, self.address = f"web{number}", f"198.51.100.1{number}"
        self.paths, self.listeners = {"/primary"}, []
        self.start()

    def start(self):
        for kind, handler in ((socketserver.ThreadingTCPServer, Stream),
                              (socketserver.UDPServer, Datagram)):
            with entered(self.name):
                listener = kind((self.address, 80), handler, bind_and_activate=False)
            listener.allow_reuse_address = listener.daemon_threads = True
            listener.web = self
            listener.server_bind()
            listener.server_activate()
            threading.Thread(target=listener.serve_forever, args=(0.05,), daemon=True).start()
            self.listeners.append(listener)

    def stop(self):
        while self.listeners:
            self.listeners[-1].shutdown()
            self.listeners.pop().socket.close()

    def set_link(self, state):
        subprocess.run(["ip", "link", "set", f"to-{self.name}", state], check=True)


@pytest.fixture(name="network", scope="module")
def fixture_network():
    set_up_network()
    for host in range(10, 20):
        subprocess.run(["ip", "-n", "client", "addr", "add", f"203.0.113.{host}/32", "dev", "eth0"],
                       check=True)
    subprocess.run("ip route add 203.0.113.0/24 via 192.0.2.2".split(), check=True)
    yield
    subprocess.run(["sh", "-c", CLEANUP], check=True)


class Site:
    """The agent with the virtual server web, its two servers, and its clients."""

    def __init__(self, daemon, ipvs, stack):
        self.daemon, self.ipvs, self.stack, self.port = daemon, ipvs, stack, next(PORTS)
        self.one, self.two = Web(1), Web(2)
        self.session = stack.enter_context(daemon.session())

    def serve(self, content=CHECKED, first=tags("blue"), second=real(TWO, 80), udp=False):
        self.udp = udp
        self.session.set(servers(server(
            "web", "<scheduler>rr</scheduler>" + udp * "<protocol>udp</protocol>" + content +
            real(ONE, 80, first) + second, ADDRESS, self.port)))
        wait_until_well(self.session)

    def table(self):
        return {name.split(":")[0]: weight
                for name, weight in weights(self.ipvs, f"{ADDRESS}:{self.port}").items()}

    def connect(self, host=10):
        client = self.stack.enter_context(socket_in(
            "client", socket.AF_INET, socket.SOCK_DGRAM if self.udp else socket.SOCK_STREAM))
        client.settimeout(20)
        client.bind((f"203.0.113.{host}", 0))
        client.connect((ADDRESS, self.port))
        return client

    def ask(self, host=10):
        """Who answers a short connection."""
        with self.connect(host) as client:
            return answer(client)

    def hold(self, address=ONE):
        for host in range(10, 20):
            client = self.connect(host)
            if answer(client) == address:
                return client
            client.close()
        raise AssertionError(f"{address} gets no client")

    def commit(self, *lines):
        for line in lines:
            run(self.daemon, line)
        return run(self.daemon, "commit")


def answer(client):
    """Who answers on a connection, or None if it is cut."""
    try:
        client.send(b"hello\n")
        return client.recv(100).decode().strip() or None
    except ConnectionError:
        return None


@pytest.fixture(name="site")
def fixture_site(ipvs, network, daemon_factory):
    with contextlib.ExitStack() as stack:
        site = Site(daemon_factory(null=True), ipvs, stack)
        stack.callback(site.one.stop)
        stack.callback(site.two.stop)
        stack.callback(site.one.set_link, "up")
        yield site


def test_only_the_state_has_the_row_of_a_deleted_server(site):
    site.serve()
    session, daemon = site.session, site.daemon
    session.set(f'<snmp-agent xmlns="{AGENT}"><community><name>writer</name><write-as>admin'
                "</write-as></community></snmp-agent>")
    wait_for_snmp(daemon)
    number = read(session, "number")[f"web {ONE}"]
    held = site.hold()
    assert f"{ONE} port 80 stays for its 1 connection." in site.commit(DELETE)
    revision, digest = session.get("agent/revision"), session.get("agent/configuration-hash")
    assert read(session, "removal") == {f"web {ONE}": "deleted"}
    assert read(session, "tag") == {f"web {ONE}": "blue"}
    assert session.get("virtual-servers/virtual-server/health/status/servers-up") == ["1"]
    assert ONE not in run(daemon, "config") + session.rpc(
        '<get-data xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-nmda" xmlns:ds="urn:ietf:params:'
        'xml:ns:yang:ietf-datastores"><datastore>ds:intended</datastore></get-data>')
    (row, removal), = walk(daemon.snmp_port, f"{REAL}.37").items()
    assert row.endswith(f".{number}") and removal == "1"
    assert "noCreation" in put(daemon, f"{REAL}.8.{row}", "u", "5").stderr

    daemon.kill()
    with daemon.start().session() as session:
        assert read(session, "number")[f"web {ONE}"] == number and answer(held) == ONE
        wait_until_well(session)
        held.close()
        expect(session, "removal", {})
        assert site.table() == {TWO: 1}
        assert (session.get("agent/revision"), session.get("agent/configuration-hash")) == (
            revision, digest)


@pytest.mark.parametrize("removal", [
    DELETE, f"set virtual-server web real-server {ONE}:80 enabled false"],
    ids=["delete", "disable"])
def test_a_removed_server_may_stop_but_not_go_silent(site, removal):
    site.serve()
    held = site.hold()
    site.commit(removal)
    site.one.stop()
    expect(site.session, "health/status/reason", {f"web {ONE}": "refused"})
    assert answer(held) == ONE and Verdict(site.session).status == "well"
    with Subscriber(site.daemon.socket) as events:
        events.subscribe()
        site.one.set_link("down")
        events.next("drain-progress", event="ended", address=ONE, connections_cut="1")
    assert site.table() == {TWO: 1} and answer(held) is None


def test_a_removed_server_with_sticky_clients_may_stop(site, tmp_path):
    hook = f"<notify-down>/usr/bin/touch {tmp_path}/told</notify-down>"
    site.serve('<persistence/><graceful-removal xmlns="urn:noria:yang:noria-operations"/>' +
               health(HASTY + hook + ROLE))
    held = site.hold()
    host = int(held.getsockname()[0].split(".")[-1])
    site.commit(DELETE)
    site.one.stop()
    wait_for(lambda: UNTIES.read_text() == "1\n", "the sticky client to be let go")
    assert site.ask(host) == TWO and answer(held) == ONE and not (tmp_path / "told").exists()
    held.close()
    wait_for(lambda: UNTIES.read_text() == "0\n", "the parameter to be taken back")


def test_a_drained_server_that_is_added_again_is_named(site):
    site.serve()
    site.hold()
    run(site.daemon, f"drain web {ONE}:80")
    site.commit(DELETE)
    run(site.daemon, f"set virtual-server web real-server {ONE}:80")
    assert "will get no clients, because of its own drain" in run(site.daemon, "validate")


def test_a_drain_counts_no_connection_of_another_port(site):
    site.serve("", second="")
    half_closed = site.hold()
    site.commit(f"set virtual-server web real-server {ONE}:81")
    with pytest.raises(ConnectionRefusedError):  # That leaves an inactive connection.
        site.ask()
        site.ask()
    half_closed.send(b"slow\n")
    half_closed.shutdown(socket.SHUT_WR)
    said = run(site.daemon, f"drain web {ONE}:81 --wait --timeout 3s")
    assert "no client is left" in said


def test_a_removed_leader_is_judged_by_the_check_that_it_had(site):
    site.serve(health(HASTY + "<selects-role>true</selects-role>" + ROLE))
    held = site.hold()
    site.two.paths.add("/leader")
    site.commit(DELETE, "delete virtual-server web health check role http url /primary",
                "set virtual-server web health check role http url /leader")
    stays(lambda: answer(held) == ONE, "the connection", 1, 0.2)
    site.one.paths.clear()
    wait_for(lambda: site.table() == {TWO: 1}, "the cut")


def test_a_deleted_server_takes_a_force_down(site):
    site.serve()
    held = site.hold()
    site.commit(DELETE)
    assert "add or enable it first" in run(site.daemon, f"{CALL} force-up", 1)
    run(site.daemon, f"{CALL} force-down")
    assert site.table() == {TWO: 1} and answer(held) is None
    assert read(site.session, "order/connections-cut") == {f"web {ONE}": "1"}
    expect(site.session, "removal", {})
    site.commit(f"set virtual-server web real-server {ONE}:80")
    wait_for(lambda: site.table() == {ONE: 1, TWO: 1}, "the server without its old order")


@pytest.mark.parametrize("target", [f"web {ONE}:80", "--tag blue", f"--host {ONE}"])
def test_a_drain_waits_for_a_deleted_server(site, target):
    site.serve()
    held = site.hold()
    site.commit(DELETE)
    threading.Timer(2, held.close).start()
    said = run(site.daemon, f"drain {target} --wait")
    assert "0 of 1 real servers have" in said and "no client is left" in said and held.fileno() < 0


def test_a_tag_counts_the_cuts_of_servers_that_are_gone(site):
    site.serve(second=real(TWO, 80, tags("blue")))
    site.hold(ONE)
    last = site.hold(TWO)
    site.commit(DELETE)
    run(site.daemon, "drain --tag blue --force")
    run(site.daemon, f"{CALL} force-down")
    expect(site.session, "removal", {})
    last.close()
    reply = site.session.rpc('<drain-tag xmlns="urn:noria:yang:noria-operations"><tag>blue</tag>'
                             "<wait>30</wait><only-wait>true</only-wait></drain-tag>")
    assert re.search("connections-cut[^>]*>1<", reply), reply


def test_a_removed_server_follows_a_rename(site):
    site.serve()
    held = site.hold()
    site.commit(DELETE)
    site.session.set(servers(server("web", operation="delete") + server(
        "shop", "<scheduler>rr</scheduler>" + real(TWO, 80), ADDRESS, site.port)))
    assert read(site.session, "removal") == {f"shop {ONE}": "deleted"}
    assert len(set(read(site.session, "number").values())) == 2
    stays(lambda: answer(held) == ONE, "the connection", 2, 0.5)
    held.close()
    expect(site.session, "removal", {})


def test_a_removed_server_refuses_no_commit(site):
    site.serve("")
    held = site.hold()
    site.commit(DELETE, f"delete virtual-server web real-server {TWO}:80",
                "set virtual-server web forwarding-method dr")  # Only nat can change the port.
    stays(lambda: answer(held) == ONE, "the connection", 1.5, 0.5)
    site.commit("set virtual-server web address 2001:db8::80")
    expect(site.session, "removal", {})


def test_the_port_0_takes_a_deleted_server_over(site):
    site.port = 80
    site.serve("")
    held = site.hold()
    assert "stays" not in site.commit(DELETE, f"set virtual-server web real-server {ONE}:0")
    assert not read(site.session, "removal") and answer(held) == ONE


@pytest.mark.parametrize("line", [f"drain web {ONE}:80 --wait", DELETE], ids=["drain", "delete"])
def test_a_half_closed_connection_gets_its_answer(site, line):
    site.serve()
    held = site.hold()
    held.send(b"slow\n")
    held.shutdown(socket.SHUT_WR)
    said = site.commit(line) if line == DELETE else run(site.daemon, line)
    assert "half-closed" in said or line != DELETE
    assert held.makefile().read().split() == [ONE] * 6 and "cut" not in said
    wait_for(lambda: site.table() == {TWO: 1}, "the end")


@pytest.mark.parametrize("is_sticky", [False, True], ids=["plain", "sticky"])
def test_a_drain_counts_the_flows_that_it_moves(site, is_sticky):
    site.serve(is_sticky * "<persistence/>", udp=True)
    held = site.hold()
    begun = time.monotonic()
    said = run(site.daemon, f"drain web {ONE}:80 --wait --timeout 6s")
    assert "has moved 1 UDP flow." in said and ("no client is left" in said) != is_sticky
    assert (time.monotonic() - begun >= 6) == is_sticky
    held.settimeout(0.5)
    with contextlib.suppress(TimeoutError):
        answer(held)  # The kernel may drop the first datagram.
    assert answer(held) == TWO


def serve_from_backup(site):
    site.serve("<persistence/>" + health(
        HASTY + "<check-sorry-servers>true</check-sorry-servers>" + ROLE),
        second=sorry(real(TWO, 80)))
    site.one.paths.clear()
    wait_for(lambda: site.table() == {TWO: 1}, "the backup")
    assert {site.ask(host) for host in range(10, 14)} == {TWO}
    return site.hold(TWO)


def test_sticky_clients_leave_a_backup(site):
    held = serve_from_backup(site)
    site.one.paths.add("/primary")
    wait_for(lambda: {site.ask(host) for host in range(10, 14)} == {ONE}, "their return", 10)
    assert answer(held) == TWO and site.table() == {ONE: 1, TWO: 0}
    assert "backup pool still serves" in run(site.daemon, "status")
    wait_for_snmp(site.daemon)
    assert [*walk(site.daemon.snmp_port, f"{NORIA}.3.2.1.7").values()] == ["1"]
    held.close()
    wait_until_well(site.session)
    assert site.table() == {ONE: 1}
    wait_for(lambda: UNTIES.read_text() == "0\n", "the parameter to be taken back")


def test_a_backup_moves_no_sticky_client_of_another_service(site):
    site.session.set(servers(server(
        "shop", "<persistence/>" + real(ONE, 80, "<weight>0</weight>") + real(TWO, 80),
        ADDRESS, 81)))
    held = serve_from_backup(site)
    site.one.paths.add("/primary")
    wait_for(lambda: Verdict(site.session).find("backup-still-serves"), "the note")
    stays(lambda: site.ask(11) == TWO, "the sticky client", 2.5, 0.5)
    site.commit("delete virtual-server shop")
    wait_for(lambda: site.ask(11) == ONE, "its return", 10)
    held.close()
    wait_for(lambda: UNTIES.read_text() == "0\n", "the parameter to be taken back")
