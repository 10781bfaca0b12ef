"""The import's two lists: only what behaves differently gives the exit status 3."""

import re

import pytest

from kit.importer import DIFFERENT, SAME, lists, run

pytestmark = [pytest.mark.smoke, pytest.mark.loopback, pytest.mark.engine("keepalived")]

PROXY = """global_defs {
    router_id proxy1
    notification_email {
        admin@example.org
    }
    smtp_server 192.0.2.25
    script_user root
    enable_script_security
}
vrrp_script haproxy {
    script "/usr/bin/test -e /run/haproxy.pid"
    interval 2
    weight 2
}
vrrp_instance VI_1 {
    state MASTER
    interface eth0
    virtual_router_id 51
    priority 101
    authentication {
        auth_type PASS
        auth_pass longer-than-eight
    }
    virtual_ipaddress {
        192.0.2.80/24
    }
    track_script {
        haproxy
    }
}
"""
SERVER = "virtual_server 192.0.2.1 80 {\nlb_algo rr\nlb_kind dr\nprotocol TCP\n" \
         "real_server 10.0.0.1 80 {\n}\n}\n"
VIRTUAL = "virtual=192.0.2.1:80\n\treal=10.0.0.1:80 masq\n"
TABLE = "-A -t 192.0.2.1:80 -s rr\n-a -t 192.0.2.1:80 -r 10.0.0.1:8080 -g\n"
RESOURCE = """resource web { device minor 0; disk /dev/sdb; meta-disk internal;
    net { shared-secret "unused"; }
    handlers { split-brain "/usr/bin/true"; }
    on alpha { address 10.0.0.1:7788; } on bravo { address 10.0.0.2:7788; } }
"""

# The format, the file, and the lists "Same as before" and "Behaves differently".
CASES = {
    "an ordinary proxy": ("keepalived", PROXY, ["3 notification_email", "22 auth_pass"], []),
    "a mistake that keepalived corrects": ("keepalived", SERVER, ["3 lb_kind"], []),
    "a feature that Noria lacks": (
        "keepalived", SERVER + "global_defs {\nenable_dbus\n}\n", ["3 lb_kind"], ["9 enable_dbus"]),
    "a mistake that stops keepalived": (
        "keepalived", SERVER + "vrrp_instance a {\ninterface eth0\nvirtual_router_id 300\n}\n",
        ["3 lb_kind"], ["10 virtual_router_id"]),
    "SNMP, which shows router_id": (
        "keepalived", "global_defs {\nrouter_id a\nenable_snmp_checker\nenable_traps\n"
        "snmp_socket /run/agentx\n}\n", [], []),
    "an obsolete keyword": (
        "keepalived", SERVER.replace("lb_kind", "nat_mask 255.0.0.0\nlb_kind"),
        ["3 nat_mask", "4 lb_kind"], []),
    "traps that need keepalived's -x": (
        "keepalived", "global_defs {\nenable_traps\n}\n", [], ["2 enable_traps"]),
    "an empty result": (
        "keepalived", "global_defs {\nrouter_id a\n}\n", ["2 router_id"], ["1 nothing"]),
    "ldirectord": ("ldirectord", "fork=yes\nautoreload=yes\n" + VIRTUAL,
                   ["1 fork"], ["2 autoreload"]),
    "ipvsadm": ("ipvsadm", TABLE + "-Z\n", ["2 -r"], ["3 -Z"]),
    "drbd": ("drbd", RESOURCE, ["2 shared-secret"], ["3 split-brain"]),
    "haresources": ("haresources", "alpha 192.0.2.80\nbravo\n", [], ["2 bravo"]),
}


@pytest.mark.parametrize("name", CASES)
def test_each_remark_is_in_its_list(name):
    kind, text, same, different = CASES[name]
    found = lists(run(kind, "-", text=text))
    assert (found.get(SAME, []), found.get(DIFFERENT, [])) == (same, different)


@pytest.mark.parametrize("setting, stated", [
    ("", ["false"]), ("vrrp_higher_prio_send_advert", ["true"]), ("vrrp_strict", [])])
def test_the_hook_for_two_masters_runs_as_before(setting, stated):
    text = (f"global_defs {{;{setting};}};vrrp_instance a {{;interface eth0;virtual_router_id 1;"
            "notify_master_rx_lower_pri /usr/bin/true;virtual_ipaddress {;192.0.2.1;};};")
    made = run("keepalived", "-", text=text.replace(";", "\n")).stdout
    assert "<notify-rival>" in made
    assert re.findall(r"<higher-priority-advertise>(\w+)", made) == stated
