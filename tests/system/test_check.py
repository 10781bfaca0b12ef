"""The plug-ins of pytest for tools/check: the tiers, the queues, and what is recorded."""

import os
import re
import signal
import subprocess
import sys

import pytest

import crashes
import engine_tests
from daemon import SOURCE
from processes import children

TEST = """
import sanitizer

def test_it(tmp_path):
    log = tmp_path / "log"
    sanitizer.watch(log)
    log.write_text({log!r})
    assert {passes}
"""
SHARING = """
import pytest

@pytest.fixture(scope="module")
def shared():
    return []

@pytest.mark.parametrize("word, left", [("fails", []), ("a", ["a"]), ("b", ["a", "b"])])
def test_it(shared, word, left):
    shared.append(word)
    assert shared == left
"""
TIERS = """
from pytest import mark

def test_new(): pass

@mark.smoke
@mark.loopback
def test_wire(): pass

@mark.smoke
@mark.threads
def test_engine(): pass

@mark.smoke
@mark.kernel
def test_guest(): pass

@mark.sanitized
def test_parser(): pass

@mark.confined
def test_child(): pass

@mark.release
@mark.guests
@mark.solo
def test_twin(): pass

@mark.smoke
@mark.release
@mark.needs("firewalls")
@mark.kernel
@mark.parametrize("step", "ab")
def test_rare(step): pass
"""
RARE = {"release-lab": ["test_rare[a]", "test_rare[b]"]}
# Nobody waits for the program that dies, and the test notices nothing.
CRASHING = """
import pytest, shutil, signal, subprocess

@pytest.mark.crashes("noria-ssh", signal.SIGABRT)
def test_it(tmp_path):
    program = shutil.copy("/bin/sh", tmp_path / {name!r})
    subprocess.call([*{place}, "sh", "-c", "ulimit -c 0; $0 -c 'kill -{cause} $$' | cat", program])
"""
CRASH = {"FAIL", "report"}
KILLED = """
from daemon import Daemon

def test_it(tmp_path):
    daemon = Daemon(tmp_path, null="all").start()
    daemon.{}()
    daemon.stop()
"""
NEIGHBOURS = """
import pytest

@pytest.fixture(scope="module")
def agent(tmp_path_factory): pass

def test_before(agent): pass
def test_apart(tmp_path): pass
def test_failed(agent, tmp_path): pass
"""
FAILING_END = """
import pytest

@pytest.fixture
def agent():
    yield
    raise {}

def test_it(agent): pass
"""


def pytest_in(folder, *arguments):
    """Run pytest with the plug-ins, and return the recorded lines as lists."""
    results = folder / "results"
    results.write_text("")
    own_pids = ["unshare", "-pf", "--mount-proc"] if "--account" in arguments else []
    subprocess.run([*own_pids, sys.executable, "-m", "pytest", "-p", "results", "-p", "work_queue",
                    "-p", "selection", "--basetemp=tmp", *arguments], cwd=folder, check=False,
                   env={**os.environ, "NORIA_RESULTS": str(results),
                        "PYTHONPATH": str(SOURCE / "tests" / "system")})
    return [line.split("\t") for line in results.read_text().splitlines()]


def run(folder, tests, *options):
    """Run a file of tests, and return the word of each line that tells of a result."""
    (folder / "test_one.py").write_text(tests)
    return [word for word, *_ in pytest_in(folder, "test_one.py", *options)
            if word not in ("took", "why")]


def summarised(folder, ci):
    """The last line of the summary of a folder's results, and whether the run has failed."""
    done = subprocess.run([sys.executable, SOURCE / "tests/system/summary.py", folder, "long", "1"],
                          capture_output=True, text=True, check=False, env={"CI": ci})
    return done.stdout.splitlines()[-1], bool(done.returncode)


def read_queues(plan):
    """The full names of the tests in each queue."""
    return {queue.name: [name for batch in sorted(queue.glob("*.batch"))
                         for name in batch.read_text().splitlines()[1:]]
            for queue in plan.glob("*")}


def planned(folder, *options, tests=TIERS):
    """The tests in each queue."""
    (folder / "test_one.py").write_text(tests)
    pytest_in(folder, "--collect-only", "--plan=plan", *options)
    return {queue: [name.partition("::")[2] for name in names]
            for queue, names in read_queues(folder / "plan").items()}


