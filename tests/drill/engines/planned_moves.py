"""Planned moves that meet a slow start or a fault, judged by the two laws of such moves.

1. Success needs evidence: when a move reports success, the new member serves the client.
2. Going back must help: a move is undone only if the new member has failed, and the old member
   then serves the client.

Each step is a whole episode. It gives a sound pair the service greeter.py, moves that service,
mends its fault, and deletes the service. Only the greeting tells who serves.
"""

import concurrent.futures
import contextlib
import dataclasses
import math
import socket
import time
from typing import Callable, Iterator, Optional, Sequence

from balancer import INSTANCE
from checks import SLACK
from engines.pairing import FAIL_OVER, STATUS, Pairing
from engines.virtual_servers import Directors
from farm import OUTSIDE, VIRTUAL, reset
from machines import HERE, Answer
from replicas import ADDRESS
from surroundings import wait_until
from traces import metadata
from world import SERVED, STUCK, Engine, Failure, Node, need, step

MOVES = ("maintenance", "maintenance", "hand-over", "fail-over", "take-back")
PORT, MINOR_PORT = 7081, 7082
HOST = "10.99.0.254"  # the drill's own address on the switch

# Seconds.
START_TIMEOUT = 90  # the default of a volume's service, and the time that notify-master gets
SLOW = 35  # longer than the agent waits for a service on which no engine works
BRIEF = 12  # a start that keeps the move open for a fault
PAUSE = 5  # longer than the group's failure-timeout, and shorter than the cluster's token
REST = 5  # in which the agents see a new service
NEVER = 86400
LONGEST = 200  # of a move

# It is a volume's service, a notify command and a resource agent. DELAYS has two numbers of
# seconds: how long the start takes, and how long the greeter then waits before it listens.
CONTROL = "/usr/lib/ocf/resource.d/drill/greeter"
DELAYS = "/run/greeter.delays"
CONTROL_SCRIPT = """#!/bin/sh
runs() {{ read -r pid </run/greeter.pid && [ -e "/proc/$pid/cwd" ]; }} 2>/dev/null
case $1 in
start)
  runs && exit
  read -r start listen <{delays}
  echo start >>{starts}
  cd / && sleep "$start"
  setsid /usr/bin/python3 -IS {program} {port} "$listen" </dev/null >/dev/null 2>&1 &
  echo $! >/run/greeter.pid ;;
stop) while runs; do kill "$pid"; sleep 0.05; done ;;
monitor) runs || exit 7 ;;
meta-data) {metadata} ;;
*) exit 3 ;;
esac
"""

Additions = dict[str, Sequence[str]]  # the words of 'noria delete', and what is set below them

BALANCING = ("forwarding-method dr", "health delay-loop 1 timeout 3 retry 0 check port tcp")
SERVICE = "volume web service greeter"
CHECK = f"check port {PORT} delay-loop 1 tcp"
# By scene: the settings that make the greeter follow the member that serves.
GREETERS: dict[str, Additions] = {
    "directors": {
        "virtual-server greeter": (f"address {VIRTUAL} port {PORT} real-server 127.0.0.1 {PORT}",
                                   *BALANCING, "health ha-suspend true"),
        **{f"{INSTANCE} notify-{state}": (f"'{CONTROL} {verb}'",) for state, verb in (
            ("master", "start"), ("backup", "stop"), ("fault", "stop"))}},
    "pair": {SERVICE: (f"start-command '{CONTROL} start' stop-command '{CONTROL} stop'", CHECK)},
    "promotable": {
        SERVICE: ("cluster-resource greeter", CHECK),
        "cluster order data-first": (
            "first data first-action promote then greeter then-action start",),
        "cluster colocation near-data": ("resource greeter with data with-role Promoted",),
        "cluster resource greeter": ("provider drill type greeter",
                                     "option failure-timeout value 20s")}}
ADDRESSES = {"directors": VIRTUAL, "pair": ADDRESS}  # the scene promotable has none


@dataclasses.dataclass
class Move:
    """A planned move, and what the drill knows of the new member's fault."""

    how: str
    old: Node
    new: Node
    failed_at: float = math.inf  # when the new member has failed, by time.monotonic()
    may_refuse: bool = False

    @property
    def mover(self) -> Node:
        """The node that gets the order."""
        return self.new if self.how == "take-back" else self.old

    def awaits_link(self, answer: Answer) -> bool:
        """Whether a take-back waits, as it should, for a port that does not forward."""
        return self.how == "take-back" and self.may_refuse and "not done yet" in answer.text

    def __str__(self) -> str:
        return f"the {self.how} of {self.mover.name}"


