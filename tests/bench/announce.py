"""tools/bench ecmp: connections that a move loses, and how soon a lost quorum reaches the router.

All is in one guest; tests/system/ecmp.py has the network. The only real server of a virtual server
fails its check. The time begins when the agent's state says that the quorum was lost; that is cut
to milliseconds, so the time is up to one too long. It ends when the router's kernel tells that the
route is gone. It is held against 'ip route del' in the same table of the same director, which is
written to an 'ip -batch' that runs already: no program's start is counted.

The guest has one processor, and a real router and director have several. So the routing daemons and
the observer get real-time priority in both cases, and need not wait while the agent writes its log.
"""

import contextlib
import datetime
import os
import pathlib
import select
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from ecmp import ROUTER, Site, carried, set_reachable, talking  # noqa: E402
from kit.hosts import socket_in  # noqa: E402
from kit.nodes import Member  # noqa: E402
from netconf import servers  # noqa: E402
from pairs import Ratio, conclude, in_turn, spread  # noqa: E402
from scale import meets, scaled  # noqa: E402

CONNECTIONS, ROUNDS = scaled((400, 15), (100, 1))
MOST_SECONDS, MOST_RATIO = 0.020, 3
CHECKED, BY_HAND = "203.0.113.90", "203.0.113.91"
DEAD = "192.0.2.104"
RTM_DELROUTE, RTMGRP_IPV4_ROUTE = 25, 0x40

QUORUM = servers("<virtual-server><name>probe</name></virtual-server>")
PROBE = f"""set virtual-server probe address {CHECKED}:80 forwarding-method dr announce
set virtual-server probe bind-address interface lo
set virtual-server probe real-server {ROUTER}:80
set virtual-server probe health delay-loop 0.2 timeout 30 retry 0
set virtual-server probe health check greeting tcp step 1 expect ^ok
commit
"""


def count_losses(site: Site) -> int:
    """charlie comes to two directors, and returns twice; then bravo is drained, and resumed.

    The checks have their default timers. One real server is dead, and the client asks all the time.
    """
    alpha, bravo, charlie = site.directors
    configuration = site.configuration("delay-loop 10").replace(
        "commit", f"set virtual-server web real-server {DEAD}:80\ncommit")
    for director in (alpha, bravo):
        director.do("configure", text=configuration)

    def count(what: str, step: Callable[[], object], before: list[Member],
              after: list[Member]) -> int:
        site.wait_for_hops(*before)
        connections = site.connect(CONNECTIONS)
        known = sum(carried(one, connections) for one in after)
        with talking(connections) as losses:
            step()
            site.wait_for_hops(*after)
        moved = sum(carried(one, connections) for one in after) - known
        print(f"a director {what}: {max(losses)} of {CONNECTIONS} connections lost; {moved} moved",
              flush=True)
        assert moved > CONNECTIONS / 10, "the router has moved no connections"
        for one in connections:
            one.close()
        return int(max(losses))

    two, three = [alpha, bravo], [alpha, bravo, charlie]
    lost = count("is added", lambda: charlie.do("configure", text=configuration), two, three)
    set_reachable(charlie, False)
    lost += count("gets its real servers back", lambda: set_reachable(charlie, True), two, three)
    charlie.stop()
    charlie.node.shell("ip route flush table 110; ipvsadm -C")
    lost += count("returns from a boot", charlie.start, two, three)
    two = [alpha, charlie]
    lost += count("is drained", lambda: bravo.do("drain", "--director"), three, two)
    return lost + count("is resumed", lambda: bravo.do("resume", "--director"), two, three)


class Withdrawals:
    """Two ways to end a route of a director. Each returns the seconds until the router follows."""

    def __init__(self, site: Site, director: Member) -> None:
        self.site, self.director = site, director
        self.failing, self.failed_at = False, 0.0
        self.from_check: list[float] = []  # seconds from the failure of the check
        self.news = socket_in(site.router, socket.AF_NETLINK, socket.SOCK_RAW)
        self.news.bind((0, RTMGRP_IPV4_ROUTE))
        self.server = socket_in(site.router)
        self.server.bind((ROUTER, 80))
        self.server.listen()
        threading.Thread(target=self.answer_checks, daemon=True).start()
        self.ip = site.enter_context(subprocess.Popen(
            [*director.node.prefix, "ip", "-batch", "-"], stdin=subprocess.PIPE, bufsize=0))
        director.do("configure", text=PROBE)
        for pid in (0, site.daemons["router"][0].pid, site.daemons[director.name][0].pid):
            os.sched_setscheduler(pid, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(1))

    def answer_checks(self) -> None:
        while True:
            with self.server.accept()[0] as check, contextlib.suppress(OSError):
                if not self.failing:
                    check.send(b"ok\n")
                elif not self.failed_at:
                    time.sleep(0.05)  # the check waits for its greeting by then
                    self.failed_at = time.time()

    def type(self, line: str) -> None:
        assert self.ip.stdin
        self.ip.stdin.write(f"{line}\n".encode())

    def wait_for_route(self, address: str) -> None:
        self.site.wait_for_hops(self.director, address=address)
        time.sleep(0.3)  # the routing daemons come to rest
        while select.select([self.news], [], [], 0)[0]:
            self.news.recv(65536)

    def wait_for_end(self, address: str) -> float:
        self.news.settimeout(30)
        while True:
            message, now = self.news.recv(65536), time.time()
            if message[4] == RTM_DELROUTE and socket.inet_aton(address) in message:
                assert not self.site.hops(address), "the router has kept the route"
                return now

    def lose_quorum(self) -> float:
        self.wait_for_route(CHECKED)
        self.failed_at, self.failing = 0.0, True
        ended = self.wait_for_end(CHECKED)
        assert self.failed_at, "the route has gone without a failed check"
        status = self.director.read(QUORUM).find("*/virtual-server/health/status")
        assert status.findtext("quorum-state") == "lost"
        lost_at = datetime.datetime.fromisoformat(status.findtext("since")).timestamp()
        self.failing = False
        self.from_check.append(ended - self.failed_at)
        return ended - max(lost_at, self.failed_at)

    def delete_by_hand(self) -> float:
        self.type(f"route add blackhole {BY_HAND} table 110")
        self.wait_for_route(BY_HAND)
        began = time.time()
        self.type(f"route del blackhole {BY_HAND} table 110")
        return self.wait_for_end(BY_HAND) - began


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, Site(pathlib.Path(folder), 3) as site:
        lost = count_losses(site)
        alpha = site.directors[0]
        ways = Withdrawals(site, alpha)
        took = in_turn({"quorum": ways.lose_quorum, "hand": ways.delete_by_hand}, ROUNDS, warm_up=1)
        assert alpha.log().count("of director main: the quorum is lost") > ROUNDS
    print(f"from the loss of a quorum to the route's end in the router: {spread(took['quorum'])}; "
          f"{MOST_SECONDS * 1000:.0f} ms at most")
    print(f"the same from the failure of the check: {spread(ways.from_check[1:])}")
    print(f"the same from 'ip route del': {spread(took['hand'])}")
    conclude("a lost quorum over 'ip route del'", Ratio(took["quorum"], took["hand"]), MOST_RATIO)
    if lost or not meets(statistics.median(took["quorum"]) <= MOST_SECONDS):
        sys.exit("connections were lost" if lost else "the withdrawal takes too long")


if __name__ == "__main__":
    main()
