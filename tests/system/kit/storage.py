"""A node with LVM, and faults for it and for DRBD: a slow store, and disks without identity."""

import contextlib
import pathlib
import threading

import pytest

from faults import steps_traced
from netconf import wait_for
from shared_storage import StorageNode
from volume import run


@contextlib.contextmanager
def storing(node, content, applied):
    """Edit running, and wait until it is applied; it waits for the disk then, until the end."""
    def edit(content):
        with node.daemon.session(timeout=60) as session:
            session.edit(content, target="running")

    def edit_first():
        with contextlib.suppress(EOFError):  # the agent is killed
            edit(content)

    # Before the write: a record that is written counts at the next start, synchronised or not.
    with steps_traced(node.daemon, ("delay_enter=5000000", "write", 1)):
        first = threading.Thread(target=edit_first)
        first.start()
        wait_for(applied, "the change to be applied")
        yield edit
        first.join()


@contextlib.contextmanager
def without_identity(tmp_path, *disks):
    """The name of a loop device's file stands for a serial number."""
    files = [f"/sys/block/{pathlib.Path(disk).name}/loop/backing_file" for disk in disks]
    (tmp_path / "empty").touch()
    for file in files:
        run("mount", "--bind", tmp_path / "empty", file)
    try:
        yield
    finally:
        run("umount", *files)


@pytest.fixture(name="running", scope="module")
def fixture_running(tmp_path_factory):
    with StorageNode(tmp_path_factory.mktemp("node")).at_work() as node:
        yield node
