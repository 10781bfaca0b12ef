"""How the time of a commit and that of a start grow with the configuration.

    weight  one weight by edit-config and commit, in the kernel and on disk
    start   from the start of the program to its first reply

Each size has an agent in a network namespace of its own, and the sizes take turns. The last line is
'ratio R': the largest size over the smallest. Run by tools/bench on a kernel with ip_vs.
"""

import contextlib
import functools
import itertools
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

import varied  # noqa: E402
from figures import first_reply, load  # noqa: E402
from namespaces import agent, kernel_in, table_in  # noqa: E402
from netconf import real, server, servers  # noqa: E402
from pairs import PAIRS, Ratio, conclude, in_turn, spread, timed  # noqa: E402
from scale import scaled  # noqa: E402

WEIGHTS = itertools.count(2)


def weight(inside, _daemon, session):
    value = next(WEIGHTS)
    took = timed(session.set, servers(server(
        "s00000", real("10.0.0.4", 80, f"<weight>{value}</weight>"))))
    assert kernel_in(inside).weights("192.0.0.0", 80)["10.0.0.4", 80] == value
    return took


def start(_inside, daemon, _session):
    daemon.stop()
    return first_reply(daemon)


def load_varied(session, size):
    session.set(varied.configuration(size))


def main(name):
    measure, fill, sizes, rounds = {
        "weight": (weight, load, scaled((100, 1000, 10000), (10, 100)), 30),
        "start": (start, load_varied, (1, scaled(1000, 100)), PAIRS)}[name]
    with contextlib.ExitStack() as stack:
        agents = {size: stack.enter_context(agent(size, fill=fill)) for size in sizes}
        took = in_turn({size: functools.partial(measure, *one) for size, one in agents.items()},
                       rounds)
        for size, (inside, _, _) in agents.items():
            if fill is load:
                assert len(table_in(inside)) == 5 * size, "the kernel has all servers"
            else:
                varied.check_kernel(size, inside=inside)
            print(f"{name}: {size:6} virtual servers: {spread(took[size])}")
    conclude(f"{name}: {sizes[-1]} over {sizes[0]}", Ratio(took[sizes[-1]], took[sizes[0]]))


if __name__ == "__main__":
    main(sys.argv[1])
