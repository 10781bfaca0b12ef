"""Orders on real servers. The agent says which orders hold, and does the waiting."""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from xml.etree.ElementTree import Element

from . import group, membership, schema, settings
from .session import Failure, Refusal, Session, Unreachable, action, leaves, noria
from .tree import Tree
from .values import read
from .yang import descend

FIRST_VERSION = "0.9.0"  # that has the input 'wait' and the list 'covering-order'
STATE = "<oper-status/>" + noria("operations", "order") + noria("operations", "covering-order")
RESULT = noria("health", "health", "<status><state/></status>")
MAINTENANCE = "noria group maintenance "  # with the member's name, the reason of its drain
REASON = "by Ansible"
CUT_SECONDS = 10  # for the members to cut the connections, and to report it
REPLY_SECONDS = 30  # for the reply after a wait
MOST_WARNINGS = 20

Options = dict[str, Any]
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

    @property
    def source(self) -> str:
        """What the agent calls the source of this target's orders."""
        return "tag" if self.tag else "server" if self.server else "host"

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


@dataclass
class Standing:
    """A target's servers, and the orders that the agent lists for hosts and tags."""

    target: Target
    reals: Reals
    listed: Element

    @classmethod
    def read(cls, members: list[Session], target: Target) -> Standing:
        """A member that has gone away is left out."""
        content = STATE if target.address else f"<address/>{STATE}"  # a server may have no state
        reals = target.look(members[:1], content)
        for member in members[1:]:
            with suppress(Unreachable):
                reals.update(target.look([member], content))
        host = f"<host>{leaves({'address': target.address})}</host>"
        return cls(target, reals, members[0].get(
            noria("operations", "tag-orders")
            + ("" if target.tag else noria("operations", "host-orders", host))))

    def servers(self) -> list[Element]:
        """Each server once, as the first member that has it shows it."""
        return list({key[1:]: real for key, real in reversed(self.reals.items())}.values())[::-1]

    def of_tag(self, name: str | None) -> list[Element]:
        return [order for tag in self.listed.iterfind("tag-orders/tag")
                if tag.findtext("name") == name for order in tag.iterfind("order")]

    def of_host(self, address: str | None) -> list[Element]:
        return [host for host in self.listed.iterfind("host-orders/host")
                if host.findtext("address") == address]

    def is_own(self, order: Element) -> bool:
        """Whether an order that covers a server was given for the target."""
        return (order.findtext("source") == self.target.source
                and order.findtext("tag") == self.target.tag)

    def is_copy(self, real: Element, order: Element) -> bool:
        """Whether Noria 0.8.0 has stored the order of a tag or a host on the server itself."""
        source = order.findtext("source")
        if source == "tag":
            return words(order) not in map(words, self.of_tag(order.findtext("tag")))
        return source == "host" and not self.of_host(real.findtext("address"))

    def on(self, real: Element) -> list[Element]:
        """The target's orders that cover a server."""
        return list(filter(self.is_own, real.iterfind("covering-order")))

    def own(self) -> list[Element]:
        """The target's orders, the teams' last. Of a tag, only those that cover later servers."""
        found = (self.of_tag(self.target.tag) if self.target.tag
                 else [order for real in self.servers() for order in self.on(real)])
        return sorted(found, key=is_teams)

    def resumable(self) -> list[Element]:
        """The orders that a resume of the target can end."""
        found = [order for real in self.servers() for order in real.iterfind("covering-order")
                 if self.is_own(order) or self.target.server and self.is_copy(real, order)]
        if self.target.server:
            return found
        return found + self.of_tag(self.target.tag) + self.of_host(self.target.address)

    def reason(self, source: str) -> str | None:
        """The reason of the drain of a target that is a host or a tag."""
        if source != self.target.source:
            return None
        drains = (order for order in (*self.own(), *self.resumable())
                  if order.findtext("kind", "drain") == "drain")
        return next((order.findtext("reason", "") for order in drains), None)


def words(order: Element) -> tuple[str, ...]:
    return tuple(order.findtext(leaf, "") for leaf in ("kind", "owner", "reason"))


def is_teams(order: Element) -> bool:
    return order.findtext("team") == "true"


def is_draining(real: Element) -> bool:
    return real.findtext("order/kind") == "drain" and real.findtext("order/drained") != "true"


def reason_of(options: Options) -> str:
    return REASON if options["reason"] is None else str(options["reason"])


def is_foreign(order: Element, options: Options) -> bool:
    """Whether the option 'only_own' tells the task to leave an order alone."""
    return bool(options.get("only_own")) and order.findtext("reason", "") != reason_of(options)


def reason_to_end(target: Target, options: Options) -> str | None:
    """The reason of the orders that a resume is to end. None means all."""
    if options.get("only_own") or target.tag and options["reason"] is not None:
        return reason_of(options)
    return None


