"""What comes with the agent for Prometheus, Grafana and Munin, with the real programs."""

import contextlib
import json
import re
import subprocess
import urllib.error
import urllib.parse
import urllib.request

import pytest

import manual
from daemon import SOURCE, free_port
from health import QUICK, check, health
from kit.ipvs import DIRECTOR
from kit.metrics import METRICS, settings
from kit.munin_plugins import PLUGIN, Munin
from netconf import real, server, servers, wait_for

RULES = SOURCE / "integrations" / "prometheus" / "rules.yml"
DASHBOARD = SOURCE / "integrations" / "prometheus" / "dashboard.json"


@pytest.fixture(name="agent")
def fixture_agent(daemon_factory):
    """Where an agent without IPVS serves its metrics, and the names that they may have there."""
    daemon, port = daemon_factory(), free_port()
    with daemon.session() as session:
        session.set(settings(port) + DIRECTOR)
        session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>1</interval></sampling>'
                    "</metrics>")
        known = session.data("get", f'<filter><metrics xmlns="{METRICS}"><metric><name/><kind/>'
                             "</metric></metrics></filter>")
    # By NETCONF, a histogram is told as quantiles.
    return port, {"noria_virtual_server_check_seconds_bucket"} | {
                  f"noria_{name.replace('-', '_')}{'_total' if kind == 'counter' else ''}"
                  for name, kind in re.findall("<name>(.*?)</name><kind>(.*?)</kind>", known)}


class Prometheus:
    """A server that scrapes an agent each second, with our alert rules."""

    def __init__(self, folder, agent_port):
        self.port = free_port()
        configuration = folder / "prometheus.yml"
        configuration.write_text(json.dumps({
            "global": {"scrape_interval": "1s", "scrape_timeout": "1s",
                       "evaluation_interval": "1s"},
            "rule_files": [str(RULES)],
            "scrape_configs": [{"job_name": "noria", "static_configs": [
                {"targets": [f"127.0.0.1:{agent_port}"]}]}]}))
        with open(folder / "prometheus.log", "wb") as log:
            self.process = subprocess.Popen(
                ["prometheus", f"--config.file={configuration}",
                 f"--storage.tsdb.path={folder}/data",
                 f"--web.listen-address=127.0.0.1:{self.port}"], stdout=log, stderr=log)

    def ask(self, what, **parameters):
        """The answer's data; None until the server answers."""
        url = f"http://127.0.0.1:{self.port}/api/v1/{what}?{urllib.parse.urlencode(parameters)}"
        try:
            with urllib.request.urlopen(url, timeout=30) as answer:
                return json.load(answer)["data"]
        except urllib.error.HTTPError as error:
            if error.code == 503:  # it begins
                return None
            raise AssertionError(f"{parameters}: {error.read().decode()}") from error
        except OSError:
            return None

    def values(self, expression):
        found = self.ask("query", query=expression)
        return found and found["result"]

    def close(self):
        self.process.terminate()
        self.process.wait(60)


@pytest.fixture(name="prometheus")
def fixture_prometheus(agent, tmp_path):
    with contextlib.closing(Prometheus(tmp_path, agent[0])) as server:
        wait_for(lambda: server.values("noria_agent_cpu_seconds_total"), "the first scrape")
        yield server


def expressions():
    """Those of the dashboard, as Grafana asks them for all nodes."""
    panels = json.loads(DASHBOARD.read_text())["panels"]
    return [target["expr"].replace("$instance", ".*").replace("$__rate_interval", "1m")
            for panel in panels for target in panel.get("targets", [])]


def test_metrics_dashboard_and_rules_ask_for_metrics_that_there_are(agent, prometheus):
    rules = [rule for group in prometheus.ask("rules")["groups"] for rule in group["rules"]]
    [of_the_manual] = [block.text for block in manual.blocks("docs/metrics.md")
                       if block.text.startswith("histogram_quantile")]
    asked = [*expressions(), *(rule["query"] for rule in rules), of_the_manual]
    assert len(rules) > 10 and len(asked) > 30
    for expression in asked:
        names = set(re.findall(r"noria_\w+", expression))
        assert names <= agent[1], expression
        assert prometheus.values(expression) is not None
    for variable in json.loads(DASHBOARD.read_text())["templating"]["list"]:
        if variable["type"] == "query":
            metric, label = re.fullmatch(r"label_values\((\w+), (\w+)\)",
                                         variable["query"]["query"]).groups()
            assert prometheus.ask(f"label/{label}/values", **{"match[]": metric})
    answered = [expression for expression in expressions() if prometheus.values(expression)]
    assert any("noria_node_memory" in expression for expression in answered)


