"""One member holds a bound address on a shared link, and the link learns of each move."""

import pytest

from ecmp import REALS, Site, count_lost, talking
from kit.nodes import wait_until_whole
from kit.pairs import not_forwarding, wait_for_guards, wait_for_readiness
from netconf import stays, wait_for

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

BOUND, SIX = "192.0.2.80", "2001:db8::80"
WEB = f"""set virtual-server web address {BOUND}:80 forwarding-method dr
set virtual-server web bind-address interface eth0 prefix-length 24
set virtual-server web real-server {REALS[0]}:80
set virtual-server web health timeout 30 check port tcp
commit
"""
TRACK = "set virtual-server web bind-address track-readiness {}\ncommit\n"


def holders(site, address=BOUND):
    return [one for one in site.directors if one.node.shell(f"ip -o address show to {address}")]


def reasons(member):
    data = member.read('<verdict xmlns="urn:noria:yang:noria-alarms"/>')
    return {one.findtext("kind") for one in data.iterfind("verdict/reason")}


def wait_until_served_by(site, member, address=BOUND):
    """The router keeps a neighbour for an hour, so only an announcement makes it follow."""
    mac = member.node.shell("ip -br link show eth0").split()[2]
    wait_for(lambda: holders(site, address) == [member], f"{member.name} to hold it", pause=0.2)
    wait_for(lambda: mac in site.router.shell(f"ip neigh show {address}"), "the announcement")
    assert count_lost(site.connect(3, BOUND)) == 0


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    """bravo joins while alpha serves."""
    with Site(tmp_path_factory.mktemp("site"), 2) as site:
        alpha, bravo = site.directors
        site.reals[0].ip(f"address add {BOUND}/32 dev lo")
        site.router.shell("sysctl -w net.ipv4.neigh.eth0.base_reachable_time_ms=3600000 "
                          "net.ipv4.neigh.eth0.delay_first_probe_time=3600")
        alpha.do("configure", text=WEB)
        with talking(site.connect(5, BOUND)) as losses:
            bravo.join(alpha)
            wait_for_readiness(alpha, alpha="ready", bravo="ready")
        assert max(losses) == 0 and holders(site) == [alpha] and "placed on" not in bravo.log()
        yield site


@pytest.fixture(name="pair")
def fixture_pair(site):
    """The holder, and the other member."""
    wait_until_whole(*site.directors)
    for one in site.directors:
        wait_for_readiness(one, alpha="ready", bravo="ready")
    holder, = holders(site)
    return sorted(site.directors, key=lambda one: one is not holder)


def test_readiness_moves_a_bound_address_by_orders(site, pair):
    holder, other = pair
    assert "left to another member" in other.noria("diagnose", "web", COLUMNS="400").out
    holder.do("call", "virtual-server", "web", "stand-by")
    wait_until_served_by(site, other)
    with not_forwarding(holder):
        assert "forwarding is off" in holder.noria("call", "virtual-server", "web", "serve").err
        holder.do("call", "virtual-server", "web", "serve", "force", "true")
    wait_for_readiness(other, alpha="ready", bravo="ready")
    assert holders(site) == [other]
    other.do("call", "begin-maintenance")
    wait_until_served_by(site, holder)
    other.do("call", "end-maintenance")


def test_readiness_gives_a_new_address_to_one_member_and_leaves_it_without_an_agent(site, pair):
    pair[0].do("configure", text=f"set virtual-server six address [{SIX}]:80 forwarding-method dr\n"
               "set virtual-server six real-server [2001:db8::101]:80\n"
               "set virtual-server six bind-address interface eth0\ncommit\n")
    wait_for(lambda: holders(site, SIX), "a holder")
    before = holders(site), holders(site, SIX)
    for one in {*before[0], *before[1]}:
        one.stop()
        stays(lambda: (holders(site), holders(site, SIX)) == before, "the holders", 3, 0.5)
        one.start()
        wait_until_whole(*pair)
    holder, = (one for one in pair if f"{SIX}] placed on" in one.log())
    site.router.ip(f"neigh replace {SIX} lladdr 02:00:00:00:00:99 dev eth0 nud stale")
    holder.do("call", "virtual-server", "six", "stand-by")
    wait_until_served_by(site, pair[holder is pair[0]], SIX)
    holder.do("configure", text="delete virtual-server six\ncommit\n")


