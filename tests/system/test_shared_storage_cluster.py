"""Shared volume groups of a cluster with one node, of corosync and pacemaker."""

import os
import pathlib
import subprocess
import time

import pytest

from cli import advice_of, follow_advice, noria
from cluster import CLUSTER, look, order
from netconf import wait_for
from shared_storage import StorageNode, file_system, group, logical, storage
from pair_cluster import prepare_cluster
from verdict import Verdict
from volume import run

# It takes minutes, and leaves a cluster without quorum behind.
pytestmark = [pytest.mark.kernel, pytest.mark.engine("LVM")]

SIZE = 200
NONE = "<lock-manager><fencing>none</fencing></lock-manager>"
LENT = "<cluster-resources/>"
DLM = "<lock-type>dlm</lock-type>"
DESTROY = "<when-removed>destroy-data</when-removed>"
SYSTEMD = pathlib.Path("/run/systemd/system")
# It starts what its units do; that of dlm_controld is active already.
SYSTEMCTL = """#!/bin/sh
case $* in
"try-restart dlm.service")
  pid=$(cat /run/dlm_controld/dlm_controld.pid)
  kill "$pid"
  while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
  dlm_controld ;;
"start dlm.service") ;;
"start lvmlockd.service") lvmlockd --adopt 1 ;;
*) exit 1 ;;
esac
"""


def cluster(content=""):
    return f'<cluster xmlns="{CLUSTER}">{content}</cluster>'


def nodes(count):
    """So many, of which the first one is this."""
    return "".join(f"<node><name>node-{number}</name><id>{number}</id><link><number>0</number>"
                   f"<address>127.0.0.{number}</address></link></node>"
                   for number in range(1, count + 1))


def gfs2(name, journals, more=""):
    return logical(name, 120, file_system(
        "gfs2", f"/srv/{name}", "<owner>daemon</owner>",
        gfs2=f"<journals>{journals}</journals><journal-size>8"
        "</journal-size>"), "<activation>shared</activation>" + more)


@pytest.fixture(name="node", scope="module")
def fixture_node(tmp_path_factory):
    prepare_cluster()
    # For GFS2, Debian 13's agent Filesystem would create SYSTEMD, though this guest has no systemd.
    with open("/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs", "a", encoding="ascii") as functions:
        functions.write("systemd_drop_in() { :; }\n")
    node = StorageNode(tmp_path_factory.mktemp("node"), shared=True, replicated=False)
    (node.folder / "tools").mkdir()
    os.environ["PATH"] = f"{node.folder}/tools:{os.environ['PATH']}"
    with node.at_work():
        assert node.set(cluster("<name>lab</name><totem><token>1000</token></totem>"
                                f"<without-fencing>true</without-fencing>{nodes(1)}"), 120) == ""
        yield node


def state(node, name):
    return look(node.daemon, "resource", name, "state")


