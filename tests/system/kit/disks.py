"""A disk for the state folder that fills up or fails."""

import os

from faults import fill
from vrrp import run


class Disk:
    """A file system for a daemon's state. Only an ext4, in a guest, can be frozen."""

    def __init__(self, daemon, ext4=None):
        self.daemon, self.path = daemon, daemon.folder / "disk"
        self.ext4, self.fault = ext4, None

    def __enter__(self):
        self.daemon.stop()
        self.path.mkdir()
        if self.ext4:
            assert os.environ.get("LAB_KIND"), "not in a guest"
            image = self.daemon.folder / "image"
            run("modprobe", "loop")
            run("mkfs.ext4", "-q", "-m", "0", image, "8M")
            run("mount", "-o", f"loop,{self.ext4}", image, self.path)
        else:
            run("mount", "-t", "tmpfs", "-o", "size=1m", "state", self.path)
        run("cp", "-a", self.daemon.state, self.path)
        self.daemon.state = self.path / "state"
        self.daemon.start()
        return self

    def __exit__(self, *exception):
        self.mend()
        try:
            self.daemon.stop()
        finally:
            run("umount", "--lazy", self.path)

    def fail(self, fault):
        """It becomes read-only as at a boot: around a crash of the agent."""
        if fault == "full":
            fill(self.path)
        elif fault == "frozen":
            run("fsfreeze", "--freeze", self.path)
        else:
            self.daemon.kill()
            run("mount", "-o", "remount,ro", self.path)
            self.daemon.start()
        self.fault = fault

    def mend(self):
        if self.fault == "full":
            (self.path / "filler").unlink()
        elif self.fault == "frozen":
            run("fsfreeze", "--unfreeze", self.path)
        elif self.fault:
            run("mount", "-o", "remount,rw", self.path)
        self.fault = None
