"""The kinds of pair, and their addresses.

    client ── outside ── eth0 [ alpha, bravo ] eth1 ── inside ── real servers

With direct routing, the real servers are on the outside link. In 'proxies' and 'production', the
nodes are directors for their own HAProxies, which use the real servers on the inside link.
"""

import dataclasses

NODES = ("alpha", "bravo")
CLIENT_NODE = "client"  # a third guest, for a client that needs a kernel
LINKS = ("outside", "inside")  # at eth0 and eth1
WEB, MINOR, SHOP, JOB = 80, 8443, 8080, 8444  # the ports of the virtual servers
SECURE, DATAGRAMS = 443, 1812  # the second port of two proxies, and a UDP service beside them
STICKY = 1800  # seconds of persistence
FORWARD_DELAY = 30  # seconds until a slow switch port forwards
WEIGHTS = {"a": 1, "b": 1}  # of the real servers of WEB and SHOP; c serves the other ports
GREEDY_CHECK = "/etc/scripts/greedy"


@dataclasses.dataclass(frozen=True)
class Kind:
    name: str
    method: str  # of the directors: nat or dr; empty if the nodes are no directors
    has_proxy: bool = False
    scheduler: str = "mh"
    persistence: int = 0  # seconds
    ipv6: bool = False
    production: bool = False  # README.md lists what such a pair has
    priorities: tuple = (150, 100)
    script_weight: int = 0
    script_interval: int = 1
    # Whether corosync's sample cluster runs on Noria's sides. The kinds of the system tests and
    # 'production' lack it, because it slows each boot down.
    sample_cluster: bool = True

    @property
    def is_director(self):
        return bool(self.method)

    @property
    def balances_proxies(self):
        return self.is_director and self.has_proxy

    @property
    def prefix(self):
        return 64 if self.ipv6 else 24

    @property
    def sync_link(self):
        return "outside" if self.method == "dr" else "inside"

    @property
    def servers_link(self):
        return "inside" if self.has_proxy else self.sync_link

    @property
    def virtual(self):
        return self.address("outside", 80)

    @property
    def gateway(self):
        """The real servers' gateway, which moves with the virtual address in a nat pair."""
        return self.address("inside", 1)

    @property
    def client(self):
        return self.address("outside", 201)

    @property
    def other_client(self):
        return self.address("outside", 202)

    @property
    def returning_clients(self):
        return [self.address("outside", host) for host in range(211, 219) if self.persistence]

    @property
    def sticky_clients(self):
        return [self.address("outside", host) for host in range(221, 253) if self.production]

    def address(self, link, host):
        networks = ("2001:db8::", "2001:db8:1::") if self.ipv6 else ("192.0.2.", "198.51.100.")
        return f"{networks[LINKS.index(link)]}{host}"

    def node(self, number, link):
        return self.address(link, 10 + number if link == "outside" else 1 + number)

    def real(self, name):
        """The address of a real server, or of a node's HAProxy."""
        if name in NODES:
            return self.node(1 + NODES.index(name), "outside")
        return self.address(self.servers_link, 101 + "abc".index(name))

    def endpoint(self, address, port):
        return f"[{address}]:{port}" if self.ipv6 else f"{address}:{port}"


KINDS = {kind.name: kind for kind in (
    Kind("nat", "nat", sample_cluster=False),
    Kind("dr", "dr"),
    Kind("nat-ipv6", "nat", ipv6=True, sample_cluster=False),
    Kind("wlc", "nat", scheduler="wlc"),
    Kind("persistence", "nat", scheduler="wlc", persistence=STICKY),
    Kind("proxies", "dr", has_proxy=True),
    Kind("production", "dr", has_proxy=True, production=True, sample_cluster=False),
    Kind("proxy", "", has_proxy=True, priorities=(101, 100), script_weight=2, script_interval=2,
         sample_cluster=False),
    Kind("proxy-unweighted", "", has_proxy=True))}
