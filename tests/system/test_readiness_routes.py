"""Only a director that is ready announces a route: real IPVS and bird, judged by a client."""

import re
import signal

import pytest

from ecmp import (ADDRESS, ADDRESS_SIX, REALS, Site, carried, count_lost, recipe_of, set_reachable,
                  talking, warnings_of_move, with_quick_retry)
from kit.nodes import wait_until_whole
from kit.pairs import not_forwarding, wait_for_guards, wait_for_readiness
from netconf import stays, wait_for
from verdict import Verdict

pytestmark = [pytest.mark.kernel, pytest.mark.engine("BGP")]

TRACK = "set virtual-server web announce track-readiness {}\ncommit\n"


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    with Site(tmp_path_factory.mktemp("site"), 2) as site:
        alpha, bravo = site.directors
        bravo.join(alpha)
        wait_until_whole(alpha, bravo)
        alpha.do("configure", text=site.configuration("delay-loop 5 timeout 30").replace(
            " track-readiness true", ""))
        yield site


@pytest.fixture(name="directors")
def fixture_directors(site):
    site.wait_for_hops(*site.directors)
    for one in site.directors:
        wait_for_readiness(one, alpha="ready", bravo="ready")
    return site.directors


def read_status(member):
    with member.session() as session:
        return Verdict(session)


def wait_for_status(member, status, kind=None):
    def is_reached():
        found = read_status(member)
        return found.status == status and (not kind or any(
            (one.kind, one.status) == (kind, status) for one in found.conditions))
    try:
        wait_for(is_reached, f"{member.name} to be {status}", pause=0.5)
    except AssertionError as error:
        raise AssertionError(read_status(member)) from error


def read_sessions(member):
    """The metric of each session."""
    data = member.read('<metrics xmlns="urn:noria:yang:noria-metrics"><metric>'
                       "<name>routing-session-established</name></metric></metrics>")
    return {one.findtext("resource"): one.findtext("number") for one in data.iter("sample")}


def diagnosis(member):
    return member.noria("diagnose", "web", COLUMNS="400").out


def configure_bird(site, member, text):
    """The timers must stay as they are, because bird restarts a session whose timers change."""
    (site.folder / f"{member.name}.conf").write_text(with_quick_retry(text))
    member.node.shell(f"birdc -s {site.folder}/{member.name}.ctl configure")


def test_readiness_lets_a_director_return_without_a_reset(site, directors):
    alpha, bravo = directors
    set_reachable(bravo, False)
    site.wait_for_hops(alpha)
    connections = site.connect(40)
    with talking(connections) as losses:
        set_reachable(bravo, True)
        site.wait_for_hops(alpha, bravo)
    assert max(losses) == 0 and carried(bravo, connections)


def test_readiness_lets_a_director_join_while_a_real_server_is_dead(site, directors):
    """The dead server is in bravo's table until its check has failed, which takes seconds."""
    alpha, bravo = directors
    bravo.stop()
    bravo.node.shell("ip route flush table 110; ipvsadm -C")  # as a boot does
    site.network.switch.ip("link set to-web0 nomaster")
    try:
        for one in directors:
            one.node.ip(f"neighbour flush to {REALS[0]}")
        site.wait_for_hops(alpha)
        wait_for(lambda: REALS[0] not in alpha.node.shell("ipvsadm -Sn"), "the check", pause=0.5)
        connections = site.connect(40)
        with talking(connections) as losses:
            bravo.start()
            site.wait_for_hops(alpha, bravo)
        assert max(losses) == 0 and carried(bravo, connections)
    finally:
        site.network.switch.ip("link set to-web0 master switch0")
    wait_until_whole(alpha, bravo)
    wait_for(lambda: all(REALS[0] in one.node.shell("ipvsadm -Sn") for one in directors),
             "the real server's return", pause=0.5)


def test_readiness_checks_anew_before_a_resumed_director_announces(site, directors):
    """Without a new check, bravo would lack a real server for an hour."""
    alpha, bravo = directors
    bravo.do("drain", "--director")
    site.wait_for_hops(alpha)
    set_reachable(bravo, False, REALS[:1])
    alpha.do("configure", text="set virtual-server web health delay-loop 3600 warmup 0\ncommit\n")
    wait_for(lambda: "real-server-down" in bravo.alarms(), "the failed check")
    set_reachable(bravo, True, REALS[:1])
    connections = site.connect(40)
    with talking(connections) as losses:
        bravo.do("resume", "--director")
        site.wait_for_hops(alpha, bravo)
    assert max(losses) == 0 and carried(bravo, connections)
    alpha.do("configure", text="set virtual-server web health delay-loop 5\ncommit\n")


@pytest.mark.parametrize("old, new, found", [
    ("export all", "export none", "no neighbour gets the route"),
    ("{ neighbor", "{ disabled; neighbor", "no session is established")])
