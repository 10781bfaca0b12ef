"""Random commits, orders and failures of servers on real IPVS, under clients with open connections.

A round takes one step in each virtual server, or one step of the whole node. It then waits until
the agent has followed, and judges the laws of at_random_laws.py. Two operators and a team give the
orders, and end each other's. A seed repeats its steps as long as the agent refuses the same ones.
To play other seeds, or more rounds:

    NORIA_SEED=7,8,9 NORIA_ROUNDS=100 tools/lab -- /usr/bin/python3 -m pytest -s FILE
"""

import collections
import contextlib
import os
import random

import pytest

from at_random_laws import LAWS, UDP_DRAIN, Breach, Observer
from at_random_network import DIRECTOR, NAMESPACES, Servers, connect_namespaces
from at_random_orders import REAL
from at_random_site import HOSTS, Site
from at_random_steps import NODE_STEPS, SERVICE_STEPS, Step, take_step
from netconf import RpcError, wait_for
from verdict import Verdict

pytestmark = pytest.mark.kernel

NODE_ROUNDS = 0.3  # the share of the rounds that take a step of the whole node
SHORT, LONG = 30, 80  # rounds


def list_plays():
    if seeds := os.environ.get("NORIA_SEED"):
        return [(seed, SHORT) for seed in seeds.split(",")]
    return [("9", SHORT), ("23", SHORT), *((seed, LONG) for seed in "23467")]


class Play:
    """The rounds of one seed. Each virtual server draws on its own, so it disturbs no other."""

    patience = 60

    def __init__(self, site, seed):
        self.site = site
        self.observers = {service.name: Observer(site, service) for service in site.services}
        self.draws = {name: random.Random(f"{seed} {name}") for name in ("", *self.observers)}
        self.history = []  # (round, name of the virtual server or "", text)
        self.displaced = collections.Counter()
        self.acting = ""  # the virtual server whose step is under way

    def close(self):
        for observer in self.observers.values():
            observer.close()

    def judge_state(self, is_last):
        self.site.servers.serve()
        for name, shown in self.site.read().items():
            self.observers[name].shown = shown
        observers = self.observers.values()
        drain_limit = 0 if is_last else UDP_DRAIN
        if found := [each for observer in observers
                     for each in (*observer.judge_checks(), *observer.judge_drains(drain_limit))]:
            return found
        verdict, weights = Verdict(self.site.session), self.site.read_kernel()
        # A real server with weight 0 keeps its sticky clients.
        keeps_ties = any(not weight and (REAL, host) in service.candidates
                         for service in self.site.services if service.protocol == "sticky"
                         for (host, _), weight in weights.get(service.port, {}).items())
        for observer in observers:
            observer.look()
            found += [*observer.judge_status(verdict), *observer.judge_answers(verdict, keeps_ties),
                      *observer.judge_list(weights.get(observer.service.port, {}), not is_last)]
        # The laws have matched the conditions of each virtual server with its answers.
        is_critical = any(each.status == "critical" and "virtual-server[" in (each.resource or "")
                          for each in verdict.conditions)
        if not found and (verdict.status == "critical") != is_critical:
            found.append(Breach("status", "", repr(verdict)))
        return found

    def settle(self, is_last=False):
        """Wait until the laws of a state hold. Returns the breaches that last."""
        found = []

        def is_lawful():
            found[:] = self.judge_state(is_last)
            return not found
        try:
            wait_for(is_lawful, "the laws", self.patience)
        except AssertionError:
            if not found:
                raise
        return found

    def take_steps(self, number):
        """Round 0 takes no step, and so judges the first configuration."""
        node, self.acting = None if number else Step(""), ""
        if number and self.draws[""].random() < NODE_ROUNDS:
            node = take_step(NODE_STEPS, self.draws[""], self.site)
            self.history.append((number, "", node.text))
        for name, observer in self.observers.items():
            self.acting, was_served = name, observer.is_served()
            step = node or take_step(SERVICE_STEPS, self.draws[name], self.site, observer.service)
            if not node:
                self.history.append((number, name, step.text))
            observer.begin(step, was_served)

    def play_round(self, number):
        """Returns the breaches."""
        served = {each for each in self.observers.values() if each.is_served()}
        try:
            self.take_steps(number)
        except RpcError as error:
            return [Breach("reply", self.acting, str(error))]
        found = self.settle()
        # Where failed servers serve, the agent has to fear that an answer ends.
        ended = [each.step for each in self.observers.values() if each.step.was_forced and (
            (each in served and not each.is_served()) or each.before.kept or each.shown.kept)]
        for name, observer in self.observers.items():
            found += [*observer.judge_guard(), *observer.judge_orders(),
                      *observer.judge_connections(self.displaced)]
            if observer.step.was_forced and not any(step is observer.step for step in ended):
                found.append(Breach("refusal", name, "the forced drain has ended no answer"))
            observer.renew_connections(self.draws[name])
        return found

    def describe(self, breach):
        """The breach, and the steps that its virtual server has met."""
        return "\n".join([f"{breach.service or 'the node'} breaks the law that {LAWS[breach.law]}:",
                          f"    {breach.text}",
                          *(f"  {number:3} {text}" for number, name, text in self.history
                            if name in ("", breach.service))])


@pytest.fixture(name="site")
def fixture_site(ipvs, netns, daemon_factory):
    for name in NAMESPACES:
        netns(name)
    connect_namespaces(HOSTS)
    daemon = daemon_factory(start=False, prefix=["ip", "netns", "exec", DIRECTOR])
    with contextlib.closing(Servers()) as farm, contextlib.closing(Site(daemon, farm)) as site:
        yield site


@pytest.mark.parametrize("seed, rounds", list_plays())
def test_servers_at_random(site, seed, rounds):
    last = int(os.environ.get("NORIA_ROUNDS", rounds))
    with contextlib.closing(Play(site, seed)) as play:
        for number in range(last + 1):
            found = play.play_round(number)
            if number == last:  # The drains of UDP servers and the slow starts must end, too.
                found = found or play.settle(is_last=True)
            if found:
                pytest.fail(f"NORIA_SEED={seed} NORIA_ROUNDS={number}\n"
                            + "\n".join(map(play.describe, found)), pytrace=False)
    print(f"seed {seed}: {len(play.history)} steps; UDP flows that a change of places has moved, "
          f"by virtual server and step: {dict(play.displaced)}")
