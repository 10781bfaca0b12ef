"""The replicated volumes of the drill; their steps and checks are in engines/volumes.py.

'hand' has external metadata, and roles that an operator sets. 'web' has internal metadata and a
service, and follows a VRRP instance. 'new' exists only in commits that are taken back.
"""

import dataclasses
import subprocess
import time
from typing import Optional

import drbd
import shop
from ledger import Ledger
from machines import DRBD9, HERE, MEBIBYTE, Disk
from world import NODES, Configuration, Engine, Mount, Node, World, need

RESOURCES = ("hand", "web")
MINORS = {"hand": 0, "web": 2, "new": 4}  # of volume 0
SIZE = 4  # mebibytes of a disk
ADDRESS = "10.99.0.100"
INSTANCE = "vrrp instance web"
# Short, and yet long enough for guests that share a processor with many others.
TIMERS = {"ping-int": "2", "connect-int": "2", "timeout": "19", "ping-timeout": "20"}
OUTDATING = 35  # seconds after which a secondary knows that its primary goes on without it

# The service works in the volume, and holds a lock there that /proc/locks shows.
SERVICE = "/usr/local/bin/drill-service"
SERVICE_SCRIPT = """#!/bin/sh
runs() { read -r pid </run/drill-service && [ -e "/proc/$pid/cwd" ]; } 2>/dev/null
case $1 in
start)
  runs && exit
  while read -r _ point _; do case $point in /srv/web*) cd "$point" && found=yes ;; esac
  done </proc/mounts
  [ "$found" ] && exec 9<. && flock -n 9 || exit
  setsid /usr/bin/python3 -IS SHOP </dev/null >/dev/null 2>&1 &
  echo $! >/run/drill-service ;;
stop) while runs; do kill "$pid"; sleep 0.05; done ;;
status) runs ;;
esac
""".replace("SHOP", str(HERE / "shop.py"))


def path_of(resource: str, volume: Optional[str] = None) -> str:
    return f"volumes resource {resource}" + (f" volume {volume}" if volume else "")


@dataclasses.dataclass
class Replica:
    """The model of a resource on one node."""

    state: drbd.Resource = dataclasses.field(default_factory=drbd.Resource)
    order: str = ""
    led_alone: bool = False  # it was primary without its peer, and has not met the peer since
    behind: bool = False  # the agent can know that its data may be old, so it must not promote
    left_since: float = 0  # since when its primary has been out of reach and VRRP master
    starved: bool = False  # it was primary without data, so its file systems may have given up


