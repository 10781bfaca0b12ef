"""The agent of the scene 'limits' in the shipped unit, beside Debian's nftables.service."""

import os
import signal
import socket
import struct
import subprocess
import sys
from pathlib import Path

from machines import FIRST_CONFIGURATION, SOURCE
from world import STUCK, Failure

sys.path.append(str(SOURCE / "tests" / "system"))

from netconf import Session, wait_for  # noqa: E402
from service_manager import BOOT, SOCKET, UNITS, unit_files  # noqa: E402

PATIENCE = 600  # seconds; without KVM, the guest is too slow for the unit's own limits
CHANGES = f"Restart=no\nTimeoutStartSec={PATIENCE}\nWatchdogSec={PATIENCE}\n"


class UnitAgent:
    """Its systemd ends with the guest."""

    log_file = Path("/var/log/noriad.log")

    def __init__(self) -> None:
        self.process = 0  # its id; 0: it does not run
        firewall = Path("/lib/systemd/system/nftables.service").read_text()
        files = unit_files(FIRST_CONFIGURATION, self.log_file,
                           {"tests.target": "", "nftables.service": firewall},
                           "-s /var/lib/noria/drill -l info -d commit --with-null-backend")
        files["noriad.service"] += CHANGES
        UNITS.mkdir()
        for name, text in files.items():
            (UNITS / name).write_text(text)
        self.log_file.touch()
        self.machine = subprocess.Popen(
            ["unshare", "--pid", "--mount", "--fork", "--mount-proc", "sh", "-ec", BOOT, "sh", ":"],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        wait_for(Path("/run/systemd/private").exists, "systemd", PATIENCE, 0.5)

    def systemctl(self, *words: str) -> None:
        parent = self.machine.pid
        systemd = Path(f"/proc/{parent}/task/{parent}/children").read_text().strip()
        done = subprocess.run(["nsenter", "--target", systemd, "--mount", "--pid", "systemctl",
                               *words], capture_output=True, text=True, timeout=PATIENCE)
        if done.returncode:
            raise Failure(STUCK, "unit", f"systemctl {' '.join(words)}: {done.stderr}")

    def start(self) -> None:
        self.systemctl("start", "noriad")
        with socket.socket(socket.AF_UNIX) as probe:
            probe.connect(SOCKET)
            self.process, _, _ = struct.unpack(
                "3i", probe.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))

    @staticmethod
    def forget_crashes() -> None:
        Path(SOCKET).with_name("crashes").unlink(missing_ok=True)

    def kill(self) -> None:
        os.kill(self.process, signal.SIGKILL)
        wait_for(lambda: not Path(f"/proc/{self.process}").exists(), "the agent's end", PATIENCE)
        self.process = 0

    @staticmethod
    def session() -> Session:
        return Session(SOCKET)
