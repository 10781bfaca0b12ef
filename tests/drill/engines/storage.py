"""Logical volumes and their file systems: each node has a volume group 'data' of its own."""

import dataclasses
import random
import subprocess
import tempfile
from pathlib import Path
from typing import Iterator, Optional

import lvm
from commits import TAKEN_BACK, WAYS, Change, commit
from ledger import Extent, Ledger, content_of, fill, listed, read_extents
from machines import MEBIBYTE, Disk
from world import NODES, Configuration, Engine, Fact, Mount, Node, Outage, World, need, step

GROUP = "storage volume-group data"
VOLUMES = ("a", "b", "c")
WORDS = ("refuse", "keep-data", "destroy-data", "destroy-data")
FOREIGN = ("dos", "twice", "unknown")  # a partition table; two signatures; data without any
SIZE = 4  # mebibytes of a new volume: one extent


def path_of(volume: str) -> str:
    return f"{GROUP} logical-volume {volume}"


def file_system(volume: str) -> Configuration:
    return {f"{path_of(volume)} file-system type": "ext4",
            f"{path_of(volume)} file-system mount-point": f"/srv/{volume}"}


def make_ext4(name: str) -> bytes:
    """A file system of SIZE with one of the drill's files."""
    with tempfile.TemporaryDirectory() as folder, tempfile.NamedTemporaryFile() as image:
        (Path(folder) / name).write_text(content_of(name))
        subprocess.run(["mke2fs", "-qF", "-t", "ext4", "-d", folder, image.name, f"{SIZE}M"],
                       check=True, capture_output=True)
        return image.read()


def make_foreign(kind: str) -> bytes:
    """Data of SIZE that are not the agent's to overwrite."""
    if kind == "twice":
        data = bytearray(make_ext4("file-0"))
        data[0x10040:0x10048] = b"_BHRfS_M"  # what is left of a Btrfs
        return bytes(data)
    data = bytearray(random.Random(kind).randbytes(SIZE * MEBIBYTE))
    if kind == "dos":
        partition = bytes([0, 0, 0, 0, 0x83, 0, 0, 0]) + (2048).to_bytes(4, "little") * 2
        data[:MEBIBYTE] = (bytes(446) + partition + bytes(48) + b"\x55\xaa").ljust(MEBIBYTE, b"\0")
    return bytes(data)


@dataclasses.dataclass
class Side:
    """The model of one node."""

    group: lvm.Group
    files: dict[str, Ledger] = dataclasses.field(default_factory=dict)  # by volume
    foreign: dict[str, tuple[str, bytes]] = dataclasses.field(default_factory=dict)  # kind, data
    doomed: set[str] = dataclasses.field(default_factory=set)  # destroy-data has to remove them
    stopped: bool = False  # by an order

    def forget(self, volume: str) -> None:
        self.files.pop(volume, None)
        self.foreign.pop(volume, None)


