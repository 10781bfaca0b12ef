"""A pair of directors with IPVS and keepalived: two virtual servers on an address that VRRP moves.

Each node has the interfaces 'outside', for the clients, and 'inside', for the real servers.
"""

import time
from typing import Iterator, Optional

from balancer import ADDRESSES, INSTANCE, TABLE, TRACKING, Balancer, Verdict, place_of
from checks import SLACK
from commits import Change, commit
from farm import GATEWAY, INSIDE, PORTS, REALS, VIRTUAL, Farm
from sharing import merge
from world import (HELD, NODES, SERVED, TOLD, Complaint, Configuration, Engine, Fact,
                   Failure, Node, Outage, World, need, step)

SERVERS, NAMES = tuple(PORTS), tuple(REALS)
HASHING = ("sh", "mh", "dh", "lblc", "lblcr")
SCHEDULERS = ("rr", "wrr", "lc", "wlc", "sed", "nq", "fo", "ovf", "twos") + HASHING + HASHING[:3]
STAND_INS = {("dh", "lblcr"), ("lblc", "lblcr")}  # see docs/virtual-servers.md
WAYS = ("plain",) * 20 + ("confirmed", "cancelled", "expired", "rolled-back", "rolled-back",
                          "restarted", "killed-0") + ("watched",) * 8
WHERE = ("master", "master", "master", "backup", "both")
ROUTING_TABLES = ("110", "120")
PATIENCE = 10 + SLACK  # seconds for checks to find a fault, for an election, and for ARP

# What breaks a node's network, and what mends it.
ADD_LINK = ("ip link add {name} link eth0 address 02:00:00:00:{net}:0{number} mtu 1500 up "
            "type macvlan; ip address add {subnet}.{number}/24 dev {name}")
FAULTS = {
    "forwarding-off": ("sysctl -w net.ipv4.ip_forward=0", "sysctl -w net.ipv4.ip_forward=1"),
    "forwarding-off-inside": ("sysctl -w net.ipv4.conf.inside.forwarding=0",
                              "sysctl -w net.ipv4.conf.inside.forwarding=1"),
    "route-missing": (f"ip route del {INSIDE}", f"ip route add {INSIDE} dev inside"),
    "blackhole": (f"ip route add blackhole {REALS['a']}", f"ip route del blackhole {REALS['a']}"),
    "inside-down": ("ip link set inside down", "ip link set inside up"),
    "outside-down": ("ip link set outside down", "ip link set outside up"),
    "inside-missing": ("ip link del inside", ""),
}
WRONG_SETTINGS = {"virtual-router-id": "52", "interface": "eth9"}


def add_link(node: Node, name: str) -> str:
    net, subnet = ("01", "192.0.2") if name == "outside" else ("02", "198.51.100")
    return ADD_LINK.format(name=name, net=net, subnet=subnet, number=node.number)


def first_configuration(node: Node) -> Configuration:
    """The checks of both virtual servers are equal, so each runs once."""
    made = {f"{INSTANCE} {words}": value for words, value in {
        "interface": "outside", "virtual-router-id": "51", "advertise-interval": "50",
        "priority": "150" if node.number == 1 else "100",
        f"virtual-address {VIRTUAL} prefix-length": "32",
        f"virtual-address {GATEWAY} prefix-length": "32",
        f"virtual-address {GATEWAY} interface": "inside",
        "track-virtual-server web weight": "-100"}.items()}
    made[TRACKING] = "true" if node.world.grouped else "false"
    made["director main reconciliation interval"] = "3"
    made["director main routing-daemon"] = "none"  # the drill reads the offers itself
    for server, method in zip(PORTS, ("nat", "dr")):
        made |= {f"virtual-server {server} {words}": value for words, value in {
            "address": VIRTUAL, "port": str(PORTS[server]), "forwarding-method": method,
            "scheduler": "mh" if method == "dr" else "wlc", "health enabled": "true",
            "health delay-loop": "1", "health timeout": "1.5", "health retry": "0",
            "health on-failure": "remove", "health check greeting connect-port": "80",
            "health check greeting tcp step 1 expect": "^real", "announce table": "110"}.items()}
        made |= {f"{place_of(server, real)} {leaf}": value for real in REALS for leaf, value in (
            ("enabled", "true"), ("weight", "30"), ("upper-threshold", "0"))}
    return made


