"""The steps of test_servers_at_random.py. A new kind is a function, and a row in a table below.

A step returns a Step, or None if it finds nothing to act on. It knows only what the operators
know: the configuration, the orders given, and the agent's replies.
"""

import copy
import dataclasses
import re
import xml.etree.ElementTree as ElementTree

from at_random_orders import (DOWN, DRAIN, EVERYWHERE, HOST, REAL, SERVER, SORRY, TAG, UP, WEIGHT,
                              Said, reaches)
from at_random_site import FOREIGN, HOSTS, OPERATORS, OTHER_PORTS, SCHEDULERS, TEAM, Entry
from netconf import RpcError

FORCE = "<force>true</force>"
INSISTS = 0.5  # how often an operator overrides a refusal
TAGS = ("blue", "green", "canary")  # Few servers are canaries, so the guard often lets those drain.
WEIGHTS = (0, 0, 1, 2, 3, 3)


@dataclasses.dataclass
class Step:
    """What was done, and what the commands have said of it."""
    text: str
    keeps: list = dataclasses.field(default_factory=list)  # services that must keep their answer
    cuts: list = dataclasses.field(default_factory=list)  # hosts whose connections may break
    spares: list = dataclasses.field(default_factory=list)  # services whose orders must not change
    needs_floor: bool = False  # Only min-servers keeps the answer.
    was_forced: bool = False  # a drain that was refused at first
    kind: str = ""


def pick(draw, choices):
    choices = sorted(choices)
    return draw.choice(choices) if choices else None


def draw_from(table, draw, *arguments):
    """Call a table's functions, each as often as its number says, until one of them acts."""
    while True:
        function, = draw.choices(list(table), list(table.values()))
        if done := function(draw, *arguments):
            return function.__name__, done


# -- Edits, of which a commit has one or two. Each changes `settings`, and returns its text --------

def add(draw, service, settings):
    if key := pick(draw, set(service.candidates) - set(settings.entries)):
        settings.entries[key] = Entry(tags=frozenset(draw.sample(TAGS, draw.choice((0, 1, 1, 2)))))
    return key and f"add {key[0]} server {key[1]}, tagged {sorted(settings.entries[key].tags)}"


def delete(draw, _service, settings):
    if key := pick(draw, settings.entries):
        del settings.entries[key]
    return key and f"delete {key[0]} server {key[1]}"


def switch(draw, settings, enabled):
    """Only a real server has the leaf 'enabled'."""
    if key := pick(draw, (key for key, entry in settings.entries.items()
                          if key[0] == REAL and entry.enabled != enabled)):
        settings.entries[key].enabled = enabled
    return key and f"{'enable' if enabled else 'disable'} real server {key[1]}"


def disable(draw, _service, settings):
    return switch(draw, settings, False)


def enable(draw, _service, settings):
    return switch(draw, settings, True)


def set_weight(draw, _service, settings):
    if key := pick(draw, settings.entries):
        entry = settings.entries[key]
        entry.weight = pick(draw, {0, 1, 2} - {entry.weight})
    return key and f"give {key[0]} server {key[1]} the weight {entry.weight}"


def set_quorum(draw, _service, settings):
    settings.quorum = draw.choice([each for each in (1, 1, 1, 2, 3) if each != settings.quorum])
    return f"set the quorum {settings.quorum}"


def switch_tag(draw, _service, settings):
    if not (key := pick(draw, settings.entries)):
        return None
    settings.entries[key].tags ^= {draw.choice(TAGS)}
    return f"give {key[0]} server {key[1]} the tags {sorted(settings.entries[key].tags)}"


def renumber(draw, service, settings):
    """Move a real server, or all of them, to the other port. The tags stay.

    The laws know a server by its host, so one that may also be a sorry server keeps its port.
    """
    if not (keys := sorted(key for key in settings.entries
                           if (SORRY, key[1]) not in service.candidates)):
        return None
    keys = keys if draw.random() < 0.3 else [draw.choice(keys)]
    for key in keys:
        settings.entries[key].shift = OTHER_PORTS - settings.entries[key].shift
    return "move " + ", ".join(f"{key[1]} to port {service.port + settings.entries[key].shift}"
                               for key in keys)


