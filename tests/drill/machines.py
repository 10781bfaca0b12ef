"""Two guests of the lab as machines: power, disks, the switch between them, and an agent on each.

The drill runs on the host, in a network namespace of its own, and reaches the guests by the lab's
switch. A disk is a file of the host: what a guest has not written to it is lost with the power.
"""

import contextlib
import dataclasses
import json
import os
import select
import shutil
import signal
import socket
import subprocess
import time
from pathlib import Path
from typing import Any, Iterator, Sequence

from guest import AGENT_PORT, PORT, SOCKET, TIMED_OUT, accept, relay

HERE = Path(__file__).resolve().parent
SOURCE = HERE.parents[1]
BUILD = Path(os.environ.get("NORIA_BUILD", SOURCE / "build" / "release")).resolve()
SYSTEM_YANG = ("/usr/share/yang/modules/libyang:/usr/share/yuma/modules/ietf:"
               "/usr/share/yuma/modules/ietf-derived:/usr/share/yuma/modules/netconfcentral")
FIRST_CONFIGURATION = '<netconf-server xmlns="urn:noria:yang:noria-agent"/>'
DRBD9 = os.environ.get("NORIA_DRBD9")  # a folder with its modules, which replace DRBD 8.4
MEBIBYTE = 1 << 20
PATIENCE = 240  # seconds for one command; only a command that hangs takes so long


class Unreachable(Exception):
    """A guest does not answer."""


@dataclasses.dataclass(frozen=True)
class Disk:
    """A disk that each node has, or one that both reach."""

    name: str
    mebibytes: int
    shared: bool = False


@dataclasses.dataclass
class Answer:
    """How a command has ended."""

    status: int
    text: str

    @property
    def ok(self) -> bool:
        return self.status == 0


def find_modules() -> Path:
    """The YANG modules of the tree that has the build in build/NAME, or else of this tree."""
    beside = BUILD.parent.parent / "yang"
    return beside if beside.is_dir() else SOURCE / "yang"


class Machine:
    """One guest."""

    MEMORY = "512M"

    def __init__(self, folder: Path, number: int, disks: list[Disk]) -> None:
        self.folder, self.number, self.disks = folder, number, disks
        self.name = f"node-{number}"
        self.address = f"10.99.0.{number}"
        self.system = folder / self.name  # what outlives a boot, and is lost by a new installation
        self.on = True
        self.system.mkdir()
        for disk in disks:
            self.blank(disk.name)
        self.plug_disks()
        self.clients: set[socket.socket] = set()  # of the agent
        self.power, self.state = (self.open_fifo(name) for name in ("power", "state"))
        self.agent_socket = str(folder / f"agent.{number}.sock")
        accept(socket.create_server(self.agent_socket, family=socket.AF_UNIX), self.lead_to_agent)

    def plug_disks(self, swapped: Sequence[str] = ()) -> None:
        """Set the disks of the next boot; two may swap places. A name is also a serial number."""
        pair = [self.find_disk(name) for name in swapped]
        other = dict(zip(pair, reversed(pair)))
        (self.folder / f"disks.{self.number}").write_text("".join(
            f"ubd{index}{'c' if disk.shared else ''}={self.image(disk.name)},,{disk.name}\n"
            for index, disk in enumerate(other.get(disk, disk) for disk in self.disks)))

    @property
    def state_folder(self) -> Path:
        return self.system / "state"

    @property
    def agent_log(self) -> Path:
        return self.folder / "logs" / f"agent.{self.number}"

    def open_fifo(self, name: str) -> int:
        path = self.folder / f"{name}.{self.number}"
        os.mkfifo(path)
        return os.open(path, os.O_RDWR)

    def find_disk(self, name: str) -> Disk:
        """By its name, or by its path in the guest."""
        if name.startswith("/dev/"):
            return self.disks[ord(name[-1]) - ord("a")]
        return next(disk for disk in self.disks if disk.name == name)

    def device(self, name: str) -> str:
        """A disk's path in the guest."""
        return f"/dev/ubd{chr(ord('a') + self.disks.index(self.find_disk(name)))}"

    def image(self, name: str) -> Path:
        """A disk's file on the host."""
        disk = self.find_disk(name)
        return self.folder / f"{disk.name}.{'shared' if disk.shared else self.number}.img"

    def blank(self, name: str, content: bytes = b"") -> None:
        """Put a new disk in the place of one, which the guest must not have open."""
        with open(self.image(name), "wb") as image:
            image.write(content)
            image.truncate(self.find_disk(name).mebibytes * MEBIBYTE)

    def ask(self, function: str, *arguments: Any) -> Any:
        """Call a function of guest.py."""
        deadline = time.monotonic() + PATIENCE + 30
        try:
            with socket.create_connection((self.address, PORT), 30) as connection:
                connection.sendall(json.dumps([function, *arguments]).encode() + b"\n")
                while not select.select([connection], [], [], 1)[0]:
                    if not self.on or time.monotonic() > deadline:
                        raise TimeoutError("no answer")
                with connection.makefile("rb") as lines:
                    return json.loads(lines.readline())
        except (OSError, ValueError) as error:
            raise Unreachable(f"{self.name} does not answer to {function}: {error}") from error

    def run(self, *command: str, text: str = "") -> Answer:
        return Answer(*self.ask("run", command, text, PATIENCE))

    def noria(self, *words: str, text: str = "") -> Answer:
        """Run noria against this node's agent. It runs on the host, where it costs far less."""
        try:
            done = subprocess.run(
                [str(BUILD / "bin" / "noria"), "--socket", self.agent_socket, *words], input=text,
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8", check=False,
                timeout=PATIENCE, env={**os.environ, "XDG_CACHE_HOME": str(self.folder / "cache")})
        except subprocess.TimeoutExpired:
            return Answer(TIMED_OUT, "no answer")
        return Answer(done.returncode, done.stdout)

    def lead_to_agent(self, client: socket.socket) -> None:
        with client, contextlib.suppress(OSError):
            guest = socket.create_connection((self.address, AGENT_PORT), PATIENCE)
            guest.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.clients.add(client)
            relay(client, guest)
        self.clients.discard(client)

    def put(self, path: str, text: str, mode: int = 0o644) -> None:
        self.ask("put", path, text, mode)

    def spawn(self, name: str, *command: str) -> None:
        """Start a program that stays until kill() or the next boot."""
        log = "agent" if name == "agent" else "programs"
        self.ask("spawn", name, command, str(self.folder / "logs" / f"{log}.{self.number}"))

    def forget_crashes(self) -> None:
        """The agent's next kill does not count, so that many kills raise no alarm."""
        self.run("rm", "-f", f"{os.path.dirname(SOCKET)}/crashes")

    def kill(self, name: str, delay: float = 0) -> None:
        self.ask("kill", name, delay)

    def start_agent(self) -> bool:
        """Start the agent and wait for its socket; false if the agent ends instead."""
        first = self.system / "noria.xml"
        first.write_text(FIRST_CONFIGURATION)
        self.spawn("agent", str(BUILD / "noriad"), "-c", str(first), "-s",
                   str(self.state_folder), "-r", os.path.dirname(SOCKET), "--yang-dirs",
                   f"{find_modules()}:{SYSTEM_YANG}", "-l", "notice", "-d", "commit,volume,storage")
        return bool(self.ask("listens", SOCKET, "agent"))

    def switch_off(self) -> None:
        if self.on:
            self.on = False
            os.write(self.power, b"off\n")
            if not select.select([self.state], [], [], PATIENCE)[0]:
                raise Unreachable(f"{self.name} cannot be switched off")
            os.read(self.state, 64)
            for client in list(self.clients):  # they would wait for an answer
                with contextlib.suppress(OSError):
                    client.shutdown(socket.SHUT_RDWR)

    def pause(self, seconds: int) -> None:
        """Stop the whole guest, and wait until it goes on. Its clocks do not stop."""
        os.write(self.power, f"pause {seconds}\n".encode())
        time.sleep(seconds)

    def switch_on(self) -> None:
        os.write(self.power, b"on\n")
        self.on = True
        self.wait_for_boot()

    def wait_for_boot(self) -> None:
        deadline = time.monotonic() + PATIENCE
        while time.monotonic() < deadline:
            # A guest may have another hardware address at each boot.
            subprocess.run(["ip", "neigh", "flush", "to", self.address], check=False)
            with contextlib.suppress(OSError), socket.create_connection((self.address, PORT), 1):
                return
            time.sleep(0.7)
        raise Unreachable(f"{self.name} does not boot")


