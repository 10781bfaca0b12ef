"""How soon a new standby has all idle connections of the master.

A master has 500,000 connections, or as many as SIZE says, and another master has a tenth. Each gets
a new standby again and again. The time runs from the standby's commit until its kernel has bound
every connection to the real server. The last line is the time for each connection of the large
table, over that of the small one.
"""

import contextlib
import functools
import os
import pathlib
import sys
import tempfile
import time
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from bridge_hosts import REAL, add_host, remove_host  # noqa: E402
from daemon import Daemon  # noqa: E402
from netconf import real, server, servers, wait_for  # noqa: E402
from pairs import Ratio, conclude, in_turn, spread, timed  # noqa: E402
from sync_table import count_connections, fill_table, make_entry  # noqa: E402
from usage import memory, processor_time  # noqa: E402
from vrrp import ADDRESS, Node, instance, run  # noqa: E402

SIZE = int(os.environ.get("SIZE", 500_000))
KEEPING = "<keep-connections>eth0</keep-connections>"
LIMIT_SECONDS = 900


@contextlib.contextmanager
def run_director(name: str, bridge: str, number: int) -> Iterator[Node]:
    """An agent with one virtual server, in a new namespace on the bridge."""
    add_host(bridge, name, f"10.9.0.{10 + number}")
    with tempfile.TemporaryDirectory() as folder:
        node = Node(number, Daemon(folder, prefix=["ip", "netns", "exec", name]).start())
        node.name = name
        try:
            with node.daemon.session() as session:
                session.set(servers(server("web", real(REAL, 80), ADDRESS, 80)))
            yield node
        finally:
            node.daemon.stop()
            node.kill_keepalived()
            remove_host(name)


def time_standby(master: Node, size: int) -> float:
    """Return the seconds, and print what the sending has meant for the master's agent."""
    slowest = largest = 0.0
    time.sleep(3)  # The kernel frees the last standby's table.
    with run_director("standby", master.name, 2) as standby, master.daemon.session() as session:
        standby.set(instance(more=KEEPING, interval=300))
        used = processor_time(master.daemon.process.pid)
        began = looked = time.perf_counter()
        while (known := count_connections(standby.name)) < size:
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


def main() -> None:
    measures = {}
    with contextlib.ExitStack() as stack:
        for name, size in (("large", SIZE), ("small", SIZE // 10)):
            run("ip", "link", "add", name, "up", "type", "bridge")
            master = stack.enter_context(run_director(name, name, 1))
            fill_table(name, [make_entry(number, ADDRESS, REAL) for number in range(size)])
            master.set(instance(priority=150, more=KEEPING, interval=300))
            wait_for(master.holds, "the master", pause=0.5)
            measures[size] = functools.partial(time_standby, master, size)
        took = in_turn(measures, warm_up=1)
    for size, times in took.items():
        print(f"{size} connections on Linux {os.uname().release}: {spread(times, 's')}")
    large, small = ([each / size for each in times] for size, times in took.items())
    conclude("the time for each connection, over that with a tenth of them", Ratio(large, small))


if __name__ == "__main__":
    main()
