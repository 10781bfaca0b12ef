"""
A plug-in of pytest: one run of pytest takes one batch of tests.

A queue is a folder with a numbered file for each batch. The first line of that file is the name of
the batch, and each further line names a test. The run imports only the batch's file of tests: to
import them all takes a guest ten seconds.
"""

import itertools
import pathlib

import pytest


def pytest_addoption(parser):
    parser.addoption("--batch", type=pathlib.Path, help="run the tests that this file names")


def write(queue, batches, apart):
    """
    Write a queue. `batches` has the tests of each batch by its name, in the order of their start.
    A further file marks each batch in `apart`: no other guest runs beside its guests.
    """
    queue.mkdir(parents=True)
    for number, (name, items) in enumerate(batches.items()):
        lines = [name, *(item.nodeid for item in items)]
        (queue / f"{number:04}.batch").write_text("".join(f"{line}\n" for line in lines))
        if name in apart:
            (queue / f"{number:04}.batch.apart").touch()


@pytest.hookimpl(tryfirst=True)
def pytest_collection(session):
    return True if session.config.option.batch else None


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop(session):
    if not session.config.option.batch:
        return None
    names = session.config.option.batch.read_text().splitlines()[1:]
    file = session.config.rootpath / names[0].partition("::")[0]
    items = [item for item in session.perform_collect([str(file)]) if item.nodeid in names]
    session.items = items  # tests that share a boot look for their neighbours here
    for item, following in itertools.pairwise([*items, None]):
        session.config.hook.pytest_runtest_protocol(item=item, nextitem=following)
    return True
