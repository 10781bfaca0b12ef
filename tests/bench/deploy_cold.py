"""The part of deploy.py that counts a cold server's clients in the first tenth of its slow start.

Each case is a virtual server with two warm servers and a cold one, all of weight 1. One order
resumes the cold server in all of them.
"""

import concurrent.futures
import itertools
import pathlib
import resource
import subprocess
import time

from at_random_network import VIP
from daemon import Daemon
from deploy_balancers import BLUE, configure, run_noria
from deploy_traffic import HOSTS, IN_DIRECTOR, Connection, Farm, ask_once
from netconf import wait_for
from scale import meets, scaled

SLOW_START = scaled(60, 30)  # seconds
RATE = 50  # short connections a second, in each case
LONG = scaled(400, 10)  # connections that the warm servers hold together
COLD, SHARE, MOST = "green1", 1 / 3, 0.2
CASES = dict(enumerate(itertools.product(("wlc", "wrr"), (0, LONG)), 9001))  # by port


def read_weights(port: int) -> list[int]:
    """The kernel's weights of the warm servers, and then of the cold one."""
    table = subprocess.check_output([*IN_DIRECTOR, "ipvsadm", "-Ln", "-t", f"{VIP}:{port}"],
                                    text=True)
    weights = {words[1]: words[3] for words in map(str.split, table.splitlines())
               if words[0] == "->"}
    return [int(weights.get(f"{HOSTS[host]}:{port}", 0)) for host in (*BLUE, COLD)]


def describe_case(port: int, scheduler: str) -> list[str]:
    settings = [f"address {VIP}:{port} scheduler {scheduler} forwarding-method nat",
                "health delay-loop 1s timeout 5s warmup 0 check tcp",
                *(f"real-server {HOSTS[host]}:{port}" for host in BLUE),
                f"real-server {HOSTS[COLD]}:{port} tag cold"]
    return [f"set virtual-server s{port} {one}" for one in settings]


def set_up(daemon: Daemon) -> None:
    configure(daemon, [line for port, (scheduler, _) in CASES.items()
                       for line in describe_case(port, scheduler)])
    run_noria(daemon, "drain", "--tag", "cold", "--wait")
    configure(daemon, [f"set virtual-server s{port} health slow-start {SLOW_START}s"
                       for port in CASES])
    wait_for(lambda: all(read_weights(port) == [1, 1, 0] for port in CASES), "two warm servers",
             2 * SLOW_START)


def ask_until(end: float) -> list[tuple[float, int, str | None]]:
    """The time, the port and the answering host of each short connection."""
    answers, began = [], time.monotonic()
    for turn in itertools.count(1):
        for port in CASES:
            host, now = ask_once(port), time.monotonic()
            if now > end:
                return answers
            answers.append((now, port, host))
        time.sleep(max(0, began + turn / RATE - time.monotonic()))
    raise AssertionError("unreachable")


def count_clients(daemon: Daemon) -> list[str]:
    ask_until(time.monotonic() + 2)  # wlc also counts the connections that have just ended
    with concurrent.futures.ThreadPoolExecutor() as pool:
        asking = pool.submit(ask_until, time.monotonic() + SLOW_START / 10)
        run_noria(daemon, "resume", "--tag", "cold")
        resumed = time.monotonic()
        time.sleep(SLOW_START / 20)
        weights = {port: read_weights(port) for port in CASES}
        answers = asking.result()
    assert all(host for _, _, host in answers), "a request has failed during the slow start"
    misses = []
    for port, (scheduler, long) in CASES.items():
        # The slow start begins during the command. Its clients count only against the cold server.
        cold = sum(at == port and host == COLD for _, at, host in answers)
        total = sum(at == port and when > resumed for when, at, _ in answers)
        assert all(weights[port]), f"a server is out of service: {weights[port]}"
        assert total and meets(total > RATE * SLOW_START / 20), f"only {total} connections"
        part, case = cold / total / SHARE, f"{scheduler} beside {long} long connections"
        print(f"a cold server with {case}: {cold} of {total} short ones, {part:.2f} of its share; "
              f"{MOST} at most", flush=True)
        if not meets(part <= MOST):
            misses.append(f"a cold server gets too many clients with {case}")
    return misses


def measure_cold(folder: pathlib.Path) -> list[str]:
    """Print the figures, and return the goals that were missed."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
    with Farm(CASES):
        daemon = Daemon(folder, prefix=IN_DIRECTOR).start()
        try:
            set_up(daemon)
            held = [Connection(port) for port, (_, long) in CASES.items() for _ in range(long)]
            assert {one.host for one in held} == set(BLUE), "the warm servers hold no connections"
            misses = count_clients(daemon)
            assert all(one.ask() == one.host for one in held), "a long connection was cut"
            return misses
        finally:
            daemon.stop()
