"""No local setting keeps a node from the configuration of its device group."""

import subprocess

from group_sync import call, in_sync
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import ADDRESS
from kit.pairs import directors, instance, refusal
from kit.snmp import AGENT_VERSION, run
from netconf import wait_for


def warns(member, text):
    def says():
        done = member.noria("status")
        return done.status == 1 and text in " ".join(done.out.split())
    wait_for(says, text, pause=0.2)


def foresees(member, text):
    """Another member's settings come with its next status message."""
    wait_for(lambda: text in " ".join(member.do("validate").split()), text, pause=0.2)
    assert text in " ".join(member.do("commit").split())


def sees(member):
    return "STRING" in run(*member.node.prefix, "snmpget", "-v3", "-u", "ann", "-l", "authNoPriv",
                           "-a", "SHA-256", "-A", "12345678", "-t9", "-m", "", "127.0.0.1",
                           AGENT_VERSION).stdout


def test_a_node_joins_without_the_user_of_a_trap_target(group_factory):
    alpha, bravo = group_factory(2, joined=False)
    user = "set snmp-agent user ann password 12345678 security-level auth-no-priv"
    alpha.do(*"set snmp-agent target safe address 192.0.2.1 user ann".split())
    assert "There is no user 'ann'" in refusal(alpha, "commit")
    assert "data-missing" in call(alpha, "<validate><source><candidate/></source></validate>")
    alpha.commit(user, "set snmp-agent view all include .1.3")
    bravo.join(alpha)
    in_sync(alpha, bravo)
    warns(bravo, "The target safe names the user ann, which this node lacks.")
    bravo.commit("set snmp-agent target safe port 163")
    bravo.do(*"set --member bravo snmp-agent target safe user typo".split())
    assert "There is no user 'typo'" in refusal(bravo, "commit")
    bravo.do("discard")
    bravo.commit(f"{user} view all", "set snmp-agent listen local address 127.0.0.1")
    wait_for(lambda: bravo.noria("status").status == 0 and sees(bravo), "bravo to be well")
    bravo.do(*"delete snmp-agent view all".split())
    assert "cannot be deleted" in refusal(bravo, "commit")
    bravo.do("discard")
    bravo.stop()
    alpha.commit("delete snmp-agent view all")
    in_sync(alpha, bravo.start())
    warns(bravo, "The user ann names the view all, which this node lacks.")
    assert not sees(bravo)


def test_the_committer_learns_what_another_member_will_lack(group_factory):
    alpha, bravo = group_factory(2)
    ann = "set snmp-agent user ann password 12345678 view traffic"
    alpha.commit("set snmp-agent view traffic include .1.3", "set snmp-agent view idle include .1",
                 ann, "set snmp-agent user bob password 12345678")
    in_sync(alpha, bravo)
    bravo.commit(ann)
    alpha.do(*"rename snmp-agent view traffic all".split())
    foresees(alpha, "A user of bravo names the view traffic, which that member loses.")
    alpha.do(*"set snmp-agent target safe address 192.0.2.1 user bob".split())
    foresees(alpha, "The target safe names the user bob, which bravo lacks.")
    alpha.do(*"set snmp-agent target safe port 163".split())
    alpha.do(*"set snmp-agent target other address 192.0.2.1 user ann".split())
    alpha.do(*"delete snmp-agent view idle".split())
    assert "names the" not in alpha.do("validate") + alpha.do("commit")


def test_a_static_address_outlasts_its_track_group(tmp_path):
    with directors(tmp_path) as (alpha, bravo):
        alpha.commit(*instance("web", 51, ADDRESS), "set vrrp track-group front member web")
        bravo.commit("set vrrp static-address 10.9.9.9/32 interface eth0 track-group front")
        alpha.do(*"delete vrrp track-group front".split())
        foresees(alpha, "A static-address of bravo names the track-group front")
        warns(bravo, "names the track-group front, which this node lacks.")
        assert b"10.9.9.9" in subprocess.check_output([*bravo.node.prefix, "ip", "address"])
