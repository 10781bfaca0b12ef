"""ocf:noria:volume and DRBD's handler.

The quick tests call them as pacemaker would, with a CIB in a file. Two tests run a whole
cluster, and so does 'tools/check virtual_machine'.
"""

import concurrent.futures
import os
import runpy
import shutil
import signal
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from cluster import Cluster
from daemon import BUILD, SOURCE
from netconf import wait_for
from volume import run
from volume_host import fixture_host  # noqa: F401 (a fixture)
from volume_host import BASE, OWN, REMOVE, change, service
from write_back import write_back

pytestmark = pytest.mark.engine("DRBD")

AGENTS = SOURCE / "integrations" / "resource-agents"
CLUSTERED = ("<cluster-manager>pacemaker</cluster-manager>"
             "<net-options><fencing>dont-care</fencing></net-options>")  # no cluster runs
NOT_HERE, STOPPED, PROMOTED, FAILED_PROMOTED = 2, 7, 8, 9

KIND = 'provider="noria" type="volume"'
PARAMETER = '<instance_attributes><nvpair name="resource" value="r0"/></instance_attributes>'
DISK = f'<primitive id="disk" {KIND}>{PARAMETER}</primitive>'
PROMOTABLE = '<meta_attributes><nvpair name="promotable" value="Yes"/></meta_attributes>'


def find_options(resources):
    return runpy.run_path(str(AGENTS / "drbd_handler.py"))["find_options"](
        ElementTree.fromstring(f"<resources>{resources}</resources>"), "r0")


@pytest.mark.parametrize("resources, options", [
    (DISK, "disk --role Slave"),
    (f'<group id="shop">{DISK}</group>', "disk --role Slave"),
    (f'<clone id="all">{DISK}</clone>', "all --role Slave"),
    (f'<clone id="data"><group id="shop">{DISK}</group>{PROMOTABLE}</clone>', "data"),
    (f'<template id="t" {KIND}/><primitive id="disk" template="t">{PARAMETER}</primitive>',
     "disk --role Slave")], ids=["plain", "group", "clone", "promotable", "template"])
def test_the_handler_finds_the_resource_to_ban(resources, options):
    assert find_options(resources) == ["--master-id", *options.split()]


def test_the_handler_bans_no_other_resource():
    with pytest.raises(LookupError):
        find_options(DISK.replace("r0", "r01") + DISK.replace("noria", "other"))


@pytest.mark.parametrize("owner, starts", [("here", True), ("away", False)])
def test_pacemaker_obeys_the_ban_of_a_plain_resource(owner, starts):
    """The constraint has the form that crm-fence-peer gives it."""
    _, name, _, role = find_options(DISK)
    cib = f"""<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"
        have-quorum="1"><configuration><crm_config><cluster_property_set id="set">
        <nvpair id="pair" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
        <nodes><node id="1" uname="here"/></nodes>
        <resources><primitive id="disk" class="ocf" {KIND}/></resources>
        <constraints><rsc_location id="ban" rsc="{name}">
        <rule id="rule" role="{role}" score="-INFINITY">
        <expression id="other" attribute="#uname" operation="ne" value="{owner}"/></rule>
        </rsc_location></constraints></configuration><status><node_state id="1" uname="here"
        in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>"""
    plan = subprocess.check_output(["crm_simulate", "--run", "--xml-pipe"], input=cib, text=True)
    assert ("* Start " in plan) == starts, plan


# Runs a command beside an imitated DRBD: a primary, whose peer's disk has the state $PEER_DISK.
BESIDE_DRBD = """
mount --rbind -o X-mount.mkdir /proc /run/proc
mount -t tmpfs proc /proc
ln -s /run/proc/self /run/proc/sys /proc
echo "version: $VERSION
 0: cs:WFConnection ro:Primary/Unknown ds:UpToDate/$PEER_DISK" >/proc/drbd
drbdsetup() {
    echo "exists resource name:r0 role:Primary"
    echo "exists connection name:r0 peer-node-id:1"
    echo "exists device name:r0 volume:0 minor:0 disk:UpToDate"
    echo "exists peer-device name:r0 peer-node-id:1 volume:0 peer-disk:$PEER_DISK"
    echo "exists -"
}
export -f drbdsetup
export DRBD_RESOURCE=r0 DRBD_MINOR=0 DRBD_MY_NODE_ID=0 DRBD_NODE_ID_0=node-1 DRBD_NODE_ID_1=node-2
exec "$0" "$@"
"""
PEER_IS_OUTDATED, PEER_IS_FENCED = 4, 7


