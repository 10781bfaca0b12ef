"""An imported check gives the old program's result, or the import says that it differs.

keepalived and ldirectord each run all their rows at once, and fill the kernel's table. The agent
runs the imported file against the same servers, without IPVS. A row is a virtual server, and holds
a server's port, the check, and the outcome. BFD needs a second host: see test_import_behaviour.py.
The last row must be up: it shows that ldirectord, which checks the rows in turn, is through.
"""

import contextlib
import hashlib
import os
import pathlib
import re
import signal
import ssl
import subprocess
import tempfile

import pytest

import real_servers
from daemon import free_port
from health import Datagrams, Listener, lines, request_head, status
from kit.importer import DIFFERENT, lists, run
from netconf import wait_for
from real_servers import PASSWORD

pytestmark = [pytest.mark.kernel, pytest.mark.engine("keepalived")]

# An outcome: the results of the old program and of the agent. The import must list a difference.
UP, DOWN, GOES_UP, GOES_DOWN = ("up", "up"), ("down", "down"), ("down", "up"), ("up", "down")

CADDY = """{{
  admin off
  auto_https off
}}
https://:{port} {{
  bind 127.0.0.1
  tls {tls}/server.pem {tls}/server.key
  respond /busy 503
  respond fine
}}
"""

OK, BODY = b"HTTP/1.1 200 OK\r\n", b"all\nfine\n"
PAGES = {
    "well": OK + b"Content-Length: 9\r\n\r\n" + BODY,
    "no-length": OK + b"\r\n" + BODY,
    "short": OK + b"Content-Length: 40\r\n\r\n" + BODY,
    "long": OK + b"Content-Length: 2\r\n\r\n" + BODY,
    "odd-length": OK + b"Content-Length: many\r\n\r\n" + BODY,
    "two-lengths": OK + b"Content-Length: 9\r\nContent-Length: 8\r\n\r\n" + BODY,
    "no-colon": OK + b"all fine\r\n\r\n" + BODY,
    "no-last-chunk": OK + b"Transfer-Encoding: chunked\r\n\r\n4\r\nfine\r\n",
    "busy": b"HTTP/1.1 503 Busy\r\nContent-Length: 40\r\n\r\n" + BODY,
    "silent": b"",
    "moved": b"HTTP/1.1 302 Found\r\nLocation: /busy\r\nContent-Length: 0\r\n\r\n",
    "a/../dots": OK + b"\r\n",
}
SLOPPY = ["no-length", "short", "long", "odd-length", "two-lengths", "no-colon", "no-last-chunk"]


def serve_page(connection):
    """Also acts as a proxy. It knows no user."""
    request = request_head(connection)
    if request and b"Authorization" not in request:
        path = request.split()[1].decode().removeprefix("http://www.example")
        connection.sendall(PAGES.get(path[1:], b""))


def answer_at_the_end(connection):
    while connection.recv(4096):
        pass
    connection.sendall(BODY)


def caddy(folder, tls):
    return real_servers.Server(folder, tls, CADDY, [
        "env", "HOME={folder}", "caddy", "run", "--adapter=caddyfile", "--config={folder}/config"])


def dovecot(folder, tls):
    """ldirectord asks IMAP only on the standard ports."""
    server = real_servers.dovecot(folder, tls)
    text = (folder / "config").read_text()
    (folder / "config").write_text(text.replace(f"= {server.port}\n", "= 143\n")
                                   .replace(f"= {server.second}\n", "= 993\n"))
    server.port, server.second = 143, 993
    return server


def kamailio(folder, tls):
    """ldirectord demands the reason "OK". Only noria-import(8) states that difference."""
    server = real_servers.kamailio(folder, tls)
    (folder / "config").write_text((folder / "config").read_text().replace('"Here"', '"OK"'))
    return server


