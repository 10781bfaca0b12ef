"""Local volumes at a boot, with a real systemd, udev and the agent in its packaged unit."""

import pathlib

import pytest

from cli import noria
from netconf import wait_for
from service_manager import IN_A_GUEST, SOCKET
from shared_storage import file_system, group, logical, storage
from storage_boot_guest import (EARLY_UNITS, PATIENT, PG, ROOT, WAL, boot, is_guarded, new_node,
                                prerm, volume)
from volume import run

pytestmark = [pytest.mark.kernel, IN_A_GUEST, pytest.mark.engine("LVM")]

LOST, STOPPED, TWICE = (f"{ROOT}/{name}" for name in ("lost", "stopped", "twice"))


@pytest.fixture(name="node")
def fixture_node(tmp_path):
    with new_node(tmp_path) as node:
        yield node


def writer(point, waits):
    """A service that writes a file at once."""
    return (f"{waits}\n[Service]\nType=oneshot\nRemainAfterExit=yes\n"
            f"ExecStart=touch {point}/%N\n").replace("%n", "%%n")


def source_of(shell, point):
    """The device that a write to a folder reaches."""
    return shell(f"df --output=source {point} | tail -n 1").removeprefix("/dev/mapper/")


def test_a_boot_mounts_before_the_services_and_outlasts_a_missing_disk(node):
    disks = {name: node.disk(name, 32) for name in ("inner", "outer", "lost", "stopped")}
    with boot(node) as shell:
        assert node.set(storage("".join(group([disks[name]], volumes, name) for name, volumes in (
            ("inner", volume("wal", WAL) + volume("twice", TWICE)), ("outer", volume("pg", PG)),
            ("lost", volume("data", LOST, "x-systemd.device-timeout=2")),
            ("stopped", volume("data", STOPPED))))), 300) == ""
        assert node.order("<stop/>", "stopped") == ""
        assert shell(f"systemctl show -P SourcePath {WAL}") == "/etc/noria/mounts/fstab"
    run("losetup", "--detach", disks["lost"])
    node.loops.remove(disks["lost"])
    pathlib.Path("/etc/fstab").write_text(f"/dev/inner/twice {TWICE} ext4 noexec,nofail,{PATIENT}")

    writers = {"plain.service": writer(PG, "After=local-fs.target"),
               **{f"{name}.service": writer(point, f"RequiresMountsFor={point}")
                  for name, point in (("wal", WAL), ("lost", LOST), ("stopped", STOPPED))}}
    target = f"{EARLY_UNITS['tests.target']}Wants={' '.join(writers)}\n"
    with boot(node, {**writers, "tests.target": target}) as shell:
        wait_for(lambda: not shell("systemctl list-jobs --no-legend"), "the end of the boot")
        assert [source_of(shell, point) for point in (PG, WAL)] == ["outer-pg", "inner-wal"]
        assert shell(f"find {ROOT} -type f | sort").split() == [f"{PG}/plain", f"{WAL}/wal"]
        assert not list(ROOT.glob("**/plain")), "a service has written below a mount point"
        assert "noexec" in shell(f"findmnt -no OPTIONS {TWICE}"), "/etc/fstab wins"
        wait_for(lambda: "no volume group lost" in noria(SOCKET, "storage").out, "the fault")
        assert not shell(f"findmnt {STOPPED}")

        assert node.order("<start/>", "stopped") == ""
        assert shell("systemctl start stopped; systemctl is-active stopped") == "active"
        moved = logical("data", file_system=file_system("ext4", f"{ROOT}/moved"))
        node.try_out(storage(group([], moved, "stopped")))
        assert "moved" not in shell("ls /run/systemd/generator.late")
        assert node.set(storage(group([], moved, "stopped")), 300) == ""
        assert shell("ls /run/systemd/generator.late | grep -e moved -e stopped.mount") == \
            "srv-boot-moved.mount"
        assert "Stop the volume group inner first" in node.order("<stop/>", "outer")
        assert [source_of(shell, point) for point in (PG, WAL)] == ["outer-pg", "inner-wal"]


def test_a_service_loses_no_file_if_the_disk_comes_late(node, tmp_path):
    """The folder belongs to the service's user, and has no flag yet when systemd covers it."""
    point, written, refused = f"{ROOT}/web", tmp_path / "written", tmp_path / "refused"
    disk = node.disk("disk", 32)
    rights = "<options>x-systemd.device-timeout=2</options><owner>nobody</owner><mode>750</mode>"
    with boot(node) as shell:
        assert node.set(storage(group([disk], logical(
            "web", 8, file_system("ext4", point, rights)))), 300) == ""
        assert shell(f"stat -c '%U %a' {ROOT} {point}").splitlines() == ["root 755", "nobody 750"]
        assert shell(f"{prerm('remove')} && echo done") == "done" and not is_guarded(point)
        run("chown", "nobody", point)
        shell("systemctl start noriad")
        wait_for(lambda: is_guarded(point), "the flag below the mount")
    run("losetup", "--detach", disk)
    node.loops.remove(disk)

    (tmp_path / "write").write_text(
        f"n=0; while sleep 0.2; do n=$((n + 1)); if echo data >{point}/$n; "
        f"then echo $n >>{written}; else echo $n >>{refused}; fi; done")
    units = {"web.service": f"After=local-fs.target\n[Service]\nExecStart=sh {tmp_path}/write\n",
             "tests.target": f"{EARLY_UNITS['tests.target']}Wants=web.service\n"}

    def grows(file):
        before = file.stat().st_size if file.exists() else 0
        wait_for(lambda: file.exists() and file.stat().st_size > before, f"a line in {file.name}")

    with boot(node, units) as shell:
        grows(refused)
        assert node.disk("disk", 32) == disk
        grows(written)
        wait_for(lambda: node.order("<stop/>") == "", "a stop between two writes")
        grows(refused)
        assert node.order("<start/>") == ""
        grows(written)
        shell("systemctl stop web")
        assert set(written.read_text().split()) <= set(shell(f"ls {point}").split())
        assert not list(pathlib.Path(point).iterdir())
        wait_for(lambda: noria(SOCKET, "storage").status == 0, "the group to be well")


def test_a_boot_checks_a_volume_and_mounts_it_for_a_line_of_fstab(node):
    point, bound = f"{ROOT}/web", f"{ROOT}/db"
    disk = node.disk("disk", 32)
    with boot(node) as shell:
        assert node.set(storage(group([disk], volume("web", point))), 300) == ""
        shell(f"mkdir {point}/db && touch {point}/db/kept")
        pathlib.Path("/etc/fstab").write_text(f"{point}/db {bound} none bind\n")
        stop = noria(SOCKET, "call", "storage", "volume-group", "vg", "stop")
        assert stop.status == 0 and f"needs vg/web for {bound}" in " ".join(stop.out.split())
        assert node.order("<start/>") == ""
        shell("sync")

    with boot(node) as shell:
        wait_for(lambda: not shell("systemctl list-jobs --no-legend"), "the end of the boot")
        assert shell(f"ls {bound}") == "kept" and source_of(shell, point) == "vg-web"
        assert shell("systemctl is-active systemd-fsck@dev-vg-web") == "active"
