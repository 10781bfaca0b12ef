"""noria-import: the CIB of a cluster of pacemaker."""

import re
import xml.etree.ElementTree as ElementTree

import pytest

from cluster import Cluster, look
from netconf import wait_for
from test_import import left, run
from test_import_cluster import leaves

WRONG = {
    "an entity": ('<!DOCTYPE cib [<!ENTITY x SYSTEM "/etc/hostname">]>\n<cib>&x;</cib>',
                  ["1 DOCTYPE"]),
    "an empty CIB": ("<cib/>", ["1 cib"]),
}


@pytest.mark.parametrize("name", WRONG)
def test_cluster_of_a_wrong_cib(name, tmp_path):
    text, listed = WRONG[name]
    (tmp_path / "file").write_text(text)
    done = run("cib", tmp_path / "file")
    assert (done.returncode, left(done)) == (3, listed), done.stderr


@pytest.mark.parametrize("score, kind", [("INFINITY", "Mandatory"), ("0", "Optional")])
def test_cluster_order_with_a_score(score, kind):
    """crmsh wrote it so before there was 'kind'."""
    resources = "".join(f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy"/>'
                        for name in "ab")
    done = run("cib", text=f"<cib><configuration><resources>{resources}</resources><constraints>"
                           f'<rsc_order id="o" first="a" then="b" score="{score}"/>'
                           "</constraints></configuration></cib>")
    assert (done.returncode, done.stderr) == (0, "")
    assert leaves(done.stdout, "order/kind") == [kind]


# As pcs and crmsh write it. The Dummy of pacemaker would take 30 s for a monitor of level 10.
RESOURCES = """
<primitive id="power" class="stonith" type="fence_dummy"><instance_attributes id="power-ia">
<nvpair id="power-ia-password" name="password" value="geheim"/></instance_attributes></primitive>
<group id="shop"><primitive id="one" class="ocf" provider="pacemaker" type="Dummy">
<instance_attributes id="one-instance_attributes">
<nvpair id="one-instance_attributes-fake" name="fake" value="a &lt; &quot;b&quot;"/>
</instance_attributes><operations>
<op id="one-monitor-interval-10s" name="monitor" interval="10s" timeout="1min"/></operations>
</primitive><primitive id="two" class="ocf" provider="pacemaker" type="Dummy"/>
<meta_attributes id="shop-meta_attributes">
<nvpair id="shop-meta_attributes-priority" name="priority" value="3"/></meta_attributes></group>
<template id="kind" class="ocf" provider="heartbeat" type="Dummy"><operations>
<op id="kind-monitor-interval-20s" name="monitor" interval="20s" on-fail="standby" enabled="false"/>
</operations></template><primitive id="three" template="kind"><operations>
<op id="three-monitor-interval-30s" name="monitor" interval="30s" start-delay="5s" on-fail="block">
<instance_attributes id="three-monitor-interval-30s-instance_attributes">
<nvpair id="three-level" name="OCF_CHECK_LEVEL" value="10"/></instance_attributes></op></operations>
<utilization id="three-utilization"><nvpair id="three-utilization-cpu" name="cpu" value="2"/>
</utilization></primitive><clone id="pair"><group id="inside">
<primitive id="four" class="ocf" provider="pacemaker" type="Dummy"/></group></clone>
<clone id="base-clone"><primitive id="base" class="ocf" provider="pacemaker" type="Stateful"/>
<meta_attributes id="base-clone-meta_attributes"><nvpair
 id="base-clone-meta_attributes-promotable" name="promotable" value="true"/></meta_attributes>
</clone>
"""
CONSTRAINTS = """<constraints>
<rsc_location id="here" rsc="shop" node="node-1" score="50"/>
<rsc_colocation id="near" rsc="shop" with-rsc="base-clone" with-rsc-role="Master"
 score="INFINITY"/>
<rsc_order id="after" first="base-clone" first-action="promote" then="shop" then-action="start"/>
<rsc_colocation id="apart" rsc="three" rsc-role="Started" with-rsc="shop" score="-100"/>
<rsc_colocation id="all" score="20"><resource_set id="all-1" sequential="false">
<resource_ref id="three"/><resource_ref id="shop"/></resource_set>
<resource_set id="all-2" role="Promoted"><resource_ref id="base-clone"/></resource_set>
</rsc_colocation><rsc_order id="later" kind="Optional" symmetrical="false">
<resource_set id="later-1" action="start" require-all="false"><resource_ref id="three"/>
<resource_ref id="shop"/></resource_set></rsc_order>
<rsc_location id="leader" rsc="base-clone" role="Promoted" node="node-1" score="7"/>
<rsc_location id="office" rsc="three"><rule id="office-rule" score="30" boolean-op="or">
<expression id="office-where" attribute="#uname" operation="eq" value="node-1" type="string"/>
<date_expression id="office-when" operation="date_spec">
<date_spec id="office-when-datespec" hours="9-16" weekdays="1-5"/></date_expression>
<date_expression id="office-since" operation="in_range" start="2026-01-01 00:00:00Z">
<duration id="office-since-duration" months="3"/></date_expression></rule></rsc_location>
</constraints>
"""


