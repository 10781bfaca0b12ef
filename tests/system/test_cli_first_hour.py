"""What people type first: the command does it, or shows the right line."""

import json
import re
import subprocess

import pytest

from cli import NORIA, Terminal, advice_of, environment, follow_advice, noria
from daemon import BUILD, SOURCE, YANG_DIRS
from kit.commands import do
from netconf import item, items
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

CONFIGURATION = """\
set virtual-server web address 192.0.2.80 port 80 real-server 198.51.100.11 80
set virtual-server six address 2001:db8::80 port 443 real-server 2001:db8::11 443
set virtual-server dns address 192.0.2.53 port 53 protocol udp
set virtual-server dns-tcp address 192.0.2.53 port 53
"""


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    daemon = daemon_factory(null="all")
    done = noria(daemon, "configure", text=CONFIGURATION + "commit\n")
    assert done.status == 0, done.err
    return daemon


@own_daemon
def test_cli_finds_a_virtual_server_by_its_address(daemon):
    for word, name in (("192.0.2.80:80", "web"), ("192.0.2.80", "web"),
                       ("[2001:DB8:0::80]:443", "six"), ("2001:db8::80", "six")):
        assert noria(daemon, "servers", word).out == noria(daemon, "servers", name).out
    assert "198.51.100.11" in noria(daemon, "diagnose", "192.0.2.80:80").out
    assert "'noria resume web'" in do(daemon, "drain 192.0.2.80:80")
    for word, said in (("192.0.2.53:53", "several virtual servers"),
                       ("192.0.2.80:81", "no virtual server '192.0.2.80:81'"),
                       ("198.51.100.11", "use 'noria servers web'")):
        refused = noria(daemon, "servers", word)
        assert refused.status == 3 and said in refused.err
    do(daemon, "set virtual-server 192.0.2.80 address 192.0.2.99 port 80")
    do(daemon, "commit")
    assert "192.0.2.99" in noria(daemon, "servers", "192.0.2.80").out


@own_daemon
def test_cli_takes_addresses_in_lines_of_configuration(daemon):
    for line in ("set virtual-server 192.0.2.80:80 real-server 198.51.100.12 weight 2",
                 "set virtual-server 192.0.2.53:53/udp description old",
                 "set virtual-server new address 192.0.2.9:25 real-server 198.51.100.13",
                 "delete virtual-server 2001:db8::80 real-server 2001:db8::11"):
        do(daemon, line)
    assert sorted(do(daemon, "compare").splitlines()) == [
        "+ virtual-server dns description old",
        "+ virtual-server new address 192.0.2.9 port 25",
        "+ virtual-server new real-server 198.51.100.13 25",
        "+ virtual-server web real-server 198.51.100.12 80 weight 2",
        "- virtual-server six real-server 2001:db8::11 443"]
    refused = noria(daemon, "delete", "virtual-server", "192.0.2.53:53")
    assert refused.status == 3 and "several entries" in refused.err
    do(daemon, "drain six [2001:DB8:0::11]:443")


def test_cli_shows_one_vrrp_instance(daemon):
    for number in (1, 2):
        do(daemon, f"set vrrp instance VI_{number} interface lo vrid {number} enabled false "
                   f"virtual-address 192.0.2.{number}/24")
    do(daemon, "commit")
    for word in ("VI_2", "192.0.2.2", "192.0.2.2/24"):
        for shown in (do(daemon, f"vrrp {word}"), do(daemon, f"vrrp {word} --json"),
                      do(daemon, f"config vrrp instance {word}")):
            assert "VI_2" in shown and "VI_1" not in shown
    assert noria(daemon, "vrrp", "VI_3").status == 3
    assert "'noria resume --vrrp VI_1'" in noria(daemon, "resume", "VI_1").err
    assert "VI_1: there was no order" in do(daemon, "resume --vrrp 192.0.2.1")


@own_daemon
def test_cli_says_that_a_drain_replaces_an_order_but_no_setting(daemon):
    real = "virtual-server web real-server 198.51.100.11"
    do(daemon, f"set {real} maintenance order drain owner anna reason disk")
    do(daemon, "commit")
    assert "replaces" not in do(daemon, "drain web --reason fan")
    assert re.search(r"replaces the drain that root ordered \d+ s ago \(fan\)",
                     do(daemon, "drain web"))
    assert "replaces" not in do(daemon, "drain web 198.51.100.11")


def test_cli_shows_the_progress_of_long_work(daemon):
    with daemon.session() as session:
        session.edit(items(item("slow", "<delay>1500</delay>")))
    terminal = Terminal(daemon, "commit")
    assert "Committed" in terminal.end().out
    assert set(terminal.progress) == {"Committing"} and not terminal.in_progress


