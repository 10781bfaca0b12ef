"""Bad days of a volume on two guests: scenes that share one boot, and begin with empty nodes.

    tools/lab -n 2 -- /usr/bin/python3 tests/system/volume_peer_guests.py [SCENE...]

The first guest, alpha, is in command of the second, bravo (rig.py).
"""

import contextlib
import subprocess
import sys
import tempfile

import vrrp
from cli import noria
from rig import commanding, obey, own_number, play_scene, reach
from volume import confirmed, resource, run, volumes
from volume_guests import REPLICA, cut
from volume_host import (DEVICE, FOLLOWS, FORCE, KEEP, SIZE, WWW, change, eventually, file_system,
                         further_volume, meta_disk, new_host, remains, service, volume)

ADDRESS = "10.99.0.100"
CREATE = "<create-metadata/>"
FAIL_OVER = "<fail-over><hold-time>600</hold-time></fail-over>"
IN_SYNC = {"replication0": "Established", "disk0": "UpToDate", "peer-disk0": "UpToDate"}
SCENES = {}


def scene(function):
    SCENES[function.__name__] = function
    return function


def described(disk, more="", **options):
    return volumes(resource(disk=disk, nodes=REPLICA, **options,
                            more=f"<connection-alarm-delay>2</connection-alarm-delay>{more}"))


def in_sync(*nodes):
    """In the kernels, and as the agents know it."""
    for node in nodes:
        node.reaches(IN_SYNC)
        node.until("volume/peer/disk-state", "UpToDate")
        node.until("volume/disk-state", "UpToDate")


def serve(alpha, bravo, more="", external=False):
    """alpha is primary and has written the file 'note'; the data disk of bravo."""
    for node in (alpha, bravo):
        disk = node.disk("disk", SIZE)
        meta = meta_disk(node.disk("meta", SIZE)) if external else ""
        assert node.set(described(disk, more, volume=meta + file_system())) == ""
        if node is bravo:  # In DRBD 8.4, a disk that comes amid the handshake can stay Negotiating.
            bravo.reaches({"peer-disk0": "Inconsistent"})
        assert node.call(CREATE, "r0", 0) == ""
    alpha.reaches({"peer-disk0": "Inconsistent"})
    assert alpha.call(FORCE) == ""
    alpha.save()
    in_sync(alpha, bravo)
    return disk


def hand_over(giver, taker):
    """The files that the new primary has."""
    assert giver.call("<secondary/>") == ""
    assert taker.call("<primary/>") == ""
    return taker.files()


def serve_an_address(alpha, bravo):
    """As serve(), with a service and roles that follow VRRP. alpha has the higher priority."""
    serve(alpha, bravo, service("db"))
    for node, priority, state in ((alpha, 150, "master"), (bravo, 100, "backup")):
        router = vrrp.vrrp(vrrp.instance(priority=priority, address=ADDRESS, interval=50))
        assert node.set(router) == ""
        eventually(lambda: node.of_instance("state") == state, f"the state {state}")
        assert node.set(change(FOLLOWS)) == ""
    serves(alpha)


def serves(node):
    """Wait until a node has address, volume and service; its files."""
    eventually(lambda: node.pid_of("db"), "the service")
    eventually(lambda: ADDRESS in node.run("ip", "address", "show", "eth0"), "the address")
    return node.files()


def part(*nodes):
    cut(True)
    for node in nodes:
        node.until("peer/connection-state", "Connecting")


def power_off(node):
    """The peer hears no farewell, and the disk keeps nothing of the unmount and the demotion."""
    node.kill()
    image = node.disk_image("disk")
    cut(True)
    node.power_off()
    node.restore("disk", image)
    with contextlib.suppress(Exception):
        node.run("ip", "address", "del", f"{ADDRESS}/24", "dev", "eth0")
    cut(False)


def boot(node):
    node.start()
    eventually(lambda: node.get("volume/disk-state") not in ([], ["Diskless"], ["Attaching"]),
               "the disk")


# The verdict.

def are_well(*nodes):
    for node in nodes:
        eventually(node.is_settled, "a verdict that is well")


