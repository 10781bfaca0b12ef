"""The real servers of varied.py, as one program that lets each health check pass.

The agent takes a new real server out of the kernel if its first check gets no answer. Even checks
that run once a day begin soon: 100 at once, and of 35,000 then one every 2.5 s.
"""

import contextlib
import resource
import selectors
import socket
import subprocess
import sys
from collections.abc import Iterable, Iterator

NETWORKS = ("10.0.0.0/8", "2001:db8:a::/48")
REPLY = b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"


@contextlib.contextmanager
def answering(ports: Iterable[int]) -> Iterator[None]:
    """Meanwhile, all real servers are local addresses, and listen on these ports."""
    with contextlib.ExitStack() as stack:
        for network in NETWORKS:
            route = ["local", network, "dev", "lo"]
            subprocess.run(["ip", "route", "add", *route], check=True)
            stack.callback(subprocess.run, ["ip", "route", "delete", *route], check=True)
        process = stack.enter_context(subprocess.Popen(
            [sys.executable, __file__, *map(str, ports)], stdout=subprocess.PIPE))
        stack.callback(process.kill)
        assert process.stdout and process.stdout.readline(), "the real servers do not listen"
        yield


def serve(ports: Iterable[int]) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
    selector = selectors.DefaultSelector()

    def accept(listener: socket.socket) -> None:
        selector.register(listener.accept()[0], selectors.EVENT_READ, answer)

    def answer(client: socket.socket) -> None:
        selector.unregister(client)
        with client, contextlib.suppress(OSError):  # a TCP check just leaves
            if client.recv(4096):
                client.sendall(REPLY)

    for port in ports:
        selector.register(socket.create_server(("", port), family=socket.AF_INET6,
                                               dualstack_ipv6=True), selectors.EVENT_READ, accept)
    print("listening", flush=True)
    while True:
        for key, _ in selector.select():
            key.data(key.fileobj)


if __name__ == "__main__":
    serve(map(int, sys.argv[1:]))
