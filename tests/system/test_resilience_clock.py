"""Spans of time do not follow the time of day. libfaketime sets the agent's clock alone."""

import time

import pytest

from kit.clocks import YEAR, own_clock, seconds_of
from kit.group_orders import ONE, TWO, WEB, agree, give
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.steering import act, order_of
from netconf import stays, wait_for


def end_of(member, address):
    with member.session() as session:
        return order_of(session, address)["until"]


@pytest.fixture(name="stepped")
def fixture_stepped(daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(WEB)
    return daemon, own_clock(daemon)


@pytest.mark.parametrize("restart", [False, True])
def test_resilience_a_duration_ends_after_a_step_back(stepped, restart):
    daemon, step = stepped
    with daemon.session() as session:
        act(session, "force-down", ONE, "<duration>3</duration>")
    step(-YEAR)
    if restart:
        daemon.stop()
        daemon.start()
    with daemon.session() as session:
        wait_for(lambda: not order_of(session, ONE), "the end of the order")


def test_resilience_ages_and_durations_stay_over_steps(stepped):
    daemon, step = stepped
    with daemon.session() as session:
        def times():
            order = order_of(session, ONE)
            return [seconds_of(text)
                    for text in (order["since"], order["until"], *session.get("agent/start-time"))]

        act(session, "force-down", ONE, "<duration>3600</duration>")
        before = times()
        for offset in (YEAR, -2, -YEAR, 0):
            step(offset)
            act(session, "force-down", TWO, "<duration>1</duration>")
            wait_for(lambda: not order_of(session, TWO), "the end of the short order")
            assert [each - offset for each in times()] == pytest.approx(before, abs=0.6)


def test_resilience_a_time_of_day_follows_the_clock(stepped):
    daemon, step = stepped
    until = time.strftime("%FT%TZ", time.gmtime(time.time() + 3600))
    with daemon.session() as session:
        act(session, "force-down", ONE, f"<until>{until}</until>")
        step(-YEAR)
        stays(lambda: seconds_of(order_of(session, ONE)["until"]) == seconds_of(until), "until", 1)
        step(YEAR)
        act(session, "force-down", TWO, "<duration>1</duration>")  # else it is noticed in a minute
        wait_for(lambda: not order_of(session, ONE), "the end of the order")


def test_resilience_an_invitation_keeps_its_lifetime(group_factory):
    pair = alpha, bravo = group_factory(2, joined=False, configuration=WEB)
    step = own_clock(alpha)
    token = alpha.invite()
    step(YEAR)
    bravo.do("group", "join", token)
    # Orders keep their span, although bravo is a year late.
    give(alpha, ONE, "force-up")
    agree(pair, {ONE: "force-up"})
    bravo.do("drain", "--host", ONE, "--timeout", "1800")
    give(bravo, TWO, "force-down", "duration", "1800")
    agree(pair, {ONE: "drain", TWO: "force-down"})
    with alpha.session() as session:
        ends = session.get("virtual-servers/virtual-server/real-server/order/until")
    assert list(map(seconds_of, ends)) == pytest.approx([time.time() + YEAR + 1800] * 2, abs=120)
    # The drain's date is in bravo's future. Its end stays put there, also through a restart.
    end = end_of(bravo, ONE)
    bravo.stop()
    bravo.start()
    assert end_of(bravo, ONE) == end
    alpha.wait_for_present(bravo)
    # The later of a host's drain and a real server's order wins, on both members.
    for first, second in (pair, (bravo, alpha)):
        first.do("drain", "--force", "--host", ONE)
        agree(pair, {ONE: "drain", TWO: "force-down"})
        give(second, ONE, "force-up")
        agree(pair, {ONE: "force-up", TWO: "force-down"})
    # So does the later of two orders that were given apart.
    bravo.stop()
    alpha.wait_for_present()
    give(alpha, TWO, "force-up")
    alpha.stop()
    bravo.start()
    give(bravo, TWO, "drain")
    alpha.start()
    agree(pair, {ONE: "force-up", TWO: "drain"})
