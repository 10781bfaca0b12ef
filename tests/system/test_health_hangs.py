"""Whatever a server does, its check ends at its time-out, and no other check waits.

A relay in front of a real server falls silent, drips or closes at each stage of the dialogue.
"""

import functools
import itertools
import pathlib
import re
import select
import socket
import struct
import threading

import pytest

import real_servers
from health import Datagrams, Listener, check, health, hear_and_say, lines, status, wait_state
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from netconf import real, server as virtual, servers, wait_for
from processes import children
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

REGISTRY = pathlib.Path(__file__).resolve().parents[2] / "backends/health/checkers/registry.c"
TYPES = re.findall(r"&(\w+)_checker", REGISTRY.read_text(encoding="utf-8"))

LOGIN = "<username>olga</username><password-file>{tls}/password</password-file>"
VERIFY = "<verify>true</verify><ca-file>{tls}/ca.pem</ca-file>"
CLIENT = ("<certificate-file>{tls}/client.pem</certificate-file>"
          "<key-file>{tls}/client.key</key-file>")
STARTTLS, IMPLICIT = "<tls>starttls</tls>" + VERIFY, "<tls>implicit</tls>" + CLIENT
QUERY = LOGIN + "<query>SELECT 1</query>"
IN_AGENT = "<firewall-mark>1</firewall-mark>"


def sessions(first, login=""):
    return [(first, login), (first, STARTTLS + login), (first + 1, IMPLICIT + login, IN_AGENT)]


def databases(query):
    return [(0, query), (0, query + "<tls>true</tls>"), (0, query + "<tls>true</tls>" + VERIFY)]


# For each type that uses TCP: a real server, and the forms of the check. A form has the number of
# the server's port, the settings of the type, and perhaps those of the check.
STREAMS = {
    "tcp": ("vsftpd", [(0, "<step><number>1</number><expect>^220 .*\\n</expect></step>")]),
    "http": ("nginx", [(0, ""), (0, LOGIN)]),
    "https": ("nginx", [(1, VERIFY + LOGIN), (1, "<version>2</version>" + CLIENT, IN_AGENT)]),
    "ftp": ("vsftpd", [(0, ""), (0, STARTTLS), (0, STARTTLS, IN_AGENT)]),
    "smtp": ("postfix", sessions(0)),
    "imap": ("dovecot", sessions(0, LOGIN)),
    "pop3": ("dovecot", sessions(2, LOGIN)),
    "ldap": ("slapd", sessions(0, LOGIN.replace("olga", "cn=admin,dc=example"))),
    "dns": ("dnsmasq", [(0, "<transport>tcp</transport><type>A</type><name>www.example</name>")]),
    "nntp": ("leafnode", [(0, ""), (1, IMPLICIT + VERIFY), (1, IMPLICIT, IN_AGENT)]),
    "sip": ("kamailio", [(0, "<transport>tcp</transport><uri>sip:probe@127.0.0.1</uri>")]),
    "mysql": ("mariadbd", databases(QUERY)),
    "postgresql": ("postgresql", databases(QUERY + "<database>postgres</database>")),
}
DATAGRAMS = {"udp": "<require-reply>01</require-reply>", "dns": "", "sip": "",
             "radius": "<secret>x</secret>"}
# These types talk to no server's port. Their hangs are in test_health_checkers.py,
# test_health_bfd.py and test_resilience_waits.py.
PORTLESS = {"ping", "bfd", "command", "file", "process", "on", "off"}

HUNG = 50
FAREWELLS = 2  # the last stages, which follow the result: the logout, and the end of TLS


def fall_silent(client, _):
    while client.recv(65536):
        pass


def drip(client, rest):
    for octet in rest[:-1]:
        client.sendall(bytes([octet]))
        if select.select([client], [], [], 0.4)[0] and not client.recv(65536):
            return
    fall_silent(client, rest)


def close(client, _):
    client.close()


