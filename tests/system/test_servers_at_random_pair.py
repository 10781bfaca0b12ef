"""Random commits, orders, failures and boots on a pair of directors with mh and keep-connections.

A round takes one step in each virtual server, or one step of the directors. It then waits until
the agents have followed, and judges the laws of at_random_pair_laws.py. A seed repeats its steps,
unless a slow machine lets clients reach their lifetime. To play other seeds, or more rounds:

    NORIA_SEED=7,8,9 NORIA_ROUNDS=40 tools/lab -- /usr/bin/python3 -m pytest -s FILE
"""

import os
import random
import time

import pytest

from at_random_pair_laws import Breach, describe, hold, judge, judge_commit
from at_random_pair_site import KINDS, Site
from at_random_pair_steps import DIRECTOR_STEPS, SERVICE_STEPS, Round, end_outages
from at_random_steps import draw_from
from netconf import RpcError

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

ROUNDS = 7
# The clients that a server gets if it has none: True stands for a half-closed one.
CLIENTS = ([], [False], [False], [False, False], [True], [True], [False, True])


class Play:
    """The rounds of one seed. Each virtual server draws on its own, so it disturbs no other."""

    def __init__(self, site, seed):
        self.site = site
        self.draws = {name: random.Random(f"{seed} {name}") for name in ("", *KINDS)}
        self.history = []  # (round, name of the virtual server or "", text)

    def renew_clients(self):
        for service in self.site.services:
            for one in service.find_serving():
                wanted = self.draws[service.name].choice(CLIENTS)
                for is_half_closed in () if service.find_held(one) else wanted:
                    hold(self.site, service, one, is_half_closed)

    def step_services(self, number):
        now, found = Round(self.site, self.draws[""].choice(self.site.running)), []
        self.history.append((number, "", f"the commands go to {now.member.name}"))
        for service in self.site.services:
            try:
                _, text = draw_from(SERVICE_STEPS, self.draws[service.name], now, service)
                self.history.append((number, service.name, text))
            except RpcError as error:
                found.append(Breach("reply", service.name, str(error)))
        known = now.member.read_connections()
        found += judge_commit(self.site.commit(now.member), now.removed, known)
        return found + [breach for wait in now.waits for breach in wait]

    def step_directors(self, number):
        for service in end_outages(self.site):
            self.history.append((number, service.name, "all real servers are up"))
        _, text = draw_from(DIRECTOR_STEPS, self.draws[""], self.site)
        self.history.append((number, "", text))

    def play_round(self, number):
        """Round 0 takes no step, and the directors take every second one from 3 on."""
        found = []
        if number >= 3 and number % 2:
            self.step_directors(number)
        elif number:
            self.renew_clients()
            found = self.step_services(number)
        return found + judge(self.site)

    def describe(self, breach):
        """The breach, and the steps that its virtual server has met."""
        return "\n".join([describe(breach), *(f"  {number:3} {text}" for number, name, text
                                              in self.history if name in ("", breach.service))])


@pytest.mark.parametrize("seed", os.environ.get("NORIA_SEED", "2").split(","))
def test_servers_at_random_on_a_pair(tmp_path, seed):
    with Site(tmp_path, KINDS) as site:
        began = time.monotonic()
        site.start()
        play = Play(site, seed)
        for number in range(int(os.environ.get("NORIA_ROUNDS", ROUNDS)) + 1):
            found = play.play_round(number)
            print(f"seed {seed}, round {number}, {time.monotonic() - began:.0f} s:",
                  "; ".join(text for each, _, text in play.history if each == number))
            if found:
                pytest.fail(f"NORIA_SEED={seed} NORIA_ROUNDS={number}\n"
                            + "\n".join(map(play.describe, found)), pytrace=False)
