"""The monitoring systems that watch a node, each with the shipped files and its real client.

Each has a method read(), which returns well, warning, critical or silent.
"""

import json
import re
import shlex
import subprocess
import urllib.parse
import urllib.request

from browser import Browser
from munin import Master
from waiting import wait

STATUSES = ("well", "warning", "critical")
NORIA = ".1.3.6.1.4.1.32473.1"
STATUS_CHANGE = 14
TOKEN = "correct-horse-battery-staple"
SNMP = {"PATH": "/usr/sbin:/usr/bin", "MIBS": ""}


def run(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, check=False, **options)


def start(log, *command, **options):
    """The program ends with the rig's namespace of processes."""
    with open(log, "ab") as out:
        subprocess.Popen(command, stdout=out, stderr=out, **options)


class Channel:
    """One system's view of one node."""

    def __init__(self, folder, shared, address):
        self.folder, self.shared, self.address = folder, shared, address
        self.folder.mkdir()


class Polling(Channel):
    def get(self, scalar):
        return run("snmpget", "-v2c", "-cpublic", "-Oqv", "-t3", "-r0", self.address,
                   f"{NORIA}.1.1.{scalar}.0", env=SNMP).stdout.strip()

    def read(self):
        return STATUSES[int(value)] if (value := self.get(11)) else "silent"


class Traps(Channel):
    """A dead agent sends nothing, so this channel keeps its last status."""

    def __init__(self, *place):
        super().__init__(*place)
        self.port, self.log = 16200 + int(self.address.rpartition(".")[2]), self.folder / "log"
        (self.folder / "conf").write_text("authCommunity log public\nformat2 TRAP %v\\n\n")
        start(self.log, "snmptrapd", "-f", "-Lo", "-On", "-C", "-c", self.folder / "conf",
              f"udp:{self.port}", env={**SNMP, "SNMP_PERSISTENT_DIR": str(self.folder)})

    def list_all(self):
        """The OID and the objects of each trap."""
        return re.findall(r"^TRAP .*? = OID: (\S+)(.*)", self.log.read_text(errors="replace"), re.M)

    def read(self):
        told = [re.search(r"INTEGER: (\d)", objects)[1] for name, objects in self.list_all()
                if name == f"{NORIA}.0.{STATUS_CHANGE}"]
        return STATUSES[int(told[-1]) if told else 0]


class Nagios(Channel):
    def read(self):
        text = (self.shared / "noria/nagios/noria.cfg").read_text()
        line = re.search("command_line (.*)", text)[1]
        for macro, value in {"USER1": "/usr/lib/nagios/plugins", "HOSTADDRESS": self.address,
                             "ARG1": "public", "ARG2": "-t 3 -e 0"}.items():
            line = line.replace(f"${macro}$", value)
        done = run(*shlex.split(line))
        return "silent" if done.returncode > 1 and "verdict" not in done.stdout else STATUSES[
            done.returncode]


class Prometheus(Channel):
    """An alert counts from when it is pending. The alerts on the machine's load are left out."""

    LOAD = "Noria(FileSystemFull|MemoryLow|Pressure)"

    def __init__(self, *place):
        super().__init__(*place)
        self.listener = f"127.0.0.1:{19000 + int(self.address.rpartition('.')[2])}"
        (self.folder / "yml").write_text(json.dumps({
            "global": {"scrape_interval": "3s", "evaluation_interval": "1s"},
            "rule_files": [str(self.shared / "noria/prometheus/rules.yml")],
            "scrape_configs": [{"job_name": "noria", "authorization": {"credentials": TOKEN},
                                "static_configs": [{"targets": [f"{self.address}:9830"]}]}]}))
        start(self.folder / "log", "prometheus", f"--config.file={self.folder}/yml",
              f"--storage.tsdb.path={self.folder}/data", f"--web.listen-address={self.listener}")

    def query(self, expression):
        query = urllib.parse.urlencode({"query": expression})
        with urllib.request.urlopen(f"http://{self.listener}/api/v1/query?{query}") as answer:
            return [one["metric"] for one in json.load(answer)["data"]["result"]]

    def list_alerts(self, seconds=0):
        """Those of now, or those that have lasted half a minute within the last seconds.

        One node alone cannot count a pair's masters.
        """
        alerts = f'ALERTS{{alertname!~"{self.LOAD}|NoriaVrrpMasters"}}'
        return {one["alertname"] for one in self.query(
            f"count_over_time({alerts}[{seconds}s]) > 30" if seconds else alerts)}

    def read(self):
        alerts = self.list_alerts()
        for name, status in (("AgentDown", "silent"), ("NodeCritical", "critical"),
                             ("NodeWarning", "warning")):
            if f"Noria{name}" in alerts:
                return status
        return ", ".join(alerts) or "well"


