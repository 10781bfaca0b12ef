"""One day of the scene 'group': real agents with null backends, as namespaces of this machine.

main.py runs this program in place of day.py, with the same argument and the same outcome.
"""

import contextlib
import ctypes
import json
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any, ContextManager, Iterator, Optional, Sequence

from checks import SLACK
from commits import WAYS
from group_ledger import ACKNOWLEDGED, REFUSED, TAKEN_BACK, Write
from group_members import LONGEST_REST, NEED_A_PERSON, Members, Node, read_view
from group_orders import (CHANGES, KINDS, REMOVE, SHARED_HOST, SHOP, SHOP_HOSTS, SHOP_NAMES,
                          after_order, request, shop_edits, target_of)
from group_rights import RIGHTS, SOURCES, toggle
from group_settings import server_path, unlisted
from group_site import MemberSite
from group_units import UnitNetwork
from kit.networks import Network
from local_day import LocalDay
from plan import Step
from surroundings import CHILDREN, CLOCK_STEPS, FOLDER_FAULTS, HANGING, Site
from world import HELD, STUCK, TOLD, Failure, NotNow, need, step

# group_members has put tests/system on the path.
from cli import advice_of
from faults import fill
from group_sync import SYNC, call, commit, in_sync, item, lose_journal, obey, state
from netconf import AGENT, real, server, servers, wait_for

NODES = ("1", "2", "3")
THEN = ("wait", "go-on")  # whether the next step waits until the members have settled
WRITES = ("weight", "entry", "entry", "delete", "member-value")
SIDE_WRITES = ("placement", "own-port", "port", "delete", "rival", "refused")
APART = ("cut", "kill")  # how a member misses what another does
TOGGLES = ("1", "1", "2")  # how often a side gives or takes a right
HOSTS = ("198.51.100.11", SHARED_HOST)
WEB = servers(server("web", "".join(real(host, 80) for host in HOSTS), "203.0.113.1", 80) + SHOP)
WEIGHT = ("/noria-virtual-server:virtual-servers/virtual-server[name='web']"
          f"/real-server[address='{HOSTS[0]}'][port='80']/weight")
FAILURE_TIMEOUT = 1500  # milliseconds
SLOW = "<delay>120</delay>"  # each phase of a commit, so that a kill falls into one
CLONE_NEWNS = 0x20000
ALONE = f'<alone xmlns="{SYNC}"/>'
TOKEN = "<persist-id>drill</persist-id>"


def member_value(path: str, member: str, value: str) -> str:
    return (f'<group-sync xmlns="{SYNC}"><member-value><path>{path}</path><member>{member}</member>'
            f"<value>{value}</value></member-value></group-sync>")


def no_item(name: str) -> str:
    return item(name).replace("<item>", f"<item {REMOVE}>")


def joined(*edits: str) -> str:
    """One edit may have each container once."""
    return re.sub(r"</(null|group-sync)><\1 [^>]*>", "", "".join(edits))


def on_trial(seconds: int) -> str:
    return f"<confirmed/><confirm-timeout>{seconds}</confirm-timeout><persist>drill</persist>"


def side_edit(what: str, member: str, other: str, number: int) -> str:
    """A change without a mark. It is often valid alone, and not beside another member's."""
    side = servers(server("side", "", "203.0.113.2", 80))
    picky = f"picky-{number}"
    return {
        "create": side,
        "placement": f'{side}<group-sync xmlns="{SYNC}"><placement><path>{server_path("side")}'
                     f"</path><member>{other}</member></placement></group-sync>",
        "own-port": side + member_value(f"{server_path('side')}/port", other, str(8000 + number)),
        "port": servers(server("side", "", "203.0.113.2", 8000 + number)),
        "delete": servers(f"<virtual-server {REMOVE}><name>side</name></virtual-server>"),
        "rival": servers(server(f"of-{member}", "", "203.0.113.2", 8000 + number)),
        "refused": item(picky, "<value>1</value>") + member_value(
            f"/noria-null:null/item[name='{picky}']/prepare", other, "refuse"),
    }[what]


