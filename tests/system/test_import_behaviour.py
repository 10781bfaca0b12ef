"""What clients, peers and the operator's scripts see of an imported keepalived.conf."""

import contextlib
import pathlib
import re
import ssl
import subprocess
import sys
import tempfile

import pytest

from health import Listener, wait_state
from kit.bfd import fixture_neighbor_of  # noqa: F401 (a fixture)
from kit.importer import left
from kit.keepalived_import import (ISOLATED, MARKED, checked, commit,  # noqa: F401 (fixtures)
                                   committed, convert, exactly, fixture_agent, fixture_tell,
                                   keepalived, router, running, take_told)
from kit.mail import fixture_sendmail  # noqa: F401 (a fixture)
from netconf import RpcError, wait_for
from verdict import Verdict

pytestmark = pytest.mark.engine("keepalived")


def wait_for_end(agent):
    wait_for(lambda: not (agent.run / "vrrp" / "keepalived.pid").exists(), "an earlier keepalived")


def placed(pid_file):
    """The addresses, routes and rules of the tests in the namespace of a keepalived."""
    pid = wait_for(lambda: pid_file.exists() and pid_file.read_text().strip(), "keepalived")
    shown = subprocess.check_output(
        ["nsenter", "-n", "-t", pid, "sh", "-c",
         "ip -o address; ip route show table all; ip rule; ip -6 rule"], text=True)
    return [line.split("\\")[0].strip() for line in shown.splitlines()
            if re.search(r"192\.0\.2\.11/|10\.[789]\.0\.0|2001:db8:7", line)]


PLACED = (
    "static_routes {;10.99.0.1 dev live scope link;10.8.0.0/16 via 10.99.0.1 dev live;"
    "10.8.0.0/16 dev live metric 9;};"
    + running("virtual_routes {;10.7.0.0/16 via 203.0.113.7 dev live metric 1;"
              "10.9.0.0/16 dev live;10.7.0.0/16 via 203.0.113.8 dev live metric 2;"
              "10.7.0.0/16 via 203.0.113.9 dev live metric 2;10.7.0.0/16 dev live table 7;"
              "10.7.0.0/16 dev live tos 16;};"
              "virtual_rules {;from 10.7.0.0/16 table 7 preference 70;"
              "to 10.7.0.0/16 table 7 preference 70;from 2001:db8:7::/48 table 7 preference 70;}")
    + running().replace("VI_1", "VI_2").replace("51", "52").replace(".11 ", ".11 dev far"))


def test_repeated_addresses_routes_and_rules_are_placed(agent, tmp_path):
    with keepalived(PLACED.replace(";", "\n"), tmp_path, "-P", prefix=ISOLATED):
        wait_for(lambda: len(placed(tmp_path / "main.pid")) == 13, "all to be placed", pause=0.2)
        theirs = placed(tmp_path / "main.pid")
    wait_for_end(agent)
    with committed(agent, exactly(PLACED)):
        wait_for(lambda: placed(agent.run / "vrrp" / "keepalived.pid") == theirs, f"{theirs}",
                 pause=0.2)
    # keepalived 2.3 leaves the second of two routes with the same destination and metric behind.
    wait_for_end(agent)
    subprocess.run(["nsenter", "-n", "-t", str(agent.process.pid), "ip", "route", "flush",
                    "10.7.0.0/16"], check=True)


STATIC = ("static_ipaddress {;192.0.2.11/32 dev lo;192.0.2.11/32 dev lo;};"
          "static_routes {;10.8.0.0/16 dev live;};"
          "static_rules {;from 10.7.0.0/16 table 7 preference 70;};")


@pytest.mark.parametrize("static, count", [(STATIC, 3), ("", 0)], ids=["static", "scripts"])
def test_a_file_without_instances_does_the_same(agent, tmp_path, tell, static, count):
    text = (f'global_defs {{;startup_script "{tell} up" root;'
            f'shutdown_script "{tell} down" root;}};{static}' + checked("TCP_CHECK {;}"))
    with keepalived(text.replace(";", "\n"), tmp_path, "-P", prefix=ISOLATED):
        started = take_told(tell, 1)
        wait_for(lambda: len(placed(tmp_path / "main.pid")) == count, "all to be placed", pause=0.2)
        theirs = placed(tmp_path / "main.pid")
    wait_for_end(agent)
    with committed(agent, exactly(text)) as session:
        assert take_told(tell, 1) == started
        wait_for(lambda: placed(agent.run / "vrrp" / "keepalived.pid") == theirs, f"{theirs}",
                 pause=0.2)
        wait_for(lambda: not Verdict(session).find("vrrp-not-running"), "an answer")
    assert take_told(tell, 1) == {"down": started["up"]}


