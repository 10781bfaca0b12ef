"""A resource of three nodes with DRBD 9, whose module the lab lacks.

A stand-in for drbdsetup tells the states as DRBD 9.3.3 does, and the real drbdadm says what it
would run. test_volume_readiness.py has the tests with the real module.
"""

import os
import pathlib
import re

import pytest

from kit.storage import without_identity
from volume import confirmed, resource, run, volumes
from volume_host import (DEVICE, OWN, REMOVE, SIZE, change, eventually, file_system, new_host,
                         volume)

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

NODES = ((OWN, "127.0.0.1"), ("bravo", "127.0.0.2"), ("charlie", "127.0.0.3"))
PEER_IDS = {"bravo": 1, "charlie": 2}
VERSIONS = {"/sys/module/drbd/version": "9.3.3\n",
            "/proc/drbd": "version: 9.3.3 (api:2/proto:118-124)\n"}
DRBDSETUP = """#!/bin/sh
cd "$(dirname "$0")"
case "$*" in
events2*--now*) cat state ;;
events2*) exec tail -n +1 -s 0.2 -f events ;;
"secondary r0") while grep -q suspended:quorum state && ! grep -qs force calls; do sleep 1; done ;;
*dstate*) exit 10 ;;
*) echo "drbdsetup $*" >>calls ;;
esac
"""
# 'adjust' would compare with the kernel, so a test's script 'adjust' replaces it. A peer that is
# told to connect stays Connecting, or is refused with the events in the file 'refusal'.
DRBDADM = """#!/bin/sh
case " $* " in
*" --version "* | *" sh-"*) exec /usr/sbin/drbdadm "$@" ;;
*" -d "*" adjust "*) exit ;;
*" adjust "*) cd "$(dirname "$0")"; [ ! -e adjust ] || exec sh adjust; exit 0 ;;
esac
calls=$(/usr/sbin/drbdadm -d "$@") || exit
cd "$(dirname "$0")"
echo "$calls" >>calls
for id in $(echo "$calls" | awk '$2 == "connect" { print $4 }'); do
    [ ! -e refusal ] || exec cat refusal >>events
    sed -i "/peer-node-id:$id /s/StandAlone/Connecting/" state
    sed -n "/^exists connection.*peer-node-id:$id /s/exists/change/p" state >>events
done
"""
CONNECTED = {"connection": "Connected", "role": "Secondary", "replication": "Established",
             "disk": "UpToDate"}
ALONE = {"connection": "StandAlone", "role": "Unknown", "replication": "Off", "disk": "DUnknown"}
LOST = {**ALONE, "connection": "Connecting"}
CHARLIE = "name:r0 peer-node-id:2 conn-name:charlie"
REFUSAL = [f"change connection {CHARLIE} connection:Connecting",
           f"change path {CHARLIE} established:yes",
           f"change peer-device {CHARLIE} volume:0",
           f"change connection {CHARLIE} connection:Disconnecting",
           f"change path {CHARLIE} established:no",
           f"call helper {CHARLIE} helper:disconnected",
           f"response helper {CHARLIE} helper:disconnected status:0",
           f"change connection {CHARLIE} connection:StandAlone"]
ATTACH = """sed -i 's/ disk:Diskless/ disk:UpToDate/' state
echo change device name:r0 volume:0 minor:0 disk:UpToDate >>events
"""
NO_SLOT = """rm adjust
echo "r0: Failure: (162) Invalid configuration request" >&2
exit 1
"""
KEYS = ("name:", "peer-node-id:", "conn-name:", "volume:", "minor:", "local:", "peer:")


