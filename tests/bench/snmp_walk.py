"""A walk of KEEPALIVED-MIB's virtualServerTable by snmpbulkwalk, beside keepalived's own.

Time per variable of the agent as master and as subagent of snmpd, each over keepalived's behind
such a snmpd (-x), with 1,000 x 4; what it comes to with 10,000 x 4; and what a commit of one weight
costs while somebody walks without a pause. snmpd asks a subagent for one variable at a time, so
what a subagent that does nothing but answer takes (responder.c) is the least for all; of a
master, the least is what one takes that repeats answers from memory (replay.c). All have a
network namespace of their own, with its own table in the kernel, and are walked in turn, so that
what else the machine does is in all figures. The last line is 'ratio R', that of the master. Run by
tools/bench on a kernel with ip_vs.
"""

import contextlib
import functools
import itertools
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import AGENT, free_port  # noqa: E402
from ipvs import LARGE, MIDDLE, REALS, SMALL, keepalived_text, kernel_weight, reals  # noqa: E402
from namespaces import agent, kernel_in, namespace, table_in  # noqa: E402
from netconf import real, server, servers, wait_for  # noqa: E402
from pairs import PAIRS, Ratio, conclude, in_turn, show, spread  # noqa: E402
from programs import compiled  # noqa: E402
from scale import meets, scaled  # noqa: E402

TABLE = ".1.3.6.1.4.1.9586.100.5.3.3"
COMMITS, BLOCKS, MASTER_PAIRS = 10, 9, 11
# Of the slow ones, the beginning of the table is walked: at 10,000, ten columns; of the others all.
VARIABLES = {"master": 100000, "large": 100000, "subagent": 10000, "keepalived": 10000,
             "responder": 10000, "replay": 100000}
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}


def walk(inside, port, limit):
    """Seconds per variable of one walk, of so many variables and a few; and how many they were."""
    count, limit = 0, scaled(limit, 1500)
    start = time.perf_counter()
    with subprocess.Popen([*inside, "snmpbulkwalk", "-v", "2c", "-c", "public", "-t", "30", "-Onq",
                           f"127.0.0.1:{port}", TABLE], stdout=subprocess.PIPE) as process:
        while piece := os.read(process.stdout.fileno(), 65536):
            count += piece.count(b"\n")
            if count >= limit:
                process.terminate()
                break
        took = time.perf_counter() - start
    assert count > 1000, f"{count} variables"
    return took / count, count


@contextlib.contextmanager
def snmpd(inside, folder):
    """A master agent; its port and its socket for subagents."""
    import socket
    port, agentx = free_port(socket.SOCK_DGRAM), pathlib.Path(folder) / "agentx"
    configuration = pathlib.Path(folder) / "snmpd.conf"
    configuration.write_text(f"master agentx\nagentXTimeout 30\nagentXSocket {agentx}\n"
                             f"rocommunity public\nagentAddress udp:127.0.0.1:{port}\n")
    process = subprocess.Popen(
        [*inside, "snmpd", "-f", "-Lf", "/dev/null", "-C", "-c", configuration, "-p",
         f"{folder}/snmpd.pid"], env={**ENVIRONMENT, "SNMP_PERSISTENT_DIR": f"{folder}/snmp"})
    try:
        wait_for(agentx.exists, "snmpd's socket")
        yield port, agentx
    finally:
        process.terminate()
        process.wait(60)


def wait_until_served(inside, port):
    def served():
        done = subprocess.run([*inside, "snmpgetnext", "-v", "2c", "-c", "public", "-t", "30",
                               "-Onq", f"127.0.0.1:{port}", TABLE], capture_output=True, text=True,
                              check=False)
        return done.stdout.startswith(TABLE + ".")

    wait_for(served, "the MIB", 300)


