"""The agent steers on while a mount, its log, the resolver or a child hangs, and says what does."""

import contextlib
import os
import resource
import signal
import socket
import subprocess

import pytest

from cli import noria
from daemon import SANITIZED, free_port, make_certificate
from director import director, directors
from health import QUICK, Listener, check, checked, health, status, wait_state
from kit.metrics import settings
from kit.snmp import wait_for_snmp
from kit.vrrp_nodes import fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import real, server, servers, stays, wait_for
from processes import children, hold, status_of
from status_page import fetch
from verdict import Verdict, wait_until_well
from vrrp import instance, vrrp

AS_ROOT = pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
WITH_FUSE = pytest.mark.skipif(not os.path.exists("/dev/fuse"), reason="needs FUSE")
OWN_MOUNTS = ["unshare", "--mount"]


def attempt(daemon, *lines):
    return noria(daemon, "configure", text="\n".join([*lines, "commit\n"]))


def configure(daemon, *lines):
    result = attempt(daemon, *lines)
    assert result.status == 0, result.err


def stalls(session):
    return " ".join(each.text for each in Verdict(session).conditions
                    if each.kind == "agent-stalled" and each.is_alarm)


def wait_stall(session, words):
    wait_for(lambda: words in stalls(session), f"an alarm with '{words}'", pause=0.5)


def assert_steers(session):
    """A commit is carried out, and a real server that dies is noticed."""
    listener = Listener()
    session.set(checked(QUICK + check("it"), listener.real(), name="other", address="192.0.2.99"))
    wait_state(session, listener, "up", "other")
    listener.close()
    wait_state(session, listener, "down", "other")


def server_with(number, kind):
    """The lines for a virtual server with one check."""
    name = f"set virtual-server s{number}"
    return [f"{name} address 192.0.2.{number + 1} port 80 real-server 127.0.0.1 80",
            f"{name} health delay-loop 0.5 timeout 1 retry 0 check it {kind}"]


def result_of(session, number):
    """The state and the last error of such a server."""
    found = status(session, f"s{number}")["127.0.0.1:80"]
    return found.get("state"), found["checks"]["it"].get("last-error", "")


def in_mounts_of(daemon, *command, **options):
    subprocess.run(["nsenter", "--mount", "--target", str(daemon.process.pid), *command],
                   check=True, timeout=60, **options)


@contextlib.contextmanager
def hanging_mount(daemon, folder):
    """A file system whose server never answers, for a daemon with OWN_MOUNTS."""
    with open("/dev/fuse", "r+b", buffering=0) as device:
        in_mounts_of(daemon, "mount", "-nci", "-t", "fuse", "-o",
                     f"fd={device.fileno()},rootmode=40000,user_id=0,group_id=0,allow_other",
                     "silent", folder, pass_fds=[device.fileno()])
        yield
    if daemon.process:
        in_mounts_of(daemon, "umount", "-ncl", folder)


@contextlib.contextmanager
def stopped(*processes):
    for process in processes:
        os.kill(process, signal.SIGSTOP)
    try:
        yield
    finally:
        for process in processes:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGCONT)


@contextlib.contextmanager
def core_held(daemon):
    """Hold the core thread in its next system call. The other threads go on."""
    with subprocess.Popen(["strace", "-q", "-o", "/dev/null", "-e", "inject=all:delay_enter=600s",
                           "-p", str(daemon.process.pid)]) as tracer:
        try:
            yield
        finally:
            tracer.kill()


@pytest.fixture(name="share")
def fixture_share(tmp_path):
    """A folder with the files that an operator may name."""
    share = tmp_path / "share"
    share.mkdir()
    make_certificate(share)
    (share / "number").write_text("0\n")
    (share / "sh").symlink_to("/bin/sh")
    for script, shell in ((share / "script", "/bin/sh"), (tmp_path / "script", share / "sh")):
        script.write_text(f"#!{shell}\n")
        script.chmod(0o755)
    return share


