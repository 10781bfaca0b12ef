"""The configuration that several benchmarks load, and the time of a start."""

import statistics
import time

from netconf import Session, real, server, servers


def load(session, count):
    """count virtual servers with 4 real servers each, in one commit; the seconds it took."""
    config = servers("".join(
        server(f"s{i:05}", "".join(real(f"10.{i >> 8}.{i & 255}.{r}", 80) for r in range(1, 5)),
               f"192.{i >> 16}.{i >> 8 & 255}.{i & 255}", 80) for i in range(count)))
    start = time.perf_counter()
    session.set(config)
    return time.perf_counter() - start


def milliseconds(seconds):
    return f"{statistics.median(seconds) * 1000:8.2f} ms (of {len(seconds)}, "\
           f"{min(seconds) * 1000:.2f} to {max(seconds) * 1000:.2f})"


def first_reply(daemon):
    """Seconds from the start of the program to the first NETCONF reply."""
    start = time.perf_counter()
    daemon.start(wait=False)
    while True:
        try:
            with Session(daemon.socket) as session:
                session.rpc("<get-config><source><running/></source>"
                            '<filter type="subtree"/></get-config>')
                return time.perf_counter() - start
        except (OSError, EOFError):
            assert daemon.process.poll() is None, daemon.log()
            time.sleep(0.001)  # until it answers
