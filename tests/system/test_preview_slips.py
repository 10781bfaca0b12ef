"""The preview of a commit on a pair: each slip is named, and no harmless change is a loss."""

import subprocess
from collections.abc import Callable, Iterator

import pytest
from ncclient import manager
from ncclient.xml_ import to_ele

from cli import noria
from daemon import Daemon, nacm
from kit.access import GROUPS, USERS
from kit.nodes import ADDRESS, Member
from kit.pairs import directors, instance
from netconf import wait_for

Pair = list[Member]

WEB = "set virtual-server web "
VRRP = "set vrrp instance web "
BRAVO = "set --member bravo vrrp instance web "
REAL = WEB + "real-server 10.0.0.1:80 "
GATEWAY = "10.0.0.254"
PORT_GOES = f"{ADDRESS}:80 will no longer be served"

# The edits, and a part of the loss that they cause.
SLIPS = {
    WEB + f"address {ADDRESS}:443": PORT_GOES,
    WEB + "protocol udp": PORT_GOES,
    WEB + "enabled false": PORT_GOES,
    "delete virtual-server web": PORT_GOES,
    "set --member bravo virtual-server web enabled false": "On bravo: Virtual server web",
    REAL + "weight 0": "no real server",
    "delete virtual-server web real-server 10.0.0.1:80": "no real server",
    REAL + "maintenance order drain": "no real server",
    WEB + "forwarding-method dr": "method becomes dr",
    WEB + "allowed-client 10.0.0.0/8": "shut out",
    "delete vrrp": f"{ADDRESS} will no longer be served",
    "rollback 1": f"{ADDRESS} will no longer be served",
    VRRP + "enabled false": f"{ADDRESS} will no longer be served",
    f"delete vrrp instance web virtual-address {GATEWAY}": f"{GATEWAY} will no longer",
    VRRP + f"virtual-address {ADDRESS}/2": "wider than the network /24",
    VRRP + "virtual-address 192.0.2.200/24": "another host answers",
    VRRP + "vrid 52": "virtual-router-id restarts it",
    VRRP + "accept-mode false": "drop packets",
    VRRP + "unicast-peer 192.0.2.1": "lacks the address of bravo",
    VRRP + "track-interface eth7": "this node has no interface eth7",
    VRRP + "virtual-address 198.51.100.77/24 interface eth7": "web: this node has no interface",
    VRRP + "virtual-route 10.9.0.0/16 interface eth7": "this node has no interface eth7",
    VRRP + "virtual-rule 100 table 7 input-interface eth7": "this node has no interface eth7",
    "set vrrp sync-group all member web track-interface eth7": "sync-group all: bravo has no",
    BRAVO + "interface eth7": "bravo has no interface eth7",
}

# The edits, and parts of what the preview says about them.
HARMLESS = {
    REAL + "weight 5": [],
    WEB + "description shop": [],
    WEB + "real-server 10.0.0.2:80": [],
    WEB + "extra-port 443": [],
    "rename virtual-server web shop": [],
    "rename vrrp instance web shop": [],
    VRRP + "virtual-address 192.0.2.99/24": [],
    BRAVO + "priority 120": [],
    VRRP + "priority 200": ["has no effect on alpha", "move from alpha to bravo"],
    VRRP + "track-agent weight -20": ["will move nothing"],
    VRRP + "track-interface eth7 weight -5": ["this node has no interface eth7"],
    VRRP + "track-interface eth7 reverse true": [],
    VRRP + "keep-connections eth7": ["bravo has no interface eth7"],
    "set vrrp static-address 10.9.0.1/24 interface eth7": ["this node has no interface eth7"],
    "set vrrp interface-delay eth7 down 1": ["bravo has no interface eth7"],
    "set vrrp announcements group top interface eth7": ["VRRP: this node has no interface eth7"],
    VRRP + "track-virtual-server web": ["cannot notice"],
    "set vrrp script idle command /usr/bin/true": ["nothing tracks it"],
}


@pytest.fixture(name="members", scope="module")
def fixture_members(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Pair]:
    with directors(tmp_path_factory.mktemp("pair")) as members:
        members[0].commit(WEB + f"address {ADDRESS}:80", REAL)
        members[0].commit(*instance("web", 51, ADDRESS), VRRP + f"virtual-address {GATEWAY}/24")
        wait_for(members[0].holds, "alpha's address", pause=0.2)
        yield members


@pytest.fixture(name="alpha")
def fixture_alpha(members: Pair) -> Iterator[Member]:
    yield members[0]
    members[0].do("discard")


def say(member: Member, *commands: str) -> str:
    """Return the output of the last command, on one line."""
    outputs = [member.do(*command.split()) for command in commands]
    return " ".join(outputs[-1].split())


