"""SNMP with Net-SNMP's tools and a real snmpd."""

import contextlib
import re
import signal
import socket
import subprocess

import pytest

from daemon import AGENT, free_port
from kit.snmp import (AGENT_VERSION, CONNECTIONS, NAME, NORIA, REAL, SERVERS, VIRTUAL, Snmpd,
                      is_silent, run, snmp, start_with_snmp, subagent_of, wait_for_snmp, walk)
from netconf import RpcError, server, servers, wait_for
from snmp_packet import GET, NOTHING, message
from vrrp import action, instance, vrrp

pytestmark = pytest.mark.threads

BACKEND = f"{NORIA}.1.6.1"
ORDER_REASON = f"{NORIA}.4.1.1.18"  # of a VRRP instance


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    return start_with_snmp(daemon_factory, SERVERS, null=False)


def test_net_snmp_warns_of_nothing(daemon):
    """Its own access control, which the agent does not use, is not missed."""
    wait_for_snmp(daemon)
    assert "warning snmp: Net-SNMP" not in daemon.log()


def test_the_agent_shows_itself(daemon):
    assert walk(daemon.snmp_port, f"{NORIA}.1.1")["0"].startswith("0.")
    backends = walk(daemon.snmp_port, f"{BACKEND}.2")
    assert set(backends.values()) >= {"ipvs", "netconf-server", "snmp-agent"}
    row = next(index for index, name in backends.items() if name == "snmp-agent")
    wait_for(lambda: walk(daemon.snmp_port, f"{BACKEND}.3")[row] == "1",
             "the agent to say that SNMP is up, which it may be before that")


def test_groups_and_directors_are_rows_like_others(daemon_factory):
    daemon = daemon_factory(start=False, null="all")
    group = server("group", "<director>blue</director><member><name>a</name><address>192.0.2.1"
                            "</address><port>80</port></member>")
    daemon.config.write_text(daemon.default_configuration() + servers(
        group + server("one", address="192.0.2.2", port=80)))
    daemon.start()
    wait_for_snmp(daemon)
    names = {name: row for row, name in walk(daemon.snmp_port, f"{VIRTUAL}.{NAME}").items()}
    where = walk(daemon.snmp_port, f"{VIRTUAL}.28")
    assert {name: where[row] for name, row in names.items()} == {"group": "blue", "one": "main"}
    assert list(walk(daemon.snmp_port, f"{VIRTUAL}.7")) == [names["one"]], "a group has no port"


def test_the_system_group_is_there(daemon):
    system = walk(daemon.snmp_port, ".1.3.6.1.2.1.1")
    assert system["1.0"].startswith(run("uname", "-snrvm").stdout.strip() + " Noria 0.")
    assert system["2.0"].startswith(".1.3.6.1.4.1.32473")
    assert (system["4.0"], system["6.0"]) == ("", "")
    mibs = [name for index, name in system.items() if index.startswith("9.1.2.")]
    assert set(mibs) >= {".1.3.6.1.4.1.32473.1", ".1.3.6.1.4.1.9586.100.5", ".1.3.6.1.2.1.68",
                         ".1.3.6.1.2.1.207", ".1.3.6.1.2.1.92", ".1.3.6.1.6.3.1"}
    assert len(mibs) == len(set(mibs))
    with daemon.session() as session:
        session.set(f'<snmp-agent xmlns="{AGENT}"><contact>noc@example.org</contact>'
                    "<location>Room 7</location></snmp-agent>")
    system = walk(daemon.snmp_port, ".1.3.6.1.2.1.1")
    assert (system["4.0"], system["6.0"]) == ("noc@example.org", "Room 7")


def test_rows_have_readable_indexes_and_names(daemon):
    names = walk(daemon.snmp_port, f"{VIRTUAL}.{NAME}")
    assert sorted(names.values()) == ["six", "web"]
    assert walk(daemon.snmp_port, f"{VIRTUAL}.1") == {index: index for index in names}
    web = next(index for index, name in names.items() if name == "web")
    weights = walk(daemon.snmp_port, f"{REAL}.8")
    assert sorted(value for row, value in weights.items() if row.startswith(web + ".")) == [
        "1", "3"]


def test_addresses_and_ports_are_text_for_discovery(daemon):
    assert set(walk(daemon.snmp_port, f"{VIRTUAL}.37").values()) == {
        "192.0.2.1:80", "[2001:db8::1]:53"}
    names = walk(daemon.snmp_port, f"{REAL}.30")
    assert set(names.values()) == {"10.0.0.1:80", "10.0.0.2:80", "[2001:db8::2]:53"}
    described = walk(daemon.snmp_port, f"{REAL}.31")
    assert {names[row]: text for row, text in described.items()} == {"10.0.0.2:80": "right"}


