"""A real munin-update stores all that the plugins print."""

import contextlib
import os
import re
import socket
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor

import pytest

from daemon import free_port
from health import QUICK, Listener, check, health
from kit.metrics import settings
from kit.munin_plugins import STORAGE, VOLUMES, Munin, answering, is_free
from munin import PLUGINS, Master, Node
from netconf import server, servers, wait_for

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="the master runs as the user munin")
# The null backend has no table in the kernel, and no other engine runs.
WITHOUT_ENGINE = tuple(f"noria_{graph}" for graph in (
    "virtual_connections", "virtual_traffic", "real_", "volumes_", "storage_", "compute_jobs",
    "cluster_votes"))
NODE = ('mount --bind "$0/plugins" /etc/munin/plugins && '
        'mount --bind "$0/conf.d" /etc/munin/plugin-conf.d && '
        'exec munin-node --config "$0/munin-node.conf"')


@contextlib.contextmanager
def serving(folder, port):
    """munin-node has no option for its folders, so it gets its own mounts."""
    with subprocess.Popen(["unshare", "-m", "sh", "-c", NODE, folder], stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL) as node:
        try:
            wait_for(lambda: not is_free(port), "munin-node")
            yield
        finally:
            node.terminate()


@pytest.fixture(name="home")
def fixture_home():
    """A folder for the user munin. Each start of pytest closes its own folders to other users."""
    with tempfile.TemporaryDirectory() as folder:
        yield folder


def update(home, folder, port, host):
    """Return the last value in each RRD file, by GRAPH-FIELD."""
    master = Master(home, port)
    master.config.write_text(master.config.read_text().replace("[127.0.0.1]", f"[{host}]"))
    with serving(folder, port):
        master.call("munin-update", "--nofork")
    log = (master.folder / "log" / "munin-update.log").read_text()
    # Munin's first update tunes each file before it creates that file.
    errors = re.findall(r"\[(?:WARN|ERROR(?!\] Tuning)|FATAL|PERL).*", log)
    assert not errors, "\n".join(errors)
    files = sorted((master.folder / "db").rglob("*.rrd"))
    script = "say RRDs::info($_)->{'ds[42].last_ds'} for @ARGV"
    infos = subprocess.run(["perl", "-MRRDs", "-E", script, *files], capture_output=True,
                           text=True, timeout=60, check=True)
    names = [re.search(r"noria_.*(?=-.\.rrd)", file.name)[0] for file in files]
    return dict(zip(names, infos.stdout.split(), strict=True))


@pytest.fixture(name="director")
def fixture_director(daemon_factory):
    """Checked virtual servers, whose descriptions exceed a datagram of 1,472 octets."""
    listener, port = Listener(), free_port()
    daemon = daemon_factory(start=False, null="all")
    text = f"<description>{'x' * 255}</description>" + health(QUICK + check("tcp"))
    daemon.config.write_text(
        daemon.default_configuration() + settings(port) + VOLUMES + STORAGE
        + servers("".join(server(f"web-{i}", text + listener.real(), "192.0.2.1", 80 + i)
                          for i in range(7))))
    yield answering(daemon.start()), port
    listener.close()


def test_munin_stores_each_suggested_kind(director, home, tmp_path):
    """The host's name has dots, as docs/munin.md writes it."""
    munin = Munin(tmp_path / "node", director[1])
    wait_for(lambda: "check_seconds_count" in munin.run("noria_virtual_server"), "a histogram")
    stored = update(home, munin.folder, munin.port, "balancers;lb1.example.org")
    for plugin in ("noria_virtual_server", "noria_real_server", "noria_agent", "noria_node"):
        for graph in munin.run(plugin).split("multigraph "):
            fields = re.findall(r"(\w+)\.value", graph)
            assert len(fields) == len(set(fields)), graph
    assert [name for name, value in stored.items() if value == "U"] == []
    assert {"noria_node_load-load1", "noria_verdict_status-status"} <= stored.keys()
    with open("/proc/stat", encoding="ascii") as stat:
        milliseconds = int(stat.readline().split()[3]) * 1000 // os.sysconf("SC_CLK_TCK")
    assert 0 <= milliseconds - int(stored["noria_node_cpu_seconds-system"]) < 600_000
    with open(munin.folder / "conf.d" / "noria", "a", encoding="ascii") as file:
        file.write("env.user_warning 0.5:2\n")
    processors = munin.graphs("noria_node", "config")["noria_node_cpu_seconds"]
    assert (processors["user.cdef"], processors["user.warning"]) == ("user,1000,/", "500:2000")


def test_munin_stores_each_snmp_plugin(director, home, tmp_path):
    port = free_port()
    node = Node(tmp_path / "node", director[0].snmp_port).configure(port)
    stored = update(home, node.folder, port, "127.0.0.1")
    for graph in ("health_down", "health_quorum"):
        values = [value for name, value in stored.items() if name.startswith(f"noria_{graph}-")]
        assert len(values) == 7 and "U" not in values, graph
    unknown = [name for name, value in stored.items() if value == "U"]
    assert [name for name in unknown if not name.startswith(WITHOUT_ENGINE)] == []


def relay_only_gets(relay, port):
    """Lose each GETBULK, whose tag follows the community."""
    with socket.socket(type=socket.SOCK_DGRAM) as agent, contextlib.suppress(TimeoutError):
        agent.connect(("127.0.0.1", port))
        agent.settimeout(5)
        while (received := relay.recvfrom(65535))[0]:
            if b"public\xa0" in received[0]:
                agent.send(received[0])
                relay.sendto(agent.recv(65535), received[1])


def test_munin_takes_no_lost_table_for_an_empty_one(director, tmp_path):
    with socket.socket(type=socket.SOCK_DGRAM) as relay, ThreadPoolExecutor(9) as pool:
        relay.bind(("127.0.0.1", 0))
        relay.settimeout(30)
        pool.submit(relay_only_gets, relay, director[0].snmp_port)
        node = Node(tmp_path / "node", relay.getsockname()[1], "env.timeout 2\n").configure(1)
        runs = {plugin: pool.submit(node.run, plugin) for plugin in PLUGINS}
        errors = {plugin: str(run.exception()) for plugin, run in runs.items()}
        relay.sendto(b"", relay.getsockname())
    assert {plugin: text for plugin, text in errors.items() if "cannot be read" not in text} == {}
