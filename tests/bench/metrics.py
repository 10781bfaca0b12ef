"""Metrics at size: what sampling, a scrape, and a commit beside scrapes take.

    metrics-scrape  of 10,000 x 4, from the request to the last octet, and a commit of one weight
                    beside it; of the agent alone, on this machine
    metrics         processor time of the whole agent with about 200,000 series, of one core; and
                    that for one walk of KEEPALIVED-MIB's virtual servers and one scrape of
                    1,000 x 4, over that of keepalived and its snmpd for their walk

Each ends with a line 'ratio R'. Run by tools/bench; the second on a kernel with ip_vs.
"""

import itertools
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon  # noqa: E402
from figures import load  # noqa: E402
from ipvs import LARGE, MIDDLE, REALS, SMALL, reals  # noqa: E402
from namespaces import agent  # noqa: E402
from netconf import real, server, servers, wait_for  # noqa: E402
from pairs import PAIRS, Ratio, conclude, in_turn, spread  # noqa: E402
from scale import scaled  # noqa: E402
from snmp_walk import keepalived, wait_until_served, walk  # noqa: E402
from usage import processor_time  # noqa: E402

METRICS = "urn:noria:yang:noria-metrics"
PORT = 9830
HALF = scaled(5000, 50)  # x 4: about 200,000 series
PART = 3000  # variables of keepalived's walk, which takes minutes and is as slow from end to end
PIECE = 1 << 16  # octets that the client takes at once
COMMITS, WATCHED = 15, scaled(20, 1)


def serve(session):
    session.set(f'<metrics xmlns="{METRICS}"><openmetrics><enabled>true</enabled>'
                f"<port>{PORT}</port></openmetrics></metrics>")


class Client:
    """Scrapes an agent in its network namespace."""

    def __init__(self, inside=()):
        command = [*inside, sys.executable, __file__, "client"]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True)

    def scrape(self):
        """The size and the lines of one answer, and the seconds until its last octet."""
        print("scrape", file=self.process.stdin, flush=True)
        size, lines, took = self.process.stdout.readline().split()
        return int(size), int(lines), float(took)

    def wait_for(self, least):
        """Wait until so many lines come, for a sampling after the load; how many they are."""
        return wait_for(lambda: (lines := self.scrape()[1]) > least and lines, "a sampling", 120)

    def close(self):
        self.process.communicate()


def serve_client():
    """What runs in the namespace: for each line of input, a scrape.

    It stands for another machine, so it takes the processors of this one only where the agent and
    its other clients leave them, and never for long: the kernel lets nobody in before a call ends.
    """
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    buffer = bytearray(64 << 20)
    for _ in sys.stdin:
        begun, size = time.perf_counter(), 0
        with socket.create_connection(("127.0.0.1", PORT)) as client, memoryview(buffer) as view:
            client.sendall(b"GET /metrics HTTP/1.0\r\n\r\n")
            while part := client.recv_into(view[size:size + PIECE]):
                size += part
        took = time.perf_counter() - begun
        print(size, buffer.count(b"\n", 0, size), took, flush=True)


def change(session, weight):
    """Seconds of the commit of one weight."""
    begun = time.perf_counter()
    session.set(servers(server(f"s{MIDDLE:05}",
                               real(reals(MIDDLE)[-1], 80, f"<weight>{weight}</weight>"))))
    return time.perf_counter() - begun


def bench_sampling():
    with agent(HALF) as (inside, daemon, session):
        serve(session)
        client = Client(inside)
        lines = client.wait_for(HALF * REALS * 9)
        before = processor_time(daemon.process.pid)
        time.sleep(WATCHED)  # the time that is measured
        took = processor_time(daemon.process.pid) - before
        client.close()
    print(f"metrics: {lines} series sampled every 10 s: {100 * took / WATCHED:.2f} % of a core "
          "(5 at most)", flush=True)


def bench_scrape():
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder, null="all").start()
        with daemon.session(timeout=600) as session:
            load(session, LARGE)
            serve(session)
            client = Client()
            client.wait_for(LARGE * REALS * 9)
            took = []
            before = processor_time(daemon.process.pid)
            for _ in range(PAIRS):
                time.sleep(1.1)  # longer than scrapes share what was made for one
                size, lines, seconds = client.scrape()
                took.append(seconds)
            processor = (processor_time(daemon.process.pid) - before) / PAIRS
            print(f"metrics: scrape of {LARGE} x {REALS}, {lines} lines, {size >> 20} MiB: "
                  f"{spread(took)}, 150 at most; {1000 * processor:.0f} ms of processor "
                  "time", flush=True)
            bench_commit(session, client)
            client.close()
        daemon.stop()


def bench_commit(session, client):
    """Commits alone, and just after a scrape was begun, in turn."""
    weights = itertools.count(2)

    def alone():
        time.sleep(1.1)  # as long as before the other one, for the processor's caches
        return change(session, next(weights))

    def beside():
        time.sleep(1.1)  # longer than scrapes share what was made for one
        thread = threading.Thread(target=client.scrape)
        thread.start()
        seconds = change(session, next(weights))
        thread.join()
        return seconds

    took = in_turn({"alone": alone, "beside": beside}, COMMITS)
    print(f"metrics: commit of a weight:       {spread(took['alone'])}")
    print(f"metrics: the same beside a scrape: {spread(took['beside'])}")
    conclude("metrics: beside a scrape over alone", Ratio(took["beside"], took["alone"]), 1.2)


def oldest(name):
    """The first process of a program."""
    return int(subprocess.run(["pgrep", "-o", "-x", name], check=True, capture_output=True).stdout)


def bench_ratio():
    """Processor time of a walk and a scrape, over that of keepalived's walk."""
    with agent(SMALL) as (inside, daemon, session), keepalived() as (other, other_port):
        serve(session)
        wait_until_served(inside, daemon.snmp_port)
        client = Client(inside)
        client.wait_for(SMALL * REALS * 9)
        peers = oldest("keepalived"), oldest("snmpd")
        _, count = walk(inside, daemon.snmp_port, 1000000)

        def by_agent():
            before = processor_time(daemon.process.pid)
            walk(inside, daemon.snmp_port, 1000000)
            client.scrape()
            return processor_time(daemon.process.pid) - before

        def by_keepalived():
            before = sum(map(processor_time, peers))
            _, part = walk(other, other_port, PART)
            return (sum(map(processor_time, peers)) - before) * count / part

        ours, theirs = in_turn({"noriad": by_agent, "keepalived": by_keepalived}).values()
        client.close()
    print(f"metrics: processor time of a walk of {count} variables and a scrape of {SMALL} x "
          f"{REALS}: {spread(ours)}")
    print(f"metrics: keepalived's walk alone, by its first {PART}: {spread(theirs)}")
    conclude("metrics: over keepalived", Ratio(ours, theirs), 0.1)


BENCHES = {"metrics": (bench_sampling, bench_ratio), "metrics-scrape": (bench_scrape,)}


if __name__ == "__main__":
    if sys.argv[1:] == ["client"]:
        serve_client()
    else:
        for bench in BENCHES[sys.argv[1]]:
            bench()
