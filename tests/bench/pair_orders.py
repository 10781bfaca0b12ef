"""What an order costs on a pair whose servers were drained and resumed by tag.

    pair_orders.py FOLDER   where the earlier version is, with its build in build/release
    SIZE=40000              the servers that have the tag

The last line is 'ratio R': the processor time of one order on that pair, over that on a new pair
of the same size. The exit status is 1 if the set-up has failed, or a goal is missed. README.md has
the method. Run by tools/bench.
"""

import contextlib
import functools
import os
import pathlib
import sys
import time
from collections.abc import Sequence
from typing import NamedTuple

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import BUILD, SOURCE, YANG_DIRS  # noqa: E402
from health import HEALTH, check, health  # noqa: E402
from netconf import real, server, servers  # noqa: E402
from pair_operations import CHANGE, MOVE, begin  # noqa: E402
from pair_rig import LIMIT, PORT, Cost, Director, Pair, new_pair  # noqa: E402
from pair_shapes import get, host  # noqa: E402
from pairs import Ratio, conclude, in_turn, show, spread  # noqa: E402
from scale import meets, scaled  # noqa: E402

OPERATIONS = "urn:noria:yang:noria-operations"
BLUE = 4  # So many real servers of each virtual server have the tag, and one more has none.
COUNT = int(os.environ.get("SIZE", scaled(40000, 20))) // BLUE  # virtual servers
TAGGED, ALL = COUNT * BLUE, COUNT * (BLUE + 1)
WARMUP = ALL // 1500 + 1  # seconds, so that the real servers can accept all first checks
SINGLES, ENOUGH = min(COUNT, 100), 5  # the servers of a round, and the seconds that end it sooner
GOAL, OVER_EARLIER, LATENESS = 2, 0.5, 1
KIND = f'<order xmlns="{OPERATIONS}"><kind/></order>'
STATE = f'<health xmlns="{HEALTH}"><status><state/></status></health>'


class Earlier(Director):
    """A member of the earlier version, with its own models. A tiny run has no such version."""

    source = scaled(pathlib.Path(sys.argv[1]).resolve(), SOURCE)
    build = scaled(source / "build" / "release", BUILD)
    yang_dirs = YANG_DIRS.replace(str(SOURCE), str(source))


class Switch(NamedTuple):
    """The costs of the tag's drain, and of its resume."""

    drain: Cost
    resume: Cost


def describe_server(number: int) -> str:
    reals = "".join(real(host(f"10.{10 + at}", number), PORT, "<tag>blue</tag>" * (at < BLUE))
                    for at in range(BLUE + 1))
    checks = health(f"<delay-loop>3600</delay-loop><warmup>{WARMUP}</warmup>{check('alive')}")
    return server(f"s{number}", checks + reals, host("172.17", number), 80)


def on_first(number: int, content: str) -> str:
    """Something in the first real server of a virtual server."""
    return servers(server(f"s{number}", real(host("10.10", number), PORT, content)))


def on_each(content: str) -> str:
    return servers(f"<virtual-server><real-server>{content}</real-server></virtual-server>")


def expect(pair: Pair, subtree: str, text: str, count: int) -> None:
    """Wait until each member's state has a text so often."""
    def has_count(member: Director) -> bool:
        return pair.ask(get(subtree), member).count(text) == count
    for member in pair.members:
        pair.wait_for(functools.partial(has_count, member), f"{count} of {text} on {member.name}")


def load(pair: Pair) -> None:
    """Fail unless each server has passed its check on both members."""
    begin(pair)
    up = pair.ask("<get-config><source><running/></source></get-config>").count("<real-server>")
    with pair.alpha.session(timeout=10 * LIMIT) as session:
        session.set(servers("".join(map(describe_server, range(COUNT)))))
    time.sleep(WARMUP)  # A read would only delay the checks.
    expect(pair, on_each(STATE), ">up</state>", ALL + up)
    pair.settle(MOVE)
    pair.rest()


