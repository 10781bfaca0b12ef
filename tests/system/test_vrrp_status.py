"""The verdict on VRRP, with real keepalived."""

import os
import shutil
import signal

import pytest

from cli import noria
from kit.vrrp_nodes import (ALARMS, fixture_bridge, fixture_nodes,  # noqa: F401 (fixtures)
                            fixture_pair, pid_of, with_path)
from netconf import stays, wait_for
from verdict import Verdict, wait_until_not_well, wait_until_well
from vrrp import ADDRESS, instance, run

pytestmark = pytest.mark.engine("keepalived")


def lasting(session, kind):
    """Wait for the alarm of a kind. Returns its condition."""
    return wait_for(lambda: (found := Verdict(session).find(kind)) and found.is_alarm and found,
                    kind, pause=0.5)


def test_the_verdict_is_not_well_while_keepalived_hangs(pair):
    """Each node has another of keepalived's two processes stopped."""
    pids = [pid_of(node, name) for node, name in zip(pair, ("keepalived.pid", "vrrp.pid"))]
    with pair[0].daemon.session() as first, pair[1].daemon.session() as second:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        for session in (first, second):
            wait_until_not_well(session)  # the backend's alarm can come a moment earlier
            wait_for(lambda session=session: Verdict(session).kinds("unknown"), "the condition", 5)
        for pid in pids:
            os.kill(pid, signal.SIGCONT)
        for session in (first, second):
            wait_until_well(session)
    assert [pair[0].keepalived(), pid_of(pair[1], "vrrp.pid")] == pids
    assert pair[0].state() == "master"


def test_the_verdict_is_not_well_while_keepalived_is_killed_and_removed(nodes, tmp_path):
    node, program = nodes(1), tmp_path / "keepalived"
    program.symlink_to(shutil.which("keepalived"))
    node.set(instance().replace("</prefix-length>", "</prefix-length><label>web</label>"))
    wait_for(node.holds, "the address")
    with_path(node, tmp_path)
    with node.daemon.session() as session:
        wait_until_well(session)
        child = pid_of(node, "vrrp.pid")
        os.kill(child, signal.SIGKILL)
        wait_for(lambda: session.get("vrrp/instance/master-transitions") == ["2"], "a new child")
        wait_until_well(session)
        program.unlink()
        os.kill(pid_of(node, "vrrp.pid"), signal.SIGSTOP)  # it cleans up when its parent ends
        node.kill_keepalived()
        wait_for(lambda: "vrrp-not-running" in wait_until_not_well(session).kinds("unknown"),
                 "the cause")
        assert node.holds()
        wait_for(lambda: "vrrp-address-stray" in wait_until_not_well(session).kinds("fault"),
                 "the address that it has left", pause=1)
        other = nodes(2)
        other.set(instance())
        wait_for(lambda: other.holds() and not node.holds(), "one holder", pause=0.2)
        program.symlink_to(shutil.which("keepalived"))
        wait_until_well(session)


def test_the_verdict_names_the_interface_of_an_address_that_is_down(nodes):
    node = nodes(1)
    for words in ("add inner type veth peer name outer", "set inner up", "set outer up"):
        run("ip", "-n", node.name, "link", *words.split())
    node.set(instance().replace("</prefix-length>", "</prefix-length><interface>inner</interface>"))
    wait_for(lambda: node.state() == "master", "the election")
    run("ip", "-n", node.name, "link", "set", "inner", "down")
    with node.daemon.session() as session:
        assert "the interface inner is down" in lasting(session, "vrrp-fault").text


