"""A real pacemaker cluster whose agents are a device group: one commit configures all nodes."""

import base64
import re

import pytest

from cli import advice_of
from cluster import CLUSTER, Cluster, look, order
from group_engines import group_on
from group_sync import SYNC, call, commit, edit, in_sync, item
from kit.clusters import ADDRESSES, nodes, stop_cluster, wait_for_online
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("pacemaker")

TRIAL = "<confirmed/><persist>trial</persist>"
CANCEL = "<cancel-commit><persist-id>trial</persist-id></cancel-commit>"


def cluster(content):
    return f'<cluster xmlns="{CLUSTER}">{content}</cluster>'


def resource(name, more=""):
    return cluster(f"<resource><name>{name}</name><provider>pacemaker</provider><type>Dummy</type>"
                   f"{more}</resource>")


def key(number):
    return base64.b64encode(bytes([number]) * 128).decode()


def new_key(number):
    return cluster(f"<totem><key>{key(number)}</key></totem>")


def key_of(member):
    return (member.node.folder / "etc" / "authkey").read_bytes()[0]


def cib(member):
    return member.node.run("cibadmin", "--query")


def epoch(member):
    return int(re.search(r' epoch="(\d+)"', cib(member))[1])


def ring(member):
    return re.search(r"Ring ID: +(\S+)", member.node.run("corosync-quorumtool", "-s"))[1]


@pytest.fixture(scope="module", name="members")
def fixture_members(tmp_path_factory):
    """A group of three, of which the first two are a cluster with options by one commit."""
    folder = tmp_path_factory.mktemp("cluster")
    with (Cluster(folder, 3, start=False) as made,
          group_on(folder, made.nodes, ADDRESSES) as members):
        with members[2].session(timeout=150) as session:
            session.set(nodes(2, "<without-fencing>true</without-fencing>"
                                 "<quorum><two-node>true</two-node></quorum>"
                                 "<option><name>stonith-enabled</name><value>false</value></option>"
                                 "<option><name>dc-deadtime</name><value>2s</value></option>"))
        assert "dc-deadtime" in cib(members[1])
        wait_for_online(*members[:2])
        yield members


def test_a_group_patches_the_cib_once(members):
    first, second, third = members
    before = epoch(first)
    assert "<ok/>" in edit(second, resource("web"))
    assert epoch(first) == before + 1 and 'id="web"' in cib(first)
    assert "<ok/>" in edit(third, resource("mail"))
    assert epoch(second) == before + 2 and 'id="mail"' in cib(second)
    assert not list((third.node.folder / "etc").iterdir()) and not third.node.pids("pacemaker")


def test_watched_slips_of_a_cluster(members):
    """A slow start is awaited. A failed start, and a device that ran before, are rolled back."""
    first, place = members[0], "set cluster resource slow"
    first.commit(f"{place} provider pacemaker type Dummy operation start 0 timeout 60",
                 "set cluster resource power class stonith type fence_dummy")
    wait_for(lambda: first.node.run("crm_mon", "-1").count("Started") >= 2
             and first.noria().status == 0, "the resources", 60, pause=0.5)
    first.commit("set commit-policy refuse-loss true")
    slow = f"{place} parameter op_sleep value 12 parameter state value /run/slow"
    assert "will restart slow" in " ".join(first.configure(slow, "commit").err.split())
    done = first.configure(slow, "commit --watch --accept-loss")
    assert (done.status, "not seen" in done.out) == (0, False), done
    assert look(first, "resource", "slow", "state") == "started"
    for slip in ("set cluster resource power parameter power_timeout value x",
                 f"{place} parameter op_sleep value 0 parameter state value /absent/state"):
        done = first.configure(slip, "commit --watch --accept-loss")
        assert "was rolled back" in done.err, (slip, done, first.node.run("crm_mon", "-1rf"))
        # The watch guards only a resource that ran before the commit.
        wait_for(lambda: all(look(first, "resource", name, "state") == "started"
                             for name in ("power", "slow")), "the way back", 90, 1)
    first.commit("delete commit-policy")
    first.commit("delete cluster resource slow", "delete cluster resource power")


def test_a_member_of_a_group_that_is_no_node_says_that_it_has_no_preview(members):
    ask = "call preview-changes for-commit true"
    assert "unknown" in members[2].configure("set cluster option batch-limit value 3", ask).out
    assert "unknown" not in members[2].configure("set snmp-agent location here", ask).out


def test_a_preview_after_the_commit_of_another_member_has_its_own_error(members):
    members[1].commit("set snmp-agent location elsewhere")
    done = members[0].configure("set cluster group empty description none", "call preview-changes")
    assert "more entries of 'member'" in done.err, done


