"""The sides of deploy.py: the same site behind Noria and behind HAProxy, and the commands for it.

At first blue1, blue2 and old serve. The canary and the green hosts run, but get no clients.
"""

import abc
import csv
import pathlib
import socket
import subprocess
from collections.abc import Callable

from at_random_network import VIP
from cli import noria
from daemon import Daemon
from deploy_traffic import HOSTS, IN_DIRECTOR, SERVICES
from netconf import wait_for

BLUE, GREEN, BACKUPS = ("blue1", "blue2"), ("green1", "green2"), ("backup1", "backup2")
WEIGHT = 9
WEIGHTS = {**dict.fromkeys((*BLUE, "old", *GREEN), WEIGHT), "canary": 0}
CHECK_MS = 200


def canary_weight(percent: int) -> int:
    return len(BLUE) * WEIGHT * percent // (100 - percent)


def run_noria(daemon: Daemon, *words: str, text: str | None = None) -> str:
    done = noria(daemon, *words, text=text, COLUMNS="400")
    assert done.status == 0, f"noria {' '.join(words)}: {done.out}{done.err}"
    return done.out


def configure(daemon: Daemon, lines: list[str]) -> None:
    run_noria(daemon, "load", "-", text="\n".join(lines) + "\n")
    run_noria(daemon, "commit")


class Balancer(abc.ABC):
    """Each method returns when an operator could go on. All commands and polls are counted."""

    def __init__(self) -> None:
        self.commands = self.polls = 0

    def poll(self, condition: Callable[[], bool], what: str) -> None:
        """A loop that asks until a state is reached counts as one command."""
        self.commands += 1
        self.polls += 1
        wait_for(condition, what, 30, pause=0.2)

    @abc.abstractmethod
    def close(self) -> None:
        """End the program, and leave nothing in the kernel."""

    @abc.abstractmethod
    def retire(self, host: str) -> None:
        """No service has the host any more, and its connections have ended."""

    @abc.abstractmethod
    def drain(self, host: str) -> None:
        """The host gets no clients, and its connections have ended."""

    @abc.abstractmethod
    def resume(self, host: str) -> None:
        """The host has passed its checks, and gets clients."""

    @abc.abstractmethod
    def set_canary(self, percent: int) -> None:
        """The canary gets this share of each service's new clients."""

    @abc.abstractmethod
    def switch(self) -> None:
        """The green hosts get all clients, and the blue hosts' connections have ended."""

    @abc.abstractmethod
    def has(self, host: str) -> bool:
        """Whether a service still lists the host."""


class Noria(Balancer):
    def __init__(self, folder: pathlib.Path) -> None:
        super().__init__()
        self.daemon = Daemon(folder, prefix=IN_DIRECTOR).start()
        lines = []
        for name, port in SERVICES.items():
            settings = [f"address {VIP}:{port} scheduler wrr forwarding-method nat",
                        f"health delay-loop {CHECK_MS}ms delay-before-retry {CHECK_MS}ms "
                        "timeout 5s warmup 0 check-sorry-servers true check tcp"]
            settings += [f"real-server {HOSTS[host]}:{port} weight {weight} "
                         + " ".join(f"tag {tag}" for tag in sorted({host, host.rstrip("12")}))
                         for host, weight in WEIGHTS.items()]
            settings += [f"sorry-server {HOSTS[host]}:{port}" for host in BACKUPS]
            lines += [f"set virtual-server {name} {one}" for one in settings]
        configure(self.daemon, lines)
        self.send("drain --tag green --wait")

    def close(self) -> None:
        self.daemon.stop()
        subprocess.run([*IN_DIRECTOR, "ipvsadm", "-C"], check=True)

    def send(self, line: str) -> None:
        self.commands += 1
        run_noria(self.daemon, *line.split())

    def has(self, host: str) -> bool:
        shown = [noria(self.daemon, "servers", name, COLUMNS="400").out for name in SERVICES]
        assert all(HOSTS["canary"] in one for one in shown), shown
        return any(HOSTS[host] in one for one in shown)

    def retire(self, host: str) -> None:
        for name, port in SERVICES.items():
            self.send(f"delete virtual-server {name} real-server {HOSTS[host]}:{port}")
        self.send("commit")
        self.poll(lambda: not self.has(host), f"{host} to leave")

    def drain(self, host: str) -> None:
        self.send(f"drain --tag {host} --wait")

    def resume(self, host: str) -> None:
        self.send(f"resume --tag {host} --wait")

    def set_canary(self, percent: int) -> None:
        self.send(f"override-weight --tag canary {canary_weight(percent)}" if percent
                  else "resume --tag canary")

    def switch(self) -> None:
        self.send("resume --tag green")
        self.drain("blue")


