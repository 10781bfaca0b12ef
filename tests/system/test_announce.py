"""Routes of virtual servers with 'announce', and drains of a director, in a real kernel."""

import contextlib
import re
import shutil
import socket
import subprocess

import pytest

from cli import Terminal, advice_of, follow_advice, noria
from daemon import free_port
from director import director, directors, run
from health import QUICK, Listener, check, health
from kit.alarms import alarms
from kit.announcements import (ANNOUNCE, BIND, ONE, SIX, TWO, announce, offering, order, reach,
                               routes)
from kit.metrics import settings
from kit.steering import judge, verdict
from netconf import RpcError, item, items, real, server, servers, stays, wait_for
from status_page import TOKEN, page
from verdict import Verdict

pytestmark = [pytest.mark.kernel, pytest.mark.engine("BGP")]

NO_DAEMON = f'<routing-daemon xmlns="{ANNOUNCE}">none</routing-daemon>'
WIDE = {"COLUMNS": "400"}


def states(session):
    wanted = servers(f"<virtual-server><name/>{announce()}</virtual-server>")
    data = session.data("get", f"<filter>{wanted}</filter>")
    return dict(re.findall(r"<name>([^<]*)</name>\s*<announce.*?<oper-status>([^<]*)<", data, re.S))


def active(session):
    return {kind: text for kind, cleared, text in alarms(session) if not cleared}


@contextlib.contextmanager
def changes():
    """Gives a list, which gets what the kernel has told of table 110 meanwhile: 'add', 'del'."""
    told = []
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK) as monitor:
        monitor.bind((0, 0x440))  # RTMGRP_IPV4_ROUTE, RTMGRP_IPV6_ROUTE
        yield told
        with contextlib.suppress(BlockingIOError):
            while message := monitor.recv(8192):
                told += ["add" if message[4] == 24 else "del"] * (message[20] == 110)


@pytest.fixture(name="daemon")
def fixture_daemon(ipvs, daemon_factory):
    daemon = daemon_factory(null=True)
    yield daemon
    daemon.stop()
    for family in ("-4", "-6"):
        subprocess.run(["ip", family, "-force", "-batch", "-"], check=False, capture_output=True,
                       input=b"address flush dev lo scope global\nroute flush table 110\n"
                       b"route flush table 1000\n")


def test_announce_keeps_a_route_while_its_virtual_server_is_there(daemon, session):
    run("ip", "route", "add", "blackhole", "198.51.100.9", "table", "110")
    session.set(servers(offering() + offering("six", SIX) + server("plain", BIND, TWO, 80)))
    reach(ONE, SIX, "198.51.100.9")
    assert f"blackhole {ONE} proto 110" in run("ip", "route", "show", "table", "110")
    assert states(session) == {"web": "offered", "six": "offered"}
    with changes() as told:
        session.set(servers(server("web", real("10.0.0.1", 80, "<weight>5</weight>"))))
        session.set(servers(server("web", operation="delete") + offering("renamed", port=443)))
    assert not told
    session.set(servers(server("renamed", "<enabled>false</enabled>")
                        + server("six", announce("<table>1000</table>"))))
    assert (routes(), routes(1000)) == (["198.51.100.9"], [SIX])
    assert states(session) == {"renamed": "disabled", "six": "offered"}
    assert noria(daemon, "call", "virtual-server", "renamed", "serve").status == 0
    reach(ONE, "198.51.100.9")
    assert noria(daemon, "call", "virtual-server", "six", "stand-by").status == 0
    session.set(servers(server("renamed", operation="delete")))
    assert (routes(), routes(1000)) == (["198.51.100.9"], [])


def test_announce_withdraws_before_the_service_goes_and_is_undone_with_its_commit(daemon, session):
    session.set(servers(offering()))
    for edit in (server("web", operation="delete"), offering("new", TWO)):
        session.edit(servers(edit) + items(item("a", "<apply>fail</apply>")))
        with pytest.raises(RpcError):
            session.commit()
        session.rpc("<discard-changes/>")
        assert routes() == [ONE]
    daemon.stop()
    daemon.more = ["-d", "ipvs"]
    with daemon.start().session() as again:
        again.set(servers(server("web", operation="delete")))
    assert re.search(f"route to {ONE} withdrawn.*{ONE}:80.*: done", daemon.log(), re.S)


