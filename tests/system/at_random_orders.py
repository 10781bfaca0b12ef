"""What the operators of test_servers_at_random.py have said, and not taken back.

The list follows the rules of noria-operations.yang. Nothing in it comes from the agent.
A real server and a sorry server with one address and port are one server, with the tags of both.
"""

from typing import NamedTuple

REAL, SORRY = "real", "sorry"
SERVER, TAG, HOST = "server", "tag", "host"
DRAIN, DOWN, UP, WEIGHT = "drain", "force-down", "force-up", "override-weight"
EVERYWHERE = ""


class Said(NamedTuple):
    """One order. A team's order has an entry for each virtual server that it has reached."""
    owner: str
    kind: str
    target: tuple  # SERVER or HOST with an address, or TAG with a name
    scope: str  # the name of a virtual server, or EVERYWHERE
    weight: int | None = None

    def __repr__(self):
        weight = "" if self.weight is None else f" {self.weight}"
        return f"{self.owner}'s {self.kind}{weight} of the {' '.join(self.target)}"


def reaches(target, service, key):
    """Whether a target names the server (role, host) of a virtual server."""
    (sort, name), (role, host), entries = target, key, service.settings.entries
    if sort == TAG:
        return any(name in entry.tags for (_, each), entry in entries.items() if each == host)
    return name == host and (service.is_checked(role) if sort == HOST else (REAL, host) in entries)


class Orders:
    """The list, from the oldest order on."""

    def __init__(self):
        self.said = []

    def give(self, order):
        """It replaces the order of its own sort on that target, whoever has given that."""
        self.said = [each for each in self.said if (each.target, each.scope, each.kind == WEIGHT)
                     != (order.target, order.scope, order.kind == WEIGHT)] + [order]

    def take_back(self, orders):
        self.said = [each for each in self.said if each not in orders]

    def find_own(self, service):
        """The orders of a virtual server's single servers."""
        return [each for each in self.said
                if each.target[0] == SERVER and each.scope == service.name]

    def find_resumed(self, target, by_team):
        """What a resume of a tag or a host ends: the wide orders, or else those of the team."""
        given = [each for each in self.said if each.target == target]
        wide = [each for each in given if each.scope == EVERYWHERE]
        return wide if wide and not by_team else [each for each in given if each not in wide]

    def find_covering(self, service, key):
        return [each for each in self.said
                if each.scope in (EVERYWHERE, service.name) and reaches(each.target, service, key)]

    def find_forced_up(self, service):
        """The hosts whose real server has a force-up, even if a later order overrules it."""
        return {each.target[1] for each in self.find_own(service) if each.kind == UP}

    def is_out(self, service, key):
        """Only a server's own order can be a force-up. It overrules the earlier orders."""
        kinds = [each.kind for each in self.find_covering(service, key) if each.kind != WEIGHT]
        return not service.settings.entries[key].enabled or kinds[-1:] in ([DRAIN], [DOWN])

    def find_weight(self, service, key):
        """0 for a server that is out. Else its own weight, the newest one, or its setting."""
        if self.is_out(service, key):
            return 0
        covering = self.find_covering(service, key)
        own = [each for each in covering if each.target[0] == SERVER]
        if key[0] == SORRY and own:  # Its real server's force-up or weight is not for this role.
            covering = own = []
        weights = ([each for each in own if each.kind == WEIGHT]
                   or [each for each in covering if each.kind == WEIGHT])
        return weights[-1].weight if weights else service.settings.entries[key].weight
