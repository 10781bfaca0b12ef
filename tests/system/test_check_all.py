"""'tools/check all' runs each part once, resumes, and says what remains. Its parts are fakes."""

import os
import platform
import re
import shutil
import signal
import subprocess

import pytest

from daemon import SOURCE
from netconf import wait_for

ON_TRIXIE = platform.freedesktop_os_release().get("VERSION_CODENAME") == "trixie"
PARTS = ["smoke", "long", "release", "bad_day", *([] if ON_TRIXIE else ["--engines"]),
         "--other-systems"]
PART = """#!/bin/sh
echo "$1 ${CI:-} $NORIA_RESUME" >>build/ran
[ "$1" != "${HANGS:-}" ] || exec sleep 600
[ "$1" != "${EDITS:-}" ] || echo more >>source
[ "$1" != "${FAILS:-}" ]
"""


@pytest.fixture(name="clone")
def fixture_clone(tmp_path):
    shutil.copytree(SOURCE / "tests/check", tmp_path / "tests/check")
    (tmp_path / "tools").mkdir()
    (tmp_path / "tools/check").write_text(PART)
    (tmp_path / "tools/check").chmod(0o755)
    return tmp_path


def begin(clone, **parts):
    (clone / "build").mkdir(exist_ok=True)
    (clone / "build/ran").write_text("")
    return subprocess.Popen(["tests/check/all"], cwd=clone, env={**os.environ, **parts},
                            stdout=subprocess.PIPE, text=True)


def end(clone, process):
    """The exit status, the parts that ran, and those that are said to remain."""
    said = process.communicate(timeout=60)[0]
    ran = [line.split()[0] for line in (clone / "build/ran").read_text().splitlines()]
    return process.returncode, ran, re.findall("^remaining: (.*)", said, re.M)


def test_all_parts_run_once_for_one_tree(clone):
    assert end(clone, begin(clone)) == (0, PARTS, [])
    assert (clone / "build/ran").read_text().splitlines()[:3] == [
        "smoke true yes", "long true yes", "release  yes"]
    assert end(clone, begin(clone)) == (0, [], [])
    (clone / "source").write_text("changed")
    assert end(clone, begin(clone)) == (0, PARTS, [])


def test_a_failed_part_holds_no_other_part_up_and_remains(clone):
    assert end(clone, begin(clone, FAILS="long")) == (1, PARTS, ["long"])
    assert end(clone, begin(clone)) == (0, ["long"], [])


@pytest.mark.parametrize("stop", [signal.SIGINT, signal.SIGTERM])
def test_a_stopped_check_ends_its_part_and_resumes_there(clone, stop):
    process = begin(clone, HANGS="release")
    wait_for(lambda: "release" in (clone / "build/ran").read_text(), "the part")
    process.send_signal(stop)
    assert end(clone, process) == (1, PARTS[:3], PARTS[2:])
    assert end(clone, begin(clone)) == (0, PARTS[2:], [])


def test_a_part_does_not_count_if_a_file_changes_meanwhile(clone):
    assert end(clone, begin(clone, EDITS="long")) == (1, PARTS[:2], PARTS[1:])
