"""VRRP: two nodes, each a namespace, and an address that moves between them by keepalived."""

import os
import re
import signal
import subprocess
import threading

import pytest
from ncclient import manager
from ncclient.operations import RPCError
from ncclient.xml_ import to_ele

from daemon import nacm
from kit.access import HASH
from kit.notifications import Subscriber
from kit.vrrp_nodes import fixture_bridge, fixture_nodes, fixture_pair  # noqa: F401 (fixtures)
from netconf import RpcError, wait_for
from processes import children
from verdict import Verdict
from vrrp import ADDRESS, VRRP, action, instance, run, vrrp

pytestmark = pytest.mark.engine("keepalived")


def test_an_old_dump_does_not_bring_an_ended_fault_back(nodes):
    node = nodes(1)
    node.set(instance())
    wait_for(lambda: node.state() == "master", "the election")
    folder = node.daemon.run / "vrrp"
    child = children(node.keepalived(), "keepalived")[0]
    os.kill(child, signal.SIGSTOP)  # the test speaks for keepalived
    try:
        (folder / "notify").write_text('INSTANCE "web" BACKUP 100\n')
        wait_for(lambda: node.state() == "backup", "the notice")
        (folder / "keepalived.json").write_text('[{"data": {"iname": "web", "state": 3}}]')
        wait_for(lambda: not (folder / "keepalived.json").exists(), "the dump to be read")
    finally:
        os.kill(child, signal.SIGCONT)
    wait_for(lambda: node.state() == "master", "the next dump")
    assert "to fault" not in node.daemon.log()


def test_instances_with_one_vrid_have_elections_of_their_own(nodes):
    first, second = nodes(1), nodes(2)
    more = "<id-space>1</id-space><multicast-destination>224.0.0.20</multicast-destination>"
    for node, priority in ((first, 150), (second, 100)):
        node.set(instance(priority=priority)
                 + instance("twin", 250 - priority, more, address="10.9.0.2"))
    wait_for(lambda: [node.state(name) for node in (first, second) for name in ("web", "twin")]
             == ["master", "backup", "backup", "master"], "both elections", pause=0.2)


def test_keepalived_outlives_the_agent_and_is_taken_over(pair):
    first, second = pair
    pid = first.keepalived()
    for end in (first.daemon.stop, first.daemon.kill):
        end()
        assert first.holds() and first.keepalived() == pid
        first.daemon.start()
        wait_for(lambda: first.state() == "master", "the state to be known again")
    assert first.keepalived() == pid and second.state() == "backup"
    assert "took over a running keepalived" in first.daemon.log()
    with second.daemon.session() as session:
        assert session.get("vrrp/instance/master-transitions") == ["0"]


def test_keepalived_is_taken_over_without_the_file_that_names_it(nodes):
    """The agent may have been killed before keepalived has written it."""
    node = nodes(1)
    node.set(instance())
    wait_for(lambda: node.state() == "master", "the state")
    pid, file = node.keepalived(), node.daemon.run / "vrrp" / "keepalived.pid"
    node.daemon.kill()
    file.unlink()
    node.daemon.start()
    wait_for(lambda: node.state() == "master", "the state to be known again")
    file.write_text(f"{pid}\n")
    assert f"took over a running keepalived (process {pid})" in node.daemon.log()
    assert "started keepalived" in node.daemon.log().split("took over")[0]
    assert "started keepalived" not in node.daemon.log().split("took over")[1]


def test_a_keepalived_that_hangs_is_told_until_it_has_ended(nodes):
    """It holds the address, though none is configured any more."""
    node = nodes(1)
    node.set(instance())
    wait_for(lambda: node.state() == "master", "the state")
    processes = [int((node.daemon.run / "vrrp" / name).read_text())
                 for name in ("keepalived.pid", "vrrp.pid")]
    for process in processes:
        os.kill(process, signal.SIGSTOP)
    with node.daemon.session() as session:
        told = [f"keepalived (process {processes[0]}) has not answered"]
        wait_for(lambda: [reason[:len(told[0])] for reason in session.get("agent/backend/reason")]
                 == told, "it to be noticed")
        node.set('<instance nc:operation="delete"><name>web</name></instance>')
        assert node.holds()
        assert len(session.get("agent/backend/reason")) == 1
        for process in processes:
            os.kill(process, signal.SIGCONT)
        wait_for(lambda: not session.get("agent/backend/reason"), "it to end")
    assert not node.holds()