def test_readiness_needs_the_export_of_the_route(site, directors, old, new, found):
    alpha, bravo = directors
    wait_for(lambda: "a neighbour gets the route" in diagnosis(bravo), "the export", pause=1)
    assert re.search("^ok +session +bgp1 with 192.0.2.254 is Established", diagnosis(bravo), re.M)
    configure_bird(site, bravo, recipe_of(bravo).replace(old, new))
    site.wait_for_hops(alpha)
    wait_for_readiness(alpha, bravo="not-ready")
    for command in (("drain", "--director"), ("group", "hand-over")):
        refused = alpha.noria(*command)
        assert refused.status and "bravo is not ready" in refused.err, refused
    assert count_lost(site.connect(10)) == 0
    wait_for(lambda: re.search(f"^FAULT +export +{found}", diagnosis(bravo), re.M), found, pause=1)
    wait_for(lambda: "route-not-exported" in bravo.alarms(), "the alarm", pause=1)
    configure_bird(site, bravo, recipe_of(bravo))


def test_readiness_warns_of_a_member_that_could_not_export(site, directors):
    alpha, bravo = directors
    bravo.do("drain", "--director")
    configure_bird(site, bravo, recipe_of(bravo).replace("{ neighbor", "{ disabled; neighbor"))
    wait_for(lambda: re.search("^warning +main +cannot-export", bravo.noria().out, re.M),
             "the warning", pause=2)
    configure_bird(site, bravo, recipe_of(bravo))
    wait_for(lambda: not bravo.noria("resume", "--director").status, "its readiness", pause=2)
    site.wait_for_hops(alpha, bravo)


def test_a_route_that_no_member_announces_is_an_outage(site, directors):
    """The routes stay, so that they return with the sessions."""
    with site.without_sessions("bgp1", "bgp3"):
        for one in directors:
            wait_for_status(one, "critical", "service-unserved")
            assert "not exported, offered" in one.noria("servers").out
            assert ADDRESS in one.node.shell("ip route show table 110")
    for one in directors:
        wait_for_status(one, "well")


def test_an_address_that_no_member_announces_is_an_outage(site, directors):
    """The virtual server's other address keeps its route."""
    alpha, bravo = directors
    alpha.do("configure", text="".join(f"set virtual-server both {line}\n" for line in (
        f"member four address {ADDRESS}:81", f"member six address [{ADDRESS_SIX}]:81",
        f"real-server {REALS[0]}:81 forwarding-method tun", "bind-address interface lo",
        "announce")) + "commit\n")
    site.wait_for_hops(alpha, bravo, address=ADDRESS_SIX)
    wait_for(lambda: all("a neighbour gets" in one.noria("diagnose", "both").out
                         for one in directors), "the exports", pause=1)
    with site.without_sessions("bgp4"):
        wait_for_status(bravo, "warning", "routing-session-down")
        stays(lambda: read_status(bravo).status == "warning", "the warning", 6, 1)
        with site.without_sessions("bgp2"):
            for one in directors:
                wait_for_status(one, "critical", "not-exported")
    alpha.do("configure", text="delete virtual-server both\ncommit\n")
    for one in directors:
        wait_for_status(one, "well")


@pytest.fixture(name="uplinks")
def fixture_uplinks(site, directors):
    """Each director's session bgp3 leads to a second router."""
    with site.second_router() as uplink:
        for one in directors:
            configure_bird(site, one, recipe_of(one) + uplink)
        for one in directors:
            wait_for(lambda one=one: read_sessions(one).get("main bgp3") == "1", "the uplink",
                     pause=0.5)
        yield
        for one in directors:
            configure_bird(site, one, recipe_of(one))


def test_a_move_warns_that_it_takes_the_last_route_of_a_neighbour(site, directors, uplinks):
    alpha, bravo = directors
    assert warnings_of_move(alpha) == ""
    bravo.node.shell(f"birdc -s {site.folder}/bravo.ctl disable bgp3")
    wait_for(lambda: f"route to {ADDRESS} from the neighbour 192.0.2.253" in
             warnings_of_move(alpha), "the warning")
    assert warnings_of_move(bravo) == ""
    assert read_sessions(bravo)["main bgp3"] == "0"
    wait_for(lambda: read_status(bravo).is_settled(), "a status without the session", pause=0.5)


def test_a_lost_session_is_a_warning_until_it_is_disabled(site, directors, uplinks):
    """The sessions for IPv6 have carried no route since the restart."""
    def restart(member):
        member.restart()
        wait_until_whole(alpha, bravo)
        wait_for(lambda: read_sessions(member), "the sessions", pause=0.5)

    alpha, bravo = directors
    restart(alpha)
    with site.without_sessions("bgp2", router="second"), site.without_sessions("bgp2"):
        wait_for_status(bravo, "warning", "routing-session-down")
        assert read_sessions(alpha)["main bgp2"] == "0"
        wait_for_status(alpha, "well")
        restart(bravo)
        wait_for_status(bravo, "warning", "routing-session-down")
        bravo.node.shell(f"birdc -s {site.folder}/bravo.ctl disable bgp3")
        wait_for_status(bravo, "well")


