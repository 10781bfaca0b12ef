"""tools/demo volume: PostgreSQL on a replicated volume, behind an address that moves with it.

                         client ──► 10.99.0.100 (VRRP)
                  ┌──────────────────────┴──────────────────────┐
        node-1: PostgreSQL in /srv/db                 node-2: waits
                /dev/drbd0 ───────────── DRBD ─────────────── /dev/drbd0

It runs on each of two guests. The first types the commands of both, those of the second by XML-RPC,
and is the client too. At the end the second guest loses its power.
"""

import contextlib
import glob
import os
import pathlib
import shlex
import subprocess
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from netconf import wait_for  # noqa: E402
from rig import play_pair  # noqa: E402
from volume import VolumeNode  # noqa: E402

ADDRESS = "10.99.0.100"
BIN = max(glob.glob("/usr/lib/postgresql/*/bin"), default="/usr/bin")
DATA = "/srv/db/data"
DB, VRRP = "volumes resource db", "vrrp instance db"
DISK = 80  # mebibytes
ROWS = 200  # that each server acknowledges before the next step

# The client gives up a server that is silent for two seconds.
PSQL = [f"{BIN}/psql", "-XAtq", "-v", "ON_ERROR_STOP=1",
        f"host={ADDRESS} user=postgres connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1 "
        "keepalives_interval=1"]


def step(text):
    print(f"\n== {text}", flush=True)


def fail(text):
    sys.exit(f"tools/demo: {text}")


class Operator:
    """Types commands on a node, and shows them with their output."""

    def __init__(self, name, guest):
        self.name, self.guest = name, guest

    def type(self, *lines, status=0, shown=True):
        for line in lines:
            ended, text = self.guest.execute(*shlex.split(line))
            if shown or ended != status:
                print(f"{self.name}$ {line}\n{text}", end="", flush=True)
            if ended != status:
                fail(f"that ended with status {ended}")

    def wait(self, line, text):
        def has_come():
            time.sleep(0.3)  # the guest has one processor
            return text in " ".join(self.guest.execute(*shlex.split(line))[1].split())
        wait_for(has_come, f"'{text}' of '{line}' on {self.name}", 120)


class Client:
    """Inserts one row after the other, and notes those that a server has acknowledged."""

    def __init__(self):
        self.acknowledged = []  # (id, the server's node, time)
        self.last = 0
        self.ending = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self):
        while not self.ending.wait(0.1):
            with contextlib.suppress(BrokenPipeError), subprocess.Popen(
                    PSQL, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                    stderr=subprocess.DEVNULL, text=True, bufsize=1) as psql:
                while not self.ending.wait(0.005) and self.insert(psql):
                    pass

    def insert(self, psql):
        self.last += 1
        psql.stdin.write(f"INSERT INTO orders (id) VALUES ({self.last}) RETURNING node;\n")
        node = psql.stdout.readline().strip()
        if node:
            self.acknowledged.append((self.last, node, time.monotonic()))
        return node

    def check(self, node, since):
        """Wait until a node serves; then all rows that were ever acknowledged must be there."""
        wait_for(lambda: sum(row[1] == node for row in self.acknowledged[since:]) >= ROWS,
                 f"{node} to serve the client", 120)
        rows = list(self.acknowledged)
        stored = set(map(int, query("SELECT id FROM orders").split()))
        lost = [row[0] for row in rows if row[0] not in stored]
        if lost:
            fail(f"{len(lost)} acknowledged rows are lost, the first of them is {lost[0]}")
        times = [row[2] for row in rows[max(since - 1, 0):]]
        pause = max(later - earlier for earlier, later in zip(times, times[1:]))
        print(f"client: {node} serves. All {len(rows)} acknowledged rows are there; the longest "
              f"wait was {pause:.1f} s.", flush=True)

    def end(self):
        self.ending.set()
        self.thread.join()


def query(statement):
    patient = [*PSQL[:-1], f"host={ADDRESS} user=postgres connect_timeout=30"]
    return subprocess.run([*patient, "-c", statement], check=True, text=True,
                          stdout=subprocess.PIPE).stdout