@scene
def healthy_pair(alpha, bravo):
    """A start, commits, orders and a hand-over raise no alarm."""
    serve_an_address(alpha, bravo)
    # With the usual interval, a guest that gets no processor for 2 s causes two masters.
    patient = vrrp.vrrp("<instance><name>web</name><advertise-interval>200</advertise-interval>"
                        "</instance>")
    for node in (bravo, alpha):
        assert node.set(change("<connection-alarm-delay>60</connection-alarm-delay>")
                        + patient) == ""
    are_well(alpha, bravo)
    before = [node.alarm_history() for node in (alpha, bravo)]
    for node in (alpha, bravo):
        assert node.restart() and node.is_usable()
    for order, end in (("pause-sync", "resume-sync"), ("disconnect", "connect"), ("down", "up")):
        assert bravo.call(f"<{order}/>") == ""
        are_well(bravo)
        alpha.save(order)
        assert bravo.call(f"<{end}/>") == ""
        are_well(alpha, bravo)
    bravo.power_off()
    boot(bravo)
    are_well(alpha, bravo)
    assert alpha.order(FAIL_OVER) == ""
    assert "down" in serves(bravo)
    are_well(alpha, bravo)
    after = [node.alarm_history() for node in (alpha, bravo)]
    assert after == before, f"{before} became {after}"


@scene
def primary_with_half_a_copy(alpha, bravo):
    """Its source goes away in the middle of a synchronisation."""
    serve(alpha, bravo)
    assert alpha.call("<pause-sync/>") == ""
    assert alpha.call(confirmed("invalidate", "discard-local-data"), "r0", 0) == ""
    power_off(bravo)
    assert alpha.alarm("volume-no-data").startswith("critical: r0/0 does not serve")
    assert alpha.status() == 2


# Disks.

@scene
def replaced_disk(alpha, bravo):
    """With external metadata: under another name, and under the same."""
    serve(alpha, bravo, external=True)
    assert alpha.call("<secondary/>") == ""
    new = bravo.disk("new", SIZE)
    for same_name in (False, True):
        if same_name:
            assert bravo.call("<down/>") == ""
            bravo.exchange(new, "newer")
            bravo.call("<up/>")
        else:
            assert bravo.set(change(volume(0, f"<disk>{new}</disk>"))) == ""
        bravo.reaches({"disk0": "Diskless", "peer-disk0": "UpToDate"})
        assert new in bravo.alarm("volume-diskless")
        assert REPLICA[1][0] in alpha.alarm("volume-not-redundant")
        assert bravo.call("<primary/>") == "" and bravo.files() == ["note"], "by the peer's disk"
        assert bravo.call("<secondary/>") == ""
        assert bravo.call(CREATE, "r0", 0) == ""
        in_sync(alpha, bravo)
        alpha.no_alarm("volume-not-redundant")
        bravo.no_alarm("volume-diskless")
    assert bravo.call("<primary/>") == "" and bravo.files() == ["note"]
    assert hand_over(bravo, alpha) == ["note"]


@scene
def resize_needs_all_disks(alpha, bravo):
    serve(alpha, bravo)
    alpha.grow("disk", SIZE + 4)
    assert "Enlarge the disks of all nodes" in alpha.call("<resize/>", "r0", 0)
    before = int(alpha.get("volume/size")[0])
    bravo.grow("disk", SIZE + 4)
    assert alpha.call("<resize/>", "r0", 0) == ""
    assert int(alpha.get("volume/size")[0]) == before + 4096
    in_sync(alpha, bravo)
    assert bravo.call("<down/>") == ""
    assert f"{REPLICA[1][0]} is not connected" in alpha.call("<resize/>", "r0", 0)


@scene
def other_minor_without_a_disk(alpha, bravo):
    """The new device has to learn its size from the peer."""
    serve(alpha, bravo)
    assert bravo.set(change(volume(0, f"<disk>{bravo.disk('new', SIZE)}</disk>"))) == ""
    bravo.reaches({"disk0": "Diskless", "peer-disk0": "UpToDate"})
    assert bravo.set(change(volume(0, "<minor>10</minor>"))) == ""
    bravo.until("volume/peer/disk-state", "UpToDate")
    assert hand_over(alpha, bravo) == ["note"]
    assert hand_over(bravo, alpha) == ["note"]