def test_a_member_refuses_to_be_a_node_with_an_address_that_it_lacks(members):
    done = members[0].configure("set cluster quorum two-node false",
                                "set cluster node node-3 id 3 link 0 address 10.98.0.9",
                                "set cluster node node-3 link 1 address 10.98.1.3", "commit")
    assert "No interface of node-3 has the address 10.98.0.9" in done.err, done


@pytest.mark.parametrize("node, more, warning", [
    ("node-1", "", ""), ("node-2", "", "node-2, which lacks the volume web"),
    ("node-1", "set --member node-1 volume web enabled false", "has disabled the volume web")])
def test_the_preview_of_a_group_warns_of_a_node_without_the_volume(members, node, more, warning):
    """The member that is asked has no part in the volume, and so needs no DRBD."""
    done = members[1].configure(
        "set volume web node node-1 address 10.98.0.1:7788",
        "set volume web node node-3 address 10.98.0.3:7788",
        "set volume web volume 0 minor 0 disk /dev/absent", more,
        "set cluster resource disk provider noria type volume parameter resource value web",
        f"set cluster location here resource disk node {node} score 100", "call preview-changes")
    said = " ".join(done.out.split())
    assert "start" in said and warning in said and ("the volume" in said) == bool(warning), done


def test_the_preview_of_a_group_refuses_a_volume_that_no_member_has(members):
    done = members[0].configure(
        "set cluster resource disk provider noria type volume parameter resource value wbe",
        "call preview-changes")
    assert "needs the volume wbe" in " ".join(done.err.split()), done


def test_a_group_refuses_nodes_that_would_take_the_quorum(members):
    first = members[0]
    assert "<ok/>" in edit(first, nodes(4, "<quorum><two-node>false</two-node></quorum>"),
                           "candidate")
    answers = [call(first, f'<preview-changes xmlns="{CLUSTER}"/>'), call(first, "<commit/>")]
    call(first, "<discard-changes/>")
    assert all("2 of 4 votes, and need 3" in answer for answer in answers), answers
    assert look(first, "quorate") == "true"


@pytest.mark.parametrize("name, warned", [("node-3", False), ("outsider", True)])
def test_the_preview_names_a_new_cluster_node_that_the_group_cannot_start(members, name, warned):
    more = nodes(3, "<quorum><two-node>false</two-node></quorum>").replace("node-3", name)
    assert "<ok/>" in edit(members[0], more, "candidate")
    answer = call(members[0], f'<preview-changes xmlns="{CLUSTER}"/>')
    call(members[0], "<discard-changes/>")
    assert "rpc-error" not in answer and (f"{name}</fenced-unless-started>" in answer) == warned


def test_a_returning_member_of_a_group_does_not_repeat_commits_in_the_cib(members):
    first, second, third = members
    second.stop()
    first.wait_for_present(third)
    first.commit("set cluster option batch-limit value 17")
    assert "<ok/>" in edit(first, resource("tmp"))
    first.node.run("crm_attribute", "--name=batch-limit", "--update=18")
    first.node.run("cibadmin", "--delete", "--xml-text", '<primitive id="tmp"/>')
    before = epoch(first)
    second.start()
    in_sync(*members)
    assert "resource tmp" in second.do("config") and epoch(first) == before
    first.commit("delete cluster option batch-limit", "delete cluster resource tmp")


def test_a_member_of_a_group_in_maintenance_gets_no_resource(members):
    first, second, _ = members

    def place():
        return first.node.run("crm_resource", "--locate", "--quiet", "-r", "near").strip()
    first.commit("set cluster resource near provider pacemaker type Dummy",
                 "set cluster location near-2 resource near node node-2 score 500")
    wait_for(lambda: place() == "node-2", "the resource")
    second.do("group", "maintenance")
    assert place() != "node-2"
    with pytest.raises(RpcError, match="take-back node-2"):
        order(second, "online", node="node-2")
    first.commit("set cluster location near-2 score 600")
    stop_cluster(second)
    wait_for(lambda: look(first, "node", "node-2", "state") == "offline", "the node to leave")
    refused = first.noria("group", "maintenance", "--timeout", "5s")
    assert refused.status == 1 and "No other member could take over" in refused.err
    assert "manager does not run" in second.do("call", "end-maintenance", "dry-run", "true")
    second.stop()
    second.node.start()
    second.start()
    wait_for(lambda: look(second, "node", "node-2", "state") == "standby", "the node")
    assert place() == "node-1"
    second.do("call", "end-maintenance", "wait", "100")
    assert look(second, "node", "node-2", "state") == "online"
    wait_for(lambda: place() == "node-2", "the resource to return")
    order(first, "standby", node="node-2")
    wait_for(lambda: look(second, "node", "node-2", "state") == "standby", "the standby")
    second.do("group", "maintenance")
    second.do("group", "take-back")
    first.commit("delete cluster location near-2", "delete cluster resource near")
    assert look(first, "node", "node-2", "state") == "standby"
    order(first, "online", node="node-2")
    wait_for_online(first, second)


