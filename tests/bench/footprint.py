"""What a small member of a pair takes at rest, beside keepalived with snmpd.

Both have two virtual servers, six health checks every 2 s, a VRRP instance and SNMP. All their
processes count. The last line is 'ratio R': the member's proportional memory over the peer's. Run
by tools/bench on a kernel with ip_vs.
"""

import collections
import contextlib
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import NamedTuple

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import AGENT  # noqa: E402
from health import check, health  # noqa: E402
from health_checks import HTTP_PORT, TCP_PORT, web_server  # noqa: E402
from kit.networks import Network  # noqa: E402
from kit.nodes import Member  # noqa: E402
from netconf import real, server, servers, wait_for  # noqa: E402
from pairs import PAIRS, Ratio, conclude  # noqa: E402
from scale import scaled  # noqa: E402
from snmp_walk import snmpd  # noqa: E402
from usage import family, memory, processor_time, wake_ups  # noqa: E402
from verdict import wait_until_well  # noqa: E402
from vrrp import instance, vrrp  # noqa: E402

SETTLING, WATCHED = scaled((15, 20), (0, 1))  # seconds
WAKE_UPS_MOST = 130
RING = ("noria-group", "corosync")
VIRTUAL = "192.0.2.100"
REALS = [f"192.0.2.{host}" for host in (201, 202, 203)]
CHECKS = {TCP_PORT: ("<tcp/>", "TCP_CHECK {\n}"),
          HTTP_PORT: ("<http/>", "HTTP_GET {\nurl {\npath /\n}\n}")}


class Rest(NamedTuple):
    """What happens in a second."""

    wake_ups: dict[str, float]
    processor_ms: float


def configuration() -> str:
    return (servers("".join(
        server(f"port{port}", health("<delay-loop>2</delay-loop>" + check("alive", kind))
               + "".join(real(address, port) for address in REALS), VIRTUAL, port)
        for port, (kind, _) in CHECKS.items()))
        + vrrp(instance(address=VIRTUAL, interval=100))
        + f'<snmp-agent xmlns="{AGENT}"><listen><name>own</name><address>127.0.0.1</address>'
        "<port>161</port></listen><community><name>public</name></community></snmp-agent>")


def keepalived_configuration() -> str:
    lines = ["global_defs {", "enable_snmp_vrrp", "enable_snmp_checker", "}", "vrrp_instance web {",
             "interface eth0", "virtual_router_id 51", "virtual_ipaddress {", VIRTUAL, "}", "}"]
    for port, (_, kind) in CHECKS.items():
        lines += [f"virtual_server {VIRTUAL} {port} {{", "delay_loop 2", "lb_algo wlc",
                  "lb_kind NAT", "protocol TCP",
                  *(f"real_server {address} {port} {{\n{kind}\n}}" for address in REALS), "}"]
    return "\n".join(lines) + "\n"


def wait_until_serving(node: Member) -> None:
    """Fail unless the node's kernel has all real servers."""
    wait_for(lambda: subprocess.check_output([*node.node.prefix, "ipvsadm", "-Sn"],
                                             text=True).count("-a ") == len(REALS) * len(CHECKS),
             f"the real servers of {node.name}")


@contextlib.contextmanager
def keepalived(node: Member) -> Iterator[list[int]]:
    """The process ids of a keepalived and its snmpd."""
    config = node.folder / "keepalived.conf"
    config.write_text(keepalived_configuration())
    pids = [f"--{name}={node.folder}/{name}" for name in ("pid", "vrrp_pid", "checkers_pid")]
    with snmpd(node.node.prefix, node.folder) as (_, agentx), subprocess.Popen(
            [*node.node.prefix, "keepalived", "-n", "-G", "-x", "-A", agentx, "-f", config, *pids],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            wait_until_serving(node)
            yield [process.pid, int((node.folder / "snmpd.pid").read_text())]
        finally:
            process.terminate()


def watch(pids: list[int]) -> Rest:
    def count() -> collections.Counter[str]:
        return sum(map(wake_ups, pids), collections.Counter())

    time.sleep(SETTLING)
    before, spent = count(), sum(map(processor_time, pids))
    time.sleep(WATCHED)
    return Rest({name: number / WATCHED for name, number in (count() - before).items()},
                (sum(map(processor_time, pids)) - spent) * 1000 / WATCHED)


def weigh(pids: list[int]) -> list[collections.Counter[str]]:
    """Some samples of the MiB of each program."""
    samples = []
    for _ in range(PAIRS):
        samples.append(collections.Counter[str]())
        for name, size in (each for pid in pids for each in memory(pid)):
            samples[-1][name] += size  # type: ignore[assignment]
        time.sleep(1)
    return samples


def keepalived_of(member: Member) -> int:
    return int((member.run / "vrrp/keepalived.pid").read_text())


def report(name: str, rest: Rest, sizes: collections.Counter[str]) -> None:
    def listed(figures: dict[str, float]) -> str:
        return ", ".join(f"{program} {figure:.1f}" for program, figure in figures.items())

    print(f"{name}: {sum(rest.wake_ups.values()):.0f} wake-ups a second: {listed(rest.wake_ups)}")
    print(f"{name}: {rest.processor_ms:.1f} ms of processor time a second")
    print(f"{name}: {sizes.total():.1f} MiB: {listed(dict(sizes))}", flush=True)


def measure(network: Network) -> Ratio:
    """Each side is weighed alone, so that it shares no pages with the others."""
    member, other = network(2, null=False, failure_timeout=None)
    for node in (member, other):
        subprocess.run([*node.node.prefix, "sysctl", "-qw", "net.ipv4.ip_forward=1"], check=True)
    with member.session() as session:
        session.set(configuration())
        wait_until_well(session)
    wait_until_serving(member)
    assert keepalived_of(member) in family(member.process.pid), "keepalived would not count"
    rest = watch([member.process.pid])
    stop(other)
    ours = weigh([member.process.pid])
    stop(member)
    report("member", rest, ours[-1])
    print(f"member: {WAKE_UPS_MOST} wake-ups a second at most; "
          f"{ours[-1].total() - sum(ours[-1][name] for name in RING):.1f} MiB without the ring")
    with keepalived(network.add()) as pids:
        rest, theirs = watch(pids), weigh(pids)
    report("keepalived and snmpd", rest, theirs[-1])
    return Ratio(*([sample.total() for sample in side] for side in (ours, theirs)))


def stop(member: Member) -> None:
    """End the agent and its keepalived."""
    pid = keepalived_of(member)
    member.stop()
    os.kill(pid, signal.SIGTERM)


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, Network(pathlib.Path(folder)) as network:
        # The real servers are this namespace's web server.
        subprocess.run(["ip", "link", "add", "reals", "type", "veth", "peer", "name", "reals",
                        "netns", str(network.switch.holder.pid)], check=True)
        network.switch.ip("link set reals master switch0 up")
        subprocess.run(["ip", "-batch", "-"], text=True, check=True, input="link set reals up\n"
                       + "".join(f"address add {address}/24 dev reals\n" for address in REALS))
        with web_server():
            ratio = measure(network)
    conclude("the member's memory over that of keepalived and snmpd", ratio)


if __name__ == "__main__":
    main()
