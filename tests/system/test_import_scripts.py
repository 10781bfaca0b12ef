"""Scripts, hooks and files of a keepalived.conf: who runs them, and what the import refuses."""

import contextlib
import os
import re
import shutil
import subprocess
import tempfile

import pytest

from daemon import BUILD, YANG_DIRS
from health import Listener, wait_state
from kit.importer import DIFFERENT, SAME, left, lists
from kit.keepalived_import import (ISOLATED, TRACKS, checked, commit,  # noqa: F401 (fixtures)
                                   committed, convert, fixture_agent, fixture_tell, keepalived,
                                   router, running, script, take_told)
from netconf import wait_for

pytestmark = pytest.mark.engine("keepalived")

USERS = {
    "one user": ("", "nobody", "nobody nogroup"),
    "several users": ("script_user daemon", "nobody daemon", "root"),
}


@pytest.mark.parametrize("name", USERS)
def test_hooks_run_as_with_keepalived(agent, tmp_path, tell, name):
    default, first, second = USERS[name]
    text = (f"global_defs {{;{default};}};"
            + script(f'script "{tell} check";interval 100;timeout 60')
            + running(f'track_script {{;check;}};notify_backup "{tell} backup gr\u00fcn" {first};'
                      f'notify_master "{tell} master \'a b\'" {second}'))
    with keepalived(text.replace(";", "\n"), tmp_path, "-P", prefix=ISOLATED):
        theirs = take_told(tell, 3)
    assert re.fullmatch("65534 [0-9]+ gr\u00fcn\n", theirs["backup"])
    done = convert(text)
    assert (done.returncode, done.stderr) == (0, "")
    assert ("setpriv" in done.stdout) == (name == "several users")
    wait_for(lambda: not (agent.run / "vrrp" / "keepalived.pid").exists(), "an earlier keepalived")
    with committed(agent, done.stdout):
        assert take_told(tell, 3) == theirs


def test_hooks_of_a_virtual_server_keep_their_users(daemon_factory, tell):
    one, other = Listener(), Listener()
    text = ("virtual_server 192.0.2.80 80 {;protocol TCP;lb_algo rr;lb_kind NAT;alpha;delay_loop 1;"
            f'quorum_up "{tell} quorum";' + "".join(
                f'real_server 127.0.0.1 {listener.port} {{;notify_up "{tell} {name}" {user};'
                "TCP_CHECK {;};};" for listener, name, user in (
                    (one, "one", "nobody"), (other, "other", "daemon nogroup"))) + "};")
    done = convert(text)
    assert (done.returncode, done.stderr) == (0, "")
    with daemon_factory(null="all").session() as session, \
            contextlib.closing(one), contextlib.closing(other):
        session.set(done.stdout)
        assert take_told(tell, 3) == {"quorum": "0 0\n", "one": "65534 65534\n",
                                      "other": "1 65534\n"}


def test_setpriv_gives_no_hook_the_group_root(tell):
    done = convert(router(f"notify {tell} nobody root;notify_stop {tell} root daemon"))
    assert "--reuid=nobody --regid=nogroup" in done.stdout and done.stdout.count("setpriv") == 1
    assert done.stderr.count("it runs with the group of its user") == 2


def test_a_redirection_is_a_script_and_a_check(agent, tmp_path):
    flag, listener = tmp_path / "flag", Listener()
    text = (script(f'script "<{flag}";timeout 60') + running("track_script {;check;}")
            + checked(f'delay_loop 1;MISC_CHECK {{;misc_path "<{flag}";misc_timeout 60;}}')
            .replace("127.0.0.1 80", f"127.0.0.1 {listener.port}"))
    done = convert(text)
    assert (done.returncode, done.stderr) == (0, "")
    with committed(agent, done.stdout) as session, contextlib.closing(listener):
        for state, result in (("fault", "down"), ("master", "up")):
            wait_for(lambda: session.get("vrrp/instance/state") == [state], state, pause=0.2)
            wait_state(session, listener, result, "tcp-192.0.2.80-80")
            flag.touch()


