"""The guard of the last server asks the member that serves, and counts the changes under way."""

import time

import pytest

from deploy import read, tags
from group_sync import in_sync
from kit.nodes import ADDRESS, SERVICE
from kit.pairs import SERVICES, directors, instance, refusal, shared_members
from kit.steering import OPERATIONS
from kit.watches import fixture_node, fixture_started  # noqa: F401 (fixtures)
from netconf import RpcError, real, server, servers, wait_for

pytestmark = pytest.mark.engine("device group")

COLOURS = servers(server("web", real("10.0.0.1", 80, tags("blue"))
                         + real("10.0.0.2", 80, tags("green")), "192.0.2.100", 80))
REFUSE_LOSS = ('<commit-policy xmlns="urn:noria:yang:noria-history"><refuse-loss>true'
               "</refuse-loss></commit-policy>")
ROUNDS = 8

fixture_pair = shared_members(configuration=COLOURS + REFUSE_LOSS)


def for_tag(order, tag):
    return f'<{order}-tag xmlns="{OPERATIONS}"><tag>{tag}</tag></{order}-tag>'


def green_weighs(weight):
    return servers(server("web", real("10.0.0.2", 80, f"<weight>{weight}</weight>")))


def count_accepted(*calls):
    """Send one request in each session before any reply is read."""
    for session, request in calls:
        session.request(request)
    accepted = 0
    for session, _ in calls:
        try:
            session.reply()
            accepted += 1
        except RpcError as error:
            assert "no real server" in error.message, error
    return accepted


@pytest.mark.sanitized
@pytest.mark.parametrize("other", [0, 1], ids=["one member", "two members"])
def test_of_two_drains_at_once_the_second_is_refused(pair, other):
    with pair[0].session() as first, pair[other].session() as second:
        for _ in range(ROUNDS):
            assert count_accepted((first, for_tag("drain", "blue")),
                                  (second, for_tag("drain", "green"))) == 1
            assert len(read(first, "order/kind")) == 1
            for tag in ("blue", "green"):
                first.rpc(for_tag("resume", tag))


@pytest.mark.parametrize("other", [0, 1], ids=["one member", "two members"])
def test_of_a_drain_and_a_commit_at_once_the_second_is_refused(pair, other):
    with pair[0].session() as drainer, pair[other].session() as editor:
        calls = [(drainer, for_tag("drain", "blue")), (editor, "<commit/>")]
        for turn in range(ROUNDS):
            editor.edit(green_weighs(0))
            assert count_accepted(*(reversed(calls) if turn % 2 else calls)) == 1
            drainer.rpc(for_tag("resume", "blue"))
            editor.rpc("<discard-changes/>")
            editor.set(green_weighs(1))
            in_sync(*pair)


def test_a_drain_waits_at_most_two_seconds_for_a_member(tmp_path):
    with directors(tmp_path, configuration=COLOURS) as (alpha, bravo), alpha.session() as session:
        with bravo.hanging():
            began = time.monotonic()
            reply = session.rpc(for_tag("drain", "blue"))
            assert time.monotonic() - began < 3.5 and "lacking-member" in reply
            with pytest.raises(RpcError) as refused:
                session.rpc(for_tag("drain", "green"))
            assert refused.value.app_tag == "last-server"


def test_the_checks_of_the_member_that_serves_decide(tmp_path):
    first, second = "127.0.0.1:80", "127.0.0.2:81"
    with directors(tmp_path) as (alpha, bravo):
        alpha.start_service(SERVICE)  # The second server fails only on alpha.
        bravo.start_service(SERVICES)
        alpha.commit(f"set virtual-server web address {ADDRESS}:80 real-server {first}",
                     f"set virtual-server web real-server {second}",
                     "set virtual-server web health delay-loop 300ms retry 0 check port tcp",
                     *instance("web", 51, ADDRESS))
        alpha.comes_to_serve()
        wait_for(lambda: "real-server-down" in alpha.alarms(), "alpha's check")
        assert "noria --member alpha servers web" in refusal(bravo, "drain", "web", first)
        alpha.commit("set --member bravo vrrp instance web priority 200")
        bravo.comes_to_serve()
        wait_for(lambda: not alpha.noria("drain", "web", first).status, "bravo to decide")


def test_a_drain_does_not_wait_for_a_watch(node):
    with node.watching():
        assert "No new clients" in node.do("drain web")
        assert "<watched>" in node.state_of_commit()
        node.do("resume web")
        node.do("commit --cancel")