def objects(role="Primary", quorum="yes", suspended="no", bravo=None, charlie=None,
            disk="UpToDate"):
    """The lines of events2, without their first word."""
    peers = {"bravo": bravo or CONNECTED, "charlie": charlie or CONNECTED}
    score = 10101 + sum(peer["disk"] == "UpToDate" for peer in peers.values())
    free = quorum == "yes" and "Primary" not in [role, *(peer["role"] for peer in peers.values())]
    lines = [f"resource name:r0 role:{role} suspended:{suspended} force-io-failures:no may_promote:"
             f"{'yes' if free else 'no'} promotion_score:{score if quorum == 'yes' else 0}"]
    devices = [f"device name:r0 volume:0 minor:0 backing_dev:/dev/loop0 disk:{disk} client:no "
               f"quorum:{quorum} size:8000"]
    for name, peer in reversed(peers.items()):  # DRBD's order is not that of the ids
        who = f"name:r0 peer-node-id:{PEER_IDS[name]} conn-name:{name}"
        lines += [f"connection {who} connection:{peer['connection']} role:{peer['role']}"]
        devices += [f"peer-device {who} volume:0 replication:{peer['replication']} peer-disk:"
                    f"{peer['disk']} peer-client:no resync-suspended:no "
                    f"out-of-sync:{peer.get('differences', 0)}",
                    f"path {who} local:ipv4:127.0.0.1:7800 peer:ipv4:{dict(NODES)[name]}:7800 "
                    f"established:{'yes' if peer['connection'] == 'Connected' else 'no'}"]
    return lines + devices


def change_line(before, after):
    """The event between two lines of the state. It has the object's keys and the new values."""
    _, kind, *fields = after.split()
    return " ".join(["change", kind, *(field for field in fields
                                       if field.startswith(KEYS) or field not in before.split())])


class Kernel:
    """What the stand-ins tell, and what they were asked."""

    def __init__(self, folder, host):
        self.folder, self.host = folder, host
        for name, text in (("drbdsetup", DRBDSETUP), ("drbdadm", DRBDADM)):
            (folder / name).write_text(text, encoding="ascii")
            (folder / name).chmod(0o755)
        self.tell(*self.store(objects()))

    def store(self, lines):
        state = [f"exists {line}" for line in [*lines, "-"]]
        (self.folder / "state.new").write_text("\n".join(state) + "\n", encoding="ascii")
        (self.folder / "state.new").rename(self.folder / "state")
        return state

    def tell(self, *lines):
        with open(self.folder / "events", "a", encoding="ascii") as events:
            events.write("".join(f"{line}\n" for line in lines))

    def change(self, **state):
        """Change the state, and tell the events."""
        former = (self.folder / "state").read_text(encoding="ascii").splitlines()
        self.tell(*[change_line(before, after)
                    for before, after in zip(former, self.store(objects(**state)))
                    if before != after])

    def become(self, **state):
        """Change the state, wait until the agent shows it, and forget the calls so far."""
        self.change(**state)
        peers = [state.get(name, CONNECTED) for name in reversed(PEER_IDS)]
        wanted = {"role": [state.get("role", "Primary")],
                  "volume/disk-state": [state.get("disk", "UpToDate")],
                  "volume/quorum": [str(state.get("quorum", "yes") == "yes").lower()],
                  "volume/peer/disk-state": [peer["disk"] for peer in peers],
                  "volume/peer/replication-state": [peer["replication"] for peer in peers]}
        eventually(lambda: all(self.host.get(path) == value for path, value in wanted.items()),
                   f"the agent to show {wanted}")
        self.calls()

    def calls(self):
        """The arguments of drbdsetup since the last look."""
        path = self.folder / "calls"
        text = path.read_text(encoding="ascii") if path.exists() else ""
        path.unlink(missing_ok=True)
        return re.findall(r"^\S*drbdsetup (.*)", text, re.M)

    def peers_of(self, verb, calls):
        """The peers that some calls with a verb are about."""
        names = {str(number): name for name, number in PEER_IDS.items()}
        return [names[call.split()[2]] for call in calls if call.split()[0] == verb]


