"""What a forwarded packet and a new connection cost a director, over a tuned keepalived.

A guest has six masters: Noria and keepalived, each with the sync on the clients' link, in a tunnel
over that link, and on a link of its own. They get the same packets in many short turns. A guest's
clocks are too coarse, so this machine reads the whole guest's processor time. Nothing is
subtracted: a turn whose packets reach no director shows what each time includes. The last line is
the ratio for a connection on the shared link.

Guests overprice wake-ups and system calls. So the packet socket and the recorder are first
measured alone, on this machine's kernel.
"""

import collections
import contextlib
import functools
import itertools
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
from kit.hosts import entered  # noqa: E402
from netconf import wait_for  # noqa: E402
from pairs import PAIRS, Ratio, conclude, in_turn, show, spread  # noqa: E402
from programs import compiled  # noqa: E402
from scale import scaled  # noqa: E402
from sync_table import SYNC_GROUP, count_connections, make_entry, read_lines  # noqa: E402
from usage import processor_time  # noqa: E402
from vrrp import Node, run  # noqa: E402

VIRTUAL, STANDBY, REALS = "192.0.2.80", "192.0.2.12", ("192.0.2.21", "192.0.2.22")
ROUNDS = scaled(41, 1)
LOADS = {"busy": scaled(70_000, 7_000), "connections": scaled(7_000, 700)}  # in a turn
PACKETS = {"busy": 1, "connections": 7}
SETTLING = 0.13  # seconds after a load; the recorder reads its socket within 0.1 s
READING = 0.04  # seconds after a mark, in which this machine reads the guest's time
LINKS = {"own": "eth1", "tunnel": "sync0", "shared": "eth0"}
ROUTING_ROUNDS, ROUTED = scaled(301, 1), 2_100  # on this machine's kernel; the packets of a turn
ALL_PROTOCOLS = "0003"  # in /proc/net/packet
PER_DATAGRAM, PER_BURST, BURSTS = 34, 8, scaled(150, 2)

RECIPE = f"""set vrrp instance web interface eth0 vrid 51 virtual-address {VIRTUAL}/24
set vrrp instance web keep-connections {{link}}
set virtual-server web address {VIRTUAL}:80 forwarding-method dr scheduler mh scheduler-flags port
set virtual-server web real-server {REALS[0]}:80 real-server {REALS[1]}:80
commit
"""
TUNING = ("sloppy_tcp=1", "expire_nodest_conn=1", "sync_refresh_period=4", "sync_threshold=0 0")


def add_node(name: str) -> None:
    """
    A namespace whose eth0 is reached by the link of that name. The sink takes no packets.
    sync0 is the manual's tunnel.
    """
    run("ip", "netns", "add", name)
    run("ip", "link", "add", name, "up", "type", "veth", "peer", "name", "eth0", "netns", name,
        "address", "02:00:00:00:00:02" if name == "sink" else "02:00:00:00:00:01")
    lines = ["link set lo up", "link add eth1 up type veth peer name end", "link set end up",
             "link set eth0 up", "address add 192.0.2.11/24 dev eth0",
             "address add 198.51.100.11/24 dev eth1",
             f"link add sync0 up mtu 1400 type vxlan id 51 remote {STANDBY} dstport 4789",
             "address add 10.51.0.11/24 dev sync0",
             *(f"neighbour add {host} lladdr 02:00:00:00:00:21 dev eth0"
               for host in (*REALS, STANDBY))]
    subprocess.run(["ip", "-n", name, "-batch", "-"], input="\n".join(lines), text=True, check=True)


def start_sender() -> subprocess.Popen[str]:
    """One process sends all loads, so that no turn includes the start of a program."""
    return subprocess.Popen([compiled("packets")], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                            text=True)


def send_load(sender: subprocess.Popen[str], name: str, load: str, first: int, count: int) -> float:
    """Return the sender's processor time for each packet or connection."""
    assert sender.stdin and sender.stdout
    sender.stdin.write(f"{name} {load} {first} {count}\n")
    sender.stdin.flush()
    return float(sender.stdout.readline()) / count


def list_tapped(name: str) -> list[str]:
    """The links of a node on which a packet socket gets each packet."""
    with entered(name):
        return [socket.if_indextoname(int(words[4])) for words in read_lines(name, "packet")
                if words[3] == ALL_PROTOCOLS]


