"""How soon a client is answered beside 1,000 half-open connections of SSH and 100 slow clients.

A small get is asked again and again, over the local socket and over SSH, first alone and then
beside clients that connect to the port of SSH and say nothing, and others that ask for much and do
not read: first with the default limits, then with limits that close none of them. The time that
counts is the one that 99 of 100 answers keep. The last line is the larger ratio of both ways to the
agent: beside the others, all of them open, over alone; the two take turns.
"""

import contextlib
import pathlib
import socket
import sys
import tempfile
import time

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS / "system"), str(TESTS / "soak")]

from netconf import AGENT, Session  # noqa: E402
from pairs import Ratio, conclude, in_turn, show, spread  # noqa: E402
from place import Place  # noqa: E402
from scale import scaled  # noqa: E402

HALF_OPEN, SLOW, ROUNDS = scaled((1000, 100, 300), (40, 3, 10))
SMALL = f'<get><filter type="subtree"><agent xmlns="{AGENT}"><version/></agent></filter></get>'
MUCH = "<get-config><source><running/></source></get-config>"
REST = 0.002


def kept_by_most(session: Session) -> float:
    """The seconds that 99 of 100 answers take at most."""
    took = []
    for _ in range(ROUNDS):
        begin = time.perf_counter()
        session.rpc(SMALL)
        took.append(time.perf_counter() - begin)
        time.sleep(REST)  # the pace of the one who asks
    return sorted(took)[ROUNDS * 99 // 100]


def connect(port: int) -> socket.socket:
    """A client that says nothing, from an address of its own."""
    return socket.create_connection(("127.0.0.1", port), 60, ("127.0.0.2", 0))


def measure(local: Session, ssh: Session) -> dict[str, float]:
    """By the way to the agent."""
    return {"local socket": kept_by_most(local), "SSH": kept_by_most(ssh)}


def limits(most: int) -> str:
    """Settings by which so many may be half open for some minutes."""
    return (f'<netconf-server xmlns="{AGENT}"><max-connections>{2 * most}</max-connections>'
            f"<max-logins>{most}</max-logins><login-timeout>600</login-timeout></netconf-server>")


def alone(local: Session, ssh: Session) -> dict[str, float]:
    time.sleep(1)  # until the agent has ended the sessions of the others
    return measure(local, ssh)


def beside_others(place: Place, local: Session, ssh: Session) -> dict[str, float]:
    """Measure while they are there, also how long a new client takes to log in."""
    with contextlib.ExitStack() as opened:
        for _ in range(SLOW):
            client = opened.enter_context(place.local())
            for _ in range(10):
                client.request(MUCH)
        for _ in range(HALF_OPEN):
            opened.enter_context(connect(place.daemon.ssh_port))
        found = measure(local, ssh)
        begin = time.perf_counter()
        with place.ssh() as late:
            late.rpc(SMALL)
        return {**found, "a login and its first answer": time.perf_counter() - begin}


def by_way(title: str, rounds: list[dict[str, float]]) -> dict[str, list[float]]:
    """Print and return the times of some rounds."""
    found = {way: [one[way] for one in rounds] for way in rounds[0]}
    print(title, *(f"  {way}: {spread(times)}" for way, times in found.items()), sep="\n")
    return found


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, Place(folder).running() as place, \
            place.local() as local, place.ssh() as ssh:
        by_way(f"99 of 100 answers beside {SLOW} slow clients and {HALF_OPEN} that do not log in, "
               "of which max-logins keeps 32", [beside_others(place, local, ssh)])
        local.edit(limits(HALF_OPEN + 100), "running")
        took = in_turn({"alone": lambda: alone(local, ssh),
                        "beside": lambda: beside_others(place, local, ssh)})
    beside = by_way("the same, with max-logins so high that all of them stay", took["beside"])
    ratios = [show(f"by {way}, over alone", Ratio(beside[way], times))
              for way, times in by_way("alone", took["alone"]).items()]
    conclude("the larger one", max(ratios, key=lambda ratio: ratio.median))


if __name__ == "__main__":
    main()
