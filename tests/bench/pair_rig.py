"""A pair with keepalived and real servers, and what some work costs on it."""

import collections
import contextlib
import itertools
import os
import pathlib
import re
import socket
import statistics
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

import cli
import usage
from daemon import AGENT, BUILD, SOURCE, YANG_DIRS
from group_sync import in_sync
from kit.hosts import entered
from kit.networks import Network
from kit.nodes import Member
from netconf import wait_for
from programs import compiled
from scale import scaled

LIMIT = int(os.environ.get("LIMIT", 60))  # seconds for a command, a reply or a wait
# There a command's start and the idle corosync take so long that they would hide any growth.
IN_GUEST = os.environ.get("LAB_KIND") == "uml"
KILLED = 137  # the exit status of spent.c at that limit
SWITCH = "192.0.2.200"  # It stands for all real servers, 10.0.0.0/8.
PORT, CLOSED_PORT = 80, 81
PULSE, PULSE_SECONDS = "10.255.0.1", 0.5  # the one real server that is checked often
VIRTUAL = "172.16.0.0/12"  # all virtual addresses
SNMP = (f'<snmp-agent xmlns="{AGENT}"><listen><name>own</name><address>127.0.0.1</address>'
        "<port>161</port></listen><community><name>public</name></community></snmp-agent>")
RESTING, STEP = scaled(10, 1), 0.05  # seconds; the metrics are sampled once in the former
QUIET, SETTLING = 0.1, scaled(5, 0.2)  # a part of a core; the seconds that are waited for it


class Cost(NamedTuple):
    """What some work took on both members. Times are in seconds."""

    time: float  # of the commands, and of the agents beyond their time at rest
    agents: float  # all of it
    keepalived: float
    memory: float  # MiB: the peak of the largest command, and what the agents' peaks have added
    clock: float
    lateness: float  # of the latest health check
    answer: int  # octets


def yang_dirs() -> str:
    """The build may be that of another tree, with other modules."""
    with contextlib.suppress(OSError):
        cache = (BUILD / "CMakeCache.txt").read_text(encoding="utf-8")
        if found := re.search("^CMAKE_HOME_DIRECTORY:INTERNAL=(.*)", cache, re.M):
            return YANG_DIRS.replace(str(SOURCE), found[1])
    return YANG_DIRS


class Director(Member):
    """A member that can be ended whatever it is doing."""

    yang_dirs = yang_dirs()

    def open_log(self) -> socket.socket:
        """A socket, as under systemd. With a file, the agent waits until each line is written."""
        ours, theirs = socket.socketpair()
        with ours, super().open_log() as file:
            subprocess.Popen(["cat"], stdin=ours.fileno(), stdout=file)  # It ends with the agent.
        return theirs

    def addresses_held(self, within: str = VIRTUAL) -> int:
        """The number of addresses on its links that lie in a network."""
        lines = subprocess.check_output(  # ip warns if the addresses change meanwhile
            [*self.node.prefix, "ip", "-4", "-oneline", "address", "show", "to", within],
            stderr=subprocess.DEVNULL)
        return sum(b": eth" in line for line in lines.splitlines())

    def end(self) -> None:
        try:
            self.stop()
        except subprocess.TimeoutExpired:
            self.kill()
        finally:
            self.kill_keepalived()


class RealServers:
    """Accepts the health checks, and notes when those of PULSE come from each member."""

    def __init__(self, network: Network) -> None:
        network.switch.ip("link set lo up", f"address add {SWITCH}/24 dev switch0",
                          "route add local 10.0.0.0/8 dev lo")
        with entered(network.switch):
            self.socket = socket.create_server(("", PORT), backlog=4096)
        self.pulses: dict[str, list[float]] = collections.defaultdict(list)
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        while True:
            connection, (source, _) = self.socket.accept()
            with connection:
                if connection.getsockname()[0] == PULSE:
                    self.pulses[source].append(time.monotonic())

    def lateness(self, since: float) -> float:
        """The most seconds by which a check was late, or still is."""
        now = time.monotonic()
        return max((after - before - PULSE_SECONDS for times in list(self.pulses.values())
                    for before, after in itertools.pairwise([*times, now]) if after > since),
                   default=0)


