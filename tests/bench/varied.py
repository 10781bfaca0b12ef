"""The varied configuration that the benchmarks of load, start, memory and size use.

A virtual server has 2 to 12 real servers with weights, one of five schedulers and one of three
methods. Half of them use IPv6, half have thresholds, half a health check, and half a description.
Each is drawn from a seed and its number, so a small configuration is the beginning of a large one.
"""

import collections
import functools
import random
import re
import subprocess
from collections.abc import Sequence
from typing import NamedTuple

from health import check, health
from netconf import real, server, servers

SEED = 1
SCHEDULERS = ("rr", "wrr", "lc", "wlc", "sed")
METHODS = {"nat": "-m", "dr": "-g", "tun": "-i"}  # with the flags of ipvsadm
PORTS = (25, 80, 443, 993, 3306, 8080)
HEAVIEST = 100  # a benchmark that changes a weight takes a higher one
# With these times, no real server is down before a day is over. But after a commit, the kernel has
# them all only if their first checks are answered: see varied_servers.py.
SELDOM = "<delay-loop>86400</delay-loop><delay-before-retry>86400</delay-before-retry>"


class Real(NamedTuple):
    address: str
    port: int
    weight: int
    upper: int  # thresholds; 0: none
    lower: int


class Virtual(NamedTuple):
    name: str
    address: str
    port: int
    scheduler: str
    method: str
    description: str
    check: str  # the XML of its kind
    reals: list[Real]


@functools.cache
def virtual(number: int) -> Virtual:
    """The virtual server with a number from 0 to 999,999."""
    draw = random.Random(SEED << 32 | number)
    ipv6, limited, checked, described = (draw.random() < 0.5 for _ in range(4))
    port, method = draw.choice(PORTS), draw.choice(list(METHODS))
    real_port = draw.choice((port, 8000 + number % 1000)) if method == "nat" else port

    def address(net: int, host: int) -> str:
        if ipv6:
            return f"2001:db8:{net:x}::{(host >> 15) + 1:x}:{host & 0x7fff:x}"
        return f"{net}.{host >> 16}.{host >> 8 & 255}.{host & 255}"

    def one_real(at: int) -> Real:
        upper = draw.randrange(100, 10000) if limited else 0
        return Real(address(10, 16 * number + at), real_port, draw.randint(1, HEAVIEST), upper,
                    upper * 3 // 4)

    kind = draw.choice(("<tcp/>", f"<http><url><path>/health/{number}</path></url></http>"))
    return Virtual(f"s{number:06}", address(192, number), port, draw.choice(SCHEDULERS), method,
                   f"Service {number} of customer {draw.randrange(1000)}" if described else "",
                   kind if checked else "",
                   [one_real(at) for at in range(1, draw.randint(2, 12) + 1)])


def _first(count: int, last_weight: int) -> list[Virtual]:
    return [one._replace(reals=[*one.reals[:-1], one.reals[-1]._replace(weight=last_weight)])
            if last_weight else one for one in map(virtual, range(count))]


def _leaf(name: str, value: object) -> str:
    return f"<{name}>{value}</{name}>" if value else ""


def _element(one: Virtual) -> str:
    reals = "".join(real(each.address, each.port, _leaf("weight", each.weight)
                         + _leaf("upper-threshold", each.upper)
                         + _leaf("lower-threshold", each.lower)) for each in one.reals)
    checks = health(SELDOM + check("alive", one.check)) if one.check else ""
    return server(one.name, _leaf("description", one.description)
                  + _leaf("scheduler", one.scheduler) + _leaf("forwarding-method", one.method)
                  + reals + checks, one.address, one.port)


def configuration(count: int, last_weight: int = 0) -> str:
    """The XML of the first so many. With last_weight, the last real server of each has that."""
    return servers("".join(map(_element, _first(count, last_weight))))


def passing(count: int) -> str:
    """An edit after which their checks pass at once, so that all is well."""
    checks = health("<warmup>0</warmup>" + check("alive", "<on/>"))
    return servers("".join(server(one.name, checks) for one in _first(count, 0) if one.check))


def real_count(count: int) -> int:
    """How many real servers they have."""
    return sum(len(virtual(number).reals) for number in range(count))


def real_ports(count: int) -> set[int]:
    return {virtual(number).reals[0].port for number in range(count)}


def in_real(number: int, content: str, at: int = -1) -> str:
    """The element of a virtual server that names one of its real servers, with some content."""
    one = virtual(number)
    return server(one.name, real(one.reals[at].address, one.reals[at].port, content))


def weighted(number: int, weight: int, at: int = -1) -> str:
    return in_real(number, _leaf("weight", weight), at)


def endpoint(address: str, port: int) -> str:
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


def table(count: int, last_weight: int = 0) -> list[str]:
    """The kernel's table of a configuration, as lines for ipvsadm-restore."""
    lines = []
    for one in _first(count, last_weight):
        service = f"-t {endpoint(one.address, one.port)}"
        lines.append(f"-A {service} -s {one.scheduler}")
        lines += [f"-a {service} -r {endpoint(each.address, each.port)} {METHODS[one.method]} "
                  f"-w {each.weight} -x {each.upper} -y {each.lower}" for each in one.reals]
    return lines


def check_kernel(count: int, last_weight: int = 0, inside: Sequence[str] = ()) -> None:
    """Fail unless the kernel has that table. 'ipvsadm -Sn' does not print thresholds."""
    def lines(*options: str) -> list[str]:
        return subprocess.check_output([*inside, "ipvsadm", *options], text=True).splitlines()

    wanted = table(count, last_weight)
    odd = ({line.removesuffix(" --tun-type ipip") for line in lines("-Sn")}
           ^ {line.split(" -x ")[0] for line in wanted})
    assert not odd, f"the kernel's table differs in {len(odd)} lines: {sorted(odd)[:4]}"
    held = [line.split()[1:4] for line in lines("-Ln", "--thresholds")[3:] if "->" in line]
    reals = [line.split() for line in wanted if line.startswith("-a")]
    assert sorted(held) == sorted([words[4], words[-3], words[-1]] for words in reals), "thresholds"


def check_stored(stored: str, count: int) -> None:
    """Fail unless the reply to a get-config of all virtual servers has each element that is set."""
    def elements(xml: str) -> collections.Counter[str]:
        inside = xml[xml.index("<virtual-server>"):xml.rindex("</virtual-server>")]
        return collections.Counter(re.findall(r"<([a-z-]+)", inside))

    held, wanted = elements(stored), elements(configuration(count))
    assert held == wanted, f"the agent lacks {wanted - held}, and has {held - wanted} too many"
