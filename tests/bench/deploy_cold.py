"""The part of deploy.py that counts each server's new clients in slow starts, beside HAProxy's.

All cases run at once, each on its own port. In a ramp, one server joins two warm ones. In a roll,
six servers are patched in turn, so that their slow starts overlap.
"""

import collections
import concurrent.futures
import contextlib
import dataclasses
import itertools
import pathlib
import resource
import subprocess
import threading
import time

from at_random_network import VIP
from daemon import Daemon
from deploy_balancers import Haproxy, configure, run_noria
from deploy_traffic import HOSTS, IN_DIRECTOR, Connection, Farm, ask_once
from netconf import wait_for
from scale import meets, scaled

SLOW_START = scaled(30, 3)  # seconds
TENTH = SLOW_START / 10
AFTERWARDS = scaled(45, 1)  # tenths; the kernel counts a closed connection for two minutes
RATE = 25  # short connections a second, in each case
LONG = scaled(400, 10)  # connections that the warm servers hold together
SLACK = 3  # clients in a period, since a period cuts through a cycle of the round robin
SIX = list(HOSTS)[:6]
COLD = SIX[0]


@dataclasses.dataclass(frozen=True)
class Case:
    scheduler: str
    weights: tuple[int, ...] = (1, 1, 1)
    long: int = 0

    @property
    def is_ours(self) -> bool:
        return self.scheduler not in ("roundrobin", "leastconn")

    @property
    def rolls(self) -> bool:
        return len(self.weights) == len(SIX)

    @property
    def servers(self) -> dict[str, int]:
        return dict(zip(SIX, self.weights))

    def __str__(self) -> str:
        return (f"{'Noria' if self.is_ours else 'HAProxy'}, {self.scheduler}, weights "
                + " ".join(map(str, self.weights)) + f", {self.long} long" * bool(self.long))


CASES = dict(enumerate((
    Case("wlc"), Case("wlc", long=LONG), Case("wrr", (1, 8, 32)), Case("roundrobin", (100,) * 3),
    Case("leastconn", (100,) * 3, LONG), Case("wlc", (1,) * 6), Case("roundrobin", (100,) * 6)),
    9001))  # by port


@dataclasses.dataclass
class Period:
    """A time in which the same servers serve."""
    name: str
    begin: float
    end: float
    entered: dict[str, float]  # when the slow starts began
    out: str | None = None


Answers = list[tuple[float, int, str | None]]


class SlowHaproxy(Haproxy):
    MAXCONN = 400 + LONG

    def describe_site(self) -> list[str]:
        return [line for port, case in CASES.items() if not case.is_ours for line in (
            f"listen s{port}", f"bind {VIP}:{port}", f"balance {case.scheduler}",
            *self.describe_servers(case.servers, port))]

    def describe_check(self, _host: str) -> str:
        return f"check inter 1s slowstart {SLOW_START}s"

    def park_green(self) -> None:
        """This site has no green hosts."""


def order(daemon: Daemon, haproxy: Haproxy, verb: str, host: str, rolls: bool) -> None:
    """Drain or resume a host, either in the rolls or in the ramps."""
    run_noria(daemon, verb, "--tag", f"{host}-{rolls}")
    for port, case in CASES.items():
        if not case.is_ours and case.rolls == rolls:
            haproxy.send(f"set server s{port}/{host} state "
                         + ("maint" if verb == "drain" else "ready"))


def read_scheduler(port: int) -> str:
    table = subprocess.check_output([*IN_DIRECTOR, "ipvsadm", "-Ln", "-t", f"{VIP}:{port}"],
                                    text=True)
    return table.partition(f"{VIP}:{port}")[2].split()[0]


def describe_case(port: int) -> list[str]:
    case = CASES[port]
    return [f"address {VIP}:{port} scheduler {case.scheduler} forwarding-method nat",
            "health delay-loop 1s timeout 5s warmup 0 check tcp",
            *(f"real-server {HOSTS[host]}:{port} weight {weight} tag {host}-{case.rolls}"
              for host, weight in case.servers.items())]


def set_up(daemon: Daemon, haproxy: Haproxy) -> None:
    ours = {port: case for port, case in CASES.items() if case.is_ours}
    configure(daemon, [f"set virtual-server s{port} {one}" for port in ours
                       for one in describe_case(port)])
    wait_for(lambda: all(run_noria(daemon, "servers", f"s{port}").count(" up ") == len(case.weights)
                         for port, case in ours.items()), "the checks")
    order(daemon, haproxy, "drain", COLD, False)
    configure(daemon, [f"set virtual-server s{port} health slow-start {SLOW_START}s"
                       for port in ours])


def ask(ending: threading.Event) -> Answers:
    """The time, the port and the answering host of each short connection."""
    answers: Answers = []
    began = time.monotonic()
    for turn in itertools.count(1):
        answers += [(time.monotonic(), port, ask_once(port)) for port in CASES]
        if ending.wait(max(0, began + turn / RATE - time.monotonic())):
            break
    return answers


