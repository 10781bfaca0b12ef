"""Who serves a volume, as a client sees it.

    tools/lab -n 3 -- /usr/bin/python3 tests/system/volume_readiness_guests.py [SCENE...]

The last guest is the client, and commands the others by XML-RPC. It stores records on the volume,
and no record that was acknowledged may ever be missing. The scenes for three servers need DRBD 9.
"""

import contextlib
import inspect
import os
import re
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading
import time

import cli
import vrrp
from group_engines import GROUP, listening
from netconf import wait_for
from rig import commanding, obey, own_number, play_scene, reach
from volume import confirmed, resource, run, volumes
from volume_host import (BASE, DEVICE, FOLLOWS, FORCE, OVERWRITE, REMOVE, SIZE, WEB, WWW, Host,
                         change, file_system, further_volume, remains, service, volume)

ADDRESS, PORT = "10.99.0.100", 7000
LONG = 90  # seconds
QUORUM = "<resource-options><quorum>majority</quorum></resource-options>"
TIE_BREAKER = "<on-node><name>node-3</name><diskless>true</diskless></on-node>"
REPAIR = "<invalidate><confirm>discard-local-data</confirm><blocks>differing</blocks></invalidate>"
SCENES = {2: {}, 3: {}}  # by the number of servers


def scene(function):
    SCENES[len(inspect.signature(function).parameters) - 1][function.__name__] = function
    return function


def until(condition, what):
    return wait_for(condition, what, LONG, pause=0.5)


class Records(socketserver.StreamRequestHandler):
    """Appends a record to the volume, and answers with the node's name and all records."""

    def handle(self):
        with contextlib.suppress(OSError), open(f"{WEB}/note", "r+b", buffering=0) as file:
            records = file.read()
            file.write(b" " + self.rfile.readline().strip())
            os.fsync(file.fileno())
            self.wfile.write(socket.gethostname().encode() + b" " + records)


class Client:
    """Remembers the records that were acknowledged."""

    def __init__(self):
        self.sent, self.stored = 0, set()

    def store(self, address=ADDRESS):
        """The name of the node that has stored a new record, or None."""
        self.sent += 1
        try:
            with socket.create_connection((address, PORT), 3) as connection:
                connection.sendall(b"%d\n" % self.sent)
                node, *records = connection.makefile().read().split()
        except (OSError, ValueError):
            run("ip", "neigh", "flush", "to", ADDRESS)
            return None
        if lost := self.stored - set(records):
            raise RuntimeError(f"{node} lacks the records {lost}")
        self.stored.add(str(self.sent))
        return node

    def served_by(self, number, address=ADDRESS):
        until(lambda: self.store(address) == f"node-{number}", f"node-{number} to serve")


class Server(Host):
    """A node that may join a group. DRBD has the network 10.98.0.0, all else 10.99.0.0."""

    def __init__(self):
        super().__init__(tempfile.mkdtemp())
        self.disks = self.folder / "disks"
        self.disks.mkdir()
        self.daemon.config.write_text(listening(5000))

    def group(self, *words):
        """What the command prints, also while a member is still away."""
        return cli.noria(self.daemon, "group", *words).out

    def complaint(self, *words):
        """The error of a command that has to fail."""
        done = cli.noria(self.daemon, *words)
        assert done.status == 1, done.out + done.err
        return done.err

    def cut(self, whether):
        """Send DRBD's packets to a station that does not exist, or end that."""
        for number in (1, 2, 3):
            run("ip", "neigh", "replace" if whether else "del", f"10.98.0.{number}", "lladdr",
                "02:00:00:00:00:01", "dev", "eth0", "nud", "permanent", check=False)

    def pull_cable(self, seconds):
        def pull():
            run("ip", "link", "set", "eth0", "down")
            time.sleep(seconds)
            run("ip", "link", "set", "eth0", "up")
        threading.Timer(0.5, pull).start()

    def can_write(self):
        """Whether a program can open the device for writing."""
        return not subprocess.run(["dd", "if=/dev/null", f"of={DEVICE}", "conv=notrunc"],
                                  capture_output=True, check=False).returncode

    def power_off(self):
        super().power_off()
        run("ip", "address", "del", f"{ADDRESS}/24", "dev", "eth0", check=False)


