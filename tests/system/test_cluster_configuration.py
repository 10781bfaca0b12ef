"""Configuration of a real cluster by NETCONF: one atomic change of the CIB for each commit."""

import re
import shutil
import signal
import xml.etree.ElementTree as ElementTree

import pytest

from cli import noria
from cluster import CLUSTER, advised, dummy, look, order
from daemon import SOURCE
from kit.clusters import drift, fixture_lone_cluster, pair  # noqa: F401 (a fixture)
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("pacemaker")

# What others have configured beside resources.
THEIRS = """<configuration><crm_config><cluster_property_set id="options">
<nvpair id="renamed" name="fencing-enabled" value="no"/></cluster_property_set></crm_config>
<resources><primitive id="a" class="stonith" type="fence_dummy"/>
<primitive id="b" class="stonith" type="fence_dummy"/>
<bundle id="box"><meta_attributes id="box-meta"><nvpair id="box-role" name="target-role"
 value="Stopped"/></meta_attributes><podman image="shop:1"/></bundle></resources>
<constraints><rsc_ticket id="site" rsc="box" ticket="site-a" loss-policy="stop"/></constraints>
<fencing-topology><fencing-level id="fl-node-9-1" target="node-9" index="1" devices="a,b"/>
</fencing-topology>
<alerts><alert id="log" path="/bin/true"><select><select_fencing/></select>
<meta_attributes id="log-meta"><nvpair id="log-meta-timeout" name="timeout" value="15s"/>
</meta_attributes><recipient id="log-recipient-one" value="/tmp/told"/></alert></alerts>
<rsc_defaults><meta_attributes id="rsc_defaults-meta_attributes">
<nvpair id="rsc_defaults-meta_attributes-priority" name="priority" value="3"/>
</meta_attributes></rsc_defaults></configuration>"""

# What holds in office hours, and there for a set of resources.
OFFICE = ("<date-expression><name>{0}-time</name>"
          "<operation>date_spec</operation><date-spec><hours>9-16</hours><weekdays>1-5</weekdays>"
          "</date-spec></date-expression>")
RULES = ("<location><name>office</name><set><name>office-set</name><resource>web</resource>"
         "<resource>same</resource></set><rule><name>office-rule</name><score>7</score>"
         "<expression><name>office-node</name><attribute>#uname</attribute>"
         "<operation>ne</operation><value>node-9</value></expression>"
         f"{OFFICE.format('office')}</rule></location><resource-default-set><name>work</name>"
         f"<rule><name>work-rule</name>{OFFICE.format('work')}</rule><option>"
         "<name>resource-stickiness</name><value>9</value></option></resource-default-set>")

NO_FENCING = "<without-fencing>true</without-fencing>"


@pytest.fixture(name="agent")
def fixture_agent(cluster, daemon_factory):
    daemon = daemon_factory(prefix=cluster.nodes[0].prefix)
    wait_for(lambda: look(daemon, "resource", "theirs", "state") == "started", "the state")
    yield daemon
    with daemon.session() as session:  # what others have made stays
        session.edit(f'<cluster xmlns="{CLUSTER}" nc:operation="remove"/>')
        session.edit(f'<cluster xmlns="{CLUSTER}">{NO_FENCING}</cluster>')
        session.commit()


def cib(cluster, path):
    return cluster.nodes[0].run("cibadmin", "--query", "--xpath", path, check=False)


def resource(name, content="", operation=None):
    attribute = f' nc:operation="{operation}"' if operation else ""
    return f"<resource{attribute}><name>{name}</name>{content}</resource>"


def agent_of(content=""):
    return f"<provider>pacemaker</provider><type>Dummy</type>{content}"


def commit(daemon, content):
    with daemon.session() as session:
        session.edit(f'<cluster xmlns="{CLUSTER}">{content}</cluster>')
        try:
            session.commit()
        except RpcError:
            session.rpc("<discard-changes/>")
            raise


