"""The template for Zabbix and the commands for Nagios and Icinga, with Debian's real servers."""

import pathlib
import shutil
import socket
import tempfile

import pytest

from daemon import AGENT, BUILD, free_port
from health import QUICK, Listener, check, checked
from host_mibs import host_mibs
from kit.munin_plugins import VOLUMES
from kit.snmp import wait_for_snmp
from kit.snmp_traps import self_test, target
from kit.steering import act
from netconf import wait_for
from vrrp import instance, vrrp
from zabbix import running, zabbix

pytestmark = pytest.mark.needs("monitoring_systems")

CHECK_NOW = 6
DISABLED = "<enabled>false</enabled>"


@pytest.fixture(name="director")
def fixture_director(daemon_factory, request):
    """An agent with one virtual server, and its two real servers."""
    daemon, reals = daemon_factory(start=False, null="all"), [Listener(), Listener()]
    daemon.config.write_text(daemon.default_configuration() + getattr(request, "param", "")
                             + checked(QUICK + check("port"), *(each.real() for each in reals)))
    wait_for_snmp(daemon.start())
    return daemon, reals


def import_template(api):
    kinds = ("groups", "templates", "items", "triggers", "discoveryRules", "valueMaps")
    api("configuration.import", {
        "format": "yaml", "source": (BUILD / "zabbix" / "noria.yaml").read_text(),
        "rules": {kind: {"createMissing": True, "updateExisting": True} for kind in kinds}})


def add_host(api, port):
    templates = api("template.get", {"filter": {"host": ["Noria by SNMP", "Linux by SNMP"]}})
    assert len(templates) == 2
    return api("host.create", {
        "host": "director", "groups": [{"groupid": api("hostgroup.get", {})[0]["groupid"]}],
        "templates": [{"templateid": each["templateid"]} for each in templates],
        "macros": [{"macro": "{$NORIA.INTERVAL}", "value": "2s"},
                   {"macro": "{$NORIA.DISCOVERY.INTERVAL}", "value": "5s"}],
        "interfaces": [{"type": 2, "main": 1, "useip": 1, "ip": "127.0.0.1", "dns": "",
                        "port": str(port),
                        "details": {"version": 2, "community": "{$SNMP_COMMUNITY}"}}],
    })["hostids"][0]


@pytest.mark.parametrize("director", [VOLUMES + vrrp(instance("front", more=DISABLED))],
                         indirect=True, ids=["engines"])
def test_zabbix_from_the_import_to_the_trigger_of_a_dead_real_server(director, tmp_path):
    (daemon, reals), trap_port = director, free_port(socket.SOCK_DGRAM)
    names = [f"Real server 127.0.0.1:{each.port} of web" for each in reals]
    with daemon.session() as session:
        session.set(host_mibs(True))
        session.set(f'<snmp-agent xmlns="{AGENT}">{target(trap_port)}</snmp-agent>')
    with zabbix(tmp_path, trap_port) as api:
        import_template(api)
        import_template(api)  # as after an upgrade
        host = add_host(api, daemon.snmp_port)

        def items():
            return {item["name"]: item for item in api("item.get", {
                "hostids": host, "output": ["name", "lastvalue", "lastclock", "state", "error"]})}

        def value(name):
            item = items().get(name)
            return item and item["lastclock"] != "0" and item["lastvalue"]

        def problems():
            return {trigger["description"] for trigger in api("trigger.get", {
                "hostids": host, "filter": {"value": 1}, "output": ["description"]})}

        def until(condition, what):
            wait_for(condition, f"{what}; the logs are in {tmp_path}", 180, pause=2)

        until(lambda: value(f"{names[0]}: health") == "2", "a discovered real server")
        until(lambda: {"Virtual server web: status", "VRRP instance front: state",
                       "Volume data/0: role"} <= items().keys(), "all discoveries")
        assert not [rule["error"] for rule in api("discoveryrule.get", {"hostids": host})
                    if rule["key_"].startswith("noria.") and rule["error"]]
        assert not any("127.0.0.1" in name or "quorum" in name for name in problems())

        reals[0].close()
        until(lambda: any("real-server-down" in name for name in problems()), "the alarm's trigger")
        assert [f":{each.port}" in " ".join(problems()) for each in reals] == [True, False]
        until(lambda: "web" in (value("Noria: traps") or ""), "a trap")
        until(lambda: f"{names[0]} is down" in problems(), "the real server's trigger")
        reals[1].close()
        until(lambda: "Noria: something does not serve" in problems(), "the verdict's trigger")
        until(lambda: any(name.startswith("Alarm quorum-lost") and "on web" in name
                          for name in problems()), "the alarm's trigger")
        with daemon.session() as session:
            act(session, "drain", "127.0.0.1", port=reals[0].port)
        until(lambda: [f"{name} is down" in problems() for name in names] == [False, True],
              "a trigger only for the server that is not drained")
        for each in reals:
            each.open()
        until(lambda: not any("web" in name or "not serve" in name for name in problems()),
              "the end of the problems")

        with daemon.session() as session:
            self_test(session, "hello")
        until(lambda: "Noria: a self-test has arrived" in problems(), "the trigger of a trap")
        api("task.create", [{"type": CHECK_NOW, "request": {"itemid": item["itemid"]}}
                            for item in api("item.get", {"hostids": host, "search": {
                                "key_": "system.cpu.num"}})])
        until(lambda: value("Number of CPUs"), "a value of the stock template")


