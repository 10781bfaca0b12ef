"""The join of a node to a device group, by one session with the node and one with a member."""

from __future__ import annotations

import base64
import re
from typing import Any

from . import group
from .session import Failure, Session, leaves, noria, ticks

PROTOCOL = 1
OLDEST_VERSION = "0.8.0"  # as in agent/group/token.h
SECRET = slice(27, 43)  # of a token's octets, as agent/group/token.c packs them


def password_of(token: str) -> str:
    prefix, _, text = token.partition("-")
    if prefix != f"noria{PROTOCOL}":
        raise Failure("The inviter's token is of a later version: upgrade the collection.")
    return base64.b32decode(text.upper() + "=" * (-len(text) % 8))[SECRET].hex()


def read_version(session: Session, needed: str = OLDEST_VERSION) -> str:
    """Raises Failure if the agent is older than needed: by default, too old for a group."""
    version = session.get(noria("agent", "agent", "<version/>")).findtext("agent/version", "")
    found, oldest = ([int(part) for part in re.findall(r"\d+", each)]
                     for each in (version, needed))
    if found and found < oldest:
        raise Failure(f"{session.name} runs Noria {version}: upgrade it to {needed} first.")
    return version


def wait_until_in_sync(session: Session, name: str, seconds: int) -> None:
    for _ in ticks(seconds):
        status = group.status(session)
        lagging = [f"{each.findtext('name')} is {each.findtext('state')}"
                   for each in status.iterfind("member") if each.findtext("state") != "level"]
        if not lagging and status.findtext("ring-up") == "true":
            return
    raise Failure(f"{name} is a member, but after {seconds} s {', '.join(lagging) or 'is alone'}. "
                  + status.findtext("ring-fault", f"The members need UDP port "
                                    f"{status.findtext('port')} open between them."), changed=True)


def join(node: Session, inviter: Session, options: dict[str, Any], check: bool) -> dict[str, Any]:
    """Carry out the options of the module 'member'. Returns the task's result."""
    status = group.status(node)
    name = status.findtext("member[local='true']/name") or status.findtext("node-name")
    theirs, ours = group.names(inviter), group.names(node)
    if ours and (name not in theirs or not set(ours) & set(theirs) - {name} and len(theirs) > 1):
        raise Failure(f"{name} is in another group than {inviter.name}. Run 'noria group leave' "
                      "on one of them, or name a member as the inviter.")
    if ours or check:
        return {"changed": not ours, "members": ours or theirs, "differences": []}
    read_version(inviter)
    version = read_version(node)
    founding = {} if theirs else {"address": options["inviter_addresses"], "port": options["port"]}
    token = inviter.call(noria("device-group", "invite", leaves({**founding, "lifetime": 600})))
    newcomer = leaves({
        "password": password_of(token.findtext("token", "")), "protocol": PROTOCOL, "name": name,
        "version": version, "address": options["addresses"]})

    def enter(dry_run: bool) -> list[str]:
        answer = inviter.call(noria("device-group", "join",
                                    newcomer + leaves({"dry-run": dry_run})))
        reply = node.call(noria("device-group", "enter", leaves({
            **{leaf.tag: leaf.text or "" for leaf in answer}, "dry-run": dry_run,
            "take-group": options["take"] == "group", "take-node": options["take"] == "node"})))
        return [line.text or "" for line in reply.iterfind("line")]

    differences = enter(True)  # what can go wrong does so before the group lists the node
    if differences and not options["take"]:
        raise Failure(f"{name} differs from the group. Say by 'take' what is to hold.",
                      differences=differences)
    enter(False)
    wait_until_in_sync(node, str(name), options["timeout"])
    wait_until_in_sync(inviter, str(name), options["timeout"])
    return {"changed": True, "members": group.names(node), "differences": differences}
