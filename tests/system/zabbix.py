"""Debian's Zabbix on the loopback: PostgreSQL, the server, and the front end for its API."""

import contextlib
import glob
import gzip
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import urllib.request

from daemon import free_port
from netconf import wait_for

SQL = pathlib.Path("/usr/share/zabbix-server-pgsql")
FEW_PROCESSES = "".join(f"Start{kind}={count}\n" for kind, count in {
    "Pollers": 2, "Trappers": 1, "Pingers": 0, "Discoverers": 0, "HTTPPollers": 0,
    "ProxyPollers": 0, "HistoryPollers": 1, "ODBCPollers": 0, "Preprocessors": 1, "Alerters": 1,
    "DBSyncers": 1, "LLDProcessors": 1, "SNMPTrapper": 1}.items())


@contextlib.contextmanager
def running(log, *command, stop=signal.SIGTERM, **options):
    """A server, whose output goes to a file."""
    with open(log, "ab") as out, subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out,
                                                  stderr=out, **options) as process:
        try:
            yield
        finally:
            process.send_signal(stop)


@contextlib.contextmanager
def database(folder):
    """Zabbix's database as its package fills it; the port."""
    programs, port = sorted(glob.glob("/usr/lib/postgresql/*/bin"))[-1], free_port()
    psql = ["psql", "-q", "-h", "127.0.0.1", "-p", str(port), "-U", "zabbix", "-d", "postgres",
            "-v", "ON_ERROR_STOP=1"]
    with tempfile.TemporaryDirectory() as data:
        shutil.chown(data, "postgres")
        subprocess.run([f"{programs}/initdb", "-N", "-A", "trust", "-E", "UTF8", "-U", "zabbix",
                        "-D", data], user="postgres", cwd=data, check=True, capture_output=True)
        with running(folder / "postgres.log", f"{programs}/postgres", "-D", data, "-F", "-k", data,
                     "-h", "127.0.0.1", "-p", str(port), user="postgres", cwd=data,
                     stop=signal.SIGINT):
            wait_for(lambda: not subprocess.run([*psql, "-c", ""], capture_output=True,
                                                check=False).returncode, "PostgreSQL", pause=0.3)
            text = b"".join(gzip.decompress((SQL / f"{part}.sql.gz").read_bytes())
                            for part in ("schema", "images", "data"))
            # Foreign keys need no check. Without statistics, linking a template can take minutes.
            subprocess.run(psql, check=True, stdout=subprocess.DEVNULL,
                           input=b"SET session_replication_role = replica;\n%b\nANALYZE;\n" % text)
            yield port


class Api:
    """Zabbix's JSON-RPC, as its administrator."""

    def __init__(self, port):
        self.url, self.token = f"http://127.0.0.1:{port}/api_jsonrpc.php", None
        wait_for(self.log_in, "Zabbix's front end", pause=0.3)

    def log_in(self):
        with contextlib.suppress(OSError):
            self.token = self("user.login", {"username": "Admin", "password": "zabbix"})
        return self.token

    def __call__(self, method, parameters):
        body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters,
                "auth": self.token}
        request = urllib.request.Request(self.url, json.dumps(body).encode(),
                                         {"Content-Type": "application/json-rpc"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                request, timeout=300) as answer:
            reply = json.load(answer)
        assert "error" not in reply, f"{method}: {reply['error']}"
        return reply["result"]


def front_end(folder, database_port, port):
    """The front end reads /etc/zabbix alone, so it gets a mount namespace."""
    (folder / "etc").mkdir()
    settings = {"TYPE": "POSTGRESQL", "SERVER": "127.0.0.1", "PORT": str(database_port),
                "DATABASE": "postgres", "USER": "zabbix", "PASSWORD": "", "DOUBLE_IEEE754": True}
    (folder / "etc" / "zabbix.conf.php").write_text(
        f"<?php\n$DB = json_decode('{json.dumps(settings)}', true);\n")
    return running(folder / "php.log", "unshare", "--mount", "sh", "-ec",
                   'mount --bind "$0" /etc/zabbix; exec "$@"', folder / "etc", "php",
                   "-d", "memory_limit=512M", "-d", "display_errors=0", "-S", f"127.0.0.1:{port}",
                   "-t", "/usr/share/zabbix")


def trap_receiver(folder, port):
    """snmptrapd, with a handler that writes traps as Zabbix's own does."""
    handler = folder / "handler"
    handler.write_text('#!/bin/sh\nread -r host; read -r transport\n'
                       f'echo "$(date +%T) ZBXTRAP 127.0.0.1\n$(cat)" >>{folder}/traps\n')
    handler.chmod(0o755)
    (folder / "traps").touch()
    (folder / "snmptrapd.conf").write_text(
        f"authCommunity execute public\ntraphandle default {handler}\n")
    return running(folder / "snmptrapd.log", "snmptrapd", "-f", "-n", "-Lo", "-C", "-c",
                   folder / "snmptrapd.conf", f"udp:127.0.0.1:{port}",
                   env={"PATH": os.environ["PATH"], "MIBS": "",
                        "SNMP_PERSISTENT_DIR": str(folder / "snmp")})


@contextlib.contextmanager
def zabbix(folder, trap_port):
    """All of Zabbix, without the host that its package monitors; the API."""
    port = free_port()
    with database(folder) as database_port, front_end(folder, database_port, port), \
            trap_receiver(folder, trap_port):
        api = Api(port)
        api("host.delete", [host["hostid"] for host in api("host.get", {})])
        (folder / "server.conf").write_text(
            f"DBHost=127.0.0.1\nDBPort={database_port}\nDBName=postgres\nDBUser=zabbix\n"
            f"ListenIP=127.0.0.1\nListenPort={free_port()}\nAllowRoot=1\nLogType=console\n"
            f"PidFile={folder}/pid\nSocketDir={folder}\nSNMPTrapperFile={folder}/traps\n"
            f"CacheUpdateFrequency=3\nCacheSize=64M\nTimeout=20\n{FEW_PROCESSES}")
        with running(folder / "server.log", "unshare", "--ipc", "zabbix_server", "-f", "-c",
                     folder / "server.conf"):
            yield api
