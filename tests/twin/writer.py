"""The client of a service that keeps data. It sends numbered records, and notes each answer."""

import contextlib
import itertools
import socket
import threading
import time

from cluster_nodes import KIND
from namespaces import entered
from records import PORT
from switch import Host


class Writer(Host):
    """This one speaks with records.py. For another service, replace send() and list_stored()."""

    pause = 0.25  # seconds between two records
    noticed = 2  # seconds; a shorter wait is no outage

    def __init__(self, switch, server=KIND.virtual):
        super().__init__(switch, "client", "outside", [KIND.client], KIND)
        self.server = server
        self.acknowledged = []  # the number and the time of each
        threading.Thread(target=self.write, daemon=True).start()

    def ask(self, line, seconds):
        with socket.create_connection((self.server, PORT), seconds) as connection:
            connection.sendall(line)
            return connection.makefile("rb").read()

    def send(self, number):
        """Whether the service acknowledges a record. An OSError means that it does not."""
        return self.ask(b"%d\n" % number, 1) == b"%d\n" % number

    def list_stored(self):
        return [int(word) for word in self.ask(b"all\n", 30).replace(b"\0", b" ").split()]

    def write(self):
        with entered(self.inside):
            for number in itertools.count():
                with contextlib.suppress(OSError):
                    if self.send(number):
                        self.acknowledged.append((number, time.monotonic()))
                time.sleep(self.pause)

    def find_outages(self, since, longer_than=None):
        """The beginning and the end of each outage that ended after a moment, or still lasts."""
        times = [*(moment for _, moment in self.acknowledged), time.monotonic()]
        return [(start, end) for start, end in itertools.pairwise(times)
                if end > since and end - start > (longer_than or self.noticed)]

    def is_served(self, seconds=0):
        return self.acknowledged and not self.find_outages(time.monotonic() - seconds - self.pause)

    def count_lost(self):
        numbers = {number for number, _ in self.acknowledged}
        with entered(self.inside):
            return len(numbers - set(self.list_stored()))
