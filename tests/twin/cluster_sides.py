"""The two ways to build and to run the cluster. Events use the same methods on each."""

import base64
import os
import re
import runpy
import shlex
import subprocess

from cluster_nodes import DISK, KIND, MOUNT_POINT
from rigs import TESTS
from waiting import need

# Guests are paused at times, so both sides get longer times than the defaults.
TOKEN_MS, PING_TENTHS = 8000, 30
POWER = "pcmk_host_list=alpha,bravo"
# DRBD's scripts misread pacemaker 3, and wait for 90 s. So the stock side gets Noria's remedy.
WITH_STATES_AS_WORDS = runpy.run_path(
    TESTS.parent / "integrations/resource-agents/drbd_handler.py")["WITH_STATES_AS_WORDS"]


def has_settled(node):
    """Whether pacemaker runs all resources, has nothing to do, and bans no node."""
    text = node.run(*node.beside_systemd("crm_mon -1 --inactive --include=bans")).text
    return ("Online: [ alpha bravo ]" in text and ("Unpromoted:" in text) == ("Promoted:" in text)
            and not re.search("Stopped|FAILED|prevents|ing (alpha|bravo)", text))


class Side:
    """What is common to both sides."""

    def __init__(self, cluster):
        self.cluster, self.key = cluster, os.urandom(128)

    @staticmethod
    def await_monitor(node):
        """Pacemaker asks systemd about the service."""
        node.sh("dbus-monitor --system member=LoadUnit | "
                "{ grep -qm 1 records.service; pkill -x dbus-monitor; }")

    @staticmethod
    def stop_cluster(node):
        node.sh("systemctl stop pacemaker corosync")

    @staticmethod
    def start_cluster(node):
        node.sh("systemctl start pacemaker")

    @staticmethod
    def has_instance(node):
        return node.succeeds(f"crm_mon -1 | grep 'Unpromoted: . {node.name}'")

    @staticmethod
    def has_coordinator(node):
        return node.succeeds("crm_mon -1 | grep 'Current DC: [ab]'")