def test_a_whole_walk_is_in_order_and_the_same_by_single_steps(daemon):
    bulk = snmp("snmpbulkwalk", daemon.snmp_port, NORIA).stdout.splitlines()
    single = snmp("snmpwalk", daemon.snmp_port, NORIA).stdout.splitlines()
    oids = [tuple(map(int, line.split()[0].strip(".").split("."))) for line in bulk
            if line.startswith(".1")]
    assert oids == sorted(set(oids)) and len(oids) > 50
    # What changes between the two walks is the up time, and what is measured of the node.
    changing = (".1.3.0 ", ".1.13.2.1.")
    assert [line for line in bulk if not any(part in line for part in changing)] == [
        line for line in single if not any(part in line for part in changing)]


def test_numbers_stay_when_others_come_and_go(daemon):
    before = walk(daemon.snmp_port, f"{VIRTUAL}.{NAME}")
    daemon.stop()
    daemon.start()
    wait_for_snmp(daemon)
    assert walk(daemon.snmp_port, f"{VIRTUAL}.{NAME}") == before


def test_version_1_skips_64_bit_counters_and_goes_on(daemon):
    done = snmp("snmpwalk", daemon.snmp_port, NORIA, version="1")
    assert "Counter64" not in done.stdout and "web" in done.stdout
    assert f"{REAL}.8." in done.stdout, "the walk reaches the second table"


def test_nothing_can_be_set(daemon):
    row = next(iter(walk(daemon.snmp_port, f"{REAL}.8")))
    done = snmp("snmpset", daemon.snmp_port, f"{REAL}.8.{row}", "u", "9")
    assert done.returncode != 0
    assert walk(daemon.snmp_port, f"{REAL}.8")[row] != "9"


def community(name, source="", operation=""):
    source = f"<source>{source}</source>" if source else ""
    return (f'<snmp-agent xmlns="{AGENT}"><community{operation}><name>{name}</name>{source}'
            "</community></snmp-agent>")


def test_a_new_community_is_valid_at_once_and_a_deleted_one_no_more(daemon):
    with daemon.session() as session:
        session.set(community("late"))
        assert snmp("snmpget", daemon.snmp_port, AGENT_VERSION, community="late").returncode == 0
        session.set(community("late", operation=' nc:operation="delete"'))
        assert is_silent(daemon.snmp_port, community="late")
        session.set(community("far", "192.0.2.0/24"))
        assert is_silent(daemon.snmp_port, community="far")
        session.set(community("near", "127.0.0.0/8"))
        assert snmp("snmpget", daemon.snmp_port, AGENT_VERSION, community="near").returncode == 0


def test_a_new_address_is_served_at_once(daemon):
    port = free_port(socket.SOCK_DGRAM)
    with daemon.session() as session:
        session.set(f'<snmp-agent xmlns="{AGENT}"><listen><name>more</name><address>127.0.0.1'
                    f"</address><port>{port}</port></listen></snmp-agent>")
        assert walk(port, f"{VIRTUAL}.{NAME}")
        session.set(f'<snmp-agent xmlns="{AGENT}"><listen nc:operation="delete"><name>more</name>'
                    "</listen></snmp-agent>")
        assert is_silent(port)
    assert walk(daemon.snmp_port, f"{VIRTUAL}.{NAME}")


def tables(port, tool, *options):
    """What tables say that do not change with time, and what is said of what is not there."""
    text = ""
    for table in (VIRTUAL, REAL, ".1.3.6.1.4.1.9586.100.5.3"):
        done = snmp(tool, port, *options, table)
        assert done.returncode == 0, done.stderr
        text += done.stdout
    for missing in (f"{VIRTUAL}.2.99", f"{VIRTUAL}.99.1", f"{VIRTUAL}.2", REAL, f"{REAL}.3.1.99"):
        text += snmp("snmpget", port, missing).stdout
    return [line for line in text.splitlines() if "No more variables" not in line]


