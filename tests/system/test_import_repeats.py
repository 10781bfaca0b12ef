"""The import treats what a file says twice, or in an unusual place, as keepalived does."""

import xml.etree.ElementTree as ElementTree

import pytest

from kit.keepalived_import import checked, convert, get, keywords, misc, router, script

pytestmark = [pytest.mark.smoke, pytest.mark.loopback, pytest.mark.engine("keepalived")]


def served(lines):
    return f"virtual_server 192.0.2.80 80 {{;protocol TCP;lb_algo rr;lb_kind NAT;{lines};}};"


def real(number, lines="weight 1"):
    return f"real_server 10.0.0.{number} 80 {{;{lines};}};"


def group(name, member):
    return f"vrrp_sync_group {name} {{;group {{;{member};}};}};"


def values(node, path):
    return [one.text for one in node.iterfind(".//{*}" + path.replace("/", "/{*}"))]


SORRY = "sorry_server 10.0.0.9 80;"
HOST = "host {;connect_ip 10.0.0.5;connect_timeout 7;}"
# A file, the keywords that the import lists, and the values of some leaves of the result.
CASES = {
    "two sorry servers": (
        served("sorry_server 10.0.0.8 80;sorry_server_inhibit;" + SORRY + real(1)),
        ["sorry_server", "sorry_server_inhibit"],
        {"sorry-server/address": ["10.0.0.9"], "inhibit": []}),
    "method above the sorry server": (
        served("sorry_server_lvs_method DR;" + SORRY + "sorry_server_inhibit;" + real(1)),
        ["sorry_server_lvs_method"], {"sorry-server/forwarding-method": [], "inhibit": ["true"]}),
    "real server twice": (
        served("quorum 3;" + real(1) + real(2) + real(2)),
        ["real_server", "quorum"], {"quorum": ["2"]}),
    "two methods": (
        served(SORRY + real(1) + real(2, "lvs_method TUN") + "lb_kind DR;" + real(3)), [],
        {"virtual-server/forwarding-method": ["dr"], "sorry-server/forwarding-method": ["nat"],
         "real-server/forwarding-method": ["nat", "tun"]}),
    "group twice": (
        script("script /usr/bin/true;weight 3") + router("track_script {;check;}")
        + router("", 2).replace("51", "52") + group("G", "VI_2") + group("G", "VI_1"),
        ["vrrp_sync_group"], {"member": ["VI_2"], "track-script/weight": ["3"]}),
    "instance twice": (router() + router("priority 7"), ["vrrp_instance"],
                       {"priority": [], "shared": []}),
    "two prefixes": ("global_defs {;vmac_prefix a;vmac_prefix b;};" + router("use_ipvlan 10.0.0.1"),
                     ["vmac_prefix"], {"ipvlan/interface": ["a.51"]}),
    "two VMAC names": (router("use_vmac a;use_vmac b"), ["use_vmac"],
                       {"virtual-mac/interface": ["a"]}),
    "empty block after IPv6 addresses": (
        router("virtual_ipaddress {;2001:db8::1;}").replace("192.0.2.11 ;", ""), [],
        {"address-family": ["ipv6"], "virtual-address/address": ["2001:db8::1"]}),
    "insertion of routes": (
        router("virtual_routes {;prepend 10.1.0.0/16 dev eth0;10.2.0.0/16 dev eth0 add;"
               "unicast 10.3.0.0/16 dev eth0;}"), ["virtual_routes"] * 2,
        {"destination": ["10.1.0.0/16", "10.2.0.0/16", "10.3.0.0/16"]}),
    "SMTP host": (checked(f"SMTP_CHECK {{;{HOST};}}"), [], {"check/timeout": ["7.0"]}),
    "settings beside an SMTP host": (
        checked(f"SMTP_CHECK {{;connect_port 25;{HOST};}}"), [],
        {"check/name": ["smtp", "smtp-2"], "connect-port": ["25"]}),
    "SMTP host with a corrected port": (
        checked(f"SMTP_CHECK {{;{HOST};}}").replace("NAT", "DR").replace(".1 80", ".1 25"),
        ["real_server"], {"check/name": ["smtp"], "connect-port": ["25"]}),
    "any UDP reply": (checked("UDP_CHECK {;require_reply;min_reply_length 9;}"),
                      ["min_reply_length"], {"min-reply-length": [], "max-reply-length": []}),
    "a certain UDP reply": (checked("UDP_CHECK {;require_reply 01;min_reply_length 9;}"), [],
                            {"min-reply-length": ["9"], "max-reply-length": ["255"]}),
    "timeout of a frequent command": (
        checked(misc("/usr/bin/true", "delay_loop 2")).replace("TCP;", "TCP;delay_loop 9;"), [],
        {"check/timeout": ["9.0"]}),
    "regex for the status line": (get('path /;regex "200 OK"'), ["regex"], {"regex": ["200 OK"]}),
}


@pytest.mark.parametrize("name", CASES)
def test_the_result_has_what_keepalived_acts_on(name):
    text, listed, leaves = CASES[name]
    done = convert(text)
    assert sorted(keywords(done)) == sorted(listed), done.stderr
    result = ElementTree.fromstring(f"<all>{done.stdout}</all>")
    assert {path: values(result, path) for path in leaves} == leaves, done.stdout
