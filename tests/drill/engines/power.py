"""Losses of power inside other steps of the scene 'pair', and boots with renamed disks."""

import concurrent.futures
import time
from typing import Callable

from checks import SLACK, has_alarm
from commits import Change, commit
from engines import storage
from engines.volumes import FORCE, Volumes
from ledger import Ledger, listed
from replicas import RESOURCES, path_of
from world import DATA, NODES, STUCK, TOLD, Engine, Failure, Node, need, step

DELAYS = ("0", "300", "1000")  # milliseconds

# mke2fs writes the superblock last. This one leaves the device as it is just before, and waits.
MKFS = "/usr/sbin/mkfs.ext4"
UNFINISHED_MKFS = """#!/bin/sh
for word; do case $word in /dev/*) device=$word ;; esac; done
mke2fs -t ext4 "$@" && dd if=/dev/zero of="$device" bs=1024 seek=1 count=1 conv=fsync || exit
: >{flag}
exec sleep infinity
"""


class Power(Engine):
    """It has only steps. The checks are those of the volumes and of the storage."""

    name = "power"
    scenes = ("pair",)

    @property
    def volumes(self) -> Volumes:
        return next(each for each in self.world.engines if isinstance(each, Volumes))

    @property
    def groups(self) -> storage.Storage:
        return next(each for each in self.world.engines if isinstance(each, storage.Storage))

    def need_calm(self) -> None:
        need(self.world.in_sync or not self.world.grouped)
        need(not self.volumes.yielded and all(
            self.volumes.if_calm(node, resource) and not node.off_duty
            for node in self.world.nodes for resource in RESOURCES))

    def wait_for(self, condition: Callable[[], object], failure: Failure) -> None:
        deadline = time.monotonic() + 15 + SLACK
        while True:
            self.world.look()
            if condition():
                return
            if time.monotonic() > deadline:
                raise failure
            time.sleep(2)

    def fail_in_mkfs(self, node: Node, command: Callable[[], object]) -> None:
        """Run a command that makes a file system, and reboot the node in the middle of that."""
        flag = self.world.folder / f"mkfs-{self.world.next_number()}"
        node.machine.run("rm", MKFS)
        node.machine.put(MKFS, UNFINISHED_MKFS.format(flag=flag), 0o755)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            client = pool.submit(command)
            while not client.done() and not flag.exists():
                time.sleep(0.1)
            self.world.power_off(node)
        if not flag.exists():
            raise Failure(STUCK, "mkfs", f"{node.name} has not begun to make a file system")
        self.world.boot(node)
        self.world.wait_for_group()

    @step(1.5, node=NODES, what=("mount-point", "max-buffers", "add", "grow"), delay=DELAYS)
    def in_commit(self, node: Node, what: str, delay: str) -> None:
        self.need_calm()
        way = f"unplugged-{delay}"
        if what == "add":
            self.groups.add(node, "b", "keep-data", way)
        elif what == "grow":
            self.groups.grow(node, "a", way)
        else:
            self.volumes.change(node, "web", way, what)

    @step(0.8, node=NODES, delay=DELAYS)
    def in_hand_over(self, node: Node, delay: str) -> None:
        """The node may be the giver or the taker."""
        self.need_calm()
        self.volumes.hand_over("web")
        time.sleep(int(delay) / 1000)
        self.world.power_off(node)

    @step(0.6, node=NODES, volume=storage.VOLUMES)
    def in_new_logical_volume(self, node: Node, volume: str) -> None:
        """The commit is lost. Its repetition needs the word that overwrites the remains."""
        groups, path = self.groups, storage.path_of(volume)
        group = groups.sides[node].group
        self.need_calm()
        need(groups.has_group(node) and groups.is_calm(node) and not groups.has(node, volume)
             and not group.size(volume) and group.free >= storage.SIZE)
        sets = {f"{path} size": str(storage.SIZE), **storage.file_system(volume)}
        self.fail_in_mkfs(node, lambda: node.configure(*Change(sets).lines(node), "commit"))
        self.world.check()
        commit(node, Change({**sets, f"{path} file-system overwrite": "unknown"}, accepted=True))
        groups.write(node, volume)

    @step(1.2, node=NODES, when=("after-commit", "in-mkfs"))
    def in_new_volume(self, node: Node, when: str) -> None:
        """The volume has to come into use all the same. The step then removes it."""
        volumes, world, path = self.volumes, self.world, path_of("new")
        self.need_calm()
        need(world.grouped and not any(volumes.state(at, "new").up for at in world.nodes))
        volumes.files["new", "0"] = Ledger()
        for at in world.nodes:
            volumes.blank(at, volumes.disk(at, "new", "0"))
        change = Change(volumes.describe(node, "new"))
        if not node.configure(*change.lines(node), "commit").ok:
            raise Failure(STUCK, "answer", f"{node.name} refuses a new volume")
        node.configuration = change.applied_to(node.configuration)
        if when == "after-commit":
            world.power_off(node)
            world.boot(node)
        world.wait_for_group()
        self.wait_for(lambda: all(
            [device.peer_disk for device in volumes.state(at, "new").devices.values()]
            == ["Inconsistent"] for at in world.nodes),
            Failure(STUCK, "new disk", "a disk of the new volume stays unattached"))
        for at in world.nodes:
            volumes.initialise(at, "new", "0")
        if when == "in-mkfs":
            self.fail_in_mkfs(node, lambda: node.call(f"{path} {FORCE}"))
            self.repeat_mkfs(node)
        node.must_call(f"{path} {FORCE}")
        world.check()
        volumes.write(node, "new")
        node.must_call(f"{path} secondary")
        commit(node, Change(deletes=[path], accepted=True))

    def repeat_mkfs(self, node: Node) -> None:
        """Do what the refusal says."""
        self.wait_for(lambda: self.volumes.state(node, "new").in_sync,
                      Failure(STUCK, "new sync", "the new volume is not synchronised"))
        command = f"mkfs -t ext4 /dev/drbd{self.volumes.state(node, 'new').devices['0'].minor}"
        if command not in " ".join(node.call(f"{path_of('new')} primary").text.split()):
            raise Failure(TOLD, "mkfs", f"{node.name} does not say how to finish the file system")
        node.run(command)

    @step(1.2, node=NODES, disks=("replicated", "replicated", "physical"))
    def rename_disks(self, node: Node, disks: str) -> None:
        """Two disks have each other's names for one boot."""
        self.need_calm()
        need(disks == "replicated" or self.groups.is_calm(node))
        names = [self.volumes.disk(node, resource, "0") for resource in RESOURCES] \
            if disks == "replicated" else [node.machine.device(one) for one in ("first", "foreign")]
        self.world.power_off(node)
        node.note(f"({' and '.join(names)} swap their names)")
        node.machine.plug_disks(names)
        self.world.boot(node)
        (self.expect_detached if disks == "replicated" else self.expect_own_files)(node)
        self.world.power_off(node)
        node.note("(the disks have their names back)")
        node.machine.plug_disks()
        self.world.boot(node)

    def expect_detached(self, node: Node) -> None:
        def is_told() -> bool:
            status = node.machine.noria().text
            for resource in RESOURCES:
                device = self.volumes.state(node, resource).devices.get("0")
                if device and device.disk != "Diskless":
                    raise Failure(DATA, "renamed", f"{node.name}: {resource} has another's disk")
            return all(has_alarm(status, "volume-diskless", resource) for resource in RESOURCES)
        self.wait_for(is_told, Failure(TOLD, "renamed", f"{node.name} reports no renamed disks"))

    def expect_own_files(self, node: Node) -> None:
        """The logical volumes are mounted with their own files, or an alarm stands."""
        side = self.groups.sides[node]
        wanted = [volume for volume in side.files if self.groups.point(node, volume)]
        self.wait_for(lambda: all(map(side.group.mounts, wanted))
                      or has_alarm(node.machine.noria().text, "storage-"),
                      Failure(TOLD, "renamed", f"{node.name} lacks a mount, and has no alarm"))
        for volume, ledger in side.files.items():
            for mount in side.group.mounts(volume):
                if lost := ledger.required - ledger.in_mount(mount):
                    raise Failure(DATA, "renamed", f"{mount.point} lacks {listed(lost)}")
