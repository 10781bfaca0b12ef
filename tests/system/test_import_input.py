"""noria-import: files as editors save them, and as people write them."""

import subprocess

import pytest

from daemon import BUILD, SANITIZER_OPTIONS, YANG_DIRS
from kit.importer import check, left, run, without_space

pytestmark = [pytest.mark.sanitized, pytest.mark.engine("keepalived")]

KEEPALIVED = """virtual_server 192.0.2.10 80 {
    lb_algo rr
    lb_kind NAT
    protocol TCP
    snmp_name P\u00e1gina
    real_server 198.51.100.11 80 {
        weight 1
    }
}
"""
LDIRECTORD = """quiescent=no
virtual=192.0.2.10:80
\tservicename=P\u00e1gina
\treal=198.51.100.11:80 masq
\tprotocol=tcp
"""


def written(kind, octets, folder):
    """What is made of a file of these octets; it must be valid."""
    file = folder / "file"
    file.write_bytes(octets)
    done = run(kind, file)
    checked = check(done.stdout, folder)
    assert checked.returncode == 0, checked.stderr
    return done


@pytest.mark.parametrize("kind, text", [("keepalived", KEEPALIVED), ("ldirectord", LDIRECTORD)])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be"])
def test_encodings(kind, text, encoding, tmp_path):
    done = written(kind, text.encode(encoding), tmp_path)
    assert (done.returncode, done.stderr) == (0, "")
    assert "<description>P\u00e1gina</description>" in done.stdout


@pytest.mark.parametrize("kind, text, line", [("keepalived", KEEPALIVED, 5),
                                              ("ldirectord", LDIRECTORD, 3)])
def test_windows_1252_is_told(kind, text, line, tmp_path):
    done = written(kind, text.encode("windows-1252"), tmp_path)
    assert left(done) == [f"{line} characters"]
    assert "<description>P\u00e1gina</description>" in done.stdout


def test_a_comment_may_be_in_any_encoding(tmp_path):
    done = written("keepalived", ("# P\u00e1gina\n" + KEEPALIVED.replace("\u00e1", "a")).encode(
        "latin-1"), tmp_path)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize("end", ["\r\n", "\r", "\r\r\n", " \t\r\n"])
@pytest.mark.parametrize("kind, text", [("keepalived", KEEPALIVED), ("ldirectord", LDIRECTORD)])
def test_ends_of_lines(kind, text, end, tmp_path):
    plain = written(kind, text.encode(), tmp_path)
    done = written(kind, text.replace("\n", end).encode() + b"\x1a", tmp_path)
    assert (done.returncode, done.stderr, done.stdout) == (0, "", plain.stdout)


def test_what_is_no_text_at_all(tmp_path):
    octets = bytes(range(256)) * 8
    for kind in ("keepalived", "ldirectord", "ipvsadm"):
        assert written(kind, octets, tmp_path).returncode == 3


@pytest.mark.parametrize("kind", ["keepalived", "ldirectord", "ipvsadm"])
def test_an_empty_file(kind, tmp_path):
    assert left(written(kind, b"", tmp_path)) == ["1 nothing"]


# Programs without a path

def test_programs_are_looked_up(tmp_path):
    folder = tmp_path / "programs"
    folder.mkdir()
    program = folder / "probe"
    program.write_text("#!/bin/sh\n")
    program.chmod(0o755)
    file = tmp_path / "keepalived.conf"
    file.write_text("""vrrp_script own {
script "probe -0 'a b'"
}
vrrp_script none {
script "no-such-program x"
}
vrrp_instance V {
interface eth0
virtual_router_id 1
track_script {
own
none
}
virtual_ipaddress {
192.0.2.1
}
}
""")
    done = subprocess.run([BUILD / "noria-import", "--yang-dirs", YANG_DIRS, "keepalived", file],
                          capture_output=True, text=True, timeout=60, check=False,
                          env={"PATH": f"/usr/bin:{folder}", **SANITIZER_OPTIONS})
    assert left(done) == ["5 script"]  # and nothing of who tracks it
    assert f"<command>{program} -0 'a b'</command>" in done.stdout
    assert check(done.stdout, tmp_path).returncode == 0


# ldirectord

def virtual(settings, of_all=""):
    """Its own settings are from line 6 on."""
    return (f"{of_all}\nvirtual=192.0.2.10:8022\n\treal=198.51.100.11:8022 masq\n\tprotocol=tcp\n"
            f"\tscheduler=rr\n{settings}\n")


