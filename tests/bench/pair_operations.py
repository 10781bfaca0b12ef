"""The operations of pair-growth.

Each gets a pair, its shape, and a context manager that measures a block. It checks its effect
outside that block, and leaves the pair as fit as it was.
"""

import time
from collections.abc import Callable
from contextlib import AbstractContextManager

from netconf import real, server, servers
from pair_rig import FAILURES, PORT, Director, Pair
from pair_shapes import BOUND, FIRST, SMALL_PAIR, VIP, Shape, get
from scale import scaled
from verdict import Verdict

Measure = Callable[[float], AbstractContextManager[None]]
Operation = Callable[[Pair, Shape, Measure], None]

# The seconds of quiet after which such work counts as over.
READ, CHANGE, MOVE = scaled((0.05, 0.3, 1.2), (0.02, 0.02, 0.02))
NAMED = 5  # a subtree filter names every fifth entry
# Each reads the kernel's whole table by the clock, and would count for any operation that it meets.
RARE_READINGS = ["set metrics sampling interval 3600",
                 "set director main reconciliation interval 3600"]
NORIA_MIB = ".1.3.6.1.4.1.32473"
REAL = f"web {FIRST}:{PORT}"
READ_REAL = ("<get-config><source><running/></source><filter>"
             f"{servers(server('web', real(FIRST, PORT)))}</filter></get-config>")


def wait_until_held(pair: Pair, member: Director, least: int, within: str) -> None:
    """The other member has no address of that network. Asking the kernels costs no agent time."""
    other, = set(pair.members) - {member}
    try:
        pair.wait_for(lambda: member.addresses_held(within) >= least
                      and not other.addresses_held(within), f"{member.name} to serve")
    except AssertionError as error:
        raise AssertionError(f"{error}: it has {member.addresses_held(within)} addresses, and "
                             f"{other.name} {other.addresses_held(within)}") from None


def wait_until_served(pair: Pair, shape: Shape) -> None:
    """alpha has the addresses of VRRP. The bound ones may be on either member."""
    wait_until_held(pair, pair.alpha, shape.addresses(pair.size), shape.moving)
    pair.wait_for(lambda: sum(member.addresses_held(BOUND) for member in pair.members)
                  >= shape.bound(pair.size), "the bound addresses")


def gather_bound(pair: Pair, shape: Shape) -> None:
    """Bring the bound addresses to alpha. They do not return at the end of its maintenance."""
    if shape.bound(pair.size) and pair.bravo.addresses_held(BOUND):
        pair.bravo.do("group", "maintenance")
        wait_until_held(pair, pair.alpha, shape.bound(pair.size), BOUND)
        pair.bravo.do("group", "take-back")


def wait_until_well(pair: Pair) -> None:
    for member in pair.members:
        with member.session() as session:
            try:
                pair.wait_for(lambda: Verdict(session).is_settled(), f"{member.name} to be well")
            except AssertionError as error:
                raise AssertionError(f"{error}: {Verdict(session)}") from None


def begin(pair: Pair) -> None:
    pair.commit(SMALL_PAIR)


def load(pair: Pair, shape: Shape, measure: Measure) -> None:
    wait_until_held(pair, pair.alpha, 1, VIP)
    wait_until_well(pair)
    assert len(pair.keepaliveds()) >= 4, "each member's keepalived has a child for VRRP"
    assert len(pair.real_servers.pulses) == 2, "each member checks the real servers"
    with measure(MOVE):
        shape.load(pair)
        wait_until_served(pair, shape)
        time.sleep(2)  # the warm-up of the checks
    shape.finish(pair)
    wait_until_well(pair)
    pair.settle(MOVE)


def rest(pair: Pair, shape: Shape, measure: Measure) -> None:
    with measure(READ):
        pair.rest()
    if shape.needs_ipvs:
        pair.commit(RARE_READINGS)
        pair.settle(MOVE)
        pair.rest()