class Pair:
    """alpha and bravo on two links. A step that fails or takes too long raises one of FAILURES."""

    def __init__(self, network: Network, size: int, ipvs: bool, kind: type[Director]) -> None:
        self.size, self.folder = size, network.folder
        self.real_servers = RealServers(network)
        network.member_class = kind
        self.members: list[Director] = network(2, links=2, null=not ipvs and "all",
                                               configuration=SNMP)
        self.alpha, self.bravo = self.members
        for member in self.members:
            member.node.ip(f"route add 10.0.0.0/8 via {SWITCH}")
            subprocess.run([*member.node.prefix, "sysctl", "-qw", "net.ipv4.ip_forward=1"],
                           check=True)
        in_sync(*self.members)
        self.changes = itertools.count(2)  # for values that a setting has not had yet
        self.commands: list[tuple[float, float]] = []  # the seconds and the MiB of each
        self.answer = 0
        self.resting: list[tuple[float, float]] = []  # the clock, and the agents' time until then

    def run(self, *command: str, good: tuple[int, ...] = (0,)) -> str:
        """Run a command on alpha, and return its output."""
        figures = self.folder / "spent"
        done = subprocess.run(
            [*self.alpha.node.prefix, compiled("spent"), figures, str(LIMIT), *command],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, env=cli.environment(),
            check=False)
        assert done.returncode != KILLED, f"no end in {LIMIT} s"
        assert done.returncode in good, f"status {done.returncode}: {done.stderr or done.stdout}"
        seconds, kib = figures.read_text().split()
        self.commands.append((float(seconds), int(kib) / 1024))
        self.answer += len(done.stdout)
        return done.stdout

    def noria(self, line: str, good: tuple[int, ...] = (0,)) -> str:
        return self.run(cli.NORIA, "--socket", self.alpha.socket, *line.split(), good=good)

    def commit(self, lines: list[str]) -> None:
        """Load some lines from a file, and commit them."""
        path = self.folder / "lines.conf"
        path.write_text("\n".join([*lines, ""]))
        self.noria(f"load {path}")
        self.noria("commit")

    def ask(self, request: str, member: Director | None = None) -> str:
        """The data that alpha, or another member, replies by NETCONF."""
        with (member or self.alpha).session(timeout=LIMIT) as session:
            session.request(request)
            reply: str = session.receive()
        assert "<rpc-error" not in reply[:1000], reply
        self.answer += len(reply)
        return reply

    def wait_for(self, condition: Callable[[], object], what: str) -> None:
        wait_for(condition, what, LIMIT, pause=0.25)

    def agents(self) -> list[int]:
        """The processes of both agents. keepalived is their child, but is counted apart."""
        apart = self.keepaliveds()
        for member in self.members:
            assert member.process.poll() is None, f"the agent of {member.name} has ended"
            if IN_GUEST:
                apart.append(member.child("noria-group", "corosync"))
        return [process for member in self.members for process in usage.family(member.process.pid)
                if process not in apart]

    def keepaliveds(self) -> list[int]:
        """The processes of both."""
        return [process for member in self.members
                if (pid := member.keepalived())
                for process in usage.family(pid)]

    def settle(self, pause: float) -> None:
        """Wait until the agents have been nearly idle for so long, or for SETTLING."""
        end, last = time.monotonic() + SETTLING, usage.time_with_ended(self.agents())
        while time.monotonic() < end:
            time.sleep(pause)  # to see whether the agents still compute
            agents = self.agents()
            former, last = last, usage.time_with_ended(agents)
            if last - former < QUIET * pause and not any(map(usage.is_running, agents)):
                return

    def rest(self) -> None:
        """Do nothing for RESTING, and note what the agents take meanwhile."""
        agents, end, notes = self.agents(), time.monotonic() + RESTING, []
        while (now := time.monotonic()) < end:
            notes.append((now, usage.time_of(agents)))
            time.sleep(STEP)  # the time that is measured
        self.resting = notes

    def time_at_rest(self, seconds: float) -> float:
        """What the agents usually take in so long a rest. Their periodic work comes in bursts."""
        steps = min(max(round(seconds / STEP), 1), len(self.resting) - 1)
        return seconds * statistics.median(
            (after - before) / (end - begin)
            for (begin, before), (end, after) in zip(self.resting, self.resting[steps:]))

    @contextlib.contextmanager
    def measured(self, costs: list[Cost], pause: float) -> Iterator[None]:
        """Append the cost of a block, with what the agents do until they rest for that pause."""
        self.commands, self.answer = [], 0
        sizes = usage.peaks(self.agents(), anew=True)
        has_rested = bool(self.resting)
        ours, theirs = map(usage.time_with_ended, (self.agents(), self.keepaliveds()))
        begin = time.monotonic()
        yield
        clock = time.monotonic() - begin
        self.settle(pause)
        ours = usage.time_with_ended(self.agents()) - ours
        theirs = usage.time_with_ended(self.keepaliveds()) - theirs
        idle = self.time_at_rest(time.monotonic() - begin) if has_rested else 0
        commands = 0 if IN_GUEST else sum(seconds for seconds, _ in self.commands)
        added = sum(max(size - sizes.get(process, 0), 0)
                    for process, size in usage.peaks(self.agents()).items())
        costs.append(Cost(max(ours - idle, 0) + commands, ours, theirs,
                          added + max((size for _, size in self.commands), default=0), clock,
                          self.real_servers.lateness(begin), self.answer))


FAILURES = (AssertionError, OSError, EOFError, subprocess.SubprocessError)


@contextlib.contextmanager
def new_pair(size: int, ipvs: bool, kind: type[Director] = Director) -> Iterator[Pair]:
    """A pair without a configuration. Without ipvs, the null backend stands in."""
    with (tempfile.TemporaryDirectory() as folder, Network(pathlib.Path(folder)) as network,
          contextlib.ExitStack() as ends):
        try:
            yield Pair(network, size, ipvs, kind)
        finally:
            for member in network.members:
                ends.callback(member.end)
