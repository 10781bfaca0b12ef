"""The verdict on storage while its programs are healthy, stopped, killed and removed.

test_storage_status.py runs it with a lock type, in a guest of its own: a node whose lock manager
has died needs a restart.
"""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys

from cluster import CLUSTER
from netconf import wait_for
from shared_storage import StorageNode, file_system, group, logical, storage
from pair_cluster import prepare_cluster
from verdict import Verdict, wait_until_well
from volume import run

PID_FILES = {"lvmlockd": "/run/lvmlockd.pid", "sanlock": "/run/sanlock/sanlock.pid",
             "dlm_controld": "/run/dlm_controld/dlm_controld.pid"}
SETTINGS = {"none": "", "sanlock": "<host><name>node-1</name><id>1</id></host>",
            "dlm": "<fencing>agent</fencing><fence-agent>/bin/false</fence-agent>"}
COROSYNC = """\
totem {
  version: 2
  cluster_name: shop
}
quorum {
  provider: corosync_votequorum
}
nodelist {
  node {
    name: node-1
    nodeid: 1
    ring0_addr: 127.0.0.1
  }
}
"""


def boot(locks):
    if locks == "dlm":
        prepare_cluster(pacemaker=False)
        pathlib.Path("/etc/corosync/corosync.conf").write_text(COROSYNC, encoding="ascii")
        run("corosync")
    if locks == "sanlock":
        subprocess.run("modprobe softdog soft_noboot=1; mkdir /run/sanlock /run/wdmd; wdmd; "
                       "sanlock daemon; lvmlockd --gl-type sanlock --adopt 1 --sanlock-timeout 4",
                       shell=True, check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def wait_for_fault(session, kind, text):
    """At most for the minute that is promised."""
    wait_for(lambda: any(each.kind == kind and each.status != "well" and text in each.text
                         for each in Verdict(session).conditions), f"{kind}: {text}", pause=1)


@contextlib.contextmanager
def replaced(name, script=None):
    """Remove a program of this guest for a while, or put a script in its place."""
    program = pathlib.Path(shutil.which(name))
    kept = program.rename(f"{program}.kept")
    if script:
        program.write_text(f"#!/bin/sh\n{script}\n", encoding="ascii")
        program.chmod(0o755)
    yield
    kept.rename(program)


def stay_healthy(node, locks):
    """Commits, orders and a start raise no alarm, not even for a moment."""
    data = logical("data", 8, file_system("ext4", "/mnt/data"))
    assert node.set(storage(f"<lock-manager>{SETTINGS[locks]}</lock-manager>" + group(
        [node.disk("disk", 400)], data, more=f"<lock-type>{locks}</lock-type>")), 300) == ""
    assert node.set(storage(group([], logical("data", 16) + logical("raw", 8))), 300) == ""
    assert node.order("<stop/>") == ""
    with node.daemon.session() as session:
        wait_for(lambda: Verdict(session).kinds() == ["storage-stopped"], "the order", pause=1)
        assert Verdict(session).status == "well"
    assert node.order("<start/>") == ""
    node.stop()
    run("umount", "/mnt/data")
    node.start()
    with node.daemon.session() as session:
        wait_until_well(session, pause=1)
        assert node.mounted("/mnt/data")
        assert session.get("alarms/alarm-list/alarm/alarm-text") == []


def spoil_lvm(node, session):
    for spoil, mend, kind, text in (
            ("dmsetup suspend vg-raw", "dmsetup resume vg-raw", "storage-waits", "suspended"),
            ("mount -o remount,ro /mnt/data", "mount -o remount,rw /mnt/data",
             "storage-not-as-configured", "read-only")):
        run(*spoil.split())
        wait_for_fault(session, kind, text)
        run(*mend.split())
        wait_until_well(session, pause=1)
    for script, text in (("kill -STOP $$", "too long"), ("kill -KILL $$", "signal"),
                         (None, "is missing")):
        with replaced("lvm", script):
            wait_for_fault(session, "storage-not-answering", text)
    assert node.order("<start/>") == ""
    wait_until_well(session, pause=1)


def spoil_daemons(session, names):
    pids = {name: int(pathlib.Path(PID_FILES[name]).read_text(encoding="ascii")) for name in names}
    for name, pid in pids.items():
        os.kill(pid, signal.SIGSTOP)
        wait_for_fault(session, "storage-not-answering", f"{name} is stopped")
        if name == "dlm_controld":  # its late answer must not end it by SIGPIPE
            assert subprocess.run(["timeout", "3", "dlm_tool", "ls"], check=False).returncode == 124
        os.kill(pid, signal.SIGCONT)
        wait_until_well(session, pause=1)
    for name, pid in pids.items():
        os.unlink(shutil.which(name))
        os.kill(pid, signal.SIGKILL)
        wait_for_fault(session, "storage-lock-manager-gone", f"{name} does not run")


def play(locks):
    assert os.environ["LAB_KIND"] == "uml", "it removes programs, so it runs only in a guest"
    node = StorageNode(shared=locks != "none", replicated=False)
    with node.at_work():
        # corosync runs without a cluster manager.
        assert node.set(f'<cluster xmlns="{CLUSTER}"><watch>false</watch></cluster>') == ""
        boot(locks)
        stay_healthy(node, locks)
        with node.daemon.session() as session:
            if locks == "none":
                spoil_lvm(node, session)
            else:
                spoil_daemons(session, ("lvmlockd", "dlm_controld" if locks == "dlm" else locks))


if __name__ == "__main__":
    play(sys.argv[1])
