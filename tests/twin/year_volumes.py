"""The recipes that keep data: PostgreSQL and NFS on a replicated volume, and GFS2."""

import os
import re
import time

import psycopg2
from cluster_nodes import KIND
from machines import Disk
from nodes import HERE, UNITS
from service_rig import QUIET
from writer import Writer
from year_recipe import Pacemaker, Recipe

VERSION = max(os.listdir("/usr/lib/postgresql"))
POSTGRES = f"postgresql@{VERSION}-main"
# What the package does, with a short log. Then the client is admitted.
INSTALL_POSTGRES = f"""rm -rf /etc/postgresql/* /var/lib/postgresql/*
pg_createcluster {VERSION} main -- --no-sync --wal-segsize=1
echo host all all {KIND.client}/32 trust >>/etc/postgresql/{VERSION}/main/pg_hba.conf
"""
RECORDS = f"/usr/bin/python3 -S {HERE}/records.py"


class RowWriter(Writer):
    """Commits numbered rows in one session, and connects again after an error."""

    session = None

    def connect(self, seconds):
        session = psycopg2.connect(
            host=self.server, user="postgres", sslmode="disable", connect_timeout=seconds,
            tcp_user_timeout=1000 * seconds, keepalives_idle=1, keepalives_interval=1)
        session.autocommit = True
        return session.cursor()

    def send(self, number):
        try:
            self.session = self.session or self.connect(2)
            if not self.acknowledged:
                self.session.execute("create table if not exists records (number integer)")
            self.session.execute("insert into records values (%s)", [number])
        except psycopg2.Error:
            self.session = None
        return bool(self.session)

    def list_stored(self):
        session = self.connect(30)
        session.execute("table records")
        return [number for number, in session]


class OnVolume(Recipe):
    def make_volume(self, page, name):
        self.follow(self.alpha, page, f"volume {name} node alpha")
        self.wait(lambda: "Inconsistent/Inconsistent" in self.alpha.read_drbd(), "two disks")
        self.follow(self.alpha, page, f"volume {name} primary")

    def active(self):
        return self.primary()

    def is_ready(self):
        return ("UpToDate/UpToDate" in self.alpha.read_drbd() and super().is_ready() and
                re.search(" redundant ", self.alpha.noria("group").text))


class Database(OnVolume):
    disks = [Disk("data", 96)]
    packages = ("keepalived", "postgresql")
    upgraded = ("corosync", "keepalived", POSTGRES)
    words = {"/dev/vg0/db": "/dev/ubda", "15": VERSION}
    own_events = ("nodes-apart", "frozen", "starts-nowhere")
    tracks_gateway = True
    # With DRBD's default timers, a loss of power costs 20 s.
    limits = {"active-loses-power": 15, "other-cut-off": 3, "nodes-apart": 8}

    def prepare_database(self):
        self.on_both(lambda node: node.sh(INSTALL_POSTGRES))
        self.follow_on_both("how-to.md", "systemctl disable --now postgresql")
        self.make_volume("how-to.md", "db")
        self.follow_on_both("how-to.md", "pg_conftool")
        self.await_sync()

    def build(self):
        self.add_gateway()
        self.found_group()
        self.prepare_database()
        self.follow(self.alpha, "how-to.md", "nopreempt")
        return RowWriter(self.switch, "192.0.2.90")


class ClusteredDatabase(Database, Pacemaker):
    packages = ("pacemaker", "postgresql")
    upgraded = (POSTGRES, "corosync")  # pacemaker restarts with corosync
    own_events, tracks_gateway = ("frozen", "minor-starts-nowhere"), False
    limits = {"active-loses-power": 60, "other-cut-off": 3}  # a frozen primary would cost 90 s

    def build(self):
        self.found_group()
        self.found_cluster()
        self.prepare_database()
        self.add_fencing()
        self.follow(self.alpha, "cluster-recipes.md", "volume db cluster-manager")
        return RowWriter(self.switch, "192.0.2.90")


