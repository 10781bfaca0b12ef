"""A replicated volume as a promotable clone of pacemaker, with fencing of resources and nodes.

The volume's service is writer.py. DRBD has addresses of its own, so that its link can be cut alone.
The scene works with DRBD 8.4 and 9.
"""

import re
import time
from typing import Callable, Iterator, Optional

from cib import Cib
from clusters import COMMIT_WAYS, KEY, PATIENCE, make_key
from commits import Change, commit
from machines import HERE, SOURCE, Disk
from traces import Traces
from world import (NODES, SERVED, STUCK, TOLD, Complaint, Configuration, Engine, Failure, Node,
                   Outage, World, need, step)

AGENTS = {"agent.py": "resource.d/noria/volume", "drbd_handler.py": "lib/noria/drbd-handler"}
BAN = "drbd-fence-by-handler-web-data"
COPY = "cluster clone data member copy"
WRITER = "/sbin/start-stop-daemon --oknodo --pidfile /run/writer.pid"

RESOURCES = {"cluster resource power class": "stonith",
             "cluster resource power type": "fence_drill",
             "cluster resource power parameter pcmk_host_list value": "node-1 node-2",
             "cluster option dc-deadtime value": "5",
             "cluster operation-default timeout value": "120",
             "cluster clone data promotable": "true", f"{COPY} provider": "noria",
             f"{COPY} type": "volume", f"{COPY} parameter resource value": "web"}
MANAGER, FOLLOWS = "volume web cluster-manager", "volume web vrrp-instance"
ADDRESS = {FOLLOWS: "web", "vrrp instance web interface": "eth0",
           "vrrp instance web virtual-router-id": "51",
           "vrrp instance web virtual-address 10.97.0.100": ""}


def address_of(node: Node) -> str:
    return f"10.97.0.{node.number}"


