"""Builds one pair, and plays events on it: play.py FOLDER INSTALLATION KIND SIDE EVENT...

main.py starts this in namespaces of its own. It prints a line of JSON for each event, and ends
after the first one that did not take effect.
"""

import contextlib
import json
import sys
import time
import traceback
from pathlib import Path

from events import EVENTS
from kinds import KINDS
from machines import Unreachable
from pair import Pair
from waiting import NoEffect

SORTS = ("busy", "idle", "waiting")
LOOK = "set +e; ip -brief address; ipvsadm -Ln; noria; noria group"


def describe(pair):
    """Leave in the log what helps to understand a failure."""
    traceback.print_exc()
    for node in pair.running():
        with contextlib.suppress(Unreachable):
            print(f"{node.name}:", node.run(*node.beside_systemd(LOOK)).text, file=sys.stderr)


def main(folder, installation, kind, side, *names):
    pair, is_set_up = Pair(Path(folder), KINDS[kind], side, SORTS), False
    try:
        pair.set_up(Path(installation))
        if pair.side.has_group:
            pair.watch_status()
        is_set_up = True
        for name in names:
            began = time.monotonic()
            EVENTS[name].play(pair)
            print(json.dumps({**pair.result, "took": round(time.monotonic() - began)}), flush=True)
            if name != names[-1] and not pair.side.is_ready():
                pair.rest()
    except (NoEffect, Unreachable) as error:
        for reason in [str(error)] if is_set_up else [f"set-up: {error}"] * len(names):
            print(json.dumps({"error": reason}), flush=True)
        describe(pair)
    finally:
        pair.rack.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
