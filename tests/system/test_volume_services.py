"""Services that follow a volume, and other programs that use it. The peer is away."""

import os
import pwd
import re
import signal

import pytest

from cli import Terminal, in_terminal, noria
from group_engines import listening
from netconf import item, items
from volume_host import fixture_host, fixture_router  # noqa: F401 (fixtures)
from volume_host import (BASE, DEVICE, FOLLOWS, OWN, REMOVE, WEB, WWW, change, eventually,
                         file_system, is_alive, remains, service, volume)

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

# The services start in the configured order, which is not alphabetical.
THREE = service("db") + service("app") + service("web")
STARTS = ["db start mounted", "app start mounted", "web start mounted"]
STOPS = ["web stop mounted", "app stop mounted", "db stop mounted"]
END_PROCESSES = "<when-busy>end-processes</when-busy>"


def spoil(name):
    """Have a command of a service fail or hang, as 'db.start.fails' says."""
    (BASE / name).touch()
    return BASE / name


def without(name):
    return f"<service {REMOVE}><name>{name}</name></service>"


def test_services_start_in_order_after_the_mount_and_stop_in_reverse_before_it_goes(host):
    host.serve(THREE)
    assert host.calls() == STARTS
    assert host.get("service/state") == ["running"] * 3
    assert host.call("<primary/>") == "" and host.is_usable()
    assert host.calls() == [], "what runs is left alone"
    assert host.call("<secondary/>") == ""
    assert host.calls() == STOPS
    assert host.get("service/state") == ["stopped"] * 3
    assert host.has({"role": "Secondary"}) and not host.mounts()
    assert host.set(change(service("more"))) == ""
    assert host.calls() == [] and host.active() == {}, "a secondary starts nothing"


def test_a_commit_at_a_terminal_asks_before_it_stops_a_service(host):
    def do(line):
        return noria(host.daemon, *line.split()).out
    host.serve_ready(service("db") + service("app"))
    do("set volume r0 service db stop-timeout 20")
    assert in_terminal(host.daemon, "commit").out == "Committed.\n"
    do("delete volume r0 service app")
    assert "services of the volume r0" in do("call preview-changes")
    do(f"set volume r0 volume 0 file-system mount-point {WWW}")
    terminal = Terminal(host.daemon, "commit")
    terminal.wait_for("[y/N]")
    terminal.type("n\n")
    assert "a file system and the services of the volume r0" in terminal.end().out
    assert host.pid_of("app") and host.call("<secondary/>") == ""
    assert in_terminal(host.daemon, "commit").out == "Committed.\n"


def test_the_preview_counts_the_member_values_of_the_primary(router, host):
    def preview(*lines):
        done = [noria(host.daemon, *line.split()) for line in (*lines, "call preview-changes")]
        assert not any(one.status for one in done[:-1]), done
        noria(host.daemon, "discard")
        return " ".join((done[-1].out + done[-1].err).split())
    host.serve_ready()
    assert "r0 is primary on this node" in preview("delete volume r0")
    assert host.set(listening()) == ""
    assert not (done := noria(host.daemon, "group", "invite", "--address", "10.9.0.7")).status, done
    point = "volume r0 volume 0 file-system mount-point"
    assert "a file system of the volume r0" in preview(f"set --member {OWN} {point} {WWW}")
    assert "no volume" in preview(f"set {point} {WWW}", f"set --member {OWN} {point} {WEB}")


def test_services_follow_an_address(router, host):
    host.serve_ready(THREE)
    assert host.set(router) == ""
    eventually(lambda: host.of_instance("state") == "master", "the address")
    assert host.set(change(FOLLOWS)) == ""
    host.calls()
    assert host.order("<fail-over><confirm>peer-is-behind</confirm><hold-time>600</hold-time>"
                      "</fail-over>") == ""
    host.reaches({"role": "Secondary"})
    assert host.calls() == STOPS
    assert host.order("<resume/>") == ""
    eventually(lambda: host.pid_of("web"), "the services")
    assert host.calls() == STARTS