def test_announce_follows_quorum_and_real_servers_also_of_a_shared_address(daemon, session):
    session.set(servers(offering() + offering("tls", port=443)))
    judge(session, "<quorum-lost-of>web</quorum-lost-of>")
    wait_for(lambda: states(session) == {"web": "quorum-lost", "tls": "offered"}, "the states")
    assert routes() == [ONE]
    session.set(servers(server("web", announce("<required>true</required>"))))
    assert (routes(), states(session)["tls"]) == ([], "held-back")
    assert f"the virtual server web is required for {ONE}" in noria(daemon, **WIDE).out
    session.set(servers(server("web", "<enabled>false</enabled>")))
    assert routes() == [ONE]
    assert re.findall(r"(\w+): route to \S+ offered", daemon.log())[-1] == "tls"
    judge(session, verdict("10.0.0.1", "down", 443, "tls"))
    reach()
    assert states(session)["tls"] == "no-real-server"
    judge(session, verdict("10.0.0.1", "up", 443, "tls"))
    reach(ONE)
    assert "withdrawn in table 110 of director main: no real server takes" in daemon.log()


def test_announce_keeps_the_route_for_a_backup_pool(session):
    main, backup = Listener(), Listener()
    session.set(servers(server("web", announce() + BIND + main.real() + health(
        QUICK + check("port") + "<check-sorry-servers>true</check-sorry-servers>")
        + backup.real().replace("real-server>", "sorry-server>"), ONE, 80)))
    reach(ONE)
    main.close()
    wait_for(lambda: session.get("virtual-servers/virtual-server/sorry-server/in-use") == ["true"],
             "the backup")
    assert routes() == [ONE]
    backup.close()
    reach()
    backup.open()
    reach(ONE)


def test_announce_follows_the_address(session):
    session.set(servers(offering(more="") + offering("six", SIX, more="")))
    assert (routes(), set(states(session).values())) == ([], {"address-absent"})
    run("ip", "link", "add", "vip0", "up", "type", "dummy")
    run("ip", "address", "add", ONE, "dev", "vip0")
    run("ip", "address", "add", SIX, "dev", "vip0", "nodad")
    reach(ONE, SIX)
    run("ip", "link", "delete", "vip0")
    reach()
    run("ip", "route", "add", "local", "203.0.113.0/24", "dev", "lo")
    reach(ONE)
    run("ip", "route", "del", "local", "203.0.113.0/24", "dev", "lo")
    reach()


def test_announce_of_ranges_marks_and_other_directors(session, netns):
    members = "".join(f"<member><name>p{port}</name><address>{ONE}</address><last-address>{TWO}"
                      f"</last-address><port>{port}</port></member>" for port in (80, 443))
    session.set(directors(director("blue", "blue")) + servers(server(
        "group", "<director>blue</director>" + members + BIND + announce() + real("10.0.0.1", 80))))
    assert states(session) == {"group": "director-down"}
    netns("blue")
    reach(ONE, TWO, namespace="blue")
    for content, words in (("", "has no address to announce"),
                           (f"<address>{SIX}</address>", "no firewall mark of this address family"),
                           (f"<table>254</table><address>{ONE}</address>", "254")):
        with pytest.raises(RpcError, match=words):
            session.set(servers(server("marked", announce(content), mark=7)))
        session.rpc("<discard-changes/>")
    run("ip", "-n", "blue", "rule", "add", "fwmark", "7", "table", "7")
    run("ip", "-n", "blue", "route", "add", "local", "default", "dev", "lo", "table", "7")
    session.set(servers(server("marked", "<director>blue</director>" + real("10.0.0.1", 0)
                               + announce("<address>203.0.113.9</address>"), mark=7)
                        + server("group", "<director>main</director>")))
    assert (routes(), routes(namespace="blue")) == ([ONE, TWO], ["203.0.113.9"])
    order(session, "drain", "<director>blue</director>")
    assert (routes(), routes(namespace="blue")) == ([ONE, TWO], [])
    session.set(servers(server("marked", operation="delete"))
                + directors(director("blue", operation="delete")))
    session.set(directors(director("blue", "blue")))
    with pytest.raises(RpcError, match="is not drained"):
        order(session, "resume", "<director>blue</director>")


def test_announce_outlives_the_agent_and_new_routes_wait_for_fresh_checks(daemon, ipvs):
    listener = Listener(lambda connection: connection.send(b"ok"))
    greeting = check("it", "<tcp><step><number>1</number><expect>ok</expect></step></tcp>")
    with daemon.session() as session:
        session.set(servers(server("web", announce() + BIND + health(QUICK + greeting)
                                   + listener.real(), ONE, 80)))
    reach(ONE)
    with changes() as told:
        daemon.stop()
        listener.answer = "hang"
        with daemon.start().session() as session:
            assert states(session) == {"web": "offered"}
    assert not told
    daemon.stop()
    run("ip", "route", "flush", "table", "110")  # as after a boot: the stored verdict says up
    ipvs("-C")
    with daemon.start().session() as session:
        assert "127.0.0.1" in ipvs("-ln")
        stays(lambda: states(session) == {"web": "waiting"} and not routes(), "waiting", 0.5)
        assert Verdict(session).find("not-offered").nature == "pending"
    daemon.stop()
    listener.answer = lambda connection: connection.send(b"ok")
    daemon.start()
    reach(ONE)
    listener.close()
    reach()
    daemon.stop()  # which stores that it is down
    daemon.start()
    listener.open()
    reach(ONE)
    with changes() as told:
        stays(routes, "the route", 1.5)  # other changes wait 3 s to be stored
        daemon.kill()
        daemon.start()
    assert not told and "drift" not in daemon.log()
    daemon.kill()
    listener.close()
    shutil.rmtree(daemon.state)
    daemon.start()
    assert routes() == []


