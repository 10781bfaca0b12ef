"""A kernel without nftables for IP, as those of User-Mode Linux are."""

import re

import pytest

from cli import noria
from netconf import RpcError, real, server, servers, wait_for
from nftables import V4, alarms, has_nftables, state, virtual

pytestmark = [pytest.mark.kernel, pytest.mark.engine("nftables")]

LACK = "this kernel has no nftables for IP"


@pytest.fixture(autouse=True)
def without_nftables():
    if has_nftables():
        pytest.skip("this kernel has nftables")


def test_only_the_settings_that_need_nftables_are_refused(ipvs, session):
    for leaf, wanted in (("source-nat", {"nat": True}),
                         ("allowed-client", {"clients": [V4.client]}),
                         ("connection-rate", {"rate": 5}), ("requests", {"requests": "ef"})):
        with pytest.raises(RpcError, match=f"invalid-value .*/{leaf}: .*{LACK}"):
            session.set(servers(virtual("web", **wanted)))
    assert V4.virtual not in ipvs("-Ln")
    session.set(servers(virtual("web", more="<source-nat>false</source-nat>")))
    assert V4.virtual in ipvs("-Ln")


def test_a_setting_of_one_among_many_like_virtual_servers_is_seen(session):
    like = [server(f"s{number}", f"<source-nat>{str(number == 250).lower()}</source-nat>",
                   V4.virtual, 1000 + number) for number in range(300)]
    with pytest.raises(RpcError, match=f"s250.*/source-nat: .*{LACK}"):
        session.set(servers("".join(like)))


def test_an_agent_that_has_such_settings_starts_with_an_alarm(ipvs, daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(servers(virtual("web", nat=True)))
    daemon.stop()
    daemon.null = False
    with daemon.start().session() as session:
        assert V4.virtual in ipvs("-Ln")
        assert LACK in alarms(session, "rules-missing")[0]
        assert state(session, "web") == {"oper-status": "missing"}
        status = noria(daemon, "status")
        assert status.status == 2 and LACK in " ".join(status.out.split())
        assert "rules missing" in status.out
        assert "'noria alarms' says why" in noria(daemon, "servers", "web").out
        assert "nftables" in noria(daemon, "alarms").out
        assert re.search("FAULT +nftables", noria(daemon, "diagnose", "web").out)
        session.set(servers(server("web", real(V4.real, 80, "<weight>5</weight>"))))
        session.set(servers(server("web", "<source-nat>false</source-nat>")))
        wait_for(lambda: not alarms(session, "rules-missing"), "the alarm to end")
    assert not (daemon.run / "nftables").exists()