@AS_ROOT
@WITH_FUSE
def test_resilience_checks_on_a_hanging_mount_time_out_alone(daemon_factory, share):
    daemon = daemon_factory(null="all", prefix=OWN_MOUNTS)
    kinds = [f"file path {share}/number", f"file path {share}/flag absent true",
             f"command path {share}/script", f"command path {share.parent}/script"]
    configure(daemon, *(line for each in enumerate(kinds) for line in server_with(*each)),
              *server_with(8, f"file path {share.parent}/flag absent true"),
              *server_with(9, f"https ca-file {share}/certificate"),
              f"set metrics own-metric load file {share}/number")
    with daemon.session() as session:
        def all_are(wanted, words=""):
            results = (result_of(session, number) for number in range(len(kinds)))
            return all(state == wanted and words in error for state, error in results)

        wait_for(lambda: all_are("up"), "checks that pass")
        with hanging_mount(daemon, share):
            wait_for(lambda: all_are("down", "waiting for the file system"), "time-outs")
            wait_for(lambda: f"timed out while reading {share}"[:100] in result_of(session, 9)[1],
                     "the time-out of the check with a certificate")
            assert_steers(session)
            wait_stall(session, f"helper thread waits for {share.parent}")
            wait_for(lambda: "core" not in stalls(session), "a core thread that moves")
            assert result_of(session, 8)[0] == "up"
        wait_for(lambda: all_are("up") and not stalls(session), "the recovery")


@AS_ROOT
@WITH_FUSE
def test_resilience_commits_and_the_stop_do_not_wait_for_a_mount(daemon_factory, share):
    daemon = daemon_factory(null="all", prefix=OWN_MOUNTS)
    configure(daemon, *server_with(0, f"file path {share}/number"))
    with hanging_mount(daemon, share):
        for lines in (server_with(1, f"command path {share}/script"),
                      server_with(1, f"http username u password-file {share}/number"),
                      [f"set health-engine notify-fifo {share}/fifo"]):
            refused = attempt(daemon, *lines)
            assert refused.status and "does not answer" in refused.err, refused.err
            noria(daemon, "discard")
        daemon.stop()


@AS_ROOT
@WITH_FUSE
def test_resilience_the_agent_starts_beside_a_hanging_mount(daemon_factory, share):
    holder = daemon_factory(null="all", prefix=OWN_MOUNTS)
    daemon = daemon_factory(null="all", prefix=["nsenter", "--mount", f"-t{holder.process.pid}"])
    configure(daemon, *server_with(0, f"http username u password-file {share}/number"),
              f"set health-engine notify-fifo {share}/fifo")
    daemon.stop()
    with hanging_mount(holder, share), daemon.start().session() as session:
        assert_steers(session)
        wait_for(lambda: "No password can be read" in result_of(session, 0)[1], "the cause")
        wait_for(lambda: Verdict(session).find("check-degraded"), "the condition")
    with daemon.session() as session:
        wait_for(lambda: "refused" in result_of(session, 0)[1], "a check that reaches the server")


@AS_ROOT
def test_resilience_a_known_user_outlasts_the_name_service(daemon_factory, tmp_path):
    daemon = daemon_factory(null="all", prefix=OWN_MOUNTS)
    configure(daemon, *server_with(0, "command path /bin/true user nobody"))
    os.mkfifo(tmp_path / "silent")
    in_mounts_of(daemon, "mount", "-n", "--bind", tmp_path / "silent", "/etc/group")
    assert "name service" in attempt(daemon, *server_with(2, "command path /bin/true user bin")).err
    noria(daemon, "discard")
    configure(daemon, *server_with(1, "command path /bin/true user nobody"))
    with daemon.session() as session:
        wait_for(lambda: result_of(session, 1)[0] == "up", "a check that passes")
        wait_stall(session, "the name service")


def test_resilience_a_log_that_nobody_reads_stops_nothing(daemon_factory, tmp_path):
    os.mkfifo(tmp_path / "pipe")
    with open(tmp_path / "pipe", "r+b", buffering=0) as pipe:
        os.set_blocking(pipe.fileno(), False)
        while pipe.write(b"\n" * 4096):
            pass
        daemon = daemon_factory(null="all", prefix=["sh", "-c", 'exec "$@" 2>"$0"', pipe.name])
        with daemon.session() as session:
            assert_steers(session)
            wait_stall(session, "the reader of the log")
            wait_for(lambda: b"real-server-down" in (pipe.read() or b""), "the lines that waited")
            wait_for(lambda: not stalls(session), "the end of the alarm")
        while pipe.write(b"\n"):
            pass
        daemon.stop()


@AS_ROOT
def test_resilience_the_stop_does_not_wait_for_the_resolver(daemon_factory, tmp_path):
    """The resolver hangs in its first step, so no query leaves the daemon's own network."""
    os.mkfifo(tmp_path / "silent")
    daemon = daemon_factory(null="all", prefix=[
        *OWN_MOUNTS, "--net", "--uts", "sh", "-c",
        'hostname node && ip link set lo up && exec "$@"', "sh"])
    in_mounts_of(daemon, "mount", "-n", "--bind", tmp_path / "silent", "/etc/hosts")
    configure(daemon, "set mail smtp server mail.example.org",
              "set mail recipient o address o@example.org")
    configure(daemon, *server_with(0, "tcp"))
    with daemon.session() as session:
        wait_stall(session, "the resolver")
    daemon.stop()


