"""A real Heartbeat pair whose agents are a device group."""

import base64
import contextlib
import signal
import time

import pytest

from cluster import look
from group_engines import group_on
from group_sync import edit
from heartbeat import HeartbeatCluster
from kit.heartbeat_files import MANAGER, configuration
from netconf import stays, wait_for

pytestmark = pytest.mark.engine("Heartbeat")

DEADTIME = 3  # seconds
DUMMY = "/usr/lib/ocf/resource.d/pacemaker/Dummy"


@pytest.fixture(name="members", scope="module")
def fixture_members(tmp_path_factory):
    folder = tmp_path_factory.mktemp("heartbeat")
    with (HeartbeatCluster(folder, start=False) as cluster,
          group_on(folder, cluster.nodes, ["10.98.0.1", "10.98.0.2"]) as members):
        text = configuration().replace("<token>2000<", f"<token>{DEADTIME * 1000}<")
        assert "<ok/>" in edit(members[1], text)
        wait_for(lambda: all(is_whole(member) for member in members), "the resources", 90,
                 pause=0.3)
        yield members


def is_whole(member):
    return (look(member, "resource", "web", "state") == "started"
            and all(look(member, "node", name, "state") == "online"
                    for name in ("node-1", "node-2")))


def set_key(number):
    return "set cluster totem key " + base64.b64encode(bytes([number]) * 128).decode()


def keys_of(members):
    return {(member.node.folder / "ha.d" / "authkeys").read_text() for member in members}


def test_a_group_configures_both_nodes_of_heartbeat_by_one_commit(members):
    first, second = members
    change = "set cluster group shop member web parameter state value /run/moved"
    assert "web action restart from node-1" in " ".join(
        second.configure(change, "call preview-changes").out.split())
    second.commit(change)
    assert "moved" in first.node.run("ls", "/run")
    assert "moved" not in second.node.run("ls", "/run")


def test_a_member_of_a_group_in_maintenance_keeps_no_resource_of_heartbeat(members):
    first, second = members

    def has_disk(member):
        return "it's $HOME-disk" in member.node.run("ls", "/run")
    first.node.lose_message("ask_resources")
    first.do("group", "maintenance")
    assert not has_disk(first)
    wait_for(lambda: has_disk(second), "the other node to take over")
    first.do("group", "take-back")
    wait_for(lambda: has_disk(first) and is_whole(first) and is_whole(second), "the return")


def test_one_commit_of_a_group_changes_the_key_of_a_heartbeat_that_stays_whole(members):
    first, second = members
    processes, seen = [member.node.pids("heartbeat") for member in members], keys_of(members)
    for number, origin in enumerate((first, second, first)):  # also within one second
        origin.commit(set_key(number))
        key, = keys_of(members)
        assert key not in seen
        seen.add(key)
    end = time.monotonic() + DEADTIME + 1
    while time.monotonic() < end:
        assert is_whole(first) and is_whole(second)
        assert "it's $HOME-disk" not in second.node.run("ls", "/run")
        time.sleep(0.5)
    for member, before in zip(members, processes):  # a restart would keep only the first process
        assert len(set(before) & set(member.node.pids("heartbeat"))) > 2
    # A Heartbeat that starts by the new file finds the other only if that has loaded the key.
    second.node.run("/usr/libexec/heartbeat/heartbeat", "-k")
    wait_for(lambda: look(first, "node", "node-2", "state") == "offline", "the node to leave")
    second.node.start()
    wait_for(lambda: is_whole(first) and is_whole(second), "the nodes to meet", 60, pause=0.3)


def test_a_group_refuses_a_key_for_heartbeat_beside_other_changes_or_on_trial(members):
    before = keys_of(members)
    for lines, advice in ((["set null item other", "commit"], "the commit's only change"),
                          (["commit --confirm 60"], "must not be a confirmed one")):
        refused = members[0].configure(set_key(9), *lines)
        assert refused.status and advice in " ".join(refused.err.split()), refused.err
    assert keys_of(members) == before


