"""Health checks: what they cost, and how punctual they are.

    health        in the lab: how soon the kernel has done with what fails (health_failures.py);
                  then CPU time and memory beside keepalived for the same checks of the same
                  servers, which are started in turn. Both figures are of all processes of each,
                  memory by proportional set size. The last line is 'ratio R': the agent's CPU
                  time for a check, over keepalived's.
    health-alone  on this machine: 10,000 TCP and 2,000 HTTP checks a second on one core, and how
                  late they begin. Half as many, or fewer, where the kernel is too slow for them.

Every server is an address of the loopback, with one program behind all of them.
"""

import contextlib
import os
import pathlib
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import typing

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon  # noqa: E402
from health import HEALTH, check, health  # noqa: E402
from health_failures import bench_detection, bench_mass, in_table  # noqa: E402
from netconf import real, server, servers, wait_for  # noqa: E402
from pairs import Ratio, conclude, in_turn, show, spread  # noqa: E402
from programs import compiled  # noqa: E402
from scale import meets, scaled  # noqa: E402
from usage import mappings, memory, processor_time  # noqa: E402

TCP_PORT, HTTP_PORT = 7000, 8000
PER_SERVICE = 100
WARM, MEASURED = scaled((2, 6), (0.5, 2))  # seconds; whole intervals, since checks may run in bursts
BARE_MOST = 1 / 3  # of a core, for the connections alone: the web server needs as much again
PRELOAD = pathlib.Path("/etc/ld.so.preload")  # of a guest, which has a copy of its own

NGINX = """
daemon off; user root root; worker_processes 1; pid {folder}/pid; error_log /dev/null;
events {{ worker_connections 4096; multi_accept on; }}
http {{
  access_log off; client_body_temp_path {folder}; proxy_temp_path {folder};
  fastcgi_temp_path {folder}; uwsgi_temp_path {folder}; scgi_temp_path {folder};
  server {{ listen 0.0.0.0:{tcp} backlog=4096; listen 0.0.0.0:{http} backlog=4096;
            location / {{ return 200 "fine\\n"; }} }}
  {more}
}}
"""


def address(number):
    """One of the loopback's."""
    return f"127.1.{number // 250}.{number % 250 + 1}"


def services(tcp, http):
    """(name, virtual address, port of its servers, their addresses) of each virtual server."""
    for port, count, first in ((TCP_PORT, tcp, 0), (HTTP_PORT, http, tcp)):
        for start in range(0, count, PER_SERVICE):
            numbers = range(first + start, first + min(start + PER_SERVICE, count))
            yield (f"s{first + start}", f"192.0.{(first + start) // 25000}."
                   f"{(first + start) // PER_SERVICE % 250 + 1}", port, list(map(address, numbers)))


def times(seconds):
    return (f"<delay-loop>{seconds}</delay-loop><timeout>1</timeout><retry>1</retry>"
            f"<delay-before-retry>{seconds}</delay-before-retry>")


def agent_configuration(tcp, http, seconds):
    kinds = {TCP_PORT: check("tcp"), HTTP_PORT: check("http", "<http/>")}
    return servers("".join(
        server(name, health(times(seconds) + kinds[port]) + "".join(
            real(a, port) for a in addresses), virtual, port)
        for name, virtual, port, addresses in services(tcp, http)))


def keepalived_configuration(tcp, http, seconds):
    kinds = {TCP_PORT: "TCP_CHECK {\n connect_timeout 1\n retry 1\n delay_before_retry 1\n }\n",
             HTTP_PORT: "HTTP_GET {\n url {\n path /\n status_code 200-299\n }\n"
                        " connect_timeout 1\n retry 1\n delay_before_retry 1\n }\n"}
    parts = ["global_defs {\n lvs_flush_on_stop\n}\n"]
    for _, virtual, port, addresses in services(tcp, http):
        parts.append(f"virtual_server {virtual} {port} {{\n delay_loop {seconds}\n lb_algo wlc\n"
                     " lb_kind NAT\n protocol TCP\n")
        parts += [f" real_server {a} {port} {{\n {kinds[port]} }}\n" for a in addresses]
        parts.append("}\n")
    return "".join(parts)