def set_scheduler(draw, _service, settings):
    settings.scheduler = pick(draw, set(SCHEDULERS) - {settings.scheduler})
    return f"set the scheduler {settings.scheduler}"


def set_floor_or_role(draw, _service, settings):
    """The two settings exclude each other."""
    settings.floor, settings.selects_role = pick(
        draw, {(0, False), (0, True), (1, False), (2, False)}
        - {(settings.floor, settings.selects_role)})
    return f"set min-servers {settings.floor} and selects-role {settings.selects_role}"


EDITS = {add: 5, delete: 4, disable: 2, enable: 4, set_weight: 3, set_quorum: 3, switch_tag: 4,
         renumber: 2, set_scheduler: 1, set_floor_or_role: 2}


# -- Steps of one virtual server -------------------------------------------------------------------

def find_cuts(service, effects):
    """The hosts of which the preview says that their connections are cut."""
    ports = f"({service.port}|{service.port + OTHER_PORTS})"
    return [host for host in HOSTS for text in effects if re.search(r"\bcuts?\b", text)
            and re.search(rf"{re.escape(host)}(:| port ){ports}\b", text)]


def commit(draw, site, service):
    settings = copy.deepcopy(service.settings)
    text = "commit: " + ", ".join(draw_from(EDITS, draw, service, settings)[1]
                                  for _ in range(draw.choice((1, 1, 2))))
    insists = draw.random() < INSISTS
    site.session.edit(service.to_xml(settings))
    effects = site.preview()
    step = Step(text, [service], find_cuts(service, effects))
    try:
        site.session.commit()
    except RpcError as error:
        if error.app_tag != "loss":
            raise
        if not insists:
            site.session.rpc("<discard-changes/>")
            return Step(f"{text} (refused)", [service])
        site.commit_with_loss()
        step = Step(f"{text} (refused, then with accept-loss)", [], step.cuts)
    step.text += "".join(f"\n        preview: {effect}" for effect in effects)
    # A server with another port is another server. The own orders of the former one end with it.
    staying = {(SERVER, key[1]) for key, entry in service.settings.entries.items() if key[0] == REAL
               and key in settings.entries and settings.entries[key].shift == entry.shift}
    site.orders.take_back([each for each in site.orders.find_own(service)
                           if each.target not in staying])
    service.settings = settings
    return step


def try_drain(draw, text, hosts, services, call):
    """
    Drain without force, and maybe force what is refused. Returns the step, and its success.
    `hosts` is None for a tag, which may take the last server only where that is the only host.
    """
    insists = draw.random() < INSISTS
    try:
        warning = ElementTree.fromstring(call("")).findtext("{*}warning")
    except RpcError as error:
        if error.app_tag != "last-server":
            raise
        if not insists:
            return Step(f"{text} (refused)", services, spares=services), False
        call(FORCE)
        return Step(f"{text} (refused, then forced)", was_forced=True), True
    # A warning is enough only for a virtual server that has no other host.
    keeps = [each for each in services if not warning
             or set(each.find_real_hosts()) - set(hosts or each.find_real_hosts()[:1])]
    return Step(text + (f"\n        warning: {warning}" if warning else ""), keeps), True


def try_resume(site, text, orders, call, may_be_denied=False):
    """Take back some orders. Only a resume that has nothing to end may fail otherwise."""
    try:
        call()
    except RpcError as error:
        if not (may_be_denied if error.tag == "access-denied"
                else not orders and error.tag in ("in-use", "data-missing")):
            raise
        return Step(f"{text} ({error.tag})", site.services, spares=site.services)
    site.orders.take_back(orders)
    return Step(text)


def note_own(site, service, host, user, kind, weight=None):
    """Note an order on a real server, or without a host, on each one that is configured."""
    for role, each in service.settings.entries:
        if role == REAL and host in (each, None):
            site.orders.give(Said(user, kind, (SERVER, each), service.name, weight))


