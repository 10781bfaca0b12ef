"""Proxies on the members of a pair, and their clients."""

import contextlib
import subprocess

from daemon import SOURCE
from kit.pairs import ADDRESS
from netconf import wait_for

# It answers each message with the node's name.
PROXY = """
import select, socket
listeners = [socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True)
             for port in (80, 443)]
watched = list(listeners)
print(flush=True)
while True:
    for ready in select.select(watched, [], [])[0]:
        try:
            if ready in listeners:
                watched.append(ready.accept()[0])
                continue
            if ready.recv(64) and ready.send(socket.gethostname().encode()):
                continue
        except OSError:
            pass
        watched.remove(ready)
        ready.close()
"""

# 'open' adds 24 connections, and 'close NAME' ends those to a node. Each line is answered with the
# node of each connection.
CLIENTS = """
import socket, sys
def ask(client):
    client.send(b"?")
    return client.recv(64).decode()
address, port, source = sys.argv[1:]
clients = []
for line in sys.stdin:
    if line == "open\\n":
        clients += [socket.create_connection((address, port), 30, (source, 0) if source else None)
                    for _ in range(24)]
    clients = [client for client in clients if line != f"close {ask(client)}\\n"]
    print(*map(ask, clients), flush=True)
"""

NETWORK6 = "2001:db8::"


def start_python(node, text, *arguments):
    return subprocess.Popen([*node.prefix, "/usr/bin/python3", "-Sc", text, *arguments],
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def start_proxy(member):
    member.service = start_python(member.node, PROXY)
    member.service.stdout.readline()


@contextlib.contextmanager
def clients(node, address, port=80, source=""):
    with start_python(node, CLIENTS, address, str(port), source) as process:
        def ask(line=""):
            print(line, file=process.stdin, flush=True)
            answer = process.stdout.readline()
            assert answer, "a connection has failed"
            return answer.split()
        yield ask


def commit_example(alpha, bravo, family):
    """Return the virtual address. The checks get the time that a busy machine needs."""
    text = (SOURCE / "examples" / "proxies.conf").read_text().replace("timeout 1s", "timeout 9s")
    if family == "ipv4":
        alpha.commit(text.replace("192.0.2.11", alpha.address).replace("192.0.2.12", bravo.address)
                     .replace("192.0.2.80", ADDRESS))
        return ADDRESS
    alpha.switch.ip(f"address add {NETWORK6}200/64 dev switch0 nodad")
    for member, host in ((alpha, 11), (bravo, 12)):
        member.node.ip(f"address add {NETWORK6}{host}/64 dev eth0 nodad")
    for host in (11, 12, 80):
        text = text.replace(f"192.0.2.{host}:", f"[{NETWORK6}{host}]:")
    alpha.commit(text.replace("192.0.2.80/24", f"{NETWORK6}80/64"),
                 "set vrrp instance web address-family ipv6")
    return f"{NETWORK6}80"


def wait_for_master(master, backup):
    wait_for(lambda: master.status().findtext(f"service/member[name='{master.name}']/serves")
             == "true", f"{master.name} to be master", pause=0.5)
    master.wait_until("ready")
    backup.wait_until("ready", master)