def committing(command: str) -> Operation:
    def commit_weight(pair: Pair, _shape: Shape, measure: Measure) -> None:
        weight = next(pair.changes)
        with measure(CHANGE):
            pair.noria(f"set virtual-server web real-server {FIRST}:{PORT} weight {weight}")
            pair.noria(command)
        assert f"<weight>{weight}<" in pair.ask(READ_REAL, pair.bravo), "bravo lacks the weight"
    return commit_weight


def entry(pair: Pair, shape: Shape, measure: Measure) -> None:
    number = next(pair.changes)
    with measure(MOVE):
        pair.noria(shape.change(pair.size, number))
        assert "Committed" in (said := pair.noria("commit")), said
        shape.wait_for_change(pair, number)
    shape.end_change(pair, number)


def preview(pair: Pair, shape: Shape, measure: Measure) -> None:
    pair.noria(shape.change(pair.size, next(pair.changes)))
    try:
        pair.settle(READ)
        with measure(READ):
            pair.noria("validate")
    finally:
        pair.noria("discard")


def drain(pair: Pair, _shape: Shape, measure: Measure) -> None:
    try:
        with measure(CHANGE):
            pair.noria(f"drain {REAL}")
    finally:
        pair.noria(f"resume {REAL}")  # It fails if there was no order.


def showing(command: str, expected: str, good: tuple[int, ...] = (0,)) -> Operation:
    def show(pair: Pair, shape: Shape, measure: Measure) -> None:
        with measure(READ):
            shown = pair.noria(command.format(one=shape.one), good)
        assert shown and expected in shown, shown
    return show


def full(pair: Pair, _shape: Shape, measure: Measure) -> None:
    with measure(READ):
        reply = pair.ask("<get/>")
    assert reply.count("<") > pair.size, "the reply lacks entries"


def subtree(pair: Pair, shape: Shape, measure: Measure) -> None:
    numbers = range(1, pair.size, NAMED)
    request = get(shape.subtree(numbers))
    with measure(READ):
        reply = pair.ask(request)
    assert not shape.key or shape.count(reply) >= len(numbers), "the reply lacks entries"


def snmp(pair: Pair, _shape: Shape, measure: Measure) -> None:
    with measure(READ):
        walked = pair.run("snmpbulkwalk", "-v2c", "-cpublic", "-m", "", "-t30", "-r0", "-Cr50",
                          "-Onq", "127.0.0.1", NORIA_MIB)
    assert '"web"' in walked, walked


def metrics(pair: Pair, _shape: Shape, measure: Measure) -> None:
    with measure(READ):
        page = pair.run("curl", "-qsSf", "--noproxy", "*", "http://127.0.0.1:9830/metrics")
    assert '"web"' in page, page


def moving(command: str, back: str, moves_bound: bool) -> Operation:
    def move(pair: Pair, shape: Shape, measure: Measure) -> None:
        wait_until_served(pair, shape)
        gather_bound(pair, shape)
        wait_until_well(pair)
        pair.wait_for(lambda: pair.alpha.noria("group").status == 0, "a ready standby")
        pair.settle(CHANGE)
        try:
            with measure(MOVE):
                pair.noria(command)
                wait_until_held(pair, pair.bravo, shape.addresses(pair.size), shape.moving)
                if moves_bound and shape.bound(pair.size):
                    wait_until_held(pair, pair.bravo, shape.bound(pair.size), BOUND)
        except FAILURES:
            pair.noria(back, good=(0, 1, 3))  # There may be nothing to end.
            raise
        pair.noria(back)
        wait_until_served(pair, shape)
    return move


OPERATIONS: dict[str, Operation] = {
    "load": load,
    "rest": rest,
    "narrow": showing("show {one}", ""),
    "full": full,
    "subtree": subtree,
    "status": showing("status", "web"),
    "servers": showing("servers", "web"),
    "diagnose": showing("diagnose web", "web", good=(0, 1, 2)),
    "log": showing("log -n 10", ""),
    "history": showing("history", "root"),
    "snmp": snmp,
    "metrics": metrics,
    "preview": preview,
    "commit": committing("commit"),
    "watch": committing("commit --watch"),
    "drain": drain,
    "entry": entry,
    "maintenance": moving("group maintenance", "group take-back", moves_bound=True),
    "fail-over": moving("fail-over", "resume", moves_bound=False),
}