def found_group(first, *others):
    for count, node in enumerate(others, 2):
        token = first.do("group", "invite", "--address", "10.99.0.1").split()[-1]
        assert "has joined" in node.group("join", token, "--yes")
        until(lambda wanted=count: first.group().count("in sync") == wanted, "all to be in sync")


def described(nodes, **options):
    disks = [node.disk("disk", SIZE) for node in nodes]
    places = [(f"node-{number + 1}", f"10.98.0.{number + 1}") for number in range(len(nodes))]
    content = resource(disk=disks[0], nodes=places, **options)
    for number, (name, _) in enumerate(places):
        content = content.replace(f"<node><name>{name}</name>",
                                  f"<node><name>{name}</name><node-id>{number}</node-id>")
    return volumes(content)


def make_primary(alpha, bravo):
    until(lambda: "Inconsistent" in alpha.get("volume/peer/disk-state"), "the peer's disk")
    until(lambda: not alpha.has({"disk0": "Negotiating"}), "the own disk")
    assert (error := alpha.call(FORCE)) == "", error
    bravo.reaches({"disk0": "UpToDate"}, LONG)


def serve_in_group(*nodes, more="", of_volume=""):
    found_group(*nodes)
    content = described(nodes, more=more, volume=file_system() + of_volume)
    assert (error := nodes[0].set(content)) == "", error
    make_primary(*nodes[:2])
    nodes[0].save()


def follow_address(node, interval=100):
    """Without preemption, as in the manual: priorities then move no address."""
    instance = vrrp.instance(address=ADDRESS, interval=interval,
                             more="<preempt><enabled>false</enabled></preempt>")
    assert (error := node.set(vrrp.vrrp(instance) + change(FOLLOWS))) == "", error


def move_address_to_first(client, *nodes):
    for node in nodes[1:]:
        until(lambda one=node: one.order("<fail-over><hold-time>600</hold-time></fail-over>") == "",
              "a fail-over")
    client.served_by(1)
    for node in nodes[1:]:
        until(lambda one=node: one.order("<resume/>") == "", "the end of the fail-over")


def halve_copy(node):
    """Make a secondary Inconsistent, and keep it so."""
    assert node.call("<pause-sync/>") == ""
    assert node.call(confirmed("invalidate", "discard-local-data"), "r0", 0) == ""
    node.reaches({"disk0": "Inconsistent"})


@scene
def half_a_copy_is_back_first(client, alpha, bravo):
    """Outside a group. bravo is master when the node with the data returns."""
    for node in (alpha, bravo):
        disk = node.disk("disk", SIZE)
        places = (("node-1", "10.98.0.1"), ("node-2", "10.98.0.2"))
        assert node.set(volumes(resource(disk=disk, nodes=places, volume=file_system()))) == ""
        assert node.call("<create-metadata/>", "r0", 0) == ""
    make_primary(alpha, bravo)
    alpha.save()
    follow_address(alpha)
    client.served_by(1)
    follow_address(bravo)
    halve_copy(bravo)
    client.served_by(1)
    alpha.cut(True)
    alpha.power_off()
    until(lambda: bravo.of_instance("state") == "master", "bravo to be master")
    alpha.start()
    alpha.reaches({"disk0": "UpToDate"}, LONG)
    remains(lambda: client.store() != "node-2", "half a copy is not served", 12)
    assert alpha.has({"disk0": "UpToDate"})
    alpha.cut(False)
    assert until(client.store, "an answer") == "node-1"
    bravo.power_off()
    client.served_by(1)


