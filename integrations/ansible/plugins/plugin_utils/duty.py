"""The maintenance of a member of a device group."""

from __future__ import annotations

from typing import Any
from xml.etree.ElementTree import Element

from . import group
from .session import Failure, Session, action, leaves, noria, patiently, ticks

READY_SECONDS = 15  # for a taker that is not ready yet
TAKE_OVER_SECONDS = 30

Service = tuple[str, str]


def rows(status: Element) -> dict[Service, dict[str, Element]]:
    return {(service.findtext("kind", ""), service.findtext("name", "")):
            {row.findtext("name", ""): row for row in service.iterfind("member")}
            for service in status.iterfind("service")}


def find_lost(before: Element, now: Element, giver: str) -> list[str]:
    """The services of the giver that no member serves as well as the giver did."""
    lost, present = [], rows(now)
    for service, members in rows(before).items():
        if giver not in members or members[giver].findtext("serves") != "true":
            continue
        was_fit = members[giver].findtext("readiness") != "not-ready"
        if not any(row.findtext("readiness") == "unknown" or row.findtext("serves") == "true" and (
                name == giver or not was_fit or row.findtext("readiness") != "not-ready")
                for name, row in present.get(service, {}).items()):
            lost.append(" ".join(service))
    return lost


def end(force: bool, dry_run: bool = False) -> str:
    return noria("device-group", "end-maintenance", leaves({"force": force, "dry-run": dry_run}))


def wait_until_idle(session: Session, before: Element, giver: str,
                    options: dict[str, Any]) -> None:
    for _ in ticks(options["timeout"]):
        status = group.status(session)
        if status.findtext("duty", "in-service") == "in-service":
            raise Failure(f"Somebody has put {giver} back into service.")
        remaining = [each.text or "" for each in status.iterfind("maintenance/remaining")]
        if not remaining:
            break
    else:
        raise Failure(f"{giver} stays out of service, and after {options['timeout']} s still has: "
                      f"{'; '.join(remaining)}", remaining=remaining)
    for _ in [] if options["force"] else ticks(TAKE_OVER_SECONDS):
        session.call(end(True, dry_run=True))  # has all members assess themselves anew
        lost = find_lost(before, group.status(session), giver)
        if not lost:
            return
    if not options["force"]:
        if before.findtext("duty") == "in-service":
            session.call(end(True))
        raise Failure(f"No fit member has taken over {', '.join(lost)}. The duty of {giver} is "
                      f"{group.status(session).findtext('duty')} now.")


def end_moves(session: Session, force: bool) -> list[str]:
    """The requests that end what 'noria group maintenance' orders beside the duty."""
    data = session.get(noria("vrrp", "vrrp", "<instance><order/></instance>") + noria(
        "director", "directors", f"<director>{noria('announce', 'announce')}</director>"))
    names = [leaves({"name": each.findtext("name")}) for each in data.iterfind("vrrp/instance")
             if each.findtext("order/kind") == "fail-over"]
    resume = f"<resume>{leaves({'force': force})}</resume>"
    return [action(noria("vrrp", "vrrp", f"<instance>{name}{resume}</instance>"))
            for name in names] + [
        noria("announce", "resume-director", leaves({"director": each.findtext("name"),
                                                     "force": force}))
        for each in data.iterfind("directors/director") if each.find("announce/order") is not None]


def change(session: Session, options: dict[str, Any], check: bool) -> dict[str, Any]:
    """Carry out the options of the module 'maintenance'. Returns the task's result."""
    before, wanted = group.status(session), options["state"]
    name = before.findtext("member[local='true']/name") or session.name
    duty = before.findtext("duty")
    if duty is None or before.find("member") is None and duty == "in-service":
        raise Failure(f"{name} is in no device group, or its version has no maintenance.")
    changed = duty != wanted and (duty, wanted) != ("maintenance", "handed-over")
    if changed and wanted == "in-service":
        patiently(lambda: session.call(end(options["force"], check)), options["timeout"])
        for request in [] if check else end_moves(session, options["force"]):
            patiently(lambda: session.call(request), options["timeout"])
    elif changed:
        patiently(lambda: session.call(noria("device-group", "begin-maintenance", leaves({
            "reason": options["reason"], "hand-over": wanted == "handed-over",
            "force": options["force"], "dry-run": check}))), READY_SECONDS)
    if wanted != "in-service" and not check:
        wait_until_idle(session, before, name, options)
    now = group.status(session)
    return {"changed": changed, "member": name, "duty": now.findtext("duty"),
            "owner": now.findtext("maintenance/owner"),
            "reason": now.findtext("maintenance/reason")}
