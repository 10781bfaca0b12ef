"""The files that the drill has written, and how it finds them again on a disk."""

import os
import subprocess
import time
import zlib
from pathlib import Path
from typing import Sequence

from world import Mount, Node

Extent = tuple[Path, int, int]  # a disk's file, an offset and a length


def content_of(name: str) -> str:
    """What a file holds: more than a block, and unlike any other file."""
    return "".join(f"line {number} of {name}.\n" for number in range(80))


def read_extents(extents: Sequence[Extent]) -> bytes:
    pieces = []
    for path, offset, length in extents:
        with open(path, "rb") as image:
            pieces.append(os.pread(image.fileno(), length, offset))
    return b"".join(pieces)


class Ledger:
    """The files of one file system whose writing was acknowledged."""

    def __init__(self) -> None:
        self.names: set[str] = set()
        self.excused: set[str] = set()  # a destroying word has named them
        self.found: dict[tuple[Extent, ...], tuple[object, set[str]]] = {}

    @property
    def required(self) -> set[str]:
        return self.names - self.excused

    def write(self, node: Node, mount: Mount) -> bool:
        """Write a new file. It counts only if fsync() has succeeded."""
        name = f"file-{node.world.next_number()}"
        node.note(f"(write and sync {mount.point}/{name})")
        error = node.machine.ask("store", mount.point, name, content_of(name), mount.type == "ext4")
        if error:
            node.world.note(f"  {error}")
        else:
            self.names.add(name)
        return not error

    def end_excuses(self, present: set[str]) -> None:
        """The destruction is over: files that have survived it count again."""
        self.names -= self.excused - present
        self.excused.clear()

    def in_mount(self, mount: Mount) -> set[str]:
        """The files that a mounted file system has, with the right content."""
        return {name for name in self.names
                if mount.files.get(name) == zlib.crc32(content_of(name).encode())}

    def on_disk(self, extents: Sequence[Extent]) -> set[str]:
        """The files that debugfs reads from an ext4, mounted or not, with the right content."""
        if not self.names or not extents:
            return set()
        times = [path.stat().st_mtime for path, _, _ in extents]
        version = (times, frozenset(self.names))
        known, present = self.found.get(tuple(extents), (None, set()))
        if known == version:
            return present
        settled = time.time() - max(times) > 0.05  # a later write will have another time
        with open(os.memfd_create("image"), "wb") as copy:
            copy.write(read_extents(extents))
            copy.flush()
            output = subprocess.run(
                ["debugfs", "-c", "-n", "-f", "-", f"/proc/{os.getpid()}/fd/{copy.fileno()}"],
                input="".join(f"cat {name}\n" for name in self.names).encode(),
                capture_output=True, check=False).stdout
        present = {name for name in self.names if content_of(name).encode() in output}
        self.found[tuple(extents)] = (version if settled else None, present)
        return present


def listed(names: set[str]) -> str:
    return ", ".join(sorted(names))


def fill(node: Node, mount: Mount) -> None:
    """Fill a file system, or make room in a full one."""
    if mount.used > 90:
        node.run(f"rm -f {mount.point}/ballast")
    else:
        node.run(f"dd if=/dev/zero of={mount.point}/ballast bs=256k conv=fsync status=none")
