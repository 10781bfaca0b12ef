"""Serving and going back need no write: a state folder that is full, read-only or frozen."""

import socket
from concurrent.futures import ThreadPoolExecutor

import pytest

from cli import noria
from faults import steps_traced
from group_sync import in_sync, obey
from kit.commands import do
from kit.disks import Disk
from kit.group_orders import ONE, WEB, agree
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.snmp import wait_for_snmp
from kit.steering import act, order_of
from kit.vrrp_nodes import fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import wait_for
from vrrp import instance, run

CHECKED = """
virtual-server web address 192.0.2.80 port 80 scheduler wlc real-server 127.0.0.11 80
virtual-server web real-server 127.0.0.12 80
virtual-server web health delay-loop 1 timeout 10 retry 0 check c tcp
"""
CAUSES = {"full": "No space left", "read-only": "Read-only", "frozen": "frozen"}


def alarms(daemon):
    return " ".join(noria(daemon, "alarms").out.split())


def table():
    return run("ipvsadm", "-Sn")


def serves(address):
    return any(address in line and "-w 0" not in line for line in table().splitlines())


@pytest.fixture(name="director")
def fixture_director(ipvs, daemon_factory):
    """A daemon with two checked real servers, and the listener of the second."""
    with socket.create_server(("127.0.0.11", 80), backlog=1000), \
            socket.create_server(("127.0.0.12", 80), backlog=1000) as second:
        daemon = daemon_factory()
        do(daemon, "load -", text=CHECKED)
        do(daemon, "commit")
        yield daemon, second


@pytest.mark.kernel
@pytest.mark.parametrize("fault", CAUSES)
def test_resilience_a_director_needs_no_write(director, fault):
    daemon, second = director
    with Disk(daemon, None if fault == "full" else "relatime") as disk:
        do(daemon, "set virtual-server web scheduler rr")
        do(daemon, "commit --confirm 600")
        daemon.stop()  # a write that the freeze meets halfway would keep the process alive
        if fault == "read-only":
            run("mount", "-o", "remount,ro", disk.path)
            disk.fault = fault
        else:
            disk.fail(fault)
        for _ in range(2):
            daemon.stop()
            run("ipvsadm", "-C")
            daemon.start()
            wait_for(lambda: "-s wlc" in table() and serves("127.0.0.12"), "the old service")
        wait_for_snmp(daemon)
        wait_for(lambda: CAUSES[fault] in alarms(daemon), "the alarm")

        drain = noria(daemon, "drain", "web", "127.0.0.11")
        assert drain.status == 0 and "not outlast a restart" in drain.err
        assert not serves("127.0.0.11")
        second.close()
        wait_for(lambda: not serves("127.0.0.12"), "the check")
        do(daemon, "set virtual-server web scheduler sh")
        commit = noria(daemon, "commit")
        assert commit.status and CAUSES[fault] in commit.err and "-s wlc" in table()
        assert "stored for replay again" not in daemon.log()

        disk.mend()
        wait_for(lambda: "storage-failed" not in alarms(daemon), "the end of the alarms")
        wait_for(lambda: not (daemon.state / "confirm").exists(), "the deferred writes")
        do(daemon, "commit")
        daemon.kill()
        daemon.start()
        assert "-s sh" in table() and not serves("127.0.0.11")
        assert "not confirmed" in do(daemon, "history")


@pytest.mark.kernel
@pytest.mark.parametrize("option", ["relatime", "noatime"])
def test_resilience_a_freeze_holds_no_rollback_and_no_order_up(director, option):
    daemon, _ = director
    with Disk(daemon, option) as disk, daemon.session() as session:
        do(daemon, "set virtual-server web scheduler rr")
        session.rpc("<commit><confirmed/></commit>")
        disk.fail("frozen")
        do(daemon, "drain web 127.0.0.11")
        assert not serves("127.0.0.11")
        do(daemon, "resume web 127.0.0.11")
        session.rpc("<cancel-commit/>")
        assert "-s wlc" in table() and "frozen" in alarms(daemon)
        disk.mend()
        wait_for(lambda: "storage-failed" not in alarms(daemon), "the end of the alarms")
        wait_for(lambda: serves("127.0.0.11"), "the end of the drain")


