"""noria load and noria-import take a file in any ordinary form, or say what is wrong with it."""

import json
import subprocess

import pytest

from cli import noria
from daemon import BUILD, YANG_DIRS

TOP = "noria-virtual-server:virtual-servers"
NAMESPACE = "urn:noria:yang:noria-virtual-server"
LDIRECTORD = "checktimeout = 3\nvirtual = 192.0.2.80:80\n\treal = 198.51.100.11:80 gate\n"


def servers(*entries):
    return {TOP: {"virtual-server": list(entries)}}


def as_json(data):
    return json.dumps(data, indent=1)


def as_xml(*entries):
    inner = "".join(f"<virtual-server>\n{entry}\n</virtual-server>\n" for entry in entries)
    return f'<virtual-servers xmlns="{NAMESPACE}">\n{inner}</virtual-servers>\n'


@pytest.fixture(name="load")
def fixture_load(daemon, tmp_path):
    """Load a text or bytes from a file. Messages call it FILE, and are joined into one line."""
    def load(content, *options):
        file = tmp_path / "file"
        file.write_bytes(content if isinstance(content, bytes) else content.encode())
        done = noria(daemon, "load", *options, str(file))
        return done.status, " ".join(done.err.replace(str(file), "FILE").split())
    return load


def test_cli_loads_ordinary_forms(daemon, load):
    def declared(encoding, name):
        return f'<?xml version="1.0" encoding="{encoding}"?>\n' + as_xml(
            f"<name>{name}</name><description>Müller</description>")

    for content in (
            as_json({"ietf-restconf:data": servers({"port": 1, "name": "restconf"})}),
            json.dumps({"data": servers({"name": "pair", "description": "\U0001f600 \\ud83d ü"})}),
            declared("ISO-8859-1", "latin").encode("latin-1"), declared("ISO-8859-1", "resaved"),
            "virtual-server crlf \\\r\n port 2\\\r\n protocol udp\r\nvirtual-server next\r\n"):
        assert load(content) == (0, ""), content
    assert sorted(noria(daemon, "compare").out.splitlines()) == [
        f"+ virtual-server {line}" for line in (
            "crlf port 2 protocol udp", "latin description 'Müller'", "next",
            "pair description '\U0001f600 \\ud83d ü'", "resaved description 'Müller'",
            "restconf port 1")]


def test_cli_load_names_the_fault_and_its_line(daemon, load):
    good = {"name": "good", "port": 80}
    # Each case has the text, a word of the faulty line (None if no line is certain), and the cause.
    for text, word, cause in (
            (as_json({"virtual-servers": {}}), "virtual", f'its module: write "{TOP}"'),
            (as_json(servers(good, {"name": "web", "port": "80"})), '"80"', "without quotes"),
            (as_json(servers(good, {"name": "web", "port": 99999})), "99999", "'99999' for 'port'"),
            (as_json({"data": servers(good, {"sheduler": "rr", "name": "web"})}), "sheduler",
             "'sheduler' is not known"),
            (as_json(servers(good, {"address": "192.0.2.800", "name": "web"})), ".800", "address"),
            (as_json(servers({"name": "a", "description": "99999"}, {"name": "b", "port": 99999})),
             None, "'99999' for 'port'"),
            (as_json(servers(good, good)), None, "given twice"),
            (as_json({TOP: {"virtual-server": good}}), None, "array"),
            (as_xml("<name>web</name>", "<name>web</name>"), None, "given twice"),
            (as_xml("<name>a</name>", "<name> web </name>"), " web ", "' web ' for 'name'"),
            (as_xml("<name>web</name>\n<sheduler>rr</sheduler>"), "sheduler", "is not known"),
            ("<config xmlns='urn:x'>\n" + as_xml("<name>web</name>\n<port>99999</port>")
             + "</config>", "99999", "'99999' for 'port'"),
            (as_xml("<name>web</name>").replace(NAMESPACE, "urn:x"), "urn:x", NAMESPACE),
            ("\n<virtual-servers>\n\n</virtual-servers>", "<virtual", "no namespace")):
        status, said = load(text)
        line = text[:text.index(word)].count("\n") + 1 if word else None
        assert status == 1 and said.startswith(f"noria: FILE:{line}: " if word else "noria: FILE: ")
        assert cause in said and "Nothing was changed." in said, said
    assert "given twice" in load(as_json(servers(good, good)), "--replace")[1]
    said = load(as_json({"noria-agent:snmp-agent": {"community": [{"name": "s3cret"}] * 2}}))[1]
    assert "given twice" in said and "s3cret" not in said
    assert "not well-formed JSON in line 2" in load("{}\n" + as_json(servers(good)))[1]
    assert not noria(daemon, "compare").out


def test_cli_load_names_other_kinds_of_files(daemon, load, tmp_path):
    for text, kind in (
            ("user www-data;\nworker_processes auto;\n", "a file of nginx"),
            ("! Configuration File for keepalived\ninclude *.conf\n", "a file of keepalived"),
            ("vrrp_track_process h {\n process haproxy\n}\n", "a file of keepalived"),
            ("#!/bin/sh\nsudo noria set virtual-server web port 80\n", "a shell script"),
            ("- virtual-server web port 80\n+ virtual-server web port 81\n", "a difference"),
            ('<rpc xmlns="urn:ietf:params:xml:ns:netconf:base:1.0"><edit-config><config/>'
             "</edit-config></rpc>", "a request of NETCONF")):
        status, said = load(text)
        assert status == 1 and f"FILE is {kind}" in said, said
    for line in ("- one", "noria set x"):
        assert "FILE:3: " in load(f"virtual-server web description 'a list:\n{line}'\nwrong\n")[1]
    assert noria(daemon, "backup", str(tmp_path / "backup")).status == 0
    status, said = load((tmp_path / "backup").read_bytes())
    assert status == 3 and "'noria restore FILE'" in said


def test_import_names_the_format_of_a_file(tmp_path):
    def run(text, *words):
        (tmp_path / "file").write_text(text)
        done = subprocess.run([BUILD / "noria-import", "--yang-dirs", YANG_DIRS, *words, "file"],
                              cwd=tmp_path, capture_output=True, text=True, check=False)
        assert done.stderr.count("file:") <= 2, done.stderr
        return done.returncode, done.stderr

    for text, words, status, advice in (
            (LDIRECTORD, ["keepalived"], 3, "'noria-import ldirectord FILE"),
            ("frontend www\n  bind *:80\n", ["keepalived"], 3, "a file of HAProxy"),
            ("! Configuration File for keepalived\nglobal\n", ["keepalived"], 3, "no such keyword"),
            ("include /none/a.conf\nglobal {\n}\n", ["keepalived"], 3, "there is no such file"),
            ("global {\n locking_type = 1\n}\n", ["lvm"], 3, "vgcfgbackup"),
            (LDIRECTORD, [], 2, "noria-import ldirectord file"),
            ("anything\n", [], 2, "noria-import FORMAT file")):
        found, said = run(text, *words)
        assert found == status and advice in said, said