def call_handler(node, version, action, volume="r0", seconds=30):
    """The handler's exit status. The usual time limit is a third of the scripts' own."""
    disk, nodes = ("DUnknown", "0x1") if action == "fence-peer" else ("UpToDate", "0x3")
    return subprocess.run(
        [*node.prefix, "unshare", "-m", "bash", "-ec", BESIDE_DRBD.replace("r0", volume),
         AGENTS / "drbd_handler.py", action],
        stdin=subprocess.DEVNULL, check=False, timeout=seconds,
        env={**os.environ, "VERSION": version, "PEER_DISK": disk, "UP_TO_DATE_NODES": nodes}
    ).returncode


def clone_of(volume):
    return f"""<clone id="data-{volume}"><meta_attributes id="options-{volume}">
        <nvpair id="promotable-{volume}" name="promotable" value="true"/></meta_attributes>
        <primitive id="disk-{volume}" class="ocf" {KIND}>
        <instance_attributes id="parameters-{volume}">
        <nvpair id="volume-{volume}" name="resource" value="{volume}"/></instance_attributes>
        </primitive></clone>"""


def test_thirty_volumes_ban_their_peer_at_once(tmp_path):
    names = [f"r{number}" for number in range(30)]
    with (Cluster(tmp_path, resources="".join(map(clone_of, names)), fencing=True) as cluster,
          concurrent.futures.ThreadPoolExecutor(len(names)) as pool):
        own = cluster.nodes[0]
        statuses = pool.map(lambda name: call_handler(own, "9.2", "fence-peer", name, 240), names)
        assert list(statuses) == [PEER_IS_OUTDATED] * len(names)
        assert own.run("cibadmin", "--query").count("<rsc_location") == len(names)


def test_the_handler_does_not_wait_for_a_peer_whose_state_the_cluster_knows(tmp_path):
    with Cluster(tmp_path, resources=clone_of("r0"), fencing=True) as cluster:
        own, peer = cluster.nodes

        def ban_and_lift(status):
            for version in ("8.4", "9.2"):
                assert call_handler(own, version, "fence-peer") == status, version
                bans = ElementTree.fromstring(own.run("crm_mon", "--output-as=xml")).iter("ban")
                assert [ban.get("node") for ban in bans] == [peer.name], version
                assert call_handler(own, version, "unfence-peer") == 0, version
                assert "drbd-fence-by-handler" not in own.run("cibadmin", "--query"), version

        ban_and_lift(PEER_IS_OUTDATED)
        peer.signal(signal.SIGTERM, "pacemakerd")
        wait_for(lambda: not peer.pids("pacemaker"), "the peer's pacemaker to end", 60)
        peer.signal(signal.SIGTERM, "corosync")
        ban_and_lift(PEER_IS_FENCED)


class Agent:
    """The resource 'disk' for the volume r0."""

    def __init__(self, host, folder, **options):
        self.program, self.cib = shutil.copy(AGENTS / "agent.py", folder / "volume"), folder / "cib"
        self.cib.write_text(
            '<cib validate-with="none" admin_epoch="0" epoch="1" num_updates="0"><configuration>'
            f'<crm_config/><nodes><node id="1" uname="{OWN}"/></nodes><resources/><constraints/>'
            f'</configuration><status><node_state id="1" uname="{OWN}"/></status></cib>')
        self.reason = ""
        self.environment = {
            "PATH": os.environ["PATH"], "HA_RSCTMP": folder, "CIB_file": self.cib,
            "OCF_RESOURCE_INSTANCE": "disk", "OCF_RESKEY_resource": "r0",
            "OCF_RESKEY_socket": host.daemon.socket, "OCF_RESKEY_CRM_meta_on_node": OWN,
            **{f"OCF_RESKEY_CRM_meta_{name}": value for name, value in options.items()}}

    def __call__(self, action, seconds=120):
        done = subprocess.run(
            [self.program, action], capture_output=True, text=True, check=False,
            env={**self.environment, "OCF_RESKEY_CRM_meta_timeout": f"{seconds}000"})
        print(action, done.stderr)
        self.reason = done.stderr
        return done.returncode

    def scores(self):
        return [pair.get("value") for pair in
                ElementTree.parse(self.cib).findall("status//nvpair[@name='master-disk']")]