@pytest.mark.kernel
def test_resilience_an_error_of_the_file_system_is_told_before_anybody_writes(director):
    daemon, _ = director
    with Disk(daemon, "relatime") as disk:
        run("mount", "-o", "remount,abort", disk.path, check=False)
        wait_for(lambda: "storage-failed" in alarms(daemon), "the alarm")
        daemon.stop()
        run("ipvsadm", "-C")
        daemon.start()
        wait_for(lambda: serves("127.0.0.11"), "the service")


def test_resilience_a_resume_follows_the_drain_that_waits_for_a_hanging_disk(daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(WEB)
        with steps_traced(daemon, ("delay_enter=600s", "fsync", 1), ["orders.new"]), \
                ThreadPoolExecutor() as pool:
            drain = pool.submit(noria, daemon, "drain", "web", ONE)
            wait_for((daemon.state / "orders.new").exists, "the write")
            assert "does not answer" in act(session, "resume", ONE)
            assert drain.result().status == 0 and not order_of(session, ONE)
        wait_for(lambda: "storage-failed" not in alarms(daemon), "the end of the alarms")
    daemon.kill()
    with daemon.start().session() as session:
        assert not order_of(session, ONE)


def test_resilience_a_torn_journal_is_repaired_when_the_disk_allows(daemon):
    with Disk(daemon) as disk:
        for journal in daemon.state.glob("journal.*"):
            with open(journal, "ab") as file:
                file.write(b"NORIA1\r\ntorn")
        disk.fail("read-only")
        disk.mend()
        do(daemon, "set null item a value later")
        do(daemon, "commit")
        daemon.kill()
        assert "later" in do(daemon.start(), "config")


def test_resilience_vrrp_starts_and_fails_over_on_a_read_only_disk(nodes):
    first, second = nodes(1), nodes(2)
    first.set(instance(priority=150))
    second.set(instance(priority=100))
    with Disk(first.daemon) as disk:
        first.daemon.stop()
        first.kill_keepalived()
        run("mount", "-o", "remount,ro", disk.path)
        first.daemon.start()
        wait_for(lambda: first.state() == "master" and second.state() == "backup", "the election")
        done = noria(first.daemon, "fail-over", prefix=first.daemon.prefix)
        assert done.status == 0 and "not outlast a restart" in done.err
        wait_for(lambda: second.holds() and not first.holds(), "the address to move")


@pytest.mark.parametrize("fault", ["full", "read-only"])
def test_resilience_a_member_that_cannot_store_follows_the_group(group_factory, fault):
    pair = alpha, bravo = group_factory(2, configuration=WEB)

    with Disk(bravo) as disk:
        in_sync(*pair)
        alpha.do("set", "virtual-server", "web", "description", "changed")
        alpha.do("commit", "--confirm", "600")
        disk.fail(fault)
        alpha.noria("commit", "--cancel")  # the restart of bravo may have ended the trial
        wait_for(lambda: all("changed" not in one.do("config") for one in pair), "the rollback")
        bravo.wait_for_present(alpha)
        alpha.do("drain", "web", ONE)
        agree(pair, {ONE: "drain"})
        assert "not outlast a restart" in bravo.noria("resume", "web", ONE).err
        agree(pair, {})
        in_sync(*pair)
        alpha.do("set", "virtual-server", "web", "description", "changed")
        wait_for(lambda: "storage-failed" in bravo.alarms(), "the alarm", pause=0.5)
        refusal = alpha.noria("commit").err
        assert "On bravo: Cannot store" in refusal and "changed" not in alpha.do("config")
        obey(alpha, refusal)
        disk.mend()
        wait_for(lambda: "changed" in bravo.do("config"), "the catch-up")
        assert "changed" in bravo.restart().do("config")


def test_resilience_a_hanging_write_of_the_members_is_refused_and_undone(group_factory):
    [alpha] = group_factory(1)
    alpha.invite()
    file = alpha.state / "group/members"
    before = file.read_bytes()
    with steps_traced(alpha, ("delay_enter=600s", "fsync", 1), ["group/members.new"]):
        assert "does not answer" in alpha.noria("group", "invite").err
        wait_for(lambda: "storage-failed" in alarms(alpha), "the alarm")
    wait_for(lambda: "storage-failed" not in alarms(alpha) and file.read_bytes() == before,
             "the members without the refused invitation")