class Farm:
    """Starts servers, which end with an exit stack."""

    def __init__(self, stack):
        self.stack = stack
        self.folder = pathlib.Path(stack.enter_context(
            tempfile.TemporaryDirectory(dir="/dev/shm", ignore_cleanup_errors=True)))
        self.folder.chmod(0o755)
        self.tls = real_servers.make_certificates(self.folder / "tls")
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(self.tls / "server.pem", self.tls / "server.key")
        self.dead = free_port()
        self.web = self.listen(serve_page)
        self.secure = self.listen(self.serve_without_close_notify)
        self.go = self.start(caddy).port
        self.dns = self.start(real_servers.dnsmasq).port

    def serve_without_close_notify(self, connection):
        with self.context.wrap_socket(connection, server_side=True) as secure:
            serve_page(secure)

    def listen(self, answer, kind=Listener):
        return self.stack.enter_context(contextlib.closing(kind(answer))).port

    def smtp(self, greeting=b"220 mail\r\n", others=b"250 ok\r\n"):
        return self.listen(lines((b"HELO", b"250 mail\r\n"), (b"QUIT", b"221 bye\r\n"),
                                 (b"", others), greeting=greeting))

    def start(self, make):
        folder = self.folder / make.__name__
        folder.mkdir()
        server = make(folder, self.tls)
        self.stack.callback(server.end)
        server.start()
        return server


@pytest.fixture(name="farm", scope="module")
def fixture_farm():
    with contextlib.ExitStack() as stack:
        yield Farm(stack)


def keepalived_rows(farm):
    pages = [(path, UP) for path in ["well", "a/../dots", *SLOPPY]] + [
        ("busy", DOWN), ("silent", DOWN), ("moved", DOWN), ("moved;status_code 302", UP),
        ("no-length;regex fine", UP), ("short;regex fine", UP), ("short;regex all.fine", DOWN),
        ("short;regex fine;regex_no_match", DOWN), ("short;regex bad;regex_no_match", UP),
        (f"short;digest {hashlib.md5(BODY).hexdigest()}", UP), (f"short;digest {'0' * 32}", DOWN)]
    for kind, port in (("HTTP_GET", farm.web), ("SSL_GET", farm.secure)):
        yield from ((port, f"{kind} {{;url {{;path /{url};}}", outcome) for url, outcome in pages)
    echo = farm.listen(b"\x01\x02", Datagrams)
    yield from [
        (farm.go, "SSL_GET {;url {;path /healthz;}", UP),
        (farm.go, "SSL_GET {;http_protocol 1.1;url {;path /healthz;regex fine;}", UP),
        (farm.go, "SSL_GET {;enable_sni;virtualhost mail.example;url {;path /;}", UP),
        (farm.go, "SSL_GET {;url {;path /busy;}", DOWN),
        (farm.go, "HTTP_GET {;url {;path /;}", DOWN),
        (farm.web, "TCP_CHECK {", UP),
        (farm.dead, "TCP_CHECK {", DOWN),
        (farm.smtp(), "SMTP_CHECK {", UP),
        (farm.smtp(others=b"502 unknown\r\n"), "SMTP_CHECK {", UP),
        (farm.smtp(greeting=b"554 no\r\n"), "SMTP_CHECK {", DOWN),
        (farm.dns, "DNS_CHECK {;type A;name www.example", UP),
        (farm.dns, "DNS_CHECK {;type TXT;name long.example", UP),
        (farm.dns, "DNS_CHECK {;type A;name other.example", DOWN),
        (echo, "UDP_CHECK {;payload 00;require_reply 0102", UP),
        (echo, "UDP_CHECK {;payload 00;require_reply 0103", DOWN),
        (farm.dead, "UDP_CHECK {", DOWN),
        (farm.dead, "PING_CHECK {", UP),
        (farm.dead, "MISC_CHECK {;misc_path /usr/bin/true", UP),
        (farm.dead, "MISC_CHECK {;misc_path /usr/bin/false", DOWN),
        (farm.dead, "FILE_CHECK {;track_file holds1", DOWN),
        (farm.dead, "FILE_CHECK {;track_file holds0", UP)]