def test_resilience_checks_go_on_while_noria_root_is_stopped(daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(checked(QUICK + check("it", "<command><path>/bin/true</path></command>"),
                            real("127.0.0.1", 80), name="s0"))
        wait_until_well(session)
        with stopped(*children(daemon.process.pid, "noria-root")):
            assert_steers(session)
            wait_stall(session, "noria-root does not answer")
            wait_for(lambda: Verdict(session).find("check-degraded"), "the alarm of the check")
            assert result_of(session, 0)[0] == "up", "the server is not to blame"
        wait_for(lambda: not stalls(session), "the end of the alarm")


@pytest.mark.kernel
def test_resilience_the_kernel_is_steered_while_noria_root_is_stopped(ipvs, netns, daemon_factory):
    daemon, listener, blue = daemon_factory(), Listener(), netns("silent")
    content = health(QUICK + check("it")) + listener.real()
    often = "<reconciliation><interval>1</interval></reconciliation>"

    def in_use():
        tables = ipvs("-Sn") + subprocess.check_output(
            ["ip", "netns", "exec", blue, "ipvsadm", "-Sn"], text=True)
        return tables.count(" -w 1")

    with daemon.session() as session:
        session.set(directors(director("main", content=often) + director("blue", blue, often))
                    + servers(server("one", content, "192.0.2.1", 80) + server(
                        "two", content + "<director>blue</director>", "192.0.2.2", 80)))
        wait_for(lambda: in_use() == 2, "the server in both tables")
        with stopped(*children(daemon.process.pid, "noria-root")):
            wait_stall(session, "noria-root does not answer")
            listener.close()
            wait_for(lambda: not in_use(), "the server out of both tables")


def test_resilience_a_stopped_noria_checks_is_replaced_at_once(daemon_factory):
    daemon = daemon_factory(null="all")
    configure(daemon, *server_with(0, "http"))
    [process] = children(daemon.process.pid, "noria-checks")
    with stopped(process), daemon.session() as session:
        configure(daemon, *server_with(1, "http"))
        wait_for(lambda: not status_of(process), "its end, before the watch would end it", 25)
        wait_for(lambda: result_of(session, 1)[0] == "down", "a result")


@AS_ROOT
def test_resilience_a_hanging_noria_checks_is_replaced_sooner_than_others(daemon_factory):
    daemon = daemon_factory(null="all")
    configure(daemon, *server_with(0, "http"))
    with daemon.session() as session:
        wait_for(lambda: result_of(session, 0)[0] == "down", "a first result")
    [process] = children(daemon.process.pid, "noria-checks")
    hold(process)
    wait_for(lambda: not status_of(process), "its end", 28)


@AS_ROOT
def test_resilience_a_child_without_a_socket_is_silent_when_it_never_wakes_up(daemon_factory):
    daemon = daemon_factory(null="all")
    configure(daemon, "set metrics-history enabled true")
    [process] = wait_for(lambda: children(daemon.process.pid, "noria-history"), "the program")
    with daemon.session() as session:
        hold(process)
        wait_stall(session, "noria-history does not answer")
        wait_for(lambda: not status_of(process) and not stalls(session), "its successor", 120, 1)


def test_resilience_a_kill_that_noria_root_has_missed_is_repeated(daemon_factory):
    daemon = daemon_factory(null="all")
    configure(daemon, *server_with(0, "command path /bin/sleep argument 200"),
              "set virtual-server s0 health delay-loop 100 timeout 100 warmup 0")
    [process] = wait_for(lambda: children(daemon.process.pid, "sleep"), "the check")
    with daemon.session() as session, stopped(*children(daemon.process.pid, "noria-root")):
        configure(daemon, "delete virtual-server s0")
        wait_stall(session, "noria-root does not answer")
        stays(lambda: status_of(process), "the program that nobody can end", 2)
    wait_for(lambda: not status_of(process), "its end")


@AS_ROOT
def test_resilience_noria_log_is_watched_and_replaced_also_by_the_next_agent(nodes):
    def readers():
        return children(node.daemon.process.pid, "noria-log")

    node = nodes(1)
    node.set(instance())
    wait_for(lambda: node.state() == "master", "keepalived")
    [process], keepalived = readers(), node.keepalived()
    node.daemon.stop()
    with node.daemon.start().session() as session:
        hold(process)
        session.set(vrrp(instance(priority=120)))
        wait_stall(session, "noria-log does not answer")
        assert not readers()
        wait_for(lambda: readers() and not stalls(session), "the next process", 120, 1)
    assert node.keepalived() == keepalived


def test_resilience_silent_children_are_named_and_replaced(daemon_factory):
    daemon = daemon_factory(null="all")
    names = [f"noria-{name}" for name in ("history", "http", "snmp", "ssh")]
    configure(daemon, "set metrics-history enabled true")
    with daemon.session() as session:
        session.set(settings(free_port()))
        processes = [children(daemon.process.pid, name)[0] for name in names]
        with stopped(*processes):
            for name in names:
                wait_stall(session, f"{name} does not answer")
            wait_for(lambda: not any(map(status_of, processes)), "their end", 120, 1)
        wait_for(lambda: all(children(daemon.process.pid, name) for name in names)
                 and not stalls(session), "the next processes")
    wait_for_snmp(daemon)


@AS_ROOT
def test_resilience_stopped_children_do_not_outlast_a_restart(daemon_factory):
    daemon = daemon_factory(null="all")
    wait_for_snmp(daemon)
    processes = [children(daemon.process.pid, f"noria-{name}")[0]
                 for name in ("root", "snmp", "ssh")]

    def states():
        return {(status_of(process) or {"State": "Z"})["State"][0] for process in processes}

    with stopped(*processes):
        wait_for(lambda: states() == {"T"}, "stopped children")
        daemon.process.kill()
        daemon.process.wait(60)
        daemon.start()
        wait_for(lambda: states() == {"Z"}, "their end")
        wait_for_snmp(daemon)


@AS_ROOT
def test_resilience_a_core_that_stands_still_is_reported(daemon_factory, tmp_path):
    port, listener = free_port(), Listener()
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) as systemd:
        def is_fed():
            messages = []
            with contextlib.suppress(BlockingIOError):
                while True:
                    messages.append(systemd.recv(4096))
            return b"WATCHDOG=1" in messages

        systemd.bind(str(tmp_path / "notify"))
        daemon = daemon_factory(null="all", prefix=[
            "env", f"NOTIFY_SOCKET={tmp_path}/notify", "WATCHDOG_USEC=8000000"])
        with daemon.session() as session:
            session.set(settings(port) + checked(QUICK + check("it"), listener.real()))
            wait_for(lambda: is_fed() and Verdict(session).is_settled(), "a well agent")
            with core_held(daemon):
                wait_stall(session, "core thread waits in the kernel")
                is_fed()
                shown = noria(daemon)
                assert shown.status == 2 and "core thread" in shown.out, shown
                assert "unknown" in noria(daemon, "servers", "web").out
                wait_for(lambda: "noria_verdict_status 2" in str(fetch(port, "/metrics")),
                         "critical metrics")
                is_fed()
                stays(lambda: not is_fed(), "no food for systemd's watchdog", 4)
            wait_for(lambda: is_fed() and Verdict(session).is_settled(), "the recovery")


