"""What a forwarded packet and a new connection cost a director, over a tuned keepalived.

A guest has four masters: Noria and keepalived, each with the sync on the clients' link and on a
link of its own. They get the same packets in turn. A guest's clocks are too coarse, so this machine
reads the whole guest's processor time. A turn whose packets reach no director is subtracted. The
last line is the ratio for a connection on the shared link.

Guests overprice wake-ups and system calls. So the packet socket and the recorder are first
measured alone, on this machine's kernel.
"""

import collections
import contextlib
import functools
import os
import pathlib
import socket
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/system"))

from cli import noria  # noqa: E402
from daemon import Daemon  # noqa: E402
from netconf import wait_for  # noqa: E402
from pairs import PAIRS, Ratio, conclude, in_turn, show, spread  # noqa: E402
from programs import compiled  # noqa: E402
from sync_table import SYNC_GROUP, entered, make_entry, read_lines  # noqa: E402
from usage import processor_time  # noqa: E402
from vrrp import Node, run  # noqa: E402

VIRTUAL, REALS = "192.0.2.80", ("192.0.2.21", "192.0.2.22")
ROUNDS = 11
SECONDS, SETTLING = 1, 0.15  # of a turn, and of the pause after it
LOADS = {"busy": 70_000, "connections": 5_000}  # in a turn
PACKETS = {"busy": 1, "connections": 7}
LINKS = {"shared": "eth0", "own": "eth1"}
PER_DATAGRAM, PER_BURST, BURSTS = 34, 8, 150

RECIPE = f"""set vrrp instance web interface eth0 vrid 51 virtual-address {VIRTUAL}/24
set vrrp instance web keep-connections {{link}}
set virtual-server web address {VIRTUAL}:80 forwarding-method dr scheduler mh scheduler-flags port
set virtual-server web real-server {REALS[0]}:80 real-server {REALS[1]}:80
commit
"""
TUNING = ("sloppy_tcp=1", "expire_nodest_conn=1", "sync_refresh_period=4", "sync_threshold=0 0")


def add_node(name: str) -> None:
    """A namespace whose eth0 is reached by the link of that name. The sink takes no packets."""
    run("ip", "netns", "add", name)
    run("ip", "link", "add", name, "up", "type", "veth", "peer", "name", "eth0", "netns", name,
        "address", "02:00:00:00:00:02" if name == "sink" else "02:00:00:00:00:01")
    lines = ["link set lo up", "link add eth1 up type veth peer name end", "link set end up",
             "link set eth0 up", "address add 192.0.2.11/24 dev eth0",
             "address add 198.51.100.11/24 dev eth1",
             *(f"neighbour add {real} lladdr 02:00:00:00:00:21 dev eth0" for real in REALS)]
    subprocess.run(["ip", "-n", name, "-batch", "-"], input="\n".join(lines), text=True, check=True)