class Promotable(Engine):
    """One fault at a time, but for the death of a primary that has written alone."""

    name = "promotable"
    backends = ("volume", "cluster", "vrrp")
    scenes = ("promotable",)
    disks = (Disk("web", 16),)
    evening = ("promotable-mend-link",)

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.traces = Traces(world.folder)
        self.cib = Cib()
        self.states = {node: "" for node in world.nodes}  # as 'drbdsetup events2' prints them
        self.cut = False
        self.behind: Optional[Node] = None  # its peer has acknowledged records without it
        self.fenceable_until: dict[Node, float] = {}  # a node may boot before its fencing is due
        self.harms: list[str] = []

    def prepare(self, node: Node) -> None:
        """The files of corosync outlive a boot. The CIB comes from the other node."""
        self.traces.install(node)
        for source, target in AGENTS.items():
            node.machine.put(f"/usr/lib/ocf/{target}",
                             (SOURCE / "integrations/resource-agents" / source).read_text(), 0o755)
        kept = node.machine.system / "corosync"
        kept.mkdir(exist_ok=True)
        node.machine.run("sh", "-c", f"mount --bind {kept} /etc/corosync; mkdir -p /run/lock; "
                         "install -d -o hacluster -g haclient /run/crm; modprobe drbd; "
                         f"ip address add {address_of(node)}/24 dev eth0")
        if self.cut:
            node.machine.run("ip", "route", "add", "blackhole", address_of(node.peer))
        if node.configuration:
            node.machine.run("corosync")
            node.machine.spawn("pacemakerd", "pacemakerd")

    def describe_volume(self) -> Configuration:
        sets = {"cluster-manager": "pacemaker", "connection-alarm-delay": "10",
                "net-options ping-timeout": "50", "volume 0 minor": "0",
                "volume 0 disk": self.world.nodes[0].machine.device("web"),
                "volume 0 file-system type": "ext4", "volume 0 file-system create": "true",
                "volume 0 file-system mount-point": "/mnt/web",  # a look at /srv would hang
                "service writer stop-command": f"{WRITER} --stop --retry 60",
                "service writer start-command":
                    f"{WRITER} --start --background --make-pidfile --exec /usr/bin/python3 -- -S "
                    f"{HERE}/writer.py /mnt/web/records {self.world.folder}/logs/receipts"}
        for node in self.world.nodes:
            sets |= {f"node {node.name} node-id": str(node.number),
                     f"node {node.name} address": address_of(node),
                     f"node {node.name} port": "7788"}
        return {f"volume web {path}": value for path, value in sets.items()}

    def set_up(self) -> None:
        first = self.world.nodes[0]
        cluster = {"cluster name": "drill", KEY: make_key(0), "cluster totem token": "8000",
                   "cluster quorum two-node": "true"}
        for node in self.world.nodes:
            cluster[f"cluster node {node.name} id"] = str(node.number)
            cluster[f"cluster node {node.name} link 0 address"] = node.machine.address
        self.commit_everywhere(self.describe_volume() | cluster)
        for node in () if self.world.grouped else self.world.nodes:
            node.must_call("volume web volume 0 create-metadata")
        self.wait("the disks to meet", lambda: self.states[first].count("disk:Inconsistent") == 2)
        first.must_call("volume web primary confirm use-local-data")
        self.wait("the cluster", lambda: len(self.cib.members()) == 2)
        self.commit_everywhere(RESOURCES)

    def commit_everywhere(self, sets: Configuration) -> None:
        for node in self.world.nodes[:1 if self.world.grouped else 2]:
            commit(node, Change(sets, accepted=True))

    # What is seen

    @property
    def living(self) -> list[Node]:
        return [node for node in self.world.nodes if node.on]

    @property
    def primaries(self) -> list[Node]:
        return [node for node in self.living
                if "resource name:web role:Primary" in self.states[node]]

    @property
    def in_sync(self) -> bool:
        return all(state.count("disk:UpToDate") == 2 for state in self.states.values())

    @property
    def is_whole(self) -> bool:
        return self.world.in_touch and self.in_sync and not self.cut and not any(
            node.off_duty for node in self.world.nodes)

    def receipts(self, node: Node) -> list[str]:
        file = self.world.folder / "logs" / f"receipts.{node.name}"
        return file.read_text().split("\n")[:-1] if file.exists() else []

    def is_writing(self, node: Node) -> bool:
        """The first of two new receipts may be for an earlier write."""
        before = len(self.receipts(node))
        time.sleep(1.5)
        return len(self.receipts(node)) > before + 1

    def commands(self, node: Node) -> dict[str, list[str]]:
        return {"drbd": ["drbdsetup", "events2", "--now", "all"]} | (
            {"cib": ["cibadmin", "--query"]} if node is self.living[0] else {})

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        self.states[node] = outputs.get("drbd", "")
        if "cib" in outputs:
            self.cib = Cib(outputs["cib"])

    def conclude(self) -> None:
        """Be the power switch that the fence agent asks."""
        for node in self.world.nodes:
            request = self.traces.fence_request(node)
            if not node.on:
                self.fenceable_until[node] = time.monotonic() + PATIENCE
            if not request.exists():
                continue
            if node.on and node.peer.on:
                node.note("(it is fenced)")
                was_off = time.monotonic() < self.fenceable_until.get(node, 0)
                if not (self.world.separated or was_off):
                    self.harms.append(f"{node.name} was fenced without a cause")
                node.managed = False
                node.machine.switch_off()
                self.states[node], self.cib = "", Cib()
            request.unlink()
        if self.in_sync:
            self.behind = None

    def summary(self) -> str:
        return " / ".join(" ".join(re.findall(r"(?:web role|connection|disk):(\w+)", state)) or "-"
                          for state in self.states.values())

    def unsettled(self) -> Iterator[str]:
        if self.cib.members() != {node.name for node in self.living}:
            yield "the members are not the nodes that are on"
        elif self.world.separated and len(self.living) > 1:
            yield "no node is fenced"
        else:
            yield from self.cib.work()

    def wait(self, what: str, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + PATIENCE
        while True:
            self.world.look()
            if condition():
                return
            if time.monotonic() > deadline:
                raise Failure(STUCK, what, f"waited in vain for {what}: {self.summary()}")
            time.sleep(2)

    # The checks

    def losses(self) -> Iterator[str]:
        yield from self.harms
        numbers = [number for node in self.world.nodes for number in self.receipts(node)]
        if len(set(numbers)) < len(numbers):
            yield "a node has served without an acknowledged record"
        if self.behind in self.primaries:
            yield "the node with the old data is primary"

    def complaints(self) -> Iterator[Complaint]:
        if any(self.unsettled()):
            yield Complaint(STUCK, "rest", "the cluster does not come to rest", PATIENCE)
        if self.living != [self.behind] and not any(map(self.is_writing, self.primaries)):
            yield Complaint(SERVED, "writer", "no records are written", PATIENCE)
        if any(node.off_duty == "maintenance" for node in self.primaries):
            yield Complaint(SERVED, "maintenance", "a member in maintenance is primary", PATIENCE)
        if len(self.living) < 2 or self.cut:
            return
        if not self.in_sync or self.cib.find(BAN) is not None:
            yield Complaint(STUCK, "ban", "the peer stays behind or banned", PATIENCE)
        elif self.world.in_touch and not all(node.machine.noria().ok for node in self.living):
            yield Complaint(TOLD, "false alarm", "all is well, and noria does not say so", 60)

    def outages(self, node: Node) -> Iterator[Outage]:
        if (self.cut or not node.peer.on) and not (
                node.peer.off_duty == "maintenance" or node.peer.returned_unheard):
            yield Outage("web", "is not replicated", ("volume-not-connected",), 40)

    def is_fit(self, node: Node) -> Optional[bool]:
        return False if node is self.behind else self.is_whole or None

    def allows(self, fault: str, node: Node) -> bool:
        if fault == "boot":
            return not self.world.separated
        if fault == "power-off" and (self.cut or node.off_duty):
            return self.world.in_touch and not node.peer.off_duty
        return self.is_whole and fault in ("power-off", "separate", "maintenance")

    # Steps

    def set_link(self, cut: bool) -> None:
        self.cut = cut
        for node in self.living:
            node.run(f"ip route {'add' if cut else 'del'} blackhole {address_of(node.peer)}")

    @step(5, then=("nothing", "death"))
    def cut_link(self, then: str) -> None:
        """The primary dies as soon as it has acknowledged a record that its peer lacks."""
        need(self.is_whole)
        [primary] = self.primaries
        self.set_link(True)
        self.wait("a record after the cut", lambda: self.is_writing(primary))
        if then == "death":
            self.world.power_off(primary)
        self.world.look()
        self.behind = primary.peer

    @step(2)
    def lose_primary(self) -> None:
        need(self.is_whole)
        self.world.power_off(self.primaries[0])

    @step(1)
    def leave_ban(self) -> None:
        """The constraint stays if pacemaker is down at the end of a synchronisation."""
        need(self.is_whole)
        [primary] = self.primaries
        ban = (f'<rsc_location id="{BAN}" rsc="data"><rule id="rule" role="Master" '
               'score="-INFINITY"><expression id="other" attribute="#uname" operation="ne" '
               f'value="{primary.name}"/></rule></rsc_location>')
        if not primary.run(f"cibadmin --create --scope constraints --xml-text '{ban}'").ok:
            raise Failure(STUCK, "cibadmin", "the cluster does not take a constraint")

    @step(10)
    def mend_link(self) -> None:
        need(self.cut)
        self.set_link(False)

    @step(4, node=NODES)
    def move(self, node: Node) -> None:
        need(self.is_whole and node not in self.primaries)
        node.must_call(f"cluster resource data move node {node.name}")
        self.wait("the move", lambda: self.primaries == [node])
        node.must_call("cluster resource data clear")

    @step(1, role=("manual", "vrrp"), slip=("no", "yes"), way=("expired", "rolled-back"))
    def try_cluster(self, role: str, slip: str, way: str) -> None:
        """The volume leaves the cluster. A commit gives it back, and is rolled back."""
        need(self.is_whole and self.world.grouped)
        node = self.primaries[0]
        clone = {path: value for path, value in RESOURCES.items() if " clone " in path}
        commit(node, Change(deletes=["cluster clone data"], accepted=True))
        self.wait("the stop", lambda: not self.primaries and not any(self.unsettled()))
        commit(node, Change(ADDRESS if role == "vrrp" else {}, [MANAGER], accepted=True))
        if role == "manual":
            node.must_call("volume web primary")
        self.wait("a writer", lambda: any(map(self.is_writing, self.primaries)))
        sets = {MANAGER: "pacemaker", **clone}
        deletes = [FOLLOWS, "vrrp"] if role == "vrrp" else []
        option = "cluster clone data option target-role value"
        wrong = {option: "Unpromoted"} if slip == "yes" else {}
        commit(node, Change(sets | wrong, deletes, accepted=True, meanwhile=lambda: self.wait(
            "the clone", lambda: self.cib.find("copy") is not None and not any(self.unsettled())
            and len(self.primaries) == (slip == "no"))), way)
        self.wait("the clone's end", lambda: self.cib.find("copy") is None
                  and not any(self.unsettled()))
        self.wait("a writer after the rollback", lambda: any(map(self.is_writing, self.primaries)))
        commit(node, Change(sets, deletes, accepted=True))

    @step(2, node=NODES, way=COMMIT_WAYS)
    def tune(self, node: Node, way: str) -> None:
        """A commit of the volume does not move its role."""
        need(self.is_whole)
        before = self.primaries
        buffers = str(2048 + self.world.next_number())
        commit(node, Change({"volume web net-options max-buffers": buffers}, accepted=True), way)
        self.world.check()
        if self.primaries != before:
            raise Failure(SERVED, "commit", "a commit has moved the primary")