class MountWriter(Writer):
    """Has records.py in a third guest write into one open file on its mount."""

    def __init__(self, switch, guest):
        super().__init__(switch, guest.address_on("outside"))
        self.guest = guest

    def count_lost(self):
        self.guest.must("sysctl", "vm.drop_caches=3")
        return super().count_lost()


class Nfs(OnVolume, Pacemaker):
    guests, disks = 3, [Disk("data", 32)]
    packages = ("pacemaker", "nfs-server", "rpcbind")
    upgraded = ("rpcbind nfs-server nfsdcld", "corosync")
    early = "/lib/systemd/system-generators/rpc-pipefs-generator /run/systemd/system /run /run"
    words = {"/dev/vg0/files": "/dev/ubda"}
    grace = 15  # the page's grace time, and the time-out of its mount
    limits = {"active-loses-power": 75, "other-cut-off": 3}  # the default grace time is 90 s

    def build(self):
        self.found_group()
        self.found_cluster()
        self.follow_on_both("cluster-recipes.md", "nfsconf")
        self.make_volume("cluster-recipes.md", "files")
        self.await_sync()
        self.add_fencing()
        self.follow(self.alpha, "cluster-recipes.md", "volume files cluster-manager")
        guest = self.rack.machines[2]
        guest.must("sh", "-e", guest.system / "etc/scripts/network")
        guest.must("sh", "-ec", self.read("cluster-recipes.md", "mount -t nfs4").text)
        guest.spawn("records", *RECORDS.split(), "/mnt/records")
        return MountWriter(self.switch, guest)


class TwoWriters(Writer):
    """Has the nodes append to one file in turn. One node is enough to serve."""

    def __init__(self, switch):
        self.answered = {KIND.node(number, "outside"): 0 for number in (1, 2)}
        super().__init__(switch)

    def send(self, number):
        self.server = list(self.answered)[number % 2]
        if stored := super().send(number):
            self.answered[self.server] = time.monotonic()
        return stored


class Gfs2(Pacemaker):
    disks = [Disk("shared", 512, shared=True)]
    packages = ("pacemaker", "dlm", "lvmlockd", "lvmlocks")
    upgraded = ("lvmlockd lvmlocks", "dlm", "corosync")
    early = ("systemctl start systemd-udevd; modprobe -a dm-mod dlm gfs2; "
             "mountpoint /sys/kernel/config || mount -t configfs configfs /sys/kernel/config")
    words = {"/dev/sdc": "/dev/ubda", "20G": "400M"}
    limits = {"active-loses-power": 45, "other-loses-power": 45}
    SERVICE = f"""[Unit]
After=noriad.service
StartLimitIntervalSec=0
[Service]
ExecStart=/bin/sh -c 'until mountpoint -q /srv/common; do sleep 1; done; \
exec {RECORDS} /srv/common/records'
Restart=always
[Install]
WantedBy=multi-user.target
"""

    def build(self):
        self.found_group()
        self.found_cluster()
        self.add_fencing()
        self.follow(self.alpha, "storage.md", "lock-type dlm")
        for node in self.nodes:
            node.write(f"{UNITS}/records.service", self.SERVICE)
            node.sh("systemctl daemon-reload; systemctl enable --now records")
        return TwoWriters(self.switch)

    def restart_units(self, node):
        """storage.md stops the group for this: the daemons do not end while they hold locks."""
        node.sh("systemctl stop records")
        node.configure(["call storage volume-group shop stop"])
        for unit in self.upgraded:
            node.sh(f"systemctl try-restart {unit}")
        self.wait(lambda: node.succeeds("corosync-quorumtool"), "the quorum", 2)
        node.configure(["call storage volume-group shop start"])
        node.sh("systemctl start records")
        self.rest()

    def is_ready(self):
        return min(self.writer.answered.values()) > time.monotonic() - QUIET and super().is_ready()
