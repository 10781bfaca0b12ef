"""The three ways to build and to run a pair. Events use the same methods on each."""

import re
import shlex
import time

import files
import recipes
from kinds import DATAGRAMS, GREEDY_CHECK, JOB, MINOR, NODES, SECURE, SHOP, WEB, WEIGHTS
from waiting import need, wait

DRAIN = 30  # seconds that keepalived's operator waits; a proxy never sees a lost connection end

BY_NETCONF = "dr"  # the kind that is patched without the command
NETCONF_CLIENT = """
import socket, sys
base = 'xmlns="urn:ietf:params:xml:ns:netconf:base:1.0"'
agent = socket.socket(socket.AF_UNIX)
agent.connect("/run/noria/netconf.sock")
for message in (f"<hello {base}><capabilities><capability>urn:ietf:params:netconf:base:1.0"
                "</capability></capabilities></hello>",
                f'<rpc {base} message-id="1">{sys.argv[1]}</rpc>'):
    agent.sendall(message.encode() + b"]]>]]>")
    reply = b""
    while b"]]>]]>" not in reply and (more := agent.recv(65536)):
        reply += more
print(reply.decode())
"""


def call_and_wait(node, rpc):
    """The reply to one NETCONF request for a planned move."""
    request = f'<{rpc} xmlns="urn:noria:yang:noria-device-group"><wait>100</wait></{rpc}>'
    return node.run(*node.beside_systemd(
        shlex.join(["/usr/bin/python3", "-Sc", NETCONF_CLIENT, request]))).text


class Side:
    """What is common to all sides."""

    def __init__(self, pair):
        self.pair, self.kind = pair, pair.kind

    def expect_slow_ports(self, whether):
        """Give the nodes what a boot behind such ports needs, or take it away."""


class Keepalived(Side):
    """keepalived in Debian's unit, as an expert tunes and operates it."""

    scripts_unit = "keepalived"
    spared_units = ("haproxy", "keepalived")  # in the operator's file for needrestart
    has_group = False

    def __init__(self, pair):
        super().__init__(pair)
        self.ports, self.weights = [WEB, MINOR], dict(WEIGHTS)
        if self.kind.balances_proxies:
            self.ports, self.weights = [WEB, SECURE], dict.fromkeys(NODES, 1)
        if self.kind.production:
            self.ports.append(DATAGRAMS)
        self.slow_ports = False
        self.lowered = None  # the node that has handed its address over

    def write_files(self):
        """A node that is off gets its file, too, as from a configuration manager at its boot."""
        for node in self.pair.nodes:
            priority = 1 if node is self.lowered else self.kind.priorities[node.number - 1]
            node.write("/etc/keepalived/keepalived.conf", files.keepalived_conf(
                self.kind, priority, self.ports, self.weights, self.slow_ports))

    def expect_slow_ports(self, whether):
        self.slow_ports = whether
        self.write_files()

    def reload(self):
        self.write_files()
        for node in self.pair.running():
            node.sh("systemctl reload keepalived")

    def set_up(self):
        self.write_files()
        for node in self.pair.nodes:
            if self.kind.is_director:
                node.write(files.TUNING, files.tuning_script(self.kind))
                node.sh(f"sh -e {files.TUNING}")
            node.sh("systemctl start keepalived")
        self.pair.await_master(self.pair.alpha)

    def is_ready(self):
        return True

    def add_service(self, port):
        self.ports.append(port)
        self.reload()

    def delete_service(self, port):
        self.ports.remove(port)
        self.reload()

    def set_weight(self, real, weight):
        self.weights[real] = weight
        self.reload()

    def hand_over(self, node):
        """A stop would leave a gap. With a low priority, the node serves until it is preempted."""
        self.lowered = node
        self.write_files()
        node.sh("systemctl reload keepalived")

    def begin_maintenance(self, node):
        if self.kind.balances_proxies:
            self.set_weight(node.name, 0)
            end = time.monotonic() + DRAIN
            while time.monotonic() < end and node.sh(
                    f"ss -Htn state established src {self.kind.virtual}"):
                time.sleep(2)
        self.hand_over(node)

    def take_back(self, node):
        self.lowered = None
        if self.kind.balances_proxies:
            self.set_weight(node.name, 1)
        else:
            self.write_files()
            node.sh("systemctl reload keepalived")

    def repair(self, node):
        """Debian's unit does not restart keepalived."""
        node.sh("systemctl start keepalived")


