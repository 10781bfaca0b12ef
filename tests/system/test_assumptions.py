"""The agent fits the server around it. The scenes assumption-* have the cases with systemd."""

import shutil
import subprocess

import pytest

from daemon import SOURCE
from kit.vrrp_nodes import fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import RpcError, wait_for
from vrrp import instance, vrrp

# How needrestart reads its files, and the decision of each entry that it may choose for dlm.
NEEDRESTART = """use strict; my %nrconf;
for (@ARGV) { eval; die $@ if $@ }
print $nrconf{override_rc}{$_} ? 1 : 0 for grep { 'dlm.service' =~ $_ } keys %{$nrconf{override_rc}}
"""
LONG = "/usr/bin/true" + ' "a"' * 80  # its line is too long only with the wrapper


@pytest.mark.parametrize("pattern", ["^dl", r"^dlm\.service$"])
def test_assumption_own_entry_for_needrestart_wins_in_any_order(pattern):
    def decisions(*files):
        return set(subprocess.check_output(["perl", "-we", NEEDRESTART, *files], text=True))
    shipped = (SOURCE / "dist" / "needrestart.conf").read_text()
    own = f"$nrconf{{override_rc}}{{qr({pattern})}} = 1;"
    assert decisions(shipped) == {"0"}
    assert decisions(own, shipped) == decisions(shipped, own) == {"1"}


def script(command, more=""):
    return f"<script><name>long</name><command>{command}</command></script>" + instance(
        more=f"{more}<track-script><script>long</script></track-script>")


def hook(command):
    return instance(more=f"<notify-master>{command}</notify-master>")


def test_assumption_line_that_keepalived_would_cut_is_refused(nodes):
    node = nodes(1)
    command = "/usr/bin/true" + ' "a"' * 50 + " x"
    node.set(script(command))
    lines = (node.daemon.run / "vrrp" / "keepalived.conf").read_text().splitlines()
    longest = command + "x" * (1022 - max(map(len, lines)))
    node.set(script(longest))
    wait_for(node.holds, "the address")
    with pytest.raises(RpcError, match="'script' of vrrp_script .*long.* 1023 bytes"):
        node.set(script(longest + "x"))
    with pytest.raises(RpcError, match="'notify_master' of vrrp_instance .*web"):
        node.set(script(command, f"<notify-master>{LONG}</notify-master>"))


def test_assumption_stored_long_line_stops_neither_the_start_nor_other_commits(nodes):
    """The line is a hook's, since keepalived crashes if it cuts a script's line within quotes."""
    node = nodes(1)
    node.daemon.stop()
    shutil.rmtree(node.daemon.state)
    node.daemon.config.write_text(vrrp(hook(LONG)))
    node.daemon.start()
    node.set(instance(priority=120))
    with pytest.raises(RpcError, match="keepalived reads only"):
        node.set(hook(f"{LONG} b"))
    node.set(hook("/usr/bin/true"))
    wait_for(node.holds, "the address")