DEFAULTS = """<configuration><rsc_defaults><meta_attributes id="work" score="10">
<rule id="work-rule" boolean-op="and"><date_expression id="work-time" operation="date_spec">
<date_spec id="work-time-datespec" hours="9-16"/></date_expression></rule>
<nvpair id="work-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
</meta_attributes></rsc_defaults><op_defaults><meta_attributes id="op-options">
<nvpair id="op-options-timeout" name="timeout" value="31s"/></meta_attributes></op_defaults>
</configuration>"""

# Elements that hold others and say nothing, and what pacemaker writes by itself.
CONTAINERS = ("configuration", "crm_config", "nodes", "node", "resources", "constraints",
              "operations", "instance_attributes", "meta_attributes", "utilization",
              "cluster_property_set", "rsc_defaults", "op_defaults", "alerts", "fencing-topology")


def configuration(node):
    """What the cluster is to do: all but the order of attributes and the identifiers of pairs."""
    root = ElementTree.fromstring(node.run("cibadmin", "--query", "--scope", "configuration"))
    found = set()
    for element in root.iter():
        if element.tag not in CONTAINERS:
            named = {name: re.sub("^1min$", "60s", value).replace("Master", "Promoted")
                     for name, value in element.items() if name != "id" or element.tag != "nvpair"}
            found.add((element.tag, *sorted(named.items())))
    return found


@pytest.fixture(name="node", scope="module")
def fixture_node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("cluster"), 1, RESOURCES) as cluster:
        node = cluster.nodes[0]
        node.run("cibadmin", "--replace", "--scope", "constraints", "--xml-text", CONSTRAINTS)
        node.run("cibadmin", "--modify", "--scope", "configuration", "--xml-text", DEFAULTS)
        node.run("crm_attribute", "--node=node-1", "--utilization", "--name=cpu", "--update=8")
        yield node


def imported(node, _):
    done = run("cib", text=node.run("cibadmin", "--query"))
    assert left(done) == [] and "geheim" not in done.stderr
    return done.stdout


def adopted(node, daemon):
    """The kernel may have no IPVS to adopt."""
    printed = node.run(*daemon.command("--adopt")[len(daemon.prefix):], check=False)
    return re.search(r"<cluster.*</cluster>", printed, re.S).group(0)


@pytest.mark.once
@pytest.mark.parametrize("source", (imported, adopted))
def test_cluster_of_pacemaker_comes_back_as_it_was(source, node, daemon_factory):
    """All that pacemaker's users configure, by the importer and by adoption; the cluster's own
    tools find no fault in what is committed."""
    daemon = daemon_factory(prefix=node.prefix)
    wait_for(lambda: look(daemon, "resource", "two", "state") == "started", "the resources")
    node.run("crm_resource", "--wait")
    started = node.run("crm_resource", "--list-all-operations", "--resource", "two")
    before = configuration(node)
    with daemon.session() as session:
        session.set(source(node, daemon))
    node.run("crm_verify", "--live-check")
    planned = node.run("crm_simulate", "--live-check", "--simulate")
    assert not re.search(r"Transition Summary:\n *\*", planned), planned
    node.run("crm_resource", "--wait")
    assert configuration(node) == before
    assert node.run("crm_resource", "--list-all-operations", "--resource", "two") == started
