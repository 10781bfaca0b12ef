"""
The summary of tools/check. The exit status is 0 if all tests that were due have passed or skipped.
With CI=true in the environment, a skip is a failure.

    summary.py FOLDER MODE SECONDS

Each line of a file in the folder has a word, the name of a test, and perhaps details, between tabs.
The words are: due (with the engine, if the test has one), begin, ok, FAIL, skip (with the reason),
why (where and how an attempt has failed), report (of a sanitizer or of a crash), and took (the
seconds of wall time). A job has the words started and ended. A batch has planned or waits (with its
number of cases), and cost for each queue in which it has passed (with its cases there, and the
seconds of user, system and clock) and spent (the processor seconds by the kernel's accounts). The
word turn has the share that was due, and changed names a file that has changed lately. The files
have numbers as names. A later result replaces an earlier one.
"""

import collections
import os
import pathlib
import sys
import textwrap

import engine_tests


class Results:
    """For each word, `details[word]` has the details by the name of the test."""

    def __init__(self, folder):
        self.details = collections.defaultdict(dict)
        for file in sorted(pathlib.Path(folder).iterdir(), key=lambda file: int(file.name)):
            for line in file.read_text(errors="replace").split("\n"):
                word, name, details = (line.split("\t", 2) + ["", ""])[:3]
                self.details[word][name] = details
                if word == "FAIL":
                    self.details["ok"].pop(name, None)

    def names(self, *words):
        return {name for word in words for name in self.details[word]}

    def settled(self):
        """The tests that do not run again. A report counts, even if it came once."""
        return self.names("ok", "skip", "report")

    def batches(self, word):
        """The number of cases of each batch that is 'planned', or that 'waits'."""
        return {name.partition("/")[2]: int(cases) for name, cases in self.details[word].items()}

    def costs(self):
        """The processor seconds, the clock's and the cases of each batch that has passed whole."""
        sums = collections.defaultdict(lambda: (0, 0, 0))
        for name, figures in self.details["cost"].items():
            batch = name.partition("/")[2]
            cases, user, system, clock = map(float, figures.split())
            seconds = max(user + system, float(self.details["spent"].get(name, 0)))
            sums[batch] = tuple(map(sum, zip(sums[batch], (seconds, clock, int(cases)))))
        return {batch: sums[batch] for batch, cases in self.batches("planned").items()
                if sums[batch][2] == cases}

    def failures(self, may_skip):
        """The reason of each failure, by the name of the test."""
        failed = dict.fromkeys(self.names("due") - self.names("ok", "skip"), "it did not run")
        for name in self.names("FAIL") - self.names("ok"):
            failed[name] = self.details["FAIL"][name] or self.details["why"].get(name, "")
        for output in self.names("started") - self.names("ended"):
            failed[self.details["started"][output]] = f"this job broke off; see {output}"
        if not may_skip:
            failed |= {name: f"CI skips nothing: {why}"
                       for name, why in self.details["skip"].items()}
        for name, report in self.details["report"].items():
            failed[name] = report or "a sanitizer has reported a fault"
        return failed


def show(heading, lines):
    if lines:
        print(f"\n== {heading}", *lines, sep="\n")


def with_reasons(reasons):
    return [f"{name}: {reason}" if reason else name for name, reason in sorted(reasons.items())]


def by_file(reasons):
    counts = collections.Counter((name.partition("::")[0], why) for name, why in reasons.items())
    return [f"{count:4} of {file}: {why}" for (file, why), count in sorted(counts.items())]


def slowest(seconds):
    names = sorted(seconds, key=lambda name: -float(seconds[name]))
    return [f"{float(seconds[name]):4.0f} s  {name}" for name in names[:10]]


def waiting(results):
    """The files that wait for their turn, wholly or in part, each with the cases that do."""
    files = collections.Counter()
    for name, cases in results.batches("waits").items():
        file = name.partition("::")[0]
        mark = "*" * (f"system/{file}" in results.names("changed"))
        files[mark + file.removeprefix("test_").removesuffix(".py")] += cases
    return textwrap.wrap(" ".join(f"{file}:{cases}" for file, cases in sorted(files.items())), 100)


def main(folder, mode, seconds):
    results = Results(folder)
    failed = results.failures(may_skip=os.environ.get("CI") != "true")
    skipped = {name: why for name, why in results.details["skip"].items() if name not in failed}
    passed = results.names("ok") - set(failed)
    repeated = {name: results.details["why"].get(name)
                for name in passed & results.names("FAIL", "why")}
    if not (passed or failed or skipped):
        sys.exit("no test's name holds that word")
    show("the slowest system tests", slowest(results.details["took"]))
    if mode in ("smoke", "long", "turns", "release", "engines"):
        engines = {name: results.details["due"].get(name) for name in passed}
        show("the engines' tests that have passed", engine_tests.table(engines))
    waits, turn = results.batches("waits"), results.details["turn"].get("system/share")
    if turn:
        show(f"not run, since share {turn} was due (FILE:CASES; * changed lately)",
             waiting(results))
    show("skipped, and what this machine lacks", by_file(skipped))
    show("passed only when repeated", with_reasons(repeated))
    show("failed", with_reasons(failed))
    print(f"\n== in all ({seconds} s)")
    if turn:
        print(f"{sum(waits.values())} wait for their turn (not counted below)")
    for tests, outcome in ((skipped, "skipped"), (repeated, "passed only when repeated")):
        if tests:
            print(f"{len(tests)} {outcome} (not counted below)")
    print(f"{len(passed) - len(repeated)} passed, {len(failed)} failed")
    sys.exit(1 if failed or not passed else 0)


if __name__ == "__main__":
    main(*sys.argv[1:])