def test_a_redirection_that_keepalived_does_not_run_is_listed():
    done = convert(script('script "</dev/tcp/127.0.0.1/80"') + script('script "< /a"', "blank")
                   + router('track_script {;check;blank;};notify "</a"'))
    bash = os.path.realpath("/bin/sh").endswith("/bash")
    assert left(done) == ["2 script"] * (not bash) + ["5 script", "14 notify"], done.stderr
    assert done.stdout.count("/bin/sh -c") == 1


def test_the_fifo_of_vrrp_gets_its_lines(agent, tell):
    reader = tell.with_name("read")
    reader.write_text('#!/bin/sh\ngrep -m1 -o "INSTANCE .* MASTER " "$1" >"${0%/*}/told/line"\n')
    reader.chmod(0o755)
    done = convert(f"global_defs {{;vrrp_notify_fifo {tell.parent}/fifo nobody;"
                   f"vrrp_notify_fifo_script {reader} nobody;}};" + running())
    assert (done.returncode, done.stderr) == (0, "") and "health-engine" not in done.stdout
    with committed(agent, done.stdout):
        assert take_told(tell, 1) == {"line": 'INSTANCE "VI_1" MASTER \n'}


def follow(done, text, folder):
    """Does what the import advises, with another folder for /etc/noria. Returns the new text."""
    for command in re.findall(r"run '(.*?)',", done.stderr):
        command = command.replace("/etc/noria", str(folder))
        subprocess.run(["sh", "-ec", command], check=True)
        if command.startswith("install"):
            text = text.replace(*command.split()[-2:])
    return text


@pytest.mark.parametrize("fault", ["mode", "owner", "folder"])
def test_a_script_that_others_can_change_is_left_out_until_it_is_protected(agent, tell, fault):
    program = tell.parent / "own" / "check"
    program.parent.mkdir()
    shutil.copy("/usr/bin/true", program)
    if fault == "mode":
        program.chmod(0o777)
    else:
        shutil.chown(program if fault == "owner" else program.parent, "nobody")
    text = script(f"script {program}") + TRACKS.replace("eth0", f"eth0;notify {program}")
    done = convert(text)
    assert left(done) == ["2 script", "6 notify"], done.stderr
    assert "vrrp_script" not in commit(agent, done.stdout)
    done = convert(follow(done, text, tell.parent))
    assert (done.returncode, done.stderr) == (0, "")
    assert "vrrp_script" in commit(agent, done.stdout)


# The global_defs, whether the user keepalived_script exists, and who then runs a hook.
DEFAULT_USERS = [
    ("enable_script_security", True, "keepalived_script"),
    ("enable_script_security", False, None),
    ("enable_script_security;script_user root", False, "root"),
    ("script_user missing;script_user root", True, None),
    ("enable_script_security;shutdown_script /usr/bin/true;script_user root", False, None),
    ("shutdown_script /usr/bin/true;enable_script_security", False, "root"),
]


@pytest.mark.parametrize("settings, exists, user", DEFAULT_USERS)
def test_a_script_that_keepalived_would_not_run_is_not_run(tmp_path, settings, exists, user):
    (tmp_path / "passwd").write_text(
        "root:x:0:0::/:/bin/sh\n" + "keepalived_script:x:999:999::/:/bin/false\n" * exists)
    (tmp_path / "file").write_text((
        f"global_defs {{;{settings};}};" + script("script /usr/bin/test")
        + router("track_script {;check;};notify_master /usr/bin/id;notify_stop /usr/bin/env root")
        + checked("MISC_CHECK {;misc_path /usr/bin/false;}")).replace(";", "\n"))

    def with_users(*command):
        bind = 'mount --bind "$0" /etc/passwd && "$@"'
        return subprocess.run(["unshare", "-mn", "sh", "-c", bind, tmp_path / "passwd", *command,
                               tmp_path / "file"],
                              capture_output=True, text=True, timeout=60, check=False)
    judged = with_users("keepalived", "-t", "-l", "-f").stderr
    assert ("default user for vrrp script" in judged) == (not user), judged
    done = with_users(BUILD / "noria-import", "--yang-dirs", YANG_DIRS, "keepalived")
    assert list(lists(done)) == ([] if user else [SAME])
    for name in ("test", "id", "false"):
        assert (f"/usr/bin/{name}" in done.stdout) == bool(user)
    assert ("keepalived_script" in done.stdout) == (user == "keepalived_script")
    assert "/usr/bin/env" in done.stdout


