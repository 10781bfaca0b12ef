"""IPVS at size, each figure beside what others need for the same in the same run.

    ipvs-load     10,000 varied virtual servers by one commit, beside ipvsadm-restore
    ipvs-edit     one weight by edit-config and commit, beside a reload of keepalived
    ipvs-restart  the agent begins with those 10,000 in the kernel, beside one full reading of the
                  kernel; its first reply comes before it has made such a reading itself

Each ends with a line 'ratio R'. Run by tools/bench on a kernel with ip_vs.
"""

import contextlib
import ctypes
import os
import pathlib
import signal
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

import varied  # noqa: E402
from daemon import Daemon  # noqa: E402
from figures import first_reply  # noqa: E402
from ipvs_netlink import WRITES, Kernel, Monitor, add_tap, commands  # noqa: E402
from namespaces import agent as agent_of  # noqa: E402
from namespaces import entered, namespace, table_in  # noqa: E402
from netconf import real, server, servers, wait_for  # noqa: E402
from pairs import PAIRS, Ratio, conclude, in_turn, show, spread, timed  # noqa: E402
from programs import compiled  # noqa: E402
from scale import scaled  # noqa: E402
from usage import processor_time  # noqa: E402
from varied_servers import answering  # noqa: E402

SO_TIMESTAMPNS = 35  # socket(7) has it, Python has no name for it
SO_ATTACH_FILTER = 26
REALS = 4
SMALL, LARGE = scaled((1000, 10000), (50, 100))
ROUNDS, EDITS = scaled((15, 10), (1, 1))  # edits are that many in each round, and one reload
MIDDLE = SMALL // 2  # the virtual server whose weight is changed, neither first nor last
WEB = ("198.51.100.80", 80)


def virtual(number):
    return f"192.{number >> 16}.{number >> 8 & 255}.{number & 255}"


def reals(number):
    return [f"10.{number >> 8}.{number & 255}.{r}" for r in range(1, REALS + 1)]


def new_module():
    """An empty table: what was deleted is kept for minutes, and slows what is added."""
    subprocess.run(["ipvsadm", "-C"], check=True)
    modules = [f"ip_vs_{name}" for name in varied.SCHEDULERS]
    subprocess.run(["modprobe", "-ra", *modules, "ip_vs"], check=True)
    subprocess.run(["modprobe", "-a", *modules], check=True)


@contextlib.contextmanager
def agent():
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder).start()
        try:
            yield daemon
        finally:
            daemon.stop()
    new_module()


def check_loaded(session):
    """A real server is out of the kernel while its first check is slow, so those end first."""
    wait_for(lambda: session.get("health-engine/running") == ["0"], "the first checks")
    assert session.get("health-engine/failures") == ["0"], "a check has got no answer"
    varied.check_kernel(LARGE)


def bench_load():
    text = "\n".join([*varied.table(LARGE), ""]).encode()
    heavy = varied.HEAVIEST + 1
    config, whole = varied.configuration(LARGE), varied.configuration(LARGE, heavy)
    leaves = servers("".join(varied.weighted(number, heavy + 1) for number in range(LARGE)))

    def by_noriad():
        """Seconds of the load, of its processor time, and of two merges."""
        with agent() as daemon, daemon.session(timeout=600) as session:
            before = processor_time(daemon.process.pid)
            took = [timed(session.set, config), processor_time(daemon.process.pid) - before]
            check_loaded(session)
            for weight, merge in ((heavy, whole), (heavy + 1, leaves)):
                took.append(timed(session.set, merge))
                varied.check_kernel(LARGE, weight)
        return took

    def restore():
        seconds = timed(lambda: subprocess.run(["ipvsadm", "-R"], input=text, check=True))
        varied.check_kernel(LARGE)
        new_module()
        return seconds

    with answering(varied.real_ports(LARGE)):
        by_noriad()  # the guest's first use of its memory takes the host a second
        ours, theirs = in_turn({"noriad": by_noriad, "ipvsadm-restore": restore}).values()
    loads, processor, *merges = zip(*ours)
    count = varied.real_count(LARGE)
    print(f"ipvs-load: {LARGE} virtual servers with {count} real servers")
    print(f"ipvs-load: noriad:          {spread(loads)}")
    print(f"ipvs-load: ipvsadm-restore: {spread(theirs)}")
    print("ipvs-load: processor time for each real server, with the kernel's: "
          + spread([seconds / count for seconds in processor], "us"))
    for what, seconds in zip(("all again with", "only"), merges):
        show(f"ipvs-load: a merge of {what} one new weight in each, over their load",
             Ratio(seconds, loads), 1.5)
    conclude("ipvs-load: noriad over ipvsadm-restore", Ratio(loads, theirs), 0.1)


def kernel_weight(kernel):
    """Of the middle virtual server's last real server; None if the kernel does not have it."""
    return kernel.weights(virtual(MIDDLE), 80).get((reals(MIDDLE)[-1], 80))


