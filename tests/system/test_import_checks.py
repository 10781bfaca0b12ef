"""Imported checks ask what the file says, and services that a file names twice commit."""

import contextlib
import ipaddress
import ssl
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from daemon import BUILD, YANG_DIRS
from health import Listener, wait_state
from kit.importer import remarks, run
from kit.keepalived_import import (MARKED, checked, committed, convert,  # noqa: F401 (a fixture)
                                   exactly, fixture_agent, get, keywords, misc)
from netconf import wait_for

pytestmark = [pytest.mark.smoke, pytest.mark.engine("keepalived")]

AT_ONCE = "protocol TCP;warmup 0;"


@pytest.fixture(name="note")
def fixture_note(tmp_path):
    """Return a check script, and a function that waits for the arguments that the script gets."""
    program, noted = tmp_path / "note", tmp_path / "noted"
    program.write_text(f'#!/bin/sh\nprintf "%s\\0" "$@" >{noted}.$$\nmv {noted}.$$ {noted}\n')
    program.chmod(0o755)

    def arguments():
        wait_for(noted.exists, "the program to run")
        return noted.read_text().split("\0")[:-1]
    return program, arguments


@pytest.mark.parametrize("written, expected", [
    ("-w 5 -c 5 -p 80", ["-w", "5", "-c", "5", "-p", "80"]),
    (r"'' '' 'a  b' * $x `id` ~ it\\'s \\\\ a\\nb \\x3b",
     ["", "", "a  b", "*", "$x", "`id`", "~", "it's", "\\", "a\nb", ";"]),
    (" ".join(map(str, range(65))), list(map(str, range(65)))),
], ids=["repeated", "special", "many"])
def test_a_command_keeps_all_its_arguments(agent, note, written, expected):
    program, arguments = note
    text = checked(misc(f"{program} {written}", "user root")).replace("protocol TCP;", AT_ONCE)
    done = convert(text)
    assert keywords(done) == (["misc_path"] if "\\" in written else [])
    with committed(agent, done.stdout):
        assert arguments() == expected


def test_a_hook_keeps_a_repeated_argument(agent, note):
    program, arguments = note
    text = checked("weight 1").replace("TCP;", f'TCP;quorum_up "{program} 5 5" root;')
    with committed(agent, exactly(text)):
        assert arguments() == ["5", "5"]


@pytest.mark.parametrize("kind", ["external", "external-perl"])
def test_a_command_of_ldirectord_keeps_a_repeated_argument(agent, note, kind):
    program, arguments = note
    done = run("ldirectord", "-", text="virtual=192.0.2.1:80\n\treal=10.0.0.1:81 masq\n"
               f"\tchecktype={kind}\n\tcheckcommand={program} 5 5\n")
    assert done.returncode == 0, done.stderr
    told, own = ["192.0.2.1", "80", "10.0.0.1", "81"], ["5", "5"]
    with committed(agent, done.stdout):
        assert arguments() == (told + own if kind == "external" else own + told)


def test_a_missing_program_gives_no_weight():
    xml = exactly(checked(misc("/nowhere/check 5 5", "misc_dynamic")), "--other-node")
    command = ElementTree.fromstring(f"<a>{xml}</a>").find(".//{*}command")
    words = [command.findtext("{*}path"), *(one.text for one in command.findall("{*}argument"))]
    assert subprocess.run(words, timeout=60, check=False).returncode == 1


@pytest.mark.parametrize("arguments", ["* " * 400, r"a \\001 b"], ids=["long", "no text"])
def test_a_command_that_does_not_fit_is_left_out_whole(agent, arguments):
    done = convert(checked(misc(f"/usr/bin/true {arguments}")))
    assert "misc_path: the check is left out" in done.stderr
    assert "<check>" not in done.stdout
    with committed(agent, done.stdout) as session:
        assert session.get("virtual-servers/virtual-server/real-server/port") == ["80"]


def serving(head, protocol="TCP"):
    return (f"virtual_server {head} {{;protocol {protocol};lb_algo rr;lb_kind TUN;"
            "real_server 10.0.0.1 {;};};")