def test_announce_puts_a_route_back_and_tells_one_that_it_cannot_set(daemon, session):
    session.set(servers(offering() + offering("six", SIX)))
    reach(ONE, SIX)
    run("ip", "route", "del", "blackhole", ONE, "table", "110")
    run("ip", "route", "del", "blackhole", SIX, "table", "110")
    reach(ONE, SIX)
    assert f"the route to {ONE} was removed from table 110" in "".join(
        text for kind, _, text in alarms(session) if kind == "drift")
    run("ip", "route", "replace", "unreachable", ONE, "table", "110")
    text = wait_for(lambda: active(session).get("route-failed"), "the alarm")
    assert states(session) == {"web": "failed", "six": "offered"} and "drift" not in active(session)
    assert re.search("<reason>((?!</reason>).)*route-failed", session.data(
        "get", '<filter><verdict xmlns="urn:noria:yang:noria-alarms"/></filter>'), re.S)
    follow_advice(advice_of(text, "ip"))
    wait_for(lambda: "route-failed" not in active(session), "the end of the alarm")
    assert (routes(), states(session)["web"]) == (sorted([ONE, SIX]), "offered")


def test_announce_withdraws_what_ipvs_lacks(session, ipvs):
    session.set(servers(offering()) + directors(director("main", content=(
        "<reconciliation><interval>1</interval><mode>report</mode></reconciliation>"))))
    ipvs("-D", "-t", f"{ONE}:80")
    reach()
    assert states(session) == {"web": "service-absent"}
    session.set(directors(director("main", content=(
        "<reconciliation><mode>repair</mode></reconciliation>"))))
    reach(ONE)


@pytest.mark.parametrize("removal", [("-C",), ("-d", "-t", f"{ONE}:80", "-r", "10.0.0.1:80")])
def test_announce_follows_at_once_what_a_reader_finds(daemon, session, ipvs, removal):
    session.set(servers(offering()) + directors(director("main", content=(
        "<reconciliation><interval>3600</interval></reconciliation>"))))
    ipvs(*removal)
    wait_for(lambda: states(session) == {"web": "service-absent"}, "the reader's finding")
    wait_for(lambda: "10.0.0.1" in ipvs("-ln"), "the repair")
    reach(ONE)
    assert f"route to {ONE} withdrawn" in daemon.log()


def test_announce_tells_why_a_mark_or_a_disabled_server_is_not_offered(daemon, session):
    session.set(directors(director("main", content=NO_DAEMON)) + servers(
        server("marked", announce(f"<address>{TWO}</address>")
               + real("127.0.0.1", 0, "<forwarding-method>dr</forwarding-method>"), mark=7)
        + offering(more=BIND + "<enabled>false</enabled>")))
    status = noria(daemon, **WIDE)
    advice = f"ip route add local {TWO} dev lo"
    assert status.status == 1 and advice_of(status.out, "ip") == advice
    out = noria(daemon, "diagnose", "marked", **WIDE).out
    assert re.search(f"announce .*  {advice}$", out, re.M)
    follow_advice(advice)
    reach(TWO)
    assert noria(daemon).status == 0
    port = free_port()
    session.set(settings(port, f"<token>{TOKEN}</token>"))
    assert "serves, offered" in page(port) and "disabled, not offered" in page(port)
    order(session, "drain")
    status = noria(daemon, **WIDE)
    assert status.status == 0 and "; ordered: main (drained by an order)" in status.lines[0]
    wait_for(lambda: "drained by an order" in page(port).lower(), "the order on the page")
    order(session, "resume")
    run("ip", "route", "del", "local", TWO, "dev", "lo")
    session.set(servers(server("web", real("10.0.0.1", 80, "<enabled>false</enabled>")
                               + real("127.0.0.1", 80))))
    out = noria(daemon, "diagnose", "web", **WIDE).out
    assert "enabled true" in out and "bind-address" not in out and "another program" not in out


