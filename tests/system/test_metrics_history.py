"""The history of metrics: its program alone with times of the test's own, and with the agent."""

import base64
import contextlib
import os
import re
import signal
import socket
import subprocess
import time

import pytest

from cli import noria
from daemon import BUILD, nacm
from faults import fill
from kit.metrics_history import HISTORY, history, known, values
from netconf import RpcError, stays, wait_for

NOW = 1_800_000_000
USUAL = ["10:360", "60:1440"]


class Program:
    """noria-history, fed by the test."""

    def __init__(self, folder, *options, archives=USUAL):
        self.folder, self.path = folder / "files", folder / "socket"
        command = [BUILD / "noria-history", "--socket", self.path, "--folder", self.folder,
                   *[f"--archive={archive}" for archive in archives], *options]
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        self.socket = socket.socket(socket.AF_UNIX)
        wait_for(self.connects, "the program to listen")
        self.stream = self.socket.makefile("rwb")
        self.say("group", 1, "virtual-server", "connections in_bytes")

    def connects(self):
        with contextlib.suppress(OSError):
            self.socket.connect(str(self.path))
            return True
        return False

    def say(self, *words):
        self.stream.write("\t".join(map(str, words)).encode() + b"\n")

    def ask(self, *words):
        self.say(*words)
        self.stream.flush()
        return self.stream.readline().decode().rstrip("\n").split("\t")

    def put(self, when, *values, resource="web"):
        """One sample."""
        self.say("at", when)
        self.say("put", 1, resource, " ".join(map(str, values)))
        self.say("end")

    def read(self, start, end, metric="connections", resource="web"):
        """Known values by the ends of their intervals."""
        answer = self.ask("read", "virtual-server", resource, metric, "AVERAGE", start, end, 10)
        assert answer[0] == "ok", answer
        first, step = int(answer[1]), int(answer[2])
        return {first + (i + 1) * step: float(value)
                for i, value in enumerate(answer[4].split()) if value != "U"}

    def end(self):
        self.stream.close()
        self.socket.close()
        assert self.process.wait(60) == 0

    def told(self):
        """The next word about the files."""
        self.stream.flush()
        return self.process.stdout.readline().rstrip("\n")


@pytest.fixture(name="program")
def fixture_program(tmp_path):
    """Makes programs on one folder; the last one is ended with the test."""
    made = []

    def make(*options, **more):
        made.append(Program(tmp_path, *options, **more))
        return made[-1]
    yield make
    for program in made:
        program.process.kill()
        program.process.wait(30)


def test_metrics_history_keeps_values(program):
    it = program()
    for i in range(60):
        it.put(NOW + i * 10, i, 1000)
    known = it.read(NOW, NOW + 590)
    assert len(known) > 55 and known[NOW + 300] == 30
    assert set(it.read(NOW, NOW + 590, "in_bytes").values()) == {1000}
    it.end()
    it = program()
    assert it.read(NOW, NOW + 590) == known


@pytest.mark.parametrize("gather", [1, 60, 86400])
def test_metrics_history_is_there_after_a_crash(program, gather):
    it = program(f"--gather={gather}")
    for i in range(60):
        it.put(NOW + i * 10, i, 1000)
    known = it.read(NOW, NOW + 590)
    it.process.kill()
    it.process.wait(30)
    it = program()
    assert it.read(NOW, NOW + 590) == known
    it.put(NOW + 600, 60, 1000)
    assert it.read(NOW, NOW + 600)[NOW + 600] == 60


def test_metrics_history_goes_on_beside_a_damaged_file(program):
    it = program("--gather=1")
    it.put(NOW, 1, 1)
    it.read(NOW, NOW)
    it.end()
    file = it.folder / "virtual-server" / "web.rrd"
    file.write_bytes(b"RRD" + os.urandom(5000))
    it = program("--gather=1")
    for i in range(1, 5):
        it.put(NOW + i * 10, 7, 1)
    assert it.read(NOW, NOW + 40)[NOW + 40] == 7
    assert file.with_name("web.rrd.damaged").exists()


