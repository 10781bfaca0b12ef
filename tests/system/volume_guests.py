"""Two guests with a kernel, a disk and an agent each, and one volume.

Run by tools/lab -n 2 on both (test_volume.py does), with the boot's name and a folder that outlives
it. The first is in command: it has the second do what is to be done there by XML-RPC, and prints a
line for each step.
"""

import contextlib
import ctypes
import os
import pathlib
import random
import re
import shutil
import signal
import socket
import sys
import threading
import time
import xmlrpc.client

from failover_guests import COMMANDS, RB_POWER_OFF, answer_commands
from netconf import wait_for
from volume import VolumeNode, confirmed, resource, run, volumes

PEER = "10.99.0.2"
REPLICA = (("node-1", "10.98.0.1"), ("node-2", "10.98.0.2"))  # a network of its own
SIZE = 16
DEVICE = "/dev/drbd0"


def described(name, minor, disk="/dev/loop0", **more):
    """A resource on both nodes; a peer that is away is an alarm soon."""
    return resource(name, minor, disk, nodes=REPLICA,
                    more="<connection-alarm-delay>2</connection-alarm-delay>", **more)


def reach(seconds=120):
    """The second guest, whose commands may take so long."""
    socket.setdefaulttimeout(seconds)
    proxy = xmlrpc.client.ServerProxy(f"http://{PEER}:{COMMANDS}", allow_none=True)

    def answers():
        try:
            return proxy.ping()
        except OSError:
            return False
    wait_for(answers, "the other node", 120)
    return proxy


class Lab:
    """Both nodes, and the steps."""

    def __init__(self, first):
        self.first, self.second = first, reach()
        self.nodes = [self.first, self.second]
        self.begun = time.monotonic()

    def say(self, what):
        print(f"ok {what}: {time.monotonic() - self.begun:.1f} s", flush=True)
        self.begun = time.monotonic()

    def both(self, path, value):
        for node in self.nodes:
            node.until(path, value)

    def pass_time(self, seconds):
        """An agent ignores steps of the clock while it runs, so the first one stops for it."""
        self.first.stop()
        now = time.time() + seconds
        for node in self.nodes:
            node.set_clock(now)
        self.first.start()

    def in_sync(self):
        self.both("volume/peer/replication-state", "Established")
        self.both("volume/disk-state", "UpToDate")


def create(lab):
    """By NETCONF alone; the first synchronisation shows how far it is."""
    for node in lab.nodes:
        disk = node.disk("disk0", SIZE)
        assert node.set(volumes(described("r0", 0, disk, rate=8000))) == ""
        node.until("fault", "A disk of this node has no metadata: call the action create-metadata "
                   "of the volume.")
        assert node.call("<create-metadata/>", "r0", 0) == ""
    lab.both("peer/connection-state", "Connected")
    refusal = lab.first.call("<primary/>")
    assert "are Inconsistent, and no node within reach" in refusal, refusal
    assert lab.first.call(confirmed("primary", "use-local-data")) == ""
    lab.first.until("volume/peer/replication-state", "SyncSource")
    wait_for(lambda: 0 < float((lab.first.get("volume/peer/done") or ["0"])[0]) < 100, "progress")
    lab.in_sync()
    lab.say("create")


def fail_over(lab):
    assert lab.first.write(DEVICE, 3, 17)
    assert lab.second.call("<primary/>") != ""
    assert lab.first.call("<secondary/>") == ""
    assert lab.second.call("<primary/>") == ""
    lab.first.until("peer/role", "Primary")
    assert lab.second.read(DEVICE, 3) == [17]
    assert lab.second.call("<secondary/>") == ""
    lab.say("fail-over")


def cut(whether):
    """The way of the replication to the other node: what is sent there goes to a station that is
    not."""
    words = ["replace", REPLICA[1][1], "lladdr", "02:00:00:00:00:01", "dev", "eth0", "nud",
             "permanent"]
    run("ip", "neigh", *(words if whether else ["del", REPLICA[1][1], "dev", "eth0"]))