def test_dlm_controld_learns_how_nodes_are_fenced(node):
    """It is begun by its package, before the agent is told; and when it has locks, by a restart."""
    def configured():
        return run("dlm_tool", "dump_config", check=False)  # fails while the daemon restarts
    wait_for(lambda: look(node.daemon, "node", "node-1", "state") == "online", "pacemaker", 120)
    run("modprobe", "dlm")
    run("mount", "-t", "configfs", "none", "/sys/kernel/config")
    run("dlm_controld")
    wait_for(lambda: "enable_fencing=1" in configured(), "dlm_controld")
    systemctl = node.folder / "tools" / "systemctl"
    systemctl.write_text(SYSTEMCTL, encoding="ascii")
    systemctl.chmod(0o755)
    SYSTEMD.mkdir(parents=True)
    disk = node.disk("small", 40)
    assert node.set(storage(NONE + group([disk], more=DLM + DESTROY)), 120) == ""
    assert "enable_fencing=0 (dlm.conf)" in configured()
    wait_for(lambda: "no-fencing" in node.storage_alarms(), "the alarm")
    SYSTEMD.rmdir()
    other = NONE.replace("none", "cluster-manager")
    for fencing, outdated in ((other, True), (NONE, False), (other, True)):
        assert node.set(storage(fencing), 120) == ""
        wait_for(lambda: ("fencing-outdated" in node.storage_alarms()) == outdated, "the alarm")
    assert "enable_fencing=1" in pathlib.Path("/etc/dlm/dlm.conf").read_text(encoding="ascii")
    node.stop()
    node.start()
    wait_for(lambda: "no-fencing" not in node.storage_alarms(), "the agent to look")
    assert "fencing-outdated" in node.storage_alarms()
    SYSTEMD.mkdir()
    systemctl.write_text(SYSTEMCTL, encoding="ascii")
    assert node.order("<stop/>") == ""
    wait_for(lambda: "enable_fencing=1 (dlm.conf)" in configured(), "dlm_controld to begin anew")
    wait_for(lambda: "fencing-outdated" not in node.storage_alarms(), "the alarm to clear")
    assert node.order("<start/>") == ""
    SYSTEMD.rmdir()
    systemctl.unlink()
    assert node.set(storage("", "remove"), 120) == ""


def test_locks_that_wait_are_an_alarm_for_as_long(node):
    """dlm_tool says so of the real locks here. A restart of the agent changes nothing."""
    assert node.set(storage(NONE + group([node.disk("waits", 40)], more=DLM + DESTROY)), 120) == ""
    tool = node.folder / "tools" / "dlm_tool"
    tool.write_text('#!/bin/sh\n/usr/sbin/dlm_tool "$@"\necho "new status    wait fencing"\n',
                    encoding="ascii")
    tool.chmod(0o755)
    wait_for(lambda: "recovery-waits" in node.storage_alarms(), "the alarm", 60)
    node.stop()
    node.start()
    for _ in range(40):
        assert "recovery-waits" in node.storage_alarms(), "it cleared though its cause lasts"
        time.sleep(0.2)
    assert node.log().count("-recovery-waits on ") == 1, "it was told again and again"
    tool.unlink()
    wait_for(lambda: "recovery-waits" not in node.storage_alarms(), "the alarm to clear")
    assert node.set(storage("", "remove"), 120) == ""


def test_the_cluster_manager_mounts_what_the_agent_has_made(node):
    """The agent makes and enlarges volumes; pacemaker activates and mounts them."""
    wait_for(lambda: look(node.daemon, "node", "node-1", "state") == "online", "pacemaker", 120)
    assert "stonith-enabled" in node.refusal(
        cluster("<option><name>stonith-enabled</name><value>false</value></option>") + storage(
            "<lock-manager><fencing>cluster-manager</fencing></lock-manager>"
            + group([node.disk("first", SIZE)], gfs2("common", 1), "shop", DLM)))
    assert node.set(cluster("<option><name>stonith-enabled</name><value>false</value></option>"),
                    120) == ""
    disk = node.loops[-1]
    own = logical("own", 8, file_system("ext4", "/srv/own"))
    assert node.set(storage(NONE + LENT + group(
        [disk], gfs2("common", 1) + own, "shop", DLM)), 300) == ""
    wait_for(lambda: node.mounted("/srv/common") == "gfs2", "pacemaker to mount it", 300)
    wait_for(lambda: node.mounted("/srv/own") == "ext4", "pacemaker to mount the other one", 120)
    wait_for(lambda: state(node, "storage-shop-own-mounted") == "started", "its resource")
    assert "lockproto=lock_dlm" in run("cibadmin", "--query", "--scope", "resources")
    assert "cluster manager activates" in node.order("<stop/>", "shop")
    assert pathlib.Path("/srv/common").owner() == "daemon"
    before = os.statvfs("/srv/own").f_blocks
    assert node.set(storage(group([], logical("own", 16), "shop")), 120) == ""
    assert os.statvfs("/srv/own").f_blocks > before
    theirs = "<provider>heartbeat</provider><type>{}</type>{}"
    for kind, more, message in (
            ("LVM-activate", "<parameter><name>vgname</name><value>shop</value></parameter>"
             "<parameter><name>vg_access_mode</name><value>lvmlockd</value></parameter>",
             "The volume group shop has two owners: the cluster's resource theirs"),
            ("lvmlockd", "", "two owners: the cluster's resource theirs starts lvmlockd")):
        assert message in node.refusal(cluster(
            f"<clone><name>all</name><member><name>theirs</name>{theirs.format(kind, more)}"
            "</member></clone>"))