def test_announce_keeps_the_longer_drain_and_shows_it(daemon, session, ipvs):
    def drain(*words):
        return noria(daemon, "drain", "--director", *words)
    session.set(servers(offering()) + directors(director("main", content=(
        "<reconciliation><interval>1</interval><mode>report</mode></reconciliation>"))))
    assert "offers no address until 20" in drain("--for", "1h", "--reason", "cable").out
    assert "root has drained the director (cable) until 20" in noria(daemon, **WIDE).out
    assert "by root (cable); this order takes the place" in drain("--reason", "NIC swap").out
    refused = drain("--for", "2s")
    assert refused.status == 1 and "root has drained the director (NIC swap)" in refused.err
    assert "by root (NIC swap); that order stays" in drain().out
    assert "stays drained by root (NIC swap)" in noria(daemon, "resume").out and not routes()
    ipvs("-e", "-t", f"{ONE}:80", "-r", "10.0.0.1:80", "-m", "-w", "9")
    assert wait_for(lambda: active(session).get("drift"), "drift").startswith("1 difference:")
    for words in ((), ("servers",), ("servers", "web")):
        assert "root has drained the director (NIC swap)" in noria(daemon, *words, **WIDE).out
    assert "ends the drain by root (NIC swap)" in noria(daemon, "resume", "--director").out


def test_announce_says_why_a_wait_for_silence_fails(daemon, session):
    def estimate(value):
        session.set(directors(director("main", content=(
            f"<parameters><run-estimation>{value}</run-estimation></parameters>"))))
    session.set(servers(offering()))
    estimate("false")
    blind = noria(daemon, "drain", "--director", "--wait")
    assert blind.status == 1 and "Drained" not in blind.out
    follow_advice(advice_of(blind.err, "noria"), daemon)
    order(session, "resume")
    waiter = Terminal(daemon, "drain", "--director", "--wait", columns=200)
    waiter.wait_for("takes it back")
    order(session, "resume")
    assert "has ended, taken back by root" in waiter.end().out


def test_announce_helps_with_the_words_of_drain_and_resume(daemon, session):
    session.set(servers(offering()))
    for words, hint in (("drain web --for 5s", "--for needs --director"),
                        ("drain director", "'noria drain --director'"),
                        ("resume main", "'noria resume --director main'"),
                        ("drain --director --for 5 minutes", "a time is one word"),
                        ("group hand-over", "'noria drain --director'")):
        done = noria(daemon, *words.split())
        assert done.status == 3 and hint in done.err
    assert "No real server of web had an order" in noria(daemon, "resume", "web").out
    assert noria(daemon, "drain", "web").status == 0
    assert noria(daemon, "resume", "web").out == "Taken back.\n"
    log = noria(daemon, "log").out
    assert "All real servers of virtual server web have the order drain by root" in log
    assert "The order on virtual server web has ended, taken back by root" in log


def test_announce_ends_with_a_drain_of_the_director(daemon, ipvs):
    with daemon.session() as session:
        session.set(servers(offering() + server("zero", BIND + real("127.0.0.1", 80), TWO, 80)))
    assert "noria drain --director" in noria(daemon, "drain", "--host", "127.0.0.1").out
    assert routes() == [ONE]
    assert noria(daemon, "resume", "--host", "127.0.0.1").status == 0
    assert "no director nope" in noria(daemon, "drain", "--director", "nope").err
    drained = noria(daemon, "drain", "--director", "--reason", "new kernel")
    assert (drained.status, routes()) == (0, []) and ONE in ipvs("-ln")
    daemon.kill()
    status = noria(daemon.start(), COLUMNS="300")
    assert "root has drained the director (new kernel)" in status.out and routes() == []
    assert ", not offered" in status.out
    assert re.findall(r"name announce-(\w+).*?number (\d+)", noria(daemon, "show", "metrics").out,
                      re.S) == [("offered", "0"), ("drained", "1"), ("routes", "0")]
    assert (f"Virtual server web has withdrawn the route to {ONE} in table 110: the director is "
            "drained.") in noria(daemon, "log").out
    with daemon.session() as session:
        assert states(session) == {"web": "drained"}
    assert subprocess.run(
        ["snmpget", "-v2c", "-cpublic", "-Ovq", "-m", "", "-t30", f"127.0.0.1:{daemon.snmp_port}",
         ".1.3.6.1.4.1.32473.1.1.2.1.1.38.1"], check=True, capture_output=True).stdout == b"4\n"
    follow_advice(advice_of(drained.out, "noria"), daemon)
    assert routes() == [ONE]
    assert noria(daemon, "drain", "--director", "--for", "1s").status == 0
    reach(ONE)
