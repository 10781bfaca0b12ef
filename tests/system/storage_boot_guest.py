"""A node with disks that boots with systemd and udev. As a program, it plays an upgrade."""

import contextlib
import os
import pathlib
import shutil
import sys
import tempfile

from cli import noria
from daemon import SOURCE
from netconf import wait_for
from service_manager import MODULES, PROGRAMS, SOCKET, UNITS, booted, unit_files
from shared_storage import StorageNode, file_system, group, logical, storage
from volume import run

GENERATOR = SOURCE / "backends/storage/noria-mount-generator"
GENERATORS = UNITS / "generators"
ROOT = pathlib.Path("/srv/boot")
PG = f"{ROOT}/pg-15%n"  # a unit has to escape both signs
WAL = f"{PG}/wal"
PATIENT = "x-systemd.device-timeout=300"  # for a busy machine

# What a boot does before basic.target. The node keeps its state in the folder STATE.
BEFORE = f"""
mkdir -p {GENERATORS} /var/lib/noria
mount --bind STATE /var/lib/noria
ln -s /lib/systemd/system-generators/systemd-fstab-generator {GENERATORS}
export SYSTEMD_GENERATOR_PATH={GENERATORS}
export SYSTEMD_UNIT_PATH={UNITS}:/run/systemd/generator:/run/systemd/generator.late
"""
INSTALL = f"cp {GENERATOR} {GENERATORS}"
EARLY_UNITS = {
    "tests.target": "Wants=udev.service local-fs.target noriad.service\n",
    "local-fs.target": "Before=noriad.service\n",
    "systemd-fsck@.service": "BindsTo=%i.device\nAfter=%i.device\n[Service]\nType=oneshot\n"
                             "RemainAfterExit=yes\nExecStart=/lib/systemd/systemd-fsck %f\n",
    "udev.service": "[Service]\nType=notify\nExecStart=/lib/systemd/systemd-udevd\n"
                    "ExecStartPost=udevadm trigger --subsystem-match=block --sysname-match=loop*\n",
}


def volume(name, point, options=PATIENT):
    return logical(name, 8, file_system("ext4", point, f"<options>{options}</options>"))


@contextlib.contextmanager
def new_node(folder):
    """A node that is off."""
    assert os.environ["LAB_KIND"] == "uml", "it changes /etc and /dev, so it runs only in a guest"
    node = StorageNode(folder)
    node.daemon.socket = SOCKET
    node.daemon.log_file.touch()
    (folder / "kept").mkdir()
    files = {path: path.read_text() if path.exists() else ""
             for path in map(pathlib.Path, ("/etc/lvm/lvm.conf", "/etc/fstab"))}
    for path in files:
        path.write_text("")  # by default, LVM works with udev
    try:
        yield node
    finally:
        node.print_log()
        for device in node.loops:
            run("losetup", "--detach", device)
        for path, text in files.items():
            path.write_text(text)
        run("chattr", "-R", "-i", ROOT, check=False)
        for made in (ROOT, "/etc/noria/mounts"):
            shutil.rmtree(made, ignore_errors=True)


@contextlib.contextmanager
def boot(node, units=None, before=INSTALL):
    """Give a function that runs a shell's line on the node. The node loses its power at the end."""
    def deactivate():
        run("dmsetup", "remove_all", "--noudevsync")
        return "No devices" in run("dmsetup", "ls")

    script = BEFORE.replace("STATE", str(node.folder / "kept")) + before
    try:
        with booted(node.daemon.default_configuration(), node.daemon.log_file,
                    {**EARLY_UNITS, **(units or {})}, script) as beside:
            yield lambda line: beside("sh", "-c", line)
    finally:
        wait_for(deactivate, "the mounts of the node to go")
        run("sh", "-c", "rm -rf /run/udev /run/lvm/* /dev/disk /dev/mapper/*-* $(find /dev -lname "
                        "'../dm-*' -printf '%h\\n')")


def prerm(*arguments):
    """A shell's line that runs the package's script, with the programs of the build."""
    return (f"sed -e s,/usr/libexec/noria,{PROGRAMS}, -e s,deb-systemd-invoke,systemctl, "
            f"{MODULES}/debian/noria.prerm | sh -s {' '.join(arguments)}")


def is_guarded(point):
    """Whether the folder refuses writes. The tests' own namespace has none of the node's mounts."""
    return "i" in run("lsattr", "-d", point).split()[0]


def upgrade_and_downgrade(node, tree):
    """Start with the release that is built in a folder. install() does what the packages do."""
    old = "/run/earlier"
    names = ("noriad.service", "noria-commands.service")
    version = (tree / "debian/changelog").read_text().split()[1].strip("()")
    old_generator = GENERATOR.relative_to(SOURCE)
    guards = (tree / "build/release/noria-mountpoint").exists()  # since 0.8.0
    makes_units = (tree / old_generator).exists()  # since 0.7.0
    install_old = (f"cp {old}/{old_generator} {GENERATORS}" if makes_units
                   else f"rm -f {GENERATORS}/{GENERATOR.name}")
    new_units = unit_files("", node.daemon.log_file, {})
    old_units = unit_files("", node.daemon.log_file, {}, build=tree / "build/release")
    old_units = {name: old_units[name].replace(str(PROGRAMS), f"{old}/build/release")
                 .replace(str(MODULES), old) for name in names}

    def install(shell, units, step):
        for name in names:
            (UNITS / name).write_text(units[name])
        assert shell(f"{step} && systemctl daemon-reload && systemctl restart noriad && "
                     "echo done") == "done"
        wait_for(lambda: noria(SOCKET, "storage").status == 0, "the group to be well")
        assert shell(f"grep {ROOT} /proc/1/mountinfo") == mounts

    before = f"mkdir -p {old}; mount --rbind {tree} {old}; {install_old}"
    with boot(node, old_units, before) as shell:
        assert node.set(storage(group([node.disk("disk", 32)],
                                      volume("pg", PG) + volume("wal", WAL))), 300) == ""
        mounts = shell(f"grep {ROOT} /proc/1/mountinfo")
        assert len(mounts.splitlines()) == 2
        fragment = f"systemctl show -P FragmentPath {WAL}"
        install(shell, new_units, INSTALL)
        wait_for(lambda: shell(fragment).startswith("/run/systemd/generator.late/"), "the unit")
        wait_for(lambda: is_guarded(PG), "the flag below the mount")
        traces = (f"{fragment}; find /run/systemd/generator* /etc/noria/mounts ! -type d | "
                  "grep -e srv-boot -e noria -e dev-vg | sort")
        expected = shell(traces) if makes_units else ""
        install(shell, old_units,
                f"{prerm('upgrade', version)} && "
                f"sh {SOURCE}/debian/noria.postrm upgrade {version} && {install_old}")
        assert is_guarded(PG) == guards
        assert shell(traces) == expected


if __name__ == "__main__":
    with new_node(pathlib.Path(tempfile.mkdtemp())) as only_node:
        upgrade_and_downgrade(only_node, pathlib.Path(sys.argv[1]))
