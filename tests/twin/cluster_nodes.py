"""A node of the cluster's twin. It has Debian's packages as they are installed, and a disk.

DRBD 8.4 works only in the first network namespace, so the node uses the guest's own interfaces.
"""

import shutil

import files
from kinds import KINDS, LINKS
from machines import SOURCE, Disk
from nodes import FIND_SYSTEMD, HERE, PATH, UNITS, Node

KIND = KINDS["proxy"]  # for its addresses
DISK = Disk("data", 32)
CIB_DISK = Disk("cib", 16)  # pacemaker has to own its files, which the host's folders do not allow
DISKS = [DISK, CIB_DISK]
MOUNT_POINT = "/srv/data"
CANNOT_START, ENDS_AT_ONCE = "/run/cannot-start", "/run/ends-at-once"  # they break the service
BAD_FILE = f"{MOUNT_POINT}/bad"  # it breaks the minor service, on any node
KEPT = ("/etc/corosync", "/etc/drbd.d")

SERVICE = f"""[Service]
ExecStartPre=/usr/bin/test ! -e {CANNOT_START}
ExecStart=/bin/sh -c 'test ! -e {ENDS_AT_ONCE} && exec python3 -S {HERE}/records.py \
{MOUNT_POINT}/records'
"""
MINOR_SERVICE = f"""[Service]
ExecStartPre=/usr/bin/test ! -e {BAD_FILE}
ExecStart=/bin/sleep infinity
"""

# It asks the host to reset a node. A guest caches the host's files, but not its listings.
FENCE_AGENT = """#!/bin/sh
while IFS== read -r key value; do
    case $key in action) action=$value ;; nodename) node=$value ;; esac
done
case $action in
off | reboot)
    : >"{folder}/fence.$node"
    while ls "{folder}" | grep -qx "fence.$node"; do sleep 0.5; done ;;
metadata) echo '<resource-agent name="fence_twin"><parameters><parameter name="plug">
<content type="string"/></parameter></parameters><actions><action name="reboot"/>
<action name="monitor"/></actions></resource-agent>' ;;
esac
"""

# The kernel starts DRBD's handlers outside the namespaces in which the node's systemd runs.
# It gives them no standard input. Without one, the nsenter of Debian 13 enters no namespace.
DRBD_HELPER = """#!/bin/sh
exec nsenter --target "$(pgrep --oldest --exact systemd)" --mount --pid drbdadm "$@" </dev/null
"""

# The root folders of two Debians have different numbers for a user.
MOUNT_CIB = """blkid "$1" || mkfs.ext4 -q "$1"
mount "$1" /var/lib/pacemaker/cib
chown -R hacluster:haclient /var/lib/pacemaker/cib
"""
FOLLOW_JOURNAL = """until [ -e /run/log/journal/*/system.journal ]; do sleep 0.5; done
exec journalctl --directory=/run/log/journal --follow --lines=all --output=short-precise
"""


class ClusterNode(Node):
    """Corosync and the clients use the outside link, and DRBD the inside one."""

    CARD = "depth=128,gro=1"  # without gro, a card cuts off large frames, and DRBD crawls
    MEMORY = "768M"  # on Debian 13, the coordinator runs out of 512M
    enabled = ("corosync", "pacemaker")  # the units that the node's packages have enabled

    def plug_disks(self, swapped=()):
        super().plug_disks()
        with open(self.folder / f"disks.{self.number}", "a", encoding="utf-8") as arguments:
            arguments.writelines(f"ubd{index}{'c' * disk.shared}={self.image(disk.name)}\n"
                                 for index, disk in enumerate(self.disks))

    def address_on(self, link):
        return KIND.node(self.number, link)

    @property
    def fence_request(self):
        return self.folder / f"fence.{self.name}"

    def install(self, kind, installation):
        """Make it a new machine. It must be off, or not booted yet."""
        self.kind, self.installation, self.systemd = kind, installation, None
        shutil.rmtree(self.system)
        self.write(f"{UNITS}/networking.service", files.NETWORKING.replace(
            "eth1", "vec2").replace("eth0", "vec1"))
        self.write("/etc/scripts/network", "".join(
            f"ip link set vec{index} address 02:00:00:00:0{index}:0{self.number} up\n"
            f"ip address add {self.address_on(link)}/24 dev vec{index}\n"
            for index, link in enumerate(LINKS, 1)))
        self.write(f"{UNITS}/records.service", SERVICE)
        self.write(f"{UNITS}/minor.service", MINOR_SERVICE)
        self.write("/etc/corosync/corosync.conf", files.SAMPLE_CLUSTER)
        units = self.system / UNITS.lstrip("/")
        wanted = units / "multi-user.target.wants"
        wanted.mkdir()
        (wanted / "networking.service").symlink_to(f"{UNITS}/networking.service")
        for name in self.enabled:
            self.enable_unit(name)
        for needless in ("getty.target", "systemd-logind.service"):
            (units / needless).symlink_to("/dev/null")

    def mount_state(self):
        self.must("sh", "-ec", MOUNT_CIB, "sh", self.device(CIB_DISK.name))

    def start_units(self):
        self.sh(f"systemd-tmpfiles --create --prefix=/run; mkdir -p {MOUNT_POINT}; "
                f"sh {HERE}/start.sh {self.system} {' '.join(KEPT)}")

    def boot(self):
        self.mount_debian()
        self.put("/usr/sbin/fence_twin", FENCE_AGENT.format(folder=self.folder), 0o755)
        self.put("/sbin/drbd-helper", DRBD_HELPER, 0o755)
        self.must("modprobe", "drbd", "usermode_helper=/sbin/drbd-helper")
        self.mount_state()
        self.spawn("systemd", "env", "-i", PATH, f"N={self.number}", "unshare", "--pid", "--mount",
                   "--fork", "--mount-proc", "sh", str(SOURCE / "tests/system/scenes/boot.sh"),
                   self.name, str(self.installation), str(SOURCE))
        self.systemd = self.must("sh", "-c", FIND_SYSTEMD).strip()
        self.spawn("journal", "sh", "-c", FOLLOW_JOURNAL)
        self.start_units()

    def read_drbd(self):
        return self.ask("look", ["/proc/drbd"], {}, False)["texts"].get("/proc/drbd", "")
