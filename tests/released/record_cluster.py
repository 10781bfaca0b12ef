"""Record the files that a release stores for a cluster. It needs root, corosync and pacemaker.

    NORIA_BUILD=build/release PYTHONPATH=tests/system unshare -n -m sh -c \\
        'ip link set lo up && /usr/bin/python3 tests/released/record_cluster.py FOLDER'
"""

import pathlib
import shutil
import sys
import tempfile

from cluster import CLUSTER, Cluster, dummy, look, order
from daemon import Daemon
from netconf import wait_for

LATE = "<until>2100-01-01T00:00:00Z</until>"
NODE = "<node>node-1</node>"


def work(daemon: Daemon) -> None:
    """Orders of each kind, a stop whose time is soon over, and a trial that adds a resource."""
    wait_for(lambda: look(daemon, "resource", "theirs", "state") == "started", "the state")
    for verb, more in (("standby", LATE), ("maintenance", "<reason>new disk</reason>")):
        order(daemon, verb, "node-1", content=f"{more}<wait>0</wait>")
    for verb, more in (("move", NODE), ("ban", NODE + LATE), ("stop", "<duration>20</duration>")):
        order(daemon, verb, resource="theirs", content=f"{more}<wait>0</wait>")
    with daemon.session() as session:
        session.edit(f'<cluster xmlns="{CLUSTER}"><resource><name>tried</name><provider>pacemaker'
                     "</provider><type>Dummy</type></resource></cluster>")
        session.rpc("<commit><confirmed/><persist>trial</persist></commit>")


def main() -> None:
    target = pathlib.Path(sys.argv[1])
    with tempfile.TemporaryDirectory() as folder, Cluster(folder, 1, dummy("theirs")) as cluster:
        daemon = Daemon(folder, prefix=cluster.nodes[0].prefix)
        daemon.start()
        work(daemon)
        daemon.stop()
        target.mkdir()
        for path in daemon.state.glob("cluster-*"):
            shutil.copy(path, target)


if __name__ == "__main__":
    main()
