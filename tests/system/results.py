"""
A plug-in of pytest: what tools/check learns of each test. It also fails a test that has caused a
sanitizer's report.

Each line of the file that NORIA_RESULTS names has a word, the name of a test, and perhaps details,
between tabs. The words are: begin, ok, FAIL, why (where and how a test has failed), skip (with the
reason), report (of a sanitizer), took (the test's cost, see spent()), and time (of a batch).
"""

import os
import time

import pytest

import sanitizer

FAILED = pytest.StashKey()  # whether the body of a test has failed
shared_costs = {}  # of the set-up of each shared fixture of this file, by the fixture's name


def record(config, word, test, details=""):
    """Add a line to the results. The name of a test begins with that of its queue."""
    queue = config.option.queue
    if path := os.environ.get("NORIA_RESULTS"):
        with open(path, "a", encoding="utf-8") as lines:
            name = f"{queue.name if queue else 'system'}/{test}"
            lines.write("\t".join(filter(None, [word, name, details])) + "\n")


def processor_time():
    """Of this process, and of the children that it has waited for."""
    return sum(os.times()[:4])


def spent():
    """
    A clock for the cost of a test: the processor's seconds, and a tenth of the wall's. Tests run
    side by side, so waiting is cheap.
    """
    return processor_time() + time.monotonic() / 10


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef):
    began = spent()
    yield
    if fixturedef.scope == "module":
        shared_costs[fixturedef.argname] = spent() - began


def share_of_fixtures(item):
    """The cost of the shared fixtures that a test uses, each divided among all its users."""
    neighbours = [other for other in item.session.items if other.path == item.path]
    return sum(cost / sum(name in other.fixturenames for other in neighbours)
               for name, cost in shared_costs.items() if name in item.fixturenames)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item, nextitem):
    """The test that sets a shared fixture up counts only with its share of it, as the others."""
    record(item.config, "begin", item.nodeid)
    began, shared_before = spent(), sum(shared_costs.values())
    yield
    own = spent() - began - (sum(shared_costs.values()) - shared_before)
    record(item.config, "took", item.nodeid, f"{own + share_of_fixtures(item):.2f}")
    if nextitem is None or nextitem.path != item.path:
        shared_costs.clear()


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
        record(item.config, "report", item.nodeid)
        report.outcome = "failed"
        report.longrepr = "\n\n".join([report.longreprtext, *reports])
    if report.failed and call.excinfo:
        record(item.config, "why", item.nodeid, describe_failure(item, call.excinfo))
    item.stash[FAILED] = report.when == "call" and report.failed
    if report.skipped:
        record(item.config, "skip", item.nodeid, str(call.excinfo.value))
    elif report.failed or report.when == "call":
        record(item.config, "FAIL" if report.failed else "ok", item.nodeid)


@pytest.hookimpl(trylast=True)
def pytest_runtest_teardown(item):
    """A failed test may have spoiled the fixtures of its file, so the next test gets new ones."""
    if item.stash.get(FAILED, False) or item.config.option.alone:
        item.session._setupstate.teardown_exact(item.session)
