"""In a device group, an SNMP SET of a VRRP instance changes one member alone."""

import pytest

import agentx_master as agentx
from daemon import AGENT, nacm
from group_sync import DELETE, SYNC, bare, edit, in_sync, running, server, weight
from kit.device_groups import value
from kit.networks import Network
from kit.nodes import Member
from kit.snmp import NORIA, REAL, behind, run
from netconf import wait_for
from vrrp import VRRP, instance, vrrp

WEB = "/noria-vrrp:vrrp/instance[name='web']/"
ENABLED, PRIORITY, WEIGHT = f"{NORIA}.4.1.1.3.1", f"{NORIA}.4.1.1.8.1", f"{REAL}.8.1.1"
KEEPALIVED = ".1.3.6.1.4.1.9586.100.5.2.3.1"
INSTANCE = vrrp(instance(address="192.0.2.100"))
# The user olga may change priorities, and nothing else.
ACCESS = f"""<snmp-agent xmlns="{AGENT}">
  <listen><name>all</name><address>127.0.0.1</address><port>161</port></listen>
  <community><name>admin</name><write-as>admin</write-as></community>
  <community><name>olga</name><write-as>olga</write-as></community></snmp-agent>""" + nacm(
    "<group><name>movers</name><user-name>olga</user-name></group>",
    f"""<rule-list><name>movers</name><group>movers</group><rule><name>priority</name>
      <path xmlns:v="{VRRP}">/v:vrrp/v:instance/v:priority</path>
      <access-operations>update</access-operations><action>permit</action></rule></rule-list>""")


@pytest.fixture(scope="module", name="network")
def fixture_network(tmp_path_factory):
    with Network(tmp_path_factory.mktemp("moves")) as network:
        yield network


@pytest.fixture(scope="module", name="members")
def fixture_members(network):
    members = network(2, configuration=ACCESS)
    in_sync(*members)
    assert all(get(members, PRIORITY)), "SNMP answers"
    return members


@pytest.fixture(name="pair")
def fixture_pair(members):
    """The shared priority is 100, and the only member value is alpha's priority of 150."""
    assert "<ok/>" in edit(members[0], INSTANCE + server("web", 1, weight=3)
                           + value(WEB + "priority", 150, "alpha"))
    yield members
    edit(members[0], f'<group-sync xmlns="{SYNC}" {DELETE}/>')


@pytest.fixture(name="single")
def fixture_single(network):
    node, = network(1, configuration=ACCESS + vrrp(instance(vrid=52, address="192.0.2.101")))
    wait_for(lambda: get([node], PRIORITY) == ["100"], "SNMP")
    return node


def snmp(member, tool, *arguments, user="admin"):
    patience = ("-t30", "-r0") if tool == "snmpset" else ("-t0.5", "-r60")
    return run(*member.node.prefix, tool, "-v2c", "-c", user, *patience, "-m", "", "-Oqvn",
               "127.0.0.1", *map(str, arguments), timeout=60)


def put(member, *arguments, **options):
    done = snmp(member, "snmpset", *arguments, **options)
    assert done.returncode == 0, done.stderr


def get(members, name):
    return [snmp(member, "snmpget", name).stdout.strip() for member in members]


def own_values(member):
    return {row.findtext("path").removeprefix(WEB): row.findtext("value")
            for row in bare(running(member)).iter("member-value")
            if row.findtext("member") == member.name}


def wait_for_master(pair, master):
    wait_for(lambda: list(filter(Member.holds, pair)) == [master], f"the address on {master.name}")


def test_the_other_member_serves_an_instance_that_one_has_disabled(pair):
    for member, other in (reversed(pair), pair):
        before = own_values(member)
        put(member, ENABLED, "i", 2)
        assert get([member, other], ENABLED) == ["2", "1"]
        wait_for_master(pair, other)
        put(member, ENABLED, "i", 1)
        assert get(pair, ENABLED) == ["1", "1"] and own_values(member) == before


def test_a_priority_replaces_the_member_value_and_moves_the_address(pair):
    alpha, bravo = pair
    for priority, master in ((160, alpha), (50, bravo)):
        put(alpha, PRIORITY, "u", priority)
        assert get(pair, PRIORITY) == [str(priority), "100"]
        wait_for_master(pair, master)
    put(alpha, PRIORITY, "u", 100)
    assert not own_values(alpha)


@pytest.mark.parametrize("column, shared, own", [
    (7, "100", "90"), (13, "1", "2"), (27, "1", "2"), (28, "2", "1"), (29, "2", "1"),
    (33, "2", "1")])
def test_an_object_of_keepalived_changes_one_member(pair, column, shared, own):
    alpha, bravo = pair
    name = f"{KEEPALIVED}.{column}.1"
    before = get([alpha], name)
    put(bravo, name, "i", own)
    assert get(pair, name) == [*before, own]
    put(bravo, name, "i", shared)
    assert not own_values(bravo)


def test_the_last_value_of_a_leaf_in_a_request_counts(pair):
    _, bravo = pair
    put(bravo, PRIORITY, "u", 100, PRIORITY, "u", 80)
    assert own_values(bravo) == {"priority": "80"}
    put(bravo, PRIORITY, "u", 70, PRIORITY, "u", 100)
    assert not own_values(bravo)


def test_a_request_changes_shared_and_own_values_together_or_not_at_all(pair):
    alpha, bravo = pair
    put(alpha, WEIGHT, "u", 5, PRIORITY, "u", 255)
    refusal = snmp(bravo, "snmpset", WEIGHT, "u", 6, PRIORITY, "u", 255).stderr
    assert "inconsistentValue" in refusal and PRIORITY in refusal
    assert [weight(member, "web") for member in pair] == ["5", "5"]
    assert get(pair, PRIORITY) == ["255", "100"]


def test_a_writer_needs_the_right_on_each_leaf_and_no_more(pair):
    alpha, _ = pair
    for denied in ((ENABLED, "i", 2), (WEIGHT, "u", 9)):
        refusal = snmp(alpha, "snmpset", PRIORITY, "u", 120, *denied, user="olga").stderr
        assert "noAccess" in refusal and denied[0] in refusal
        assert own_values(alpha) == {"priority": "150"}
    for priority in ("120", "100", "130"):
        put(alpha, PRIORITY, "u", priority, user="olga")
        assert get(pair, PRIORITY) == [priority, "100"]


def test_a_node_outside_a_group_gets_no_member_value(single):
    put(single, PRIORITY, "u", 90)
    assert get([single], PRIORITY) == ["90"] and not own_values(single)


def test_an_undo_restores_the_member_values(single, tmp_path):
    single.invite()
    put(single, PRIORITY, "u", 90)
    with single.session() as session:
        master = behind(session, tmp_path / "agentx")
    variables = agentx.variable(PRIORITY, 100, agentx.GAUGE), agentx.variable(ENABLED, 2)
    wait_for(lambda: master.ask(agentx.TEST, 1, *variables) == (0, 0), "the tables")
    assert master.ask(agentx.COMMIT, 1) == (0, 0)
    assert own_values(single) == {"enabled": "false"}
    assert master.ask(agentx.UNDO, 1) == (0, 0)
    assert own_values(single) == {"priority": "90"}
    master.vanish()
