"""The laws of test_servers_at_random.py, judged by what clients get and what the agent shows.

Only the law 'list' computes who should serve, from the list of at_random_orders.py. An answer is
real if it comes from a real server or a backup pool.
The checks ask at another port, so the agent cannot tell a wrong check from a dead server. So a dead
server that min-servers keeps may fail its clients, and a backup that fails its check is only a last
resort, even if it answers.
"""

import collections
import itertools
import math
import time

from at_random_orders import REAL, SORRY
from at_random_site import FOREIGN, TEAM

LAWS = {
    "status": "the status is critical exactly when no server that passes gives a real answer",
    "warning": "a lost quorum is at least a warning",
    "floor": "the alarm failed-servers-serve is raised exactly while failed real servers serve",
    "role": "with selects-role, only a lost quorum or a dead sorry page is a fault",
    "all": "if one new client gets a real answer, all clients do",
    "out": "a deleted, disabled or drained server gets no new client",
    "row": "the state shows a deleted or disabled server while it has clients",
    "sticky": "with the quorum, returning clients leave the backups, or the status tells",
    "list": "a server gets new clients exactly as the operators' list says",
    "owner": "the order in force on a server is on that list, with its owner",
    "checks": "the agent shows which servers pass their checks",
    "flows": "a drain of a UDP server ends within seconds",
    "orders": "a refusal changes no order, and no order reaches beyond its tag or its team",
    "reply": "each step succeeds, unless a guard refuses it",
    "guard": "no unforced drain, commit under refuse-loss or restart ends the real answer",
    "wrong check": "with min-servers, neither a wrong check nor its repair costs a client",
    "refusal": "a drain is refused only if it would end a real answer",
    "connection": "no connection to a healthy server breaks, unless a command has said so",
}
Breach = collections.namedtuple("Breach", "law service text")

# A drain or a removal cuts what is left after 300 seconds, so the clients hang up long before.
LIFETIME = 150
HANGS_UP = 0.15  # the share of the connections that end in a round, so that some drains end
UDP_DRAIN = 10  # seconds after which the rounds stop until a drain has ended
HEAVIEST = 3  # Only a slow start makes the kernel's weights larger. Its last ones are not.