def test_metrics_rules_alert_when_an_engine_is_missing(prometheus):
    def pending():
        return [alert["labels"].get("backend") for alert in prometheus.ask("alerts")["alerts"]
                if alert["labels"]["alertname"] == "NoriaBackendDown"]
    wait_for(lambda: "ipvs" in pending(), "the alert of a kernel without IPVS")
    done = subprocess.run(["promtool", "check", "rules", RULES], capture_output=True, text=True,
                          check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_rules_hold_with_alarms_of_two_severities_and_with_two_pairs(tmp_path):
    series = {'noria_alarms_active{instance="a",severity="major"}': 2,
              'noria_alarms_active{instance="a",severity="critical"}': 1}
    for node, site, masters in (("a", "east", 1), ("b", "east", 0), ("c", "west", 1)):
        series[f'noria_vrrp_instance_master{{instance="{node}",site="{site}",'
               'exported_instance="web"}'] = masters
    (tmp_path / "test.yml").write_text(json.dumps({"rule_files": [str(RULES)], "tests": [{
        "interval": "1m",
        "input_series": [{"series": name, "values": f"{value}x5"}
                         for name, value in series.items()],
        "promql_expr_test": [{
            "expr": 'count by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "3m",
            "exp_samples": [{"labels": '{alertname="NoriaAlarm"}', "value": 1}]}]}]}))
    done = subprocess.run(["promtool", "test", "rules", tmp_path / "test.yml"],
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def evaluate(folder, series, expected):
    """Have promtool hold expressions against constant series. None: there is no result."""
    (folder / "test.yml").write_text(json.dumps({"rule_files": [str(RULES)], "tests": [{
        "interval": "1m",
        "input_series": [{"series": name, "values": f"{value}x5"}
                         for name, value in series.items()],
        "promql_expr_test": [{
            "expr": expression, "eval_time": "3m",
            "exp_samples": [] if value is None else [{"labels": "{}", "value": value}]}
            for expression, value in expected.items()]}]}))
    done = subprocess.run(["promtool", "test", "rules", folder / "test.yml"],
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("off_duty, fires", [(86000, None), (87000, 1)])
def test_a_rule_tells_of_a_forgotten_maintenance(tmp_path, off_duty, fires):
    evaluate(tmp_path, {"noria_member_off_duty_seconds": off_duty},
             {'count(ALERTS{alertstate="firing"})': fires})


@pytest.mark.parametrize("duty, fires", [(0, 1), (1, 1), (2, None)])
def test_only_a_member_in_maintenance_may_be_silent(tmp_path, duty, fires):
    evaluate(tmp_path, {**silent("a"), 'noria_member_duty{job="noria",instance="a"}': duty},
             {'count(ALERTS{alertstate="firing"})': fires})


@pytest.mark.parametrize("status, lost, down", [(0, None, None), (1, None, 1), (2, 1, 1)])
def test_the_rules_for_services_follow_the_status(tmp_path, status, lost, down):
    evaluate(tmp_path, {"noria_verdict_status": status, "noria_virtual_server_quorum_met": 0,
                        "noria_real_server_up": 0},
             {'count(ALERTS{alertname="NoriaServiceLost"})': lost,
              'count(ALERTS{alertname="NoriaRealServersDown"})': down})


@pytest.mark.parametrize("values, alert", [("1 1 1 2 1 1 1 2 1", "Warning"),
                                           ("2 stale 2 stale 2 stale 2 stale 2", "Critical")])
def test_a_status_that_flickers_is_an_alert(tmp_path, values, alert):
    (tmp_path / "test.yml").write_text(json.dumps({"rule_files": [str(RULES)], "tests": [{
        "interval": "1m", "input_series": [{"series": "noria_verdict_status", "values": values}],
        "promql_expr_test": [{
            "expr": 'count by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "8m",
            "exp_samples": [{"labels": f'{{alertname="NoriaNode{alert}"}}', "value": 1}]}]}]}))
    done = subprocess.run(["promtool", "test", "rules", tmp_path / "test.yml"],
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def node_series(name, master=0, lost=0, quorate=1, engines=1):
    """The series of a node that answers."""
    own = f'job="noria",instance="{name}"'
    always = {f"up{{{own}}}": 1, f"noria_verdict_status{{{own}}}": 2 * lost if engines else 1,
              f'noria_alarms_active{{{own},severity="major"}}': lost,
              **{f'noria_backend_up{{{own},backend="{backend}"}}': engines
                 for backend in ("ipvs", "vrrp", "cluster")}}
    of_engines = {f'noria_vrrp_instance_master{{{own},exported_instance="web"}}': master,
                  f'noria_virtual_server_quorum_met{{{own},virtual_server="web"}}': 1 - lost,
                  **{f'noria_real_server_{name}{{{own},virtual_server="web",port="{port}"}}': value
                     for name, port, value in (*(("up", port, 1 - lost) for port in (1, 2, 3)),
                                               ("up", 4, 0), ("taken_out", 4, 1))},
                  **({} if quorate is None else {f"noria_cluster_quorate{{{own}}}": quorate})}
    return always | (of_engines if engines else {})


def silent(name):
    return {f'up{{job="noria",instance="{name}"}}': 0}


TILES = ["Status", "Silent nodes", "Alarms", "Services without quorum", "Real servers down",
         "Backends down", "Cluster has quorum"]
# The series, what the tiles show, and whether NoriaVrrpMasters fires.
PAIRS = {
    "well": (node_series("a", 1) | node_series("b"), [0, 0, 0, 0, 0, 0, 1], None),
    "no cluster, no master": (node_series("a", quorate=None), [0, 0, 0, 0, 0, 0, 2], 1),
    "a lost service, two masters": (node_series("a", 1, 1) | node_series("b", 1, 1),
                                    [2, 0, 2, 1, 3, 0, 1], 1),
    "a silent master": (silent("a") | node_series("b"), [None, 1, *[None] * 5], None),
    "faults beside silence": (silent("a") | node_series("b", 0, 1, 0),
                              [2, 1, 1, 1, 3, None, 0], None),
    "all silent": (silent("a") | silent("b"), [None, 2, *[None] * 5], None),
    "silent engines": (node_series("a", engines=0) | node_series("b"),
                       [1, 0, 0, None, None, 3, None], None),
    "no targets": ({"other": 1}, [None] * 7, None),
}


@pytest.mark.parametrize("case", PAIRS)
def test_tiles_and_alerts_take_silence_for_no_fact(tmp_path, case):
    series, shown, fires = PAIRS[case]
    tiles = {panel["title"]: panel["targets"][0]["expr"].replace("$instance", ".*")
             for panel in json.loads(DASHBOARD.read_text())["panels"] if panel["type"] == "stat"}
    assert list(tiles) == TILES
    evaluate(tmp_path, series, {
        **dict(zip(tiles.values(), shown)),
        'count(ALERTS{alertstate="firing",alertname="NoriaVrrpMasters"})': fires})


def test_tiles_keep_no_old_value_and_lines_name_their_node():
    for panel in json.loads(DASHBOARD.read_text())["panels"]:
        for target in panel.get("targets", []):
            if panel["type"] == "stat":
                assert target["instant"]
                assert panel["fieldConfig"]["defaults"]["noValue"] == "unknown"
            else:
                assert "{{instance}}" in target["legendFormat"], panel["title"]


def test_metrics_are_drawn_by_munin(agent, tmp_path):
    munin = Munin(tmp_path / "node", agent[0])
    assert munin.run("noria_node", "autoconf") == "yes\n"
    assert {"noria_node", "noria_agent", "noria_backend"} <= {
        path.name for path in (munin.folder / "plugins").iterdir()}
    for plugin in ("noria_node", "noria_backend"):
        described, shown = munin.graphs(plugin, "config"), munin.graphs(plugin)
        assert described.keys() == shown.keys()
        for graph, attributes in described.items():
            fields = {name[:-6] for name in attributes if name.endswith(".label")}
            assert fields and fields == {name[:-6] for name in shown[graph]}, graph
    load = munin.graphs("noria_node", "config")["noria_node_load"]
    assert {"load1.label", "load5.label", "load15.label"} <= load.keys()
    processors = munin.graphs("noria_node", "config")["noria_node_cpu_seconds"]
    assert processors["idle.type"] == "DERIVE"
    assert float(munin.graphs("noria_backend")["noria_backend_up"]["metrics.value"]) == 1


def test_metrics_of_long_names_have_a_field_each(daemon_factory, tmp_path):
    """Real servers of one virtual server differ at the end of their names alone."""
    daemon, port = daemon_factory(null="all"), free_port()
    reals = "".join(real(f"127.0.1.{i}", 9) for i in range(1, 41))
    name = "shop.example.org-https-for-customers-in-europe"
    with daemon.session() as session:
        session.set(settings(port) + servers(server(name, health(QUICK + check("tcp")) + reals,
                                                    "192.0.2.1", 80)))
    munin = Munin(tmp_path / "node", port)
    (munin.folder / "plugins" / "noria_real_server").unlink(missing_ok=True)
    (munin.folder / "plugins" / "noria_real_server").symlink_to(PLUGIN)

    def fields():
        text = munin.run("noria_real_server").split("multigraph noria_real_server_up\n")
        return [line.split(".")[0] for line in text[-1].split("\n\n")[0].splitlines()
                if len(text) > 1]
    found = wait_for(lambda: len(fields()) == 40 and fields(), "all real servers")
    assert len(set(found)) == 40
