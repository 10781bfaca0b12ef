"""The processor time of one weight in a virtual server with a very long list.

A weight is set by edit-config and commit. Virtual servers are the null backend's, so the agent is
measured and no kernel. The last line is 'ratio R': the whole list over a tenth of it, for the list
where that is more.
"""

import contextlib
import functools
import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon  # noqa: E402
from long_lists import SHAPES, cost, set_weight  # noqa: E402
from netconf import servers  # noqa: E402
from pairs import Ratio, conclude, in_turn, show, spread  # noqa: E402
from scale import scaled  # noqa: E402

LENGTHS = {"real servers": scaled(5000, 50), "allowed clients": scaled(20000, 200)}
ROUNDS, MOST_MS, MOST_GROWTH = 15, 100, 15


@contextlib.contextmanager
def agent(shape, length):
    """A function that sets a weight, and returns the seconds of processor time."""
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder, null="all").start()
        try:
            with daemon.session(timeout=600) as session:
                session.set(servers(SHAPES[shape](length)))
                yield functools.partial(cost, daemon, lambda: set_weight(session))
                assert f"<weight>{set_weight(session)}<" in session.data("running")
        finally:
            daemon.stop()


def measure(shape, length):
    with agent(shape, length) as many, agent(shape, length // 10) as few:
        took = in_turn({length: many, length // 10: few}, ROUNDS, warm_up=1)
    for count, seconds in took.items():
        print(f"long-lists: {count:5} {shape}: {spread(seconds)}; {MOST_MS} ms at most")
    return show(f"long-lists: {shape}, over a tenth", Ratio(*took.values()))


def main():
    ratios = [measure(shape, length) for shape, length in LENGTHS.items()]
    conclude("long-lists: the steeper one", max(ratios, key=lambda one: one.median), MOST_GROWTH)


if __name__ == "__main__":
    main()
