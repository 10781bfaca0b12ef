"""Puts two directors into situations, and reads all channels: situations.py FOLDER INSTALLATION

test_status_channels.py starts this in namespaces of its own. It prints a line of JSON for each row
of the table: what each channel says of alpha and of bravo, and what was told without a cause.
"""

import json
import sys
import time
from pathlib import Path

from channels import CHANNELS, NORIA, TOKEN
from kinds import KINDS, MINOR
from pair import Pair
from switch import run
from waiting import need, wait

KIND = KINDS["nat"]
MONITOR = KIND.address("outside", 9)
PATIENCE = 60  # seconds until a channel has to agree
ORDER_TRAPS = {f"{NORIA}.0.13", f"{NORIA}.0.15"}  # These report planned work, and no fault.
WELL, WARNING, CRITICAL = ("well", "well"), ("warning", "warning"), ("critical", "critical")


class Table:
    """The channels of both members."""

    def __init__(self, pair, folder, shared):
        self.pair, self.quiet_since, self.traps_before = pair, 0, []
        self.views = [{name: kind(folder / f"{kind.__name__}.{node.number}", shared,
                                  KIND.node(node.number, "outside"))
                       for name, kind in CHANNELS.items()} for node in pair.nodes]
        self.told = ["well", "well"]

    def read(self, member, name, expected):
        channel, deadline = self.views[member][name], time.monotonic() + PATIENCE
        if name == "snmptrapd":
            expected = self.told[member] = self.told[member] if expected == "silent" else expected
        while (status := channel.read()) != expected and time.monotonic() < deadline:
            time.sleep(1)
        return status

    def row(self, name, expected, names=None, **more):
        """With 'names', the summary of each member has to name that first."""
        cells = {column: [self.read(member, column, expected[member]) for member in (0, 1)]
                 for column in CHANNELS}
        summaries = [view["snmpget"].get(12) for view in self.views] if names else []
        print(json.dumps({"row": name, "expected": expected, "cells": cells, **more, "unnamed": [
            summary for summary in summaries if names not in summary]}), flush=True)

    def settle(self):
        """The cheap channels are well again, and what follows is to raise nothing."""
        for member in (0, 1):
            for column in ("snmpget", "snmptrapd", "Prometheus"):
                need(self.read(member, column, "well") == "well", f"{column} is not well again")
        self.quiet_since = time.monotonic()
        self.traps_before = [len(view["snmptrapd"].list_all()) for view in self.views]

    def list_noise(self):
        """The traps and alerts since settle()."""
        seconds = int(time.monotonic() - self.quiet_since)
        return [*(trap for view, count in zip(self.views, self.traps_before)
                  for trap in view["snmptrapd"].list_all()[count:] if trap[0] not in ORDER_TRAPS),
                *(one for view in self.views for one in view["Prometheus"].list_alerts(seconds))]


def set_forwarding(nodes, value):
    for node in nodes:
        node.sh(f"sysctl -qw net.ipv4.ip_forward={value}")


def await_health(pair, real, state):
    words = f"show virtual-server web real-server {KIND.real(real)}:80 health status state".split()
    wait(lambda: all(f" {state}" in node.noria(*words).text for node in pair.nodes),
         f"the checks to call {real} {state}", pause=1)


def play_faults(table, pair):
    table.row("well", WELL)
    pair.reals["b"].stop()
    table.row("a real server down", WARNING, KIND.real("b"))
    for name in "ac":
        pair.reals[name].stop()
    table.row("nobody serves", CRITICAL)
    for real in pair.reals.values():
        real.start()
    table.settle()
    set_forwarding([pair.bravo], 0)
    table.row("no standby", WARNING)
    set_forwarding([pair.alpha], 0)
    table.row("forwarding off", CRITICAL)
    set_forwarding(pair.nodes, 1)
    table.settle()


def play_deployment(table, pair):
    host = KIND.real("a")
    pair.alpha.configure([f"drain --host {host}"])
    pair.reals["a"].stop()
    await_health(pair, "a", "down")
    table.row("a deployment with a drain", WELL, noise=table.list_noise())
    pair.reals["b"].stop()
    table.row("a real fault during a deployment", WARNING, KIND.real("b"))
    pair.reals["b"].start()
    table.settle()
    pair.reals["a"].start()
    pair.alpha.configure([f"resume --host {host}"])
    await_health(pair, "a", "up")


def play_maintenance(table, pair):
    """The noise also covers the end of the deployment."""
    pair.side.begin_maintenance(pair.bravo)
    wait(lambda: table.views[1]["Prometheus"].query("noria_member_duty == 2"), "the duty's metric")
    munins = [channel for name, channel in table.views[1].items() if "Munin" in name]
    statuses = [munin.read() for munin in munins]
    pair.bravo.shut_down()
    statuses += [munin.read() for munin in munins]
    pair.bravo.switch_on()
    wait(lambda: pair.side.is_in_sync(pair.bravo), "bravo to return", pause=2)
    time.sleep(10)  # an alarm's usual delay
    table.row("a maintenance with a reboot", WELL,
              noise=[*table.list_noise(), *(one for one in statuses if one != "well")])
    pair.reals["b"].stop()
    table.row("a real fault during a maintenance", ("warning", "well"), KIND.real("b"))
    pair.reals["b"].start()
    pair.side.take_back(pair.bravo)
    table.settle()
    for munin in munins:
        munin.read()  # the plugin learns that the maintenance has ended


def play_agent(table, pair):
    pair.bravo.sh("systemctl stop noriad")
    table.row("the agent dead", ("warning", "silent"))
    pair.bravo.sh("systemctl start noriad")
    for _ in range(3):
        pair.bravo.sh("systemctl kill --kill-who=main --signal=KILL noriad; sleep 2; "
                      "systemctl start noriad")
    table.row("the agent crashing repeatedly", ("well", "warning"))


def let_monitor_in(pair):
    """The rig's own network namespace is the monitoring server."""
    run((), "ip -batch -", [
        f"link add monitor up type veth peer name monitor netns {pair.switch.inside[2]}",
        f"address add {MONITOR}/24 dev monitor", "link set lo up"])
    run(pair.switch.inside, "ip link set monitor master outside up")
    for node in pair.nodes:
        node.commit(["set snmp-agent listen local address 0.0.0.0"])
    pair.alpha.commit([
        f"delete virtual-server port-{MINOR}",
        f"set virtual-server web real-server {KIND.real('c')}:{MINOR}",
        "set virtual-server web health delay-loop 2s",
        f"set snmp-agent community public source {MONITOR}/32",
        f"set metrics openmetrics enabled true address 0.0.0.0 token {TOKEN}",
        f"set snmp-agent target nms address {MONITOR} community public"])


def main(folder, installation):
    pair = Pair(folder, KIND, "recipe")
    try:
        pair.set_up(installation)
        pair.client.pausing = True
        let_monitor_in(pair)
        table = Table(pair, folder, installation / "usr/share")
        for node, view in zip(pair.nodes, table.views):
            node.commit([f"set --member {node.name} snmp-agent target nms port "
                         f"{view['snmptrapd'].port}"])
        for play in (play_faults, play_deployment, play_maintenance, play_agent):
            play(table, pair)
    finally:
        pair.rack.close()


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
