"""What a task of Ansible costs that many hosts delegate to one director.

Each of 50 hosts (or SIZE) states its own real server. The last line is 'ratio R': the processor
time of ansible-playbook and its children with a member of a pair, over that with a single node.
"""

import itertools
import os
import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import AGENT, PERMIT_ADMIN, make_user  # noqa: E402
from group_sync import in_sync  # noqa: E402
from kit.networks import Network  # noqa: E402
from netconf import server, servers  # noqa: E402
from pairs import Ratio, conclude, in_turn, spread  # noqa: E402
from playbooks import calm_settings, fleet_player, host, play_of  # noqa: E402
from scale import scaled  # noqa: E402

SIZE = int(os.environ.get("SIZE", scaled(50, 2)))
HOSTS = {f"web{number}": {"ip": f"10.0.{number // 250}.{number % 250 + 1}"}
         for number in range(SIZE)}


def children_time():
    """The processor seconds of all children that have ended. The agents still run."""
    times = os.times()
    return times.children_user + times.children_system


def deploy(play, nodes, weight, count=SIZE):
    """Let so many hosts set a weight through the first node. Returns the processor seconds."""
    task = {"delegate_to": nodes[0].name, "noria.noria.config": {"config": {"virtual-server": [
        {"name": "web", "real-server": [{"address": "{{ ip }}", "port": 80, "weight": weight}]}]}}}
    before = children_time()
    play([play_of([task], list(HOSTS)[:count])])
    took = children_time() - before
    for node in nodes:
        with node.session() as session:
            found = session.data("running").count(f"<weight>{weight}</weight>")
        assert found == count, f"{node.name} has the weight of {found} hosts, not of {count}"
    print(f"{count} to {nodes[0].name}: {took:.2f} s", flush=True)
    return took


def main():
    with tempfile.TemporaryDirectory() as path, Network(pathlib.Path(path)) as network:
        folder, weights = network.folder, itertools.count(2)
        network.switch.ip("address add 192.0.2.200/24 dev switch0", "link set lo up")
        pair, single = (network(count, configuration=PERMIT_ADMIN) for count in (2, 1))
        in_sync(*pair)
        users = f'<netconf-server xmlns="{AGENT}">{make_user(folder)}</netconf-server>'
        directors = {node.name: {**host(folder, node.address, 22), "ansible_connection": "ssh"}
                     for node in pair + single}
        play = fleet_player(folder, {"directors": directors, "web": HOSTS}, network.switch.prefix,
                            ANSIBLE_CONFIG=calm_settings(folder))
        for nodes in (pair, single):
            with nodes[0].session() as session:
                session.set(users + servers(server("web", "", "203.0.113.80", 80)))
            deploy(play, nodes, next(weights), count=1)  # fills the cache of the schema
        took = in_turn({"a member": lambda: deploy(play, pair, next(weights)),
                        "a single node": lambda: deploy(play, single, next(weights))})
    for side, seconds in took.items():
        print(f"{SIZE} hosts delegate to {side}: {spread(seconds, 's')}")
    conclude("a member over a single node", Ratio(*took.values()), most=1.5)


if __name__ == "__main__":
    main()