def test_journals_are_added_in_use(node):
    """And the agent takes back what pacemaker has had."""
    removal = storage('<cluster-resources nc:operation="remove"/>')
    assert "runs, and this removes it. Stop it first" in node.refusal(removal)
    order(node.daemon, "stop", resource="storage-dlm", seconds=120)
    wait_for(lambda: not node.mounted("/srv/common") and not node.mounted("/srv/own"),
             "pacemaker to unmount all", 120)
    with pytest.raises(PermissionError):
        pathlib.Path("/srv/common/beside").touch()
    wait_for(lambda: state(node, "storage-dlm") == "stopped", "its resources to stop", 120)
    with node.daemon.session() as session:
        wait_for(lambda: "storage-lock-manager-gone" not in Verdict(session).kinds(),
                 "a verdict that takes the order for no fault")
    assert node.set(removal, 120) == ""
    assert node.order("<start/>", "shop") == ""
    assert node.mounted("/srv/common") == "gfs2"
    journals = ("gfs2_edit", "-p", "journals", "/dev/shop/common")
    assert run(*journals).count("journal") == 1
    assert node.set(storage(group([], gfs2("common", 2), "shop")), 120) == ""
    assert run(*journals).count("journal") == 2


def test_a_shared_gfs2_is_never_mounted_without_locks(node):
    disk = node.disk("alone", SIZE)
    content = storage(NONE + group([disk], gfs2("alone", 1), "alone", DLM + DESTROY))
    assert node.set(content, 120) == ""
    run("umount", "/srv/alone")
    run("tunegfs2", "-o", "lockproto=lock_nolock", "-o", "locktable=", "/dev/alone/alone")
    assert "tunegfs2" in node.order("<start/>", "alone") and not node.mounted("/srv/alone")
    run("mount", "/dev/alone/alone", "/srv/alone")
    assert node.order("<start/>", "alone") == ""
    wait_for(lambda: "alone is mounted without locks" in node.log(), "the alarm")
    run("umount", "/srv/alone")
    run("tunegfs2", "-o", "locktable=lab:alone", "/dev/alone/alone")
    assert node.order("<start/>", "alone") == "" and "alone" in run("dlm_tool", "ls").split()
    assert node.set(storage(group([], name="alone", operation="remove")), 120) == ""


def test_a_group_whose_locks_a_node_has_is_not_made_again(node):
    disk = node.disk("twin", 40)
    run("dlm_tool", "join", "lvm_twin")
    refusal = node.refusal(storage(group([disk], name="twin", more=DLM)))
    run("dlm_tool", "leave", "lvm_twin")
    assert "uses a shared volume group twin already" in refusal
    assert not run("blkid", "--probe", disk, check=False)


def test_a_trial_of_a_shared_group_is_taken_back_and_made_again(node):
    content = storage(group([node.disk("tried", SIZE)], gfs2("tried", 1), "tried", DLM + DESTROY))
    node.try_out(content)
    assert not node.mounted("/srv/tried") and "lvm_tried" not in run("dlm_tool", "ls")
    assert node.set(content, 120) == ""
    pathlib.Path("/srv/tried/file").write_text("kept", encoding="ascii")
    removal = storage(group([], name="tried", operation="remove"))
    node.try_out(removal)
    assert pathlib.Path("/srv/tried/file").read_text(encoding="ascii") == "kept"
    assert node.set(removal, 120) == ""
    wait_for(lambda: "lvm_tried" not in run("dlm_tool", "ls"), "the group to be removed")


