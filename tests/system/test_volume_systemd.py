"""Units that follow a volume, under a real systemd and with the agent in its packaged unit.

The peer is away.
"""

import contextlib
import subprocess

import pytest

from daemon import SOURCE
from service_manager import IN_A_GUEST, SOCKET, booted
from volume_host import BASE, FORCE, SIZE, WEB, alone, change, eventually, file_system, new_host
from volume_host import service as by_commands

pytestmark = [pytest.mark.kernel, IN_A_GUEST, pytest.mark.engine("DRBD")]

SERVICE = f"""[Service]
Type=forking
ExecStart={BASE}/service %N start
ExecStop={BASE}/service %N stop
"""
# A shutdown stops both units at once. The notice is slow, as on a starved node.
SHUTDOWN = {
    "end.target": "Conflicts=noriad.service noria-notice.service\nAfter=noriad.service\n",
    "noria-notice.service": (SOURCE / "dist/noria-notice.service").read_text().replace(
        "ExecStop=", "ExecStop=sleep 1\nExecStop=")}


@pytest.fixture(name="host")
def fixture_host(tmp_path):
    """A node whose run() runs a command beside systemd."""
    host = new_host(tmp_path)
    host.prepare()
    host.daemon.socket, host.daemon.log_file = SOCKET, BASE / "log"
    host.daemon.log_file.touch()
    try:
        with booted(host.daemon.default_configuration(), host.daemon.log_file,
                    {"db.service": SERVICE, "app.service": SERVICE, **SHUTDOWN}) as host.run:
            yield host
    finally:
        host.print_log()
    for path in BASE.glob("*.pid"):  # numbers of the other namespace
        path.unlink()

    def is_clear():
        with contextlib.suppress(subprocess.CalledProcessError):
            return host.clear()
        return False
    eventually(is_clear, "the mounts of the namespace to go")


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

    assert not host.condition("volume-service-missing")
    file = host.run("systemctl", "show", "--value", "--property=FragmentPath", "app").strip()
    host.run("rm", file)
    host.run("systemctl", "daemon-reload")
    eventually(lambda: "app.service is missing" in host.condition("volume-service-missing"),
               "the secondary to miss its unit")

    assert "taken down" not in host.log()
    host.run("systemctl", "start", "end.target")
    assert "r0: taken down, as the node shuts down" in host.log()
