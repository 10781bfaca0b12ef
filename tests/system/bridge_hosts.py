"""Further hosts on the bridge of kit/vrrp_nodes.py, each a namespace."""

import os

from vrrp import run

REAL = "10.9.0.21"  # the address of a real server


def port_of(name):
    return f"h{name[:4]}{os.getpid()}"


def remove_host(name):
    """The link first: that of a namespace that is deleted goes some time later."""
    run("ip", "link", "del", port_of(name))
    run("ip", "netns", "del", name)


def add_host(bridge, name, address):
    port = port_of(name)
    run("ip", "netns", "add", name)
    run("ip", "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", name)
    run("ip", "link", "set", port, "master", bridge, "up")
    for command in (["link", "set", "lo", "up"], ["link", "set", "eth0", "up"],
                    ["addr", "add", f"{address}/24", "dev", "eth0"]):
        run("ip", "-n", name, *command)