@pytest.mark.kernel
def test_a_plain_resource_runs_on_the_primary(host, tmp_path):
    host.serve_ready()
    agent = Agent(host, tmp_path)
    assert agent("monitor") == 0
    assert agent("migrate_to") == 1 and "allow-two-primaries" in agent.reason
    host.hold()
    with host.daemon.session() as session:
        assert host.set(change("<when-busy>refuse</when-busy>")) == ""
        write_back(session, "trim")
        assert agent("stop", 3) == 1
        assert host.set(change(f"<when-busy {REMOVE}/>")) == ""
        write_back(session, "report-all")
    assert agent("stop") == 0 and agent("monitor") == STOPPED and not host.mounts()
    assert agent("start") == 0 and host.files() == ["note"]
    assert not agent.scores()


@pytest.mark.kernel
def test_a_promotable_resource_has_the_score_of_its_data(host, tmp_path):
    host.serve_ready()
    agent = Agent(host, tmp_path, promoted_max="1")
    assert agent("start") == 2 and "cluster-manager" in agent.reason
    assert host.set(change(CLUSTERED)) == ""
    assert agent("start") == 0 and host.has({"role": "Secondary"})
    assert (agent("monitor"), agent.scores()) == (0, ["1000"])
    assert agent("promote") == 0 and host.files() == ["note"]
    assert (agent("monitor"), agent.scores()) == (PROMOTED, ["10000"])
    assert "Stop its resource in the cluster" in host.set(change("<enabled>false</enabled>"))
    assert "pacemaker decides" in host.call("<secondary/>") and host.mounts()
    host.stop()
    assert (agent("monitor"), agent.scores()) == (PROMOTED, ["10000"])
    host.start()
    assert agent("demote") == 0 and not host.mounts()
    run("drbdsetup", "outdate", "0")
    host.until("cluster-score", "0")
    assert (agent("monitor"), agent.scores()) == (0, [])
    assert agent("stop") == 0 and agent("monitor") == STOPPED


@pytest.mark.kernel
def test_pacemaker_hears_of_each_failure_of_a_service(host, tmp_path):
    host.serve_ready(service("db"))
    agent = Agent(host, tmp_path, promoted_max="1")
    assert host.set(change(CLUSTERED)) == ""
    assert agent("start") == 0 and agent("promote") == 0 and agent("monitor") == PROMOTED
    host.calls()
    os.kill(host.pid_of("db"), signal.SIGKILL)
    wait_for(lambda: agent("monitor") == FAILED_PROMOTED, "the monitor to fail", pause=2)
    assert "db" in agent.reason and host.calls() == [], "only pacemaker starts it again"
    (BASE / "db.start.fails").touch()
    for _ in range(2):
        assert agent("demote") == 0 and agent("promote") == NOT_HERE
    host.until("cluster-score", "5")
    (BASE / "db.start.fails").unlink()
    assert agent("demote") == 0 and agent("promote") == 0 and agent("monitor") == PROMOTED
    assert agent.scores() == ["10000"], "a repaired node keeps the role"
    host.no_alarm("volume-service-down")


@pytest.mark.guests
@pytest.mark.parametrize("version", ["8.4", pytest.param("9", marks=[
    pytest.mark.release, pytest.mark.skipif(
        "NORIA_DRBD9" not in os.environ, reason="NORIA_DRBD9 names no DRBD 9 modules")])])
def test_no_node_serves_without_an_acknowledged_record(tmp_path, version):
    """The primary dies after the cut of its link, and later again while its peer is current."""
    (tmp_path / "steps").write_text("""scene promotable
        promotable-cut-link then=death
        promotable-mend-link
        node-boot node=1
        promotable-lose-primary""")
    done = subprocess.run(
        [SOURCE / "tools" / "drill", "--replay", tmp_path / "steps", "--shrink", "0", "--logs",
         tmp_path], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
        env={**os.environ, "NORIA_BUILD": str(BUILD),
             "NORIA_DRBD9": os.environ["NORIA_DRBD9"] if version == "9" else ""})
    print(done.stdout, done.stderr, *(file.read_text() for file in tmp_path.glob("*/commands")))
    assert "passed after 4 steps" in done.stdout