class Day(Members, LocalDay):
    """The methods marked by @step are the steps; 'node' and 'other' arrive as a Node."""

    scene = "group"

    def __init__(self, network: Network, logs: Path, without: Sequence[str]) -> None:
        Members.__init__(self)
        LocalDay.__init__(self, logs, without)
        self.network = network

    def note(self, node: Node, text: str) -> None:
        self.taken[-1][1].append(f"{node.name}: {text}")
        self.trace(f"  {node.name}: {text}")

    def add_member(self) -> None:
        member = self.network.add(failure_timeout=FAILURE_TIMEOUT,
                                  configuration="" if self.nodes else WEB)
        if not MemberSite.in_guest:  # there, the steps of the machine make the disks
            member.state = member.folder / "disk" / "state"
            member.state.parent.mkdir()
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=8m,mode=755", "state",
                            member.state.parent], check=True)
        member.start()
        if self.nodes:
            member.join(self.nodes[0].member)
            in_sync(member, *(node.member for node in self.nodes))
        self.nodes.append(Node(member, read_view(member)))

    def send(self, node: Node, edit: str, terms: str = "") -> bool:
        """Edit the candidate and commit it. A refused edit must not stay for the next commit."""
        reply = commit(node.member, edit, terms)
        if "<ok/>" not in reply:
            self.note(node, f"refused: {reply}")
            call(node.member, "<discard-changes/>")
        return "<ok/>" in reply

    def prepare(self, node: Node, what: str, other: Node, more: str = "") -> tuple[Write, str]:
        """The next commit, and its edit."""
        number = len(self.ledger.writes) + 2
        value: Optional[str] = str(number)
        if what == "weight":
            leaf = "weight"
            edit = servers(server("web", real(HOSTS[0], 80, f"<weight>{number}</weight>")))
        elif what == "member-value":
            leaf, edit = f"weight of {other.name}", member_value(WEIGHT, other.name, str(number))
        elif what == "delete":
            leaf, value, edit = "entry", None, no_item("entry")
        else:
            leaf, edit = "entry", item("entry", f"<value>{number}</value>")
        write = Write(f"commit-{number}", leaf, value, read_view(node.member).marks)
        self.ledger.writes.append(write)
        self.note(node, f"{write.mark} sets {leaf} to {value}")
        return write, joined(item(write.mark, more), edit)

    def attempt(self, node: Node, write: Write, edit: str, terms: str = "") -> bool:
        """A valid commit."""
        accepted = self.send(node, edit, terms)
        write.fate = ACKNOWLEDGED if accepted else REFUSED
        write.may_have_known = read_view(node.member).marks
        if not accepted and self.calm:
            raise Failure(STUCK, "answer", f"{node.name} refuses a valid commit though in sync")
        return accepted

    def spoil(self, node: Node, other: Node, write: Write, edit: str) -> None:
        """The backend of one member fails while it applies."""
        self.note(other, "(its backend will fail)")
        path = f"/noria-null:null/item[name='{write.mark}']/apply"
        write.fate = REFUSED
        if self.send(node, joined(edit, member_value(path, other.name, "fail"))):
            raise Failure(HELD, "answer", f"{node.name} accepts what fails on {other.name}")

    def interrupt(self, node: Node, other: Node, write: Write, edit: str, delay: float) -> None:
        """A member is killed during the commit, and starts again."""
        with node.member.session() as session:
            session.edit(edit)
            session.request("<commit/>")
            time.sleep(delay)
            self.kill(other, "go-on")
            with contextlib.suppress(EOFError, OSError):
                write.fate = ACKNOWLEDGED if "<ok/>" in session.receive() else REFUSED
        self.note(node, f"the commit is {write.fate}")
        self.mend(other, "go-on")
        call(node.member, "<discard-changes/>")

    def end_trial(self, node: Node, other: Node, write: Write, way: str) -> None:
        other = other if self.calm else node
        self.note(other if way in ("confirmed", "cancelled") else node, f"(the commit is {way})")
        write.fate = ACKNOWLEDGED if way == "confirmed" else TAKEN_BACK
        if way == "restarted":
            self.kill(node, "go-on")
            self.mend(node, "go-on")
        elif way != "expired":
            operation = "commit" if way == "confirmed" else "cancel-commit"
            reply = call(other.member, f"<{operation}>{TOKEN}</{operation}>")
            if "<ok/>" not in reply:
                raise Failure(STUCK, operation, f"{other.name} refuses {operation}: {reply}")

    def roll_back(self, node: Node, write: Write, edit: str) -> None:
        revision = state(node.member, f'<agent xmlns="{AGENT}"><revision/></agent>')
        self.attempt(node, write, edit)
        self.note(node, "noria rollback")
        node.member.do("rollback", revision.findtext("agent/revision"))
        node.member.do("commit")
        write.fate = TAKEN_BACK

    @step(14, node=NODES, what=WRITES, other=NODES,
          way=tuple(way for way in WAYS if way != "watched") + ("plain",) * 6 + ("alone",) * 4)
    def commit(self, node: Node, what: str, other: Node, way: str) -> None:
        """The other member gets the member value, fails, is killed, confirms or cancels."""
        killed = way.startswith("killed-")
        need(node.answers and (other.answers or not killed))
        need(self.calm or way not in ("spoiled", "rolled-back"))
        write, edit = self.prepare(node, what, other, SLOW * killed)
        if way in ("plain", "alone"):
            self.attempt(node, write, edit, ALONE * (way == "alone"))
        elif way == "spoiled":
            self.spoil(node, other, write, edit)
        elif way == "rolled-back":
            self.roll_back(node, write, edit)
        elif killed:
            self.interrupt(node, other, write, edit, int(way.removeprefix("killed-")) / 1000)
        elif self.attempt(node, write, edit, on_trial(1 if way == "expired" else 900)):
            self.end_trial(node, other, write, way)

    def shop_name(self, node: Node) -> str:
        names = read_view(node.member).servers.keys() & SHOP_NAMES
        need(names)
        return min(names)

    @step(8, node=NODES, host=SHOP_HOSTS, kind=KINDS)
    def order(self, node: Node, host: str, kind: str) -> None:
        """It changes only its own target. Without faults, its result has to last."""
        need(node.answers)
        self.note(node, f"{kind} {host}")
        number, target, view = len(self.taken), target_of(kind, host), read_view(node.member)
        reply = call(node.member, request(kind, self.shop_name(node), host, number))
        there = any(host in path for path in view.settings if "'web'" not in path)
        orders = view.orders.get(target, frozenset())
        if "<rpc-reply" in reply:
            orders = after_order(orders, kind, number)
        else:
            self.note(node, f"refused: {reply}")
            # A resume may have nothing to end.
            if there and after_order(orders, kind, number) != orders:
                raise Failure(STUCK, "order", f"{node.name} refuses an order: {reply}")
        self.orders.pop(target, None)
        if self.calm:
            self.orders[target] = orders

    @step(5, node=NODES, host=SHOP_HOSTS, what=CHANGES)
    def change_shop(self, node: Node, host: str, what: str) -> None:
        """Commits that end a server's own orders, add its setting to them, or rename them."""
        need(node.answers)
        name, terms = self.shop_name(node), ALONE * (not self.calm)
        self.note(node, f"commits the change '{what}' of {name} {host}")
        if what == "rename":
            node.member.do("rename", "virtual-server", name, *set(SHOP_NAMES) - {name})
            self.send(node, "", terms)
            return
        for edit in shop_edits(what, name, host, len(self.taken)):
            self.send(node, edit, terms)
        before = self.orders.pop(("shop", host), None)
        if self.calm:
            held = read_view(node.member).orders.get(("shop", host), frozenset())
            given = () if what.startswith("delete") else held if before is None else before
            self.orders["shop", host] = frozenset(
                {order for order in given if order.source == "server"}
                | {order for order in held if order.source == "setting"})

    @contextlib.contextmanager
    def apart(self, node: Node, how: str) -> Iterator[None]:
        getattr(self, how)(node, "go-on")
        try:
            yield
        finally:
            self.mend(node, "go-on")

    @step(12, node=NODES, other=NODES, host=SHOP_HOSTS, kind=KINDS, how=APART,
          first=CHANGES + KINDS, second=CHANGES + KINDS, against=CHANGES + KINDS)
    def order_apart(self, node: Node, other: Node, host: str, kind: str, how: str, first: str,
                    second: str, against: str) -> None:
        """An order holds. A member misses two steps; if it is only cut off, it takes one itself."""
        need(node.connected and other.connected and node is not other)
        self.order(other, host, kind)
        with self.apart(node, how):
            for one, what in ((other, first), (other, second), (node, against)):
                if one.answers:
                    (self.order if what in KINDS else self.change_shop)(one, host, what)

    @step(2, node=NODES, right=tuple(RIGHTS))
    def toggle_right(self, node: Node, right: str) -> None:
        """Take a right that the member has, or give one that it lacks."""
        need(node.answers)
        view = read_view(node.member)
        write = Write(f"commit-{len(self.ledger.writes) + 2}", right,
                      None if right in view.rights else "given", view.marks, is_right=True)
        self.ledger.writes.append(write)
        self.note(node, f"{write.mark} {'gives' if write.value else 'takes'} {right}")
        self.attempt(node, write, item(write.mark) + toggle(right, view.rights),
                     ALONE * (not self.calm))

    @step(6, node=NODES, other=NODES, right=tuple(RIGHTS), ours=TOGGLES, theirs=TOGGLES)
    def rights_apart(self, node: Node, other: Node, right: str, ours: str, theirs: str) -> None:
        """Two sides give and take one right. Of a community, each takes another source."""
        need(node.connected and other.connected and node is not other)
        pair = (right, *SOURCES.keys() - {right}) if right in SOURCES else (right, right)
        if right in SOURCES and self.calm:
            for lacking in sorted(SOURCES.keys() - node.view.rights):
                self.toggle_right(node, lacking)
        with self.apart(node, "cut"):
            for one, each, count in zip((node, other), pair, (ours, theirs)):
                for _ in range(int(count)):
                    self.toggle_right(one, each)

    @step(2, node=NODES, what=WRITES, other=NODES, against=WRITES, then=THEN)
    def commit_apart(self, node: Node, what: str, other: Node, against: str, then: str) -> None:
        """Two sides commit, often the same leaf, and meet again."""
        need(node.connected and other.connected and node is not other)
        self.cut(node, "go-on")
        self.commit(node, what, other, "alone")
        self.commit(other, against, other, "plain")
        self.mend(node, then)

    @step(6, node=NODES, what=SIDE_WRITES, other=NODES, against=SIDE_WRITES)
    def clash(self, node: Node, what: str, other: Node, against: str) -> None:
        """Two sides change an entry and its rows, break a rule together, or upset an engine."""
        need(self.calm and node is not other)
        self.send(node, side_edit("create", node.name, other.name, 0))
        self.cut(node, "go-on")
        for one, another, change in ((node, other, what), (other, node, against)):
            self.note(one, f"commits the change '{change}', with {another.name} in its row")
            self.send(one, side_edit(change, one.name, another.name, len(self.taken)), ALONE)
        self.mend(node, "wait")

    def decide(self, node: Node, words: list[str]) -> None:
        """Run 'noria group resolve'. Of two sides, it may change only what was listed."""
        self.note(node, shlex.join(["noria", *words]))
        chosen, = (each for each in self.nodes if each.name == words[3])
        before = [(each, each.view.settings) for each in self.connected]
        view = node.view
        done = node.member.noria(*words)
        if done.err:
            self.note(node, f"refused: {done.err.strip()}")
        self.ledger.decide(view.conflicts, chosen.view.leaves,
                           [each.view.leaves for each in self.nodes])
        if len({frozenset(settings.items()) for _, settings in before}) != 2:
            return
        for each, settings in before:
            if unseen := unlisted(settings, read_view(each.member).settings, view.listed):
                raise Failure(TOLD, "resolve", f"on {each.name}, resolve has also changed {unseen}")

    @step(4, node=NODES, take=NODES)
    def resolve(self, node: Node, take: str) -> None:
        need(node.connected and node.view.conflicts and int(take) <= len(self.nodes))
        self.check()
        need(node.view.conflicts)
        self.decide(node, ["group", "resolve", "--take", self.nodes[int(take) - 1].name])

    @step(3, node=NODES, other=NODES)
    def sync(self, node: Node, other: Node) -> None:
        need(node.connected and other.connected and node is not other)
        self.check()
        self.replace(node, node, other, ["group", "sync", "--from", other.name])

    def replace(self, caller: Node, node: Node, source: Node, words: list[str]) -> None:
        """Run 'noria group sync'. An engine may refuse it."""
        self.note(caller, shlex.join(["noria", *words]))
        done = caller.member.noria(*words, "--yes")
        if not done.status:
            self.ledger.give_up(node.view.marks - source.view.marks,
                                [each.view.marks for each in self.nodes if each is not node])
        elif self.calm:
            raise Failure(STUCK, "sync", f"{node.name} refuses a sync: {done.err}")
        else:
            self.note(caller, f"refused: {done.err.strip()}")

    @step(6, node=NODES)
    def follow_advice(self, node: Node) -> None:
        """Run the command that an alarm names."""
        need(node.connected and node.view.alarms.keys() & NEED_A_PERSON)
        self.check()
        alarms, named = node.view.alarms, {each.name: each for each in self.nodes}
        if "group-conflict" in alarms:
            shown = node.member.noria(*advice_of(alarms["group-conflict"], "noria").split()[1:]).out
            need("group resolve" in shown and node.view.conflicts)
            self.decide(node, shlex.split(re.findall("'noria (group resolve .*)' ", shown)[0]))
        else:
            need("group sync" in alarms.get("group-member-held", ""))
            words = advice_of(alarms["group-member-held"], "noria --member").split()[1:]
            need(named[words[1]].connected)
            self.replace(node, named[words[1]], named[words[-1]], words)

    @step(2, node=NODES, other=NODES)
    def fill_disk(self, node: Node, other: Node) -> None:
        """A commit of the other member holds on all or on none, and its advice works."""
        need(self.calm and node is not other and not MemberSite.in_guest)
        self.note(node, "(its disk is full)")
        fill(node.member.state.parent)
        write, edit = self.prepare(other, "weight", other)
        reply = commit(other.member, edit)
        for each in self.nodes:
            if (write.mark in read_view(each.member).marks) != ("<ok/>" in reply):
                raise Failure(HELD, "vote", f"{each.name} does not agree with the answer {reply}")
        if "<ok/>" not in reply:
            self.note(other, f"follows the advice: {reply}")
            obey(other.member, reply)
        write.fate = ACKNOWLEDGED
        (node.member.state.parent / "filler").unlink()
        in_sync(*(each.member for each in self.nodes))

    def wait_until_away(self, node: Node, seen_by: Node) -> None:
        wait_for(lambda: node.name not in seen_by.member.present(), f"{node.name} to be away",
                 pause=0.3)

    def remove(self, node: Node, by: Node) -> None:
        self.wait_until_away(node, by)
        self.note(by, f"noria group remove {node.name}")
        by.member.do("group", "remove", node.name)

    def join_anew(self, node: Node, inviter: Node) -> None:
        self.note(node, "noria group join --take-group")
        node.member.join(inviter.member, "--take-group")
        in_sync(*(each.member for each in self.nodes))
        for each in self.nodes:
            self.save(each)

    @step(3, node=NODES, what=("journal", "folder"), other=NODES)
    def lose_state(self, node: Node, what: str, other: Node) -> None:
        need(self.calm and node is not other)
        self.note(node, f"(it loses its {what})")
        lose_journal(node.member)
        if what == "folder":
            shutil.rmtree(node.member.state)
        node.member.start()
        if what == "folder":
            self.remove(node, other)
            self.join_anew(node, other)

    @step(2, node=NODES, other=NODES)
    def remove_apart(self, node: Node, other: Node) -> None:
        """A member that is cut off is removed. As one of three, it cannot remove another."""
        need(self.calm and node is not other)
        self.cut(node, "go-on")
        if len(self.nodes) > 2:
            node.member.wait_for_present()
            if not node.member.noria("group", "remove", other.name).status:
                raise Failure(HELD, "remove", f"{node.name} alone has removed {other.name}")
        self.remove(node, other)
        self.commit(other, "weight", other, "plain")
        self.mend(node, "go-on")
        self.note(node, "noria group leave")
        node.member.noria("group", "leave")
        self.join_anew(node, other)

    @step(3)
    def join(self) -> None:
        """A third member. Older copies go: a member that lacks another in its list stays out."""
        need(self.calm and len(self.nodes) < len(NODES))
        self.note(self.nodes[0], "noria group invite, and a third node joins")
        self.add_member()
        for node in self.nodes:
            self.save(node)

    @step(2.5, node=NODES, then=THEN)
    def cut(self, node: Node, then: str) -> None:
        need(not node.cut)
        self.note(node, "(it is cut off)")
        node.member.cut()
        node.cut = True

    @step(1, node=NODES, then=THEN)
    def kill(self, node: Node, then: str) -> None:
        need(not node.down)
        self.note(node, "(the agent is killed)")
        node.member.forget_crashes()
        node.member.kill()
        node.down, node.hangs = True, False

    @step(1, node=NODES, then=THEN)
    def hang(self, node: Node, then: str) -> None:
        need(node.answers)
        self.note(node, "(the agent hangs)")
        node.member.process.send_signal(signal.SIGSTOP)
        node.hangs = True

    @step(7, node=NODES, then=THEN)
    def mend(self, node: Node, then: str) -> None:
        need(not node.connected)
        self.note(node, "(its faults end)")
        if node.cut:
            node.member.mend()
        if node.hangs:
            node.member.process.send_signal(signal.SIGCONT)
        if node.down:
            node.member.start()
        node.cut = node.hangs = node.down = False

    def site(self, node: Node, needs_guest: bool = True) -> ContextManager[Site]:
        need(self.calm and (MemberSite.in_guest or not needs_guest))
        return MemberSite(self, node, self.note).serving()

    @step(5, node=NODES, what=HANGING)
    def machine_hang(self, node: Node, what: str) -> None:
        with self.site(node) as site:
            site.hang(what)

    @step(5, node=NODES, how=FOLDER_FAULTS, restart=("no", "yes"))
    def machine_break_state_folder(self, node: Node, how: str, restart: str) -> None:
        with self.site(node) as site:
            site.break_state_folder(how, restart == "yes")

    @step(3, node=NODES, seconds=CLOCK_STEPS)
    def machine_step_clock(self, node: Node, seconds: str) -> None:
        with self.site(node) as site:
            site.step_clock(int(seconds))

    @step(7, node=NODES, child=CHILDREN)
    def machine_stop_child(self, node: Node, child: str) -> None:
        with self.site(node, needs_guest=False) as site:
            site.stop_child(child)

    def save(self, node: Node) -> None:
        """As a snapshot of the disk would."""
        shutil.rmtree(node.backup, ignore_errors=True)
        with node.member.hanging():
            shutil.copytree(node.member.state, node.backup)

    @step(1, node=NODES)
    def back_up(self, node: Node) -> None:
        need(node.answers)
        self.note(node, "(its state folder is copied)")
        self.save(node)

    @step(1, node=NODES)
    def restore(self, node: Node) -> None:
        if not self.calm:
            self.orders.clear()
        self.ledger.excuse(node.view.marks.difference(
            *(other.view.marks for other in self.nodes if other is not node)))
        if not node.down:
            self.kill(node, "go-on")
        self.note(node, "(the agent starts with the copy of its state folder)")
        shutil.rmtree(node.member.state)
        shutil.copytree(node.backup, node.member.state)
        node.member.start()
        node.down = False

    @step(0)
    def all_well(self) -> None:
        """The faults end and a person follows the advice. Then all are in sync, and can commit."""
        for node in self.nodes:
            with contextlib.suppress(NotNow):
                self.mend(node, "go-on")
        deadline = time.monotonic() + LONGEST_REST + SLACK
        while self.check() or not self.calm:
            if time.monotonic() > deadline:
                raise Failure(STUCK, "level", "the members do not become in sync")
            for node in self.nodes:
                with contextlib.suppress(NotNow):
                    self.follow_advice(node)
                    break
            time.sleep(0.5)
        for node in self.nodes:
            self.attempt(node, *self.prepare(node, "weight", node))

    def take(self, step: Step) -> None:
        """Take a step and check, unless the step does not fit the present state."""
        arguments: dict[str, Any] = dict(step.arguments)
        for name in arguments.keys() & {"node", "other"}:
            arguments[name] = self.nodes[(int(arguments[name]) - 1) % len(self.nodes)]
        if not self.carry_out(step, arguments):
            return
        if arguments.get("then") == "go-on":
            self.look()
        else:
            self.check()
        self.trace(f"{len(self.taken)}. {step}: " + "; ".join(
            " ".join(node.view.states.values()) if node.answers else "-" for node in self.nodes))

    def begin(self) -> None:
        for _ in range(2):
            self.add_member()
        for node in self.nodes:
            self.save(node)

    def end(self) -> None:
        """Put the members' logs and states among the logs, and end the agents."""
        for number, node in enumerate(self.nodes, 1):
            (self.logs / f"state.{number}").write_text(f"{node.view}\n")
        for member in self.network.members:
            shutil.copy(member.log_file, self.logs / f"agent.{member.number}")
            if member.process:
                member.kill()


ODDS = Day.find_odds()


def main() -> None:
    folder = Path(sys.argv[1])
    order = json.loads((folder / "order.json").read_text())
    if not MemberSite.in_guest:  # the members' disks end with this process
        if ctypes.CDLL(None).unshare(CLONE_NEWNS):
            sys.exit("the scene group needs a mount namespace, and so root")
        subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    with (UnitNetwork if order.get("unit") else Network)(folder) as network:
        outcome = Day(network, folder / "logs", order["without"]).run(order)
    (folder / "outcome.json").write_text(json.dumps(outcome))


if __name__ == "__main__":
    main()