@scene
def roles_in_a_group(client, alpha, bravo):
    """No second primary; then a maintenance and lost disks move the volume."""
    serve_in_group(alpha, bravo)
    until(lambda: "r0" in bravo.group(), "the role to be told")
    for member, taken_down in (("node-1", True), ("node-2", False)):
        bravo.do("set", "--member", member, *"volume r0 volume 0 file-system".split(),
                 "mount-point", WWW)
        assert ("of the volume r0" in bravo.do("call", "preview-changes")) == taken_down
        bravo.do("discard")
    alpha.cut(True)
    bravo.until("peer/connection-state", "Connecting")
    client.served_by(1, "10.99.0.1")
    assert "primary on another member" in bravo.call("<primary/>")
    assert not client.store("10.99.0.2")
    bravo.reaches({"disk0": "Outdated"}, LONG)
    alpha.cut(False)
    bravo.reaches({"disk0": "UpToDate"}, LONG)

    alpha.hold()
    assert "cannot be released" in alpha.complaint("group", "maintenance")
    until(alpha.is_settled, "alpha to be in service")
    alpha.release()
    until(lambda: alpha.ask(f'<begin-maintenance xmlns="{GROUP}"/>') == "", "a maintenance")
    client.served_by(2, "10.99.0.2")
    assert bravo.call("<secondary/>") == ""
    assert "maintenance" in alpha.call(FORCE)
    assert bravo.call("<primary/>") == ""
    alpha.do("group", "take-back")

    bravo.run("drbdsetup", "detach", "0")
    client.served_by(1, "10.99.0.1")
    assert bravo.call("<attach/>", "r0", 0) == ""
    bravo.reaches({"disk0": "UpToDate"}, LONG)

    follow_address(alpha)
    move_address_to_first(client, alpha, bravo)
    alpha.run("drbdsetup", "detach", "0")
    client.served_by(2)


@scene
def hand_over_to_a_broken_standby(client, alpha, bravo):
    """A missing program refuses the move. A busy mount or a failed start takes it back."""
    serve_in_group(alpha, bravo, more=service("app"))
    follow_address(alpha)
    move_address_to_first(client, alpha, bravo)
    bravo.run("mv", "/sbin/drbdmeta", "/sbin/drbdmeta.away")
    try:
        until(lambda: "cannot become primary" in " ".join(alpha.group().split()), "the reason")
        assert "not ready" in alpha.complaint("group", "hand-over")
    finally:
        bravo.run("mv", "/sbin/drbdmeta.away", "/sbin/drbdmeta")
    until(lambda: alpha.group().count("redundant") == 2, "bravo to be ready")
    bravo.run("mv", f"{BASE}/service", f"{BASE}/away")
    until(lambda: bravo.condition("volume-service-missing"), "bravo to miss the program")
    assert "service is missing" in alpha.complaint("group", "hand-over")
    bravo.run("mv", f"{BASE}/away", f"{BASE}/service")
    until(lambda: alpha.group().count("redundant") == 2, "bravo to be ready")
    pid = alpha.hold()
    error = alpha.complaint("group", "hand-over")
    assert "on node-1: r0 cannot be released" in error and str(pid) in error, error
    assert "is undone" in error
    client.served_by(1)
    alpha.release()
    until(lambda: alpha.group().count("redundant") == 2, "bravo to be ready")
    bravo.run("touch", f"{BASE}/app.start.fails")
    assert "app is out of order" in alpha.complaint("group", "hand-over")
    client.served_by(1)


@scene
def planned_work_raises_no_alarm(client, alpha, bravo):
    def volume_alarms(*nodes):
        return [alarm for node in nodes for alarm in node.alarm_history() if ":volume-" in alarm]

    def settle():
        until(lambda: alpha.is_settled() and bravo.is_settled(), "both to be well")

    serve_in_group(alpha, bravo, more=service("app"))
    follow_address(alpha)
    move_address_to_first(client, alpha, bravo)
    settle()
    before = volume_alarms(alpha, bravo)
    for node, peer, order, end in ((bravo, alpha, "down", "up"),
                                   (alpha, bravo, "disconnect", "connect")):
        assert node.call(f"<{order}/>") == ""
        until(lambda one=peer, word=order: word in one.condition("volume-peer-order"), "the order")
        settle()
        client.served_by(1)
        assert node.call(f"<{end}/>") == ""
        until(lambda: alpha.group().count("redundant") == 2, "bravo to be ready")
    alpha.run("touch", f"{BASE}/app.stop.lingers")
    alpha.do("group", "maintenance")
    client.served_by(2)
    assert volume_alarms(alpha, bravo) == before
    alpha.power_off()
    until(lambda: "away" in bravo.group(), "alpha to be away")
    until(lambda: "maintenance" in bravo.condition("volume-peer-order"), "DRBD to miss alpha")
    assert not bravo.condition("volume-not-connected")