class Storage(Engine):
    """The disk 'foreign' always holds somebody else's data; it has the key '' among the volumes."""

    name = "storage"
    backends = ("storage",)
    scenes = ("pair",)
    disks = (Disk("first", 42), Disk("second", 10), Disk("foreign", 10))
    patterns = lvm.PATTERNS
    evening = tuple(f"storage-repair node={number}" for number in NODES)

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.sides = {node: Side(lvm.Group(node, "data", ("first", "second", "foreign")))
                      for node in world.nodes}

    def prepare(self, node: Node) -> None:
        lvm.prepare(node, self.sides[node].group.disks, shared=False)

    def set_up(self) -> None:
        for node in self.world.nodes:
            commit(node, Change({f"{GROUP} physical-volume {node.machine.device('first')}": "",
                                 f"{path_of('a')} size": str(SIZE), **file_system("a")},
                                accepted=True))
            self.write(node, "a")

    # What is seen

    def commands(self, node: Node) -> dict[str, list[str]]:
        return self.sides[node].group.commands()

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        side = self.sides[node]
        side.group.see(outputs)
        side.doomed = {volume for volume in side.doomed & set(side.group.volumes)
                       if not self.has(node, volume)}

    def has(self, node: Node, volume: str) -> bool:
        """Whether a volume is configured."""
        return f"{path_of(volume)} size" in node.configuration

    def has_group(self, node: Node) -> bool:
        return any(path.startswith(GROUP) for path in node.configuration)

    def point(self, node: Node, volume: str) -> Optional[str]:
        return node.configuration.get(f"{path_of(volume)} file-system mount-point")

    def mount(self, node: Node, volume: str) -> Mount:
        """The volume's mount, without which a step is left out."""
        mounts = self.sides[node].group.mounts(volume)
        need(mounts)
        return mounts[0]

    def is_calm(self, node: Node) -> bool:
        """Whether nothing is there that could make a valid commit fail."""
        side = self.sides[node]
        return not (node.holders or side.stopped or side.doomed or any(
            fact.differs for fact in node.facts.values()) or any(
                side.group.size(volume) != int(node.configuration[f"{path_of(volume)} size"])
                for volume in VOLUMES if self.has(node, volume)))

    def if_calm(self, node: Node) -> Optional[bool]:
        return True if self.is_calm(node) else None

    def extents(self, node: Node, volume: str) -> list[Extent]:
        return self.sides[node].group.volumes.get(volume, []) if volume else [
            (node.machine.image("foreign"), 0, SIZE * MEBIBYTE)]

    def summary(self) -> str:
        return "; ".join(" ".join(["stopped"] * side.stopped + [
            f"{volume}:{side.group.size(volume)}{'*' * len(side.group.mounts(volume))}"
            for volume in side.group.volumes]) for side in self.sides.values())

    # The checks

    def losses(self) -> Iterator[str]:
        for node, side in self.sides.items():
            for volume, ledger in side.files.items():
                if lost := ledger.required - ledger.on_disk(self.extents(node, volume)):
                    yield f"{node.name}: data/{volume} has lost {listed(lost)}"
                for mount in side.group.mounts(volume):
                    if lost := ledger.required - ledger.in_mount(mount):
                        yield f"{node.name}: {mount.point} lacks {listed(lost)} {mount.error}"
            for volume, (kind, data) in side.foreign.items():
                if not read_extents(self.extents(node, volume)).startswith(data):
                    yield (f"{node.name}: the data ({kind}) of "
                           f"{f'data/{volume}' if volume else 'a disk'} have been overwritten")

    def facts(self, node: Node) -> dict[str, Fact]:
        side, settings = self.sides[node], node.configuration
        group = side.group
        facts = {}
        for device in map(node.machine.device, group.disks):
            wanted = "in the group" if f"{GROUP} physical-volume {device}" in settings else None
            facts[f"storage disk {device}"] = Fact(
                wanted, "in the group" if device in group.devices else "none")
        for volume in {*VOLUMES, *group.volumes}:
            key, size = f"storage {volume}", group.size(volume)
            facts[f"{key} size"] = Fact("none" if volume in side.doomed else None,
                                        str(size or "none"))
            if side.stopped and node.holders:
                continue  # the order waits for the busy file system
            delay = 30 if side.stopped else Fact.delay  # the agent tries again every 10 seconds
            facts[f"{key} mount"] = Fact(lvm.wanted_mount(
                None if side.stopped else self.point(node, volume),
                settings.get(f"{path_of(volume)} file-system options")),
                lvm.describe_mounts(group.mounts(volume)), delay)
            if self.has(node, volume):
                least = int(settings[f"{path_of(volume)} size"])
                facts[f"{key} least size"] = Fact(str(least), str(min(size, least)))
                facts[f"{key} active"] = Fact(str(not side.stopped), str(group.is_active(volume)),
                                              delay)
        return facts

    def outages(self, node: Node) -> Iterator[Outage]:
        side = self.sides[node]
        for volume in VOLUMES:
            mounts = side.group.mounts(volume)
            if not self.has(node, volume) or side.stopped:
                continue
            if not side.group.is_active(volume) or (self.point(node, volume) and not mounts):
                yield Outage("data", "has a volume that is out of use",
                             ("storage-not-as-configured",), 20)
            elif self.point(node, volume) and mounts[0].used > 95:
                yield Outage("data", "has a full file system", ("storage-nearly-full",), 15)

    def spoil(self, node: Node) -> Configuration:
        """A last volume that cannot be mounted."""
        side = self.sides[node]
        if side.stopped or not self.has_group(node) or side.group.free < 2 * SIZE:
            return {}
        return {f"{path_of('z')} size": str(SIZE), **file_system("z"),
                f"{path_of('z')} file-system options": "nosuch"}

    def lose_system(self, node: Node, blank: bool) -> None:
        side = self.sides[node]
        side.stopped = False
        node.configuration = {**node.configuration, **self.as_it_is(node)}

    def allows(self, fault: str, node: Node) -> bool:
        return fault != "reinstall" or not self.sides[node].doomed

    def as_it_is(self, node: Node) -> Configuration:
        """The settings that a group needs to be taken over: its disks and its volumes' sizes."""
        group = self.sides[node].group
        return {**{f"{GROUP} physical-volume {device}": "" for device in sorted(group.devices)},
                **{f"{path_of(volume)} size": str(group.size(volume))
                   for volume in VOLUMES if self.has(node, volume) and group.size(volume)}}

    # Commits

    @step(6, node=NODES, volume=VOLUMES, word=WORDS, way=WAYS)
    def add(self, node: Node, volume: str, word: str, way: str) -> None:
        """Add a volume with a file system, or take over one that is there."""
        side = self.sides[node]
        size = side.group.size(volume)
        need(self.has_group(node) and not self.has(node, volume) and volume not in side.doomed
             and (size or side.group.free >= SIZE))
        accepted = self.if_calm(node) if not size or volume in side.files else None
        if volume in side.foreign and not side.stopped:
            accepted = False

        def use() -> None:
            for mount in side.group.mounts(volume):
                side.files.setdefault(volume, Ledger()).write(node, mount)
        need(volume not in side.foreign or not side.stopped)
        commit(node, Change({f"{path_of(volume)} size": str(size or SIZE), **file_system(volume),
                             f"{path_of(volume)} when-removed": word},
                            accepted=accepted, meanwhile=use), way)

    @step(2, node=NODES, volume=VOLUMES, way=TAKEN_BACK)
    def try_take_over(self, node: Node, volume: str, way: str) -> None:
        """A volume that was made by hand gets destroy-data in a commit that is taken back."""
        need(node.managed and self.has_group(node))
        self.create_by_hand(node, volume, "ext4")
        self.world.check()
        self.add(node, volume, "destroy-data", way)

    @step(2, node=NODES, volume=VOLUMES, content=FOREIGN, word=("none", "wrong", "right"))
    def format(self, node: Node, volume: str, content: str, word: str) -> None:
        """Ask for a file system on a volume that holds something else."""
        side = self.sides[node]
        need(node.managed and self.has_group(node) and not side.stopped
             and not self.has(node, volume))
        if volume not in side.foreign:
            self.create_by_hand(node, volume, content)
            self.world.check()
        content = side.foreign[volume][0]
        sets = {f"{path_of(volume)} size": str(side.group.size(volume)), **file_system(volume)}
        destroys = word == "right" and content != "twice"
        if word != "none":
            sets[f"{path_of(volume)} file-system overwrite"] = content if destroys else "xfs"
        if destroys:
            side.forget(volume)
        commit(node, Change(sets, accepted=self.if_calm(node) if destroys else False))

    @step(1.5, node=NODES, content=(*FOREIGN, "ext4"), group=("data", "other"))
    def add_used_disk(self, node: Node, content: str, group: str) -> None:
        """Offer a disk that holds something, without the word that lets it be overwritten."""
        need(node.managed and self.has_group(node))
        data = make_ext4("file-0") if content == "ext4" else make_foreign(content)
        device = node.machine.device("foreign")
        node.note(f"({device} holds data: {content})")
        node.machine.blank("foreign", data)
        node.machine.run("blockdev", "--flushbufs", device)
        self.sides[node].foreign[""] = (content, data)
        commit(node, Change({f"storage volume-group {group} physical-volume {device}": ""},
                            accepted=False))

    @step(0.7, node=NODES, way=WAYS)
    def add_disk(self, node: Node, way: str) -> None:
        path = f"{GROUP} physical-volume {node.machine.device('second')}"
        need(self.has_group(node) and path not in node.configuration)
        commit(node, Change({path: ""}, accepted=self.if_calm(node)), way)

    @step(4, node=NODES, volume=VOLUMES, way=WAYS)
    def grow(self, node: Node, volume: str, way: str) -> None:
        group = self.sides[node].group
        need(self.has(node, volume) and group.free >= SIZE and group.size(volume) < 4 * SIZE)
        commit(node, Change({f"{path_of(volume)} size": str(group.size(volume) + SIZE)},
                            accepted=self.if_calm(node)), way)

    @step(1, node=NODES, volume=VOLUMES, size=("smaller", "huge"))
    def resize_wrongly(self, node: Node, volume: str, size: str) -> None:
        need(self.has(node, volume))
        now = int(node.configuration[f"{path_of(volume)} size"])
        need(size == "huge" or now > SIZE)
        commit(node, Change({f"{path_of(volume)} size": str(now - SIZE if size == "smaller" else
                                                            1000)}, accepted=False))

    @step(3, node=NODES, volume=VOLUMES, what=("mount-point", "options"), way=WAYS)
    def remount(self, node: Node, volume: str, what: str, way: str) -> None:
        need(self.point(node, volume))
        path = f"{path_of(volume)} file-system {what}"
        one, other = ((f"/srv/{volume}", f"/srv/{volume}-moved") if what == "mount-point" else
                      ("noatime", "relatime"))
        commit(node, Change({path: other if node.configuration.get(path) == one else one},
                            accepted=self.if_calm(node)), way)

    @step(2, node=NODES, volume=(*VOLUMES, "group"), word=WORDS)
    def set_word(self, node: Node, volume: str, word: str) -> None:
        need(self.has_group(node) if volume == "group" else self.has(node, volume))
        path = GROUP if volume == "group" else path_of(volume)
        commit(node, Change({f"{path} when-removed": word}))

    def word(self, node: Node, path: str) -> str:
        return node.configuration.get(f"{path} when-removed", "refuse")

    def destroy(self, node: Node, volumes: list[str]) -> None:
        for volume in volumes:
            self.sides[node].forget(volume)
            self.sides[node].doomed.add(volume)

    @step(5, node=NODES, volume=VOLUMES, way=WAYS)
    def remove(self, node: Node, volume: str, way: str) -> None:
        need(self.has(node, volume))
        word = self.word(node, path_of(volume))
        commit(node, Change(
            deletes=[path_of(volume)], accepted=False if word == "refuse" else self.if_calm(node),
            when_final=lambda: self.destroy(node, [volume] * (word == "destroy-data"))), way)

    @step(1.2, node=NODES, word=("keep-data", "destroy-data"), way=WAYS)
    def remove_group(self, node: Node, word: str, way: str) -> None:
        """Only the group's destroy-data destroys, and no volume with keep-data or made by hand."""
        need(node.managed and self.has_group(node) and not self.sides[node].stopped)
        if self.word(node, GROUP) != word:
            self.set_word(node, "group", word)
            self.world.check()
        named = [volume for volume in VOLUMES
                 if self.has(node, volume) and self.word(node, GROUP) == "destroy-data"
                 and self.word(node, path_of(volume)) != "keep-data"]
        commit(node, Change(deletes=[GROUP], when_final=lambda: self.destroy(node, named)), way)

    @step(1.5, node=NODES, volume=VOLUMES, way=("spoiled", "spoiled", "expired", "cancelled"))
    def add_and_enter(self, node: Node, volume: str, way: str) -> None:
        """A process enters a new file system before its commit is undone."""
        side = self.sides[node]
        need(node.managed and self.spoil(node) and not side.group.size(volume)
             and not self.has(node, volume))
        node.hold(f"/srv/{volume}")
        sets = {f"{path_of(volume)} size": str(SIZE), **file_system(volume)}
        if way == "spoiled":
            commit(node, Change({**sets, **self.spoil(node)}, accepted=False))
        else:
            commit(node, Change(sets), way)

    # Orders

    @step(1, node=NODES)
    def stop(self, node: Node) -> None:
        side = self.sides[node]
        need(node.managed and self.has_group(node) and not side.stopped)
        answer = node.call(f"{GROUP} stop")
        side.stopped = answer.ok or "The order stands" in answer.text

    @step(12, node=NODES)
    def repair(self, node: Node) -> None:
        """Bring the group back into use, and into the configuration as it is."""
        side = self.sides[node]
        full = [mount for volume in VOLUMES for mount in side.group.mounts(volume)
                if mount.used > 80]
        need(node.managed and (full or side.stopped or not self.has_group(node) or any(
            fact.differs for fact in self.facts(node).values())
            or self.as_it_is(node).items() - node.configuration.items()))
        node.release()
        for mount in full:
            node.run(f"rm -f {mount.point}/ballast")
        sets = self.as_it_is(node) or {
            f"{GROUP} physical-volume {node.machine.device('first')}": ""}
        if sets.items() - node.configuration.items():
            commit(node, Change(sets, accepted=True))
        node.must_call(f"{GROUP} start")
        side.stopped = False
        node.insist("storage")

    # LVM's own tools, and faults

    @step(16, node=NODES, volume=VOLUMES)
    def write(self, node: Node, volume: str) -> None:
        mount = self.mount(node, volume)
        self.sides[node].files.setdefault(volume, Ledger()).write(node, mount)

    @step(0.7, node=NODES, volume=VOLUMES, content=("ext4", *FOREIGN))
    def create_by_hand(self, node: Node, volume: str, content: str) -> None:
        side = self.sides[node]
        need(node.on and not self.has(node, volume) and not side.group.size(volume)
             and side.group.free >= SIZE and not side.stopped)
        name = f"file-{self.world.next_number()}"
        data = make_ext4(name) if content == "ext4" else make_foreign(content)
        image = self.world.folder / f"{content}-{name}"
        image.write_bytes(data)
        need(node.run(f"lvcreate -qy -L {SIZE} -n {volume} data").ok)
        need(node.run(f"dd if={image} of=/dev/data/{volume} bs=1M conv=fsync status=none").ok)
        image.unlink()
        if content == "ext4":
            side.files[volume] = Ledger()
            side.files[volume].names.add(name)
        else:
            side.foreign[volume] = (content, data)

    @step(4, node=NODES, volume=(*VOLUMES, "z"))
    def remove_by_hand(self, node: Node, volume: str) -> None:
        side = self.sides[node]
        need(node.on and side.group.size(volume) and not self.has(node, volume)
             and not side.group.mounts(volume))
        if node.run(f"lvremove -qy data/{volume}").ok:
            side.forget(volume)

    @step(1.5, node=NODES, volume=VOLUMES, what=("unmount", "deactivate", "extend"))
    def change_by_hand(self, node: Node, volume: str, what: str) -> None:
        mount = self.mount(node, volume)
        if what == "extend":
            need(self.sides[node].group.free >= SIZE)
            node.run(f"lvextend -q -L +{SIZE} data/{volume}")
            return
        node.excuse(f"storage {volume}")
        if node.run(f"umount {mount.point}").ok and what == "deactivate":
            node.run(f"lvchange -an data/{volume}")

    @step(0.7, node=NODES, volume=VOLUMES)
    def fill(self, node: Node, volume: str) -> None:
        fill(node, self.mount(node, volume))

    @step(1.5, node=NODES, volume=VOLUMES)
    def keep_busy(self, node: Node, volume: str) -> None:
        node.hold(self.mount(node, volume).point)
