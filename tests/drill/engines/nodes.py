"""Faults of a whole node, and of the switch. They are part of every scene."""

import shutil
import time

from checks import SLACK
from commits import Change, commit
from world import NODES, STUCK, Engine, Failure, Node, need, step


class Nodes(Engine):
    """Steps that mend weigh more than their faults, so that most of the day something works."""

    name = "node"
    evening = ("node-join", *(f"node-{kind} node={number}" for number in NODES
                              for kind in ("boot", "start-agent", "release")))

    def is_fair(self, fault: str, node: Node) -> bool:
        return all(engine.allows(fault, node) for engine in self.world.engines)

    def summary(self) -> str:
        return " ".join(["separated"] * self.world.separated + [
            f"{node.name} {'without agent' if node.on else 'off'}"
            for node in self.world.nodes if not node.managed])

    @step(1.5, node=NODES, restart=("now", "now", "later"))
    def kill_agent(self, node: Node, restart: str) -> None:
        need(node.managed and self.world.may_lose_agent)
        self.world.kill_agent(node)
        if restart == "now":
            self.world.start_agent(node)

    @step(25, node=NODES)
    def start_agent(self, node: Node) -> None:
        need(node.on and not node.managed)
        self.world.start_agent(node)

    @step(1, node=NODES)
    def power_off(self, node: Node) -> None:
        need(node.on and self.is_fair("power-off", node))
        self.world.power_off(node)

    @step(25, node=NODES)
    def boot(self, node: Node) -> None:
        need(not node.on and self.is_fair("boot", node))
        self.world.boot(node)

    @step(1.2, node=NODES, disks=("kept", "blank"))
    def reinstall(self, node: Node, disks: str) -> None:
        """The node loses all that the agent has stored, and gets its configuration from a file."""
        need(node.managed and self.is_fair("reinstall", node))
        self.world.power_off(node)
        self.world.check()
        node.note(f"(it is installed anew; its replicated disks are {disks})")
        shutil.rmtree(node.machine.system / "state")
        for engine in self.world.engines:
            engine.lose_system(node, disks == "blank")
        former, node.configuration = node.configuration, {}
        self.world.boot(node)
        node.facts = {}
        for engine in self.world.engines:
            engine.admit(node)
        commit(node, Change(former, accepted=True))

    @step(0.8)
    def separate(self) -> None:
        """Cut all links between the nodes."""
        need(not self.world.separated and self.is_fair("separate", self.world.nodes[0]))
        self.set_switch(True)

    @step(12)
    def join(self) -> None:
        need(self.world.separated)
        self.set_switch(False)

    def set_switch(self, separated: bool) -> None:
        self.world.note(f"(all links between the nodes are {'cut' if separated else 'back'})")
        self.world.separated = separated
        self.world.lab.separate(separated)
        for node in self.world.nodes:
            node.touched = True

    @step(8, node=NODES)
    def release(self, node: Node) -> None:
        """End the processes that keep file systems busy."""
        need(node.holders)
        node.release()

    @step(0)
    def all_well(self) -> None:
        """When the engines have nothing to report, noria has to say so, too."""
        for node in self.world.nodes:
            need(node.managed and not any(
                any(engine.outages(node)) for engine in self.world.engines))
        for node in self.world.nodes:
            node.note("noria")
            deadline = time.monotonic() + 15 + SLACK
            while not (status := node.machine.noria()).text.startswith("All is well"):
                if time.monotonic() > deadline:
                    raise Failure(STUCK, "not well", f"all is mended, and {node.name} says: "
                                  f"{status.text.splitlines()[0]}")
                time.sleep(1)
