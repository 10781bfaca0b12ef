"""noria set, commit and the other commands that change the configuration, each in its own call."""

import json
import pathlib
import re
import shutil
import subprocess

import pytest

from cli import NORIA, Terminal, noria
from daemon import BUILD, SOURCE, YANG_DIRS, nacm
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.ssh import keygen
from netconf import server, servers, wait_for
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

WEB = ["virtual-server", "web"]


def do(daemon, line, **options):
    """Run a line of words that has to succeed. @return What it says."""
    found = noria(daemon, *line.split(), **options)
    assert found.status == 0, found.err
    return found.out


def refused(daemon, line, **options):
    """Run one that has to be refused. @return Why it was."""
    found = noria(daemon, *line.split(), **options)
    assert found.status == 1 and not found.out, found.out
    return found.err


def test_cli_configures_a_virtual_server_in_a_few_calls(daemon):
    do(daemon, "set virtual-server web address 192.0.2.80 port 80")
    do(daemon, "set virtual-server web real-server 10.0.0.1 80 weight 5")
    assert do(daemon, "compare").splitlines() == [
        "+ virtual-server web address 192.0.2.80 port 80",
        "+ virtual-server web real-server 10.0.0.1 80 weight 5"]
    assert "virtual-server" not in do(daemon, "config")
    assert do(daemon, "validate") == "The candidate is valid.\n"
    assert do(daemon, "commit") == "Committed.\n"
    assert do(daemon, "commit") == "There was nothing to commit.\n"
    assert do(daemon, "show config virtual-server web").splitlines() == [
        "virtual-server web address 192.0.2.80 port 80",
        "virtual-server web real-server 10.0.0.1 80 weight 5"]
    shown = json.loads(do(daemon, "config --json virtual-server web"))
    assert shown["noria-virtual-server:virtual-servers"]["virtual-server"][0]["port"] == 80


def test_cli_deletes_what_is_there(daemon):
    do(daemon, "set virtual-server web address 192.0.2.80 port 80 description x")
    do(daemon, "commit")
    do(daemon, "delete virtual-server web description")
    assert do(daemon, "compare") == "- virtual-server web description x\n"
    do(daemon, "discard")
    assert "no virtual-server 'wab'" in refused(daemon, "delete virtual-server wab")
    assert "nothing is configured" in refused(daemon, "config virtual-server wab")
    do(daemon, "set virtual-server mail address 192.0.2.80 port 25")
    do(daemon, "commit")
    do(daemon, "delete virtual-server web")
    assert do(daemon, "compare") == ("- virtual-server web description x address 192.0.2.80 "
                                     "port 80\n")
    do(daemon, "commit")
    assert do(daemon, "config virtual-server") == ("virtual-server mail address 192.0.2.80 "
                                                   "port 25\n")


def test_cli_delete_names_the_first_part_that_is_missing(daemon):
    do(daemon, "set virtual-server web health check tcp")
    for words, said in [("health flap-damping", "There is no 'flap-damping' in 'health'."),
                        ("health flap-damping window", "There is no 'flap-damping' in 'health'."),
                        ("health timeout", "'timeout' is not set in 'health'."),
                        ("health check other", "There is no check 'other'."),
                        ("tunnel type", "There is no 'tunnel' in 'virtual-server'.")]:
        assert said in refused(daemon, f"delete virtual-server web {words}")
    before = do(daemon, "compare")
    do(daemon, "set virtual-server web health flap-damping hold 9")
    do(daemon, "delete virtual-server web health flap-damping")
    assert do(daemon, "compare") == before