def answer(terminal, word):
    terminal.wait_for("Commit? [y/N]")
    assert "Loss: Virtual server web: tcp 192.0.2.80:80 will no longer be served" in terminal.seen
    terminal.type(word + "\n")
    return terminal


def in_shell(daemon, rest):
    return Terminal(daemon, program=["sh", "-c", f"{NORIA} --socket {daemon.socket} {rest}"])


def test_cli_asks_before_each_loss_at_a_terminal(daemon, tmp_path):
    do(daemon, "delete virtual-server web")
    for options in ([], ["--confirm", "60"], ["--watch"], ["--no-watch"]):
        assert answer(Terminal(daemon, "commit", *options), "").end().status == 1
    assert answer(in_shell(daemon, "commit | cat >/dev/null"), "n").end()
    assert "virtual-server web" in do(daemon, "config")
    assert answer(in_shell(daemon, f"commit >{tmp_path}/said"), "y").end().status == 0
    assert (tmp_path / "said").read_text() == "Committed.\n"
    assert "virtual-server web" not in do(daemon, "config")


def test_cli_asks_before_a_loss_at_the_prompt_and_after_the_editor(daemon, tmp_path):
    prompt = Terminal(daemon, "configure", XDG_STATE_HOME=str(tmp_path))
    for line, reply in (("", "# "), ("delete virtual-server web\ncommit\n", "[y/N]"),
                        ("n\n", "Nothing was committed"), ("discard\nexit\n", "")):
        prompt.type(line)
        prompt.wait_for(reply)
    prompt.end()
    editing = Terminal(daemon, "edit", EDITOR="sed -i '/virtual-server web/d'")
    editing.wait_for("[c/k/g]")
    editing.type("c\n")
    assert answer(editing, "n").end().status == 1
    assert "virtual-server web" in do(daemon, "config")


@pytest.mark.parametrize("rest", ["--yes", "--accept-loss", "</dev/null", "2>&1 | cat"])
def test_cli_asks_no_script_before_a_loss(daemon, rest):
    do(daemon, "delete virtual-server web")
    assert in_shell(daemon, f"commit {rest}").end().lines == ["Committed."]


@own_daemon
def test_cli_asks_before_an_instance_moves_to_a_missing_interface(daemon):
    subprocess.run("ip link add typo0 type veth peer name typo1".split(), check=True)
    try:
        do(daemon, "set vrrp instance edge interface typo0 vrid 9 virtual-address 192.0.2.9/24")
        assert Terminal(daemon, "commit").end().lines == ["Committed."]
        do(daemon, "set vrrp instance edge interface typo")
        terminal = Terminal(daemon, "commit")
        terminal.wait_for("[y/N]")
        terminal.type("n\n")
        assert "Loss: VRRP instance edge: this node has no interface typo." in terminal.end().out
        assert "interface typo0" in do(daemon, "config vrrp")
    finally:
        do(daemon, "configure", text="delete vrrp\ncommit\n")
        subprocess.run("ip link delete typo0".split(), check=True)


def test_cli_suggests_a_command_of_groups(daemon):
    assert "did you mean 'hand-over'?" in noria(daemon, "group", "handover").err


@own_daemon
def test_cli_shows_how_to_drain_a_real_server(daemon):
    refused = noria(daemon, "drain", "198.51.100.11")
    assert refused.status == 3 and "drain" not in noria(daemon, "servers", "web").out
    follow_advice(advice_of(refused.err, "noria drain --host"), daemon)
    assert "drain" in noria(daemon, "servers", "web").out
    follow_advice(advice_of(refused.err, "noria drain web"), daemon)


def test_cli_gives_a_check_the_type_that_it_is_named_after(daemon):
    check = "virtual-server web health check"
    for line in ("tcp", "http url /health", "https ping", "https timeout 3"):
        do(daemon, f"set {check} {line}")
    do(daemon, "validate")
    shown = json.loads(do(daemon, "config --candidate --json virtual-server web"))
    [web] = shown["noria-virtual-server:virtual-servers"]["virtual-server"]
    checks = {each.pop("name"): each for each in web["noria-health:health"]["check"]}
    assert {name: set(each) for name, each in checks.items()} == {
        "tcp": {"tcp"}, "http": {"http"}, "https": {"ping", "timeout"}}
    assert checks["http"]["http"]["url"] == [{"path": "/health"}]