@contextlib.contextmanager
def send_packets(name: str, load: str, number: int, seconds: int) -> Iterator[float]:
    """Send a load, and yield the sender's processor time. The sender ends afterwards."""
    before = count_sent(name)
    with subprocess.Popen([compiled("packets"), name, load, str((number + 1) * LOADS[load]),
                           str(LOADS[load]), str(seconds)], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout
        yield float(process.stdout.readline())
    assert name == "sink" or count_sent(name) - before >= LOADS[load] * PACKETS[load], name


def count_sent(name: str, link: str = "eth0") -> int:
    """The packets that have left a node."""
    return next(int(words[10]) for words in read_lines(name, "dev") if words[0] == f"{link}:")


# On this machine's kernel.

@contextlib.contextmanager
def recording(name: str) -> Iterator[subprocess.Popen[str]]:
    build = pathlib.Path(os.environ["NORIA_BUILD"])
    program = compiled("recording", "libuv libsystemd libseccomp jansson libyang",
                       f"-I{ROOT}", *(str(build / f"libnoria{part}.a")
                                      for part in ("", "_privilege", "_base")))
    with tempfile.TemporaryDirectory(dir="/run") as folder, subprocess.Popen(
            ["ip", "netns", "exec", name, program, "eth0", folder], stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, text=True) as process:
        count_records(process)
        yield process


def count_records(recorder: subprocess.Popen[str]) -> int:
    assert recorder.stdin and recorder.stdout
    print(file=recorder.stdin, flush=True)
    return int(recorder.stdout.readline())


def time_routing(name: str) -> float:
    """The seconds for each packet."""
    with send_packets(name, "busy", 0, 1) as used:
        return used / LOADS["busy"]


def time_recorder(recorder: subprocess.Popen[str], daemon: socket.socket) -> float:
    """Play the master daemon of 6,800 connections a second. Return the seconds for each entry."""
    first, used = count_records(recorder), processor_time(recorder.pid)
    count = BURSTS * PER_BURST * PER_DATAGRAM
    header = struct.pack("!BBHBBH", 0, 0, 8 + 36 * PER_DATAGRAM, PER_DATAGRAM, 1, 0)
    for start in range(0, count, PER_DATAGRAM):
        daemon.send(header + b"".join(make_entry(first + number // 2, VIRTUAL, REALS[0])
                                      for number in range(start, start + PER_DATAGRAM)))
        if start // PER_DATAGRAM % PER_BURST == 0:
            time.sleep(0.02)
    wait_for(lambda: count_records(recorder) == first + count // 2, "the records", pause=0.2)
    return (processor_time(recorder.pid) - used) / count


def measure_alone() -> None:
    for name in ("sink", "plain", "tapped"):
        add_node(name)
        run("ip", "netns", "exec", name, "sysctl", "-qw", "net.ipv4.ip_forward=1",
            "net.ipv4.conf.all.rp_filter=0", "net.ipv4.conf.eth0.rp_filter=0")
        run("ip", "-n", name, "neighbour", "add", VIRTUAL, "lladdr", "02:00:00:00:00:21", "dev",
            "eth0")
    with recording("tapped") as recorder, entered("tapped"), \
            socket.socket(type=socket.SOCK_DGRAM) as daemon:
        daemon.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
        daemon.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_LOOP, 0)
        daemon.connect(SYNC_GROUP)
        entries = [time_recorder(recorder, daemon) for _ in range(PAIRS)]
    with recording("tapped"):
        took = in_turn({name: functools.partial(time_routing, name)
                        for name in ("sink", "plain", "tapped")}, rounds=ROUNDS)
    plain, tap = ([a - b for a, b in zip(took[more], took[less])]
                  for more, less in (("plain", "sink"), ("tapped", "plain")))
    print(f"Linux {os.uname().release}: a routed packet takes {spread(plain, 'us')}, and the "
          f"packet socket adds {spread(tap, 'us')}")
    print(f"the recorder takes {spread(entries, 'us')} for each entry; a connection has two",
          flush=True)


# In a guest.

def await_master(name: str) -> None:
    """No connection expires during the turns, since that would be charged to any director."""
    ipvsadm = ("ip", "netns", "exec", name, "ipvsadm")
    wait_for(lambda: VIRTUAL in run("ip", "-n", name, "address")
             and "master" in run(*ipvsadm, "-L", "--daemon"), "a master", pause=0.5)
    run(*ipvsadm, "--set", "0", "900", "0")


@contextlib.contextmanager
def run_noria(name: str, link: str) -> Iterator[None]:
    with tempfile.TemporaryDirectory() as folder:
        node = Node(1, Daemon(folder, prefix=["ip", "netns", "exec", name]).start())
        try:
            done = noria(node.daemon, "configure", text=RECIPE.format(link=link))
            assert done.status == 0, done
            await_master(name)
            yield
            size = (node.daemon.run / "connections").stat().st_size
            assert size > 50 * LOADS["connections"], "the agent has recorded nothing"
        finally:
            node.daemon.stop()
            node.kill_keepalived()


@contextlib.contextmanager
def run_keepalived(name: str, link: str) -> Iterator[None]:
    inside = ["ip", "netns", "exec", name]
    run(*inside, "sysctl", "-qw", *(f"net.ipv4.vs.{each}" for each in TUNING))
    lines = ["global_defs {", f"lvs_sync_daemon {link} inst web id 51", "}", "vrrp_instance web {",
             "interface eth0", "virtual_router_id 51", "virtual_ipaddress {", f"{VIRTUAL}/24", "}",
             "}", f"virtual_server {VIRTUAL} 80 {{", "lb_algo mh", "mh-port", "mh-fallback",
             "lb_kind DR", "protocol TCP",
             *(f"real_server {real} 80 {{\n}}" for real in REALS), "}"]
    with tempfile.TemporaryDirectory() as folder:
        config = pathlib.Path(folder, "keepalived.conf")
        config.write_text("\n".join(lines) + "\n", encoding="ascii")
        pids = [f"--{each}={folder}/{each}" for each in ("pid", "vrrp_pid", "checkers_pid")]
        with subprocess.Popen([*inside, "keepalived", "-n", "-G", "-f", config, *pids],
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            try:
                await_master(name)
                yield
            finally:
                process.terminate()


def play_turn(name: str, load: str, number: list[int]) -> None:
    """The two marks tell this machine when to read the guest's time."""
    number[0] += 1
    print("begin", flush=True)
    with send_packets(name, load, number[0], SECONDS):
        time.sleep(SETTLING)
        print("end", load, name, flush=True)
        time.sleep(SETTLING)


def play_turns() -> None:
    with contextlib.ExitStack() as stack:
        add_node("sink")
        names = ["sink"]
        for kind, link in LINKS.items():
            for side, start in (("noria", run_noria), ("peer", run_keepalived)):
                names.append(f"{side}-{kind}")
                add_node(names[-1])
                stack.enter_context(start(names[-1], link))
        compiled("packets")
        for load in LOADS:
            in_turn({name: functools.partial(play_turn, name, load, [0]) for name in names},
                    rounds=ROUNDS, warm_up=1)
        for name in ("noria-own", "peer-own"):
            assert count_sent(name, "eth1") > LOADS["connections"] / 20, f"{name} has no sync"
    print(f"Linux {os.uname().release} in a guest:", flush=True)


# Watching the guest.

def time_turns() -> dict[tuple[str, str], list[float]]:
    """The seconds of each turn, by its load and its director."""
    turns, began = collections.defaultdict(list), 0.0
    with subprocess.Popen([ROOT / "tools/lab", "-w", "-m", "2G", "-t", "900", "--", "sh", "-c",
                           'modprobe ip_vs conn_tab_bits=18; exec "$@"', "sh", sys.executable,
                           __file__], stdout=subprocess.PIPE, text=True) as lab:
        for line in lab.stdout or ():
            used = processor_time(lab.pid)
            match line.split():
                case ["begin"]:
                    began = used
                case ["end", load, name]:
                    turns[load, name].append(used - began)
                case _:
                    print(line, end="", flush=True)
    assert lab.returncode == 0, "the guest has failed"
    return {key: seconds[1:] for key, seconds in turns.items()}


def main() -> None:
    if "LAB_KIND" in os.environ:
        play_turns()
        return
    measure_alone()
    turns = time_turns()
    for load, what, most in (("busy", "a packet", 1.1), ("connections", "a connection", 1.3)):
        for kind in reversed(LINKS):
            ours, theirs = ([(used - idle) / LOADS[load]
                             for used, idle in zip(turns[load, name], turns[load, "sink"])]
                            for name in (f"noria-{kind}", f"peer-{kind}"))
            print(f"{what}, {kind} link: {spread(ours, 'us')}; keepalived {spread(theirs, 'us')}")
            is_last = (load, kind) == ("connections", "shared")
            (conclude if is_last else show)(f"{what} over keepalived, {kind} link",
                                            Ratio(ours, theirs), most)


if __name__ == "__main__":
    main()
