"""noria-import: the CIB of a cluster of pacemaker."""

import io
import re
import runpy
import subprocess
import sys
import xml.etree.ElementTree as ElementTree

import pytest

from cluster import Cluster, dummy, look
from daemon import BUILD, SOURCE
from kit.importer import SAME, leaves, left, lists, run
from netconf import wait_for

pytestmark = [pytest.mark.sanitized, pytest.mark.engine("pacemaker")]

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
    """crmsh gave an order constraint a score before pacemaker had 'kind'."""
    resources = "".join(f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy"/>'
                        for name in "ab")
    done = run("cib", text=f"<cib><configuration><resources>{resources}</resources><constraints>"
                           f'<rsc_order id="o" first="a" then="b" score="{score}"/>'
                           "</constraints></configuration></cib>")
    assert (done.returncode, done.stderr) == (0, "")
    assert leaves(done.stdout, "order/kind") == [kind]


def cib(resources="", more="", options="", nodes="", constraints=""):
    return ('<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">'
            f"<configuration><crm_config>{options}</crm_config><nodes>{nodes}</nodes>\n"
            f"<resources>{resources}</resources>\n<constraints>{constraints}</constraints>\n{more}"
            "</configuration><status/></cib>")


def values(kind, name, content="", score="", **pairs):
    """A set of names and values."""
    return (f'<{kind} id="{name}"' + (f' score="{score}">' if score else ">") + content + "".join(
        f'<nvpair id="{name}-{key}" name="{key.replace("_", "-")}" value="{value}"/>'
        for key, value in pairs.items()) + f"</{kind}>")


def rule(name, content=""):
    return (f'<rule id="{name}" score="0"><expression id="{name}-e" attribute="rack" '
            f'operation="defined"/>{content}</rule>')


def test_cluster_values_are_read_as_pacemaker_reads_them():
    sets = (values("instance_attributes", "high", score="9", fake="high")
            + values("instance_attributes", "low", score="1", fake="low"))
    done = run("cib", text=cib(
        f'<clone id="all">{values("meta_attributes", "m", promotable="Yes")}{dummy("web", sets)}'
        "</clone>".replace('"10s"', '"PT1M"'),
        options=values("cluster_property_set", "o", stonith_enabled="on")))
    assert lists(done) == {SAME: ["2 nvpair"]} and "low-fake: it has no effect" in done.stderr
    assert leaves(done.stdout, "clone/promotable") == ["true"]
    assert leaves(done.stdout, "clone/member/parameter/value") == ["high"]
    assert leaves(done.stdout, "clone/member/operation/interval") == ["60"]
    assert not leaves(done.stdout, "without-fencing")


def test_cluster_import_lists_what_it_has_never_heard_of():
    done = run("cib", text=cib(
        dummy("web", "<novel/>").replace("<op ", '<op novel="geheim" '),
        constraints='<rsc_location id="l" rsc="web" node="n" score="1" novel="1"/>',
        more="<novelties><novel/></novelties>"))
    assert left(done) == ["2 novel", "2 op", "3 rsc_location", "3 rsc_location", "4 novel"]
    assert "geheim" not in done.stderr
    assert leaves(done.stdout, "resource/name") == ["web"] and not leaves(done.stdout, "location")


@pytest.mark.skipif(not (BUILD / "tests" / "unit" / "unit_cluster_plan").exists(),
                    reason="this build has no unit tests, of which one plans the commits")