def keepalived_text(size, weight):
    """The same table, with a weight for the last real server of the middle one."""
    parts = ["global_defs {\n lvs_flush_on_stop\n}\n"]
    for i in range(size):
        parts.append(f"virtual_server {virtual(i)} 80 {{\n lb_algo wlc\n lb_kind NAT\n"
                     " protocol TCP\n")
        for address in reals(i):
            own = weight if i == MIDDLE and address == reals(i)[-1] else 1
            parts.append(f" real_server {address} 80 {{\n  weight {own}\n }}\n")
        parts.append("}\n")
    return "".join(parts)


@contextlib.contextmanager
def keepalived(size):
    """A keepalived with the same table; its namespace, and what reloads it with a weight."""
    with namespace() as inside, tempfile.TemporaryDirectory() as folder:
        config = pathlib.Path(folder) / "keepalived.conf"
        config.write_text(keepalived_text(size, 1))
        pids = [f"--{name}={folder}/{name}" for name in ("pid", "checkers_pid")]
        process = subprocess.Popen([*inside, "keepalived", "-C", "-n", "-G", "-f", config, *pids],
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

        def reload(weight):
            config.write_text(keepalived_text(size, weight))
            return lambda: os.kill(process.pid, signal.SIGHUP) or []
        try:
            wait_for(lambda: len(table_in(inside)) == size * (1 + REALS), "keepalived's table", 300)
            yield inside, reload
        finally:
            process.terminate()
            process.wait(60)


def edit(session):
    """What sets a weight by edit-config and commit, one sent after the other (RFC 6241, 4.4)."""
    def prepare(weight):
        text = servers(server(f"s{MIDDLE:05}",
                              real(reals(MIDDLE)[-1], 80, f"<weight>{weight}</weight>")))

        def change():
            session.request("<edit-config><target><candidate/></target>"
                            f"<config>{text}</config></edit-config>")
            session.request("<commit/>")
            return [session.reply, session.reply]
        return change
    return prepare


class Writes:
    """The messages with which a namespace's IPVS is changed, as the kernel gets them (nlmon)."""

    def __init__(self, inside):
        add_tap(inside)
        with entered(inside):
            self.kernel = Kernel()
            self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, 0)
            self.socket.bind(("nlmon0", 3))  # ETH_P_ALL
        self.socket.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        self.socket.settimeout(0.1)
        self.last = 0

    def next(self):
        """Wait a moment for one; when the kernel got the last one, by time.time()."""
        with contextlib.suppress(TimeoutError):
            while True:
                data, (stamp, *_), _, (_, protocol, *_) = self.socket.recvmsg(1 << 18, 64)
                if any(command in WRITES
                       for command in commands(self.kernel.family, data, protocol)):
                    seconds, nanoseconds = struct.unpack("=qq", stamp[2])
                    self.last = seconds + nanoseconds / 1e9
                    break
        return self.last


def seconds_until(writes, weight, change):
    """
    From the request for a weight until the kernel has it, and until the last reply, which says that
    the change is on the disk, too; keepalived gives none.
    """
    assert kernel_weight(writes.kernel) not in (None, weight), "it has another weight before"
    start = time.time()
    replies = change()
    while True:
        seconds = writes.next() - start
        if kernel_weight(writes.kernel) == weight:  # a write is seen before it is carried out
            break
        assert time.time() < start + 60, f"the kernel has not got the weight {weight}"
    for reply in replies:
        reply()
    return seconds, time.time() - start


def bench_edit():
    """In turn, so that what else the machine does meets all; ratios are those of a round."""
    with keepalived(SMALL) as (other, reload), agent_of(SMALL) as (inside, _, session), \
            agent_of(LARGE) as (inside_large, _, session_large):
        assert table_in(inside) == table_in(other), "noriad and keepalived have the same table"
        assert len(table_in(inside_large)) == LARGE * (1 + REALS), "all is in the kernel"
        kinds = {"keepalived": (Writes(other), reload, 1),
                 "small": (Writes(inside), edit(session), EDITS),
                 "large": (Writes(inside_large), edit(session_large), EDITS)}
        took = {name: [] for name in kinds}
        replied = []
        weight = 1
        for _ in range(1 + ROUNDS):
            for name, (writes, prepare, times) in kinds.items():
                seconds = []
                for _ in range(times):
                    weight += 1
                    seconds.append(seconds_until(writes, weight, prepare(weight)))
                took[name].append(statistics.median(one[0] for one in seconds))
                if name == "small":
                    replied.append(statistics.median(one[1] for one in seconds))
                time.sleep(0.5 if name == "keepalived" else 0)  # what else it does to reload
    for name, size in (("keepalived", SMALL), ("small", SMALL), ("large", LARGE)):
        del took[name][0]  # warms up
        print(f"ipvs-edit: {'keepalived' if name == 'keepalived' else 'noriad':10} {size:6} x "
              f"{REALS}: {spread(took[name])}", flush=True)
    print(f"ipvs-edit: noriad       {SMALL:6} x {REALS}, replied: {spread(replied[1:])}",
          flush=True)
    show(f"ipvs-edit: {LARGE} against {SMALL}", Ratio(took["large"], took["small"]), 1.2)
    conclude("ipvs-edit: noriad over keepalived", Ratio(took["small"], took["keepalived"]))


