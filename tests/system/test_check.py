"""The plug-ins of pytest for tools/check: the tiers, the queues, and what is recorded."""

import os
import re
import subprocess
import sys

import pytest

import engine_tests
import selection
import slow_tests
from daemon import SOURCE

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
LATE = """
import pytest

@pytest.fixture(scope="module", autouse=True)
def shared():
    yield
    open("ended", "w").close()

def test_a(pytestconfig): pytestconfig.option.deadline = 0
def test_b(): pass
"""
SLOW_FILE, SLOW_FUNCTION = max(slow_tests.listed(), key=slow_tests.listed().get).split("::")
TIERS = f"""
import pytest

pytestmark = pytest.mark.once

def test_new(): pass
def {SLOW_FUNCTION}(): pass

@pytest.mark.kernel
def test_in_a_guest(): pass

@pytest.mark.needs("postfix")
def test_with_a_server(): pass

@pytest.mark.named("rare")
@pytest.mark.parametrize("number", range(20))
def test_rare(number): pass

@pytest.mark.named("rare")
@pytest.mark.needs("libvirt")
def test_rare_with_more(): pass
"""


def pytest_in(folder, *arguments):
    """Run pytest with the plug-ins, and return the recorded lines as lists."""
    results = folder / "results"
    results.write_text("")
    subprocess.run([sys.executable, "-m", "pytest", "-p", "results", "-p", "work_queue", "-p",
                    "selection", *arguments], cwd=folder, check=False, capture_output=True,
                   env={**os.environ, "NORIA_RESULTS": str(results),
                        "PYTHONPATH": str(SOURCE / "tests" / "system")})
    return [line.split("\t") for line in results.read_text().splitlines()]


def run(folder, tests):
    """Run a file of tests, and return the word of each line that tells of a result."""
    (folder / "test_one.py").write_text(tests)
    return [word for word, *_ in pytest_in(folder, "test_one.py") if word not in ("took", "why")]


def planned(folder, name, *options):
    """The tests of TIERS in each queue of the release build. None of them is for a sanitizer."""
    (folder / SLOW_FILE).write_text(TIERS)
    pytest_in(folder, "--collect-only", f"--plan={name}", *options)
    return {queue.name: re.findall(r"::(\S+)", (queue / "batches").read_text())
            for queue in (folder / name).glob("release-*")}


@pytest.mark.parametrize("log, passes, recorded", [
    ("noriad is ready", True, {"ok"}),
    ("noriad is ready", False, {"FAIL"}),
    ("noria-snmp: ==7==ERROR: AddressSanitizer: heap-use-after-free", True, {"FAIL", "report"}),
    ("plan.c:10:3: runtime error: signed integer overflow", False, {"FAIL", "report"}),
], ids=["passes", "fails", "a child's report", "a report and a failure"])
def test_a_report_of_a_sanitizer_fails_a_test_and_is_recorded(tmp_path, log, passes, recorded):
    assert set(run(tmp_path, TEST.format(log=log, passes=passes))) == {"begin", *recorded}


def test_the_line_and_the_error_of_a_failure_are_recorded(tmp_path):
    (tmp_path / "test_one.py").write_text("def test_one():\n    raise OSError('two\\nlines')\n")
    assert [row[2] for row in pytest_in(tmp_path, "test_one.py") if row[0] == "why"] == [
        "line 2: OSError: two lines"]


def test_a_failed_test_does_not_fail_the_next_by_a_shared_fixture(tmp_path):
    assert run(tmp_path, SHARING) == ["begin", "FAIL", "begin", "ok", "begin", "ok"]


def test_each_test_belongs_to_one_tier_and_the_seed_chooses_named_ones(tmp_path):
    assert planned(tmp_path, "short", "--tier=short") == {
        "release-host": ["test_new"], "release-lab": ["test_in_a_guest"]}
    first, second = (planned(tmp_path, seed, "--tier=long", f"--seed={seed}")
                     for seed in ("a32e45e", "c9ba85a4"))
    assert first["release-host"] == second["release-host"] == ["test_with_a_server"]
    assert first != second
    assert [name.partition("[")[0] for name in first["release-host_costly"]] == [
        SLOW_FUNCTION, *["test_rare"] * selection.NAMED_SHARE]
    assert sum(map(len, planned(tmp_path, "all", "--tier=all").values())) == 25