def is_cleared(node, kind):
    """Of the alarms of a type."""
    with node.daemon.session() as session:
        alarms = re.findall(r"<alarm>.*?</alarm>", session.data("get"), re.S)
    return ["<is-cleared>true" in alarm for alarm in alarms if f":{kind}<" in alarm]


def test_two_masters_are_over_though_the_agent_was_started_anew(nodes):
    node = nodes(1)
    node.set(instance())
    wait_for(lambda: node.state() == "master", "the state")

    def told():
        """A master of less than two seconds is still in its election."""
        (node.daemon.run / "vrrp" / "notify").write_text('INSTANCE "web" MASTER_RX_LOWER_PRI 100\n')
        return is_cleared(node, "vrrp-split-brain") == [False]
    wait_for(told, "the alarm")
    node.daemon.stop()
    node.daemon.start()
    assert is_cleared(node, "vrrp-split-brain") == [False]
    wait_for(lambda: is_cleared(node, "vrrp-split-brain") == [True], "its end")


def test_keepalived_is_started_again(pair):
    first, _ = pair
    pid = first.keepalived()
    os.kill(pid, signal.SIGKILL)
    wait_for(lambda: first.keepalived() not in (None, pid) and first.state() == "master",
             "a new keepalived")
    with first.daemon.session() as session:
        assert session.get("vrrp/restarts") == ["1"]
        alarms = session.get("alarms/alarm-list/alarm/resource")
    assert any("'vrrp'" in resource for resource in alarms)


def test_a_change_is_told_and_does_not_restart_it(pair):
    first, second = pair
    pid = first.keepalived()
    with Subscriber(first.daemon.socket) as subscriber:
        subscriber.subscribe()
        first.set(instance(priority=50))
        event = subscriber.next("vrrp-state-change", state="backup")
        assert event.findtext("instance") == "web" and event.findtext("former-state") == "master"
    wait_for(lambda: second.state() == "master", "the second to take over")
    assert first.keepalived() == pid


def test_a_removed_instance_gives_its_address_up(pair):
    first, second = pair
    with first.daemon.session() as session:
        session.set(f'<vrrp xmlns="{VRRP}" xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0">'
                    '<instance nc:operation="delete"><name>web</name></instance></vrrp>')
    wait_for(lambda: second.holds() and not first.holds(), "the address to move")
    wait_for(lambda: not first.keepalived(), "keepalived to end")


def test_a_signal_that_cannot_be_sent_is_sent_later(nodes):
    """noria-root has no memory for a while, in which the configuration changes."""
    node = nodes(1)
    node.set(instance())
    wait_for(node.holds, "the address")
    [root] = children(node.daemon.process.pid, "noria-root")

    def change(content, words):
        threads = ",".join(os.listdir(f"/proc/{root}/task"))  # and not what it starts
        with subprocess.Popen(["strace", "-o", "/dev/null", "-e",
                               "inject=pidfd_open:error=ENOMEM", "-p", threads],
                              stderr=subprocess.PIPE, text=True) as trouble:
            try:
                assert "attached" in trouble.stderr.readline()
                for _ in threads.split(",")[1:]:  # strace writes a line for each further thread
                    assert trouble.stderr.readline()
                node.set(content)
                wait_for(lambda: f"cannot be told to {words}" in node.daemon.log(), "the error")
            finally:
                trouble.terminate()

    change(instance(address="10.9.0.2"), "reload")
    wait_for(lambda: node.holds("10.9.0.2"), "the other address")
    change("<instance xmlns:nc='urn:ietf:params:xml:ns:netconf:base:1.0' nc:operation='delete'>"
           "<name>web</name></instance>", "end")
    wait_for(lambda: not node.keepalived(), "the end of keepalived")


