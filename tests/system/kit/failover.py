"""Hosts and clients around a pair of directors that fails over."""

import contextlib
import os
import subprocess

import pytest

from bridge_hosts import add_host, remove_host
from cli import noria
from netconf import wait_for
from vrrp import ADDRESS, run

ECHO = """
import select, socket
listener = socket.create_server(("", 80), backlog=64)
watched = [listener]
print(flush=True)
while True:
    for ready in select.select(watched, [], [])[0]:
        try:
            if ready is listener:
                watched.append(listener.accept()[0])
            elif not ready.send(ready.recv(64)):
                watched.remove(ready)
        except OSError:
            watched.remove(ready)
"""

# 'connect SECONDS' makes eight connections, which stay busy. It and 'count' print how many work.
# 'pause SECONDS' sets the time between their messages.
CLIENTS = """
import select, socket, sys
def works(deed, *arguments):
    try:
        return bool(deed(*arguments))
    except OSError:
        return False
def echo(client):
    return client.send(b"?") and client.recv(1)
def connect(seconds):
    client = socket.create_connection((sys.argv[1], 80), seconds)
    client.settimeout(30)
    clients.append(client)
clients, pause = [], 0.4
while True:
    asked = select.select([sys.stdin], [], [], pause)[0]
    words = sys.stdin.readline().split() if asked else []
    if words[:1] == ["pause"]:
        pause = float(words[1])
    if words[:1] == ["connect"]:
        clients = []
        for _ in range(8):
            works(connect, float(words[1]))
    clients = [client for client in clients if works(echo, client)]
    if asked:
        print(len(clients), flush=True)
"""

KEEPING = "set vrrp instance web keep-connections eth0\n"


@contextlib.contextmanager
def program(namespace, text, *arguments):
    with subprocess.Popen(["ip", "netns", "exec", namespace, "/usr/bin/python3", "-Sc", text,
                           *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          text=True) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def serving(namespace, device="lo"):
    """A real server with the virtual address: on its loopback for dr, on a tunnel for tun."""
    run("ip", "netns", "exec", namespace, "sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1",
        "net.ipv4.conf.all.arp_announce=2")
    run("ip", "-n", namespace, "addr", "add", f"{ADDRESS}/32", "dev", device)
    with program(namespace, ECHO) as process:
        process.stdout.readline()
        yield


@contextlib.contextmanager
def host(bridge, kind, address):
    name = f"{kind}-{os.getpid()}"
    add_host(bridge, name, address)
    try:
        yield name
    finally:
        remove_host(name)


@pytest.fixture(name="ask")
def fixture_ask(bridge):
    with host(bridge, "client", "10.9.0.31") as name, program(name, CLIENTS, ADDRESS) as process:
        def ask(line):
            print(line, file=process.stdin, flush=True)
            return int(process.stdout.readline())
        yield ask


def commit(node, *blocks):
    done = noria(node.daemon, "configure", text="".join(blocks) + "commit\n")
    assert done.status == 0, done


def wait_for_master(master, backup):
    wait_for(lambda: (master.state(), backup.state()) == ("master", "backup"), "the election",
             pause=0.5)


def inside(node):
    """diagnose looks at the network in which it runs."""
    return ["ip", "netns", "exec", node.name]


def runs_daemon(node, role):
    return f"{role} sync daemon" in run(*inside(node), "ipvsadm", "-L", "--daemon")
