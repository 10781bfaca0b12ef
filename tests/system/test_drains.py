"""Draining with real connections through a virtual address."""

import pathlib
import re

import pytest

from cli import noria
from health import QUICK, check, health
from kit.drains import (ONE, TWO, Connection, at, connection_to,  # noqa: F401 (fixtures)
                        fixture_daemon, fixture_network, leaving, peers)
from kit.ipvs import weights
from kit.notifications import Subscriber
from kit.steering import act, order_of
from netconf import RpcError, item, items, real, server, servers, stays, wait_for

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

GRACEFUL = ('<graceful-removal xmlns="urn:noria:yang:noria-operations"><timeout>{}</timeout>'
            "</graceful-removal>")


def test_a_drain_waits_for_the_connections(daemon, ipvs):
    with Subscriber(daemon.socket) as session, connection_to(ONE) as held:
        session.subscribe()
        act(session, "drain", ONE, "<reason>new disk</reason>")
        session.next("drain-progress", event="started", address=ONE, kind="drain")
        wait_for(lambda: at(ipvs) == {ONE: 0, TWO: 1}, "weight 0")
        assert peers(4) == {TWO}
        wait_for(lambda: order_of(session, ONE).get("connections-left") == "1", "a count")
        assert order_of(session, ONE)["drained"] == "false"
        assert held.talks() and at(ipvs) == {ONE: 0, TWO: 1}
        held.close()
        session.next("drain-progress", event="ended", address=ONE, connections_left="0")
        wait_for(lambda: at(ipvs) == {TWO: 1}, "the removal")
        assert order_of(session, ONE)["drained"] == "true"
        act(session, "resume", ONE)
        wait_for(lambda: at(ipvs) == {ONE: 1, TWO: 1}, "the return")


def test_a_drain_ends_when_its_time_is_over(daemon, ipvs):
    with Subscriber(daemon.socket) as session, connection_to(ONE) as held:
        session.subscribe()
        act(session, "drain", ONE, "<timeout>2</timeout>")
        event = session.next("drain-progress", event="timed-out", address=ONE)
        assert event.findtext("connections-left") == "1"
        wait_for(lambda: at(ipvs) == {TWO: 1}, "the removal")
        held.process.kill()


@pytest.mark.parametrize("target", [("web", ONE), ("--host", ONE)])
def test_traffic_that_a_time_out_cuts_is_reported(daemon, target):
    with connection_to(ONE) as held:
        done = noria(daemon, "drain", *target, "--timeout", "1", "--wait")
        assert done.status == 0 and "has cut 1 connection." in done.out, done
        held.process.kill()


def unties():
    return pathlib.Path("/proc/sys/net/ipv4/vs/expire_quiescent_template").read_text() == "1\n"


@pytest.mark.parametrize("sticky", [False, True])
def test_traffic_of_a_draining_server_outlasts_its_failed_check(daemon, ipvs, tmp_path, sticky):
    """Sticky clients would go on to connect to it, so it has to leave the table for them."""
    failed = tmp_path / "failed"
    failed.write_text("0\n")
    checked = health(check("file", f"<file><path>{failed}</path></file>"))
    with daemon.session() as session:
        session.set(servers(server("web", health(QUICK) + sticky * "<persistence/>")))
    with Connection() as held:
        other = TWO if held.peer == ONE else ONE
        left = {other: 1} if sticky else {held.peer: 0, other: 1}
        with daemon.session() as session:
            act(session, "drain", held.peer)
            session.set(servers(server("web", real(held.peer, 80, checked))))
            failed.write_text("1\n")
            wait_for(lambda: at(ipvs) == left, "the table")
            stays(lambda: at(ipvs) == left and not unties(), "the table", 2, 0.2)
        assert peers(2) == {other} and (sticky or held.talks())
    wait_for(lambda: at(ipvs) == {other: 1}, "the end of the drain")


def test_a_drain_is_cancelled(daemon, ipvs):
    with Subscriber(daemon.socket) as session, connection_to(ONE) as held:
        session.subscribe()
        act(session, "drain", ONE)
        wait_for(lambda: at(ipvs) == {ONE: 0, TWO: 1}, "weight 0")
        act(session, "resume", ONE)
        session.next("drain-progress", event="cancelled", address=ONE)
        wait_for(lambda: at(ipvs) == {ONE: 1, TWO: 1}, "the return")
        assert held.talks()


def test_a_drain_goes_on_over_a_crash(daemon, ipvs):
    with connection_to(ONE) as held:
        with daemon.session() as session:
            act(session, "drain", ONE)
            wait_for(lambda: at(ipvs) == {ONE: 0, TWO: 1}, "weight 0")
        daemon.kill()
        daemon.start()
        assert at(ipvs) == {ONE: 0, TWO: 1}
        assert held.talks() and peers(2) == {TWO}
        held.close()
        wait_for(lambda: at(ipvs) == {TWO: 1}, "the removal")


