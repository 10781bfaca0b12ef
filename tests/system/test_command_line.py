"""The command line: help, version, check, and what is wrong."""

import subprocess

import pytest

from daemon import BUILD, SOURCE, YANG_DIRS

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]


def noriad(*arguments):
    return subprocess.run([BUILD / "noriad", *arguments], capture_output=True, text=True,
                          timeout=120, check=False)


def test_help_names_every_option():
    done = noriad("--help")
    assert done.returncode == 0
    for option in ("--config", "--state-dir", "--run-dir", "--yang-dirs", "--check", "--log-level",
                   "--debug", "--version"):
        assert option in done.stdout


def test_version():
    assert noriad("--version").stdout.startswith("noriad 0.")


@pytest.mark.parametrize("arguments", [["--bogus"], ["word"], ["-l", "loud"], ["-d", "nothing"]])
def test_a_wrong_command_line_ends_with_2_and_says_why(arguments):
    done = noriad(*arguments)
    assert done.returncode == 2
    assert done.stderr.startswith(("noriad: ", str(BUILD / "noriad")))


def test_check_accepts_the_sample_configuration():
    done = noriad("--check", "-c", SOURCE / "dist" / "noria.xml", "--yang-dirs", YANG_DIRS)
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout.endswith("is valid\n")


SERVER = ('<virtual-servers xmlns="urn:noria:yang:noria-virtual-server"><virtual-server><name>a</name>'
          "<description>caf<!-- a remark -->é</description><address>192.0.2.1</address><port>80</port>"
          "</virtual-server></virtual-servers>")
BASE = "urn:ietf:params:xml:ns:netconf:base:1.0"
GOOD = {
    "a byte-order mark": SERVER.encode("utf-8-sig"),
    "UTF-16": SERVER.encode("utf-16"),
    "another encoding": f'<?xml version="1.0" encoding="ISO-8859-1"?>{SERVER}'.encode("latin-1"),
    "what copy-config writes": f'<config xmlns="{BASE}">{SERVER}</config>'.encode(),
}


@pytest.mark.parametrize("case", GOOD)
def test_check_takes_files_as_others_write_them(tmp_path, case):
    path = tmp_path / "noria.xml"
    path.write_bytes(GOOD[case])
    done = noriad("--check", "-c", path, "--yang-dirs", YANG_DIRS, "--with-null-backend=all")
    assert (done.returncode, done.stderr) == (0, "")


def test_check_reads_a_pipe():
    done = subprocess.run([BUILD / "noriad", "--check", "-c", "/dev/stdin", "--yang-dirs", YANG_DIRS],
                          input=SERVER, capture_output=True, text=True, timeout=120, check=False)
    assert (done.returncode, done.stderr) == (0, "")


BAD = {
    "empty": ("", "empty"),
    "an operation without a namespace": (
        SERVER.replace("<virtual-server>", '<virtual-server operation="delete">'), "nc:operation"),
    "not XML": ("<a", ""),
    "value": ('<snmp-agent xmlns="urn:noria:yang:noria-agent"><listen><name>a</name>'
              "<address>nowhere</address></listen></snmp-agent>", "/address"),
    "missing": ('<snmp-agent xmlns="urn:noria:yang:noria-agent"><listen><name>a</name>'
                "</listen></snmp-agent>", "/listen[name='a']/address"),
    "absent file": (None, "No such file"),
}


@pytest.mark.parametrize("case", BAD)
def test_check_says_what_is_wrong(tmp_path, case):
    text, expected = BAD[case]
    path = tmp_path / "noria.xml"
    if text is not None:
        path.write_text(text)
    done = noriad("--check", "-c", path, "--yang-dirs", YANG_DIRS)
    assert done.returncode == 1
    assert expected in done.stderr and str(path) in done.stderr
