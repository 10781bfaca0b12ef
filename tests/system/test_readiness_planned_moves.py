"""The agent guards a planned move, so a client that only sends the request is safe."""

import contextlib

import pytest

from kit.nodes import ADDRESS, GROUP
from kit.pairs import fixture_pair  # noqa: F401 (a fixture)
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("keepalived")

MAINTENANCE = f'<begin-maintenance xmlns="{GROUP}"/>'
HAND_OVER = f'<begin-maintenance xmlns="{GROUP}"><hand-over>true</hand-over></begin-maintenance>'


def refusal_in(session):
    try:
        session.reply()
    except RpcError as error:
        return error.message
    return None


def at_once(*requests):
    """Send all (member, request) before any reply is read. Return the members that have moved."""
    with contextlib.ExitStack() as stack:
        sessions = [stack.enter_context(member.session()) for member, _ in requests]
        for session, (_, request) in zip(sessions, requests):
            session.request(request)
        refusals = [refusal_in(session) for session in sessions]
    assert all("Nothing was moved" in refusal for refusal in filter(None, refusals)), refusals
    return {member for (member, _), refusal in zip(requests, refusals) if not refusal}


def one_serves_and_the_other_returns(pair, moved):
    giver, = moved
    taker, = set(pair) - moved
    taker.comes_to_serve()
    assert taker.status().findtext("duty") == "in-service"
    giver.do("group", "take-back", "--force")
    pair[0].comes_to_serve()


def test_of_two_planned_moves_at_once_the_second_is_refused(pair):
    alpha, bravo = pair
    for first, second in ((MAINTENANCE, MAINTENANCE), (HAND_OVER, MAINTENANCE)):
        one_serves_and_the_other_returns(pair, at_once((alpha, first), (bravo, second)))
        one_serves_and_the_other_returns(pair, at_once((bravo, first), (alpha, second)))


@pytest.mark.sanitized
def test_fifty_planned_moves_at_once_leave_one_member_in_service(pair):
    moved = at_once(*[(member, MAINTENANCE) for member in pair * 25])
    one_serves_and_the_other_returns(pair, moved)


@pytest.mark.parametrize("shared_fault", [False, True])
def test_a_standby_refuses_a_planned_move_while_it_takes_over(pair, shared_fault):
    """A long interval of advertisements keeps the address without a master for over a second."""
    alpha, bravo = pair
    alpha.commit("set vrrp instance web advertise-interval 400")
    if shared_fault:
        alpha.commit(f"set virtual-server dead address {ADDRESS}:81 real-server 127.0.0.1:81",
                     "set virtual-server dead health delay-loop 300ms retry 0 check port tcp")
        alpha.wait_until("not-ready")
        bravo.wait_until("not-ready")
    wait_for(lambda: at_once((alpha, MAINTENANCE)), "the first maintenance", pause=0.3)
    assert not at_once((bravo, MAINTENANCE))
    bravo.comes_to_serve()


def test_a_planned_move_has_its_turn_after_the_other_member_has_died(pair):
    alpha, bravo = pair
    bravo.power_off()
    with alpha.session() as session:
        session.request(MAINTENANCE)
        assert "No other member that is present" in refusal_in(session)
    assert alpha.answerer() == "alpha"