def test_tables_are_the_same_whoever_asks(daemon, tmp_path):
    """Many at once or one by one, by Net-SNMP's agent or, for a master agent, without it."""
    port, agentx = free_port(socket.SOCK_DGRAM), tmp_path / "agentx"
    one_by_one = tables(daemon.snmp_port, "snmpwalk")
    assert len(one_by_one) > 300
    assert sum("No Such" in line for line in one_by_one) == 5
    for repetitions in (1, 7, 90):
        assert tables(daemon.snmp_port, "snmpbulkwalk", f"-Cr{repetitions}") == one_by_one
    done = snmp("snmpbulkget", daemon.snmp_port, "-Cn1", "-Cr4", f"{VIRTUAL}.2", f"{VIRTUAL}.4",
                f"{REAL}.31")
    expected = snmp("snmpgetnext", daemon.snmp_port, f"{VIRTUAL}.2").stdout
    behind = [f"{VIRTUAL}.4", f"{REAL}.31"]  # the last of their tables, which it goes on behind
    for _ in range(4):
        answers = snmp("snmpgetnext", daemon.snmp_port, *behind).stdout
        behind = [line.split()[0] for line in answers.splitlines()]
        expected += answers
    assert done.stdout == expected and not behind[1].startswith(REAL)
    configuration = tmp_path / "snmpd.conf"
    configuration.write_text(f"master agentx\nagentXSocket {agentx}\nrocommunity public\n"
                             f"agentAddress udp:127.0.0.1:{port}\n")
    snmpd = subprocess.Popen(["snmpd", "-f", "-Lf", tmp_path / "snmpd.log", "-C", "-c",
                              configuration, "-p", tmp_path / "pid"],
                             env={"SNMP_PERSISTENT_DIR": str(tmp_path / "persistent"),
                                  "PATH": "/usr/sbin:/usr/bin"})
    try:
        with daemon.session() as session:
            session.set(f'<snmp-agent xmlns="{AGENT}"><mode>agentx</mode><agentx-socket>{agentx}'
                        "</agentx-socket></snmp-agent>")
        wait_for(lambda: "web" in snmp("snmpwalk", port, f"{VIRTUAL}.{NAME}").stdout, "snmpd")
        for tool in ("snmpwalk", "snmpbulkwalk"):
            assert tables(port, tool) == one_by_one
        # Several variables in one request, a table's and a scalar's.
        together = snmp("snmpgetnext", port, f"{VIRTUAL}.2", f"{NORIA}.1.1", f"{REAL}.29").stdout
        assert len(together.splitlines()) == 3 and f"{AGENT_VERSION} " in together
    finally:
        snmpd.terminate()
        snmpd.wait(10)


@pytest.fixture(name="snmpd")
def fixture_snmpd(tmp_path):
    with Snmpd(tmp_path) as snmpd:
        yield snmpd


def test_a_subagent_does_not_become_master_while_snmpd_has_the_port(daemon, snmpd):
    listen = f"<listen><name>test</name><port>{snmpd.port}</port></listen>"
    with daemon.session() as session:
        session.set(subagent_of(snmpd.agentx).replace("<mode>", listen + "<mode>"))
        wait_for(snmpd.sees, "the subagent's tables in snmpd")
        with pytest.raises(RpcError, match="another program listens"):
            session.set(f'<snmp-agent xmlns="{AGENT}"><mode>master</mode></snmp-agent>')
    wait_for(snmpd.sees, "the subagent again")


def test_as_a_subagent_of_snmpd_that_comes_and_goes(daemon, snmpd):
    with daemon.session() as session:
        session.set(subagent_of(snmpd.agentx))
        wait_for(snmpd.sees, "the subagent's tables in snmpd")
        wait_for(lambda: ".1.3.6.1.4.1.32473.1" in
                 walk(snmpd.port, ".1.3.6.1.2.1.1.9.1.2").values(), "snmpd to list its MIB")
        assert is_silent(daemon.snmp_port)
        snmpd.stop()
        assert session.data("running"), "NETCONF goes on without the master"
        snmpd.start()
        wait_for(snmpd.sees, "the tables in the new snmpd", 60)


def test_a_subagent_outlives_a_master_that_hangs(daemon, snmpd):
    def connections():
        return daemon.log().count("AgentX subagent connected")

    with daemon.session() as session:
        session.set(subagent_of(snmpd.agentx))
        wait_for(snmpd.sees, "the subagent's tables in snmpd")
        snmpd.process.send_signal(signal.SIGSTOP)
        try:
            wait_for(lambda: "failed to respond to ping" in daemon.log(), "the missed answer")
            assert session.data("running"), "NETCONF goes on"
        finally:
            snmpd.process.send_signal(signal.SIGCONT)
        wait_for(lambda: connections() > 1, "a new connection")
        wait_for(snmpd.sees, "the tables once more")


