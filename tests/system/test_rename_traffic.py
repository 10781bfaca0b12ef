"""A new name for a virtual server with open connections, in a real kernel."""

import pytest

from kit.commands import commit
from kit.drains import (ONE, TWO, Connection, at, connection_to,  # noqa: F401 (fixtures)
                        fixture_daemon, fixture_network, leaving, peers)
from kit.steering import order_of
from netconf import stays, wait_for

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]


def counted_since(session):
    return session.get("virtual-servers/virtual-server/statistics/discontinuity-time")


def test_rename_keeps_connections_and_a_drain_goes_on(daemon, session, ipvs):
    with connection_to(ONE) as drained, connection_to(TWO) as held:
        commit(daemon, f"drain web {ONE}")
        since = counted_since(session)
        commit(daemon, "rename web shop")
        stays(lambda: at(ipvs) == {ONE: 0, TWO: 1}, "weight 0, over two counts", 2.5)
        assert drained.talks() and held.talks() and peers(2) == {TWO}
        assert counted_since(session) == since
        commit(daemon, "rename shop web")
        wait_for(lambda: order_of(session, ONE).get("connections-left") == "1", "a count")
        drained.close()
        wait_for(lambda: at(ipvs) == {TWO: 1}, "the end of the drain")
        assert held.talks()

        commit(daemon, "set virtual-server web graceful-removal timeout 600")
        commit(daemon, "rename web shop", f"delete virtual-server shop real-server {TWO}:80")
        commit(daemon, "rename shop web")
        wait_for(lambda: leaving(session) == {TWO: "1"}, "the real server to leave")
        assert held.talks() and at(ipvs) == {TWO: 0}


def test_rename_does_not_serve_what_stands_by(daemon, ipvs):
    commit(daemon, "call virtual-server web stand-by", "rename web shop")
    assert f":{Connection.port}" not in ipvs("-ln")
    commit(daemon, "call virtual-server shop release")
    assert peers(2) == {ONE, TWO}
