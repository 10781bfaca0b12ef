"""The servers and the client of deploy.py, each with a thread, in at_random_network.py's network.

A server answers each request with its address. Each connection comes from a new address, so that
no former entry of IPVS chooses its server.
"""

import collections
import contextlib
import ipaddress
import math
import select
import socket
import subprocess
import threading
import time
from collections.abc import Iterable, Iterator, Mapping

from at_random_network import CLIENTS, DIRECTOR, NAMESPACES, VIP, Servers, connect_namespaces
from kit.hosts import entered
from netconf import wait_for

SERVICES = {"web": 80, "api": 8080, "mail": 25}
HOSTS = {name: f"198.51.100.{number}" for number, name in enumerate(
    ("blue1", "blue2", "old", "canary", "green1", "green2", "backup1", "backup2"), 11)}
NAMES = {address: name for name, address in HOSTS.items()}
IN_DIRECTOR = ("ip", "netns", "exec", DIRECTOR)

SILENCE = 5  # seconds after which a request has failed
PAUSE = 0.02  # seconds between two short connections to a service
LONG = 6  # connections to each service that Client.hold() opens
LINGER = 50  # short connections to other servers, after which a server's long ones end
DEVIATIONS = 4.5  # HAProxy draws a canary's clients at random

_sources = map(str, ipaddress.ip_network("10.0.0.0/8").hosts())


@contextlib.contextmanager
def network() -> Iterator[None]:
    """The namespaces. Meanwhile, this thread and its new threads are in that of the clients."""
    with contextlib.ExitStack() as stack:
        for name in NAMESPACES:
            subprocess.run(["ip", "netns", "add", name], check=True)
            stack.callback(subprocess.run, ["ip", "netns", "delete", name], check=True)
            subprocess.run(["ip", "-n", name, "link", "set", "lo", "up"], check=True)
        connect_namespaces(HOSTS.values())
        with entered(CLIENTS):
            yield


class Worker:
    """A context in which a thread calls work() again and again."""

    def __init__(self) -> None:
        self.lock, self.ending = threading.Lock(), threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)

    def work(self) -> None:
        raise NotImplementedError

    def close(self) -> None:
        raise NotImplementedError

    def run(self) -> None:
        while not self.ending.is_set():
            self.work()

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        has_died = not self.thread.is_alive()
        self.ending.set()
        self.thread.join()
        self.close()
        assert not has_died, f"the thread of {type(self).__name__} has died"


class Farm(Worker):
    """All hosts, each with a server on each port."""

    def __init__(self, ports: Iterable[int]) -> None:
        super().__init__()
        self.ports, self.servers = list(ports), Servers()
        self.start(*HOSTS)

    def work(self) -> None:
        select.select([self.servers.selector], [], [], 0.1)
        with self.lock:
            self.servers.serve()

    def close(self) -> None:
        self.servers.close()

    def list_servers(self, hosts: Iterable[str]) -> list[tuple[str, int]]:
        return [(HOSTS[host], port) for host in hosts for port in self.ports]

    def start(self, *hosts: str) -> None:
        with self.lock:
            for server in self.list_servers(hosts):
                self.servers.start(*server)

    def stop(self, *hosts: str) -> None:
        """Reset the hosts' connections, and refuse their clients and checks."""
        with self.lock:
            for server in self.list_servers(hosts):
                self.servers.stop(*server)


class Connection:
    """A connection to the virtual address. `host` has answered its first request, or is None."""

    def __init__(self, port: int) -> None:
        self.port, self.host, self.passed_over = port, None, 0
        self.socket = socket.socket()
        self.socket.settimeout(SILENCE)
        self.socket.bind((next(_sources), 0))
        if not self.socket.connect_ex((VIP, port)):
            self.host = self.ask()

    def ask(self) -> str | None:
        try:
            self.socket.send(b"?")
            return NAMES.get(self.socket.recv(100).decode())
        except OSError:
            return None


def ask_once(port: int) -> str | None:
    """The host that answers a short connection."""
    made = Connection(port)
    made.socket.close()
    return made.host


class Client(Worker):
    """Opens short connections to each service, and keeps asking on long ones. It never retries.

    A long connection ends only when its server has had no new client for about a second. So it
    lives through the command that takes the server out, however slow the machine is.
    """

    def __init__(self) -> None:
        super().__init__()
        self.held: list[Connection] = []
        self.counts: collections.Counter[str] = collections.Counter()
        self.latest = {port: collections.deque(maxlen=LINGER) for port in SERVICES.values()}
        self.turns = 0

    def work(self) -> None:
        time.sleep(PAUSE)
        with self.lock:
            self.turns += 1
            for port in SERVICES.values():
                self.request(port)
            if self.turns % 5 == 0:
                self.held = [one for one in self.held if self.keep(one)]

    def close(self) -> None:
        for one in self.held:
            one.socket.close()

    def request(self, port: int) -> str | None:
        host = ask_once(port)
        self.counts.update(requests=1, failed=not host)
        self.latest[port].append(host)
        for one in self.held:
            if one.port == port:
                one.passed_over = 0 if one.host == host else one.passed_over + 1
        return host

    def keep(self, one: Connection) -> bool:
        is_cut = one.ask() != one.host
        self.counts.update(cut=is_cut)
        if is_cut or one.passed_over >= LINGER:
            one.socket.close()
            return False
        return True

    def hold(self, *hosts: str) -> None:
        """Open long connections, until each of these hosts has one for each service."""
        with self.lock:
            for port in SERVICES.values():
                lacking, opened = set(hosts), 0
                while lacking or opened < LONG:
                    assert opened < 200, f"{lacking} got no long connection on port {port}"
                    made, opened = Connection(port), opened + 1
                    self.counts.update(requests=1, failed=not made.host)
                    if made.host and (opened <= LONG or made.host in lacking):
                        lacking.discard(made.host)
                        self.held.append(made)
                        self.counts.update(long=1)
                    else:
                        made.socket.close()

    def wait_for_hosts(self, *hosts: str) -> None:
        """Until just these hosts have answered the latest short connections to each service."""
        def have_answered() -> bool:
            with self.lock:
                return all(set(latest) == set(hosts) for latest in self.latest.values())
        wait_for(have_answered, f"the clients to reach {', '.join(hosts)}", 30)

    def check_shares(self, shares: Mapping[str, float], count: int) -> None:
        """Fail unless the hosts get these shares of so many more connections to each service."""
        for port in SERVICES.values():
            with self.lock:
                got = collections.Counter(self.request(port) for _ in range(count))
            for host in HOSTS:
                share = shares.get(host, 0)
                allowed = DEVIATIONS * math.sqrt(count * share * (1 - share))
                assert abs(got[host] - count * share) <= allowed, f"port {port}: {got}, {shares}"

    def take_counts(self) -> collections.Counter[str]:
        """Ask on each long connection once more, and end it. Returns what was counted so far."""
        with self.lock:
            self.held = [one for one in self.held if self.keep(one)]
            self.close()
            counts, self.counts, self.held = self.counts, collections.Counter(), []
        return counts
