"""What 'noria diagnose' says of addresses, on a member of a device group with real keepalived."""

import json
import shlex

import pytest

from group_sync import in_sync
from kit.networks import Network
from netconf import wait_for

SERVICE = """set virtual-server web address 192.0.2.80:80 real-server 192.0.2.99:0
set vrrp instance web interface eth0 vrid 51 advertise-interval 200ms virtual-address 192.0.2.79
set vrrp instance web excluded-address 192.0.2.80 label web
set --member alpha vrrp instance web priority 150 initial-state master
"""


@pytest.fixture(scope="module", name="pair")
def fixture_pair(tmp_path_factory):
    with Network(tmp_path_factory.mktemp("pair")) as network:
        members = network(2)
        in_sync(*members)
        for member in members:
            member.node.shell("cd /proc/sys/net/ipv4; echo 1 >ip_nonlocal_bind; "
                              "echo 0 >ip_forward; echo 1 >conf/all/rp_filter; "
                              "ip route add default via 192.0.2.254; "
                              "ip route add unreachable 192.0.2.99")
        members[0].do("configure", text=SERVICE + "commit\n")
        wait_for(lambda: [one.vrrp_state() for one in members] == ["master", "backup"],
                 "the election", pause=0.2)
        yield members


def diagnose(member):
    return {line["looked-at"]: line for line in json.loads(member.noria("diagnose", "--json").out)}


def follow(member, line):
    for command in line["what-to-do"].split("; "):
        name, *words = shlex.split(command)
        assert name == "noria", command
        member.do(*words)


def test_a_backup_knows_that_vrrp_has_an_excluded_address(pair):
    line = diagnose(pair[1])["192.0.2.80"]
    assert (line["result"], line["found"]) == ("ok", "is not on this node: VRRP web is backup here")


def test_a_label_is_no_interface(pair):
    lines = diagnose(pair[0])
    assert lines["192.0.2.80"]["found"] == "is on eth0, placed by VRRP: web"
    assert "rp_filter" not in lines


def test_nonlocal_bind_makes_no_real_server_local(pair):
    assert diagnose(pair[0])["forwarding"]["result"] == "FAULT"


def test_a_real_server_with_port_0_is_tried_on_the_virtual_port(pair):
    assert "does not answer from here" in diagnose(pair[0])["192.0.2.99:80"]["found"]


def test_each_address_of_source_nat_has_to_move_with_the_service(pair):
    alpha, _ = pair
    alpha.do("configure", text="set virtual-server web source-nat true source-nat-address "
             "192.0.2.200 source-nat-last-address 192.0.2.201\ncommit\n")
    alpha.node.ip("address add 192.0.2.200 dev eth0")
    lines = diagnose(alpha)
    alpha.node.ip("address del 192.0.2.200/32 dev eth0")
    assert (lines["192.0.2.200"]["result"], lines["192.0.2.201"]["result"]) == ("look", "FAULT")
    for address in ("192.0.2.200", "192.0.2.201"):
        follow(alpha, lines[address])
        assert not any(address in diagnose(member) for member in pair)


def test_a_new_address_is_advised_into_the_vrrp_instance_of_its_link(pair):
    alpha, bravo = pair
    alpha.do("configure", text="set virtual-server shop address 192.0.2.81:80\ncommit\n")
    lines = json.loads(alpha.noria("diagnose", "shop", "--json").out)
    follow(alpha, next(line for line in lines if line["looked-at"] == "192.0.2.81"))
    wait_for(lambda: alpha.holds("192.0.2.81") and not bravo.holds("192.0.2.81"), "the master")
    assert "virtual-address 192.0.2.81" in bravo.do("config", "vrrp")
    alpha.do("configure", text="delete virtual-server shop\ncommit\n")


def test_the_advice_on_sync_daemons_serves_all_members(pair):
    pair[0].do("configure", text="set director main sync-daemon master interface eth0\n"
               "set director main sync-daemon backup interface eth0\ncommit\n")
    follow(pair[1], diagnose(pair[1])["synchronisation"])
    assert not any("synchronisation" in diagnose(member) for member in pair)