def test_cli_shows_only_the_leaf_that_is_named(daemon):
    do(daemon, "set virtual-server web address 192.0.2.80 port 80 health retry 3 timeout 2")
    do(daemon, "set virtual-server web health check tcp")
    do(daemon, "set netconf-server user olga password $6$salt$hidden-hash")
    do(daemon, "commit")
    assert do(daemon, "config virtual-server web health timeout") == (
        "virtual-server web health timeout 2s\n")
    assert do(daemon, "show virtual-server web health timeout").split() == [
        "virtual-servers", "virtual-server", "name", "web", "health", "timeout", "2s"]
    for command in ("config", "show"):
        for words, said in [
                ("scheduler", "'scheduler' is not set in 'virtual-server'; its default is wlc"),
                ("health delay-loop", "'delay-loop' is not set in 'health'; its default is 10s"),
                ("description", "'description' is not set in 'virtual-server'"),
                ("persistence timeout", "nothing is configured there"),
                ("real-server 10.0.0.9:80 weight", "nothing is configured there")]:
            done = noria(daemon, command, *WEB, *words.split())
            assert (done.status, done.out, done.err) == (0, "", f"noria: {said}\n")
        done = noria(daemon, command, *WEB, "port", "address")
        assert "port 80" in done.out and "the words after 'port' are ignored" in done.err
        assert "hidden" not in do(daemon, f"{command} netconf-server user olga password")
    assert "nothing is configured" in refused(daemon, "config virtual-server wab port")


def test_cli_refuses_wrong_words_and_changes_nothing(daemon):
    for line, said in [("set virtual-server web adress 1.2.3.4", "did you mean 'address'"),
                       ("set virtual-server name web", "Leave out 'name'"),
                       ("set virtual-server web port many", "0 to 65535"),
                       ("set virtual-server web real-server address ::1", "Leave out 'address'"),
                       ("set nothing", "virtual-server")]:
        assert said in refused(daemon, line)
    assert not do(daemon, "compare")
    do(daemon, "set virtual-server web enabled true")
    assert "web" in refused(daemon, "validate") and "web" in refused(daemon, "commit")


@own_daemon
def test_cli_takes_a_commit_back_that_is_not_confirmed(daemon):
    do(daemon, "set virtual-server web address 192.0.2.80 port 80")
    assert "8 seconds" in do(daemon, "commit --confirm 8")  # time for the next line
    assert "web" in do(daemon, "config")
    wait_for(lambda: "web" not in do(daemon, "config"), "the commit to be taken back")
    assert "not confirmed in time" in refused(daemon, "commit")  # which came too late
    assert do(daemon, "commit") == "There was nothing to commit.\n"
    do(daemon, "set virtual-server web address 192.0.2.80 port 80")
    do(daemon, "commit --confirm 600")
    trial = [line for line in do(daemon, "status").splitlines() if "is not confirmed" in line]
    assert re.search(r"back in 5\d\d s unless root confirms it by 'noria commit'", trial[0])
    assert do(daemon, "commit") == "Confirmed.\n"
    assert "is not confirmed" not in do(daemon, "status")
    do(daemon, "set virtual-server web port 81")
    do(daemon, "commit --confirm 600")
    do(daemon, "commit --cancel")
    assert "port 80" in do(daemon, "config virtual-server web")


@own_daemon
def test_slips_are_undone_by_a_rollback_without_a_number(daemon):
    for port in (80, 81, 81):
        do(daemon, f"set virtual-server web address 192.0.2.80 port {port}")
        do(daemon, "commit")
    do(daemon, "rollback")
    do(daemon, "commit")
    assert "port 80" in do(daemon, "config virtual-server")
    do(daemon, "set virtual-server web port 82")
    do(daemon, "commit --confirm 60")
    do(daemon, "commit --cancel")
    assert "already rolled back" in refused(daemon, "rollback")
    do(daemon, "set snmp-agent location here")
    do(daemon, "commit")
    do(daemon, "rollback")
    assert do(daemon, "compare").splitlines() == ["- snmp-agent location here"]


@own_daemon
def test_cli_shows_old_revisions_and_goes_back_to_one(daemon):
    do(daemon, "set virtual-server web address 192.0.2.80 port 80")
    assert noria(daemon, "commit", "--comment", "for <the> shop").out == "Committed.\n"
    revision = do(daemon, "history").splitlines()[-1].split()[0]
    assert "root" in do(daemon, "history") and "for <the> shop" in do(daemon, "history")
    do(daemon, "set virtual-server web port 81")
    do(daemon, "commit")
    difference = ["- virtual-server web port 80", "+ virtual-server web port 81"]
    assert do(daemon, f"compare {revision}").splitlines() == difference
    do(daemon, f"rollback {revision}")
    assert do(daemon, "compare").splitlines() == ["- virtual-server web port 81",
                                                  "+ virtual-server web port 80"]
    do(daemon, "commit")
    assert "port 80" in do(daemon, "config virtual-server")
    assert "9999" in refused(daemon, "rollback 9999")


