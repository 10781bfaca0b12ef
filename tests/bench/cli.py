"""How long the command noria takes.

    cli        beside 10,000 virtual servers with four real servers each, on any machine: virtual
               servers are the null backend's (--with-null-backend=all)
    cli-status 'status' beside as many in the kernel, whose addresses the agent's verdict looks for
    cli-start  with one virtual server in the kernel, beside 'ipvsadm -ln'

Each figure is the median of whole processes, which take turns, from their start to their end, or to
their first output where that is said. The last lines of 'cli' are ratios: the first output of
'noria' with one virtual server over the 50 ms that it may take, 'status' over one small get, and
'set' with 'commit' of one leaf over a 'commit' of nothing. That of 'cli-start' is the first output
of 'noria' over that of 'ipvsadm -ln', and that of 'cli-status' is 'status' over one small get.
"""

import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests" / "system"))

from cli import NORIA, environment  # noqa: E402
from daemon import Daemon  # noqa: E402
from netconf import real, server, servers  # noqa: E402

SERVERS, REALS, ROUNDS = 10000, 4, 30
START_MS = 50
# Without --show-secrets, the time would be that of loading the schema.
SMALL = ["--show-secrets", "show", '<agent xmlns="urn:noria:yang:noria-agent"><version/></agent>']


def seconds(socket: str, *commands: list[str]) -> float:
    """The time that some commands take, one after the other."""
    begin = time.perf_counter()
    for command in commands:
        subprocess.run([NORIA, "--socket", socket, *command], check=True, env=environment(),
                       stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    return time.perf_counter() - begin


def first_output(command: list[str]) -> float:
    """The time from the start of a program until it has written something."""
    begin = time.perf_counter()
    with subprocess.Popen(command, env=environment(), stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE) as process:
        assert process.stdout
        first = process.stdout.read(1)
        took = time.perf_counter() - begin
        process.stdout.read()
    if not first or process.returncode:
        raise SystemExit(f"{command[0]} has failed")
    return took


def starts(daemon: Daemon, others: dict[str, list[str]]) -> dict[str, float]:
    """Medians of the first output of noria, with one virtual server, and of other programs."""
    with daemon.session() as session:
        session.set(servers(server("one", real("198.51.100.11", 80), "192.0.255.80", 80)))
    commands = {"noria": [NORIA, "--socket", str(daemon.socket)], **others}
    found: dict[str, list[float]] = {name: [] for name in commands}
    for _ in range(ROUNDS):
        for name, command in commands.items():
            found[name].append(first_output(command))
    return {name: statistics.median(times) for name, times in found.items()}


def fill(daemon: Daemon) -> None:
    with daemon.session() as session:
        session.set(servers("".join(
            server(f"web{i}", "".join(real(f"10.{k}.{i // 250}.{i % 250 + 1}", 80)
                                      for k in range(REALS)), f"192.0.{i // 250}.{i % 250 + 1}", 80)
            for i in range(SERVERS))))


def measure(socket: str) -> dict[str, float]:
    """Medians, by what was done."""
    found: dict[str, list[float]] = {}
    for number in range(ROUNDS):
        weight = ["set", "virtual-servers", "virtual-server", "web7", "real-server", "10.0.0.8",
                  "80", "weight", str(number + 2)]
        for name, commands in {"--version": [["--version"]], "one small get": [SMALL],
                               "status": [["status"]], "commit of nothing": [["commit"]],
                               "set and commit": [weight, ["commit"]]}.items():
            found.setdefault(name, []).append(seconds(socket, *commands))
    return {name: statistics.median(times) for name, times in found.items()}


def check_effect(daemon: Daemon) -> None:
    """The last 'set and commit' must be the running configuration, or the figures mean nothing."""
    with daemon.session() as session:
        reply = session.rpc('<get-config><source><running/></source><filter type="subtree">'
                            '<virtual-servers xmlns="urn:noria:yang:noria-virtual-server">'
                            "<virtual-server><name>web7</name></virtual-server></virtual-servers>"
                            "</filter></get-config>")
    if f"<weight>{ROUNDS + 1}</weight>" not in reply:
        raise SystemExit("noria set and noria commit have not changed the weight")


def cli(folder: str) -> None:
    daemon = Daemon(folder, null="all")
    daemon.start()
    try:
        start = starts(daemon, {})["noria"]
        fill(daemon)
        found = measure(daemon.socket)
        check_effect(daemon)
    finally:
        daemon.stop()
    print(f"{'first output':20} {start * 1000:7.1f} ms")
    for name, median in found.items():
        print(f"{name:20} {median * 1000:7.1f} ms")
    print(f"ratio start {start * 1000 / START_MS:.2f}")
    print(f"ratio status {found['status'] / found['one small get']:.2f}")
    print(f"ratio set {found['set and commit'] / found['commit of nothing']:.2f}")


def cli_start(folder: str) -> None:
    daemon = Daemon(folder)
    daemon.start()
    try:
        found = starts(daemon, {"ipvsadm -ln": ["ipvsadm", "-ln"]})
    finally:
        daemon.stop()
    for name, median in found.items():
        print(f"first output of {name:12} {median * 1000:7.1f} ms")
    print(f"ratio {found['noria'] / found['ipvsadm -ln']:.2f}")


def serve_all() -> None:
    """Give fill() and starts() their addresses and routes, or the verdict would be critical."""
    subprocess.run(["ip", "route", "add", "local", "192.0.0.0/16", "dev", "lo"], check=True)
    subprocess.run(["ip", "route", "add", "10.0.0.0/8", "dev", "lo"], check=True)
    subprocess.run(["sysctl", "-qw", "net.ipv4.ip_forward=1"], check=True)


def cli_status(folder: str) -> None:
    daemon = Daemon(folder)
    daemon.start()
    times: dict[str, list[float]] = {"one small get": [], "status": []}
    try:
        fill(daemon)
        for _ in range(ROUNDS):
            times["one small get"].append(seconds(daemon.socket, SMALL))
            times["status"].append(seconds(daemon.socket, ["status"]))
    finally:
        daemon.stop()
    found = {name: statistics.median(each) for name, each in times.items()}
    for name, median in found.items():
        print(f"{name:20} {median * 1000:7.1f} ms")
    print(f"ratio {found['status'] / found['one small get']:.2f}")


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        os.environ["XDG_CACHE_HOME"] = folder
        if sys.argv[1] != "cli":  # in the lab
            serve_all()
        {"cli": cli, "cli-start": cli_start, "cli-status": cli_status}[sys.argv[1]](folder)


if __name__ == "__main__":
    main()