def test_groups_are_given_up_when_the_node_is_shut_down(node):
    """Before the locks go. noria-notice.service makes the file."""
    sign = node.daemon.run / "shutdown"
    node.stop()
    assert node.mounted("/srv/common") == "gfs2"
    node.start()
    sign.touch()
    node.stop()
    assert not node.mounted("/srv/common")
    wait_for(lambda: "shop" not in run("lvmlockctl", "-i"), "lvmlockd to forget its locks")
    sign.unlink()
    node.start()
    wait_for(lambda: node.mounted("/srv/common") == "gfs2", "the file system", 120)


def test_a_trial_of_the_cluster_manager_goes_back_and_ends_no_work(node):
    """Its resources stay, which is told; the advice leads to the end of them."""
    with open("/srv/common/file", "w", encoding="ascii") as file, \
            node.daemon.session(timeout=300) as session:
        session.edit(storage(LENT))
        session.rpc("<commit><confirmed/></commit>")
        wait_for(lambda: state(node, "storage-shop-common-mounted") == "started", "its resource",
                 120)
        answer = noria(node.daemon, "commit", "--cancel").err
        assert "The cluster keeps the resources of storage" in answer
        assert "cluster-resources" not in noria(node.daemon, "config").out
        assert "rollback-failed" in noria(node.daemon, "alarms").out
        assert node.set(storage(NONE), 120) == "", "other commits go on"
        assert state(node, "storage-dlm") == "started" and node.mounted("/srv/common") == "gfs2"
        file.write("written")
        file.flush()
        assert node.set(storage(LENT), 120) == ""
        assert "rollback-failed" not in noria(node.daemon, "alarms").out
    follow_advice(advice_of(answer, "noria"), node.daemon)
    wait_for(lambda: state(node, "storage-dlm") == "stopped", "its resources to stop", 120)
    assert node.set(storage('<cluster-resources nc:operation="remove"/>'), 120) == ""
    assert node.order("<start/>", "shop") == ""
    assert pathlib.Path("/srv/common/file").read_text(encoding="ascii") == "written"


def test_with_debians_lvm_conf_the_agent_sees_shared_groups_and_keeps_them(node):
    conf = pathlib.Path("/etc/lvm/lvm.conf")
    before = conf.read_text(encoding="ascii")
    conf.write_text(before.replace("use_lvmlockd = 1", "use_lvmlockd = 0"), encoding="ascii")
    try:
        assert "Set 'use_lvmlockd = 1'" in node.refusal(storage(LENT))
        assert node.order("<start/>", "shop") == ""
        assert node.look("logical-volume/size", "shop")
    finally:
        conf.write_text(before, encoding="ascii")


def test_what_is_mounted_stays_so_when_the_cluster_manager_gets_it(node):
    with open("/srv/common/file", "w", encoding="ascii") as file:
        assert node.set(storage(LENT), 120) == ""
        wait_for(lambda: state(node, "storage-shop-common-mounted") == "started", "its resource",
                 120)
        file.write("written")
    assert pathlib.Path("/srv/common/file").read_text(encoding="ascii") == "written"
    adopted = subprocess.run(node.daemon.command("--adopt"), check=False, capture_output=True,
                             text=True)
    assert adopted.returncode == 0, adopted.stderr
    assert "shop is left out, as a resource of the cluster has it" in adopted.stderr
    assert "volume-group" not in adopted.stdout


def test_without_quorum_a_commit_is_refused_at_once(node):
    """corosync expects the votes of two more nodes."""
    assert "would lose its quorum" in node.refusal(cluster(nodes(3)))
    run("corosync-cmapctl", "-s", "quorum.expected_votes", "u32", "3")
    wait_for(lambda: look(node.daemon, "quorate") == "false", "quorum to be lost", 120)
    assert "The cluster has no quorum" in node.refusal(
        storage(group([], logical("own", 20), "shop")))
