"""Any member of a group answers for a drain on all members, with real connections."""

import pytest

from ecmp import REALS, Site
from kit.nodes import wait_until_whole
from netconf import stays, wait_for
from verdict import Verdict

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

SHARED, REAL = "192.0.2.80", REALS[0]
WEB = f"""set virtual-server web address {SHARED}:80 forwarding-method dr real-server {REAL}:80
set vrrp instance web interface eth0 virtual-router-id 51 virtual-address {SHARED}/24
set --member bravo vrrp instance web priority 200
commit
"""


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    """bravo is the master."""
    with Site(tmp_path_factory.mktemp("site"), 2) as site:
        alpha, bravo = site.directors
        site.reals[0].ip(f"address add {SHARED}/32 dev lo")
        bravo.join(alpha)
        alpha.do("configure", text=WEB)
        wait_for(lambda: [one.vrrp_state() for one in site.directors]
                 == ["backup", "master"], "the master")
        site.router.shell("ip neigh flush all")
        yield site


def progress(member, host=False):
    """Whether it has drained, the connections, and the members that drain or are not heard."""
    order = (member.read('<host-orders xmlns="urn:noria:yang:noria-operations"/>').find("*/host")
             if host else member.read(
                 '<virtual-servers xmlns="urn:noria:yang:noria-virtual-server"/>').find(".//order"))
    return (order.findtext("drained") == "true", int(order.findtext("connections-left", "0")),
            *([one.text for one in order.iter(f"{kind}-member")]
              for kind in ("draining", "unheard")))


def kinds_of_drains(member):
    """The conditions, which 'noria' and the page show."""
    with member.session() as session:
        return [kind for kind in Verdict(session).kinds() if kind.startswith("real-server-drain")]


@pytest.mark.parametrize("target", [["web", REAL], ["--host", REAL]], ids=["real", "host"])
def test_group_drain_ends_when_it_has_ended_on_all(site, target):
    alpha, _ = site.directors
    host = "--host" in target
    held, = site.connect(1, SHARED)
    alpha.do("drain", *target)
    stays(lambda: not progress(alpha, host)[0] and not progress(alpha)[0], "the drain", 2, pause=0)
    wait_for(lambda: progress(alpha, host) == (False, 1, ["alpha", "bravo"], []),
             "bravo's connection")
    assert kinds_of_drains(alpha) == ["real-server-draining"]
    held.close()
    assert alpha.noria("drain", *target, "--wait").status == 0
    assert progress(alpha, host) == (True, 0, [], [])
    assert kinds_of_drains(alpha) == ["real-server-drained"]
    alpha.do("resume", *target)


def test_group_drain_of_a_standby_ends_with_the_masters(site):
    """The standby counts a connection that the master lacks, as after a reset by the server."""
    alpha, _ = site.directors
    detour = f"ip route %s {SHARED}/32 via {alpha.address}"
    alpha.node.ip(f"address add {SHARED}/32 dev lo")
    site.router.shell(detour % "add")
    copy, = site.connect(1, SHARED)
    site.router.shell(detour % "delete")
    alpha.node.ip(f"address delete {SHARED}/32 dev lo")
    site.router.shell("ip neigh flush all")
    done = alpha.noria("drain", "web", REAL, "--timeout", "10s", "--wait")
    copy.close()
    alpha.do("resume", "web", REAL)
    assert done.status == 0 and "cut" not in done.out + done.err


def test_group_drain_goes_on_at_a_standby_that_starts_without_connections(site):
    alpha, bravo = site.directors
    held, = site.connect(1, SHARED)
    alpha.do("drain", "web", REAL)
    alpha.restart()
    wait_until_whole(alpha, bravo)
    waits = (False, 1, ["alpha", "bravo"], [])
    wait_for(lambda: progress(alpha) == waits, "bravo's connection")
    stays(lambda: progress(alpha) == waits, "the standby's drain", 3)
    held.close()
    wait_for(lambda: progress(alpha) == (True, 0, [], []), "the end")
    alpha.do("resume", "web", REAL)