def take_in(alpha, bravo, external):
    """The node without the data is the first to be ready, and tries to become primary."""
    for node in (bravo, alpha):
        disk = node.disk("disk", SIZE)
        meta = meta_disk(node.disk("meta", SIZE)) if external else ""
        assert node.set(described(disk, volume=meta + file_system())) == ""
    alpha.format(disk, "mkfs.ext4", "-q", "DISK", f"{SIZE if external else SIZE - 1}M")
    assert bravo.call(CREATE, "r0", 0) == ""
    assert bravo.call("<primary/>") != ""
    assert alpha.call(KEEP, "r0", 0) == ""
    in_sync(alpha, bravo)
    assert bravo.call("<primary/>") == "" and bravo.files() == ["note"]
    assert hand_over(bravo, alpha) == ["note"]


@scene
def existing_data_with_internal_metadata(alpha, bravo):
    take_in(alpha, bravo, False)


@scene
def existing_data_with_external_metadata(alpha, bravo):
    take_in(alpha, bravo, True)


@scene
def no_second_file_system_on_the_peer(alpha, bravo):
    """bravo has never made one, and finds zeroes where the file system began."""
    serve(alpha, bravo)
    alpha.run("umount", DEVICE)
    alpha.write(DEVICE, 0, 0)
    assert alpha.call("<secondary/>") == ""
    assert bravo.call("<primary/>") != ""
    assert not bravo.mounts()
    assert alpha.read(alpha.loops[0], 0) == [0]


@scene
def changes_below_a_primary(alpha, bravo):
    """A new minor is refused; a volume is added; the disk is replaced while the peer serves."""
    serve(alpha, bravo)
    assert alpha.set(change(volume(0, "<minor>9</minor>"))) != ""
    assert alpha.has({**IN_SYNC, "minor0": "0"})
    for node in (alpha, bravo):
        second = further_volume(1, node.disk("second", SIZE), file_system(WWW))
        assert node.set(change(second)) == ""
        assert node.call(CREATE, "r0", 1) == ""
    alpha.reaches({**IN_SYNC, "peer-disk1": "Inconsistent"})
    assert alpha.call(FORCE) == ""
    alpha.save("second", WWW)
    alpha.reaches({**IN_SYNC, "disk1": "UpToDate", "peer-disk1": "UpToDate"})
    assert alpha.set(change(volume(0, f"<disk>{alpha.disk('new', SIZE)}</disk>"))) == ""
    alpha.save("later")
    assert alpha.call(CREATE, "r0", 0) == ""
    alpha.reaches({**IN_SYNC, "role": "Primary"})
    assert hand_over(alpha, bravo) == ["later", "note"] and bravo.files(WWW) == ["second"]


@scene
def differing_blocks(alpha, bravo):
    """Only what a verification has found is copied."""
    serve(alpha, bravo)
    bravo.damage("disk", 5)
    assert bravo.call("<verify/>", "r0", 0) == ""
    bravo.until("volume/last-verification/result", "different")
    before = written_to_disk(bravo)
    assert bravo.call("<invalidate><confirm>discard-local-data</confirm><blocks>differing</blocks>"
                      "</invalidate>", "r0", 0) == ""
    bravo.no_alarm("volume-differences")
    in_sync(alpha, bravo)
    assert written_to_disk(bravo) - before < 2048
    assert bravo.call("<verify/>", "r0", 0) == ""
    bravo.until("volume/last-verification/result", "equal")
    assert hand_over(alpha, bravo) == ["note"]


def written_to_disk(node):
    """Kibibytes that DRBD has written to the disk."""
    return int(node.text("/proc/drbd").split(" dw:")[1].split()[0])


@scene
def reinstalled_node(alpha, bravo):
    """It is made primary while the link is cut, so its data are unrelated to those of its peer."""
    serve(alpha, bravo)
    part(alpha)
    bravo.clear()
    bravo.start()
    bravo.make(described(bravo.disk("disk", SIZE), volume=file_system()))
    cut(False)
    for node in (alpha, bravo):
        assert "unrelated" in node.alarm("volume-refused", 30).lower()
    assert bravo.status() != 0
    assert bravo.call("<secondary/>") == ""
    assert "discard-local-changes" in bravo.call("<discard-my-data/>")
    assert bravo.call(confirmed("discard-my-data", "discard-local-changes")) == ""
    eventually(lambda: "call connect there" in bravo.condition("volume-refused"), "the advice")
    assert alpha.call("<connect/>") == ""
    in_sync(alpha, bravo)
    for node in (alpha, bravo):
        node.no_alarm("volume-refused")
    assert hand_over(alpha, bravo) == ["note"]


