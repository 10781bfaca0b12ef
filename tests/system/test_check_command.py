"""tools/check as a command: wrong arguments, missing rights, a stop and a resumption."""

import os
import pathlib
import re
import shutil
import signal
import subprocess

import pytest

from daemon import BUILD, SOURCE
from netconf import wait_for

# A build that takes long, and whose daemon leaves the group of processes.
CMAKE = """#!/bin/sh
setsid sleep 600 &
echo $$ $! >pids.new && mv pids.new pids
exec sleep 600
"""
# A release tier of two tests, which the argument 'stop' kills after the first one.
TWO_TESTS = """mode=release word= work=$PWD/build/check-release
source tests/check/jobs
check first true
[ "$0" != stop ] || kill -KILL $$
check second true
summarise
"""
GUESTS = """import os, pytest
@pytest.mark.guests
@pytest.mark.parametrize("name", ["busy", "other"])
def test_it(name):
    os.system(f"echo {name} >>log; sleep 2; echo {name} >>log")
"""
IN_A_CONTAINER = ["setpriv", "--inh-caps=-all", "--bounding-set=-sys_admin,-net_admin"]


@pytest.fixture(name="tree")
def fixture_tree(tmp_path):
    """A tree without tests."""
    for folder in ("yang", "integrations/ansible"):
        (tmp_path / folder).mkdir(parents=True)
    for file in ("tools/check", "tools/demo", ".ci/run", "tests/check/jobs", "tests/check/digest",
                 "tests/lab/namespaces", "tests/system/summary.py", "tests/system/engine_tests.py"):
        (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(SOURCE / file, tmp_path / file)
    for name, text in (("packages", "#!/bin/sh\ntouch installed\nexit 1\n"), ("cmake", CMAKE)):
        (tmp_path / "tools" / name).write_text(text)
        (tmp_path / "tools" / name).chmod(0o755)
    return tmp_path


@pytest.mark.parametrize("arguments, status", [
    ("--help", 0), ("long vrrp", 2), ("--coverage x", 2), ("--alone", 2), ("--lang", 2),
    ("--turns 3/2", 2), ("--engines 0/2", 2), ("--turns x", 2), ("vrpr", 1), ("--costs vrpr", 1)])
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


@pytest.mark.parametrize("command, goes_on", [
    ("tools/check", True), ("tools/demo", True), ("tools/demo --keep", True),
    ("tools/check long", False), ("tools/demo cluster", False), (".ci/run", False)])
def test_a_container_hears_of_its_missing_rights_before_apt_runs(tree, command, goes_on):
    done = subprocess.run([*IN_A_CONTAINER, *command.split()], cwd=tree, capture_output=True,
                          text=True, check=False, timeout=60)
    assert "CAP_SYS_ADMIN and CAP_NET_ADMIN" in (done.stdout if goes_on else done.stderr)
    assert done.returncode != 0 and (tree / "installed").exists() == goes_on


def test_a_guest_runs_in_a_container_and_ends_with_the_lab():
    with subprocess.Popen([*IN_A_CONTAINER, SOURCE / "tools/lab", "--", "sh", "-c",
                           'modprobe ip_vs && echo "$LAB_SHARE" && sleep 600'],
                          stdout=subprocess.PIPE, text=True) as lab:
        folder = pathlib.Path(lab.stdout.readline().strip()).parent
        assert folder.name.startswith("noria-lab.")
        search = ["pgrep", "-f", f"uml_dir={folder}/"]
        assert subprocess.call(search) == 0
        lab.kill()
    wait_for(lambda: subprocess.call(search) == 1, "the guest to end")
    shutil.rmtree(folder)


def test_the_demonstration_on_loopback_needs_no_namespace(monkeypatch):
    monkeypatch.setenv("NORIA_BUILD", str(BUILD.resolve()))
    shown = subprocess.check_output([*IN_A_CONTAINER, SOURCE / "tests/demo/loopback"], text=True)
    assert "No traffic was forwarded" in shown.splitlines()[-1]


def test_the_release_tier_resumes_until_it_passes_or_the_tree_changes(tree):
    def run(argument):
        output = subprocess.run(["bash", "-c", TWO_TESTS, argument], cwd=tree, capture_output=True,
                                text=True, check=False, timeout=60).stdout
        return re.findall(r"^(?:ok +)?(first|second|\d+ passed)", output, re.M)

    assert run("stop") == ["first"]
    assert run("finish") == ["second", "2 passed"]
    assert run("stop") == ["first"]
    (tree / "new.c").touch()
    assert run("finish") == ["first", "second", "2 passed"]


def test_a_skipped_unit_test_fails_in_ci(tree):
    script = """mode=smoke word= work=$PWD/build/check-smoke
                source tests/check/jobs && check unit echo '[  SKIPPED ] needs_root' && summarise"""
    done = subprocess.run(["bash", "-c", script], cwd=tree, capture_output=True, text=True,
                          check=False, timeout=60, env={**os.environ, "CI": "true"})
    assert done.returncode == 1 and "unit::needs_root: CI skips nothing" in done.stdout


def add_tests(tree, **files):
    shutil.copytree(SOURCE / "tests/system", tree / "tests/system", dirs_exist_ok=True,
                    ignore=shutil.ignore_patterns("test_*", "kit", "scenes", "*_guests.*"))
    for name, text in files.items():
        (tree / f"tests/system/{name}.py").write_text(text)


@pytest.mark.crashes("noriad", signal.SIGSEGV)  # this run sees the crashes of the inner one
@pytest.mark.parametrize("planted, reason", [
    ("pass", None),
    ("os.system(f'ulimit -c 0; cp /bin/sh {tmp_path}/noriad; {tmp_path}/noriad -c \"{SEGV}\"')",
     "noriad has died by signal 11"),
    ("pytest.skip('planted')", "CI skips nothing: planted"),
    ("os._exit(0)", "it did not run")], ids=["nothing", "crash", "skip", "no result"])
def test_ci_runs_each_due_batch_once_and_fails_on_a_planted_fault(tree, planted, reason):
    """Two jobs share two batches. The third batch costs more than the budget, and is not due."""
    add_tests(tree, test_one="import os, pytest\nSEGV = r'kill -11 \\$$'\n"
                             f"def test_it(tmp_path): {planted}\n",
              test_two="def test_it(): open('ran', 'a').write('once')\n",
              test_dear="def test_it(): assert False\n")
    (tree / "tests/system/costs").write_text(
        "1 1 1 test_one.py\n1 1 1 test_two.py\n99999 1 1 test_dear.py\n")
    script = """git init -q && git add tests/system/test_dear.py
                git -c user.name=t -c user.email=t@noria.invalid commit -qm t
                mode=long work=$PWD/build/check-long && source tests/check/jobs
                selection=(--batches=due) && plan && start_system_tests; wait; summarise"""
    done = subprocess.run(["bash", "-c", script], cwd=tree, capture_output=True, text=True,
                          check=False, timeout=120, env={**os.environ, "CI": "true"})
    assert done.returncode == bool(reason), done.stdout
    assert not reason or f"test_one.py::test_it: {reason}" in done.stdout
    assert "share 1 of 12 was due (FILE:CASES; * changed lately)\n*dear:1\n" in done.stdout
    assert (tree / "ran").read_text() == "once"


def test_no_guest_runs_beside_a_batch_with_busy_guests(tree):
    add_tests(tree, test_one=GUESTS)
    (tree / "tests/system/costs").write_text(
        "999 1 1 test_one.py::test_it[busy]\n1 1 1 test_one.py::test_it[other]\n")
    script = """mode=long work=$PWD/build/check-long && source tests/check/jobs
                plan && start_system_tests; wait; summarise"""
    subprocess.run(["bash", "-c", script], cwd=tree, check=True, timeout=120)
    first, second, *_ = (tree / "log").read_text().split()
    assert first == second


def test_a_container_gets_a_plan_and_the_reason_of_each_skip(tree):
    add_tests(tree, test_one="def test_one(): pass\n")
    script = """mode=smoke work=$PWD/build/check-smoke no_namespaces=$(tests/lab/namespaces)
                source tests/check/jobs && plan && summarise"""
    done = subprocess.run([*IN_A_CONTAINER, "bash", "-c", script], cwd=tree, capture_output=True,
                          text=True, check=False, timeout=60, env={**os.environ, "CI": ""})
    assert "test_one.py: namespaces need CAP_SYS_ADMIN and CAP_NET_ADMIN" in done.stdout
