"""Two nodes with a power switch, a writing client, and the measurement of an event."""

import concurrent.futures
import contextlib
import threading
import time

from cluster_nodes import KIND
from machines import Unreachable
from switch import Switch
from waiting import NoEffect, wait
from watcher import Watcher

QUIET = 5  # seconds of service that end an event


class ServiceRig:
    """A subclass builds the service, and says when the service is at rest."""

    grace = 0  # seconds for which a service that has started still makes its clients wait
    patience = 300  # seconds for which the rig waits for a state

    def __init__(self, rack):
        self.rack = rack
        self.nodes = self.alpha, self.bravo = rack.machines[:2]
        self.switch = self.writer = self.watcher = self.result = None
        self.fenced = []  # the nodes that were running when pacemaker reset them
        self.resets = []  # the threads that boot them again
        self.risks, self.repaired = [], 0

    def build(self):
        """Set the service up on the running nodes, and return its client."""
        raise NotImplementedError

    def is_ready(self):
        """Whether the service could survive the next event."""
        raise NotImplementedError

    def set_up(self, installation):
        for node in self.rack.machines:
            node.install(KIND, installation)
            node.wait_for_boot()
        self.switch = Switch(self.rack)
        threading.Thread(target=self.be_power_switch, daemon=True).start()
        self.on_both(lambda node: node.boot())
        self.writer = self.build()
        self.rest()

    def watch_status(self, members):
        """From now on, each result has a report for the law of the status."""
        self.watcher = Watcher(self.switch, KIND, members)
        self.watcher.await_well(time.monotonic())

    def on_both(self, function):
        with concurrent.futures.ThreadPoolExecutor() as threads:
            list(threads.map(function, self.nodes))

    def boot_fenced(self, node):
        with contextlib.suppress(NoEffect, Unreachable):  # it may be fenced again
            node.switch_on()
        self.repaired = time.monotonic()

    def be_power_switch(self):
        """A fenced node boots again at once, unless it has no power."""
        while True:
            for node in self.nodes:
                if not node.fence_request.exists():
                    continue
                if node.on:
                    self.fenced.append(node.name)
                    node.switch_off()
                    self.resets.append(threading.Thread(target=self.boot_fenced, args=[node]))
                    self.resets[-1].start()
                node.fence_request.unlink()
            time.sleep(0.2)

    def await_resets(self):
        while self.resets:
            self.resets.pop().join()

    def running(self):
        return [node for node in self.nodes if node.on]

    def other(self, node):
        return self.nodes[2 - node.number]

    def primary(self):
        return next((node for node in self.running() if "ro:Primary" in node.read_drbd()), None)

    def wait(self, condition, what, pause=1):
        def holds():
            with contextlib.suppress(Unreachable):  # a node is being reset
                return condition()
        return wait(holds, what, self.patience, pause)

    def await_service(self, node):
        self.wait(lambda: self.writer.is_served(QUIET) and self.primary() is node,
                  f"{node.name} to serve")

    def await_outage(self):
        self.wait(lambda: not self.writer.is_served(), "an outage")

    def await_sync(self):
        self.wait(lambda: "UpToDate/UpToDate" in self.alpha.read_drbd(), "two current disks")

    def power_up(self):
        self.await_resets()
        for node in self.nodes:
            if not node.on:
                node.switch_on()

    def rest(self):
        """Boot the nodes that are off, and wait until the service is whole."""
        self.power_up()
        self.repaired = time.monotonic()
        if self.watcher:  # its polls cost the guests far less than is_ready()
            self.watcher.await_well(self.repaired)
        self.wait(lambda: self.writer.is_served(QUIET) and self.is_ready(), "a service at rest", 3)

    @contextlib.contextmanager
    def at_risk(self):
        """Meanwhile a member may be critical, although this rig's client is served."""
        began = time.monotonic()
        yield
        self.risks.append((began, time.monotonic()))

    @contextlib.contextmanager
    def watched(self):
        """Measure an event, until the service is at rest again."""
        began, self.fenced, self.risks = time.monotonic(), [], []
        clock = time.strftime("%T")
        yield
        self.rest()
        outages = self.writer.find_outages(began)
        self.result = {
            "unserved": round(sum(end - start for start, end in outages), 1),
            "lost": self.writer.count_lost(), "fenced": len(self.fenced), "began": clock,
            "outages": [[round(start - began, 1), round(end - began, 1)] for start, end in outages]}
        if self.watcher:
            # An outage begins with the last answer. No request fails during the pause after it.
            failing = [(start + self.writer.pause, end - self.grace) for start, end in outages]
            self.result["status"] = self.watcher.report(
                began, max([self.repaired, *(end for _, end in outages)]),
                failing, self.risks + outages)
