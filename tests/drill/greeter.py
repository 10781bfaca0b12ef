"""A service that tells each client the name of its node: greeter.py PORT DELAY

It runs in a guest, and begins to listen after DELAY seconds.
"""

import contextlib
import os
import socket
import sys
import time


def main(port: str, delay: str) -> None:
    time.sleep(float(delay))
    listener = socket.create_server(("", int(port)))
    while True:
        with contextlib.suppress(OSError), listener.accept()[0] as connection:
            connection.sendall(os.uname().nodename.encode())


if __name__ == "__main__":
    main(*sys.argv[1:])