@scene
def stored_fencing(alpha, bravo):
    """Writes that wait for a handler that does not exist are resumed by an action."""
    for node in (alpha, bravo):
        node.begin_with(described(node.disk("disk", SIZE),
                                  net="<fencing>resource-and-stonith</fencing>"))
        node.until("role", "Secondary")
        assert node.call(CREATE, "r0", 0) == ""
    alpha.reaches({"peer-disk0": "Inconsistent"})
    assert alpha.call(FORCE) == ""
    in_sync(alpha, bravo)
    part(alpha)
    with subprocess.Popen(["dd", "if=/dev/zero", f"of={DEVICE}", "bs=4k", "count=1",
                           "oflag=direct", "status=none"]) as writer:
        try:
            assert alpha.call("<resume-io/>") == ""
            assert writer.wait(10) == 0
        finally:
            run("drbdsetup", "resume-io", "0", check=False)
    alpha.no_alarm("volume-io-frozen")


# Roles by hand.

@scene
def ordered_disconnect(alpha, bravo):
    """The secondary knows that it falls behind, whoever has given the order."""
    serve(alpha, bravo)
    written = ["note"]
    for name, node, disconnect in (
            ("on-the-primary", alpha, lambda: alpha.call("<disconnect/>")),
            ("on-the-secondary", bravo, lambda: bravo.call("<disconnect/>")),
            ("without-the-agent", alpha, lambda: run("drbdsetup", "disconnect", *(
                f"{address}:7800" for _, address in REPLICA)))):
        assert disconnect() == ""
        alpha.save(name)
        written.append(name)
        bravo.reaches({"disk0": "Outdated"}, 5)
        assert "use-local-data" in bravo.call("<primary/>"), name
        assert node.call("<connect/>") == ""
        in_sync(alpha, bravo)
    assert hand_over(alpha, bravo) == sorted(written)


@scene
def stale_node_is_back_first(alpha, bravo):
    """After a boot, and after 'down' and 'up'. The node that was primary last needs no word."""
    serve(alpha, bravo)
    power_off(bravo)
    alpha.until("peer/connection-state", "Connecting")
    alpha.save("later")
    power_off(alpha)
    boot(bravo)
    for _ in range(2):
        refusal = bravo.call("<primary/>")
        assert "r0" in refusal and "use-local-data" in refusal, refusal
        bravo.restart()
        bravo.until("role", "Secondary")
    power_off(bravo)
    boot(alpha)
    assert alpha.call("<primary/>") == "" and alpha.files() == ["later", "note"]
    boot(bravo)
    in_sync(alpha, bravo)
    assert hand_over(alpha, bravo) == ["later", "note"]
    assert alpha.call("<down/>") == ""
    bravo.save("last")
    power_off(bravo)
    assert alpha.call("<up/>") == ""
    assert "use-local-data" in alpha.call("<primary/>"), "it was primary alone, but not last"
    assert alpha.has({"role": "Secondary"})


@scene
def old_primary_is_back_first(alpha, bravo):
    """It went while it was connected, so its peer may have taken over."""
    serve(alpha, bravo)
    power_off(alpha)
    bravo.until("peer/connection-state", "Connecting")
    assert bravo.call("<primary/>") == "", "the survivor takes over without a word"
    bravo.save("later")
    power_off(bravo)
    boot(alpha)
    assert "use-local-data" in alpha.call("<primary/>")
    boot(bravo)
    in_sync(alpha, bravo)
    assert alpha.call("<primary/>") == "" and alpha.files() == ["later", "note"]


# Roles that follow an address.