def test_cli_names_what_was_meant(daemon):
    for line, said in (("undrain web", "'noria resume'"), ("-Ln", "'noria servers'"),
                       ("delete virtual-server wbe", "'noria config --candidate'"),
                       ("delete web", "as in 'virtual-server web'"),
                       ("set real-server 192.0.2.1 80", "'virtual-server NAME real-server'"),
                       ("set vrrp VI_1", "as in 'vrrp instance VI_1'. There can be"),
                       ("set vrrp priority 5", "as in 'vrrp instance NAME priority'. There"),
                       ("set vrrp instnace priority 5", "did you mean 'instance'?"),
                       ("set virtual_server 192.0.2.9 80", "NAME address 192.0.2.9 port 80")):
        assert said in noria(daemon, *line.split()).err
    for line, same in (("diff", "compare"), ("volume", "volumes"), ("vrrp status", "vrrp"),
                       ("show servers dns", "servers dns")):
        assert noria(daemon, *line.split()) == noria(daemon, *same.split())
    for script in ("show", "show /"):
        assert len(do(daemon, script).splitlines()) > 40
    assert 5 < len(Terminal(daemon, "show").end().out.splitlines()) < 40
    imported = noria(daemon, "import", "--yang-dirs", YANG_DIRS, "ipvsadm",
                     text="-A -t 192.0.2.9:80 -s rr\n", PATH=str(BUILD))
    assert imported.status == 0 and "tcp-192.0.2.9-80" in imported.out
    assert do(daemon, "version") == do(daemon, "--version")
    assert noria(daemon, "group", "status") == noria(daemon, "group")


def test_cli_gives_a_way_on_for_the_words_of_other_programs(daemon):
    for line, said in (("--list", "'noria servers'"), ("-f keepalived.conf", "'noria import'"),
                       ("resource status", "'noria cluster'"), ("reset", "'noria discard'"),
                       ("cluster standby alpha", "'noria call cluster --help'"),
                       ("commit check", "'noria validate'"), ("commit -m x", "--comment TEXT'"),
                       ("commit confirmed 5", "'noria commit --confirm 10m'"),
                       ("load override x", "'noria load --replace FILE'"),
                       ("group add bravo", "'noria group invite'"),
                       ("set VI_1 priority 5", "'vrrp instance VI_1'"),
                       ("set virtual-server web check tcp", "as in 'health check'"),
                       ("set virtual-server web TCP_CHECK", "NAME health check tcp'"),
                       ("set virtual-server web weight 3", "as in 'real-server ... weight'"),
                       ("set virtual-server web scheduler=sh", "without '='")):
        refused = noria(daemon, *line.split())
        assert refused.status and said in refused.err, line
    for line, same in (("show configuration", "config"), ("config show", "config"),
                       ("show compare", "compare"), ("show group", "group"),
                       ("group list", "group")):
        assert noria(daemon, *line.split()) == noria(daemon, *same.split())
    do(daemon, "set global_defs router_id one")
    assert do(daemon, "compare") == "+ vrrp router-id one\n"
    do(daemon, "set virtual-server list vip 192.0.2.9:80")
    do(daemon, "commit")
    assert not noria(daemon, "servers", "list").err, "a name is not taken for a mistake"


def test_cli_takes_a_vrrp_instance_without_the_word_instance(daemon):
    do(daemon, "set vrrp shop enabled false interface lo vrid 1 virtual-address 192.0.2.1/24")
    do(daemon, "commit")
    do(daemon, "set vrrp 192.0.2.1 priority 150")
    assert do(daemon, "compare") == "+ vrrp instance shop priority 150\n"
    assert "priority 150" in do(daemon, "config --candidate vrrp shop")
    do(daemon, "delete vrrp shop priority")
    assert not do(daemon, "compare")


def test_cli_names_the_entry_that_a_misspelt_name_is_close_to(daemon):
    do(daemon, "set vrrp front enabled false interface lo vrid 1 virtual-address 192.0.2.1/24")
    do(daemon, "set virtual-server web health check alive tcp")
    for line, meant in (("virtual-server wbe scheduler sh", "web"),
                        ("vrrp instance fornt priority 150", "front"),
                        ("virtual-server web health check alvie timeout 3", "alive")):
        do(daemon, f"set {line}")
        for command in ("validate", "commit"):
            refused = noria(daemon, command)
            assert refused.status == 1 and f"did you mean '{meant}'?" in refused.err
        follow_advice(advice_of(refused.err, "noria delete"), daemon)
        do(daemon, "validate")
    do(daemon, "set virtual-server wbe address 192.0.2.81:80")
    do(daemon, "commit")
    for line in ("set virtual-server unlike scheduler sh", "delete virtual-server wbe address",
                 "set virtual-server web2 address 192.0.2.80:80"):
        do(daemon, line)
        refused = noria(daemon, "commit")
        assert refused.status == 1 and "did you mean" not in refused.err, line
        do(daemon, "discard")