def test_a_startup_script_runs_as_its_user(agent, tell):
    """keepalived 2.2.7 itself ends when it reads this file."""
    wait_for_end(agent)
    with committed(agent, exactly(f'global_defs {{;startup_script "{tell} up" nobody;}};')):
        assert take_told(tell, 1)["up"].startswith("65534 ")


def test_an_address_is_shared_only_if_all_its_entries_say_so(agent):
    with pytest.raises(RpcError, match="unless both entries have 'shared true'"):
        commit(agent, exactly(PLACED).replace("<shared>true</shared>", "", 1))


def reader(tell, name, pattern):
    """A program that notes the first matching line of its FIFO and its process, and stays."""
    program = tell.with_name(name)
    program.write_text(f'#!/bin/sh\nline=$(grep -m1 -o "$1" "$2")\n'
                       f'echo $(id -un) $line $$ >{tell.parent}/told/{name}\nexec sleep 600\n')
    program.chmod(0o755)
    return f"\"{program} '{pattern}'\""


def is_running(pid):
    with contextlib.suppress(OSError):
        return pathlib.Path(f"/proc/{pid}/cmdline").read_text() != ""
    return False


def test_each_of_three_fifos_has_its_reader(agent, tell):
    text = "global_defs {;" + "".join(
        f"{kind}notify_fifo {tell.parent}/{kind}fifo {user};"
        f"{kind}notify_fifo_script {reader(tell, kind + 'read', pattern)} {user};"
        for kind, pattern, user in (("", "INSTANCE.*MASTER ", "root"), ("lvs_", "RS.*N", "daemon"),
                                    ("vrrp_", "INSTANCE.*MASTER ", "nobody")))
    text += "};" + running() + checked("warmup 0;TCP_CHECK {;retry 0;}")
    wait_for_end(agent)
    with committed(agent, exactly(text)):
        told = {name: line.rsplit(None, 1) for name, line in take_told(tell, 3).items()}
    assert {name: line for name, (line, _) in told.items()} == {
        "read": 'root INSTANCE "VI_1" MASTER', "vrrp_read": 'nobody INSTANCE "VI_1" MASTER',
        "lvs_read": "daemon RS [127.0.0.1]:tcp:80 [192.0.2.80]:tcp:80 DOWN"}
    wait_for(lambda: not any(is_running(pid) for _, pid in told.values()), "the readers to end")


def test_a_reader_starts_and_ends_with_the_agent(daemon_factory, tell):
    daemon = daemon_factory(null="all")
    text = f"global_defs {{;notify_fifo {tell.parent}/fifo;notify_fifo_script "
    listener = Listener()
    server = checked(f"warmup 0;delay_loop 0.2;TCP_CHECK {{;connect_port {listener.port};}}")
    with daemon.session() as session:
        session.set(exactly(text + "/usr/bin/false;};"))
        wait_for(lambda: "hook-failed" in str(session.get("alarms/alarm-list/alarm/alarm-type-id")),
                 "the alarm")
        session.set(exactly(text + reader(tell, "read", "RS") + ";};" + server))
    first = take_told(tell, 1)["read"].split()[-1]
    daemon.stop()
    wait_for(lambda: not is_running(first), "the reader to end")
    listener.close()
    daemon.start()
    assert take_told(tell, 1)["read"].startswith("root RS ")


