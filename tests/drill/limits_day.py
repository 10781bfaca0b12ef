"""One day of the scene 'limits': a director with source NAT, allowed clients, limits and marks.

main.py runs this program in place of day.py, in a guest with Debian's own kernel (tools/lab -q).
"""

import concurrent.futures
import contextlib
import json
import shutil
import socket
import sys
import time
from pathlib import Path
from typing import Any, Iterator, Optional, Sequence

from checks import SLACK
from limits_unit import UnitAgent
from local_day import LocalDay
from machines import SOURCE
from plan import Step
from world import HELD, SERVED, STUCK, TOLD, Failure, need, step

sys.path.append(str(SOURCE / "tests" / "system"))

from director import director, directors  # noqa: E402
from netconf import RpcError, item, items, servers  # noqa: E402
from nftables import (TCP, UDP, V4, V6, Family, Network, alarms, nft, reset,  # noqa: E402
                      virtual)

# A limit would disturb the probes of the other settings, so each has a virtual server of its own.
SERVERS = {"four": (V4, 100, UDP), "six": (V6, 100, UDP), "open": (V4, 101, TCP),
           "rate": (V6, 102, TCP), "ports": (V4, 103, TCP), "long": (V4, 104, TCP)}
WAYS = ("plain",) * 4 + ("confirmed", "spoiled", "expired", "cancelled", "restarted", "killed")
FIREWALL = """flush ruleset
table inet firewall {
    chain input {
        type filter hook input priority filter; policy drop;
        ct state established,related accept
        ct state invalid drop
        iif lo accept
        meta l4proto ipv6-icmp accept
        meta l4proto { tcp, udp } th dport 100-119 accept
    }
    chain forward {
        type filter hook forward priority filter; policy drop;
        ct state established,related accept
    }
}
"""
CONNTRACK = "<parameters><conntrack>true</conntrack></parameters>"
# Values of extra-port, and which of the probed ports they serve.
PORTS = {(): (), ("110",): (110,), ("110", "112-114"): (110, 112, 114), ("111-112",): (111, 112)}
PROBED = (103, 110, 111, 112, 114, 115)
SOME = {"none": None, "low": 2, "high": 4}
MARKS = {"none": None, "low": 10, "high": 46}
ATTEMPTS = 7  # more than any limit allows at once
KEPT = 8  # open connections; each check replaces the oldest
VERDICT = '<filter><verdict xmlns="urn:noria:yang:noria-alarms"><status/></verdict></filter>'

Settings = dict[str, Any]  # the arguments of nftables.settings()


