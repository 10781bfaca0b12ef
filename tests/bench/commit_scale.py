"""What one small commit costs beside little and much varied configuration, and what much costs.

All in one run, on any machine: virtual servers are the null backend's (--with-null-backend=all), so
what is measured is the agent and no kernel. The last line is 'ratio R': the median edit-config and
commit of one leaf with 10,000 virtual servers, over that with 100, without the time of the disk.
"""

import itertools
import os
import pathlib
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests" / "system"))

import varied  # noqa: E402
from daemon import BUILD, PERMIT_ADMIN, USER, YANG_DIRS, Daemon, make_user  # noqa: E402
from netconf import BASE, END, SERVERS, servers  # noqa: E402
from pairs import PAIRS, Ratio, conclude, in_turn, show, spread, timed  # noqa: E402
from programs import compiled  # noqa: E402
from scale import scaled  # noqa: E402

SMALL, LARGE = scaled((100, 10000), (20, 100))
WARM_UP, ROUNDS, BLOCK = scaled((20, 400, 20), (1, 4, 2))
CLIENTS, CLIENT_ROUNDS = scaled((100, 10), (4, 1))
MEMORY = "/dev/shm"
SAMPLING = 10  # seconds between two samplings of metrics
OPENMETRICS = ('<metrics xmlns="urn:noria:yang:noria-metrics"><openmetrics><enabled>true</enabled>'
               "</openmetrics></metrics>")


class Client:
    """A session that adds no time of its own: whole messages out, bytes in until the end mark.

    Over a pair of descriptors: the local socket, or the pipes of OpenSSH's client.
    """

    def __init__(self, put, take, capabilities=""):
        self.put, self.take = put, take
        self.receive(END)
        hello = (f'<hello xmlns="{BASE}"><capabilities><capability>urn:ietf:params:netconf:'
                 f"base:1.1</capability>{capabilities}</capabilities></hello>").encode()
        os.write(self.put, hello + END)

    def receive(self, mark=b"\n##\n"):
        parts, tail = [], b""
        while not tail.endswith(mark):
            data = os.read(self.take, 1 << 20)
            if not data:
                raise EOFError("the session was closed")
            parts.append(data)
            tail = (tail + data)[-len(mark):]
        return b"".join(parts)

    def message(self, content):
        rpc = f'<rpc xmlns="{BASE}" message-id="1">{content}</rpc>'.encode()
        return b"\n#%d\n%s\n##\n" % (len(rpc), rpc)

    def send(self, data):
        while data:
            data = data[os.write(self.put, data[:1 << 20]):]

    def ask(self, data):
        self.send(data)
        reply = self.receive()
        assert b"rpc-error" not in reply, reply
        return reply


def local(daemon, capabilities=""):
    """A client over the local socket."""
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(daemon.socket)
    client = Client(connection.fileno(), connection.fileno(), capabilities)
    client.socket = connection
    return client