class Traffic:
    """One long connection through the web service, and new ones without a pause."""

    def __enter__(self):
        subprocess.run(["ip", "address", "add", f"{WEB[0]}/32", "dev", "lo"], check=True)
        self.listener = socket.create_server(("127.0.0.1", 8080), backlog=64)
        self.over = False
        self.made, self.lost = 0, []
        self.threads = [threading.Thread(target=self._serve, daemon=True),
                        threading.Thread(target=self._ask)]
        for thread in self.threads:
            thread.start()
        return self

    def _serve(self):
        while True:
            connection, _ = self.listener.accept()
            threading.Thread(target=self._echo, args=(connection,), daemon=True).start()

    @staticmethod
    def _echo(connection):
        with connection:
            while data := connection.recv(64):
                connection.sendall(data)

    @staticmethod
    def _exchange(connection, data):
        connection.sendall(data)
        if connection.recv(64) != data:
            raise OSError("the connection ended")

    def _ask(self):
        try:
            with socket.create_connection(WEB, 10) as long:
                while not self.over:
                    self._exchange(long, b"long")
                    with socket.create_connection(WEB, 10) as short:
                        self._exchange(short, b"short")
                    self.made += 1
                    time.sleep(0.005)  # the guest has one processor
        except OSError as error:
            self.lost.append(error)

    def more(self, count):
        wanted = self.made + count
        wait_for(lambda: self.lost or self.made >= wanted, f"{count} connections", 60)
        assert not self.lost, f"after {self.made} connections: {self.lost}"

    def __exit__(self, *exc):
        self.over = True
        self.threads[1].join()
        subprocess.run(["ip", "address", "del", f"{WEB[0]}/32", "dev", "lo"], check=True)
        print(f"ipvs-restart: {self.made} connections meanwhile, {len(self.lost)} lost")


def read_kernel(program):
    """Seconds of one reading of all services and destinations."""
    took = subprocess.run([program], check=True, capture_output=True, text=True).stdout
    return float(took)


def keep_requests_only(tap):
    """The kernel's answers would overflow the socket. A request has NLM_F_REQUEST in octet 6."""
    steps = ((0x30, 0, 0, 6), (0x45, 0, 1, 1), (0x06, 0, 0, 1 << 18), (0x06, 0, 0, 0))  # BPF
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    tap.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER,
                   struct.pack("HP", len(steps), ctypes.addressof(code)))


def bench_restart():
    with agent() as daemon:
        program = compiled("dump", "libnl-genl-3.0")
        with daemon.session(timeout=600) as session, answering(varied.real_ports(LARGE)):
            session.set(varied.configuration(LARGE))
            check_loaded(session)
            session.set(servers(server("web", real("127.0.0.1", 8080), *WEB)))
        took, dumps = [], []
        for _ in range(2 * PAIRS):
            daemon.stop()
            dumps.append(read_kernel(program))
            took.append(first_reply(daemon))
        print(f"ipvs-restart: one reading of the kernel: {spread(dumps)}")
        print(f"ipvs-restart: from start to first reply: {spread(took)}", flush=True)
        daemon.stop()
        with Monitor() as monitor, Traffic() as traffic:
            keep_requests_only(monitor.socket)
            traffic.more(20)
            begun = time.perf_counter()
            first_reply(daemon)
            early = monitor.counts["get-dest"]
            wait_for(lambda: monitor.counts["get-dest"] >= LARGE + early, "the comparison", 120)
            print(f"ipvs-restart: before its first reply, the agent read the kernel's list and "
                  f"{early} services in full; beside traffic, it has compared all in full "
                  f"{time.perf_counter() - begun:.1f} s after its start", flush=True)
            traffic.more(20)
            daemon.stop()
            traffic.more(20)
        written = monitor.total(WRITES)
        asked = sum(monitor.counts.values()) - written
        print(f"ipvs-restart: {asked} messages that read, {written} that write", flush=True)
        assert not written, "a restart changes nothing"
        assert asked > LARGE, "and the messages are counted"
        daemon.start()
    conclude("ipvs-restart: a start over one reading", Ratio(took, dumps), 5)


BENCHES = {"ipvs-load": bench_load, "ipvs-edit": bench_edit, "ipvs-restart": bench_restart}


def main(names):
    for name in names or BENCHES:
        BENCHES[name]()


if __name__ == "__main__":
    main(sys.argv[1:])
