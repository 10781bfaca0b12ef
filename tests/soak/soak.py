"""Many kinds of clients at once against one agent, for as long as is asked.

Rounds follow each other; in each, clients (clients.py) are at work while things go wrong on the
node (troubles.py). After a round memory and descriptors are printed. After some rounds the agent is
killed under load and started again: then all commits that it acknowledged must be there. Run by
tools/soak.
"""

import argparse
import contextlib
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from crowd import Crowd  # noqa: E402
from footprint import COMPANIONS, footprints  # noqa: E402
from netconf import wait_for  # noqa: E402
from place import REST, Place  # noqa: E402
from processes import children, status_of  # noqa: E402
from troubles import TROUBLES  # noqa: E402

FEWEST_ROUNDS, LONGEST_ROUND = 3, 30
BUSY_PROCESSES = 4


def say(text):
    print(text, flush=True)


def play_round(place, seconds):
    """Clients and troubles; then all is calm again."""
    end = time.monotonic() + seconds
    with Crowd(place) as crowd:
        for trouble in TROUBLES:
            trouble(place, crowd)
        crowd.wait_for_turns()
        place.over.wait(end - time.monotonic())
    place.calm()
    place.check_ledger()
    say(f"  turns: {', '.join(f'{name} {count}' for name, count in crowd.turns.items())}")


def kill_under_load(place):
    """As a crash would; what was acknowledged is there after the start."""
    companions = [pid for name in COMPANIONS for pid in children(place.daemon.process.pid, name)]
    with Crowd(place) as crowd:
        crowd.wait_for_turns()
        place.daemon.kill()
    wait_for(lambda: not any(status_of(pid) for pid in companions), "the agent's companions to end")
    place.daemon.start()
    place.check_ledger()
    say("killed and started again: all acknowledged commits are there")


def live(place, rounds, seconds, until=0):
    """The rounds between two starts of the agent: so many, and more until a time."""
    second, number = None, 0
    while (number := number + 1) <= rounds or time.monotonic() < until:
        say(f"round {number}")
        play_round(place, seconds)
        found = footprints(place.daemon)
        for name, footprint in found.items():
            say(f"  {name:12} {footprint}")
            if second:
                footprint.check(second[name], name)
        second = second or (found if number == 2 else None)
    kill_under_load(place)


@contextlib.contextmanager
def busy(wanted):
    """Other programs want all processors."""
    count = BUSY_PROCESSES * (os.cpu_count() or 1) if wanted else 0
    programs = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(count)]
    try:
        yield
    finally:
        for program in programs:
            program.kill()
            program.wait()


def main():
    parser = argparse.ArgumentParser(prog="tools/soak")
    parser.add_argument("minutes", type=float, help="how long; at least three rounds are played")
    parser.add_argument("--busy", action="store_true", help="beside programs that compute")
    parser.add_argument("--rest", type=float, default=REST, metavar="SECONDS",
                        help="the pause between two turns of a client")
    parser.add_argument("--one-start", action="store_true", help="kill the agent only at the end")
    options = parser.parse_args()
    if not 0 < options.rest <= LONGEST_ROUND:
        parser.error(f"--rest is a number of seconds above 0, and at most {LONGEST_ROUND}")
    if not 0 < options.minutes < 100000:
        parser.error("MINUTES is a number above 0, such as 10 or 0.5")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by a signal"))  # and the agent with it
    end = time.monotonic() + options.minutes * 60
    seconds = min(options.minutes * 60 / (FEWEST_ROUNDS + 2), LONGEST_ROUND)
    rounds = FEWEST_ROUNDS
    with tempfile.TemporaryDirectory() as folder, busy(options.busy):
        with Place(folder, options.rest).running() as place:
            live(place, rounds, seconds, end if options.one_start else 0)
            while time.monotonic() + FEWEST_ROUNDS * seconds < end:
                rounds = min(2 * rounds, int((end - time.monotonic()) / seconds))
                live(place, rounds, seconds)
    say("passed")


if __name__ == "__main__":
    main()
