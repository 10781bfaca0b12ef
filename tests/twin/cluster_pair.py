"""One rig of the cluster's twin: two nodes, their power switch and a client."""

import concurrent.futures
import contextlib
import itertools
import socket
import threading
import time

from cluster_nodes import DISKS, KIND, ClusterNode
from cluster_sides import SIDES
from machines import Rack
from namespaces import entered
from records import PORT
from switch import Host, Switch
from waiting import wait

PAUSE = 0.25  # seconds between two records
NOTICED = 2  # seconds; a shorter wait is no outage
QUIET = 5  # seconds of service that end an event
PATIENCE = 300


class Writer(Host):
    """The client. It sends numbered records, each by a new connection."""

    def __init__(self, switch):
        super().__init__(switch, "client", "outside", [KIND.client], KIND)
        self.acknowledged = []  # the number and the time of each
        threading.Thread(target=self.write, daemon=True).start()

    @staticmethod
    def ask(line, seconds):
        with socket.create_connection((KIND.virtual, PORT), seconds) as connection:
            connection.sendall(line)
            return connection.makefile("rb").read()

    def write(self):
        with entered(self.inside):
            for number in itertools.count():
                line = b"%d\n" % number
                with contextlib.suppress(OSError):
                    if self.ask(line, 1) == line:
                        self.acknowledged.append((number, time.monotonic()))
                time.sleep(PAUSE)

    def find_outages(self, since):
        """The beginning and the end of each outage that ended after a moment, or still lasts."""
        times = [*(moment for _, moment in self.acknowledged), time.monotonic()]
        return [(start, end) for start, end in itertools.pairwise(times)
                if end > since and end - start > NOTICED]

    def is_served(self, seconds=0):
        return self.acknowledged and not self.find_outages(time.monotonic() - seconds - PAUSE)

    def count_lost(self):
        numbers = {b"%d" % number for number, _ in self.acknowledged}
        with entered(self.inside):
            return len(numbers - set(self.ask(b"all\n", 30).split()))


class Cluster:
    """At rest, one node serves, and the other has current data and could take over."""

    def __init__(self, folder, side):
        self.rack = Rack(folder, DISKS, 2, ClusterNode)
        self.nodes = self.alpha, self.bravo = self.rack.machines
        self.side = SIDES[side](self)
        self.switch = self.writer = self.result = None
        self.fenced = []  # the nodes that were running when pacemaker switched them off

    def set_up(self, installation):
        for node in self.nodes:
            node.install(KIND, installation)
            node.wait_for_boot()
        self.switch = Switch(self.rack)
        threading.Thread(target=self.be_power_switch, daemon=True).start()
        self.on_both(ClusterNode.boot)
        self.side.set_up()
        self.writer = Writer(self.switch)
        self.rest()

    def on_both(self, function):
        with concurrent.futures.ThreadPoolExecutor() as threads:
            list(threads.map(function, self.nodes))

    def be_power_switch(self):
        """A fenced node stays off until its event has ended."""
        while True:
            for node in self.nodes:
                if node.fence_request.exists():
                    self.fenced += [node.name] * node.on
                    node.switch_off()
                    node.fence_request.unlink()
            time.sleep(0.2)

    def running(self):
        return [node for node in self.nodes if node.on]

    def other(self, node):
        return self.nodes[2 - node.number]

    def primary(self):
        return next((node for node in self.running() if "ro:Primary" in node.read_drbd()), None)

    def wait(self, condition, what):
        return wait(condition, what, PATIENCE, pause=1)

    def await_service(self, node):
        self.wait(lambda: self.writer.is_served(QUIET) and self.primary() is node,
                  f"{node.name} to serve")

    def await_outage(self):
        self.wait(lambda: not self.writer.is_served(), "an outage")

    def await_sync(self):
        self.wait(lambda: "UpToDate/UpToDate" in self.alpha.read_drbd(), "two current disks")

    def rest(self):
        """Boot the nodes that are off, and wait until the cluster is whole."""
        for node in self.nodes:
            if not node.on:
                node.switch_on()
        self.await_sync()
        wait(lambda: self.writer.is_served(QUIET) and self.side.is_ready(), "a cluster at rest",
             PATIENCE, pause=3)

    @contextlib.contextmanager
    def watched(self):
        """Measure an event, until the cluster is at rest again."""
        began, self.fenced = time.monotonic(), []
        clock = time.strftime("%T")
        yield
        self.rest()
        outages = self.writer.find_outages(began)
        self.result = {
            "unserved": round(sum(end - start for start, end in outages), 1),
            "lost": self.writer.count_lost(), "fenced": len(self.fenced), "began": clock,
            "outages": [[round(start - began, 1), round(end - began, 1)] for start, end in outages]}