def test_a_service_is_not_started_without_its_file_system(host):
    host.serve_ready(service("db"))
    assert host.call("<secondary/>") == ""
    host.calls()
    os.rmdir(WEB)
    spoil("web")  # a file in the place of the mount point
    assert WEB in host.call("<primary/>")
    assert host.calls() == []


def test_a_service_runs_as_its_user_and_without_a_shell(host):
    host.serve_ready(service("db", "<user>nobody</user>"))
    assert os.stat(f"/proc/{host.pid_of('db')}").st_uid == pwd.getpwnam("nobody").pw_uid
    assert host.set(change(
        f"<service><name>plain</name><start-command>/usr/bin/touch {WEB}/$HOME;a {WEB}/*"
        "</start-command><stop-command>/bin/true</stop-command></service>")) == ""
    assert {"$HOME;a", "*"} <= set(os.listdir(WEB))
    assert host.call("<secondary/>") == ""


def test_a_start_that_fails_is_told_and_keeps_the_later_services_from_starting(host):
    host.serve_ready(THREE)
    assert host.call("<secondary/>") == ""
    host.calls()
    fault = spoil("app.start.fails")
    message = host.call("<primary/>")
    assert "app" in message and "out of order" in message, message
    assert "web start mounted" not in host.calls()
    assert host.get("service/state")[1:] == ["failed", "stopped"]
    assert "app" in host.alarm("volume-service-down") and host.status() != 0
    fault.unlink()
    assert host.call("<primary/>") == ""
    assert all(host.pid_of(name) for name in ("db", "app", "web"))
    host.no_alarm("volume-service-down")
    assert host.call("<secondary/>") == "", "no service was started twice"


def test_a_start_that_hangs_is_ended_at_its_time_limit(host):
    host.serve_ready()
    spoil("db.start.hangs")
    assert "db" in host.set(change(service("db", "<start-timeout>1</start-timeout>")))
    eventually(lambda: not host.pid_of("hanging"), "the command to be ended", 10)
    assert "<service>" not in host.configuration()
    assert host.call("<secondary/>") == ""


@pytest.mark.parametrize("fault", ["fails", "hangs"])
def test_a_service_that_does_not_stop_keeps_the_volume_primary(host, fault):
    host.serve_ready(service("db", "<stop-timeout>1</stop-timeout>") + service("web"))
    spoiled = spoil(f"db.stop.{fault}")
    assert "db" in host.call("<secondary/>")
    assert host.has({"role": "Primary"}) and host.files() == ["note"] and host.pid_of("db")
    eventually(lambda: not host.pid_of("hanging"), "the command to be ended", 10)
    eventually(lambda: host.pid_of("web") or "volume-service-down" in host.active(),
               "the service that was stopped to run again, or an alarm", 15)
    spoiled.unlink()
    assert host.call("<secondary/>") == ""
    assert not host.pid_of("db") and not host.pid_of("web")


def test_services_run_again_when_the_volume_stays_busy(host):
    host.serve_ready(THREE)
    pid = host.hold()
    assert str(pid) in host.call("<secondary/>")
    assert is_alive(pid) and host.has({"role": "Primary"})
    eventually(lambda: all(host.pid_of(name) for name in ("db", "app", "web")), "the services", 15)


def test_a_service_that_dies_is_an_alarm(host):
    host.serve_ready(service("db"))
    fault = spoil("db.start.fails")
    os.kill(host.pid_of("db"), signal.SIGKILL)
    assert "db" in host.alarm("volume-service-down")
    assert host.get("service/state") != ["running"] and host.status() != 0
    fault.unlink()
    assert host.call("<primary/>") == "" and host.pid_of("db")
    host.no_alarm("volume-service-down")


def test_a_restart_of_the_agent_leaves_services_alone(host):
    """Also one of which it cannot ask whether it runs."""
    blind = re.sub("<status-command>.*</status-command>", "", service("web"))
    host.serve_ready(service("db") + blind)
    pids = host.pid_of("db"), host.pid_of("web")
    host.calls()
    for end in (host.stop, host.kill):
        end()
        host.start()
        eventually(lambda: host.get("service/state") == ["running"] * 2, "the state")
        remains(lambda: (host.pid_of("db"), host.pid_of("web")) == pids, "the services run", 1.5)
    assert host.calls() == [] and host.active() == {}
    assert host.call("<secondary/>") == ""
    assert host.calls() == ["web stop mounted", "db stop mounted"]