def test_readiness_has_somebody_hold_the_address_in_a_partition_and_one_afterwards(site, pair):
    holder, other = pair
    holder.cut()
    wait_for(lambda: other in holders(site), "the other member to take it", pause=0.2)
    assert count_lost(site.connect(3, BOUND)) == 0
    holder.mend()
    wait_until_served_by(site, holder)


@pytest.mark.parametrize("carrier", [False, True])
def test_readiness_leaves_a_bound_address_with_the_member_that_took_it_over(site, pair, carrier):
    holder, other = pair
    if carrier:
        holder.cut()
    else:
        holder.switch.ip(f"link set {holder.port(0)} down")
    with not_forwarding(holder):
        wait_for(lambda: other in holders(site), "the other member to take it", pause=0.2)
        with talking(site.connect(3, BOUND)) as losses:
            holder.switch.ip(f"link set {holder.port(0)} up")
            holder.mend()
            wait_until_whole(*pair)
            wait_until_served_by(site, other)
        assert max(losses) == 0


def test_readiness_gives_a_bound_address_up_by_the_setting(site, pair):
    holder, other = pair
    holder.do("configure", text=TRACK.format("true"))
    wait_for_guards(holder)
    with holder.hanging():
        with other.hanging():
            stays(lambda: holders(site) == [holder], "the holder", 9, 1)
        wait_for(lambda: holder not in holders(site), "the guard", 90, pause=0.5)
        wait_for(lambda: holders(site), "the other member to take it at once", 8, pause=0.2)
        wait_until_served_by(site, other)
    wait_for_guards(other)
    assert holders(site) == [other]
    with not_forwarding(other):
        wait_until_served_by(site, holder)
    holder.do("configure", text=TRACK.format("false"))


def test_readiness_moves_a_bound_address_with_the_gateway_of_its_real_servers(site, pair):
    holder, other = pair
    for one in pair:
        one.node.shell("sysctl -w net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0 "
                       "net.ipv4.conf.eth0.send_redirects=0")
    site.reals[0].ip("route add 198.51.100.0/24 via 192.0.2.90")
    try:
        holder.do("configure", text="set virtual-server web forwarding-method nat\n"
                  "set vrrp instance gate interface eth0 vrid 51 virtual-address 192.0.2.90/24\n"
                  f"set --member {holder.name} vrrp instance gate priority 150\ncommit\n")
        wait_for(lambda: [one.vrrp_state("gate") for one in pair] == ["master", "backup"],
                 "the election", pause=0.5)
        wait_until_served_by(site, holder)
        holder.do("group", "hand-over")
        wait_until_served_by(site, other)
        holder.do("group", "take-back")
        wait_until_served_by(site, holder)
        assert "master of VRRP gate" not in holder.noria("diagnose", "web", COLUMNS="400").out

        other.do("call", "virtual-server", "web", "stand-by")
        assert f"{other.name} is not ready" in holder.noria("fail-over").err
        assert "gate: This node holds none of its addresses" in holder.do("fail-over", "--force")
        wait_for(lambda: all("address-stranded" in reasons(one) for one in pair), "the warning")
        assert "master of VRRP gate" in holder.noria("diagnose", "web", COLUMNS="400").out
        other.do("call", "virtual-server", "web", "release")
        wait_until_served_by(site, other)
        wait_for(lambda: "address-stranded" not in reasons(holder), "the warning's end")
    finally:
        site.reals[0].ip("route del 198.51.100.0/24")
        other.do("configure", text="set virtual-server web forwarding-method dr\n"
                 "delete vrrp instance gate\ncommit\n")