def test_all_of_a_virtual_server_drain(daemon, ipvs):
    with daemon.session() as session, connection_to(ONE) as held:
        act(session, "drain", None)
        wait_for(lambda: at(ipvs) == {ONE: 0}, "the idle one to be gone")
        assert held.talks()
        held.close()
        wait_for(lambda: at(ipvs) == {}, "all to be gone")
        act(session, "resume", None)
        wait_for(lambda: at(ipvs) == {ONE: 1, TWO: 1}, "the return")


def remove(session, address):
    session.set(servers(server("web", real(address, 80, operation="delete"))))


def test_graceful_removal_keeps_who_is_busy(daemon, session, ipvs):
    session.set(servers(server("web", GRACEFUL.format(600))))
    with connection_to(ONE) as held:
        remove(session, ONE)
        assert at(ipvs) == {ONE: 0, TWO: 1}
        assert peers(3) == {TWO} and held.talks()
        wait_for(lambda: leaving(session) == {ONE: "1"}, "a count")
        daemon.kill()
        daemon.start()
        assert at(ipvs) == {ONE: 0, TWO: 1}
        assert held.talks()
        with daemon.session() as again:
            again.set(servers(server("web", "<scheduler>wlc</scheduler>")))
            assert at(ipvs) == {ONE: 0, TWO: 1}
            assert list(leaving(again)) == [ONE]
            held.close()
            wait_for(lambda: at(ipvs) == {TWO: 1}, "the removal")
            assert leaving(again) == {}


def test_graceful_removal_has_an_end(session, ipvs):
    session.set(servers(server("web", GRACEFUL.format(4))))
    with connection_to(ONE) as held:
        remove(session, ONE)
        assert at(ipvs) == {ONE: 0, TWO: 1}
        wait_for(lambda: at(ipvs) == {TWO: 1}, "the removal")
        held.process.kill()


@pytest.mark.parametrize("setting", ["", GRACEFUL.format(600)], ids=["default", "graceful"])
def test_who_is_idle_goes_at_once(session, ipvs, setting):
    session.set(servers(server("web", setting + real("198.51.100.13", 80))))
    remove(session, "198.51.100.13")
    assert at(ipvs) == {ONE: 1, TWO: 1}
    assert leaving(session) == {}


def enable(session, address, value):
    session.set(servers(server("web", real(address, 80, f"<enabled>{value}</enabled>"))))


@pytest.mark.parametrize("scheduler", ["rr", "mh"])
def test_a_removed_server_keeps_its_connections_by_default(daemon, session, ipvs, scheduler):
    session.set(servers(server("web", f"<scheduler>{scheduler}</scheduler>" + (
        "<scheduler-flags>port</scheduler-flags>" if scheduler == "mh" else ""))))
    with connection_to(ONE) as held:
        remove(session, ONE)
        assert at(ipvs) == {ONE: 0, TWO: 1}
        assert peers(6) == {TWO} and held.talks()
        assert f"{ONE}:80  deleted, drains" in noria(daemon, "servers", "web").out
        daemon.kill()
        daemon.start()
        assert held.talks()
    wait_for(lambda: at(ipvs) == {TWO: 1}, "the removal")


def test_a_removed_server_can_be_forced_down(daemon, session, ipvs):
    with connection_to(ONE) as held:
        enable(session, ONE, "false")
        assert order_of(session, ONE)["kind"] == "leave" and held.talks()
        wait_for(lambda: re.search(rf"{ONE}:80 +disabled, drains +\d+ s +(\d+ +)?1\b",
                                   noria(daemon, "servers", "web").out), "its open connection")
        act(session, "force-down", ONE)
        assert at(ipvs) == {TWO: 1}
        held.process.kill()


@pytest.mark.parametrize("order, content, weight", [("drain", "", 0),
                                                    ("override-weight", "<weight>3</weight>", 3)])
def test_a_removed_server_keeps_its_order(daemon, session, ipvs, order, content, weight):
    """The order outlasts a disabling and a rollback, and the connection outlasts the order."""
    def do(*lines):
        for line in lines:
            done = noria(daemon, *line.split())
            assert done.status == 0, done

    delete = f"delete virtual-server web real-server {ONE}:80"
    with connection_to(ONE) as held:
        act(session, order, ONE, content)
        enable(session, ONE, "false")
        stays(lambda: at(ipvs) == {ONE: 0, TWO: 1}, "the disabled server", 0.5)
        enable(session, ONE, "true")
        do(delete, "commit --confirm 10m")
        assert held.talks()
        do("commit --cancel")
        assert order_of(session, ONE)["kind"] == order
        wait_for(lambda: at(ipvs) == {ONE: weight, TWO: 1}, "the order")
        do(delete, "commit --confirm 10m", "commit")
        wait_for(lambda: leaving(session) == {ONE: "1"}, "the removal")
        assert held.talks()
    wait_for(lambda: at(ipvs) == {TWO: 1}, "its end")