class Day(LocalDay):
    """The drill's record of the configuration, which real packets are held against."""

    scene = "limits"

    def __init__(self, logs: Path, without: Sequence[str]) -> None:
        super().__init__(logs, without)
        self.network, self.agent = Network(), UnitAgent()
        self.wanted: dict[str, Settings] = {name: {} for name in SERVERS}
        self.reports = False  # the mode of reconciliation is 'report'
        self.damaged = False  # another program has changed the table, and nobody repairs that
        self.firewall = ""  # as nft lists it
        self.kept: list[socket.socket] = []  # both ends of the open connections of "long"

    def note(self, text: str) -> None:
        self.taken[-1][1].append(text)
        self.trace(f"  {text}")

    def begin(self) -> None:
        Path("/etc/nftables.conf").write_text(FIREWALL)
        self.agent.systemctl("start", "nftables")
        self.firewall = nft("list table inet firewall")
        self.agent.start()
        with self.agent.session() as session:
            session.set(directors(director("main", content=CONNTRACK))
                        + servers("".join(self.text_of(name, {}) for name in SERVERS)))

    def end(self) -> None:
        (self.logs / "state.1").write_text(f"{self.wanted}\n{nft('list ruleset')}")
        shutil.copy(self.agent.log_file, self.logs / "agent.1")
        if self.agent.process:
            self.agent.kill()

    def take(self, step: Step) -> None:
        if self.carry_out(step, dict(step.arguments)):
            self.check()
            self.trace(f"{len(self.taken)}. {step}: passed")

    # Commits.

    @staticmethod
    def text_of(name: str, settings: Settings) -> str:
        family, port, protocol = SERVERS[name]
        return str(virtual(name, family.virtual, port, protocol,
                           real_port=0 if "ports" in settings else 80, **settings))

    def call(self, operation: str, edit: str = "") -> bool:
        """Edit the candidate and call an operation; whether the agent has accepted both."""
        with self.agent.session() as session:
            try:
                if edit:
                    session.edit(edit)
                session.rpc(operation)
            except RpcError as error:
                self.note(f"refused: {error}")
                session.rpc("<discard-changes/>")
                return False
        return True

    def must_call(self, operation: str, edit: str = "") -> None:
        if not self.call(operation, edit):
            raise Failure(STUCK, "commit", f"the agent refuses {operation}")

    def restart(self) -> None:
        self.note("(the agent is killed, and starts)")
        self.agent.forget_crashes()
        self.agent.kill()
        self.agent.start()

    def commit_killed(self, edit: str) -> bool:
        """Kill the agent when it has written the rules; whether the commit is stored."""
        mark = f"commit-{len(self.taken)}"
        with open(self.agent.log_file, "rb") as log, \
                concurrent.futures.ThreadPoolExecutor() as pool:
            log.seek(0, 2)
            client = pool.submit(self.call, "<commit/>",
                                 edit + items(item(mark, "<delay>1000</delay>")))
            while not client.done() and b"apply of null" not in log.read():
                time.sleep(0.05)
            self.restart()
            with contextlib.suppress(EOFError, OSError):
                client.result()
        with self.agent.session() as session:
            stored = f">{mark}<" in session.data("running")
        self.must_call("<commit/>", items(item(mark, operation="remove")))
        return stored

    def commit_on_trial(self, edit: str, name: str, settings: Settings, way: str) -> bool:
        token = "<persist-id>drill</persist-id>"
        trial = "<confirmed/><persist>drill</persist><confirm-timeout>{}</confirm-timeout>"
        self.must_call(f"<commit>{trial.format(900)}</commit>", edit)
        former, self.wanted[name] = self.wanted[name], settings
        self.check()
        self.wanted[name] = former
        if way == "confirmed":
            self.must_call(f"<commit>{token}</commit>")
        elif way == "cancelled":
            self.must_call(f"<cancel-commit>{token}</cancel-commit>")
        elif way == "restarted":
            self.restart()
        else:
            self.must_call(f"<commit>{trial.format(1)}{token}</commit>")
            time.sleep(1.3)  # the time runs out
        return way == "confirmed"

    def commit(self, name: str, way: str, **changed: Any) -> None:
        """Change some settings of a virtual server in one of the ways."""
        settings = {key: value for key, value in {**self.wanted[name], **changed}.items() if value}
        need(self.agent.process and not self.damaged and settings != self.wanted[name])
        self.note(f"commit of {name}, {way}: {settings}")
        edit, holds = servers(self.text_of(name, settings)), way == "plain"
        if holds:
            self.must_call("<commit/>", edit)
        elif way == "spoiled":
            if self.call("<commit/>", edit + items(item("spoiler", "<apply>fail</apply>"))):
                raise Failure(HELD, "answer", "the agent accepts a commit that has failed")
        elif way == "killed":
            holds = self.commit_killed(edit)
        else:
            holds = self.commit_on_trial(edit, name, settings, way)
        if holds:
            self.wanted[name] = settings

    @step(3, server=tuple(SERVERS), value=("on", "on", "off"), way=WAYS)
    def source_nat(self, server: str, value: str, way: str) -> None:
        self.commit(server, way, nat=value == "on", source=None, last_source=None)

    @step(3, server=("four", "six", "ports", "long"), value=("one", "range"), way=WAYS)
    def source_address(self, server: str, value: str, way: str) -> None:
        one, first, *_, last = SERVERS[server][0].sources
        self.commit(server, way, nat=True, source=one if value == "one" else first,
                    last_source=value == "range" and last)

    @step(3, value=tuple(",".join(ports) or "none" for ports in PORTS), way=WAYS)
    def extra_ports(self, value: str, way: str) -> None:
        self.commit("ports", way, ports=value != "none" and tuple(value.split(",")))

    @step(3, server=("four", "six"), value=("all", "client", "other", "stranded"), way=WAYS)
    def allow(self, server: str, value: str, way: str) -> None:
        family = SERVERS[server][0]
        self.commit(server, way, clients=() if value == "all" else (getattr(family, value),))

    @step(2, server=("four", "six"), what=("requests", "replies"), value=tuple(MARKS), way=WAYS)
    def mark(self, server: str, what: str, value: str, way: str) -> None:
        self.commit(server, way, **{what: MARKS[value]})

    @step(2, value=tuple(SOME), way=WAYS)
    def open_connections(self, value: str, way: str) -> None:
        self.commit("open", way, most=SOME[value])

    @step(2, value=tuple(SOME), way=WAYS)
    def connection_rate(self, value: str, way: str) -> None:
        self.commit("rate", way, rate=SOME[value] and 1, burst=SOME[value])

    @step(1.5, mode=("report", "repair", "repair"))
    def set_mode(self, mode: str) -> None:
        need(self.agent.process and self.reports != (mode == "report"))
        self.note(f"commit of the mode {mode}")
        self.must_call("<commit/>", directors(director(
            "main", content=f"<reconciliation><mode>{mode}</mode></reconciliation>")))
        self.reports, self.damaged = mode == "report", False

    # Faults.

    @step(3, how=("reload", "restart", "delete", "flush", "dormant"))
    def disturb(self, how: str) -> None:
        """A firewall is reloaded, or an operator changes the agent's table by nft."""
        need(not self.damaged and any(self.wanted.values()))
        need(self.agent.process or not self.reports)
        command = {"delete": "delete table inet noria", "flush": "flush table inet noria",
                   "dormant": "add table inet noria { flags dormant; }"}.get(how)
        self.note(f"nft {command}" if command else f"systemctl {how} nftables")
        if command:
            nft(command)
        else:
            self.agent.systemctl(how, "nftables")
        while self.kept and not self.agent.process:  # only the agent keeps the hooks of NAT
            reset(self.kept.pop())
        self.damaged = self.reports or not self.agent.process

    @step(1)
    def kill_agent(self) -> None:
        need(self.agent.process and not self.damaged)
        self.note("(the agent is killed)")
        self.agent.forget_crashes()
        self.agent.kill()

    @step(6)
    def start_agent(self) -> None:
        need(not self.agent.process)
        self.note("(the agent starts)")
        self.agent.start()
        self.damaged = False

    @step(0)
    def all_well(self) -> None:
        if not self.agent.process:
            self.start_agent()
        if self.reports:
            self.set_mode("repair")

    # Checks. Each yields the check, a topic, and what is wrong.

    def count_served(self, family: Family, port: int, kept: Optional[list[socket.socket]]) -> int:
        return sum(bool(self.network.connect(family.client, family.virtual, port, keep=kept))
                   for _ in range(ATTEMPTS))

    def senders(self, name: str, client: str) -> list[str]:
        """The addresses from which the real server may get a client's packets."""
        family, wanted = SERVERS[name][0], self.wanted[name]
        if "last_source" in wanted:
            return list(family.sources[1:])
        return [wanted.get("source", family.director) if wanted.get("nat") else client]

    def check_datagrams(self, name: str) -> Iterator[tuple[str, str, str]]:
        (family, port, _), wanted = SERVERS[name], self.wanted[name]
        for client in (family.client, family.other, family.stranded):
            served = client in wanted.get("clients", [client]) and (
                wanted.get("nat") or client != family.stranded)
            marks = wanted.get("requests", 0), wanted.get("replies", 0)
            right = [(sender, *marks) if served else (None, None, None)
                     for sender in self.senders(name, client)]
            if (seen := self.network.ask(client, family.virtual, port)) not in right:
                yield SERVED, name, f"{name}: sender and marks of {client} are {seen}, not {right}"

    def check_ports(self) -> Iterator[tuple[str, str, str]]:
        extra = self.wanted["ports"].get("ports", ())
        for port in PROBED:
            served = port in (SERVERS["ports"][1], *PORTS[extra])
            seen = self.network.connect(V4.client, V4.virtual, port,
                                        real_port=port if extra else 80)
            if seen not in self.senders("ports", V4.client) if served else seen:
                yield SERVED, "ports", f"with the extra ports {extra}, {port} has the sender {seen}"

    def add_connection(self) -> Iterator[tuple[str, str, str]]:
        seen = self.network.connect(V4.client, V4.virtual, SERVERS["long"][1], keep=self.kept)
        if seen not in self.senders("long", V4.client):
            yield SERVED, "long", f"a new connection has the sender {seen}"
        while len(self.kept) > 2 * KEPT:
            reset(self.kept.pop(0))

    def check_limits(self) -> Iterator[tuple[str, str, str]]:
        kept: list[socket.socket] = []
        served, right = self.count_served(V4, SERVERS["open"][1], kept), self.wanted["open"].get(
            "most", ATTEMPTS)
        for connection in kept:
            reset(connection)
        if served != right:
            yield SERVED, "open", f"a client has {served} open connections, not {right}"
        began = time.monotonic()
        served = self.count_served(V6, SERVERS["rate"][1], None)
        burst = self.wanted["rate"].get("burst")
        if not (0 < served <= burst + time.monotonic() - began if burst else served == ATTEMPTS):
            yield SERVED, "rate", f"a client opens {served} connections with the burst {burst}"

    def check_alarms(self) -> Iterator[tuple[str, str, str]]:
        with self.agent.session() as session:
            raised = bool(alarms(session, "rules-missing"))
            critical = ">critical<" in session.data("get", VERDICT)
        if raised != self.damaged or (self.damaged and not critical):
            yield TOLD, "alarm", (f"rules are missing: {self.damaged}; the alarm rules-missing "
                                  f"stands: {raised}; the verdict is critical: {critical}")

    def find_wrong(self) -> Iterator[tuple[str, str, str]]:
        if self.agent.process:
            yield from self.check_alarms()
        if self.kept and not self.network.all_work(self.kept):
            yield SERVED, "kept", "an open connection is broken"
        if self.damaged:
            return
        yield from self.check_datagrams("four")
        yield from self.check_datagrams("six")
        yield from self.check_ports()
        yield from self.check_limits()
        rules = nft("list ruleset")
        if self.firewall not in rules:
            yield HELD, "firewall", "the table of the firewall has changed"
        if ("table inet noria" in rules) != any(self.wanted.values()):
            yield HELD, "table", "the table inet noria is there without settings, or missing"
        yield from self.add_connection()

    def check(self) -> None:
        deadline = time.monotonic() + SLACK
        while wrong := next(self.find_wrong(), None):
            if time.monotonic() > deadline:
                raise Failure(*wrong)
            time.sleep(1)


ODDS = Day.find_odds()


def main() -> None:
    folder = Path(sys.argv[1])
    order = json.loads((folder / "order.json").read_text())
    day = Day(folder / "logs", order["without"])
    (folder / "outcome.json").write_text(json.dumps(day.run(order)))


if __name__ == "__main__":
    main()