@scene
def half_a_copy_waits_for_a_word(client, alpha, bravo):
    serve_in_group(alpha, bravo)
    follow_address(alpha)
    move_address_to_first(client, alpha, bravo)
    halve_copy(bravo)
    assert alpha.order("<fail-over><hold-time>600</hold-time><confirm>peer-is-behind</confirm>"
                       "<force>true</force></fail-over>") == ""
    until(lambda: "no complete copy" in bravo.active().get("volume-wrong-role", ""), "the alarm")
    assert not client.store()
    until(lambda: bravo.call("<primary/>") == "", "bravo to be primary")
    client.served_by(2)


@scene
def link_and_address_fail_together(client, alpha, bravo):
    """alpha writes alone and is secondary again before DRBD on bravo notices the lost link."""
    serve_in_group(alpha, bravo)
    bravo.run("drbdsetup", "net-options", "10.98.0.2:7800", "10.98.0.1:7800", "--ping-int=10")
    follow_address(alpha)
    move_address_to_first(client, alpha, bravo)
    alpha.cut(True)
    client.served_by(1)
    assert "Nothing was moved" in alpha.ask(f'<begin-maintenance xmlns="{GROUP}"/>')
    assert "its peer is behind" in (why := alpha.complaint("group", "hand-over", "--force")), why
    assert alpha.order("<fail-over><hold-time>600</hold-time><confirm>peer-is-behind</confirm>"
                       "<force>true</force></fail-over>") == ""
    bravo.reaches({"disk0": "Outdated"}, LONG)
    assert not client.store("10.99.0.2")
    assert alpha.has({"disk0": "UpToDate"})
    alpha.cut(False)
    client.served_by(2)


@scene
def moves_wait_for_the_service(client, alpha, bravo):
    """The check passes late, and then never. The new priority of bravo restarts its timer."""
    answers = f"{BASE}/answers"
    alpha.run("cp", "/bin/true", answers)
    bravo.run("cp", "/bin/false", answers)
    serve_in_group(alpha, bravo, more=service("app", (
        "<start-timeout>15</start-timeout><check><start-period>1</start-period><delay-loop>1"
        f"</delay-loop><command><path>{answers}</path></command></check>")))
    follow_address(alpha, interval=200)
    move_address_to_first(client, alpha, bravo)
    until(lambda: alpha.group().count("redundant") == 2, "bravo to be ready")
    assert "has not passed its check" in alpha.complaint("group", "maintenance")
    assert "is undone" in alpha.execute("noria", "log", "maintenance")[1]
    client.served_by(1)
    until(lambda: alpha.group().count("redundant") == 2, "bravo to be ready")
    assert alpha.ask(f'<begin-maintenance xmlns="{GROUP}"/>') == ""
    bravo.alarm("service-check-failed", LONG)
    remains(lambda: "moving" in alpha.do("show", "device-group/status/move"), "the move", 5)
    bravo.run("cp", "--remove-destination", "/bin/true", answers)
    alpha.do("group", "maintenance")
    client.served_by(2)


@scene
def take_back_waits_for_the_service(client, alpha, bravo):
    serve_in_group(alpha, bravo, more=service("app"))
    instance = vrrp.instance(address=ADDRESS, interval=100)
    assert (error := alpha.set(vrrp.vrrp(instance) + change(FOLLOWS))) == "", error
    alpha.do("set", "--member", "node-1", "vrrp", "instance", "web", "priority", "150")
    alpha.do("commit")
    client.served_by(1)
    until(lambda: alpha.group().count("redundant") == 2, "bravo to be ready")
    alpha.do("group", "hand-over")
    alpha.run("touch", f"{BASE}/app.start.lingers")
    output = alpha.do("group", "take-back")
    assert alpha.get("service/state") == ["running"], output


@scene
def resume_has_the_outcome_of_the_service(client, alpha, bravo):
    serve_in_group(alpha, bravo, more=service("app"))
    instance = vrrp.instance(address=ADDRESS, interval=100)
    assert (error := alpha.set(vrrp.vrrp(instance) + change(FOLLOWS))) == "", error
    alpha.do("set", "--member", "node-1", "vrrp", "instance", "web", "priority", "150")
    alpha.do("commit")
    client.served_by(1)
    until(lambda: alpha.group().count("redundant") == 2, "bravo to be ready")
    alpha.do("fail-over")
    alpha.run("touch", f"{BASE}/app.start.fails")
    assert "is undone" in (error := alpha.complaint("resume")), error
    client.served_by(2)