@pytest.mark.parametrize("unties", [False, True])
def test_a_removed_server_gets_no_sticky_client(daemon, session, ipvs, unties):
    noria(daemon, *"set director main parameters expire-quiescent-template".split(),
          str(unties).lower())
    noria(daemon, *"set virtual-server web persistence timeout 300".split())
    assert noria(daemon, "commit").status == 0
    with Connection() as held:
        other, = {ONE, TWO} - {held.peer}
        noria(daemon, "delete", "virtual-server", "web", "real-server", f"{held.peer}:80")
        preview = noria(daemon, "validate", COLUMNS="400")
        assert (f"{held.peer} port 80 leaves at once" in preview.out + preview.err) != unties
        assert noria(daemon, "commit").status == 0
        assert (held.peer in at(ipvs)) == unties
        assert peers(2) == {other}
        assert not unties or held.talks()
        held.process.kill()
    noria(daemon, *"set director main parameters expire-quiescent-template false".split())
    assert noria(daemon, "commit").status == 0


def test_who_leaves_may_come_back(session, ipvs):
    session.set(servers(server("web", GRACEFUL.format(600))))
    with connection_to(ONE) as held:
        session.set(servers(server("web", real(ONE, 80, "<enabled>false</enabled>"))))
        assert at(ipvs) == {ONE: 0, TWO: 1}
        assert order_of(session, ONE)["kind"] == "leave"
        with pytest.raises(RpcError) as refused:
            act(session, "force-up", ONE)
        assert refused.value.tag == "in-use"
        session.set(servers(server("web", real(ONE, 80, "<enabled>true</enabled>"))))
        wait_for(lambda: at(ipvs) == {ONE: 1, TWO: 1}, "the return")
        assert held.talks()
        assert order_of(session, ONE) == {}


def test_who_has_failed_while_it_left_does_not_serve_when_it_is_back(session, ipvs, tmp_path):
    """Another virtual server has the same check, so the verdict comes with the commit."""
    failed = tmp_path / "failed"
    failed.write_text("0\n")
    one = real(ONE, 80, health(check("file", f"<file><path>{failed}</path></file>")))
    session.set(servers(server("web", GRACEFUL.format(600) + health(QUICK) + one) +
                        server("other", health(QUICK) + one, "192.0.2.80", 79)))
    with connection_to(ONE) as held:
        remove(session, ONE)
        assert at(ipvs) == {ONE: 0, TWO: 1}
        failed.write_text("1\n")
        wait_for(lambda: weights(ipvs, "192.0.2.80:79") == {}, "the check to have failed")
        session.set(servers(server("web", one)))
        wait_for(lambda: at(ipvs) == {TWO: 1}, "the end of its leave")
        held.process.kill()


def test_deleting_the_virtual_server_ends_all(session, ipvs):
    session.set(servers(server("web", GRACEFUL.format(600))))
    with connection_to(ONE) as held:
        remove(session, ONE)
        session.set(servers(server("web", operation="delete")))
        assert "->" not in ipvs("-ln").split("\n", 3)[3]
        session.set(servers(server("web", real(TWO, 80), "192.0.2.80", Connection.port)))
        assert at(ipvs) == {TWO: 1}
        held.process.kill()


def test_a_removal_that_is_taken_back(session, ipvs):
    session.set(servers(server("web", GRACEFUL.format(600))))
    with connection_to(ONE) as held:
        with pytest.raises(RpcError):
            session.set(servers(server("web", real(ONE, 80, operation="delete"))) +
                        items(item("bad", "<apply>fail</apply>")))
        session.rpc("<discard-changes/>")
        wait_for(lambda: at(ipvs) == {ONE: 1, TWO: 1}, "all to be as before")
        assert leaving(session) == {} and order_of(session, ONE) == {}
        assert held.talks()


def test_a_group_drains_in_all_of_its_services(session, ipvs):
    ports = Connection.port + 1000, Connection.port + 2000
    members = "".join(f"<member><name>m{p}</name><address>192.0.2.80</address><port>{p}</port>"
                      "</member>" for p in ports)
    session.set(servers(server("both", GRACEFUL.format(600) + members + real(ONE, 80))))

    def held_by():
        return [set(weights(ipvs, f"192.0.2.80:{p}").values()) for p in ports]

    Connection.port = ports[1]
    with Connection() as held:
        act(session, "drain", ONE, name="both")
        wait_for(lambda: order_of(session, ONE, name="both").get("connections-left") == "1",
                 "a count")
        assert held_by() == [{0}, {0}] and held.talks()
        act(session, "resume", ONE, name="both")
        session.set(servers(server("both", real(ONE, 80, operation="delete"))))
        assert held_by() == [{0}, {0}] and held.talks()
        held.close()
        wait_for(lambda: held_by() == [set(), set()], "the removal")