def cuts_within(drain: Element, seconds: int) -> bool:
    # Python before 3.11 reads neither a 'Z' nor any fraction of a second.
    times = [datetime.fromisoformat(re.sub(r"\.\d+", "", text).replace("Z", "+00:00"))
             for text in map(drain.findtext, ("since", "until")) if text]
    return len(times) == 2 and (times[1] - times[0]).total_seconds() <= max(seconds, 1)


def needs_order(standing: Standing, options: Options) -> bool:
    """Whether the target lacks the order. The orders of other targets do not stand for it."""
    kind, servers = options["order"], standing.servers()
    must_cut = options["cut"] and any(map(is_draining, servers))

    def fits(order: Element) -> bool:
        if order.findtext("kind") != kind:
            return False
        if kind == "drain" and must_cut and not is_foreign(order, options):
            return cuts_within(order, options["timeout"])
        return kind != "override-weight" or order.findtext("weight") == str(options["weight"])

    def is_overruled(real: Element) -> bool:
        return (kind == "force-up" and real.findtext("order/kind") in ("drain", "force-down")
                and real.find("covering-order[source='removal']") is None)

    held = list(filter(fits, standing.own()))
    if not held or options["duration"]:
        return True
    if not standing.target.server and not is_teams(held[0]):
        return False
    return any(is_overruled(real) or not any(map(fits, standing.on(real))) for real in servers)


def member_in_maintenance(order: Element) -> str | None:
    """The member whose maintenance has given a drain."""
    reason = order.findtext("reason", "")
    return reason.removeprefix(MAINTENANCE) if reason.startswith(MAINTENANCE) else None


def orders_to_end(session: Session, standing: Standing, options: Options) -> list[Element]:
    target = standing.target
    found = [order for order in standing.resumable()
             if reason_to_end(target, options) in (None, order.findtext("reason", ""))]
    if target.source == "host":  # the drain of a maintenance stays while its member is present
        members = group.status(session).iterfind("member[duty='maintenance']")
        lasting = {member.findtext("name") for member in members
                   if member.findtext("state") != "away"}
        found = [order for order in found if member_in_maintenance(order) not in lasting]
    return found


def has_unlisted_order(standing: Standing) -> bool:
    """Whether only a resume can tell: a server is placed only on members that run 0.8.0."""
    return any(real.find("order") is not None and real.find("covering-order") is None
               for real in standing.servers())


def request(target: Target, kind: str, given: Options) -> str:
    content = leaves(given)
    if target.tag:
        return noria("operations", f"{kind}-tag", leaves({"tag": target.tag}) + content)
    if not target.server:
        return noria("operations", f"{kind}-host", leaves({"address": target.address}) + content)
    return action(target.around(noria("operations", kind, content), real=bool(target.address)))


def inputs(standing: Standing, options: Options) -> Options:
    kind, target = options["order"], standing.target
    if kind == "resume":
        return {"reason": reason_to_end(target, options),
                "wait": max(options["timeout"], 1) if options["wait_for_health"] else None}
    given: Options = {"reason": reason_of(options), "keep-serving": (
        kind in ("drain", "force-down") and options["keep_serving"] or None)}
    if kind != "drain":
        return {**given, "weight": options["weight"], "duration": options["duration"]}
    if not target.server and not needs_order(standing, {**options, "cut": False}):
        given["reason"] = standing.reason(target.source)  # to cut a drain does not make it ours
    return {**given, "wait-for": options["wait_for"], "force": options["force"] or None,
            "timeout": max(options["timeout"], 1) if options["cut"] else 0}


def ask(session: Session, target: Target, kind: str, given: Options) -> Element:
    with session.waiting(given["wait"] + REPLY_SECONDS if given.get("wait") else 0):
        return session.call(request(target, kind, given))


def texts(reply: Element, *names: str) -> list[str]:
    return [each.text or "" for name in names for each in reply.iterfind(name)]


def wait_until_drained(members: list[Session], target: Target, options: Options) -> list[str]:
    """Returns warnings."""
    seconds = max(options["timeout"], 1) + (CUT_SECONDS if options["cut"] else 0)
    try:
        reply = ask(members[0], target, "drain", {"wait": seconds, "only-wait": True})
    except Refusal as refusal:
        if refusal.app_tag != "still-draining":
            raise
        drains = [order for real in Standing.read(members, target).servers() if is_draining(real)
                  for order in real.iterfind("order")]
        if options["cut"] and drains and all(is_foreign(order, options) for order in drains):
            return [f"The connections of {target} were not cut: the drain has another reason."]
        raise Failure(f"The drain of {target} is not over after {seconds} s, and goes on until "
                      f"'resume'. {refusal}") from None
    if reply.findtext("drained") != "true":
        who = ", ".join(dict.fromkeys(texts(reply, "lacking-member", "unheard-member")))
        raise Failure(f"{who or 'A member'} cannot be heard, and may still send clients to "
                      f"{target}. The drain goes on until 'resume'.")
    cut = reply.findtext("connections-cut")
    return [f"The drain of {target} has cut open connections: {cut}."] if cut else []


