"""Two guests whose cluster manager mounts a file system on both; one is lost, fenced, and returns.

test_shared_storage_guests.py boots them with a disk (rig.py).
"""

import contextlib
import pathlib
import shutil
import time

from cluster import CLUSTER, look
from cluster_service_guests import Pacemaker
from daemon import BUILD
from netconf import wait_for
from pair_cluster import prepare_cluster, two_nodes
from rig import DISK, keep_folder, play_pair
from shared_storage import StorageNode, file_system, group, logical, storage
from volume import run

LONG = 200  # seconds: a guest is slow, and may share two processors with other work
CONFIGURATION = "/etc/corosync"
COMMON = "/srv/common"
RETURNED = "/run/returned"  # this file is there if the guest has been fenced

# A power switch: it waits until the node is off, and turns it on.
FENCE_AGENT = """#!/bin/sh
while read -r line; do
  case $line in action=*) action=${line#*=} ;; port=* | nodename=*) node=${line#*=} ;; esac
done
case ${action:-$2} in
metadata)
  echo '<?xml version="1.0"?><resource-agent name="fence_lab" shortdesc="Switch of the lab">
<longdesc>Turns guests on.</longdesc><parameters><parameter name="port"><content type="string"/>
<shortdesc lang="en">Node</shortdesc></parameter></parameters><actions><action name="reboot"/>
<action name="off"/><action name="monitor"/><action name="metadata"/></actions></resource-agent>' ;;
off | reboot)
  while ping -c 1 -W 1 "$node" >/dev/null 2>&1; do sleep 0.2; done
  : >"$DISK_FOLDER/on.${node#node-}" ;;
esac
"""


def switch():
    return (f'<cluster xmlns="{CLUSTER}"><resource><name>power</name><class>stonith</class>'
            "<type>fence_lab</type></resource><option><name>no-quorum-policy</name>"
            "<value>freeze</value></option></cluster>")


SHARED = storage("<lock-manager><fencing>cluster-manager</fencing></lock-manager>"
                 "<cluster-resources/>" + group([DISK], logical("common", 100, file_system(
                     "gfs2", COMMON, gfs2="<journals>2</journals><journal-size>8"
                     "</journal-size>"), "<activation>shared</activation>"), "shop",
                     "<lock-type>dlm</lock-type>"))


def prepare():
    """Returns this guest. One that was fenced finds its files again, and starts the cluster."""
    prepare_cluster()
    agent = pathlib.Path("/usr/sbin/fence_lab")
    agent.write_text(FENCE_AGENT, encoding="ascii")
    agent.chmod(0o755)
    run("install", "-Dt", "/usr/lib/ocf/lib/noria", str(BUILD / "resource-agents/dlm-fence"))
    node = StorageNode(shared=True, replicated=False)
    node.daemon.state = keep_folder("state")
    kept = keep_folder("kept")
    pathlib.Path("/run/kept").symlink_to(kept)
    if (kept / "corosync").exists():
        pathlib.Path(RETURNED).touch()
        shutil.copytree(kept / "corosync", CONFIGURATION, dirs_exist_ok=True)
        Pacemaker.start(node)
    return node


def until(condition, what):
    wait_for(lambda: time.sleep(0.5) or condition(), what, LONG)


def start_cluster(first, second):
    for node in (first, second):
        assert (error := node.set(two_nodes(), LONG)) == "", error
    for name in ("node-1", "node-2"):
        until(lambda one=name: look(first.daemon, "node", one, "state") == "online", name)
    assert (error := first.set(switch(), LONG)) == "", error


def mount(first, second):
    for node in (first, second):
        assert (error := node.set(SHARED, LONG)) == "", error
    for node in (first, second):
        until(lambda one=node: one.mounted(COMMON) == "gfs2", "both to mount it")
    second.store(f"{COMMON}/from-2", "written by node-2")
    assert first.text(f"{COMMON}/from-2") == "written by node-2"


def fence(first, second):
    second.run("cp", "-r", CONFIGURATION, "/run/kept/")  # what is on a machine's disks stays
    second.lose_power(True)
    time.sleep(1)
    first.store(f"{COMMON}/from-2", "replaced by node-1")  # the lock was the other node's


def mount_again(first, second):
    def has_returned():
        with contextlib.suppress(OSError):
            return second.execute("test", "-e", RETURNED)[0] == 0
        return False
    until(has_returned, "node-2 to return")
    until(lambda: second.mounted(COMMON) == "gfs2", "node-2 to mount it again")
    assert second.text(f"{COMMON}/from-2") == "replaced by node-1"
    second.store(f"{COMMON}/from-2", "written again")
    assert first.text(f"{COMMON}/from-2") == "written again"


if __name__ == "__main__":
    play_pair(prepare(), (start_cluster, mount, fence, mount_again), "crm_mon -1rfn", "dlm_tool ls",
              seconds=LONG + 30)
