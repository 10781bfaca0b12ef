"""Builds one cluster, and plays events on it: cluster_play.py FOLDER INSTALLATION SIDE EVENT...

cluster_main.py starts this in namespaces of its own. It prints a line of JSON for each event, and
ends after the first one that did not take effect.
"""

import contextlib
import json
import sys
import time
import traceback
from pathlib import Path

from cluster_events import EVENTS
from cluster_pair import Cluster
from machines import Unreachable
from waiting import NoEffect

LOOK = "set +e; cat /proc/drbd; crm_mon -1 -rfL; noria; noria group"


def describe(cluster):
    """Leave in the log what helps to understand a failure."""
    traceback.print_exc()
    for node in cluster.running():
        with contextlib.suppress(Unreachable):
            print(f"{node.name}:", node.run(*node.beside_systemd(LOOK)).text, file=sys.stderr)


def main(folder, installation, side, *names):
    cluster, is_set_up = Cluster(Path(folder), side), False
    try:
        cluster.set_up(Path(installation))
        is_set_up = True
        for name in names:
            began, primary = time.monotonic(), cluster.primary()
            with cluster.watched():
                EVENTS[name](cluster, primary, cluster.other(primary))
            took = round(time.monotonic() - began)
            print(json.dumps({**cluster.result, "took": took}), flush=True)
    except (NoEffect, Unreachable) as error:
        for reason in [str(error)] if is_set_up else [f"set-up: {error}"] * len(names):
            print(json.dumps({"error": reason}), flush=True)
        describe(cluster)
    finally:
        cluster.rack.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