def test_a_rule_refuses_a_maintenance_and_a_pin_only_warns(members):
    first, second, _ = members

    def reach(node):
        first.node.run("crm_attribute", "-N", node, "-n", "reach", "-v", "1", "-l", "reboot")

    def rule(name, expression):
        away = f"set cluster location {name}-place rule {name}-away"
        return (f"set cluster resource {name} provider pacemaker type Dummy",
                f"set cluster location {name}-place resource {name}",
                f"{away} score -INFINITY", f"{away} expression {name}-test {expression}")
    reach("node-1")
    first.commit(*rule("ruled", "attribute reach operation not_defined"),
                 *rule("pinned", "attribute '#uname' operation ne value node-1"),
                 "set cluster node-attribute node-1 disk value fast",
                 *rule("fast", "attribute disk operation not_defined"))
    wait_for(lambda: "rule keeps ruled" in second.noria("group").out
             and look(first, "resource", "ruled", "state") == "started", "the reason")
    refused = first.noria("group", "maintenance")
    assert refused.status == 1 and "rule keeps ruled" in " ".join(refused.err.split())
    reach("node-2")
    wait_for(lambda: "rule keeps" not in first.noria("group").out, "the standby")
    done = first.noria("group", "maintenance")
    said = " ".join((done.out + done.err).split())
    assert done.status == 0 and "pinned will stop" in said and "fast will stop" in said
    assert look(second, "resource", "ruled", "state") == "started"
    first.do("group", "take-back")
    first.commit("delete cluster node-attribute node-1 disk",
                 *(f"delete cluster {part}" for name in ("ruled", "pinned", "fast")
                   for part in (f"location {name}-place", f"resource {name}")))


def test_a_standby_without_the_resource_agent_is_not_ready(members):
    first, second, _ = members
    agents = "/usr/lib/ocf/resource.d/pacemaker"
    first.commit("set cluster resource lone provider pacemaker type Dummy",
                 "set cluster location lone-1 resource lone node node-1 score 500")
    wait_for(lambda: look(first, "resource", "lone", "state") == "started", "the resource")
    second.node.run("mount", "-t", "tmpfs", "empty", agents)
    try:
        second.node.run("crm_resource", "--refresh", "-r", "lone", "-N", "node-2")
        wait_for(lambda: "lone lacks its resource agent" in " ".join(
            first.noria("alarms").out.split()), "the alarm", 40, pause=0.5)
    finally:
        second.node.run("umount", agents)
    first.do("call", "cluster", "resource", "lone", "cleanup")
    wait_for(lambda: "lacks" not in first.noria("group").out, "the repair")
    first.commit("delete cluster location lone-1", "delete cluster resource lone")
    # Another resource on that node may have missed its agent, too.
    first.node.run("crm_resource", "--cleanup")
    first.node.run("crm_resource", "--wait")
    wait_for(lambda: not re.search("unmanaged|failure", first.noria("group").out), "the cleanup",
             pause=0.2)


def test_a_take_back_ends_only_when_a_returning_resource_runs(members):
    """pacemaker hides this start, so the resource seems stopped, as between two actions."""
    first, second, _ = members
    second.do("group", "maintenance")
    first.commit("set cluster resource back provider pacemaker type Dummy",
                 "set cluster resource back parameter op_sleep value 2",
                 "set cluster resource back operation start 0 record-pending false",
                 "set cluster location back-2 resource back node node-2 score 500")
    wait_for(lambda: look(second, "resource", "back", "state") == "started", "the resource")
    second.do("group", "take-back")
    assert look(second, "resource", "back", "state") == "started"
    first.commit("delete cluster location back-2", "delete cluster resource back")


def test_a_group_takes_a_confirmed_commit_back_in_the_cib(members):
    first, second, _ = members
    first.node.run("cibadmin", "--create", "--scope", "resources", "--xml-text",
                   '<primitive id="old" class="ocf" provider="pacemaker" type="Dummy"/>')
    fake = "<parameter><name>fake</name><value>tried</value></parameter>"
    assert "<ok/>" in commit(first, resource("old", fake), TRIAL)
    assert "tried" in cib(second)
    assert "<ok/>" in call(first, CANCEL)
    wait_for(lambda: "resource old" not in second.do("config"), "the second member's rollback")
    assert 'id="old"' in cib(first) and "tried" not in cib(first)


