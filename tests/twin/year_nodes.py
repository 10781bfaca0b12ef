"""A node for the first year of a recipe. It also keeps the files of the recipes' services."""

from cluster_nodes import ClusterNode
from machines import Disk

SYSTEM_DISK = Disk("system", 256)
KEPT = """/etc/default /etc/postgresql /etc/ha.d /etc/lvm /etc/dlm /etc/bird /etc/slurm /etc/munge
/etc/nfs.conf /etc/exports
/var/lib/pacemaker /var/lib/corosync /var/lib/heartbeat /var/lib/slurm""".split()

# This disk loses what the guest has not written when the power fails, as a real one does.
MOUNT_SYSTEM = """disk=$1
shift
blkid "$disk" || mkfs.ext4 -q "$disk"
mkdir -p /run/system /etc/dlm /etc/postgresql
mount "$disk" /run/system
cd / # or 'cp -a --parents' of Debian 12 does not find the parents
[ -e /run/system/etc ] || { rm -f /etc/slurm/slurm.conf; cp -a --parents "$@" /run/system; }
"""


class YearNode(ClusterNode):
    early = ""  # commands for what a whole boot would do before the recipe's units start

    def mount_state(self):
        self.must("sh", "-ec", MOUNT_SYSTEM, "sh", self.device(SYSTEM_DISK.name), *KEPT)

    def start_units(self):
        """A program may replace a single file, so such a file is copied, and not mounted."""
        self.sh(f"for path in {' '.join(KEPT)}; do if [ -d $path ]; "
                "then mount --bind /run/system$path $path; else cp /run/system$path $path; fi; done"
                f"\n{self.early}")
        super().start_units()

    def flush_disks(self):
        self.must("sync", "--file-system", "/run/system")

    def save(self):
        """The set-up is long ago when the first event comes."""
        self.sh(f"for path in {' '.join(KEPT)}; do [ -d $path ] || cp $path /run/system$path; done;"
                " sync")