def test_an_instance_may_come_while_keepalived_is_ending(nodes):
    """That it ends is no fault then, though it is wanted again."""
    node = nodes(1)
    node.set(instance())
    wait_for(lambda: node.state() == "master", "the election")
    pid = node.keepalived()
    with node.daemon.session() as session:
        session.set(vrrp("").replace("><", "><instance nc:operation='delete'><name>web</name>"
                                     "</instance><"))
        session.set(vrrp(instance("next", vrid=52)))
    wait_for(lambda: node.state("next") == "master", "the other election")
    assert node.keepalived() not in (None, pid)
    assert "backend vrrp is down" not in node.daemon.log()
    with node.daemon.session() as session:
        assert session.get("vrrp/restarts") == ["0"]


def test_who_removes_an_address_is_the_cause(nodes):
    node = nodes(1)
    node.set(instance())
    wait_for(lambda: node.state() == "master" and node.holds(), "it to be master")

    def told():
        """Soon after a commit, that is the cause of everything."""
        if node.holds():
            run("ip", "-n", node.name, "addr", "del", f"{ADDRESS}/24", "dev", "eth0", check=False)
        return "from master to backup (address-removed: another program has removed the address "\
               + ADDRESS in node.daemon.log()
    wait_for(told, "the cause")
    wait_for(lambda: node.holds() and "from backup to master (address-removed"
             in node.daemon.log(), "the address to be back")
    since = node.daemon.log().partition("address-removed")[2]
    assert "higher-priority" not in since and "master-lost" not in since


def test_an_address_that_is_removed_from_a_backup_is_no_cause(pair):
    first, second = pair
    for verb in ("add", "del"):
        run("ip", "-n", second.name, "addr", verb, f"{ADDRESS}/24", "dev", "eth0")
    first.daemon.kill()
    first.kill_keepalived()
    wait_for(lambda: second.state() == "master", "the second to take over")
    assert "address-removed" not in second.daemon.log()


def test_fail_over_and_back(pair):
    first, second = pair
    with first.daemon.session() as session:
        session.rpc(action(f'<fail-over xmlns="{VRRP}"><hold-time>6</hold-time>'
                           "<reason>new disk</reason></fail-over>"))
        assert session.get("vrrp/instance/order/reason") == ["new disk"]
    wait_for(lambda: second.holds() and first.state() == "fault", "the second to take over")
    wait_for(lambda: first.holds() and second.state() == "backup", "the first to be back")
    with first.daemon.session() as session:
        assert session.get("vrrp/instance/order/kind") == []


def test_another_priority_survives_a_restart_until_it_is_taken_back(pair):
    first, second = pair
    with first.daemon.session() as session:
        session.rpc(action("<override-priority><priority>20</priority></override-priority>"))
    wait_for(second.holds, "the second to take over")
    first.daemon.stop()
    first.kill_keepalived()
    for file in (first.daemon.run / "vrrp").iterdir():
        file.unlink()  # as a reboot does
    first.daemon.start()
    wait_for(lambda: first.state() == "backup", "the first to be back")
    with first.daemon.session() as session:
        wait_for(lambda: session.get("vrrp/instance/effective-priority") == ["20"], "the priority")
        session.rpc(action("<resume/>"))
    wait_for(first.holds, "the first to take over again")