def replicate(first, second):
    step("A volume and an address; node-2 gets the same commands, with priority 100")
    for operator, priority in ((first, 150), (second, 100)):
        disk = operator.guest.disk("disk", DISK)
        operator.type(
            f"noria set {DB} node node-1 address 10.99.0.1 port 7788",
            f"noria set {DB} node node-2 address 10.99.0.2 port 7788",
            f"noria set {DB} volume 0 minor 0 disk {disk}",
            f"noria set {DB} volume 0 file-system type ext4 mount-point /srv/db create true",
            f"noria set {DB} net-options ping-int 2 ping-timeout 20 connect-int 2",
            f"noria set {DB} net-options timeout 15",
            f"noria set {DB} resync-options c-plan-ahead 0 resync-rate 100000",
            f"noria set {VRRP} interface eth0 virtual-router-id 51 priority {priority}",
            f"noria set {VRRP} virtual-address {ADDRESS} prefix-length 24",
            f"noria set {VRRP} preempt enabled false",
            "noria commit",
            f"noria call {DB} volume 0 create-metadata", shown=operator is first)
        first.wait("noria vrrp", "db master")
    step("node-1 becomes primary: the disks are synchronised, a file system is made and mounted")
    first.wait("noria volumes", "node-2 Connected")
    first.type(f"noria call {DB} primary confirm use-local-data")
    first.wait("noria volumes", "node-2 Connected UpToDate")


def install(first, second):
    step("A database on the volume")
    first.type(f"install -d -o postgres -m 700 {DATA}")
    first.type(f"runuser -u postgres -- {BIN}/initdb --auth trust --locale C --wal-segsize 1 "
               f"--no-sync -D {DATA}", shown=False)
    with open(f"{DATA}/postgresql.conf", "a", encoding="ascii") as file:
        file.write("listen_addresses = '*'\nunix_socket_directories = ''\nshared_buffers = 8MB\n"
                   "max_wal_size = 8MB\nrecovery_init_sync_method = syncfs\n")
    with open(f"{DATA}/pg_hba.conf", "a", encoding="ascii") as file:
        file.write("host all postgres 10.99.0.0/24 trust\n")
    os.sync()
    print(f"(initdb has made {DATA}; the server trusts the lab's network)")
    step("The volume follows the address, and PostgreSQL follows the volume; the same on node-2")
    service, pg_ctl = f"noria set {DB} service postgresql", f"{BIN}/pg_ctl -D {DATA}"
    for operator in (first, second):
        operator.type(f"noria set {DB} vrrp-instance db",
                      f"{service} user postgres",
                      f"{service} start-command '{pg_ctl} -l {DATA}/log start'",
                      f"{service} stop-command '{pg_ctl} -m fast stop'",
                      f"{service} status-command '{pg_ctl} status'",
                      "noria commit", shown=operator is first)
    first.wait("noria volumes", "postgresql running")
    first.type("noria volumes")
    query("CREATE TABLE orders (id integer PRIMARY KEY, "
          "node text DEFAULT rtrim(pg_read_file('/proc/sys/kernel/hostname'), E'\\n'))")


def hand_over(first, second, client):
    step("node-1 hands over: address, volume and database move to node-2")
    since = len(client.acknowledged)
    first.type(f"noria call {VRRP} fail-over hold-time 600 reason 'new kernel'")
    client.check("node-2", since)
    second.type("noria volumes")
    first.type(f"noria call {VRRP} resume")
    first.wait("noria vrrp", "db backup")
    first.wait("noria", "All is well")


def fail_over(first, second, client):
    step("node-2 loses its power while the client writes; node-1 takes over")
    since = len(client.acknowledged)
    second.guest.lose_power()
    client.check("node-1", since)
    first.type("noria volumes", status=1)


def play(first, second):
    replicate(first, second)
    install(first, second)
    step(f"A client inserts rows through {ADDRESS}, from now until the end")
    client = Client()
    client.check("node-1", 0)
    hand_over(first, second, client)
    fail_over(first, second, client)
    client.end()
    step("Every step did what it says")


def demonstration(first, second):
    play(Operator("node-1", first), Operator("node-2", second))


if __name__ == "__main__":
    play_pair(VolumeNode(), [demonstration], "dmesg", "noria")