def test_cli_loads_sorted_json_and_a_byte_order_mark(daemon):
    do(daemon, "set vrrp instance VI_1 interface lo virtual-router-id 1 "
               "virtual-address 192.0.2.1/24")
    wanted = do(daemon, "config --candidate")
    data = json.loads(do(daemon, "config --candidate --json --show-secrets"))
    for text in (json.dumps(data, sort_keys=True), "\ufeff" + json.dumps(data),
                 "\ufeff" + do(daemon, "config --candidate --xml --show-secrets"),
                 "\ufeff" + do(daemon, "config --candidate --show-secrets").replace("\n", "\r\n")):
        do(daemon, "discard")
        do(daemon, "load --replace -", text=text)
        assert sorted(do(daemon, "config --candidate").split("\n")) == sorted(wanted.split("\n"))


def test_cli_names_the_file_of_another_program(daemon, tmp_path):
    for program, text in (("keepalived", "! a comment\nglobal_defs {\n}\n"),
                          ("keepalived", "vrrp_instance VI_1\n{\n}\n"),
                          ("ipvsadm", "-A -t 192.0.2.80:80 -s rr\n"),
                          ("ldirectord", "checktimeout=3\nvirtual = 192.0.2.80:80\n"),
                          ("drbd", "resource r0 {\n}\n"), ("corosync", "totem {\n}\n")):
        refused = noria(daemon, "load", "-", text=text)
        assert refused.status == 1 and f"'noria-import {program} FILE" in refused.err
    for said, text in (("HAProxy", "global\n  daemon\nfrontend web\n  bind :80\n"),
                       ("nginx", "upstream web {\n}\n"),
                       ("YAML", "virtual-servers:\n  - name: web\n"),
                       ("noria-import cib", '<cib epoch="1"><configuration/></cib>'),
                       ("noria-import heartbeat", "keepalive 2\ndeadtime 10\n"),
                       ("ipvsadm -Sn", "IP Virtual Server version 1.2.1 (size=4096)\n"),
                       ("standard input:1:", "virtual-server web prot 80\n")):
        assert said in noria(daemon, "load", "-", text=text).err
    for encoding in ("utf-16", "utf-16-le", "utf-16-be"):
        (tmp_path / "file").write_text(f"virtual-server web description {encoding}\u20ac\r\n",
                                       encoding=encoding)
        do(daemon, f"load {tmp_path}/file")
        assert f"{encoding}\u20ac" in do(daemon, "compare")
    (tmp_path / "file").write_bytes(b"\x7fELF\0\0")
    assert "not a text file" in noria(daemon, "load", str(tmp_path / "file")).err


@own_daemon
def test_cli_completes_options_and_names(daemon):
    def offered(line):
        line = f"{NORIA} --socket {daemon.socket} {line}"
        script = (f"source {SOURCE}/cli/completion.bash; COMP_LINE='{line}'; "
                  "COMP_POINT=${#COMP_LINE}; _noria; printf '%s\\n' \"${COMPREPLY[@]}\"")
        return subprocess.run(["bash", "-c", script], check=True, capture_output=True, text=True,
                              env=environment()).stdout.split()

    for line, words in (
            ("--me", ["--member"]), ("commit --co", ["--confirm", "--comment"]),
            ("config --c", ["--candidate"]), ("load --r", ["--replace"]),
            ("group re", ["remove", "resolve"]), ("group sync --f", ["--from"]),
            ("group hand-over --f", ["--force"]), ("group leave --", ["--help", "--json"]),
            ("top -s ", ["in", "out", "new"]), ("top -d", ["-d"]), ("import k", ["keepalived"]),
            ("graph -m node-load1", ["node-load1", "node-load15"]), ("log s", ["six"]),
            ("rename virtual-server w", ["web"]), ("show ag", ["agent"]),
            ("config --m", ["--member"]), ("rename si", ["six"]), ("vs w", ["web"]),
            ("diff ", ["2", "1"]), ("set vrrp shop prio", ["priority"]),
            ("drain --host 198", ["198.51.100.11"]), ("drain --reason ", []),
            ("drain --wait --reason x w", ["web"]), ("graph s", ["six"]),
            ("rollback ", ["2", "1"]), ("set --member alpha virtual-s", ["virtual-server"]),
            ("help roll", ["rollback"]), ("--member ", [])):
        assert sorted(offered(line)) == sorted(words), line
    do(daemon, "rename web www")
    assert (offered("drain w"), offered("delete virtual-server w")) == (["web"], ["www"])


def test_cli_completes_options_and_names_at_its_prompt(daemon):
    prompt = Terminal(daemon, "configure")
    prompt.wait_for("noria# ")
    for typed, completed in (("commit --conf\t", "irm"), ("\x15graph dns-\t", "tcp")):
        prompt.type(typed)
        prompt.wait_for(completed)
    prompt.type("\x15exit\n")
    assert prompt.end().status == 0
