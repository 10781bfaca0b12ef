"""What LVM itself says of a volume group, for the engines that have one."""

import dataclasses
import zlib
from typing import Optional, Sequence

from ledger import Extent, read_extents
from machines import MEBIBYTE
from world import Mount, Node

PATTERNS = ("/sys/block/dm-*/dm/name",)
FIELDS = "vg_name,lv_name,seg_start_pe,pv_name,pe_start,pvseg_start,pvseg_size,vg_extent_size"

# A guest has no udev. The other settings spare it work: to touch memory costs much there.
LVM_CONF = """\
global {{ use_lvmlockd = {shared} use_aio = 0 }}
devices {{ obtain_device_list_from_udev = 0 use_devicesfile = 0 global_filter = [ {filter} ] }}
activation {{
    udev_sync = 0 udev_rules = 0 monitoring = 0
    reserved_memory = 0 reserved_stack = 0 mlock_filter = [ "/" ]
}}
backup {{ backup = 0 archive = 0 }}
"""


def prepare(node: Node, disks: Sequence[str], shared: bool) -> None:
    """Make LVM work with some disks, in a guest that has just booted."""
    accepted = "".join(f'"a|^{node.machine.device(disk)}$|", ' for disk in disks)
    node.machine.put("/etc/lvm/lvm.conf",
                     LVM_CONF.format(shared=int(shared), filter=f'{accepted}"r|.*|"'))
    node.machine.run("sh", "-c", "modprobe dm-mod && mkdir -p /run/lvm /run/lock/lvm")


@dataclasses.dataclass
class Group:
    """A group as one node sees it. pvs is slow, so it runs only when the metadata have changed."""

    node: Node
    name: str
    disks: Sequence[str]  # the names of all disks that it may be on
    devices: set[str] = dataclasses.field(default_factory=set)
    volumes: dict[str, list[Extent]] = dataclasses.field(default_factory=dict)
    free: int = 0  # mebibytes
    asked: Optional[int] = None  # the checksum of the metadata before pvs ran
    known: Optional[int] = None  # the same, for the answer that is noted

    def commands(self) -> dict[str, list[str]]:
        machine = self.node.machine
        self.asked = zlib.crc32(read_extents([(machine.image(disk), 0, MEBIBYTE)
                                              for disk in self.disks]))
        return {} if self.asked == self.known else {f"pvs {self.name}": [
            "pvs", "--readonly", "--shared", "--segments", "--noheadings", "--nosuffix", "--units",
            "b", "--separator", ":", "-o", FIELDS, "--config", "global/use_lvmlockd=0",
            "--devices", ",".join(map(machine.device, self.disks))]}

    def see(self, outputs: dict[str, str]) -> None:
        if f"pvs {self.name}" not in outputs:
            return
        rows = [line.strip().split(":") for line in outputs[f"pvs {self.name}"].splitlines()]
        rows = [row for row in rows if row[0] == self.name and len(row) == 8]
        self.known = self.asked
        self.devices, self.volumes, self.free = {row[3] for row in rows}, {}, 0
        for _, volume, _, device, *numbers in sorted(rows, key=lambda row: int(row[2] or 0)):
            data, first, count, size = map(int, numbers)
            if volume:
                self.volumes.setdefault(volume, []).append(
                    (self.node.machine.image(device), data + first * size, count * size))
            else:
                self.free += count * size // MEBIBYTE

    def size(self, volume: str) -> int:
        """In mebibytes; 0 if there is no such volume."""
        return sum(length for _, _, length in self.volumes.get(volume, ())) // MEBIBYTE

    def is_active(self, volume: str) -> bool:
        return f"{self.name}-{volume}\n" in self.node.texts.values()

    def mounts(self, volume: str) -> list[Mount]:
        return [mount for mount in self.node.mounts if mount.device in (
            f"/dev/mapper/{self.name}-{volume}", f"/dev/{self.name}/{volume}")]


def describe_mounts(mounts: Sequence[Mount]) -> str:
    """Where and how a device is mounted, in the words of wanted_mount()."""
    return " and ".join(mount.point + " noatime" * ("noatime" in mount.options)
                        for mount in mounts) or "none"


def wanted_mount(point: Optional[str], options: Optional[str]) -> str:
    return point + " noatime" * (options == "noatime") if point else "none"
