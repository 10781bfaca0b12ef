"""Read and write the agent's MIB with the programs of Net-SNMP."""

import socket
import subprocess

import pytest

import agentx_master as agentx
from daemon import AGENT, free_port
from netconf import real, server, servers, wait_for
from snmp_packet import SET, exchange, message

NORIA = ".1.3.6.1.4.1.32473.1.1"
AGENT_VERSION = f"{NORIA}.1.1.0"
VIRTUAL = f"{NORIA}.2.1.1"
REAL = f"{NORIA}.2.2.1"
NAME, CONNECTIONS = 2, 17

SERVERS = servers(
    server("web", "<scheduler>rr</scheduler>" + real("10.0.0.1", 80, "<weight>3</weight>")
           + real("10.0.0.2", 80, "<description>right</description>"), "192.0.2.1", 80)
    + server("six", real("2001:db8::2", 53), "2001:db8::1", 53))

DIRECTOR = f"{NORIA}.9.1.1"

NO_ACCESS, WRONG_TYPE, WRONG_VALUE, NO_CREATION, COMMIT_FAILED, UNDO_FAILED = 6, 7, 10, 11, 14, 15
ENABLED, WEIGHT = 7, 8


def run(*command, timeout=120):
    return subprocess.run(command, capture_output=True, text=True, timeout=timeout, check=False)


def patiently(patience):
    """Options: who counts on an answer asks some times more, who does not asks twice."""
    return "-t", str(patience), "-r", "1" if patience < 1 else "5"


def snmp(tool, port, *arguments, community="public", version="2c", host="127.0.0.1", patience=3):
    return run(tool, "-v", version, "-c", community, *patiently(patience), "-Oqn",
               f"{host}:{port}", *arguments)


def is_silent(port, **options):
    """Whether there is no answer, which is waited for no longer than silence is worth."""
    return snmp("snmpget", port, AGENT_VERSION, patience=0.5, **options).returncode != 0


def wait_for_snmp(daemon):
    wait_for(lambda: not is_silent(daemon.snmp_port), "SNMP")


def walk(port, oid, **options):
    """{the rest of the OID: value}"""
    done = snmp("snmpbulkwalk", port, oid, **options)
    assert done.returncode == 0, done.stderr
    rows = [line.split(" ", 1) for line in done.stdout.splitlines() if line.startswith(".")]
    return {name[len(oid) + 1:]: value.strip().strip('"') for name, value in rows
            if name.startswith(oid + ".")}


class Snmpd:
    """A real snmpd that takes subagents; start() and stop() may be called again and again."""

    def __init__(self, folder, more="", options=()):
        self.folder, self.options, self.process = folder, options, None
        self.port, self.agentx = free_port(socket.SOCK_DGRAM), folder / "agentx"
        (folder / "snmpd.conf").write_text(
            f"master agentx\nagentXSocket {self.agentx}\nrocommunity public\nrwcommunity writer\n"
            f"agentAddress udp:127.0.0.1:{self.port}\n{more}")

    def start(self):
        self.process = subprocess.Popen(
            ["snmpd", "-f", "-Lf", self.folder / "snmpd.log", "-C", "-c",
             self.folder / "snmpd.conf", "-p", self.folder / "pid", *self.options],
            env={"SNMP_PERSISTENT_DIR": str(self.folder / "persistent"),
                 "PATH": "/usr/sbin:/usr/bin"})

    def stop(self):
        self.process.terminate()
        self.process.wait(10)

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.stop()

    def sees(self):
        """Whether it has a subagent with our tables."""
        return "web" in snmp("snmpwalk", self.port, f"{VIRTUAL}.{NAME}").stdout


def subagent_of(path):
    """Settings of a subagent of the master at a path."""
    return (f'<snmp-agent xmlns="{AGENT}"><mode>agentx</mode><agentx-socket>{path}</agentx-socket>'
            "</snmp-agent>")


def rows(daemon, table=REAL):
    return list(walk(daemon.snmp_port, f"{table}.{WEIGHT if table == REAL else 4}"))


def put(daemon, *variables, community="writer"):
    return snmp("snmpset", daemon.snmp_port, *variables, community=community)


def send(daemon, *bindings, community="writer"):
    return exchange(daemon.snmp_port, message(SET, bindings, community))


def behind(session, path):
    """A master agent that the daemon has registered all its tables with."""
    master = agentx.Master(path)
    session.set(f'<snmp-agent xmlns="{AGENT}"><mode>agentx</mode><agentx-socket>{path}'
                "</agentx-socket><agentx-write-as>admin</agentx-write-as></snmp-agent>")
    assert master.registered.wait(30)
    return master


@pytest.fixture(name="daemon")
def fixture_snmp_daemon(daemon_factory):
    daemon = daemon_factory(null="all")
    wait_for_snmp(daemon)
    return daemon


def start_with_snmp(daemon_factory, more, null="all"):
    """An agent that answers by SNMP, and has more in its first configuration."""
    daemon = daemon_factory(start=False, null=null)
    daemon.config.write_text(daemon.default_configuration() + more)
    daemon.start()
    wait_for_snmp(daemon)
    return daemon
