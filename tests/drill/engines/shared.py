"""A volume group 'shop' on a disk that both nodes reach, locked by dlm or by sanlock.

'own' has an ext4 and is used by one node at a time. With dlm, 'common' has a GFS2 that both mount.
"""

import re
import time
from typing import Iterator, Optional

import lvm
from commits import TAKEN_BACK, WAYS, Change, commit
from ledger import Ledger, fill, listed
from machines import Disk
from world import (NODES, STUCK, Configuration, Engine, Fact, Failure, Mount, Node, Outage, World,
                   need, step)

GROUP = "storage volume-group shop"
VOLUMES = ("own", "common")
LOCK_WAIT = 200  # seconds: sanlock ends the locks of a lost node after 140 at most

COROSYNC = """\
totem {
  version: 2
  cluster_name: shop
  token: 8000
  crypto_cipher: none
  crypto_hash: none
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
nodelist {
""" + "".join(f"  node {{\n    name: node-{number}\n    nodeid: {number}\n"
              f"    ring0_addr: 10.99.0.{number}\n  }}\n" for number in NODES) + "}\n"

# It asks the drill to switch a node off, and waits until that is done. node-1 wins a race.
FENCE_AGENT = """#!/bin/sh
node=$(sed -n 's/^node=//p')
[ "$node" = 2 ] || sleep 10
: >"{folder}/fence.$node"
while ls "{folder}" | grep -qx "fence.$node"; do sleep 0.5; done
"""

# What a boot starts. sanlock's io_timeout is 2 seconds in place of 10.
BOOT = {"dlm": "modprobe gfs2; ln -s . /dev/misc; mkdir -p /var/lib/corosync; ulimit -l unlimited; "
               "corosync",
        "sanlock": "modprobe softdog nowayout=0; mkdir /run/sanlock /run/wdmd; wdmd; "
                   "sanlock daemon; lvmlockd --gl-type sanlock --adopt 1 --sanlock-timeout 2"}


def path_of(volume: str) -> str:
    return f"{GROUP} logical-volume {volume}"


def describe(volume: str, size: int, kind: str = "ext4") -> Configuration:
    return {f"{path_of(volume)} size": str(size), f"{path_of(volume)} file-system type": kind,
            f"{path_of(volume)} file-system mount-point": f"/srv/{volume}"}


def given_to(user: Node) -> Configuration:
    """The settings that have one node use 'own'."""
    return {f"{path_of('own')} node {user.name} activation": "exclusive",
            f"{path_of('own')} node {user.peer.name} activation": "none"}


