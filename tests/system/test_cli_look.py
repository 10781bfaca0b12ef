"""noria status and the other commands that look: what people and monitoring read of them."""

import json
import os
import re
import signal
import socket

import pytest

from cli import COLOUR, Terminal, in_terminal, noria, width
from daemon import free_port, nacm
from health import QUICK, Listener, check, health
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.ssh import keygen
from netconf import AGENT, real, server, servers, wait_for
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

WIDE = "倉庫 dépôt"


@pytest.fixture(name="shop")
def fixture_shop(daemon):
    """A virtual server whose one real server answers, and another one without checks."""
    listener = Listener()
    with daemon.session() as session:
        session.set(servers(
            server("shop", health(QUICK + check("tcp")) + real("127.0.0.1", listener.port),
                   "192.0.2.1", 80)
            + server("store", f"<description>{WIDE} \x85 \u202e {'long ' * 30}end</description>"
                     + real("10.0.0.1", 8080), "192.0.2.2", 8080)))
    wait_for(lambda: "1 of 1" in noria(daemon, "servers").out, "the check")
    wait_for(lambda: "It is starting" not in noria(daemon).out, "SNMP, which begins last")
    yield listener
    if listener.socket.fileno() >= 0:
        listener.close()


def column(lines, word):
    """Where a word of a table's line begins, in columns of a terminal."""
    return [width(line[:line.index(word)]) for line in lines if word in line]


@own_daemon
def test_cli_status_says_what_is_down_and_why(daemon, shop):
    well = noria(daemon)
    assert well.status == 0 and well.lines[0].startswith("All is well")
    assert noria(daemon, "alarms").out == "No alarms.\n"
    shop.close()
    wait_for(lambda: noria(daemon, "status").status == 2, "the quorum to be lost")
    down = noria(daemon)
    assert down.lines[0].startswith("Something does not serve")
    assert any("shop" in line and "Connection refused" in line for line in down.lines)
    assert any(line.startswith("shop") and "quorum lost" in line for line in down.lines)
    one = noria(daemon, "servers", "shop")
    assert one.status == 2 and "Connection refused" in one.out
    assert noria(daemon, "alarms").status == 2


@own_daemon
def test_slips_are_named_in_the_status_with_the_way_back(daemon, shop):
    def commit(words, status):
        assert noria(daemon, *words.split()).status == 0 and noria(daemon, "commit").status == 0
        wait_for(lambda: noria(daemon).status == status, "the status")
        return " ".join(noria(daemon).out.split())

    slip = "set virtual-server shop health check tcp port 1"
    revision, back = re.search(r"after revision (\d+).*'noria (rollback \d+); noria commit'",
                               commit(slip, 2)).groups()
    assert "An outage" not in commit(back, 0)
    assert "An outage" not in commit(f"rollback {revision}", 2)
    assert "An outage" not in commit("set virtual-server shop description later", 2)


def test_cli_status_names_who_has_not_committed(daemon):
    assert "not committed" not in noria(daemon).out
    assert noria(daemon, "set", "snmp-agent", "location", "here").status == 0
    assert "Changes by root are not committed" in noria(daemon).out


@own_daemon
def test_cli_status_warns_of_an_engine_that_is_down(daemon, tmp_path):
    with daemon.session() as session:
        session.set(f'<snmp-agent xmlns="{AGENT}"><mode>agentx</mode><agentx-socket>'
                    f"{tmp_path}/absent</agentx-socket></snmp-agent>")
    wait_for(lambda: noria(daemon).status == 1, "the warning")
    found = noria(daemon)
    assert found.lines[0].startswith("Something is down") and "snmp-agent" in found.out