@pytest.fixture(name="kernel")
def fixture_kernel(tmp_path, monkeypatch):
    host, tools = new_host(tmp_path), tmp_path / "tools"
    tools.mkdir()
    host.prepare()
    kernel = Kernel(tools, host)
    content = resource(disk=host.disk("disk", SIZE), nodes=NODES, more=(
        "<connection-alarm-delay>1</connection-alarm-delay><resource-options><quorum>majority"
        "</quorum><on-no-quorum>io-error</on-no-quorum></resource-options>"))
    for number, (name, _) in enumerate(NODES):
        content = content.replace(f"<name>{name}</name>",
                                  f"<name>{name}</name><node-id>{number}</node-id>")
    for number, (path, text) in enumerate(VERSIONS.items()):
        (tools / f"version{number}").write_text(text, encoding="ascii")
        run("mount", "--bind", tools / f"version{number}", path)
    try:
        with monkeypatch.context() as patch:
            patch.setenv("PATH", f"{tools}:{os.environ['PATH']}")
            with host.at_work():
                assert host.set(volumes(content)) == ""
                kernel.become()
                yield kernel
    finally:
        run("umount", *VERSIONS)
        host.clear()


def helper(name, keys):
    return [f"call helper {keys} helper:{name}", f"response helper {keys} helper:{name} status:0"]


def of_peer(operation, peer, more=""):
    return f"<{operation}><peer>{peer}</peer>{more}</{operation}>"


def test_connect_leaves_connected_peers_alone(kernel):
    for lost, state in (("charlie", {"charlie": ALONE}), ("bravo", {"bravo": ALONE})):
        for operation in ("<connect/>", of_peer("connect", lost)):
            kernel.become(**state)
            assert kernel.host.call(operation) == ""
            calls = kernel.calls()
            assert kernel.peers_of("connect", calls) == [lost], calls
            assert set(kernel.peers_of("disconnect", calls)) <= {lost}, calls
    kernel.become(bravo=ALONE, charlie=ALONE)
    assert kernel.host.call(of_peer("connect", "bravo")) == ""
    assert kernel.peers_of("connect", kernel.calls()) == ["bravo"]
    kernel.become(bravo=ALONE, charlie=ALONE)
    assert kernel.host.call("<connect/>") == ""
    assert sorted(kernel.peers_of("connect", kernel.calls())) == ["bravo", "charlie"]


def test_a_peer_that_the_resource_lacks_is_refused(kernel):
    kernel.become(role="Secondary", charlie=ALONE)
    for name in ("delta", OWN):
        assert name in kernel.host.call(of_peer("connect", name))
        assert name in kernel.host.call(of_peer("verify", name), "r0", 0)
    assert kernel.calls() == []


def test_a_split_brain_with_one_of_two_peers_is_ended(kernel):
    host, word = kernel.host, "<confirm>discard-local-changes</confirm>"
    kernel.become(role="Secondary", charlie=ALONE)
    kernel.tell("call helper name:r0 peer-node-id:2 conn-name:charlie volume:0 helper:split-brain")
    text = host.alarm("volume-split-brain")
    assert "charlie" in text and "bravo" not in text, text
    assert "bravo" in host.call(of_peer("discard-my-data", "bravo", word))
    assert "discard-local-changes" in host.call("<discard-my-data/>")
    assert kernel.calls() == []
    for operation in (of_peer("discard-my-data", "charlie", word),
                      confirmed("discard-my-data", "discard-local-changes")):
        assert host.call(operation) == ""
        calls = kernel.calls()
        assert kernel.peers_of("connect", calls) == ["charlie"], calls
        assert "--discard-my-data" in calls[-1]
        assert "bravo" not in kernel.peers_of("disconnect", calls), calls
    kernel.become(role="Secondary")
    host.no_alarm("volume-split-brain")


def test_lost_quorum_is_critical_though_nothing_waits(kernel):
    kernel.become(quorum="no", bravo=LOST, charlie=LOST)
    assert kernel.host.alarm("volume-no-quorum").startswith("critical")
    assert kernel.host.status() == 2
    kernel.become(charlie=ALONE)
    kernel.host.no_alarm("volume-no-quorum")


def test_a_refused_peer_is_tried_again_and_named(kernel):
    kernel.become(charlie=ALONE)
    (kernel.folder / "refusal").write_text("\n".join(REFUSAL) + "\n", encoding="ascii")
    assert "refused charlie" in kernel.host.call("<connect/>")
    kernel.calls()
    assert eventually(lambda: kernel.peers_of("connect", kernel.calls()), "a retry") == ["charlie"]
    assert "charlie" in kernel.host.alarm("volume-refused")
    kernel.become()
    kernel.host.no_alarm("volume-refused")