class PlannedMoves(Engine):
    """The other engines' checks run after each episode, and not during it."""

    name = "planned"
    scenes = tuple(GREETERS)
    needs_group = True

    @property
    def pairing(self) -> Pairing:
        return next(one for one in self.world.engines if isinstance(one, Pairing))

    @property
    def directors(self) -> Optional[Directors]:
        return next((one for one in self.world.engines if isinstance(one, Directors)), None)

    # The service and its client.

    def count_starts(self, node: Node) -> int:
        file = self.world.folder / "logs" / f"greeter.{node.number}"
        return len(file.read_text().split()) if file.exists() else 0

    def install(self, node: Node) -> None:
        node.machine.put(CONTROL, CONTROL_SCRIPT.format(
            delays=DELAYS, starts=self.world.folder / "logs" / f"greeter.{node.number}", port=PORT,
            program=HERE / "greeter.py", metadata=metadata("greeter", "unused")), 0o755)
        node.machine.put(DELAYS, "0 0\n")

    def delay(self, node: Node, start: int = 0, listen: int = 0) -> None:
        node.note(f"(the greeter takes {start} s to start, and {listen} s more to listen)")
        node.machine.put(DELAYS, f"{start} {listen}\n")

    def greet(self, address: str) -> str:
        [connection] = self.directors.farm.clients.make_sockets(1) if self.directors else [
            socket.socket()]
        try:
            connection.settimeout(3)
            connection.connect((address, PORT))
            return connection.recv(64).decode()
        except OSError:
            return ""
        finally:
            reset(connection)

    def find_server(self) -> str:
        """The name of the node that serves a client now; "" if none does."""
        address = ADDRESSES.get(self.world.scene)
        return self.greet(address) if address else "".join(
            self.greet(node.machine.address) for node in self.world.nodes)

    def expect_server(self, node: Node, seconds: float, topic: str, when: str) -> None:
        if not wait_until(lambda: self.find_server() == node.name, seconds):
            raise Failure(SERVED, topic, f"{when}, and {node.name} does not serve the client")

    def wait_for_server(self) -> Node:
        names, found = {node.name: node for node in self.world.nodes}, []

        def is_served() -> bool:
            found.append(self.find_server())
            return found[-1] in names
        if not wait_until(is_served, 2 * SLACK):
            raise Failure(SERVED, "greeter", "both members are sound, and none serves the client")
        return names[found[-1]]

    # The move.

    def read_move(self, node: Node) -> tuple[str, str]:
        """The state of a member's last move, and when that move began."""
        data = self.pairing.sessions[node].read(STATUS)
        return data.findtext("*/status/move/state", ""), data.findtext("*/status/move/since", "")

    def order(self, move: Move) -> tuple[str, Answer]:
        """Give the order, and wait until it is 'done', 'undone', 'refused' or still 'moving'."""
        node, before = move.mover, self.read_move(move.mover)
        words = {"fail-over": ["fail-over"], "take-back": ["group", "take-back"]}.get(
            move.how, ["group", move.how, "--timeout", str(LONGEST)])
        for pause in (0,) if move.may_refuse else (0, 3, 10):  # a busy machine may fail a check
            time.sleep(pause)
            answer = node.noria(*words)
            if answer.ok and "not done yet" not in answer.text:
                return "done", answer
            # The command does not wait for a slow take-back.
            if answer.ok and not move.awaits_link(answer):
                wait_until(lambda: self.read_move(node)[0] != "moving", LONGEST)
            if (last := self.read_move(node)) != before:
                return last[0], answer
        return "refused", answer

    def make(self, move: Move, fault: Callable[[], object] = lambda: None) -> None:
        """Move, and judge the outcome. The fault comes when the new member starts the greeter."""
        starts, servers, struck = self.count_starts(move.new), [move.old.name], False
        with concurrent.futures.ThreadPoolExecutor() as pool:
            outcome = pool.submit(self.order, move)
            while concurrent.futures.wait([outcome], 0.3).not_done:
                if not struck and self.count_starts(move.new) > starts:
                    struck = True
                    fault()
                if (server := self.find_server()) != servers[-1]:
                    self.world.trace(f"  the client is served by {server or 'nobody'}")
                    servers.append(server)
        state, answer = outcome.result()
        self.world.note(f"({move} is {state})")
        text = f"{move} is {state} ({' '.join(answer.text.split())[-300:]})"
        if state == "done":
            unsure = "Not confirmed" in answer.text
            self.expect_server(move.new, (FAIL_OVER + SLACK) * unsure, "false success", text)
        elif state == "undone":
            if time.monotonic() < move.failed_at or move.new.name in servers:
                raise Failure(SERVED, "needless undo", f"{text}, but {move.new.name} is sound")
            self.expect_server(move.old, FAIL_OVER + SLACK, "useless undo", text)
        elif (state == "refused" and move.may_refuse) or move.awaits_link(answer):
            self.expect_server(move.old, FAIL_OVER, "refusal", text)
        elif state != "moving" or self.world.scene in ADDRESSES or move.failed_at == math.inf:
            # A cluster leaves a service where its own monitor passes, so no undo would help.
            raise Failure(STUCK, f"move {state}", text)
        if move.failed_at == math.inf and self.count_starts(move.new) > starts + 1:
            raise Failure(SERVED, "second start", f"{text}, after a sound start was broken off")

    # What episodes are made of.

    def commit(self, lines: list[str]) -> None:
        node = self.world.nodes[0]
        self.world.wait_for_group()
        if not (answer := node.configure(*lines, "commit")).ok:
            raise Failure(STUCK, "answer", f"{node.name} refuses a valid commit: {answer.text}")

    def need_sound_pair(self) -> None:
        world = self.world
        need(world.in_sync and not world.fault and all(
            not node.off_duty and self.pairing.fitness(node) and all(
                engine.allows("maintenance", node) for engine in world.engines)
            for node in world.nodes))

    def put_into_service(self) -> None:
        """Take back what the episode has moved. Under VRRP, the first node then preempts."""
        first = self.world.nodes[0]
        for node in self.world.nodes:
            node.machine.put(DELAYS, "0 0\n")
        for node in self.world.nodes:
            self.pairing.order(node, True, "take-back")
        if self.world.scene in ADDRESSES:
            self.expect_server(first, 2 * SLACK, "take-back", "all is mended and taken back")

    @contextlib.contextmanager
    def episode(self, how: str, more: Additions, rests: bool = True) -> Iterator[Move]:
        """The greeter serves, and the move is the next thing to do.

        Without the rest, the agents may not have seen yet that the greeter has started.
        """
        world = self.world
        need(how == "maintenance" or world.scene in ADDRESSES)  # the others move only addresses
        self.need_sound_pair()
        additions = GREETERS[world.scene] | more
        for node in world.nodes:
            self.install(node)
        self.commit([f"set {place} {words}" for place in additions for words in additions[place]])
        for node in world.nodes if self.directors else ():  # a commit runs no notify command
            if node.machine.run("ip", "address", "show", "to", VIRTUAL).text.strip():
                node.machine.run(CONTROL, "start")
        old = self.wait_for_server()
        time.sleep(REST * rests)
        if how == "take-back":
            self.make(Move("hand-over", old, old.peer))
            old = old.peer
        yield Move(how, old, old.peer)
        self.put_into_service()
        self.commit([f"delete {place}" for place in additions])
        for node in world.nodes if self.directors else ():
            node.machine.run(CONTROL, "stop")

    # Steps.

    @step(1.5, how=MOVES, late=("start", "listen"), after=("rest", "rest", "commit"))
    def slow_start(self, how: str, late: str, after: str) -> None:
        """The start command takes long, or it ends long before the service listens."""
        with self.episode(how, {}, rests=after == "rest") as move:
            self.delay(move.new, **{late: SLOW})
            self.make(move)

    @step(0.6, how=MOVES)
    def mute_service(self, how: str) -> None:
        """The service starts, and never answers. It has failed only after its timeout."""
        with self.episode(how, {}) as move:
            self.delay(move.new, listen=NEVER)
            move.failed_at = time.monotonic() + START_TIMEOUT
            self.make(move)

    @step(1.5, how=MOVES, wait=("0", "6"))
    def blocked_port(self, how: str, wait: str) -> None:
        """The new member keeps its carrier, its ring and its replication, but loses VRRP and the
        clients. After the wait, in seconds, the new member is a second master."""
        need(self.world.scene in ADDRESSES)
        with self.episode(how, {}) as move:
            move.new.note("(its port forwards neither VRRP nor clients)")
            with self.world.lab.blocked(move.new.machine, OUTSIDE if self.directors else ADDRESS):
                move.failed_at, move.may_refuse = time.monotonic(), True
                time.sleep(int(wait))
                self.make(move)
            move.new.note("(its port forwards again)")

    @step(1.5, how=MOVES, who=("old", "old", "new"))
    def pause(self, how: str, who: str) -> None:
        """A node stands still, as for a snapshot, while the new member starts the service."""
        with self.episode(how, {}) as move:
            node = move.old if who == "old" else move.new

            def pause() -> None:
                node.note(f"(it is paused for {PAUSE} s)")
                if node is move.new:
                    move.failed_at = time.monotonic()
                node.machine.pause(PAUSE)
            self.delay(move.new, listen=BRIEF)
            self.make(move, pause)

    @step(1, how=MOVES, of=("virtual-server", "volume-service"))
    def shared_fault(self, how: str, of: str) -> None:
        """A minor service loses its server, which is the drill, for both members.

        Only a primary checks a volume's service, so that service has to fail before the move.
        """
        scene = self.world.scene
        need(scene in ADDRESSES if of == "virtual-server" else scene != "directors")
        minor: Additions = {"virtual-server minor": (
            f"address {ADDRESSES[scene]} port {MINOR_PORT} real-server {HOST} {MINOR_PORT}",
            *BALANCING)} if of == "virtual-server" else {
            "volume web service minor": (
                "start-command /bin/true stop-command /bin/true",
                f"check address {HOST} port {MINOR_PORT} delay-loop 1 retry 0 start-period 1 tcp")}
        with contextlib.ExitStack() as servers:
            def serve() -> None:
                servers.enter_context(socket.create_server((HOST, MINOR_PORT), backlog=4096))

            def fail() -> None:
                self.world.note("(the server of the minor service ends)")
                servers.close()
            serve()
            with self.episode(how, minor) as move:
                if of == "volume-service":
                    fail()
                    wait_until(lambda: "service-check-failed" in move.old.machine.noria().text,
                               SLACK)
                self.delay(move.new, listen=BRIEF)
                self.make(move, fail)
                fail()
                serve()