def play(daemon: Daemon, haproxy: Haproxy) -> tuple[list[Period], list[Period]]:
    """Return the periods of the ramps, and those of the rolls."""
    time.sleep(3 * TENTH)  # wlc also counts the connections that have ended
    order(daemon, haproxy, "resume", COLD, False)
    began = time.monotonic()
    ramp = [Period(f"tenth {at + 1}", began + at * TENTH, began + (at + 1) * TENTH, {COLD: began})
            for at in range(10 + AFTERWARDS)]
    roll: list[Period] = []
    entered: dict[str, float] = {}
    for (number, host), verb in itertools.product(enumerate(SIX, 1), ("drain", "resume")):
        order(daemon, haproxy, verb, host, True)
        now = entered[host] = time.monotonic()
        roll.append(Period(f"{verb} {number}", now, now + TENTH, dict(entered),
                           host if verb == "drain" else None))
        time.sleep(TENTH)
    roll += [Period("", one.begin, one.end, entered) for one in ramp if one.begin > roll[-1].end]
    time.sleep(max(0, ramp[-1].end - time.monotonic()))
    return ramp, roll


def find_limits(case: Case, period: Period) -> dict[str, float]:
    """The most that the laws allow each server, as a part of the new clients."""
    weights = {host: weight for host, weight in case.servers.items() if host != period.out}
    full = {host: weight / sum(weights.values()) for host, weight in weights.items()}
    cold = {host: (period.end - entered) / SLOW_START for host, entered in period.entered.items()
            if host in full and period.begin < entered + SLOW_START}  # their ages at the end
    twice = {host: 2 * share for host, share in full.items()}
    if len(cold) == len(full):
        return twice
    # The first third ends in the fourth step. Too few warm servers leave no room for the half.
    room = sum(share * (2 if host not in cold else 0.5 if cold[host] < 0.5 else 1)
               for host, share in full.items())
    return twice | {host: full[host] * (0.5 if age <= 1 / 3 and room >= 0.999 else 1)
                    for host, age in cold.items() if age <= 1.001}


def judge(port: int, periods: list[Period], shown: int, answers: Answers) -> list[str]:
    """Print the shares of the first periods, and return the breaches in all of them."""
    case, breaches = CASES[port], []
    own = [(when, host) for when, at, host in answers if at == port]
    counts = [collections.Counter(host for when, host in own if one.begin <= when < one.end)
              for one in periods]
    for period, count in zip(periods, counts):
        assert meets(count.total() > RATE * TENTH / 3), f"only {count.total()} clients: {case}"
        breaches += [f"{case}: server {SIX.index(host) + 1} gets {count[host]} of {count.total()} "
                     f"clients at second {period.begin - periods[0].begin:.0f}"
                     for host, limit in find_limits(case, period).items()
                     if count[host] > limit * count.total() + SLACK]
    print(f"{case}: {len(breaches)} breaches; per cent of the new clients\n{'':10}"
          + "".join(f"{one.name:>9}" for one in periods[:shown]) + "  most afterwards")
    for number, host in enumerate(case.servers, 1):
        shares = [100 * count[host] / max(count.total(), 1) for count in counts]
        print(f"  server {number}" + "".join(f"{share:9.0f}" for share in shares[:shown])
              + f"{max(shares[shown:], default=0):17.0f}", flush=True)
    return breaches if case.is_ours and not meets(not breaches) else []


def measure_cold(folder: pathlib.Path) -> list[str]:
    """Print the figures, and return the laws that were broken."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
    with Farm(CASES), contextlib.ExitStack() as stack:
        daemon = Daemon(folder, prefix=IN_DIRECTOR).start()
        stack.callback(daemon.stop)
        haproxy = stack.enter_context(contextlib.closing(SlowHaproxy(folder)))
        set_up(daemon, haproxy)
        held = [Connection(port) for port, case in CASES.items() for _ in range(case.long)]
        assert {one.host for one in held} == set(SIX[1:3]), "the warm servers hold no connections"
        ending = threading.Event()
        asking = stack.enter_context(concurrent.futures.ThreadPoolExecutor()).submit(ask, ending)
        stack.callback(ending.set)
        ramp, roll = play(daemon, haproxy)
        ending.set()
        answers = asking.result()
        failed = collections.Counter(str(CASES[port]) for _, port, host in answers if not host)
        assert not failed, f"requests have failed: {failed}"
        assert all(one.ask() == one.host for one in held), "a long connection was cut"
        print("the kernel's schedulers at the end: " + "; ".join(
            f"{read_scheduler(port)} for {case}" for port, case in CASES.items() if case.is_ours))
    return [breach for port, case in CASES.items() for breach in (
        judge(port, roll, 2 * len(SIX), answers) if case.rolls else judge(port, ramp, 10, answers))]