@contextlib.contextmanager
def web_server(more=""):
    with tempfile.TemporaryDirectory() as folder:
        config = pathlib.Path(folder) / "nginx.conf"
        config.write_text(NGINX.format(folder=folder, tcp=TCP_PORT, http=HTTP_PORT, more=more))
        process = subprocess.Popen(["nginx", "-p", folder, "-c", config],
                                   stderr=subprocess.DEVNULL)

        def answers():
            with contextlib.suppress(OSError), socket.create_connection(("127.1.0.1", HTTP_PORT)):
                return True
            return False
        wait_for(answers, "nginx to answer")
        try:
            yield process
        finally:
            process.terminate()
            process.wait(30)


def connections():
    """Connections that were accepted on this kernel."""
    lines = pathlib.Path("/proc/net/snmp").read_text().splitlines()
    names, values = (line.split() for line in lines if line.startswith("Tcp:"))
    return int(values[names.index("PassiveOpens")])


class Figures(typing.NamedTuple):
    cpu: float  # seconds for a check
    rate: float  # checks a second


def measure(name, pid):
    """Processor time."""
    time.sleep(WARM)
    made, cpu, begin = connections(), processor_time(pid), time.monotonic()
    time.sleep(MEASURED)
    made, cpu = connections() - made, processor_time(pid) - cpu
    seconds = time.monotonic() - begin
    print(f"health: {name:11} {made / seconds:7.0f} checks/s, {cpu / seconds * 100:5.1f} % of a "
          f"core, {cpu / made * 1e6:6.1f} us for a check", flush=True)
    return Figures(cpu / made, made / seconds)


def weigh(name, pid):
    """Memory in MiB, when each check has run."""
    time.sleep(WARM)
    sizes = memory(pid)
    total = sum(size for _, size in sizes)
    files = sum(size for _, size in memory(pid, "Pss_File"))
    print(f"health: {name:11} {total:6.1f} MiB, {files:.1f} of them programs and libraries: "
          f"{', '.join(f'{process} {size:.1f}' for process, size in sizes)}")
    largest = ", ".join(f"{file} {kib / 1024:.1f}" for file, kib in mappings(pid).most_common(12))
    print(f"health: {name:11} by file, with relocated pages: {largest}", flush=True)
    return total


@contextlib.contextmanager
def usual_allocator():
    """
    Programs that start meanwhile use the C library's malloc. The allocator that tools/lab -w
    preloads fills 8 MiB in each process at its start, and gives nothing back.
    """
    if os.environ.get("LAB_KIND") != "uml" or not PRELOAD.exists():
        yield
        return
    libraries = PRELOAD.read_text(encoding="ascii")
    PRELOAD.write_text("".join(re.findall(r".*/clock\.so\n", libraries)), encoding="ascii")
    try:
        yield
    finally:
        PRELOAD.write_text(libraries, encoding="ascii")


def with_agent(meter, tcp, http):
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder).start()
        with daemon.session() as session:
            session.set(agent_configuration(tcp, http, 1))
        figures = meter("noriad", daemon.process.pid)
        assert in_table() == tcp + http, (
            "the agent has taken real servers out; does other work keep the web server from "
            f"answering within a second?\n{daemon.log()[-2000:]}")
        if meter is measure:
            with daemon.session() as session:
                print_lateness(session)
        daemon.stop()
    subprocess.run(["ipvsadm", "-C"], check=True)
    return figures


def print_lateness(session):
    reply = session.data("get",
                         f'<filter type="subtree"><health-engine xmlns="{HEALTH}"/></filter>')
    late, worst, unable, failed = (re.search(f"<{leaf}>([0-9]+)<", reply).group(1) for leaf in (
        "lateness-p99", "lateness-max", "unable", "failures"))
    print(f"health: 99 of 100 checks begin less than {int(late) / 1000:.1f} ms late, the worst "
          f"{int(worst) / 1000:.1f} ms; {unable} could not be run, {failed} failed", flush=True)
    assert unable == failed == "0", "all checks find a server that answers"
    return int(late) / 1000