def test_resources_of_the_cluster_are_configured(cluster, agent):
    monitor = ("<operation><name>monitor</name><interval>10</interval>"
               "<timeout>20</timeout></operation>")
    commit(agent, resource("web", agent_of(
        "<parameter><name>fake</name><value>a &lt; 'b' &amp; \"c\"</value></parameter>" + monitor)))
    wait_for(lambda: look(agent, "resource", "web", "state") == "started", "the resource")
    found = cib(cluster, "//primitive[@id='web']")
    values = [pair.get("value") for pair in ElementTree.fromstring(found).iter("nvpair")]
    assert values == ["a < 'b' & \"c\""] and 'timeout="20s"' in found
    commit(agent, resource("web", pair("option", "resource-stickiness", 7)))
    assert 'value="7"' in cib(cluster, "//primitive[@id='web']")
    commit(agent, resource("web", operation="delete"))
    wait_for(lambda: not look(agent, "resource", "web"), "the end of the resource")
    assert look(agent, "resource", "theirs", "state") == "started"


def test_groups_clones_and_constraints_of_the_cluster(cluster, agent):
    members = "".join(f"<member><name>{name}</name>{agent_of()}</member>" for name in ("a", "b"))
    primary = ("<member><name>base</name><provider>pacemaker</provider><type>Stateful</type>"
               "</member>")
    commit(agent, f"<group><name>both</name>{members}</group>"
           f"<clone><name>data</name><promotable>true</promotable>{primary}</clone>"
           "<colocation><name>near</name><resource>both</resource><with>data</with>"
           "<with-role>Promoted</with-role></colocation>"
           "<order><name>after</name><first>data</first><then>both</then></order>"
           "<location><name>here</name><resource>both</resource><node>node-1</node>"
           "<score>50</score></location>")
    wait_for(lambda: look(agent, "resource", "b", "state") == "started", "the group")
    wait_for(lambda: look(agent, "resource", "base", "state") == "promoted", "the clone")
    assert look(agent, "resource", "a", "member-of") == "both"
    third = (f'<member xmlns:yang="urn:ietf:params:xml:ns:yang:1" yang:insert="first">'
             f"<name>c</name>{agent_of()}</member>")
    commit(agent, f"<group><name>both</name>{third}</group>")
    assert re.findall('<primitive id="(.)"', cib(cluster, "//group[@id='both']")) == ["c", "a", "b"]


def test_what_others_have_changed_in_the_cluster_stays(cluster, agent):
    commit(agent, resource("web", agent_of(pair("parameter", "fake", 1))))
    node = cluster.nodes[0]
    node.run("crm_resource", "-r", "web", "--meta", "-p", "priority", "-v", "5")
    commit(agent, resource("web", pair("parameter", "fake", 2)))
    found = cib(cluster, "//primitive[@id='web']")
    assert 'value="2"' in found and 'name="priority" value="5"' in found
    node.run("cibadmin", "-D", "-o", "resources", "-X", '<primitive id="web"/>')
    commit(agent, resource("web", pair("parameter", "fake", 3)))
    assert 'value="3"' in cib(cluster, "//primitive[@id='web']")


def test_a_commit_keeps_the_orders_of_the_cluster(cluster, agent, daemon_factory):
    """Also the first one of another agent, as that of another node is."""
    web = resource("web", agent_of(pair("option", "target-role", "Started")))
    commit(agent, web)
    wait_for(lambda: look(agent, "resource", "web"), "the resource")
    order(agent, "stop", resource="web", content="<wait>0</wait>")
    order(agent, "move", resource="web", content="<node>node-1</node><wait>0</wait>")
    before = cib(cluster, "/cib/configuration")
    other = daemon_factory(prefix=cluster.nodes[0].prefix)
    wait_for(lambda: look(other, "resource", "web"), "the state")
    commit(other, web)
    assert cib(cluster, "/cib/configuration") == before
    commit(agent, resource("web",
                           '<option nc:operation="delete"><name>target-role</name></option>'))
    assert 'value="Stopped"' in cib(cluster, "//primitive[@id='web']")
    commit(agent, resource("web", operation="delete"))
    assert "web" not in cib(cluster, "/cib/configuration")


def test_a_commit_to_the_cluster_says_what_is_in_its_way(cluster, agent):
    """The preview says the same, and the advice works."""
    node = cluster.nodes[0]
    commit(agent, resource("web", agent_of()))
    node.run("cibadmin", "-C", "-o", "constraints", "-X",
             '<rsc_order id="foreign" first="theirs" then="web"/>')
    node.run("cibadmin", "--modify", "--xml-text", '<cib validate-with="pacemaker-3.5"/>')
    near = ("<colocation><name>near</name><resource>theirs</resource><with>theirs</with>"
            "<influence>false</influence></colocation>")
    for change, cause in ((resource("web", operation="delete"), "the order foreign refers to"),
                          (near, "pacemaker-3.5")):
        with agent.session() as session:
            session.edit(f'<cluster xmlns="{CLUSTER}">{change}</cluster>')
            for request in (f'<preview-changes xmlns="{CLUSTER}"/>', "<commit/>"):
                with pytest.raises(RpcError, match=cause) as refused:
                    session.rpc(request)
            node.run("sh", "-c", advised(refused.value))
            session.commit()


