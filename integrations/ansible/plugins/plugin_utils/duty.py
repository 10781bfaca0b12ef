"""The maintenance of a member of a device group. The agent checks, watches and undoes the move."""

from __future__ import annotations

from contextlib import suppress
from typing import Any
from xml.etree.ElementTree import Element

from . import group
from .session import Failure, Refusal, Session, action, leaves, noria, patiently

READY_SECONDS = 15  # for a taker that is not ready yet
TAKE_OVER_SECONDS = 5  # the least time that a move gets
WAIT_MAX = 3600  # the limit of the input 'wait'
OVERTIME = 900  # the agent replies later while a service starts, or while it undoes a move


def ask(session: Session, rpc: str, given: dict[str, Any], seconds: int, patience: int) -> None:
    """Send a request, and let the agent wait for the move. Any outcome but success is raised."""
    wait = min(max(seconds, TAKE_OVER_SECONDS), WAIT_MAX)
    request = noria("device-group", rpc, leaves({**given, "wait": wait}))
    try:
        with session.waiting(wait + OVERTIME):
            patiently(lambda: session.call(request), patience)
    except Refusal as refusal:
        if refusal.app_tag != "still-moving" or seconds <= WAIT_MAX:
            raise
        ask(session, rpc, given, seconds - WAIT_MAX, patience)


def leave(session: Session, options: dict[str, Any], given: dict[str, Any]) -> None:
    try:
        ask(session, "begin-maintenance", given, options["timeout"], READY_SECONDS)
    except Refusal as refusal:
        status = group.status(session)
        if not (refusal.app_tag == "still-moving" and (options["force"] or options.get("cut"))
                and status.findtext("move/draining") == "true"):
            raise
        # The play goes on, so the agent must no longer undo the move.
        session.call(noria("device-group", "begin-maintenance", leaves({
            "reason": status.findtext("maintenance/reason"), "force": True,
            "hand-over": options["state"] == "handed-over"})))


def resume(names: list[str | None], force: bool) -> str:
    """The request that ends the fail-overs of these instances together."""
    given = leaves({"force": force, "further-instance": names[1:]})
    return action(noria("vrrp", "vrrp", f"<instance>{leaves({'name': names[0]})}"
                                        f"<resume>{given}</resume></instance>"))


def find_orders(session: Session) -> tuple[list[str | None], list[str | None]]:
    """The instances that have a fail-over, and the directors that are drained."""
    data = session.get(noria("vrrp", "vrrp", "<instance><order/></instance>") + noria(
        "director", "directors", f"<director>{noria('announce', 'announce')}</director>"))
    return ([each.findtext("name") for each in data.iterfind("vrrp/instance")
             if each.findtext("order/kind") == "fail-over"],
            [each.findtext("name") for each in data.iterfind("directors/director")
             if each.find("announce/order") is not None])


def end_orders(session: Session, force: bool, seconds: int) -> bool:
    """End the fail-overs of instances, and the drains of directors. Returns whether any existed."""
    instances, directors = find_orders(session)
    requests = [resume([name], force) for name in instances]
    if len(instances) > 1:
        with suppress(Refusal):  # then those return that can
            session.call(resume(instances, force))
            requests = []
    requests += [noria("announce", "resume-director", leaves({"director": name, "force": force}))
                 for name in directors]
    for request in requests:
        patiently(lambda: session.call(request), seconds)
    return bool(instances or directors)


def take_back(session: Session, options: dict[str, Any], changed: bool, check: bool) -> None:
    """Orders on single instances and directors end, too. They may keep clients unserved."""
    force, seconds = options["force"], options["timeout"]
    try:
        ask(session, "end-maintenance", {"force": force and changed, "dry-run": check}, seconds,
            seconds)
    except Refusal as refusal:
        if not (refusal.app_tag == "unserved" and changed and any(find_orders(session))):
            raise
    if changed and not check and end_orders(session, force, seconds):
        ask(session, "end-maintenance", {}, seconds, seconds)


def read_texts(status: Element, leaf: str) -> list[str]:
    return [each.text or "" for each in status.iterfind(f"move/{leaf}")]


def change(session: Session, options: dict[str, Any], check: bool) -> dict[str, Any]:
    """Carry out the options of the module 'maintenance'. Returns the task's result."""
    before, wanted = group.status(session), options["state"]
    name = before.findtext("member[local='true']/name") or session.name
    duty = before.findtext("duty")
    if duty is None or before.find("member") is None and duty == "in-service":
        raise Failure(f"{name} is in no device group.")
    changed = duty != wanted and (duty, wanted) != ("maintenance", "handed-over")
    moving = before.findtext("move/state") == "moving"
    try:
        if wanted == "in-service" and (changed or not check):
            take_back(session, options, changed, check)
        elif changed:
            leave(session, options, {"reason": options["reason"], "force": options["force"],
                                     "hand-over": wanted == "handed-over", "dry-run": check})
        elif not check and (moving or before.find("maintenance/remaining") is not None):
            # In a maintenance, the request for a hand-over changes nothing, and only waits.
            joins = moving and before.findtext("move/kind") == "maintenance"
            leave(session, options, {"reason": before.findtext("maintenance/reason"),
                                     "hand-over": joins or duty == "handed-over"})
    except Refusal as refusal:
        raise Failure(f"{name}: {refusal}",
                      remaining=read_texts(group.status(session), "remaining")) from None
    now = group.status(session)
    moved = not check and (changed or moving or wanted != "in-service")
    return {"changed": changed, "member": name, "duty": now.findtext("duty"),
            "owner": now.findtext("maintenance/owner"),
            "reason": now.findtext("maintenance/reason"),
            "remaining": read_texts(now, "remaining") if moved else [],
            "warnings": read_texts(now, "warning") if moved else []}
