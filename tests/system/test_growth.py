"""A running agent with long lists: no work is quadratic, and all rules still hold.

Ten times the length takes linear work about 10 times the processor time, and quadratic work 100
times. unit/growth.c tries every list of the modules, without an agent.
"""

import os
import re

import pytest

import cli
from daemon import SANITIZED, Daemon
from health import check, health
from long_lists import FIRST, NAT, RARE_CHECK, SHAPES, cost, octets, reals, set_weight, web
from netconf import RpcError, real, server, servers
from vrrp import instance, vrrp

LENGTH, MOST_GROWTH, SLACK, ATTEMPTS = 3000, 25, 0.2, 3
EVENT = "urn:ietf:params:xml:ns:netconf:notification:1.0"
LAST = "127.1.1.43"  # of 300 real servers


def measure(folder, shape, length):
    """Seconds of processor time by the kind of work."""
    folder.mkdir()
    daemon = Daemon(folder, null="all").start()

    def noria(*words):
        done = cli.noria(daemon, *words)
        assert done.status == 0, done.err
    try:
        with daemon.session(timeout=300) as session:
            return {name: cost(daemon, work) for name, work in {
                "create": lambda: session.set(servers(SHAPES[shape](length))),
                "weight": lambda: set_weight(session),
                "get": lambda: session.rpc("<get/>"),
                "backup": lambda: noria("backup", folder / "backup"),
                "support": lambda: noria("support", folder / "support.tar.gz"),
                "restore": lambda: noria("restore", "--yes", folder / "backup")}.items()}
    finally:
        daemon.stop()


def measure_sync_groups(folder, _shape, length):
    """The instances are disabled, as keepalived's own work is quadratic."""
    folder.mkdir()
    daemon = Daemon(folder, null="all").start()
    groups = "".join(instance(f"i{n}", more="<enabled>false</enabled>", interface=f"eth{n}")
                     + f"<sync-group><name>g{n}</name><member>i{n}</member></sync-group>"
                     for n in range(length))
    change = "<sync-group><name>g0</name><members-weigh>true</members-weigh></sync-group>"
    try:
        with daemon.session(timeout=300) as session:
            return {"create": cost(daemon, lambda: session.set(vrrp(groups))),
                    "change": cost(daemon, lambda: session.set(vrrp(change)))}
    finally:
        daemon.stop()


@pytest.mark.skipif(SANITIZED, reason="the times are the sanitizer's")
@pytest.mark.parametrize("shape", ["checked real servers", "allowed clients", "virtual servers",
                                   "sync groups"])
