"""What tools/check records of a sanitizer's report, through its plug-in of pytest."""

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


@pytest.mark.parametrize("log, passes, recorded", [
    ("noriad is ready", True, {"ok"}),
    ("noriad is ready", False, {"FAIL"}),
    ("noria-snmp: ==7==ERROR: AddressSanitizer: heap-use-after-free", True, {"FAIL", "report"}),
    ("plan.c:10:3: runtime error: signed integer overflow", False, {"FAIL", "report"}),
], ids=["passes", "fails", "a child's report", "a report and a failure"])
def test_a_report_of_a_sanitizer_fails_a_test_and_is_recorded(tmp_path, log, passes, recorded):
    (tmp_path / "test_one.py").write_text(TEST.format(log=log, passes=passes))
    results = tmp_path / "results"
    subprocess.run([sys.executable, "-m", "pytest", "-p", "selection", "test_one.py"],
                   cwd=tmp_path, check=False, capture_output=True,
                   env={**os.environ, "NORIA_RESULTS": str(results),
                        "PYTHONPATH": str(SOURCE / "tests" / "system")})
    assert {line.split()[0] for line in results.read_text().splitlines()} == {"begin", *recorded}
