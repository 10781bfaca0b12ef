"""Faults of the machine around an agent, for the scenes 'directors' and 'group'.

Each is a whole episode: the fault begins, a real server dies and has to be out in time, and the
fault ends. Faults that mount, freeze or set the clock are for guests of the lab alone.
"""

import abc
import contextlib
import time
from pathlib import Path
from typing import Callable, Iterator

from checks import SLACK
from world import SERVED, TOLD, Failure, need

CHILDREN = ("noria-root", "noria-checks", "noria-snmp", "noria-ssh", "noria-http", "noria-group",
            "corosync")
VRRP_CHILDREN = ("keepalived", "noria-log", "noria-guard")
STALLING = ("noria-root", "noria-snmp", "noria-ssh", "noria-http", "noria-group", "noria-guard")
RING_CHILDREN = ("noria-group", "corosync")
HANGING = ("mount", "log", "resolver")
FOLDER_FAULTS = ("full", "frozen", "read-only")
CLOCK_STEPS = ("-31536000", "-3600", "+3600", "+31536000")  # seconds

CHECK_TIME = 2.5  # seconds: delay-loop and timeout of the checks in both scenes
MARGIN = 8  # for a busy machine
RING_TIME = 6  # seconds in which a corosync that goes on notices its pause, and forms a new ring
SELF_JUDGEMENT = 10  # seconds in which the agent has to say that something stands still

WORK = "/run/drill"
PYTHON = "/usr/bin/python3 -S -c"
SPARE = "virtual-server spare"
SPARE_LINES = (f"set {SPARE} address 203.0.113.9 port 9 real-server 127.0.0.1 9",
               f"set {SPARE} health delay-loop 1 timeout 1.5 retry 0")
# Settings without which a child does not run, and the place that takes them away.
NEEDS = {
    "noria-checks": (SPARE, *SPARE_LINES, f"set {SPARE} health check page http url /"),
    "noria-http": ("metrics openmetrics", "set metrics openmetrics enabled true"),
    "noria-snmp": ("snmp-agent listen spare",
                   "set snmp-agent listen spare address 127.0.0.1 port 1161"),
}