def test_services_are_started_again_after_a_boot(host):
    host.serve(THREE)
    host.power_off()
    host.calls()
    host.start()
    host.until("volume/disk-state", "UpToDate")
    assert host.get("service/state") == ["stopped"] * 3
    assert host.call("<primary/>") == ""
    assert host.calls() == STARTS


@pytest.mark.smoke
def test_commits_start_and_stop_the_services_of_a_primary(host):
    host.serve_ready(service("db"))
    host.calls()
    assert host.set(change(service("web"))) == ""
    assert host.calls() == ["web start mounted"]
    assert host.set(change(without("web"))) == ""
    assert host.calls() == ["web stop mounted"]
    spoil("web.start.fails")
    assert "web" in host.set(change(service("app") + service("web")))
    assert host.get("service/name") == ["db"]
    assert host.pid_of("db") and not host.pid_of("app")
    host.no_alarm("volume-service-down")


@pytest.mark.parametrize("restart", [False, True], ids=["same agent", "next agent"])
def test_a_service_is_stopped_as_it_was_started(host, restart):
    """The entry has got the commands of another service meanwhile."""
    host.serve_ready(service("db"))
    assert host.set(change(service("other").replace("<name>other", "<name>db"))) == ""
    if restart:
        host.restart()
        host.until("role", "Primary")
    assert host.call("<secondary/>") == ""
    assert "db stop mounted" in host.calls()
    assert not host.pid_of("db") and not host.pid_of("other")


def test_services_are_stopped_while_their_file_system_moves(host):
    host.serve_ready(THREE)
    host.calls()
    assert host.set(change(volume(0, file_system(WWW)))) == ""
    assert host.calls() == STOPS + STARTS
    assert os.readlink(f"/proc/{host.pid_of('db')}/cwd") == WWW


def test_services_are_as_before_when_the_commit_fails_later(host):
    host.daemon.null = True
    host.restart()
    host.serve_ready(service("db"))
    assert host.set(change(without("db") + service("web"))
                    + items(item("a", "<apply>fail</apply>"))) != ""
    assert host.tag != "rollback-failed"
    assert host.pid_of("db") and not host.pid_of("web")


def test_processes_that_hold_the_volume_are_ended_if_that_is_configured(host):
    """One process ends on SIGTERM, a second ignores it, and a third does not use the volume."""
    host.serve_ready(END_PROCESSES + service("db"))
    host.hold()
    host.hold(prefix=("env", "--ignore-signal=TERM"))
    host.hold(BASE)
    assert host.call("<secondary/>") == ""
    assert host.has({"role": "Secondary"}) and host.calls()[-1] == "db stop mounted"
    assert [holder.poll() for holder in host.holders] == [-signal.SIGTERM, -signal.SIGKILL, None]
    assert host.call("<primary/>") == "" and host.files() == ["note"]


def test_a_process_is_ended_however_it_holds_the_volume(host):
    """By an open file, by its program, and by the device."""
    host.serve_ready(END_PROCESSES)
    host.run("cp", "/bin/sleep", WEB)
    pids = [host.hold("/", ("sh", "-c", script, "sh")) for script in (
        f'exec "$@" <{WEB}/note', f'exec {WEB}/"$@"', f'exec "$@" <{DEVICE}')]
    eventually(lambda: all(host.text(f"/proc/{pid}/comm") == "sleep\n" for pid in pids), "them")
    assert host.call("<secondary/>") == ""
    assert not any(is_alive(pid) for pid in pids)


def test_a_service_that_does_not_stop_is_ended_if_that_is_configured(host):
    host.serve_ready(END_PROCESSES + service("db", "<stop-timeout>1</stop-timeout>"))
    spoil("db.stop.hangs")
    assert host.call("<secondary/>") == ""
    assert host.has({"role": "Secondary"}) and not host.pid_of("db")