class Munin(Channel):
    """munin-node with one plugin, munin-update, and the state that munin-limits finds."""

    plugin = link = host = None
    first_port = 0

    def __init__(self, *place):
        super().__init__(*place)
        port = self.first_port + int(self.address.rpartition(".")[2])
        for part in ("plugins", "plugin-conf.d", "state"):
            (self.folder / part).mkdir()
        (self.folder / "plugins" / self.link.format(self.address)).symlink_to(
            self.shared / "munin/plugins" / self.plugin)
        (self.folder / "plugin-conf.d/noria").write_text(
            f"[*]\nuser root\nenv.version 2\nenv.community public\nenv.timeout 3\n"
            f"env.token {TOKEN}\nenv.url http://{self.address}:9830/metrics\n")
        (self.folder / "munin-node.conf").write_text(
            f"log_file {self.folder}/log\npid_file {self.folder}/pid\nbackground 0\nsetsid 0\n"
            f"user root\ngroup root\nhost 127.0.0.1\nport {port}\nallow .*\nhost_name node\n")
        start(self.folder / "log", "unshare", "--mount", "sh", "-ec",
              'mount --bind "$0/state" /var/lib/munin-node/plugin-state; '
              'mount --bind "$0" /etc/munin; exec munin-node', self.folder)
        self.master = Master(self.folder / "master", port)
        self.master.config.write_text(self.master.config.read_text().replace(
            "[127.0.0.1]", f"[nodes;{self.host.format(self.address)}]"))

    def read(self):
        self.master.call("munin-update")
        self.master.call("munin-limits")
        limits = (self.master.folder / "db/limits").read_text()
        state = re.search(r"_status;status;state (\w+)", limits)
        if re.search(r"_status;status;critical (Value is )?3", limits):
            return "silent"
        return {"ok": "well"}.get(state[1], state[1]) if state else limits


class MuninBySnmp(Munin):
    plugin, link, host, first_port = "snmp__noria_agent", "snmp_{}_noria_agent", "{}", 14900


class MuninByHttp(Munin):
    plugin, link, host, first_port = "noria_", "noria_verdict", "node", 15900


class Page(Channel):
    """It stays open, as on a wall screen. The banner and the title have to agree."""

    def __init__(self, *place):
        super().__init__(*place)
        self.browser = Browser().__enter__()  # pylint: disable=unnecessary-dunder-call
        self.browser.open(f"http://wall:{TOKEN}@{self.address}:9830/")
        wait(lambda: self.browser.run("return !!document.querySelector('h1')"), "the page")

    def read(self):
        tone, banner, title = self.browser.run(
            "return [document.querySelector('header').className, "
            "document.querySelector('h1').textContent, document.title]")
        if "does not answer" in banner and re.search(r"does not answer \(.*\d:\d\d", title):
            return "silent"
        if tone == "well" and "All is well" not in title:
            return title
        return {"worse": "warning", "bad": "critical"}.get(tone, tone)


# The cheap ones come first.
CHANNELS = {"snmpget": Polling, "snmptrapd": Traps, "Nagios": Nagios, "Prometheus": Prometheus,
            "Chromium": Page, "Munin by SNMP": MuninBySnmp, "Munin by HTTP": MuninByHttp}
