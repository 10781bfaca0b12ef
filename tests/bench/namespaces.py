"""Network namespaces of their own for what is measured side by side, each with its own table."""

import contextlib
import ctypes
import os
import subprocess
import tempfile

from daemon import Daemon
from figures import load
from ipvs_netlink import Kernel

CLONE_NEWNET = 0x40000000


@contextlib.contextmanager
def namespace():
    """The beginning of a command that is run in a new network namespace."""
    with subprocess.Popen(
            ["unshare", "--net", "sh", "-c", "ip link set lo up && echo up && exec cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        assert holder.stdout.readline() == b"up\n", "a new network namespace"
        yield ("nsenter", "-t", str(holder.pid), "-n")
        holder.stdin.close()


@contextlib.contextmanager
def agent(size, kind=Daemon, fill=load):
    """A noriad with so many virtual servers; where it runs, itself and a session."""
    with namespace() as inside, tempfile.TemporaryDirectory() as folder:
        daemon = kind(folder, prefix=inside).start()
        try:
            with daemon.session(timeout=600) as session:
                fill(session, size)
                yield inside, daemon, session
        finally:
            daemon.stop()


@contextlib.contextmanager
def entered(inside):
    """This thread in that network namespace: sockets opened meanwhile belong there."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/self/ns/net", "rb") as here, open(f"/proc/{inside[2]}/ns/net", "rb") as there:
        assert libc.setns(there.fileno(), CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())
        try:
            yield
        finally:
            assert libc.setns(here.fileno(), CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())


def kernel_in(inside):
    """The kernel's side of IPVS in a namespace."""
    with entered(inside):
        return Kernel()


def table_in(inside):
    """The table of a namespace, as ipvsadm writes it."""
    return sorted(subprocess.run([*inside, "ipvsadm", "-Sn"], check=True, capture_output=True,
                                 text=True).stdout.splitlines())
