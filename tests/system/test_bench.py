"""tools/bench --tiny finds a benchmark that has rotted, and pair-growth a cell that has grown."""

import os
import re
import runpy
import shutil
import subprocess

import pytest

from daemon import BUILD, SOURCE

LIMITS = runpy.run_path(str(SOURCE / "tests/bench/pair_limits.py"))


def write_program(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def run_tiny(tree, build, *names):
    """The exit status, the lines of results, and all output. The tool's copy installs nothing."""
    write_program(tree / "tools/packages", "#!/bin/sh\n")
    done = subprocess.run([shutil.copy(SOURCE / "tools/bench", tree / "tools"), "--tiny", *names],
                          env={**os.environ, "NORIA_BUILD": str(build)}, capture_output=True,
                          text=True, check=False)
    results = [re.sub(r" \d+ s$", "", line) for line in done.stdout.splitlines()
               if not line.startswith(" ")]
    return done.returncode, results, done.stdout


def test_a_set_up_without_effect_fails_the_tiny_run(tmp_path):
    """This agent gets no virtual servers from its file. Only the first benchmark has them there."""
    (tmp_path / "tests").symlink_to(SOURCE / "tests")
    write_program(tmp_path / "build/noriad",
                  '#!/bin/sh\nsed -i "s|<virtual-servers.*</virtual-servers>||" "$2"\n'
                  f'exec {BUILD.resolve()}/noriad "$@"\n')
    status, results, output = run_tiny(tmp_path, tmp_path / "build", "size", "private-candidate")
    assert (status, results) == (1, ["FAIL size", "ok private-candidate", "1 passed, 1 failed"]), \
        output
    assert "fewer than the 200 virtual servers" in output
    assert "private over shared" not in output


@pytest.mark.parametrize("program, passes", [
    ("print('ratio 99.5')", True),
    ("print('ratio 0.5'); print('more')", False),
    ("print('ratio 0.5'); exit(1)", False),
    ("", False)])
def test_a_tiny_run_must_end_with_a_ratio_of_any_size(tmp_path, program, passes):
    write_program(tmp_path / "tests/bench/size.py", program)
    assert run_tiny(tmp_path, BUILD, "size")[:2] == (
        (0, ["ok size", "1 passed, 0 failed"]) if passes
        else (1, ["FAIL size", "0 passed, 1 failed"]))


@pytest.mark.parametrize("shape, operation, time, memory, passes", [
    ("bind-address", "entry", 9.3, 1, True),
    ("bind-address", "entry", 12.1, 1, False),
    ("bind-address", "entry", 1, 12.1, False),
    ("bind-address", "status", 2.1, 1, False),
    ("virtual-servers", "entry", 2, 2, True),
    ("virtual-servers", "entry", 2.1, 1, False),
    ("virtual-servers", "entry", 1, 2.1, False),
    ("addresses", "entry", 2.2, 1, True),
    ("addresses", "entry", 3.1, 1, False)])
def test_only_an_accepted_cell_may_grow_more(shape, operation, time, memory, passes):
    assert (LIMITS["cell_ratio"](shape, operation, time, memory) <= LIMITS["GOAL"]) == passes
