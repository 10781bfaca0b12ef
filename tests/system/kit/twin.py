"""A folder for the runs of tests/twin."""

import pathlib
import tempfile

import pytest


@pytest.fixture(name="folder")
def fixture_folder():
    """pytest's own folder has too long a path for the sockets of the guests."""
    with tempfile.TemporaryDirectory(prefix="twin.", dir="/tmp") as name:
        yield pathlib.Path(name)
