"""Two guests that are a device group, with a replicated volume and a volume group on one disk.

test_group_storage.py boots them with a disk (rig.py).
"""

import cli
from cluster import look
from group_engines import listening
from netconf import wait_for
from pair_cluster import prepare_cluster, two_nodes
from rig import DISK, play_pair
from shared_storage import StorageNode, file_system, group, logical, storage
from volume import confirmed, resource, run, volumes

LONG = 200  # seconds: a guest is slow, and may share two processors with other work
DESTROY = "<when-removed>destroy-data</when-removed>"
FOLDER = "/srv/common"
COMMON = logical("common", 100, file_system(
    "gfs2", FOLDER, gfs2="<journals>2</journals><journal-size>8</journal-size>"),
    "<activation>shared</activation>")
SHARED = storage("<lock-manager><fencing>none</fencing></lock-manager>"
                 + group([DISK], COMMON, more=f"<lock-type>dlm</lock-type>{DESTROY}"))
REMOVAL = volumes('<resource nc:operation="delete"><name>r0</name></resource>')

# dlm_controld pauses after it has named its cluster, and before the kernel accepts lockspaces.
SLOW_DLM = """#!/bin/sh
exec strace -DDD -f -o /dev/null -P /dev/misc/dlm-monitor -e inject=openat:delay_enter=5s \\
    /usr/lib/dlm_controld >/dev/null 2>&1
"""


def may_join(node):
    """Let a guest's agent listen for other members. Returns the guest."""
    node.daemon.config.write_text(listening(10000))
    return node


def slow_down_dlm(node):
    program = "/usr/sbin/dlm_controld"
    node.run("mv", program, "/usr/lib")
    node.store(program, SLOW_DLM)
    node.run("chmod", "+x", program)


def has_device(node):
    return node.execute("test", "-e", "/sys/block/drbd0")[0] == 0


def until(condition, what):
    wait_for(condition, what, LONG, pause=0.5)


def commit(node, content):
    assert (error := node.set(content, LONG)) == "", error


def replicate(first, second):
    """By one commit and one order. A disk that holds data gets no metadata."""
    for node in (first, second):
        disks = [node.disk(name, 8) for name in ("disk0", "disk1")]
    second.run("mkfs.ext4", "-q", disks[1])
    commit(first, volumes(resource(disk=disks[0]) + resource("r1", 1, disks[1])))
    assert (error := first.call(confirmed("primary", "use-local-data"))) == "", error
    first.write("/dev/drbd0", 3, 17)
    second.until("volume/disk-state", "UpToDate")
    assert second.read(disks[0], 3) == [17]
    assert "Found ext4" in second.call("<create-metadata/>", "r1", 0)


def remove(first, second):
    """The primary refuses, and a member that was away waits for a person."""
    assert "On node-1: r0 is primary" in second.refusal(REMOVAL)
    assert first.call("<secondary/>") == ""
    second.stop()
    until(lambda: "away" in first.execute("noria", "group")[1], "the second member to be away")
    assert "needs all" in first.refusal(REMOVAL)
    first.do("delete", "volumes", "resource", "r0")
    first.do("commit", "--alone")
    second.start()
    until(lambda: "group-member-held" in second.execute("noria", "alarms")[1], "the hold")
    assert has_device(second)
    second.do(*cli.advice_of(second.execute("noria", "alarms")[1], "noria group").split()[1:])
    assert not has_device(second)
    until(lambda: first.execute("noria", "group")[0] == 0, "both to be in sync")


def share(first, second):
    """The first member makes the volume group, and the last one destroys it."""
    for guest in (first, second):
        slow_down_dlm(guest)
    commit(first, two_nodes())
    for node in ("node-1", "node-2"):
        until(lambda one=node: look(first.daemon, "node", one, "member") == "true", node)
    for guest in (first, second):
        guest.execute("ln", "-s", guest.disk("apart", 16), "/dev/apart")
    assert "that is another disk here" in first.refusal(SHARED.replace(COMMON, "").replace(
        DISK, "/dev/apart"))
    commit(second, SHARED)
    second.store(f"{FOLDER}/file", "written by node-2")
    assert first.text(f"{FOLDER}/file") == "written by node-2"
    renamed = two_nodes().replace("<name>shop<", "<name>other<")
    assert "starts only in a cluster with the name shop" in first.refusal(renamed)
    commit(first, storage(group([], logical("common", 200))))
    assert second.look("logical-volume/size") == ["200"]
    commit(first, storage(group([first.disk("disk2", 16)], name="own")))
    assert "own" not in second.do("config")


def destroy(first, _second):
    commit(first, storage(group([], operation="delete")))
    until(lambda: not run("blkid", "-p", DISK, check=False), "the volume group to be destroyed")


def found(first, second):
    token = first.do("group", "invite", "--address", "10.99.0.1").split()[-1]
    second.do("group", "join", token, "--yes")
    until(lambda: first.execute("noria", "group")[1].count("in sync") == 2, "both to be in sync")


if __name__ == "__main__":
    prepare_cluster()
    play_pair(may_join(StorageNode(shared=True, replicated=False)),
              (found, replicate, remove, share, destroy), seconds=230)
