"""What a device group costs: commits, the loss of a peer, orders and a join.

The members are namespaces of this machine with their state on its disk, and null backends in place
of IPVS. The last line is 'ratio R': edit-config and commit of one leaf in a pair, over the same on
a node without a group. An argument gives another number of virtual servers than 10,000.
"""

import os
import pathlib
import statistics
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from commit_scale import (LARGE, SMALL, WARM_UP, Changer, check_size, check_weight,  # noqa: E402
                          edit, get, local, name, subtree)
from daemon import BUILD  # noqa: E402
from group_sync import in_sync, sync_status  # noqa: E402
from kit.networks import Network  # noqa: E402
from netconf import server, servers  # noqa: E402
from pairs import PAIRS, Ratio, conclude, show, spread, timed  # noqa: E402
from scale import scaled  # noqa: E402
from varied import configuration, in_real  # noqa: E402

# Work that goes on after an answer delays the next commit: within a block, that of the same side.
TURNS, BLOCK = scaled((20, 10), (1, 2))
ORDERS = scaled(100, 1)
DRAIN = '<drain xmlns="urn:noria:yang:noria-operations"/>'


def start(network):
    return network(1, failure_timeout=None)[0]


def load(member, size):
    """Seconds for edit-config and commit of so many virtual servers."""
    client = local(member)
    messages = client.message(edit(configuration(size))), client.message("<commit/>")
    took = sum(timed(client.ask, message) for message in messages)
    check_size(client, size)
    return took


def grow(network, members, size):
    """Add an empty node. Returns the seconds from its command until all are in sync."""
    new, token = start(network), members[0].invite()
    members.append(new)
    took = timed(new.do, "group", "join", token, "--yes") + timed(in_sync, *members)
    if size:
        check_size(local(new), size)
    return took


def check_committed_on(members):
    names = {node.text for node in sync_status(members[0]).findall("committed-on")}
    assert names == {member.name for member in members}, f"the last commit was made on {names}"


def compare(what, members, size, alone):
    """Commits of a group and of a node without one, in turn. Returns their Ratio."""
    changers = Changer(local(members[0]), size), Changer(local(alone), SMALL)
    for changer in changers:
        for _ in range(WARM_UP):
            changer.change(note=False)
    blocks = []
    for _ in range(TURNS):
        for changer in changers:
            for _ in range(BLOCK):
                changer.change()
        blocks.append([statistics.median(changer.took[-BLOCK:]) for changer in changers])
        check_committed_on(members)
    changers[1].check()
    for member in members:
        check_weight(local(member), *changers[0].changed)
    shared, own = zip(*blocks)
    print(f"commit, {what}, {size} servers: {spread(shared)}; local: {spread(own)}")
    return Ratio(shared, own)


def survive(pair):
    """From the cut until the answer to a commit that is sent right behind it."""
    survivor, peer = pair
    changer, took = Changer(local(survivor), SMALL), []
    for _ in range(PAIRS):
        took.append(timed(peer.cut) + timed(changer.change))
        check_committed_on([survivor])
        survivor.wait_for_present()
        peer.wait_for_present()
        peer.mend()
        in_sync(*pair)
        check_weight(local(peer), *changer.changed)
    print(f"first commit of the survivor, after its peer is cut off: {spread(took, 's')}")


def order(pair):
    """The answer to an order comes when all members have stored it."""
    client, other = local(pair[0]), local(pair[1])
    took = []
    for number in range(ORDERS):
        drain = servers(in_real(number, DRAIN))
        took.append(timed(client.ask, client.message(
            f'<action xmlns="urn:ietf:params:xml:ns:yang:1">{drain}</action>')))
        held = other.ask(other.message(get(subtree(server(name(number))))))
        assert held.count(b"<kind>drain</kind>") == 1, f"{pair[1].name} lacks the order: {held}"
    print(f"an order, until it holds on both of a pair: {spread(took)}", flush=True)


def join(folder, size):
    """Seconds for the load of a node, and for the join of an empty one."""
    with tempfile.TemporaryDirectory(dir=folder) as own, Network(pathlib.Path(own)) as network:
        pair = [start(network)]
        return load(pair[0], size) if size else 0, grow(network, pair, size)


def compare_joins(folder, large):
    """A join with nothing is the floor: corosync's start, and knet's timers of 200 ms."""
    loads, joins, floors = zip(*((*join(folder, large), join(folder, 0)[1]) for _ in range(PAIRS)))
    print(f"join with {large} servers: {spread(joins, 's')}; with nothing: "
          f"{spread(floors, 's')}; their local load: {spread(loads, 's')}")
    show("join over the load", Ratio(joins, loads), 3)
    show("join with nothing over the load", Ratio(floors, loads))
    show("what the virtual servers add to a join, over the load",
         Ratio([whole - floor for whole, floor in zip(joins, floors)], loads))


def measure(network, large):
    alone, small = start(network), [start(network)]
    for member in (alone, *small):
        load(member, SMALL)
    grow(network, small, SMALL)
    ratio = compare("two members", small, SMALL, alone)
    order(small)
    survive(small)
    grow(network, small, SMALL)
    show("commit, three members, over a local one",
         compare("three members", small, SMALL, alone))
    for member in small:
        member.stop()

    pair = [start(network)]
    load(pair[0], large)
    grow(network, pair, large)
    beside = compare("two members", pair, large, alone)
    show(f"commit, two members, {large} against {SMALL}", Ratio(beside.each, ratio.each), 1.2)
    return ratio


def main(large=LARGE):
    disk = os.environ.get("NORIA_BENCH_DISK", str(BUILD))
    kind = subprocess.check_output(["stat", "-f", "-c", "%T", disk], text=True).strip()
    if kind in ("tmpfs", "ramfs"):
        sys.exit(f"tools/bench: {disk} is in memory; name a folder on a disk by NORIA_BENCH_DISK")
    with tempfile.TemporaryDirectory(prefix="noria-bench.", dir=disk) as folder:
        compare_joins(folder, int(large))
        with Network(pathlib.Path(folder)) as network:
            ratio = measure(network, int(large))
    conclude("commit, two members, over a local one", ratio, 5)


if __name__ == "__main__":
    main(*sys.argv[1:])