def test_a_trial_leaves_what_the_cluster_had_before(cluster, agent):
    before = cib(cluster, "//primitive[@id='theirs']")
    monitor = ("<operation><name>monitor</name><interval>10</interval><timeout>7</timeout>"
               "</operation>")
    with agent.session() as session:
        session.edit(f'<cluster xmlns="{CLUSTER}">{resource("theirs", agent_of(monitor))}'
                     f'{resource("tried", agent_of())}</cluster>')
        session.rpc("<commit><confirmed/></commit>")
        assert 'timeout="7s"' in cib(cluster, "//op[@id='theirs-m']")
        session.rpc("<cancel-commit/>")
    assert cib(cluster, "//primitive[@id='theirs']") == before
    assert "tried" not in cib(cluster, "//resources")


def test_a_trial_in_the_cluster_restores_a_value_of_others(cluster, agent):
    commit(agent, resource("web", agent_of(pair("parameter", "fake", "one"))))
    cluster.nodes[0].run("crm_resource", "-r", "web", "-p", "fake", "-v", "two")
    agent.stop()  # the next agent has not seen the CIB before that change
    agent.start()
    for restarts in (False, True):
        done = noria(agent, "set", *"cluster resource web parameter fake value three".split())
        assert not done.status and not noria(agent, "commit", "--confirm", "2m").status
        assert 'value="three"' in cib(cluster, "//primitive[@id='web']")
        if restarts:
            agent.kill()
            agent.start()
        else:
            assert not noria(agent, "commit", "--cancel").status
            wait_for(lambda: "was cancelled by root" in noria(agent, "log").out, "the event")
        wait_for(lambda: 'value="two"' in cib(cluster, "//primitive[@id='web']"), "the old value")


def test_a_start_takes_a_trial_back_in_the_cluster(cluster, agent):
    """What the trial has only taken over stays. The first order after the start waits for it."""
    commit(agent, resource("web", agent_of()))
    order(agent, "stop", resource="web", content="<wait>0</wait>")
    before = cib(cluster, "//resources")
    with agent.session() as session:
        for content in (resource("theirs", agent_of()) + resource("tried", agent_of()),
                        resource("web", operation="delete")):
            session.edit(f'<cluster xmlns="{CLUSTER}">{content}</cluster>')
            session.rpc("<commit><confirmed/><persist>trial</persist>"
                        + "<persist-id>trial</persist-id>" * ("web" in content) + "</commit>")
    agent.kill()
    agent.start()
    assert order(agent, "stop", resource="web")["outcome"] == "web does not run."
    assert cib(cluster, "//resources") == before
    assert "rollback-failed" not in noria(agent, "alarms").out
    assert not (agent.state / "cluster-change").exists()


def test_a_start_takes_back_what_the_cluster_has_of_a_killed_commit(cluster, agent, tmp_path):
    """It is told, and kept for later, while the cluster does not take the way back."""
    node, tool = cluster.nodes[0], "/usr/sbin/cibadmin"
    commit(agent, resource("web", agent_of(pair("parameter", "fake", "old"))))
    real, deadly = tmp_path / "real", tmp_path / "deadly"
    shutil.copy(tool, real)
    deadly.write_text(f'#!/bin/sh\n[ "$1" = --patch ] || exec {real} "$@"\n'
                      f'mkdir {tmp_path}/once && {real} "$@" && kill -9 {agent.process.pid}\n')
    deadly.chmod(0o755)
    node.run("mount", "--bind", str(deadly), tool)
    try:
        done = noria(agent, "configure",
                     text="set cluster resource web parameter fake value new\ncommit\n")
        assert done.status and 'value="new"' in cib(cluster, "//primitive[@id='web']")
        agent.kill()
        agent.start()
        wait_for(lambda: "The agent tries again" in noria(agent, "alarms").out, "the alarm")
    finally:
        node.run("umount", "--lazy", tool)  # a query may still run
    agent.stop()
    agent.start()
    commit(agent, resource("next", agent_of()))
    assert 'value="old"' in cib(cluster, "//primitive[@id='web']")
    assert "rollback-failed" not in noria(agent, "alarms").out


