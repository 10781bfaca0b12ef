"""A web client that asks all the time: client.py ADDRESS.

It keeps some connections open, and makes a new one for each further request. Each request is a line
of the output: who has asked ('new', 'kept0', ...), and 'ok', 'late' or 'failed' with the error.
"""

import contextlib
import os
import select
import socket
import sys
import threading
import time

KEPT = 4
# Waits are counted in ticks, so that a pause of the whole guest counts as one.
TICK = 0.25
LATE = 11  # ticks; less than an election of VRRP takes
GIVE_UP = 80


def wait(connection, event, limit):
    """The ticks until an event."""
    poll = select.poll()
    poll.register(connection, event)
    for ticks in range(limit):
        if poll.poll(1000 * TICK):
            return ticks
    raise TimeoutError("no answer")


def ask(connection, limit):
    """The ticks until the answer to one request."""
    ticks = wait(connection, select.POLLOUT, limit)
    connection.send(b"HEAD / HTTP/1.1\r\nHost: web\r\n\r\n")
    ticks += wait(connection, select.POLLIN, limit - ticks)
    if not connection.recv(4096).startswith(b"HTTP/1.1 200"):
        raise ConnectionError("closed")
    return ticks


def report(name, result):
    os.write(1, f"{name} {result} {time.strftime('%T')}\n".encode())
    time.sleep(TICK if name == "new" else KEPT * TICK)


def run(name, address):
    while True:
        try:
            with socket.socket() as connection:
                connection.setblocking(False)
                with contextlib.suppress(BlockingIOError):
                    connection.connect((address, 80))
                while name != "new":
                    report(name, "ok" if ask(connection, GIVE_UP) < LATE else "late")
                ask(connection, LATE)
            report(name, "ok")
        except OSError as error:
            report(name, f"failed ({error})")


if __name__ == "__main__":
    for number in range(KEPT):
        threading.Thread(target=run, args=(f"kept{number}", sys.argv[1]), daemon=True).start()
    run("new", sys.argv[1])