def reduce(weights):
    """The stand-in for a slow start's scheduler gives the same shares by the smallest weights."""
    divisor = math.gcd(*weights.values()) or 1
    return {key: weight // divisor for key, weight in weights.items()}


class Observer:
    """The clients of one virtual server. They hold a connection to each server that serves."""

    def __init__(self, site, service):
        self.site, self.service = site, service
        self.held = {}  # by host
        self.regulars = {}  # by host, the address of a client that the host has answered
        self.answers = []  # the hosts that have answered the last new clients; None for a failure
        self.shown = self.before = None  # what the agent shows now, and before the step
        self.step = None
        self.drains = {}  # by (host, order), when a drain that has not ended was first shown
        self.is_guarded = False
        self.missed = None  # answers during a guarded step, of which one was not real

    def close(self):
        for connection in self.held.values():
            connection.close()

    def breach(self, law, text):
        return Breach(law, self.service.name, text)

    def connect(self, source=None):
        return self.site.clients.connect(self.service.protocol, self.service.port, source)

    def count_real(self, answers):
        hosts = self.service.find_real_hosts()
        return sum(host in hosts for host in answers)

    def find_failing(self):
        """The hosts that have answered a new client, although they fail their checks."""
        return {host for host in self.answers if host and not self.site.passes(self.service, host)}

    def is_last_resort(self):
        return bool(self.find_failing().intersection(self.service.find_hosts(SORRY))
                    - self.shown.kept)

    def is_served(self):
        return self.count_real(self.answers) > 0 and not self.is_last_resort()

    def keeps_dead(self, shown):
        return any(not self.site.is_running(self.service, host) for host in shown.kept)

    def are_real(self, answers, shown):
        excused = answers.count(None) if self.keeps_dead(shown) else 0
        return self.count_real(answers) + excused == len(answers)

    def send_new_clients(self):
        """Send so many that round robin reaches each server; wlc and wrr may not. Returns them."""
        made = [self.connect() for _ in range(len(self.service.find_hosts(REAL, SORRY)) + 1)]
        self.answers = [connection.host for connection in made]
        if self.is_guarded and not self.are_real(self.answers, self.before):
            self.missed = self.answers
        return made

    def look(self):
        for connection in self.send_new_clients():
            connection.close()

    def ask_regulars(self):
        """Who answers the clients that persistence or a UDP flow ties to a server."""
        answers = []
        for host, source in self.regulars.items():
            is_held_flow = (self.service.protocol == "udp" and host in self.held
                            and self.held[host].source == source)
            if is_held_flow:
                answers.append(self.held[host].ask())
            else:
                connection = self.connect(source)
                answers.append(connection.host)
                connection.close()
        return answers

    def renew_connections(self, draw):
        """Hang up some connections, and open one to each server that lacks one."""
        hosts = self.service.find_real_hosts()
        leaving = {host for _, host in self.service.candidates if draw.random() < HANGS_UP}
        for host, connection in list(self.held.items()):
            if host in leaving or time.monotonic() > connection.opened + LIFETIME:
                self.held.pop(host).close()
        wanted = set(self.answers).intersection(hosts) - leaving - set(self.held)
        for connection in self.send_new_clients() if wanted else ():
            if connection.host not in wanted or connection.host in self.held:
                connection.close()
                continue
            self.held[connection.host] = connection
            if self.service.protocol != "tcp":
                self.regulars[connection.host] = connection.source

    # -- The laws of a state. They hold once the agent has followed a step -------------------------

    def judge_checks(self):
        for (role, host), entry in self.service.settings.entries.items():
            state = "up" if self.site.passes(self.service, host) else "down"
            found = self.shown.states.get((role, host))
            if entry.enabled and self.service.is_checked(role) and found != state:
                yield self.breach("checks", f"{role} server {host} is {state}, not {found}")

    def find_conditions(self, verdict):
        return [each for each in verdict.conditions
                if f"virtual-server[name='{self.service.name}']" in (each.resource or "")]

    def judge_status(self, verdict):
        shown, settings, own = self.shown, self.service.settings, self.find_conditions(verdict)
        statuses = {each.status for each in own}
        kinds = {each.kind.split(":")[-1] for each in own}
        faults = {each.kind.split(":")[-1] for each in own if each.status != "well"}
        text = (f"new clients get {self.answers}; kept are {shown.kept}; the conditions are "
                f"{[(each.status, each.kind, each.text) for each in own]}")
        is_critical = "critical" in statuses
        only_kept = bool(shown.kept) and all(host in shown.kept for host, _ in self.find_shares())
        if (not is_critical if only_kept
                else is_critical == self.is_served() and not self.keeps_dead(shown)):
            yield self.breach("status", text)
        elif shown.is_quorum_lost and not statuses & {"warning", "critical"}:
            yield self.breach("warning", text)
        if (("failed-servers-serve" in faults) != bool(shown.kept)
                or len(shown.kept) > settings.floor
                or (self.find_failing() - shown.kept and not self.is_last_resort())):
            yield self.breach("floor", text)
        if self.service.fallback == "checked-page":
            faults.discard("sorry-server-down")
        if settings.selects_role and ("real-server-down" in kinds
                                      or (faults and not shown.is_quorum_lost)):
            yield self.breach("role", text)

    def judge_drains(self, limit):
        now = time.monotonic()
        self.drains = {(host, order): self.drains.get((host, order), now)
                       for (_, host), order in self.shown.orders.items()
                       if order.kind == "drain" and host not in self.shown.drained}
        for (host, order), began in self.drains.items():
            if self.service.protocol == "udp" and now >= began + limit:
                yield self.breach("flows", f"{host} still drains by {order}")

    def judge_answers(self, verdict, may_wait):
        """`may_wait`: the kernel could only untie sticky clients together with others."""
        shown, regulars = self.shown, self.ask_regulars()
        answers = self.answers + regulars
        text = f"new clients get {self.answers}, and returning ones {regulars}"
        removed = set(answers) - {None, *self.service.find_hosts(REAL, SORRY)}
        out = {host for (_, host), order in shown.orders.items()
               if order.kind in ("drain", "force-down")}
        if removed or out.intersection(self.answers) or shown.drained.intersection(regulars):
            yield self.breach("out", f"{text}; the orders are {shown.orders}")
        elif self.is_served() and not self.are_real(answers, shown):
            yield self.breach("all", text)
        elif not shown.is_quorum_lost and set(regulars) - {None, *self.service.find_hosts(REAL)}:
            is_told = any("backup" in each.text.lower() for each in self.find_conditions(verdict))
            if not (may_wait and is_told):
                yield self.breach("sticky", f"{text}; {may_wait=}, {is_told=}")

    def find_shares(self):
        """
        By (host, port), the weights of the servers that should get new clients. The agent has a say
        only in which failed servers min-servers keeps.
        """
        service, orders = self.service, self.site.orders
        weights = {key: weight for key in service.settings.entries
                   if (weight := orders.find_weight(service, key))}
        working = [(role, host) for role, host in weights if not service.is_checked(role)
                   or self.site.passes(service, host) or host in self.shown.kept]
        serving = [key for key in working if key[0] == REAL]
        if sum(map(weights.get, serving)) < service.settings.quorum:
            serving = ([key for key in working if key[0] == SORRY] or serving
                       or [key for key in weights if key[0] == SORRY])
        return {(key[1], service.find_port(key)): weights[key] for key in serving}

    def judge_list(self, weights, may_start_slowly):
        """A few clients reach each server only by round robin, so the kernel's table counts too."""
        service, orders, shares = self.service, self.site.orders, self.find_shares()
        weights = {key: weight for key, weight in weights.items() if weight}
        hosts = {host for host, _ in shares if self.site.is_running(service, host)}
        answers = set(self.answers) - {None}
        is_scaled = may_start_slowly and max(weights.values(), default=0) > HEAVIEST
        covering = {key: orders.find_covering(service, key) for key in service.settings.entries}
        if (not (answers == hosts if service.settings.scheduler == "rr" else answers <= hosts)
                or not (weights.keys() == shares.keys() if is_scaled
                        else reduce(weights) == reduce(shares))):
            yield self.breach("list", f"new clients get {self.answers} by the weights {weights}, "
                                      f"and not by {shares}; the list has {covering}")
        for key, order in self.shown.orders.items():
            if not any(order[:2] == (each.kind, each.owner) for each in covering[key]):
                yield self.breach("owner", f"{key} has {order}, and the list {covering[key]}")

    # -- The laws of a step ------------------------------------------------------------------------

    def begin(self, step, was_served):
        self.step, self.before, self.missed = step, self.shown, None
        self.is_guarded = (was_served and self.service in step.keeps
                           and not (step.needs_floor and self.before.is_quorum_lost))
        if self.is_guarded:
            self.look()

    def judge_guard(self):
        law = "wrong check" if self.step.needs_floor else "guard"
        if self.missed:
            end = "for a moment" if self.is_served() else "from now on"
            yield self.breach(law, f"{end}, new clients get {self.missed}")
        elif self.is_guarded and self.is_last_resort():
            yield self.breach(law, f"only the last resort is left: {self.answers}")
        self.is_guarded = False

    def judge_orders(self):
        orders = self.shown.orders
        if self.service in self.step.spares and orders != self.before.orders:
            yield self.breach("orders", f"{self.before.orders} have become {orders}")
        if self.service.name in FOREIGN and any(each.owner == TEAM for each in orders.values()):
            yield self.breach("orders", f"the orders are {orders}")

    def may_lose_clients(self, host):
        """A drain moves UDP flows. Only min-servers keeps a failed server's plain TCP clients."""
        views = list(itertools.product((self.before, self.shown), ((REAL, host), (SORRY, host))))
        drains = any(key in each.orders and each.orders[key].kind == "drain" for each, key in views)
        # A removed server that refuses its checks may be stopping gracefully.
        was_removed = host in self.before.removed.difference(self.service.find_hosts(REAL, SORRY))
        has_failed = (any(each.states.get(key) == "down" for each, key in views)
                      and host not in self.shown.kept and not was_removed)
        if self.service.protocol == "udp":
            return drains or has_failed
        return has_failed and (not self.service.settings.floor or self.service.protocol == "sticky")

    def has_lost_role(self, host):
        """With a check that only connects, each failure of a removed server is another role."""
        return (self.service.settings.selects_role and host in self.service.rejecting
                and host not in self.service.find_hosts(REAL, SORRY))

    def is_displaced(self, host):
        """
        An exception to the law of connections. Weight 0 keeps no UDP flow off a server. So
        where the real servers and the sorry servers change places, those that give way leave the
        table, and their flows move.
        """
        if self.service.protocol != "udp":
            return False
        if self.shown.is_quorum_lost:
            return host in self.service.find_hosts(REAL) and bool(self.service.find_hosts(SORRY))
        return host in self.service.find_hosts(SORRY)

    def judge_connections(self, displaced):
        """A UDP flow breaks when another server gets it. `displaced` counts the exceptions."""
        for host, connection in list(self.held.items()):
            if (answer := connection.ask()) == host:
                if host not in {*self.service.find_hosts(REAL, SORRY), *self.shown.removed}:
                    yield self.breach("row", f"{host} has a client, and no row")
                continue
            self.held.pop(host).close()
            if (host in self.step.cuts or self.may_lose_clients(host) or self.has_lost_role(host)
                    or time.monotonic() > connection.opened + 2 * LIFETIME):
                continue
            if self.is_displaced(host):
                displaced[self.service.name, self.step.kind] += 1
            else:
                yield self.breach("connection", f"a client of {host} now gets {answer}")
