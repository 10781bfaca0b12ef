"""The device group of a node, and the verdicts of its members."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from xml.etree.ElementTree import Element

from .session import Failure, Session, noria

STATUSES = ("well", "warning", "critical")


def status(session: Session) -> Element:
    """The group as a node sees it. It has no members if the node is in none."""
    found = session.get(noria("device-group", "device-group", "<status/>")).find("*/status")
    return Element("status") if found is None else found


def names(session: Session) -> list[str]:
    return [each.findtext("name", "") for each in status(session).iterfind("member")]


@contextmanager
def everybody(session: Session) -> Iterator[list[Session]]:
    """A session, and one with each other member of its group that is present."""
    with ExitStack() as stack:
        yield [session, *(
            stack.enter_context(session.another(member.findtext("name")))
            for member in status(session).iterfind("member")
            if member.findtext("local") != "true" and member.findtext("state") != "away")]


@dataclass
class Verdict:
    status: str  # the worst one
    reasons: list[str]
    pending: list[str]  # starts and changes that are under way
    only_unknown: bool  # no reason is a fault

    def is_within(self, worst: str) -> bool:
        return STATUSES.index(self.status) <= STATUSES.index(worst)

    def __str__(self) -> str:
        return f"The verdict is {self.status}. {' '.join(self.reasons[:5])}".strip()


def verdict(sessions: list[Session]) -> Verdict:
    """The verdicts of some nodes as one."""
    result = Verdict("well", [], [], True)
    for session in sessions:
        data = session.get(noria("alarms", "verdict"))
        found = data.findtext("verdict/status", "")
        if found not in STATUSES:
            raise Failure(f"{session.name} gives no verdict: its agent is too old, or this user "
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