def test_e_mail_is_about_those_with_smtp_alert(agent, sendmail):
    def server(number, own, *reals):
        return (f"virtual_server 192.0.2.{number} 80 {{;protocol TCP;lb_algo rr;lb_kind NAT;{own};"
                + "".join(f"real_server 127.0.{number}.{n} 80 {{;{real};warmup 0;"
                          "TCP_CHECK {;retry 0;};};" for n, real in enumerate(reals, 1)) + "};")
    program, received = sendmail
    text = ("global_defs {;notification_email {;ops@example.org;};smtp_server 127.0.0.1;"
            "no_email_faults;};" + running("smtp_alert")
            + router("smtp_alert", 2).replace("eth0", "none0")
            + running().replace("VI_1", "VI_3").replace("51", "53").replace(".11", ".13")
            + server(1, "smtp_alert", "smtp_alert off", "") + server(2, "smtp_alert off", ""))
    own = f"<delay>0</delay><sendmail><program>{program}</program></sendmail>"
    xml = re.sub("<smtp>.*</smtp>", own, exactly(text), flags=re.S)

    def subjects():
        bodies = "".join(message.get_content() for _, message in received())
        return set(re.findall(r"real server ([\d.]+)|quorum of (\S+)|instance (\S+) is", bodies))
    wanted = {("127.0.1.2", "", ""), ("127.0.2.1", "", ""), ("", "tcp-192.0.2.1-80", ""),
              ("", "", "VI_1")}
    wait_for_end(agent)
    with committed(agent, xml) as session:
        states = ["fault", "master", "master"]
        wait_for(lambda: sorted(session.get("vrrp/instance/state")) == states, "states", pause=0.2)
        wait_for(lambda: subjects() >= wanted and session.get("mail/waiting") == ["0"], "e-mail",
                 pause=0.2)
        assert subjects() == wanted


def answer(connection):
    """Only one request line gets the page."""
    status = 200 if connection.recv(4096).startswith(b"GET page?a HTTP/1.0\r\n") else 404
    connection.sendall(f"HTTP/1.0 {status} So\r\nContent-Length: 8\r\n\r\none\ntwo\n".encode())


def page(more="", kind="HTTP_GET"):
    return f"{kind} {{;url {{;path page?a;{more};}};}}"


# A check, and whether it passes. The files "old" and "reset" hold 1 at first.
CHECKS = [
    (page(), True),
    (page("regex one.two"), False),
    (page("regex one.two;regex_options dotall never_utf"), True),
    (page("regex TWO;regex_options caseless;regex_options use_offset_limit"), True),
    (page("regex two;regex_options firstline"), False),
    (page(r"regex (x)?\\1one"), False),
    (page(r"regex (x)?\\1one;regex_options match_unset_backref"), True),
    (page(kind="SSL_GET"), True),
    ("FILE_CHECK {;track_file missing;}", False),
    ("FILE_CHECK {;track_file old;}", False),
    ("FILE_CHECK {;track_file reset;}", True),
]


@pytest.fixture(name="checks")
def fixture_checks():
    """A file with a real server for each check, the servers, and the folder of the file's files."""
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder, contextlib.ExitStack() as stack:
        own, key = f"{folder}/own.pem", f"{folder}/key.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-passout", "pass:s3cret",
                        "-subj", "/CN=a", "-keyout", key, "-out", own], check=True,
                       capture_output=True)
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=own)
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_cert_chain(own, key, "s3cret")

        def answer_by_tls(connection):
            with context.wrap_socket(connection, server_side=True) as secure:
                answer(secure)
                secure.unwrap()
        text = f"SSL {{;certificate {own};key {key};password s3cret;}};"
        for name, initial in (("missing", "1"), ("old", "0"), ("reset", "0 overwrite")):
            text += f"track_file {name} {{;file {folder}/{name};weight 0;init_file {initial};}};"
            if name != "missing":
                pathlib.Path(folder, name).write_text("1\n")
        text += ("virtual_server 192.0.2.80 80 {;protocol TCP;lb_algo rr;lb_kind NAT;alpha;"
                 "delay_loop 0.5;warmup 0;delay_before_retry 0.1;connect_timeout 30;")
        servers = []
        for check, passes in CHECKS:
            one = Listener(answer_by_tls if "SSL" in check else answer)
            servers.append((stack.enter_context(contextlib.closing(one)), passes))
            text += f"real_server 127.0.0.1 {one.port} {{;{check};}};"
        yield text + "};", servers, pathlib.Path(folder)