def count_sent(name: str, link: str = "eth0") -> int:
    """The packets that have left a node."""
    return next(int(words[10]) for words in read_lines(name, "dev") if words[0] == f"{link}:")


# On this machine's kernel.

@contextlib.contextmanager
def recording(name: str, link: str) -> Iterator[subprocess.Popen[str]]:
    build = pathlib.Path(os.environ["NORIA_BUILD"])
    program = compiled("recording", "libuv libsystemd libseccomp jansson libyang",
                       f"-I{ROOT}", *(str(build / f"libnoria{part}.a")
                                      for part in ("", "_privilege", "_base")))
    with tempfile.TemporaryDirectory(dir="/run") as folder, subprocess.Popen(
            ["ip", "netns", "exec", name, program, link, folder], stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, text=True) as process:
        count_records(process)
        assert list_tapped(name) == [link], f"{name} has no packet socket on {link}"
        yield process


def count_records(recorder: subprocess.Popen[str]) -> int:
    assert recorder.stdin and recorder.stdout
    print(file=recorder.stdin, flush=True)
    return int(recorder.stdout.readline())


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


def measure_routing() -> None:
    """A turn takes a few milliseconds, so a round's turns meet the same load of this machine."""
    names = ("plain", "tunnel", "shared")
    for name in names:
        add_node(name)
        run("ip", "netns", "exec", name, "sysctl", "-qw", "net.ipv4.ip_forward=1",
            "net.ipv4.conf.all.rp_filter=0", "net.ipv4.conf.eth0.rp_filter=0")
        run("ip", "-n", name, "neighbour", "add", VIRTUAL, "lladdr", "02:00:00:00:00:21", "dev",
            "eth0")
    with recording("tunnel", "sync0"), recording("shared", "eth0"), start_sender() as sender:
        took = in_turn({name: functools.partial(send_load, sender, name, "busy", 0, ROUTED)
                        for name in names}, rounds=ROUTING_ROUNDS)
    print(f"Linux {os.uname().release}:")
    for name in names:
        assert count_sent(name) >= ROUTING_ROUNDS * ROUTED, f"{name} has not routed each packet"
        print(f"a routed packet, {name}: {spread(took[name], 'us')}")
    for name in names[1:]:
        show(f"a routed packet, {name} over plain", Ratio(took[name], took["plain"]))


def measure_recorder() -> None:
    add_node("recorded")
    with recording("recorded", "eth0") as recorder, entered("recorded"), \
            socket.socket(type=socket.SOCK_DGRAM) as daemon:
        daemon.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
        daemon.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_LOOP, 0)
        daemon.connect(SYNC_GROUP)
        entries = [time_recorder(recorder, daemon) for _ in range(PAIRS)]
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
            assert size > 50 * ROUNDS * LOADS["connections"], f"{name} has recorded too little"
        finally:
            node.daemon.stop()
            node.kill_keepalived()


@contextlib.contextmanager
def run_keepalived(name: str, link: str) -> Iterator[None]:
    """It gets the parameters and the datagrams' length that keep-connections sets."""
    inside = ["ip", "netns", "exec", name]
    run(*inside, "sysctl", "-qw", *(f"net.ipv4.vs.{each}" for each in TUNING))
    lines = ["global_defs {", f"lvs_sync_daemon {link} inst web id 51 maxlen 1232", "}",
             "vrrp_instance web {", "interface eth0", "virtual_router_id 51",
             "virtual_ipaddress {", f"{VIRTUAL}/24", "}", "}",
             f"virtual_server {VIRTUAL} 80 {{", "lb_algo mh", "mh-port", "lb_kind DR",
             "protocol TCP", *(f"real_server {real} 80 {{\n}}" for real in REALS), "}"]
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


def read_tuning(name: str) -> set[str]:
    """The kernel's parameters of IPVS, its sync daemons and its virtual server."""
    inside = ("ip", "netns", "exec", name)
    return {*run(*inside, "sysctl", "net.ipv4.vs").splitlines(),
            *run(*inside, "ipvsadm", "-L", "--daemon").splitlines(),
            *run(*inside, "ipvsadm", "-S", "-n").splitlines()}