def test_a_frozen_primary_is_demoted_by_force(kernel):
    """The stand-in's plain demotion waits, as an unmount does."""
    kernel.become(quorum="no", suspended="quorum", bravo=LOST, charlie=LOST)
    assert kernel.host.call("<secondary/>") == ""
    assert kernel.calls()[0] == "secondary r0 --force"


def test_a_replaced_primary_is_demoted_without_an_order(kernel):
    """A frozen primary meets peers that have gone on, and DRBD outdates it."""
    frozen = {"quorum": "no", "suspended": "quorum", "bravo": LOST}
    kernel.become(**frozen, charlie=LOST)
    kernel.tell(*helper("quorum-lost", "name:r0 volume:0 minor:0"), *REFUSAL)
    kernel.change(**frozen, charlie=ALONE, disk="Outdated")
    kernel.tell(*helper("pri-on-incon-degr", f"{CHARLIE} volume:0 minor:0"))
    calls = kernel.folder / "calls"  # the stand-in's plain demotion reads this file, too
    eventually(lambda: calls.exists() and "secondary r0 --force" in calls.read_text(), "the force")
    kernel.change(**frozen, role="Secondary", charlie=ALONE, disk="Outdated")
    eventually(lambda: kernel.host.active().get("volume-no-quorum", "").startswith("major"),
               "the alarm of a secondary")


def test_a_secondary_with_quorum_may_replace_a_lost_primary(kernel):
    """Its disk is Consistent for a moment."""
    kernel.become(role="Secondary", bravo={**CONNECTED, "role": "Primary"})
    kernel.become(role="Secondary", disk="Consistent", charlie={**CONNECTED, "disk": "Diskless"},
                  bravo={**ALONE, "connection": "NetworkFailure"})
    kernel.become(role="Secondary", charlie={**CONNECTED, "disk": "Diskless"}, bravo=LOST)
    assert kernel.host.call("<primary/>") == ""
    assert "primary r0" in kernel.calls()


@pytest.mark.parametrize("size, slots", [(SIZE - 1, 3), (SIZE, 2)])
def test_unrelated_data_are_discarded_with_spare_slots_if_there_is_room(kernel, size, slots):
    host, device = kernel.host, pathlib.Path(DEVICE)
    kernel.become(role="Secondary", charlie=ALONE)
    kernel.tell(*REFUSAL)
    (kernel.folder / "refusal").write_text("\n".join(REFUSAL) + "\n", encoding="ascii")
    eventually(lambda: host.condition("volume-refused"), "the refusal")
    device.symlink_to(host.disk("device", size))  # the agent reads the volume's size from it
    try:
        assert host.call(confirmed("discard-my-data", "discard-local-changes")) == ""
    finally:
        device.unlink()
    assert re.findall(r"create-md (\d+)", (kernel.folder / "calls").read_text()) == [str(slots)]


def test_unrelated_data_are_not_discarded_on_another_disk(kernel):
    host = kernel.host
    kernel.become(role="Secondary", charlie=ALONE)
    kernel.tell(*REFUSAL)
    (kernel.folder / "refusal").write_text("\n".join(REFUSAL) + "\n", encoding="ascii")
    eventually(lambda: host.condition("volume-refused"), "the refusal")
    host.exchange(host.loops[0], "other")
    assert "is not the disk" in host.call(confirmed("discard-my-data", "discard-local-changes"))
    assert not [call for call in kernel.calls() if call.startswith("detach")]


def test_a_discard_is_refused_if_nothing_identifies_the_disk(kernel, tmp_path):
    """The stand-in has no devices in /sys, and the disk loses the name of its file."""
    host = kernel.host
    with without_identity(tmp_path, *host.loops):
        kernel.become(role="Secondary", disk="Diskless")
        kernel.become(role="Secondary", charlie=ALONE)
        kernel.tell(*REFUSAL)
        (kernel.folder / "refusal").write_text("\n".join(REFUSAL) + "\n", encoding="ascii")
        eventually(lambda: host.condition("volume-refused"), "the refusal")
        assert "create-metadata" in host.call(confirmed("discard-my-data", "discard-local-changes"))
    assert not [call for call in kernel.calls() if call.startswith("detach")]