@contextlib.contextmanager
def keepalived():
    """A keepalived behind a snmpd; how it is walked."""
    with namespace() as inside, tempfile.TemporaryDirectory() as folder, \
            snmpd(inside, folder) as (port, agentx):
        config = pathlib.Path(folder) / "keepalived.conf"
        config.write_text("global_defs {\n enable_snmp_checker\n}\n" + keepalived_text(SMALL, 1))
        process = subprocess.Popen(
            [*inside, "keepalived", "-C", "-n", "-G", "-x", "-A", agentx, "-f", config, "-p",
             f"{folder}/pid", "-c", f"{folder}/checkers"], env=ENVIRONMENT,
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            wait_until_served(inside, port)
            wait_for(lambda: len(table_in(inside)) == SMALL * (1 + REALS), "its table", 300)
            yield inside, port
        finally:
            process.terminate()
            process.wait(120)


@contextlib.contextmanager
def subagent():
    """A noriad behind a snmpd; how it is walked."""
    with agent(SMALL) as (inside, _, session), tempfile.TemporaryDirectory() as folder, \
            snmpd(inside, folder) as (port, agentx):
        session.set(f'<snmp-agent xmlns="{AGENT}"><mode>agentx</mode><agentx-socket>{agentx}'
                    "</agentx-socket></snmp-agent>")
        wait_until_served(inside, port)
        yield inside, port


@contextlib.contextmanager
def responder():
    """A subagent that only answers, behind a snmpd; how it is walked."""
    with namespace() as inside, tempfile.TemporaryDirectory() as folder, \
            snmpd(inside, folder) as (port, agentx):
        program = compiled("responder")
        with subprocess.Popen([*inside, program, agentx, *TABLE.split(".")[1:]]) as process:
            try:
                wait_until_served(inside, port)
                yield inside, port
            finally:
                process.terminate()


@contextlib.contextmanager
def replay(inside, agent_port):
    """A master that only repeats what an agent has answered; how it is walked."""
    program, port = compiled("replay"), free_port()
    with subprocess.Popen([*inside, program, str(port), str(agent_port)]) as process:
        try:
            wait_for(lambda: f":{port:04X} " in pathlib.Path(
                f"/proc/{inside[2]}/net/udp").read_text(encoding="ascii"), "its socket")
            walk(inside, port, VARIABLES["replay"])
            yield inside, port
        finally:
            process.terminate()


def commits(session, first):
    """Seconds of each edit-config and commit of one weight."""
    took = []
    for weight in range(first, first + COMMITS):
        edit = servers(server(f"s{MIDDLE:05}",
                              real(reals(MIDDLE)[-1], 80, f"<weight>{weight}</weight>")))
        start = time.perf_counter()
        session.set(edit)
        took.append(time.perf_counter() - start)
    return took


def check_weight(inside, weight):
    """Fail unless commits() got into the kernel."""
    held = kernel_weight(kernel_in(inside))
    assert held == weight, f"the kernel has the weight {held}, not {weight}"


def requests(inside, port):
    """How many an agent has received (SNMPv2-MIB, snmpInPkts)."""
    return int(subprocess.run([*inside, "snmpget", "-v", "2c", "-c", "public", "-t", "30", "-Ovq",
                               f"127.0.0.1:{port}", ".1.3.6.1.2.1.11.1.0"], check=True,
                              capture_output=True, text=True).stdout)


@contextlib.contextmanager
def walking(inside, port):
    """Somebody walks all the time."""
    def walks():
        first = requests(inside, port)
        return requests(inside, port) > first + 1

    with subprocess.Popen(
            [*inside, "sh", "-c", "while :; do snmpbulkwalk -v 2c -c public -Onq "
             f"127.0.0.1:{port} {TABLE} >/dev/null; done"], start_new_session=True) as process:
        try:
            wait_for(walks, "the walk")
            before = requests(inside, port)
            yield
            assert meets(requests(inside, port) > before + 10), "somebody walks meanwhile"
        finally:
            os.killpg(process.pid, signal.SIGKILL)


def bench_commit(session, inside, port):
    """Blocks of commits in peace and beside a walk in turn, for the machine changes meanwhile."""
    firsts = itertools.count(2, COMMITS)

    def alone():
        return statistics.median(commits(session, next(firsts)))

    def beside():
        with walking(inside, port):
            return alone()

    took = in_turn({"alone": alone, "beside": beside}, BLOCKS, warm_up=1)
    check_weight(inside, next(firsts) - 1)
    print(f"snmp-walk: commit of a weight:     {spread(took['alone'])}")
    print(f"snmp-walk: the same beside a walk: {spread(took['beside'])}")
    show("snmp-walk: commit beside a walk", Ratio(took["beside"], took["alone"]), 1.2)


def walk_in_turn(walked, rounds):
    """{name: seconds per variable in each round}"""
    found = in_turn({name: functools.partial(walk, *where, VARIABLES[name])
                     for name, where in walked.items()}, rounds)
    took = {name: [each for each, _ in walks] for name, walks in found.items()}
    for name, times in took.items():
        print(f"snmp-walk: {name:10} {found[name][0][1]:6} variables, each {spread(times, 'us')}")
    return took


def main():
    with agent(SMALL) as (inside, daemon, session):
        port = daemon.snmp_port
        wait_until_served(inside, port)
        made = table_in(inside)
        bench_commit(session, inside, port)
        with subagent() as behind, agent(LARGE) as (inside_large, large, _), \
                keepalived() as other, responder() as least, replay(inside, port) as repeated:
            wait_until_served(inside_large, large.snmp_port)
            assert table_in(other[0]) == made, "keepalived has the same table"
            assert len(table_in(inside_large)) == LARGE * (1 + REALS), "the large table is there"
            # The machine's speed drifts, so the sides of a pair are neighbours in time.
            times = walk_in_turn({"large": (inside_large, large.snmp_port),
                                  "master": (inside, port), "keepalived": other,
                                  "subagent": behind, "responder": least}, PAIRS)
            master_times = walk_in_turn(
                {"master": (inside, port), "keepalived": other, "replay": repeated}, MASTER_PAIRS)
    for label, measured, baseline, limit in (
            (f"{LARGE} against {SMALL}", "large", "master", 1.2),
            ("as a subagent", "subagent", "keepalived", 0.2),
            ("the least that a subagent takes", "responder", "keepalived", None),
            ("a subagent over the least subagent", "subagent", "responder", None)):
        show(f"snmp-walk: {label}", Ratio(times[measured], times[baseline]), limit)
    master, peer, replayed = (master_times[name] for name in ("master", "keepalived", "replay"))
    show("snmp-walk: the least that a master takes", Ratio(replayed, peer))
    show("snmp-walk: a master over the least master", Ratio(master, replayed))
    conclude("snmp-walk: as master", Ratio(master, peer), 0.05)


if __name__ == "__main__":
    main()
