"""The drill's hands in a guest: runs commands and reads files for the host.

A request is a line of JSON, [function, arguments...], and so is its answer. A second port leads to
the agent's socket. This program knows no engine. It imports little, as it starts at each boot.
"""

import fcntl
import glob
import json
import os
import select
import signal
import socket
import subprocess
import threading
import time
import traceback
import zlib
from typing import Any, Callable

PORT, AGENT_PORT = 7000, 7001
SOCKET = "/run/noria/netconf.sock"
FREEZE, THAW = 0xC0045877, 0xC0045878  # FIFREEZE and FITHAW of <linux/fs.h>
TIMED_OUT = 124
THREADS = 6  # of each port

children: dict[str, "subprocess.Popen[bytes]"] = {}


def run(command: list[str], text: str, seconds: float) -> tuple[int, str]:
    """Run a command with a text as its input; its status and all its output."""
    # Files, not pipes: a daemon that the command starts may keep them open.
    with open(os.memfd_create("input"), "w+b") as given, \
            open(os.memfd_create("output"), "w+b") as output:
        given.write(text.encode())
        given.seek(0)
        try:
            process = subprocess.Popen(command, stdin=given, stdout=output, stderr=output)
        except OSError as error:
            return 127, str(error)
        with open(os.pidfd_open(process.pid), "rb") as end:
            select.select([end], [], [], seconds)
        status = process.poll()
        if status is None:
            process.kill()
        output.seek(0)
        return TIMED_OUT if status is None else status, output.read().decode(errors="replace")


def spawn(name: str, command: list[str], log: str) -> None:
    """Start a program that stays. Its input is a pipe on which nothing arrives."""
    kill(name, 0)
    with open(log, "ab") as output:
        children[name] = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output,
                                          stderr=output, start_new_session=True)


def kill(name: str, delay: float) -> None:
    """Kill a program of spawn() after a delay."""
    time.sleep(delay)
    if process := children.pop(name, None):
        process.send_signal(signal.SIGKILL)
        process.wait()


def listens(path: str, name: str) -> bool:
    """Wait until a program of spawn() listens on a socket; false if the program has ended."""
    while children[name].poll() is None:
        with socket.socket(socket.AF_UNIX) as client:
            if client.connect_ex(path) == 0:
                return True
        time.sleep(0.1)
    return False


def put(path: str, text: str, mode: int) -> None:
    """Write a file of the system."""
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    os.chmod(path, mode)


def store(point: str, name: str, text: str, checkpoint: bool) -> str:
    """Write a file to a mounted file system and synchronise it; the error, or nothing.

    A checkpoint empties the journal, so that debugfs finds the file on the disk.
    """
    try:
        folder = os.open(point, os.O_RDONLY)
    except OSError as error:
        return str(error)
    try:
        if os.fstat(folder).st_dev == os.stat(os.path.dirname(point)).st_dev:
            return "not mounted"
        with open(os.open(name, os.O_WRONLY | os.O_CREAT, dir_fd=folder), "wb") as file:
            file.write(text.encode())
            file.flush()
            os.fsync(file.fileno())
        os.fsync(folder)
        if checkpoint:
            fcntl.ioctl(folder, FREEZE, 0)
            fcntl.ioctl(folder, THAW, 0)
    except OSError as error:
        return str(error)
    finally:
        os.close(folder)
    return ""


def read(pattern: str) -> dict[str, str]:
    """The texts of the files that match a pattern."""
    texts = {}
    for path in glob.glob(pattern):
        try:
            with open(path, encoding="utf-8", errors="replace") as file:
                texts[path] = file.read()
        except OSError:
            continue
    return texts


def read_mounted(point: str) -> dict[str, Any]:
    """The checksums of the drill's files in a file system, and the percentage that is in use."""
    try:
        sums = {}
        for name in os.listdir(point):
            if name.startswith("file-"):
                with open(f"{point}/{name}", "rb") as file:
                    sums[name] = zlib.crc32(file.read())
        space = os.statvfs(point)
    except OSError as error:
        return {"error": str(error)}
    used = space.f_blocks - space.f_bfree
    return {"files": sums, "used": 100 * used // max(1, used + space.f_bavail)}


def list_mounts(with_files: bool) -> list[dict[str, Any]]:
    """What is mounted below /srv. A file system that does not answer has an error."""
    mounts = []
    for line in read("/proc/self/mounts")["/proc/self/mounts"].splitlines():
        device, point, kind, options = line.split()[:4]
        if not point.startswith("/srv/"):
            continue
        found: dict[str, Any] = {}
        if with_files and kind != "gfs2":
            found = read_mounted(point)
        elif with_files:  # it waits while a lost node is not fenced
            reader = threading.Thread(daemon=True, args=(found, point),
                                      target=lambda into, at: into.update(read_mounted(at)))
            reader.start()
            reader.join(10)
        mounts.append({"device": device, "point": point, "type": kind,
                       "options": options.split(","), **(found or {"error": "not read"})})
    return mounts


def look(patterns: list[str], commands: dict[str, list[str]], with_files: bool) -> dict[str, Any]:
    """All that the checks want to know of this node, in one answer."""
    return {"texts": {path: text for pattern in patterns for path, text in read(pattern).items()},
            "outputs": {name: run(command, "", 60)[1] for name, command in commands.items()},
            "mounts": list_mounts(with_files),
            "children": {name: process.poll() for name, process in list(children.items())}}


FUNCTIONS: dict[str, Callable[..., Any]] = {
    "run": run, "spawn": spawn, "kill": kill, "listens": listens, "put": put, "store": store,
    "look": look}


def relay(one: socket.socket, other: socket.socket) -> None:
    """Pass on what either side sends, until one of them closes."""
    with one, other:
        try:
            while True:
                for source in select.select([one, other], [], [])[0]:
                    if not (data := source.recv(65536)):
                        return
                    (other if source is one else one).sendall(data)
        except OSError:
            return


def serve_agent(connection: socket.socket) -> None:
    """Connect a client on the host with the agent."""
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    agent = socket.socket(socket.AF_UNIX)
    agent.connect_ex(SOCKET)
    relay(connection, agent)


def serve(connection: socket.socket) -> None:
    """Answer the one request of a connection."""
    with connection, connection.makefile("rb") as lines:
        if line := lines.readline():
            name, *arguments = json.loads(line)
            connection.sendall(json.dumps(FUNCTIONS[name](*arguments)).encode() + b"\n")


def accept(listener: socket.socket, handler: Callable[[socket.socket], None]) -> None:
    """Serve connections in the background, by threads that stay: a new one costs much."""
    def work() -> None:
        while True:
            try:
                handler(listener.accept()[0])
            except Exception:
                traceback.print_exc()
    for _ in range(THREADS):
        threading.Thread(target=work, daemon=True).start()


def main() -> None:
    accept(socket.create_server(("", AGENT_PORT)), serve_agent)
    accept(socket.create_server(("", PORT)), serve)
    threading.Event().wait()


if __name__ == "__main__":
    main()
