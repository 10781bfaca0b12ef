"""The clients of a soak: a table of kinds, a function each.

A function does one turn of its kind: from a connection to its end. It raises OSError, EOFError,
RpcError or an error of SSH if the agent refuses it or is away, which counts as no turn; whatever
else it raises ends the soak as a failure.
"""

import contextlib
import http.client
import random
import socket
import struct

import cli
from kit.snmp import AGENT_VERSION, REAL, VIRTUAL
from netconf import BASE, RpcError
from place import TOKEN, owned
from snmp_packet import (GAUGE, GET, GETBULK, NOTHING, OID, SET, STRING, answer_of, ask, integer,
                         message)

EVENT = "urn:ietf:params:xml:ns:netconf:notification:1.0"
NAME, WEIGHT = 2, 8
SNMP_PATIENCE = 10
HALF_OPEN = 5
RUNNING = "<get-config><source><running/></source></get-config>"


def read(session):
    assert "<name>watched</name>" in session.rpc(RUNNING)
    assert "<name>watched</name>" in session.rpc("<get/>")


def read_local(place, _number):
    with place.local() as session:
        read(session)


def read_ssh(place, _number):
    with place.ssh() as session:
        read(session)


def patiently(place, action):
    """Do what others may hold a lock against, until it is done."""
    while True:
        try:
            return action()
        except RpcError as error:
            if error.tag not in ("in-use", "lock-denied") or place.over.is_set():
                raise
        place.over.wait(0.02)  # before it is tried again


def change(place, session, name):
    """Change running at once, some times."""
    for _ in range(5):
        edit = owned(name, place.ledger.next(name))
        patiently(place, lambda config=edit: session.edit(config, "running"))
        place.ledger.note(name)


def edit_local(place, number):
    with place.local() as session:
        change(place, session, f"local-{number}")


def edit_ssh(place, _number):
    with place.ssh() as session:
        change(place, session, "ssh")


def lock_all(place, session):
    """Candidate and running: others are refused until the session ends, or unlocks them."""
    for operation in ("<lock><target><running/></target></lock>", "<discard-changes/>",
                      "<lock><target><candidate/></target></lock>"):
        patiently(place, lambda content=operation: session.rpc(content))


def commit_candidate(place, _number):
    with place.local() as session:
        lock_all(place, session)
        weight = place.ledger.next("candidate")
        session.set(owned("candidate", weight))
        place.ledger.note("candidate")
        session.rpc("<unlock><target><candidate/></target></unlock>")
        session.rpc("<unlock><target><running/></target></unlock>")


def commit_confirmed(place, _number):
    """A confirmed commit that is cancelled, then one that is confirmed."""
    with place.ssh() as session:
        lock_all(place, session)
        for last in ("<cancel-commit/>", "<commit/>"):
            session.edit(owned("confirmed", place.ledger.next("confirmed")))
            session.rpc("<commit><confirmed/><confirm-timeout>60</confirm-timeout></commit>")
            session.rpc(last)
            session.rpc("<discard-changes/>")
        place.ledger.note("confirmed")


def discard(place, _number):
    with place.local() as session:
        patiently(place, lambda: session.rpc("<lock><target><candidate/></target></lock>"))
        session.edit(owned("candidate", 65535))
        assert "<weight>65535<" in session.data("candidate")
        session.rpc("<discard-changes/>")
        assert "<weight>65535<" not in session.data("candidate")


def subscribe(place, _number):
    """Until a change of others is told."""
    with place.local() as session:
        session.rpc(f'<create-subscription xmlns="{EVENT}"/>')
        while "netconf-config-change" not in session.receive():
            pass


def replay(place, _number):
    """All that is kept, up to its end."""
    with place.ssh() as session:
        session.rpc(f'<create-subscription xmlns="{EVENT}"><startTime>2020-01-01T00:00:00Z'
                    "</startTime></create-subscription>")
        while "replayComplete" not in session.receive():
            pass


def snmp(place, command, *bindings, community="public", numbers=(0, 0)):
    """The bindings of an answer without an error."""
    answer = ask(place.daemon.snmp_port, message(command, bindings, community, numbers=numbers),
                 SNMP_PATIENCE)
    status, index, found = answer_of(answer)
    if status:
        raise OSError(f"SNMP error {status} at {index}")
    return found


def snmp_get(place, _number):
    for _ in range(50):
        [(name, tag, _)] = snmp(place, GET, (AGENT_VERSION, NOTHING))
        assert (name, tag) == (AGENT_VERSION, STRING)


def snmp_column(place, column):
    """[(OID, tag, content)] of a column, by GETBULK."""
    rows, last = [], column
    while True:
        for row in snmp(place, GETBULK, (last, NOTHING), numbers=(0, 50)):
            if not row[0].startswith(f"{column}.") or row[0] == last:
                return rows
            rows.append(row)
            last = row[0]


def snmp_bulk(place, _number):
    assert len(snmp_column(place, f"{VIRTUAL}.{NAME}")) > 200