def test_cli_status_says_that_an_engine_is_starting(daemon_factory):
    """SNMP is the last, and here it takes some time to listen."""
    daemon = daemon_factory(start=False, null="all")
    daemon.prefix = ["strace", "-f", "-D", "-o", "/dev/null", "-e",
                     "inject=setsockopt:delay_enter=800ms"]
    daemon.start()
    found = noria(daemon)
    assert found.status == 0 and found.lines[0].startswith("In progress: ")
    assert re.search(r"^pending +snmp-agent +starting +It is starting\.$", found.out, re.M)
    daemon.kill()  # a sanitizer cannot look for leaks beside strace


@own_daemon
def test_cli_status_reads_of_many_servers_those_with_an_alarm(daemon, shop):
    with daemon.session() as session:
        session.set(servers("".join(server(f"more{i}", mark=i + 1) for i in range(300))))
    found = noria(daemon)
    assert "302 virtual servers" in found.lines[0] and "more7" not in found.out
    shop.close()
    wait_for(lambda: noria(daemon).status == 2, "the quorum to be lost")
    found = noria(daemon)
    assert any(line.startswith("shop ") for line in found.lines) and "more7" not in found.out


def test_cli_lists_servers_in_columns_of_a_terminal(daemon, shop):
    narrow = in_terminal(daemon, "servers", columns=80)
    assert narrow.status == 0 and all(width(line) <= 80 for line in narrow.lines)
    assert WIDE in narrow.out and "end" not in narrow.out
    assert len(set(column(COLOUR.sub("", narrow.out).splitlines(), "serves"))) == 1
    broad = in_terminal(daemon, "servers", columns=250)
    assert "long end" in broad.out and COLOUR.search(broad.out)


@pytest.mark.parametrize("way", ["pipe", "dumb", "plain"])
def test_cli_sends_no_control_codes_where_they_are_not_wanted(daemon, shop, way):
    found = {"pipe": lambda: noria(daemon, "servers"),
             "dumb": lambda: in_terminal(daemon, "servers", TERM="dumb"),
             "plain": lambda: in_terminal(daemon, "servers", NO_COLOR="1")}[way]()
    assert "shop" in found.out and "\x1b" not in found.out
    assert ("long end" in found.out) == (way == "pipe")


def test_cli_shows_no_control_codes_of_descriptions(daemon, shop):
    for found in (in_terminal(daemon, "servers", columns=300), noria(daemon, "show")):
        assert WIDE in found.out
        assert not set(COLOUR.sub("", found.out)) & {"\x85", "\u202e", "\x1b"}


@pytest.mark.parametrize("command", ["status", "servers", "alarms", "vrrp", "volumes", "cluster",
                                     "top", "show"])
def test_cli_writes_json(daemon, shop, command):
    found = noria(daemon, command, "--json")
    assert found.status == 0 and isinstance(json.loads(found.out), dict)
    if command in ("status", "servers", "top", "show"):
        names = [each["name"] for each in
                 json.loads(found.out)["noria-virtual-server:virtual-servers"]["virtual-server"]]
        assert names == ["shop", "store"]


def test_cli_shows_what_is_at_a_path(daemon, shop):
    short = noria(daemon, "show", "virtual-servers/virtual-server[name='shop']/port")
    assert short.lines[-1].split() == ["port", "80"]
    whole = noria(daemon, "show", "/noria-virtual-server:virtual-servers/virtual-server/port")
    assert "8080" in whole.out
    wrong = noria(daemon, "show", "/nowhere:at-all")
    assert wrong.status == 3 and '"nowhere"' in wrong.err and not wrong.out


@own_daemon
def test_cli_log_goes_on_with_what_happens(daemon, shop):
    terminal = Terminal(daemon, "log", "-f", "--since", "all", columns=200)
    terminal.wait_for("of virtual server shop is")
    assert "began session" not in terminal.seen
    shop.close()
    terminal.wait_for("has lost its quorum")
    terminal.type("\x03")
    terminal.process.kill()
    terminal.end()
    past = noria(daemon, "log")
    assert past.status == 0 and "has lost its quorum" in past.out
    assert "is not a time" in noria(daemon, "log", "--since", "yesterday").err


