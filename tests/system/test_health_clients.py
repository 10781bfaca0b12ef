"""A check agrees with the protocol's own client after each change of a real server."""

import contextlib
import os
import re
import shutil
import signal
import socket
import time

import pytest

import real_servers
from health import wait_state
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.health_clients import MARIADB, PSQL, ROWS, VERIFY, CheckAndClient
from netconf import wait_for
from real_servers import PASSWORD, renew_certificate
from verdict import Verdict

DAY = 86400


@pytest.fixture(name="pair")
def fixture_pair(session, kind):
    with real_servers.running(getattr(real_servers, ROWS[kind][0])) as server:
        pair = CheckAndClient(session, kind, server)
        pair.set_check(pair.settings)
        pair.agree("up")
        yield pair


def assert_a_quiet_log(pair):
    if pair.kind == "ldap":
        pair.server.command[2] = "stats"
        pair.restart()
        pair.agree("up")
    complaints = re.compile("(?i)aborted conn|connection lost|lost connection|reset by|broken pipe|"
                            "unexpected eof|connection closed|ssl.*(error|failed)")

    def is_quiet():
        """On a busy machine, a server may be too slow for the farewell."""
        before = len(complaints.findall(pair.log()))
        pair.wait_for_runs(4)
        return len(complaints.findall(pair.log())) == before
    wait_for(is_quiet, f"a quiet log: {pair.log()[-1500:]}")


def change_password(pair):
    statements = {"mysql": MARIADB + "\"SET PASSWORD = PASSWORD('other')\"",
                  "postgresql": PSQL + "\"ALTER USER olga PASSWORD 'other'\""}
    if pair.kind in statements:
        assert pair.is_served(statements[pair.kind])
    else:
        config = pair.server.folder / "config"
        config.write_text(config.read_text().replace(PASSWORD, "other"))
        pair.restart()


@pytest.mark.parametrize("kind", [each for each in ROWS if each != "dns"])
def test_certificates_and_passwords(session, pair, kind):
    assert_a_quiet_log(pair)
    assert not Verdict(session).find("server-certificate-expires")

    renew_certificate(pair.server.tls, -90 * DAY, -1)
    pair.restart()
    pair.agree("down", "certificate")

    end = renew_certificate(pair.server.tls, -80 * DAY, 10 * DAY)
    pair.restart()
    pair.agree("up")
    assert time.strftime("%FT%TZ", time.gmtime(end)) in Verdict(session).find(
        "server-certificate-expires").text

    authority = (pair.server.tls / "ca.pem").read_text()
    shutil.copyfile(pair.server.tls / "client.pem", pair.server.tls / "ca.pem")
    pair.agree("down", "certificate")
    (pair.server.tls / "ca.pem").write_text(authority)
    pair.agree("up")

    if "password" in pair.settings:
        change_password(pair)
        pair.agree("down", "denied|password")


@pytest.mark.parametrize("kind", ["https"])
def test_a_certificate_that_ends_while_the_server_runs(pair):
    """nginx gives session tickets, and a resumed handshake would show no certificate."""
    renew_certificate(pair.server.tls, -60, 4)
    pair.restart()
    pair.agree("down", "expired")


@pytest.mark.parametrize("kind", ["mysql"])
def test_a_certificate_for_another_address_and_a_full_table(session, pair):
    """MariaDB's client compares no name on 127.0.0.1."""
    pair.server.command += ["--bind-address=127.0.0.1,127.0.0.2", "--max-connections=10",
                            "--connect-timeout=600"]
    pair.restart()
    pair.agree("up")
    with contextlib.ExitStack() as stack:
        for _ in range(20):
            stack.enter_context(socket.create_connection((pair.address, pair.port)))
        pair.agree("down", "Too many connections|handshake")
    pair.agree("up")
    pair.address, pair.client = "127.0.0.2", pair.client.replace("127.0.0.1", "127.0.0.2")
    pair.set_check(pair.settings)
    pair.agree("down", "certificate|verification")
    pair.set_check(pair.settings.replace(VERIFY, ""))
    wait_state(session, pair, "up")


@pytest.mark.parametrize("kind", ["postgresql"])
def test_a_full_table_and_a_recovery(pair):
    with contextlib.ExitStack() as stack:
        for _ in range(100):
            stack.enter_context(socket.create_connection((pair.address, pair.port)))
        pair.agree("down", "too many clients|error response")
    pair.agree("up")
    (pair.server.folder / "data/standby.signal").touch()
    pair.server.command += ["-c", "hot_standby=off"]
    pair.restart()
    pair.agree("down", "the database system is")
    (pair.server.folder / "data/promote").touch()
    os.kill(pair.server.process.pid, signal.SIGUSR1)
    pair.agree("up")


@pytest.mark.parametrize("kind", ["dns"])
def test_a_name_that_is_gone(pair):
    pair.server.command.remove(f"--address={real_servers.DOMAIN}")
    pair.restart()
    pair.agree("down")