def split_brain(lab):
    """Both write while the link is cut; the changes of the second are discarded."""
    assert lab.first.call("<primary/>") == ""
    cut(True)
    lab.both("peer/connection-state", "Connecting")
    assert lab.second.call("<primary/>") == ""
    for node, byte in zip(lab.nodes, (1, 2)):
        assert node.write(DEVICE, 5, byte)
    assert lab.second.call("<secondary/>") == ""
    cut(False)
    for node in lab.nodes:
        wait_for(lambda at=node: "split-brain" in at.alarms(), "the alarm")
    refusal = lab.second.call("<discard-my-data/>")
    assert re.search(r"written to r0 on node-2 since .* is lost by this", refusal), refusal
    assert lab.second.call(confirmed("discard-my-data", "discard-local-changes")) == ""
    assert lab.first.call("<connect/>") == ""
    lab.in_sync()
    for node in lab.nodes:
        wait_for(lambda at=node: "split-brain" not in at.alarms(), "the alarm to clear")
    assert lab.first.call("<secondary/>") == ""
    assert lab.second.call("<primary/>") == ""
    assert lab.second.read(DEVICE, 5) == [1]
    assert lab.second.call("<secondary/>") == ""
    lab.say("split brain")


def file_system(lab):
    """Made on the empty device, mounted where the volume is primary; what uses it is named."""
    where = "/tmp/volume-data"
    system = (f"<file-system><type>ext4</type><mount-point>{where}</mount-point>"
              "<mount-options>noatime</mount-options><create>true</create></file-system>")
    for node in lab.nodes:
        disk = node.disk("disk1", 8)
        assert node.set(volumes(described("r1", 1, disk, volume=system))) == ""
        assert node.call("<create-metadata/>", "r1", 0) == ""
    for node in lab.nodes:
        node.until("peer/connection-state", "Connected", "r1")
    assert lab.first.call(confirmed("primary", "use-local-data"), "r1") == ""
    assert lab.first.is_("volume/file-system/mounted", "true", "r1")
    (pathlib.Path(where) / "note").write_text("kept", encoding="ascii")
    with open(f"{where}/note", encoding="ascii"):
        refusal = lab.first.call("<secondary/>", "r1")
        assert f"It is used by python3 ({os.getpid()})" in refusal, refusal
    lab.first.until("volume/peer/replication-state", "Established", "r1")
    assert lab.first.call("<secondary/>", "r1") == ""
    assert lab.first.is_("volume/file-system/mounted", "false", "r1")
    assert lab.second.call("<primary/>", "r1") == ""
    assert lab.second.text(f"{where}/note") == "kept"
    assert lab.second.call("<secondary/>", "r1") == ""
    lab.say("file system")


def end_unseen(lab):
    """A verification ends in the seconds until the agent starts 'drbdsetup events2' again."""
    assert lab.first.set(volumes(described("r0", 0, rate=4000))) == ""
    assert lab.first.call("<verify/>", "r0", 0) == ""
    lab.first.until("volume/last-verification/result", "running")
    watcher = run("pgrep", "-P", str(lab.first.daemon.process.pid), "drbdsetup").split()[0]
    os.kill(int(watcher), signal.SIGKILL)
    lab.first.until("volume/last-verification/result", "interrupted")
    assert lab.first.is_("volume/peer/replication-state", "Established")
    assert lab.first.set(volumes(described("r0", 0))) == ""


def verification(lab):
    """Damage below DRBD is found, told by an alarm, and mended by a new connection."""
    assert lab.second.damage("disk0", 7)
    assert lab.first.call("<verify/>", "r0", 0) == ""
    lab.first.until("volume/last-verification/result", "different")
    assert lab.first.is_("volume/last-verification/differences", "1024")
    wait_for(lambda: "differences" in lab.first.alarms(), "the alarm")
    assert lab.first.call("<primary/>") == ""
    assert lab.first.call("<disconnect/>") == ""
    lab.first.until("peer/connection-state", "StandAlone")
    assert lab.first.call("<connect/>") == ""
    lab.in_sync()
    wait_for(lambda: "differences" not in lab.first.alarms(), "the alarm to clear")
    assert lab.first.call("<verify/>", "r0", 0) == ""
    lab.first.until("volume/last-verification/result", "equal")
    assert lab.first.call("<secondary/>") == ""
    end_unseen(lab)
    begun = lab.first.get("volume/last-verification/started")
    assert lab.first.set(volumes("<resource><name>r0</name><volume><number>0</number>"
                                 "<verify-interval>1</verify-interval></volume></resource>")) == ""
    lab.pass_time(3601)
    wait_for(lambda: lab.first.get("volume/last-verification/started") != begun, "the next one")
    lab.first.until("volume/last-verification/result", "equal")
    lab.say("verification")