def test_checks_give_their_results(daemon_factory, checks):
    text, servers, folder = checks
    with daemon_factory(null="all").session() as session:
        session.set(exactly(text))
        wait_for(lambda: all(server.accepted > 2 for server, _ in servers[:-3]), "check results")
        for server, passes in servers:
            wait_state(session, server, "up" if passes else "down", "tcp-192.0.2.80-80")
        (folder / "missing").write_text("0\n")
        (folder / "reset").write_text("1\n")
        wait_state(session, servers[-3][0], "up", "tcp-192.0.2.80-80")
        wait_state(session, servers[-1][0], "down", "tcp-192.0.2.80-80")


@pytest.mark.kernel
def test_keepalived_gives_the_same_results(ipvs, checks, tmp_path):
    text, servers, _ = checks
    with keepalived(text.replace(";", "\n"), tmp_path, "-C"):
        wait_for(lambda: all(server.accepted > 2 for server, _ in servers[:-3]), "check results")
        wait_for(lambda: {int(port) for port in re.findall(r"-r \S+:(\d+)", ipvs("-Sn"))}
                 == {server.port for server, passes in servers if passes}, "the table")


def test_a_marked_group_commits_and_one_of_several_addresses_is_listed(agent):
    """keepalived makes one service of a mark. With persistence, its real servers keep the port."""
    with committed(agent, exactly(MARKED)) as session:
        server = "virtual-servers/virtual-server"
        assert [session.get(f"{server}/{leaf}") for leaf in (
            "port", "extra-port", "real-server/port", "health/check/connect-port")] == [
                ["80"], ["443"], ["0"], ["80"]]
    text = MARKED.replace("80 443", "81 443")
    assert left(convert(text)) == ["8 virtual_server"]
    assert exactly(text.replace("persistence_timeout 60", "")).count("<member>") == 2


def with_bfd(address, more=""):
    return (f"bfd_instance far {{;neighbor_ip {address};min_rx 200;min_tx 200;{more};}};"
            + checked("alpha;warmup 0;BFD_CHECK {;name far;}"))


def test_a_bfd_check_speaks_ipv6_with_keepalived(daemon_factory, neighbor_of):
    neighbor = neighbor_of("6")
    neighbor.start()
    xml = exactly(with_bfd(neighbor.address))
    assert "bfd-session" not in xml
    with daemon_factory(null="all").session() as session:
        session.set(xml)
        neighbor.address = "127.0.0.1"
        wait_state(session, neighbor, "up", "tcp-192.0.2.80-80")


LISTEN = f"""
import socket
with socket.socket(type=socket.SOCK_DGRAM) as own:
    own.setsockopt(socket.IPPROTO_IP, 12, 1)  # IP_RECVTTL
    own.bind(("", 3784))
    packet, [(_, _, ttl)], _, _ = own.recvmsg(99, 99)
    print(int.from_bytes(ttl, "{sys.byteorder}"), int.from_bytes(packet[12:16], "big"))
"""


def test_a_bfd_check_sends_its_ttl_and_idle_interval(daemon_factory, neighbor_of):
    neighbor = neighbor_of("4")
    with daemon_factory(null="all").session() as session:
        session.set(exactly(with_bfd(neighbor.address, "ttl 9;idle_tx 1200.5;max_hops -1")))
        assert subprocess.check_output(
            ["ip", "netns", "exec", neighbor.name, sys.executable, "-c", LISTEN], text=True,
            timeout=60) == "9 1200500\n"


@pytest.mark.kernel
@pytest.mark.parametrize("daemon, setting", [
    ("", "lvs_sync_daemon_interface live"), ("live VI_1", ""), ("live VI_1 9", ""),
    ("live ttl 2 inst VI_1", "")])
def test_keepalived_gives_its_sync_daemon_the_same_id(tmp_path, daemon, setting):
    text = (daemon and f"global_defs {{;lvs_sync_daemon {daemon};}};") + running(setting)
    main = tmp_path / "main.pid"
    with keepalived(text.replace(";", "\n"), tmp_path, prefix=ISOLATED):
        pid = wait_for(lambda: main.exists() and main.read_text().strip(), "keepalived")
        theirs = wait_for(lambda: re.search(r"syncid=(\d+)", subprocess.check_output(
            ["nsenter", "-n", "-t", pid, "ipvsadm", "-L", "--daemon"], text=True)), "the daemon")
    assert re.findall("<sync-id>(.*?)<", convert(text).stdout) == 2 * [theirs[1]]
