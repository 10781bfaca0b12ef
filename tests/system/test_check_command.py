"""tools/check as a command: wrong arguments, and an interruption, in a tree without tests."""

import os
import pathlib
import shutil
import signal
import subprocess

import pytest

from daemon import SOURCE
from netconf import wait_for

pytestmark = pytest.mark.once

# A build that takes long, and whose daemon leaves the group of processes.
CMAKE = """#!/bin/sh
setsid sleep 600 &
echo $$ $! >pids.new && mv pids.new pids
exec sleep 600
"""


@pytest.fixture(name="tree")
def fixture_tree(tmp_path):
    for folder in ("tools", "tests", "yang", "integrations/ansible"):
        (tmp_path / folder).mkdir(parents=True)
    shutil.copy(SOURCE / "tools" / "check", tmp_path / "tools")
    for name, text in (("packages", "#!/bin/sh\ntouch installed\nexit 1\n"), ("cmake", CMAKE)):
        (tmp_path / "tools" / name).write_text(text)
        (tmp_path / "tools" / name).chmod(0o755)
    return tmp_path


@pytest.mark.parametrize("arguments, status", [
    ("--help", 0), ("long vrrp", 2), ("--times x", 2), ("--sample vrrp", 2), ("--lang", 2),
    ("vrpr", 1)])
def test_the_check_installs_nothing_for_wrong_arguments(tree, arguments, status):
    done = subprocess.run(["./check", *arguments.split()], cwd=tree / "tools", capture_output=True,
                          check=False, timeout=60)
    assert done.returncode == status and (done.stderr if status == 2 else done.stdout)
    assert not (tree / "installed").exists()


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGHUP], ids=["Ctrl-C", "hang-up"])
def test_an_interrupted_check_ends_its_build_and_its_daemons(tree, number):
    check = subprocess.Popen(["env", "--default-signal", tree / "tools" / "check", "quick"],
                             env={"PATH": f"{tree}/tools:{os.environ['PATH']}"})
    wait_for((tree / "pids").exists, "the build to begin")
    check.send_signal(number)
    assert check.wait(60) == 130
    folders = [pathlib.Path(f"/proc/{pid}/cwd") for pid in (tree / "pids").read_text().split()]
    wait_for(lambda: not any(folder.exists() for folder in folders), "both processes to end")
