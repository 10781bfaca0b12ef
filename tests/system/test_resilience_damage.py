"""What is told as saved is durable, and damage of each stored file is noticed."""

import re

import pytest

from cli import noria
from kit.commands import do
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.snmp import wait_for_snmp
from kit.steering import order_instance
from netconf import wait_for
from verdict import Verdict, wait_until_well
from vrrp import instance, vrrp

ENGINE_ID = "show snmp-agent/engine-id"


def flip(data):
    middle = len(data) // 2
    return data[:middle] + bytes([data[middle] ^ 1]) + data[middle + 1:]


DAMAGES = {
    "zeroed": lambda data: bytes(len(data)),
    "cut": lambda data: data[:len(data) // 2],
    "empty": lambda data: b"",
    "flipped": flip,
}


def damage(path, kind):
    path.write_bytes(DAMAGES[kind](path.read_bytes()))


@pytest.mark.parametrize("kind", DAMAGES)
def test_resilience_each_damaged_file_is_named(daemon_factory, kind):
    names = ["acknowledged", "capabilities", "events/created", "snmp/boots", "snmp/engine-id",
             "ssh_host_ed25519_key", "vrrp-orders"]
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(vrrp(instance(more="<enabled>false</enabled>")))
        order_instance(session, "a reason")
    wait_for_snmp(daemon)
    engine = do(daemon, ENGINE_ID)
    daemon.stop()
    for name in names:
        damage(daemon.state / name, kind)
    wait_for_snmp(daemon.start())
    for name in names:
        wait_for(lambda name=name: re.search(f"/{name} .*(damaged|no private key)", daemon.log()),
                 f"a word on {name}")
    assert do(daemon, ENGINE_ID) == engine
    daemon.stop()
    damage(daemon.state / "snmp/engine-id.checked", kind)
    assert do(daemon.start(), ENGINE_ID) == engine
    wait_for(lambda: "engine-id.checked is damaged" in daemon.log(), "a word on the copy")


def test_resilience_lost_orders_are_an_alarm_until_the_kept_file_is_removed(daemon_factory):
    daemon = daemon_factory(null="all")
    names = ["maintenance", "vrrp-orders"]
    daemon.stop()
    for name in names:
        (daemon.state / name).write_bytes(bytes(40))
    daemon.start().stop()
    (daemon.state / "maintenance").unlink()  # the kept file alone holds the alarm
    with daemon.start().session() as session:
        told = " ".join(each.text for each in Verdict(session).conditions
                        if each.kind == "orders-lost" and each.is_alarm)
        assert noria(daemon).status == 1
        for name in names:
            assert f"remove {daemon.state}/{name}.kept" in told
            (daemon.state / f"{name}.kept").unlink()
        wait_until_well(session)
    daemon.stop()
    with daemon.start().session() as session:
        wait_until_well(session)


@pytest.mark.parametrize("kind", ["zeroed", "cut"])
def test_resilience_a_damaged_engine_id_of_an_earlier_release_is_noticed(daemon, kind):
    daemon.stop()
    (daemon.state / "snmp/engine-id.checked").unlink()
    damage(daemon.state / "snmp/engine-id", kind)
    daemon.start()
    wait_for(lambda: "the engine gets a new ID" in daemon.log(), "the error")


def test_resilience_a_host_key_of_an_earlier_release_gets_its_checksum(daemon):
    daemon.stop()
    keys = {file: file.read_text() for file in daemon.state.glob("ssh_host_*")}
    for file, text in keys.items():
        file.write_text(text[:text.index("crc32 ")])
    daemon.start().stop()
    assert keys and keys == {file: file.read_text() for file in keys}


def test_resilience_a_damaged_journal_is_not_saved_as_a_backup(daemon, tmp_path):
    damage(next(daemon.state.glob("journal.*")), "flipped")
    done = noria(daemon, "backup", str(tmp_path / "backup"))
    assert done.status and "is damaged" in done.err and not (tmp_path / "backup").exists()


@pytest.mark.parametrize("command", ["backup", "support"])
def test_resilience_a_saved_file_and_its_name_are_durable(daemon, tmp_path, command):
    trace = tmp_path / "trace"
    do(daemon, command, str(tmp_path / "saved"),
       prefix=["strace", "-y", "-o", trace, "-e", "trace=fsync,/rename", "-e", "signal=none"])
    calls = [line for line in trace.read_text().splitlines() if line.endswith("= 0")]
    assert any(line.startswith("fsync") and "/saved" in line for line in calls)
    assert calls[-1].startswith("fsync") and f"<{tmp_path}>" in calls[-1]


def test_resilience_a_backup_is_restored_on_its_own_member_alone(group_factory, tmp_path):
    alpha, bravo = group_factory(2)
    backup = str(tmp_path / "backup")
    bravo.do("backup", backup)
    refused = alpha.noria("restore", "--yes", backup)
    assert refused.status == 1 and "backup of the member bravo" in refused.err
    assert "Restored." in alpha.do("--member", "bravo", "restore", "--yes", backup)