@own_daemon
def test_cli_log_ends_with_its_reader(daemon):
    """As in 'noria log -f | grep -m 1 WORD', though nothing else happens."""
    text = 'timeout 20 "$@" log -f | timeout 3 cat; echo "${PIPESTATUS[0]}"'
    found = noria(daemon, prefix=["bash", "-c", text, "bash"])
    assert found.lines[-1] == "0" and len(found.lines) > 1 and not found.err


@own_daemon
def test_cli_log_that_goes_on_ends_by_a_key(daemon):
    following = Terminal(daemon, "log", "-f")
    following.wait_for("The agent has started.")
    following.type("\x03")
    assert following.end().status == -signal.SIGINT


@own_daemon
def test_cli_log_breaks_lines_between_words(daemon, shop):
    shown = in_terminal(daemon, "log", columns=80)
    assert "root committed revision" in shown.out
    assert max(width(line) for line in shown.lines) <= 80


def test_cli_top_leaves_the_terminal_as_it_was(daemon, shop):
    terminal = Terminal(daemon, "top", "-d", "0.1")
    terminal.wait_for("shop")
    terminal.type("q")
    found = terminal.end()
    assert found.status == 0 and found.out.endswith("\x1b[?25h\x1b[?1049l")


def test_cli_without_an_agent_says_how_to_start_one(tmp_path):
    absent = noria(tmp_path / "absent")
    assert absent.status == 3 and not absent.out and "systemctl start noriad" in absent.err
    with socket.socket(socket.AF_UNIX) as left:  # by an agent that was killed
        left.bind(str(tmp_path / "left"))
    ended = noria(tmp_path / "left")
    assert ended.status == 3 and "journalctl -u noriad" in ended.err


def test_cli_without_rights_says_what_is_missing(tmp_path):
    folder = tmp_path / "run"
    folder.mkdir(mode=0o700)
    os.chown(folder, 65534, 65534)
    found = noria(folder / "socket", prefix=["setpriv", "--inh-caps=-all", "--bounding-set=-all"])
    assert found.status == 3 and "sudo" in found.err


@pytest.mark.parametrize("arguments, word", [
    (["nonsense"], "nonsense"), (["servers", "a", "b"], "Usage"), (["servers", "absent"], "absent"),
    (["--wrong"], "--help"), (["log", "--wrong"], "no option --wrong"), (["top", "-d"], "-d needs"),
    (["comit"], "did you mean 'commit'"), (["servers", "--wrong"], "no option --wrong"),
    (["servers", "-H", "b"], "before the command"),
    (["drain", "--host", "b"], "'b' for 'address'"), (["commit", "--confirm"], "--confirm needs"),
    (["commit", "now"], "'now'"), (["servers", ""], "no virtual server"),
    (["diagnose", ""], "no virtual server")])
def test_cli_refuses_a_wrong_command_line(daemon, arguments, word):
    found = noria(daemon, *arguments)
    assert found.status == 3 and word in found.err and not found.out


@pytest.mark.parametrize("command, way, status, word", [
    ("config", ">/dev/full", 3, "disk full"), ("help", ">/dev/full", 3, "disk full"),
    ("config", "| true", 0, ""), ("drain shop --wait", ">&-", 124, "")])
@own_daemon
def test_cli_writes_all_or_says_so(daemon, shop, command, way, status, word):
    """On a full disk, to somebody who does not read, and to nobody."""
    text = f'set -o pipefail; timeout {2 if status == 124 else 30} "$@" {command} {way}'
    found = noria(daemon, prefix=["bash", "-c", text, "bash"])
    assert found.status == status and word in found.err and bool(word) == bool(found.err)


def test_cli_help_fits_the_narrowest_terminal(tmp_path):
    """That of all commands, and of each."""
    texts = noria(tmp_path / "none", "help").lines
    commands = [line.split()[0] for line in texts if re.match("  [a-z]", line)]
    assert "commit" in commands
    for command in commands:
        texts += noria(tmp_path / "none", command, "-h").lines
    assert not [line for line in texts if len(line) > 80]