def test_a_timed_stop_ends_though_a_trial_has_taken_it_from_the_cluster(agent):
    commit(agent, resource("web", agent_of()))
    order(agent, "stop", resource="web", content="<duration>5</duration><wait>0</wait>")
    with agent.session() as session:
        session.edit(f'<cluster xmlns="{CLUSTER}">{resource("web", operation="delete")}</cluster>')
        session.rpc("<commit><confirmed/></commit>")
        wait_for(lambda: not look(agent, "resource", "web"), "the resource to go")
        session.rpc("<cancel-commit/>")
    wait_for(lambda: look(agent, "resource", "web", "state") == "started", "the stop to end")


@pytest.mark.parametrize("release", [
    *(pytest.param(f"{date}.cluster", marks=pytest.mark.smoke)
      for date in ("2026-12-25", "2026-12-26", "2026-12-29", "2027-01-05", "2027-01-09")),
    *(f"{date}.cluster" for date in ("2026-12-31", "2027-01-02", "2027-01-03", "2027-01-04"))])
def test_what_a_release_has_stored_of_the_cluster_is_taken_over(cluster, daemon_factory, release):
    """The older one has no file for its trial, and its timed stops look like those of others."""
    node, older = cluster.nodes[0], release == "2026-12-25.cluster"
    node.run("crm_resource", "-r", "theirs", "--meta", "-p", "target-role", "-v", "Stopped")
    if not older:
        node.run("cibadmin", "--create", "-o", "resources", "-X", dummy("tried"))
    daemon = daemon_factory(start=False, prefix=node.prefix)
    shutil.copytree(SOURCE / "tests" / "released" / release, daemon.state)
    daemon.start()
    wait_for(lambda: look(daemon, "resource", "theirs", "order", "kind") == "ban", "the stop's end")
    assert look(daemon, "node", "node-1", "order", "reason") == "new disk"
    assert ("Stopped" in cib(cluster, "//primitive[@id='theirs']")) != older
    order(daemon, "start", resource="theirs")
    assert "tried" not in cib(cluster, "//resources")
    assert not list(daemon.state.glob("*.kept")), daemon.log()


@pytest.mark.smoke
def test_drift_of_the_cluster_is_told_when_it_happens(cluster, agent):
    node = cluster.nodes[0]
    commit(agent, resource("web", agent_of(pair("parameter", "fake", 1)))
           + "<node-attribute><node>node-1</node><name>rack</name><value>3</value>"
           "</node-attribute>")
    node.run("crm_attribute", "--node=node-1", "--name=rack", "--update=4")
    assert "here: node-attribute rack. " in wait_for(lambda: drift(agent), "the alarm", 20)
    node.run("crm_attribute", "--node=node-1", "--name=rack", "--update=3")
    wait_for(lambda: not drift(agent), "the alarm to clear")
    node.run("crm_resource", "-r", "web", "--delete", "-t", "primitive")
    assert "here: resource web (missing). " in wait_for(lambda: drift(agent), "the alarm")


def test_a_resource_of_the_cluster_whose_agent_is_not_installed_has_failed(agent):
    commit(agent, resource("typo", "<provider>pacemaker</provider><type>Dumy</type>"))
    wait_for(lambda: "not installed" in noria(agent, "alarms").out.lower(), "the alarm")
    shown = noria(agent, "cluster")
    assert shown.status and "stopped, failed" in shown.out


def test_a_watchdog_is_fencing_of_the_cluster(cluster, agent):
    """As sbd leaves the options."""
    def set_(**options):
        cluster.nodes[0].run("cibadmin", "--modify", "--scope=crm_config", "--xml-text", (
            '<crm_config><cluster_property_set id="cib-bootstrap-options">' + "".join(
                f'<nvpair id="cib-bootstrap-options-{name.replace("_", "-")}" '
                f'name="{name.replace("_", "-")}" value="{value}"/>'
                for name, value in options.items()) + "</cluster_property_set></crm_config>"))
    assert look(agent, "fencing") == "false"
    set_(have_watchdog="true", stonith_enabled="true", stonith_watchdog_timeout="-1")
    try:
        wait_for(lambda: look(agent, "fencing") == "true", "the watchdog to count")
    finally:
        set_(have_watchdog="false", stonith_enabled="false", stonith_watchdog_timeout="0")
    wait_for(lambda: look(agent, "fencing") == "false", "its end")