def group(name, *members):
    return f"virtual_server_group {name} {{;{';'.join(members)};}};" + serving(f"group {name}")


def served(xml):
    """The addresses and marks of each virtual server, as texts."""
    def names(node):
        if node.findtext("{*}firewall-mark"):
            return ["mark" + node.findtext("{*}firewall-mark")]
        first = ipaddress.ip_address(node.findtext("{*}address"))
        last = ipaddress.ip_address(node.findtext("{*}last-address", first))
        return [str(first + n).removeprefix("192.0.2") for n in range(int(last) - int(first) + 1)]
    return {server.findtext("{*}name"): " ".join(sorted(
        name for node in server.findall("{*}member") or [server] for name in names(node)))
        for server in ElementTree.fromstring(f"<a>{xml}</a>").findall(".//{*}virtual-server")}


TWO = "tcp-192.0.2.2-80"
# A file, what is listed as left out, and what each virtual server serves.
OVERLAPS = {
    "mark for two protocols": (
        group("g", "192.0.2.1 53", "fwmark 5") + serving("group g", "UDP"),
        ["fwmark 5"], {"g": ".1 mark5", "g-udp": ".1"}),
    "group without a rest": (serving("fwmark 5") + group("g", "fwmark 5"),
                             ["fwmark 5"], {"mark-5": "mark5"}),
    "range first": (group("g", "192.0.2.1-3 80") + serving("192.0.2.2 80"),
                    ["192.0.2.2 80"], {"g": ".1 .2 .3"}),
    "range second": (serving("192.0.2.2 80") + group("g", "192.0.2.1-3 80"),
                     ["192.0.2.2 80"], {TWO: ".2", "g": ".1 .3"}),
    "network around two": (
        serving("192.0.2.2 80") + group("g", "192.0.2.4-5 80") + group("h", "192.0.2.0/29 80"),
        ["192.0.2.2 80", "192.0.2.4-192.0.2.5 80"],
        {TWO: ".2", "g": ".4 .5", "h": ".0 .1 .3 .6 .7"}),
    "IPv6": (group("g", "fd00::ff-100 80")
             + group("h", "fd00::fe-101 80"), ["fd00::ff-fd00::100 80"],
             {"g": "fd00::100 fd00::ff", "h": "fd00::101 fd00::fe"}),
    "within a group": (group("g", "192.0.2.1-2 80", "192.0.2.1-3 80", "192.0.2.2 80"),
                       [], {"g": ".1 .2 .3"}),
    "extra port": (MARKED + serving("192.0.2.80 443"),
                   ["192.0.2.80 443"], {"tcp-192.0.2.80-80": ".80"}),
    "other port and protocol": (
        group("g", "192.0.2.1-2 81") + serving("192.0.2.2 80") + serving("192.0.2.2 81", "UDP"),
        [], {"g": ".1 .2", TWO: ".2", "udp-192.0.2.2-81": ".2"}),
}


@pytest.mark.parametrize("name", OVERLAPS)
def test_a_service_is_left_to_its_first_virtual_server(agent, name):
    text, listed, expected = OVERLAPS[name]
    done = convert(text)
    assert [line.partition("virtual_server: ")[2].partition(" is left out here")[0]
            for line in remarks(done)] == listed, done.stderr
    assert served(done.stdout) == expected
    with committed(agent, done.stdout) as session:
        assert sorted(session.get("virtual-servers/virtual-server/name")) == sorted(expected)


