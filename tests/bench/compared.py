"""The last lines of 'tools/bench --earlier NAME', from the output of all its rounds."""

import re
import sys

from pairs import Ratio, conclude


def ratios(side, output):
    return [float(ratio) for ratio in re.findall(rf"^{side}: ratio ([0-9.]+)\s*$", output, re.M)]


if __name__ == "__main__":
    rounds = sys.stdin.read()
    conclude(f"{sys.argv[1]}: this version over the earlier one",
             Ratio(ratios("this", rounds), ratios("earlier", rounds)), 1.05)
