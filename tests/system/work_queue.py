"""
A plug-in of pytest: several runs, on the machine and in guests, work through one queue of tests.

The queue is a folder. Its file 'batches' has a line for each batch, with the names of the tests
between tabs. A run takes a batch by making a folder with the line's number, which only one run can
do. The run then imports that one file of tests: to import them all takes a guest ten seconds.
"""

import itertools
import os
import pathlib

import pytest


def pytest_addoption(parser):
    parser.addoption("--queue", type=pathlib.Path,
                     help="run the tests of this queue, beside other runs that name it")


def batch_of(item):
    """A file's tests share its fixtures. A test that boots guests is long enough to go alone."""
    return item.path.name, item.originalname if item.get_closest_marker("guests") else ""


def write(queue, items):
    """The batch with the most tests comes first, so that all runs end at about one time."""
    batches = {}
    for item in items:
        batches.setdefault(batch_of(item), []).append(item.nodeid)
    queue.mkdir(parents=True)
    (queue / "batches").write_text("".join(
        "\t".join(batch) + "\n" for batch in sorted(batches.values(), key=len, reverse=True)))


def take(queue, name):
    try:
        os.mkdir(queue / name)
    except FileExistsError:
        return False
    return True


def run_batch(session, names):
    file = names[0].partition("::")[0]
    collected = session.perform_collect([str(session.config.rootpath / file)])
    items = [item for item in collected if item.nodeid in names]
    for item, following in itertools.pairwise([*items, None]):
        session.config.hook.pytest_runtest_protocol(item=item, nextitem=following)


@pytest.hookimpl(tryfirst=True)
def pytest_collection(session):
    return True if session.config.option.queue else None


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop(session):
    queue = session.config.option.queue
    if not queue:
        return None
    for number, line in enumerate((queue / "batches").read_text().splitlines()):
        if take(queue, str(number)):
            run_batch(session, line.split("\t"))
    take(queue, "empty")  # tools/check begins no further run
    return True