def test_group_drain_waits_for_a_standby_that_serves_another_address(site):
    alpha, _ = site.directors
    routed = "203.0.113.81"
    alpha.do("configure", text=f"set virtual-server own address {routed}:80 forwarding-method dr "
             f"real-server {REAL}:80\ncommit\n")
    for node in (alpha.node, site.reals[0]):
        node.ip(f"address add {routed}/32 dev lo")
    site.router.shell(f"ip route add {routed}/32 via {alpha.address}")
    held, = site.connect(1, routed)
    alpha.do("drain", "--host", REAL)
    waits = (False, 1, ["alpha"], [])
    wait_for(lambda: progress(alpha, host=True) == waits, "alpha's connection")
    stays(lambda: progress(alpha, host=True) == waits, "alpha's drain", 2)
    held.close()
    alpha.do("resume", "--host", REAL)
    alpha.do("configure", text="delete virtual-server own\ncommit\n")


def test_group_drain_of_a_host_counts_what_it_cuts_on_a_deleted_server(site):
    alpha, _ = site.directors
    held, = site.connect(1, SHARED)
    alpha.do("drain", "--host", REAL, "--timeout", "5s")
    alpha.commit(f"delete virtual-server web real-server {REAL}:80")
    wait_for(lambda: progress(alpha, host=True)[0], "the time limit")
    hosts = alpha.read('<host-orders xmlns="urn:noria:yang:noria-operations"/>')
    held.close()
    alpha.commit(f"set virtual-server web real-server {REAL}:80")
    alpha.do("resume", "--host", REAL)
    assert hosts.findtext("*/host/connections-cut") == "1"


def test_group_orders_reach_a_deleted_server_on_all(site):
    """The standby has no copy of the master's connection."""
    alpha, bravo = site.directors
    call = f"call virtual-server web real-server {REAL}:80".split()
    held, = site.connect(1, SHARED)
    alpha.commit(f"delete virtual-server web real-server {REAL}:80")
    alpha.do("drain", "web", REAL, "--force")
    wait_for(lambda: progress(alpha) == (False, 1, ["alpha", "bravo"], []), "bravo's connection")
    stays(lambda: not progress(alpha)[0], "the drain", 4, pause=0.5)
    assert kinds_of_drains(bravo) == ["real-server-draining"]
    alpha.do(*call, "force-down")
    assert REAL not in bravo.node.shell("ipvsadm -ln")
    held.close()
    alpha.commit(f"set virtual-server web real-server {REAL}:80")
    alpha.do("resume", "web", REAL)


def test_group_drain_waits_for_an_unheard_member_only_while_that_serves(site):
    alpha, bravo = site.directors
    site.connect(1, SHARED)
    bravo.kill()
    alpha.wait_for_present()
    assert alpha.noria("drain", "web", REAL, "--wait").status == 1
    assert progress(alpha) == (False, 0, [], ["bravo"])
    bravo.kill_keepalived()
    wait_for(lambda: progress(alpha) == (True, 0, [], ["bravo"]), "the fail-over")
    bravo.start()
    wait_until_whole(alpha, bravo)
    wait_for(lambda: not progress(alpha)[3], "bravo's report")
    alpha.do("resume", "web", REAL)


def test_group_member_that_starts_takes_a_slow_start_over(site):
    alpha, _ = site.directors
    alpha.commit("set virtual-server web health slow-start 10m")
    alpha.commit(f"set virtual-server web real-server {REALS[1]}:80")
    alpha.kill()
    alpha.node.shell("ipvsadm -C")
    alpha.start()
    wait_for(lambda: " wrr" in alpha.node.shell("ipvsadm -ln"), "the stand-in")
    stays(lambda: " wrr" in alpha.node.shell("ipvsadm -ln"), "the stand-in", 5, pause=1)
    alpha.commit("delete virtual-server web health")
    assert " wlc" in alpha.node.shell("ipvsadm -ln")
