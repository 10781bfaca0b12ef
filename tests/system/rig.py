"""The rig for tests that run on several guests of the lab.

A test calls boot() on the machine, which runs one script on each guest. In the script, one guest
is in command: it calls the methods of the others by XML-RPC, and reports each step.
"""

import contextlib
import ctypes
import dataclasses
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
import traceback

import cli
from daemon import SOURCE
from netconf import RpcError, wait_for

DISK = "/dev/ubda"  # the disk that all guests reach, if boot() gives them one
PORT = 9000
RB_POWER_OFF = 0x4321FEDC
LOST_POWER = 125  # the lab's status if a guest has gone before its script has ended

# Starts a guest with the disk; "c" marks a disk that other guests have, too. At each boot the guest
# asks for the time on descriptor 6, and reads the answer on 5.
STARTER = """#!/bin/bash
node=$(printf '%s\\n' "$@" | sed -n 's/^LAB_NODE=//p')
status=$(printf '%s\\n' "$@" | sed -n 's/^LAB_RUN=//p')/status.$node
exec 6> >(while read -rn1 _; do echo "$EPOCHREALTIME" >&5; done)
while :; do
  "$@" ubd0c={folder}/disk
  until [ -e "{folder}/on.$node" ]; do
    [ -e "{folder}/returns" ] && [ ! -e "$status" ] || exit 0
    sleep 0.2
  done
  rm "{folder}/on.$node"
done
"""


# On the machine.

@dataclasses.dataclass
class Run:
    """What the guests have printed, and the status of the lab."""

    status: int
    output: str

    @property
    def steps(self):
        """The names of the steps that were reported as done."""
        return re.findall(r"^\[\d+\] ok ([^:\n]+)", self.output, re.M)

    def check_scene(self, name):
        """Fail unless play_scene() has reported this scene as done."""
        found = re.search(rf"\] begin {name}$.*?\] (ok|failed) {name}: ", self.output, re.M | re.S)
        print(found[0] if found else self.output[-5000:])
        assert found and found[1] == "ok"


def boot(script, *arguments, nodes=2, memory="1G", seconds=800, options=(), modules="", disk=0,
         returns=False):
    """
    Run a script of this folder, or one with a whole path, on each guest.

    options: further options of tools/lab. modules: a folder with further modules for the kernel.
    disk: the mebibytes of DISK. returns: a guest that has lost its power boots again when somebody
    makes the file on.NUMBER in $DISK_FOLDER; that needs a disk.
    """
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        if disk:
            with open(folder / "disk", "wb") as image:
                image.truncate(disk << 20)
            (folder / "starter").write_text(STARTER.format(folder=folder), encoding="ascii")
            (folder / "starter").chmod(0o755)
            options = [*options, "-u", "-k", folder / "starter", "-s", folder]
        if returns:
            (folder / "returns").touch()
        done = subprocess.run(
            [SOURCE / "tools" / "lab", "-n", str(nodes), "-m", memory, "-t", str(seconds), *options,
             "--", "/usr/bin/python3", pathlib.Path(__file__).parent / script, *arguments],
            env={**os.environ, "LAB_MORE_MODULES": modules, "DISK_FOLDER": name}, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            errors="replace", timeout=seconds + 60, check=False)
    print(done.stdout)
    return Run(done.returncode, done.stdout)


# On a guest.

def own_number():
    """The number of this guest, from 1."""
    return int(os.environ["LAB_NODE"])


def keep_folder(name):
    """A folder of this guest that outlives its power. It needs a boot with a disk."""
    folder = pathlib.Path(os.environ["DISK_FOLDER"]) / f"{name}.{own_number()}"
    folder.mkdir(exist_ok=True)
    return folder


