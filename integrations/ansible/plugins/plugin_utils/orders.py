"""Orders on real servers, and the waits around them."""

from __future__ import annotations

import time
from collections.abc import Container, Iterable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any
from xml.etree.ElementTree import Element

from . import group, membership, schema, settings
from .session import Failure, Session, Unreachable, action, leaves, noria, ticks
from .tree import Tree
from .values import read
from .yang import descend

ORDER = noria("operations", "order")
UNCONFIRMED = noria("health", "health", "<status><unconfirmed-for/></status>")
RESULT = noria("health", "health", "<status><state/></status>")
MAINTENANCE = "noria group maintenance "  # begins the reason of a maintenance's drain
REASON = "by Ansible"

Reals = dict[tuple[str, ...], Element]  # by member, virtual server, address and port


@dataclass
class Target:
    """Real servers: one, all of a virtual server, or all with an address or a tag."""

    server: str | None
    address: str | None
    port: str | None
    tag: str | None = None

    def __str__(self) -> str:
        if self.tag:
            return f"the tag {self.tag}"
        return " ".join(filter(None, (self.address, self.port and f"port {self.port}",
                                      self.server and f"in {self.server}")))

    def around(self, content: str, real: bool = True) -> str:
        if real:
            keys = leaves({"address": self.address, "port": self.port})
            content = f"<real-server>{keys}{content}</real-server>"
        return noria("virtual-server", "virtual-servers",
                     f"<virtual-server>{leaves({'name': self.server})}{content}</virtual-server>")

    def subtree(self, content: str) -> str:
        """A filter for this content of the servers."""
        keys = leaves({"address": self.address, "port": self.port, "tag": self.tag})
        wanted = f"<real-server>{keys}{content}</real-server>"
        if self.tag or not self.server:
            wanted += f"<sorry-server>{keys}{content}{'' if self.tag else RESULT}</sorry-server>"
        return self.around(wanted, False)

    def look(self, members: list[Session], content: str) -> Reals:
        """The real servers, and the sorry servers that are not real servers as well.

        Of a host's sorry servers, only the checked ones count.
        """
        sorry = "sorry-server" if self.tag else "sorry-server/health/status/../.."
        return {(member.name, server.findtext("name", ""), real.findtext("address", ""),
                 real.findtext("port", "")): real for member in members
                for server in member.get(self.subtree(content)).iter("virtual-server")
                for real in (*server.iterfind(sorry), *server.iterfind("real-server"))}


def read_target(session: Session, server: str | None, address: str | None,
                port: str | None) -> Target:
    """Take the spellings of 'noria set'."""
    if address is None:
        return Target(server, None, None)
    root = schema.load(session)
    real = descend(root, "virtual-servers/virtual-server/real-server") or {}
    given = Tree(real)
    settings.Reader(False).put_leaf(given, descend(real, "address") or {}, address)
    if read(descend(real, "address") or {}, given.text("address") or "") is None:
        raise Failure(f"'{address}' is no IP address. A real server is not found by a host name.")
    port = port and (read(descend(real, "port") or {}, port) or port) or given.text("port")
    if port and not server:
        raise Failure("A port needs its virtual_server. Without both, the order is for the host.")
    return Target(server, given.text("address"), port)


def named(reals: Iterable[Element], leaf_list: str) -> set[str]:
    """The members that the orders of some real servers name."""
    return {each.text or "" for real in reals for each in real.iterfind(f"order/{leaf_list}")}


def connections_left(reals: Reals) -> str:
    """Their number in words. Of the answers that are for the whole group, only one counts."""
    counts: dict[tuple[str, ...], int] = {}
    for key, real in reals.items():
        which = key[1:] if named([real], "draining-member") else key
        for count in real.iterfind("order/connections-left"):
            counts[which] = max(counts.get(which, 0), int(count.text or 0))
    return f"{sum(counts.values()) if counts else 'an unknown number of'} connections"


