"""The part of deploy.py that holds 'drain --tag' against 'drain --host' for the same servers.

Each of 1,000 virtual servers has one real server on the tagged host, and ten others with another
tag. The virtual servers are the null backend's, so the agent is measured and no kernel.
"""

import functools
import pathlib
import time

from daemon import Daemon
from deploy_balancers import run_noria
from netconf import Session, real, server, servers, wait_for
from pairs import Ratio, in_turn, show, spread, timed
from scale import meets, scaled
from usage import processor_time

TAGGED, OTHERS, ROUNDS = scaled(1000, 10), 10, 9
HOST = "10.255.0.1"
MOST = 1.2  # The goal is 1, and the spread of pairs is often a fifth.
ORDERS = servers('<virtual-server><real-server><order xmlns="urn:noria:yang:noria-operations">'
                 "<kind/></order></real-server></virtual-server>")


def describe_server(number: int) -> str:
    net = f"{number >> 8}.{number & 255}"
    others = "".join(real(f"10.{net}.{at + 1}", 80, f"<tag>rack{at}</tag>") for at in range(OTHERS))
    return server(f"s{number:04}", real(HOST, 80, "<tag>blue</tag>") + others, f"192.0.{net}", 80)


def count_drained(session: Session) -> int:
    return session.data("get", f'<filter type="subtree">{ORDERS}</filter>').count("drain</kind>")


def time_at_rest(daemon: Daemon) -> float:
    """The agent's processor time, once the work that follows a reply is done."""
    def is_resting() -> bool:
        before = processor_time(daemon.process.pid)
        time.sleep(0.15)
        return processor_time(daemon.process.pid) - before < 0.005
    wait_for(is_resting, "the agent to rest")
    return processor_time(daemon.process.pid)


def drain(daemon: Daemon, *target: str) -> tuple[float, float]:
    """The seconds of the command, and those of the agent's processor."""
    before = time_at_rest(daemon)
    took = timed(run_noria, daemon, "drain", *target)
    used = time_at_rest(daemon) - before
    run_noria(daemon, "resume", *target)
    return took, used


def measure_tags(folder: pathlib.Path) -> list[str]:
    """Print the figures, and return the goals that were missed."""
    targets = {"tag": ("--tag", "blue"), "host": ("--host", HOST)}
    daemon = Daemon(folder, null="all").start()
    try:
        with daemon.session(timeout=600) as session:
            session.set(servers("".join(map(describe_server, range(TAGGED)))))
            assert session.data("running").count("<real-server>") == TAGGED * (OTHERS + 1)
            for target in targets.values():
                for command, wanted in (("drain", TAGGED), ("resume", 0)):
                    run_noria(daemon, command, *target)
                    assert count_drained(session) == wanted, f"{command} {target} has no effect"
        found = in_turn({name: functools.partial(drain, daemon, *target)
                         for name, target in targets.items()}, ROUNDS)
    finally:
        daemon.stop()
    misses = []
    for at, what in enumerate(("the command's time", "the agent's processor time")):
        tag, host = ([pair[at] for pair in found[name]] for name in targets)
        print(f"a drain of {TAGGED} servers, {what}: by tag {spread(tag)}, by host {spread(host)}")
        if not meets(show("  the tag over the host", Ratio(tag, host), MOST).median <= MOST):
            misses.append(f"a drain by tag costs more than one by host: {what}")
    return misses
