"""The service of the cluster's twin, in a guest: records.py FILE

A client sends a number in a line, and gets it back when it is on the disk. To the line "all", the
service answers with the whole file.
"""

import os
import socket
import sys

PORT = 7100


def main(path):
    records = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND)
    listener = socket.create_server(("", PORT))
    while True:
        with listener.accept()[0] as client:
            try:
                client.settimeout(2)
                line = client.recv(64)
                if line == b"all\n":
                    client.sendall(os.pread(records, 1 << 24, 0))
                elif line.endswith(b"\n"):
                    os.write(records, line)
                    os.fsync(records)
                    client.sendall(line)
            except (ConnectionError, TimeoutError):
                continue


if __name__ == "__main__":
    main(sys.argv[1])
