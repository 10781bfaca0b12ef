"""
A plug-in of pytest: what tools/check learns of each test. It also fails a test that has caused a
sanitizer's report.

The lines go to the file that NORIA_RESULTS names. summary.py describes them.
"""

import os
import time

import pytest

import sanitizer

FAILED = pytest.StashKey()  # whether the body of a test has failed
OUTCOME = pytest.StashKey()  # the word and the details for the phases of a test so far


def record(queue, word, test, details=""):
    """Add a line to the results. The name of a test begins with that of its queue."""
    if path := os.environ.get("NORIA_RESULTS"):
        with open(path, "a", encoding="utf-8") as lines:
            lines.write("\t".join(filter(None, [word, f"{queue}/{test}", details])) + "\n")


def record_item(item, word, details=""):
    queue = item.config.option.queue
    record(queue.name if queue else "system", word, item.nodeid, details)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    """A test has passed only when its fixtures have ended. An interrupted test has no outcome."""
    record_item(item, "begin")
    began = time.monotonic()
    if not (yield).excinfo:
        record_item(item, "took", f"{time.monotonic() - began:.1f}")
        record_item(item, *item.stash.get(OUTCOME, ["ok"]))


def describe_failure(item, failure):
    """One line for the summary: the last line of the test's file that ran, and the error."""
    lines = [f"line {entry.lineno + 1}: " for entry in failure.traceback if entry.path == item.path]
    return "".join(lines[-1:]) + " ".join(failure.exconly().split())[:300]


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    """A sanitizer's report fails the test in which it came, even if the test noticed nothing."""
    report = (yield).get_result()
    failure = str(call.excinfo.value) if report.failed and call.excinfo else ""
    if reports := sanitizer.take_reports(failure):
        record_item(item, "report")
        report.outcome = "failed"
        report.longrepr = "\n\n".join([report.longreprtext, *reports])
    if report.failed and call.excinfo:
        record_item(item, "why", describe_failure(item, call.excinfo))
    if report.failed:
        item.stash[OUTCOME] = ["FAIL"]
    elif report.skipped:
        item.stash.setdefault(OUTCOME, ["skip", str(call.excinfo.value)])
    item.stash[FAILED] = report.when == "call" and report.failed


@pytest.hookimpl(trylast=True)
def pytest_runtest_teardown(item):
    """A failed test may have spoiled the fixtures of its file, so the next test gets new ones."""
    if item.stash.get(FAILED, False) or item.config.option.alone:
        item.session._setupstate.teardown_exact(item.session)
