"""One change, seen through every wire. 'tools/check quick' runs it, without the rights of root."""

import pytest

from cli import noria
from daemon import free_port
from netconf import real, server, servers, wait_for
from test_metrics import scrape, settings
from test_snmp import NAME, VIRTUAL, wait_for_snmp, walk
from users import Users

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]


@pytest.fixture(name="users")
def fixture_users(daemon_factory, tmp_path):
    return Users(daemon_factory, tmp_path)


def test_a_change_is_seen_through_every_wire(users):
    daemon, port = users.daemon, free_port()
    shop = servers(server("shop", real("10.0.0.7", 80), "192.0.2.7", 80))
    with users.connect("admin") as client:
        client.edit_config(target="candidate", config=f"<config>{shop}{settings(port)}</config>")
        client.commit()

    with daemon.session() as session:
        assert "shop" in session.get("virtual-servers/virtual-server/name")

    wait_for_snmp(daemon)
    assert "shop" in walk(daemon.snmp_port, f"{VIRTUAL}.{NAME}").values()

    wait_for(lambda: scrape(port).get('noria_backend_up{backend="metrics"}') == 1, "the metrics")

    assert "192.0.2.7" in noria(daemon, "config").out
    users.do("root", "delete virtual-servers virtual-server shop", "commit")
    assert "shop" not in users.do("admin", "config")
