"""The pair of getting-started.md, with the real corosync and keepalived."""

import re
import shlex

from daemon import SOURCE
from group import Network
from netconf import wait_for
from vrrp import Node


def masters(members):
    """The members that are master of the VRRP instance."""
    return [member.name for member in members if Node(member.number, member).state() == "master"]


def test_group_of_the_getting_started_page_fails_over(tmp_path):
    page = (SOURCE / "docs" / "getting-started.md").read_text()
    lines = re.findall(r"^    (?:(\w+)# )?noria (?!diagnose|servers)(.*)", page, re.M)
    masters_before = {"group hand-over": ["alpha"], "group take-back": ["bravo"]}
    with Network(tmp_path) as network:
        alpha, bravo = members = network(2, joined=False, links=2)
        bravo.node.ip("route add default dev eth0")
        # The page makes alpha's second address the real servers' gateway.
        alpha.node.ip("route add default dev eth0", "address del 198.51.100.1/24 dev eth1")
        try:
            said = ""
            for name, line in lines:
                if line in masters_before:
                    expected = masters_before.pop(line)
                    wait_for(lambda names=expected: masters(members) == names, expected, pause=0.3)
                if "TOKEN" in line:
                    line = f"group join {said.split()[-1]} --yes"
                said = (bravo if name == "bravo" else alpha).do(*shlex.split(line))
            assert not masters_before
            wait_for(lambda: masters(members) == ["alpha"], "alpha to take over", pause=0.3)
            assert "198.51.100.12" in bravo.do("config", "virtual-server", "web")
        finally:
            for member in members:
                member.stop()
                Node(member.number, member).kill_keepalived()