@AS_ROOT
def test_resilience_a_stop_ends_though_the_core_stands_still(daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        wait_until_well(session)
        with core_held(daemon):
            wait_stall(session, "core thread")
            daemon.process.terminate()
            wait_for(lambda: "the stop hangs" in daemon.log()
                     and status_of(daemon.process.pid)["Threads"] == "1", "the end")
    assert daemon.process.wait(60) == 1
    daemon.process = None
    with daemon.start().session() as session:
        wait_until_well(session)


@pytest.mark.skipif(SANITIZED, reason="sanitizers need the memory")
def test_resilience_lack_of_memory_is_not_blamed_on_the_client(daemon_factory):
    daemon = daemon_factory(null="all")
    pid = daemon.process.pid
    with daemon.session() as session:
        wait_until_well(session)
        used = int(status_of(pid)["VmData"].split()[0])
        before = resource.prlimit(pid, resource.RLIMIT_DATA)
        resource.prlimit(pid, resource.RLIMIT_DATA, ((used << 10) + (6 << 20), before[1]))
        with contextlib.suppress(OSError):
            session.send(" " * (30 << 20))
        wait_for(lambda: "no memory for its request" in daemon.log(), "the cause in the log")
        resource.prlimit(pid, resource.RLIMIT_DATA, before)
    assert "not framed" not in daemon.log()