@pytest.mark.parametrize("log, passes, recorded", [
    ("noriad is ready", True, {"ok"}),
    ("noriad is ready", False, {"FAIL"}),
    ("noria-snmp: ==7==ERROR: AddressSanitizer: heap-use-after-free", True, {"FAIL", "report"}),
    ("plan.c:10:3: runtime error: signed integer overflow", False, {"FAIL", "report"}),
], ids=["passes", "fails", "a child's report", "a report and a failure"])
def test_a_report_of_a_sanitizer_fails_a_test_and_is_recorded(tmp_path, log, passes, recorded):
    assert set(run(tmp_path, TEST.format(log=log, passes=passes))) == {"begin", *recorded}


@pytest.mark.crashes("noriad", signal.SIGSEGV)  # this run sees the crashes of the inner one
@pytest.mark.crashes("noria-ssh", signal.SIGSYS)
@pytest.mark.crashes("noria-ssh", signal.SIGABRT)
@pytest.mark.parametrize("name, cause, in_guest, recorded", [
    ("noriad", "SEGV", False, CRASH), ("noria-guard", "ABRT", True, CRASH),
    ("noria-ssh", "SYS", False, CRASH), ("noria-ssh", "ABRT", False, {"ok"}),
    ("noria-ssh", "TERM", False, {"ok"}), ("keepalived", "SEGV", False, {"ok"})],
    ids=["agent", "in a guest", "another signal", "announced", "asked to end", "not ours"])
def test_a_crash_fails_a_test_and_is_recorded(tmp_path, name, cause, in_guest, recorded):
    place = [str(SOURCE / "tools/lab"), "-u", "--"] if in_guest else []
    test = CRASHING.format(name=name, cause=cause, place=place)
    assert set(run(tmp_path, test, "--account")) == {"begin", *recorded}


@pytest.mark.parametrize("call, recorded", [("kill", {"ok"}), ("process.kill", CRASH)])
def test_an_agent_that_is_killed_behind_the_back_of_a_test_is_a_crash(tmp_path, call, recorded):
    assert set(run(tmp_path, KILLED.format(call))) == {"begin", *recorded}


def test_the_crash_of_any_thread_would_be_noticed(daemon):
    """The kernel records the name of one thread."""
    processes = [daemon.process.pid, *children(daemon.process.pid, "noria-snmp")]
    # Unlike a loop over /proc, ps passes over a thread that has just ended.
    names = set(subprocess.check_output(["ps", "-Lo", "comm=", *map(str, processes)],
                                        text=True).splitlines())
    assert len(names) > 1 and all(map(crashes.OURS.match, names))


@pytest.mark.parametrize("test", [
    "@pytest.mark.skip\ndef test_it(): assert False", "def test_it(): pytest.skip('two\\nlines')",
    "@pytest.mark.xfail\ndef test_it(): assert False", "@pytest.mark.xfail\ndef test_it(): pass",
    "pytest.importorskip('absent')\ndef test_it(): pass"],
    ids=["marker", "call", "xfail", "xfail that passes", "whole file"])
def test_each_skip_fails_in_ci(tmp_path, test):
    (tmp_path / "test_two.py").write_text("def test_other(): pass\n")
    run(tmp_path, f"import pytest\n{test}\n", "test_two.py")
    (tmp_path / "run").mkdir()
    (tmp_path / "results").rename(tmp_path / "run" / "0")
    assert summarised(tmp_path / "run", "") == ("1 passed, 0 failed", False)
    assert summarised(tmp_path / "run", "true") == ("1 passed, 1 failed", True)


def test_a_failed_test_is_repeated_with_the_tests_of_its_fixtures(tmp_path):
    (tmp_path / "earlier").mkdir()
    (tmp_path / "earlier" / "0").write_text("".join(
        f"{word}\trelease-host/test_one.py::test_{name}\n"
        for word, name in (("ok", "before"), ("ok", "apart"), ("FAIL", "failed"))))
    assert planned(tmp_path, "--results=earlier", tests=NEIGHBOURS) == {
        "release-host": ["test_before", "test_failed"]}


def test_the_line_and_the_error_of_a_failure_are_recorded(tmp_path):
    (tmp_path / "test_one.py").write_text("def test_one():\n    raise OSError('two\\nlines')\n")
    assert [row[2] for row in pytest_in(tmp_path, "test_one.py") if row[0] == "why"] == [
        "line 2: OSError: two lines"]


def test_a_failed_test_does_not_fail_the_next_by_a_shared_fixture(tmp_path):
    assert run(tmp_path, SHARING) == ["begin", "FAIL", "begin", "ok", "begin", "ok"]