@scene
def take_back_undoes_an_unfinished_move(client, alpha, bravo):
    """The first take-back comes while the service stops, and the second while it starts."""
    serve_in_group(alpha, bravo, more=service("app"))
    follow_address(alpha)
    move_address_to_first(client, alpha, bravo)
    for node, verb in ((alpha, "stop"), (bravo, "start")):
        until(lambda: alpha.group().count("redundant") == 2, "bravo to be ready")
        node.run("sh", "-c", f": >{BASE}/calls; touch {BASE}/app.{verb}.lingers")
        assert alpha.ask(f'<begin-maintenance xmlns="{GROUP}"/>') == ""
        until(lambda one=node, word=verb: word in one.run("cat", f"{BASE}/calls"), "the call")
        output = alpha.do("group", "take-back")
        assert alpha.get("service/state") == ["running"] and client.store(), output
        client.served_by(1)
        node.run("rm", f"{BASE}/app.{verb}.lingers")


def all_connected(*nodes):
    for node in nodes:
        until(lambda one=node: one.get("volume/peer/replication-state") == ["Established"] * 2,
              "all peers to replicate")


@scene
def address_follows_the_quorum(client, alpha, bravo, charlie):
    """The primary loses DRBD's links, and then the next one loses its cable."""
    serve_in_group(alpha, bravo, charlie, more=QUORUM, of_volume=TIE_BREAKER)
    all_connected(alpha, bravo, charlie)
    follow_address(alpha)
    move_address_to_first(client, alpha, bravo)
    alpha.cut(True)
    client.served_by(2)
    alpha.cut(False)
    all_connected(alpha, bravo, charlie)
    until(lambda: alpha.of_instance("state") == "backup", "alpha to stand by")
    bravo.pull_cable(25)
    client.served_by(1)
    all_connected(alpha, charlie, bravo)
    client.served_by(1)


def shows(node, row):
    """Wait for a row of 'noria group': a service, its kind and state, who serves, who is ready."""
    until(lambda: re.search(f"^{row}( node-\\d:.*)?$", re.sub(" +", " ", node.group()), re.M),
          f"the row '{row}'")


def all_settled(*nodes):
    until(lambda: all(node.is_settled() for node in nodes), "all to be well")


@scene
def tie_breaker_is_no_standby(client, alpha, bravo, charlie):
    """charlie lacks the service's program. Without bravo, the primary has nowhere to go."""
    charlie.run("rm", f"{BASE}/service")
    serve_in_group(alpha, bravo, charlie, more=QUORUM + service("app"), of_volume=TIE_BREAKER)
    shows(alpha, "r0 volume redundant node-1 node-1, node-2")
    all_settled(alpha, bravo, charlie)
    assert "only votes" in charlie.condition("volume-tie-breaker")
    disk = volume(0, TIE_BREAKER.replace("true", "false"))
    assert "has no" in (error := alpha.set(change(disk))) and f"{BASE}/service" in error, error

    bravo.do("group", "maintenance")
    shows(alpha, "r0 volume no standby node-1 node-1")
    assert "Nothing was moved" in alpha.ask(f'<begin-maintenance xmlns="{GROUP}"/>')
    remains(lambda: alpha.status() == 0, "planned work is no fault", 12)
    bravo.do("group", "take-back")
    shows(alpha, "r0 volume redundant node-1 node-1, node-2")

    bravo.power_off()
    shows(alpha, "r0 volume no standby node-1 node-1")
    assert "Nothing was moved" in alpha.complaint("group", "maintenance")
    assert alpha.calls() == ["app start mounted"]
    client.served_by(1, "10.99.0.1")