class Rack:
    """The guests, from their first boot until close()."""

    def __init__(self, folder: Path, disks: list[Disk], count: int, kind: type[Machine]) -> None:
        self.folder = folder
        (folder / "logs").mkdir(exist_ok=True)
        self.machines = [kind(folder, number, disks) for number in range(1, count + 1)]
        environment = {**os.environ, "LC_ALL": "C", "TMPDIR": "/tmp"}
        if DRBD9:
            environment["LAB_MORE_MODULES"] = DRBD9
        with open(folder / "logs" / "lab", "wb") as log:
            self.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "TERM", str(SOURCE / "tools" / "lab"), "-ua", "-n",
                 str(count), "-m", kind.MEMORY, "-t", "86400", "-s", str(folder), "-k",
                 shutil.copy(HERE / "power-switch", folder), "--", "/usr/bin/python3", "-S",
                 str(HERE / "guest.py")],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment)

    def find_switch(self) -> str:
        """A process in the network namespace of the switch, br0."""
        pid = self.process.pid
        return Path(f"/proc/{pid}/task/{pid}/children").read_text().split()[0]

    def separate(self, whether: bool) -> None:
        """Have the switch drop all frames between the guests, or pass them again."""
        subprocess.run(["nsenter", "-t", self.find_switch(), "-n", "bridge", "-batch", "-"],
                       check=True, text=True, input="".join(
                           f"link set dev tap{number} isolated {'on' if whether else 'off'}\n"
                           for number in (1, 2)))

    @contextlib.contextmanager
    def blocked(self, machine: Machine, network: str) -> Iterator[None]:
        """Meanwhile a guest's port drops VRRP, and the frames of a network, in both directions."""
        nft = ["nsenter", "-t", self.find_switch(), "-n", "nft", "-f", "-"]
        frames = ["ip protocol vrrp", *(f"{field} {network}" for field in (
            "ip saddr", "ip daddr", "arp saddr ip", "arp daddr ip"))]
        subprocess.run(nft, check=True, text=True, input="\n".join([
            "add table bridge drill",
            "add chain bridge drill port { type filter hook forward priority 0; }",
            *(f"add rule bridge drill port {side} tap{machine.number} {frame} drop"
              for side in ("iifname", "oifname") for frame in frames), ""]))
        yield
        subprocess.run(nft, check=True, text=True, input="delete table bridge drill\n")

    def close(self) -> None:
        self.process.send_signal(signal.SIGTERM)
        self.process.wait()
