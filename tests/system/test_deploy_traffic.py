"""Slow starts, drains of UDP and the floor, on real IPVS with clients."""

import collections
import contextlib
import subprocess

import pytest

from at_random_network import DIRECTOR, NAMESPACES, VIP, Clients, Servers, connect_namespaces
from cli import noria
from deploy import expect, read, run, tags
from health import QUICK, check, health
from kit import metrics
from kit.hosts import entered
from netconf import real, server, servers, stays, wait_for
from verdict import Verdict, wait_until_well

pytestmark = pytest.mark.kernel

COLD, WARM, THIRD = HOSTS = [f"198.51.100.{number}" for number in (11, 12, 13)]
PORT, CHECK_PORT, METRICS_PORT = 80, 81, 9100
WEIGHT, EXCEPTION = "effective-weight", "health/status/exception"
EVEN = {COLD: 1, WARM: 1}
SLOW = "<slow-start>600</slow-start>"


class Site:
    """A director with the virtual server web. The checks use a port of their own."""

    def __init__(self, daemon, farm):
        self.daemon, self.servers, self.clients = daemon, farm, Clients(farm)
        self.session = daemon.session()
        for host in HOSTS:
            farm.start(host, PORT)
            farm.start(host, CHECK_PORT)

    def serve(self, hosts, settings="", checks=""):
        checks += QUICK + check("port", content=f"<connect-port>{CHECK_PORT}</connect-port>")
        self.session.set(servers(server("web", settings + health(checks) + "".join(
            real(host, PORT, tags(host)) for host in hosts), VIP, PORT)))
        self.wait_for_checks(dict.fromkeys(hosts, "up"))

    def wait_for_checks(self, states):
        def is_so():
            self.servers.serve()
            found = read(self.session, "health/status/state")
            return all(found[f"web {host}"] == state for host, state in states.items())
        wait_for(is_so, f"the checks: {states}")

    def run(self, *lines):
        return [run(self.daemon, line) for line in lines][-1]

    def count_answers(self, count):
        """Each client hangs up at once."""
        answers = collections.Counter()
        for _ in range(count):
            with contextlib.closing(self.clients.connect("tcp", PORT)) as connection:
                answers[connection.host] += 1
        return answers

    def restart(self):
        self.daemon.stop()
        self.session = self.daemon.start().session()


@pytest.fixture(name="site")
def fixture_site(ipvs, netns, daemon_factory):
    for name in NAMESPACES:
        netns(name)
    connect_namespaces(HOSTS)
    with contextlib.closing(Servers()) as farm:
        yield Site(daemon_factory(prefix=["ip", "netns", "exec", DIRECTOR]), farm)


def enter_new(site):
    site.run(f"delete virtual-server web real-server {COLD}:80", "commit",
             f"set virtual-server web real-server {COLD}:80", "commit")


def enter_enabled(site):
    for value in ("false", "true"):
        site.run(f"set virtual-server web real-server {COLD}:80 enabled {value}", "commit")


def enter_resumed(site):
    site.run(f"drain --tag {COLD}", f"resume --tag {COLD}")


def enter_recovered(site):
    site.servers.stop(COLD, CHECK_PORT)
    site.wait_for_checks({COLD: "down"})
    site.servers.start(COLD, CHECK_PORT)


def read_kernel():
    """The scheduler, and the weights of the servers by address."""
    lines = [line.split() for line in subprocess.check_output(
        ["ip", "netns", "exec", DIRECTOR, "ipvsadm", "-S", "-n"], text=True).splitlines()]
    return lines[0][4], {words[4].split(":")[0]: int(words[words.index("-w") + 1])
                         for words in lines[1:]}


def wait_for_kernel(scheduler, weights):
    wait_for(lambda: read_kernel() == (scheduler, weights), f"{scheduler} with {weights}")


@pytest.mark.parametrize("scheduler, enter", [
    ("wlc", enter_new), ("nq", enter_resumed), ("wrr", enter_enabled), ("sed", enter_recovered)])
def test_a_slow_start_begins_when_a_server_enters_service(site, scheduler, enter):
    site.serve([COLD, WARM], f"<scheduler>{scheduler}</scheduler>", SLOW)
    assert read_kernel() == (scheduler, EVEN)
    enter(site)
    wait_for_kernel("wrr", {COLD: 1, WARM: 19})
    assert read(site.session, WEIGHT) == {f"web {COLD}": "1", f"web {WARM}": "1"}
    answers = site.count_answers(60)
    assert answers[COLD] <= 4 and answers[COLD] + answers[WARM] == 60
    assert "slow start" in site.run("servers web")
    site.restart()
    assert read_kernel() == ("wrr", EVEN) and site.count_answers(10)[COLD] == 5
    site.run("delete virtual-server web health slow-start", "commit")
    wait_for_kernel(scheduler, EVEN)
    wait_until_well(site.session)


def test_a_slow_start_ends(site):
    site.serve([COLD, WARM], checks="<slow-start>2</slow-start>")
    enter_resumed(site)
    assert read_kernel()[0] == "wrr"
    wait_for_kernel("wlc", EVEN)
    assert not read(site.session, EXCEPTION)