def drain(draw, site, service):
    if not (host := pick(draw, service.find_hosts(REAL))):
        return None
    user = draw.choice(OPERATORS)
    step, is_done = try_drain(draw, f"{user}: drain {host}", [host], [service],
                              lambda force: site.order(user, service, host, DRAIN, force))
    if is_done:
        note_own(site, service, host, user, DRAIN)
    return step


def drain_all(draw, site, service):
    if not (hosts := service.find_hosts(REAL)):
        return None
    user = draw.choice(OPERATORS)
    step, is_done = try_drain(draw, f"{user}: drain all real servers", hosts, [service],
                              lambda force: site.order(user, service, None, DRAIN, force))
    if is_done:
        note_own(site, service, None, user, DRAIN)
    return step


def give(draw, site, service, host, kind):
    """Give an order that no guard refuses to a real server, or without a host, to all of them."""
    user = draw.choice(OPERATORS)
    weight = draw.choice(WEIGHTS) if kind == WEIGHT else None
    site.order(user, service, host, kind, f"<weight>{weight}</weight>" * (kind == WEIGHT))
    note_own(site, service, host, user, kind, weight)
    return Step(f"{user}: {kind}{f' {weight}' * (kind == WEIGHT)} of {host or 'all real servers'}",
                cuts=[host] * (kind == DOWN))


def force_down(draw, site, service):
    host = pick(draw, service.find_hosts(REAL))
    return host and give(draw, site, service, host, DOWN)


def force_up(draw, site, service):
    """It overrules only orders: its server passes the checks, and no step changes that."""
    host = pick(draw, (host for host in service.find_hosts(REAL) if site.passes(service, host)
                       and site.orders.is_out(service, (REAL, host))))
    return host and give(draw, site, service, host, UP)


def override_weight(draw, site, service):
    host = pick(draw, service.find_hosts(REAL))
    return host and give(draw, site, service, host if draw.random() < 0.8 else None, WEIGHT)


def resume_own(draw, site, service, host):
    user = draw.choice(OPERATORS)
    orders = [each for each in site.orders.find_own(service) if host in (each.target[1], None)]
    return try_resume(site, f"{user}: resume {host or 'all servers'}", orders,
                      lambda: site.order(user, service, host, "resume"))


def resume(draw, site, service):
    """Now and then, an operator tries a server that only a tag or a host keeps out."""
    hosts = service.find_hosts(REAL)
    ordered = {each.target[1] for each in site.orders.find_own(service)}.intersection(hosts)
    out = [host for host in hosts if site.orders.is_out(service, (REAL, host))]
    host = pick(draw, out if draw.random() < 0.1 else ordered)
    return host and resume_own(draw, site, service, host)


def resume_all(draw, site, service):
    return resume_own(draw, site, service, None)


def stop_server(draw, site, service):
    """The server need not be configured, so a later commit may add a dead one."""
    if not (host := pick(draw, {host for _, host in service.candidates
                                if site.is_running(service, host)}
                         - site.orders.find_forced_up(service))):
        return None
    site.set_server(service, host, False)
    return Step(f"stop {host}", cuts=[host])


def start_server(draw, site, service):
    if not (host := pick(draw, {host for _, host in service.candidates
                                if not site.is_running(service, host)})):
        return None
    site.set_server(service, host, True)
    return Step(f"start {host}")


def set_rejecting(site, service, hosts):
    service.rejecting = set(hosts)
    for _, host in service.candidates:
        site.set_server(service, host, site.is_running(service, host))


def break_checks(draw, site, service):
    """The servers go on working, as after a change of the check's password."""
    if (service.rejecting or site.orders.find_forced_up(service)
            or not (host := pick(draw, service.find_hosts(REAL)))):
        return None
    is_for_all = draw.random() < 0.7
    set_rejecting(site, service, HOSTS if is_for_all else [host])
    is_covered = service.settings.floor >= service.settings.quorum
    return Step(f"break the check of {'each server' if is_for_all else host}",
                [service] if is_covered else [], needs_floor=True)


