"""How soon a new standby has all idle connections of the master.

A master has 300,000 idle connections, or as many as SIZE says, and another master has a tenth. Each
gets a new standby again and again, while 1,000 short flows a second come and go. The time runs from
the standby's commit until its kernel has bound every idle connection to the real server. The last
line is the time for each connection of the large table, over that of the small one.
"""

import contextlib
import functools
import os
import pathlib
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon  # noqa: E402
from flows import IDLE_PORT, SHORT_PORT, Flows, count_flows  # noqa: E402
from kit.vrrp_nodes import REAL, add_host, remove_host  # noqa: E402
from netconf import real, server, servers, wait_for  # noqa: E402
from pairs import Ratio, conclude, in_turn, spread, timed  # noqa: E402
from scale import meets, scaled  # noqa: E402
from usage import memory, processor_time  # noqa: E402
from vrrp import ADDRESS, Node, instance, run  # noqa: E402

SIZE = int(os.environ.get("SIZE", scaled(300_000, 1000)))
KEEPING = "<keep-connections>eth0</keep-connections>"
DIRECT = "<forwarding-method>dr</forwarding-method>"
LIMIT_SECONDS = 30 * max(1, SIZE / 300_000)
INTERVAL = scaled(300, 100)  # of VRRP, in centiseconds
RATE = scaled(1000, 100)
STEADY_SECONDS = scaled(12, 1)  # The first short flows expire after ten.


@contextlib.contextmanager
def run_director(name: str, bridge: str, number: int) -> Iterator[Node]:
    """An agent with two virtual servers, in a new namespace on the bridge."""
    add_host(bridge, name, f"10.9.0.{10 + number}")
    with tempfile.TemporaryDirectory() as folder:
        node = Node(number, Daemon(folder, prefix=["ip", "netns", "exec", name]).start())
        node.name = name
        try:
            with node.daemon.session() as session:
                session.set(servers("".join(
                    server(service, DIRECT + real(REAL, port), ADDRESS, port)
                    for service, port in (("web", IDLE_PORT), ("short", SHORT_PORT)))))
            yield node
        finally:
            node.daemon.stop()
            node.kill_keepalived()
            remove_host(name)


def time_standby(master: Node, size: int) -> float:
    """Return the seconds, and print what the sending has meant for the master's agent."""
    slowest = largest = 0.0
    with run_director("standby", master.name, 2) as standby, master.daemon.session() as session:
        standby.set(instance(more=KEEPING, interval=INTERVAL))
        used = processor_time(master.daemon.process.pid)
        began = looked = time.perf_counter()
        while (known := count_flows(standby.name, IDLE_PORT)) < size:
            assert time.perf_counter() < began + LIMIT_SECONDS, f"{known} of {size} have come"
            time.sleep(0.05)
            if time.perf_counter() > looked:
                looked = time.perf_counter() + 1
                edit = server("web", f"<description>{known} have come</description>", ADDRESS, 80)
                slowest = max(slowest, timed(session.set, servers(edit)))
                largest = max(largest, memory(master.daemon.process.pid)[0][1])
        took = time.perf_counter() - began
        used = processor_time(master.daemon.process.pid) - used
    print(f"{known} of {size} in {took:.2f} s; the master's agent used {used:.2f} s of processor "
          f"time and {largest:.0f} MB, and a commit took up to {slowest * 1000:.0f} ms", flush=True)
    return took


def measure_share(master: Node) -> float:
    """Return the agent's percentage of a processor."""
    used = processor_time(master.daemon.process.pid)
    time.sleep(STEADY_SECONDS)
    return 100 * (processor_time(master.daemon.process.pid) - used) / STEADY_SECONDS


def play_round(master: Node, flows: Flows) -> tuple[float, float]:
    """Return the standby's seconds, and the master's steady percentage of a processor."""
    with flows.come_and_go(RATE):
        share = measure_share(master)
        short = count_flows(master.name, SHORT_PORT)
        assert short and meets(8 * RATE < short < 12 * RATE), f"the master has {short} short flows"
        return time_standby(master, flows.idle), share


def main() -> None:
    measures = {}
    with contextlib.ExitStack() as stack:
        for name, size in (("large", SIZE), ("small", SIZE // 10)):
            run("ip", "link", "add", name, "up", "type", "bridge")
            master = stack.enter_context(run_director(name, name, 1))
            master.set(instance(priority=150, more=KEEPING, interval=INTERVAL))
            wait_for(master.holds, "the master", pause=0.5)
            add_host(name, f"c{name}", "10.9.0.31")
            flows = stack.enter_context(contextlib.closing(Flows(f"c{name}", name)))
            flows.add_idle(1)
            print(f"with one connection, the agent uses {measure_share(master):.1f}% of a "
                  f"processor and {memory(master.daemon.process.pid)[0][1]:.0f} MB", flush=True)
            flows.add_idle(size - 1)
            measures[size] = functools.partial(play_round, master, flows)
        rounds = in_turn(measures)
    for size, results in rounds.items():
        times, shares = zip(*results)
        print(f"{size} connections on Linux {os.uname().release}: {spread(times, 's')}; the "
              f"agent steadily uses {statistics.median(shares):.1f}% of a processor")
    large, small = ([took / size for took, _ in results] for size, results in rounds.items())
    conclude("the time for each connection, over that with a tenth of them", Ratio(large, small),
             most=1.5)


if __name__ == "__main__":
    main()