class Replicas(Engine):
    """The settings of the resources, and what the drill knows of them on both nodes."""

    disks = (*(Disk(name, SIZE) for name in ("hand-0", "hand-1", "hand-spare", "web-0", "web-spare",
                                             "new-0", "new-1")), Disk("hand-meta", 2))
    patterns = ("/proc/drbd", "/proc/net/fib_trie", "/proc/locks")

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.replicas = {(node, name): Replica() for node in world.nodes for name in MINORS}
        self.files = {(name, volume): Ledger() for name in MINORS for volume in "01"}
        self.new_disks: set[tuple[Node, str]] = set()  # devices that wait for create-metadata
        self.yielded: set[Node] = set()  # they have the order fail-over
        self.reinstalled: set[Node] = set()  # to them, a disk without metadata is no alarm
        self.shown: dict[Node, tuple[object, str]] = {}  # when drbdsetup has shown what
        self.cut = False

    def prepare(self, node: Node) -> None:
        node.machine.put(SERVICE, SERVICE_SCRIPT, 0o755)
        node.machine.run("sh", "-c", f"modprobe drbd; ip address add 10.98.0.{node.number}/24 "
                         "dev eth0")
        if DRBD9:
            node.machine.run("modprobe", "drbd_transport_tcp")
        if self.cut:
            self.route(node)

    def route(self, node: Node) -> None:
        """While the link is cut, replication is sent to a station that does not exist."""
        words = ("replace {} lladdr 02:00:00:00:00:01 nud permanent" if self.cut else "del {}")
        node.machine.run("ip", "neigh", *words.format(f"10.98.0.{node.peer.number}").split(),
                         "dev", "eth0")

    def describe(self, node: Node, resource: str, volumes: str = "0") -> Configuration:
        """The settings of a resource. Replication has a network of its own."""
        path = path_of(resource)
        sets = {f"{path} net-options {name}": value for name, value in TIMERS.items()}
        sets |= {f"{path} connection-alarm-delay": "1", f"{path} resync-options c-plan-ahead": "0",
                 f"{path} resync-options resync-rate": "80000",
                 f"{path} resync-options c-min-rate": "0",
                 f"{path} net-options csums-alg": "crc32c"}
        for number in NODES:
            sets[f"{path} node node-{number} address"] = f"10.98.0.{number}"
            sets[f"{path} node node-{number} port"] = str(7700 + MINORS[resource])
        for volume in volumes:
            sets |= self.describe_volume(node, resource, volume)
        return sets

    def describe_volume(self, node: Node, resource: str, volume: str) -> Configuration:
        path, device = path_of(resource, volume), node.machine.device(f"{resource}-{volume}")
        self.new_disks.add((node, device))
        return {f"{path} minor": str(MINORS[resource] + int(volume)), f"{path} disk": device,
                f"{path} file-system type": "ext4", f"{path} file-system create": "true",
                f"{path} file-system mount-point": f"/srv/{resource}-{volume}"}

    def commands(self, node: Node) -> dict[str, list[str]]:
        return {"events": ["drbdsetup", "events2", "--now"]} if DRBD9 else {}

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        proc = node.texts.get("/proc/drbd", "")
        states = drbd.parse_events(outputs.get("events", "")) if DRBD9 else drbd.parse_states(proc)
        version = (node.deeds, states, time.monotonic() // 15)
        if self.shown.get(node, (None,))[0] != version:  # to start a program costs much
            self.shown[node] = version, node.machine.run("drbdsetup", "show").text if proc else ""
        found = drbd.parse(self.shown[node][1], states)
        for resource in MINORS:
            self.replicas[node, resource].state = found.get(resource, drbd.Resource())

    def conclude(self) -> None:
        for (node, resource), replica in self.replicas.items():
            state = replica.state
            if state.in_sync and self.state(node.peer, resource).in_sync:
                replica.behind = replica.led_alone = False
                for volume in state.devices:
                    self.files[resource, volume].end_excuses(self.held(node, resource, volume))
            elif state.primary:
                replica.led_alone |= not state.connected
                replica.behind &= bool(self.lacks(node, resource))
                replica.starved |= not state.has_data
            elif not state.up:
                replica.behind |= not replica.led_alone
            replica.starved &= state.primary
            left = (resource == "web" and node.managed and state.up and not state.primary
                    and not state.connected and self.state(node.peer, resource).primary
                    and self.is_master(node.peer) and not self.world.separated)
            replica.left_since = (replica.left_since or time.monotonic()) if left else 0
            replica.behind |= left and time.monotonic() - replica.left_since > OUTDATING

    def state(self, node: Node, resource: str) -> drbd.Resource:
        return self.replicas[node, resource].state

    def is_master(self, node: Node) -> bool:
        return f" {ADDRESS}\n" in node.texts.get("/proc/net/fib_trie", "")

    def serves(self, node: Node) -> bool:
        return " 93:" in node.texts.get("/proc/locks", "")  # DRBD's major number

    def is_client_served(self) -> bool:
        """Separated nodes have a client on each side, which knows nothing of the other node."""
        if not self.world.separated:
            return shop.is_served(ADDRESS)
        subprocess.run(["ip", "neigh", "flush", "to", ADDRESS], check=False)
        return any(shop.is_served(node.machine.address)
                   for node in self.world.nodes if self.is_master(node))

    def has_service(self, node: Node, resource: str) -> bool:
        return f"{path_of(resource)} service shop start-command" in node.configuration

    def volumes(self, node: Node, resource: str) -> list[str]:
        """The numbers of those that are configured."""
        return [volume for volume in "01"
                if f"{path_of(resource, volume)} minor" in node.configuration]

    def disk(self, node: Node, resource: str, volume: str) -> str:
        return node.configuration.get(f"{path_of(resource, volume)} on-node {node.name} disk",
                                      node.machine.device(f"{resource}-{volume}"))

    def held(self, node: Node, resource: str, volume: str) -> set[str]:
        """The files on a node's disk, also while the node is off."""
        ledger = self.files[resource, volume]
        return ledger.on_disk([(node.machine.image(self.disk(node, resource, volume)), 0,
                                SIZE * MEBIBYTE)]) if ledger.names else set()

    def lacks(self, node: Node, resource: str) -> set[str]:
        return {name for volume in "01" for name in self.files[resource, volume].required
                - self.held(node, resource, volume)}

    def mounts(self, node: Node, resource: str, volume: str) -> list[Mount]:
        minor = MINORS[resource] + int(volume)
        return [mount for mount in node.mounts
                if mount.device in (f"/dev/drbd{minor}", f"/dev/drbd{minor + 10}")]

    def mount(self, node: Node, resource: str) -> Mount:
        """The mount of volume 0, without which a step is left out."""
        need(self.mounts(node, resource, "0"))
        return self.mounts(node, resource, "0")[0]

    def primary_of(self, resource: str) -> Node:
        nodes = [node for node in self.world.nodes if self.state(node, resource).primary]
        need(nodes)
        return nodes[0]

    def is_redundant(self, resource: str) -> bool:
        """Whether either node may lose its disks."""
        return not self.cut and not self.world.separated and all(
            node.managed and self.state(node, resource).in_sync and not self.lacks(node, resource)
            and not self.replicas[node, resource].order for node in self.world.nodes)

    def is_planned(self, node: Node, resource: str) -> bool:
        """Whether a node may know of an order or a maintenance that parts it from its peer."""
        peer = node.peer
        return bool(self.replicas[node, resource].order) or self.world.grouped and (
            bool(self.replicas[peer, resource].order) and self.world.in_touch
            or (peer.off_duty == "maintenance" or peer.returned_unheard)
            and not self.state(node, resource).connected)

    def if_calm(self, node: Node, resource: str) -> Optional[bool]:
        """True if nothing is there that could make a valid commit or order fail."""
        return (self.is_redundant(resource) and not node.holders and not node.peer.holders
                and not any(self.replicas[at, resource].starved for at in node.reach)
                and not any(fact.differs for at in node.reach for fact in at.facts.values())
                ) or None

    def summary(self) -> str:
        return "cut " * self.cut + "; ".join(
            f"{resource} " + " / ".join(
                str(self.state(node, resource))
                + " master" * (resource == "web" and self.is_master(node))
                for node in self.world.nodes) for resource in RESOURCES)
