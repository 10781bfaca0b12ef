"""Two guests as a cluster of corosync: what each needs first, and the configuration."""

import contextlib
import os
import pathlib
import resource as limits
import shutil

from cluster import CLUSTER


def prepare_cluster(pacemaker=True):
    """What packages install for corosync and dlm, a boot makes, and udev."""
    limits.setrlimit(limits.RLIMIT_MEMLOCK, (limits.RLIM_INFINITY, limits.RLIM_INFINITY))
    for folder in ("/etc/corosync", "/var/lib/corosync", "/run/corosync", "/var/log/corosync",
                   "/run/crm", "/run/lock", "/run/resource-agents"):
        pathlib.Path(folder).mkdir(parents=True, exist_ok=True)
    if pacemaker:
        shutil.chown("/run/crm", "hacluster", "haclient")
    pathlib.Path("/etc/corosync/corosync.conf").unlink(missing_ok=True)
    with contextlib.suppress(FileExistsError):
        os.symlink(".", "/dev/misc")


def two_nodes(quorum=""):
    """The configuration of a cluster of both guests, shop."""
    nodes = "".join(f"<node><name>node-{number}</name><id>{number}</id><link><number>0</number>"
                    f"<address>10.99.0.{number}</address></link></node>" for number in (1, 2))
    return (f'<cluster xmlns="{CLUSTER}"><name>shop</name><totem><token>3000</token></totem>'
            f"<quorum><two-node>true</two-node>{quorum}</quorum>{nodes}</cluster>")