def test_a_take_back_awaits_the_export(site, directors):
    alpha, bravo = directors
    bravo.do("group", "hand-over")
    configure_bird(site, bravo, recipe_of(bravo).replace("export all", "export none"))
    bravo.do("call", "end-maintenance")
    wait_for(lambda: "does not export" in bravo.noria("group", COLUMNS="400").out, "the wait")
    assert alpha.noria("group", "hand-over").status
    configure_bird(site, bravo, recipe_of(bravo))
    site.wait_for_hops(alpha, bravo)
    for one in directors:
        wait_for_status(one, "well")


def test_a_router_id_of_several_directors_is_found(site, directors):
    def expect(configuration, found):
        configure_bird(site, bravo, configuration)
        wait_for(lambda: re.search(f"^look +router ID +{found}", diagnosis(bravo), re.M), found,
                 pause=1)

    alpha, bravo = directors
    assert "router ID" not in diagnosis(bravo)
    expect(recipe_of(alpha), f"{alpha.address} is no address of this node")
    expect(recipe_of(bravo).replace("64513;", f"64513; router id {ADDRESS};"),
           f"{ADDRESS} is the virtual address")
    assert re.search("^warning +main +router-id-shared", bravo.noria().out, re.M)
    site.kill_daemons("bravo")
    site.start_director_bird(bravo)
    wait_for(lambda: re.search("bird runs(?!.*router ID)", diagnosis(bravo), re.S),
             "the director's own ID", pause=1)
    assert "router-id-shared" not in bravo.noria().out


def test_readiness_is_asked_by_resume_and_force_overrides_it(site, directors):
    alpha, bravo = directors
    bravo.do("drain", "--director")
    assert "bravo is not ready" in alpha.noria("drain", "--director").err
    with not_forwarding(bravo):
        assert "ip_forward" in bravo.noria("resume", "--director").err
        site.wait_for_hops(alpha)
        assert count_lost(site.connect(10)) == 0
        bravo.do("resume", "--director", "--force")
        site.wait_for_hops(alpha, bravo)


def test_readiness_withdraws_in_maintenance(site, directors):
    alpha, bravo = directors
    with talking(site.connect(20)) as losses:
        bravo.do("call", "begin-maintenance")
        site.wait_for_hops(alpha)
        bravo.restart()
        wait_until_whole(alpha, bravo)
        stays(lambda: site.hops() == {"alpha"}, "the maintenance", 2)
        bravo.do("call", "end-maintenance")
        site.wait_for_hops(alpha, bravo)
    assert max(losses) == 0


def test_readiness_covers_an_agent_that_hangs_but_not_the_death_of_all(site, directors):
    alpha, bravo = directors
    alpha.do("configure", text=TRACK.format("true"))
    wait_for_guards(alpha, bravo)
    with talking(site.connect(20)) as losses:
        with bravo.hanging():
            with alpha.hanging():
                stays(lambda: site.hops() == {"alpha", "bravo"}, "both routes", 9, 1)
            site.wait_for_hops(alpha)
            with alpha.hanging():
                site.wait_for_hops(alpha, bravo)
            site.wait_for_hops(alpha)
        site.wait_for_hops(alpha, bravo)
        wait_for_guards(alpha, bravo)
        alpha.process.send_signal(signal.SIGSTOP)
        bravo.kill()
        alpha.kill()
        stays(lambda: site.hops() == {"alpha", "bravo"}, "both routes", 8, 1)
    assert max(losses) == 0
    alpha.start()
    bravo.start()
    wait_until_whole(alpha, bravo)
    alpha.do("configure", text=TRACK.format("false"))


@pytest.mark.parametrize("absence", ["hang", "drain"])
def test_readiness_covers_an_agent_that_dies_as_its_route_returns(site, directors, absence):
    alpha, bravo = directors
    alpha.do("configure", text=TRACK.format("true"))
    wait_for_guards(alpha, bravo)
    if absence == "hang":
        with bravo.hanging():
            site.wait_for_hops(alpha)
    else:
        bravo.do("drain", "--director")
        site.wait_for_hops(alpha)
        wait_for_guards(bravo)
        bravo.do("resume", "--director")
    wait_for(lambda: bravo.node.shell("ip route show table 110"), "the route", pause=0.01)
    bravo.kill()
    wait_for(lambda: not bravo.node.shell("ip route show table 110"), "the guard", pause=0.5)
    bravo.start()
    wait_until_whole(alpha, bravo)
    alpha.do("configure", text=TRACK.format("false"))


def test_readiness_withdraws_by_the_setting_while_another_director_serves(site, directors):
    alpha, bravo = directors
    with not_forwarding(bravo):
        wait_for_readiness(alpha, bravo="not-ready")
        stays(lambda: site.hops() == {"alpha", "bravo"}, "the default", 5, 1)
        alpha.do("configure", text=TRACK.format("true"))
        site.wait_for_hops(alpha)
        assert count_lost(site.connect(20)) == 0
        alpha.do("drain", "--director", "--force")
        site.wait_for_hops(bravo)
        alpha.do("configure", text=TRACK.format("false"))
    alpha.do("resume", "--director")
