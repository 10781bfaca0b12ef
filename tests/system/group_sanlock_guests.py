"""Two guests that are a device group, and share a volume group by sanlock.

Run by shared_disk.play() on both (test_group_storage.py does). The first is in command, and prints
a line for each step.
"""

import group_guests
import sanlock_guests
from group_engines import listening
from group_guests import DESTROY, commit, found, until
from shared_disk import DISK
from shared_storage import file_system, group, logical, storage
from storage_guest import StorageGuest, command
from volume import run

FILES = file_system("ext4", str(StorageGuest.common))


class Guest(sanlock_guests.Guest):
    """A node with sanlock that may join a group."""

    noria, do = group_guests.Guest.noria, group_guests.Guest.do

    def __init__(self):
        super().__init__()
        self.daemon.config.write_text(listening(10000))


def shared(volume):
    return storage(f"<lock-manager>{sanlock_guests.HOSTS}</lock-manager>"
                   + group([DISK], volume, more=f"<lock-type>sanlock</lock-type>{DESTROY}"))


def used_by(name, other):
    return ("<activation>none</activation>"
            f"<node><name>{name}</name><activation>exclusive</activation></node>"
            f"<node><name>{other}</name><activation>none</activation></node>")


def play(first, second):
    found(first, second)
    commit(first, shared(logical("data", 40, FILES, used_by("node-2", "node-1"))))
    second.write_file("file", "written by node-2")
    assert not first.mounted(str(first.common))
    print("ok made", flush=True)
    commit(second, shared(logical("data", more=used_by("node-1", "node-2"))))
    assert first.read_file("file") == "written by node-2"
    print("ok moved", flush=True)
    commit(first, storage(group([], operation="delete")))
    until(lambda: not run("blkid", "-p", DISK, check=False), "the volume group to be destroyed")
    print("ok destroyed", flush=True)
    second.stop()
    second.end()


if __name__ == "__main__":
    command(Guest(), play, 230, ("sanlock", "client", "log_dump"))
