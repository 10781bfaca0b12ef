"""Processes of the agent that have no rights, as /proc shows them."""

import contextlib
import os
import pathlib
import signal
import subprocess

from daemon import SANITIZED
from netconf import wait_for


def status_of(pid):
    """The fields of /proc/PID/status; none if the process has ended."""
    try:
        lines = pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()
    except (FileNotFoundError, ProcessLookupError):
        return {}
    return dict(line.split(":\t", 1) for line in lines if ":\t" in line)


def children(pid, name):
    """The processes of a name whose parent a process is."""
    found = []
    for entry in os.listdir("/proc"):
        status = status_of(entry) if entry.isdecimal() else {}
        if status.get("Name") == name and int(status["PPid"]) == pid:
            found.append(int(entry))
    return found


def assert_without_rights(daemon, pid):
    """No capabilities, few system calls, and another user if there can be one."""
    status = status_of(pid)
    assert int(status["CapEff"], 16) == 0
    assert status["NoNewPrivs"] == "1"
    if not SANITIZED:
        assert status["Seccomp"] == "2"
    if os.geteuid() == 0 and "own user" not in daemon.log():
        assert "0" not in status["Uid"].split()


def hold(pid):
    """Stop a process under a debugger, so that it seems to hang. The debugger ends with it."""
    subprocess.run(["setsid", "--fork", "strace", "-qq", "-o", "/dev/null", "-p", str(pid)],
                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=True)
    wait_for(lambda: status_of(pid)["TracerPid"] != "0", "the debugger")
    os.kill(pid, signal.SIGSTOP)


@contextlib.contextmanager
def hanging(daemon, name):
    """A child hangs, and is then killed. Without noria-root, the agent cannot replace it before."""
    [process], [root] = (children(daemon.process.pid, each) for each in (name, "noria-root"))
    os.kill(root, signal.SIGSTOP)
    try:
        hold(process)
        yield process
    finally:
        os.kill(process, signal.SIGKILL)
        os.kill(root, signal.SIGCONT)