def list_runners(members):
    return [member.name for member in members if "$HOME-disk" in member.node.run("ls", "/run")]


def await_rest(members):
    wait_for(lambda: all(is_whole(member) for member in members)
             and list_runners(members) == ["node-1"], "the group to run on node-1")


def end_late_standby(member):
    """30 s after a failed start, a subshell would move the group during a later test."""
    member.node.signal(signal.SIGKILL, "ResourceManager")


@contextlib.contextmanager
def start_changed(member, command):
    """The resource agent first runs a command at each start."""
    changed = member.node.folder / "Dummy"
    changed.write_text(member.node.run("sed", f'1a [ "$1" != start ] || {command}', DUMMY))
    changed.chmod(0o755)
    member.node.run("mount", "--bind", str(changed), DUMMY)
    yield
    member.node.run("umount", "--lazy", DUMMY)
    end_late_standby(member)


def assert_undone(member, *words):
    done = member.noria("group", *words)
    assert done.status and "does not start on" in " ".join((done.out + done.err).split()), done


def test_a_move_is_undone_if_heartbeat_cannot_start_the_group(members):
    first, second = members
    await_rest(members)
    with start_changed(second, "exit 1"):
        assert_undone(first, "maintenance")
        await_rest(members)
    first.do("group", "maintenance")
    with start_changed(first, "exit 1"):
        assert_undone(first, "take-back")
        wait_for(lambda: list_runners(members) == ["node-2"] and is_whole(first), "the undo")
    first.do("group", "take-back")
    await_rest(members)


def test_an_undo_returns_a_group_of_heartbeat_to_a_node_that_it_does_not_prefer(members):
    first, second = members
    first.do("call", "cluster", "resource", "web", "move", "node", "node-2")
    with start_changed(first, "exit 1"):
        assert_undone(second, "maintenance")
        wait_for(lambda: list_runners(members) == ["node-2"] and is_whole(second), "the undo")
    first.do("call", "cluster", "resource", "web", "clear")
    await_rest(members)


def test_a_watched_commit_is_rolled_back_if_heartbeat_cannot_start_the_group(members):
    done = members[1].configure(
        "set cluster group shop member web parameter state value /missing/web", "commit --watch")
    assert done.status and "has failed" in " ".join(done.err.split()), done
    await_rest(members)
    end_late_standby(members[0])


def test_a_resource_of_heartbeat_that_dies_after_a_quiet_time_is_soon_critical(members):
    first, _ = members
    await_rest(members)
    stays(lambda: is_whole(first), "the resources run", 6)
    first.node.run("sh", "-c", "rm /run/it*-disk")
    wait_for(lambda: look(first, "resource", "disk", "state") != "started", "the failure", 10)
    wait_for(lambda: all(member.noria().status == 2 for member in members), "the outage", 15,
             pause=0.5)
    first.node.run(MANAGER, "takegroup", "disk")
    await_rest(members)


def test_a_group_of_a_killed_heartbeat_that_runs_on_both_nodes_is_critical(members):
    def is_critical(member):
        return "runs on several nodes" in " ".join(member.noria("alarms").out.split())

    first, second = members
    first.commit("set cluster option auto_failback value off")
    await_rest(members)
    first.node.signal(signal.SIGKILL, "heartbeat")
    wait_for(lambda: is_critical(second), "the alarm of the node that has taken over")
    first.node.start()
    wait_for(lambda: is_critical(first) and is_critical(second), "the alarm on both nodes")
    assert list_runners(members) == ["node-1", "node-2"]
    first.node.run(MANAGER, "givegroup", "disk")
    wait_for(lambda: not is_critical(first) and not is_critical(second), "the end of the alarm")
    first.do("call", "cluster", "resource", "web", "clear")
    first.commit("delete cluster option auto_failback")
    await_rest(members)