def test_one_commit_of_a_group_changes_the_key_of_a_cluster_that_stays_whole(members):
    first, second, _ = members
    before = ring(first)
    first.node.run("crm_resource", "--wait")  # the preview also names what is under way
    assert "<ok/>" in edit(first, new_key(1), "candidate")
    assert "No resource would" in call(first, f'<preview-changes xmlns="{CLUSTER}"/>')
    call(first, "<discard-changes/>")
    for number, origin in enumerate((first, second), 1):
        assert "<ok/>" in edit(origin, new_key(number))
        assert (key_of(first), key_of(second)) == (number, number)
    for member in (first, second):
        assert "aes256" in member.node.run("corosync-cmapctl", "-g", "totem.crypto_cipher")
    assert "<ok/>" in edit(first, resource("after-key"))
    assert "after-key" in cib(second) and ring(first) == ring(second) == before
    stop_cluster(second)
    second.node.start()  # by its files: it finds the first node only if that has the same key
    wait_for_online(first, second)


def test_a_group_refuses_a_key_that_would_not_reach_all_nodes_for_good(members):
    first, second, _ = members
    assert "<ok/>" in edit(first, new_key(3))
    for words in ("commit --without node-2", "commit --confirm 60"):
        refused = first.configure(f"set cluster totem key {key(4)}", words)
        assert "from all nodes at once" in refused.err, refused
    assert (key_of(first), key_of(second)) == (3, 3)


def test_a_group_tells_of_a_key_that_it_could_not_take_back(members):
    first, second, _ = members
    assert "<ok/>" in edit(first, new_key(5))
    before = ring(first)
    fails = f"""<group-sync xmlns="{SYNC}"><member-value>
                <path>/noria-null:null/item[name='late']/apply</path>
                <member>node-2</member><value>fail</value></member-value></group-sync>"""
    error = edit(first, new_key(6) + item("late") + fails)
    wait_for(lambda: (key_of(first), key_of(second)) == (5, 5), "the former key")
    first.node.run("sh", "-c", advice_of(error, "corosync-cfgtool"))
    assert "<ok/>" in edit(first, resource("after-undo"))
    assert "after-undo" in cib(second) and ring(first) == before


def test_a_member_of_a_group_whose_cluster_is_down_does_not_refuse(members):
    first, second, _ = members
    stop_cluster(second)
    assert "<ok/>" in edit(first, resource("meanwhile"))
    assert "meanwhile" in cib(first)
    assert "commit on a member where it runs" in edit(second, resource("lost"))
    wait_for(lambda: look(first, "node", "node-2", "member") == "false", "the node to leave")
    assert "from all nodes at once" in edit(first, new_key(7))
    second.node.start()
    wait_for_online(first, second)
    assert "meanwhile" in cib(second) and 'id="lost"' not in cib(second)


def test_a_member_of_a_group_catches_up_with_the_key_of_its_cluster(members):
    first, second, third = members
    stop_cluster(second)
    stop_cluster(first)
    second.stop()
    first.wait_for_present(third)
    assert "<ok/>" in edit(first, new_key(8))
    second.start()
    in_sync(*members)
    wait_for_online(first, second)
    assert (key_of(first), key_of(second)) == (8, 8)


def test_a_member_of_a_group_becomes_a_node_and_stops_being_one(members):
    first, second, third = members
    assert "<ok/>" in edit(first, resource("stays"))
    assert "<ok/>" in edit(first, nodes(3, "<quorum><two-node>false</two-node></quorum>"))
    wait_for_online(first, second, third)
    refused = third.configure("delete cluster node node-3", "commit")
    assert "node-3 is a member" in refused.err, refused
    assert third.configure("delete cluster node node-3", "commit --without node-1 --without node-2 "
                           "--alone").status == 0
    assert 'id="stays"' in cib(first)
    stop_cluster(third)
    in_sync(*members)


def test_a_resource_may_go_to_a_node_outside_the_group(tmp_path):
    """pacemaker prefers the third node. The other member is ready, or later in maintenance."""
    web = '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>'
    with (Cluster(tmp_path, 3, web) as made,
          group_on(tmp_path, made.nodes[:2], ADDRESSES) as (first, second)):
        for node, score in (("node-1", 500), ("node-3", 100)):
            first.node.run("cibadmin", "--create", "--scope", "constraints", "--xml-text",
                           f'<rsc_location id="{node}" rsc="web" node="{node}" score="{score}"/>')
        wait_for(lambda: re.search(r"redundant +node-1 ", first.noria("group").out),
                 "the resource", 60, pause=0.5)
        first.do("group", "maintenance")
        assert first.node.run("crm_resource", "--locate", "--quiet", "-r", "web") == "node-3\n"
        assert "unserved" not in first.noria("group").out
        first.do("call", "end-maintenance", "wait", "100")
        wait_for(lambda: re.search(r"redundant +node-1 ", first.noria("group").out),
                 "the resource to return", 60, pause=0.5)
        second.do("group", "maintenance")
        first.do("group", "maintenance")
        assert first.node.run("crm_resource", "--locate", "--quiet", "-r", "web") == "node-3\n"
