"""Guests whose agents run in the shipped unit, under a systemd in namespaces of its own."""

import sys
import time
from pathlib import Path

from machines import FIRST_CONFIGURATION, PATIENCE, SOURCE, Answer, Machine, Unreachable
from surroundings import wait_until

sys.path.append(str(SOURCE / "tests" / "system"))

from service_manager import BOOT, UNITS, unit_files  # noqa: E402

HOME = Path("/var/lib/noria")
LOGS = Path("/var/log/drill")
OWN_FOLDERS = f'mkdir -p {HOME} {LOGS}; mount --bind "$2" {HOME}; mount --bind "$3" {LOGS}'


class UnitMachine(Machine):
    """From the agent's first start after a boot on, commands run beside systemd."""

    inside: tuple[str, ...] = ()

    @property
    def state_folder(self) -> Path:
        return HOME / "state"

    @property
    def agent_log(self) -> Path:
        return LOGS / super().agent_log.name

    def run(self, *command: str, text: str = "") -> Answer:
        return super().run(*self.inside, *command, text=text)

    def switch_off(self) -> None:
        super().switch_off()
        self.inside = ()

    def start_systemd(self) -> None:
        files = unit_files(FIRST_CONFIGURATION, self.agent_log, {"tests.target": ""},
                           f"-s {self.state_folder} -l notice -d commit")
        files["noriad.service"] += "Restart=no\n"  # the drill starts it
        for name, text in files.items():
            self.put(str(UNITS / name), text)
        self.spawn("systemd", "unshare", "--pid", "--mount", "--fork", "--mount-proc", "sh", "-ec",
                   BOOT, "sh", OWN_FOLDERS, str(self.system), str(self.folder / "logs"))
        if wait_until(lambda: self.run("pgrep", "-ox", "systemd").ok, PATIENCE):
            self.inside = ("nsenter", "--mount", "--pid", "--target",
                           self.run("pgrep", "-ox", "systemd").text.strip())
        if not wait_until(lambda: self.run("systemctl", "is-active", "tests.target").ok, PATIENCE):
            raise Unreachable(f"the systemd of {self.name} does not start")

    def start_agent(self) -> bool:
        """The program 'agent' of spawn() ends when the agent does, which the checks look for."""
        if not self.inside:
            self.start_systemd()
        if not self.run("systemctl", "start", "noriad").ok:
            return False
        self.pid = self.run("systemctl", "show", "--value", "-pMainPID", "noriad").text.strip()
        self.spawn("agent", *self.inside, "tail", f"--pid={self.pid}", "-f", "/dev/null")
        return True

    def kill(self, name: str, delay: float = 0) -> None:
        time.sleep(delay)
        if name == "agent":
            self.run("sh", "-c", f"kill -KILL {self.pid}; "
                     "while systemctl -q is-active noriad; do sleep 0.1; done")
        super().kill(name)