def test_cli_loads_what_it_shows_or_nothing(daemon, tmp_path):
    lines = ("virtual-server web description $'it\\'s\\nwide' address 192.0.2.80 port 80\n"
             "virtual-server web real-server 10.0.0.1 80 weight 5\n")
    file = tmp_path / "lines"
    file.write_text("# a comment\n" + lines + "virtual-server web prot 1\n")
    assert f"{file}:4: 'prot'" in refused(daemon, f"load {file}")
    assert not do(daemon, "compare")
    do(daemon, "load -", text=lines)
    do(daemon, "commit")
    whole = do(daemon, "config")
    assert lines in whole
    do(daemon, "load --replace -", text=whole)
    assert not do(daemon, "compare")
    do(daemon, "load --replace -", text=whole.replace("weight 5", "weight 6"))
    assert do(daemon, "compare").splitlines() == [
        "- virtual-server web real-server 10.0.0.1 80 weight 5",
        "+ virtual-server web real-server 10.0.0.1 80 weight 6"]
    do(daemon, "load -", text="delete virtual-server web\n"
                              "set virtual-server new address 192.0.2.81 port 80\n")
    do(daemon, "commit")
    assert "web" not in do(daemon, "config")


def test_cli_load_warns_of_two_values_for_one_leaf(daemon):
    lines = ("virtual-server web address 192.0.2.80 port 80\n"
             "virtual-server web port 80\n"
             "virtual-server web address 192.0.2.81:80\n")
    done = noria(daemon, "load", "-", text=lines)
    assert (done.status, done.err.count("warning")) == (0, 1), done.err
    assert "Line 3 replaces the 'address' that an earlier line has set" in done.err
    assert "192.0.2.81" in do(daemon, "compare")
    # To replace what the candidate has is the usual thing.
    done = noria(daemon, "load", "-", text="delete virtual-server web port\n"
                                           "virtual-server web address 192.0.2.82 port 81\n")
    assert (done.status, done.err) == (0, "")


def test_cli_load_names_a_quote_that_runs_over_other_lines(daemon):
    def lines(between):
        return ("virtual-server web address 192.0.2.80 port 80 description 'oops\n"
                + "virtual-server web scheduler rr\n" * between
                + "virtual-server shop description shop's\n")

    assert "in line 1 goes on to line 32: is its end missing? Nothing was changed." in refused(
        daemon, "load -", text=lines(30))
    done = noria(daemon, "load", "-", text=lines(1))
    assert done.status == 0 and "warning: A quote that begins in line 1 goes on" in done.err
    done = noria(daemon, "load", "-", text="virtual-server web description 'two\nlines'\n")
    assert (done.status, done.err) == (0, "")


def test_cli_loads_what_noria_import_writes(daemon, tmp_path):
    done = subprocess.run([BUILD / "noria-import", "--yang-dirs", YANG_DIRS, "ipvsadm"],
                          check=True, capture_output=True,
                          text=True, input="-A -t 192.0.2.1:80 -s sh -b sh-port\n"
                                           "-a -t 192.0.2.1:80 -r 10.0.0.1:80 -m -w 5\n")
    file = tmp_path / "table.xml"
    file.write_text(done.stdout)
    do(daemon, f"load {file}")
    do(daemon, "commit")
    assert "real-server 10.0.0.1 80 weight 5" in do(daemon, "config virtual-server")
    wrapped = ('<?xml version="1.0" encoding="UTF-8"?>\n<config xmlns="urn:ietf:params:xml:ns:'
               f'netconf:base:1.0">{done.stdout.replace(">5<", ">{}<")}</config>')
    do(daemon, "load -", text=wrapped.format(7))
    assert "+ virtual-server tcp-192.0.2.1-80 real-server 10.0.0.1 80 weight 7" in do(
        daemon, "compare")
    do(daemon, "discard")
    assert "weight" in refused(daemon, "load -", text=wrapped.format("many"))
    assert "well-formed" in refused(daemon, "load -", text=wrapped[:-20])
    assert not do(daemon, "compare")


