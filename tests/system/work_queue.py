"""
A plug-in of pytest: several runs, on the machine and in guests, work through one queue of tests.

The queue is a folder. Its file 'batches' has a line for each batch, with the names of the tests
between tabs. A run takes a batch by making a folder with the line's number, which only one run can
do. The run then imports that one file of tests: to import them all takes a guest ten seconds.
"""

import itertools
import math
import os
import pathlib
import time

import pytest

import results
import slow_tests


def pytest_addoption(parser):
    parser.addoption("--queue", type=pathlib.Path,
                     help="run the tests of this queue, beside other runs that name it")
    parser.addoption("--deadline", type=float, default=math.inf,
                     help="begin no test of the queue after this time, in seconds since 1970")


def batch_of(item):
    """A file's tests share its fixtures. A test that boots guests is long enough to go alone."""
    return item.path.name, item.originalname if item.get_closest_marker("guests") else ""


def expected_cost(batch):
    """A named test has no stored cost, and takes minutes."""
    return sum(300 if item.get_closest_marker("named") else slow_tests.cost(item) or 0.3
               for item in batch)


def make_batches(items):
    """The costliest batch comes first, so that all runs end at about one time."""
    batches = {}
    for item in items:
        batches.setdefault(batch_of(item), []).append(item)
    return sorted(batches.values(), key=expected_cost, reverse=True)


def write(queue, batches):
    queue.mkdir(parents=True)
    (queue / "batches").write_text("".join(
        "\t".join(item.nodeid for item in batch) + "\n" for batch in batches))


def take(queue, name):
    try:
        os.mkdir(queue / name)
    except FileExistsError:
        return False
    return True


def is_late(session):
    return time.time() >= session.config.option.deadline


def run_batch(session, names):
    file = names[0].partition("::")[0]
    began, used = time.monotonic(), results.processor_time()
    collected = session.perform_collect([str(session.config.rootpath / file)])
    items = [item for item in collected if item.nodeid in names]
    for name in set(names) - {item.nodeid for item in items}:
        results.record(session.config, "FAIL", name, "it was not collected")
    for item, following in itertools.pairwise([*items, None]):
        if is_late(session):
            session._setupstate.teardown_exact(None)  # a fixture's failure then fails this run
            break
        session.config.hook.pytest_runtest_protocol(item=item, nextitem=following)
    results.record(session.config, "time", file,
                   f"{time.monotonic() - began:.0f}\t{results.processor_time() - used:.0f}")


@pytest.hookimpl(tryfirst=True)
def pytest_collection(session):
    return True if session.config.option.queue else None


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop(session):
    queue = session.config.option.queue
    if not queue:
        return None
    for number, line in enumerate((queue / "batches").read_text().splitlines()):
        if not is_late(session) and take(queue, str(number)):
            run_batch(session, line.split("\t"))
    take(queue, "empty")  # tools/check begins no further run
    return True
