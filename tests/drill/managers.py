"""NETCONF sessions that stay open, as a new process for each look would cost too much."""

import select
import socket
import subprocess
import xml.etree.ElementTree as ElementTree
from pathlib import Path
from typing import Optional

from machines import PATIENCE, Machine, Unreachable

BASE = "urn:ietf:params:xml:ns:netconf:base:1.0"
END = b"]]>]]>"
HELLO = (f'<hello xmlns="{BASE}"><capabilities><capability>urn:ietf:params:netconf:base:1.0'
         "</capability></capabilities></hello>")


class Session:
    """Root on the node, or a user with a key by SSH. It logs in again when the agent has ended."""

    def __init__(self, machine: Machine, user: str = "root", key: Optional[Path] = None) -> None:
        self.machine, self.user, self.key = machine, user, key
        self.socket: Optional[socket.socket] = None
        self.ssh: Optional["subprocess.Popen[bytes]"] = None

    def close(self) -> None:
        """Call it after a boot: a node without power ends no connection."""
        if self.socket:
            self.socket.close()
        if self.ssh:
            self.ssh.kill()
            self.ssh.wait()
        self.socket = self.ssh = None

    def connect(self) -> socket.socket:
        if not self.key:
            own = socket.socket(socket.AF_UNIX)
            own.connect(self.machine.agent_socket)
            return own
        own, other = socket.socketpair()
        with other:
            self.ssh = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", "ssh", "-F", "none", "-i", str(self.key), "-p",
                 "830", "-oBatchMode=yes", "-oIdentitiesOnly=yes", "-oStrictHostKeyChecking=no",
                 "-oUserKnownHostsFile=/dev/null", "-s",
                 f"{self.user}@{self.machine.address}", "netconf"],
                stdin=other.fileno(), stdout=other.fileno(), stderr=subprocess.DEVNULL)
        return own

    def exchange(self, own: socket.socket, text: str) -> bytes:
        received = b""
        try:
            own.sendall(text.encode() + END)
            while END not in received:
                if not (more := own.recv(65536)):
                    raise ConnectionError("the session has ended")
                received += more
        except OSError as error:
            raise Unreachable(f"{self.machine.name} fails {self.user}: {error}") from error
        return received.partition(END)[0].strip()

    def open(self) -> socket.socket:
        if not self.socket or select.select([self.socket], [], [], 0)[0]:
            self.close()
            self.socket = self.connect()
            self.socket.settimeout(PATIENCE)
            self.exchange(self.socket, HELLO)
        return self.socket

    def call(self, operation: str) -> ElementTree.Element:
        """The reply, whose tags have no namespaces."""
        reply = ElementTree.fromstring(self.exchange(
            self.open(), f'<rpc xmlns="{BASE}" message-id="1">{operation}</rpc>'))
        for element in reply.iter():
            element.tag = element.tag.rpartition("}")[2]
        return reply

    def attempt(self, operation: str) -> str:
        """The error's tags and message; nothing after 'ok'."""
        error = self.call(operation).find("rpc-error")
        return "" if error is None else " ".join(
            error.findtext(name, "") for name in ("error-tag", "error-app-tag", "error-message"))

    def read(self, subtree: str, running: bool = False) -> ElementTree.Element:
        """State, or the running configuration."""
        wanted = f'<filter type="subtree">{subtree}</filter>'
        reply = self.call(f"<get-config><source><running/></source>{wanted}</get-config>"
                          if running else f"<get>{wanted}</get>")
        data = reply.find("data")
        if data is None:
            raise Unreachable(f"{self.machine.name} refuses to be read: "
                              f"{reply.findtext('rpc-error/error-message')}")
        return data
