"""The laws and the files of the bad day. 'tools/check bad_day' also plays its table in guests."""

import re
import sys
import threading
import time

import pytest

from daemon import SOURCE

TWIN = SOURCE / "tests/twin"
sys.path.append(str(TWIN))

import bad_day_laws as laws  # noqa: E402
import bad_day_run  # noqa: E402
from bad_day_table import Cell, choose_cells, read_cells, read_known, store_best  # noqa: E402

sys.path.remove(str(TWIN))

WELL, WARNING = ["well", "All is well"], ["warning", "Something is down: web (route-not-exported)"]
CRITICAL = ["critical", "Something does not serve: web (quorum-lost)"]


def result(outages=(), spans=([0, 70, *WARNING], [71, 90, *WELL]), command=None, **more):
    """A command that ends after 20 s, and a repair after 60 s."""
    commands = [{"name": "group maintenance", "done": True, "undone": False, "unseen": False,
                 "ended": 20, "until": 60, **(command or {})}]
    return {"unserved": sum(end - start for start, end in outages), "outages": outages, "lost": 0,
            "fenced": 0, "commands": commands, "slack": 3,
            "status": {"statuses": {"alpha": spans}, "outages": list(outages), "risks": [],
                       "alarms": [], "repaired": 60}, **more}


REFUSED = {"done": False}


@pytest.mark.parametrize("column, played, broken", [
    ("cannot-start maintenance", result([[5, 22]]), []),
    ("cannot-start maintenance", result([[5, 24]]), ["2-done"]),
    ("cannot-start maintenance", result([[5, 62]]), ["2-done"]),
    ("cannot-start maintenance", result([[40, 50]]), ["2-done"]),
    ("cannot-start maintenance", result([[61, 65]]), []),
    ("cannot-start maintenance", result([[5, 55]], command=REFUSED), []),
    ("cannot-start maintenance", result([[5, 62]], command=REFUSED), ["3-refused"]),
    ("cannot-start maintenance", result([[5, 62]], [[0, 90, *WELL]], REFUSED),
     ["1-status", "3-refused"]),
    ("slip wrong-commit", result([[5, 62]], command={"unseen": True}), []),
    ("wide-job patch", result(lost=1), ["2-work"]),
    ("shell maintenance", result(fenced=1), ["2-work"]),
    ("outage repair", result([[0, 22]], command=REFUSED), ["4-guard"]),
    ("outage repair", result([[0, 60]], commands=[], down=[0, 40]), ["1-status"]),
    ("outage repair", result([[0, 60]], [[0, 30, *WARNING], [31, 65, *CRITICAL]], commands=[],
                             down=[0, 40]), []),
    ("stray-syns take-back", result(command=REFUSED), ["4-guard"]),
    ("stray-syns take-back", result(command={"undone": True}), ["4-guard"]),
    ("stray-syns take-back", result(spans=[[0, 60, *CRITICAL]]), ["1-status"]),
    ("stray-syns take-back", result([[5, 15]], [[12, 16, *CRITICAL], [17, 90, *WELL]]),
     ["1-status"]),
    ("minor-down right-commit", result(command=REFUSED), ["4-guard"])])
def test_bad_day_has_one_law_for_each_false_word(column, played, broken):
    breaches = laws.find_breaches(Cell("nat", *column.split()), played)
    assert [breach.law for breach in breaches] == broken


def test_bad_day_excuses_a_blind_spot_only_for_its_outage():
    cell = Cell("nat", "minor-down", "maintenance", blind=True)
    played = result([[5, 62]], [[0, 90, *WELL]], REFUSED, lost=1)
    breaches = laws.find_breaches(cell, played, 1)
    assert [breach.law for breach in breaches] == ["2-work", "4-guard", "5-releases"]


@pytest.mark.parametrize("seconds, earlier, worse", [
    (3, 0, False), (3.1, 0, True), (60, 50, False), (60.1, 50, True), (100, None, False)])
def test_bad_day_allows_a_fifth_and_three_seconds_more(seconds, earlier, worse):
    assert laws.is_worse(seconds, earlier) == worse


class Run:
    """Stands in for the guests. Each build has the results of its plays, in their order."""

    def __init__(self, plays):
        self.plays, self.results, self.folder = plays, {}, None

    def play(self, build, words, columns):
        for column in columns:
            self.results[build, column, words[-1]] = self.plays[build].pop(0)


QUICK, SLOW, FALSE = result([[5, 6]]), result([[5, 15]]), result([[5, 62]], unserved=1)
FAILED = {"error": "set-up: waited"}


