"""The agent's listeners are well only while clients can be served there."""

import os
import signal
import socket
import subprocess

import pytest

from daemon import AGENT, free_port
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.metrics import settings
from netconf import wait_for
from processes import children
from status_page import fetch
from verdict import Verdict, wait_until_well

LISTENERS = {"noria-ssh": "/noria-agent:netconf-server/listen[name='test']",
             "noria-snmp": "/noria-agent:snmp-agent/listen[name='test']",
             "noria-http": "/noria-metrics:metrics/openmetrics"}


def resources(session, kind):
    return {each.resource for each in Verdict(session).conditions if each.kind == kind}


def test_verdict_names_listeners_whose_programs_hang_until_they_are_replaced(daemon, session):
    port = free_port()
    session.set(settings(port))
    wait_until_well(session)
    assert fetch(port, "/metrics")[0] == 200
    for name in LISTENERS:
        [process] = children(daemon.process.pid, name)
        os.kill(process, signal.SIGSTOP)
    wait_for(lambda: resources(session, "unknown") == set(LISTENERS.values()), "unknown listeners")
    assert len(resources(session, "backend-down")) == len(LISTENERS)
    wait_until_well(session)
    assert fetch(port, "/metrics")[0] == 200
    with socket.create_connection(("127.0.0.1", daemon.ssh_port), 30) as client:
        assert client.recv(4) == b"SSH-"


@pytest.mark.parametrize("part", ["netconf-server", "snmp-agent"])
@pytest.mark.parametrize("address", ["192.0.2.7", "2001:db8::7"])
def test_verdict_names_a_listener_whose_address_is_gone(daemon_factory, part, address):
    daemon = daemon_factory(null="all", prefix=[
        "unshare", "-n", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"])

    def ip(verb):
        subprocess.run(["nsenter", "-n", "-t", str(daemon.process.pid), "ip", "address", verb,
                        address, "dev", "lo", *(["nodad"] if ":" in address else [])], check=True)

    ip("add")
    with daemon.session() as session:
        session.set(f'<{part} xmlns="{AGENT}"><listen><name>lan</name>'
                    f"<address>{address}</address></listen></{part}>")
        wait_until_well(session)
        ip("del")
        assert resources(session, "not-listening") == {f"/noria-agent:{part}/listen[name='lan']"}
        assert Verdict(session).status == "warning"
        ip("add")
        wait_until_well(session)
