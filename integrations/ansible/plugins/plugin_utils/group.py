"""The device group of a node, and the statuses of its members."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, nullcontext
from dataclasses import dataclass
from typing import Any
from xml.etree.ElementTree import Element

from .session import Failure, Session, Unreachable, noria, ticks

STATUSES = ("well", "warning", "critical")


def status(session: Session) -> Element:
    """The group as a node sees it. It has no members if the node is in none."""
    found = session.get(noria("device-group", "device-group", "<status/>")).find("*/status")
    return Element("status") if found is None else found


def names(session: Session) -> list[str]:
    return [each.findtext("name", "") for each in status(session).iterfind("member")]


def others(session: Session) -> list[str]:
    """The other members that are present."""
    return [each.findtext("name", "") for each in status(session).iterfind("member")
            if each.findtext("local") != "true" and each.findtext("state") != "away"]


@contextmanager
def everybody(session: Session) -> Iterator[list[Session]]:
    """A session, and one with each other member of its group that is present."""
    with ExitStack() as stack:
        yield [session, *(stack.enter_context(session.another(name)) for name in others(session))]


@dataclass
class NodeStatus:
    status: str  # the worst one
    reasons: list[str]
    pending: list[str]  # starts and changes that are under way
    only_unknown: bool  # no reason is a fault

    def is_within(self, worst: str) -> bool:
        return STATUSES.index(self.status) <= STATUSES.index(worst)

    def __str__(self) -> str:
        return f"The status is {self.status}. {' '.join(self.reasons[:5])}".strip()


def node_status(sessions: list[Session]) -> NodeStatus:
    """The statuses of some nodes as one."""
    result = NodeStatus("well", [], [], True)
    for session in sessions:
        data = session.get(noria("alarms", "verdict"))
        found = data.findtext("verdict/status", "")
        if found not in STATUSES:
            raise Failure(f"{session.name} gives no status: its agent is too old, or this user "
                          "may not read noria-alarms.")
        result.status = max(result.status, found, key=STATUSES.index)
        for each in (*data.iterfind("verdict/reason"), *data.iterfind("verdict/note")):
            line = f"{session.name}: {each.findtext('resource')}: {each.findtext('text')}"
            if each.tag == "reason":
                result.reasons.append(line)
                result.only_unknown &= each.findtext("nature") == "unknown"
            elif each.findtext("nature") == "pending":
                result.pending.append(line)
    result.only_unknown &= bool(result.reasons)
    return result


def watch(members: list[Session], options: dict[str, Any], deadline: float) -> dict[str, Any]:
    """Wait for a good status of these nodes."""
    since = time.monotonic()
    for _ in ticks(max(deadline - since, 0) + options["hold"]):
        found, now = node_status(members), time.monotonic()
        result = {"status": found.status, "reasons": found.reasons, "pending": found.pending}
        if found.is_within(options["status"]) and not (options["settled"] and found.pending):
            if now - since >= options["hold"]:
                return {"changed": False, **result}
        elif now >= deadline:
            break
        else:
            since = now
    raise Failure(" ".join([str(found), *found.pending[:5]]), **result)


def wait_for_status(connect: Callable[[], Session], options: dict[str, Any]) -> dict[str, Any]:
    """Carry out the options of the module 'status'. Returns the task's result."""
    deadline = time.monotonic() + options["timeout"]
    for _ in ticks(options["timeout"]):
        try:
            with connect() as session, (everybody(session) if options["group"]
                                        else nullcontext([session])) as members:
                result = watch(members, options, deadline)
                unjudged = set(others(session)) - {member.name for member in members[1:]}
                if not options["group"] or not unjudged:
                    return result
                last = Failure(f"The status of {min(unjudged)} is unknown: it has just returned.")
        except Unreachable as error:  # a node may be booting
            last = error
    raise last
