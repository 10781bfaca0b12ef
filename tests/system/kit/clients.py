"""A client with lasting connections, and a server that tells it who answers."""

import contextlib
import socket
import threading

from kit.hosts import entered, socket_in

# It answers each message to the ports 80 and 443 with its host's name.
SERVER = """
import select, socket
listeners = [socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True)
             for port in (80, 443)]
watched = list(listeners)
print(flush=True)
while True:
    for ready in select.select(watched, [], [])[0]:
        try:
            if ready in listeners:
                watched.append(ready.accept()[0])
                continue
            if ready.recv(64) and ready.send(socket.gethostname().encode()):
                continue
        except OSError:
            pass
        watched.remove(ready)
        ready.close()
"""
PATIENCE = 30  # seconds for a handshake or an answer


def ask(connection):
    """The name of the server that answers, or "" if the connection has failed."""
    try:
        connection.send(b"?")
        return connection.recv(64).decode()
    except OSError:
        return ""


class Client(contextlib.ExitStack):
    """TCP connections from a host to one port. They end with the context."""

    def __init__(self, host, address, port=80, source=None):
        super().__init__()
        self.host, self.server, self.source = host, (address, port), source and (source, 0)
        self.connections, self.lock = [], threading.Lock()
        self.pause = 0.4  # seconds between the messages of keep_busy()

    def connect(self, count=1):
        """Add connections, which send nothing yet."""
        for _ in range(count):
            with entered(self.host):
                connection = socket.create_connection(self.server, PATIENCE, self.source)
            self.connections.append(self.enter_context(connection))
        return self

    def knock(self, count):
        """Send single SYNs, as forged clients do."""
        for _ in range(count):
            with socket_in(self.host) as connection:
                connection.setblocking(False)
                connection.connect_ex(self.server)

    def ask(self):
        """The name of each connection's server. All have to answer."""
        with self.lock:
            names = list(map(ask, self.connections))
        assert all(names), "a connection has failed"
        return names

    def open(self, count=24):
        """Add connections, and ask() all."""
        return self.connect(count).ask()

    def leave(self, name):
        """Close the connections to one server, and ask() the others."""
        for connection, server in zip(list(self.connections), self.ask()):
            if server == name:
                self.connections.remove(connection)
                connection.close()
        return self.ask()

    def count(self):
        """The number of connections that still work. A failed one never counts again."""
        with self.lock:
            for connection in [each for each in self.connections if not ask(each)]:
                self.connections.remove(connection)
            return len(self.connections)

    def keep_busy(self, count=8):
        """Add connections, which send until the end. Returns count()."""
        def send():
            while not ended.wait(self.pause):
                self.count()
        self.connect(count)
        ended = threading.Event()
        threading.Thread(target=send, daemon=True).start()
        self.callback(ended.set)
        return self.count()
