"""tools/drill: its lists of steps without guests, and one short day with them."""

import itertools
import os
import subprocess
import sys

import pytest

from daemon import BUILD, SOURCE

DRILL = SOURCE / "tools" / "drill"
sys.path.append(str(SOURCE / "tests" / "drill"))

from day import odds_of  # noqa: E402
from excuses import Excuses  # noqa: E402
from group_ledger import ACKNOWLEDGED, REFUSED, Ledger, Write  # noqa: E402
from plan import Step, draw, parse, shrink  # noqa: E402
from sharing import merge  # noqa: E402
from world import Failure  # noqa: E402

NUMBERED = [Step("step", (("number", str(number)),)) for number in range(100)]


def drill(*arguments):
    return subprocess.run([DRILL, *arguments], stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, check=False, env={**os.environ, "NORIA_BUILD": str(BUILD)})


def first_steps(seed, scene="pair"):
    return [str(step) for step in itertools.islice(draw(seed, odds_of(scene)), 200)]


def needs(*numbers):
    """A day that fails if it has all of some steps."""
    return lambda steps: all(NUMBERED[number] in steps for number in numbers)


def test_a_seed_gives_the_same_steps_in_every_process():
    program = "import test_drill; print(test_drill.first_steps(7))"
    for hash_seed in ("1", "2"):
        printed = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True,
                                 check=True, cwd=SOURCE / "tests" / "system",
                                 env={**os.environ, "PYTHONHASHSEED": hash_seed}).stdout
        assert printed == f"{first_steps(7)}\n"
    assert first_steps(7) != first_steps(8)


@pytest.mark.parametrize("scene", ["pair", "directors", "pair-no-group", "dlm", "sanlock"])
def test_steps_are_read_as_they_are_printed(scene):
    lines = first_steps(1, scene)
    read_scene, steps = parse(f"scene {scene}\n" + "\n    # a command\n".join(lines))
    assert (read_scene, [str(step) for step in steps]) == (scene, lines)


@pytest.mark.parametrize("numbers", [(99,), (98, 99), (0, 99), (3, 40, 41, 77, 99)])
def test_the_shrinker_keeps_only_the_steps_that_matter(numbers):
    assert shrink(NUMBERED, needs(*numbers), lambda: True) == [NUMBERED[at] for at in numbers]


def test_the_shrinker_stops_when_its_time_is_over():
    trials = []

    def fails(steps):
        trials.append(steps)
        return needs(60, 99)(steps)
    shortest = shrink(NUMBERED, fails, lambda: len(trials) < 6)
    assert len(trials) == 6
    assert needs(60, 99)(shortest) and len(shortest) < len(NUMBERED)


def test_a_failure_that_does_not_come_again_keeps_all_its_steps():
    assert shrink(NUMBERED, lambda steps: False, lambda: True) == NUMBERED


@pytest.mark.parametrize("text, complaint", [
    ("node-join", "the first line has to be 'scene NAME'"),
    ("scene other", "there is no scene other"),
    ("scene dlm\nvolume-mend-link", "the scene dlm has no step volume-mend-link"),
    ("scene pair-no-group\nmember-hand-over node=1", "has no step member-hand-over"),
    ("scene pair\nnode-boot node=3", "the step is: node-boot node=1|2")])
def test_a_wrong_file_is_refused_before_any_guest_boots(tmp_path, text, complaint):
    (tmp_path / "steps").write_text(text)
    done = drill("--replay", tmp_path / "steps")
    assert done.returncode == 2 and complaint in done.stderr


def test_the_records_of_two_members_merge():
    base = {"kept": 1, "changed": 1, "deleted": 1}
    assert merge(base, {**base, "changed": 2}, {"kept": 1, "changed": 1, "new": 3}) == {
        "kept": 1, "changed": 2, "new": 3}


def test_a_failed_rollback_without_an_injected_fault_fails_the_day():
    with pytest.raises(Failure, match="rollback-failed for volume, and no fault was injected"):
        Excuses({"volume": ("volume",)}).give("node-1", {"volume"}, "")


def test_a_failed_rollback_excuses_one_engine_while_its_alarm_stands():
    excuses = Excuses({"volume": ("volume",), "shared": ("storage",)})
    excuses.give("node-1", {"storage"}, "/srv is busy")
    assert excuses.covers("shared own size") and not excuses.covers("volume web up")
    excuses.end_step({"shared own size"})
    assert excuses.covers("shared own size") and not excuses.covers("shared own mount")
    excuses.standing.clear()
    assert not excuses.covers("shared own size")
    assert excuses.given == 1


@pytest.mark.guests
def test_a_short_day_passes(tmp_path):
    done = drill("--seeds", "1", "--steps", "15", "--shrink", "0", "--logs", tmp_path,
                 "--without", "planned-")
    print(done.stdout, done.stderr)
    for file in tmp_path.glob("*/commands"):
        print(file.read_text())
    assert done.stdout.endswith("1 passed, 0 failed\n") and done.returncode == 0


@pytest.mark.guests
def test_a_short_day_of_directors_passes(tmp_path):
    done = drill("--scene", "directors", "--steps", "20", "--shrink", "0", "--logs", tmp_path,
                 "--without", "traffic-synchronise", "--without", "planned-",
                 "--without", "machine-")  # their deadlines need a machine that is not overloaded
    print(done.stdout, done.stderr, *(file.read_text() for file in tmp_path.glob("*/commands")))
    assert done.stdout.endswith("1 passed, 0 failed\n") and done.returncode == 0


