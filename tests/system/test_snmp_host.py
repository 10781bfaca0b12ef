"""The agent in the place of snmpd: the MIBs of a Linux host, side by side."""

import re
import subprocess
import types

import pytest

from daemon import AGENT, Daemon
from host_mibs import MIB_2, SUBTREES, UCD, host_mibs, snmpd, typed_walk
from kit.snmp import is_silent, run, snmp, wait_for_snmp, walk
from netconf import wait_for

UP_TIME, IN_PACKETS, MEMORY = f"{MIB_2}.1.3.0", f"{MIB_2}.11.1.0", f"{UCD}.4.5.0"
DISK = f"{UCD}.9.1"

# Tables whose rows come and go with the machine's processes, sockets and neighbours, and
# averages that appear after a minute.
PASSING = re.compile(rf"{MIB_2}\.(25\.([45]|3\.3\.1\.2)|6\.(13|19|20)|7\.[5-7]|3|4\.(22|35))\."
                     rf"|{UCD}\.11\.([3-9]|1[01])\.")
# Values that stay while the test runs: names, sizes, limits, addresses.
CONSTANT = re.compile(
    rf"{MIB_2}\.(2\.2\.1\.[1-7]|31\.1\.1\.1\.(1|15)|10\.7\.2\.1\.\d+|4\.2[01]|25\.2\.3\.1\.[1-4])\."
    rf"|{UCD}\.(4\.([1235]|12|10[01])|9\.1\.[1-6]|10\.1\.[124]|11\.[12]|13\.15\.1\.1\.[12])\.")


@pytest.fixture(name="node", scope="module")
def fixture_node(tmp_path_factory):
    """Namespaces with an Ethernet interface and a small disk, and both agents in them."""
    folder = tmp_path_factory.mktemp("host")
    (folder / "disk").mkdir()
    setup = ("ip link set lo up; ip link add left type veth peer name right; "
             "ip link set left addrgenmode none up; ip link set right addrgenmode none up; "
             "ip address add 192.0.2.1/24 dev left; umount -l /sys; mount -t sysfs none /sys; "
             f"mount -t tmpfs -o size=1m none {folder}/disk; "
             f"head -c 1000000 /dev/zero >{folder}/disk/file; echo; exec cat")
    with subprocess.Popen(["unshare", "--net", "--mount", "sh", "-ec", setup],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        assert holder.stdout.readline()
        inside = ["nsenter", "--net", "--mount", "--target", str(holder.pid)]
        daemon = Daemon(folder, null="all", prefix=inside)
        daemon.config.write_text(daemon.default_configuration().replace(
            "</snmp-agent>", "<host-mibs>true</host-mibs></snmp-agent>"))
        daemon.start()
        try:
            with snmpd(inside, folder) as port:
                yield types.SimpleNamespace(
                    folder=folder, inside=inside, daemon=daemon,
                    ours=lambda subtree: typed_walk(inside, daemon.snmp_port, subtree),
                    theirs=lambda subtree: typed_walk(inside, port, subtree))
        finally:
            daemon.stop()


def shape(values):
    """What two agents have in common although the host goes on working."""
    def type_of(value):
        """An empty text, such as laErrMessage below a load of 12, is printed without its type."""
        return "STRING" if value == '""' else value.partition(":")[0]
    return {name: value if CONSTANT.match(name) else type_of(value)
            for name, value in values.items() if not PASSING.match(name)}


def test_host_mibs_have_the_objects_and_values_of_snmpd(node):
    def user_time(ask):
        return int(ask(f"{UCD}.11")[f"{UCD}.11.50.0"].split()[1])

    wait_for(lambda: node.ours(f"{MIB_2}.1"), "SNMP")
    assert user_time(node.ours) > 0, "ssCpuRawUser counts from the first answer on"
    ours, theirs = ({item for subtree in SUBTREES for item in shape(ask(subtree)).items()}
                    for ask in (node.ours, node.theirs))
    assert ours == theirs, f"missing: {sorted(theirs - ours)}; extra: {sorted(ours - theirs)}"
    assert "INTEGER: 3" in node.ours(f"{MIB_2}.10.7.2.1.19").values(), "a link with full duplex"
    theirs = wait_for(lambda: user_time(node.theirs), "snmpd's first reading of the processors")
    assert user_time(node.ours) == pytest.approx(theirs, rel=0.01, abs=100000), "ssCpuRawUser"
    assert " snmp: " not in "".join(re.findall(r"(?:warning|error) .*", node.daemon.log()))


def test_host_mibs_tell_a_full_disk_and_one_that_is_mounted_later(node):
    def disk(name):
        values = node.ours(DISK)
        rows = [oid.rpartition(".")[2] for oid, value in values.items()
                if oid.startswith(f"{DISK}.2.") and value == f'STRING: "{node.folder / name}"']
        return rows and [values[f"{DISK}.{column}.{rows[0]}"].split()[1] for column in (6, 9, 100)]
    assert disk("disk") == ["1024", "96", "1"]
    (node.folder / "later").mkdir()
    run(*node.inside, "mount", "-t", "tmpfs", "-o", "size=2m", "none", node.folder / "later")
    assert wait_for(lambda: disk("later"), "the new disk", pause=1) == ["2048", "0", "0"]


def test_host_mibs_come_and_go_without_a_reset(daemon_factory):
    daemon = daemon_factory(null="all")
    port, seen = daemon.snmp_port, []

    def number(oid):
        return int(snmp("snmpget", port, "-Ot", oid).stdout.split()[1])

    def change(edit):
        seen.append((number(UP_TIME), number(IN_PACKETS)))
        with daemon.session() as session:
            session.set(edit)

    wait_for_snmp(daemon)
    wait_for(lambda: number(UP_TIME) > 100, "a second of up time")
    change(host_mibs(True))
    assert number(MEMORY) > 1000
    assert {name.split(".")[0] for name in walk(port, UCD)} <= {"4", "9", "10", "11", "13"}
    change(f'<snmp-agent xmlns="{AGENT}"><community><name>writer</name><write-as>root</write-as>'
           "</community></snmp-agent>")
    assert "noAccess" in snmp("snmpset", port, f"{UCD}.10.1.4.1", "s", "1",
                              community="writer").stderr
    change(f'<snmp-agent xmlns="{AGENT}"><enabled>false</enabled></snmp-agent>')
    assert is_silent(port)
    with daemon.session() as session:
        session.set(f'<snmp-agent xmlns="{AGENT}"><enabled>true</enabled></snmp-agent>')
    assert number(MEMORY) > 1000
    change(host_mibs(False))
    assert not [name for subtree in (UCD, *SUBTREES) for name in walk(port, subtree)]
    for values in zip(*seen):
        assert list(values) == sorted(values)