@pytest.mark.parametrize("known, this, release, complaint", [
    ([], [QUICK], [], None),
    ([], [FAILED, FAILED], [], "set-up: waited"),
    ([], [FAILED, QUICK], [], None),
    ([], [FALSE, FALSE], [], "NEW: nat shell maintenance breaks law 2"),
    ([], [FALSE, QUICK], [], None),
    ([], [FALSE, {**QUICK, "lost": 1}], [], "NEW: nat shell maintenance breaks law 2-work"),
    ([], [{**QUICK, "fenced": 1}], [], "NEW: nat shell maintenance breaks law 2-work"),
    (["2-done"], [FALSE], [], None),
    (["2-done"], [{**FALSE, "lost": 1}], [], "NEW: nat shell maintenance breaks law 2-work"),
    (["2-done"], [QUICK, QUICK], [], "GONE: nat shell maintenance keeps law 2"),
    (["2-done?"], [QUICK], [], None),
    (["2-done?"], [FALSE], [], None),
    ([], [SLOW, QUICK], [], None),
    ([], [SLOW, SLOW], [SLOW], None),
    ([], [SLOW, result([[5, 20]])], [SLOW], None),
    ([], [SLOW, SLOW], [QUICK], "NEW: nat shell maintenance breaks law 5"),
    ([], [SLOW, SLOW], [FAILED], "NEW: nat shell maintenance breaks law 5"),
    (["5-releases"], [SLOW], [QUICK], None),
    (["5-releases"], [SLOW], [SLOW], "GONE: nat shell maintenance keeps law 5")])
def test_bad_day_passes_only_with_the_known_breaches(monkeypatch, capsys, tmp_path, known, this,
                                                     release, complaint):
    monkeypatch.setattr(bad_day_run, "install_release", lambda *_: None)
    cell = Cell("nat", "shell", "maintenance", 1, "5558cfb4")
    file = tmp_path / "breaches"
    file.write_text("# a comment\nbgp outage repair 1-status not played\n" +
                    "".join(f"{cell.name} {law} a text\n" for law in known))
    table = bad_day_run.Table([cell], read_known(file))
    run = Run({"this": list(this), "last": list(release)})
    table.play_all(run)
    assert table.report(run.results) == (complaint is None)
    assert (complaint or cell.name) in capsys.readouterr().out
    assert not any(run.plays.values()), "a play is left out"


def test_bad_day_repeats_a_cell_and_plays_the_release_with_no_other_row_beside(monkeypatch):
    playing, beside, first_plays = set(), [], threading.Barrier(2, timeout=60)

    class SlowRun(Run):
        def play(self, build, words, columns):
            playing.add(words[-1])
            if len(self.results) < 2:
                first_plays.wait()
            else:
                time.sleep(0.1)  # another row would begin meanwhile
                beside.append(len(playing) - 1)
            playing.remove(words[-1])
            super().play(build, words, columns)

    monkeypatch.setattr(bad_day_run, "install_release", lambda *_: None)
    cells = [Cell(row, "shell", "maintenance", 1, "5558cfb4") for row in ("nfs", "nat")]
    bad_day_run.Table(cells, {}).play_all(SlowRun({"this": [SLOW] * 4, "last": [SLOW] * 2}),
                                          rigs=2, light={"nat"})
    assert beside == [0, 0, 0, 0]


def test_bad_day_stores_only_a_better_result(tmp_path):
    cells = [Cell("nat", "shell", "patch"), Cell("bgp", "shell", "patch", 5, "old", True),
             Cell("nfs", "shell", "patch", 5, "old"), Cell("gfs2", "shell", "patch", 5, "old")]
    file = tmp_path / "cells"
    file.write_text("# kept\n\n" + "".join(f"{cell.format()}\n" for cell in cells))
    store_best({cells[0].name: 9, cells[1].name: 4.5, cells[2].name: 5}, "new", file)
    assert read_cells(file) == [Cell("nat", "shell", "patch", 9, "new"),
                                Cell("bgp", "shell", "patch", 4.5, "new", True), *cells[2:]]
    assert file.read_text().startswith("# kept\n\n")


@pytest.mark.parametrize("fault, played, fair", [
    ("cannot-start", result([[5, 55]], command=REFUSED), True),
    ("stray-syns", result(command=REFUSED), False),
    ("cannot-start", result([[5, 62]]), False)])
def test_bad_day_takes_no_stopped_move_and_no_open_outage_for_a_best_result(fault, played, fair):
    assert laws.is_fair_best(Cell("nat", fault, "take-back"), played) == fair


def test_bad_day_plays_a_row_a_column_or_a_cell():
    def choose(words):
        return [cell.name for cell in choose_cells(cells, words.split())]

    cells = [Cell(*name.split()) for name in ("nat slip a", "nat shell b", "bgp shell b")]
    assert choose("") == choose("nat bgp") == ["nat slip a", "nat shell b", "bgp shell b"]
    assert choose("nat") == ["nat slip a", "nat shell b"]
    assert choose("shell b") == ["nat shell b", "bgp shell b"]
    assert choose("bgp shell b") == ["bgp shell b"]
    for words, message in (("nat shel", "is named shel"), ("bgp slip", "no cell")):
        with pytest.raises(ValueError, match=message):
            choose(words)


def test_bad_day_has_files_that_agree():
    """A mistake in them would show only after minutes in guests."""
    cells = {cell.name: cell for cell in read_cells()}
    assert len(cells) == len(read_cells()), "a cell has two lines"
    source = "".join(file.read_text() for file in TWIN.glob("bad_day_*.py"))
    guide = (TWIN / "README.md").read_text()
    for cell in cells.values():
        assert f'"{cell.row}": ' in source and f"`{cell.row}`" in guide
        for name in (cell.fault, cell.operation):
            assert f"def {name.replace('-', '_')}(self" in source and f"`{name}`" in guide
        assert cell.best is None or re.fullmatch("[0-9a-f]{8}", cell.release)
    for name, law in read_known():
        assert name in cells and law in laws.LAWS, name
