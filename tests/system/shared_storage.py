"""Volume groups in the tests: their configuration, and a node with disks and an agent."""

import pathlib
import re
import xml.etree.ElementTree as ElementTree

from netconf import RpcError, wait_for
from volume import VolumeNode, run

STORAGE = "urn:noria:yang:noria-storage"
NC = "urn:ietf:params:xml:ns:netconf:base:1.0"

# A guest has no udev. A group on DRBD must not be found on the disk below it, too.
LVM_CONF = """\
global {
    use_lvmlockd = %d
}
devices {
    obtain_device_list_from_udev = 0
    use_devicesfile = 0
    %s
}
activation {
    udev_sync = 0
    udev_rules = 0
    monitoring = 0
}
"""


def storage(content, operation=""):
    operation = f' nc:operation="{operation}"' if operation else ""
    return f'<storage xmlns="{STORAGE}" xmlns:nc="{NC}"{operation}>{content}</storage>'


def group(disks, volumes="", name="vg", more="", operation=""):
    """A volume group; more goes before its disks."""
    operation = f' nc:operation="{operation}"' if operation else ""
    disks = "".join(disk if disk.startswith("<") else
                    f"<physical-volume><device>{disk}</device></physical-volume>"
                    for disk in disks)
    return f"<volume-group{operation}><name>{name}</name>{more}{disks}{volumes}</volume-group>"


def logical(name, size=None, file_system="", more="", operation=""):
    """A logical volume of so many mebibytes."""
    operation = f' nc:operation="{operation}"' if operation else ""
    size = f"<size>{size}</size>" if size else ""
    return (f"<logical-volume{operation}><name>{name}</name>{size}{more}{file_system}"
            "</logical-volume>")


def file_system(kind, mount_point=None, more="", gfs2=""):
    mount_point = f"<mount-point>{mount_point}</mount-point>" if mount_point else ""
    gfs2 = f"<gfs2>{gfs2}</gfs2>" if gfs2 else ""
    return f"<file-system><type>{kind}</type>{mount_point}{more}{gfs2}</file-system>"


class StorageNode(VolumeNode):
    """A guest with LVM."""

    def __init__(self, folder=None, shared=False, replicated=True):
        super().__init__(folder)
        run("modprobe", "-a", "dm-mod", "gfs2")
        for made in ("/run/lvm", "/run/lock/lvm"):
            pathlib.Path(made).mkdir(parents=True, exist_ok=True)
        rejected = 'global_filter = [ "r|/dev/loop.*|" ]' if shared and replicated else ""
        pathlib.Path("/etc/lvm/lvm.conf").write_text(LVM_CONF % (shared, rejected),
                                                     encoding="ascii")

    def order(self, operation, name="vg"):
        """Call an action of a group; the error's message, or nothing."""
        content = storage(f"<volume-group><name>{name}</name>{operation}</volume-group>")
        try:
            with self.daemon.session(timeout=300) as session:
                session.rpc(f'<action xmlns="urn:ietf:params:xml:ns:yang:1">{content}</action>')
        except RpcError as error:
            return error.message
        return ""

    def refusal(self, content):
        """What a commit is refused with; the candidate is as before."""
        error = self.set(content)
        with self.daemon.session() as session:
            session.rpc("<discard-changes/>")
        return error

    def try_out(self, content):
        """Make a confirmed commit, and cancel it."""
        with self.daemon.session(timeout=300) as session:
            session.edit(content)
            session.rpc("<commit><confirmed/></commit>")
            session.rpc("<cancel-commit/>")
        return True

    def look(self, path, name="vg"):
        """The leaves at a path below a group."""
        return self.look_at(f"volume-group/{path}",
                            f"<volume-group><name>{name}</name></volume-group>")

    def look_at(self, path, content=""):
        """The leaves at a path below the container."""
        with self.daemon.session() as session:
            text = session.data("get", f'<filter type="subtree">{storage(content)}</filter>')
        root = ElementTree.fromstring(f"<x>{text}</x>")
        for element in root.iter():
            element.tag = element.tag.split("}")[-1]
        return [element.text or "" for element in root.findall(f"storage/{path}")]

    def shows(self, path, value, name="vg"):
        """Wait for the state of a leaf."""
        wait_for(lambda: self.look(path, name) == [value],
                 f"{path} to be {value}; it is {self.look(path, name)}")
        return True

    def storage_alarms(self):
        """The types of those that are active, without their prefixes."""
        return [kind.split(":storage-")[-1] for kind in self.alarms() if ":storage-" in kind]

    def mounted(self, point):
        """The type of what is mounted on a folder, or nothing."""
        found = re.search(rf"^\S+ {re.escape(point)} (\S+)",
                          pathlib.Path("/proc/mounts").read_text(encoding="ascii"), re.M)
        return found.group(1) if found else ""


def vgremove_hangs_with_sanlock():
    """It does with the LVM of Debian 13."""
    return "2.03.31" in run("lvmlockd", "--version")
