"""Many TCP connections through a director with keep-connections, each made by one raw packet."""

import contextlib
import socket
import struct
import threading
import time

from kit.hosts import entered
from kit.vrrp_nodes import REAL
from netconf import wait_for
from sync_table import read_lines
from vrrp import ADDRESS, run

IDLE_PORT, SHORT_PORT = 80, 81
ACK, RST = 0x10, 0x04
REQUEST = bytes(200)  # The agent would take a series of small packets for unanswered SYNs.


def count_flows(namespace, port):
    """The entries of the real servers with this port."""
    return sum(int(words[-1]) + int(words[-2]) for words in read_lines(namespace, "ip_vs")[3:]
               if words[0] == "->" and words[1].endswith(f":{port:04X}"))


class Flows:
    """Numbered clients behind a host on the director's link. Their real server never answers."""

    def __init__(self, host, director):
        self.director, self.idle, self.short = director, 0, 0
        run("ip", "-n", director, "neighbour", "replace", REAL, "lladdr", "02:00:00:00:00:21",
            "dev", "eth0")
        with entered(host):
            self.socket = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)

    def close(self):
        self.socket.close()

    def send(self, number, port, flags):
        ip = struct.pack("!BxH4xBB2xI4s", 0x45, 40 + len(REQUEST), 64, socket.IPPROTO_TCP,
                         0xc6120001 + number % 60013, socket.inet_aton(ADDRESS))
        tcp = struct.pack("!HH8xBBH4x", 1024 + number % 50021, port, 5 << 4, flags, 1000)
        self.socket.sendto(ip + tcp + REQUEST, (ADDRESS, 0))

    def add_idle(self, count):
        for number in range(self.idle, self.idle + count):
            self.send(number, IDLE_PORT, ACK)
            if not number:
                wait_for(lambda: count_flows(self.director, IDLE_PORT), "the link and ARP")
        self.idle += count
        wait_for(lambda: count_flows(self.director, IDLE_PORT) == self.idle, "the entries")

    @contextlib.contextmanager
    def come_and_go(self, rate):
        """So many short flows a second. The entry of each expires after ten seconds."""
        def play():
            while not ended.wait(0.02):
                while self.short < first + rate * (time.monotonic() - began):
                    self.send(self.short, SHORT_PORT, ACK)
                    self.send(self.short, SHORT_PORT, RST)
                    self.short += 1

        ended, first, began = threading.Event(), self.short, time.monotonic()
        thread = threading.Thread(target=play)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()