def test_metrics_history_names_a_file_with_a_flipped_bit(program):
    it = program()
    it.put(NOW, 1, 1)
    it.put(NOW, 1, 1, resource="sound")
    it.end()
    file = it.folder / "virtual-server" / "web.rrd"
    data = file.read_bytes()
    file.write_bytes(data[:-1] + bytes([data[-1] ^ 1]))
    it = program()
    it.end()
    assert it.process.stdout.read() == f"damaged {file}\n"


@pytest.mark.parametrize("checked", [True, False])
def test_metrics_history_replays_no_sample_with_a_wrong_checksum(program, checked):
    it = program("--gather=86400")
    for i, value in enumerate([1, 1, 1, 555, 2, 2]):
        it.put(NOW + i * 10, value, 1)
        it.ask("read", "virtual-server", "other", "connections", "AVERAGE", NOW, NOW, 10)
    it.process.kill()
    it.process.wait(30)
    file = it.folder / "journal"
    lines = file.read_text().replace("\t555 ", "\t777 ").splitlines(keepends=True)
    file.write_text("".join(line for line in lines if checked or "crc32" not in line))
    it = program()
    assert set(it.read(NOW, NOW + 50).values()) == ({1, 2} if checked else {1, 2, 777})
    it.end()
    assert it.process.stdout.read() == (f"damaged {file}\n" if checked else "")


def test_metrics_history_survives_other_archives_and_metrics(program):
    it = program()
    for i in range(60):
        it.put(NOW + i * 10, 5, 1000)
    it.end()
    it = program(archives=["10:100", "30:100"])
    it.say("group", 2, "virtual-server", "servers_up")
    for i in range(60, 63):
        it.say("at", NOW + i * 10)
        it.say("put", 1, "web", "6 1000")
        it.say("put", 2, "web", "3")
        it.say("end")
    known = it.read(NOW + 100, NOW + 620)
    assert known[NOW + 500] == 5 and known[NOW + 620] == 6
    assert it.read(NOW + 100, NOW + 620, "servers_up")[NOW + 620] == 3


@pytest.mark.parametrize("leap", [-400_000_000, 400_000_000])
def test_metrics_history_does_not_follow_a_clock_that_jumps(program, leap):
    it = program("--gather=1")
    for i in range(60):
        it.put(NOW + i * 10, 5, 1000)
    for i in range(60, 63):
        it.put(NOW + i * 10 + leap, 9, 1000)
    for i in range(63, 66):
        it.put(NOW + i * 10, 6, 1000)
    known = it.read(NOW, NOW + 650)
    assert known[NOW + 500] == 5 and known[NOW + 650] == 6


def test_metrics_history_believes_a_clock_that_stays(program):
    it = program("--gather=1", "--patience=0")
    for i in range(60):
        it.put(NOW + i * 10, 5, 1000)
    past = NOW - 100_000
    for i in range(5):
        it.put(past + i * 10, 6, 1000)
    assert it.read(past, past + 40)[past + 40] == 6
    assert (it.folder / "virtual-server" / "web.rrd.later").exists()


def test_metrics_history_waits_for_a_clock_that_is_wrong_at_the_start(program):
    it = program()
    for i in range(60):
        it.put(NOW + i * 10, 5, 1000)
    it.end()
    it = program("--gather=1")
    it.put(1000, 6, 1000)
    assert it.told() == "trouble The clock is before the last values that have been kept"
    assert it.read(NOW, NOW + 590)[NOW + 500] == 5
    it.end()
    assert not list(it.folder.rglob("*.later"))


def test_metrics_history_goes_on_in_memory_while_the_disk_is_full(program, tmp_path):
    (tmp_path / "files").mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16k", "none", tmp_path / "files"],
                   check=True)
    try:
        it = program("--gather=1")
        for i in range(5):
            it.put(NOW + i * 10, i, 1000 + i)
        assert re.match("trouble .*(space|write|file)", it.told())
        it.say("group", 2, "virtual-server", "servers_up")  # a further metric costs no sample
        it.say("at", NOW + 50)
        it.say("put", 2, "web", "3")
        it.say("end")
        for metric, first in (("connections", 0), ("in_bytes", 1000)):
            known = it.read(NOW, NOW + 50, metric)
            assert known == {NOW + i * 10: first + i for i in range(1, 5)}
        assert it.read(NOW, NOW + 50, "servers_up") == {NOW + 50: 3}
        it.end()
    finally:
        subprocess.run(["umount", "-l", tmp_path / "files"], check=True)