def test_cluster_of_many_parts_is_imported_whole(tmp_path):
    """A commit of it changes nothing, and gives an empty cluster all that this one has."""
    roles = "".join(f'<op id="db-{role}" name="monitor" interval="5" role="{role}"/>'
                    for role in ("Master", "Slave"))
    ruled = (values("instance_attributes", "usual", fake="usual")
             + values("instance_attributes", "here", rule("here-rule"), "2", fake="special"))
    (tmp_path / "cib.xml").write_text(cib(
        dummy("web", ruled) + dummy("same", '<instance_attributes id-ref="usual"/>')
        + '<clone id="all" description="a remark"><group id="inner">'
        + values("meta_attributes", "inner-m", priority="3")
        + f'<primitive id="db" class="lsb" type="db"><operations>{roles}</operations></primitive>'
        '</group></clone><bundle id="box"><podman image="shop:1" replicas="2"/>'
        '<network control-port="3122"><port-mapping id="http" port="80"/></network><storage>'
        '<storage-mapping id="logs" source-dir="/a" target-dir="/b"/></storage>'
        f'{dummy("inside")}</bundle>',
        options=values("cluster_property_set", "any", no_quorum_policy="ignore")
        + values("cluster_property_set", "night", rule("night-rule"), maintenance_mode="true"),
        nodes=f'<node id="1" uname="1st">{values("instance_attributes", "n", rack="3")}</node>',
        constraints='<rsc_ticket id="t" ticket="site" rsc="all" loss-policy="fence"/>'
        f'<rsc_location id="{"long-" * 20}" rsc="both">{rule("outer", rule("inner-rule"))}'
        "</rsc_location>",
        more='<tags><tag id="both"><obj_ref id="web"/><obj_ref id="same"/></tag></tags><alerts>'
        '<alert id="alert-1" path="/bin/true"><recipient id="alert-1-recipient-1" value="a">'
        + values("meta_attributes", "format", timestamp_format="%H") + "</recipient>"
        '<recipient id="other" value="b"/></alert></alerts><op_defaults>'
        + values("meta_attributes", "slow", rule(
            "slow-rule", '<op_expression id="slow-op" name="stop" interval="0"/>'), timeout="9")
        + "</op_defaults>"))
    done = subprocess.run([sys.executable, SOURCE / "tests" / "cibs" / "measure.py", tmp_path],
                          capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "1 of 1 imported whole" in done.stdout and "0 of 1 changed" in done.stdout
    assert "1 of 1 built anew and simulated" in done.stdout


def test_the_measure_of_cluster_imports_sees_each_unlisted_loss():
    facts_of = runpy.run_path(str(SOURCE / "tests" / "cibs" / "measure.py"))["facts_of"]

    def facts(content="", listed="", score="", **pairs):
        return facts_of(io.StringIO(cib(
            dummy("web", values("instance_attributes", "p", content, **pairs)),
            constraints=f'<rsc_colocation id="c" rsc="web" with-rsc="web" {score}/>')), listed)
    assert facts(a="/Srv/Data") != facts(a="/srv/data") and facts(a="1") != facts(a="yes")
    assert facts('<nvpair id-ref="p-a" name="b"/>', a="x") == facts(a="x", b="x")
    assert facts(score='score="0"') == facts() != facts(score='score="1"')
    listed = "cib.xml:2: nvpair p-a: it has no effect"
    assert facts(b="y") == facts(listed=listed, a="x", b="y") != facts()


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


def complaints(node):
    """Pacemaker 3 warns of the old name of a role, which this cluster has on purpose."""
    verdict = node.run("crm_verify", "--live-check", "--verbose", "--output-as=xml", check=False)
    status = ElementTree.fromstring(verdict).find("status")
    errors = [error.text for error in status.iter("error")]
    assert errors or status.get("code") == "0", verdict
    return [text for text in errors
            if not re.search(r"the Master role is deprecated|\(with warnings\)$", text)]


def imported(node, _):
    done = run("cib", text=node.run("cibadmin", "--query"))
    assert left(done) == [] and "geheim" not in done.stderr
    return done.stdout


def adopted(node, daemon):
    printed = node.run(*daemon.command("--adopt")[len(daemon.prefix):])
    return re.search(r"<cluster.*</cluster>", printed, re.S).group(0)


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
    assert complaints(node) == []
    planned = node.run("crm_simulate", "--live-check", "--simulate")
    assert not re.search(r"Transition Summary:\n *\*", planned), planned
    node.run("crm_resource", "--wait")
    assert configuration(node) == before
    assert node.run("crm_resource", "--list-all-operations", "--resource", "two") == started