def over_ssh(daemon):
    """A client over SSH, through OpenSSH."""
    process = subprocess.Popen(
        ["ssh", "-F", "none", "-i", daemon.folder / "key", "-p", str(daemon.ssh_port),
         "-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null",
         "-o", "LogLevel=ERROR", "-s", f"{USER}@127.0.0.1", "netconf"],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    client = Client(process.stdin.fileno(), process.stdout.fileno())
    client.process = process
    return client


def edit(config):
    return (f"<edit-config><target><candidate/></target><config>{config}</config></edit-config>")


def name(number):
    return varied.virtual(number).name


def check_size(client, size):
    """Fail unless running has the varied configuration of a size."""
    varied.check_stored(client.ask(client.message(get_config(subtree("")))).decode(), size)


def start(folder, size):
    """A daemon with so many virtual servers; and what it took to load them."""
    folder = pathlib.Path(folder) / str(size)
    folder.mkdir()
    daemon = Daemon(folder, null="all")
    daemon.config.write_text(daemon.default_configuration(make_user(folder)) + PERMIT_ADMIN)
    daemon.start()
    client = local(daemon)
    load = client.message(edit(varied.configuration(size)))
    commit = client.message("<commit/>")
    before = time.perf_counter()
    client.ask(load)
    edited = time.perf_counter()
    client.ask(commit)
    committed = time.perf_counter()
    check_size(client, size)
    client.socket.close()
    return daemon, edited - before, committed - edited


def check_weight(client, number, weight):
    """Fail unless one real server of a virtual server has a weight, and no other has come."""
    one = subtree(f"<virtual-server><name>{name(number)}</name></virtual-server>")
    held = client.ask(client.message(get_config(one)))
    assert (held.count(f"<weight>{weight}</weight>".encode()),
            held.count(b"<real-server>")) == (1, len(varied.virtual(number).reals)), held


class Changer:
    """Changes one leaf again and again and notes how long edit-config and commit take.

    Each weight is given once: a commit of what is there already would take no time.
    """

    weights = itertools.count(varied.HEAVIEST + 1)

    def __init__(self, client, size):
        self.client = client
        self.commit = client.message("<commit/>")
        self.size = size
        self.round = self.weight = 0
        self.changed = None
        self.took = []

    def change(self, note=True):
        self.round += 1
        number = self.round * 37 % self.size
        self.weight = next(self.weights)
        message = self.client.message(edit(servers(varied.weighted(number, self.weight))))
        before = time.perf_counter()
        self.client.ask(message)
        self.client.ask(self.commit)
        if note:
            self.took.append(time.perf_counter() - before)
        self.changed = (number, self.weight)

    def check(self):
        """Fail unless the last change is in running, in a real server that was there before."""
        check_weight(self.client, *self.changed)

    def median(self):
        return statistics.median(self.took)


class Merger(Changer):
    """As Changer, but running gets another weight in the same virtual server before each commit."""

    def change(self, note=True):
        self.round += 1
        number = self.round * 37 % self.size
        own, other = next(self.weights), next(self.weights)
        edits = [edit(servers(varied.weighted(number, weight, at)))
                 for at, weight in ((-1, own), (0, other))]
        self.client.ask(self.client.message(edits[0]))
        self.client.ask(self.client.message(edits[1].replace("<candidate/>", "<running/>")))
        before = time.perf_counter()
        self.client.ask(self.commit)
        if note:
            self.took.append(time.perf_counter() - before)
        self.changed, self.weight = (number, own), other

    def check(self):
        super().check()
        check_weight(self.client, self.changed[0], self.weight)


def compare(what, changers, rounds=ROUNDS):
    """Let the sizes take turns, so that what else the machine does meets both; their ratio."""
    for changer in changers:
        for _ in range(WARM_UP):
            changer.change(note=False)
    for _ in range(rounds // BLOCK):
        for changer in changers:
            for _ in range(BLOCK):
                changer.change()
    for changer in changers:
        changer.check()
        took = sorted(changer.took)
        print(f"{what}: {changer.size:6} servers: median {changer.median() * 1000:7.3f} ms, "
              f"90 % within {took[len(took) * 9 // 10] * 1000:.3f} ms (of {len(took)})", flush=True)
    small, large = ([statistics.median(changer.took[at:at + BLOCK])
                     for at in range(0, len(changer.took), BLOCK)]
                    for changer in (changers[0], changers[-1]))
    return show(f"{what}: {changers[-1].size} against {changers[0].size}", Ratio(large, small))


def bare(folder):
    """Seconds that libyang alone takes to parse, and to validate, the large configuration."""
    program, text = compiled("bare", "libyang"), pathlib.Path(folder) / "servers.xml"
    text.write_text(varied.configuration(LARGE))
    runs = [subprocess.run([program, text, YANG_DIRS, "noria-virtual-server", "noria-health"],
                           check=True, capture_output=True, text=True).stdout.split()
            for _ in range(3)]
    return min(float(run[0]) for run in runs), min(float(run[1]) for run in runs)


def median_of(client, message, rounds):
    took = []
    for _ in range(rounds):
        before = time.perf_counter()
        reply = client.ask(message)
        took.append(time.perf_counter() - before)
    return statistics.median(took), len(reply)


def get_config(filter_=""):
    return f"<get-config><source><running/></source>{filter_}</get-config>"


def get(filter_):
    return f"<get>{filter_}</get>"


def subtree(content):
    return f'<filter type="subtree">{servers(content)}</filter>'


def reads(daemon, size):
    """One entry by its key; all of the configuration, and with its state."""
    client = local(daemon)
    one = subtree(f"<virtual-server><name>{name(size // 2)}</name></virtual-server>")
    xpath = (f'<filter type="xpath" xmlns:v="{SERVERS}" select="/v:virtual-servers/'
             f"v:virtual-server[v:name='{name(size // 2)}']\"/>")
    for what, message in (("get-config of one by its key, subtree filter", get_config(one)),
                          ("get-config of one by its key, XPath filter  ", get_config(xpath)),
                          ("get of one by its key, subtree filter       ", get(one))):
        seconds, _ = median_of(client, client.message(message), scaled(100, 1))
        print(f"{what}: {size:6} servers: {seconds * 1000:.3f} ms")
    whole = {"get-config of all": client.message(get_config()),
             "get of all": client.message(get(subtree("")))}
    for message in whole.values():
        assert client.ask(message).count(b"<real-server>") == varied.real_count(size), "all is read"
    took = in_turn({what: lambda message=message: timed(client.ask, message)
                    for what, message in whole.items()}, 2 * PAIRS)
    for what, seconds in took.items():
        print(f"{what:17}: {size:6} servers: {spread(seconds)}")
    show(f"get over get-config: {size:6} servers",
         Ratio(took["get of all"], took["get-config of all"]))
    client.socket.close()


def memory(daemon):
    """Resident MiB of an agent at rest, which has sampled its metrics since the last commit."""
    time.sleep(scaled(SAMPLING + 1, 0))
    status = pathlib.Path(f"/proc/{daemon.process.pid}/status").read_text()
    return int(status.split("VmRSS:")[1].split()[0]) / 1024


def together(what, daemon, size):
    """Commits a second of many clients, each of which edits running (one transaction each)."""
    clients = [local(daemon) for _ in range(CLIENTS)]

    def work(at):
        client = clients[at]
        number = at * size // CLIENTS
        for round_ in range(CLIENT_ROUNDS):
            config = servers(varied.weighted(number, next(Changer.weights)))
            client.ask(client.message(f"<edit-config><target><running/></target><config>{config}"
                                      "</config></edit-config>"))

    threads = [threading.Thread(target=work, args=(at,)) for at in range(CLIENTS)]
    before = time.perf_counter()
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    seconds = time.perf_counter() - before
    print(f"{what}: {CLIENTS} clients at once, {size} servers: "
          f"{CLIENTS * CLIENT_ROUNDS / seconds:.0f} commits/s", flush=True)
    for client in clients:
        client.socket.close()


def guarded(what, daemons):
    """The same commits, each of which is previewed first."""
    def set_policy(value):
        for daemon in daemons.values():
            with daemon.session() as session:
                session.set('<commit-policy xmlns="urn:noria:yang:noria-history">'
                            f"<refuse-loss>{value}</refuse-loss></commit-policy>")
    set_policy("true")
    compare(f"{what}, refuse-loss ", [Changer(local(daemons[size]), size) for size in daemons])
    set_policy("false")


def measure(what, folder, in_memory):
    """All figures with the state in one folder; the ratio of commits over the local socket."""
    daemons = {}
    try:
        for size in (SMALL, LARGE):
            daemons[size], edited, committed = start(folder, size)
            if in_memory and size == LARGE:
                parse, validate = bare(folder)
                print(f"loading {size} servers: edit-config {edited:.2f} s, commit "
                      f"{committed:.2f} s, together {edited + committed:.2f} s; libyang alone: "
                      f"{parse:.2f} s to parse, {validate:.2f} s to validate, so "
                      f"{(edited + committed) / (parse + validate):.1f} times")
                print(f"resident memory with {size} servers: "
                      f"{memory(daemons[size]):.0f} MiB", flush=True)
        ratio = compare(f"{what}, local socket",
                        [Changer(local(daemons[size]), size) for size in daemons])
        compare(f"{what}, merge       ",
                [Merger(local(daemons[size]), size) for size in daemons], ROUNDS // 2)
        compare(f"{what}, SSH         ",
                [Changer(over_ssh(daemons[size]), size) for size in daemons], ROUNDS // 2)
        guarded(what, daemons)
        for size in daemons:
            if in_memory:
                reads(daemons[size], size)
        together(what, daemons[LARGE], LARGE)
        if in_memory:
            with daemons[LARGE].session() as session:
                session.set(OPENMETRICS)
            print("resident memory after all that, and with metrics for Prometheus: "
                  f"{memory(daemons[LARGE]):.0f} MiB")
        return ratio
    finally:
        for daemon in daemons.values():
            daemon.stop()


def main():
    disk = os.environ.get("NORIA_BENCH_DISK", str(BUILD))
    for what, where in (("with fsync", disk), ("no fsync  ", MEMORY)):
        folder = tempfile.mkdtemp(prefix="noria-bench.", dir=where)
        try:
            ratio = measure(what, folder, in_memory=where == MEMORY)
        finally:
            shutil.rmtree(folder)
    conclude(f"a commit beside {LARGE} over one beside {SMALL}", ratio)


if __name__ == "__main__":
    main()