def test_a_primary_attaches_no_disk_beside_that_of_a_peer(kernel):
    host, new = kernel.host, kernel.host.disk("new", SIZE)
    to_new = change(volume(0, f"<disk>{new}</disk>"))
    assert "one node at a time" in host.set(to_new)
    kernel.become(disk="Diskless")
    for operation in ("<attach/>", "<create-metadata/>"):
        assert "Call the action secondary first" in host.call(operation, "r0", 0)
    run("drbdmeta", "--force", "0", "v09", new, "internal", "create-md", "2")
    (kernel.folder / "adjust").write_text(ATTACH, encoding="ascii")
    assert host.set(to_new) == ""
    assert "when this node is secondary" in host.alarm("volume-diskless")
    kernel.change(role="Secondary", disk="Diskless")
    host.until("volume/disk-state", "UpToDate")


def test_a_disk_that_stays_negotiating_gets_new_connections(kernel):
    """The module then takes the disk's state from its metadata, though the data may be old."""
    calls = kernel.folder / "calls"
    kernel.become(role="Secondary", disk="Negotiating", charlie=ALONE)
    eventually(lambda: calls.exists() and " connect " in calls.read_text(), "a new connection")
    assert kernel.calls()[:2] == ["disconnect r0 1 --force", "connect r0 1"]
    kernel.become(role="Secondary", disk="Negotiating", bravo=LOST, charlie=ALONE)
    kernel.become(role="Secondary", bravo=LOST, charlie=ALONE)
    assert "may be behind" in kernel.host.call("<primary/>")


def test_a_new_volume_of_a_primary_is_declared_current_by_a_uuid(kernel):
    """The module answers 'primary --force' with success, and leaves the disk Inconsistent."""
    empty = {**CONNECTED, "disk": "Inconsistent"}
    kernel.become(disk="Inconsistent", bravo=empty, charlie=empty)
    kernel.host.call(confirmed("primary", "use-local-data"))
    assert "new-current-uuid 0 --force-resync" in kernel.calls()


def test_an_open_promotes_no_node_with_stale_data(kernel):
    kernel.become(role="Secondary", bravo=LOST, charlie={**CONNECTED, "role": "Primary"})
    state = kernel.store(objects(role="Secondary", bravo=LOST, charlie=LOST))
    kernel.tell(f"change connection {CHARLIE} connection:TearDown",
                *[change_line("", line) for line in state[:-1]])
    eventually(lambda: "resource-options r0 --auto-promote=no" in kernel.calls(), "the guard")
    assert kernel.host.set(change(volume(0, file_system()))) == ""
    assert "auto-promote no;" in (kernel.host.daemon.run / "volumes/drbd.conf").read_text()


def test_a_peer_without_its_disk_is_an_alarm(kernel):
    kernel.become(charlie={**CONNECTED, "disk": "Diskless"})
    text = kernel.host.alarm("volume-not-redundant")
    assert "charlie" in text and "bravo" not in text, text
    kernel.become()
    kernel.host.no_alarm("volume-not-redundant")


