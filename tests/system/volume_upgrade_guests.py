"""A volume from DRBD 8.4 to 9, and then from two nodes to others, as docs/volumes.md has it.

Run by tools/lab -n 2 with DRBD 9 among LAB_MORE_MODULES (test_volume_upgrade.py does). The first
guest is in command.
"""

import pathlib
import platform

import volume_peer_guests
from volume_guests import REPLICA
from volume_host import FORCE, OVERWRITE, REMOVE, change, eventually, file_system
from volume_peer_guests import CREATE, are_well, described, hand_over, in_sync

SIZE = 48  # mebibytes: enough for the bitmap of three peers to take more room than that of one


def node_id(name, number, more=""):
    return f"<node><name>{name}</name><node-id>{number}</node-id>{more}</node>"


def absent_node(number):
    return node_id(f"absent-{number}", number,
                   f"<address>10.98.0.{10 + number}</address><port>7800</port>")


def serve_with_8_4(alpha, bravo):
    [module] = pathlib.Path("/lib/modules", platform.release(), "kernel").rglob("drbd.ko")
    for node in (alpha, bravo):
        node.run("rmmod", "drbd")
        node.run("modprobe", "-a", *node.run("modinfo", "-F", "depends", str(module))
                 .strip().split(","))
        node.run("insmod", str(module))
        assert node.set(described(node.disk("disk", SIZE), volume=file_system())) == ""
        assert node.set(change(node_id(REPLICA[0][0], 0) + node_id(REPLICA[1][0], 1))) == ""
        assert node.call(CREATE, "r0", 0) == ""
    assert alpha.call(FORCE) == ""
    alpha.save()
    in_sync(alpha, bravo)


def upgrade(node, primary):
    node.power_off()
    node.run("rmmod", "drbd")
    node.run("modprobe", "-a", "drbd", "drbd_transport_tcp")
    primary.save(f"meanwhile-{len(primary.files())}")
    node.start()
    assert "convert-metadata" in node.alarm("volume-diskless", 60)
    assert "convert-metadata" in node.call(CREATE, "r0", 0)
    assert (error := node.call("<convert-metadata/>", "r0", 0)) == "", error
    in_sync(node, primary)
    assert primary.files() == hand_over(primary, node)


def renew_metadata(node, primary, operation):
    assert node.call("<down/>") == ""
    assert (error := node.call(operation, "r0", 0)) == "", error
    assert node.call("<up/>") == ""
    eventually(lambda: node.has({"disk0": "UpToDate"}), "the whole copy", 300)
    in_sync(node, primary)


def upgrade_and_grow(alpha, bravo):
    serve_with_8_4(alpha, bravo)
    upgrade(bravo, alpha)
    upgrade(alpha, bravo)
    are_well(alpha, bravo)
    assert "cannot change" in alpha.set(change(node_id(REPLICA[0][0], 5)))
    assert "max-peers" in bravo.set(change(absent_node(2)))
    renew_metadata(bravo, alpha, OVERWRITE)  # a disk of the same size still fits
    bravo.grow("disk", SIZE + 1)
    renew_metadata(bravo, alpha, OVERWRITE.replace("<confirm", "<max-peers>2</max-peers><confirm"))
    assert (error := bravo.set(change(absent_node(2)))) == "", error
    removal = f"<node {REMOVE}><name>absent-2</name></node>"
    assert (error := bravo.set(change(removal + absent_node(3)))) == "", error
    assert hand_over(alpha, bravo) == ["meanwhile-1", "meanwhile-2", "note"]


def spare_slots(alpha, _bravo):
    assert alpha.set(described(alpha.disk("disk", SIZE))) == ""
    assert alpha.call(CREATE, "r0", 0) == ""
    errors = [alpha.set(change(node_id(REPLICA[0][0], own) + node_id(REPLICA[1][0], 1 - own)))
              for own in (0, 1)]
    assert "" in errors and "cannot change" in max(errors), errors
    assert (error := alpha.set(change(absent_node(2) + absent_node(3)))) == "", error
    eventually(lambda: alpha.get("peer/connection-state") == ["Connecting"] * 3, "three peers")


if __name__ == "__main__":
    volume_peer_guests.SCENES = {each.__name__: each for each in (upgrade_and_grow, spare_slots)}
    volume_peer_guests.main()