@pytest.mark.parametrize("edit", SLIPS)
def test_a_slip_is_a_loss(alpha: Member, edit: str) -> None:
    said = say(alpha, edit, "validate")
    assert SLIPS[edit] in said.partition("Loss:")[2], said


def test_an_alternative_name_is_no_interface_for_vrrp(alpha: Member) -> None:
    alpha.node.ip("link property add dev eth0 altname enp0s4")
    for edit in (VRRP + "track-interface", VRRP + "virtual-address 198.51.100.77/24 dev",
                 "set vrrp sync-group all member web track-interface"):
        said = say(alpha, "discard", f"{edit} enp0s4", "validate")
        assert "this node has no interface enp0s4" in said.partition("Loss:")[2], said
        assert "only as eth0" in said


def test_an_interface_that_keepalived_creates_is_not_missing(alpha: Member) -> None:
    own = "set vrrp instance own "
    assert say(alpha, own + "interface eth0 vrid 9 virtual-mac interface mine",
               own + "virtual-address 192.0.2.98/24 interface mine",
               "validate") == "The candidate is valid."


@pytest.mark.parametrize("edit", HARMLESS)
def test_a_harmless_change_is_no_loss(alpha: Member, edit: str) -> None:
    said = say(alpha, edit, "validate")
    assert "Loss" not in said and all(part in said for part in HARMLESS[edit]), said
    assert HARMLESS[edit] or said == "The candidate is valid."


@pytest.mark.parametrize("edit, is_loss", [
    ("delete virtual-server web real-server 10.0.0.1:80", True),
    (REAL + "enabled false", True),
    ("delete virtual-server web real-server 10.0.0.2:80", False),
    (f"{REAL}maintenance order drain; {WEB}real-server 10.0.0.2:80 maintenance order force-up",
     False),
    (REAL + "maintenance order drain; "
     "delete virtual-server web real-server 10.0.0.2:80 maintenance", False)])
def test_a_drained_server_replaces_no_other(alpha: Member, edit: str, is_loss: bool) -> None:
    say(alpha, WEB + "real-server 10.0.0.2:80 maintenance order drain", "commit")
    said = say(alpha, *edit.split("; "), "validate")
    say(alpha, "discard", "delete virtual-server web real-server 10.0.0.2:80", "commit")
    assert ("Loss" in said) == is_loss, said


@pytest.mark.parametrize("edit, note, undo", [
    (REAL + "health check port tcp", "does not run",
     "delete virtual-server web real-server 10.0.0.1:80 health"),
    (VRRP + "track-agent weight -20", "will move nothing", "delete vrrp instance web track-agent")])
def test_a_setting_without_effect_is_a_note(alpha: Member, edit: str, note: str,
                                            undo: str) -> None:
    assert note in say(alpha, edit, "commit")
    wait_for(lambda: alpha.noria("status").status == 0, "a well status", pause=0.2)
    assert note in say(alpha, "status")
    say(alpha, undo, "commit")
    assert "no effect" not in alpha.noria("status").out


def test_a_ring_address_is_only_for_its_owner_and_stays(alpha: Member) -> None:
    def addresses() -> str:
        return subprocess.check_output([*alpha.node.prefix, "ip", "address"], text=True)

    say(alpha, "set vrrp instance own interface eth0 vrid 9 virtual-address 192.0.2.1/24")
    assert "is the address of alpha" in alpha.noria("commit").err
    say(alpha, "set --member alpha vrrp instance own priority 255", "commit")
    wait_for(lambda: "192.0.2.1/32" in addresses(), "keepalived's copy", pause=0.2)
    say(alpha, "delete vrrp instance own", "commit")
    wait_for(lambda: "192.0.2.1/32" not in addresses(), "the copy to go", pause=0.2)
    assert "192.0.2.1/24" in addresses()


def test_a_preview_hides_what_the_user_may_not_read(daemon_factory: Callable[..., Daemon]) -> None:
    daemon = daemon_factory(start=False, null="all")
    daemon.config.write_text(daemon.default_configuration(USERS) + nacm(GROUPS, """
<rule-list><name>readers</name><group>reader</group>
  <rule><name>servers</name><module-name>noria-virtual-server</module-name>
    <action>deny</action></rule>
</rule-list>"""))
    daemon.start()
    for line in (WEB + f"address {ADDRESS}:80", "commit", "delete virtual-server web"):
        assert noria(daemon, *line.split()).status == 0
    for user, sees in (("operator", True), ("reader", False)):
        with manager.connect(host="127.0.0.1", port=daemon.ssh_port, hostkey_verify=False,
                             username=user, password="secret", allow_agent=False,
                             look_for_keys=False) as client:
            reply = client.dispatch(
                to_ele('<preview-commit xmlns="urn:noria:yang:noria-preview"/>')).xml
        assert "<loss>true" in reply and (ADDRESS in reply) == sees and ("web" in reply) == sees
