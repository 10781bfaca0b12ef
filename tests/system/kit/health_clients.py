"""A health check beside the real client of the same server."""

import re
import shlex
import shutil
import subprocess

import pytest

from health import QUICK, check, checked, status, wait_state
from netconf import real, wait_for

LOGIN = "<username>olga</username><password>{password}</password>"
VERIFY = "<verify>true</verify><ca-file>{tls}/ca.pem</ca-file>"
STARTTLS = "<tls>starttls</tls>" + VERIFY
SQL = LOGIN + "<query>SELECT 1 UNION SELECT 2</query><tls>true</tls>" + VERIFY
CURL = "curl -q -sSf --noproxy * --ssl-reqd --cacert {tls}/ca.pem "
PSQL = ("psql -X 'host=127.0.0.1 port={port} user=olga password={password} dbname=postgres "
        "sslmode=verify-full sslrootcert={tls}/ca.pem' -c ")
MARIADB = ("mariadb --no-defaults -h 127.0.0.1 -P {port} -u olga -p{password} "
           "--ssl-ca={tls}/ca.pem --ssl-verify-server-cert -e ")

# For each type: the server, the number of its port, the check's settings, and the client.
ROWS = {
    "https": ("nginx", 1, VERIFY, CURL + "https://127.0.0.1:{second}/"),
    "ftp": ("vsftpd", 0, STARTTLS, CURL + "-I ftp://127.0.0.1:{port}/"),
    "smtp": ("postfix", 0, STARTTLS, CURL + "-X NOOP smtp://127.0.0.1:{port}/"),
    "imap": ("dovecot", 0, STARTTLS + LOGIN, CURL + "-u olga:{password} imap://127.0.0.1:{port}/"),
    "pop3": ("dovecot", 2, STARTTLS + LOGIN, CURL + "-u olga:{password} pop3://127.0.0.1:{third}/"),
    "ldap": ("slapd", 0, STARTTLS + LOGIN.replace("olga", "cn=admin,dc=example"),
             "ldapsearch -x -ZZ -o tls_cacert={tls}/ca.pem -H ldap://127.0.0.1:{port} "
             "-D cn=admin,dc=example -w {password} -b '' -s base"),
    "mysql": ("mariadbd", 0, SQL, MARIADB + "'SELECT 1'"),
    "postgresql": ("postgresql", 0, SQL + "<database>postgres</database>", PSQL + "'SELECT 1'"),
    "dns": ("dnsmasq", 0, "<type>A</type><name>www.example</name>",
            "dig -r +tries=1 -p {port} @127.0.0.1 www.example"),
}


class CheckAndClient:
    """A check and a client of one server."""

    def __init__(self, session, kind, server):
        self.session, self.kind, self.server = session, kind, server
        _, number, self.settings, self.client = ROWS[kind]
        self.address, self.port = server.address, server.ports[number]

    def set_check(self, settings):
        one = check("it", f"<{self.kind}>{self.server.fill(settings)}</{self.kind}>")
        self.session.set(checked(QUICK.replace(">0.1<", ">0.3<") + one.replace(
            "<check>", '<check nc:operation="replace">'), real(self.address, self.port)))

    def is_served(self, command=None):
        words = shlex.split(self.server.fill(command or self.client))
        if not shutil.which(words[0]):
            pytest.skip(f"{words[0]} is not installed")
        done = subprocess.run(words, capture_output=True, text=True, timeout=60, check=False)
        return not done.returncode and not re.search("status: (?!NOERROR)", done.stdout)

    def result(self):
        return status(self.session)[f"{self.address}:{self.port}"]["checks"]["it"]

    def wait_for_runs(self, count):
        runs = int(self.result()["runs"])
        wait_for(lambda: int(self.result()["runs"]) >= runs + count, "new runs")

    def agree(self, state, words=""):
        wait_for(lambda: self.is_served() == (state == "up"), f"a client that finds it {state}")
        self.wait_for_runs(2)
        wait_state(self.session, self, state)
        wait_for(lambda: re.search(words, self.result().get("last-error", "")), words)

    def restart(self):
        self.server.end()
        if self.kind == "postgresql":
            shutil.copyfile(self.server.tls / "server.pem", self.server.folder / "server.pem")
        self.server.start()

    def log(self):
        files = (self.server.folder / name for name in ("output", "log"))
        return "".join(each.read_text() for each in files if each.exists())
