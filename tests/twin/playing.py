"""How the program of any rig plays its events, and reports to rigs.py."""

import contextlib
import json
import sys
import time
import traceback

from machines import Unreachable
from waiting import NoEffect

LOOK = ("set +e; ip -brief address; ipvsadm -Ln; cat /proc/drbd; crm_mon -1 -rfL; noria; "
        "noria group; systemctl --failed; systemctl list-jobs")


def describe(rig):
    """Leave in the log what helps to understand a failure."""
    traceback.print_exc()
    for node in rig.running():
        with contextlib.suppress(Unreachable):
            print(f"{node.name}:", node.run(*node.beside_systemd(LOOK)).text, file=sys.stderr)


def play_events(rig, set_up, play, names):
    """Print a line of JSON for each event, and end after the first that did not take effect."""
    is_set_up = False
    try:
        set_up()
        is_set_up = True
        for name in names:
            began = time.monotonic()
            play(name)
            print(json.dumps({**rig.result, "took": round(time.monotonic() - began)}), flush=True)
    except (NoEffect, Unreachable) as error:
        for reason in [str(error)] if is_set_up else [f"set-up: {error}"] * len(names):
            print(json.dumps({"error": reason}), flush=True)
        describe(rig)
    finally:
        rig.rack.close()
