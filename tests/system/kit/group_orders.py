"""Orders on real servers that the members of a group share."""

from netconf import real, server, servers, wait_for

ONE, TWO, PLACED = "10.0.0.1", "10.0.0.2", "10.0.0.3"
WEB = servers(server("web", real(ONE, 80) + real(TWO, 80), "192.0.2.100", 80))


def orders(member):
    """The kind of order on each real server that has one."""
    tree = member.read('<virtual-servers xmlns="urn:noria:yang:noria-virtual-server"/>')
    return {each.findtext("address"): each.findtext("order/kind")
            for each in tree.iter("real-server") if each.find("order") is not None}


def give(member, address, *words):
    return member.do("call", "virtual-server", "web", "real-server", address, "80", *words)


def agree(members, expected):
    wait_for(lambda: all(orders(member) == expected for member in members), f"{expected} on all",
             pause=0.1)
