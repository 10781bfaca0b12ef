"""An agent beside a cluster: what it costs, how soon it tells, and what one change takes.

Three nodes are namespaces of this machine, each with a real corosync and pacemaker. The last two
have the last processor alone, and the first one the others, as if they were machines. The agent of
the first one is measured: the processor time that it and its children take while nothing happens;
how much later than corosync's callback a client is told that a node has left or joined; and how
long a commit takes that changes one of 500 resources, beside the same change by 'cibadmin --patch'.
The two take turns. The last line is 'ratio R': the time of the former, over that of the latter.
"""

import ctypes
import itertools
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from cluster import CLUSTER, Cluster, look, status  # noqa: E402
from daemon import Daemon  # noqa: E402
from kit.notifications import Subscriber  # noqa: E402
from netconf import wait_for  # noqa: E402
from pairs import Ratio, conclude, in_turn, spread, timed  # noqa: E402
from scale import scaled  # noqa: E402
from usage import processor_time  # noqa: E402

IDLE = scaled(15, 1)  # seconds
ROUNDS = scaled(5, 1)  # a node leaves and joins so often
RESOURCES, CHANGES = scaled((500, 7), (10, 1))  # so many changes in each turn

# corosync/corotypes.h
CS_OK, CS_TRACK_CHANGES, CS_DISPATCH_BLOCKING = 1, 2, 3

# The same change by cibadmin alone, on the node itself: prints the median of its times.
PATCH = """
import statistics, subprocess, sys, time
times = []
for value in range(int(sys.argv[1])):
    patch = ('<diff format="2"><change operation="modify" path="/cib/configuration/resources/'
             "primitive[@id='r7']/instance_attributes[@id='r7-instance_attributes']/"
             "nvpair[@id='r7-instance_attributes-fake']" + '"><change-list><change-attr '
             f'name="value" operation="set" value="p{value}"/></change-list><change-result>'
             '<nvpair id="r7-instance_attributes-fake" name="fake" '
             f'value="p{value}"/></change-result></change></diff>')
    begin = time.monotonic()
    subprocess.run(["cibadmin", "--patch", "--xml-pipe"], input=patch, text=True, check=True)
    times.append(time.monotonic() - begin)
print(statistics.median(times))
"""


def part_processors(cluster):
    """
    Leave the last processor to all nodes but the first one, and the others to the first one and its
    clients: corosync runs before all that is not in real time, and keeps a processor as it starts.
    """
    *own, last = sorted(os.sched_getaffinity(0))
    for node in cluster.nodes:
        cpus = ",".join(map(str, own or [last])) if node is cluster.nodes[0] else str(last)
        for pid in node.pids():
            subprocess.run(["taskset", "--all-tasks", "--cpu-list", "--pid", cpus, str(pid)],
                           check=False, capture_output=True)  # some end meanwhile
        node.prefix = ["taskset", "--cpu-list", cpus, *node.prefix]
    os.sched_setaffinity(0, own or [last])


def tell_callbacks():
    """Print the time of each call that corosync makes when members have changed."""
    library = ctypes.CDLL("libquorum.so.5")
    told = ctypes.CFUNCTYPE(None, ctypes.c_uint64, ctypes.c_uint32, ctypes.c_uint64,
                            ctypes.c_uint32, ctypes.c_void_p)
    callbacks = told(lambda *_: print(time.monotonic(), flush=True))  # a structure of this alone
    handle, kind = ctypes.c_uint64(), ctypes.c_uint32()
    assert library.quorum_initialize(ctypes.byref(handle), ctypes.byref(callbacks),
                                     ctypes.byref(kind)) == CS_OK
    assert library.quorum_trackstart(handle, CS_TRACK_CHANGES) == CS_OK
    print("ready", flush=True)
    library.quorum_dispatch(handle, CS_DISPATCH_BLOCKING)


def tell_notifications(path):
    """Print the time at which each notification that members have changed is there."""
    with Subscriber(path, timeout=600) as session:
        session.subscribe()
        print("ready", flush=True)
        while True:
            session.until("cluster-membership-change")
            print(time.monotonic(), flush=True)