class Stock(Side):
    """By pcs, with the resource agents of DRBD and of the package resource-agents."""

    # The monitors are as frequent as on Noria's side. pcs would choose a minute.
    RESOURCES = f"""stonith create power fence_twin {POWER} --force
resource create copy ocf:linbit:drbd drbd_resource=data \
op monitor interval=9s role=Promoted monitor interval=10s role=Unpromoted
resource promotable copy data notify=true
resource create files ocf:heartbeat:Filesystem device=/dev/drbd0 directory={MOUNT_POINT} \
fstype=ext4 --group service
resource create records systemd:records op monitor interval=9s --group service --force
resource create address ocf:heartbeat:IPaddr2 ip={KIND.virtual} --group service
resource create minor systemd:minor op monitor interval=9s --group service --force
constraint colocation add service with Promoted data
constraint order promote data then start service"""

    def write_resource(self, node):
        nodes = "".join(f"  on {one.name} {{ address {one.address_on('inside')}:7788; }}\n"
                        for one in self.cluster.nodes)
        node.write("/etc/drbd.d/global_common.conf", "global { usage-count no; }\n")
        node.write("/etc/drbd.d/run-script",
                   f'exec bash -c {shlex.quote(WITH_STATES_AS_WORDS)} "$1"')
        node.write("/etc/drbd.d/data.res", f"""resource data {{
  device /dev/drbd0; disk {node.device(DISK.name)}; meta-disk internal;
  disk {{ fencing resource-and-stonith; c-min-rate 20M; c-plan-ahead 0; resync-rate 20M; }}
  net {{ ping-int 2; ping-timeout {PING_TENTHS}; connect-int 2; }}
  handlers {{
    fence-peer "sh /etc/drbd.d/run-script /usr/lib/drbd/crm-fence-peer.sh";
    after-resync-target "sh /etc/drbd.d/run-script /usr/lib/drbd/crm-unfence-peer.sh";
  }}
{nodes}}}
""")

    def pcs_on_host(self, line):
        """It costs far less there, and only writes files."""
        done = subprocess.run(["pcs", *shlex.split(line)], capture_output=True, text=True,
                              check=False)
        need(not done.returncode, f"'pcs {line}': {done.stderr}")

    def prepare(self, node):
        """What 'pcs cluster setup --force' does to a node, and then DRBD's metadata."""
        folder = self.cluster.rack.folder
        self.stop_cluster(node)
        self.write_resource(node)
        node.sh(f"rm -f /var/lib/pacemaker/cib/cib*; cp {folder}/corosync.conf /etc/corosync; "
                "base64 -d >/etc/corosync/authkey; drbdadm create-md data",
                base64.b64encode(self.key).decode())

    def set_up(self):
        cluster, alpha = self.cluster, self.cluster.alpha
        folder = cluster.rack.folder
        nodes = " ".join(f"{node.name} addr={node.address_on('outside')}" for node in cluster.nodes)
        self.pcs_on_host(f"cluster setup shop {nodes} totem token={TOKEN_MS} "
                         f"--corosync_conf {folder}/corosync.conf")
        cluster.on_both(self.prepare)
        cluster.on_both(lambda node: node.sh("drbdadm up data; systemctl start pacemaker"))
        alpha.sh("drbdadm primary --force data; mkfs.ext4 -q /dev/drbd0; drbdadm secondary data")
        cluster.await_sync()
        cluster.wait(lambda: "Online: [ alpha bravo ]" in alpha.sh("crm_mon -1 || :"), "both nodes")
        (folder / "cib").write_text(alpha.sh("cibadmin --query"))
        for line in self.RESOURCES.split("\n"):
            self.pcs_on_host(f"-f {folder}/cib {line}")
        alpha.sh("cat >/run/cib; pcs cluster cib-push /run/cib --config",
                 (folder / "cib").read_text())

    def is_ready(self):
        return has_settled(self.cluster.alpha)

    def move(self, node):
        node.sh(f"pcs resource move data {self.cluster.other(node).name} --promoted")

    @staticmethod
    def move_away(node):
        node.sh(f"pcs node standby {node.name}")

    order_standby = move_away

    @staticmethod
    def take_back(node):
        node.sh(f"pcs node unstandby {node.name}")

    end_standby = take_back

    def ask_for_move(self, node):
        """To the other node, which cannot take it. pcs finds that out by a simulation."""
        node.succeeds("pcs resource move data --promoted")

    @staticmethod
    def ban(node):
        node.sh(f"pcs resource ban data {node.name}")

    @staticmethod
    def clear(node):
        node.sh("pcs resource clear data")

    @staticmethod
    def clean_up(node):
        node.sh("pcs resource cleanup")

    def go_on_alone(self, node):
        self.cluster.wait(lambda: self.has_coordinator(node), "a coordinator")
        node.sh("pcs quorum unblock --force")
        self.cluster.wait(lambda: node.succeeds("drbdadm primary --force data"), "DRBD to start")
        node.succeeds("drbdadm secondary data")  # fails if pacemaker has mounted it already
        self.clean_up(node)

    @staticmethod
    def end_split_brain(winner, loser):
        loser.succeeds("drbdadm disconnect data")  # fails if the loser has given up already
        loser.sh("drbdadm connect --discard-my-data data")
        winner.succeeds("drbdadm connect data")

    def replace(self, node):
        self.prepare(node)
        self.start_cluster(node)


