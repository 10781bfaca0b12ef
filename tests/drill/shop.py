"""The service of the scene 'pair', and its client.

The server runs in a guest, with its working directory on the volume. It answers a request only
after it has written the request to the volume.
"""

import os
import socket

PORT = 7080
SIZE = 16  # octets of a request


def is_served(address: str) -> bool:
    """Send one request."""
    request = os.urandom(SIZE)
    try:
        with socket.create_connection((address, PORT), 3) as connection:
            connection.sendall(request)
            return connection.recv(SIZE) == request
    except OSError:
        return False


def store(request: bytes) -> bytes:
    """The file is overwritten in place, so that a full file system takes the request, too."""
    with open(os.open("request", os.O_RDWR | os.O_CREAT | os.O_DSYNC), "r+b", 0) as file:
        file.write(request)
        return os.pread(file.fileno(), SIZE, 0)


def main() -> None:
    listener = socket.create_server(("", PORT))
    while True:
        try:
            with listener.accept()[0] as connection:
                connection.settimeout(3)
                connection.sendall(store(connection.recv(SIZE)))
        except OSError:
            continue


if __name__ == "__main__":
    main()
