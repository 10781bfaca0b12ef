"""The rows with PostgreSQL on a replicated volume that no cluster manager moves."""

import contextlib

import year_volumes
from bad_day_row import BOUND_MINOR, NEW_GATEWAY, BehindGateway, Row, file_edited
from year_volumes import POSTGRES, VERSION, RowWriter

POSTGRESQL_CONF = f"/etc/postgresql/{VERSION}/main/postgresql.conf"


class Postgres(Row):
    """The faults of the database. Each node has its own file of settings."""

    mount_point = "/var/lib/postgresql"

    def cannot_start(self, _old, new):
        return file_edited(new, POSTGRESQL_CONF, "$a mistake")

    @contextlib.contextmanager
    def deaf(self, _old, new):
        """The database starts, but does not listen on the clients' address."""
        with file_edited(new, POSTGRESQL_CONF, "/^listen_addresses/d"):
            yield
        new.sh(f"systemctl try-restart {POSTGRES}")

    @contextlib.contextmanager
    def outage(self, old, new):
        """The database has ended, and starts on no node."""
        with self.cannot_start(old, new), self.cannot_start(new, old):
            old.sh(f"systemctl stop {POSTGRES}")
            yield
        self.clean_up()


def ping_gateway(address, seconds=1):
    return [f"set vrrp script gateway command '/usr/bin/ping -q -c 1 -W {seconds} {address}'"]


class Database(BehindGateway, Postgres, year_volumes.Database):
    wrong_change = ping_gateway("192.0.2.245")
    right_change = ping_gateway("192.0.2.254", 2)
    remedy = ping_gateway(NEW_GATEWAY)
    minor_settings = Row.minor_settings.replace(".80:", ".90:")
    mostly_waits = True

    def prefer(self, node):
        self.alpha.commit(["delete vrrp instance db nopreempt",
                           f"set --member {node.name} vrrp instance db priority 150"])

    @contextlib.contextmanager
    def lasting_shell(self, old, new):
        """With the default of when-busy, the agent ends no process."""
        self.alpha.commit(["delete volume db when-busy"])
        with self.shell(old, new):
            yield


class PlainVolume(Postgres, year_volumes.Database):
    """The volume has a service, but no instance. The client tries the addresses of both nodes."""

    wrong_change = [f"set volume db service database unit postgresql@{VERSION}-mian.service"]
    right_change = ["set volume db service database check address 127.0.0.2"]
    minor_settings = BOUND_MINOR
    mostly_waits, fails_back = True, False

    def build(self):
        self.found_group()
        self.prepare_database()
        self.words = {**self.words, "web": "db"}
        self.follow(self.alpha, "volumes.md", "service database unit")
        self.follow(self.alpha, "volumes.md", "service database check")
        return RowWriter(self.switch, ",".join(node.address_on("outside") for node in self.nodes))
