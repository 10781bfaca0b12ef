"""Users of SNMPv3, and their keys."""

import re

import pytest

from daemon import AGENT, nacm
from kit.snmp import AGENT_VERSION, patiently, run, start_with_snmp
from netconf import real, server, servers

WEB = servers(server("web", real("10.0.0.1", 80, "<weight>3</weight>"), "192.0.2.1", 80))
AUTH, PRIVACY = "correct horse", "battery staple"


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    return start_with_snmp(daemon_factory, nacm() + WEB)


def keys(session, password, protocol="sha256", engine=None):
    engine = f"<engine-id>{engine}</engine-id>" if engine else ""
    reply = session.rpc(f'<localize-snmp-password xmlns="{AGENT}"><protocol>{protocol}</protocol>'
                        f"<password>{password}</password>{engine}</localize-snmp-password>")
    return [re.search(rf"<(?:\w+:)?{name}-key[^>]*>([^<]+)<", reply).group(1)
            for name in ("auth", "privacy")]


def agent(content):
    return f'<snmp-agent xmlns="{AGENT}">{content}</snmp-agent>'


def user(session, name="ann", protocol="sha256", more=""):
    auth, privacy = keys(session, AUTH, protocol)[0], keys(session, PRIVACY, protocol)[1]
    session.set(agent(f"<user><name>{name}</name><auth><protocol>{protocol}</protocol>"
                      f"<key>{auth}</key></auth><privacy><key>{privacy}</key></privacy>{more}"
                      "</user>"))


def v3(tool, port, *arguments, name="ann", level="authPriv", protocol="SHA-256", auth=AUTH,
       privacy=PRIVACY, transport="", patience=3, options=()):
    return run(tool, "-v3", *options, "-u", name, "-l", level, "-a", protocol, "-A", auth,
               "-x", "AES", "-X", privacy, *patiently(patience), "-Oqn",
               f"{transport}127.0.0.1:{port}", *arguments)


def reads(daemon, **options):
    return v3("snmpget", daemon.snmp_port, AGENT_VERSION, **options).returncode == 0