def still_holds(standing: Standing, ending: set[Element]) -> list[str]:
    """A warning for each order that a resume leaves, for a task that does not send it."""
    def sentence(real: Element, order: Element) -> str:
        kind, owner, reason = words(order)
        address, source = real.findtext("address"), order.findtext("source")
        if source == "member-maintenance":
            return f"The maintenance of {member_in_maintenance(order)} still drains {address}."
        whose = (f"the tag {order.findtext('tag')}" if source == "tag" else
                 f"the host {address}" if source == "host" else
                 f"{address} port {real.findtext('port')}")
        what = {"setting": "setting maintenance"}.get(source or "", f"order {kind}")
        return (f"The {what} of {whose} still holds{owner and f', by {owner}'}"
                f"{reason and f': {reason}'}.")

    found = list(dict.fromkeys(
        sentence(real, order) for real in standing.servers()
        for order in real.iterfind("covering-order")
        if order not in ending and order.findtext("kind") != "force-up"))
    more = len(found) - MOST_WARNINGS
    return found[:MOST_WARNINGS] + [f"{more} further orders still hold."] * (more > 0)


def describe(reals: Reals) -> list[dict[str, Any]]:
    return [{"member": member, "virtual_server": server, "address": address, "port": int(port),
             "status": real.findtext("oper-status") if real.tag == "real-server" else "sorry",
             "order": real.findtext("order/kind", "none"),
             "owner": real.findtext("order/owner"), "reason": real.findtext("order/reason")}
            for (member, server, address, port), real in reals.items()]


def check_options(options: Options) -> None:
    kind = options["order"]
    if not options["virtual_server"] and kind not in ("drain", "resume") and not (
            options["tag"] and kind == "override-weight"):
        raise Failure(f"The order {kind} needs a virtual_server.")
    if kind == "drain" and options["duration"]:
        raise Failure("A drain has no duration: it holds until 'resume'.")
    if kind != "override-weight" and options["weight"] is not None:
        raise Failure("Only the order override-weight takes a weight.")
    if options.get("only_own") and (options["virtual_server"] or kind == "override-weight"):
        raise Failure("Only the drain and the resume of a host or a tag take only_own.")


def check_target(standing: Standing, options: Options) -> None:
    """Fail for what may be a typing mistake. Finds the port of a real server."""
    kind, target = options["order"], standing.target
    if not standing.reals:
        if kind == "drain":
            known = bool(target.tag) and not options["wait"]
        else:
            known = bool(standing.resumable())
        if not known:
            advice = " To drain it before a server has it, set 'wait: false'."
            raise Failure(f"There is no real server {'with ' if target.tag else ''}{target}."
                          + (advice if target.tag and kind == "drain" else ""))
    if target.server and target.address and not target.port:
        ports = {key[3] for key in standing.reals}
        if len(ports) > 1:
            raise Failure(f"{target} is {len(ports)} real servers: name the port, too.")
        target.port = ports.pop()


def give(session: Session, options: Options, check: bool) -> dict[str, Any]:
    """Carry out the options of the module 'order'. Returns the task's result."""
    check_options(options)
    membership.read_version(session, FIRST_VERSION)
    kind = options["order"]
    target = read_target(session, options["virtual_server"], options["address"], options["port"])
    target.tag = options["tag"]
    with group.everybody(session) as members:
        standing = Standing.read(members, target)
        check_target(standing, options)
        ending = orders_to_end(session, standing, options) if kind == "resume" else []
        changed = (bool(ending) or has_unlisted_order(standing) if kind == "resume"
                   else needs_order(standing, options))
        lacking, warnings = [], []
        if changed and not check:
            reply = ask(session, target, kind, inputs(standing, options))
            changed = reply.findtext("ended") != "false"
            lacking = texts(reply, "lacking-member")
            warnings = texts(reply, "still-holds", "warning") + [
                f"The maintenance of {name} still drains {target}."
                for name in texts(reply, "maintenance-of")] + [
                f"{session.name} has not stored the order: {text}"
                for text in texts(reply, "not-stored")]
        elif kind == "resume":
            warnings = still_holds(standing, set(ending))
        if kind == "drain" and options["wait"] and not check:
            warnings += wait_until_drained(members, target, options)
            if deaf := set(lacking) & set(group.others(session)):
                raise Failure(f"{', '.join(sorted(deaf))} did not get the order, and may still "
                              f"send clients to {target}.")
        if not check:
            standing = Standing.read(members, target)
    return {"changed": changed, "real_servers": describe(standing.reals),
            "lacking_members": lacking, "host_reason": standing.reason("host"),
            **({"warnings": list(dict.fromkeys(warnings))} if warnings else {})}