class Relay(Listener):
    """Passes so many octets of the server on, and then commits a fault."""

    seats = threading.Semaphore(4)  # real servers limit their clients

    def __init__(self, port, limit=1 << 30, fault=close):
        self.upstream, self.limit, self.fault = port, limit, fault
        self.stages = []  # where each answer of the server began
        self.reached = self.ended = 0
        super().__init__(self.relay)

    def relay(self, client):
        try:
            client.settimeout(None)
            with self.seats, socket.create_connection(("127.0.0.1", self.upstream)) as server:
                rest = self.pass_on(client, server)
            if rest:
                self.reached += 1
                self.fault(client, rest)
        finally:
            self.ended += 1

    def pass_on(self, client, server):
        passed, asked, self.stages = 0, True, []
        while True:
            source = select.select([server, client], [], [])[0][0]
            if not (data := source.recv(65536)):
                return None
            if source is client:
                server.sendall(data)
            else:
                self.stages += [passed] * asked
                client.sendall(data[:self.limit - passed])
                if passed + len(data) > self.limit:
                    return data[self.limit - passed:]
                passed += len(data)
            asked = source is client


def configure(session, name, one, reals, timeout, interval=600):
    times = (f"<delay-loop>{interval}</delay-loop><timeout>{timeout}</timeout><retry>0</retry>"
             "<warmup>0</warmup>")
    address = {"web": "192.0.2.1", "well": "192.0.2.2"}[name]
    session.set(servers(virtual(name, health(times + one) + "".join(reals), address, 80)).replace(
        "<virtual-server>", '<virtual-server nc:operation="replace">'))


def results(session, name="web"):
    return {int(key.split(":")[1]): one["checks"]["it"]
            for key, one in status(session, name).items() if key}


def wait_for_passes(session):
    def passes():
        [one] = results(session, "well").values()
        return int(one["runs"]) - int(one["failures"]) if one["state"] == "up" else 0
    before = passes()
    wait_for(lambda: passes() >= before + 3, "checks of the healthy server")


def wait_for_failures(session, listeners, words):
    def others():
        found = results(session)
        return [one for one in (found[each.port] for each in listeners)
                if one["state"] != "down" or words not in one.get("last-error", "")]
    try:
        wait_for(lambda: not others(), f"failures with {words!r}")
    except AssertionError as error:
        raise AssertionError(f"{error}: {others()}") from None


def find_stages(session, one, port):
    relay = Relay(port)
    configure(session, "web", one, [relay.real()], 60)
    wait_state(session, relay, "up")
    wait_for(lambda: relay.ended, "the end of the dialogue")
    relay.close()
    return relay.stages


def play_faults(session, one, port):
    configure(session, "well", one, [real("127.0.0.1", port)], 60, 0.2)
    wait_for_passes(session)
    stages = find_stages(session, one, port)
    relays = [Relay(port, *each) for each in itertools.product(stages, (fall_silent, drip, close))]
    early = [each for each in relays if not each.limit or each.limit in stages[:-FAREWELLS]]

    configure(session, "web", one, (each.real() for each in relays), 600)
    wait_for(lambda: all(each.reached or each.ended for each in relays), "each stage")
    wait_for_passes(session)
    wait_for_failures(session, [each for each in early if each.fault is close], "")

    configure(session, "web", one, (each.real() for each in relays), 1)
    wait_for_failures(session, [each for each in early if each.fault is not close],
                      "timed out after 1 s")
    wait_for(lambda: all(int(each["runs"]) for each in results(session).values()), "all results")
    wait_for(lambda: all(each.ended == each.accepted for each in relays), "closed connections")
    for each in relays:
        each.close()


def test_each_type_of_the_registry_has_a_row():
    assert set(TYPES) == {*STREAMS, *DATAGRAMS, *PORTLESS}


@pytest.mark.parametrize("kind", [each for each in TYPES if each in STREAMS])
@own_daemon
def test_a_fault_at_any_stage_fails_only_its_own_check(daemon, session, kind):
    name, forms = STREAMS[kind]
    with real_servers.running(getattr(real_servers, name)) as server:
        (server.tls / "password").write_text(real_servers.PASSWORD)
        for port, settings, *more in forms:
            one = check("it", f"<{kind}>{server.fill(settings)}</{kind}>", *more)
            play_faults(session, one, server.ports[port])
    assert "it is started again" not in daemon.log()


def check_beside_a_healthy_server(session, kind, listeners, timeout, interval=600, more=""):
    well = Listener(lines((b"", b"250 fine\r\n"), greeting=b"220 here\r\n"))
    configure(session, "well", check("it", "<smtp/>", more), [well.real()], 60, 0.1)
    configure(session, "web", check("it", kind, more), (each.real() for each in listeners), timeout,
              interval)


