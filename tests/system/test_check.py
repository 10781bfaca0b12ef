"""What tools/check records of failed tests, through its plug-in of pytest."""

import os
import subprocess
import sys

import pytest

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


def run(folder, tests):
    """Run a file of tests, and return the first word of each line that the plug-in records."""
    (folder / "test_one.py").write_text(tests)
    results = folder / "results"
    subprocess.run([sys.executable, "-m", "pytest", "-p", "selection", "test_one.py"],
                   cwd=folder, check=False, capture_output=True,
                   env={**os.environ, "NORIA_RESULTS": str(results),
                        "PYTHONPATH": str(SOURCE / "tests" / "system")})
    return [line.split()[0] for line in results.read_text().splitlines()]


@pytest.mark.parametrize("log, passes, recorded", [
    ("noriad is ready", True, {"ok"}),
    ("noriad is ready", False, {"FAIL"}),
    ("noria-snmp: ==7==ERROR: AddressSanitizer: heap-use-after-free", True, {"FAIL", "report"}),
    ("plan.c:10:3: runtime error: signed integer overflow", False, {"FAIL", "report"}),
], ids=["passes", "fails", "a child's report", "a report and a failure"])
def test_a_report_of_a_sanitizer_fails_a_test_and_is_recorded(tmp_path, log, passes, recorded):
    assert set(run(tmp_path, TEST.format(log=log, passes=passes))) == {"begin", *recorded}


def test_a_failed_test_does_not_fail_the_next_by_a_shared_fixture(tmp_path):
    assert run(tmp_path, SHARING) == ["begin", "FAIL", "begin", "ok", "begin", "ok"]
