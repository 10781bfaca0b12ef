"""How long the command noria takes.

    cli        beside 10,000 varied virtual servers, on any machine: they are
               the null backend's (--with-null-backend=all)
    cli-status 'status' beside as many in the kernel, whose addresses the agent's verdict looks for
    cli-start  with one virtual server in the kernel, beside 'ipvsadm -ln'

Each figure is the median of whole processes, which take turns, from their start to their end, or to
their first output where that is said. The ratio of 'cli' is 'set' with 'commit' of one leaf over
one small get, and that of 'cli-status' is 'status' over the same. That of 'cli-start' is the first
output of 'noria' over that of 'ipvsadm -ln'.
"""

import functools
import itertools
import os
import pathlib
import subprocess
import sys
import tempfile
import time

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests" / "system"))

import varied  # noqa: E402
from cli import NORIA, environment, noria  # noqa: E402
from daemon import Daemon  # noqa: E402
from netconf import server, servers, wait_for  # noqa: E402
from pairs import Ratio, conclude, in_turn, show, spread  # noqa: E402
from scale import scaled  # noqa: E402

SERVERS, ROUNDS = scaled((10000, 30), (100, 1))
CHANGED = varied.virtual(7)
# Without --show-secrets, the time would be that of loading the schema.
SMALL = ["--show-secrets", "show", '<agent xmlns="urn:noria:yang:noria-agent"><version/></agent>']


def run(command: list[str]) -> tuple[float, float]:
    """The seconds from the start of a program until its first output, and until its end."""
    begin = time.perf_counter()
    with subprocess.Popen(command, env=environment(), stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        assert process.stdout
        output = process.stdout.read(1)
        first = time.perf_counter() - begin
        output += process.stdout.read()
    if process.returncode:
        raise SystemExit(f"{' '.join(command)} has ended with status {process.returncode}:\n"
                         f"{output.decode(errors='replace')}")
    return first, time.perf_counter() - begin


def first_output(command: list[str]) -> float:
    return run(command)[0]


def seconds(daemon: Daemon, *commands: list[str]) -> float:
    """The time that some commands of noria take, one after the other."""
    return sum(run([NORIA, "--socket", daemon.socket, *command])[1] for command in commands)


def wait_until_well(daemon: Daemon) -> None:
    """Until all parts have started and all checks have a result, the exit status is not 0."""
    wait_for(lambda: not noria(daemon).status, "all to be well", 300)


def print_times(found: dict[str, list[float]]) -> None:
    for name, times in found.items():
        print(f"{name:28} {spread(times)}")


def starts(daemon: Daemon, others: dict[str, list[str]]) -> dict[str, list[float]]:
    """Times until the first output of noria, with one virtual server, and of other programs."""
    with daemon.session() as session:
        session.set(varied.configuration(1))
        session.set(varied.passing(1))
    wait_until_well(daemon)
    commands = {"noria": [NORIA, "--socket", daemon.socket], **others}
    found = in_turn({name: functools.partial(first_output, command)
                     for name, command in commands.items()}, ROUNDS)
    print_times({f"first output of {name}": times for name, times in found.items()})
    return found


def fill(daemon: Daemon) -> None:
    with daemon.session(timeout=600) as session:
        session.set(servers(server(varied.virtual(0).name, operation="remove")))
        session.set(varied.configuration(SERVERS))
        varied.check_stored(session.data("running"), SERVERS)
        session.set(varied.passing(SERVERS))
    wait_until_well(daemon)


def measure(daemon: Daemon) -> dict[str, list[float]]:
    """Times, by what was done."""
    weights = itertools.count(varied.HEAVIEST + 1)
    weight = ["set", "virtual-servers", "virtual-server", CHANGED.name, "real-server",
              *map(str, CHANGED.reals[0][:2]), "weight"]
    return in_turn({
        "--version": lambda: seconds(daemon, ["--version"]),
        "one small get": lambda: seconds(daemon, SMALL),
        "status": lambda: seconds(daemon, ["status"]),
        "commit of nothing": lambda: seconds(daemon, ["commit"]),
        "set and commit": lambda: seconds(daemon, [*weight, str(next(weights))], ["commit"]),
    }, ROUNDS)


def check_effect(daemon: Daemon) -> None:
    """The last 'set and commit' must be the running configuration, or the figures mean nothing."""
    with daemon.session() as session:
        reply = session.rpc('<get-config><source><running/></source><filter type="subtree">'
                            '<virtual-servers xmlns="urn:noria:yang:noria-virtual-server">'
                            f"<virtual-server><name>{CHANGED.name}</name></virtual-server>"
                            "</virtual-servers></filter></get-config>")
    if f"<weight>{varied.HEAVIEST + ROUNDS}</weight>" not in reply:
        raise SystemExit("noria set and noria commit have not changed the weight")


def cli(folder: str) -> None:
    daemon = Daemon(folder, null="all")
    daemon.start()
    try:
        starts(daemon, {})
        fill(daemon)
        found = measure(daemon)
        check_effect(daemon)
    finally:
        daemon.stop()
    print_times(found)
    for name in ("status", "commit of nothing"):
        show(f"{name} over one small get", Ratio(found[name], found["one small get"]))
    conclude("set and commit over one small get",
             Ratio(found["set and commit"], found["one small get"]))


def cli_start(folder: str) -> None:
    daemon = Daemon(folder)
    daemon.start()
    try:
        found = starts(daemon, {"ipvsadm -ln": ["ipvsadm", "-ln"]})
    finally:
        daemon.stop()
    conclude("noria over ipvsadm -ln", Ratio(found["noria"], found["ipvsadm -ln"]))


def serve_all() -> None:
    """Give fill() and starts() their addresses and routes, or the verdict would be critical."""
    for route in ("local 192.0.0.0/16", "10.0.0.0/8", "local 2001:db8:c0::/48",
                  "local 2001:db8:a::/48"):
        subprocess.run(["ip", "route", "add", *route.split(), "dev", "lo"], check=True)
    subprocess.run(["sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1"],
                   check=True)


def cli_status(folder: str) -> None:
    daemon = Daemon(folder)
    daemon.start()
    try:
        fill(daemon)
        found = in_turn({"one small get": lambda: seconds(daemon, SMALL),
                         "status": lambda: seconds(daemon, ["status"])}, ROUNDS)
    finally:
        daemon.stop()
    print_times(found)
    conclude("status over one small get", Ratio(found["status"], found["one small get"]))


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        os.environ["XDG_CACHE_HOME"] = folder
        if sys.argv[1] != "cli":  # in the lab
            serve_all()
        {"cli": cli, "cli-start": cli_start, "cli-status": cli_status}[sys.argv[1]](folder)


if __name__ == "__main__":
    main()
