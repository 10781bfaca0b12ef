"""The nodes as a device group: the join, catch-ups, readiness and maintenance.

The drill records a commit for the node that made it. The peer's record follows when both members
say that they are in sync, and the other engines then hold the peer to it.
"""

import dataclasses
import re
import time
from typing import Iterator, Optional

from checks import SLACK
from machines import Answer
from managers import Session
from sharing import OVERRIDDEN, is_shared, merge, shared_part
from world import (HELD, NODES, SERVED, STUCK, TOLD, Complaint, Engine, Failure, Node, World, need,
                   step)

STATUS = '<device-group xmlns="urn:noria:yang:noria-device-group"><status/></device-group>'
FAILURE_TIMEOUT = 4000  # milliseconds; guests on a busy machine miss the default
FAIL_OVER = 10  # seconds to find a fault, to give the address up, and to elect a master
CATCH_UP = 45  # seconds; a member stays out of an unstable ring for 30


@dataclasses.dataclass
class View:
    """What a member says. A node without an agent says nothing."""

    peers: dict[Node, str] = dataclasses.field(default_factory=dict)  # the others' states
    readiness: str = ""  # its own, for the VRRP instance
    reason: str = ""
    off_duty: str = ""


class Pairing(Engine):
    """Conflicts and larger groups are the matter of the scene 'group'."""

    name = "member"
    scenes = ("pair", "directors", "cluster", "cluster-three", "pool", "promotable")
    needs_group = True
    evening = tuple(f"member-take-back node={number} force=yes" for number in NODES)

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.sessions = {node: Session(node.machine) for node in world.nodes}
        self.views = {node: View() for node in world.nodes}

    def prepare(self, node: Node) -> None:
        self.sessions[node].close()

    def set_up(self) -> None:
        first = self.world.nodes[0]
        first.must("set", "device-group", "failure-timeout", str(FAILURE_TIMEOUT))
        self.listen(first)
        for node in first.others:
            self.join(node, founds=node is first.peer)
        self.world.wait_for_group()

    def listen(self, node: Node) -> None:
        node.must("set", "netconf-server", "listen", "lab", "address", node.machine.address)
        node.must("commit")

    def join(self, node: Node, founds: bool = False) -> None:
        self.listen(node)
        founding = ["--address", node.peer.machine.address] * founds
        [token] = re.findall(r"noria1-\S+", node.peer.must("group", "invite", *founding).text)
        answer = node.noria("group", "join", token, "--yes", "--take-group", "--address",
                            node.machine.address)
        # In a guest of a busy machine, corosync may start later than the command waits for it.
        if not answer.ok and "Not all members answer yet" not in answer.text:
            raise Failure(STUCK, "join", f"{node.name} cannot join: {answer.text.strip()}")

    def allows(self, fault: str, node: Node) -> bool:
        return fault != "reinstall" or self.world.in_sync

    def lose_system(self, node: Node, blank: bool) -> None:
        node.off_duty = ""

    def admit(self, node: Node) -> None:
        node.peer.must("group", "remove", node.name)
        node.configuration = dict(self.world.agreed)
        self.join(node)
        self.world.wait_for_group()

    # What is seen.

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        self.views[node] = View()
        if node.managed:
            data = self.sessions[node].read(STATUS)
            duty = data.findtext(f"*/status/member[name='{node.name}']/duty", "")
            own = f"*/status/service[kind='vrrp-instance']/member[name='{node.name}']"
            self.views[node] = View(
                {other: data.findtext(f"*/status/member[name='{other.name}']/state", "")
                 for other in node.others},
                data.findtext(f"{own}/readiness", ""), data.findtext(f"{own}/reason", ""),
                "" if duty == "in-service" else duty)

    def conclude(self) -> None:
        world = self.world
        world.in_sync = world.in_touch and all(
            set(view.peers.values()) == {"level"} for view in self.views.values())
        if not world.in_sync:
            return
        world.agreed = merge(world.agreed, *(shared_part(at.configuration) for at in world.nodes))
        for node in world.nodes:
            first = {path: value for path, value in node.peer.configuration.items()
                     if path in OVERRIDDEN}
            own = {path: value for path, value in node.configuration.items() if not is_shared(path)}
            node.configuration = world.agreed | first | own

    def summary(self) -> str:
        return " / ".join(view.off_duty or view.readiness or "-" for view in self.views.values())

    # The checks.

    def unsettled(self) -> Iterator[str]:
        for node, view in self.views.items():
            for other, state in view.peers.items():
                wanted = "level" if other.managed and not self.world.separated else "away"
                if node.managed and state != wanted:
                    yield f"{node.name} sees {other.name} {state}, not {wanted}"

    def fitness(self, node: Node) -> Optional[bool]:
        """What the engine with the service says of a node."""
        return next((fit for engine in self.world.engines
                     if (fit := engine.is_fit(node)) is not None), None)

    def complaints(self) -> Iterator[Complaint]:
        for text in self.unsettled():
            yield Complaint(STUCK, "group", text, CATCH_UP)
        for node, view in self.views.items():
            node.returned_unheard &= not self.world.in_touch
            if node.managed and view.off_duty != node.off_duty:
                yield Complaint(HELD, "duty", f"{node.name} is {view.off_duty or 'in-service'}, "
                                f"not {node.off_duty or 'in-service'}", SLACK)
            if node.managed and OVERRIDDEN[0] in node.configuration:  # it has the instance
                yield from self.judge_readiness(node, view)

    def judge_readiness(self, node: Node, view: View) -> Iterator[Complaint]:
        """A member's word on its readiness is true, and clients are served while it is ready."""
        ready = view.readiness == "ready"
        fit = not node.off_duty and self.fitness(node)
        if fit not in (None, ready):
            yield Complaint(TOLD, "readiness", f"{node.name} {'can' if fit else 'cannot'} serve, "
                            f"and says '{view.readiness}' {view.reason}", FAIL_OVER + SLACK)
        for engine in self.world.engines if ready else ():
            for text in engine.unserved(node):
                yield Complaint(SERVED, "ready", f"{node.name} is ready, and {text}",
                                FAIL_OVER + SLACK)

    # Steps.

    def order(self, node: Node, accepted: Optional[bool], command: str, *options: str) -> Answer:
        """Give an order on a member. A busy machine may fail a check, so a valid one gets tries."""
        for pause in (0, 3, 10) if accepted else (0,):
            time.sleep(pause)
            if (answer := node.noria("group", command, *options)).ok:
                break
        if accepted not in (None, answer.ok):
            raise Failure(SERVED, command, f"{node.name} " + (
                f"accepts {command}, though the taker cannot serve" if answer.ok else
                f"refuses {command}: {answer.text.strip()}"))
        return answer

    def may_move(self, giver: Node) -> Optional[bool]:
        """Whether a planned move has to be accepted or refused; None if it may be either."""
        if not self.world.in_sync or not self.fitness(giver) or giver.off_duty:
            return None
        return self.fitness(giver.peer)

    def leave(self, node: Node, duty: str, command: str, *options: str) -> None:
        need(self.world.in_sync and not node.off_duty and not node.peer.off_duty)
        need(all(engine.knows_duty for engine in self.world.engines))
        accepted = self.may_move(node)
        if accepted and not all(engine.allows(command, node) for engine in self.world.engines):
            accepted = None
        answer = self.order(node, accepted, command, *options)
        self.world.look()
        # The member stays in maintenance if only the wait for the last service has failed.
        if answer.ok or accepted is None and self.views[node].off_duty:
            node.off_duty = duty

    @step(4, node=NODES)
    def hand_over(self, node: Node) -> None:
        self.leave(node, "handed-over", "hand-over")

    @step(4, node=NODES, then=("nothing", "restart", "reboot"))
    def maintenance(self, node: Node, then: str) -> None:
        self.leave(node, "maintenance", "maintenance", "--timeout", str(FAIL_OVER + SLACK))
        need(node.off_duty and then != "nothing")
        self.world.check()
        if then == "restart":
            self.world.kill_agent(node)
            self.world.start_agent(node)
        elif all(engine.allows("power-off", node) for engine in self.world.engines):
            self.world.power_off(node)
            self.world.boot(node)

    @step(25, node=NODES, force=("no", "no", "no", "yes"))
    def take_back(self, node: Node, force: str) -> None:
        need(node.managed and node.off_duty)
        answer = self.order(node, True, "take-back", "--force") if force == "yes" else \
            self.order(node, self.may_move(node.peer), "take-back")
        if answer.ok:
            node.returned_unheard = node.off_duty == "maintenance" and not self.world.in_touch
            node.off_duty = ""
            for engine in self.world.engines:
                engine.end_own_orders(node)
