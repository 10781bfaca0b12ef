"""
A plug-in of pytest for tools/check: which tests a run takes, and what it records of them.

Several runs, on the machine and in guests, share the tests by a queue. The queue is a folder: a run
takes a file of tests by making a folder of its name there, which only one of them can do.
"""

import itertools
import os
import time
import zlib

import pytest

import sanitizer

# Files that begin with these words take minutes. They are taken first, so that no run is still at
# one of them when the others have ended. tools/check lists the slowest files.
SLOW = tuple(f"test_{word}" for word in (
    "faults", "cluster", "volume", "shared_storage", "soak", "vrrp", "compute", "ansible",
    "failover", "health_udp", "keepalived_mib", "munin", "metrics", "snmp_child", "health_child"))
FAILED = pytest.StashKey()  # whether the body of a test has failed


def pytest_addoption(parser):
    parser.addoption("--word", default="", help="run the tests whose name holds this word")
    parser.addoption("--queue", help="share the tests with other runs that name this folder")
    parser.addoption("--sample", type=int, default=1,
                     help="of the tests in each file run every fourth, say: 4")
    parser.addoption("--seed", default="", help="any text; it chooses the sample")
    parser.addoption("--alone", action="store_true",
                     help="run the tests that share fixtures, and give each test new ones")


def sampled(items, every, seed):
    """
    Every so many of a file's tests, at least one; the seed says at which to begin. Tests that need
    a kernel are counted apart, and those marked 'once' are not counted.
    """
    files = {}
    for item in items:
        if not item.get_closest_marker("once"):
            key = item.path.name, bool(item.get_closest_marker("kernel"))
            files.setdefault(key, {})[item.originalname] = None
    chosen = set()
    for (file, _), tests in files.items():
        first = zlib.crc32(f"{seed} {file}".encode()) % min(every, len(tests))
        chosen.update((file, test) for test in list(tests)[first::every])
    return [item for item in items
            if item.get_closest_marker("once") or (item.path.name, item.originalname) in chosen]


def is_wanted(item, word):
    """Whether a test is meant by a word; one that is marked so runs by its own word alone."""
    named = item.get_closest_marker("named")
    return word in f"system/{item.nodeid}" and (not named or named.args == (word,))


def shares_fixtures(item):
    return any(found[-1].scope == "module" for found in item._fixtureinfo.name2fixturedefs.values())


def pytest_collection_modifyitems(config, items):
    sample = sampled(items, config.getoption("--sample"), config.getoption("--seed"))
    kept = [item for item in sample if is_wanted(item, config.getoption("--word"))]
    if config.getoption("--alone"):
        kept = list(filter(shares_fixtures, kept))
    config.hook.pytest_deselected(items=list(set(items) - set(kept)))
    items[:] = kept


def record(word, text):
    """One line, where tools/check counts them."""
    results = os.environ.get("NORIA_RESULTS")
    if results:
        with open(results, "a", encoding="utf-8") as lines:
            lines.write(f"{word} {text}\n")


def pytest_runtest_logstart(nodeid, location):
    record("begin", f"system/{nodeid}")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    """A sanitizer's report fails the test in which it came, even if the test noticed nothing."""
    report = (yield).get_result()
    failure = str(call.excinfo.value) if report.failed and call.excinfo else ""
    if reports := sanitizer.take_reports(failure):
        record("report", f"system/{item.nodeid}")
        report.outcome = "failed"
        report.longrepr = "\n\n".join([report.longreprtext, *reports])
    item.stash[FAILED] = report.when == "call" and report.failed


@pytest.hookimpl(trylast=True)
def pytest_runtest_teardown(item):
    """A failed test may have spoiled the fixtures of its file, so the next test gets new ones."""
    if item.stash.get(FAILED, False) or item.config.getoption("--alone"):
        item.session._setupstate.teardown_exact(item.session)


def pytest_runtest_logreport(report):
    if report.when == "call" or not report.passed:
        record({"passed": "ok", "failed": "FAIL"}.get(report.outcome, "skip"),
               f"system/{report.nodeid}")


def batch_of(item):
    """A file's tests share its fixtures. A test that boots guests is long enough to go alone."""
    if item.get_closest_marker("guests"):
        return f"{item.path.name}::{item.originalname}"
    return item.path.name


def rank(batch):
    return next((at for at, word in enumerate(SLOW) if batch.startswith(word)), len(SLOW))


def take(queue, batch):
    try:
        os.mkdir(os.path.join(queue, batch))
    except FileExistsError:
        return False
    return True


def processor_time():
    """Of this process, and of the children that it has waited for."""
    return sum(os.times()[:4])


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop(session):
    queue = session.config.getoption("--queue")
    if not queue or session.testsfailed:  # pytest's own loop reports errors of the collection
        return None
    batches = {}
    for item in session.items:
        batches.setdefault(batch_of(item), []).append(item)
    # Runs in the lab end before the others anyway. Their files share a kernel, and keep one order.
    for batch in batches if "LAB_KIND" in os.environ else sorted(batches, key=rank):
        if not take(queue, batch):
            continue
        began, used = time.monotonic(), processor_time()
        for item, following in itertools.pairwise([*batches[batch], None]):
            session.config.hook.pytest_runtest_protocol(item=item, nextitem=following)
        record("time", f"{time.monotonic() - began:.0f} {processor_time() - used:.0f} {batch}")
    take(queue, "empty")  # tools/check begins no further run
    return True