@pytest.mark.parametrize("address, real, placing", [
    ("[2001:db8::81]", "[2001:db8::101]", "virtual-server own bind-address interface eth0 "
     "prefix-length 64"),
    ("192.0.2.81", REALS[0], "virtual-server own bind-address interface eth0 prefix-length 25"),
    ("[2001:db8::82]", "[2001:db8::101]", "vrrp instance own interface eth0 vrid 52 "
     "address-family ipv6 virtual-address 2001:db8::82/64"),
    ("192.0.2.82", REALS[0], "vrrp instance own interface eth0 vrid 52 "
     "virtual-address 192.0.2.82/25")], ids=("ipv6", "ipv4", "vrrp", "vrrp-ipv4"))
def test_no_check_starts_from_a_virtual_address(site, pair, address, real, placing):
    """The real server has the address, too, so its reply to such a check would never leave it."""
    bare = address.strip("[]")
    site.reals[0].ip(f"address add {bare} dev lo")
    pair[0].do("configure", text=f"set virtual-server own address {address}:80 "
               f"forwarding-method dr real-server {real}:80\nset {placing}\ncommit\n")
    try:
        holder, = wait_for(lambda: holders(site, bare), "a holder", pause=0.5)
        holder.do("configure", text="set virtual-server own health alpha true warmup 0 "
                  "check port tcp\ncommit\n")
        wait_for(lambda: " up " in holder.noria("servers", "own").out, "a check", pause=0.5)
        for one in pair:
            assert f"src {bare} " not in one.node.shell(f"ip route get {real.strip('[]')}")
        assert count_lost(site.connect(3, bare)) == 0
    finally:
        pair[0].do("configure", text="delete vrrp instance own\n" * ("vrrp" in placing)
                   + "delete virtual-server own\ncommit\n")


def test_a_route_that_starts_from_a_virtual_address_is_diagnosed(pair):
    holder = pair[0]
    holder.node.ip(f"route add {REALS[0]} dev eth0 src {BOUND}")
    out = holder.noria("diagnose", "web", COLUMNS="400").out
    holder.node.ip(f"route del {REALS[0]}")
    assert f"checks of {REALS[0]} start from the virtual address" in out


def test_a_virtual_address_that_is_alone_in_its_subnet_is_diagnosed(site, pair):
    """The node has no other source for that subnet, until it follows the advice."""
    one, address = pair[0], "10.7.0.80"
    site.reals[0].ip(f"address add {address}/32 dev lo", "address add 10.7.0.101/24 dev eth0")
    site.router.ip("address add 10.7.0.254/24 dev eth0")
    one.do("configure", text=f"set virtual-server alone address {address}:80 forwarding-method dr "
           "real-server 10.7.0.101:80\nset virtual-server alone bind-address interface eth0 "
           "prefix-length 24\ncommit\n")
    try:
        holder, = wait_for(lambda: holders(site, address), "a holder", pause=0.5)
        one.do("configure", text="set virtual-server alone health delay-loop 1 retry 0 check port "
               "tcp\ncommit\n")
        wait_for(lambda: "from the virtual address" in holder.alarms().get("check-degraded", ""),
                 "the alarm", pause=1)
        assert "10.7.0.101" in holder.node.shell("ipvsadm -Sn")
        out = holder.noria("diagnose", "alone", COLUMNS="400").out
        assert "give the node its own address in that subnet" in out
        assert "check that it runs" not in out
        one.do("configure", text="set virtual-server alone bind-address prefix-length 32\ncommit\n")
        for member in pair:
            member.node.ip(f"address add 10.7.0.{member.number}/24 dev eth0")
        wait_for(lambda: "1 of 1" in holder.noria("servers", "alone").out
                 and "check-degraded" not in holder.alarms(), "the check to pass", pause=1)
        assert count_lost(site.connect(3, address)) == 0
    finally:
        one.do("configure", text="delete virtual-server alone\ncommit\n")
