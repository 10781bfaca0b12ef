"""Changes of a pacemaker cluster that are safe only in the right order.

The stack is two services: 'disk' cannot stop while 'app' runs. Their resources change their names
and their form while they run.
"""

from typing import Iterator

from clusters import COMMIT_WAYS
from commits import Change, Commit
from engines.pacemaker import Cluster, describe_node
from world import (HELD, NODES, SERVED, Complaint, Configuration, Engine, Failure, Node, need,
                   step)

SERVICES = ("disk", "app")
FORMS = ("group", "other-group", "clone", "constraints", "none")
NAMES = ("aa", "ab", "ba", "bb")  # the last letters of the two resources
RESOURCES = tuple(f"{service}-{letter}" for service in SERVICES for letter in "ab")
LIMIT = "cluster option batch-limit"
SPARE = 4  # a node that has no machine


def describe_stack(form: str, names: str) -> Configuration:
    disk, app = (f"{service}-{letter}" for service, letter in zip(SERVICES, names))
    within = "cluster resource" if form == "constraints" else \
        f"cluster {form.removeprefix('other-')} stack-{form} member"
    sets: Configuration = {}
    for service, name in zip(SERVICES, (disk, app)):
        sets |= {f"{within} {name} provider": "drill", f"{within} {name} type": "trace",
                 f"{within} {name} parameter service value": service}
    sets[f"{within} {disk} parameter user value"] = "app"
    if form == "constraints":
        sets |= {"cluster order stack-order first": disk, "cluster order stack-order then": app,
                 "cluster colocation stack-place resource": app,
                 "cluster colocation stack-place with": disk}
    return {} if form == "none" else sets


def find_stack(configuration: Configuration) -> list[str]:
    """The entries that make the stack."""
    entries = {" ".join(path.split()[:3]) for path in configuration}
    return sorted(entry for entry in entries if " stack-" in entry or entry.endswith(RESOURCES))


class ClusterChanges(Engine):
    """Further steps of the engine Cluster, which has their checks."""

    name = Cluster.name
    backends = Cluster.backends
    scenes = Cluster.scenes

    @property
    def cluster(self) -> Cluster:
        return next(engine for engine in self.world.engines if isinstance(engine, Cluster))

    def complaints(self) -> Iterator[Complaint]:
        cluster = self.cluster
        entries = find_stack(cluster.living[0].configuration)
        hosts = len(set(cluster.living) - cluster.standby)
        wanted = hosts if "cluster clone stack-clone" in entries else min(1, hosts, len(entries))
        disk, app = (cluster.places(service) for service in SERVICES)
        if (disk != app or len(app) != wanted) and not any(cluster.unsettled()):
            yield Complaint(SERVED, "stack", f"disk runs on {len(disk)} nodes and app on "
                            f"{len(app)}, not both on the same {wanted}", 40)

    @step(10, node=NODES, form=FORMS, names=NAMES, way=COMMIT_WAYS)
    def restack(self, node: Node, form: str, names: str, way: str) -> None:
        """Add, delete, rename or regroup the stack."""
        change = Change(describe_stack(form, names), find_stack(node.configuration))
        need(change.applied_to(node.configuration) != node.configuration)
        self.cluster.change(node, change, way, also=RESOURCES)

    @step(1.5, node=NODES)
    def return_late(self, node: Node) -> None:
        """A member misses a commit, which another tool then changes. That change stays."""
        need(self.world.grouped and self.world.in_touch)
        cluster = self.cluster
        self.world.kill_agent(node)
        cluster.change(node.peer, Change({f"{LIMIT} value": "17"}), "plain")
        node.peer.run("crm_attribute --name=batch-limit --update=18")
        self.world.start_agent(node)
        cluster.expect_only(set(), "the return of a member")
        self.world.look()
        if cluster.cib.root.find(".//nvpair[@name='batch-limit'][@value='18']") is None:
            raise Failure(HELD, "catch-up", f"{node.name} has made an old commit again")
        cluster.change(node, Change(deletes=[LIMIT]), "plain")

    @step(2, node=NODES, returns=("off", "running"))
    def replace_node(self, node: Node, returns: str) -> None:
        """A dead node is replaced, and added again. A fourth node would take the quorum."""
        need(self.world.grouped and len(node.others) > 1)
        need(all(other.managed for other in node.others))
        cluster, other = self.cluster, node.peer
        if node.on:
            self.world.power_off(node)
        cluster.rest()
        cluster.active.clear()
        Commit(other, Change(describe_node(SPARE), accepted=False)).send("commit")
        cluster.expect_only(set(), "a refused node")
        cluster.change(other, Change(describe_node(SPARE), [f"cluster node {node.name}"]), "plain")
        other.run(f"crm_node --force --remove {node.name}")
        cluster.standby.discard(node)
        if returns == "running":
            cluster.outside.add(node)
            self.world.boot(node)
        cluster.change(other, Change(describe_node(node.number), [f"cluster node node-{SPARE}"],
                                     when_final=cluster.outside.clear), "plain")
        if not node.on:
            self.world.boot(node)