@pytest.mark.parametrize("crash", [True, False])
@pytest.mark.parametrize("runs, samples", [(3, 20), (6, 200)])
def test_metrics_history_keeps_the_journal_of_what_is_not_written(program, tmp_path, crash, runs,
                                                                  samples):
    """The last 360 samples outlive failed flushes and restarts, in a journal of limited size."""
    def journal():
        return sum(file.read_text().count("\nend\n") for file in it.folder.glob("journal*"))

    def put(number):
        it.put(NOW + number * 10, number, 1000)
        it.ask("read", "none", "none", "none", "AVERAGE", 1, 2, 10)  # a flush runs between requests

    obstacle, total = tmp_path / "files" / "virtual-server", runs * samples
    obstacle.parent.mkdir()
    obstacle.write_text("this is no folder")
    for run in range(runs):
        it = program("--gather=60", archives=["10:1500"])
        for i in range(run * samples, (run + 1) * samples):
            put(i)
        assert it.told().startswith("trouble ")
        if crash:
            it.process.kill()
            it.process.wait(30)
        else:
            it.end()
        assert min(i + 1, 360) <= journal() <= 2 * (360 + 6)
    obstacle.unlink()
    it = program("--gather=60", archives=["10:1500"])
    known = it.read(NOW, NOW + total * 10)
    kept = range(max(total - 360, 0) + 1, total)  # the first sample only begins an interval
    assert [known.get(NOW + i * 10) for i in kept] == list(kept)
    for i in range(total, total + 20):
        put(i)
    assert it.told() == "well" and journal() <= 2 * 6


def test_metrics_history_has_a_limit_of_size(program):
    it = program("--gather=1", "--size=100000")
    for i in range(10):
        it.put(NOW, 1, 1, resource=f"web{i}")
    it.stream.flush()
    words = iter(it.told, "")
    assert any("reached their limit" in word for word in words)
    it.end()
    assert sum(file.stat().st_size for file in it.folder.rglob("*.rrd")) <= 100000


def test_metrics_history_names_a_disk_without_room_for_a_folder(program, tmp_path):
    files = tmp_path / "files"
    files.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "nr_inodes=2", "none", files], check=True)
    try:
        it = program("--gather=1")
        it.put(NOW, 0, 1000)
        assert it.told() == "trouble No space left on device"
    finally:
        subprocess.run(["umount", "-l", files], check=True)


def test_metrics_history_outlives_a_crash_on_a_full_disk(program, tmp_path):
    files = tmp_path / "files"
    files.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=256k", "none", files], check=True)
    try:
        it = program("--gather=86400")
        it.put(NOW, 0, 1000)
        assert it.told() == "well"
        for first in (1, 150):
            for i in range(first, first + 149):
                it.put(NOW + i * 10, i, 1000)
            it.ask("read", "none", "none", "none", "AVERAGE", 1, 2, 10)
            if first == 1:
                fill(files)
        it.process.kill()
        it.process.wait(30)
        (files / "filler").unlink()
        assert len(program().read(NOW, NOW + 1490)) > 140
    finally:
        subprocess.run(["umount", "-l", files], check=True)


def test_metrics_history_tells_of_an_rrdcached_that_hangs(program, tmp_path):
    with socket.socket(socket.AF_UNIX) as silent:
        silent.bind(str(tmp_path / "cached"))
        silent.listen()
        it = program(f"--rrdcached=unix:{tmp_path}/cached")
        it.put(NOW, 1, 1)
        assert it.told() == "trouble The disk, or rrdcached, does not answer"


def test_metrics_history_of_what_is_gone_makes_room(program):
    it = program("--gather=1", "--size=80000")
    for name in ("web0", "web1"):
        it.put(NOW, 1, 1, resource=name)
    it.end()
    for days, file in enumerate(sorted(it.folder.rglob("*.rrd")), 2):
        os.utime(file, (time.time() - days * 86400,) * 2)
    it = program("--gather=1", "--size=80000")
    for name in ("web0", "new0"):
        it.put(NOW + 10, 1, 1, resource=name)
    assert it.told() == "well"
    it.end()
    assert {file.stem for file in it.folder.rglob("*.rrd")} == {"web0", "new0"}


