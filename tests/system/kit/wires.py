"""One change, seen through NETCONF, SNMP, the metrics and the command."""

from cli import noria
from daemon import free_port
from kit.metrics import scrape, settings
from kit.snmp import NAME, VIRTUAL, wait_for_snmp, walk
from netconf import real, server, servers, wait_for


def see_a_change_through_every_wire(users):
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