@pytest.mark.parametrize("error, outcome", [("OSError", ["FAIL"]), ("KeyboardInterrupt", [])])
def test_a_test_has_not_passed_before_its_fixtures_have_ended(tmp_path, error, outcome):
    assert run(tmp_path, FAILING_END.format(error)) == ["begin", *outcome]


@pytest.mark.parametrize("option, queues", [
    ("--tier=smoke", {"release-host": ["test_wire", "test_engine"], "release-lab": ["test_guest"]}),
    ("--tier=default", {"release-host": ["test_new", "test_child"],
                        "clang-host": ["test_parser", "test_child"]}),
    ("--tier=release", {**RARE, "sanitize-lab": ["test_guest"], "thread-host": ["test_engine"],
                        "clang-host": ["test_wire", "test_engine"],
                        "release-host": ["test_parser"], "release-solo": ["test_twin"]}),
    ("--word=re", {**RARE, "release-host": ["test_wire"]})])
def test_the_markers_give_each_run_one_tier_and_a_word_finds_any(tmp_path, option, queues):
    assert planned(tmp_path, option) == queues
    assert (tmp_path / "results").read_text().count("due\t") == sum(map(len, queues.values()))


def test_a_misspelt_marker_gives_no_plan(tmp_path):
    (tmp_path / "test_two.py").write_text("import pytest\npytestmark = pytest.mark.smoek\n")
    assert not planned(tmp_path) and not (tmp_path / "plan.packages").exists()


def test_the_plan_names_the_packages_of_the_release_tier(tmp_path):
    planned(tmp_path)
    assert (tmp_path / "plan.packages").read_text().split() == ["firewalls", "libasan", "nftables"]


@pytest.mark.parametrize("no_guests, lab, skipped", [
    ("", {"release-lab": ["test_guest"]}, []), ("no guest", {}, [("test_guest", "no guest")])])
def test_a_container_runs_what_it_can_and_skips_the_rest(tmp_path, no_guests, lab, skipped):
    assert planned(tmp_path, "--tier=smoke", "--no-namespaces=no right",
                   f"--no-guests={no_guests}") == {"release-loopback": ["test_wire"], **lab}
    assert re.findall(r"skip.*::(\w+)\t(.*)", (tmp_path / "results").read_text()) == [
        ("test_engine", "no right"), *skipped]


def test_a_resumed_plan_has_the_tests_that_are_not_settled(tmp_path):
    (tmp_path / "earlier").mkdir()
    (tmp_path / "earlier" / "0").write_text("".join(
        f"{word}\trelease-{place}/test_one.py::test_{name}\n" for word, place, name in (
            ("ok", "host", "new"), ("FAIL", "host", "wire"), ("report", "host", "engine"),
            ("ok", "lab", "guest"), ("ok", "lab", "rare[a]"), ("ok", "host", "parser"),
            ("ok", "host", "child"), ("ok", "solo", "twin"))))
    assert planned(tmp_path, "--word=test", "--results=earlier") == {
        "release-host": ["test_wire"], "release-lab": ["test_guest", *RARE["release-lab"]]}


@pytest.mark.parametrize("lines, passed, failed", [
    (["ok\tb"], 2, 0), ([], 1, 1), (["begin\tb"], 1, 1), (["FAIL\tb"], 1, 1),
    (["FAIL\tb", "ok\tb"], 1, 0), (["report\tb", "ok\tb"], 1, 1),
    (["ok\tb", "FAIL\tb"], 1, 1), (["started\toutput\tjob", "ok\tb"], 2, 1),
], ids=["passes", "never begins", "never ends", "fails", "is repeated", "has a report",
        "fails when repeated", "its job breaks off"])
def test_the_summary_accounts_for_each_test_that_was_due(tmp_path, lines, passed, failed):
    (tmp_path / "0").write_text("\n".join(["ok\ta", "due\tb", *lines]))
    assert summarised(tmp_path, "true") == (f"{passed} passed, {failed} failed", bool(failed))


def test_the_tests_of_an_engine_move_to_the_other_debian_and_are_not_doubled(tmp_path):
    tests = "import pytest\ndef test_a(): pass\n"
    (tmp_path / "test_snmp_x.py").write_text(tests)
    (tmp_path / "test_vrrp_x.py").write_text(
        tests + "pytestmark = pytest.mark.engine('keepalived')\n"
        "@pytest.mark.both_debians\ndef test_b(): pass\n"
        "@pytest.mark.needs('ipmi')\ndef test_c(): pass\n")
    pytest_in(tmp_path, "--collect-only", "--plan=plan", "--engines-on=trixie")
    assert read_queues(tmp_path / "plan") == {
        "trixie-host": ["test_vrrp_x.py::test_a"],
        "release-host": ["test_vrrp_x.py::test_b", "test_vrrp_x.py::test_c",
                         "test_snmp_x.py::test_a"]}
    assert (tmp_path / "plan.both-debians").exists()
    pytest_in(tmp_path, "--collect-only", "--plan=rest", "--engines")
    assert read_queues(tmp_path / "rest") == {"release-host": ["test_vrrp_x.py::test_a"]}


