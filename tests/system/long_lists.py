"""A virtual server with one long list, and the processor time of what users do with it."""

import contextlib
import itertools
import resource
import time

from health import check, health
from netconf import real, server, servers

CPUCLOCK_SCHED = 2  # in the identifier of a process's clock, as clock_getcpuclockid(3) makes it
WEIGHTS = itertools.count(2)
FIRST = "127.1.0.0"  # the real server whose weight changes
RARE_CHECK = health(check("c", "<tcp/>", "<delay-loop>3600</delay-loop><warmup>3600</warmup>"))
NAT = "<forwarding-method>nat</forwarding-method>"


def octets(count):
    return (f"{number >> 8}.{number & 255}" for number in range(count))


def reals(count):
    return "".join(real(f"127.1.{end}", 80) for end in octets(count))


def web(content, port=80):
    return server("web", content, "192.0.2.80", port)


# Virtual servers by the length of the list.
SHAPES = {
    "real servers": lambda count: web(reals(count)),
    "checked real servers": lambda count: web(NAT + reals(count) + RARE_CHECK, 8080),
    "allowed clients": lambda count: web(reals(1) + "".join(
        f"<allowed-client>10.{end}.0/24</allowed-client>" for end in octets(count))),
    "members": lambda count: server("web", reals(1) + "".join(
        f"<member><name>m{end}</name><address>10.2.{end}</address><port>80</port></member>"
        for end in octets(count))),
    "virtual servers": lambda count: web(reals(1)) + "".join(
        server(f"s{end}", reals(2), f"10.2.{end}", 80) for end in octets(count)),
}


def set_weight(session):
    """Commit a weight that the real server has not had yet, and return it."""
    weight = next(WEIGHTS)
    session.set(servers(server("web", real(FIRST, 80, f"<weight>{weight}</weight>"))))
    return weight


def spent(daemon):
    """Seconds of processor time: of the agent, and of this program's children that have ended."""
    seconds = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    with contextlib.suppress(OSError):  # the agent has ended
        seconds += time.clock_gettime(~daemon.process.pid << 3 | CPUCLOCK_SCHED)
    return seconds


def cost(daemon, work):
    """Seconds of processor time for a function, with what the agent does right after its answer."""
    before = spent(daemon)
    work()
    last = spent(daemon)
    for _ in range(100):
        time.sleep(0.03)  # to see whether the agent still computes
        former, last = last, spent(daemon)
        if last - former < 0.002:
            break
    return last - before
