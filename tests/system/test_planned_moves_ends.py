"""'noria resume', 'take-back' and the collection end a move by one rule. Real keepalived."""

import concurrent.futures

import pytest

from kit.nodes import ADDRESS, SECOND
from kit.pairs import fixture_pair, instance  # noqa: F401 (a fixture)
from kit.planned_moves import leaf, wait_for_leaf
from move_clients import MAINTENANCE, TAKE_BACK, by_collection, by_command, by_netconf
from netconf import stays

STARTED_BY_THE_MASTER = ["set virtual-server web health ha-suspend true",
                         "set vrrp instance web notify-master /usr/bin/true"]


def by_resume(member, _kind):
    done = member.noria("resume")
    assert done.status in (0, 1), done
    return " ".join(done.err.split()) if done.status else None


@pytest.mark.parametrize("begin, end", [
    ("fail-over", by_resume), ("group hand-over", by_resume), ("fail-over", by_command)])
def test_the_end_of_a_move_has_the_outcome_of_its_services(pair, begin, end):
    alpha, bravo = pair
    alpha.commit("set virtual-server web health ha-suspend true", *instance("a", 52, SECOND))
    alpha.comes_to_serve(SECOND)
    alpha.do(*begin.split())
    alpha.stop_service()
    assert "undone: the VRRP instance web fails on alpha" in end(alpha, TAKE_BACK)
    bravo.comes_to_serve()
    alpha.start_service()
    assert end(alpha, TAKE_BACK) is None
    assert (leaf(alpha, "move/state"), alpha.holds()) == ("done", True)


@pytest.mark.parametrize("begin, end", [
    ("begin-maintenance", by_command), ("begin-maintenance", by_collection),
    ("vrrp instance web fail-over until-resume", by_resume)])
def test_the_end_of_an_unfinished_move_is_its_undo_even_without_preemption(pair, begin, end):
    alpha, bravo = pair
    alpha.commit(*STARTED_BY_THE_MASTER, "set vrrp instance web preempt enabled false")
    bravo.stop_service()
    bravo.wait_until("ready", alpha)
    alpha.do("call", *begin.split())
    wait_for_leaf(alpha, "service/member[name='bravo']/serves", "true")
    assert end(alpha, TAKE_BACK) is None
    assert (leaf(alpha, "move/state"), alpha.answerer()) == ("done", "alpha")
    alpha.keeps_serving()


def test_a_take_back_of_a_finished_move_does_not_preempt(pair):
    alpha, bravo = pair
    alpha.commit("set vrrp instance web preempt enabled false")
    assert by_command(alpha, MAINTENANCE) is None and by_command(alpha, TAKE_BACK) is None
    bravo.keeps_serving()


def test_the_wait_of_a_take_back_lasts_while_a_service_starts(pair):
    alpha, _ = pair
    alpha.commit(*STARTED_BY_THE_MASTER)
    assert by_netconf(alpha, MAINTENANCE) is None
    alpha.stop_service()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        errors = [pool.submit(by_collection, alpha, TAKE_BACK, seconds=5)]
        wait_for_leaf(alpha, "move/unserved", "starting")
        errors += [pool.submit(end, alpha, TAKE_BACK, seconds=1)
                   for end in (by_command, by_netconf)]
        stays(lambda: all(error.running() for error in errors), "the waits", 7, 0.5)
        alpha.start_service()
        assert [error.result() for error in errors] == [None] * 3


def test_the_command_tells_the_warnings_and_what_the_move_waits_for(pair):
    alpha, bravo = pair
    alpha.commit(f"set virtual-server admin address {ADDRESS}:81 real-server {alpha.address}:80")
    for member in pair:
        done = member.noria("group", "maintenance", "alpha", "--timeout", "6s")
        assert done.status == 1 and "still has" in done.err, done
        assert done.out.count("has no real server on another node") == 1, done
        assert done.out.index("has no real server") < done.out.index("Waiting for: "), done
    bravo.comes_to_serve()
