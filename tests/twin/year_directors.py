"""The recipes with directors: under Heartbeat, and with BGP. Both use direct routing."""

import socket

from kinds import KINDS, WEB
from manual import real_server_commands
from real_servers import ASK, RealServer
from switch import run
from writer import Writer
from year_recipe import Recipe

KIND = KINDS["dr"]
ROUTED = "203.0.113.80"
LDIRECTORD_CF = f"""checktimeout=3
checkinterval=5
quiescent=no
virtual={KIND.virtual}:{WEB}
    real={KIND.real('a')}:{WEB} gate
    real={KIND.real('b')}:{WEB} gate
    service=http
    request="/"
    receive="OK"
    scheduler=wlc
    protocol=tcp
    checktype=negotiate
"""
ROUTER_CONF = f"""protocol device {{}}
protocol kernel {{ merge paths; ipv4 {{ export all; }}; }}
template bgp director {{
    local as 64512; connect retry time 5; error wait time 5, 30;
    ipv4 {{ import all; export none; }};
}}
protocol bgp from director {{ neighbor {KIND.node(1, 'outside')} as 64513; }}
protocol bgp from director {{ neighbor {KIND.node(2, 'outside')} as 64513; }}
"""


class Connector(Writer):
    """A record is a series of connections, so that it fails if one of two directors does."""

    def send(self, number):
        for _ in range(8):
            with socket.create_connection((self.server, WEB), 1, (KIND.client, 0)) as connection:
                connection.sendall(ASK)
                if not connection.recv(16):
                    return False
        return True

    def count_lost(self):
        return 0  # a director stores nothing


class Heartbeat(Recipe):
    packages = ("heartbeat",)
    upgraded = ("corosync", "heartbeat")
    limits = {"active-reboots": 30, "active-loses-power": 30}

    def build(self):
        self.reals = [RealServer(self.switch, KIND, name) for name in "ab"]
        self.found_group()
        self.alpha.write("/etc/ha.d/ldirectord.cf", LDIRECTORD_CF)
        self.follow(self.alpha, "cluster-recipes.md", "noria-import ldirectord")
        self.follow(self.alpha, "cluster-recipes.md", "engine heartbeat")
        return Connector(self.switch)

    def list_holders(self):
        return [node for node in self.nodes
                if node.must("ip", "address", "show", "to", KIND.virtual)]

    def active(self):
        return self.list_holders()[0]

    def patch(self, node):
        """After take-back, Heartbeat moves the resources to the node that they prefer."""
        super().patch(node)
        self.wait(lambda: self.list_holders() == [self.alpha], "alpha to serve")

    def is_ready(self):
        return (super().is_ready() and len(self.list_holders()) == 1 and
                not any("In progress" in node.noria().text for node in self.nodes) and
                all(node.noria("cluster").text.count("online") == 2 for node in self.nodes))


class Bgp(Recipe):
    """The client is the router, too."""

    packages = ("bird",)
    upgraded = ("corosync", "bird")
    limits = {"active-loses-power": 10, "patch": 0}
    words = {"192.0.2.254": KIND.client}

    def build(self):
        for name in "ab":
            run(RealServer(self.switch, KIND, name).inside, "sh -e",
                ["exec >&2", *real_server_commands(ROUTED)])
        self.found_group()
        self.follow(self.alpha, "ecmp.md", "announce track-readiness")
        for node in self.nodes:
            block = self.read("ecmp.md", "router id", {"192.0.2.11": node.address_on("outside")})
            node.write("/etc/bird/bird.conf", "".join(
                f"{line}\n" for line in block.text.splitlines() if "ipv6" not in line))
            node.sh("birdc configure")
        router, folder = Connector(self.switch, ROUTED), self.rack.folder
        (folder / "router.conf").write_text(ROUTER_CONF)
        run(router.inside, "sysctl -qw net.ipv4.fib_multipath_hash_policy=1")
        run(router.inside, f"bird -c {folder}/router.conf -s {folder}/router.socket")
        return router

    def is_ready(self):
        return all(node.succeeds("birdc show protocols | grep Established")
                   for node in self.nodes) and super().is_ready()
