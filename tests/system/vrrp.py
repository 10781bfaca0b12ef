"""Virtual routers in the tests: their configuration, and nodes that are namespaces."""

import functools
import os
import re
import subprocess

VRRP = "urn:noria:yang:noria-vrrp"
ADDRESS = "10.9.0.1"


def run(*command, check=True):
    return subprocess.run(command, check=check, capture_output=True, text=True).stdout


@functools.cache
def keepalived_version():
    """The installed one, as (2, 2, 7)."""
    said = subprocess.run(["keepalived", "-v"], capture_output=True, text=True, check=True).stderr
    return tuple(map(int, re.search(r"v(\d+)\.(\d+)\.(\d+)", said).groups()))


def vrrp(content):
    return f'<vrrp xmlns="{VRRP}">{content}</vrrp>'


def instance(name="web", priority=100, more="", vrid=51, address=ADDRESS, interface="eth0",
             interval=20):
    return (f"<instance><name>{name}</name><interface>{interface}</interface>"
            f"<virtual-router-id>{vrid}</virtual-router-id><priority>{priority}</priority>"
            f"<advertise-interval>{interval}</advertise-interval>{more}<virtual-address>"
            f"<address>{address}</address><prefix-length>24</prefix-length></virtual-address>"
            "</instance>")


def action(operation, name="web"):
    return (f'<action xmlns="urn:ietf:params:xml:ns:yang:1"><vrrp xmlns="{VRRP}"><instance>'
            f"<name>{name}</name>{operation}</instance></vrrp></action>")


class Node:
    """A namespace with an interface, and a noriad in it."""

    def __init__(self, number, daemon):
        self.name = f"node{number}-{os.getpid()}"
        self.port = None
        self.daemon = daemon

    def holds(self, address=ADDRESS):
        return f"inet {address}/" in run("ip", "-n", self.name, "addr", "show")

    def keepalived(self):
        return self.daemon.keepalived()

    def kill_keepalived(self):
        self.daemon.kill_keepalived()

    def state(self, name="web"):
        return self.daemon.vrrp_state(name)

    def set(self, content):
        with self.daemon.session() as session:
            session.set(vrrp(content))