@scene
def tie_breaker_needs_no_instance(client, alpha, bravo, charlie):
    """charlie has the highest priority, and later a disabled instance."""
    serve_in_group(alpha, bravo, charlie, more=QUORUM, of_volume=TIE_BREAKER)
    all_connected(alpha, bravo, charlie)
    follow_address(alpha)
    alpha.do(*"set --member node-3 vrrp instance web priority 200".split())
    alpha.do("commit")
    move_address_to_first(client, alpha, bravo)
    shows(alpha, "web vrrp-instance redundant node-1 node-1, node-2")
    charlie.do("group", "maintenance")
    charlie.do("group", "take-back")
    all_settled(alpha, bravo, charlie)

    assert alpha.order("<fail-over><hold-time>600</hold-time></fail-over>") == ""
    client.served_by(2)
    assert "Nothing was moved" in bravo.ask(f'<begin-maintenance xmlns="{GROUP}"/>')
    assert bravo.order("<fail-over><hold-time>600</hold-time><force>true</force></fail-over>") == ""
    remains(lambda: charlie.of_instance("state") != "master", "charlie takes no address", 6)
    assert alpha.order("<resume/>") == ""
    client.served_by(1)
    assert bravo.order("<resume/>") == ""

    alpha.do(*"set --member node-3 vrrp instance web enabled false".split())
    alpha.do("commit")
    shows(alpha, "web vrrp-instance redundant node-1 node-1, node-2")
    all_settled(alpha, bravo, charlie)
    alpha.do("group", "maintenance")
    client.served_by(2)


@scene
def redundancy_counts_votes(client, alpha, bravo, charlie):
    """The tie-breaker is cut off, and is then removed while the quorum stays."""
    def both_show(state):
        for node in (alpha, bravo):
            shows(node, f"web vrrp-instance {state} node-1 node-1, node-2")
            shows(node, f"r0 volume {state} node-1 node-1, node-2")

    serve_in_group(alpha, bravo, charlie, more=QUORUM, of_volume=TIE_BREAKER)
    follow_address(alpha)
    move_address_to_first(client, alpha, bravo)
    both_show("redundant")
    charlie.cut(True)
    both_show("no standby")
    assert "no vote to spare" in alpha.condition("volume-no-spare-vote")
    charlie.cut(False)
    both_show("redundant")

    alpha.do(*"set --member node-3 vrrp instance web enabled false".split())
    alpha.do(*"delete volume r0 volume 0 on-node node-3".split())
    alpha.do(*"delete volume r0 node node-3".split())
    for command in ("validate", "commit"):
        assert "r0 is not redundant" in (output := alpha.do(command)), output
    both_show("no standby")
    assert alpha.condition("volume-quorum-too-high") and alpha.status() == 1
    alpha.do("group", "hand-over")  # a planned move loses no vote
    client.served_by(2)
    alpha.do("group", "take-back")
    move_address_to_first(client, alpha, bravo)

    alpha.do(*"delete volume r0 resource-options quorum".split())
    assert "not redundant" not in alpha.do("commit")
    both_show("redundant")
    all_settled(alpha, bravo)


@scene
def repair_copies_from_the_peer_that_differs(_client, alpha, bravo, charlie):
    """Each node is primary once, so the peer that differs is not always the first."""
    def has_nothing_to_repair():
        """For a while after a synchronisation, DRBD still has old marks, and may lose new ones."""
        return "known to differ" in charlie.call("<invalidate><blocks>differing</blocks>"
                                                 "</invalidate>", "r0", 0)

    nodes = (alpha, bravo, charlie)
    serve_in_group(*nodes)
    charlie.reaches({"disk0": "UpToDate"}, LONG)
    for node in (bravo, charlie):  # a new connection clears the marks of the first synchronisation
        all_connected(*nodes)
        assert (error := node.call("<down/>") or node.call("<up/>")) == "", error
        node.reaches({"disk0": "UpToDate"}, LONG)
    for number, primary in enumerate((alpha, bravo), 1):
        all_connected(*nodes)
        assert (error := primary.call("<primary/>")) == "", error
        until(has_nothing_to_repair, "the refusal")
        remains(has_nothing_to_repair, "the refusal", 5)
        charlie.damage("disk", 5 + number)
        assert (error := primary.call("<verify/>", "r0", 0)) == "", error
        assert "the data of node-3." in primary.alarm("volume-differences", LONG)
        assert f"the data of node-{number}." in charlie.alarm("volume-differences", LONG)
        assert (error := charlie.call(REPAIR, "r0", 0)) == "", error
        for node in nodes:
            node.no_alarm("volume-differences")
        all_connected(*nodes)
        assert primary.call("<verify/>", "r0", 0) == ""
        charlie.until("volume/last-verification/result", "equal")
        assert primary.call("<secondary/>") == ""


