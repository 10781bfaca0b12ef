"""Builds one pair, and plays events on it: play.py FOLDER INSTALLATION KIND SIDE EVENT...

main.py starts this in namespaces of its own.
"""

import sys
from pathlib import Path

from events import EVENTS
from kinds import KINDS
from pair import Pair
from playing import play_events

SORTS = ("busy", "idle", "waiting")


def main(folder, installation, kind, side, *names):
    pair = Pair(Path(folder), KINDS[kind], side, SORTS)

    def set_up():
        pair.set_up(Path(installation))
        if pair.side.has_group:
            pair.watch_status()

    def play(name):
        if not pair.side.is_ready():
            pair.rest()
        EVENTS[name].play(pair)
    play_events(pair, set_up, play, names)


if __name__ == "__main__":
    main(*sys.argv[1:])