@pytest.mark.guests
def test_planned_moves_bring_no_volume_back_behind_a_port_that_does_not_forward(tmp_path):
    """The instance gives way to its volume's primary, and the take-back has to go on waiting."""
    (tmp_path / "steps").write_text("scene pair\nplanned-blocked-port how=take-back wait=0")
    done = drill("--replay", tmp_path / "steps", "--shrink", "0", "--keep", "--logs", tmp_path)
    commands = "".join(file.read_text() for file in tmp_path.glob("*/commands"))
    print(done.stdout, done.stderr, commands)
    assert done.stdout.endswith("1 passed, 0 failed\n") and done.returncode == 0
    assert "(the take-back of node-1 is moving)" in commands


@pytest.mark.guests
def test_a_short_day_of_nftables_passes(tmp_path):
    (tmp_path / "steps").write_text("""scene limits
        limits-allow server=four value=stranded way=plain
        limits-source-nat server=four value=on way=killed
        limits-disturb how=reload""")
    done = drill("--replay", tmp_path / "steps", "--shrink", "0", "--logs", tmp_path)
    print(done.stdout, done.stderr, *(file.read_text() for file in tmp_path.glob("*/commands")))
    assert done.stdout.endswith("1 passed, 0 failed\n") and done.returncode == 0


@pytest.mark.guests
def test_a_short_day_of_ecmp_passes(tmp_path):
    (tmp_path / "steps").write_text("""scene ecmp
        ecmp-drain name=alpha how=drain
        ecmp-fail name=bravo part=bird how=killed
        ecmp-drain-last name=charlie
        ecmp-all-well""")
    done = drill("--replay", tmp_path / "steps", "--shrink", "0", "--logs", tmp_path)
    print(done.stdout, done.stderr, *(file.read_text() for file in tmp_path.glob("*/commands")))
    assert done.stdout.endswith("1 passed, 0 failed\n") and done.returncode == 0


def test_the_ledger_of_a_group_finds_what_is_lost_or_left():
    ledger = Ledger()
    ledger.writes = [Write("a", "weight", "1", set(), {"a"}, ACKNOWLEDGED),
                     Write("b", "weight", "2", {"a"}, {"a", "b"}, ACKNOWLEDGED),
                     Write("c", "weight", "3", {"a"}, {"a", "c"}, ACKNOWLEDGED),
                     Write("d", "weight", "4", {"a"}, {"a"}, REFUSED)]
    assert not list(ledger.misplaced({"alpha": {"a", "b"}, "bravo": {"a", "c"}}))
    assert list(ledger.misplaced({"alpha": {"a", "b", "d"}})) == [
        "c was acknowledged, and no member has it", "d was refused, and alpha has it"]
    assert list(ledger.wrong_leaves({"a", "b"}, {"weight": "1"})) == ["weight is 1, not 2"]
    assert "no conflict" in next(ledger.wrong_leaves({"a", "b", "c"}, {"weight": "2"}))
    ledger.decide("", {"weight": "2"}, [{"weight": "2"}, {"weight": "3"}])
    assert not list(ledger.wrong_leaves({"a", "b", "c"}, {"weight": "2"}))


def test_the_ledger_of_a_group_finds_a_right_that_has_returned():
    ledger, rule = Ledger(), "nacm:rule"
    ledger.writes = [Write(mark, rule, value, knew, {mark, *knew}, is_right=True)
                     for mark, value, knew in (("a", "given", set()), ("b", None, {"a"}),
                                               ("apart", "given", set()), ("c", "given", {"b"}))]
    assert "b has taken" in next(ledger.returned_rights({"a", "b", "apart"}, {rule}))
    assert not list(ledger.returned_rights({"a", "b", "c"}, {rule}))
    ledger.decide("/ietf-netconf-acm:nacm", {}, [])
    assert not list(ledger.returned_rights({"a", "b", "apart"}, {rule}))


@pytest.mark.skipif(os.geteuid() != 0, reason="members need namespaces, and so root")
def test_a_short_day_of_a_group_passes(tmp_path):
    (tmp_path / "steps").write_text("""scene group
        group-commit node=1 what=member-value other=2 way=plain
        group-order node=2 host=198.51.100.12 kind=override-weight-tag
        group-order node=1 host=198.51.100.12 kind=force-down
        group-order node=1 host=198.51.100.12 kind=drain-tag
        group-order node=2 host=198.51.100.12 kind=override-weight
        group-change-shop node=1 host=198.51.100.12 what=rename
        group-change-shop node=2 host=198.51.100.13 what=delete-and-add
        group-order node=1 host=198.51.100.12 kind=resume-tag
        group-toggle-right node=2 right=netconf-server:ann
        group-commit-apart node=1 what=entry other=2 against=entry then=wait
        group-all-well""")
    done = drill("--replay", tmp_path / "steps", "--shrink", "0", "--logs", tmp_path)
    print(done.stdout, done.stderr, *(file.read_text() for file in tmp_path.glob("*/commands")))
    assert done.stdout.endswith("1 passed, 0 failed\n") and done.returncode == 0