def wait_until_drained(members: list[Session], target: Target, seconds: int,
                       placed: Container[str] = ()) -> set[str]:
    """Ask the first member, and those that it does not answer for. Returns who has gone away.

    The members in `placed` have real servers that the first member lacks.
    """
    first, gone = members[0], set()
    own_name = group.status(first).findtext("member[local='true']/name", "")
    for _ in ticks(seconds):
        reals = target.look([first], ORDER)
        for member in members[1:]:
            if member.name in placed or member.name in named(reals.values(), "unheard-member"):
                gone.add(member.name)
                with suppress(Unreachable):
                    reals.update(target.look([member], ORDER))
                    gone.remove(member.name)
        if not reals or any(real.findtext("order/kind") not in ("drain", "force-down")
                            for real in reals.values()):
            raise Failure(f"The drain of {target} has ended: another order has taken its place, "
                          "or the real server is gone.")
        waiting = [real for real in reals.values() if real.findtext("order/kind") == "drain"
                   and real.findtext("order/drained") != "true"]
        busy = any(named([real], "draining-member") or not named([real], "unheard-member")
                   for real in waiting)
        unheard = named(waiting, "unheard-member") - {own_name} - (
            {member.name for member in members[1:]} - gone)
        unheard |= {name for name in gone if name in placed}
        if not busy and not unheard:
            return gone
    what = (f"{target} still has {connections_left(reals)}" if busy else
            f"{', '.join(sorted(unheard))} cannot be heard, and may still send clients to {target}")
    raise Failure(f"{what} after {seconds} s. The drain goes on until 'resume'.")


def wait_until_healthy(members: list[Session], target: Target, reals: Reals, seconds: int) -> None:
    """A result from before the call does not count: the server may have been stopped since."""
    for member in members:
        membership.read_version(member)  # a leaf that an agent lacks would count as a pass
    began = time.monotonic()
    for _ in ticks(seconds):
        waited = (time.monotonic() - began) * 1000
        waiting = [key for key, real in target.look(members, UNCONFIRMED).items() if key in reals
                   and int(real.findtext("health/status/unconfirmed-for", "-1")) >= int(waited)]
        if not waiting:
            return
    raise Failure(f"{target} has not passed its health checks within {seconds} s, in "
                  f"{waiting[0][1]} on {waiting[0][0]}. Its order stays.")


def ends_with_maintenance(order: Element | None) -> bool:
    """Whether a member's take-back would end a drain. It then cannot stand for the task's own."""
    return order is not None and order.findtext("reason", "").startswith(MAINTENANCE)


def is_kept_out(real: Element, reason: str) -> bool:
    """Whether an operator has taken a server out for another reason."""
    return (real.findtext("order/kind") in ("drain", "force-down")
            and real.findtext("order/configured") != "true"
            and real.findtext("order/reason", "") != reason)


def is_needed(real: Element, options: dict[str, Any]) -> bool:
    kind, held = options["order"], real.findtext("order/kind", "none")
    if kind == "resume":
        return held not in ("none", "leave") and real.findtext("order/configured") != "true"
    if kind == "override-weight" and real.findtext("order/weight") != str(options["weight"]):
        return True
    return bool(held != kind or options["duration"] or ends_with_maintenance(real.find("order"))
                or options["cut"] and real.findtext("order/drained") != "true")


def changed_by_tag(session: Session, reals: Reals, options: dict[str, Any]) -> Reals:
    """The tagged servers whose orders are to change. A host's drain is not a server's own."""
    hosts = {(host.findtext("address"), host.findtext("since"), host.findtext("reason"))
             for host in session.get(noria("operations", "host-orders")).iter("host")}

    def changes(real: Element) -> bool:
        held, reason = real.findtext("order/kind"), real.findtext("order/reason")
        of_host = (real.findtext("address"), real.findtext("order/since"), reason) in hosts
        if options["order"] == "drain":
            stays_down = held == "force-down" and real.find("order/until") is None
            return of_host or not stays_down and is_needed(real, options)
        if options["order"] == "resume" and options["reason"] not in (None, reason or ""):
            return False
        in_maintenance = real.findtext("order/configured") == "true" and held != "force-up"
        return not of_host and not in_maintenance and is_needed(real, options)
    return {key: real for key, real in reals.items() if changes(real)}


def request(target: Target, options: dict[str, Any]) -> str:
    kind, given = options["order"], {}
    if kind == "drain":
        given = {"wait-for": options["wait_for"],
                 "timeout": max(options["timeout"], 1) if options["cut"] else 0}
    elif kind != "resume":
        given = {"weight": options["weight"] if kind == "override-weight" else None,
                 "duration": options["duration"]}
    if kind in ("drain", "force-down") and options["keep_serving"]:
        given["keep-serving"] = "true"
    if kind == "drain" and options["force"]:
        given["force"] = "true"
    if kind != "resume":
        given["reason"] = REASON if options["reason"] is None else options["reason"]
    elif target.tag:
        given["reason"] = options["reason"]
    content = leaves(given)
    if target.tag:
        return noria("operations", f"{kind}-tag", leaves({"tag": target.tag}) + content)
    if not target.server:
        return noria("operations", f"{kind}-host", leaves({"address": target.address}) + content)
    return action(target.around(noria("operations", kind, content), real=bool(target.address)))