def check_set_up(kind: str, link: str) -> None:
    ours, theirs = f"noria-{kind}", f"peer-{kind}"
    different = read_tuning(ours) ^ read_tuning(theirs)
    assert not different, f"{ours} and {theirs} are not tuned alike: {sorted(different)}"
    assert list_tapped(ours) == [link], f"{ours} has no packet socket on {link} alone"
    assert not list_tapped(theirs), f"{theirs} has a packet socket"


def check_work(name: str, link: str) -> None:
    """The director has forwarded each packet, and has kept and synchronised each connection."""
    packets = (1 + ROUNDS) * sum(LOADS[load] * PACKETS[load] for load in LOADS)
    connections = (1 + ROUNDS) * LOADS["connections"]
    datagrams = connections // 50  # at least: an entry has 36 bytes
    assert count_connections(name) >= connections, f"{name} lacks connections"
    assert count_sent(name) >= packets, f"{name} has not forwarded each packet"
    assert count_sent(name, link) >= datagrams, f"{name} has no sync on {link}"
    assert link == "eth1" or count_sent(name) >= packets + datagrams, f"{name} has no sync on eth0"


def mark(*words: str) -> None:
    """Tell this machine to read the guest's time, and rest meanwhile."""
    sys.stdout.write(" ".join(("mark", *words)) + "\n")
    sys.stdout.flush()
    time.sleep(READING)


def play_turn(sender: subprocess.Popen[str], name: str, load: str, numbers: Iterator[int]) -> None:
    send_load(sender, name, load, next(numbers) * LOADS[load], LOADS[load])
    if load == "connections":
        time.sleep(SETTLING)
    mark(load, name)


def play_turns() -> None:
    with contextlib.ExitStack() as stack:
        add_node("sink")
        links = {}
        for kind, link in LINKS.items():
            for name, start in ((f"noria-{kind}", run_noria), (f"peer-{kind}", run_keepalived)):
                links[name] = link
                add_node(name)
                stack.enter_context(start(name, link))
            check_set_up(kind, link)
        sender = stack.enter_context(start_sender())
        mark()
        for load in LOADS:
            in_turn({name: functools.partial(play_turn, sender, name, load, itertools.count(1))
                     for name in ("sink", *links)}, rounds=ROUNDS, warm_up=1)
        for name, link in links.items():
            check_work(name, link)
    print(f"Linux {os.uname().release} in a guest:", flush=True)


# Watching the guest.

def time_turns() -> dict[tuple[str, str], list[float]]:
    """The seconds for each packet or connection in each turn, by its load and its director."""
    turns, began = collections.defaultdict(list), 0.0
    with subprocess.Popen([ROOT / "tools/lab", "-u", "-w", "-m", "3G", "-t", "900", "--", "sh",
                           "-c", 'modprobe vxlan; modprobe ip_vs conn_tab_bits=18; exec "$@"',
                           "sh", sys.executable, __file__],
                          stdout=subprocess.PIPE, text=True) as lab:
        for line in lab.stdout or ():
            used = processor_time(lab.pid)
            match line.split():
                case ["mark"]:
                    began = used
                case ["mark", load, name]:
                    turns[load, name].append((used - began) / LOADS[load])
                    began = used
                case _:
                    print(line, end="", flush=True)
    assert lab.returncode == 0, "the guest has failed"
    return {key: seconds[1:] for key, seconds in turns.items()}


def main() -> None:
    if "LAB_KIND" in os.environ:
        play_turns()
        return
    measure_routing()
    measure_recorder()
    turns = time_turns()
    for load, what, most in (("busy", "a packet", 1.1), ("connections", "a connection", 1.3)):
        print(f"{what} that reaches no director: {spread(turns[load, 'sink'], 'us')}")
        for kind in LINKS:
            ours, theirs = turns[load, f"noria-{kind}"], turns[load, f"peer-{kind}"]
            print(f"{what}, {kind}: {spread(ours, 'us')}; keepalived {spread(theirs, 'us')}")
            is_last = (load, kind) == ("connections", "shared")
            (conclude if is_last else show)(f"{what} over keepalived, {kind}",
                                            Ratio(ours, theirs), most)


if __name__ == "__main__":
    main()
