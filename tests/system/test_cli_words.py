"""noria takes what operators type, passwords among it, and answers in sentences."""

import json
import re

import pytest

from cli import Terminal, follow_advice, noria
from daemon import BUILD, Daemon
from kit.commands import do, refused
from kit.snmp import wait_for_snmp
from kit.snmp_users import AUTH, PRIVACY, reads
from kit.ssh import connect
from netconf import RpcError, server, servers
from users import Users


@pytest.fixture(name="shared", scope="module")
def fixture_shared(tmp_path_factory):
    daemon = Daemon(tmp_path_factory.mktemp("words"), null="all").start()
    wait_for_snmp(daemon)
    yield daemon, do(daemon, "config --show-secrets")
    daemon.stop()


@pytest.fixture(name="daemon")
def fixture_daemon(shared):
    """One agent for all tests, with its first configuration."""
    daemon, first = shared
    do(daemon, "load --replace -", text=first)
    do(daemon, "commit")
    return daemon


def test_cli_takes_other_spellings_and_shows_units(daemon):
    do(daemon, "set virtual_server web address 192.0.2.80:http lb_kind DR delay_loop 2m")
    assert do(daemon, "compare").splitlines() == [
        "+ virtual-server web address 192.0.2.80 port 80 forwarding-method dr",
        "+ virtual-server web health delay-loop 120s"]
    assert "120 seconds" in do(daemon, "commit --confirm 2m")
    assert "delay-loop 120s" in do(daemon, "show virtual-server web")
    do(daemon, "commit --cancel")
    assert "No commit is waiting" in refused(daemon, "commit --cancel")
    doubted = noria(daemon, *"set vrrp instance web advertise-interval 1".split())
    assert doubted.status == 0 and "is 10ms" in doubted.err and "1s" in doubted.err
    with daemon.session() as session, pytest.raises(RpcError):
        session.edit(servers(server("web", "<protocol>TCP</protocol>")))


def test_cli_makes_keys_of_an_snmp_password(daemon, tmp_path):
    (tmp_path / "privacy").write_text(PRIVACY + "\n")
    do(daemon, "set snmp-agent user ann auth protocol SHA-512 password", AUTH)
    assert "'privacy password'" in refused(daemon, "commit")
    do(daemon, f"set snmp-agent user ann privacy AES password-file {tmp_path}/privacy")
    do(daemon, "set snmp-agent user bob password", text=AUTH + "\n")
    assert "8 to 255" in refused(daemon, "set snmp-agent user eve password short")
    do(daemon, "commit")
    assert reads(daemon, protocol="SHA-512") and reads(daemon, name="bob", privacy=AUTH)
    assert AUTH not in do(daemon, "config --show-secrets") + daemon.log()


@pytest.mark.parametrize("user, change, missing", [
    ("user ann", "auth protocol sha512 password 12345678", "privacy"),
    ("target nms remote-user", "auth protocol sha512 password 12345678", "privacy"),
    ("target nms remote-user", "engine-id 80:00:1f:88:04:02", "auth")])
def test_cli_commits_no_snmp_key_of_a_former_protocol_or_engine(daemon, user, change, missing):
    do(daemon, "set snmp-agent target nms address 127.0.0.1 type inform remote-user name noria "
       "engine-id 80:00:1f:88:04:01 password", AUTH)
    do(daemon, "set snmp-agent user ann password", AUTH)
    do(daemon, "commit")
    do(daemon, f"set snmp-agent {user} {change}")
    assert f"Set its '{missing} password' again" in refused(daemon, "commit")
    for key in ("auth", "privacy"):
        do(daemon, f"set snmp-agent {user} {key} password", AUTH)
    do(daemon, "commit")
    assert reads(daemon, protocol="SHA-512" if user == "user ann" else "SHA-256", privacy=AUTH)
    do(daemon, "delete snmp-agent target nms")
    do(daemon, "delete snmp-agent user ann")
    do(daemon, "commit")


@pytest.mark.parametrize("line", [
    "snmp-agent community writer write-as %s", "snmp-agent user ann write-as %s",
    "snmp-agent agentx-write-as %s", "nacm rule-list more group %s"])
def test_cli_warns_of_a_name_that_access_control_lacks(daemon, line):
    do(daemon, "set nacm groups group admin user-name admin")
    assert noria(daemon, "set", *(line % "admin").split()).err == ""
    warning = noria(daemon, "set", *(line % "admni").split()).err
    assert re.match("noria: warning: .*'admni'", warning)


def test_cli_takes_an_oid_as_net_snmp_prints_it(daemon):
    do(daemon, "set snmp-agent view traffic include .1.3.6.1.*.4")
    assert re.search(r"include '?1\.3\.6\.1\.\*\.4", do(daemon, "compare"))
    refused(daemon, "set snmp-agent view traffic exclude ..1.3")


def test_the_reference_has_other_programs_words_where_they_belong():
    page = (BUILD / "noria.conf.5").read_text().replace("\\&", "").replace("\\-", "-")
    places = re.split(r"^\.S[HS] ", page, flags=re.M)
    for word, ends in {"misc_path": ["check NAME command"], "FILE_CHECK": ["check NAME file"],
                       "http_protocol": ["check NAME http", "check NAME https"],
                       "TCP_CHECK": ["check NAME tcp"], "preempt_delay": ["NAME preempt"]}.items():
        found = [place.split("\n")[0] for place in places
                 if re.search(rf"^Also: .*\b{word}\b", place, re.M)]
        assert len(found) == len(ends) and all(map(str.endswith, found, ends)), word