def ldirectord_rows(farm):
    """The text before the first semicolon continues the line of the real server."""
    pong = farm.listen(lines((b"PING", BODY), greeting=b""))
    script = farm.folder / "check.pl"
    script.write_text(f"exit($ARGV[3] == {farm.web} ? 0 : 1);\n")
    return [(farm.web, f';service=http;request="{path}"', UP) for path in SLOPPY] + [
        (farm.web, ';service=http;request="short";receive="fine"', UP),
        (farm.web, ';service=http;request="busy";receive="fine"', DOWN),
        (farm.web, ';service=http;request="well";receive="all.*fine"', DOWN),
        (farm.web, ';service=http;request="well";receive="fin";login="a";passwd="b"', UP),
        (farm.web, ';service=http;request="moved";receive="fine"', DOWN),
        (farm.web, ';service=http;request="moved"', GOES_UP),
        (farm.web, ' -w 3;service=http;request="well";receive="fine"', UP),
        (farm.web, ' 2 "well", "all";service=http;request="busy";receive="no"', UP),
        (farm.web, ';service=http_proxy;request="http://www.example/well";receive="fine"', UP),
        (farm.go, ';service=https;request="healthz";receive="fine"', GOES_UP),
        (farm.smtp(), ";service=smtp", UP),
        (farm.smtp(others=b"502 unknown\r\n"), ";service=submission", UP),
        (farm.smtp(greeting=b"554 no\r\n"), ";service=smtp", DOWN),
        (farm.listen(lines(greeting=b"200 news\r\n")), ';service=nntp;login="a";passwd="b"', UP),
        (farm.listen(lines(greeting=b"400 no\r\n")), ";service=nntp", DOWN),
        (farm.dns, ';service=dns;request="/www.example";receive="192.0.2.9"', UP),
        (farm.dns, ';service=dns;request="www.example";receive="192.0.2.8"', DOWN),
        (farm.dns, ';service=dns;request="www.example"', GOES_UP),
        (pong, r';service=simpletcp;request="PING\n";receive="^fine$"', UP),
        (pong, r';service=simpletcp;request="PING\nEND\n";receive="all.fine"', DOWN),
        (farm.listen(answer_at_the_end),
         ';service=simpletcp;request="a";receive="fine";negotiatetimeout=2', GOES_DOWN),
        (farm.listen(None), ";service=simpletcp", GOES_UP),
        (farm.dead, ";service=pop", GOES_DOWN),
        (farm.dead, ";service=ftp", GOES_DOWN),
        (farm.web, ";checktype=connect", UP),
        (farm.dead, ";checktype=connect", DOWN),
        (farm.web, ';checktype=2;service=http;request="busy";receive="all"', DOWN),
        (farm.dead, ";checktype=ping", UP),
        (farm.dead, ";checktype=external;checkcommand=/usr/bin/true", UP),
        (farm.web, ";checktype=external;checkcommand=/usr/bin/false", DOWN),
        (farm.dead, f";checktype=external-perl;checkcommand={script}", DOWN),
        (farm.web, f";checktype=external-perl;checkcommand={script}", UP)]


def ldirectord_login_rows(farm):
    mail, ldap = farm.start(dovecot), farm.start(real_servers.slapd)
    sip, radius = farm.start(kamailio), farm.start(real_servers.radiusd)
    login = f';login="olga";passwd="{PASSWORD}"'
    for service, make, database in (("pgsql", real_servers.postgresql, "postgres"),
                                    ("mysql", real_servers.mariadbd, "stock")):
        port, sql = farm.start(make).port, f';service={service}{login};database="{database}"'
        yield from [(port, sql + ';request="SELECT 1"', UP), (port, sql, GOES_UP),
                    (port, sql + ';request="SELECT 1 LIMIT 0"', DOWN)]
    yield from [
        (mail.port, ";service=imap", UP),
        (mail.port, ";service=imap" + login, UP),
        (farm.dead, ";service=imap", GOES_DOWN),
        (mail.second, ";service=imaps" + login, GOES_UP),
        (mail.third, ";service=pop" + login, UP),
        (mail.fourth, ";service=pops" + login, GOES_UP),
        (farm.start(real_servers.vsftpd).port, ';service=ftp;request="a";receive="b"', GOES_UP),
        (ldap.port, ';service=ldap;request="dc=example";receive="^dc=example$"', UP),
        (ldap.port, ';service=ldap;request="dc=example";login="cn=admin,dc=example"', UP),
        (ldap.port, ';service=ldap;request="dc=other"', DOWN),
        (ldap.second, ';service=ldaps;request="dc=example"', UP),
        (sip.port, ';service=sip;login="probe@127.0.0.1"', UP),
        (sip.port, ';service=sip;login="other@127.0.0.1"', DOWN),
        (radius.port, f';service=radius{login};secret="{PASSWORD}"', UP)]


