"""Health checks, and sites for them to check."""

import pathlib
import re
import socket
import ssl

import pytest

from health import QUICK, Listener, check, checked, request_head, status
from real_servers import make_certificates

DAY = 86400
WARNING = "server-certificate-expires"

DIALOGUE = ("<tcp><step><number>1</number><expect>^220 .*\\r\\n</expect></step>"
            "<step><number>2</number><send>PING\\r\\n</send><expect>^\\+PONG</expect></step></tcp>")

NAME = "noria-checks"

HTTP = check("page", "<http><url><path>/</path><regex>^web</regex></url></http>")


class Site(Listener):
    """An HTTPS server that gives session tickets."""

    def __init__(self, tls):
        self.tls, self.visits = tls, []
        self.load()
        super().__init__(self.visit)

    def load(self):
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=self.tls / "ca.pem")
        context.verify_mode, context.verify_flags = ssl.CERT_OPTIONAL, ssl.VERIFY_DEFAULT
        context.load_cert_chain(self.tls / "server.pem", self.tls / "server.key")
        self.context = context

    def visit(self, connection):
        with self.context.wrap_socket(connection, server_side=True) as secure:
            if head := request_head(secure):
                self.visits.append((head, secure.getpeercert(), secure.session_reused))
                secure.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")

    def checked(self, more=""):
        kind = f"<https><verify>true</verify><ca-file>{self.tls}/ca.pem</ca-file>{more}</https>"
        return checked(QUICK + check("it", kind), self.real())


def fine(connection):
    if request_head(connection):
        connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")


def weights():
    """{address of a real server: its weight in the kernel}"""
    table = pathlib.Path("/proc/net/ip_vs").read_text()
    return {socket.inet_ntoa(bytes.fromhex(address)): int(weight) for address, weight in
            re.findall(r"-> (\w{8}):0050\s+\S+\s+(\d+)", table)}


@pytest.fixture(name="listener")
def fixture_listener():
    return Listener()


def state_of(session, listener, name="web"):
    return status(session, name)[f"{listener.address}:{listener.port}"]


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    return Site(make_certificates(tmp_path / "tls"))