def test_wlc_returns_only_when_the_connections_are_level(site):
    site.serve([COLD, WARM], checks="<slow-start>1</slow-start>")
    site.run(f"drain --tag {COLD}")
    held = [site.clients.connect("tcp", PORT) for _ in range(3)]
    site.run(f"resume --tag {COLD}")
    expect(site.session, EXCEPTION, {})
    stays(lambda: read_kernel() == ("wrr", EVEN), "the stand-in", 5)
    assert site.count_answers(20) == {COLD: 10, WARM: 10}
    for connection in held:
        connection.close()
    wait_for_kernel("wlc", EVEN)


def test_a_slow_start_is_no_drift_and_shows_no_scaled_weight(site):
    site.serve([COLD, WARM], checks=SLOW)
    site.run("set director main reconciliation interval 1s mode report",
             *(f"set virtual-server web real-server {host}:80 weight 100" for host in EVEN),
             "commit")
    enter_resumed(site)
    stays(lambda: read_kernel() == ("wrr", {COLD: 1, WARM: 19}), "the ramp", 2.5)
    assert read(site.session, WEIGHT) == {f"web {COLD}": "5", f"web {WARM}": "100"}
    site.session.set(metrics.settings(METRICS_PORT))
    with entered(DIRECTOR):
        assert sorted(value for name, value in metrics.scrape(METRICS_PORT).items()
                      if name.startswith("noria_real_server_weight{")) == [5, 100]
    wait_until_well(site.session)
    site.run("delete virtual-server web health slow-start", "commit")
    assert read_kernel() == ("wlc", dict.fromkeys(EVEN, 100))
    assert set(read(site.session, WEIGHT).values()) == {"100"}


@pytest.mark.parametrize("pause", ["start", "failover"])
def test_no_slow_start_begins_for_a_server_that_has_recovered_unseen(site, pause):
    def move_address(verb):
        subprocess.run(["ip", "-n", DIRECTOR, "address", verb, f"{VIP}/32", "dev", "outside"],
                       check=True)
        wait_for(lambda: site.session.get("virtual-servers/virtual-server/health/status/suspended")
                 == [str(verb == "delete").lower()], "the checks to follow")
    site.serve([COLD, WARM], checks=SLOW + "<ha-suspend>true</ha-suspend>")
    site.servers.stop(COLD, CHECK_PORT)
    site.wait_for_checks({COLD: "down"})
    if pause == "start":
        site.daemon.stop()
        site.servers.start(COLD, CHECK_PORT)
        site.session = site.daemon.start().session()
    else:
        move_address("delete")
        site.servers.start(COLD, CHECK_PORT)
        move_address("add")
    expect(site.session, WEIGHT, {f"web {COLD}": "1", f"web {WARM}": "1"})
    assert not read(site.session, EXCEPTION)


@pytest.mark.parametrize("scheduler", ["rr", "mh", "ovf"])
def test_the_preview_says_where_a_slow_start_has_no_effect(site, scheduler):
    site.serve([COLD, WARM], f"<scheduler>{scheduler}</scheduler>")
    assert f"no effect with the scheduler {scheduler}" in site.run(
        "set virtual-server web health slow-start 10m", "validate")
    site.run("commit")
    enter_resumed(site)
    stays(lambda: read_kernel() == (scheduler, EVEN), "the weights", 0.5)


def test_a_drain_of_udp_ends_within_seconds(site):
    site.serve([COLD, WARM], "<protocol>udp</protocol><scheduler>rr</scheduler>")
    flows = [site.clients.connect("udp", PORT) for _ in range(4)]
    assert {flow.host for flow in flows} == {COLD, WARM}
    assert "no client is left" in site.run(f"drain --tag {COLD} --wait --timeout 30")
    assert [flow.ask() for flow in flows] == [WARM] * 4
    assert "timed" not in site.run("log web")


def test_a_rotated_password_costs_no_client_above_a_floor(site):
    site.serve(HOSTS, "<scheduler>rr</scheduler>", "<min-servers>2</min-servers>")
    held = [site.clients.connect("tcp", PORT) for _ in HOSTS]
    for host in HOSTS:
        site.servers.stop(host, CHECK_PORT)
        site.wait_for_checks({host: "down"})
    expect(site.session, WEIGHT, {f"web {COLD}": "0", f"web {WARM}": "1", f"web {THIRD}": "1"})
    assert site.count_answers(6) == {WARM: 3, THIRD: 3}
    assert {each.ask() for each in held} == set(HOSTS)
    assert Verdict(site.session).status == "critical"
    diagnosis = noria(site.daemon, "diagnose", "web", prefix=["ip", "netns", "exec", DIRECTOR],
                      COLUMNS="400").out
    assert "is down by its health checks" in diagnosis and "by min-servers" in diagnosis
    site.run(f"drain --host {THIRD}")
    assert site.count_answers(6) == {WARM: 6}


@pytest.mark.parametrize("last", [f"resume --tag {COLD}", "delete"])
def test_a_disabled_server_keeps_its_connections_when_its_drain_ends(site, last):
    site.serve([COLD, WARM], "<scheduler>rr</scheduler>")
    held = [site.clients.connect("tcp", PORT) for _ in range(2)]
    site.run(f"drain --tag {COLD}", f"set virtual-server web real-server {COLD}:80 enabled false",
             "commit")
    site.restart()
    site.run(*([f"delete virtual-server web real-server {COLD}:80", "commit"] if last == "delete"
               else [last]))
    stays(lambda: {each.ask() for each in held} == {COLD, WARM}, "the connections", 2)
    assert site.count_answers(4) == {WARM: 4}