def test_cli_load_names_the_line_of_a_syntax_error(daemon):
    do(daemon, "load -", text="".join(f"virtual-server {name} port 80\n" for name in "abc"))
    for form, right, wrong in [("xml", ">b</name>", ">b</nane>"), ("json", '"b",', "b,")]:
        text = "\n\n" + do(daemon, f"config --candidate --{form}")
        line = text[:text.index(right)].count("\n") + 1
        assert f"not well-formed {form.upper()} in line {line}: " in refused(
            daemon, "load -", text=text.replace(right, wrong))


@pytest.mark.parametrize("port, said", [(None, "'real-server' lacks its key 'port'"),
                                        (70000, "70000")])
def test_cli_load_names_the_key_that_is_missing_or_wrong(daemon, port, said):
    real = {"address": "192.0.2.1", **({"port": port} if port else {})}
    text = json.dumps({"noria-virtual-server:virtual-servers": {
        "virtual-server": [{"name": "web", "real-server": [real]}]}})
    error = " ".join(refused(daemon, "load -", text=text).split())
    assert said in error and "at virtual-server web" in error


def test_cli_shows_and_sets_all_paths_of_access_rules(daemon):
    """A rule whose path is left out of a saved configuration would be one for everything."""
    rules = ["nacm rule-list own rule user path '/noria-agent:netconf-server/user[name=$USER]'",
             "nacm rule-list own rule web path $'/noria-virtual-server:virtual-servers"
             "/virtual-server[name=\\'web\\']/real-server/weight'"]
    do(daemon, "load -", text="".join(f"{rule} action permit\n" for rule in rules))
    do(daemon, "commit")
    shown = do(daemon, "config nacm")
    assert all(rule in shown for rule in rules), shown
    do(daemon, "load --replace -", text=do(daemon, "config"))
    assert not do(daemon, "compare")
    do(daemon, "set nacm rule-list own rule alarms action deny path /ietf-alarms:alarms")
    assert "path /ietf-alarms:alarms" in do(daemon, "compare")


def test_cli_keeps_secrets_to_itself(daemon):
    do(daemon, "set snmp-agent community hidden-name")
    do(daemon, "set netconf-server user olga password $6$salt$hidden-hash")
    shown = do(daemon, "compare") + do(daemon, "config --candidate") + do(
        daemon, "config snmp-agent")
    assert "olga" in shown and "hidden" not in shown
    wrong = refused(daemon, "set netconf-server user olga password $1$hidden$md5")
    assert "password" in wrong and "hidden" not in wrong
    do(daemon, "commit")
    do(daemon, "load --replace -", text=do(daemon, "config"))
    assert not do(daemon, "compare"), "what is not shown stays"
    do(daemon, "load --replace -", text="virtual-server web address 192.0.2.80 port 80\n")
    do(daemon, "commit")
    with daemon.session() as session:
        assert "hidden-name" in session.data("running")


def test_cli_edits_a_part_in_an_editor(daemon):
    do(daemon, "set virtual-server web address 192.0.2.80 port 80 scheduler wrr")
    do(daemon, "commit")
    do(daemon, "edit virtual-server web", text="c\n", EDITOR="sed -i s/wrr/wlc/")
    assert "scheduler wlc" in do(daemon, "config")
    editing = Terminal(daemon, "edit", "virtual-server", "web", EDITOR="sed -i s/wlc/best/")
    editing.wait_for("Edit again")
    assert "Invalid value 'best' for 'scheduler'" in editing.seen
    editing.type("g\n")
    assert editing.end().status == 1
    assert not do(daemon, "compare")


def test_cli_completes_words_for_a_shell(daemon):
    do(daemon, "set virtual-server web address 192.0.2.80 port 80")

    def words(*typed):
        found = noria(daemon, "complete", *typed)
        return [line.split("\t")[0] for line in found.lines]
    assert "commit" in words("") and words("comm") == ["commit"]
    assert words("set", "virtual-s") == ["virtual-server"]
    assert words("delete", "virtual-server", "") == ["web"]
    do(daemon, "commit")
    assert words("drain", "") == ["web"]
    assert words("set", "virtual-server", "web", "scheduler", "wr") == ["wrr"]
    assert words("set", "wrong", "") == []


@pytest.mark.parametrize("line, words", [
    ("set virtual-server web scheduler wr", ["wrr"]),
    ("delete virtual-server ", ["web"]),
    ("show config virtual-server web real-server 2001:db8:", [":1"]),
    ("com", ["compare", "commit"])])