class Clock(threading.Thread):
    """The times that one of the two above prints, as a program of its own that nothing holds up."""

    def __init__(self, prefix, *arguments):
        super().__init__(daemon=True)
        self.program = subprocess.Popen(  # pylint: disable=consider-using-with
            [*prefix, sys.executable, __file__, *arguments], stdout=subprocess.PIPE, text=True)
        assert self.program.stdout.readline() == "ready\n"
        self.times = []
        self.start()

    def run(self):
        for line in self.program.stdout:
            self.times.append(float(line))

    def end(self):
        self.program.kill()
        self.program.wait()


def delays(cluster, daemon):
    """How much later than by corosync's callback a client knows that a node left or joined."""
    first, last = cluster.nodes[0], cluster.nodes[-1]
    clocks = [Clock(first.prefix, "callbacks"), Clock([], "notifications", daemon.socket)]
    found = []
    for _ in range(ROUNDS):
        for change in (lambda: last.signal(signal.SIGKILL, "corosync"),
                       lambda: last.run("corosync")):
            known = [len(clock.times) for clock in clocks]
            change()
            wait_for(lambda seen=known: all(len(clock.times) > count for clock, count
                                            in zip(clocks, seen)), "both to tell")
            called, told = (clock.times[count] for clock, count in zip(clocks, known))
            found.append(told - called)
            time.sleep(1)  # until the cluster is at rest
    for clock in clocks:
        clock.end()
    return found


def change_times(daemon, node):
    """The median of each turn, of commits and of cibadmin."""
    def resource(number, value):
        return (f"<resource><name>r{number}</name><provider>pacemaker</provider><type>Dummy</type>"
                f"<parameter><name>fake</name><value>{value}</value></parameter></resource>")

    def set_(session, content):
        session.set(f'<cluster xmlns="{CLUSTER}">{content}</cluster>')

    def by_commit():
        time.sleep(1)  # until the agent has read what cibadmin has changed
        return statistics.median(timed(set_, session, resource(7, next(values)))
                                 for _ in range(CHANGES))

    def by_cibadmin():
        time.sleep(1)  # the same rest
        return float(node.run("/usr/bin/python3", "-c", PATCH, str(CHANGES)))

    values = itertools.count(1)
    with daemon.session() as session:
        # Nothing is to start: the configuration is what is measured.
        for name, value in (("enable-startup-probes", "false"), ("stop-all-resources", "true")):
            set_(session, f"<option><name>{name}</name><value>{value}</value></option>")
        set_(session, "".join(resource(number, 0) for number in range(RESOURCES)))
        wait_for(lambda: len(status(daemon).get("resource", {})) == RESOURCES, "the resources")
        time.sleep(scaled(5, 1))  # until the cluster is at rest
        return in_turn({"commit": by_commit, "cibadmin --patch": by_cibadmin})


def main():
    with tempfile.TemporaryDirectory() as folder, Cluster(folder, 3) as cluster:
        part_processors(cluster)
        daemon = Daemon(folder, prefix=cluster.nodes[0].prefix).start()
        wait_for(lambda: look(daemon, "coordinator"), "the agent to know the cluster")
        time.sleep(scaled(5, 1))  # what the start brought about is over
        before = processor_time(daemon.process.pid)
        time.sleep(IDLE)
        idle = (processor_time(daemon.process.pid) - before) / IDLE
        print(f"idle: {100 * idle:.3f} % of a processor")
        late = delays(cluster, daemon)
        print(f"membership change told after corosync's callback: {spread(late)}")
        took = change_times(daemon, cluster.nodes[0])
        daemon.stop()
    for name, times in took.items():
        print(f"one of {RESOURCES} resources changed by {name}: {spread(times)}")
    conclude("a commit over cibadmin", Ratio(took["commit"], took["cibadmin --patch"]))


if __name__ == "__main__":
    {"callbacks": tell_callbacks, "notifications": tell_notifications}.get(
        "".join(sys.argv[1:2]), main)(*sys.argv[2:])