@pytest.mark.parametrize("restart", [False, True])
def test_metrics_history_forgets_what_goes_while_it_runs(program, restart):
    """There is room for two files. Only with the restart does a third resource ask for one."""
    it = program("--gather=10", "--size=80000")
    for name in ["web", "gone"] + ["without-file"] * restart:
        it.put(NOW, 1, 1, resource=name)
    it.read(NOW, NOW)
    if restart:
        it.end()
        it = program("--gather=10", "--size=80000")
    for i in range(1, 5):
        it.put(NOW + i * 10, 1, 1)
        it.read(NOW, NOW)  # a flush runs between requests
    if not restart:
        os.utime(next(it.folder.rglob("gone.rrd")), (time.time() - 3 * 86400,) * 2)
        it.put(NOW + 40, 1, 1, resource="new")
    it.end()
    assert it.process.stdout.read().endswith("well\n") and not list(it.folder.glob("journal*"))
    assert {file.stem for file in it.folder.rglob("*.rrd")} == {"web", "gone" if restart else "new"}


@pytest.mark.parametrize("request_", [
    "read\tx", "put\t99\tweb\t1", "what", "\t" * 500, "x" * 100000,
    "read\t..\t..\tx\tAVERAGE\t1\t2\t3"])
def test_metrics_history_refuses_nonsense(program, request_):
    it = program()
    with socket.socket(socket.AF_UNIX) as other:
        other.connect(str(it.path))
        other.sendall(request_.encode() + b"\n")
        other.settimeout(1)
        with contextlib.suppress(OSError):
            assert not other.recv(100).startswith(b"ok")
    it.put(NOW, 1, 1)
    answer = it.ask("read", "virtual-server", "web", "connections", "AVERAGE", NOW, NOW, 10)
    assert answer[0] == "ok"


# With the agent.


def test_metrics_history_is_read_and_drawn(daemon, session, tmp_path):
    with pytest.raises(RpcError, match="No history is kept: use 'noria set metrics-history "):
        values(session)
    session.set(history())
    wait_for(lambda: len(known(session)) > 3, "values in the history")
    assert float(values(session)[-1]) > 1 << 20
    with pytest.raises(RpcError, match="Nothing is kept of this resource"):
        values(session, "node-interface-received-bytes", "<resource>nix0</resource>")
    with pytest.raises(RpcError, match='There is no metric "node-lode1"'):
        values(session, "node-lode1")
    reply = session.rpc(f'<draw-metrics-history xmlns="{HISTORY}"><metric>node-load1</metric>'
                        "</draw-metrics-history>")
    image = base64.b64decode(re.search("<image.*?>(.*?)</image>", reply)[1])
    assert image.startswith(b"\x89PNG") and len(image) > 3000
    shown = noria(daemon, "graph", "--last", "1m")
    assert shown.status == 0 and "\u2588" in shown.out
    assert noria(daemon, "graph", "-o", str(tmp_path / "load.svg")).status == 0
    assert "<svg" in (tmp_path / "load.svg").read_text()
    assert "write 90m" in noria(daemon, "graph", "--last", "soon").err


def processes(daemon):
    found = subprocess.run(["pgrep", "-P", str(daemon.process.pid), "noria-history"],
                           capture_output=True, text=True, check=False).stdout
    return [int(number) for number in found.split()]


def test_metrics_history_program_is_started_again(daemon, session):
    session.set(history())
    wait_for(lambda: known(session), "values in the history")

    first = processes(daemon)
    assert len(first) == 1
    os.kill(first[0], signal.SIGKILL)
    wait_for(lambda: processes(daemon) not in ([], first), "another process")
    before = len(wait_for(lambda: known(session), "the values from before"))
    wait_for(lambda: len(known(session)) > before, "new values")
    session.set(history(enabled="false"))
    wait_for(lambda: not processes(daemon), "the end of the process")