class Noria(Side):
    """By the manual, in a device group."""

    def invite(self, inviter, node):
        """The join starts the cluster's software on the new node, if the group has a cluster."""
        printed = inviter.sh(f"noria group invite --address {inviter.address_on('outside')}"
                             if self.cluster.writer is None else "noria group invite")
        command = re.search(r"noria group join noria1-\S+", printed)[0]
        printed = node.run(*node.beside_systemd(
            f"{command} --address {node.address_on('outside')} --yes")).text
        need("has joined the group" in printed, f"{node.name} does not join: {printed}")
        self.cluster.wait(lambda: node.noria("group").text.count("in sync") == 2, "two members")

    def set_up(self):
        cluster, alpha = self.cluster, self.cluster.alpha
        cluster.on_both(lambda node: node.sh("systemctl enable --now noriad"))
        alpha.commit([f"set device-group failure-timeout {TOKEN_MS}"])
        self.invite(alpha, cluster.bravo)
        key = base64.b64encode(self.key).decode()
        alpha.commit([
            f"set cluster name shop totem token {TOKEN_MS} key {key}",
            "set cluster quorum two-node true",
            *(f"set cluster node {node.name} id {node.number} link 0 address "
              f"{node.address_on('outside')}" for node in cluster.nodes)])
        alpha.commit([
            *(f"set volume data node {node.name} address {node.address_on('inside')}:7788"
              for node in cluster.nodes),
            f"set volume data net-options ping-int 2 ping-timeout {PING_TENTHS}",
            "set volume data net-options connect-int 2",
            "set volume data resync-options c-min-rate 20480 c-plan-ahead 0 resync-rate 20480",
            f"set volume data volume 0 minor 0 disk {alpha.device(DISK.name)}",
            f"set volume data volume 0 file-system type ext4 mount-point {MOUNT_POINT} "
            "create true"])
        cluster.wait(lambda: "Inconsistent/Inconsistent" in alpha.read_drbd(), "the disks to meet")
        alpha.configure(["call volume data primary confirm use-local-data"])
        cluster.await_sync()
        cluster.wait(lambda: alpha.noria("cluster").text.count("online") == 2, "both nodes")
        alpha.commit([
            "set cluster resource power class stonith type fence_twin parameter "
            + POWER.replace("=", " value "),
            "set volume data cluster-manager pacemaker",
            "set cluster clone data promotable true member copy provider noria type volume",
            "set cluster clone data member copy parameter resource value data",
            "set cluster group service member records class systemd type records "
            "operation monitor 9s",
            "set cluster group service member address provider heartbeat type IPaddr2 "
            f"parameter ip value {KIND.virtual}",
            "set cluster group service member minor class systemd type minor operation monitor 9s",
            "set cluster colocation near-data resource service with data with-role Promoted",
            "set cluster order data-first first data first-action promote then service "
            "then-action start"])

    def is_ready(self):
        text = self.cluster.alpha.noria("group").text
        return (text.count("in sync") == 2 and re.search(r"^data .* redundant ", text, re.M) and
                has_settled(self.cluster.alpha))

    def move(self, node):
        node.configure([f"call cluster resource data move node {self.cluster.other(node).name} "
                        "wait 3m", "call cluster resource data clear"])

    @staticmethod
    def move_away(node):
        node.configure(["group maintenance --timeout 3m"])

    @staticmethod
    def take_back(node):
        node.configure(["group take-back"])

    @staticmethod
    def order_standby(node):
        node.configure([f"call cluster node {node.name} standby"])

    @staticmethod
    def end_standby(node):
        node.configure([f"call cluster node {node.name} online"])

    def ask_for_move(self, node):
        text = node.noria("group").text
        need("redundant" not in text, f"a standby that cannot take over is called ready: {text}")
        answer = node.noria("group", "maintenance")
        need("cannot take over" in answer.text and not answer.ok, f"no refusal: {answer.text}")

    @staticmethod
    def ban(node):
        node.configure([f"call cluster resource data ban node {node.name}"])
        need(f"Banned from {node.name}" in node.noria().text, "the ban is not shown")

    @staticmethod
    def clear(node):
        node.configure(["call cluster resource data clear"])

    @staticmethod
    def clean_up(node):
        for resource in ("data", "service"):
            node.noria("call", "cluster", "resource", resource, "cleanup")

    def go_on_alone(self, node):
        """clusters.md, "A node returns alone"."""
        self.cluster.wait(lambda: self.has_coordinator(node), "a coordinator")
        node.sh("corosync-cmapctl -s quorum.cancel_wait_for_all u8 1")
        node.configure(["call volume data primary confirm use-local-data"])
        self.clean_up(node)

    @staticmethod
    def end_split_brain(winner, loser):
        loser.configure(["call volume data discard-my-data confirm discard-local-changes"])
        winner.configure(["call volume data connect"])

    def replace(self, node):
        """how-to.md, "Replace a dead node"."""
        survivor = self.cluster.other(node)
        node.sh("systemctl enable --now noriad")
        survivor.configure([f"group remove {node.name}"])
        self.invite(survivor, node)
        self.cluster.watcher.admit(node)


SIDES = {"stock": Stock, "noria": Noria}
