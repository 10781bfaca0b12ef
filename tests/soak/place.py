"""The agent that a soak works on, and what its clients share."""

import contextlib
import dataclasses
import pathlib
import re
import subprocess
import threading

import paramiko

from daemon import PERMIT_ADMIN, Daemon, free_port
from health import Listener, check, health
from netconf import AGENT, Session, real, server, servers, wait_for

PASSWORD = "correct horse"
TOKEN = "correct-horse"
METRICS = "urn:noria:yang:noria-metrics"
STATE_SIZE = "48m"

# Between two turns of a client, in seconds: others may lock, and log in.
REST = 0.2

# Each belongs to one client, which changes the weight of its real server.
OWNED = ("local-1", "local-2", "ssh", "candidate", "confirmed", "snmp")
FIRST_WEIGHT = 1


class SshSession(Session):
    """A session over SSH."""

    def connect(self, path, timeout):
        """path: the port on the loopback."""
        self.transport = paramiko.Transport(("127.0.0.1", path))
        try:
            self.transport.banner_timeout = self.transport.auth_timeout = timeout
            self.transport.start_client(timeout=timeout)
            self.transport.auth_password("admin", PASSWORD)
            channel = self.transport.open_session(timeout=timeout)
            channel.settimeout(timeout)
            channel.invoke_subsystem("netconf")
        except BaseException:
            self.transport.close()
            raise
        return channel

    def __exit__(self, *exc):
        self.transport.close()


def owned(name, weight):
    """The configuration that gives a client's real server a weight."""
    return servers(server(name, real("127.0.0.1", 80, f"<weight>{weight}</weight>")))


@dataclasses.dataclass
class Ledger:
    """What was acknowledged. Each name is one client's, so no two threads write one entry."""

    acknowledged: dict = dataclasses.field(default_factory=lambda: dict.fromkeys(OWNED,
                                                                                 FIRST_WEIGHT))
    tried: dict = dataclasses.field(default_factory=lambda: dict.fromkeys(OWNED, FIRST_WEIGHT))

    def next(self, name):
        """The weight that a client tries next; none that a lost answer may have left there."""
        self.tried[name] = max(self.tried[name], self.acknowledged[name]) % 60000 + 1
        return self.tried[name]

    def note(self, name):
        """The agent has acknowledged the weight that was tried last."""
        self.acknowledged[name] = self.tried[name]


class Place:
    """One agent with users, virtual servers, health checks, metrics and a small disk."""

    def __init__(self, folder, rest=REST):
        self.rest = rest
        self.folder = pathlib.Path(folder)
        self.disk = self.folder / "disk"
        self.http_port = free_port()
        self.ledger = Ledger()
        self.over = threading.Event()
        self.checked = Listener(answer_http)
        self.daemon = Daemon(self.folder, null="all")
        self.daemon.state = self.disk / "state"
        self.daemon.config.write_text(self.configuration())

    def configuration(self):
        """All that the clients need."""
        hashed = subprocess.run(["openssl", "passwd", "-5", PASSWORD], check=True,
                                capture_output=True, text=True).stdout.strip()
        user = f"<user><name>admin</name><password>{hashed}</password></user>"
        writer = "<community><name>writer</name><write-as>admin</write-as></community></snmp-agent>"
        first = "".join(server(name, real("127.0.0.1", 80, f"<weight>{FIRST_WEIGHT}</weight>"),
                               f"192.0.2.{number}", 80) for number, name in enumerate(OWNED, 1))
        http = check("page", "<http><url><path>/</path></url></http>",
                     "<delay-loop>0.2</delay-loop>")
        watched = server("watched", health(http) + real("127.0.0.1", self.checked.port),
                         "192.0.2.100", 80)
        more = "".join(server(f"more{n}", real("10.0.0.1", 80) + real("10.0.0.2", 80),
                              f"198.51.100.{n}", 80) for n in range(1, 200))
        return (self.daemon.default_configuration(user).replace("</snmp-agent>", writer)
                + f'<metrics xmlns="{METRICS}"><openmetrics><enabled>true</enabled>'
                f"<port>{self.http_port}</port><token>{TOKEN}</token></openmetrics></metrics>"
                + PERMIT_ADMIN + servers(first + watched + more))

    @contextlib.contextmanager
    def running(self):
        """The agent runs; at the end it stops in good order."""
        self.disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={STATE_SIZE}", "soak", self.disk],
                       check=True)
        try:
            self.daemon.start()
            yield self
            self.daemon.stop()
        finally:
            self.over.set()
            if self.daemon.process:
                self.daemon.kill()
            subprocess.run(["umount", "-l", self.disk], check=True)

    def local(self):
        """A session over the local socket."""
        return Session(self.daemon.socket)

    def ssh(self):
        """A session over SSH."""
        return SshSession(self.daemon.ssh_port)

    def connections(self):
        """How many connections of NETCONF the agent has, with the one that asks."""
        with self.local() as session:
            reply = session.rpc(f'<get><filter type="subtree"><netconf-server xmlns="{AGENT}">'
                                "<state/></netconf-server></filter></get>")
        return int(re.search(r"<connections>(\d+)<", reply).group(1))

    def calm(self):
        """Wait until the agent has done with all clients."""
        wait_for(lambda: self.connections() == 1, "the connections of all clients to end", 120)

    def check_ledger(self):
        """Fail if a commit that was acknowledged is lost."""
        with self.local() as session:
            running = session.data("running")
        for name in OWNED:
            found = re.search(rf"<name>{name}</name>.*?<weight>(\d+)<", running, re.S)
            weight = int(found.group(1)) if found else None
            allowed = {self.ledger.acknowledged[name], self.ledger.tried[name]}
            assert weight in allowed, f"{name} has the weight {weight}, of {allowed}: a commit " \
                                      "that was acknowledged is lost"
            self.ledger.acknowledged[name] = weight


def answer_http(connection):
    """The real server that is checked."""
    connection.recv(4096)
    connection.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok")