@scene
def fail_over_to_a_peer_that_is_behind(alpha, bravo):
    """Only the link of the replication is cut."""
    serve_an_address(alpha, bravo)
    part(alpha)
    alpha.save("later")
    for order in (FAIL_OVER, "<override-priority><priority>50</priority></override-priority>"):
        assert "peer-is-behind" in alpha.order(order)
    bravo.reaches({"disk0": "Outdated"}, 20)
    # Whether this order is refused or has no effect, bravo must not take over.
    bravo.order("<override-priority><priority>200</priority></override-priority>")
    remains(lambda: alpha.has({"role": "Primary"}) and bravo.has({"role": "Secondary"}),
            "alpha serves", 4)
    assert bravo.order("<resume/>") == ""
    cut(False)
    in_sync(alpha, bravo)
    assert alpha.order(FAIL_OVER) == ""
    assert serves(bravo) == ["later", "note"]
    assert not alpha.pid_of("db") and not alpha.mounts()


@scene
def fail_over_of_a_busy_volume(alpha, bravo):
    serve_an_address(alpha, bravo)
    eventually(lambda: bravo.of_instance("master-address") == "10.99.0.1", "bravo to hear alpha")
    pid = alpha.hold()
    assert alpha.order(FAIL_OVER) == ""
    assert str(pid) in alpha.alarm("volume-wrong-role")
    assert bravo.alarm("volume-wrong-role").startswith("critical")
    assert alpha.order("<resume/>") == ""
    for node in (alpha, bravo):
        node.no_alarm("volume-wrong-role")
        eventually(lambda: node.get("fault") == [], "the end of the fault", 10)
    assert serves(alpha) == ["note"] and bravo.status() == 0
    done = noria(alpha.daemon, "fail-over")
    assert done.status == 1 and str(pid) in done.err and "is undone" in done.err, done.err
    assert serves(alpha) == ["note"]
    assert alpha.set(change("<when-busy>end-processes</when-busy>")) == ""
    assert alpha.order(FAIL_OVER) == ""
    assert serves(bravo) == ["note"]


@scene
def stale_master_is_back_first(alpha, bravo):
    """alpha fails, bravo takes over and fails later; alpha has the higher priority."""
    serve_an_address(alpha, bravo)
    power_off(alpha)
    assert serves(bravo) == ["note"]
    bravo.save("later")
    power_off(bravo)
    boot(alpha)
    alpha.alarm("volume-wrong-role", 30)
    assert alpha.has({"role": "Secondary"}) and alpha.of_instance("effective-priority") == "1"
    boot(bravo)
    in_sync(alpha, bravo)
    assert serves(alpha) == ["later", "note"]
    for node in (alpha, bravo):
        node.no_alarm("volume-wrong-role")
        assert "volume-split-brain" not in node.active()


@scene
def master_returns_before_its_link(alpha, bravo):
    """alpha gives the address up while the link is cut, and wants it back with old data."""
    serve_an_address(alpha, bravo)
    part(alpha, bravo)
    assert alpha.order(FAIL_OVER.replace("</fail", "<confirm>peer-is-behind</confirm></fail")) == ""
    eventually(lambda: bravo.of_instance("state") == "master", "the address")
    assert bravo.call(FORCE) == ""  # a slow bravo has outdated itself by now
    bravo.save("later")
    assert alpha.order("<resume/>") == ""
    remains(lambda: alpha.has({"role": "Secondary"}) and bravo.has({"role": "Primary"}),
            "bravo serves", 5)
    cut(False)
    alpha.alarm("volume-split-brain", 30)
    assert alpha.call(confirmed("discard-my-data", "discard-local-changes")) == ""
    assert bravo.call("<connect/>") == ""
    assert serves(alpha) == ["later", "note"]


def play(name, nodes):
    def scene_with_agents():
        for node in nodes:
            node.prepare()
            node.start()
        SCENES[name](*nodes)
        for node in nodes:
            if node.is_running():
                node.stop()
    done = play_scene(name, scene_with_agents, nodes, "cat /proc/drbd")
    with contextlib.suppress(subprocess.CalledProcessError):
        cut(False)
    for node in nodes:
        node.clear()
        with contextlib.suppress(Exception):
            node.run("ip", "address", "del", f"{ADDRESS}/24", "dev", "eth0")
    return done


def main():
    run("ip", "address", "add", f"{REPLICA[own_number() - 1][1]}/24", "dev", "eth0")
    host = new_host(tempfile.mkdtemp())
    if own_number() == 2:
        obey(host)
        return
    pair = host, reach(2)
    with commanding(pair):
        results = [play(name, pair) for name in sys.argv[1:] or SCENES]
    sys.exit(not all(results))


if __name__ == "__main__":
    main()