# What is in the file, what is listed, what is written; "!" in front: what is not written.
CASES = {
    "the default of quiescent": (virtual("\tservice=http"), [], ["!<on-failure>"]),
    "an unknown service": (virtual("\tservice=htpp"), ["6 service"], ["<tcp/>"]),
    "an unknown checktype": (virtual("\tchecktype=conect\n\tservice=http"), ["6 checktype"],
                             ["<http>"]),
    "a time with a unit": (virtual("\tservice=http", "checkinterval=7s"), [], ["<delay-loop>7"]),
    "a time that is none": (virtual("\tservice=http", "checkinterval=often"), ["1 checkinterval"],
                            ["<delay-loop>10"]),
    "an interval of one virtual server": (virtual("\tservice=http\n\tcheckinterval=3"),
                                          ["7 checkinterval"], ["<delay-loop>10"]),
    "the same with a process for each": (
        virtual("\tservice=http\n\tcheckinterval=3", "fork=yes"), ["1 fork"], ["<delay-loop>3"]),
    "a fallback without a method": (virtual("\tfallback=127.0.0.1:80"), [],
                                    ["<sorry-server><address>127.0.0.1</address><port>8022</port>"
                                     "<forwarding-method>dr<"]),
    "two blanks in front": (virtual("  service=http"), ["6 ldirectord"], ["<http>"]),
    "a blank and a tab in front": (virtual(" \treal=198.51.100.12:80 masq"), [],
                                   ["198.51.100.12"]),
    "the name of a port": (virtual("").replace(":8022", ":http"), [], ["<port>80<", "<http>"]),
    "a method in lower case": (virtual("\tservice=http\n\thttpmethod=head"), [],
                               ["<method>HEAD<"]),
    "the port of a service": (
        "virtual=7\n\treal=198.51.100.11 gate\n\tservice=smtp\n", [],
        ["<port>0<", "<connect-port>25<"]),
    "a port that only nat can change": (
        "virtual=192.0.2.10:80\n\treal=198.51.100.11:8080 gate\nmaintenancedir=/etc/down\n",
        ["3 maintenancedir"], ["<port>80<", "<connect-port>8080<", "/198.51.100.11:8080<"]),
    "a request of its own": (
        virtual("\tservice=http\n\treal=198.51.100.12:80 masq 1 \"own\", \"yes\"\n"
                "\treal=198.51.100.13:80 masq 1 \"/other\", \"yes\""), ["8 real"],
        ["<path>/own<", "!other"]),
    "a fallback without checks": (
        virtual("\tchecktype=off\n\tfallback=127.0.0.1:80"), [],
        ["<enabled>false<", "<sorry-server>", "<health"]),
    "no port at all": (
        "virtual=7\n\treal=198.51.100.11 gate\n\tchecktype=connect\n", ["1 check"], ["!<check>"]),
    "a long page behind a redirection": (
        virtual("\tservice=http\n\treceive=\"</html>\""), [],
        ["<max-redirects>7<", "<max-body>16777216<"]),
    "a page of which nothing is expected": (
        virtual("\tservice=http"), [], ["<status-code>200-399<", "!<max-redirects>"]),
    "e-mail without reminders": (
        virtual("\temailalertfreq=0", 'emailalert="a@example.org"\nemailalertfreq=60'), [],
        ["!<reminder>60<"]),
    "one-packet scheduling of tcp": (virtual("\tops=yes"), ["6 ops"], ["!one-packet"]),
}


@pytest.mark.parametrize("name", CASES)
def test_what_ldirectord_makes_of_it(name, tmp_path):
    text, listed, parts = CASES[name]
    done = written("ldirectord", text.encode(), tmp_path)
    assert left(done) == listed, done.stderr
    made = without_space(done.stdout)
    for part in parts:
        assert (part[1:] not in made) if part[0] == "!" else (part in made), made


def test_a_long_file_with_the_same_fault_everywhere(tmp_path):
    """libyang names one fault at a time, and validates the whole tree for each."""
    text = "".join(f"virtual=192.0.2.{number % 250}:{10000 + number}\n" + "".join(
        f"\treal=198.51.100.{last}:80 masq 1 l:{last}\n" for last in range(1, 9))
        for number in range(1, 401))
    done = written("ldirectord", text.encode(), tmp_path)
    assert left(done)[:3] == ["2 lower-threshold", "3 lower-threshold", "4 lower-threshold"]
    assert len(left(done)) == done.stdout.count("<real-server>") == 3200


# ipvsadm

def test_ports_of_ipvsadm():
    done = run("ipvsadm", text="-A -t 192.0.2.1:http -s rr\n-a -t 192.0.2.1:80 -r 10.0.0.2 -w5 -m\n"
                               "-a -t 192.0.2.1:80 -r 10.0.0.3:8080 -m\n"
                               "-a -t 192.0.2.1:80 -r 10.0.0.4:8080 -g\n")
    assert left(done) == ["4 -r"]
    made = without_space(done.stdout)
    for part in ("10.0.0.2</address><port>80</port><weight>5<", "10.0.0.3</address><port>8080<",
                 "10.0.0.4</address><port>80<"):
        assert part in made


def test_a_list_for_people():
    done = run("ipvsadm",
               text="IP Virtual Server version 1.2.1 (size=4096)\nProt LocalAddress:Port\n")
    assert left(done) == ["1 this"]