def test_cli_completes_in_bash(daemon, line, words):
    do(daemon, "set virtual-server web address 2001:db8::80 port 80 real-server 2001:db8::1 80")
    line = f"{NORIA} --socket {daemon.socket} {line}"
    script = (f"source {SOURCE}/cli/completion.bash; COMP_LINE='{line}'; "
              "COMP_POINT=${#COMP_LINE}; _noria; printf '%s\\n' \"${COMPREPLY[@]}\"")
    found = subprocess.run(["bash", "-c", script], check=True, capture_output=True, text=True)
    assert found.stdout.split() == words and not found.stderr


@pytest.fixture(name="olga")
def fixture_olga(daemon_factory, tmp_path):
    """An agent that another user can change by SSH. @return It, and how she calls noria."""
    daemon = daemon_factory(start=False, null="all")
    key = keygen(tmp_path / "key", "ed25519")
    daemon.config.write_text(daemon.default_configuration(
        f"<user><name>olga</name><authorized-key>{key}</authorized-key></user>")
        + nacm("<group><name>all</name><user-name>olga</user-name></group>",
               "<rule-list><name>all</name><group>all</group><rule><name>all</name>"
               "<action>permit</action></rule></rule-list>"))
    ssh = (f"ssh -F none -i {tmp_path}/key -o StrictHostKeyChecking=no -o LogLevel=error "
           f"-o UserKnownHostsFile=/dev/null -o BatchMode=yes")
    daemon.start()
    return daemon, lambda line: noria(daemon, "-H", f"olga@127.0.0.1:{daemon.ssh_port}",
                                      *line.split(), NORIA_SSH=ssh)


def test_cli_tells_of_changes_that_others_have_made(olga):
    daemon, as_olga = olga
    assert as_olga("set virtual-server hers address 192.0.2.1 port 80").status == 0
    mine = noria(daemon, *"set virtual-server mine address 192.0.2.2 port 80".split())
    assert mine.status == 0 and "changes by olga" in mine.err
    assert "changes by olga" in noria(daemon, "compare").err
    assert "changes by root" in as_olga("compare").err
    assert do(daemon, "commit") == "Committed, with changes by olga.\n"


def test_cli_tells_who_has_locked_the_configuration(olga):
    daemon, as_olga = olga
    with daemon.session() as session:
        session.rpc("<lock><target><candidate/></target></lock>")
        hers = as_olga("set virtual-server hers address 192.0.2.1 port 80")
        assert hers.status == 1 and f"root (session {session.id})" in hers.err
        assert "root" in as_olga("commit").err
    assert as_olga("configure").status == 0


@own_daemon
def test_cli_knows_a_module_that_changed_under_its_revision(daemon, tmp_path):
    """As while somebody works on it: what was kept of the agent before does not count."""
    offered = do(daemon, "complete set virtual-server web po", XDG_CACHE_HOME=str(tmp_path))
    assert offered.startswith("port\t")
    changed = tmp_path / "yang"
    shutil.copytree(SOURCE / "yang", changed)
    module = changed / "noria-virtual-server.yang"
    module.write_text(module.read_text().replace(
        "leaf one-packet {", "leaf post-code { type string; } leaf one-packet {", 1))
    daemon.stop()
    daemon.more = ["--yang-dirs", YANG_DIRS.replace(str(SOURCE / "yang"), str(changed))]
    daemon.start()
    offered = do(daemon, "complete set virtual-server web po", XDG_CACHE_HOME=str(tmp_path))
    assert "post-code" in offered


def test_cli_loads_nothing_of_a_program_that_has_failed(daemon):
    """An empty file is no wish to delete everything."""
    do(daemon, "set virtual-server web address 192.0.2.80 port 80")
    for line in ("load -", "load --replace -"):
        assert "is empty" in refused(daemon, line, text="\n")
    assert "web" in do(daemon, "config --candidate")


def test_cli_shows_state_by_the_words_of_the_configuration(daemon):
    do(daemon, "set virtual-server web address 192.0.2.80 port 80")
    do(daemon, "set virtual-server mail address 192.0.2.80 port 25")
    do(daemon, "set virtual-server web real-server 10.0.0.1 80")
    do(daemon, "commit")
    shown = do(daemon, "show virtual-server web")
    assert "port 80" in shown and "mail" not in shown
    assert do(daemon, "complete show virtual-server w") == "web\t\n"
    assert do(daemon, "complete drain web 1") == "10.0.0.1\t\n"


