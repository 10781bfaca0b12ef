"""Checks of the services on a volume. The peer is away."""

import pytest

from cli import noria
from group_engines import listening
from health import Listener
from volume import run
from volume_host import fixture_host, fixture_router  # noqa: F401 (fixtures)
from volume_host import BASE, eventually, remains, service
from write_back import holds_with_defaults

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

FAILED = "service-check-failed"
CHECK = "volume r0 service db check"


def ask_for_password(connection):
    """Answer as a PostgreSQL that accepts connections."""
    connection.recv(1000)
    connection.sendall(b"R\0\0\0\x08\0\0\0\x03")


def reject(connection):
    """Answer as a PostgreSQL whose pg_hba.conf has no line for the client."""
    fields = b"SFATAL\0C28000\0Mno pg_hba.conf entry\0\0"
    connection.recv(1000)
    connection.sendall(b"E" + (4 + len(fields)).to_bytes(4, "big") + fields)


def hang(connection):
    while connection.recv(1000):
        pass


def commit(host, line):
    """Commit one line. Return the error, or nothing."""
    done = noria(host.daemon, *line.split())
    if not done.status:
        done = noria(host.daemon, "commit")
    if not done.status:
        return ""
    noria(host.daemon, "discard")
    return " ".join(done.err.split())


def test_a_service_is_checked_only_while_it_is_started(host):
    host.serve_ready(service("db", "<check><start-period>600</start-period><off/></check>"))
    eventually(lambda: host.condition(FAILED), "the wait for the first pass")
    assert FAILED not in host.active()
    assert host.call("<secondary/>") == "" and not host.condition(FAILED)
    assert "check port" in commit(host, f"set {CHECK} tcp")
    assert "does not exist" in commit(host, f"set {CHECK} command path /no/such")
    assert "cluster-manager" in commit(host, "set volume r0 service db cluster-resource db")
    database = Listener(reject)
    assert commit(host, f"set {CHECK} port {database.port} postgresql") == ""
    assert host.call("<primary/>") == ""
    eventually(lambda: not host.condition(FAILED), "the first pass")


def test_a_tls_setting_without_effect_in_the_check_of_a_service_is_a_hint(host):
    host.serve_ready(service("db"))
    assert commit(host, f"set {CHECK} port 143 imap verify true") == ""
    assert "'verify' has no effect without 'tls'" in noria(host.daemon, COLUMNS="400").out


def test_write_back_of_defaults_changes_nothing_in_drbd(host):
    host.serve_ready(service("db"))
    with host.daemon.session() as session:
        holds_with_defaults(session, lambda: run("drbdsetup", "show", "r0"))


def test_a_service_that_hangs_is_critical_and_is_left_alone(router, host):
    database = Listener(ask_for_password)
    host.serve_ready(service("db", f"<check><port>{database.port}</port><postgresql/></check>"))
    assert host.set(listening()) == ""
    assert not (done := noria(host.daemon, "group", "invite", "--address", "10.9.0.7")).status, done
    eventually(lambda: not host.condition(FAILED), "the first pass")
    assert FAILED not in "".join(host.alarm_history())
    host.calls()
    database.answer = hang
    assert host.alarm(FAILED, 15).startswith("critical") and host.status() == 2
    eventually(lambda: "failing" in noria(host.daemon, "group").out, "the report to the group")
    assert not host.get("outage"), "a cluster manager's monitor passes"
    raised = [line for line in host.alarm_history() if FAILED in line]
    assert commit(host, "set volume r0 service db stop-timeout 20") == ""
    host.restart()
    remains(lambda: host.status() == 2, "the status is critical", 2)
    assert set(raised) <= set(host.alarm_history()), "the alarm was not cleared in between"
    database.answer = ask_for_password
    host.no_alarm(FAILED)
    assert commit(host, f"set {CHECK} start-period 1 command path /bin/false") == ""
    assert "exit status 1" in host.alarm(FAILED)
    assert commit(host, f"delete {CHECK}") == "" and FAILED not in host.active()
    assert host.calls() == []


def test_a_service_that_restarts_quickly_raises_no_alarm(host):
    database, answers = Listener(reject), [lambda connection: connection.recv(1000)] * 2
    host.serve_ready(service("db", f"<check><port>{database.port}</port><postgresql/></check>"))
    eventually(lambda: not host.condition(FAILED), "the first pass")
    database.answer = lambda connection: (answers.pop() if answers else reject)(connection)
    eventually(lambda: not answers, "two failed runs")
    remains(lambda: FAILED not in "".join(host.alarm_history()), "no alarm is raised", 4)


def test_a_check_that_never_passes_slows_down_and_is_not_critical_if_it_cannot_run(host):
    runs = []
    database = Listener(lambda connection: runs.append(connection.recv(1000)))
    password = host.daemon.folder / "password"
    password.touch(0o600)
    password.write_text("secret")
    host.serve_ready(service("db"))
    assert commit(host, f"set {CHECK} port {database.port} start-period 1 delay-loop 60 "
                        f"postgresql username olga password-file {password}") == ""
    host.alarm(FAILED)
    remains(lambda: len(runs) <= 2, "no retry follows the start period", 2)
    password.unlink()
    host.restart()
    assert str(password) in host.alarm("check-degraded")
    host.no_alarm(FAILED)
    remains(lambda: host.status() != 2, "the status is not critical", 2)


def test_under_pacemaker_a_service_that_is_started_by_hand_runs_again(host):
    host.serve_ready(service("db") + service("web"))
    assert commit(host, "set volume r0 cluster-manager pacemaker") == ""
    run(f"{BASE}/service", "db", "stop")
    host.alarm("volume-service-down")
    assert host.get("outage") and host.get("service/state") == ["failed", "running"]
    run(f"{BASE}/service", "db", "start")
    host.calls()
    host.no_alarm("volume-service-down")
    assert not host.get("outage") and host.get("service/state") == ["running"] * 2
    assert host.calls() == []