BLIND = ("<rule-list><name>blind</name><group>blind</group><rule><name>alarms</name><module-name>"
         "ietf-alarms</module-name><action>deny</action></rule></rule-list>")


@pytest.fixture(name="elsewhere")
def fixture_elsewhere(daemon_factory, tmp_path):
    """noria as a user by ssh; ben may not read alarms, and eva not the verdict."""
    daemon = daemon_factory(start=False, null="all")
    key = keygen(tmp_path / "key", "ed25519")
    users = "".join(f"<user><name>{name}</name><authorized-key>{key}</authorized-key></user>"
                    for name in ("olga", "ben", "eva"))
    daemon.config.write_text(daemon.default_configuration(users) + nacm(
        "<group><name>blind</name><user-name>ben</user-name></group>"
        "<group><name>other</name><user-name>eva</user-name></group>",
        BLIND + BLIND.replace("blind", "other").replace("ietf-alarms", "noria-alarms")))
    daemon.start()
    wait_for(lambda: "It is starting" not in noria(daemon).out, "SNMP, which begins last")
    ssh = (f"ssh -F none -i {tmp_path}/key -o StrictHostKeyChecking=no -o LogLevel=error "
           "-o UserKnownHostsFile=/dev/null -o BatchMode=yes")

    def run(user, *arguments):
        host = [] if user == "root" else ["-H", f"{user}@127.0.0.1:{daemon.ssh_port}"]
        return noria(daemon, *host, *arguments, NORIA_SSH=ssh)
    return run


def test_cli_reaches_an_agent_elsewhere_by_ssh(elsewhere):
    found = elsewhere("olga")
    assert found.status == 0 and found.lines[0].startswith("All is well")
    stranger = elsewhere("stranger")
    assert stranger.status == 3 and "Permission denied" in stranger.err


def test_cli_diagnoses_only_a_part_by_ssh(elsewhere):
    for line in ("set virtual-server web address 192.0.2.1:80", "commit"):
        assert elsewhere("root", *line.split()).status == 0
    found = " ".join(elsewhere("olga", "diagnose", "web").out.split())
    assert "run 'noria diagnose web' on the node itself" in found


def test_cli_does_not_say_that_all_is_well_to_whom_alarms_are_hidden(elsewhere):
    for command in ("status", "alarms"):
        found = elsewhere("ben", command)
        assert found.status == 3 and "hidden from you" in found.out
        assert "All is well" not in found.out
    assert "summary" in elsewhere("olga", "show", "verdict").out
    assert elsewhere("ben", "show", "verdict").out.split() == ["verdict", "status", "well"]


def test_cli_does_not_say_that_all_is_well_to_whom_the_verdict_is_hidden(elsewhere):
    found = elsewhere("eva")
    assert found.status == 3 and "The status is hidden from you" in found.out


@own_daemon
def test_cli_goes_by_the_areas_of_a_verdict_whose_reasons_are_hidden(elsewhere):
    for line in ("address 192.0.2.1 port 80", f"real-server 127.0.0.1 {free_port()}",
                 "health check one tcp"):
        assert elsewhere("root", "set", "virtual-server", "web", *line.split()).status == 0
    assert elsewhere("root", "commit").status == 0
    wait_for(lambda: "quorum-lost" in elsewhere("olga", "show", "conditions").out, "the fault")
    for command in (["status"], ["servers"], ["servers", "web"]):
        found = elsewhere("ben", *command)
        assert found.status == 2 and "access control hides its reasons" in found.out
    assert elsewhere("ben", "vrrp").status == 0
    assert "web" not in elsewhere("ben", "show", "conditions").out
    assert [elsewhere("eva", command).status for command in ("status", "servers", "vrrp")] == [
        2, 2, 3]
