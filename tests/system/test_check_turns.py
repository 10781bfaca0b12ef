"""The costly files take turns in CI, within a budget (turns.py)."""

import subprocess

import pytest

import summary
import turns
from daemon import SOURCE
from turns import Cost

COSTS = turns.read_costs()
ESTIMATES = {name: cost.processor for name, cost in COSTS.items()}
TURNS = range(turns.SHARES)
FILES = sorted({name.partition("::")[0] for name in COSTS})
# A hundred cheap files, a dear guard, and more costly files than the budget takes.
SAMPLE = {**{f"test_cheap{n}.py": Cost(1, 1, 10) for n in range(100)},
          "test_access_dear.py": Cost(100, 100, 1), "test_released_dear.py": Cost(100, 100, 1),
          **{f"test_dear{n}.py": Cost(turns.BUDGET / 40, 1, 10) for n in range(120)}}


def choose(turn, changed=(), **more):
    estimates = {name: cost.processor for name, cost in SAMPLE.items()} | more
    chosen = turns.choose(estimates, SAMPLE, turn, changed)
    return chosen, sum(estimates[name] for name in chosen)


@pytest.mark.parametrize("changed", [[], FILES], ids=["no file changed", "all changed"])
def test_twelve_shares_cover_each_file_within_the_budget(changed):
    """If the budget is too small, make a test cheaper, or lower turns.CHEAP."""
    estimates = ESTIMATES | {file.name: ESTIMATES.get(file.name, 0)
                             for file in (SOURCE / "tests/system").glob("test_*.py")}
    runs = [turns.choose(estimates, COSTS, turn, changed) for turn in TURNS]
    assert len(runs) == 12 and set().union(*runs) == set(estimates)
    assert max(sum(estimates[name] for name in run) for run in runs) <= turns.BUDGET + 0.01


@pytest.mark.parametrize("turn", TURNS)
def test_cheap_files_guards_and_changed_files_run_in_each_turn(turn):
    chosen, _ = choose(turn, ["README.md", "test_dear7.py", "test_new.py"], **{"test_new.py": 20})
    assert {name for name in SAMPLE if "test_dear" not in name} < chosen
    assert {"test_dear7.py", "test_new.py"} < chosen and not set(SAMPLE) < chosen


def test_new_tests_make_no_run_longer_and_have_their_turn():
    new = {f"test_new{n}.py": 60 for n in range(100)}
    runs = [choose(turn, list(new), **new) for turn in TURNS]
    assert max(seconds for _, seconds in runs) <= turns.BUDGET + 0.01
    assert set().union(*(chosen for chosen, _ in runs)) == {*SAMPLE, *new}


def test_the_newest_changes_come_first_if_not_all_fit():
    changed = [name for name in SAMPLE if name.startswith("test_dear")]
    chosen, _ = choose(0, changed)
    assert set(changed[:20]) < chosen and not set(changed) < chosen


def test_a_new_cost_moves_few_files_to_another_share():
    before = turns.deal(SAMPLE, SAMPLE)
    after = turns.deal(SAMPLE, SAMPLE | {"test_cheap1.py": Cost(50, 1, 1)})
    moved = [name for old, new in zip(before, after) for name in set(new) - set(old)]
    assert len([name for name in moved if "dear" in name]) < turns.SHARES


def test_each_file_is_in_one_piece_of_a_release_and_stays_there():
    pieces = [turns.pick_piece(SAMPLE, number, 3) for number in (1, 2, 3)]
    assert all(pieces) and sorted(name for piece in pieces for name in piece) == sorted(SAMPLE)
    assert turns.pick_piece([*SAMPLE, "test_mend.py::test_it"], 2, 3) & set(SAMPLE) == pieces[1]


@pytest.mark.parametrize("cost, cases, guests, seconds", [
    (Cost(30, 1, 3), 3, False, 30), (Cost(30, 1, 3), 2, False, 30), (Cost(30, 1, 3), 5, False, 50),
    (Cost(3, 1, 30), 31, False, 5), (None, 4, False, 8), (None, 1, True, 150)])
def test_a_case_without_a_measured_cost_counts_too(cost, cases, guests, seconds):
    name = "test_a.py::test_guests" if guests else "test_a.py"
    assert turns.estimate(name, {name: cost} if cost else {}, cases) == seconds


def test_the_history_gives_the_share_and_the_changed_files(tmp_path):
    def add(*files):
        stream = "".join("commit refs/heads/main\ncommitter t <t@noria.invalid> 0 +0000\ndata 0\n"
                         + ("from refs/heads/main^0\n" if made and not number else "")
                         + f"M 644 inline system/{file}\ndata <<.\n{len(made) + number}\n.\n"
                         for number, file in enumerate(files))
        subprocess.run(["git", "fast-import", "--quiet"], input=stream, text=True, cwd=tmp_path,
                       check=True)
        made.extend(files)
        return turns.read_history(tmp_path / "system")

    made = []
    subprocess.run(["git", "init", "-qb", "main"], cwd=tmp_path, check=True)
    (tmp_path / "system").mkdir()
    assert add("old", "new") == (0, ["new", "old"])
    assert add(*["other"] * 17) == (0, ["other", "new", "old"])
    assert add("other")[0] == 1
    assert add(*["other"] * 21) == (2, ["other", "new"])
    assert add(*["other"] * 199)[0] == 0


def test_a_slower_machine_stores_the_seconds_of_the_first():
    costs = {name: Cost(4, 9, 2) for name in "abcd"}
    measured = {"a": Cost(8, 20, 2), "b": Cost(8, 20, 2), "c": Cost(9, 20, 2), "d": Cost(4, 7, 2),
                "new": Cost(20, 30, 1)}
    assert turns.updated(costs, measured) == costs | {"d": Cost(2, 7, 2), "new": Cost(10, 30, 1)}


def test_new_changed_and_named_files_are_measured_beside_some_known_ones():
    cases = {name: cost.cases for name, cost in SAMPLE.items()} | {"new": 1, "test_dear1.py": 11}
    names = turns.find_unmeasured(cases, SAMPLE, ["access"])
    cheap = {name for name in names if "cheap" in name}
    assert names - cheap == {"new", "test_dear1.py", "test_access_dear.py"}
    assert turns.YARDSTICKS <= len(cheap) < 2 * turns.YARDSTICKS


def test_only_a_batch_that_has_passed_in_each_queue_has_a_cost(tmp_path):
    (tmp_path / "1").write_text(
        "planned\tsystem/a.py\t3\nplanned\tsystem/b.py\t3\ncost\trelease-host/a.py\t2 1.0 0.5 9\n"
        "cost\tclang-host/a.py\t1 2.0 0.5 1\ncost\trelease-host/b.py\t2 1.0 0.5 9\n"
        "spent\trelease-host/a.py\t1.0\nspent\tclang-host/a.py\t3.5\n")
    assert summary.Results(tmp_path).costs() == {"a.py": (5, 10, 3)}
