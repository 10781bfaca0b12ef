"""Upgrades a pair from the last release on Debian 12 to this tree on Debian 13, node by node.

    debian_upgrade.py FOLDER directors|volume

The steps are those of how-to.md, "Move to Debian 13". A boot from the other Debian's files takes
the place of apt. test_debian_upgrade.py starts this program in namespaces of its own. The output is
what the client has suffered, as JSON. Any other fault ends the program with an error.
"""

import json
import re
import sys
import time
from pathlib import Path

import playing
from cluster_pair import Cluster
from debian_releases import DEBIAN_12, DEBIAN_13
from kinds import KINDS, MINOR
from machines import Unreachable
from pair import Pair
from rigs import install
from waiting import NoEffect, need, wait

QUIET = 15  # seconds in which no revision may appear
FIRST_VALUE = 10


class Directors:
    """The recipe for NAT. Its commits change the weight of the minor service's real server."""

    def __init__(self, folder):
        self.pair = Pair(folder, KINDS["nat"], "recipe")
        self.real = self.pair.kind.endpoint(self.pair.kind.real("c"), MINOR)

    def watched(self):
        return self.pair.watched(planned=True)

    def find_server(self):
        return self.pair.master()

    def await_service(self, node):
        wait(lambda: self.pair.holders() == [node], f"{node.name} alone to have the address")
        wait(lambda: self.pair.client.is_served(3), f"{node.name} to serve")

    def stop_engines(self, node):
        """A director's engines run until its shutdown."""

    def setting(self, value):
        return f"virtual-server port-{MINOR} real-server {self.real} weight {value}"

    def engine_has(self, node, value):
        return re.search(rf"{self.real} .* -w {value}\b", node.sh("ipvsadm -Sn"))


class Volume:
    """A service on a volume under pacemaker. Its commits change an option in the CIB."""

    def __init__(self, folder):
        self.pair = Cluster(folder, "noria")
        self.watched, self.find_server = self.pair.watched, self.pair.primary
        self.await_service, self.stop_engines = self.pair.await_service, self.pair.side.stop_cluster

    @staticmethod
    def setting(value):
        return f"cluster option batch-limit value {value}"

    @staticmethod
    def engine_has(node, value):
        return node.succeeds(f"crm_attribute --query --quiet --name batch-limit | grep -x {value}")


class Operator:
    """Gives each order with the node's own `noria`, and checks its effect."""

    def __init__(self, service):
        self.service, self.pair = service, service.pair
        self.value = FIRST_VALUE
        self.histories = None  # of both nodes, after the last commit

    def read_histories(self):
        """The revisions of each node, oldest first, and each as a list of words."""
        return [[line.split() for line in node.noria("history").text.splitlines()[1:]]
                for node in self.pair.nodes]

    def commit(self, node, change):
        """The change has to bring self.value to both engines, and to add one revision."""
        tell(f"{node.name}: {change}")
        before = self.histories or self.read_histories()
        node.sh(f"noria {change}; noria commit")
        wait(lambda: all(self.service.engine_has(one, self.value) for one in self.pair.nodes),
             f"the effect of '{change}'", pause=2)
        self.histories = self.read_histories()
        need([history[:-1] for history in self.histories] == before,
             f"one commit has turned the histories {before} into {self.histories}")

    def commit_on_each(self):
        for node in self.pair.nodes:
            self.value += 1
            self.commit(node, f"set {self.service.setting(self.value)}")

    def is_well(self, node):
        return (node.noria("group").text.count("in sync") == 2 and node.noria().ok and
                node.noria("alarms").text == "No alarms.\n")

    def check_quiet(self):
        wait(lambda: all(map(self.is_well, self.pair.nodes)), "two members that are well", pause=3)
        time.sleep(QUIET)
        need(all(map(self.is_well, self.pair.nodes)), "the members do not stay well")
        histories = self.read_histories()
        need(histories == self.histories, f"the histories {self.histories} are now {histories}")

    def other(self, node):
        return self.pair.nodes[2 - node.number]

    def begin_maintenance(self, node):
        tell(f"{node.name}: maintenance")
        node.sh("noria group maintenance --timeout 3m")
        self.service.await_service(self.other(node))

    def take_back(self, node):
        wait(lambda: node.noria().ok, f"{node.name} to have no fault", pause=3)
        tell(f"{node.name}: take-back")
        node.sh("noria group take-back")
        self.pair.rest()

    def upgrade(self, node, installation):
        node.sh("grep -q '^12' /etc/debian_version")
        self.begin_maintenance(node)
        self.service.stop_engines(node)
        node.shut_down()
        node.root, node.installation = DEBIAN_13.root, installation
        node.switch_on()
        node.sh("grep -q '^13' /etc/debian_version")
        self.take_back(node)
        self.check_quiet()

    def upgrade_pair(self, installation):
        alpha = self.pair.alpha
        self.commit(alpha, f"set {self.service.setting(FIRST_VALUE)}")
        first_revision = self.histories[0][-1][0]
        server = self.service.find_server()
        standby = self.other(server)

        self.upgrade(standby, installation)
        self.commit_on_each()
        for node in (server, standby):  # the service moves to Debian 13, and back
            self.begin_maintenance(node)
            self.take_back(node)
        self.check_quiet()

        self.upgrade(server, installation)
        self.value = FIRST_VALUE
        self.commit(alpha, f"rollback {first_revision}")


def tell(step):
    """The time leads to the step's lines in the journals."""
    print(time.strftime("%T"), step, file=sys.stderr, flush=True)


def main(folder, name):
    last, this = folder / "last", folder / "this"
    install(DEBIAN_12.released_tree() / "build" / "release", last, DEBIAN_12.prefix(folder))
    install(DEBIAN_13.build, this, DEBIAN_13.prefix(folder))
    service = {"directors": Directors, "volume": Volume}[name](folder)
    pair = service.pair
    try:
        for node in pair.nodes:
            node.root = DEBIAN_12.root
        pair.set_up(last)
        with service.watched():
            Operator(service).upgrade_pair(this)
        print(json.dumps(pair.result))
    except (NoEffect, Unreachable):
        playing.describe(pair)
        sys.exit(1)
    finally:
        pair.rack.close()


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