def mend_checks(_draw, site, service):
    if not service.rejecting:
        return None
    set_rejecting(site, service, [])
    return Step("mend the checks", [service] if service.settings.floor else [], needs_floor=True)


SERVICE_STEPS = {commit: 22, drain: 6, drain_all: 0.5, force_down: 1.5, force_up: 2,
                 override_weight: 3, resume: 14, resume_all: 1, stop_server: 7, start_server: 9,
                 break_checks: 4, mend_checks: 12}


# -- Steps of the whole node -----------------------------------------------------------------------

def find_reached(site, target):
    """The virtual servers in which a tag or a host has a server now."""
    return [service for service in site.services
            if any(reaches(target, service, key) for key in service.settings.entries)]


def is_foreign(site, target):
    return any(service.name in FOREIGN for service in find_reached(site, target))


def draw_order(draw, site, targets):
    """A user and a target. The team prefers a target that only its own virtual servers have."""
    user = draw.choice((*OPERATORS, TEAM))
    if user == TEAM:
        targets = [each for each in targets if find_reached(site, each)]
        own = [each for each in targets if not is_foreign(site, each)]
        targets = own if own and draw.random() < 0.8 else targets
    return user, pick(draw, targets)


def give_to_set(draw, site, targets, kind):
    """Give a drain or a weight to one of some tags or hosts."""
    user, target = draw_order(draw, site, targets)
    if not target:
        return None
    weight = draw.choice(WEIGHTS) if kind == WEIGHT else None
    text = f"{user}: {kind}-{' '.join(target)}" + f" {weight}" * (kind == WEIGHT)
    try:
        if kind == WEIGHT:
            site.order_set(user, target, kind, f"<weight>{weight}</weight>")
            step, is_done = Step(text), True
        else:
            step, is_done = try_drain(draw, text, [target[1]] if target[0] == HOST else None,
                                      site.services,
                                      lambda force: site.order_set(user, target, kind, force))
    except RpcError as error:
        if error.tag != "access-denied" or user != TEAM or not is_foreign(site, target):
            raise
        return Step(f"{text} (denied)", site.services, spares=site.services)
    if is_done:
        reached = [each for each in find_reached(site, target)
                   if user != TEAM or each.name not in FOREIGN]
        step.spares = [each for each in site.services if each not in reached]
        for scope in [each.name for each in reached] if user == TEAM else [EVERYWHERE]:
            site.orders.give(Said(user, kind, target, scope, weight))
    return step


def drain_host(draw, site):
    return give_to_set(draw, site, {(HOST, host) for service in site.services
                                    for host in service.find_real_hosts()}, DRAIN)


def drain_tag(draw, site):
    """An operator may drain a tag before any server has it."""
    return give_to_set(draw, site, [(TAG, tag) for tag in TAGS], DRAIN)


def override_weight_tag(draw, site):
    return give_to_set(draw, site, [(TAG, tag) for tag in TAGS if find_reached(site, (TAG, tag))],
                       WEIGHT)


def resume_set(draw, site):
    """Anybody tries to end anybody's orders on a tag or a host."""
    if not (target := pick(draw, {each.target for each in site.orders.said
                                  if each.target[0] != SERVER})):
        return None
    user = draw.choice((*OPERATORS, *OPERATORS, TEAM))
    orders = site.orders.find_resumed(target, by_team=user == TEAM)
    step = try_resume(site, f"{user}: resume-{' '.join(target)}", orders,
                      lambda: site.order_set(user, target, "resume"),
                      may_be_denied=user == TEAM and (not orders or is_foreign(site, target)))
    if user == TEAM:
        step.spares = step.spares or [each for each in site.services if each.name in FOREIGN]
    return step


def restart_agent(_draw, site):
    site.restart_agent()
    return Step("restart the agent", site.services)


NODE_STEPS = {drain_host: 5, drain_tag: 5, override_weight_tag: 4, resume_set: 16,
              restart_agent: 1.5}


def take_step(table, draw, *arguments):
    kind, step = draw_from(table, draw, *arguments)
    step.kind = kind
    return step