@own_daemon
def test_cli_tells_whose_commit_waits_to_be_confirmed(olga):
    daemon, as_olga = olga
    do(daemon, "set virtual-server web address 192.0.2.1 port 80")
    do(daemon, "commit --confirm 600")
    hers = as_olga("commit")
    assert hers.status == 1 and "The last commit, by root, waits to be confirmed" in hers.err
    assert "unless root confirms it" in as_olga("status").out
    assert do(daemon, "commit") == "Confirmed.\n"


def test_cli_keeps_control_characters_and_shows_none(daemon):
    with daemon.session() as session:
        session.set(servers(server("web", "<description>a&#13;b&#127;c</description>", mark=1)))
        assert session.get("virtual-servers/virtual-server/description") == ["a\rb\x7fc"]
    assert "description a b?c" in do(daemon, "show virtual-server web")
    saved = do(daemon, "config")
    do(daemon, "delete virtual-server web")
    do(daemon, "load -", text=saved)
    assert "no changes" in noria(daemon, "compare").err


REAL = "virtual-server web real-server 10.0.0.1 80"


@pytest.mark.parametrize("mine, theirs, conflict", [
    ("s/weight 72/weight 11/", f"set {REAL} weight 33", True),
    ("s/weight 72/weight 11/", f"delete {REAL}", True),
    ("/virtual-server web/d", "set virtual-server web real-server 10.0.0.2 80", True),
    ("s/weight 72/weight 11/", "set virtual-server web real-server 10.0.0.2 80", False),
    ("s/weight 72/weight 11/", f"set {REAL} weight 11", False)])
def test_cli_edit_undoes_nothing_that_came_meanwhile(daemon, tmp_path, mine, theirs, conflict):
    do(daemon, "set virtual-server web address 192.0.2.80 port 80")
    do(daemon, f"set {REAL} weight 72")
    do(daemon, "commit")
    editor, other = tmp_path / "editor", f"{NORIA} --socket {daemon.socket}"
    editor.write_text(f"sed -i '{mine}' $1; {other} {theirs}; {other} commit\n"
                      f"{other} config >{tmp_path}/theirs\n")
    done = noria(daemon, "edit", text="c\n", EDITOR=f"sh {editor}")
    assert done.status == int(conflict), done.err
    if conflict:
        assert do(daemon, "config") == (tmp_path / "theirs").read_text()
        pathlib.Path(re.search(r"your text is in (\S+)\.$", done.err, re.M)[1]).unlink()
    else:
        assert "weight 11" in do(daemon, "config")
        assert ("10.0.0.2" in do(daemon, "config")) == ("10.0.0.2" in theirs)


@own_daemon
def test_cli_tells_a_late_confirmation_beside_the_edits_of_others(olga):
    daemon, as_olga = olga
    do(daemon, "set snmp-agent location here")
    do(daemon, "commit --confirm 1")
    wait_for(lambda: "here" not in do(daemon, "config snmp-agent"), "the rollback")
    assert as_olga("set snmp-agent contact olga").status == 0
    assert "was taken back" in refused(daemon, "commit")
    assert do(daemon, "commit") == "Committed, with changes by olga.\n"


@own_daemon
def test_cli_tells_whose_edits_a_whole_configuration_replaces(olga):
    daemon, as_olga = olga
    do(daemon, "set snmp-agent location here")
    do(daemon, "commit")
    saved = do(daemon, "config")
    assert as_olga("set snmp-agent contact olga").status == 0
    assert "what olga had changed" in noria(daemon, "load", "--replace", "-", text=saved).err
    assert as_olga("set snmp-agent contact olga").status == 0
    before = do(daemon, "history").splitlines()[2].split()[0]
    assert "changes by olga were discarded" in noria(daemon, "rollback", before).err
    assert "olga" not in noria(daemon, "compare").err


@own_daemon
def test_cli_shows_no_community_in_the_path_of_an_error(daemon):
    do(daemon, "set snmp-agent community sesame view absent")
    for command in ("validate", "commit"):
        told = refused(daemon, command)
        assert "at snmp-agent community view" in told and "sesame" not in told
    assert "sesame" not in daemon.log()
