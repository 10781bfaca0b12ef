"""A standby can take over after its interface or its address was away. Real keepalived.

The instance runs on a macvlan, which stands for a VLAN. The group's ring stays on eth0.
"""

import contextlib
import subprocess
from typing import NamedTuple

import pytest

from kit.pairs import directors
from netconf import stays, wait_for
from vrrp import keepalived_version

pytestmark = pytest.mark.engine("keepalived")

WEB = "set vrrp instance web"
RELOAD = "reloading keepalived, as an interface"


class Family(NamedTuple):
    name: str
    network: str
    length: int

    def own(self, member):
        return f"{self.network}{member.number}"

    @property
    def virtual(self):
        return f"{self.network}100"


IPV4, IPV6 = Family("ipv4", "10.7.0.", 24), Family("ipv6", "2001:db8::", 64)
both_families = pytest.mark.parametrize("family", [IPV4, IPV6], ids=["ipv4", "ipv6"])


def add_link(member):
    """Unlike a VLAN, a macvlan shares its broadcasts with eth0, which must not answer for it."""
    subprocess.run([*member.node.prefix, "sysctl", "-qw", "net.ipv4.conf.eth0.arp_ignore=1"],
                   check=True)
    member.node.ip("link add vlan7 link eth0 up type macvlan mode bridge")


def make_link_anew(member):
    """The new link has the old index and address, as after a stay in another namespace."""
    index = subprocess.check_output([*member.node.prefix, "ip", "-o", "link", "show", "vlan7"],
                                    text=True).partition(":")[0]
    member.node.ip("link delete vlan7",
                   f"link add vlan7 index {index} link eth0 up type macvlan mode bridge",
                   f"address add {IPV4.own(member)}/24 dev vlan7")


def add_address(member, family, flag=""):
    member.node.ip(f"address add {family.own(member)}/{family.length} dev vlan7 {flag}")


def state(member):
    return member.vrrp_state()


def wait_for_state(member, wanted):
    wait_for(lambda: state(member) == wanted, f"{member.name} to be {wanted}", pause=0.2)


def read_file(member):
    return (member.run / "vrrp" / "keepalived.conf").read_text()


def read_leaf(member, leaf):
    with member.session() as session:
        return session.get(f"vrrp/instance/{leaf}")[0]


def commit_instance(alpha, bravo, family, *more, peers=True):
    alpha.commit(
        f"{WEB} interface vlan7 vrid 51 advertise-interval 50 address-family {family.name} "
        f"virtual-address {family.virtual}/{family.length}",
        "set --member alpha vrrp instance web priority 150", *more,
        *(f"{WEB} unicast-peer {family.own(one)}" for one in (alpha, bravo) if peers))


@contextlib.contextmanager
def pair_on_vlan(folder, family, *more, **options):
    with directors(folder) as (alpha, bravo):
        for member in (alpha, bravo):
            add_link(member)
            add_address(member, family, "nodad" * (family is IPV6))
        commit_instance(alpha, bravo, family, *more, **options)
        wait_for_state(alpha, "master")
        wait_for_state(bravo, "backup")
        bravo.wait_until("ready", alpha)
        bravo.settled = len(bravo.log())
        yield alpha, bravo


def check_take_over(alpha, bravo):
    """bravo has not been a second master, and now takes over from alpha."""
    wait_for_state(bravo, "backup")
    bravo.wait_until("ready", alpha)
    stays(lambda: (state(alpha), state(bravo)) == ("master", "backup"), "the roles", 2.5, 0.3)
    assert "to master" not in bravo.log()[getattr(bravo, "settled", 0):]
    alpha.power_off()
    wait_for_state(bravo, "master")


@both_families
def test_a_unicast_standby_waits_for_its_address_on_a_new_link(tmp_path, family):
    with pair_on_vlan(tmp_path, family) as (alpha, bravo):
        assert ("unicast_src_ip" in read_file(bravo)) == (family is IPV6)
        assert read_leaf(bravo, "primary-address") == family.own(bravo)
        bravo.node.ip("link delete vlan7")
        add_link(bravo)
        wait_for_state(bravo, "fault")
        stays(lambda: state(bravo) == "fault", "the fault", 4, 0.3)
        assert ("lacks the address" if family is IPV6 else "has no IPv4 address") in \
            bravo.alarms()["vrrp-fault"]
        add_address(bravo, family)
        check_take_over(alpha, bravo)


