"""The processor time in which keepalived alone moves many instances to the other node."""

import contextlib
import functools
import pathlib
import statistics
import subprocess
import tempfile
import time

from kit.networks import Network
from netconf import wait_for
from pair_operations import MOVE
from pair_rig import LIMIT, Director
from pair_shapes import host
from scale import scaled
from usage import processor_time

ROUNDS = scaled(3, 1)


def start(node: Director, priority: int, size: int) -> subprocess.Popen[bytes]:
    """The instances of the shape. They give their addresses up while the file 'away' holds 1."""
    (node.folder / "away").write_text("0")
    config = node.folder / "keepalived.conf"
    config.write_text(
        f"global_defs {{\nvrrp_version 3\n}}\ntrack_file away {{\nfile {node.folder}/away\n}}\n"
        + "".join(f"vrrp_instance i{number} {{\ninterface eth{number % 2}\npriority {priority}\n"
                  f"virtual_router_id {number // 2 + 1}\ntrack_file {{\naway weight 0\n}}\n"
                  f"virtual_ipaddress {{\n{host('172.17', number)}/32\n}}\n}}\n"
                  for number in range(size)))
    pids = [f"--{name}={node.folder}/{name}" for name in ("pid", "vrrp_pid")]
    return subprocess.Popen([*node.node.prefix, "keepalived", "-nGP", "-f", config, *pids],
                            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


@functools.cache
def move_alone(size: int) -> float:
    """The median seconds of both nodes, until as long after the move as in a cell."""
    def move(away: str, source: Director, target: Director) -> float:
        before = sum(map(processor_time, pids))
        (alpha.folder / "away").write_text(away)
        wait_for(lambda: target.addresses_held() == size and not source.addresses_held(),
                 f"keepalived alone to serve on {target.name}", LIMIT, pause=0.25)
        time.sleep(MOVE)  # the time that is measured
        return sum(map(processor_time, pids)) - before

    with (tempfile.TemporaryDirectory() as folder, Network(pathlib.Path(folder)) as network,
          contextlib.ExitStack() as ends):
        network.member_class = Director
        alpha, bravo = network.add(links=2), network.add(links=2)
        pids = []
        for node, priority in ((alpha, 150), (bravo, 100)):
            process = ends.enter_context(start(node, priority, size))
            ends.callback(process.terminate)
            pids.append(process.pid)
        took = []
        for _ in range(ROUNDS):
            move("0", bravo, alpha)
            took.append(move("1", alpha, bravo))
        return statistics.median(took)
