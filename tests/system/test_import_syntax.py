"""Variables, repeated lines, includes and quotes mean the same to the import as to keepalived."""

import pytest

from kit.importer import remarks, run
from kit.keepalived_import import (assert_same, commit, fixture_agent,  # noqa: F401 (a fixture)
                                   router, script)
from netconf import RpcError
from vrrp import instance, vrrp

pytestmark = [pytest.mark.smoke, pytest.mark.engine("keepalived")]


def password(text, number):
    return router(f"authentication {{;auth_type PASS;auth_pass {text};}}",
                  number).replace("51", f"5{number}")


def excluded(lines):
    return router(f"virtual_ipaddress_excluded {{;{lines};}}")


def tracked(kind, keyword, *bodies):
    """A definition for each body, and an instance that tracks them all."""
    names = [f"t{number}" for number in range(len(bodies))]
    return ("".join(f"{kind} {name} {{;{body};}};" for name, body in zip(names, bodies))
            + router(f"{keyword} {{;{';'.join(names)};}}"))


# A file, the keywords that the import lists, and parts of keepalived's dump.
SAME = {
    "variables": (
        '$H= 77;$PEER=192.0.2.2;$MORE= \\;10.0.1.1 \\;# a comment \\;10.0.1.2;'
        + excluded("10.0.0.${H}/24;$MORE").replace(
            "interface eth0", 'interface eth0;notify_master "/usr/bin/logger $PEER,eth0 ($H) $H"'),
        [], ["10.0.0.77/24", "10.0.1.2", "'192.0.2.2,eth0' '(77)' '$H'"]),
    "passwords": (
        "$PASS= s3cret;" + password("k${PASS}", 1) + password("ab${_HASH}cd", 2)
        + password("ef\\${_BANG}gh", 3), [], ["= ks3cret\n", "= ab\n", "= ef!gh\n"]),
    "computed": (router('priority ${_RANDOM 120 120};notify "/usr/bin/logger ${_INSTANCE}"'),
                 ["_INSTANCE:"], ["Priority = 120"]),
    "repeated": (
        "$N=3;" + excluded("~SEQ(i, 1, $N) 10.0.0.$i;~SEQ (i, 0) 10.0.1.$i;"
                           "~LST({a, b}, {1, 0}, {2}) 10.0.2.${a}${b};~LST(a, 1, 2 3) 10.0.3.$a"),
        ["~LST:"], ["10.0.0.3", "10.0.1.0", "10.0.2.10", "10.0.2.2"]),
    "includes": (router('include my part.conf;include "other.conf"'), ["include"],
                 ["Priority = 77"]),
    "processes": (
        tracked("vrrp_track_process", "track_process", 'process "tmux: server"',
                'process "nginx: master (a#b) {c}";full_command',
                'process java "-Dname=a b" c;param_match partial'),
        [], ["Process = tmux: server", "Parameters = -Dname=a b c"]),
    "scripts": (
        tracked("vrrp_script", "track_script", 'script "${_PWD}/check"',
                "script \"'${_PWD}/my check' a\"", "script \"/usr/bin/test\t-n 'a\tb'\""),
        [], ["/check'", "/my check' 'a'", "'/usr/bin/test' '-n' 'a\tb'"]),
    "tracked file": (tracked("track_file", "track_file", 'file "${_PWD}/my flag";init_file 0'),
                     [], ["/my flag"]),
    "single port": (
        router("virtual_rules {;from 10.1.0.0/16 dport 80 sport 8-9 table 200 priority 6;}"),
        ["dport"], ["sport 8-9"]),
}


@pytest.mark.parametrize("name", SAME)
def test_a_file_does_the_same(agent, tmp_path, name):
    text, listed, parts = SAME[name]
    text = ("global_defs {;router_id test;};" + text).replace(";", "\n")
    (tmp_path / "original.conf").write_text(text)
    (tmp_path / "my part.conf").write_text("priority 77\n")
    (tmp_path / "other.conf").write_text("priority 88\n")
    for program in "check", "my check":
        (tmp_path / program).write_text("#!/bin/sh\n")
        (tmp_path / program).chmod(0o755)
    done = run("keepalived", tmp_path / "original.conf")
    assert [line.split()[1] for line in remarks(done)] == listed, done.stderr
    dump = "\n".join(assert_same(text, commit(agent, done.stdout), tmp_path)) + "\n"
    assert all(part in dump for part in parts), dump


# A file, a part of the list, and a part of the result.
LISTED = [
    (router("advert_int 60"), "advert_int 60: Noria's longest interval, 40, is used",
     "<advertise-interval>4000<"),
    (router("priority ${_RANDOM 110 120}"), "the lowest, 110, is used", "<priority>110<"),
    (router("virtual_routes {;local 10.8.0.0/16 dev lo;10.9.0.0/16 dev eth0;}"),
     "virtual_routes: Noria has no route of the type local", "10.9.0.0/16"),
    (script("script ./check") + router(), "script ./check: Noria runs a program only by", "VI_1"),
    (tracked("vrrp_track_process", "track_process", "process a;param_match"),
     "param_match: keepalived counts only", "<whole-command>true<"),
    (tracked("track_file", "track_file", "file /run/flag;init_file many"),
     "; the result has the default, 0", "<track-file>"),
    (router(address="label a/very/long/label/indeed"), "; the result is without it", "VI_1"),
]


@pytest.mark.parametrize("text, words, part", LISTED, ids=range(len(LISTED)))
def test_the_list_says_what_is_used_instead(agent, text, words, part):
    done = run("keepalived", "-", text=text.replace(";", "\n"))
    assert words in done.stderr, done.stderr
    assert part in done.stdout
    commit(agent, done.stdout)


PROCESS = "<process><name>p</name><command>{}</command></process>".format


def test_blanks_outside_quotes_separate_the_words_of_a_process(agent):
    text = commit(agent, vrrp(PROCESS("tmux: server") + instance()))
    assert "process tmux: server\n    full_command\n" in text


@pytest.mark.parametrize("command", ['"a', '"a" }', '"${_PWD}"', '"a\\" b"', '"a\nb"', "a #b"])
def test_the_command_of_a_process_stays_text(agent, command):
    with pytest.raises(RpcError) as refused:
        commit(agent, vrrp(PROCESS(command) + instance()))
    assert refused.value.tag == "invalid-value"
