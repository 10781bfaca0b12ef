"""What reads cost beside 10,000 varied virtual servers whose checks pass.

    reads.py [kernel]

Virtual servers are the null backend's, or with 'kernel' those of IPVS, which have far more state.
The last line is 'ratio R': a read of one leaf of each virtual server over a full read, for the
costliest of RESTCONF's fields, a subtree filter and an XPath.
"""

import concurrent.futures
import functools
import pathlib
import re
import socket
import ssl
import sys
import tempfile
import time
from collections.abc import Callable

from commit_scale import LARGE, MEMORY, get, get_config, local, subtree
from daemon import PERMIT_ADMIN, USER, Daemon, free_port
from netconf import SERVERS, wait_for
from pairs import PAIRS, Ratio, conclude, in_turn, show, spread, timed
from restconf import ALL, DATA, HASH, VS, basic, settings
from varied import configuration, passing, real_count, virtual

NARROW_MOST, PEAK_MOST = 0.2, 100
READERS = 4
HEALTH = "urn:noria:yang:noria-health"

Read = Callable[[], bytes]


def by_netconf(daemon: Daemon, request: str) -> Read:
    client = local(daemon)
    return functools.partial(client.ask, client.message(request))


def by_restconf(daemon: Daemon, port: int, query: str = "") -> Read:
    """Each read has a connection of its own, since the server closes an idle one."""
    context = ssl.create_default_context(cafile=daemon.state / "restconf.crt")
    request = (f"GET {DATA}{ALL}{query} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
               f"Authorization: {basic(USER)}\r\n\r\n").encode()

    def read() -> bytes:
        with context.wrap_socket(socket.create_connection(("127.0.0.1", port)),
                                 server_hostname="localhost") as connection:
            connection.sendall(request)
            reply = b"".join(iter(lambda: connection.recv(1 << 20), b""))
        assert reply.startswith(b"HTTP/1.1 200"), reply[:500]
        return reply
    return read


def xpath(below: str) -> str:
    return get(f'<filter type="xpath" xmlns:v="{SERVERS}" xmlns:h="{HEALTH}" '
               f'select="/v:virtual-servers{below}"/>')


def resident(daemon: Daemon, kind: str) -> float:
    """MiB of VmRSS or VmHWM."""
    status = pathlib.Path(f"/proc/{daemon.process.pid}/status").read_text(encoding="ascii")
    return int(status.split(f"{kind}:")[1].split()[0]) / 1024


def added_memory(daemon: Daemon, reads: list[Read]) -> float:
    """The MiB that reads at the same time add to the agent at their peak."""
    time.sleep(0.5)  # the agent gives memory back after a reply
    pathlib.Path(f"/proc/{daemon.process.pid}/clear_refs").write_text("5", encoding="ascii")
    before = resident(daemon, "VmRSS")
    with concurrent.futures.ThreadPoolExecutor(len(reads)) as pool:
        list(pool.map(lambda read: read(), reads))
    return resident(daemon, "VmHWM") - before


def load(daemon: Daemon) -> None:
    """Give the agent the virtual servers, and wait until each check has passed."""
    by_netconf(daemon, "<edit-config><target><running/></target><config>"
               f"{configuration(LARGE)}</config></edit-config>")()
    by_netconf(daemon, "<edit-config><target><running/></target><config>"
               f"{passing(LARGE)}</config></edit-config>")()
    unchecked = by_netconf(daemon, xpath("/v:virtual-server/h:health/h:status/h:servers-unchecked"))
    wait_for(lambda: set(re.findall(rb"unchecked>(\d+)", unchecked())) == {b"0"}, "the checks", 300)


def compare(what: str, reads: dict[str, Read], most: float | None = None) -> Ratio:
    """The first of two reads over the second."""
    took = in_turn({name: functools.partial(timed, read) for name, read in reads.items()},
                   PAIRS, warm_up=1)
    print("; ".join(f"{name}: {spread(seconds)}" for name, seconds in took.items()))
    return show(what, Ratio(*took.values()), most)


def measure_narrow(daemon: Daemon, port: int, full: dict[str, Read]) -> Ratio:
    """A leaf of the configuration and one of the state, in each way. Returns the worst ratio."""
    checked = sum(bool(virtual(number).check) for number in range(LARGE))
    quorum = f'<health xmlns="{HEALTH}"><status><quorum-state/></status></health>'
    leaves = {"scheduler": (LARGE, "scheduler", "<scheduler/>", "v:scheduler"),
              "quorum-state": (checked, "noria-health:health/status/quorum-state", quorum,
                               "h:health/h:status/h:quorum-state")}
    ratios = []
    for leaf, (count, field, element, steps) in leaves.items():
        narrow = {
            "fields": by_restconf(daemon, port, f"?fields={VS}:virtual-server({field})"),
            "subtree": by_netconf(daemon,
                                  get(subtree(f"<virtual-server>{element}</virtual-server>"))),
            "XPath": by_netconf(daemon, xpath(f"/v:virtual-server/{steps}"))}
        for way, read in narrow.items():
            reply = read()
            found = reply.count(f"</{leaf}>".encode()) + reply.count(f'"{leaf}":'.encode())
            assert found == count and b"real-server" not in reply, f"{way}: {found} of {leaf}"
            ratios.append(compare(f"{leaf} by {way}, over a full read",
                                  {way: read, "full": full[way]}, NARROW_MOST))
    return max(ratios, key=lambda ratio: ratio.median)


def measure(daemon: Daemon, port: int) -> Ratio:
    full = {"fields": by_restconf(daemon, port), "subtree": by_netconf(daemon, get(subtree(""))),
            "XPath": by_netconf(daemon, xpath(""))}
    limit = f"; {PEAK_MOST} at most" if daemon.null else ""
    for wire, read in zip(("RESTCONF", "get", "get with an XPath"), full.values()):
        reply = read()
        assert reply.count(b"<weight>") + reply.count(b'"weight":') == real_count(LARGE), wire
        added = added_memory(daemon, [read])
        print(f"a full read by {wire} returns {len(reply) / 2**20:.0f} MiB, and adds {added:.0f} "
              f"MiB at its peak{limit}", flush=True)
    several = [by_netconf(daemon, get(subtree(""))) for _ in range(READERS)]
    print(f"{READERS} of get at once add {added_memory(daemon, several):.0f} MiB to "
          f"{resident(daemon, 'VmRSS'):.0f} MiB", flush=True)
    compare("get over get-config",
            {"get": full["subtree"], "get-config": by_netconf(daemon, get_config(subtree("")))})
    return measure_narrow(daemon, port, full)


def main() -> None:
    with_kernel = sys.argv[1:] == ["kernel"]
    with tempfile.TemporaryDirectory(prefix="noria-bench.", dir=MEMORY) as folder:
        daemon, port = Daemon(pathlib.Path(folder), null=not with_kernel and "all"), free_port()
        daemon.config.write_text(
            daemon.default_configuration(f"<user><name>{USER}</name><password>{HASH}</password>"
                                         "</user>")
            + PERMIT_ADMIN + settings(f"<enabled>true</enabled><port>{port}</port>"))
        daemon.start()
        try:
            load(daemon)
            wait_for((daemon.state / "restconf.crt").exists, "RESTCONF's certificate")
            ratio = measure(daemon, port)
        finally:
            daemon.stop()
    conclude("the costliest narrow read over a full read", ratio, NARROW_MOST)


if __name__ == "__main__":
    main()