@pytest.mark.parametrize("again", ["hunter 22", "hunter 23"])
def test_cli_asks_for_a_password_without_echo(daemon, again):
    terminal = Terminal(daemon, *"set netconf-server user admin password".split())
    for prompt, typed in (("New password", "hunter 22"), ("Again", again)):
        terminal.wait_for(prompt)
        terminal.type(typed + "\n")
    done = terminal.end()
    assert "hunter" not in done.out
    if again != "hunter 22":
        assert done.status == 1 and not do(daemon, "compare")
        return
    do(daemon, "commit")
    connect(daemon, password="hunter 22").close_session()


@pytest.mark.parametrize("line", [
    "cluster totem token 5s cipher none key", "cluster resource power-1 secret password value",
    "virtual-server web health check role postgresql username probe database postgres password"])
def test_cli_reads_a_secret_from_its_input(daemon, line):
    secret = "QUJD" * 43
    do(daemon, f"set {line}", text=secret + "\n")
    assert secret in do(daemon, "compare --show-secrets")


def test_cli_takes_no_line_of_a_script_for_a_password(daemon):
    assert "no terminal" in refused(daemon, "configure",
                                    text="set netconf-server user admin password\ncommit\n")


@pytest.mark.parametrize("form", ["", "--json", "--xml"])
def test_cli_load_keeps_a_secret_or_names_it(daemon, form):
    do(daemon, "set metrics openmetrics token correct-horse-battery-staple")
    do(daemon, "set snmp-agent user ann password", AUTH)
    do(daemon, "set virtual-server web address 192.0.2.80:80 persistence 5m")
    do(daemon, "commit")
    saved, whole = do(daemon, f"config {form}"), do(daemon, f"config --show-secrets {form}")
    assert "staple" not in saved
    do(daemon, "set virtual-server web port 81")
    do(daemon, "load --replace -", text=saved)
    assert not do(daemon, "compare")
    do(daemon, "delete metrics")
    do(daemon, "delete snmp-agent user ann")
    for load in ("load -", "load --replace -"):
        assert sorted(re.findall("^  (.*)", refused(daemon, load, text=saved), re.M)) == [
            "metrics openmetrics token", "snmp-agent user ann auth key",
            "snmp-agent user ann privacy key"]
    do(daemon, "load -", text=whole)
    assert not do(daemon, "compare")


def test_cli_loads_the_reply_to_a_get_config(daemon):
    with daemon.session() as session:
        reply = session.rpc("<get-config><source><running/></source></get-config>")
    do(daemon, "set virtual-server web address 192.0.2.80:80")
    do(daemon, "load --replace -", text=reply)
    assert not do(daemon, "compare")
    wrong = reply.replace(f">{daemon.snmp_port}<", ">many<")
    assert "to 65535" in refused(daemon, "load --replace -", text=wrong)


def test_cli_errors_of_a_commit_are_in_the_words_of_set(daemon):
    do(daemon, "set snmp-agent user ann view nope password", AUTH)
    assert refused(daemon, "commit") == (
        "noria: There is no view 'nope': add it, or name one that exists.\n"
        "  at snmp-agent user ann view\n")
    do(daemon, "discard")
    do(daemon, "set snmp-agent user ann auth SHA-256")
    assert len(refused(daemon, "commit").splitlines()) == 2


@pytest.mark.parametrize("part, port",
                         [("snmp-agent", "snmp_port"), ("netconf-server", "ssh_port")])
def test_cli_tells_of_a_listener_that_overlaps_its_own(daemon, part, port):
    do(daemon, f"set {part} listen all 0.0.0.0:{getattr(daemon, port)}")
    told = refused(daemon, "commit")
    assert "overlaps listen test" in told
    follow_advice(re.search("Run: (.*)", told)[1], daemon)
    do(daemon, "commit")


def test_cli_log_says_who_changed_what_from_which_value(daemon):
    do(daemon, "set virtual-server shop address 192.0.2.80:80 real-server 10.0.0.1:80 weight 3")
    do(daemon, "commit")
    do(daemon, "set virtual-server shop delay_loop 5 real-server 10.0.0.1:80 weight 5")
    do(daemon, "set metrics openmetrics token correct-horse-battery-staple")
    do(daemon, "commit --comment", "more load")
    do(daemon, "call emit-self-test message shopping")
    revision = int(do(daemon, "history").splitlines()[-1].split()[0])
    first, second = [line[21:] for line in do(daemon, "log --since 1w shop").splitlines()]
    assert first == f"root committed revision {revision - 1}: added virtual-server shop."
    assert second.startswith(f'root committed revision {revision} "more load": ')
    assert "changed virtual-server shop real-server 10.0.0.1 80 weight from 3 to 5" in second
    assert "changed virtual-server shop health delay-loop from 10s to 5s" in second
    assert do(daemon, "log -n 1")[21:] == "A self-test was sent: shopping.\n"
    fields = do(daemon, "log --json -n 1 shop")
    assert "ietf-netconf-notifications:netconf-config-change" in json.loads(fields)["event"]
    assert "staple" not in fields
    assert "Backend" not in do(daemon, "log")


def test_cli_log_has_no_values_for_who_cannot_read_all(daemon_factory, tmp_path):
    users = Users(daemon_factory, tmp_path)
    users.do("root", "set virtual-server web description hidden", "commit --comment private")
    assert "to hidden" in users.do("admin", "log -n 1")
    told = users.do("olga", "log --json")
    assert "description" in told and "hidden" not in told and "private" not in told


def test_cli_start_that_goes_well_is_two_lines(daemon_factory):
    daemon = daemon_factory(start=False, null="all")
    daemon.more = ["-l", "notice"]
    daemon.start()
    wait_for_snmp(daemon)
    assert len(daemon.log().splitlines()) <= 2, daemon.log()
