"""What the rules in nftables cost: a changed limit beside many others, and source NAT for packets.

It needs IPVS and nftables, so it runs in qemu. Without KVM all is 10 to 20 times slower there, and
only the ratios say something. The last line is 'ratio R': edit-config and commit of one limit
beside 10,000 virtual servers with limits, over the same beside 100.
"""

import ctypes
import itertools
import pathlib
import socket
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator

from pairs import Ratio, conclude, in_turn, show, spread, timed

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon  # noqa: E402
from director import director, directors  # noqa: E402
from kit.hosts import entered  # noqa: E402
from netconf import Session, server, servers  # noqa: E402
from nftables import UDP, V4, Network, nft, open_socket, settings, virtual  # noqa: E402
from scale import scaled  # noqa: E402

SMALL, LARGE = scaled((100, 10000), (20, 40))
RATES = range(100, 120)  # that the virtual servers share
ROUNDS, BURSTS, BURST = scaled((60, 5, 1024), (1, 1, 64))
QUIET = directors(director("main",
                           content="<reconciliation><interval>0</interval></reconciliation>"))


def start(folder: str, namespace: str | None = None) -> Daemon:
    """An agent, in a new network namespace if one is named."""
    if namespace:
        subprocess.run(["ip", "netns", "add", namespace], check=True)
    with entered(namespace):
        daemon: Daemon = Daemon(tempfile.mkdtemp(dir=folder), configuration=QUIET).start()
    return daemon


def fill(daemon: Daemon, count: int) -> Session:
    session: Session = daemon.session(timeout=300)
    session.edit(servers("".join(
        server(f"v{n}", settings(rate=RATES[n % len(RATES)]), f"10.0.{n // 250}.{n % 250 + 1}", 80)
        for n in range(count))), target="running")
    return session


def changer(session: Session, rates: Iterator[int]) -> Callable[[], float]:
    return lambda: timed(session.set, servers(server("v7", settings(rate=next(rates)))))


def check_limits(namespace: str, count: int, last: int) -> None:
    """The kernel has a limit for each virtual server, and the last change."""
    listed = nft("list map inet noria rate_values", namespace)
    assert listed.count(" : ") == count + 1, f"{namespace} has not {count} limits"
    assert f": {last:x}:{last:x}" in listed, f"{namespace} lacks the rate {last}"


def limits(folder: str) -> Ratio:
    """The worse of two cases: a value that others have, and one that needs a new chain."""
    daemons = {count: start(folder, f"with{count}") for count in (SMALL, LARGE)}
    sessions = {count: fill(daemon, count) for count, daemon in daemons.items()}
    ratios = []
    for what, rates in (("a value that others have", RATES), ("a new value", range(1000, 2000))):
        took = in_turn({count: changer(session, itertools.cycle(rates))
                        for count, session in sessions.items()}, ROUNDS, warm_up=5)
        for count, times in took.items():
            print(f"one limit to {what}, beside {count}: {spread(times)}")
        ratios.append(show(f"{what}, {LARGE} over {SMALL}", Ratio(took[LARGE], took[SMALL])))
    for count, daemon in daemons.items():
        check_limits(f"with{count}", count, 1000 + ROUNDS + 4)
        assert "drift" not in daemon.log(), daemon.log()
        daemon.kill()
    return max(ratios, key=lambda ratio: ratio.median)


def received() -> int:
    """Packets that have reached the real server."""
    with entered("server"), open("/proc/thread-self/net/dev", encoding="ascii") as devices:
        return int(devices.read().split("eth0:")[1].split()[1])


def flood(client: socket.socket) -> None:
    """Empty datagrams by sendmmsg(2), so that the kernel has nearly all the work."""
    libc, messages = ctypes.CDLL(None), ctypes.create_string_buffer(64 * BURST)
    for _ in range(BURSTS):
        assert libc.sendmmsg(client.fileno(), messages, BURST, 0) == BURST


def packets(folder: str) -> None:
    network, daemon = Network(), start(folder)

    def rate(nat: bool) -> float:
        with daemon.session() as session:
            session.set(servers(virtual("dns", protocol=UDP, nat=nat)))
        listener = network.listener(V4.real, UDP)
        with open_socket("client", V4.client, UDP) as client:
            client.connect((V4.virtual, 80))
            client.send(b"")
            network.settle()
            peer = listener.recvfrom(1)[1]
            assert peer[0] == (V4.director if nat else V4.client), f"the server sees {peer}"
            listener.sendto(b"", peer)
            client.setblocking(True)
            client.recv(1)
            before = received()
            seconds = timed(flood, client)
        arrived = received() - before
        assert arrived > 0.9 * BURSTS * BURST, f"only {arrived} packets have arrived"
        network.listeners.pop((V4.real, UDP, 80)).close()
        return arrived / seconds

    rates = in_turn({"nat alone": lambda: rate(False), "source NAT": lambda: rate(True)}, 7, 1)
    for what, each in rates.items():
        print(f"{what}: {statistics.median(each):.0f} packets a second ({min(each):.0f} to "
              f"{max(each):.0f}), with client and server on the same processor")
    show("packets a second with source NAT, over nat alone",
         Ratio(rates["source NAT"], rates["nat alone"]))
    daemon.kill()


def main() -> None:
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        packets(folder)
        conclude(f"one limit beside {LARGE} over {SMALL}, the worse case", limits(folder), most=1.2)


if __name__ == "__main__":
    main()