def test_members_of_a_group_move_together(nodes):
    first, second = nodes(1), nodes(2)
    for node, priority in ((first, 150), (second, 100)):
        node.set(instance("in", priority) + instance("out", priority, vrid=52, address="10.9.0.2")
                 + "<sync-group><name>both</name><member>in</member><member>out</member>"
                 "</sync-group>")
    wait_for(lambda: first.holds() and first.holds("10.9.0.2"), "the election")
    with first.daemon.session() as session:
        with pytest.raises(RpcError) as refused:
            session.rpc(action("<override-priority><priority>20</priority></override-priority>",
                               "in"))
        assert "group both" in refused.value.message
        session.rpc(action("<fail-over><hold-time>60</hold-time></fail-over>", "in"))
    wait_for(lambda: second.holds() and second.holds("10.9.0.2"), "both addresses to move")
    with first.daemon.session() as session:
        wait_for(lambda: session.get("vrrp/sync-group/state") == ["fault"], "the group's state")


def test_an_interface_that_is_missing_is_waited_for(nodes):
    node = nodes(1)
    node.set(instance(interface="eth7"))
    wait_for(lambda: node.state() == "fault", "the fault")
    with node.daemon.session() as session:
        wait_for(lambda: any("'web'" in resource for resource in
                             session.get("alarms/alarm-list/alarm/resource")), "the alarm")
    run("ip", "-n", node.name, "link", "add", "eth7", "type", "veth", "peer", "name", "peer7")
    run("ip", "-n", node.name, "link", "set", "peer7", "up")
    run("ip", "-n", node.name, "link", "set", "eth7", "up")
    run("ip", "-n", node.name, "addr", "add", "10.9.1.1/24", "dev", "eth7")
    wait_for(lambda: node.state() == "master", "the instance to work")


def test_a_node_without_an_address_of_its_own_is_told(nodes):
    node = nodes(1)
    node.set(instance())
    wait_for(lambda: node.state() == "master" and node.holds(), "it to be master")
    run("ip", "-n", node.name, "addr", "flush", "dev", "eth0")
    wait_for(lambda: "Fault: the interface eth0 has no IPv4 address" in node.daemon.log(), "why")
    run("ip", "-n", node.name, "addr", "add", "10.9.0.11/24", "dev", "eth0")
    wait_for(node.holds, "the virtual address to be back")


@pytest.mark.parametrize("end", [
    '<instance xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0" nc:operation="delete">'
    "<name>gone</name></instance>",
    "<instance><name>gone</name><enabled>false</enabled></instance>"], ids=["deleted", "disabled"])
def test_the_alarm_of_an_instance_goes_with_it(nodes, end):
    node = nodes(1)
    node.set(instance("gone", interface="eth7", vrid=52, address="10.9.0.2") + instance())

    def active():
        with node.daemon.session() as session:
            resources = session.get("alarms/alarm-list/alarm/resource")
            cleared = session.get("alarms/alarm-list/alarm/is-cleared")
        return {resource for resource, over in zip(resources, cleared) if over == "false"}
    wait_for(lambda: [resource.split("'")[1] for resource in active()] == ["gone"], "the alarm")
    with node.daemon.session() as session:
        session.set(vrrp(end))
    wait_for(lambda: not active(), "its end")
    with node.daemon.session() as session:
        masters = "metrics/metric[name='vrrp-instance-master']/sample/resource"
        wait_for(lambda: session.get(masters) == ["web"], "no metric of a missing master")


def test_a_tracked_file_counts(nodes, tmp_path):
    node, file = nodes(1), tmp_path / "tracked"
    file.write_text("0\n")
    node.set(f"<file><name>load</name><file>{file}</file></file>"
             + instance(more="<track-file><file>load</file></track-file>"))
    wait_for(lambda: node.state() == "master", "the election")
    file.write_text("-30\n")
    with node.daemon.session() as session:
        wait_for(lambda: session.get("vrrp/instance/effective-priority") == ["70"], "the priority")


