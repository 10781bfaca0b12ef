"""A machine made of namespaces: its own network, files and name, and the processes there."""

import contextlib
import os
import pathlib
import signal
import subprocess
import time


class Machine:
    """Its first process keeps the namespaces until end()."""

    def __init__(self, folder, netns, name, script):
        """The network namespace is there; the script (sh) makes its files, with /run empty."""
        self.folder, self.netns, self.name = pathlib.Path(folder), netns, name
        script = " && ".join(["mount --make-rprivate /", "mount -t tmpfs tmpfs /run", *script,
                              f"hostname {name}", "echo ready", "exec sleep infinity"])
        self.holder = subprocess.Popen(  # pylint: disable=consider-using-with
            ["ip", "netns", "exec", netns, "unshare", "-m", "-u", "sh", "-c", script],
            stdout=subprocess.PIPE, stdin=subprocess.DEVNULL)
        assert self.holder.stdout.readline() == b"ready\n"
        self.prefix = ["nsenter", "-t", str(self.holder.pid), "-n", "-m", "-u", "--"]

    def run(self, *command, check=True, **options):
        """Run a program there; return what it prints."""
        return subprocess.run([*self.prefix, *command], check=check, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=90, **options).stdout

    def begin(self, *command):
        """Start a program that goes on."""
        with open(self.folder / f"{self.name}.log", "ab") as log:
            return subprocess.Popen([*self.prefix, *command],  # pylint: disable=consider-using-with
                                    stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                    start_new_session=True)

    def pids(self, word=""):
        """Its processes whose name holds a word, without the one that keeps the namespaces."""
        found = []
        for pid in subprocess.run(["ip", "netns", "pids", self.netns], check=True,
                                  capture_output=True, text=True).stdout.split():
            try:
                name = pathlib.Path(f"/proc/{pid}/comm").read_text(errors="replace")
            except OSError:
                continue
            if word in name and int(pid) != self.holder.pid:
                found.append(int(pid))
        return found

    def signal(self, number, word=""):
        for pid in self.pids(word):
            try:
                os.kill(pid, number)
            except ProcessLookupError:
                pass

    def end(self):
        while self.pids():  # some may be starting others
            self.signal(signal.SIGKILL)
            time.sleep(0.05)
        self.holder.kill()
        self.holder.wait(30)
        self.holder.stdout.close()
        subprocess.run(["ip", "netns", "delete", self.netns], check=True)


@contextlib.contextmanager
def hanging(node, program):
    node.signal(signal.SIGSTOP, program)
    try:
        yield
    finally:
        node.signal(signal.SIGCONT, program)