def test_what_the_cluster_would_refuse_changes_nothing(cluster, agent):
    before = cib(cluster, "/cib/configuration")
    location = ("<location><name>lost</name><resource>nobody</resource><node>node-1</node>"
                "<score>1</score></location>")
    for wrong in (resource("web", "<provider>x</provider><class>systemd</class><type>a</type>"),
                  resource("new", agent_of()) + location,
                  resource("new", agent_of()) + resource("theirs", agent_of()) + location):
        with pytest.raises(RpcError) as refused:
            commit(agent, wrong)
        assert refused.value.tag in ("invalid-value", "operation-failed")
        assert cib(cluster, "/cib/configuration") == before
    with agent.session() as session:
        kept = session.data("running", f'<filter><cluster xmlns="{CLUSTER}"/></filter>')
    assert "<resource>" not in kept


def test_a_commit_whose_end_nobody_hears_is_taken_back(cluster, agent, tmp_path):
    """cibadmin has changed the cluster, and hangs then."""
    node, tool = cluster.nodes[0], "/usr/sbin/cibadmin"
    real, slow, hang = (tmp_path / name for name in ("real", "slow", "hang"))
    shutil.copy(tool, real)
    hang.touch()
    slow.write_text(f'#!/bin/sh\n{real} "$@" || exit\n'
                    f'[ "$1" != --patch ] || [ ! -e {hang} ] || {{ rm {hang}; sleep 99; }}\n')
    slow.chmod(0o755)
    node.run("mount", "--bind", str(slow), tool)
    try:
        with pytest.raises(RpcError, match="took too long"):
            commit(agent, resource("web", agent_of()))
    finally:
        node.run("umount", tool)
    assert not hang.exists() and "web" not in cib(cluster, "//resources")


def test_a_start_tells_where_the_cluster_differs(cluster, agent):
    """And changes nothing. What others have added is no difference."""
    node = cluster.nodes[0]
    commit(agent, resource("web", agent_of(pair("parameter", "fake", 1)))
           + resource("same", agent_of()) + RULES)
    node.run("crm_verify", "--live-check")
    agent.stop()
    node.run("crm_resource", "-r", "web", "-p", "fake", "-v", "2")
    node.run("crm_resource", "-r", "same", "--meta", "-p", "priority", "-v", "5")
    before = cib(cluster, "/cib/configuration")
    agent.start()
    told = wait_for(lambda: drift(agent), "the alarm")
    assert "here: resource web (parameter fake). " in told
    assert cib(cluster, "/cib/configuration") == before
    commit(agent, resource("web", pair("parameter", "fake", 3)))
    wait_for(lambda: not drift(agent), "the alarm to clear")
    assert 'value="3"' in cib(cluster, "//primitive[@id='web']")


def test_defaults_of_the_cluster(cluster, agent):
    """Into a CIB that has no section for them, and out of it."""
    defaults = (pair("resource-default", "resource-stickiness", 7)
                + pair("operation-default", "timeout", "41s"))
    with agent.session() as session:
        session.edit(f'<cluster xmlns="{CLUSTER}">{defaults}{resource("new", agent_of())}'
                     "</cluster>")
        assert "<resource>new</resource>" in session.rpc(f'<preview-changes xmlns="{CLUSTER}"/>')
        session.commit()
    for tool, name, value in (("rsc_defaults", "resource-stickiness", "7"),
                              ("op_defaults", "timeout", "41s")):
        found = cluster.nodes[0].run("crm_attribute", f"--type={tool}", f"--name={name}", "--query",
                                     "--quiet")
        assert found.strip() == value
    commit(agent, pair("resource-default", "resource-stickiness", 8))
    assert 'value="8"' in cib(cluster, "//rsc_defaults")
    commit(agent, '<resource-default nc:operation="delete"><name>resource-stickiness</name>'
           "</resource-default>")
    assert "nvpair" not in cib(cluster, "//rsc_defaults")


