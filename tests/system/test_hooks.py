"""A program that is missing is refused at the commit, and a hook that fails is an alarm."""

import re
import shlex

import pytest

from cli import noria
from daemon import SOURCE
from netconf import wait_for

WEB = "virtual-server web"
BEGIN = (f"set {WEB} address 192.0.2.80 port 80", f"set {WEB} real-server 127.0.0.1 80")


def attempt(daemon, *lines):
    return noria(daemon, "configure", text="\n".join([*lines, "commit\n"]))


def configure(daemon, *lines):
    result = attempt(daemon, *lines)
    assert result.status == 0, result.err


def script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return path


@pytest.fixture(name="agent")
def fixture_agent(daemon_factory):
    daemon = daemon_factory(null="all")
    configure(daemon, *BEGIN)
    return daemon


def test_hooks_and_files_that_are_missing_are_refused(agent, tmp_path):
    plain = tmp_path / "plain"
    plain.touch()
    for line in (f"{WEB} health check c command path", f"{WEB} health notify-down",
                 f"{WEB} real-server 127.0.0.1 80 health notify-up", f"{WEB} health quorum-down",
                 f"{WEB} health fallback-command", "metrics own-metric m command",
                 "vrrp startup-script", "vrrp script s command"):
        for path, fault in (("/no/such", "does not exist"), (plain, "is not executable"),
                            (tmp_path, "is not executable")):
            assert f"The program {path} {fault}" in attempt(agent, f"set {line} {path}").err, line
    assert "The file /no/such does not exist" in attempt(
        agent, f"set {WEB} health check c https ca-file /no/such").err
    assert "/no/such" not in noria(agent, "config").out
    configure(agent, f"set {WEB} health check c enabled false command path /no/such")
    assert "does not exist" in attempt(agent, f"set {WEB} health check c enabled true").err


def test_a_hook_that_has_gone_holds_up_no_commit_rollback_or_start(agent, tmp_path):
    hook = script(tmp_path / "hook", "true")
    configure(agent, f"set {WEB} health notify-down '{hook} word'")
    hook.unlink()
    configure(agent, f"set {WEB} scheduler rr")
    agent.stop()
    agent.start()
    revision = re.findall(r"^ *(\d+)  \d{4}-", noria(agent, "history").out, re.M)[-1]
    configure(agent, f"delete {WEB} health notify-down")
    configure(agent, f"rollback {revision}")
    assert str(hook) in noria(agent, "config").out


def test_a_hook_that_fails_is_an_alarm_until_it_succeeds_or_is_closed(agent, tmp_path):
    flag, hook = tmp_path / "flag", script(tmp_path / "hook", "exit 3")

    def failed():
        return [line for line in noria(agent, "alarms").lines if "hook-failed" in line]

    def fail_once():
        flag.write_text("0")
        wait_for(lambda: " up" in noria(agent, "servers", "web").out, "the real server")
        flag.write_text("1")

    configure(agent, f"set {WEB} health retry 0 notify-down '{hook} secret'",
              f"set {WEB} health check flag file path {flag}")
    fail_once()
    [alarm] = wait_for(failed, "the alarm")
    assert f"{hook} ended with exit status 3" in alarm and "secret" not in alarm + agent.log()
    script(hook, "true")
    fail_once()
    wait_for(lambda: not failed(), "the alarm to clear")

    hook.unlink()
    fail_once()
    assert "cannot be run: No such file" in wait_for(failed, "the alarm")[0]
    page = (SOURCE / "docs" / "operating.md").read_text()
    for command in re.findall(r"^    noria (call alarms .*(?:hook-failed|closed).*)", page, re.M):
        result = noria(agent, *shlex.split(command))
        assert result.status == 0, result.err
    assert not failed()

    fail_once()
    wait_for(failed, "the alarm")
    configure(agent, f"delete {WEB}")
    assert not failed()