def test_work_grows_linearly(tmp_path, shape):
    steep = None
    timed = measure_sync_groups if shape == "sync groups" else measure
    for attempt in range(ATTEMPTS):
        few, many = (timed(tmp_path / f"{attempt}-{length}", shape, length)
                     for length in (LENGTH // 10, LENGTH))
        steep = {name: (few[name], many[name]) for name in steep or few
                 if many[name] > MOST_GROWTH * few[name] + SLACK}
        if not steep:
            break
    assert not steep


@pytest.mark.skipif(SANITIZED, reason="the times are the sanitizer's")
def test_member_values_cost_no_copy_of_their_entry_each(daemon_factory):
    """With a copy for each, a commit of 1,000 values takes 100 times as long as one of 100."""
    def measure_values(length):
        daemon = daemon_factory(null="all")
        values = "".join(
            "<member-value><path>/noria-virtual-server:virtual-servers/virtual-server[name='web']"
            f"/real-server[address='127.1.{end}'][port='80']/weight</path><member>bravo</member>"
            "<value>3</value></member-value>" for end in octets(length))

        def work():
            session.set('<group-sync xmlns="urn:noria:yang:noria-group-sync">'
                        f"{values}</group-sync>")
            session.rpc("<edit-config><target><candidate/></target><config>"
                        + servers(server("web", real(FIRST, 80, "<weight>5</weight>")))
                        + "</config></edit-config>")
            assert "has no effect on bravo" in session.rpc(
                '<preview-commit xmlns="urn:noria:yang:noria-preview"/>')
        with daemon.session(timeout=300) as session:
            session.set(servers(web(reals(length))))
            return cost(daemon, work)
    assert measure_values(1000) < MOST_GROWTH * measure_values(100) + SLACK


@pytest.fixture(name="long_server")
def fixture_long_server(daemon_factory):
    """An agent whose 300 real servers have another port than their virtual server."""
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(servers(web(NAT + reals(300), 8080)))
    return daemon


def test_rules_hold_in_a_long_list(long_server):
    direct = NAT.replace("nat", "dr")
    with long_server.session() as session:
        set_weight(session)
        before = session.data("running")
        for wrong, culprit in (
                (real(LAST, 80, direct), LAST),
                (real(LAST, 80, "<lower-threshold>5</lower-threshold>"), LAST),
                (real("127.2.0.1", 80, direct), "127.2.0.1"),
                (direct, "127.1."),
                ("<scheduler>rr</scheduler>" + real(LAST, 80, direct), LAST)):
            with pytest.raises(RpcError) as refusal:
                session.edit(servers(server("web", wrong)), "running")
            assert culprit in refusal.value.path
        assert session.data("running") == before


def test_a_long_entry_follows_the_changes_of_its_member_value(long_server):
    """The entry keeps the member's version, which must not outlive the value."""
    def method(value):
        return ('<group-sync xmlns="urn:noria:yang:noria-group-sync"><member-value><path>'
                "/noria-virtual-server:virtual-servers/virtual-server[name='web']"
                f"/real-server[address='{LAST}'][port='80']/forwarding-method</path>"
                f"<member>{os.uname().nodename}</member><value>{value}</value>"
                "</member-value></group-sync>")
    with long_server.session() as session:
        for _ in range(2):
            session.edit(method("nat"), "running")
            with pytest.raises(RpcError) as refusal:
                session.edit(method("dr"), "running")
            assert LAST in refusal.value.path
            set_weight(session)


def test_a_dry_run_finds_the_bad_check_among_unchanged_real_servers(daemon_factory):
    validate = "<validate><source><candidate/></source></validate>"
    other_family = health(check("c", content="<bind-address>::1</bind-address>"))
    with daemon_factory(null="all").session() as session:
        session.set(servers(web(NAT + reals(300) + RARE_CHECK)))
        for wrong in (real(FIRST, 80, other_family), real("127.2.0.1", 80, other_family),
                      real(FIRST, 80, operation="delete") + real(LAST, 80, other_family),
                      other_family):
            session.edit(servers(server("web", wrong)))
            with pytest.raises(RpcError, match="different families"):
                session.rpc(validate)
            session.rpc("<discard-changes/>")
        session.edit(servers(server("web", real(LAST, 80, "<weight>7</weight>"))))
        session.rpc(validate)


def test_changes_of_a_long_list_are_told_and_stored(long_server):
    with long_server.session() as session, long_server.session() as listener:
        listener.rpc(f'<create-subscription xmlns="{EVENT}"/>')
        session.set(servers(server("web", real(FIRST, 80, operation="delete")
                                   + real(LAST, 80, "<weight>7</weight>") + real("127.2.0.1", 80))))
        while "127.2.0.1" not in (notice := listener.receive()) or "<edit>" not in notice:
            continue
        assert sorted(re.findall(r"<target.*?(127[\d.]+).*?<operation>(\w+)", notice, re.S)) == [
            (FIRST, "delete"), (LAST, "create"), ("127.2.0.1", "create")]
        session.set(servers(server("web", "<scheduler>rr</scheduler>")))
        running = session.data("running")
    assert running.count("<real-server>") == 300 and "<weight>7<" in running
    long_server.stop()
    with long_server.start().session() as session:
        assert session.data("running") == running