class Haproxy(Balancer):
    """One backend for each service, so each command names one server of one service."""

    MAXCONN = 400
    COMMON = f"""
defaults
    mode tcp
    balance roundrobin
    option allbackups
    option redispatch 1
    retries 3
    timeout connect 5s
    timeout check 5s
    timeout client 1h
    timeout server 1h
    default-server inter {CHECK_MS}ms fall 2 rise 1
"""

    def __init__(self, folder: pathlib.Path) -> None:
        super().__init__()
        self.folder, self.path = folder, str(folder / "admin")
        lines = ["global", f"maxconn {self.MAXCONN}", f"stats socket {self.path} level admin",
                 self.COMMON, *self.describe_site()]
        (folder / "haproxy.cfg").write_text("\n".join(lines) + "\n")
        with open(folder / "log", "wb") as log:
            self.process = subprocess.Popen([*IN_DIRECTOR, "haproxy", "-db", "-f",
                                             folder / "haproxy.cfg"], stderr=log)
        wait_for(self.answers, "HAProxy to start")
        self.park_green()

    def close(self) -> None:
        self.process.terminate()
        self.process.wait()

    def describe_site(self) -> list[str]:
        return [line for name, port in SERVICES.items() for line in (
            f"listen {name}", f"bind {VIP}:{port}",
            *self.describe_servers({**WEIGHTS, **dict.fromkeys(BACKUPS, 1)}, port))]

    def describe_servers(self, weights: dict[str, int], port: int) -> list[str]:
        return [f"server {host} {HOSTS[host]}:{port} weight {weight} {self.describe_check(host)}"
                + " backup" * (host in BACKUPS) for host, weight in weights.items()]

    def describe_check(self, _host: str) -> str:
        return "check"

    def park_green(self) -> None:
        self.set_state("drain", *GREEN)

    def ask(self, line: str) -> str:
        with socket.socket(socket.AF_UNIX) as api:
            api.connect(self.path)
            api.sendall(f"{line}\n".encode())
            with api.makefile() as reply:
                return reply.read().strip()

    def answers(self) -> bool:
        assert self.process.poll() is None, (self.folder / "log").read_text()
        try:
            return bool(self.ask("show info"))
        except OSError:
            return False

    def send(self, line: str, expected: str = "") -> None:
        self.commands += 1
        reply = self.ask(line)
        assert reply == expected, f"{line}: {reply}"

    def read(self, *hosts: str) -> list[dict[str, str]]:
        """The rows of 'show stat' for these hosts in the services' backends."""
        rows = csv.DictReader(self.ask("show stat").removeprefix("# ").splitlines())
        return [row for row in rows
                if row["svname"] in hosts and row["pxname"].split("-")[0] in SERVICES]

    def name_servers(self, *hosts: str) -> list[str]:
        return [f"{row['pxname']}/{row['svname']}" for row in self.read(*hosts)]

    def set_state(self, state: str, *hosts: str) -> None:
        for server in self.name_servers(*hosts):
            self.send(f"set server {server} state {state}")

    def wait_until_idle(self, *hosts: str) -> None:
        self.poll(lambda: all(row["scur"] == "0" for row in self.read(*hosts)), "a drain's end")

    def has(self, host: str) -> bool:
        return bool(self.read(host))

    def retire(self, host: str) -> None:
        self.set_state("maint", host)  # It keeps the connections, and 'del server' demands it.
        self.wait_until_idle(host)
        for server in self.name_servers(host):
            self.send(f"del server {server}", "Server deleted.")

    def drain(self, host: str) -> None:
        self.set_state("drain", host)  # The checks go on, so 'ready' admits no dead server.
        self.wait_until_idle(host)

    def resume(self, host: str) -> None:
        self.set_state("ready", host)
        self.poll(lambda: all(row["status"] == "UP" for row in self.read(host)), "the checks")

    def set_canary(self, percent: int) -> None:
        for server in self.name_servers("canary"):
            self.send(f"set weight {server} {canary_weight(percent)}")

    def switch(self) -> None:
        self.set_state("ready", *GREEN)
        self.set_state("drain", *BLUE)
        self.wait_until_idle(*BLUE)


class MappedHaproxy(Haproxy):
    """Each colour has its own backends. One map holds the live colour and the canary's share."""

    @property
    def map(self) -> pathlib.Path:
        return self.folder / "site.map"

    def describe_site(self) -> list[str]:
        self.map.write_text("live blue\ncanary 0\n")
        pools = {"blue": (*BLUE, "old", *BACKUPS), "green": (*GREEN, *BACKUPS),
                 "canary": ("canary",)}
        lines = []
        for name, port in SERVICES.items():
            lines += [f"frontend {name}", f"bind {VIP}:{port}",
                      f"tcp-request session set-var(sess.share) str(canary),map({self.map})",
                      f"use_backend {name}-canary if {{ rand(100),sub(sess.share) lt 0 }} "
                      f"{{ nbsrv({name}-canary) gt 0 }}",
                      f"use_backend {name}-%[str(live),map({self.map})]"]
            for pool, hosts in pools.items():
                lines += [f"backend {name}-{pool}",
                          *self.describe_servers(dict.fromkeys(hosts, 1), port)]
        return lines

    def park_green(self) -> None:
        """The map does that."""

    def set_canary(self, percent: int) -> None:
        self.send(f"set map {self.map} canary {percent}")

    def switch(self) -> None:
        self.send(f"set map {self.map} live green")
        self.wait_until_idle(*BLUE)


class TrackingHaproxy(MappedHaproxy):
    """Each server also follows its host's state, so one command drains a host.

    A server with 'track' cannot have a check. So one failed service takes the whole host out.
    """

    def describe_site(self) -> list[str]:
        return [*super().describe_site(), "backend hosts", "option tcp-check",
                *(f"tcp-check connect port {port}" for port in SERVICES.values()),
                *(f"server {host} {address} check" for host, address in HOSTS.items())]

    def describe_check(self, host: str) -> str:
        return f"track hosts/{host}"

    def set_state(self, state: str, *hosts: str) -> None:
        for host in hosts:
            self.send(f"set server hosts/{host} state {state}")
