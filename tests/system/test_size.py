"""Large configurations: what a start takes at its peak, and how much SNMP reads for one request."""

import pathlib
import re

import pytest

from daemon import Daemon
from kit.snmp import snmp, walk
from netconf import real, server, servers, wait_for

SERVERS, REALS = 5000, 4
VIRTUAL, REAL = ".1.3.6.1.4.1.9586.100.5.3.3.1", ".1.3.6.1.4.1.9586.100.5.3.4.1"
NAME, PORT = f"{VIRTUAL}.71", f"{REAL}.5"


def name(number):
    return f"s{number:05}"


def one(number):
    return server(name(number), "".join(real(f"10.1.{r}.1", 1 + number) for r in range(REALS)),
                  f"192.0.{number >> 8}.{number & 255}", 80)


@pytest.fixture(scope="module")
def large(tmp_path_factory):
    """A daemon that was started with many virtual servers."""
    daemon = Daemon(tmp_path_factory.mktemp("size"), null="all")
    daemon.more = ["-d", "snmp"]
    daemon.start()
    with daemon.session() as session:
        session.set(servers("".join(one(number) for number in range(SERVERS))))
    daemon.stop()
    daemon.start()
    wait_for(lambda: daemon.log().count("snmp: listening on udp") == 2, "SNMP")
    yield daemon
    daemon.stop()


def memory(daemon):
    """Resident mebibytes, and what they were at the most."""
    status = pathlib.Path(f"/proc/{daemon.process.pid}/status").read_text()
    return tuple(int(re.search(rf"{key}:\s+(\d+)", status).group(1)) / 1024
                 for key in ("VmRSS", "VmHWM"))


def reads(daemon):
    """How many entries each reading of a page took."""
    return [int(count) for count in re.findall(r"read the state of (\d+) of \d+ entries",
                                               daemon.log())]


def test_a_start_takes_little_more_memory_than_stays(large):
    resident, most = memory(large)
    assert most < 1.5 * resident, f"{most:.0f} MiB at the peak, {resident:.0f} MiB stay"


def test_one_request_reads_few_entries(large):
    before = len(reads(large))
    done = snmp("snmpget", large.snmp_port, f"{NAME}.{SERVERS // 2}", patience=60)
    assert done.stdout.split()[-1] == f'"{name(SERVERS // 2 - 1)}"', done.stdout
    assert reads(large)[before:] == [16]


def test_a_walk_finds_each_row_once(large):
    """And in order: else snmpbulkwalk ends with an error."""
    names = walk(large.snmp_port, NAME, patience=60)
    assert names == {str(number + 1): name(number) for number in range(SERVERS)}
    ports = walk(large.snmp_port, PORT, patience=60)
    assert len(ports) == SERVERS * REALS
    assert all(int(port) == int(index.split(".")[0]) for index, port in ports.items())
    missing = snmp("snmpget", large.snmp_port, f"{NAME}.{SERVERS + 1}", patience=60)
    assert "No Such Instance" in missing.stdout


def test_a_row_that_comes_again_has_its_new_place(large):
    """Its page may be read after the entries were put in order, and before that is done anew."""
    with large.session() as session:
        snmp("snmpget", large.snmp_port, f"{NAME}.1", patience=60)
        session.set(servers(server(name(4000), operation="delete")))
        session.set(servers(one(4000)))

        def comes_again():
            names = walk(large.snmp_port, NAME, patience=60)
            assert names.get("4001") in (None, name(4000))
            return names.get(str(SERVERS + 1)) == name(4000) and "4001" not in names
        wait_for(comes_again, "the new row", 300)
