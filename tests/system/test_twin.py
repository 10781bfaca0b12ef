"""Everyday events that once made a pair worse than keepalived alone, judged by what a client sees.

tests/twin/ plays them. Only Noria's side runs here, so each limit is far from both the right
figure and the faulty one.
"""

import json
import runpy
import subprocess
import sys

import pytest

from daemon import BUILD, SOURCE
from kit.twin import fixture_folder  # noqa: F401 (a fixture)

# The highest figures, by kind and side, and by event. 'outage' is the longest one, in seconds.
LIMITS = {
    "nat recipe": {
        "cut": {"outage": 15, "moves": 1},  # none; without an announcement, over 30 s
        "out-of-memory": {"outage": 20, "agent_starts": 0},
        "keepalived-killed": {"outage": 1.5},  # none; after a restart at once, 2.7 s
        "minor-server": {"moves": 0, "lost": 0},
        "unanswered-client": {"moves": 0, "lost": 0}},
    "nat-ipv6 recipe": {
        "reboot": {"outage": 2, "moves": 2},  # 0.6 s; without priority 0, about 3 s
        "patch": {"lost": 0, "moves": 2},
        "ring-closed": {"outage": 9, "moves": 2}},  # 3.6 s, for the loss of power
    "proxy moved": {  # a starved guest's script times out, so the moves have no limit
        "script-fails": {"outage": 10}}}  # 4.5 s; with a hold time, 16 s


def find_excesses(result, limits):
    if "error" in result:
        return [result["error"]]
    outage = max((end - start for start, end in result["outages"]), default=0)
    figures = {**result, "outage": outage}
    return [f"{name} is {figures[name]:g}, over {most}" for name, most in limits.items()
            if figures[name] > most]


@pytest.mark.guests
@pytest.mark.release
@pytest.mark.solo
def test_a_pair_serves_its_clients_through_everyday_events(folder, monkeypatch):
    """This is one test, because the pairs mostly wait, and so run side by side."""
    monkeypatch.setenv("NORIA_BUILD", str(BUILD))
    runs = [subprocess.Popen([sys.executable, SOURCE / "tests/twin/main.py", "--events", "3",
                              "--logs", folder / pair.split()[0], *pair.split(), *events])
            for pair, events in LIMITS.items()]
    try:
        for run in runs:
            run.wait()
    finally:
        for run in runs:
            run.kill()
    excesses = {}
    for pair, events in LIMITS.items():
        kind, side = pair.split()
        results = json.loads((folder / kind / "results.json").read_text())
        for event, limits in events.items():
            if found := find_excesses(results[f"{kind} {event} {side}"], limits):
                excesses[f"{pair} {event}"] = found
    assert not excesses


@pytest.mark.guests
@pytest.mark.release
@pytest.mark.solo
@pytest.mark.parametrize("event", ["power-return", "cable-return"])
def test_a_return_behind_slow_switch_ports_costs_no_traffic(folder, monkeypatch, event):
    """A node that takes the address without the table loses all eight waiting connections."""
    monkeypatch.setenv("NORIA_BUILD", str(BUILD))
    subprocess.run([sys.executable, SOURCE / "tests/twin/main.py", "--logs", folder,
                    "nat", "recipe", event], check=False)
    result = json.loads((folder / "results.json").read_text())[f"nat {event} recipe"]
    assert not find_excesses(result, {"lost": 0, "outage": 2, "moves": 1})


@pytest.mark.parametrize("kind, event, unserved, lost, breach", [
    ("nat", "power-loss", 3.6, {}, None),
    ("nat", "power-loss", 3.6, {"young": 1}, "the recipe loses connections (young)"),
    ("wlc", "power-loss", 3.6, {"young": 4}, None),
    ("wlc", "power-loss", 3.6, {"waiting": 8}, "the recipe loses connections (waiting)"),
    ("wlc", "patch", 0, {"young": 4}, "the recipe loses connections (young)"),
    ("production", "power-return", 0.5, {"sticky": 1}, None),
    ("production", "power-return", 0.5, {"idle": 1}, "the recipe loses connections (idle)"),
    ("production", "patch", 0, {"sticky": 1}, "the recipe loses connections (sticky)"),
    ("proxies", "patch", 0.2, {}, None),
    ("proxies", "patch", 0.3, {}, "planned work leaves clients unserved for over 0.2 s")])
def test_an_equally_bad_keepalived_excuses_no_broken_promise(kind, event, unserved, lost, breach):
    result = {"unserved": unserved, "lost": sum(lost.values()), "lost_by_sort": lost, "moves": 2}
    results = {(kind, event, side): result for side in ("keepalived", "recipe")}
    done = subprocess.run(
        [sys.executable, "-c", f"import rule, sys; sys.exit(not rule.report({results}))"],
        cwd=SOURCE / "tests/twin", stdout=subprocess.PIPE, text=True, check=False)
    assert done.returncode == bool(breach)
    assert not breach or f"{kind}, {event}, recipe: {breach}\n" in done.stdout


WELL, CRITICAL = ["well", "All is well"], ["critical", "Something does not serve"]


@pytest.mark.parametrize("spans, more, breach", [
    ([[0, 20, *WELL], [21, 54, *CRITICAL], [55, 80, *WELL]], {}, None),
    ([[0, 20, *WELL], [21, 57, *CRITICAL], [58, 80, *WELL]], {}, "clients are served"),
    ([[0, 20, *WELL], [21, 57, *CRITICAL], [58, 80, *WELL]], {"risks": [[45, 50]]}, None),
    ([[60, 62, *CRITICAL], [63, 80, *WELL]], {"openings": [["alpha", 60]]}, None),
    ([[60, 62, *CRITICAL], [63, 80, *WELL]], {"openings": [["bravo", 60]]}, "clients are served"),
    ([[0, 20, *WELL], [21, 80, "well", "In progress"]], {}, "clients are unserved"),
    ([[0, 10, *WELL], [30, 80, *WELL]], {}, None),
    ([[0, 71, "warning", "Something is down"]], {}, "the repair was at 40 s"),
    ([[0, 10, *WELL]], {}, "does not answer"),
    ([[0, 80, *WELL]], {"outages": [], "alarms": [[5, "alpha", "vrrp-fault"]]}, "send a trap")])
def test_a_status_that_clients_do_not_see_breaks_the_law(spans, more, breach):
    report = {"statuses": {"alpha": spans}, "outages": [[10, 40]], "repaired": 40, "risks": [],
              "alarms": [], **more}
    found = runpy.run_path(SOURCE / "tests/twin/status_law.py")["find_breaches"](report, True)
    assert [breach in one for one in found] == [True] * bool(breach)
