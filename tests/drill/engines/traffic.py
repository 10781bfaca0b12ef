"""Further traffic through a pair of directors: UDP, IPv6, tunnels, large replies, synchronisation.

Each step adds a virtual server to the pair as it is, has a client use it, and deletes it.
"""

import contextlib
import functools
import socket
import time
from typing import Iterator, Sequence

from balancer import INSTANCE, Balancer
from engines.virtual_servers import PATIENCE, Directors
from far_network import FAMILIES, PORT, FarNetwork, enable_ipv6, is_answered
from farm import reset
from world import SERVED, STUCK, Engine, Failure, NotNow, need, step

SERVER = "virtual-server far"
METHODS = ("nat", "dr", "tun")
REPLY_SIZES = {"tcp": 20000, "udp": 1000}
ELECTION_SECONDS = 30
PREEMPTION_SECONDS = 5

Additions = dict[str, Sequence[str]]  # the words of 'noria delete', and what is set below them


def describe_server(family: str, protocol: str, method: str) -> Additions:
    """The method 'mixed' is a tunnel to a real server of the other family."""
    own, six = FAMILIES[family], FAMILIES["ipv6"]
    [real] = (one.real for one in FAMILIES.values() if (one is own) != (method == "mixed"))
    made: Additions = {SERVER: (
        f"address {own.virtual} port {PORT} protocol {protocol}", f"real-server {real} {PORT}",
        f"forwarding-method {'tun' if method == 'mixed' else method}",
        "health delay-loop 1 timeout 3 check port tcp")}
    for address, interface in ((six.virtual, "outside"), (six.gateway, "inside")):
        if own is six:
            made[f"{INSTANCE} excluded-address {address}"] = (
                f"prefix-length 64 interface {interface}",)
    return made


class Traffic(Engine):
    """The client's view is the only check."""

    name = "traffic"
    scenes = ("directors",)

    @functools.cached_property
    def network(self) -> FarNetwork:
        return FarNetwork(self.world.lab)

    @property
    def directors(self) -> Directors:
        [found] = (one for one in self.world.engines if isinstance(one, Directors))
        return found

    def find_sound(self) -> list[Balancer]:
        """The nodes that may be master during a step. All need an agent and a whole network."""
        able = [one for one in self.directors.balancers if one.can_be_master]
        need(len(self.directors.holders) == 1 and able and not self.world.separated)
        need(all(one.node.managed and one.node.may_share and not one.fault for one in able))
        return able

    def commit(self, nodes: list[Balancer], lines: list[str]) -> None:
        for own in nodes[:1] if self.world.grouped else nodes:
            self.world.wait_for_group()
            if not (answer := own.node.configure(*lines, "commit")).ok:
                raise Failure(STUCK, "answer",
                              f"{own.node.name} refuses a valid commit: {answer.text}")

    @contextlib.contextmanager
    def added(self, additions: Additions) -> Iterator[None]:
        """A boot or a fault of a link may have taken the nodes' routes and IPv6 addresses."""
        nodes, six = self.find_sound(), FAMILIES["ipv6"]
        for own in nodes:
            self.directors.run(own.node, "; ".join([
                enable_ipv6("outside", "inside") + " net.ipv6.conf.all.forwarding=1",
                six.add(f"{six.outside}{own.node.number}", "outside"),
                six.add(f"{six.inside}{own.node.number}", "inside"),
                *(one.route_to_client for one in FAMILIES.values())]))
        self.commit(nodes, [f"set {place} {words}" for place in additions
                            for words in additions[place]])
        yield
        self.commit(nodes, [f"delete {place}" for place in additions])

    def connect(self, family: str, protocol: str, method: str) -> socket.socket:
        """A connection that has got a whole reply."""
        deadline = time.monotonic() + PATIENCE
        self.network.prepare(FAMILIES[family], method)
        while time.monotonic() < deadline:
            connection = self.network.connect(FAMILIES[family], protocol)
            if is_answered(connection, REPLY_SIZES[protocol]):
                connection.settimeout(PATIENCE)
                return connection
            reset(connection)
            time.sleep(0.5)
        raise Failure(SERVED, "far", f"no whole reply of {protocol} over {family} by {method}")

    @step(14, family=tuple(FAMILIES), protocol=tuple(REPLY_SIZES), method=(*METHODS, "mixed"))
    def serve(self, family: str, protocol: str, method: str) -> None:
        with self.added(describe_server(family, protocol, method)):
            reset(self.connect(family, protocol, method))

    @step(12, family=tuple(FAMILIES), method=METHODS)
    def synchronise(self, family: str, method: str) -> None:
        """A connection outlives a fail-over. IPVS synchronises no mixed families."""
        need(self.directors.form_a_pair() and sum(
            bool(one.is_fit()) for one in self.find_sound()) == 2)
        additions = describe_server(family, "tcp", method)
        additions[f"{INSTANCE} keep-connections"] = ("inside",)
        additions["director main parameters sloppy-tcp"] = ("false",)  # it would hide a lost copy
        with self.added(additions):
            # An earlier step may have begun a preemption, which would reset a young connection.
            time.sleep(PREEMPTION_SECONDS)
            with self.connect(family, "tcp", method) as connection:
                for _ in range(12):  # a backup learns connections for so many seconds
                    time.sleep(1)
                    self.expect_reply(connection, "before a fail-over")
                self.fail_over()
                self.expect_reply(connection, "by a fail-over")

    def fail_over(self) -> None:
        """Wait for the end of an election, if one is under way, and then move the address."""
        for _ in range(ELECTION_SECONDS):
            self.world.look()
            with contextlib.suppress(NotNow):
                self.directors.fail_over()
                return
            time.sleep(1)
        raise Failure(STUCK, "synchronised", "two fit directors have not settled on one master")

    @staticmethod
    def expect_reply(connection: socket.socket, when: str) -> None:
        if not is_answered(connection, REPLY_SIZES["tcp"]):
            raise Failure(SERVED, "synchronised", f"a synchronised connection has ended {when}")
