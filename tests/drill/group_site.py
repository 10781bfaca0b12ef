"""The faults of surroundings.py on a member of the scene 'group'.

No kernel balances here, so the agent's own state shows whether it still steers.
"""

import contextlib
import os
import socket
import subprocess
from pathlib import Path
from typing import Callable, Iterator, Optional

from checks import SLACK
from group_members import LONGEST_REST, Members, Node
from group_units import HOME, UnitMember, status_of
from surroundings import Site, wait_until
from world import STUCK, Failure

# group_members has put tests/system on the path.
from kit.hosts import entered
from netconf import server, servers

CHECKED, PORT = "virtual-server checked", 8080


class MemberSite(Site):
    """The real server of the episode is a socket on the member's loopback."""

    in_guest = os.environ.get("LAB_KIND") == "uml"

    def __init__(self, members: Members, node: Node, note: Callable[[Node, str], None]) -> None:
        self.members, self.node, self.member, self.record = members, node, node.member, note
        self.name = node.name
        self.listener: Optional[socket.socket] = None
        self.prefix, home = self.member.prefix, self.member.folder
        if isinstance(self.member, UnitMember):
            self.prefix = ["nsenter", "--target", self.member.systemd, "--mount", "--pid", "--net"]
            home = Path(HOME)
        self.state, self.log = home / "state", home / "log"

    @contextlib.contextmanager
    def serving(self) -> Iterator[Site]:
        """The group has a virtual server with a check meanwhile."""
        self.set_real_server(True)
        with self.configured(
                CHECKED,
                f"set {CHECKED} address 203.0.113.2 port {PORT} real-server 127.0.0.1 {PORT}",
                f"set {CHECKED} health delay-loop 1 timeout 1.5 retry 0 check port tcp"):
            yield self
        self.set_real_server(False)

    def note(self, text: str) -> None:
        self.record(self.node, text)

    def run(self, script: str) -> str:
        done = subprocess.run([*self.prefix, "sh", "-ec", script], capture_output=True, text=True,
                              check=False, timeout=4 * SLACK)
        if done.returncode:
            raise RuntimeError(f"{script}: {done.stderr}")
        return done.stdout

    def find(self, program: str) -> list[str]:
        """Only descendants of the agent count: the machine may have other agents."""
        family, found = [str(self.member.process.pid)], []
        for pid in family:
            for children in Path(f"/proc/{pid}/task").glob("*/children"):
                with contextlib.suppress(OSError):  # the thread has ended
                    family += children.read_text().split()
            if (status := status_of(pid)).startswith(f"Name:\t{program}\n"):
                ids = status.partition("NSpid:")[2].splitlines()[0].split()
                found.append(ids[isinstance(self.member, UnitMember)])
        return found

    def is_calm(self) -> bool:
        self.members.look()
        return self.members.calm

    def commit(self, *lines: str) -> None:
        if not wait_until(self.is_calm, LONGEST_REST + SLACK):
            raise Failure(STUCK, "level", "the members do not become in sync")
        self.note("; ".join(lines))
        done = self.member.noria("configure", text="\n".join([*lines, "commit", ""]))
        if done.status:
            raise Failure(STUCK, "answer", f"{self.name} refuses a valid commit: {done.err}")

    def kill_agent(self) -> None:
        self.note("(the agent is killed)")
        self.member.forget_crashes()
        self.member.kill()

    def start_agent(self) -> None:
        self.note("(the agent starts)")
        self.member.start()

    def reasons(self) -> set[str]:
        data = self.member.read('<verdict xmlns="urn:noria:yang:noria-alarms"/>')
        return {kind.text for kind in data.iterfind("verdict/reason/kind")}

    def set_real_server(self, alive: bool) -> None:
        if self.listener:
            self.listener.close()
        with entered(self.member.node):
            self.listener = socket.create_server(("127.0.0.1", PORT), backlog=4096) \
                if alive else None

    def uses_real_server(self) -> bool:
        data = self.member.read(servers(server("checked")))
        return bool(data.findtext("*/virtual-server/real-server/health/status/state") == "up")
