"""tools/bench deploy: the commands and the losses of five everyday jobs, beside HAProxy.

Each side plays the jobs in turn on one site, under a client with short and long connections. The
client then checks who serves. README.md says how commands are counted. The last line is 'ratio R':
Noria's commands over those of HAProxy with a map.
"""

import collections
import contextlib
import pathlib
import sys
import tempfile
import threading
import time
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from deploy_balancers import (BACKUPS, BLUE, GREEN, Balancer, Haproxy, MappedHaproxy,  # noqa: E402
                              Noria, TrackingHaproxy)
from deploy_cold import measure_cold  # noqa: E402
from deploy_tags import measure_tags  # noqa: E402
from deploy_traffic import SERVICES, Client, Farm, network  # noqa: E402
from scale import meets, scaled  # noqa: E402

OURS, PEER = "Noria", "HAProxy, map"
SIDES = {OURS: Noria, PEER: MappedHaproxy, "HAProxy, plain": Haproxy,
         "HAProxy, map and track": TrackingHaproxy}
GOAL = 0.5
CANARY = 10  # per cent

Counts = collections.Counter[str]


def retire(balancer: Balancer, farm: Farm, client: Client) -> None:
    """A host leaves all services for good, and is turned off."""
    client.hold("old")
    balancer.retire("old")
    farm.stop("old")
    assert not balancer.has("old"), "the retired host is still listed"
    client.wait_for_hosts(*BLUE)


def roll(balancer: Balancer, farm: Farm, client: Client) -> None:
    """Two hosts restart in turn. Each is resumed half a second before it listens again."""
    for host in BLUE:
        client.hold(*BLUE)
        balancer.drain(host)
        farm.stop(host)
        time.sleep(1)
        starting = threading.Timer(0.5, farm.start, [host])
        starting.start()
        balancer.resume(host)
        assert not starting.is_alive(), f"{host} counts as resumed before it listens"
    client.wait_for_hosts(*BLUE)


def canary(balancer: Balancer, _farm: Farm, client: Client) -> None:
    """A host gets a tenth of the clients, and then none again."""
    client.hold(*BLUE)
    balancer.set_canary(CANARY)
    client.hold("canary")
    client.check_shares({"canary": CANARY / 100, **dict.fromkeys(BLUE, (100 - CANARY) / 200)},
                        scaled(600, 100))
    balancer.set_canary(0)
    client.check_shares(dict.fromkeys(BLUE, 0.5), 100)


def blue_green(balancer: Balancer, farm: Farm, client: Client) -> None:
    """Two other hosts get all clients, and the former two are turned off."""
    client.hold(*BLUE)
    balancer.switch()
    farm.stop(*BLUE)
    client.wait_for_hosts(*GREEN)


def failback(_balancer: Balancer, farm: Farm, client: Client) -> None:
    """The hosts return while the backups serve. The outage only proves that losses are seen."""
    client.hold(*GREEN)
    farm.stop(*GREEN)
    client.wait_for_hosts(*BACKUPS)
    outage = client.take_counts()
    assert outage["failed"] and outage["cut"], f"the client has missed an outage: {outage}"
    client.hold(*BACKUPS)
    farm.start(*GREEN)
    client.wait_for_hosts(*GREEN)


JOBS = {"retire": retire, "roll": roll, "canary": canary, "blue/green": blue_green,
        "failback": failback}


def play(make: Callable[[pathlib.Path], Balancer], folder: pathlib.Path) -> dict[str, Counts]:
    """The counts of one side, by job."""
    found = {}
    with Farm(SERVICES.values()) as farm, contextlib.closing(make(folder)) as balancer, \
            Client() as client:
        client.wait_for_hosts(*BLUE, "old")
        client.take_counts()
        for name, job in JOBS.items():
            balancer.commands = balancer.polls = 0
            job(balancer, farm, client)
            found[name] = client.take_counts()
            found[name].update(commands=balancer.commands, polls=balancer.polls)
    return found


def print_jobs(found: dict[str, dict[str, Counts]]) -> None:
    print(f"{'job':11}{'side':23}{'commands':>9}{'polls among them':>18}{'failed requests':>17}"
          f"{'cut connections':>17}")
    for job in JOBS:
        for side, jobs in found.items():
            one = jobs[job]
            print(f"{job:11}{side:23}{one['commands']:9}{one['polls']:18}"
                  f"{one['failed']:9} of {one['requests']:4}{one['cut']:11} of {one['long']:2}",
                  flush=True)


def judge_jobs(ours: dict[str, Counts], theirs: dict[str, Counts]) -> list[str]:
    return ([f"{job}: Noria has lost clients" for job, one in ours.items()
             if one["failed"] or one["cut"]]
            + [f"{job}: Noria needs more commands than HAProxy" for job, one in ours.items()
               if not meets(one["commands"] <= theirs[job]["commands"])])


def print_ratios(found: dict[str, dict[str, Counts]]) -> None:
    totals = {side: sum(jobs.values(), Counts()) for side, jobs in found.items()}
    ours = totals.pop(OURS)
    for side, theirs in totals.items():
        mine, other = (one["commands"] - one["polls"] for one in (ours, theirs))
        print(f"Noria over {side}: {ours['commands']} / {theirs['commands']} = "
              f"{ours['commands'] / theirs['commands']:.2f}{f' (goal {GOAL})' * (side == PEER)}; "
              f"without polls {mine} / {other} = {mine / other:.2f}")
    print(f"ratio {ours['commands'] / totals[PEER]['commands']:.3f}", flush=True)


def main() -> None:
    with tempfile.TemporaryDirectory() as parent, network():
        def make_folder() -> pathlib.Path:
            return pathlib.Path(tempfile.mkdtemp(dir=parent))
        found = {side: play(make, make_folder()) for side, make in SIDES.items()}
        print_jobs(found)
        misses = (judge_jobs(found[OURS], found[PEER]) + measure_cold(make_folder())
                  + measure_tags(make_folder()))
    for miss in misses:
        print(f"MISSED: {miss}")
    print_ratios(found)
    sys.exit(bool(misses))


if __name__ == "__main__":
    main()
