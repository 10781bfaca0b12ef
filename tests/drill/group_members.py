"""The members of the scene 'group': their faults, their state, and the checks after each step."""

import dataclasses
import sys
import time
from pathlib import Path
from typing import Iterator

from checks import SLACK
from group_ledger import Leaves, Ledger
from group_orders import ORDERS, Order, Orders, Target, in_force_of, orders_of, uncovered
from group_rights import rights_of
from group_settings import Settings, orphans, servers_for, settings_of
from machines import SOURCE
from world import DATA, HELD, TOLD, Failure

sys.path.append(str(SOURCE / "tests" / "system"))

from group_sync import SERVERS, SYNC, bare  # noqa: E402
from kit.nodes import GROUP, Member  # noqa: E402

STATE = (f'<device-group xmlns="{GROUP}"/><group-sync xmlns="{SYNC}"><status/></group-sync>'
         f'<virtual-servers xmlns="{SERVERS}"/><host-orders xmlns="{ORDERS}"/>'
         f'<tag-orders xmlns="{ORDERS}"/>'
         '<null xmlns="urn:noria:yang:noria-null"><item/></null>'
         '<alarms xmlns="urn:ietf:params:xml:ns:yang:ietf-alarms"><alarm-list/></alarms>')
LONGEST_REST = 120  # seconds that a member stays out of a ring that broke again and again
NEED_A_PERSON = {"group-conflict", "group-member-held"}


@dataclasses.dataclass
class View:
    """What a member has, and says of the group."""

    items: dict[str, str]  # in running: the commits' marks, and leaves
    leaves: Leaves  # in running
    engine: Leaves  # what the backends hold
    orders: dict[Target, Orders]
    in_force: dict[Target, Order]  # on each real server
    uncovered: list[str]
    rights: set[str]
    states: dict[str, str]  # by member
    alarms: dict[str, str]  # texts by type
    conflicts: str  # the paths of their entries
    listed: set[str]  # the paths of all settings that 'conflicts' shows
    settings: Settings
    servers: dict[str, str]  # ports by name, as the backend has them
    wanted_servers: dict[str, str]

    @property
    def marks(self) -> set[str]:
        return {name for name in self.items if name.startswith("commit-")}


def read_view(member: Member) -> View:
    with member.session() as session:
        running = bare(session.rpc("<get-config><source><running/></source></get-config>"))
        state = bare(session.rpc(f"<get><filter>{STATE}</filter></get>"))
    items = {item.findtext("name"): item.findtext("value", "")
             for item in running.findall("null/item")}
    weights = {f"weight of {row.findtext('member')}": row.findtext("value")
               for row in running.findall("group-sync/member-value")
               if row.findtext("path").endswith("/weight")}
    weight = "virtual-servers/virtual-server/real-server[address='198.51.100.11']/weight"
    return View(
        items, {**items, **weights, "weight": running.findtext(weight)},
        {**{item.findtext("name"): item.findtext("held", "")
            for item in state.findall("null/item")},
         "weight": state.findtext(weight, "1")},
        orders_of(state), in_force_of(state), list(uncovered(state)), rights_of(running),
        {each.findtext("name"): each.findtext("state")
         for each in state.findall("device-group/status/member")},
        {alarm.findtext("alarm-type-id").rpartition(":")[2]: alarm.findtext("alarm-text")
         for alarm in state.iter("alarm") if alarm.findtext("is-cleared") == "false"},
        " ".join(entry.text for entry in state.findall("group-sync/status/conflict/entry")),
        {each.findtext("row") or each.findtext("path")
         for each in (*state.iter("setting"), *state.iter("merged-setting"))},
        settings_of(running),
        {each.findtext("name"): each.findtext("port")
         for each in state.findall("virtual-servers/virtual-server")},
        servers_for(running, member.name))


@dataclasses.dataclass
class Node:
    """A member, with its faults and what was last seen of it."""

    member: Member
    view: View
    down: bool = False
    hangs: bool = False
    cut: bool = False

    @property
    def name(self) -> str:
        return self.member.name

    @property
    def answers(self) -> bool:
        return not (self.down or self.hangs)

    @property
    def connected(self) -> bool:
        return self.answers and not self.cut

    @property
    def backup(self) -> Path:
        return self.member.folder / "backup"


