"""One rig: two nodes, their real servers and a client, and the measurement of an event."""

import concurrent.futures
import contextlib
import os
import time

from client import LATE, Client
from kinds import FORWARD_DELAY
from machines import Rack
from nodes import Node
from production_client import ProductionClient
from production_nodes import ProductionNode
from real_servers import PORTS, RealServer
from sides import SIDES
from switch import Switch
from waiting import NoEffect, need, wait
from watcher import Watcher

AGE = 5  # seconds; the sync daemons have copied a connection by then
QUIET = 6  # seconds without a move or a failure that end an event
GIVE_WAY = 3  # seconds in which a master that was cut off has to hear the other one


class Pair:
    """At rest, alpha is the master, and bravo is ready."""

    def __init__(self, folder, kind, side, sorts=("busy", "idle")):
        """The client keeps connections of these sorts through each event."""
        self.kind, self.sorts = kind, sorts
        if kind.production:
            os.environ["LAB_KERNEL"] = "packaged"
        self.rack = Rack(folder, [], 2, ProductionNode if kind.production else Node)
        self.nodes = self.alpha, self.bravo = self.rack.machines
        self.side = SIDES[side](self)
        self.switch = self.client = self.reals = self.watcher = self.result = None
        self.stopped, self.excused_until = set(), 0
        self.other_outages, self.risks = [], []
        self.unseen_gains = set()  # of the address, behind a port that did not forward
        self.openings = []  # the name of a node, and when its slow ports began to forward

    def set_up(self, installation):
        for node in self.nodes:
            node.install(self.kind, installation)
            if self.side.has_group and self.kind.sample_cluster:
                node.install_corosync()
            node.wait_for_boot()
        self.switch = Switch(self.rack)
        self.reals = {name: RealServer(self.switch, self.kind, name) for name in PORTS}
        with concurrent.futures.ThreadPoolExecutor() as threads:
            list(threads.map(Node.boot, self.nodes))
        self.side.set_up()
        self.client = (ProductionClient if self.kind.production else Client)(self.switch, self.kind)
        self.rest()
        if self.kind.production:
            for node in self.nodes:
                node.check_set_up()

    def watch_status(self):
        """From now on, each result has a report for the law of the status."""
        self.watcher = Watcher(self.switch, self.kind, self.nodes)

    def running(self):
        return [node for node in self.nodes if node.on]

    def holders(self):
        return [node for node in self.nodes if node.follow_address()[0]]

    def moves(self):
        """When a node has gained the address, as its kernel reports."""
        return sorted(moment for node in self.nodes for moment in node.follow_address()[1]
                      if moment not in self.unseen_gains)

    def await_master(self, node):
        wait(lambda: node in self.holders(), f"{node.name} to get the address")

    def await_service(self):
        wait(self.client.is_served, "the client to be served")

    def rest(self):
        """Wait until the pair has been at rest for some seconds."""
        moves, since = self.moves(), time.monotonic()

        def is_at_rest():
            nonlocal moves, since
            if self.moves() != moves or self.holders() != [self.alpha]:
                moves, since = self.moves(), time.monotonic()
            return (time.monotonic() > since + QUIET and self.client.is_served(QUIET) and
                    self.side.is_ready())
        wait(is_at_rest, "a pair at rest, with alpha as its master", pause=1)

    def master(self):
        return wait(lambda: len(found := self.holders()) == 1 and found[0], "one master")

    def before_move(self, after_advertisement=False):
        """Open the young connections, when no side can save them by a lucky synchronisation."""
        master = self.master()
        if self.kind.is_director:
            self.switch.await_sync(master)
            self.client.pausing = True  # or the daemon's buffer might fill up, and be sent early
        if after_advertisement:
            self.switch.await_advertisement(master)
        self.client.open("young")
        self.client.pausing = False

    def before_fault(self):
        """The time until a backup takes over depends on the master's last advertisement, by a
        whole second. So all sides get their fault just after one."""
        self.before_move(after_advertisement=True)

    @contextlib.contextmanager
    def slow_ports(self, node):
        """A node returns in this block, and its ports forward only some time after the block.

        The time does not count from the carrier, because a guest starts its units so slowly.
        """
        self.side.expect_slow_ports(True)
        earlier = len(node.follow_address()[1])
        with self.switch.port_blocked(node, "outside"), self.switch.port_blocked(node, "inside"):
            yield
            need(node.sh("cat /sys/class/net/eth?/carrier").split() == ["1", "1"],
                 f"a link of {node.name} has no carrier")
            time.sleep(FORWARD_DELAY)
            gains = node.follow_address()[1][earlier:]
        self.openings.append((node.name, time.monotonic()))
        with contextlib.suppress(NoEffect):  # if the node keeps the address, that was a move
            wait(lambda: node not in self.holders(), "the node to give way", GIVE_WAY)
            self.unseen_gains.update(gains)
        self.side.expect_slow_ports(False)

    def stop_real(self, name):
        """No director can save the connections of this real server, so they do not count."""
        self.stopped.add(name)
        self.reals[name].stop()

    def excuse(self):
        """No director could have served the new connections until now, so they do not count."""
        self.excused_until = time.monotonic()

    @contextlib.contextmanager
    def others_unserved(self, noticed=True):
        """Clients of another service are unserved meanwhile. No check may be able to notice it."""
        began = time.monotonic()
        yield
        (self.other_outages if noticed else self.risks).append((began, time.monotonic()))

    def open_connections(self):
        for sort in self.sorts:
            self.client.open(sort)

    def release_connections(self):
        for real in self.reals.values():
            real.speak()
        self.client.release()

    @contextlib.contextmanager
    def watched(self, planned=False):
        """Measure an event, until the pair is at rest again."""
        self.stopped, self.excused_until = set(), 0
        self.other_outages, self.risks = [], []
        self.openings = []
        self.client.visit()
        self.open_connections()
        if planned and self.kind.is_director:
            self.client.keep_renewing()
        time.sleep(AGE)
        began, earlier = time.monotonic(), len(self.moves())
        starts = sum(map(Node.count_agent_starts, self.nodes))
        epoch = time.time() - began  # what turns a monotonic time into the clock's
        yield
        repaired = time.monotonic()
        time.sleep(LATE)
        try:
            self.rest()
        except NoEffect as error:
            raise NoEffect(f"{error}, after {len(self.moves()) - earlier} moves") from error
        self.release_connections()
        lost = self.client.close_all(self.stopped)
        moves = [moment - epoch for moment in self.moves()[earlier:]]
        outages = self.client.find_outages(max(began, self.excused_until), moves)
        self.result = {
            "unserved": round(sum(end - start for start, end in outages), 1),
            "lost": sum(lost.values()), "moves": len(moves), "lost_by_sort": lost,
            "began": time.strftime("%T", time.localtime(epoch + began)),
            "outages": [[round(start - began, 1), round(end - began, 1)] for start, end in outages],
            "moved_at": [round(moment - began, 1) for moment in moves],
            "agent_starts": sum(map(Node.count_agent_starts, self.nodes)) - starts}
        if self.watcher:
            self.result["status"] = self.watcher.report(
                began, repaired, self.client.find_outages(began, moves) + self.other_outages,
                self.risks)
            self.result["status"]["openings"] = [[name, round(moment - began, 1)]
                                                 for name, moment in self.openings]