def test_metrics_history_goes_on_with_other_settings(daemon, session, tmp_path):
    """The program before removes its files while the next one begins."""
    session.set(history())
    wait_for(lambda: known(session), "values")
    with open(tmp_path / "strace", "wb") as report, subprocess.Popen(
            ["strace", "-p", str(processes(daemon)[0]), "-e", "trace=unlink,unlinkat",
             "-e", "inject=unlink,unlinkat:delay_enter=500000"], stderr=report):
        wait_for(lambda: b"attached" in (tmp_path / "strace").read_bytes(), "strace")
        session.set(history("<size-limit>500</size-limit>"))
    before = len(wait_for(lambda: known(session), "the values from before"))
    wait_for(lambda: len(known(session)) > before + 3, "new values")


def test_metrics_history_that_cannot_begin_is_told_once(daemon, session):
    (daemon.state / "metrics-history").write_text("this is no folder")
    session.set(history())
    wait_for(lambda: "backend metrics-history is down" in daemon.log(), "the fault")
    ups = daemon.log().count("backend metrics-history is up")
    stays(lambda: daemon.log().count("backend metrics-history is up") == ups, "it is down", 8)


def test_metrics_history_tells_of_trouble_by_an_alarm(session):
    def cleared():
        alarm = "alarms/alarm-list/alarm/"
        return [over for kind, over in zip(session.get(alarm + "alarm-type-id"),
                                           session.get(alarm + "is-cleared"))
                if kind.endswith("history-not-kept")]
    session.set(history("<size-limit>1</size-limit><metric>*</metric>"))
    wait_for(lambda: cleared() == ["false"], "the alarm")
    session.set(history(enabled="false"))
    wait_for(lambda: cleared() == ["true"], "its end with the history")
    session.set(history())
    wait_for(lambda: cleared() == ["false"], "the alarm again")
    session.set(history("<size-limit>1000</size-limit>"))
    wait_for(lambda: cleared() == ["true"], "its end")


def test_metrics_history_is_for_those_who_may_read_metrics(daemon, session):
    group = "<group><name>guests</name><user-name>nobody</user-name></group>"
    rules = ("<rule-list><name>g</name><group>guests</group><rule><name>m</name><module-name>"
             "noria-metrics</module-name><access-operations>read</access-operations><action>deny"
             "</action></rule></rule-list>")
    session.set(history() + nacm(group, rules))
    wait_for(lambda: known(session), "values in the history")
    os.chmod(daemon.socket, 0o666)
    for folder in (daemon.run, daemon.folder, *daemon.folder.parents):
        if str(folder).startswith("/tmp/"):
            os.chmod(folder, 0o755)
    denied = noria(daemon, "graph", prefix=["setpriv", "--reuid=65534", "--clear-groups"])
    assert denied.status and not denied.out


@pytest.mark.parametrize("archives, message", [
    ([(10, 3600), (25, 86400)], "25 seconds are no multiple of 10"),
    ([(10, 5)], "The period has 0 values of 10 seconds")])
def test_metrics_history_archives_that_do_not_fit_are_refused(session, archives, message):
    content = "".join(f"<archive><resolution>{resolution}</resolution><period>{period}</period>"
                      "</archive>" for resolution, period in archives)
    with pytest.raises(RpcError, match=message):
        session.set(f'<metrics-history xmlns="{HISTORY}">{content}</metrics-history>')


def test_metrics_history_by_rrdcached(session, daemon, tmp_path):
    path = tmp_path / "cached"
    with subprocess.Popen(["rrdcached", "-g", "-l", f"unix:{path}", "-p", tmp_path / "pid", "-j",
                           tmp_path], stdout=subprocess.DEVNULL) as cached:
        try:
            wait_for(path.exists, "rrdcached to listen")
            session.set(history(f"<rrdcached>unix:{path}</rrdcached>"))
            wait_for(lambda: len(known(session)) > 3, "values in the history")
            begun = time.monotonic()
            assert values(session) and time.monotonic() - begun < 10
            statistics = socket.socket(socket.AF_UNIX)
            with statistics, statistics.makefile() as lines:
                statistics.connect(str(path))
                statistics.sendall(b"STATS\n")
                count = int(next(lines).split()[0])  # "9 Statistics follow"
                text = "".join(next(lines) for _ in range(count))
            assert int(re.search(r"UpdatesReceived: (\d+)", text)[1]) > 3, daemon.log()
        finally:
            cached.terminate()