def test_differences_are_found_and_mended_with_one_peer(kernel):
    host, word = kernel.host, "<confirm>discard-local-data</confirm>"
    kernel.become(role="Secondary")
    assert host.call(of_peer("verify", "charlie"), "r0", 0) == ""
    assert kernel.peers_of("verify", kernel.calls()) == ["charlie"]
    kernel.become(role="Secondary", charlie={**CONNECTED, "replication": "VerifyS"})
    differing = {"bravo": CONNECTED, "charlie": {**CONNECTED, "differences": 1024}}
    kernel.become(role="Secondary", **differing)
    for peer, state in differing.items():  # a further verification repairs nothing
        kernel.become(role="Secondary", **{**differing, peer: {**state, "replication": "VerifyS"}})
        host.until("volume/last-verification/result", "running")
        assert "volume-differences" in host.active()
        kernel.become(role="Secondary", **differing)
        host.until("volume/last-verification/result", "different")
        assert re.search("1024 KiB .* the data of charlie\\.", host.alarm("volume-differences"))
    repair = f"{word}<blocks>differing</blocks>"
    assert "known to differ" in host.call(of_peer("invalidate", "bravo", repair), "r0", 0)
    assert host.call(of_peer("invalidate", "charlie", "<blocks>differing</blocks>"), "r0", 0) != ""
    assert kernel.calls() == []
    for operation in (of_peer("invalidate", "charlie", repair),
                      f"<invalidate>{repair}</invalidate>"):
        assert host.call(operation, "r0", 0) == ""
        [call] = kernel.calls()
        assert call.startswith("invalidate 0 ") and "--reset-bitmap=no" in call, call
        assert "--sync-from-peer-node-id=2" in call
    assert host.call(of_peer("invalidate", "bravo", word), "r0", 0) == ""
    [call] = kernel.calls()
    assert "--sync-from-peer-node-id=1" in call and "--reset-bitmap=no" not in call, call
    # For an absent peer, DRBD also counts new writes as out of sync.
    away = {**LOST, "differences": 2048}
    kernel.become(role="Secondary", charlie=away)
    host.alarm("volume-differences")
    kernel.become(role="Secondary")
    host.no_alarm("volume-differences")
    kernel.become(role="Secondary", charlie=LOST)  # or a poll could see the writes before the loss
    kernel.become(role="Secondary", charlie=away)
    host.no_alarm("volume-differences")
    (kernel.folder / "events").unlink()  # the next agent is not to see the repair again
    kernel.tell(*kernel.store(objects(role="Secondary", charlie=away)))
    host.restart()
    kernel.become(role="Secondary", charlie=away)
    host.until("volume/last-verification/result", "different")
    host.no_alarm("volume-differences")


def test_data_are_not_replaced_by_those_of_a_peer_that_is_behind(kernel):
    kernel.become(role="Secondary", charlie={**CONNECTED, "disk": "Outdated"})
    assert "charlie" in kernel.host.call(
        of_peer("invalidate", "charlie", "<confirm>discard-local-data</confirm>"), "r0", 0)
    assert kernel.calls() == []


def test_metadata_of_8_4_are_named_and_converted(kernel):
    host = kernel.host
    [disk] = host.loops

    def drbdmeta(version, *words):
        return run("drbdmeta", "--force", "0", version, disk, "internal", *words)

    kernel.become(role="Secondary", disk="Diskless")
    drbdmeta("v08", "create-md")
    drbdmeta("v08", "set-gi", "1234567812345678:0:0:0:1:1")
    for operation in ("<attach/>", "<create-metadata/>", confirmed("create-metadata", "keep-data")):
        assert "convert-metadata" in host.call(operation, "r0", 0)
    assert "convert-metadata" in host.call("<up/>")
    (kernel.folder / "adjust").write_text(ATTACH, encoding="ascii")
    assert host.call("<convert-metadata/>", "r0", 0) == ""
    assert "del-minor 0" in kernel.calls()
    assert drbdmeta("v09", "--node-id=1", "get-gi").startswith("1234567812345678:")


def test_a_node_is_replaced_and_keeps_its_id(kernel):
    host = kernel.host
    delta = ("<node><name>delta</name><node-id>3</node-id><address>127.0.0.4</address>"
             "<port>7800</port></node>")
    for name in (OWN, "bravo"):
        assert "cannot change" in host.set(
            change(f"<node><name>{name}</name><node-id>5</node-id></node>"))
    (kernel.folder / "adjust").write_text(NO_SLOT, encoding="ascii")
    assert "max-peers" in host.set(change(delta))
    assert not kernel.peers_of("forget-peer", kernel.calls())
    assert host.set(change(f"<node {REMOVE}><name>charlie</name></node>{delta}")) == ""
    assert kernel.calls()[:2] == ["del-peer r0 2", "forget-peer r0 2"]
    assert "delta" in (host.daemon.run / "volumes/drbd.conf").read_text()
    kernel.store([line for line in objects() if CHARLIE not in line])
    kernel.tell(f"destroy connection {CHARLIE}")  # no event destroys its peer device
    host.until("volume/peer/name", "bravo")