def test_no_test_begins_after_the_deadline_and_the_fixtures_end(tmp_path):
    (tmp_path / "test_one.py").write_text(LATE)
    pytest_in(tmp_path, "--collect-only", "--plan=plan")
    lines = pytest_in(tmp_path, "--queue=plan/release-host")
    assert [line[1] for line in lines if line[0] == "begin"] == ["release-host/test_one.py::test_a"]
    assert (tmp_path / "ended").exists() and (tmp_path / "plan/release-host/empty").exists()


def test_the_tests_of_an_engine_move_to_the_other_debian_and_are_not_doubled(tmp_path):
    tests = "import pytest\npytestmark = pytest.mark.once\ndef test_a(): pass\n"
    (tmp_path / "test_snmp_x.py").write_text(tests)
    (tmp_path / "test_vrrp_x.py").write_text(
        tests + "@pytest.mark.both_debians\ndef test_b(): pass\n")
    pytest_in(tmp_path, "--collect-only", "--plan=plan", "--engines-on=trixie")
    assert {file.parent.name: file.read_text().split() for file in tmp_path.glob("plan/*/*")} == {
        "trixie-host": ["test_vrrp_x.py::test_a"],
        "release-host": ["test_snmp_x.py::test_a", "test_vrrp_x.py::test_b"]}
    assert (tmp_path / "plan" / "both-debians").exists()


def test_each_engine_has_slow_tests_for_debian_13():
    assert set(map(engine_tests.engine_of, slow_tests.listed())) == {*engine_tests.FILES, None}


def test_passed_tests_are_counted_by_engine_and_release():
    assert engine_tests.count_passed("".join(f"{line}\n" for line in (
        "ok\trelease-host/tests/system/test_cluster.py::a[x/y]",
        "ok\tsanitize-host/tests/system/test_cluster.py::a[x/y]",
        "ok\ttrixie-host/tests/system/test_cluster_heartbeat.py::a",
        "ok\ttrixie/release-host/tests/system/test_cluster_heartbeat.py::b",
        "FAIL\ttrixie-host/tests/system/test_cluster.py::b",
        "ok\trelease-host/tests/system/test_snmp.py::a")), "bookworm") == {
            ("pacemaker", "bookworm"): 1, ("Heartbeat", "trixie"): 2}


def test_runs_of_one_queue_take_each_test_once_and_miss_none(tmp_path):
    (tmp_path / "test_one.py").write_text("def test_a(): pass\ndef test_b(): pass\n")
    (tmp_path / "queue").mkdir()
    (tmp_path / "queue" / "batches").write_text("test_one.py::test_b\ttest_one.py::test_gone\n")
    assert {(word, name) for word, name, *_ in pytest_in(tmp_path, "--queue=queue")
            if word in ("ok", "FAIL")} == {("ok", "queue/test_one.py::test_b"),
                                           ("FAIL", "queue/test_one.py::test_gone")}
    assert pytest_in(tmp_path, "--queue=queue") == []


def test_the_list_of_slow_tests_follows_a_run_and_keeps_what_did_not_pass():
    skipped, quickened, *others = slow_tests.listed()
    found = slow_tests.slow_functions("".join(f"{line}\n" for line in (
        "took\trelease-host/tests/system/a.py::quick[x/y]\t0.1",
        "took\trelease-host/tests/system/a.py::slow[1]\t1",
        "took\trelease-host/tests/system/a.py::slow[2]\t19",
        f"took\trelease-host/tests/system/{quickened}\t0.1",
        f"skip\trelease-host/tests/system/{skipped}\tno FUSE",
        f"took\trelease-host/tests/system/{skipped}\t0")))
    assert found["a.py::slow"] == 10 and set(found) == {"a.py::slow", skipped, *others}


def test_each_listed_slow_test_exists():
    """A renamed test would go back to the short tier."""
    assert [name for name in slow_tests.listed() if not slow_tests.exists(name)] == []
