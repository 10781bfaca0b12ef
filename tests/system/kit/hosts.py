"""Hosts that are network namespaces, and the programs and sockets in them.

A function takes a Host, or the name that `ip netns` has for a namespace.
"""

import contextlib
import ctypes
import os
import socket
import subprocess

CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)


@contextlib.contextmanager
def entered(host):
    """The sockets and programs that this thread begins meanwhile are in the host's network."""
    own = "/proc/thread-self/ns/net"
    path = own if not host else f"/run/netns/{host}" if isinstance(host, str) else \
        f"/proc/{host.holder.pid}/ns/net"
    with open(own, "rb") as here, open(path, "rb") as there:
        assert LIBC.setns(there.fileno(), CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())
        try:
            yield
        finally:
            assert LIBC.setns(here.fileno(), CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())


def socket_in(host, *kind):
    with entered(host):
        return socket.socket(*kind)


def start_python(host, text, *arguments):
    """Start a program with pipes for its input and its output. The caller ends it."""
    prefix = ["ip", "netns", "exec", host] if isinstance(host, str) else host.prefix
    return subprocess.Popen([*prefix, "/usr/bin/python3", "-Sc", text, *map(str, arguments)],
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


@contextlib.contextmanager
def program(host, text, *arguments):
    """A program of start_python() that runs meanwhile. Its first line says that it is ready."""
    with start_python(host, text, *arguments) as process:
        try:
            assert process.stdout.readline(), "the program has ended"
            yield process
        finally:
            process.kill()


class Host:
    """A network and a host name, which last as long as a process that holds them."""

    def __init__(self, name):
        self.holder = subprocess.Popen(
            ["unshare", "--net", "--uts", "sh", "-c",
             'echo "$0" > /proc/sys/kernel/hostname || hostname "$0"; echo; exec cat', name],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.holder.stdout.readline(), "no namespaces"
        self.prefix = ["nsenter", "--target", str(self.holder.pid), "--net", "--uts"]
        self.programs = contextlib.ExitStack()

    def ip(self, *lines):
        subprocess.run([*self.prefix, "ip", "-batch", "-"], input="\n".join(lines), text=True,
                       check=True)

    def run(self, *command):
        """The output of a command that has to succeed."""
        return subprocess.run([*self.prefix, *command], check=True, capture_output=True,
                              text=True, timeout=120).stdout

    def shell(self, text):
        return self.run("sh", "-ec", text)

    def start(self, text, *arguments):
        """A program() that ends with the host at the latest."""
        return self.programs.enter_context(program(self, text, *arguments))

    def end(self):
        self.programs.close()
        self.holder.communicate()