def with_keepalived(meter, tcp, http):
    return run_keepalived(meter, keepalived_configuration(tcp, http, 1), tcp + http)


def run_keepalived(meter, configuration, count):
    with tempfile.TemporaryDirectory() as folder:
        config = pathlib.Path(folder) / "keepalived.conf"
        config.write_text(configuration)
        pids = [f"--{name}={folder}/{name}" for name in ("pid", "checkers_pid")]
        process = subprocess.Popen(["keepalived", "-C", "-n", "-G", "-f", config, *pids],
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            wait_for(lambda: in_table() == count, "keepalived's table", 120)
            figures = meter("keepalived", process.pid)
            assert in_table() == count, "all checks of keepalived find a server that answers"
            return figures
        finally:
            process.terminate()
            process.wait(60)
            subprocess.run(["ipvsadm", "-C"], check=True)


def with_connector(tcp, http):
    """The figures of a program that makes the same connections, and does nothing else."""
    program = compiled("connector")
    with subprocess.Popen([program, *map(str, (tcp, TCP_PORT, http, HTTP_PORT))]) as process:
        try:
            figures = measure("connector", process.pid)
            assert process.poll() is None, "all connections find a server that answers"
            return figures
        finally:
            process.terminate()


SIZES = scaled(((2000, 400), (1000, 200), (500, 100)), ((20, 4),))
ALONE = scaled((10000, 2000), (100, 20))


def bench_failures():
    """In the lab, with nothing else at work."""
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder).start()
        bench_detection(daemon)
        bench_mass(daemon)
        daemon.stop()


def most_checks():
    """As many checks, by TCP and by HTTP, as keepalived can make in time on this machine."""
    for tcp, http in SIZES:
        if meets((rate := with_keepalived(measure, tcp, http).rate) > 0.97 * (tcp + http)):
            return tcp, http
    raise AssertionError(f"keepalived makes {rate:.0f} checks a second on this machine, not "
                         f"{tcp + http}: there is nothing to compare with")


def compare(meter, checks):
    """The agent's figures, and keepalived's."""
    return in_turn({"noriad": lambda: with_agent(meter, *checks),
                    "keepalived": lambda: with_keepalived(meter, *checks)}).values()


def bench_cost():
    with web_server():
        checks = most_checks()
        with usual_allocator():
            print("health: the floor, with one check of each kind:")
            with_agent(weigh, 1, 1)
            print(f"health: with {sum(checks)} checks:")
            sizes = compare(weigh, checks)
        ours, theirs = (Figures(*zip(*rounds)) for rounds in compare(measure, checks))
    show("health: memory over keepalived's", Ratio(*sizes))
    print(f"health: a check of noriad: {spread(ours.cpu, 'us')}; of keepalived: "
          f"{spread(theirs.cpu, 'us')}")
    assert meets(statistics.median(ours.rate) > 0.97 * sum(checks)), "every check is run each second"
    conclude("health: processor time over keepalived's", Ratio(ours.cpu, theirs.cpu), 0.6)


def bench_alone():
    """On this machine: the agent has one core, the web server the others."""
    tcp, http = ALONE
    with web_server(), tempfile.TemporaryDirectory() as folder:
        while not meets(with_connector(tcp, http).cpu * (tcp + http) <= BARE_MOST):
            tcp, http = tcp // 2, http // 2
            print(f"health: this kernel is too slow for so many; now {tcp + http} checks a second")
        daemon = Daemon(folder, null="all", prefix=["taskset", "-c", "0"]).start()
        with daemon.session() as session:
            session.set(agent_configuration(tcp, http, 1))
            measure("alone", daemon.process.pid)
            weigh("alone", daemon.process.pid)
            late = print_lateness(session)
        daemon.stop()
    assert meets(late <= 50), "and on time"
    print(f"ratio {late / 50:.3f}")


BENCHES = {"health": (bench_failures, bench_cost), "health-failures": (bench_failures,),
           "health-cost": (bench_cost,), "health-alone": (bench_alone,)}


if __name__ == "__main__":
    for bench in BENCHES[sys.argv[1]]:
        bench()
