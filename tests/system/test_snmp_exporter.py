"""snmp_exporter's stock module 'keepalived' reads the same after docs/from-keepalived.md.

Debian ships no snmp.yml, so the test generates the module from the package's generator.yml.
"""

import glob
import pathlib
import re
import shutil
import subprocess

import pytest
import yaml

import cli
from kit.importer import run as run_import
from kit.vrrp_mibs import keepalived
from kit.vrrp_nodes import fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import wait_for
from zabbix import running

EXPORTER, GENERATOR = "prometheus-snmp-exporter", "prometheus-snmp-generator"
STOCK = pathlib.Path(f"/usr/share/doc/{EXPORTER}/examples/generator.yml")
ADDRESS = "127.0.0.1:9116"

pytestmark = [pytest.mark.needs("snmp_exporter"), pytest.mark.kernel,
              pytest.mark.skipif(not shutil.which(EXPORTER), reason=f"{EXPORTER} is not installed")]

# Each table of the module has rows. The exporter itself is the real server that is up.
KEEPALIVED = """
global_defs {; router_id north; enable_snmp_vrrp; enable_snmp_checker; enable_snmp_rfc
  snmp_socket unix:SOCKET; }
vrrp_instance web {; interface eth0; version 3; virtual_router_id 61; priority 120; advert_int 0.2
  virtual_ipaddress {; 10.9.0.1/24; }; }
vrrp_instance mail {; interface eth0; virtual_router_id 62; virtual_ipaddress {; 10.9.0.2/24; }; }
vrrp_sync_group both {; group {; web; mail; }; }
virtual_server_group relays {; 10.9.0.2 25; 10.9.0.3 25; }
virtual_server 10.9.0.1 80 {; lb_algo wrr; lb_kind NAT; protocol TCP; delay_loop 1
  real_server 127.0.0.1 9116 {; weight 3; TCP_CHECK {; connect_timeout 5; }; }
  real_server 127.0.0.1 81 {; TCP_CHECK {; connect_timeout 5; }; }; }
virtual_server group relays {; lb_algo rr; lb_kind TUN type gue port 6080 csum; protocol TCP
  real_server 10.9.0.21 25 {; weight 2; }; }
""".replace(";", "\n")

# The two agents number rows differently. For each index, this metric tells which row is meant.
ROWS = {"realServerIndex": "realServerPort", "virtualServerIndex": "virtualServerType",
        "vrrpInstanceIndex": "vrrpInstanceVirtualRouterId"}

# Patterns for the metrics that may differ, with the reason.
MAY_DIFFER = {
    r"\w+Server(Retry|DelayBeforeRetr\w+)": "keepalived shows 0 while its checks use their default",
    "realServerSmtpAlert": "keepalived says enabled though it has no server for mail",
    "virtualServerPersistGranularity6": "keepalived has 2^32 - 1 for a group without persistence",
    "vrrpInstanceAccept": "with version 2, keepalived gives 0, which is no TruthValue",
    "vrrpInstanceTrackPrimaryIf": "keepalived says whether any other interface is tracked",
    "vrrpv3StatisticsRefreshRate": "keepalived gives the interval of advertisements",
    "vrrpv3StatisticsRowDiscontinuityTime": "the counters begin anew at the move",
}


def output(*command, **options):
    """What a command prints. It has to succeed."""
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


def generate(folder):
    """Write the exporter's configuration, and return its path. erlang-snmp has the base MIBs."""
    stock = yaml.safe_load(STOCK.read_text())
    stock["modules"] = {"keepalived": stock["modules"]["keepalived"]}
    (folder / "generator.yml").write_text(yaml.safe_dump(stock))
    mibs = ["/usr/share/snmp/mibs", *glob.glob("/usr/lib/erlang/lib/snmp-*/mibs")]
    # IF-MIB is missing, which later versions call an error. RFC1213-MIB supplies ifIndex.
    strict = "fail-on-parse-errors" in output(GENERATOR, "--help-long", stderr=subprocess.STDOUT)
    output(GENERATOR, "generate", *["--no-fail-on-parse-errors"] * strict, cwd=folder,
           env={"MIBDIRS": ":".join(mibs)})
    return folder / "snmp.yml"


def renumbered(metrics):
    """The same series, with the value of the row's metric from ROWS in place of each index."""
    def label(name, value, labels):
        if name in ROWS:
            value, = (key for row, key in metrics[ROWS[name]].items() if set(row) <= set(labels))
        return name, value

    return {metric: {tuple(label(*each, labels) for each in labels): value
                     for labels, value in series.items()} for metric, series in metrics.items()}


def settled(prefix, snmpd):
    """The series of each metric, once both instances are master and a real server is down."""
    def scrape():
        url = f"http://{ADDRESS}/snmp?module=keepalived&target=127.0.0.1:{snmpd}"
        text = subprocess.run([*prefix, "curl", "-sf", "--noproxy", "*", url], check=False,
                              capture_output=True, text=True).stdout
        found = {}
        for name, labels, value in re.findall(r"^(?!snmp_)(\w+){(.*)} (\S+)$", text, re.M):
            found.setdefault(name, {})[tuple(re.findall(r'(\w+)="(.*?)"', labels))] = value
        states = [sorted(found.get(name, {}).values())
                  for name in ("vrrpInstanceState", "realServerStatus")]
        return states == [["2", "2"], ["1", "1", "2"]] and found

    wait_for(scrape, "the elections and the checks", pause=2)
    return renumbered(wait_for(scrape, "a scrape that has begun after them"))


@pytest.mark.usefixtures("ipvs")
def test_the_stock_module_reads_the_same_after_the_move(nodes, tmp_path):
    def noria(*arguments, **options):
        done = cli.noria(node.daemon, *arguments, **options)
        assert done.status == 0, done.out + done.err

    node, file = nodes(1, null=False), tmp_path / "keepalived.conf"
    prefix = node.daemon.prefix
    file.write_text(KEEPALIVED.replace("SOCKET", f"{tmp_path}/snmpd/agentx"))
    with keepalived(node.name, tmp_path / "snmpd", "") as snmpd, running(
            tmp_path / "exporter.log", *prefix, EXPORTER, f"--config.file={generate(tmp_path)}",
            f"--web.listen-address={ADDRESS}"):
        with running(tmp_path / "keepalived.log", *prefix, "keepalived", "-n", "-l", "-f", file,
                     *(f"-{option}{tmp_path}/{option}.pid" for option in "prc")):
            before = settled(prefix, snmpd)
            imported = run_import("keepalived", file)
            assert imported.returncode == 0, imported.stderr
            noria("load", "-", text=imported.stdout)
            noria("validate")
            table = output(*prefix, "ipvsadm", "-Sn")
        output(*prefix, "ipvsadm", "-R", input=table)
        noria("commit")
        after = settled(prefix, snmpd)
    assert {"vrrpSyncGroupState", "virtualServerGroupName", "virtualServerStatus",
            "vrrpStatsBecomeMaster", "vrrpv3StatisticsMasterTransitions"} <= before.keys()
    assert {name: (series, after.get(name)) for name, series in before.items()
            if series != after.get(name) and not re.fullmatch("|".join(MAY_DIFFER), name)} == {}