@pytest.mark.parametrize("kind", DATAGRAMS)
def test_silence_to_a_datagram_ends_at_the_time_out(session, kind):
    silent = [Datagrams(None)]
    check_beside_a_healthy_server(session, f"<{kind}>{DATAGRAMS[kind]}</{kind}>", silent, 0.2)
    wait_for_failures(session, silent, "timed out after 0.2 s")
    wait_for_passes(session)


@pytest.mark.parametrize("place", ["", IN_AGENT], ids=["sandbox", "agent"])
@own_daemon
def test_fifty_hung_handshakes_delay_neither_a_check_nor_the_stop(daemon, session, place):
    def hang(connection):
        connection.settimeout(None)
        for answer in (b"220 here\r\n", b"234 go on\r\n"):
            connection.sendall(answer)
            connection.recv(10000)
        hung.append(connection)
        fall_silent(connection, b"")
    hung = []
    listeners = [Listener(hang) for _ in range(HUNG)]
    check_beside_a_healthy_server(session, "<ftp><tls>starttls</tls></ftp>", listeners, 600,
                                  more=place)
    wait_for(lambda: len(hung) == HUNG, "all handshakes")
    wait_for_passes(session)
    daemon.stop()
    for each in listeners:
        each.close()


def flood(octets, connection):
    connection.recv(10000)
    while True:
        connection.sendall(octets * 10000)


HELLO_REQUEST = bytes.fromhex("160303000400000000")  # which a client of TLS ignores
FLOODS = {"sip": ("<transport>tcp</transport>", b"SIP/2.0 100 Trying\r\nContent-Length: 0\r\n\r\n"),
          "ldap": ("<tls>implicit</tls>", HELLO_REQUEST), "https": ("", HELLO_REQUEST)}


@pytest.mark.parametrize("kind", FLOODS)
def test_messages_without_end_meet_the_time_out(session, kind):
    settings, octets = FLOODS[kind]
    listeners = [Listener(functools.partial(flood, octets))]
    check_beside_a_healthy_server(session, f"<{kind}>{settings}</{kind}>", listeners, 0.2)
    wait_for_failures(session, listeners, "timed out after 0.2 s")
    wait_for_passes(session)


@pytest.mark.parametrize("kind", [
    "<tcp/>", "<http/>",
    "<tcp><max-answer>64</max-answer><step><number>1</number><expect>OK</expect></step></tcp>"],
    ids=["tcp", "http", "steps"])
def test_a_server_reads_an_end_of_file_and_no_reset(session, kind):
    def answer(connection):
        if kind != "<tcp/>":
            connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n" + bytes(99))
        try:
            fall_silent(connection, None)
            endings.append("end of file")
        except OSError as error:
            endings.append(error)
    endings = []
    configure(session, "web", check("it", kind), [Listener(answer).real()], 60, 0.1)
    wait_for(lambda: len(endings) >= 3, "three runs")
    assert set(endings) == {"end of file"}


def test_a_body_that_makes_a_simple_pattern_slow(session):
    """The work grows with the square of the body's size."""
    listeners = [Listener(hear_and_say(b"HTTP/1.0 200 OK\r\n\r\n" + b"state " * 10000))]
    kind = "<http><url><path>/</path><regex>state.*(up|well)</regex></url></http>"
    check_beside_a_healthy_server(session, kind, listeners, 60)
    wait_for_failures(session, listeners, "takes too long")


@own_daemon
def test_a_library_that_does_not_return_keeps_only_one_thread(daemon, session):
    """The server chooses how often SCRAM hashes the password."""
    def ask_too_much(connection):
        def answer(code, text):
            connection.sendall(b"R" + struct.pack("!II", len(text) + 8, code) + text)
            return connection.recv(1000)
        connection.recv(1000)
        nonce = answer(10, b"SCRAM-SHA-256\0\0").partition(b",r=")[2]
        answer(11, b"r=" + nonce + b"x,s=c2FsdA==,i=2000000000")
    listeners = [Listener(ask_too_much)]
    kind = "<postgresql><username>a</username><password>b</password></postgresql>"
    check_beside_a_healthy_server(session, kind, listeners, 0.3, 0.1)
    wait_for_failures(session, listeners, "waiting for the end of the last run")
    wait_for_passes(session)
    [process] = children(daemon.process.pid, "noria-checks")
    assert len(list(pathlib.Path(f"/proc/{process}/task").iterdir())) <= 3, "the loop, two checks"
