"""tools/demo ecmp: three directors of one device group serve one address, as docs/ecmp.md walks it.

All is in one guest; tests/system/ecmp.py has the network.
"""

import contextlib
import pathlib
import socket
import sys
import tempfile
import threading
import time
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from ecmp import ADDRESS, Site, carried, count_lost, manual  # noqa: E402
from kit.nodes import Member, wait_until_whole  # noqa: E402
from volume_database import fail, step  # noqa: E402

CONNECTIONS = 400


def type_on(member: Member, *words: str, status: int = 0) -> None:
    print(f"{member.name}$ noria {' '.join(words)}", flush=True)
    done = member.noria(*words, COLUMNS="110")
    print(done.out + done.err, end="", flush=True)
    if done.status != status:
        fail(f"that ended with status {done.status}")


def show_route(site: Site, *directors: Member) -> None:
    site.wait_for_hops(*directors)
    print(f"router$ ip route show {ADDRESS}")
    print(site.router.shell(f"ip route show {ADDRESS}"), end="")


def check(connections: list[socket.socket], lost: int = 0) -> None:
    lost = max(lost, count_lost(connections))
    print(f"client: {lost} of {len(connections)} open connections are lost.", flush=True)
    if lost:
        fail("no connection may be lost")


@contextlib.contextmanager
def under_traffic(connections: list[socket.socket]) -> Iterator[None]:
    """Every connection asks and is answered again and again meanwhile, and once more afterwards."""
    done, losses = threading.Event(), [0]

    def talk() -> None:
        while not done.wait(1):
            losses.append(count_lost(connections))
    talker = threading.Thread(target=talk, daemon=True)
    talker.start()
    try:
        yield
    finally:
        done.set()
        talker.join()
    check(connections, max(losses))


def set_up(site: Site) -> None:
    alpha, *others = site.directors
    step("Three nodes become a device group; each runs bird2 with such a file, and BFD")
    print(manual("router id"), end="", flush=True)
    for member in others:
        member.join(alpha)
    wait_until_whole(*site.directors)
    step("One commit makes all three directors of one address")
    print("".join(f"alpha$ noria {line}\n" for line in site.configuration().splitlines()), end="")
    print(alpha.do("configure", text=site.configuration()), end="")
    show_route(site, *site.directors)
    type_on(alpha, "servers")


def play(site: Site) -> None:
    alpha, bravo, charlie = site.directors
    set_up(site)
    step(f"A client opens {CONNECTIONS} connections, and the router spreads them")
    connections = site.connect(CONNECTIONS)
    print(", ".join(f"{one.name} carries {carried(one, connections)}" for one in site.directors))
    check(connections)
    step("bravo is drained under traffic: it withdraws its route, and waits for silence")
    with under_traffic(connections):
        type_on(alpha, "group", "hand-over", "bravo", "--reason", "upgrade")
        show_route(site, alpha, charlie)
    step("charlie is killed under traffic: its link, its agent and its bird are gone")
    with under_traffic(connections):
        charlie.node.ip("link set eth0 down")
        began = time.monotonic()
        site.kill_daemons(charlie.name)
        charlie.kill()
        show_route(site, alpha)
        print(f"The router has noticed that by BFD, after {time.monotonic() - began:.1f} s.")
    print(f"alpha carries {carried(alpha, connections)}")
    step("bravo returns")
    alpha.wait_for_present(bravo)
    with under_traffic(connections):
        type_on(alpha, "group", "take-back", "bravo")
        show_route(site, alpha, bravo)
    step("Every step did what it says")


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, Site(pathlib.Path(folder), 3, bfd=True) as site:
        play(site)


if __name__ == "__main__":
    main()