def snmp_set(place, _number):
    names = snmp_column(place, f"{VIRTUAL}.{NAME}")
    index = next(name.rsplit(".", 1)[1] for name, _, content in names if content == b"snmp")
    [(row, _, _)] = snmp_column(place, f"{REAL}.{WEIGHT}.{index}")
    weight = place.ledger.next("snmp")
    while True:
        try:
            snmp(place, SET, (row, integer(weight, GAUGE)), community="writer")
            break
        except OSError:  # another has locked running
            if place.over.wait(0.02):  # before it is tried again
                raise
    place.ledger.note("snmp")


def snmp_broken(place, _number):
    """Messages cut short or with changed octets: no answer, or any."""
    whole = message(GETBULK, [(AGENT_VERSION, NOTHING)], numbers=(0, 5))
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
        sender.connect(("127.0.0.1", place.daemon.snmp_port))
        for _ in range(100):
            octets = bytearray(whole[:random.randrange(1, len(whole) + 1)])
            octets[random.randrange(len(octets))] = random.choice((0, OID, 127, 128, 255))
            sender.send(octets)
    snmp(place, GET, (AGENT_VERSION, NOTHING))


def fetch(place, path, token=TOKEN):
    """Status and text of one HTTP request."""
    connection = http.client.HTTPConnection("127.0.0.1", place.http_port, timeout=60)
    with contextlib.closing(connection):
        try:
            connection.request("GET", path, headers={"Authorization": f"Bearer {token}"})
            response = connection.getresponse()
            return response.status, response.read().decode()
        except http.client.HTTPException as error:
            raise OSError(f"HTTP: {error!r}") from error


def metrics(place, _number):
    status, text = fetch(place, "/metrics")
    if status != 200:
        raise OSError(f"HTTP status {status}")
    assert "noria_" in text


def status_page(place, _number):
    status, text = fetch(place, "/")
    if status != 200:
        raise OSError(f"HTTP status {status}")
    assert "noriad" in text


def http_broken(place, _number):
    assert fetch(place, "/metrics", "wrong")[0] in (401, 503)
    with socket.create_connection(("127.0.0.1", place.http_port), 60) as client:
        client.sendall(b"GET \0 HTTP/9\r\n: :\r\n\r\n")
        client.recv(4096)


def command(place, *arguments):
    """The command noria."""
    done = cli.noria(place.daemon, *arguments)
    if done.status:
        raise OSError(f"noria {arguments[0]}: {done.err}")
    assert done.out


def noria_status(place, _number):
    command(place, "status")


def noria_show(place, _number):
    command(place, "show", "virtual-servers", "virtual-server", "watched")


def netconf_broken(place, _number):
    """A request that is refused, XML that is none, then a frame that is none."""
    with place.local() as session:
        for wrong in ("<get-config/>", "<nothing/>",
                      '<get><filter type="xpath" select="/["/></get>'):
            with contextlib.suppress(RpcError):
                session.rpc(wrong)
                raise AssertionError(f"{wrong} was answered without an error")
        session.send(f'<rpc xmlns="{BASE}" message-id="1"><get></rpc>')
        assert "rpc-error" in session.receive()
        session.send_bytes(b"\n#99999999999999\n")
        with contextlib.suppress(EOFError, ConnectionError):
            session.receive()


def silent_client(place):
    """A connection to the port of SSH, from an address where no good client is."""
    return socket.create_connection(("127.0.0.1", place.daemon.ssh_port), 60, ("127.0.0.2", 0))


def ssh_broken(place, _number):
    """Octets that are no SSH, until the agent closes the connection."""
    with silent_client(place) as client:
        client.sendall(b"SSH-2.0-soak\r\n" + struct.pack(">I", 0xFFFFFFF0) + bytes(400))
        with contextlib.suppress(ConnectionError):
            while client.recv(4096):
                pass


def slow_reader(place, _number):
    """It asks for much and takes an octet now and then, then leaves."""
    with place.local() as session:
        for _ in range(50):
            session.request(RUNNING)
        for _ in range(10):
            session.socket.recv(1)
            place.over.wait(0.1)  # the pace of a slow reader


def half_open_ssh(place, _number):
    """Clients that connect and say nothing; some are reset at the end."""
    with contextlib.ExitStack() as silent:
        for number in range(HALF_OPEN):
            client = silent.enter_context(silent_client(place))
            if number % 2:
                client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        place.over.wait(0.5)  # so long they are silent


def half_open_local(place, _number):
    """The same on the local socket, and over HTTP with half a request."""
    with socket.socket(socket.AF_UNIX) as client, \
            socket.create_connection(("127.0.0.1", place.http_port), 60) as other:
        client.connect(place.daemon.socket)
        other.sendall(b"GET /metrics HTTP/1.1\r\nHost: ")
        place.over.wait(0.5)  # so long they are silent


# How many at once, and what one of them does.
CLIENTS = (
    (2, read_local),
    (1, read_ssh),
    (2, edit_local),
    (1, edit_ssh),
    (1, commit_candidate),
    (1, commit_confirmed),
    (1, discard),
    (1, subscribe),
    (1, replay),
    (1, snmp_get),
    (1, snmp_bulk),
    (1, snmp_set),
    (1, snmp_broken),
    (1, metrics),
    (1, status_page),
    (1, http_broken),
    (1, noria_status),
    (1, noria_show),
    (1, netconf_broken),
    (1, ssh_broken),
    (2, slow_reader),
    (2, half_open_ssh),
    (2, half_open_local),
)
