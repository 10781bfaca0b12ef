"""
The list of slow tests, slow-tests. The short tier leaves them out, and other runs begin with them.

    slow_tests.py RESULTS     write the list anew from the results of a run (results.py)
"""

import functools
import math
import pathlib
import statistics
import sys

LIST = pathlib.Path(__file__).with_name("slow-tests")
HEADER = """\
# The test functions that are too slow for the short tier, with the mean cost of their cases:
# the processor's seconds, and a tenth of the wall's.
# 'sudo tools/check --times' writes this file. A new slow test may be added by hand.
"""
# The highest cost of a quick case, on the machine and in a guest. A busy guest overstates its
# processor time.
QUICK_ON_HOST, QUICK_IN_GUEST = 0.5, 2
# A function with more cases than this may still cost only as much as this many.
CASES_MOST = 6


def function_of(test):
    """'test_file.py::test_function', of a test's name with its folder and its parameters."""
    return test.partition("[")[0].rpartition("/")[2]


@functools.cache
def listed():
    """The cost of each slow function."""
    rows = (line.split() for line in LIST.read_text().splitlines() if not line.startswith("#"))
    return {function: math.ceil(float(figure)) for function, figure in filter(None, rows)}


def cost(item):
    """The cost of a slow test; 0 for a quick or a new one."""
    return listed().get(function_of(item.nodeid), 0)


def exists(function):
    file, _, name = function.partition("::")
    return LIST.with_name(file).exists() and f"def {name}(" in LIST.with_name(file).read_text()


def slow_functions(results):
    """What listed() is to be after a run. A function that has not passed there keeps its line."""
    rows = [line.split("\t") for line in results.splitlines()]
    unsure = {function_of(row[1]) for row in rows if row[0] in ("FAIL", "skip")}
    costs = {}
    for _, test, figure in (row for row in rows if row[0] == "took"):
        limit = QUICK_ON_HOST if test.startswith("release-host/") else QUICK_IN_GUEST
        costs.setdefault((function_of(test), limit), []).append(float(figure))
    measured = {function for function, _ in costs} - unsure
    slow = {function: old for function, old in listed().items()
            if function not in measured and exists(function)}
    for (function, limit), cases in costs.items():
        if function not in slow and sum(cases) > limit * min(len(cases), CASES_MOST):
            slow[function] = math.ceil(statistics.mean(cases))
    return slow


if __name__ == "__main__":
    found = slow_functions(pathlib.Path(sys.argv[1]).read_text())
    LIST.write_text(HEADER + "".join(f"{name} {found[name]}\n" for name in sorted(found)))
