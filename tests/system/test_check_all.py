"""'tools/check all' runs each part once, records its pass, and says what remains."""

import os
import re
import shutil
import signal
import subprocess

import pytest

from daemon import SOURCE
from netconf import wait_for

CI, PARTS = ["smoke", "long"], ["smoke", "long", "release", "bad_day"]
PART = """#!/bin/sh
echo "$1 ${CI:-} $NORIA_PART" >>build/ran
[ "$1" != "${HANGS:-}" ] || exec sleep 600
[ "$1" != "${EDITS:-}" ] || echo more >>source
[ "$1" != "${REFUSES:-}" ] || exit 2
[ "$1" != "${FAILS:-}" ]
"""


def commit(clone, file, text):
    (clone / file).parent.mkdir(exist_ok=True)
    (clone / file).write_text(text)
    subprocess.run("git add . && git -c user.name=t -c user.email=t@noria.invalid commit -qm t",
                   shell=True, cwd=clone, check=True)


@pytest.fixture(name="clone")
def fixture_clone(tmp_path):
    """Its parts are fakes."""
    for folder in ("tools", "build", "tests/check"):
        (tmp_path / folder).mkdir(parents=True)
    shutil.copy(SOURCE / "tools/check", tmp_path / "tools")
    shutil.copy(SOURCE / "tests/check/all.py", tmp_path / "tests/check")
    (tmp_path / "tests/check/passes").write_text("# passes\n")
    (tmp_path / "tests/check/parts").write_text("".join(
        f"{part} {'CI=true ' * (part in CI)}sh part {part}\n" for part in PARTS))
    (tmp_path / "part").write_text(PART)
    (tmp_path / ".gitignore").write_text("build\n")
    subprocess.run(["git", "init", "-q"], cwd=tmp_path, check=True)
    commit(tmp_path, "debian/changelog", "noria (1.0.0) unstable; urgency=medium\n")
    return tmp_path


def begin(clone, *arguments, **parts):
    (clone / "build/ran").write_text("")
    return subprocess.Popen(["tools/check", "all", *arguments], cwd=clone,
                            env={**os.environ, **parts}, stdout=subprocess.PIPE, text=True)


def end(clone, process):
    """The exit status, the parts that ran, and those that are said to remain."""
    said = process.communicate(timeout=60)[0]
    ran = [line.split()[0] for line in (clone / "build/ran").read_text().splitlines()]
    table = said.partition("has to run\n")[2].splitlines()[:len(PARTS)]
    return process.returncode, ran, [row.split()[0] for row in table if row[54:].strip()]


def test_all_parts_run_once_for_one_version(clone):
    assert end(clone, begin(clone, CI="true")) == (0, PARTS, [])
    assert (clone / "build/ran").read_text().splitlines()[:3] == [
        "smoke true smoke", "long true long", "release  release"]
    assert end(clone, begin(clone)) == (0, [], [])
    commit(clone, "debian/changelog", "noria (1.1.0) unstable; urgency=medium\n")
    assert end(clone, begin(clone)) == (0, PARTS, [])


def test_a_failed_part_holds_no_other_part_up_and_remains(clone):
    assert end(clone, begin(clone, FAILS="long")) == (1, PARTS, ["long"])
    assert end(clone, begin(clone)) == (0, ["long"], [])


def test_after_a_mend_only_ci_and_the_failed_part_run(clone):
    assert end(clone, begin(clone, FAILS="release")) == (1, PARTS, ["release"])
    commit(clone, "source", "mended")
    assert end(clone, begin(clone)) == (0, [*CI, "release"], [])


def test_a_named_part_runs_again_and_its_failure_outlasts_its_pass(clone):
    end(clone, begin(clone))
    assert end(clone, begin(clone, "bad_day", FAILS="bad_day")) == (1, ["bad_day"], ["bad_day"])
    assert end(clone, begin(clone)) == (0, ["bad_day"], [])


def test_a_part_that_cannot_begin_keeps_its_pass(clone):
    end(clone, begin(clone))
    assert end(clone, begin(clone, "release", "bad_day", REFUSES="release")) == (1, ["release"], [])


def test_the_status_of_a_fresh_clone_counts_the_commits_to_the_product(clone, tmp_path_factory):
    end(clone, begin(clone, "release"))
    passed = subprocess.check_output(["git", "rev-parse", "HEAD"], cwd=clone, text=True)[:8]
    for file in ("source", "tests/one", "docs/page", "NEWS.md", "other"):
        commit(clone, file, "changed")
    fresh = tmp_path_factory.mktemp("fresh")
    subprocess.run(["git", "clone", "-q", clone, fresh], check=True)
    said = subprocess.check_output([fresh / "tools/check", "all", "--status"], text=True)
    assert re.search(rf"^release +{passed} +[-\d]+ +0 +2$", said, re.M), said
    assert re.search(r"^bad_day +- +no pass$", said, re.M) and not (fresh / "build").exists()


@pytest.mark.parametrize("stop", [signal.SIGINT, signal.SIGTERM])
def test_a_stopped_check_ends_its_part_and_resumes_there(clone, stop):
    process = begin(clone, HANGS="release")
    wait_for(lambda: "release" in (clone / "build/ran").read_text(), "the part")
    process.send_signal(stop)
    assert end(clone, process) == (1, PARTS[:3], PARTS[2:])
    assert end(clone, begin(clone)) == (0, PARTS[2:], [])


def test_a_part_does_not_count_if_a_file_changes_meanwhile(clone):
    assert end(clone, begin(clone, EDITS="long")) == (1, PARTS[:2], PARTS)
    assert re.findall(r"^\w+", (clone / "tests/check/passes").read_text(), re.M) == ["smoke"]


def test_nothing_runs_for_a_wrong_name_or_before_a_commit(clone):
    assert end(clone, begin(clone, "relaese")) == (2, [], [])
    (clone / "source").write_text("new")
    assert end(clone, begin(clone)) == (2, [], [])


def find_in_parts(pattern):
    found = re.findall(pattern, (SOURCE / "tests/check/parts").read_text(), re.M)
    return sorted(word for words in found for word in words.split())


@pytest.mark.parametrize("option", ["--turns", "--engines"])
def test_the_parts_have_each_piece(option):
    pieces = find_in_parts(rf"{option} (\S+)$")
    assert pieces and set(pieces) == {f"{n + 1}/{len(pieces)}" for n in range(len(pieces))}


@pytest.mark.parametrize("test, file, table", [
    ("bad_day", "bad_day_play.py", "ROWS"), ("test_first_year", "year_play.py", "RECIPES")])
def test_the_parts_have_each_row_once(test, file, table):
    rows = re.search(rf"^{table} = {{(.*?)}}", (SOURCE / "tests/twin" / file).read_text(),
                     re.M | re.S)[1]
    assert find_in_parts(rf"ONLY='(.*)' tools/check {test}$") == sorted(re.findall('"(.*?)"', rows))


def test_the_parts_have_each_test_that_needs_the_machine_for_itself():
    words = tuple(find_in_parts(r"tools/check (test_\w+)$"))
    files = [file.name for file in (SOURCE / "tests/system").glob("test_*.py")
             if re.search(r"pytest\.mark\.solo\b", file.read_text())]
    assert files and [file for file in files if not file.startswith(words)] == []
