"""The uniform table of the benchmarks of single changes and walks, and the time of a start."""

import os
import socket
import time

from netconf import Session, real, server, servers


def load(session, count, port=80):
    """count virtual servers with 4 real servers each, in one commit; the seconds it took."""
    config = servers("".join(
        server(f"s{i:05}", "".join(real(f"10.{i >> 8}.{i & 255}.{r}", 80) for r in range(1, 5)),
               f"192.{i >> 16}.{i >> 8 & 255}.{i & 255}", port) for i in range(count)))
    start = time.perf_counter()
    session.set(config)
    return time.perf_counter() - start


def first_reply(daemon):
    """
    Seconds from the start of the program to the first NETCONF reply. It is asked for when the agent
    says that it is ready: to try again and again would take the guest's only processor from it.
    """
    path = daemon.folder / "notify"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notices:
        notices.bind(str(path))
        notices.settimeout(120)
        os.environ["NOTIFY_SOCKET"] = str(path)
        start = time.perf_counter()
        daemon.start(wait=False)
        del os.environ["NOTIFY_SOCKET"]
        while b"READY=1" not in notices.recv(4096):
            pass
        with Session(daemon.socket) as session:
            session.rpc('<get-config><source><running/></source><filter type="subtree"/>'
                        "</get-config>")
            seconds = time.perf_counter() - start
    path.unlink()
    return seconds
