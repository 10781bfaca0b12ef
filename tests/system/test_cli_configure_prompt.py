"""noria configure: the prompt with its completion, "?" and history, in a terminal."""

import re

import pytest

from cli import Terminal, noria
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)

SET = "set virtual-server web address 192.0.2.80 port 80"


@pytest.fixture(name="prompt")
def fixture_prompt(daemon, tmp_path):
    """Begin a prompt. @return A function that does so."""
    begun = []

    def begin():
        terminal = Terminal(daemon, "configure", columns=100, XDG_STATE_HOME=str(tmp_path))
        begun.append(terminal)
        terminal.wait_for("noria# ")
        return terminal
    yield begin
    for terminal in begun:
        if terminal.process.poll() is None:
            terminal.process.kill()
            terminal.process.wait()


def say(terminal, keys, answer):
    """Type keys and wait for what they bring about. @return All that has come since."""
    before = len(terminal.read())
    terminal.type(keys)
    terminal.wait_for(answer, before)
    return re.sub(r"\x1b\[[0-9;]*[A-Za-z]", "", terminal.seen[before:])


def test_cli_prompt_completes_and_explains(daemon, prompt):
    terminal = prompt()
    assert "scheduler-flags" in say(terminal, "set virtual-s\tweb sche\t\t", "scheduler-flags")
    explained = say(terminal, " ?", "wrr")
    assert "Weighted round robin" in explained
    say(terminal, "\x03commit ?", "--confirm SECONDS")
    terminal.type("\x03set virtual-server web scheduler ")
    terminal.type("wr\t\n")
    assert "scheduler wrr" in say(terminal, "compare\n", "+ virtual-server web")


def test_cli_prompt_does_not_lose_changes_by_mistake(daemon, prompt):
    terminal = prompt()
    say(terminal, SET + "\n", "noria# ")
    assert "'commit' them" in say(terminal, "exit\n", "'commit' them")
    say(terminal, "commit\n", "Committed.")
    terminal.type("exit\n")
    assert terminal.end().status == 0
    assert "web" in noria(daemon, "config").out


def test_cli_prompt_is_for_one_at_a_time(daemon, prompt):
    prompt()
    other = noria(daemon, "configure")
    assert other.status == 1 and "root (session" in other.err
    assert "root (session" in noria(daemon, *SET.split()).err


def test_cli_prompt_remembers_lines_without_secrets(prompt):
    first = prompt()
    say(first, SET + "\n", "noria# ")
    say(first, "set netconf-server user olga password '$6$salt$hidden'\n", "noria# ")
    say(first, "discard\n", "noria# ")
    first.type("exit\n")
    assert first.end().status == 0
    second = prompt()
    assert "port 80" in say(second, "\x10\x10\x10", "port 80")
    assert "hidden" not in second.seen


def test_cli_prompt_drops_the_line_at_control_c(prompt):
    terminal = prompt()
    terminal.type("set nonsense")
    say(terminal, "\x03", "noria# ")
    assert "valid" in say(terminal, "validate\n", "is valid")


def test_cli_prompt_completes_what_is_not_ascii(daemon, prompt):
    noria(daemon, "set", "snmp-agent", "target", "Zürich süd", "address", "192.0.2.1")
    noria(daemon, "set", "snmp-agent", "target", "Bern", "address", "192.0.2.1")
    terminal = prompt()
    say(terminal, "delete snmp-agent target Zü\t", "süd'")
    terminal.type("\n")
    left = say(terminal, "config --candidate snmp-agent target\n", "Bern")
    assert "Zürich" not in left.split("target\r\n")[-1]


def test_cli_prompt_ends_with_its_agent(daemon, prompt):
    terminal = prompt()
    daemon.stop()
    terminal.type(SET + "\n")
    found = terminal.end()
    assert found.status == 3 and "closed the session" in found.out


def test_cli_prompt_reads_a_script_until_its_first_mistake(daemon):
    done = noria(daemon, "configure", text=f"{SET}\ncommit\nset virtual-server b port x\ncommit\n")
    assert done.status == 1 and "'x'" in done.err and done.out == "Committed.\n"
    dropped = noria(daemon, "configure", text="set virtual-server b port 80\n")
    assert "dropped" in dropped.err and not noria(daemon, "compare").out
