"""A check leaves nothing behind on its server: no session, no setting and no ban."""

import contextlib
import shlex
import signal
from xml.sax.saxutils import escape

import pytest

import databases
import real_servers
from databases import DIRECTOR, mariadb, output, psql, redis_cli, running_pgbouncer
from health import QUICK, check, checked, status
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.health_clients import ROWS as CLIENTS
from netconf import real, wait_for
from real_servers import PASSWORD, running

RUNS = 200
POOL_MODES = ["session", "transaction", "statement"]
FROM_DIRECTOR = f"<bind-address>{DIRECTOR}</bind-address>"
IN_QUERY = "waiting for the query's answer"


def sql(kind, database, query, more=""):
    return (f"<{kind}><username>olga</username><password>{PASSWORD}</password>{more}"
            f"<database>{database}</database><query>{escape(query)}</query></{kind}>")


class Director:
    def __init__(self, session):
        self.session = session

    @contextlib.contextmanager
    def checking(self, port, checks):
        """Give a function that reads the state of the checks."""
        config = checked(QUICK + "".join(checks), real("127.0.0.1", port))
        self.session.set(config)
        yield lambda: list(status(self.session)[f"127.0.0.1:{port}"]["checks"].values())
        self.session.set(
            config.replace("<virtual-server>", '<virtual-server nc:operation="delete">'))

    def fail_often(self, port, kind, words):
        """Ten checks share the runs. Their time-outs differ, or the agent would merge them."""
        checks = [check(f"c{i}", kind, f"<timeout>0.20{i}</timeout>") for i in range(10)]
        with self.checking(port, checks) as read:
            wait_for(lambda: any(words in each.get("last-error", "") for each in read()), words)
            wait_for(lambda: sum(int(each["failures"]) for each in read()) >= RUNS, "failures")

    def error_of(self, port, kind):
        """The error of a check that has time enough, or "" if it passes."""
        with self.checking(port, [check("it", kind)]) as read:
            [result] = wait_for(lambda: [each for each in read() if int(each["runs"])], "a run")
        return result.get("last-error", "")


@pytest.fixture(name="director")
def fixture_director(session):
    return Director(session)


@pytest.fixture(name="postgres", scope="module")
def fixture_postgres():
    """Its table orders is locked."""
    with databases.running_postgresql() as server:
        assert psql(server, "CREATE TABLE orders (); CREATE PROCEDURE beat(INOUT n int) "
                            "LANGUAGE plpgsql AS 'BEGIN COMMIT; END'")
        assert psql(server, "BEGIN; LOCK orders; PREPARE TRANSACTION 'long'")
        yield server


@pytest.fixture(name="maria", scope="module")
def fixture_maria():
    with running(databases.mariadbd_with_names) as server:
        assert mariadb(server, "INSERT INTO stock.parts VALUES ('bolt')") is not None
        yield server


def wait_for_no_connection(port):
    wait_for(lambda: output("ss", "-Htn", "state", "established", "state", "close-wait",
                            f"sport = :{port}") == "", "the end of all sessions", 30)


def locked_table(director, fixture, database):
    server = fixture("postgres")
    pooled = database in POOL_MODES
    with running_pgbouncer(server) if pooled else contextlib.nullcontext(server) as front:
        director.fail_often(front.port, sql("postgresql", database, "SELECT 1 FROM orders"),
                            IN_QUERY)
        wait_for_no_connection(front.port)
        wait_for(lambda: psql(server, "SELECT count(*) FROM pg_locks WHERE NOT granted") == "0",
                 "no waiting session")
        assert psql(front, "SHOW statement_timeout", database) == "0"


def failing_mariadb(director, fixture, kind, words):
    server = fixture("maria")
    assert mariadb(server, "XA START 'long'; DELETE FROM stock.parts; XA END 'long'; "
                           "XA PREPARE 'long'") is not None
    director.fail_often(server.port, FROM_DIRECTOR + kind, words)
    wait_for_no_connection(server.port)
    sessions = "SELECT count(*) FROM information_schema.processlist WHERE user = 'olga'"
    wait_for(lambda: mariadb(server, sessions) == "0", "no waiting session", 20)
    assert not director.error_of(server.port, FROM_DIRECTOR + sql("mysql", "stock", "SELECT 1"))
    assert mariadb(server, "XA ROLLBACK 'long'") is not None


def rejected_certificate(director, _):
    """The ban that docs/health.md describes, and both of its remedies."""
    plain = FROM_DIRECTOR + sql("mysql", "stock", "SELECT 1")
    strict = FROM_DIRECTOR + sql("mysql", "stock", "SELECT 1",
                                 "<tls>true</tls><verify>true</verify>")
    with running(databases.mariadbd_with_names) as server:
        director.fail_often(server.port, strict, "")
        assert "is blocked" in director.error_of(server.port, plain)
        mariadb(server, "FLUSH HOSTS")
        assert not director.error_of(server.port, plain)
        server.end()
        server.command.append("--skip-name-resolve")
        server.start()
        director.fail_often(server.port, strict, "certificate")
        assert not director.error_of(server.port, plain)


def blocked_redis(director, _, kind):
    with running(databases.redis) as server:
        director.fail_often(server.port, kind, "timed out")
        wait_for_no_connection(server.port)
        assert "blocked_clients:0" in redis_cli(server, "INFO", "clients")


