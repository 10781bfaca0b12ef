"""What a commit has checked changes later: scripts, their users, and tracked files."""

import os
import shutil
import signal

import pytest

from kit.keepalived_import import fixture_tell  # noqa: F401 (a fixture)
from kit.vrrp_nodes import fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import stays, wait_for
from verdict import Verdict
from vrrp import instance, run

pytestmark = pytest.mark.engine("keepalived")

TRACK = "<track-script><script>it</script></track-script>"


def script(command, name="it", more=""):
    return (f"<script><name>{name}</name><command>{command}</command><timeout>30</timeout>{more}"
            "</script>")


def boot(node):
    node.daemon.stop()
    node.kill_keepalived()
    node.daemon.start()


def wait_for_text(node, kind, text):
    with node.daemon.session() as session:
        wait_for(lambda: (found := Verdict(session).find(kind)) and text in found.text, text,
                 pause=0.3)


def wait_for_state(node, state):
    wait_for(lambda: node.state() == state, f"the state {state}", pause=0.2)


def test_a_missing_script_fails_until_it_returns(nodes, tmp_path):
    node, program = nodes(1), tmp_path / "check"
    shutil.copy("/usr/bin/true", program)
    node.set(script(program) + script("/usr/bin/true", "good")
             + instance(more=TRACK + TRACK.replace(">it<", ">good<")))
    wait_for_state(node, "master")
    program.unlink()
    wait_for_text(node, "vrrp-fault",
                  "the tracked script it (which cannot be run: No such file or directory) fails")
    boot(node)
    wait_for_state(node, "fault")
    shutil.copy("/usr/bin/true", program)
    wait_for_state(node, "master")


def test_a_script_that_searches_command_lines_finds_no_wrapper(nodes):
    node = nodes(1)
    node.set(script(f"/usr/bin/pgrep -f no-such-proxy-{os.getpid()}") + instance(more=TRACK))
    wait_for_text(node, "vrrp-fault", "the tracked script it fails")


def test_the_addresses_outlast_the_removal_of_the_package(nodes):
    node = nodes(1)
    node.set(script("/usr/bin/true") + instance(more=TRACK))
    wait_for_state(node, "master")
    node.daemon.stop()
    generated = node.daemon.run / "vrrp" / "keepalived.conf"
    assert "noria-hook" in generated.read_text()
    generated.write_text(generated.read_text().replace("noria-hook", "removed"))
    os.kill(node.keepalived(), signal.SIGHUP)
    stays(node.holds, "the address", 4, 0.5)


def test_a_script_that_others_can_change_is_tracked_without_rights(nodes, tell):
    node, told = nodes(1), tell.parent / "told" / "check"
    node.set(script(f"{tell} check") + instance(more=TRACK))
    wait_for_state(node, "master")
    told.parent.chmod(0o777)
    told.chmod(0o666)
    os.chown(tell.parent, 1, 1)
    boot(node)
    wait_for_text(node, "vrrp-tracked-failed", "script it (which is started as nobody")
    wait_for(lambda: told.read_text() == "65534 65534\n", "a run without rights")
    wait_for_state(node, "master")
    told.chmod(0o644)
    wait_for_state(node, "fault")


def test_a_script_fails_until_its_user_exists(nodes, tmp_path):
    node, users = nodes(1), tmp_path / "passwd"
    node.set(script("/usr/bin/true", more="<user>daemon</user>") + instance(more=TRACK))
    wait_for_state(node, "master")
    users.write_text(run("grep", "-v", "^daemon:", "/etc/passwd"))
    node.daemon.prefix += ["unshare", "-m", "sh", "-c",
                           f'mount --bind {users} /etc/passwd && exec "$@"', "sh"]
    boot(node)
    wait_for_text(node, "vrrp-fault", "does not have its user")
    shutil.copyfile("/etc/passwd", users)
    wait_for_state(node, "master")


def test_a_script_follows_a_link_to_the_next_release(nodes, tmp_path):
    """A deployment user owns the link, and only root can run the script."""
    node, current = nodes(1), tmp_path / "app" / "current"
    current.parent.mkdir()
    os.chown(current.parent, 1, 1)
    for release in ("true", "false"):
        (tmp_path / release).mkdir()
        shutil.copy(f"/usr/bin/{release}", tmp_path / release / "check")
        (tmp_path / release / "check").chmod(0o700)
    current.symlink_to("../false")
    node.set(script(current / "check") + instance(more=TRACK))
    wait_for_state(node, "fault")
    current.unlink()
    current.symlink_to("../true")
    wait_for_state(node, "master")
    os.chown(tmp_path / "true", 1, 1)
    wait_for_text(node, "vrrp-fault", "started as nobody")


@pytest.mark.parametrize("boots", [True, False], ids=["late", "anew"])
def test_a_file_is_tracked_again_when_its_folder_returns(nodes, tmp_path, boots):
    node, folder = nodes(1), tmp_path / "service"
    folder.mkdir()
    node.set(f"<file><name>it</name><file>{folder}/down</file></file>"
             + instance(more="<track-file><file>it</file><weight>0</weight></track-file>"))
    wait_for_state(node, "master")
    shutil.rmtree(folder)
    if boots:
        boot(node)
        wait_for_text(node, "vrrp-tracked-failed", "file it (which is ignored by keepalived")
    folder.mkdir()
    (folder / "down").write_text("1\n")
    wait_for_state(node, "fault")
    (folder / "down").write_text("0\n")
    wait_for_state(node, "master")