def wait_until(condition: Callable[[], object], seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while True:
        late = time.monotonic() > deadline
        if condition():
            return True
        if late:
            return False
        time.sleep(0.3)


class Site(abc.ABC):
    """A node of either scene. Paths and commands are as its agent sees the machine."""

    name: str
    state: Path  # the state folder
    log: Path
    in_guest: bool

    @abc.abstractmethod
    def note(self, text: str) -> None:
        """Add a line to the record of the step."""

    @abc.abstractmethod
    def run(self, script: str) -> str:
        """Run shell commands that have to succeed, and return their output."""

    @abc.abstractmethod
    def find(self, program: str) -> list[str]:
        """The ids of this node's processes with a name, as run() sees them."""

    @abc.abstractmethod
    def commit(self, *lines: str) -> None:
        """Commit lines of 'noria configure', when the group has come to rest."""

    @abc.abstractmethod
    def kill_agent(self) -> None:
        """Kill the agent, and wait for its end."""

    @abc.abstractmethod
    def start_agent(self) -> None:
        """Start the agent, and wait until it answers."""

    @abc.abstractmethod
    def reasons(self) -> set[str]:
        """The kinds of the verdict's reasons."""

    @abc.abstractmethod
    def set_real_server(self, alive: bool) -> None:
        """End or start the real server of this episode."""

    @abc.abstractmethod
    def uses_real_server(self) -> bool:
        """Whether that real server gets new clients."""

    # The checks.

    def expect_use(self, fault: str) -> None:
        if not wait_until(self.uses_real_server, CHECK_TIME + SLACK):
            raise Failure(SERVED, fault, f"{fault}: {self.name} does not use a live real server")

    def expect_removal(self, fault: str) -> None:
        self.note(f"({fault}, and a real server dies)")
        self.set_real_server(False)
        begun = time.monotonic()
        if not wait_until(lambda: not self.uses_real_server(), CHECK_TIME + MARGIN):
            raise Failure(SERVED, fault, f"{fault}: {self.name} keeps a dead real server")
        self.note(f"(it is out after {time.monotonic() - begun:.1f} s, and returns)")
        self.set_real_server(True)

    def expect_steering(self, fault: str) -> None:
        self.expect_use(fault)
        self.expect_removal(fault)
        self.expect_use(fault)

    def expect_reason(self, fault: str, kind: str, stands: bool = True) -> None:
        if not wait_until(lambda: (kind in self.reasons()) == stands, SELF_JUDGEMENT + SLACK):
            raise Failure(TOLD, fault, f"{fault}: the verdict of {self.name} "
                          f"{'lacks' if stands else 'keeps'} the reason {kind}")

    # What episodes are made of.

    @contextlib.contextmanager
    def between(self, begin: str, end: str) -> Iterator[None]:
        """The end comes after a failure, too: the next day may have the same guest."""
        self.run(begin)
        try:
            yield
        finally:
            self.run(end)

    @contextlib.contextmanager
    def configured(self, place: str = "", *lines: str) -> Iterator[None]:
        if place:
            self.commit(*lines)
        yield
        if place:
            self.commit(f"delete {place}")

    @contextlib.contextmanager
    def state_on_own_disk(self) -> Iterator[None]:
        """The agent runs with a copy of its state folder on a small ext4."""
        self.kill_agent()
        with self.between(f"""
                mkdir -p {WORK}; cd {WORK}; modprobe loop
                mkfs.ext4 -qF -m 0 -d {self.state} disk 24M
                mount -o loop disk {self.state}; rm disk
                rmdir {self.state}/lost+found; chmod 700 {self.state}""", f"""
                cd {WORK}; cp -a {self.state} copy; umount -l {self.state}
                rm -r {self.state}/*; cp -a copy/. {self.state}; rm -r copy; sync"""):
            self.start_agent()
            yield
            self.kill_agent()
        self.start_agent()

    # The episodes.

    def hang_mount(self) -> None:
        """A check reads a file on FUSE, whose server never answers."""
        point = f"{WORK}/mount"
        self.run(f"mkdir -p {point}; echo 0 >{point}/file; modprobe fuse")
        with self.configured(SPARE, *SPARE_LINES,
                             f"set {SPARE} health check flag file path {point}/file"), \
                self.between(f"""
                    exec 3<>/dev/fuse
                    mount -ict fuse -o fd=3,rootmode=40000,user_id=0,group_id=0,allow_other \\
                        silent {point}
                    sleep 600 >&- 2>&- & echo $! >{WORK}/pid""",
                             f"kill $(cat {WORK}/pid); umount -cl {point}"):
            time.sleep(CHECK_TIME)  # until the check has met it
            self.expect_steering("a mount hangs")

    def hang_log(self) -> None:
        """The agent starts with a pipe as its log. The reader stops, and empty lines fill it."""
        pipe = f"{WORK}/log"
        self.kill_agent()
        with self.between(f"""
                mkdir -p {WORK}; rm -f {pipe}; mkfifo {pipe}
                exec 3>>{self.log} 4<>{pipe}
                grep -a --line-buffered . <&4 >&3 2>&- & echo $! >{WORK}/pid
                mount --bind {pipe} {self.log}""", f"umount -l {self.log}"):
            self.start_agent()
        with self.between(f"""
                kill -STOP $(cat {WORK}/pid)
                yes '' | dd of={pipe} bs=4096 iflag=fullblock oflag=nonblock 2>&- || :""",
                          f"kill -CONT $(cat {WORK}/pid)"):
            self.expect_steering("the log hangs")
            self.expect_reason("the log hangs", "agent-stalled")

    def hang_resolver(self) -> None:
        """The only name server is a socket of the node that nobody reads. Each event is mailed."""
        silent = ("import socket, time; own = socket.socket(type=socket.SOCK_DGRAM); "
                  "own.bind(('127.0.0.1', 53)); time.sleep(600)")
        with self.between(f"""
                mkdir -p {WORK}
                printf 'nameserver 127.0.0.1\\noptions timeout:30\\n' >/etc/resolv.conf
                {PYTHON} "{silent}" >/dev/null 2>&1 & echo $! >{WORK}/pid""",
                          f"kill $(cat {WORK}/pid)"), \
                self.configured("mail", "set mail smtp server mail.invalid", "set mail delay 1",
                                "set mail recipient drill address drill@mail.invalid"):
            for _ in range(2):  # the first death makes a message
                self.expect_steering("the resolver hangs")

    def hang(self, what: str) -> None:
        need(self.in_guest)
        {"mount": self.hang_mount, "log": self.hang_log, "resolver": self.hang_resolver}[what]()

    def break_state_folder(self, how: str, restart: bool) -> None:
        """An ext4 that an error has made read-only stays so until it is mounted anew."""
        need(self.in_guest)
        fault = f"the state folder is {how}"
        begin, end = {
            "full": (f"cat /dev/zero >{self.state}/fill 2>&- || sync; "
                     f"cat /dev/zero >>{self.state}/fill 2>&- || :", f"rm {self.state}/fill"),
            "frozen": (f"fsfreeze -f {self.state}", f"fsfreeze -u {self.state}"),
            "read-only": (f"sync; mount -o remount,abort {self.state}", ":")}[how]
        with self.state_on_own_disk():
            if restart:  # before the fault: a process that writes to a frozen disk cannot end
                self.kill_agent()
            with self.between(begin, end):
                if restart:
                    self.start_agent()
                self.expect_steering(fault)
                self.expect_reason(fault, "storage-failed")
            if how != "read-only":
                self.expect_reason(f"{fault} no more", "storage-failed", stands=False)

    def step_clock(self, seconds: int) -> None:
        need(self.in_guest)
        with self.between(f"date -s '{seconds:+} seconds'", f"date -s '{-seconds:+} seconds'"):
            self.expect_steering(f"the clock has made a step of {seconds} s")
        self.expect_steering("the clock is right again")

    def stop_child(self, child: str) -> None:
        fault = f"{child} is stopped"
        with self.configured(*NEEDS.get(child, ())):
            self.expect_use(fault)
            if child in NEEDS and not wait_until(lambda: self.find(child), SLACK):
                raise Failure(SERVED, child, f"{self.name} does not start {child}")
            need(pids := " ".join(self.find(child)))
            with self.between(f"kill -STOP {pids} || :", f"kill -CONT {pids} || :"):
                time.sleep(CHECK_TIME)  # until the agent has asked it something
                self.expect_removal(fault)
                if child in STALLING:
                    self.expect_reason(fault, "agent-stalled")
            if child in RING_CHILDREN:
                time.sleep(RING_TIME)
            self.expect_use(fault)