def keepalived(rows, folder):
    """Return the head of the file, a section for each row, and the command without its file."""
    head = "".join(f"track_file holds{n} {{;file {folder}/{n};weight 0;}};" for n in "01")
    for number in "01":
        (folder / number).write_text(number)
    return head, [
        f"virtual_server 192.0.2.{n} 80 {{;protocol TCP;lb_algo rr;lb_kind NAT;alpha;warmup 0;"
        f"retry 0;delay_loop 2;real_server 127.0.0.1 {port} {{;{check};}};}};}};"
        for n, (port, check, _) in rows.items()], [
            "keepalived", "-nlC", "-p", folder / "main.pid", "-c", folder / "check.pid", "-f"]


def ldirectord(rows, _folder):
    """As keepalived(). Similar checks would share a result without their own virtualhost."""
    return "checkinterval=15;negotiatetimeout=15;readdquiescent=yes;", [
        f"virtual=192.0.2.{n}:80;protocol=tcp;real=127.0.0.1:{port} masq{check};"
        .replace(";", ";\t") + f'virtualhost="row{n}";' for n, (port, check, _) in rows.items()], [
            "sh", "-c", 'ldirectord -d "$0" start']


@pytest.mark.parametrize("program, make_rows", [
    (keepalived, keepalived_rows), (ldirectord, ldirectord_rows),
    pytest.param(ldirectord, ldirectord_login_rows, marks=pytest.mark.needs("ldirectord_sql"))])
def test_imported_checks_give_the_old_result(ipvs, daemon_factory, farm, program, make_rows):
    rows = dict(enumerate(make_rows(farm), 1))
    head, sections, command = program(rows, farm.folder)
    file = farm.folder / make_rows.__name__
    file.write_text((head + "".join(sections)).replace(";", "\n"))
    imported = run(program.__name__, file)
    row_of_line = [n for n, text in enumerate([head, *sections]) for _ in range(text.count(";"))]
    entries = lists(imported).get(DIFFERENT, [])
    listed = {row_of_line[int(entry.split()[0]) - 1] for entry in entries}
    assert not [row for n, row in rows.items() if row[2] not in (UP, DOWN) and n not in listed]
    wrong = []

    def read_table():
        return set(map(int, re.findall(r"-a -t 192\.0\.2\.(\d+)", ipvs("-Sn"))))

    def all_agree():
        """A server starts as down, so the agent's result counts only after a run of each check."""
        served = read_table()
        wrong.clear()
        for n, (port, check, outcome) in rows.items():
            real = status(session, f"tcp-192.0.2.{n}-80")[f"127.0.0.1:{port}"]
            results = ("up" if n in served else "down", real["state"])
            runs = min(int(one["runs"]) for one in real["checks"].values())
            if results != outcome or not runs:
                errors = [one.get("last-error") for one in real["checks"].values()]
                wrong.append(f"{check}: {results} after {runs} runs, {errors}")
        return not wrong

    with (daemon_factory(null="all").session() as session, open(f"{file}.log", "wb") as log,
          subprocess.Popen([*command, file], stdout=log, stderr=log,
                           start_new_session=True) as old):
        try:
            wait_for(lambda: len(rows) in read_table(), "the last row", 120, pause=1)
            session.set(imported.stdout)
            wait_for(all_agree, "the results", pause=1)
        finally:
            os.killpg(old.pid, signal.SIGKILL)
            print(pathlib.Path(log.name).read_text(errors="replace")[-2000:], *wrong, sep="\n")
