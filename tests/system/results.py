"""
A plug-in of pytest: what tools/check learns of each test. It also fails a test that has caused a
sanitizer's report, or a crash that its marker 'crashes' does not announce.

The lines go to the file that NORIA_RESULTS names. summary.py describes them.
"""

import os
import time

import pytest

import crashes
import sanitizer

FAILED = pytest.StashKey()  # whether the body of a test has failed
OUTCOME = pytest.StashKey()  # the word and the details for the phases of a test so far
ACCOUNTS = pytest.StashKey()


def pytest_addoption(parser):
    parser.addoption("--account", action="store_true",
                     help="notice each crash; needs a pid namespace or a guest for this run alone")


def pytest_configure(config):
    config.addinivalue_line("markers", "crashes(program, signal): the test causes this crash")
    config.stash[ACCOUNTS] = crashes.Accounts() if config.option.account else None


def record(queue, word, test, details=""):
    """Add a line to the results. The name of a test begins with that of its queue."""
    if path := os.environ.get("NORIA_RESULTS"):
        with open(path, "a", encoding="utf-8") as lines:
            lines.write("\t".join(filter(None, [word, f"{queue}/{test}", details])) + "\n")


def record_item(item, word, details=""):
    batch = item.config.option.batch
    record(batch.parent.name if batch else "system", word, item.nodeid, details)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    """A test has passed only when its fixtures have ended. An interrupted test has no outcome."""
    record_item(item, "begin")
    began = time.monotonic()
    if not (yield).excinfo:
        record_item(item, "took", f"{time.monotonic() - began:.1f}")
        record_item(item, *item.stash.get(OUTCOME, ["ok"]))


def pytest_sessionfinish(session):
    """The shell that times a batch misses a killed guest. A guest's own clock counts waits, too."""
    batch, accounts = session.config.option.batch, session.config.stash[ACCOUNTS]
    if batch and accounts and "LAB_KIND" not in os.environ:
        record(batch.parent.name, "spent", batch.read_text().partition("\n")[0],
               f"{accounts.sum_seconds() + time.process_time():.2f}")


def describe_failure(item, failure):
    """One line for the summary: the last line of the test's file that ran, and the error."""
    lines = [f"line {entry.lineno + 1}: " for entry in failure.traceback if entry.path == item.path]
    return "".join(lines[-1:]) + " ".join(failure.exconly().split())[:300]


def unannounced_crashes(item):
    accounts = item.config.stash[ACCOUNTS]
    announced = {marker.args for marker in item.iter_markers("crashes")}
    return [crashes.describe(*crash) for crash in (accounts.take_crashes() if accounts else [])
            if crash not in announced]


def pytest_collectreport(report):
    """The tests of a skipped file have no names, so the file stands for them."""
    if report.skipped:
        record("system", "skip", report.nodeid, report.longrepr[2])


@pytest.hookimpl(hookwrapper=True, tryfirst=True)  # to see what pytest makes of an xfail
def pytest_runtest_makereport(item, call):
    """A report or a crash fails the test in which it came, even if the test noticed nothing."""
    report = (yield).get_result()
    failure = str(call.excinfo.value) if report.failed and call.excinfo else ""
    if reports := sanitizer.take_reports(failure) + unannounced_crashes(item):
        record_item(item, "report", " ".join(reports[0].partition("\n")[0].split())[:300])
        report.outcome = "failed"
        report.longrepr = "\n\n".join([report.longreprtext, *reports])
    if report.failed and call.excinfo:
        record_item(item, "why", describe_failure(item, call.excinfo))
    if report.failed:
        item.stash[OUTCOME] = ["FAIL"]
    elif hasattr(report, "wasxfail"):
        item.stash.setdefault(OUTCOME, ["skip", "it is expected to fail"])
    elif report.skipped:
        item.stash.setdefault(OUTCOME, ["skip", " ".join(str(call.excinfo.value).split())])
    item.stash[FAILED] = report.when == "call" and report.failed


@pytest.hookimpl(trylast=True)
def pytest_runtest_teardown(item):
    """A failed test may have spoiled the fixtures of its file, so the next test gets new ones."""
    if item.stash.get(FAILED, False) or item.config.option.alone:
        item.session._setupstate.teardown_exact(item.session)