DIGEST = "path /;digest " + "0" * 32
DYNAMIC = misc("/usr/bin/true", "misc_dynamic")
SIP = checked("weight 1").replace("TCP;", "UDP;persistence_engine sip;")
# A file, the keywords that the import lists, and a part of the result with its count.
LISTED = {
    "engine alone": (SIP, ["persistence_engine"], "<persistence", 0),
    "engine": (SIP.replace("sip;", "sip;persistence_timeout 9;"), [], "sip</engine>", 1),
    "one dynamic weight": (checked(f"{DYNAMIC};{misc('/usr/bin/true')}"), [], "<dynamic>", 1),
    "two dynamic weights": (checked(f"{DYNAMIC};{DYNAMIC}"), ["misc_dynamic"], "<dynamic>", 2),
    "digest": (get(DIGEST), [], "<digest>", 1),
    "digest of chunks": (get(DIGEST, "http_protocol 1.1"), ["digest"], "<digest>", 1),
    "umlaut": (get('path "/health?a=ü"'), ["path"], "<path>/health?a=%C3%BC<", 1),
    "blank": (get('path "/a b%2F"'), ["path"], "<path>/a%20b%2F<", 1),
    "blank without a slash": (get('path "a b"'), ["path"], "<request-target>a%20b<", 1),
    "no host": (get("path http://a+b/"), ["url", "path"], "<url>", 0),
}


@pytest.mark.parametrize("name", LISTED)
def test_a_difference_is_listed(name):
    text, listed, part, count = LISTED[name]
    done = convert(text)
    assert keywords(done) == listed, done.stderr
    assert done.stdout.count(part) == count, done.stdout


def test_a_word_before_a_weight_of_ldirectord_is_no_request():
    done = run("ldirectord", "-",
               text='virtual=192.0.2.1:80\n\treal=192.0.2.11:80 gate -w 3\n\treceive="ok"\n')
    assert done.returncode == 0 and "<weight>3<" in done.stdout and "/-w" not in done.stdout


@pytest.mark.parametrize("socket", ["master", "other"])
def test_the_mode_agentx_needs_the_socket_of_snmpd(socket):
    # A mount on all of /var would hide a clone that lies there.
    script = f'mount --mkdir -t tmpfs none /var/agentx && : >/var/agentx/{socket} && "$@"'
    text = "global_defs {;enable_snmp_checker;};" + checked("weight 1")
    xml = subprocess.check_output(
        ["unshare", "-m", "sh", "-c", script, "sh", BUILD / "noria-import", "--yang-dirs",
         YANG_DIRS, "keepalived", "-"], input=text.replace(";", "\n"), text=True, timeout=60)
    assert ("<mode>agentx<" in xml) == (socket == "master")


def test_a_request_of_ldirectord_is_percent_encoded():
    done = run("ldirectord", "-", text="virtual=192.0.2.1:80\n\treal=10.0.0.1:80 masq\n"
               '\tservice=http\n\trequest="a b?c=ü"\n\treceive="ok"\n')
    assert (done.returncode, done.stderr) == (0, "")
    assert "<path>/a%20b?c=%C3%BC<" in done.stdout


def test_only_enable_sni_names_the_host_in_the_handshake(daemon_factory, tmp_path):
    own, key, names, seen = tmp_path / "own.pem", tmp_path / "key.pem", {}, {}
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=a",
                    "-keyout", key, "-out", own], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(own, key)
    context.sni_callback = lambda secure, name, _: names.update({secure: name})

    def answer(connection):
        with context.wrap_socket(connection, server_side=True) as secure:
            request = secure.recv(4096).decode()
            seen[request.split()[1]] = (names[secure], "\r\nHost: www.example\r\n" in request)
            secure.sendall(b"HTTP/1.0 200 So\r\nContent-Length: 0\r\n\r\n")
    host = "virtualhost www.example"
    with contextlib.closing(Listener(answer)) as server, \
            daemon_factory(null="all").session() as session:
        text = checked(f"SSL_GET {{;{host};url {{;path /check;}};}};"
                       f"SSL_GET {{;url {{;path /url;{host};}};}};"
                       f"SSL_GET {{;{host};enable_sni;url {{;path /sni;}};}}")
        text = text.replace("protocol TCP;", AT_ONCE + "delay_loop 1;connect_timeout 30;")
        session.set(exactly(text.replace("127.0.0.1 80", f"127.0.0.1 {server.port}")))
        wait_for(lambda: len(seen) == 3, "all requests")
        wait_state(session, server, "up", "tcp-192.0.2.80-80")
    assert seen == {"/check": (None, True), "/url": (None, True), "/sni": ("www.example", True)}