class Noria(Side):
    """Noria in a device group."""

    scripts_unit = "noria-commands"
    spared_units = ("haproxy",)
    has_group = True
    web = "web"

    def invite(self):
        """The command that joins alpha's new group."""
        printed = self.pair.alpha.sh("noria group invite")
        return re.search(r"noria group join noria1-\S+", printed)[0]

    def join(self, command):
        """On a busy machine, the command ends with 1 before the ring has formed."""
        bravo = self.pair.bravo
        printed = bravo.run(*bravo.beside_systemd(command)).text
        need("has joined the group" in printed, f"bravo does not join: {printed}")
        wait(lambda: self.is_in_sync(bravo), "both members to be in sync", pause=2)

    def commit(self, lines):
        self.pair.running()[0].commit(lines)

    def is_in_sync(self, node):
        return node.noria("group").text.count("in sync") == 2

    def is_ready(self):
        text = self.pair.alpha.noria("group").text
        return text.count("in sync") == 2 and re.search(r"^web .* redundant ", text, re.M)

    def service_lines(self, port):
        reals = WEIGHTS if port == SHOP else {"c": 1}
        health = {SHOP: "delay-loop 2s check page http url /", MINOR: "check port tcp",
                  JOB: f"delay-loop 2s check script command path {GREEDY_CHECK}"}[port]
        return [f"set virtual-server port-{port} {words}" for words in (
            f"address {self.kind.endpoint(self.kind.virtual, port)}",
            f"forwarding-method {self.kind.method}",
            *(f"real-server {self.kind.endpoint(self.kind.real(name), port)} weight {weight}"
              for name, weight in reals.items()),
            f"health {health}")]

    def add_service(self, port):
        self.commit(self.service_lines(port))

    def delete_service(self, port):
        self.commit([f"delete virtual-server port-{port}"])

    def set_weight(self, real, weight):
        endpoint = self.kind.endpoint(self.kind.real(real), WEB)
        self.commit([f"set virtual-server {self.web} real-server {endpoint} weight {weight}"])

    def hand_over(self, node):
        node.configure(["group hand-over"])

    def begin_maintenance(self, node):
        if self.kind.name == BY_NETCONF:
            reply = call_and_wait(node, "begin-maintenance")
            need("<ok/>" in reply, f"{node.name} does not enter maintenance: {reply}")
        else:
            node.configure(["group maintenance"])

    def take_back(self, node):
        """Just after a boot, the command may be refused. The operator then repeats it."""
        def succeeds():
            if self.kind.name == BY_NETCONF:
                return "<ok/>" in call_and_wait(node, "end-maintenance")
            return self.is_in_sync(node) and node.noria("group", "take-back").ok
        wait(succeeds, f"{node.name} to take its work back", pause=2)

    def repair(self, node):
        """The agent restarts what has ended."""


class Recipe(Noria):
    """Built by the manual's recipe."""

    def set_up(self):
        alpha = self.pair.alpha
        for node in self.pair.nodes:
            if self.kind.balances_proxies:
                node.sh(recipes.PROXY_AFTER_AGENT)
            node.sh("systemctl enable --now noriad")
        self.join(self.invite())
        if self.kind.balances_proxies:
            alpha.commit(recipes.proxies(self.kind))
        elif self.kind.is_director:
            alpha.commit([*recipes.directors(self.kind), *self.service_lines(MINOR)])
        else:
            alpha.commit(recipes.proxy(self.kind))
        self.pair.await_master(alpha)


class Moved(Noria):
    """Built as keepalived's side, moved by "Coming from keepalived", and then made a group."""

    @property
    def web(self):
        return f"tcp-{self.kind.virtual}-{WEB}"

    def set_up(self):
        alpha, bravo = self.pair.nodes
        Keepalived(self.pair).set_up()
        for node in (bravo, alpha):
            node.sh(recipes.IMPORT)
            node.sh(recipes.VALIDATE)
            if node is alpha:
                node.sh(recipes.LOWER_PRIORITY)
                self.pair.await_master(bravo)
            node.sh(recipes.switch_to_noria(self.kind))
            wait(lambda: "All is well" in node.noria().text, f"{node.name} to be well", pause=1)
        self.pair.await_master(alpha)
        self.join(f"{self.invite()} --yes")


SIDES = {"keepalived": Keepalived, "recipe": Recipe, "moved": Moved}
