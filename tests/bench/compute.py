"""Orders on a compute pool by NETCONF, beside the same by scontrol; and the state of 10,000 nodes.

Both are of a real slurmctld in a namespace of this machine. With 10,003 nodes that are down, the
agent's reading of their state is compared with 'scontrol show node', and its processor time is
measured while nothing changes. In a pool of three, a node is drained by NETCONF and by scontrol in
turns.
The last line is 'ratio R': the time of the former, over that of the latter.
"""

import itertools
import pathlib
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from compute import SETTINGS, Pool, action, rows  # noqa: E402
from daemon import Daemon  # noqa: E402
from netconf import wait_for  # noqa: E402
from pairs import Ratio, conclude, in_turn, show, spread, timed  # noqa: E402
from scale import scaled  # noqa: E402
from usage import processor_time  # noqa: E402

NODES, READINGS, ORDERS, IDLE, REST = scaled(10000, 20), 7, 100, scaled(10, 1), 0.5
REASONS = itertools.count()

MANY = (f"<node><name>n[1-3]</name><address>10.77.0.[1-3]</address></node>"
        f"<node><name>x[1-{NODES}]</name><address>127.0.0.1</address><cpus>16</cpus>"
        "<parameter><name>State</name><value>DOWN</value></parameter>"
        "<parameter><name>Reason</name><value>absent</value></parameter></node>")

# No node runs, and none is looked for.
QUIET = SETTINGS.replace("MessageTimeout=5", "MessageTimeout=60").replace(
    "SlurmdTimeout=10", "SlurmdTimeout=0")

# Runs the commands that it reads on the controller's machine, and prints how long each took.
TIMER = """
import subprocess, sys, time
for line in sys.stdin:
    begin = time.monotonic()
    subprocess.run(line.split(), check=True, stdout=subprocess.DEVNULL)
    print(time.monotonic() - begin, flush=True)
"""


class Timer:
    """Times programs on a machine, without the way into its namespaces."""

    def __init__(self, machine):
        self.process = subprocess.Popen(  # pylint: disable=consider-using-with
            [*machine.prefix, "/usr/bin/python3", "-c", TIMER], text=True, stdin=subprocess.PIPE,
            stdout=subprocess.PIPE)

    def run(self, command):
        self.process.stdin.write(command + "\n")
        self.process.stdin.flush()
        return float(self.process.stdout.readline())

    def end(self):
        self.process.stdin.close()
        self.process.wait(30)


def drain(session):
    """A node that does not run cannot be resumed, so each drain gives it another reason."""
    session.rpc(action("node", "n1", "drain", f"<reason>ours {next(REASONS)}</reason>"))


def read_state(session):
    """The seconds that the agent takes to read all nodes after a change."""
    before = session.get("compute-pool/status/last-read")
    drain(session)
    time.sleep(REST)  # a client that looks at all nodes meanwhile would disturb the reading
    wait_for(lambda: session.get("compute-pool/status/last-read") != before, "another reading")
    return int(session.get("compute-pool/status/reading-time")[0]) / 1e6


def measure_state(daemon, session, timer):
    """The agent's readings of all nodes, and those of scontrol, in turns."""
    ours, theirs = in_turn({"agent": lambda: read_state(session),
                            "scontrol": lambda: timer.run("scontrol show node")}, READINGS).values()
    print(f"state of {NODES + 3} nodes: {spread(ours)}; scontrol show node: {spread(theirs)}")
    show("the state over scontrol show node", Ratio(ours, theirs))
    begin = time.monotonic()
    count = len(rows(daemon, "node"))
    print(f"all {count} nodes by NETCONF, parsed by the client: {time.monotonic() - begin:.2f} s")


def measure_idle(daemon, session):
    """What watching costs while nothing changes: after the last reading of the changes before."""
    def is_quiet():
        last = session.get("compute-pool/status/last-read")
        time.sleep(scaled(10, 2) * REST)
        return session.get("compute-pool/status/last-read") == last
    wait_for(is_quiet, "readings to end")
    before = processor_time(daemon.process.pid)
    time.sleep(IDLE)
    idle = (processor_time(daemon.process.pid) - before) / IDLE
    print(f"unchanged: {idle * 100:.2f} % of a processor")


def measure_orders(session, timer):
    command = "scontrol update nodename=n1 state=drain reason=peer-"
    ours, theirs = in_turn({"agent": lambda: timed(drain, session),
                            "scontrol": lambda: timer.run(f"{command}{next(REASONS)}")},
                           ORDERS).values()
    print(f"a drain by NETCONF: {spread(ours)}; by scontrol: {spread(theirs)}")
    return Ratio(ours, theirs)


def with_pool(nodes, function):
    with tempfile.TemporaryDirectory() as folder, Pool(folder, nodes=0, settings=QUIET) as pool:
        place = pathlib.Path(folder) / "agent"
        place.mkdir()
        daemon = Daemon(place, prefix=pool.head.prefix).start()
        timer = Timer(pool.head)
        try:
            with daemon.session() as session:
                session.set(pool.configuration(nodes=nodes))
                wait_for(lambda: session.get("compute-pool/status/known") == ["true"], "the state")
                return function(daemon, session, timer)
        finally:
            timer.end()
            daemon.stop()


def many(daemon, session, timer):
    measure_state(daemon, session, timer)
    measure_idle(daemon, session)


def main():
    with_pool(MANY, many)
    few = "<node><name>n[1-3]</name><address>10.77.0.[1-3]</address></node>"
    ratio = with_pool(few, lambda _daemon, session, timer: measure_orders(session, timer))
    conclude("a drain by NETCONF over scontrol", ratio)


if __name__ == "__main__":
    main()