def test_script_security_gives_no_script_to_root_unnoticed(tell):
    secure = "global_defs {;enable_script_security;};"
    done = convert(secure + router(f"notify {tell}"), "--other-node")
    assert list(lists(done)) == [DIFFERENT] and "<script-user>keepalived_script<" in done.stdout
    text = secure + checked(f"MISC_CHECK {{;misc_path {tell};user root;}}")
    assert list(lists(convert(text, "--other-node"))) == [DIFFERENT]
    tell.chmod(0o777)
    done = convert(text)
    assert list(lists(done)) == [SAME] and str(tell) not in done.stdout
    done = convert(follow(done, text, tell.parent))
    assert not lists(done) and str(tell) in done.stdout


def test_a_script_that_its_user_cannot_reach_is_ignored_as_by_keepalived(agent, tmp_path):
    tmp_path.chmod(0o700)
    program = shutil.copy("/usr/bin/true", tmp_path)
    done = convert(script(f"script {program};user nobody") + TRACKS
                   + checked(f"MISC_CHECK {{;misc_path {program};user nobody;}}"))
    assert done.stderr.count("its user may not run") == 2 and program not in done.stdout
    commit(agent, done.stdout)


@pytest.mark.parametrize("linked", [False, True])
def test_hidden_files_of_ssl_are_left_out_until_they_are_copied(agent, linked):
    with tempfile.TemporaryDirectory(dir="/tmp") as hidden, \
            tempfile.TemporaryDirectory(dir="/dev/shm") as seen:
        key, certificate = f"{hidden}/key.pem", f"{seen}/own.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=a",
                        "-keyout", key, "-out", certificate], check=True, capture_output=True)
        if linked:
            os.symlink(key, f"{seen}/link.pem")
            key = f"{seen}/link.pem"
        text = (f"SSL {{;certificate {certificate};key {key};}};"
                + checked("SSL_GET {;url {;path /;};}") + router())
        done = convert(text)
        assert left(done) == ["3 key"] and ".pem" not in done.stdout and "<https>" in done.stdout
        assert linked or convert(text, "--other-node").stderr == done.stderr
        commit(agent, done.stdout)
        done = convert(follow(done, text, f"{seen}/copies"))
        assert (done.returncode, done.stderr) == (0, "") and done.stdout.count(".pem") == 2
        commit(agent, done.stdout)


@pytest.mark.parametrize("line, listed", [
    ("systemctl stop keepalived", True), ("  sudo /bin/systemctl stop keepalived.service", True),
    ("pgrep -x nginx || service keepalived stop", True), ("/etc/init.d/keepalived stop", True),
    ("killall keepalived", True), ("kill $(cat /run/keepalived.pid)", True),
    ("ps ax | grep keepalived | awk '{print $1}' | xargs kill", True),
    ("# systemctl stop keepalived", False), ("killall -0 keepalived", False),
    ("systemctl restart nginx >>/etc/keepalived/log", False),
    ("systemctl start nginx; logger -t keepalived started", False)])
def test_a_script_that_stops_keepalived_is_listed(tell, line, listed):
    tell.write_text(f"#!/bin/sh\n{line}\n")
    done = convert(f'vrrp_script s {{;script "/bin/sh {tell}";}};' + router("track_script {;s;}"))
    assert done.returncode == (3 if listed else 0), done.stderr
    assert (f"line 2 of {tell}" in done.stderr) == listed