@scene
def schedule_verifies_beside_a_tie_breaker(_client, alpha, bravo, charlie):
    """An agent ignores steps of the clock while it runs, so the primary's agent stops for it."""
    serve_in_group(alpha, bravo, charlie, more=QUORUM,
                   of_volume=f"{TIE_BREAKER}<verify-interval>1</verify-interval>")
    all_connected(alpha, bravo, charlie)
    bravo.damage("disk", 6)
    alpha.stop()
    later = int(alpha.run("date", "+%s")) + 3602
    for node in (alpha, bravo, charlie):
        node.run("date", "--set", f"@{later}")
    alpha.start()
    assert "the data of node-2." in alpha.alarm("volume-differences", LONG)
    assert (error := bravo.call(REPAIR, "r0", 0)) == "", error
    alpha.no_alarm("volume-differences")


@scene
def third_node_is_added_and_replaced(client, alpha, bravo, charlie):
    """charlie gets a copy, is replaced under another id, and returns as a tie-breaker."""
    def add(node_id, more=""):
        assert (error := alpha.set(change(
            f"<node><name>node-3</name><node-id>{node_id}</node-id><address>10.98.0.3</address>"
            f"<port>7800</port></node>{more}"))) == "", error
        all_connected(alpha, bravo, charlie)

    def move(giver, taker, number):
        assert (error := giver.call("<secondary/>") or taker.call("<primary/>")) == "", error
        client.served_by(number, f"10.99.0.{number}")

    found_group(alpha, bravo, charlie)
    disk = charlie.disk("disk", SIZE)
    assert alpha.set(described((alpha, bravo), volume=file_system())) == ""
    make_primary(alpha, bravo)
    alpha.save()
    client.served_by(1, "10.99.0.1")
    for node_id in (2, 3):
        add(node_id)
        all_settled(alpha, bravo, charlie)
        move(alpha, charlie, 3)
        move(charlie, alpha, 1)
        assert (error := alpha.set(change(f"<node {REMOVE}><name>node-3</name></node>"))) == "", \
            error
        until(lambda: not charlie.drbd(), "charlie to drop the resource")
        charlie.exchange(disk, f"after-{node_id}")
    add(4, QUORUM + volume(0, TIE_BREAKER))
    all_settled(alpha, bravo, charlie)
    alpha.cut(True)
    client.served_by(2, "10.99.0.2")


@scene
def refused_primary_rejoins(client, alpha, bravo, charlie):
    """Without an instance, the old primary still has its role when its cable is back."""
    serve_in_group(alpha, bravo, charlie, more=QUORUM, of_volume=TIE_BREAKER)
    all_connected(alpha, bravo, charlie)
    client.served_by(1, "10.99.0.1")
    alpha.pull_cable(30)
    until(lambda: bravo.call("<primary/>") == "", "bravo to be primary")
    client.served_by(2, "10.99.0.2")
    all_connected(bravo, charlie, alpha)
    assert not alpha.mounts()
    bravo.cut(True)
    client.served_by(1, "10.99.0.1")


@scene
def stale_node_is_not_promoted_by_an_open(_client, alpha, bravo, _charlie):
    """A bare device keeps auto-promote while its data are current."""
    found_group(alpha, bravo)
    assert alpha.set(described((alpha, bravo))) == ""
    make_primary(alpha, bravo)
    assert alpha.call("<secondary/>") == ""
    until(bravo.can_write, "auto-promote")
    assert bravo.call("<down/>") == ""
    alpha.cut(True)
    assert bravo.call("<up/>") == ""
    assert "may be behind" in bravo.call("<primary/>")
    until(lambda: "auto-promote" in bravo.settings(), "auto-promote to be off")
    assert not bravo.can_write()
    alpha.cut(False)
    until(bravo.can_write, "auto-promote")


@scene
def cut_off_secondary_is_outdated(client, alpha, bravo, _charlie):
    serve_in_group(alpha, bravo)
    alpha.cut(True)
    client.served_by(1, "10.99.0.1")
    bravo.reaches({"disk0": "Outdated"}, LONG)
    alpha.cut(False)
    bravo.reaches({"disk0": "UpToDate"}, LONG)


