"""A commit by Ansible, SNMP or RESTCONF on one member of a device group holds on all."""

import json
import shutil

import pytest

from daemon import AGENT, PERMIT_ADMIN, make_user
from group_sync import SYNC, edit, item, running, server, servers, weight
from kit.pairs import shared_members
from kit.snmp import REAL, run
from netconf import wait_for
from playbooks import fleet_player, host, player
from restconf import ALL, HASH, JSON, PASSWORD, VS, settings

SNMP = (f'<snmp-agent xmlns="{AGENT}"><listen><name>all</name><address>127.0.0.1</address>'
        "<port>161</port></listen><community><name>writer</name><write-as>admin</write-as>"
        "</community></snmp-agent>")


fixture_pair = shared_members(configuration=SNMP + PERMIT_ADMIN)


def snmp(member, tool, *arguments):
    return run(*member.node.prefix, tool, "-v2c", "-cwriter", "-t30", "-r0", "-m", "", "-Oqn",
               "127.0.0.1", *arguments, timeout=60)


def test_a_set_by_snmp_holds_on_all_members_of_the_group(pair):
    alpha, bravo = pair
    assert "<ok/>" in edit(alpha, server("set", 10, weight=77))
    row, = wait_for(lambda: [line.split()[0] for line in snmp(
        bravo, "snmpwalk", f"{REAL}.8").stdout.splitlines() if line.endswith(" 77")], "the row")
    done = snmp(bravo, "snmpset", row, "u", "5")
    assert done.returncode == 0, done.stderr
    assert [weight(member, "set") for member in pair] == ["5", "5"]


def test_a_change_by_restconf_holds_on_all_members_of_the_group_or_on_none(pair):
    alpha, bravo = pair

    def send(path, body):
        """The body of the answer, and its status."""
        return run(*bravo.node.prefix, "curl", "-s", "--noproxy", "*", "-w", "%{http_code}",
                   "--cacert", str(bravo.state / "restconf.crt"), "-u", f"admin:{PASSWORD}",
                   "-X", "PATCH", "-H", f"Content-Type: {JSON}", "-d", json.dumps(body),
                   f"https://localhost:8443/restconf/data{path}", timeout=60).stdout
    assert "<ok/>" in edit(alpha, server("rest", 11) + item("fussy") + f"""
        <netconf-server xmlns="{AGENT}"><user><name>admin</name><password>{HASH}</password></user>
        </netconf-server>""" + settings("<enabled>true</enabled><port>8443</port>"))
    leaf = f"{ALL}/virtual-server=rest/real-server=198.51.100.11,80/weight"
    wait_for(lambda: send(leaf, {f"{VS}:weight": 9}) == "204", "the change", pause=0.3)
    assert [weight(member, "rest") for member in pair] == ["9", "9"]
    refusal = send("/noria-group-sync:group-sync", {"noria-group-sync:group-sync": {
        "member-value": [{"path": "/noria-null:null/item[name='fussy']/prepare",
                          "member": "alpha", "value": "refuse"}]}})
    assert "On alpha: " in refusal and not any("member-value" in running(one) for one in pair)


@pytest.mark.skipif(not shutil.which("ansible-playbook"), reason="ansible is not installed")
def test_a_playbook_holds_on_all_members_of_the_group_or_on_none(pair, tmp_path):
    alpha, bravo = pair
    assert "<ok/>" in edit(
        alpha, f'<netconf-server xmlns="{AGENT}">{make_user(tmp_path)}</netconf-server>')
    play = player(tmp_path, bravo, 830)
    play("virtual-server.yml", virtual_server={
        "name": "played", "address": "203.0.113.20", "port": 80,
        "real_servers": [{"address": "198.51.100.11", "weight": 4}]})
    assert [weight(member, "played") for member in pair] == ["4", "4"]

    change = tmp_path / "change.xml"
    change.write_text(f"""<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
      {server("vetoed", 21)}{item("veto")}<group-sync xmlns="{SYNC}"><member-value>
        <path>/noria-null:null/item[name='veto']/prepare</path><member>alpha</member>
        <value>refuse</value></member-value></group-sync></config>""")
    for options in ([], ["--check"]):
        assert "On alpha:" in play("trial.yml", *options, file=str(change), status=2)
    assert not any("vetoed" in servers(member) for member in pair)

    change.write_text('<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">'
                      f'{server("tried", 22, weight=6)}</config>')
    both = fleet_player(tmp_path, {"directors": {
        member.name: host(tmp_path, member.address) for member in pair}}, bravo.prefix)
    assert both("trial.yml", file=str(change), nodes_at_once=2).count("changed=1") == 1
    assert [weight(member, "tried") for member in pair] == ["6", "6"]
    assert not any((member.state / "confirm").exists() for member in pair)
