"""The recipes of docs/health.md, as the page has them, against real servers."""

import json
import re
import signal
import types

import pytest

import databases
import manual
import real_servers
from cli import follow_advice
from databases import psql, redis_cli
from health import status, wait_state
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from netconf import wait_for
from real_servers import running
from verdict import Verdict

PAGE = "docs/health.md"


def follow(daemon, section, server, number=0, api=0):
    """Run a block with quick timers, and with one server in place of the page's real servers."""
    text = [block.text for block in manual.blocks(PAGE) if block.section == section][number]
    text = re.sub(r"(noria set virtual-server \w+)( address \S+) real-server .*",
                  rf"\1\2 real-server 127.0.0.1:{server.port}\n"
                  r"\1 health delay-loop 0.1s timeout 1s retry 0", text)
    follow_advice(manual.fill_in(text).replace("port 8008", f"port {api}"), daemon)


def wait_down(session, server, name, words):
    wait_for(lambda: any(words in each.get("last-error", "") for each in
                         status(session, name)[f"127.0.0.1:{server.port}"]["checks"].values()),
             words)
    wait_state(session, server, "down", name)


def test_postgresql_follows_a_promotion(daemon, session):
    with databases.running_postgresql() as server:
        assert psql(server, "CREATE USER probe PASSWORD 'secret'")
        server.process.send_signal(signal.SIGINT)
        server.process.wait(60)
        (server.folder / "data" / "standby.signal").touch()
        server.start()
        follow(daemon, "A PostgreSQL primary or replica", server)
        wait_state(session, server, "up", "replica")
        wait_down(session, server, "primary", "no row")
        assert psql(server, "SELECT pg_promote()") == "t"
        wait_state(session, server, "up", "primary")
        wait_down(session, server, "replica", "no row")


@pytest.mark.needs("patroni")
def test_patroni_passes_while_it_leads(daemon, session):
    with running(databases.patroni) as server:
        database = types.SimpleNamespace(address=server.address, port=server.second)
        try:
            follow(daemon, "Patroni", database, api=server.port)
            wait_state(session, database, "up", "leader")
            # The member becomes a replica of a primary that is absent.
            absent = {"host": "127.0.0.1", "port": server.fourth}
            real_servers.run("curl", "-qf", "--noproxy", "*", "-XPATCH", "-d",
                             json.dumps({"standby_cluster": absent}),
                             f"http://127.0.0.1:{server.port}/config")
            wait_down(session, database, "leader", "status 503")
        finally:
            server.process.terminate()  # PostgreSQL is no child of Patroni, which has to stop it.
            server.process.wait(60)


def test_redis_passes_as_master_and_its_refusal_is_quoted(daemon, session):
    with running(databases.redis) as server:
        follow(daemon, "Redis", server)
        wait_state(session, server, "up", "cache")
        user = re.search(r"`user (probe .*?)`", manual.PAGES[PAGE].read_text())[1]
        assert redis_cli(server, "ACL", "SETUSER", *user.split()) == "OK"
        assert redis_cli(server, "CONFIG", "SET", "requirepass", "secret") == "OK"
        wait_down(session, server, "cache", r"received '-NOAUTH Authentication required.\r\n'")
        follow(daemon, "Redis", server, 1)
        wait_state(session, server, "up", "cache")
        redis_cli(server, "-a", "secret", "REPLICAOF", "127.0.0.1", str(server.second))
        wait_down(session, server, "cache", "slave")
        wait_for(lambda: Verdict(session).kinds() == ["quorum-lost"], "no alarm for the replica")


def test_nginx_accepts_the_proxy_header(daemon, session):
    def nginx(folder, tls):
        server = real_servers.nginx(folder, tls)
        config = real_servers.NGINX.replace("{port};", "{port} proxy_protocol;")
        (folder / "config").write_text(server.fill(config.replace("/slow", "/health")))
        return server
    with running(nginx) as server:
        follow(daemon, "The PROXY protocol", server)
        wait_down(session, server, "inner", "received 'HTTP/1.1 404")
        (server.folder / "health").touch()
        wait_state(session, server, "up", "inner")