class Directors(Engine):
    """Clients send requests at each look; what becomes of them is held against the verdicts."""

    name = "director"
    backends = ("ipvs",)
    scenes = ("directors",)
    patterns = (TABLE, ADDRESSES)
    evening = ("director-leave", *(f"director-revive real={real}" for real in REALS), *(
        f"director-{kind} node={number}" for number in NODES
        for kind in ("mend-network", "resume", "restore")))

    farm: Farm
    balancers: list[Balancer]

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.balancers = []
        self.boots = 0
        self.two_masters = ""  # why there were two at the last look: 'separated' or 'mismatched'
        self.agreed: set[tuple[str, str]] = set()  # the orders when the members were last in sync
        self.answers: Optional[dict[str, list[Optional[str]]]] = None  # of this look

    def of(self, node: Node) -> Balancer:
        return self.balancers[node.number - 1]

    @property
    def holders(self) -> list[Balancer]:
        return [one for one in self.balancers if one.holds]

    def form_a_pair(self) -> bool:
        """Whether each node would heed the advertisements of the other."""
        return not self.world.separated and len({
            one.configuration.get(f"{INSTANCE} virtual-router-id") for one in self.balancers}) == 1

    def choose(self, where: str) -> list[Balancer]:
        """The nodes that a step is for."""
        chosen = [one for one in self.balancers if one.node.managed and (
            where == "both" or one.holds == (where == "master"))]
        need(chosen)
        return chosen

    def prepare(self, node: Node) -> None:
        if not self.balancers:
            self.farm = Farm(self.world.lab)
            self.balancers = [Balancer(one, self.farm) for one in self.world.nodes]
        self.boots += 1
        self.of(node).fault = ""
        self.of(node).session.close()
        answer = node.machine.run("sh", "-ec", "; ".join([
            "sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.arp_ignore=1 "
            "net.ipv4.conf.all.arp_announce=2 net.ipv4.icmp_ratelimit=0 "
            "net.ipv6.conf.default.disable_ipv6=1",
            "modprobe macvlan", add_link(node, "outside"), add_link(node, "inside")]))
        if not answer.ok:
            raise RuntimeError(f"the network of {node.name}: {answer.text}")

    def set_up(self) -> None:
        for node in self.world.nodes:
            commit(node, Change(first_configuration(node), accepted=True))
            self.world.wait_for_group()

    def allows(self, fault: str, node: Node) -> bool:
        """A boot costs as much as ten other steps, so a day loses a node once."""
        if fault in ("hand-over", "maintenance"):
            return self.form_a_pair() and not self.farm.staying and not self.of(node.peer).drained
        return fault not in ("power-off", "reinstall") or (self.boots == 2 and node.peer.on)

    def lose_system(self, node: Node, blank: bool) -> None:
        self.of(node).orders = set(self.agreed)
        self.end_own_orders(node)

    def end_own_orders(self, node: Node) -> None:
        self.of(node).handed_over = self.of(node).drained = False

    # What is seen.

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        self.of(node).see()
        self.answers = None

    def conclude(self) -> None:
        if self.world.in_sync:
            self.agreed = set(merge(dict.fromkeys(self.agreed, True), *(
                dict.fromkeys(own.orders, True) for own in self.balancers)))
            for own in self.balancers:
                own.orders = set(self.agreed)

    def may_order(self, own: Balancer) -> bool:
        """Of two members that are apart, only one gives orders on real servers."""
        return not self.world.grouped or self.of(own.node.peer).orders == self.agreed

    def promised(self, server: str) -> bool:
        """Whether all new clients of a virtual server have to be served."""
        holders = self.holders
        return len(holders) == 1 and holders[0].has_to_serve(server)

    def excuse_neighbours(self) -> None:
        """Empty the ARP caches if one of two masters has given up before the masters met."""
        if len(self.holders) == 2:
            self.two_masters = "separated" if self.world.separated else self.two_masters or (
                "" if self.form_a_pair() else "mismatched")
            return
        if self.two_masters == "mismatched" or (self.two_masters and not self.form_a_pair()):
            self.farm.forget_neighbours()
        self.two_masters = ""

    def request(self) -> dict[str, list[Optional[str]]]:
        """The clients' requests of this look. Those that may fail are not waited for long."""
        if self.answers is None:
            self.excuse_neighbours()
            self.answers = {}
            for promised, seconds in ((True, 2.0), (False, 0.6)):
                self.answers |= self.farm.request(
                    [server for server in PORTS if self.promised(server) == promised], seconds)
        return self.answers

    def summary(self) -> str:
        return " ".join([
            f"master {'+'.join(one.node.name for one in self.holders) or 'none'}",
            *(f"{server} {''.join(real or '-' for real in sorted(reals, key=str))}"
              for server, reals in sorted((self.answers or {}).items()))])

    def facts(self, node: Node) -> dict[str, Fact]:
        """A weight is left out while an order or a check may have replaced it."""
        own, facts = self.of(node), {}
        for server in PORTS if own.is_configured else ():
            service, wanted = own.table.get(server), own.setting(server, "scheduler")
            held = service.scheduler if service else "absent"
            facts[f"director {server} scheduler"] = Fact(
                wanted, wanted if (wanted, held) in STAND_INS else held)
            facts[f"director {server} persistence"] = Fact(
                str(bool(own.setting(server, "persistence timeout"))),
                str(service and service.persistent))
            for real, one in service.destinations.items() if service else ():
                facts[f"director {server} {real} method"] = Fact(
                    own.setting(server, "forwarding-method"), one.method)
                if one.weight and (server, real) not in own.orders:
                    facts[f"director {server} {real} weight"] = Fact(
                        str(own.number(server, real, "weight")), str(one.weight))
        return facts

    # The checks.

    def failing(self, own: Balancer) -> list[str]:
        """The virtual servers whose requests fail for a reason that a node can know."""
        holders = self.holders
        if not own.is_configured or self.world.separated or (holders and own not in holders):
            return []
        return [server for server, reals in self.request().items()
                if None in reals and not (holders == [own] and own.cannot_know(server))]

    def outages(self, node: Node) -> Iterator[Outage]:
        for server in self.failing(self.of(node)):
            yield Outage(server, "fails its clients", delay=10)

    def is_fit(self, node: Node) -> Optional[bool]:
        return self.of(node).is_fit()

    def unserved(self, ready: Node) -> Iterator[str]:
        """A master gives way only if it is set to, and if the members hear each other."""
        own, peer = self.of(ready), self.of(ready.peer)
        if peer.holds and not (self.form_a_pair() and peer.configuration.get(TRACKING) == "true"):
            return
        for server, reals in self.request().items():
            if own.has_to_serve(server) and not any(reals) and not (
                    peer.holds and peer.cannot_know(server)):
                yield f"{server} serves no client"

    def judge_service(self) -> Iterator[tuple[str, str]]:
        """Check 5: a topic and a text for each complaint."""
        holders = self.holders
        if not holders and any(one.can_be_master for one in self.balancers):
            yield "no master", "no node has the address, and one could"
        for own in holders:
            if not own.can_be_master:
                yield "master", f"{own.node.name} has the address, and may not be master"
        if len(holders) == 2 and self.form_a_pair():
            yield "two masters", "both nodes have the address"
        for server, reals in self.request().items():
            if not self.promised(server):
                continue
            own = holders[0]
            where = f"{server} ({own.setting(server, 'scheduler')}) on {own.node.name}"
            if None in reals:
                yield "refused", f"{where} has a real server with room, and fails clients"
            elif own.node.managed and not own.setting(server, "persistence timeout") and not (
                    set(reals) <= set(own.in_use(server))):
                yield "misled", f"{where} gives new clients to a real server that is to get none"

    def judge_verdict(self, own: Balancer, verdict: Verdict) -> Iterator[str]:
        """Check 3, beyond the exit status: the verdict has the right reason, and no wrong one."""
        for text, server, kinds in own.owed_reasons():
            if not kinds & verdict.kinds(server):
                yield f"{text}, and the verdict has no reason {' or '.join(sorted(kinds))}"
        if len(self.holders) == 2 and not self.world.separated and (
                "vrrp-split-brain" not in verdict.kinds()):
            yield "both nodes have the address, and the verdict has no reason vrrp-split-brain"
        if verdict.status == "well" and "unchecked" not in verdict.summary and any(
                own.enabled(server) and not own.is_checked(server) for server in PORTS):
            yield "real servers are unchecked, and the summary does not say so"
        for server in PORTS if self.holders == [own] else ():
            critical = verdict.kinds(server, "critical")
            # These clients need no route, but a route that nobody offers is rightly critical.
            offered = own.has_to_offer(own.setting(server, "announce table"))
            if self.promised(server) and critical - (set() if offered else {"service-unserved"}):
                yield f"{server} has to serve, and the verdict is critical"
            if server in self.failing(own) and not any(self.request()[server]) and not (
                    critical or {"nearly-full", "no-route"} & verdict.kinds(server)
                    or own.misses_replies(server) and "replies-missing" in verdict.kinds()):
                yield f"{server} serves no client, and the verdict is not critical"

    def complaints(self) -> Iterator[Complaint]:
        for topic, text in self.judge_service():
            yield Complaint(SERVED, topic, text, PATIENCE)
        for own in self.balancers:
            if not own.node.managed or not own.is_configured:
                continue
            for text in self.judge_verdict(own, own.read_verdict()):
                yield Complaint(TOLD, text, f"{own.node.name}: {text}", PATIENCE)
            for server in PORTS:
                held = [real for real in REALS
                        if (one := own.destination(server, real)) and one.weight]
                if held != own.in_use(server):
                    yield Complaint(HELD, "in use", f"{own.node.name}: {server} gives clients to "
                                    f"{held}, not to {own.in_use(server)}", PATIENCE)
            owed = set(filter(own.has_to_offer, ROUTING_TABLES))
            if own.offers != owed:
                yield Complaint(HELD, "routes", f"{own.node.name} offers the address in the tables "
                                f"{sorted(own.offers)}, not in {sorted(owed)}", PATIENCE)

    # Steps: the configuration.

    def change(self, where: str, way: str, sets: Configuration, *deletes: str) -> None:
        """Not every kernel has the scheduler twos. Another scheduler harms no client."""
        change = Change(sets, deletes, accepted=None if "twos" in sets.values() else True,
                        may_harm=not any(path.endswith("scheduler") for path in sets))
        nodes = [one.node for one in self.choose(where)
                 if change.applied_to(one.configuration) != one.configuration]
        need(nodes)
        for node in nodes[:1] if self.world.grouped else nodes:
            commit(node, change, way)

    @step(14, server=SERVERS, to=SCHEDULERS, where=WHERE, way=WAYS)
    def scheduler(self, server: str, to: str, where: str, way: str) -> None:
        self.change(where, way, {f"virtual-server {server} scheduler": to})

    @step(5, server=SERVERS, to=("nat", "dr"), where=WHERE, way=WAYS)
    def method(self, server: str, to: str, where: str, way: str) -> None:
        self.change(where, way, {f"virtual-server {server} forwarding-method": to})

    @step(7, server=SERVERS, real=NAMES, to=("0", "0", "20", "30", "60"), where=WHERE, way=WAYS)
    def weight(self, server: str, real: str, to: str, where: str, way: str) -> None:
        self.change(where, way, {f"{place_of(server, real)} weight": to})

    @step(6, server=SERVERS, reals=("none", "none", "none", "a", "b", "bc", "abc"), where=WHERE)
    def thresholds(self, server: str, reals: str, where: str) -> None:
        self.change(where, "plain", {
            f"{place_of(server, real)} upper-threshold": "3" if real in reals else "0"
            for real in REALS})

    @step(4, server=SERVERS, real=NAMES, to=("true", "true", "false"), where=WHERE, way=WAYS)
    def enabled(self, server: str, real: str, to: str, where: str, way: str) -> None:
        self.change(where, way, {f"{place_of(server, real)} enabled": to})

    @step(5, server=SERVERS, to=("off", "remove", "inhibit"), where=WHERE, way=WAYS)
    def checks(self, server: str, to: str, where: str, way: str) -> None:
        health = f"virtual-server {server} health"
        self.change(where, way, {f"{health} enabled": "false"} if to == "off" else {
            f"{health} enabled": "true", f"{health} on-failure": to})

    @step(3, server=SERVERS, to=("on", "off", "off"), where=WHERE)
    def persistence(self, server: str, to: str, where: str) -> None:
        place = f"virtual-server {server} persistence"
        if to == "on":
            self.change(where, "plain", {f"{place} timeout": "5"})
        else:
            self.change(where, "plain", {}, place)

    @step(5, server=SERVERS, table=("none", *ROUTING_TABLES, "110"), required=("false", "true"),
          where=WHERE, way=WAYS)
    def announce(self, server: str, table: str, required: str, where: str, way: str) -> None:
        place = f"virtual-server {server} announce"
        if table == "none":
            self.change(where, way, {}, place)
        else:
            self.change(where, way, {f"{place} table": table, f"{place} required": required})

    @step(2, to=("true", "true", "false"), where=WHERE, way=WAYS)
    def track_readiness(self, to: str, where: str, way: str) -> None:
        self.change(where, way, {TRACKING: to})

    @step(1.5, node=NODES, leaf=tuple(WRONG_SETTINGS), way=("plain", "watched"))
    def misconfigure(self, node: Node, leaf: str, way: str) -> None:
        need(node.configuration.get(f"{INSTANCE} {leaf}") != WRONG_SETTINGS[leaf])
        commit(node, Change({f"{INSTANCE} {leaf}": WRONG_SETTINGS[leaf]}, accepted=True,
                            may_harm=True), way)

    @step(15, node=NODES)
    def correct(self, node: Node) -> None:
        right = {path: value for path, value in first_configuration(node).items()
                 if path.startswith(INSTANCE) and node.configuration.get(path) != value}
        need(right)
        commit(node, Change(right, accepted=True))

    @step(1, node=NODES)
    def restore(self, node: Node) -> None:
        """Back to the configuration of the morning."""
        commit(node, Change(first_configuration(node), accepted=True))

    # Steps: orders.

    @step(7, server=SERVERS, real=NAMES)
    def drain(self, server: str, real: str) -> None:
        """Clients stay connected while a real server drains, and lose no connection by it."""
        own = self.choose("master")[0]
        need(self.promised(server) and real in own.in_use(server) and self.may_order(own))
        with open(self.world.folder / "logs" / f"agent.{own.node.number}") as log:
            log.seek(0, 2)
            self.farm.leave()
            self.world.note(f"(clients connect to {server} and stay)")
            self.farm.request([server], 2, stay=True)
            own.node.must("drain", server, f"{REALS[real]}:{PORTS[server]}")
            own.orders.add((server, real))
            self.world.check()
            broken = self.farm.find_broken(SLACK if self.holders == [own] else 0)
            news = log.read()  # a busy machine may have failed a check, or moved the address
        if broken and self.holders == [own] and " is down" not in news and "backup" not in news:
            raise Failure(SERVED, "broken", f"a drain has ended connections with {broken}")

    @step(3)
    def leave(self) -> None:
        need(self.farm.staying)
        self.world.note("(the clients that have stayed leave)")
        self.farm.leave()

    @step(1.5, server=SERVERS, real=NAMES, where=WHERE)
    def force_down(self, server: str, real: str, where: str) -> None:
        for own in self.choose(where):
            need(self.may_order(own) and (server, real) not in own.orders)
            own.node.must("call", *place_of(server, real).split(), "force-down")
            own.orders.add((server, real))

    @step(2.5)
    def fail_over(self) -> None:
        """It is refused if no other node can take the address; a busy one gets more tries."""
        own = self.choose("master")[0]
        node, peer = own.node, self.of(own.node.peer)
        need(self.holders == [own] and (self.form_a_pair() or not peer.can_be_master))
        # A member also refuses if the other one is not ready.
        wanted = peer.can_be_master and (not self.world.in_sync or peer.is_fit() or (
            peer.is_fit() if own.is_fit() else None))
        for pause in (0, 1, 3, 10) if wanted else (0,):
            time.sleep(pause)
            node.note("noria fail-over")
            if node.note_answer(node.machine.noria("fail-over")).ok:
                own.handed_over = True
                break
        if wanted not in (None, own.handed_over):
            raise Failure(SERVED, "fail-over", f"{node.name} " + (
                "hands the address to no node that can serve" if own.handed_over else
                "refuses to fail over"))

    @step(2, where=WHERE)
    def withdraw(self, where: str) -> None:
        """No router follows the routes here, so the clients go on to be served."""
        chosen = [own for own in self.choose(where)
                  if any(own.setting(server, "announce table") for server in PORTS)]
        need(chosen)
        for own in chosen:
            own.node.must("drain", "--director", *["--force"] * self.world.grouped)
            own.drained = True

    @step(9, node=NODES)
    def resume(self, node: Node) -> None:
        own = self.of(node)
        need(node.managed and (own.orders or own.handed_over or own.drained))
        need(self.may_order(own) and not node.off_duty)
        force = ["--force"] * (self.world.grouped and not own.can_serve())
        if own.handed_over:
            node.must("resume", *force)
        if own.drained:
            node.must("resume", "--director", *force)
        for server in sorted({server for server, _ in own.orders}):
            own.node.must("resume", server)
        own.orders.clear()
        own.handed_over = own.drained = False

    @step(2, where=WHERE)
    def purge_alarms(self, where: str) -> None:
        for own in self.choose(where):
            own.node.must_call("alarms alarm-list purge-alarms alarm-clearance-status any")

    # Steps: faults.

    @step(6, real=NAMES, how=("dead", "dead", "dead", "hung", "hung", "astray"))
    def fail(self, real: str, how: str) -> None:
        own = self.farm.reals[real]
        need(own.state == "up" and not own.astray)
        self.world.note(f"(the real server {real} is {how})")
        if how == "astray":
            own.lead_astray(True)
        else:
            own.become(how)

    @step(25, real=NAMES)
    def revive(self, real: str) -> None:
        own = self.farm.reals[real]
        need(own.state != "up" or own.astray)
        self.world.note(f"(the real server {real} is up)")
        if own.astray:
            own.lead_astray(False)
        own.become("up")

    def run(self, node: Node, line: str) -> None:
        self.world.note(f"{node.name}: {line}")
        answer = node.machine.run("sh", "-ec", line)
        if not answer.ok:
            raise RuntimeError(f"{line}: {answer.text}")

    @step(6, where=WHERE[:-1], fault=tuple(FAULTS))
    def break_network(self, where: str, fault: str) -> None:
        own = self.choose(where)[0]
        need(not own.fault)
        self.run(own.node, FAULTS[fault][0])
        own.fault = fault

    @step(18, node=NODES)
    def mend_network(self, node: Node) -> None:
        own = self.of(node)
        need(node.on and own.fault)
        self.run(node, FAULTS[own.fault][1] or add_link(node, "inside"))
        own.fault = ""

    @step(1, server=SERVERS, where=WHERE[:-1])
    def remove_service(self, server: str, where: str) -> None:
        self.run(self.choose(where)[0].node, f"ipvsadm -D -t {VIRTUAL}:{PORTS[server]}")

    @step(1.5)
    def remove_route(self) -> None:
        own = self.choose("master")[0]
        need(own.offers)
        self.run(own.node, f"ip route flush table {min(own.offers)}")

    @step(0.8, where=WHERE[:-1])
    def kill_keepalived(self, where: str) -> None:
        self.run(self.choose(where)[0].node,
                 "kill -KILL $(cat /run/noria/vrrp/keepalived.pid /run/noria/vrrp/vrrp.pid)")