def test_an_operators_own_keepalived_is_not_disturbed(nodes, tmp_path):
    node, own = nodes(1), tmp_path / "own.conf"
    own.write_text("vrrp_instance A {\n interface eth0\n virtual_router_id 9\n priority 100\n"
                   " virtual_ipaddress {\n 10.9.0.99/24\n }\n}\n")
    other = subprocess.Popen(["ip", "netns", "exec", node.name, "keepalived", "-n", "-P", "-f", own,
                              "-p", tmp_path / "pid", "-r", tmp_path / "child"])
    try:
        wait_for((tmp_path / "child").exists, "the other keepalived")
        node.set(instance())
        with node.daemon.session() as session:
            wait_for(lambda: any("another keepalived" in text for text in
                                 session.get("agent/backend/reason")), "the reason")
    finally:
        other.terminate()
        other.wait(20)
    wait_for(lambda: node.state() == "master", "our own keepalived")


def test_a_keepalived_that_starts_later_is_an_alarm_while_it_runs(nodes, tmp_path):
    node, own = nodes(1), tmp_path / "own.conf"
    node.set(instance())
    wait_for(lambda: node.state() == "master", "our own keepalived")
    own.write_text("vrrp_instance A {\n interface eth0\n virtual_router_id 9\n}\n")
    with node.daemon.session() as session:
        other = subprocess.Popen(["ip", "netns", "exec", node.name, "keepalived", "-nPf", own,
                                  "-p", tmp_path / "pid", "-r", tmp_path / "child"])
        try:
            wait_for(lambda: Verdict(session).find("vrrp-foreign-keepalived"), "it", pause=0.5)
        finally:
            other.terminate()
            other.wait(20)
        wait_for(lambda: not Verdict(session).find("vrrp-foreign-keepalived"), "its end", pause=0.5)


def test_another_master_that_is_heard_is_an_alarm(pair):
    first, second = pair

    def cleared():
        with first.daemon.session() as session:
            kinds = session.get("alarms/alarm-list/alarm/alarm-type-id")
            states = session.get("alarms/alarm-list/alarm/is-cleared")
        return [state for kind, state in zip(kinds, states) if "vrrp-split-brain" in kind]
    assert not cleared()
    one_way = ["ip", "link", "set", second.port, "type", "bridge_slave", "mcast_flood"]
    run(*one_way, "off")
    wait_for(lambda: cleared() == ["false"], "the alarm")
    assert first.holds() and second.holds()
    run(*one_way, "on")
    wait_for(lambda: second.state() == "backup", "the second to give way")
    wait_for(lambda: cleared() == ["true"], "the alarm to clear")
    assert first.state() == "master"


def test_a_flooded_fifo_holds_nobody_up(pair):
    first, _ = pair
    fifo = os.open(first.daemon.run / "vrrp" / "notify", os.O_WRONLY | os.O_NONBLOCK)
    over = threading.Event()

    def flood():
        while not over.is_set():
            try:
                os.write(fifo, b'nonsense "x" ' + b"y" * 4000 + b'\nINSTANCE "none" MASTER 1\n')
            except BlockingIOError:
                over.wait(0.001)
    flooding = threading.Thread(target=flood)
    flooding.start()
    try:
        for priority in range(151, 154):
            first.set(instance(priority=priority))  # what the thread does that reads the FIFO
            assert first.state() == "master"
    finally:
        over.set()
        flooding.join()
        os.close(fifo)


def test_an_order_needs_a_rule_that_permits_it(daemon_factory):
    daemon = daemon_factory(start=False, null="all")
    user = f"<user><name>guest</name><password>{HASH}</password></user>"
    daemon.config.write_text(daemon.default_configuration(user) + nacm())
    daemon.start()
    with daemon.session() as root:
        root.set(vrrp(instance(more="<enabled>false</enabled>")))
    with manager.connect(host="127.0.0.1", port=daemon.ssh_port, hostkey_verify=False, timeout=120,
                         username="guest", password="secret", allow_agent=False,
                         look_for_keys=False) as client:
        for name in ("<fail-over/>", "<resume/>",
                     "<override-priority><priority>1</priority></override-priority>"):
            with pytest.raises(RPCError) as denied:
                client.dispatch(to_ele(action(name)))
            assert denied.value.tag == "access-denied"
