"""Two guests that are a device group, and share a volume group by sanlock.

test_group_storage.py boots them with a disk (rig.py).
"""

from group_guests import DESTROY, commit, destroy, found, may_join
from rig import DISK, play_pair
from sanlock_guests import COMMON, HOSTS, start_sanlock
from shared_storage import file_system, group, logical, storage, vgremove_hangs_with_sanlock


def shared(volume):
    return storage(f"<lock-manager>{HOSTS}</lock-manager>"
                   + group([DISK], volume, more=f"<lock-type>sanlock</lock-type>{DESTROY}"))


def used_by(name, other):
    return ("<activation>none</activation>"
            f"<node><name>{name}</name><activation>exclusive</activation></node>"
            f"<node><name>{other}</name><activation>none</activation></node>")


def make(first, second):
    files = file_system("ext4", COMMON)
    commit(first, shared(logical("data", 40, files, used_by("node-2", "node-1"))))
    second.store(f"{COMMON}/file", "written by node-2")
    assert not first.mounted(COMMON)


def move(first, second):
    commit(second, shared(logical("data", more=used_by("node-1", "node-2"))))
    assert first.text(f"{COMMON}/file") == "written by node-2"


if __name__ == "__main__":
    STEPS = (found, make, move) if vgremove_hangs_with_sanlock() else (found, make, move, destroy)
    play_pair(may_join(start_sanlock()), STEPS, "sanlock client log_dump", seconds=230)
