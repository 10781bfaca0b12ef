"""
Which batches of system tests CI runs on a commit (tests/README.md). The costs and the history
decide; the machine and the time do not.

    turns.py RESULTS    write what a run of 'tools/check --costs' has measured into the file 'costs'

A batch is what one run of pytest takes: a file, or FILE::TEST for a test that boots guests.
"""

import pathlib
import re
import statistics
import subprocess
import sys
import typing
import zlib

import summary

COSTS = pathlib.Path(__file__).with_name("costs")
SHARES = 12
COMMITS_OF_A_SHARE = 20
LATELY = 40  # commits
YARDSTICKS = 15  # batches
# Processor seconds, on the machine that the file of the costs names.
BUDGET = 2300  # for the system tests of the default tier
CHEAP = 7
BUSY_GUESTS = 140
NEW_CASE, NEW_GUESTS, INSTALLATION = 2, 150, 15  # guesses: for a case, and a part of tools/packages
# The guards of rights, and of the promises to users. Two of these build an earlier release first,
# so they take turns.
GUARDS = re.compile(r"test_(\w*access|secrets|root|sandbox|\w+_users|\w+_child|group_upgrade"
                    r"|released(?!_too_old|.*daa3727b))")


class Cost(typing.NamedTuple):
    """What a batch has taken in all its builds and places together."""
    processor: float
    clock: float
    cases: int


def read_costs(path=COSTS):
    """The cost of each batch, by its name."""
    rows = (line.split(maxsplit=3) for line in path.read_text().splitlines() if line[:1] != "#")
    return {name: Cost(float(processor), float(clock), int(cases))
            for processor, clock, cases, name in rows}


def estimate(name, costs, cases=1):
    """What a batch takes of the budget. A case that is not measured yet counts as a dear one."""
    cost = costs.get(name, Cost(0, 0, 0))
    each = max(NEW_GUESTS if "::" in name else NEW_CASE, cost.processor / max(cost.cases, 1))
    return cost.processor + each * max(cases - cost.cases, 0)


def runs_apart(name, costs):
    """Whether the guests of a batch, if it has any, would be late beside other guests."""
    return estimate(name, costs) > BUSY_GUESTS


def runs_always(name, costs):
    return bool(GUARDS.match(name)) or (name in costs and costs[name].processor <= CHEAP)


def hash_of(name):
    return zlib.crc32(name.encode())


def deal(names, costs):
    """
    Cut the batches into shares of about equal cost. Their order is that of a hash, so each share
    has all subjects, and a new batch or cost moves only the batches at the ends of a share.
    """
    weights = {name: estimate(name, costs) for name in sorted(sorted(names), key=hash_of)}
    shares, before, whole = [[] for _ in range(SHARES)], 0, sum(weights.values())
    for name, weight in weights.items():
        shares[int((before + weight / 2) * SHARES / whole)].append(name)
        before += weight
    return shares


def pick_piece(names, number, count):
    """One piece of a release's check. No mend may move a batch into a piece that has passed."""
    return {name for name in names if hash_of(name) % count == number - 1}


def choose(estimates, costs, turn, changed):
    """
    The batches that CI runs while the share `turn` is due. `changed` names files, the newest first.
    The changed files, and then further shares, get what the others leave of the budget.
    """
    chosen = {name for name in estimates if runs_always(name, costs)}
    shares = deal(estimates.keys() - chosen, costs)
    chosen.update(shares[turn])
    left = BUDGET - sum(estimates[name] for name in chosen)
    wanted = [name for file in changed for name in sorted(estimates)
              if name.partition("::")[0] == file]
    # With steps of 5, the next turn adds other shares than this one does.
    wanted += [name for step in range(1, SHARES) for name in shares[(turn + 5 * step) % SHARES]]
    for name in wanted:
        if name not in chosen and estimates[name] <= left:
            chosen.add(name)
            left -= estimates[name]
    return chosen


def read_history(folder):
    """The share that is due, and the names of the files that have changed lately."""
    def git(*arguments):
        return subprocess.check_output(["git", "-C", folder, *arguments], text=True).split()
    commits = int(git("rev-list", "--count", "--no-merges", "HEAD")[0])
    changed = git("log", f"-{LATELY}", "--no-merges", "--format=", "--name-only", "--relative")
    return commits // COMMITS_OF_A_SHARE % SHARES, list(dict.fromkeys(changed))


def find_unmeasured(cases, costs, words):
    """
    The batches that are new, have other cases, or hold a word. Some further ones show how quick the
    machine is. `cases` has the number of cases of each batch.
    """
    names = {name for name, count in cases.items() if any(word in name for word in words)
             or name not in costs or costs[name].cases != count}
    cheap = sorted(name for name in cases.keys() - names if costs[name].processor <= CHEAP)
    return names | set(cheap[::max(len(cheap) // YARDSTICKS, 1)])


def updated(costs, measured):
    """
    The costs with the measured ones, in the seconds of the earlier costs' machine. A cost that is
    right within a quarter stays, so that the shares do too.
    """
    ratios = [costs[name].processor / cost.processor for name, cost in measured.items()
              if name in costs and costs[name].cases == cost.cases]
    scale = statistics.median(ratios or [1])
    new = dict(costs)
    for name, cost in measured.items():
        old, seconds = costs.get(name), cost.processor * scale
        if not old or old.cases != cost.cases or abs(seconds - old.processor) > old.processor / 4:
            new[name] = cost._replace(processor=seconds)
    return new


def main(folder):
    results = summary.Results(folder)
    measured = {name: Cost(*figures) for name, figures in results.costs().items()}
    present = results.batches("planned") | results.batches("waits")
    heading = [line for line in COSTS.read_text().splitlines() if line[:1] == "#"]
    rows = [f"{cost.processor:6.1f} {cost.clock:4.0f} {cost.cases:4} {name}"
            for name, cost in sorted(updated(read_costs(), measured).items()) if name in present]
    COSTS.write_text("".join(f"{line}\n" for line in heading + rows))
    print(f"{len(measured)} batches were measured; see 'git diff tests/system/costs'")


if __name__ == "__main__":
    main(*sys.argv[1:])