class Members:
    """All members, and what they have to hold."""

    def __init__(self) -> None:
        self.nodes: list[Node] = []
        self.ledger = Ledger()
        self.orders: dict[Target, Orders] = {}  # from steps without faults: all have them

    @property
    def connected(self) -> list[Node]:
        return [node for node in self.nodes if node.connected]

    @property
    def calm(self) -> bool:
        """There is no fault, and all were in sync at the last look."""
        return len(self.connected) == len(self.nodes) and all(
            node.view.states.get(other.name) == "level" and node.view.orders == other.view.orders
            for node in self.nodes for other in self.nodes)

    def look(self) -> None:
        for node in self.nodes:
            if node.answers:
                node.view = read_view(node.member)

    def complaints(self) -> Iterator[tuple[str, str, str]]:
        """Check, topic and text of all that is wrong now."""
        for text in self.ledger.misplaced({node.name: node.view.marks for node in self.nodes}):
            yield DATA, "commit", text
        for node in self.nodes:
            if node.answers:
                yield from self.complaints_of(node)
        alarms = {alarm for node in self.connected for alarm in node.view.alarms}
        if "group-unstable" in alarms and any(
                node.view.states.get(other.name) == "away"
                for node in self.connected for other in self.connected):
            return  # a member stays out for a while; the last step waits for it
        for node in self.connected:
            for other in self.connected:
                state = node.view.states.get(other.name)
                if state != "level" and (state in (None, "away") or not alarms & NEED_A_PERSON):
                    yield TOLD, "level", f"{node.name} sees {other.name} as {state}, without alarm"
                if state == node.view.states.get(node.name) == "level":
                    yield from self.differences(node, other)
            for target, orders in self.orders.items():
                if (held := node.view.orders.get(target, frozenset())) != orders:
                    yield HELD, "order", f"{target} on {node.name} has {held}, not {orders}"

    @staticmethod
    def differences(node: Node, other: Node) -> Iterator[tuple[str, str, str]]:
        """Between two members that are in sync."""
        ours, theirs = node.view, other.view
        for topic, differing in (("equal", ours.settings.items() ^ theirs.settings.items()),
                                 ("equal", ours.rights ^ theirs.rights),
                                 ("orders", ours.orders.items() ^ theirs.orders.items()),
                                 ("orders", ours.in_force.items() ^ theirs.in_force.items())):
            if differing:
                yield HELD, topic, f"{node.name} and {other.name} are in sync: {differing}"

    def complaints_of(self, node: Node) -> Iterator[tuple[str, str, str]]:
        view = node.view
        for text in self.ledger.wrong_leaves(view.marks, view.leaves):
            yield DATA, "leaf", f"on {node.name}, {text}"
        for text in self.ledger.returned_rights(view.marks, view.rights):
            yield DATA, "right", f"on {node.name}, {text}"
        for text in view.uncovered:
            yield HELD, "order", f"on {node.name}, {text}"
        weight = view.leaves.get(f"weight of {node.name}") or view.leaves["weight"] or "1"
        if differing := view.engine.items() ^ {**view.items, "weight": weight}.items():
            yield HELD, "engine", f"the backends of {node.name} differ from running: {differing}"
        if view.servers != view.wanted_servers:
            yield HELD, "servers", f"{node.name} has {view.servers}, not {view.wanted_servers}"
        for path in orphans(view.settings):
            yield HELD, "orphan", f"{node.name} has a row for {path}, and lacks that entry"

    def check(self) -> None:
        """Wait until nothing is wrong."""
        deadline, pause = time.monotonic() + SLACK, 0.05
        while True:
            self.look()
            complaint = next(self.complaints(), None)
            if not complaint:
                return
            if time.monotonic() > deadline:
                raise Failure(*complaint)
            time.sleep(pause := min(2 * pause, 1))