@scene
def unrelated_data_are_refused(client, alpha, bravo, _charlie):
    """The node that gives its data up keeps its spare bitmap slots."""
    found_group(alpha, bravo)
    alpha.cut(True)
    assert alpha.set(described((alpha, bravo), volume=file_system())) == ""
    for node in (alpha, bravo):
        assert node.call(FORCE) == ""
    alpha.save()
    client.served_by(1, "10.99.0.1")
    assert bravo.call("<secondary/>") == ""
    alpha.cut(False)
    alpha.alarm("volume-refused", LONG)
    for _ in range(10):  # DRBD on bravo may see only that alpha has closed the connection
        if not bravo.condition("volume-refused"):
            assert "refused" in alpha.call("<connect/>") or alpha.alarm("volume-refused", LONG)
    bravo.alarm("volume-refused", LONG)
    assert bravo.call(confirmed("discard-my-data", "discard-local-changes")) == ""
    assert alpha.call("<connect/>") == ""
    bravo.reaches({"disk0": "UpToDate"}, LONG)
    assert alpha.call("<secondary/>") == "" and bravo.call("<primary/>") == ""
    client.served_by(2, "10.99.0.2")
    assert (error := bravo.set(change(
        "<node><name>absent</name><node-id>2</node-id><address>10.98.0.9</address>"
        "<port>7800</port></node>"))) == "", error


@scene
def primary_gets_a_further_volume_first(client, alpha, bravo, _charlie):
    """A primary attaches no disk beside that of a peer, so the secondary waits for it."""
    serve_in_group(alpha, bravo)
    for number, origin in enumerate((alpha, bravo, bravo), 1):
        disks = [node.disk(f"disk{number}", SIZE) for node in (alpha, bravo)]
        assert (error := origin.set(change(further_volume(number, disks[0])))) == "", error
        alpha.reaches({f"disk{number}": "Inconsistent", f"peer-disk{number}": "Inconsistent"}, LONG)
        assert (error := alpha.call(FORCE)) == "", error
        bravo.reaches({f"disk{number}": "UpToDate"}, LONG)
        client.served_by(1, "10.99.0.1")


@scene
def disks_are_attached_while_connected(client, alpha, bravo, _charlie):
    """Some of these attaches hang in DRBD, until the agent connects anew."""
    serve_in_group(alpha, bravo)
    for number in range(12):
        bravo.run("drbdsetup", "detach", "0")
        bravo.until("volume/disk-state", "Diskless")
        client.served_by(1, "10.99.0.1")
        operation = OVERWRITE if number % 2 else "<attach/>"
        assert (error := bravo.call(operation, "r0", 0)) == "", error
        bravo.reaches({"disk0": "UpToDate", "replication0": "Established"}, LONG)
    print(bravo.log().count("stays Negotiating"), "attaches have hung")
    assert alpha.call("<secondary/>") == "" and bravo.call("<primary/>") == ""
    client.served_by(2, "10.99.0.2")


def play(name, nodes):
    def scene_with_agents():
        for node in nodes:
            node.prepare()
            node.start()
        SCENES[len(nodes)][name](Client(), *nodes)
    done = play_scene(name, scene_with_agents, nodes, "drbdsetup status")
    for node in nodes:
        node.cut(False)
    for node in sorted(nodes, key=lambda one: not one.mounts()):  # an unmount needs the quorum
        node.clear()
    return done


def main(server=Server, names=()):
    number, count = own_number(), int(os.environ["LAB_NODES"])
    if number < count:
        run("ip", "address", "add", f"10.98.0.{number}/24", "dev", "eth0")
        records = socketserver.ThreadingTCPServer(("", PORT), Records)
        records.daemon_threads = True
        threading.Thread(target=records.serve_forever, daemon=True).start()
        obey(server())
        return
    nodes = [reach(other, 2 * LONG) for other in range(1, count)]
    with commanding(nodes):
        results = [play(name, nodes) for name in names or SCENES[len(nodes)]]
    sys.exit(not all(results))


if __name__ == "__main__":
    main(names=sys.argv[1:])