class Shared(Engine):
    """No tool reads a GFS2 that is not mounted: its files are checked wherever it is mounted."""

    name = "shared"
    backends = ("storage",)
    scenes = ("dlm", "sanlock")
    disks = (Disk("san", 400, shared=True),)
    patterns = lvm.PATTERNS
    evening = ("shared-repair",)

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.dlm = world.scene == "dlm"
        self.groups = {node: lvm.Group(node, "shop", ("san",)) for node in world.nodes}
        self.files = {volume: Ledger() for volume in VOLUMES}
        self.stopped: set[Node] = set()  # by an order
        self.lockspaces = {node: "" for node in world.nodes}  # as dlm_tool lists them

    def prepare(self, node: Node) -> None:
        lvm.prepare(node, self.groups[node].disks, shared=True)
        if self.dlm:
            node.machine.put("/etc/corosync/corosync.conf", COROSYNC)
            node.machine.put("/usr/sbin/fence_drill", FENCE_AGENT.format(folder=self.world.folder),
                             0o755)
        node.machine.run("sh", "-c", BOOT[self.world.scene])
        if self.dlm and node.peer.on and node.peer.configuration:  # it joins a cluster that runs
            node.machine.run("timeout", "40", "sh", "-c",
                             "until corosync-quorumtool; do sleep 1; done")

    def set_up(self) -> None:
        first = self.world.nodes[0]
        sets = {f"{GROUP} lock-type": self.world.scene,
                f"{GROUP} physical-volume {first.machine.device('san')}": "",
                **describe("own", 4), **given_to(first)}
        if self.dlm:
            sets |= {"cluster watch": "false",  # corosync runs without a cluster manager
                     "storage lock-manager fencing": "agent",
                     "storage lock-manager fence-agent": "/usr/sbin/fence_drill",
                     **describe("common", 32, "gfs2"), f"{path_of('common')} activation": "shared",
                     f"{path_of('common')} file-system gfs2 journal-size": "8"}
        else:
            sets |= {f"storage lock-manager host node-{number} id": number for number in NODES}
        for node in self.world.nodes:
            if self.dlm:
                node.machine.run("sh", "-c", "until corosync-quorumtool; do sleep 1; done")
            commit(node, Change(sets, accepted=True))
        for volume in self.volumes(first):
            self.write(first, volume)

    # What is seen

    def commands(self, node: Node) -> dict[str, list[str]]:
        alone = self.dlm and (self.world.separated or not node.peer.on)
        return self.groups[node].commands() | ({"dlm": ["dlm_tool", "ls"]} if alone else {})

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        self.groups[node].see(outputs)
        self.lockspaces[node] = outputs.get("dlm", "")

    def conclude(self) -> None:
        """Be the power switch that the fence agent asks."""
        for node in reversed(self.world.nodes):
            request = self.world.folder / f"fence.{node.number}"
            if not request.exists():
                continue
            if node.peer.on:
                node.note("(it is fenced)")
                node.managed = False
                node.machine.switch_off()
                node.texts, node.mounts = {}, []
            request.unlink()

    def volumes(self, node: Node) -> list[str]:
        return [volume for volume in VOLUMES if f"{path_of(volume)} size" in node.configuration]

    def wants(self, node: Node, volume: str) -> bool:
        """Whether the configuration has a node use a volume."""
        return volume in self.volumes(node) and node.configuration.get(
            f"{path_of(volume)} node {node.name} activation") != "none"

    def user(self) -> Node:
        """The node that has 'own' active, without which a step is left out."""
        users = [node for node in self.world.nodes if self.groups[node].is_active("own")]
        need(users)
        return users[0]

    def mount(self, node: Node, volume: str) -> Mount:
        need(self.groups[node].mounts(volume))
        return self.groups[node].mounts(volume)[0]

    def if_calm(self) -> Optional[bool]:
        """True if nothing is there that could make a valid commit fail."""
        users = [node for node in self.world.nodes if self.wants(node, "own")]
        return (not self.stopped and len(users) == 1 and all(
            node.managed and not node.holders and not any(self.outages(node))
            and not any(fact.differs for fact in node.facts.values()) and not self.sizes(node)
            for node in self.world.nodes)) or None

    def sizes(self, node: Node) -> Configuration:
        """The settings that volumes need which have grown behind the node's back."""
        sizes = {f"{path_of(volume)} size": str(self.groups[node].size(volume))
                 for volume in self.volumes(node)}
        return dict(sizes.items() - node.configuration.items())

    def summary(self) -> str:
        return "; ".join(" ".join(["stopped"] * (node in self.stopped) + [
            f"{volume}:{group.size(volume)}{'*' * len(group.mounts(volume))}"
            for volume in group.volumes]) for node, group in self.groups.items())

    # The checks

    def unsettled(self) -> Iterator[str]:
        for node, text in self.lockspaces.items():
            if re.search(r"^(members +1 2|new change)", text, re.M):
                yield f"dlm's recovery on {node.name}"

    def losses(self) -> Iterator[str]:
        if all(group.is_active("own") for group in self.groups.values()):
            yield "shop/own is active on both nodes"
        recovers = any(self.unsettled())
        for node, group in self.groups.items():
            ledger = self.files["own"]
            if node.on and (lost := ledger.required - ledger.on_disk(group.volumes.get("own", []))):
                yield f"shop/own has lost {listed(lost)}"
            for volume, ledger in self.files.items():
                if node.on and ledger.names and not group.size(volume):
                    yield f"shop/{volume} is gone"
                for mount in group.mounts(volume):
                    if not recovers and (lost := ledger.required - ledger.in_mount(mount)):
                        yield f"{node.name}: {mount.point} lacks {listed(lost)} {mount.error}"

    def facts(self, node: Node) -> dict[str, Fact]:
        group, settings = self.groups[node], node.configuration
        facts = {}
        for volume in (*VOLUMES, "more", "z"):
            key, path = f"shared {volume}", f"{path_of(volume)} file-system"
            used = node not in self.stopped and (
                self.wants(node, volume) if volume in VOLUMES else f"{path} type" in settings)
            taken = used and volume == "own" and self.groups[node.peer].is_active(volume)
            facts[f"{key} size"] = Fact(None, str(group.size(volume) or "none"))
            if node in self.stopped and node.holders:
                continue  # the order waits for the busy file system
            delay = 30 if node in self.stopped else 0  # the agent tries again every 10 seconds
            facts[f"{key} mount"] = Fact(lvm.wanted_mount(
                settings[f"{path} mount-point"] if used and not taken else None,
                settings.get(f"{path} options")), lvm.describe_mounts(group.mounts(volume)),
                LOCK_WAIT if used else delay)
            if volume in self.volumes(node):
                least = int(settings[f"{path_of(volume)} size"])
                facts[f"{key} least size"] = Fact(str(least), str(min(group.size(volume), least)))
                if not used:
                    facts[f"{key} active"] = Fact("False", str(group.is_active(volume)),
                                                  max(delay, Fact.delay))
        return facts

    def outages(self, node: Node) -> Iterator[Outage]:
        for volume in self.volumes(node):
            mounts = self.groups[node].mounts(volume)
            if node in self.stopped:
                continue
            if self.wants(node, volume) and not mounts:
                yield Outage("shop", "has a volume that is out of use",
                             ("storage-not-as-configured",), 20 if self.dlm else 50)
            elif mounts and mounts[0].used > 95:
                yield Outage("shop", "has a full file system", ("storage-nearly-full",), 15)

    def spoil(self, node: Node) -> Configuration:
        """A last volume that cannot be mounted."""
        return {**describe("z", 4), f"{path_of('z')} file-system options": "nosuch"} \
            if self.if_calm() else {}

    def allows(self, fault: str, node: Node) -> bool:
        """A node of two that is alone has no quorum after a boot, so one of them always stays."""
        if fault == "boot":
            return not (self.dlm and self.world.separated)
        if self.dlm and (self.stopped or self.world.separated):
            return False
        return node.managed and node.peer.managed

    def lose_system(self, node: Node, blank: bool) -> None:
        self.stopped.discard(node)
        node.configuration = {**node.configuration, **self.sizes(node), **given_to(node.peer)}

    # Commits

    @step(6, node=NODES, volume=VOLUMES, way=WAYS)
    def grow(self, node: Node, volume: str, way: str) -> None:
        size, calm = self.groups[node].size(volume), self.if_calm()
        need(self.groups[node].mounts(volume) and size < (24 if volume == "own" else 96))
        sets = {f"{path_of(volume)} size": str(size + (4 if volume == "own" else 32))}
        if commit(node, Change(sets, accepted=calm), way):
            self.world.check()
            commit(node.peer, Change(sets, accepted=calm))

    @step(10, node=NODES, volume=VOLUMES, what=("mount-point", "options"), way=WAYS)
    def remount(self, node: Node, volume: str, what: str, way: str) -> None:
        need(volume in self.volumes(node))
        path = f"{path_of(volume)} file-system {what}"
        one, other = ((f"/srv/{volume}", f"/srv/{volume}-moved") if what == "mount-point" else
                      ("noatime", "relatime"))
        commit(node, Change({path: other if node.configuration.get(path) == one else one},
                            accepted=self.if_calm()), way)

    @step(8, way=WAYS)
    def hand_over(self, way: str) -> None:
        node, calm = self.user(), self.if_calm()
        if commit(node, Change(given_to(node.peer), accepted=calm), way):
            self.world.check()
            commit(node.peer, Change(given_to(node.peer), accepted=calm))

    @step(4)
    def claim(self) -> None:
        """A node asks for the volume that the other one uses."""
        node = self.user().peer
        need(self.if_calm())
        commit(node, Change(given_to(node), accepted=False))

    @step(30, node=NODES)
    def take_over(self, node: Node) -> None:
        """A node asks for the volume of one that is lost; it may have to wait for the lock."""
        need(not node.peer.on and not self.wants(node, "own"))
        node.excuse("shared own mount")
        if commit(node, Change(given_to(node))):
            node.excused.clear()

    @step(4, node=NODES, way=TAKEN_BACK)
    def try_volume(self, node: Node, way: str) -> None:
        need(self.if_calm())
        commit(node, Change({**describe("more", 4), f"{path_of('more')} when-removed":
                             "destroy-data"}, accepted=True), way)
        self.world.check()
        node.run("sh -c 'lvchange -an shop/more; lvremove -qy shop/more'")

    @step(4, node=NODES, volume=VOLUMES, way=("expired", "cancelled", "restarted", "spoiled"))
    def try_removal(self, node: Node, volume: str, way: str) -> None:
        """destroy-data, in a commit that never becomes final."""
        need(node.managed and volume in self.volumes(node))
        if commit(node, Change({f"{path_of(volume)} when-removed": "destroy-data"})):
            commit(node, Change(deletes=[path_of(volume)]), way)

    # Orders, LVM's own tools, and faults

    @step(3, node=NODES)
    def stop(self, node: Node) -> None:
        need(node.managed and node.peer.on and node not in self.stopped)
        answer = node.call(f"{GROUP} stop")
        if answer.ok or "The order stands" in answer.text:
            self.stopped.add(node)

    @step(25)
    def repair(self) -> None:
        """Give both nodes the same configuration, and bring the group back into use."""
        nodes = self.world.nodes
        need(all(node.managed for node in nodes) and not (self.dlm and self.world.separated)
             and not self.if_calm())
        user = next((node for node in nodes if self.groups[node].is_active("own")), nodes[0])
        for node in (user.peer, user):
            node.release()
            for mount in node.mounts:
                if mount.used > 80:
                    node.run(f"rm -f {mount.point}/ballast")
            sets = {**self.sizes(node), **given_to(user)}
            if sets.items() - node.configuration.items():
                commit(node, Change(sets, accepted=True))
            node.must_call(f"{GROUP} start")
            self.stopped.discard(node)
            node.insist("shared")

    @step(25, node=NODES, volume=VOLUMES)
    def write(self, node: Node, volume: str) -> None:
        self.files[volume].write(node, self.mount(node, volume))

    @step(4, node=NODES, volume=VOLUMES)
    def unmount_by_hand(self, node: Node, volume: str) -> None:
        point = self.mount(node, volume).point
        node.excuse(f"shared {volume}")
        node.run(f"umount {point}")

    @step(2, node=NODES)
    def kill_lvmlockd(self, node: Node) -> None:
        """The agent has to start it again, and the new one takes over the locks."""
        need(self.if_calm())
        node.run("sh -c 'kill -KILL $(cat /run/lvmlockd.pid)'")
        deadline = time.monotonic() + LOCK_WAIT
        while not re.search(r"^LS .*lvm_shop", node.machine.run("lvmlockctl", "--info").text, re.M):
            if time.monotonic() > deadline:
                raise Failure(STUCK, "lvmlockd", f"{node.name} has no lvmlockd with the lockspace "
                              "of shop")
            time.sleep(2)

    @step(2, node=NODES)
    def fill(self, node: Node) -> None:
        fill(node, self.mount(node, "own"))

    @step(4, node=NODES, volume=VOLUMES)
    def keep_busy(self, node: Node, volume: str) -> None:
        node.hold(self.mount(node, volume).point)