def test_each_engine_has_tests_for_debian_13():
    texts = (file.read_text() for file in (SOURCE / "tests" / "system").glob("test_*.py"))
    assert {engine for text in texts for engine in re.findall(r'mark\.engine\("(.+?)"\)', text)
            } == set(engine_tests.ENGINES)


@pytest.mark.parametrize("marker, queues", [
    ("", {}), ("@pytest.mark.engine('DBRD')", {}),
    ("@pytest.mark.engine('DRBD')", {"release-host": ["test_a"]})])
def test_only_a_marker_with_a_known_engine_makes_a_test_of_an_engine(tmp_path, marker, queues):
    (tmp_path / "test_volume.py").write_text(f"import pytest\n{marker}\ndef test_a(): pass\n")
    assert planned(tmp_path, "--engines", tests="") == queues
    assert (tmp_path / "plan.packages").exists() == ("DBRD" not in marker)


def test_the_summary_counts_a_test_under_the_engine_of_its_marker(tmp_path):
    planned(tmp_path, tests="import pytest\n@pytest.mark.engine('DRBD')\ndef test_a(): pass\n")
    (tmp_path / "all").mkdir()
    (tmp_path / "results").rename(tmp_path / "all/1")
    (tmp_path / "all/2").write_text("ok\trelease-host/test_one.py::test_a\n")
    printed = subprocess.check_output(
        [sys.executable, SOURCE / "tests/system/summary.py", tmp_path / "all", "long", "1"],
        text=True)
    assert re.findall(r"^(\w+) +1$", printed, re.M) == ["DRBD"]


def test_passed_tests_are_counted_by_engine_and_release():
    assert engine_tests.count_passed({
        "release-host/tests/system/test_cluster.py::a[x/y]": "pacemaker",
        "sanitize-host/tests/system/test_cluster.py::a[x/y]": "pacemaker",
        "trixie-host/tests/system/test_cluster_heartbeat.py::a": "Heartbeat",
        "trixie-lab/tests/system/test_cluster_heartbeat.py::b": "Heartbeat",
        "release-host/tests/system/test_snmp.py::a": ""}, "bookworm") == {
            ("pacemaker", "bookworm"): 1, ("Heartbeat", "trixie"): 2}


def test_a_run_takes_only_the_tests_of_its_batch(tmp_path):
    (tmp_path / "test_one.py").write_text("def test_a(): pass\ndef test_b(): pass\n")
    (tmp_path / "queue").mkdir()
    (tmp_path / "queue/0.batch").write_text("name\ntest_one.py::test_b\ntest_one.py::test_gone\n")
    assert {(word, name) for word, name, *_ in pytest_in(tmp_path, "--batch=queue/0.batch")
            if word in ("ok", "FAIL")} == {("ok", "queue/test_one.py::test_b")}


def test_the_cost_of_a_batch_has_the_processes_that_nobody_waits_for(tmp_path):
    busy = "ulimit -t 1; ( (while :; do :; done) & ) | cat"
    (tmp_path / "test_one.py").write_text(f"import os\ndef test_a(): os.system({busy!r})\n")
    (tmp_path / "0.batch").write_text("name\ntest_one.py::test_a\n")
    rows = pytest_in(tmp_path, "--batch=0.batch", "--account")
    assert [0.9 < float(row[2]) < 10 for row in rows if row[0] == "spent"] == [True]


def test_a_test_that_boots_guests_is_a_batch_unless_it_shares_a_fixture(tmp_path):
    guests = "@pytest.mark.guests\n@pytest.mark.parametrize('n', 'ab')\n"
    planned(tmp_path, tests=f"{NEIGHBOURS}{guests}def test_own(n): pass\n"
                            f"{guests}def test_boot(agent, n): pass\n")
    assert {batch.read_text().split()[0] for batch in tmp_path.glob("plan/*/*.batch")} == {
        "test_one.py", "test_one.py::test_own[a]", "test_one.py::test_own[b]",
        "test_one.py::test_boot"}
