"""Units that follow a volume, under a real systemd and with the agent in its packaged unit.

systemd is the first process of namespaces of its own in the guest, and starts nothing but these
units. The peer is away.
"""

import contextlib
import os
import pathlib
import shutil
import subprocess

import pytest

from daemon import BUILD, YANG_DIRS
from volume import run
from volume_host import BASE, FORCE, SIZE, WEB, alone, change, eventually, file_system, new_host
from volume_host import service as by_commands

pytestmark = [pytest.mark.kernel, pytest.mark.once,
              pytest.mark.skipif(os.environ.get("LAB_KIND") != "uml",
                                 reason="the control groups are the machine's")]

UNITS = pathlib.Path("/run/volume-units")
BOOT = f"""
mount -t cgroup2 groups /sys/fs/cgroup
mkdir -p /sys/fs/cgroup/systemd-test
echo $$ >/sys/fs/cgroup/systemd-test/cgroup.procs
umount /sys/fs/cgroup
uname -n >/etc/hostname
mount --make-rshared /  # as systemd does outside a container
export container=test SYSTEMD_UNIT_PATH={UNITS} SYSTEMD_GENERATOR_PATH=/nonexistent
exec unshare --cgroup /lib/systemd/systemd --unit=tests.target --log-target=null --show-status=no
"""
PLAIN = "[Unit]\nDefaultDependencies=no\n"
SERVICE = PLAIN + f"""[Service]
Type=forking
ExecStart={BASE}/service %N start
ExecStop={BASE}/service %N stop
"""


def write_units(configuration):
    UNITS.mkdir()
    (UNITS / "tests.target").write_text(PLAIN + "Wants=noriad.service\n")
    for name in ("db", "app"):
        (UNITS / f"{name}.service").write_text(SERVICE)
    (UNITS / "noriad.service").write_text((BUILD / "noriad.service").read_text() + PLAIN + f"""
[Service]
ExecStart=
ExecStart={BUILD}/noriad --yang-dirs {YANG_DIRS} -c {UNITS}/noria.xml -l info
StandardError=append:{BASE}/log
StandardOutput=null
ProtectHome=read-only
PrivateTmp={"no" if "tmp" in BUILD.parts[1:3] else "yes"}
""")
    (UNITS / "noria.xml").write_text(configuration)


@pytest.fixture(name="host")
def fixture_host(tmp_path):
    """A node whose run() runs a command beside systemd."""
    host = new_host(tmp_path)
    host.prepare()
    host.daemon.socket, host.daemon.log_file = "/run/noria/netconf.sock", BASE / "log"
    host.daemon.log_file.touch()
    shutil.rmtree("/var/lib/noria", ignore_errors=True)  # the guest's copy
    write_units(host.daemon.default_configuration())
    with subprocess.Popen(["unshare", "--pid", "--mount", "--uts", "--fork", "--mount-proc",
                           "--kill-child", "sh", "-ec", BOOT]) as machine:
        try:
            first = eventually(lambda: run("pgrep", "-P", str(machine.pid), check=False).strip(),
                               "systemd")
            host.run = lambda *command: run("nsenter", "--target", first, "--mount", "--pid",
                                            *command, check=False).strip()
            eventually(lambda: host.run("systemctl", "is-active", "noriad") == "active",
                       "the agent", 60)
            yield host
        finally:
            host.print_log()
            machine.kill()
    eventually(lambda: not os.path.exists(f"/proc/{first}/cwd"), "the end of systemd")
    for path in BASE.glob("*.pid"):  # numbers of the other namespace
        path.unlink()

    def is_clear():
        with contextlib.suppress(subprocess.CalledProcessError):
            return host.clear()
        return False
    eventually(is_clear, "the mounts of the namespace to go")
    for folder in (UNITS, "/run/noria", "/run/systemd", "/var/lib/noria"):
        shutil.rmtree(folder, ignore_errors=True)


def unit(name):
    return f"<service><name>{name}</name><unit>{name}.service</unit></service>"


def test_units_follow_a_volume(host):
    def states():
        return host.run("systemctl", "is-active", "db", "app").split()

    host.make(alone(host.disk("disk", SIZE), volume=file_system(), more=unit("db") + unit("app")))
    assert states() == ["active"] * 2 and host.get("service/state") == ["running"] * 2
    assert host.calls() == ["db start mounted", "app start mounted"]

    assert "missing" in host.set(change(unit("missing")))
    assert host.set(change(by_commands("web"))) == ""
    pid = host.text(BASE / "web.pid").strip()
    host.run("nsenter", "--target", pid, "--mount", "touch", f"{WEB}/written")
    assert "written" in host.run("ls", WEB), "a command is not confined as the agent is"
    host.calls()

    host.run("systemctl", "restart", "noriad")
    eventually(lambda: host.get("service/state") == ["running"] * 3, "the state")
    assert host.calls() == []

    (BASE / "app.start.fails").touch()
    host.run("systemctl", "kill", "--signal=KILL", "app")
    assert "app" in host.alarm("volume-service-down")
    (BASE / "app.start.fails").unlink()
    assert host.call(FORCE) == "" and states() == ["active"] * 2
    host.no_alarm("volume-service-down")
    host.calls()

    assert host.call("<secondary/>") == ""
    assert host.calls() == ["web stop mounted", "app stop mounted", "db stop mounted"]
    assert states() == ["inactive"] * 2 and host.has({"role": "Secondary"})

    host.run("systemctl", "start", "db")
    eventually(lambda: states() == ["inactive"] * 2, "the end of a unit without its volume")
    assert "db.service runs without its volume" in host.log()