def pause(lab):
    """A synchronisation that stands still is an alarm, but where an operator has paused it."""
    assert lab.second.set(volumes(described("r0", 0, rate=500))) == ""
    assert lab.second.call(confirmed("invalidate", "discard-local-data"), "r0", 0) == ""
    wait_for(lambda: lab.first.get("volume/peer/rate"), "progress")
    assert lab.second.call("<pause-sync/>") == ""
    lab.first.until("volume/peer/replication-state", "PausedSyncS")
    wait_for(lambda: not lab.first.get("volume/peer/rate"), "the figures of the pause")
    wait_for(lambda: "resync-stalled" in lab.first.alarms(), "the alarm", 360, pause=5)
    assert "resync-stalled" not in lab.second.alarms()
    lab.first.stop()
    lab.first.start()
    for _ in range(30):
        assert "resync-stalled" in lab.first.alarms(), "it cleared though its cause lasts"
        time.sleep(0.2)
    assert lab.second.set(volumes(described("r0", 0))) == ""
    assert lab.second.call("<resume-sync/>") == ""
    lab.in_sync()
    wait_for(lambda: "resync-stalled" not in lab.first.alarms(), "the alarm to clear")
    lab.say("pause")


def resize(lab):
    """Both disks have grown, and the volume grows in use."""
    for node in lab.nodes:
        assert node.grow("disk0", SIZE + 8)
    assert lab.first.call("<primary/>") == ""
    before = int(lab.first.get("volume/size")[0])
    assert lab.first.call("<resize/>", "r0", 0) == ""
    wait_for(lambda: int(lab.first.get("volume/size")[0]) == before + 8 * 1024, "the new size")
    lab.in_sync()
    assert lab.first.read(DEVICE, 5) == [1]
    assert lab.first.call("<secondary/>") == ""
    lab.say("resize")


def halt(lab):
    """The second node goes, as by a power cut, in a synchronisation and in a commit."""
    assert lab.second.set(volumes(described("r0", 0, rate=500))) == ""
    assert lab.second.call(confirmed("invalidate", "discard-local-data"), "r0", 0) == ""
    lab.first.until("volume/peer/replication-state", "SyncSource")
    lab.second.halt_in_commit(volumes(described("r2", 2, lab.second.disk("disk2", 4))))
    wait_for(lambda: "not-connected" in lab.first.alarms(), "the alarm")
    lab.say("halt")


def after_halt(lab):
    """Both boot; the synchronisation goes on by itself, and configuration and kernel agree."""
    lab.both("peer/connection-state", "Connected")
    assert lab.second.set(volumes(described("r0", 0))) == ""
    lab.in_sync()
    lab.second.agrees()
    assert lab.second.call("<primary/>") == ""
    assert lab.second.read(DEVICE, 5) == [1]
    assert lab.second.call("<secondary/>") == ""
    lab.say("boot")


BOOTS = {"first": [create, fail_over, split_brain, file_system, verification, pause, resize,
                   halt],
         "second": [after_halt]}


class Guest(VolumeNode):
    """A node whose methods the other guest calls."""

    def halt_in_commit(self, content):
        """At a moment of it that is as good as any other."""
        threading.Thread(target=self.set, args=(content,), daemon=True).start()
        threading.Timer(random.uniform(0.5, 3), ctypes.CDLL(None).reboot,
                        (RB_POWER_OFF,)).start()
        return True

    def set_clock(self, now):
        time.clock_settime(time.CLOCK_REALTIME, now)
        return True

    def agrees(self):
        """The kernel has what is configured, and nothing else."""
        wait_for(lambda: sorted(re.findall(r"^(\w+) role", run("drbdsetup", "status"), re.M))
                 == self.get_names(), "the kernel to have what is configured")
        return True


def main():
    boot, number = sys.argv[1], os.environ["LAB_NODE"]
    os.chdir(pathlib.Path(__file__).parent)
    run("ip", "address", "add", f"{REPLICA[int(number) - 1][1]}/24", "dev", "eth0")
    folder = pathlib.Path(sys.argv[2]) / f"node-{number}"
    folder.mkdir(exist_ok=True)
    shutil.rmtree(folder / "run", ignore_errors=True)  # as a boot does
    node = Guest(folder)
    for disk in sorted(folder.glob("disk?")):  # of the boot before, as the same devices
        node.disk(disk.name, 0)
    node.start()
    if number == "2":
        answer_commands(node)
        node.stop()
        return
    lab = Lab(node)
    try:
        for step in BOOTS[boot]:
            step(lab)
        print("ok all", flush=True)
    except Exception:
        for at in lab.nodes:
            with contextlib.suppress(Exception):
                print(at.log()[-6000:], flush=True)
        print(pathlib.Path("/proc/drbd").read_text(encoding="ascii"))
        raise
    finally:
        socket.setdefaulttimeout(5)
        with contextlib.suppress(Exception):
            lab.second.end()
    lab.first.stop()


if __name__ == "__main__":
    main()