def test_the_verdict_compares_the_addresses_with_the_states(nodes):
    first, second = nodes(1), nodes(2)
    static = ("<static-address><address>10.9.1.1</address><interface>eth0</interface>"
              "</static-address>")
    # With a short interval, a busy backup is master for a moment, and then deletes the address.
    first.set(instance(priority=150, interval=100).replace(
        "</prefix-length>", "</prefix-length><no-track>true</no-track>"))
    second.set(instance(interval=100) + static)
    wait_for(lambda: first.holds() and second.state() == "backup", "the election")
    with first.daemon.session() as master, second.daemon.session() as backup:
        wait_until_well(backup)
        run("ip", "-n", first.name, "addr", "del", f"{ADDRESS}/24", "dev", "eth0")
        run("ip", "-n", second.name, "addr", "add", f"{ADDRESS}/24", "dev", "eth0")
        assert lasting(master, "vrrp-address-missing").status == "critical"
        assert f"has {ADDRESS} on eth0" in lasting(backup, "vrrp-address-stray").text
        run("ip", "-n", second.name, "addr", "del", f"{ADDRESS}/24", "dev", "eth0")
        run("ip", "-n", first.name, "addr", "add", f"{ADDRESS}/24", "dev", "eth0")
        wait_until_well(master)
        wait_until_well(backup)
        second.set("<instance><name>web</name><enabled>false</enabled></instance>")
        wait_for(lambda: Verdict(backup).find("vrrp-static-address-missing"), "the static address")


def test_the_verdict_on_a_fail_over_is_ordered_while_the_successor_lives(nodes):
    first, second = nodes(1), nodes(2)
    group = "<sync-group><name>both</name><member>web</member><member>out</member></sync-group>"
    for node, priority in ((second, 100), (first, 150)):
        node.set(instance(priority=priority, interval=50) + group
                 + instance("out", priority, vrid=52, address="10.9.0.2", interval=50))
        wait_for(node.holds, "the addresses")
    wait_for(lambda: "(preempted: the former master 10.9.0.12 has priority 100)"
             in first.daemon.log(), "the cause")
    assert "master-lost" in second.daemon.log() and "master-lost" not in first.daemon.log()
    with first.daemon.session() as session:
        for command in ("fail-over", "resume", "fail-over"):
            wait_until_well(session)
            assert noria(first.daemon, command).status == 0
        wait_until_well(session)
        assert {each.text for each in Verdict(session).conditions} == {"Handed over by root."}
        first.set(instance(priority=140, interval=50))
        stays(lambda: not session.get(ALARMS), "no alarm", 23, 1)
        second.daemon.kill()
        second.kill_keepalived()
        assert "10.9.0.12" in lasting(session, "vrrp-successor-lost").text
        assert noria(first.daemon, "resume").status == 0
        wait_until_well(session)


TRACKED = {
    "script": ("<script><name>it</name><command>/usr/bin/false</command></script>",
               "<track-script><script>it</script><weight>-5</weight></track-script>"),
    "reverse": ("<script><name>it</name><command>/usr/bin/true</command></script>",
                "<track-script><script>it</script><weight>5</weight><reverse>true</reverse>"
                "</track-script>"),
    "file": ("<file><name>it</name><file>FOLDER/number</file><initial>1</initial></file>",
             "<track-file><file>it</file><weight>-5</weight></track-file>"),
    "process": ("<process><name>it</name><command>no-such-name</command></process>",
                "<track-process><process>it</process><weight>5</weight></track-process>"),
    "bfd": ("<bfd-session><name>it</name><neighbor>10.9.0.99</neighbor></bfd-session>",
            "<track-bfd><session>it</session><weight>5</weight></track-bfd>"),
    "interface": ("", "<track-interface><interface>it</interface><weight>5</weight>"
                      "</track-interface>"),
}


@pytest.mark.parametrize("kind", TRACKED)
def test_a_failed_object_with_a_weight_is_a_warning(nodes, tmp_path, kind):
    node = nodes(1)
    definition, tracking = TRACKED[kind]
    run("ip", "-n", node.name, "link", "add", "it", "type", "bridge")
    node.set(definition.replace("FOLDER", str(tmp_path)) + instance(more=tracking))
    with node.daemon.session() as session:
        assert lasting(session, "vrrp-tracked-failed").text.endswith(" it.")
        assert noria(node.daemon, "status").status == 1
        wait_for(node.holds, "the address")
        name = tracking[1:tracking.index(">")]
        assert not noria(node.daemon, "configure",
                         text=f"delete vrrp instance web {name} it\ncommit\n").status
        wait_until_well(session)