def host_order(session: Session, target: Target) -> Element | None:
    if target.server or target.tag:
        return None
    return session.get(noria("operations", "host-orders",
                             f"<host>{leaves({'address': target.address})}</host>")).find("*/host")


def describe(reals: Reals) -> list[dict[str, Any]]:
    return [{"member": member, "virtual_server": server, "address": address, "port": int(port),
             "status": real.findtext("oper-status") if real.tag == "real-server" else "sorry",
             "order": real.findtext("order/kind", "none"),
             "owner": real.findtext("order/owner"), "reason": real.findtext("order/reason")}
            for (member, server, address, port), real in reals.items()]


def check_options(options: dict[str, Any]) -> None:
    kind = options["order"]
    if not options["virtual_server"] and kind not in ("drain", "resume") and not (
            options["tag"] and kind == "override-weight"):
        raise Failure(f"The order {kind} needs a virtual_server.")
    if kind == "drain" and options["duration"]:
        raise Failure("A drain has no duration: it holds until 'resume'.")
    if kind != "override-weight" and options["weight"] is not None:
        raise Failure("Only the order override-weight takes a weight.")


def give(session: Session, options: dict[str, Any], check: bool) -> dict[str, Any]:
    """Carry out the options of the module 'order'. Returns the task's result."""
    check_options(options)
    kind, seconds = options["order"], options["timeout"]
    target = read_target(session, options["virtual_server"], options["address"], options["port"])
    target.tag = options["tag"]
    with group.everybody(session) as members:
        reals = reached = target.look(members, f"<oper-status/>{ORDER}")
        held = host_order(session, target)
        if kind == "drain" and ends_with_maintenance(held):
            held = None
        if not reals and (held is None or kind != "resume"):
            raise Failure(f"There is no real server {'with ' if target.tag else ''}{target}.")
        ports = {key[3] for key in reals}
        if target.server and target.address and not target.port:
            if len(ports) > 1:
                raise Failure(f"{target} is {len(ports)} real servers: name the port, too.")
            target.port = ports.pop()
        if target.tag:
            reached = changed_by_tag(session, reals, options)
            changed = bool(reached)
        elif target.server:
            changed = any(is_needed(real, options) for real in reals.values())
        else:
            changed = (held is None) == (kind == "drain") or bool(
                held is not None and options["cut"] and held.findtext("drained") != "true")
        if held is not None:  # to cut a drain short does not make it ours
            options = {**options, "reason": held.findtext("reason", "")}
            reached = {key: real for key, real in reals.items()
                       if not is_kept_out(real, options["reason"])}
        if changed and not check and kind == "resume" and options["wait_for_health"]:
            wait_until_healthy(members, target, reached, seconds)
        lacking = []
        warnings = []
        if changed and not check:
            reply = session.call(request(target, options))
            warnings = [f"The maintenance of {each.text} still drains {target}."
                        for each in reply.iterfind("maintenance-of")]
            changed = not warnings
            warnings += [each.text or "" for each in reply.iterfind("warning")]
            warnings += [f"{session.name} has not stored the order: {each.text}"
                         for each in reply.iterfind("not-stored")]
            lacking = [each.text or "" for each in reply.iterfind("lacking-member")]
        if kind == "drain" and options["wait"] and not check:
            gone = wait_until_drained(
                [session, *(member for member in members[1:] if member.name not in lacking)],
                target, seconds + (10 if options["cut"] else 0),
                {key[0] for key in reals if (session.name, *key[1:]) not in reals})
            members = [member for member in members if member.name not in gone]
            if set(lacking) & {member.name for member in members}:
                raise Failure(f"{', '.join(lacking)} did not get the order, and may still send "
                              f"clients to {target}.")
        now = reals if check else target.look(members, f"<oper-status/>{ORDER}")
        held = host_order(session, target)
    if kind == "resume" and not check:  # the order of a host outlasts that of a real server
        changed = changed and (not target.server or describe(now) != describe(reals))
    return {"changed": changed, "real_servers": describe(now), "lacking_members": lacking,
            "host_reason": None if held is None else held.findtext("reason"),
            **({"warnings": warnings} if warnings else {})}
