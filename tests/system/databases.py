"""Database servers, their poolers and their own clients, in addition to real_servers.py."""

import contextlib
import shutil
import subprocess

import real_servers
from netconf import wait_for
from real_servers import PASSWORD, POSTGRESQL_BIN, Server

PGBOUNCER = """
[databases]
session = host=127.0.0.1 port={behind} dbname=postgres pool_mode=session
transaction = host=127.0.0.1 port={behind} dbname=postgres pool_mode=transaction
statement = host=127.0.0.1 port={behind} dbname=postgres pool_mode=statement
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = {port}
unix_socket_dir =
auth_type = md5
auth_file = {folder}/users
admin_users = olga
server_reset_query =
server_login_retry = 0
default_pool_size = {size}
"""

PATRONI = """
scope: shop
name: first
restapi: {{listen: "127.0.0.1:{port}", connect_address: "127.0.0.2:{port}"}}
raft: {{data_dir: {folder}/raft, self_addr: "127.0.0.1:{third}"}}
watchdog: {{mode: "off"}}
bootstrap:
  dcs: {{loop_wait: 1}}
  initdb: [no-sync]
postgresql:
  listen: 127.0.0.1:{second}
  connect_address: 127.0.0.2:{second}
  bin_dir: {programs}
  data_dir: {folder}/data
  pgpass: {folder}/pgpass
  parameters: {{unix_socket_directories: {folder}}}
  authentication: {{superuser: {{username: olga}}, replication: {{username: copier}}}}
"""

# MariaDB bans only a host that has a name, and never 127.0.0.1.
DIRECTOR = "127.0.0.2"


def output(*command):
    """What a client prints, or None if it fails."""
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    return None if done.returncode else done.stdout.strip()


def psql(server, query, database="postgres"):
    return output(f"{POSTGRESQL_BIN}/psql", "-XAtc", query,
                  f"postgresql://olga:{PASSWORD}@127.0.0.1:{server.port}/{database}")


def mariadb(server, query):
    """Since version 11.4, the client verifies the certificate even on the local socket."""
    return output("mariadb", "--no-defaults", "--skip-ssl", "-S", server.folder / "socket",
                  "-Ne", query)


def redis_cli(server, *words):
    return output("redis-cli", "-p", str(server.port), *words)


@contextlib.contextmanager
def running_postgresql():
    """A server that is ready for clients, and can keep a lock in a prepared transaction."""
    def make(folder, tls):
        server = real_servers.postgresql(folder, tls)
        server.command += ["-c", "max_prepared_transactions=1", "-c", "max_connections=50"]
        return server
    with real_servers.running(make) as server:
        wait_for(lambda: psql(server, "SELECT 1"), "PostgreSQL")
        yield server


def running_pgbouncer(behind, size=10):
    """Its databases have the names of their pool modes. It never resets a session."""
    def make(folder, tls):
        (folder / "users").write_text(f'"olga" "{PASSWORD}"\n')
        return Server(folder, tls, PGBOUNCER, ["pgbouncer", "{folder}/config"], user="postgres",
                      behind=behind.port, size=size)
    return real_servers.running(make)


def mariadbd_with_names(folder, tls):
    """A server that knows a name for DIRECTOR, and lets olga log in from there."""
    server = real_servers.mariadbd(folder, tls)
    users = (folder / "users").read_text()
    (folder / "users").write_text(users + users.replace("127.0.0.1", DIRECTOR))
    (folder / "hosts").write_text(f"127.0.0.1 localhost\n{DIRECTOR} director.example\n")
    server.command[:0] = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"',
                          folder / "hosts"]
    return server


def redis(folder, tls):
    return Server(folder, tls, 'bind 127.0.0.1\nport {port}\ndir {folder}\nsave ""\n',
                  ["redis-server", "{folder}/config"])


def patroni(folder, tls):
    """A cluster of one member. Its REST API has the first port, and PostgreSQL the second."""
    shutil.chown(folder, "postgres")
    return Server(folder, tls, PATRONI, ["env", "-C", "{folder}", "patroni", "{folder}/config"],
                  user="postgres", programs=POSTGRESQL_BIN)