@pytest.mark.parametrize("peers, setting", [(True, "priority 100"),
                                            (False, "preempt enabled false")],
                         ids=["unicast", "multicast"])
def test_a_standby_takes_over_after_its_link_was_made_anew(tmp_path, peers, setting):
    with pair_on_vlan(tmp_path, IPV4, f"set --member bravo vrrp instance web {setting}",
                      peers=peers) as (alpha, bravo):
        make_link_anew(bravo)
        wait_for(lambda: RELOAD in bravo.log(), "the reload", pause=0.2)
        check_take_over(alpha, bravo)


def test_a_new_agent_notices_that_a_unicast_link_was_made_anew(tmp_path):
    with pair_on_vlan(tmp_path, IPV4) as (alpha, bravo):
        bravo.stop()
        bravo.node.ip("link delete vlan7")
        add_link(bravo)
        add_address(bravo, IPV4)
        bravo.start()
        check_take_over(alpha, bravo)


@both_families
def test_a_unicast_link_may_come_after_keepalived(tmp_path, family):
    with directors(tmp_path) as (alpha, bravo):
        add_link(alpha)
        add_address(alpha, family)
        commit_instance(alpha, bravo, family)
        wait_for_state(alpha, "master")
        add_link(bravo)
        stays(lambda: state(bravo) != "master", "one master", 4, 0.3)
        add_address(bravo, family)
        check_take_over(alpha, bravo)


def test_an_ipv6_unicast_master_preempts_soon_after_its_link_returns(tmp_path):
    """Its agent must hear the new master, which needs the hop limit 255."""
    with pair_on_vlan(tmp_path, IPV6) as (alpha, bravo):
        alpha.node.ip("link delete vlan7")
        wait_for_state(bravo, "master")
        add_link(alpha)
        add_address(alpha, IPV6)
        wait_for(lambda: state(alpha) == "master", "the preemption", seconds=25, pause=0.2)


def test_a_unicast_master_keeps_its_role_when_its_listed_address_comes(tmp_path):
    """keepalived would take an instance with another source for a new one."""
    with directors(tmp_path) as (alpha, bravo):
        add_link(alpha)
        add_link(bravo)
        alpha.node.ip("address add 10.7.0.51/24 dev vlan7")
        add_address(bravo, IPV4)
        commit_instance(alpha, bravo, IPV4)
        wait_for_state(alpha, "master")
        wait_for_state(bravo, "backup")
        changed = read_leaf(alpha, "last-change")
        add_address(alpha, IPV4)
        wait_for(lambda: RELOAD in alpha.log(), "the reload", pause=0.2)
        stays(lambda: read_leaf(alpha, "last-change") == changed, "the master's role", 3, 0.3)
        bravo.wait_until("ready", alpha)
        alpha.do("fail-over")
        wait_for(lambda: "unicast_src_ip 10.7.0.1" in read_file(alpha), "the new source", pause=0.2)
        assert state(bravo) == "master"
        alpha.do("resume", "--vrrp", "web")
        wait_for_state(alpha, "master")
        wait_for_state(bravo, "backup")


def test_a_silent_unicast_backup_is_no_standby_and_proves_no_master(tmp_path):
    """No agent sees this change of the link, and Debian 12's keepalived stays backup after it."""
    with pair_on_vlan(tmp_path, IPV4) as (alpha, bravo):
        bravo.stop()
        make_link_anew(bravo)
        bravo.start()
        if keepalived_version() != (2, 2, 7):
            check_take_over(alpha, bravo)
            return
        text = wait_for(lambda: alpha.alarms().get("group-no-standby"), "it", seconds=45, pause=1)
        assert "receives no advertisement" in text and state(bravo) == "backup"
        alpha.power_off()
        wait_for(lambda: bravo.noria().status == 2, "a critical status", seconds=45, pause=1)