def other_server(director, _, kind, fault):
    name, number, settings, client = CLIENTS[kind]
    with running(getattr(real_servers, name)) as server:
        def is_served():
            return output(*shlex.split(server.fill(client))) is not None
        wait_for(is_served, name)
        if fault == "stopped":
            server.everyone(signal.SIGSTOP)
        else:
            settings = settings.replace("{password}", "wrong")
        director.fail_often(server.ports[number], server.fill(f"<{kind}>{settings}</{kind}>"), "")
        server.everyone(signal.SIGCONT)
        wait_for_no_connection(server.ports[number])
        wait_for(is_served, "an ordinary client")


def command_with_child(director, fixture):
    script = fixture("tmp_path") / "script"
    script.write_text('#!/bin/sh\nredis-cli -p "$NORIA_REAL_PORT" BLPOP jobs 0 | cat\n')
    script.chmod(0o755)
    blocked_redis(director, fixture, f"<command><path>{script}</path></command>")


QUICK_ROWS = {
    "postgresql-lock": (locked_table, "postgres"),
    "mariadb-lock": (
        failing_mariadb, sql("mysql", "stock", "SELECT 1 FROM parts LOCK IN SHARE MODE"),
        IN_QUERY),
}
SLOW_ROWS = {
    **{f"pgbouncer-{mode}": (locked_table, mode) for mode in POOL_MODES},
    "mariadb-busy": (
        failing_mariadb, sql("mysql", "stock", "SELECT BENCHMARK(1e9, MD5(1))"), IN_QUERY),
    "mariadb-password": (
        failing_mariadb, sql("mysql", "stock", "SELECT 1").replace(PASSWORD, "wrong"),
        "Access denied"),
    "mariadb-certificate": (rejected_certificate,),
    "redis": (blocked_redis, r"<tcp><step><number>1</number><send>BLPOP jobs 0\r\n</send>"
                             "<expect>.</expect></step></tcp>"),
    "command": (command_with_child,),
    **{f"{kind}-stopped": (other_server, kind, "stopped")
       for kind in ("https", "ftp", "smtp", "imap", "pop3", "ldap", "postgresql")},
    **{f"{kind}-password": (other_server, kind, "password")
       for kind in ("imap", "ldap", "postgresql")},
}


@pytest.mark.parametrize("row", [*QUICK_ROWS, *SLOW_ROWS])
def test_harmless_checks(director, request, row):
    play, *arguments = (QUICK_ROWS | SLOW_ROWS)[row]
    play(director, request.getfixturevalue, *arguments)


def assert_results(director, port, kind, database, passing, failing):
    for query in passing:
        assert not director.error_of(port, sql(kind, database, query)), query
    for query, words in failing.items():
        assert words in director.error_of(port, sql(kind, database, query)), query


def test_the_time_limit_changes_no_result_of_postgresql(director, postgres):
    assert_results(director, postgres.port, "postgresql", "postgres",
                   ["SELECT false; -- end", "SELECT 1; SELECT 1/0", "CALL beat(1)", "show port",
                    "SELECT 1; VACUUM", "SELECT generate_series(1, 20000)"],
                   {"SELECT 1 WHERE false": "no row", "SELEC": "syntax error", "SELECT 1/0": "zero",
                    "DISCARD ALL": "no row",
                    "SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(9)": "FATAL"})
    assert psql(postgres, "ALTER USER olga IN DATABASE template1 SET statement_timeout = '9s'")
    assert_results(director, postgres.port, "postgresql", "template1",
                   ["SELECT 1 WHERE current_setting('statement_timeout') = '9s'"], {})


def test_the_time_limit_changes_no_session_of_pgbouncer(director, postgres):
    settings = "SELECT name, setting FROM pg_settings WHERE name !~ '^plpgsql'"
    limited = "SELECT 1 WHERE current_setting('statement_timeout') = '20100ms'"
    with running_pgbouncer(postgres, size=1) as pooler:
        for mode in POOL_MODES:
            before = psql(pooler, settings, mode)
            assert_results(director, pooler.port, "postgresql", mode, ["CALL beat(1)", limited], {})
            assert before and psql(pooler, settings, mode) == before
        assert_results(director, pooler.port, "postgresql", "pgbouncer",
                       ["SHOW POOLS", " show\nversion;"], {"SELECT 1": "command 'SELECT 1'"})


def test_the_time_limit_changes_no_result_of_mariadb(director, maria):
    assert mariadb(maria, "CREATE PROCEDURE stock.beat() SELECT 1; "
                          "GRANT EXECUTE ON stock.* TO olga@'127.0.0.1'") is not None
    assert_results(director, maria.port, "mysql", "stock",
                   ["SELECT 0; -- end", "(SELECT 1)", "CALL beat()", "CHECK TABLE parts",
                    "SHOW STATUS WHERE Variable_name = 'Uptime' AND Value <> 'OFF'",
                    "SET STATEMENT max_statement_time=5 FOR SELECT 1", "/*!50000 SELECT 1 */",
                    "BEGIN NOT ATOMIC SELECT 1; END", "EXECUTE IMMEDIATE 'SELECT 1'", "DESC parts",
                    "SELECT 1 FROM dual WHERE @@max_statement_time = 20.1"],
                   {"SELECT 1 LIMIT 0": "no row", "SELEC": "syntax"})
