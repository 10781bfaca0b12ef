"""Member values and placements: what they may name, and who may read and write them."""

from group_sync import SYNC, edit
from kit.device_groups import value
from kit.logins import fixture_users  # noqa: F401 (a fixture)
from kit.snmp import REAL, snmp, wait_for_snmp, walk
from netconf import SERVERS

WEB = "/noria-virtual-server:virtual-servers/virtual-server[name='web']"
WEIGHT = f"{WEB}/real-server[address='10.0.0.1'][port='80']/weight"


def rule(group, name, path, action):
    return f"""<nacm xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-acm">
      <groups><group><name>operator</name><user-name>olga</user-name></group></groups>
      <rule-list><name>{name}</name><group>{group}</group><rule><name>{name}</name>
      <path xmlns:v="{SERVERS}" xmlns:g="{SYNC}">{path}</path><action>{action}</action>
    </rule></rule-list></nacm>"""


def test_a_row_of_the_group_names_a_leaf_that_can_differ(users):
    for path, text, refusal in (
            (f"{WEB}/name", "other", "is a key"),
            (f"{WEB}/nonsense", "1", "names nothing"),
            (WEB.replace("web", "absent") + "/port", "1", "names nothing"),
            (WEB[:-2], "1", "names nothing"),
            (WEB, "1", "is no leaf"),
            (WEIGHT, "heavy", "heavy"),
            ("/noria-metrics:metrics/openmetrics/token", "x" * 30, "is a secret"),
            ("/noria-group-sync:group-sync/commit-needs", "all", "same on all members")):
        assert refusal in edit(users.daemon, value(path, text)), path
    assert "group-sync" not in users.do("root", "config")


def test_a_member_of_a_group_refuses_a_set_that_its_own_value_would_hide(users):
    daemon = users.daemon
    wait_for_snmp(daemon)
    assert "<ok/>" in edit(daemon, value(WEIGHT, 8))
    (row, weight), = walk(daemon.snmp_port, f"{REAL}.8").items()
    assert weight == "8"
    assert snmp("snmpset", daemon.snmp_port, f"{REAL}.8.{row}", "u", "5",
                community="writer").returncode
    assert "weight 3" in users.do("root", "config")


def test_a_row_of_the_group_takes_the_rights_of_its_node(users):
    assert "<ok/>" in edit(users.daemon, rule("operator", "rows", "/g:group-sync", "permit"))
    assert "right to write all of" in users.refused(
        "olga", f"set group-sync member-value {WEB}/port bravo value 81")
    assert "<ok/>" in edit(users.daemon, value(f"{WEB}/port", 8181, "bravo"))
    assert "8181" in users.do("olga", "config")
    assert "<ok/>" in edit(users.daemon, rule(
        "operator", "ports", "/v:virtual-servers/v:virtual-server/v:port", "deny"))
    assert "8181" not in users.do("olga", "config")
