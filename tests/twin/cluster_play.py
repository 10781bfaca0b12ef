"""Builds one cluster, and plays events on it: cluster_play.py FOLDER INSTALLATION SIDE EVENT...

cluster_main.py starts this in namespaces of its own.
"""

import sys
from pathlib import Path

from cluster_events import EVENTS
from cluster_pair import Cluster
from playing import play_events


def main(folder, installation, side, *names):
    cluster = Cluster(Path(folder), side)

    def set_up():
        cluster.set_up(Path(installation))
        if side == "noria":
            cluster.watch_status(cluster.nodes)

    def play(name):
        primary = cluster.primary()
        with cluster.watched():
            EVENTS[name](cluster, primary, cluster.other(primary))
    play_events(cluster, set_up, play, names)


if __name__ == "__main__":
    main(*sys.argv[1:])
