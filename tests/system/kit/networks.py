"""Bridges with nodes on them.

    alpha, bravo = group_factory(2)                 # a group of two
    alpha, bravo = group_factory(2, joined=False)   # two nodes without a device group

All are on one bridge, 192.0.2.N/24, and with links=2 on a second one, 198.51.100.N/24.
"""

import contextlib
import os

import pytest

from kit.hosts import Host
from kit.nodes import NETWORKS, Member, wait_until_whole
from netconf import wait_for


class Switch(Host):
    """The namespace of the bridges. Its end() also ends each host of add_host()."""

    def __init__(self):
        super().__init__("switch")
        self.ip(*(f"link add switch{link} up type bridge" for link in range(len(NETWORKS))))

    def add_host(self, name, *addresses, link=0, gateway=None):
        """A host without an agent, such as a real server."""
        host = Host(name)
        self.programs.callback(host.end)
        self.ip(f"link add to-{name} up master switch{link} type veth "
                f"peer name eth0 netns {host.holder.pid}")
        host.ip("link set lo up", "link set eth0 up",
                *(f"address add {address}/24 dev eth0" for address in addresses),
                *([f"route add default via {gateway}"] if gateway else []))
        return host


class Network:
    """The bridges, and the nodes on them. Use it as a context manager.

    With client=True, the switch has the address 192.0.2.200, and can be the nodes' client.
    """

    member_class = Member

    def __init__(self, folder, client=False):
        if os.geteuid():
            pytest.skip("nodes need namespaces, and so root")
        self.folder, self.members = folder, []
        self.switch = Switch()
        if client:
            self.switch.ip("address add 192.0.2.200/24 dev switch0")

    def add(self, **options):
        """One more node, not started yet. Options are those of Member."""
        number = len(self.members) + 1
        self.members.append(
            self.member_class(self.folder / f"node{number}", number, self.switch, **options))
        return self.members[-1]

    def __call__(self, count, joined=True, **options):
        """So many more nodes, started; joined: they are a new group."""
        members = [self.add(**options).start(wait=False) for _ in range(count)]
        for member in members:
            wait_for(member.answers, f"{member.name} to be ready")
        for member in members[1:] if joined else []:
            member.join(members[0])
        if joined and count > 1:
            wait_until_whole(*members)
        return members

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        with contextlib.ExitStack() as ends:
            ends.callback(self.switch.end)
            for member in self.members:
                ends.callback(member.node.end)
                ends.callback(member.kill_keepalived)
                ends.callback(member.stop)


@pytest.fixture(name="group_factory")
def fixture_group_factory(tmp_path):
    """Import it into a test's file. kit/pairs.py has members for a whole file."""
    with Network(tmp_path) as network:
        yield network
