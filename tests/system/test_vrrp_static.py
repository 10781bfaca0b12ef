"""Static entries on a node without instances, with real keepalived."""

import os
import shutil
import signal

import pytest

from kit.vrrp_nodes import (ALARMS, fixture_bridge, fixture_nodes, pid_of,  # noqa: F401 (fixtures)
                            with_path)
from netconf import wait_for
from verdict import Verdict, wait_until_well
from vrrp import instance, run

pytestmark = pytest.mark.engine("keepalived")

OWN = "192.0.2.80"
STATIC = f"<static-address><address>{OWN}</address><interface>lo</interface></static-address>"
ALONE = "<run-without-instances>true</run-without-instances>"


def wait_until_placed(node):
    wait_for(lambda: node.holds(OWN), "the static address")
    with node.daemon.session() as session:
        wait_until_well(session)


def test_keepalived_runs_from_the_first_static_entry_to_the_last(nodes):
    node = nodes(1)
    node.set(STATIC)
    with node.daemon.session() as session:
        assert "run-without-instances" in Verdict(session).find("vrrp-static-address-missing").text
        assert not session.get("vrrp/running-since")
    node.set(ALONE)
    wait_until_placed(node)
    first = node.keepalived()
    node.daemon.stop()
    node.daemon.start()
    wait_until_placed(node)
    node.set(instance())
    wait_for(node.holds, "the virtual address")
    node.set('<instance nc:operation="delete"><name>web</name></instance>')
    wait_for(lambda: not node.holds(), "the virtual address to go")
    wait_until_placed(node)
    assert node.keepalived() == first
    node.set(f'<static-address nc:operation="delete"><address>{OWN}</address></static-address>')
    wait_for(lambda: not node.keepalived() and not node.holds(OWN), "keepalived to end")
    with node.daemon.session() as session:
        wait_until_well(session)


def test_a_dead_keepalived_raises_the_alarm_and_is_restarted(nodes, tmp_path):
    node, program = nodes(1), tmp_path / "keepalived"
    program.symlink_to(shutil.which("keepalived"))
    node.set(ALONE + STATIC)
    wait_until_placed(node)
    with_path(node, tmp_path)
    wait_until_placed(node)
    program.unlink()
    os.kill(node.keepalived(), signal.SIGKILL)
    with node.daemon.session() as session:
        wait_for(lambda: "backend-down" in str(session.get(ALARMS)), "the alarm")
        wait_for(lambda: Verdict(session).find("vrrp-not-running"), "the condition")
    wait_for(lambda: not node.holds(OWN), "the VRRP process to clean up")
    program.symlink_to(shutil.which("keepalived"))
    wait_until_placed(node)


def test_a_keepalived_that_has_not_answered_is_not_well(nodes, tmp_path):
    node, gate = nodes(1), tmp_path / "gate"
    os.mkfifo(gate)
    node.set(f"{ALONE}<startup-script>/usr/bin/cat {gate}</startup-script>"
             "<startup-script-timeout>100</startup-script-timeout>")
    with node.daemon.session() as session:
        wait_for(node.keepalived, "keepalived")
        with gate.open("w"):
            assert Verdict(session).find("vrrp-not-running")
        wait_until_well(session)


def test_a_keepalived_that_hangs_is_not_well(nodes):
    """Each node has another of keepalived's two processes stopped."""
    both = nodes(1), nodes(2)
    for node in both:
        node.set(ALONE + STATIC)
        wait_until_placed(node)
    pids = [pid_of(node, name) for node, name in zip(both, ("keepalived.pid", "vrrp.pid"))]
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    for node in both:
        with node.daemon.session() as session:
            wait_for(lambda: "vrrp-silent" in Verdict(session).kinds("unknown"), "the condition")
            assert Verdict(session).status == "warning"
    for pid in pids:
        os.kill(pid, signal.SIGCONT)
    for node in both:
        wait_until_placed(node)


@pytest.mark.parametrize("kind", ["static-route", "virtual-route"])
def test_routes_go_with_their_settings(nodes, kind):
    """keepalived 2.3.3 by itself leaves each of these routes behind."""
    node = nodes(1)
    routes = {"10.1.0.0/16": "<gateway>10.9.0.254</gateway><table>default</table>",
              "10.2.0.0/16": "<type>blackhole</type><metric>7</metric>",
              "2001:db8:1::/48": "<interface>eth0</interface>"}

    def change(content):
        node.set(instance() + content if kind == "static-route" else instance(more=content))

    def wait_for_routes(*wanted):
        def find_placed():
            shown = run("ip", "-n", node.name, "route", "show", "table", "all")
            return tuple(destination for destination in routes if destination in shown)
        wait_for(lambda: find_placed() == wanted, f"the routes {wanted}", pause=0.2)
    change("".join(f"<{kind}><destination>{destination}</destination>{more}</{kind}>"
                   for destination, more in routes.items()))
    wait_for_routes(*routes)
    change(f'<{kind} nc:operation="delete"><destination>10.2.0.0/16</destination></{kind}>')
    wait_for_routes("10.1.0.0/16", "2001:db8:1::/48")
    node.set(instance(more="<enabled>false</enabled>"))
    wait_for_routes()
