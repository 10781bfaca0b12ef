"""A neighbour that speaks BFD."""

import os
import subprocess

import pytest

from vrrp import run

# Of this node, of the neighbor, and their length.
WEB = {"4": ("10.77.0.1", "10.77.0.2", "24"), "6": ("fd77::1", "fd77::2", "64")}


class Neighbor:
    """A namespace at the other end of a cable, with keepalived in it; `address` and `port` are its
    real server's."""

    def __init__(self, folder, family):
        ours, self.address, length = WEB[family]
        self.name, self.port, self.process = f"bfd-{os.getpid()}", 80, None
        run("ip", "netns", "add", self.name)
        run("ip", "link", "add", "bfd0", "type", "veth", "peer", "name", "eth0", "netns", self.name)
        nodad = ["nodad"] if family == "6" else []
        run("ip", "address", "add", f"{ours}/{length}", "dev", "bfd0", *nodad)
        run("ip", "link", "set", "bfd0", "up")
        run("ip", "-n", self.name, "address", "add", f"{self.address}/{length}", "dev", "eth0",
            *nodad)
        for link in ("lo", "eth0"):
            run("ip", "-n", self.name, "link", "set", link, "up")
        self.folder = folder
        (folder / "keepalived.conf").write_text(f"""
bfd_instance director {{ neighbor_ip {ours}
 source_ip {self.address}
 min_rx 50
 min_tx 50
 multiplier 3 }}
vrrp_instance none {{ interface eth0
 virtual_router_id 9
 track_bfd {{ director }}
 virtual_ipaddress {{ 10.78.0.1/32 }} }}
""")

    def start(self):
        pids = [f"-{option}{self.folder}/{option}.pid" for option in "prb"]
        self.process = subprocess.Popen(
            ["ip", "netns", "exec", self.name, "keepalived", "-n", "-P", "-l", "-D", "-f",
             self.folder / "keepalived.conf", *pids],
            stdout=open(self.folder / "log", "ab"), stderr=subprocess.STDOUT,
            env={**os.environ, "TMPDIR": str(self.folder)})

    def stop(self):
        if self.process:
            self.process.terminate()
            self.process.wait(30)
            self.process = None

    def log(self):
        return (self.folder / "log").read_text()

    def link(self, state):
        run("ip", "-n", self.name, "link", "set", "eth0", state)

    def remove(self):
        self.stop()
        run("ip", "link", "delete", "bfd0")  # that of a namespace that is deleted goes later
        run("ip", "netns", "delete", self.name)


@pytest.fixture(name="neighbor_of")
def fixture_neighbor_of(tmp_path):
    made = []

    def make(family):
        made.append(Neighbor(tmp_path, family))
        return made[-1]
    yield make
    for one in made:
        one.remove()
