"""Members of the scene 'group' whose agents run in the shipped unit, each under its own systemd.

systemd takes the machine's control groups, so this is for a guest of the lab.
"""

import contextlib
import os
import signal
import subprocess
from pathlib import Path
from typing import Any, Optional

import group_members  # noqa: F401 (it puts tests/system on the path)
from daemon import SOURCE, YANG_DIRS
from kit.networks import Network
from kit.nodes import Member
from netconf import wait_for
from service_manager import BOOT, MODULES, PROGRAMS, UNITS, output_of, write_units

HOME = "/var/lib/noria"  # a member's folder, as its agent sees it
CHANGES = f"""[Service]
Restart=no
ExecStart=
ExecStart={PROGRAMS}/noriad --yang-dirs {YANG_DIRS.replace(str(SOURCE), str(MODULES))} \\
  -c {HOME}/noria.xml -s {HOME}/state -l info --with-null-backend=all
"""
OWN_FOLDERS = f"""
mount --rbind {UNITS} /mnt
mount -t tmpfs run /run
mkdir -p {UNITS} /run/noria {HOME}
mount --move /mnt {UNITS}
mount --bind "$2" {HOME}
mount --bind "$2/run" /run/noria
"""


def status_of(pid: str) -> str:
    """The status file of a process; empty if the process has ended."""
    try:
        return Path(f"/proc/{pid}/status").read_text()
    except OSError:
        return ""


class Service:
    """The agent in its unit, with what a Daemon uses of a subprocess.Popen."""

    def __init__(self, systemd: str) -> None:
        self.systemd = systemd
        self.systemctl("start", "noriad")
        children = Path(f"/proc/{systemd}/task/{systemd}/children").read_text().split()
        own = self.systemctl("show", "--value", "--property=MainPID", "noriad")
        self.pid, = (int(child) for child in children
                     if f"NSpid:\t{child}\t{own}\n" in status_of(child))

    def systemctl(self, *words: str) -> str:
        return output_of("nsenter", "--target", self.systemd, "--mount", "--pid", "systemctl",
                         *words)

    def send_signal(self, number: int) -> None:
        os.kill(self.pid, number)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)

    def poll(self) -> Optional[int]:
        if Path(f"/proc/{self.pid}").exists():
            return None
        return int(self.systemctl("show", "--value", "--property=ExecMainStatus", "noriad"))

    def wait(self, seconds: int) -> Optional[int]:
        wait_for(lambda: self.poll() is not None, "the end of the agent", seconds)
        return self.poll()


class UnitMember(Member):
    """Its systemd runs from the first start() until the network ends."""

    machine: Optional[subprocess.Popen[bytes]] = None

    def boot(self) -> None:
        self.run.mkdir()
        self.machine = machine = subprocess.Popen(
            [*self.prefix, "unshare", "--pid", "--mount", "--fork", "--mount-proc", "--kill-child",
             "sh", "-ec", BOOT, "sh", OWN_FOLDERS, str(self.folder)])
        self.systemd = wait_for(lambda: output_of("pgrep", "-P", str(machine.pid)), "systemd")
        wait_for(lambda: output_of("nsenter", "--target", self.systemd, "--mount", "--pid",
                                   "systemctl", "is-active", "tests.target") == "active",
                 "the start of systemd", pause=0.5)

    def start(self, wait: bool = True) -> "UnitMember":
        """The unit is started when the agent is ready, so this always waits."""
        if not self.machine:
            self.boot()
        self.process = Service(self.systemd)
        return self


class UnitNetwork(Network):
    """One at a time in a guest."""

    member_class = UnitMember

    def __enter__(self) -> "UnitNetwork":
        if not UNITS.exists():
            write_units("", f"{HOME}/log", {"tests.target": ""})
            (UNITS / "noriad.service.d").mkdir()
            (UNITS / "noriad.service.d" / "drill.conf").write_text(CHANGES)
        return self

    def __exit__(self, *exception: Any) -> None:
        with contextlib.ExitStack() as ends:
            for member in self.members:
                if member.machine:
                    ends.callback(member.machine.wait)
                    ends.callback(member.machine.kill)
            super().__exit__(*exception)