def test_alerts_of_the_cluster_are_sent(cluster, agent):
    """The programs run as pacemaker's user, which may write into its own folder."""
    folder = cluster.nodes[0].folder / "pacemaker"
    program = folder / "tell"
    program.write_text('#!/bin/sh\n[ -z "$CRM_alert_rsc" ] || '
                       'echo "$CRM_alert_kind $CRM_alert_rsc $note $word" '
                       '>> "$CRM_alert_recipient"\n')
    program.chmod(0o755)
    recipients = "".join(
        f"<recipient><name>{name}</name><value>/var/lib/pacemaker/{name}</value>"
        "<timeout>20</timeout></recipient>" for name in ("one", "two"))
    commit(agent, "<alert><name>tell</name><path>/var/lib/pacemaker/tell</path>"
           "<event>resources</event><timeout>10</timeout>"
           f'{pair("parameter", "note", "of the shop")}{pair("secret", "word", "hush")}'
           f"{recipients}</alert>")
    commit(agent, resource("web", agent_of()))
    for name in ("one", "two"):
        wait_for(lambda told=folder / name: told.exists() and
                 "resource web of the shop hush" in told.read_text(), "the alert")
    assert cib(cluster, "//alert").count("timeout") == 6
    commit(agent, '<alert nc:operation="delete"><name>tell</name></alert>')
    assert "<alert " not in cib(cluster, "//alerts")
    with pytest.raises(RpcError, match="path"):
        commit(agent, "<alert><name>bad</name><path>tell</path></alert>")


def room(memory, node=1):
    """What a node has for resources."""
    return f"<capacity><node>{node}</node>{pair('utilization', 'memory', memory)}</capacity>"


def test_resources_of_the_cluster_run_where_there_is_room(cluster, agent):
    def running():
        return [name for name in ("one", "two")
                if look(agent, "resource", name, "state") == "started"]
    with pytest.raises(RpcError, match="no node whose id is 9"):
        commit(agent, room(1000, 9))
    commit(agent, pair("option", "placement-strategy", "utilization") + room(1000) + "".join(
        resource(name, agent_of(pair("utilization", "memory", 600))) for name in ("one", "two")))
    wait_for(running, "the first resource")
    cluster.nodes[0].run("crm_resource", "--wait")
    assert len(running()) == 1
    cluster.nodes[0].run("crm_attribute", "--node=node-1", "--utilization", "--name=memory",
                         "--update=1200")
    wait_for(lambda: len(running()) == 2, "both resources")
    commit(agent, room(1300))
    assert re.findall('value="(.*?)"', cib(cluster, "//nodes//utilization")) == ["1300"]


def test_a_preview_tells_what_the_cluster_would_do(cluster, agent):
    before = cib(cluster, "/cib/configuration")
    with agent.session() as session:
        ask = f'<preview-changes xmlns="{CLUSTER}"/>'
        wait_for(lambda: "<action" not in session.rpc(ask), "the end of what came before")
        assert "No resource would" in session.rpc(ask)
        session.edit(f'<cluster xmlns="{CLUSTER}">{resource("new", agent_of())}</cluster>')
        told = session.rpc(ask)
        session.rpc("<discard-changes/>")
        session.edit(f'<cluster xmlns="{CLUSTER}">{room(1, node=9)}</cluster>')
        with pytest.raises(RpcError, match="no node whose id is 9"):
            session.rpc(ask)
        session.rpc("<discard-changes/>")
    assert "<resource>new</resource><action>start</action><to>node-1</to>" in told
    assert cib(cluster, "/cib/configuration") == before
    assert not list(agent.run.glob("cluster-preview*"))


def test_the_last_device_for_fencing_of_the_cluster_takes_an_explicit_word(cluster, agent):
    device = ("<class>stonith</class><type>fence_dummy</type>" + pair("parameter", "type", "file")
              + pair("secret", "status_file", "/run/hush"))
    commit(agent, resource("power", device))
    wait_for(lambda: look(agent, "resource", "power"), "the device")
    assert "hush" in cib(cluster, "//primitive[@id='power']")
    for change in (resource("power", operation="delete"),
                   pair("option", "stonith-enabled", "false")):
        with pytest.raises(RpcError, match="without-fencing"):
            commit(agent, change)
    commit(agent, NO_FENCING + resource("power", operation="delete"))
    wait_for(lambda: not look(agent, "resource", "power"), "the end of the device")


def test_levels_of_fencing_name_devices_of_the_cluster(cluster, agent):
    def level(device):
        return ("<fencing-level><name>one</name><node>node-1</node><level>1</level>"
                f"<device>{device}</device></fencing-level>")
    device = "<class>stonith</class><type>fence_dummy</type>"
    for missing in ("nothing", "theirs"):  # the latter is no device
        with pytest.raises(RpcError, match=f"no device {missing}"):
            commit(agent, level(missing))
    commit(agent, NO_FENCING + resource("power", device) + level("power"))
    assert 'devices="power"' in cib(cluster, "//fencing-level")
    with pytest.raises(RpcError, match="no device power"):
        commit(agent, resource("power", operation="delete"))


