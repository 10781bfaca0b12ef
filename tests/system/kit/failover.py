"""Hosts and clients around a pair of directors that fails over."""

import contextlib
import os

import pytest

from kit import commands
from kit.clients import SERVER, Client
from kit.hosts import program
from kit.vrrp_nodes import add_host, remove_host
from netconf import wait_for
from vrrp import ADDRESS, run

KEEPING = "set vrrp instance web keep-connections eth0\n"


@contextlib.contextmanager
def serving(namespace, device="lo"):
    """A real server with the virtual address: on its loopback for dr, on a tunnel for tun."""
    run("ip", "netns", "exec", namespace, "sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1",
        "net.ipv4.conf.all.arp_announce=2")
    run("ip", "-n", namespace, "addr", "add", f"{ADDRESS}/32", "dev", device)
    with program(namespace, SERVER):
        yield


@contextlib.contextmanager
def host(bridge, kind, address):
    name = f"{kind}-{os.getpid()}"
    add_host(bridge, name, address)
    try:
        yield name
    finally:
        remove_host(name)


@pytest.fixture(name="client")
def fixture_client(bridge):
    with host(bridge, "client", "10.9.0.31") as name, Client(name, ADDRESS) as client:
        yield client


def commit(node, *blocks):
    commands.commit(node.daemon, *"".join(blocks).splitlines())


def wait_for_master(master, backup):
    wait_for(lambda: (master.state(), backup.state()) == ("master", "backup"), "the election",
             pause=0.5)


def inside(node):
    """diagnose looks at the network in which it runs."""
    return ["ip", "netns", "exec", node.name]


def runs_daemon(node, role):
    return f"{role} sync daemon" in run(*inside(node), "ipvsadm", "-L", "--daemon")