def test_a_subagent_with_a_wrong_socket_finds_the_right_one_later(daemon, snmpd):
    with daemon.session() as session:
        session.set(subagent_of("/nonexistent"))
        session.set(subagent_of(snmpd.agentx))
        wait_for(snmpd.sees, "the subagent's tables in snmpd")
        session.set(f'<snmp-agent xmlns="{AGENT}"><mode>master</mode>'
                    "<agentx-write-as>admin</agentx-write-as></snmp-agent>")
        wait_for(lambda: not snmpd.sees(), "the subagent to go")
        session.set(subagent_of(snmpd.agentx))
        wait_for(snmpd.sees, "the tables once more")
        row = next(iter(walk(snmpd.port, f"{REAL}.8")))
        done = snmp("snmpset", snmpd.port, f"{REAL}.8.{row}", "u", "9", community="writer")
        assert "noAccess" in done.stderr, "a SET is answered, too; the user admin may not write here"


@pytest.mark.kernel
def test_state_is_the_kernels(ipvs, daemon_factory):
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(SERVERS)
    port = daemon.snmp_port
    wait_for(lambda: len(walk(port, f"{VIRTUAL}.{NAME}")) == 2, "the new rows")
    names = walk(port, f"{VIRTUAL}.{NAME}")
    web = next(index for index, name in names.items() if name == "web")
    assert walk(port, f"{VIRTUAL}.14")[web] == "1"
    assert walk(port, f"{VIRTUAL}.{CONNECTIONS}")[web] == "0"
    ipvs("-e", "-t", "192.0.2.1:80", "-r", "10.0.0.1:80", "-m", "-w", "7")
    wait_for(lambda: "7" in walk(port, f"{REAL}.9").values(), "the kernel's weight")
    assert re.search(r"\b3\b", " ".join(walk(port, f"{REAL}.8").values()))


@contextlib.contextmanager
def mounted(path, text, folder):
    """A file of the host with another content, in a mount namespace of the test run's own."""
    instead = folder / path.rsplit("/", 1)[1]
    instead.write_text(text)
    subprocess.run(["mount", "--bind", instead, path], check=True)
    try:
        yield
    finally:
        subprocess.run(["umount", path], check=True)


def test_tcp_wrappers_keep_managers_out(daemon, tmp_path):
    """What was found for a host holds for a second."""
    port = free_port()
    with daemon.session() as session:
        session.set(f'<snmp-agent xmlns="{AGENT}"><listen><name>tcp</name><address>127.0.0.1'
                    f"</address><port>{port}</port><transport>tcp</transport></listen></snmp-agent>")

    def hears(source, kind=socket.SOCK_DGRAM):
        """Whether the agent answers a host of the loopback."""
        with socket.socket(socket.AF_INET, kind) as manager:
            manager.settimeout(1)
            manager.bind((source, 0))
            manager.connect(("127.0.0.1", daemon.snmp_port if kind == socket.SOCK_DGRAM else port))
            manager.sendall(message(GET, [(AGENT_VERSION, NOTHING)]))
            try:
                return bool(manager.recv(1 << 16))
            except TimeoutError:
                return False

    with mounted("/etc/hosts.deny", "noriad: ALL\n", tmp_path), \
            mounted("/etc/hosts.allow", "noriad: 127.0.0.2\n", tmp_path):
        wait_for(lambda: not hears("127.0.0.1"), "silence")
        assert [hears(f"127.0.0.{i}") for i in (2, 1, 2, 1)] == [True, False, True, False]
        assert [hears(f"127.0.0.{i}", socket.SOCK_STREAM) for i in (2, 1)] == [True, False]
    wait_for(lambda: hears("127.0.0.1"), "an answer again")


def test_snmp_shows_a_commit_and_an_order_as_soon_as_they_are_acknowledged(daemon_factory):
    daemon = daemon_factory(null="all")
    wait_for_snmp(daemon)
    with daemon.session() as session:
        session.set(vrrp(instance("east", more="<enabled>false</enabled>")))
        for number in range(1, 4):
            assert len(walk(daemon.snmp_port, f"{VIRTUAL}.{NAME}")) == number - 1
            session.set(servers(server(f"web{number}", mark=number)))
        for reason in ("first", "second", "third"):
            session.rpc(action("<override-priority><priority>90</priority>"
                               f"<reason>{reason}</reason></override-priority>", "east"))
            assert list(walk(daemon.snmp_port, ORDER_REASON).values()) == [reason]
