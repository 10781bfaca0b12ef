"""Two guests with a kernel, a disk and an agent each, and one volume.

test_volume.py boots them twice (rig.py), with the boot's name and a folder that outlives it.
"""

import os
import pathlib
import random
import re
import shutil
import signal
import sys
import time

from netconf import wait_for
from rig import own_number, play_pair
from volume import VolumeNode, confirmed, resource, run, volumes

REPLICA = (("node-1", "10.98.0.1"), ("node-2", "10.98.0.2"))  # a network of its own
SIZE = 16
DEVICE = "/dev/drbd0"


def described(name, minor, disk="/dev/loop0", **more):
    """A resource on both nodes; a peer that is away is an alarm soon."""
    return resource(name, minor, disk, nodes=REPLICA,
                    more="<connection-alarm-delay>2</connection-alarm-delay>", **more)


def both(pair, path, value):
    for node in pair:
        node.until(path, value)


def in_sync(*pair):
    both(pair, "volume/peer/replication-state", "Established")
    both(pair, "volume/disk-state", "UpToDate")


def pass_time(first, second, seconds):
    """An agent ignores steps of the clock while it runs, so the first one stops for it."""
    first.stop()
    now = int(time.time() + seconds) + 1
    for node in (first, second):
        node.run("date", "--set", f"@{now}")
    first.start()


def create(first, second):
    """By NETCONF alone; the first synchronisation shows how far it is."""
    for node in (first, second):
        disk = node.disk("disk0", SIZE)
        assert node.set(volumes(described("r0", 0, disk, rate=8000))) == ""
        node.until("fault", "A disk of this node has no metadata: call the action create-metadata "
                   "of the volume.")
        assert node.call("<create-metadata/>", "r0", 0) == ""
    both((first, second), "peer/connection-state", "Connected")
    refusal = first.call("<primary/>")
    assert "are Inconsistent, and no node within reach" in refusal, refusal
    assert first.call(confirmed("primary", "use-local-data")) == ""
    first.until("volume/peer/replication-state", "SyncSource")
    wait_for(lambda: 0 < float((first.get("volume/peer/done") or ["0"])[0]) < 100, "progress")
    in_sync(first, second)


def fail_over(first, second):
    assert first.write(DEVICE, 3, 17)
    assert second.call("<primary/>") != ""
    assert first.call("<secondary/>") == ""
    assert second.call("<primary/>") == ""
    first.until("peer/role", "Primary")
    assert second.read(DEVICE, 3) == [17]
    assert second.call("<secondary/>") == ""


def cut(whether):
    """The way of the replication to the other node: what is sent there goes to a station that is
    not."""
    words = ["replace", REPLICA[1][1], "lladdr", "02:00:00:00:00:01", "dev", "eth0", "nud",
             "permanent"]
    run("ip", "neigh", *(words if whether else ["del", REPLICA[1][1], "dev", "eth0"]))


def split_brain(first, second):
    """Both write while the link is cut; the changes of the second are discarded."""
    assert first.call("<primary/>") == ""
    cut(True)
    both((first, second), "peer/connection-state", "Connecting")
    assert second.call("<primary/>") == ""
    for node, byte in zip((first, second), (1, 2)):
        assert node.write(DEVICE, 5, byte)
    assert second.call("<secondary/>") == ""
    cut(False)
    for node in (first, second):
        wait_for(lambda at=node: "split-brain" in at.alarms(), "the alarm")
    refusal = second.call("<discard-my-data/>")
    assert re.search(r"written to r0 on node-2 since .* is lost by this", refusal), refusal
    assert second.call(confirmed("discard-my-data", "discard-local-changes")) == ""
    assert first.call("<connect/>") == ""
    in_sync(first, second)
    for node in (first, second):
        wait_for(lambda at=node: "split-brain" not in at.alarms(), "the alarm to clear")
    assert first.call("<secondary/>") == ""
    assert second.call("<primary/>") == ""
    assert second.read(DEVICE, 5) == [1]
    assert second.call("<secondary/>") == ""


def file_system(first, second):
    """Made on the empty device, mounted where the volume is primary; what uses it is named."""
    where = "/tmp/volume-data"
    system = (f"<file-system><type>ext4</type><mount-point>{where}</mount-point>"
              "<mount-options>noatime</mount-options><create>true</create></file-system>")
    for node in (first, second):
        disk = node.disk("disk1", 8)
        assert node.set(volumes(described("r1", 1, disk, volume=system))) == ""
        assert node.call("<create-metadata/>", "r1", 0) == ""
    for node in (first, second):
        node.until("peer/connection-state", "Connected", "r1")
    assert first.call(confirmed("primary", "use-local-data"), "r1") == ""
    assert first.is_("volume/file-system/mounted", "true", "r1")
    (pathlib.Path(where) / "note").write_text("kept", encoding="ascii")
    with open(f"{where}/note", encoding="ascii"):
        refusal = first.call("<secondary/>", "r1")
        assert f"It is used by python3 ({os.getpid()})" in refusal, refusal
    first.until("volume/peer/replication-state", "Established", "r1")
    assert first.call("<secondary/>", "r1") == ""
    assert first.is_("volume/file-system/mounted", "false", "r1")
    assert second.call("<primary/>", "r1") == ""
    assert second.text(f"{where}/note") == "kept"
    assert second.call("<secondary/>", "r1") == ""