@pytest.fixture(name="folder")
def fixture_folder():
    """One that the user nagios can use."""
    with tempfile.TemporaryDirectory() as name:
        shutil.chown(name, "nagios")
        yield pathlib.Path(name)


def follows_the_verdict(reals, folder, results):
    """The files of check results show each state, as the real servers die."""
    def shows(text):
        try:
            wait_for(lambda: any(text in file.read_text() for file in folder.glob(results)), text,
                     pause=0.5)
        except AssertionError:
            print((folder / "output").read_text()[-3000:])
            raise
    shows('OK SNMP OK - verdict 0 "All is well"')
    reals[0].close()
    shows("WARNING SNMP WARNING - verdict *1* \"Something is down")
    reals[1].close()
    shows("CRITICAL SNMP CRITICAL - verdict *2* \"Something does not serve: web")


def test_nagios_follows_the_verdict(director, folder):
    daemon, reals = director
    shutil.copy(BUILD / "nagios" / "noria.cfg", folder)
    (folder / "resources").write_text("$USER1$=/usr/lib/nagios/plugins\n")
    (folder / "objects.cfg").write_text(
        "define host {\nhost_name director\naddress 127.0.0.1\nmax_check_attempts 1\n}\n"
        "define service {\nhost_name director\nservice_description Noria\nmax_check_attempts 1\n"
        f"check_command check_noria!public!-p {daemon.snmp_port}\ncheck_interval 1\n}}\n"
        "define contact {\ncontact_name nobody\nhost_notification_commands check_noria\n"
        "service_notification_commands check_noria\n}\n")
    files = ("log_file", "status_file", "lock_file", "temp_file", "object_cache_file",
             "query_socket", "service_perfdata_file")
    (folder / "nagios.cfg").write_text(
        "".join(f"{name}={folder}/{name}\n" for name in files)
        + f"cfg_file={folder}/noria.cfg\ncfg_file={folder}/objects.cfg\ntemp_path={folder}\n"
        f"resource_file={folder}/resources\ncheck_result_path={folder}\nnagios_user=nagios\n"
        "nagios_group=nagios\ninterval_length=1\ncheck_external_commands=0\nuse_syslog=0\n"
        "check_for_updates=0\nretain_state_information=0\nenable_notifications=0\n"
        "process_performance_data=1\nillegal_macro_output_chars=`\n"
        "service_perfdata_file_template=$SERVICESTATE$ $SERVICEOUTPUT$\n")
    with running(folder / "output", "nagios4", folder / "nagios.cfg"):
        follows_the_verdict(reals, folder, "service_perfdata_file")


def test_icinga_follows_the_verdict(director, folder):
    daemon, reals = director
    shutil.copy(BUILD / "nagios" / "noria.conf", folder)
    (folder / "icinga2.conf").write_text(f'''const PluginDir = "/usr/lib/nagios/plugins"
include <itl>
include <plugins>
include "noria.conf"
object CheckerComponent "checker" {{}}
object PerfdataWriter "results" {{
    service_temp_path = "{folder}/new"; service_perfdata_path = "{folder}/results"
    host_temp_path = "{folder}/new-hosts"; host_perfdata_path = "{folder}/hosts"
    rotation_interval = 2s; service_format_template = "$service.state$ $service.output$"
}}
object Host "director" {{ address = "127.0.0.1"; check_command = "dummy" }}
object Service "Noria" {{
    host_name = "director"; check_command = "noria"; check_interval = 1s; retry_interval = 1s
    vars.snmp_port = {daemon.snmp_port}
}}
''')
    places = [f"-D{name}={folder}" for name in ("DataDir", "LogDir", "CacheDir", "SpoolDir",
                                                "InitRunDir", "ZonesDir")]
    with running(folder / "output", "icinga2", "daemon", "-c", folder / "icinga2.conf", *places,
                 user="nagios", group="nagios"):
        follows_the_verdict(reals, folder, "results.*")