class Guest:
    """A guest with an agent. Its methods take and return what XML-RPC can carry."""

    def __init__(self, daemon):
        self.daemon = daemon

    def start(self):
        self.daemon.start()
        return True

    def stop(self):
        self.daemon.stop()
        return True

    def kill(self):
        self.daemon.kill()
        return True

    def set(self, content, seconds=60):
        """Commit, in so much time at most; the error's message, or nothing."""
        try:
            with self.daemon.session(timeout=seconds) as session:
                session.set(content)
        except RpcError as error:
            return error.message
        return ""

    def set_soon(self, content):
        """Begin a commit, and do not wait for its answer."""
        threading.Thread(target=self.set, args=(content,), daemon=True).start()
        return True

    def execute(self, *words):
        """The status and the output of a command. The command noria reaches this guest's agent."""
        if words[0] == "noria":
            done = cli.noria(self.daemon, *words[1:])
            return done.status, done.out + done.err
        done = subprocess.run(words, check=False, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, cwd="/")
        return done.returncode, done.stdout

    def run(self, *words):
        """The standard output of a program that has to succeed."""
        return subprocess.run(words, check=True, capture_output=True, text=True).stdout

    def do(self, *words):
        """The standard output of a command of noria that has to succeed."""
        done = cli.noria(self.daemon, *words)
        assert done.status == 0, done.out + done.err
        return done.out

    def text(self, path):
        return pathlib.Path(path).read_text(encoding="ascii")

    def store(self, path, text):
        """Write a file, and wait until it is on the disk."""
        with open(path, "w", encoding="ascii") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        return True

    def log(self):
        return self.daemon.log()

    def last_words(self):
        """The end of the log, without the requests and the backends that come up."""
        return "\n".join([line for line in self.log().splitlines() if not re.search(
            r" info (netconf|yang|snmp): | notice (ssh|ipvs): | backend \S+ is up$", line)][-50:])

    def lose_power(self, abruptly=False, delay=0.2):
        """
        Switch the guest off, after a delay in which the call is answered. Its script ends well
        first, unless the loss is abrupt: the lab then ends with LOST_POWER, or the guest returns.
        """
        def switch_off():
            if not abruptly:
                if os.fork():
                    os._exit(0)
                time.sleep(0.5)  # the lab notes the end
            ctypes.CDLL(None).reboot(RB_POWER_OFF)
        threading.Timer(delay, switch_off).start()
        return True


def obey(guest=None):
    """Let another guest call the methods of an object, until it calls end()."""
    import xmlrpc.server  # takes a guest half a second, so only where it is needed
    ended = threading.Event()
    server = xmlrpc.server.SimpleXMLRPCServer(("", PORT), logRequests=False, allow_none=True)
    server.register_instance(guest)
    server.register_function(lambda: True, "ping")
    server.register_function(ended.set, "end")
    while not ended.is_set():
        server.handle_request()


def reach(guest, seconds=120):
    """Wait until a guest obeys, by its number or address. A call may then take so many seconds."""
    import xmlrpc.client
    socket.setdefaulttimeout(seconds)
    address = f"10.99.0.{guest}" if isinstance(guest, int) else guest
    proxy = xmlrpc.client.ServerProxy(f"http://{address}:{PORT}", allow_none=True)

    def answers():
        with contextlib.suppress(OSError):
            socket.create_connection((address, PORT), 1).close()
            return proxy.ping()
        return False
    wait_for(answers, f"the guest {address}", 120)
    return proxy


def show_failure(guests, questions):
    """Print what each guest answers to some commands, and the end of its agent's log."""
    for guest in guests:
        with contextlib.suppress(Exception):  # it may have lost its power
            print(*[guest.execute(*question.split())[1][-3000:] for question in questions],
                  guest.last_words(), sep="\n", flush=True)


@contextlib.contextmanager
def commanding(guests, *questions):
    """Command some guests. A failure shows their state. In the end, their scripts end."""
    try:
        yield
    except BaseException:
        show_failure(guests, questions)
        raise
    finally:
        socket.setdefaulttimeout(5)
        for guest in guests:
            with contextlib.suppress(Exception):  # the own guest, or one without power
                guest.end()


def report(step, begun):
    """Report a step as done. It has begun at a time of time.monotonic()."""
    print(f"ok {step}: {time.monotonic() - begun:.1f} s", flush=True)


def play_pair(own, steps, *questions, seconds=120):
    """
    Start the agents of two guests. The first guest calls each step with both guests, and reports
    it by the name of its function.
    """
    own.start()
    if own_number() == 2:
        obey(own)
    else:
        pair = own, reach(2, seconds)
        with commanding(pair, *questions):
            for step in steps:
                begun = time.monotonic()
                step(*pair)
                report(step.__name__, begun)
    own.stop()


def play_scene(name, scene, guests, *questions):
    """Call a function, and report it for check_scene(). Returns whether it has succeeded."""
    print("begin", name, flush=True)
    begun = time.monotonic()
    try:
        scene()
    except Exception:  # the next scene is played all the same
        traceback.print_exc(file=sys.stdout)
        show_failure(guests, questions)
        print(f"failed {name}: see above", flush=True)
        return False
    report(name, begun)
    return True