def switch(pair: Pair, reads_all: bool = False) -> Switch:
    """Drain the tag, and resume it. Each order must reach the last server, or all, on both."""
    costs: list[Cost] = []
    subtree, count = (on_each(KIND), TAGGED) if reads_all else (on_first(COUNT - 1, KIND), 1)
    for rpc, drained in (("drain-tag", count), ("resume-tag", 0)):
        pair.settle(CHANGE)
        with pair.alpha.session(timeout=LIMIT) as session, pair.measured(costs, MOVE):
            reply = session.rpc(f'<{rpc} xmlns="{OPERATIONS}"><tag>blue</tag></{rpc}>')
        assert f">{TAGGED}</real-servers>" in reply, reply
        expect(pair, subtree, "</kind>", drained)
    return Switch(*costs)


def action(number: int, name: str) -> str:
    call = on_first(number, f'<{name} xmlns="{OPERATIONS}"/>')
    return f'<action xmlns="urn:ietf:params:xml:ns:yang:1">{call}</action>'


def order_singly(pair: Pair) -> Cost:
    """Drain and resume some servers, one at a time. The time is that of one order."""
    costs: list[Cost] = []
    orders, end = 0, time.monotonic() + ENOUGH
    with pair.alpha.session(timeout=LIMIT) as session, pair.measured(costs, CHANGE):
        while not orders or (orders < 2 * SINGLES and time.monotonic() < end):
            number = next(pair.changes) % COUNT
            for name in ("drain", "resume"):
                session.rpc(action(number, name))
                orders += 1
    return costs[0]._replace(time=costs[0].time / orders)


def check_single_order(pair: Pair) -> None:
    for name, drained in (("drain", 1), ("resume", 0)):
        pair.ask(action(0, name))
        expect(pair, on_first(0, KIND), "</kind>", drained)


def find_lateness(*rounds: Sequence[Cost]) -> float:
    return max(0, *(cost.lateness for costs in rounds for cost in costs))


def judge_drains(ours: Sequence[Switch], theirs: Sequence[Switch]) -> list[str]:
    """Print the figures of the tag's orders, and return the goals that were missed."""
    missed = []
    for order in Switch._fields:
        for field, what in (("clock", "until the reply"), ("time", "processor time")):
            this, earlier = ([getattr(getattr(each, order), field) for each in side]
                             for side in (ours, theirs))
            print(f"the {order} of {TAGGED} servers by tag, {what}: {spread(this)}; "
                  f"the earlier version {spread(earlier)}")
            most = OVER_EARLIER if order == "drain" else None
            ratio = show("  over the earlier version", Ratio(this, earlier), most)
            if most and not meets(ratio.median <= most):
                missed.append(f"the drain of the tag, {what}")
    return missed


def main() -> int:
    with contextlib.ExitStack() as stack:
        new, used, earlier = pairs = [stack.enter_context(new_pair(TAGGED, False, kind))
                                      for kind in (Director, Director, Earlier)]
        for pair in pairs:
            load(pair)
        switches = in_turn({"this": functools.partial(switch, used),
                            "earlier": functools.partial(switch, earlier)})
        for pair in (used, earlier):
            switch(pair, reads_all=True)
        for pair in (new, used):
            check_single_order(pair)
            pair.settle(MOVE)
        singles = in_turn({"new": functools.partial(order_singly, new),
                           "used": functools.partial(order_singly, used)}, 9)
    missed = judge_drains(switches["this"], switches["earlier"])
    late = find_lateness(*switches["this"], *singles.values())
    print(f"the latest health check: {late:.2f} s late (below {LATENESS}); "
          f"in the earlier version {find_lateness(*switches['earlier']):.2f} s")
    on_used, on_new = ([cost.time for cost in singles[name]] for name in ("used", "new"))
    print(f"one order, processor time: {spread(on_used)} after the tag's orders; "
          f"on the new pair {spread(on_new)}")
    ratio = Ratio(on_used, on_new)
    missed += ["the lateness of checks"] * (not meets(late < LATENESS))
    missed += ["one order"] * (not meets(ratio.median <= GOAL))
    if missed:
        print(f"missed a goal: {'; '.join(missed)}")
    conclude("one order after the tag's orders, over one on the new pair", ratio, GOAL)
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
