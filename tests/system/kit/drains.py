"""Open connections to real servers that are to be drained."""

import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from kit.ipvs import weights
from kit.traffic import CLEANUP, set_up_network
from netconf import real, server, servers, wait_for

# A server that sends its address to each client, and then echoes the lines of that client.
ECHO = """
import socketserver, sys
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(sys.argv[1].encode() + b"\\n")
        for line in self.rfile:
            self.wfile.write(line)
class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
Server((sys.argv[1], 80), Handler).serve_forever()
"""

# A client that sends each line of its standard input, and prints each line from the server.
CLIENT = """
import socket, sys
with socket.create_connection(("192.0.2.80", int(sys.argv[1])), timeout=60) as connection:
    with connection.makefile("rwb") as stream:
        sys.stdout.buffer.write(stream.readline())
        sys.stdout.flush()
        for line in sys.stdin.buffer:
            stream.write(line)
            stream.flush()
            sys.stdout.buffer.write(stream.readline())
            sys.stdout.flush()
"""
ONE, TWO = "198.51.100.11", "198.51.100.12"


@pytest.fixture(name="network", scope="module")
def fixture_network():
    set_up_network()
    processes = [subprocess.Popen(["ip", "netns", "exec", f"web{n}", "/usr/bin/python3", "-c",
                                   ECHO, address]) for n, address in ((1, ONE), (2, TWO))]
    for n in (1, 2):
        wait_for(lambda n=n: subprocess.run(
            ["ip", "netns", "exec", f"web{n}", "ss", "-Hlnt", "sport = 80"], check=True,
            capture_output=True).stdout, "the servers")
    yield
    for process in processes:
        process.terminate()
        process.wait(10)
    subprocess.run(["sh", "-c", CLEANUP], check=True)


class Connection:
    """A connection through the virtual address that is held open; use it as a context manager.

    Each test has a port of its own: the kernel remembers connections that were cut off, and they
    count again when the same real server comes back.
    """

    port = 8000

    def __init__(self):
        self.process = subprocess.Popen(["ip", "netns", "exec", "client", "/usr/bin/python3", "-c",
                                         CLIENT, str(self.port)], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.peer = self.process.stdout.readline().decode().strip()

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        self.close()

    def talks(self):
        self.process.stdin.write(b"hello\n")
        self.process.stdin.flush()
        return self.process.stdout.readline() == b"hello\n"

    def close(self):
        if not self.process.stdin.closed:
            self.process.stdin.close()
            self.process.wait(10)


def connection_to(address):
    """A connection that this real server has got."""
    while True:
        connection = Connection()
        if connection.peer == address:
            return connection
        assert connection.peer in (ONE, TWO)
        connection.close()


def peers(count):
    """Who answers so many new connections."""
    answers = set()
    for _ in range(count):
        with Connection() as connection:
            answers.add(connection.peer)
    return answers


def at(ipvs):
    return {name.split(":")[0]: weight
            for name, weight in weights(ipvs, f"192.0.2.80:{Connection.port}").items()}


def leaving(session):
    root = ElementTree.fromstring(f"<x>{session.data('get')}</x>")
    for element in root.iter():
        element.tag = element.tag.split("}")[-1]
    return {entry.findtext("address"): entry.findtext("connections-left")
            for entry in root.iter("leaving")}


@pytest.fixture(name="daemon")
def fixture_daemon(ipvs, network, daemon_factory):
    daemon = daemon_factory(null=True)
    with daemon.session() as session:
        Connection.port += 1
        session.set(servers(server("web", "<scheduler>rr</scheduler>" + real(ONE, 80) +
                                   real(TWO, 80), "192.0.2.80", Connection.port)))
    return daemon
