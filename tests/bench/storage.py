"""Volume groups: the state of many volumes, and a commit that grows one. Run by tools/bench.

The state of 200 volumes is read while something else holds LVM's lock of their group, and commits
are timed without readers and beside one that reads it again and again.

A commit makes a volume and its file system one extent larger; the same commands by hand do so with
another volume, in turns. The last line is 'ratio R': the time of the commits, over that by hand.
"""

import fcntl
import itertools
import pathlib
import statistics
import subprocess
import sys
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from netconf import wait_for  # noqa: E402
from pairs import Ratio, conclude, in_turn, spread, timed  # noqa: E402
from scale import scaled  # noqa: E402
from shared_storage import StorageNode, file_system, group, logical, storage  # noqa: E402
from volume import run  # noqa: E402

ROUNDS = scaled(15, 1)
EXTENT = 4  # mebibytes
FIRST = 5  # extents
MANY = scaled(200, 3)
LOCK = pathlib.Path("/run/lock/lvm/V_many")


def grow_by_hand(disk, extents):
    subprocess.run(["lvextend", "--devices", disk, "--yes", "--extents", str(extents), "vg/hand"],
                   check=True, capture_output=True)
    subprocess.run(["resize2fs", "/dev/vg/hand"], check=True, capture_output=True)


def grow_by_commit(session, extents):
    session.set(storage(group([], logical("agent", extents * EXTENT))))


def compare(session, disk):
    agent, hand = itertools.count(FIRST + 1), itertools.count(FIRST + 1)
    ours, theirs = in_turn({"commit": lambda: timed(grow_by_commit, session, next(agent)),
                            "hand": lambda: timed(grow_by_hand, disk, next(hand))}, ROUNDS).values()
    print(f"a volume and its ext4 grow by {EXTENT} MiB: by a commit {spread(ours)}, by hand "
          f"{spread(theirs)}", flush=True)
    return Ratio(ours, theirs)


def read_until(node, ended, took):
    """Read the state of the volumes again and again."""
    with node.daemon.session(timeout=300) as session:
        while not ended.is_set():
            took.append(timed(read_state, session))


def read_state(session):
    text = session.data("get", f'<filter type="subtree">{storage(group([], name="many"))}</filter>')
    assert text.count("<present-size>") == MANY


def time_commits(session):
    """Of a threshold, so that LVM has nothing to do."""
    def commit(percent):
        session.set(storage(group([], logical("agent", file_system=file_system(
            "ext4", more=f"<full-threshold>{percent}</full-threshold>")))))
    return 1000 * statistics.median(timed(commit, 80 + number % 2) for number in range(ROUNDS))


def look_at_many(node, session):
    """The state of many volumes, which LVM's commands by hand have made."""
    disk = node.disk("many", (MANY + 2) * EXTENT)
    run("vgcreate", "many", disk)
    subprocess.run(["lvm"], check=True, capture_output=True, text=True, input="".join(
        f"lvcreate --yes -an -Zn -l 1 -n v{number} many\n" for number in range(MANY)))
    session.set(storage(group([disk], "".join(
        logical(f"v{number}", EXTENT, more="<activation>none</activation>")
        for number in range(MANY)), "many")))
    node.shows("logical-volume[name='v0']/present-size", str(EXTENT), "many")
    with LOCK.open("w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        before = node.look("last-seen", "many")
        alone = 1000 * statistics.median(timed(read_state, session) for _ in range(ROUNDS))
        wait_for(lambda: node.look("last-seen", "many") != before, "a new report by LVM")
    ended, took = threading.Event(), []
    commits = [time_commits(session)]
    reader = threading.Thread(target=read_until, args=(node, ended, took))
    reader.start()
    commits.append(time_commits(session))
    ended.set()
    reader.join()
    print(f"the state of {MANY} volumes is read in {alone:.0f} ms while their group is locked, and "
          f"is not older than 5 s\na commit beside: {commits[0]:.0f} ms without readers, "
          f"{commits[1]:.0f} ms while one reads it without a rest, {len(took)} times", flush=True)


def main():
    node = StorageNode()
    node.start()
    disk = node.disk("disk", 256)
    size = FIRST * EXTENT
    with node.daemon.session(timeout=300) as session:
        session.set(storage(group([disk], logical("agent", size, file_system(
            "ext4", "/mnt/agent")))))
        run("lvcreate", "--yes", "-L", f"{size}M", "-n", "hand", "vg")
        run("mkfs.ext4", "-q", "/dev/vg/hand")
        pathlib.Path("/mnt/hand").mkdir()
        run("mount", "/dev/vg/hand", "/mnt/hand")
        node.shows("logical-volume/present-size", str(size))
        ratio = compare(session, disk)
        look_at_many(node, session)
    node.stop()
    conclude("a commit over the commands by hand", ratio)


if __name__ == "__main__":
    main()