def test_wrong_rules_of_the_cluster_change_nothing(cluster, agent):
    before = cib(cluster, "/cib/configuration")

    def location(date):
        return ("<location><name>x</name><resource>theirs</resource><rule><name>x-rule</name>"
                f"<score>1</score><date-expression><name>x-when</name>{date}</date-expression>"
                "</rule></location>")
    for wrong in ("<operation>gt</operation>", "<operation>gt</operation><start>soon</start>",
                  "<operation>date_spec</operation><date-spec><hours>9 to 5</hours></date-spec>"):
        with pytest.raises(RpcError, match="location|soon|9 to 5"):
            commit(agent, location(wrong))
    assert cib(cluster, "/cib/configuration") == before


def test_a_corosync_that_hangs_leaves_the_cluster_unknown(cluster, agent):
    cluster.nodes[0].signal(signal.SIGSTOP, "corosync")
    try:
        wait_for(lambda: look(agent, "membership") == "unknown", "the state to be unknown")
        assert "corosync" in look(agent, "reason") and not look(agent, "quorate")
    finally:
        cluster.nodes[0].signal(signal.SIGCONT, "corosync")
    wait_for(lambda: look(agent, "resource", "theirs", "state") == "started", "the state")


def test_a_trial_that_began_to_watch_the_cluster_can_end(cluster, agent):
    with agent.session() as session:
        session.set(f'<cluster xmlns="{CLUSTER}"><watch>false</watch></cluster>')
        session.edit(f'<cluster xmlns="{CLUSTER}"><watch>true</watch></cluster>')
        session.rpc("<commit><confirmed/></commit>")
        wait_for(lambda: look(agent, "resource", "theirs", "state") == "started", "the state")
        session.edit(f'<cluster xmlns="{CLUSTER}">{NO_FENCING}{resource("tried", agent_of())}'
                     "</cluster>")
        session.rpc("<commit><confirmed/></commit>")
        session.rpc("<cancel-commit/>")
        assert session.get("cluster/watch") == ["false"]
        assert "keeps what the commit" in session.get("last-rollback/note")[0]
        assert "tried" in cib(cluster, "//primitive[@id='tried']")
        cluster.nodes[0].run("cibadmin", "--delete", "--xpath", "//primitive[@id='tried']")
        session.set(f'<cluster xmlns="{CLUSTER}"><watch>true</watch></cluster>')
    wait_for(lambda: look(agent, "resource", "theirs", "state") == "started", "the state")


def test_what_the_cluster_has_is_adopted_without_a_change(cluster, agent):
    """A commit of what is printed changes nothing. Last, as it is not theirs then."""
    cluster.nodes[0].run("cibadmin", "--modify", "--scope=configuration", "--xml-text", THEIRS)
    before = cib(cluster, "/cib/configuration/resources")
    command = agent.command("--adopt")[len(agent.prefix):]
    printed = cluster.nodes[0].run(*command)
    found = re.search(r"<cluster.*</cluster>", printed, re.S).group(0)
    assert "<name>theirs</name>" in found and "<interval>10</interval>" in found
    assert found.count("<without-fencing>true<") == 1
    assert "<name>fl-node-9-1</name>" in found and "<value>/tmp/told</value>" in found
    with agent.session() as session:
        session.set(found)
        assert "<name>theirs</name>" in session.data(
            "running", f'<filter><cluster xmlns="{CLUSTER}"/></filter>')
    assert {line.strip() for line in before.splitlines() if "primitive" in line} == {
        line.strip() for line in cib(cluster, "/cib/configuration/resources").splitlines()
        if "primitive" in line}
    assert look(agent, "resource", "theirs", "state") == "started"
    kept = cib(cluster, "/cib/configuration")
    for part in ('target="node-9" index="1" devices="a,b"', 'id="log-recipient-one"',
                 '<bundle id="box">', '<rsc_ticket id="site"', '<select_fencing/>',
                 'name="timeout" value="15s"', 'name="priority" value="3"'):
        assert part in kept


def test_a_cluster_whose_manager_is_down_is_not_configured(daemon):
    with pytest.raises(RpcError, match="start it first"):
        commit(daemon, resource("web", agent_of()))
