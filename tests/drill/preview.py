"""The preview of a cluster's commit, as the starts and stops that it promises."""

import contextlib
from typing import NamedTuple

from commits import Change
from managers import Session
from world import HELD, STUCK, Failure, Node

UNTRACED = "power"  # the fencing device


class Act(NamedTuple):
    """A start or a stop."""

    action: str
    resource: str
    node: str


def read_preview(node: Node, change: Change) -> set[Act]:
    """The candidate is empty afterwards."""
    loaded = node.machine.noria("load", "-", text="".join(
        f"{line.removeprefix('set ')}\n" for line in change.lines(node)))
    with contextlib.closing(Session(node.machine)) as session:
        reply = session.call('<preview-changes xmlns="urn:noria:yang:noria-cluster"/>')
        session.call("<discard-changes/>")
    if error := reply.findtext("rpc-error/error-message") if loaded.ok else loaded.text:
        raise Failure(STUCK, "preview", f"{node.name} has no preview: {error.strip()}")
    acts = set()
    for row in reply.findall("action"):
        action, resource, source, target = (
            row.findtext(leaf, "") for leaf in ("action", "resource", "from", "to"))
        node.world.trace(f"    preview: {' '.join(row.itertext())}")
        name = resource.partition(":")[0]
        if action != "start":
            acts.add(Act("stop", name, source or target))
        if action != "stop":
            acts.add(Act("start", name, target or source))
    return {act for act in acts if act.resource != UNTRACED}


def expect_promise(promised: set[Act], happened: set[Act]) -> None:
    for acts, words in ((happened - promised, "has not named"),
                        (promised - happened, "has named in vain")):
        if acts:
            raise Failure(HELD, "preview", f"the preview {words}: "
                          + ", ".join(sorted(" ".join(act) for act in acts)))