def end_unseen(first):
    """A verification ends in the seconds until the agent starts 'drbdsetup events2' again."""
    assert first.set(volumes(described("r0", 0, rate=4000))) == ""
    assert first.call("<verify/>", "r0", 0) == ""
    first.until("volume/last-verification/result", "running")
    watcher = run("pgrep", "-P", str(first.daemon.process.pid), "drbdsetup").split()[0]
    os.kill(int(watcher), signal.SIGKILL)
    first.until("volume/last-verification/result", "interrupted")
    assert first.is_("volume/peer/replication-state", "Established")
    assert first.set(volumes(described("r0", 0))) == ""


def verification(first, second):
    """Damage below DRBD is found, told by an alarm, and mended by a new connection."""
    assert second.damage("disk0", 7)
    assert first.call("<verify/>", "r0", 0) == ""
    first.until("volume/last-verification/result", "different")
    assert first.is_("volume/last-verification/differences", "1024")
    wait_for(lambda: "differences" in first.alarms(), "the alarm")
    assert first.call("<primary/>") == ""
    assert first.call("<disconnect/>") == ""
    first.until("peer/connection-state", "StandAlone")
    assert first.call("<connect/>") == ""
    in_sync(first, second)
    wait_for(lambda: "differences" not in first.alarms(), "the alarm to clear")
    assert first.call("<verify/>", "r0", 0) == ""
    first.until("volume/last-verification/result", "equal")
    assert first.call("<secondary/>") == ""
    end_unseen(first)
    begun = first.get("volume/last-verification/started")
    assert first.set(volumes("<resource><name>r0</name><volume><number>0</number>"
                             "<verify-interval>1</verify-interval></volume></resource>")) == ""
    pass_time(first, second, 3601)
    wait_for(lambda: first.get("volume/last-verification/started") != begun, "the next one")
    first.until("volume/last-verification/result", "equal")


def pause(first, second):
    """A synchronisation that stands still is an alarm, but where an operator has paused it."""
    assert second.set(volumes(described("r0", 0, rate=500))) == ""
    assert second.call(confirmed("invalidate", "discard-local-data"), "r0", 0) == ""
    wait_for(lambda: first.get("volume/peer/rate"), "progress")
    assert second.call("<pause-sync/>") == ""
    first.until("volume/peer/replication-state", "PausedSyncS")
    wait_for(lambda: not first.get("volume/peer/rate"), "the figures of the pause")
    # The alarm takes five minutes. On a busy machine, DRBD may reconnect, and the time begins anew.
    wait_for(lambda: "resync-stalled" in first.alarms(), "the alarm", 660, pause=5)
    assert "resync-stalled" not in second.alarms()
    first.stop()
    first.start()
    for _ in range(30):
        assert "resync-stalled" in first.alarms(), "it cleared though its cause lasts"
        time.sleep(0.2)
    assert second.set(volumes(described("r0", 0))) == ""
    assert second.call("<resume-sync/>") == ""
    in_sync(first, second)
    wait_for(lambda: "resync-stalled" not in first.alarms(), "the alarm to clear")


def halt(first, second):
    """The second node goes, as by a power cut, in a synchronisation and in a commit."""
    assert second.set(volumes(described("r0", 0, rate=500))) == ""
    assert second.call(confirmed("invalidate", "discard-local-data"), "r0", 0) == ""
    first.until("volume/peer/replication-state", "SyncSource")
    second.set_soon(volumes(described("r2", 2, second.disk("disk2", 4))))
    second.lose_power(True, random.uniform(0.5, 3))  # one moment is as good as another
    wait_for(lambda: "not-connected" in first.alarms(), "the alarm")


def after_halt(first, second):
    """Both boot; the synchronisation goes on by itself, and configuration and kernel agree."""
    both((first, second), "peer/connection-state", "Connected")
    assert second.set(volumes(described("r0", 0))) == ""
    in_sync(first, second)
    wait_for(lambda: sorted(re.findall(r"^(\w+) role", second.run("drbdsetup", "status"), re.M))
             == second.get_names(), "the kernel to have what is configured")
    assert second.call("<primary/>") == ""
    assert second.read(DEVICE, 5) == [1]
    assert second.call("<secondary/>") == ""


BOOTS = {"first": [create, fail_over, split_brain, file_system, verification, pause, halt],
         "second": [after_halt]}


def main():
    os.chdir(pathlib.Path(__file__).parent)
    run("ip", "address", "add", f"{REPLICA[own_number() - 1][1]}/24", "dev", "eth0")
    folder = pathlib.Path(sys.argv[2]) / f"node-{own_number()}"
    folder.mkdir(exist_ok=True)
    shutil.rmtree(folder / "run", ignore_errors=True)  # as a boot does
    node = VolumeNode(folder)
    for disk in sorted(folder.glob("disk?")):  # of the boot before, as the same devices
        node.disk(disk.name, 0)
    play_pair(node, BOOTS[sys.argv[1]], "cat /proc/drbd")


if __name__ == "__main__":
    main()
