#!/usr/bin/python3
"""A file system that two nodes use at once, from two empty disks, by NETCONF alone.

        node-1 10.99.0.1                                  node-2 10.99.0.2
    /srv/common (GFS2) ─┐                              ┌─ /srv/common (GFS2)
    shop/own (its own)  ├─ volume group shop ── dlm ── ┤
    /dev/drbd0 ─────────┴──── DRBD, both primary ──────┴─ /dev/drbd0

Run by 'tools/demo storage' on each of two guests; with the argument 'slow-fencing', fencing hangs
until it is confirmed by hand. The first configures both agents; what else is to
be done on the second, as writing a file, it asks for by XML-RPC. At the end the second one is lost.
"""

import contextlib
import os
import pathlib
import signal
import sys
import textwrap
import time
from xml.dom import minidom

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from cli import advice_of, follow_advice, noria  # noqa: E402
from netconf import wait_for  # noqa: E402
from pair_cluster import prepare_cluster, two_nodes  # noqa: E402
from rig import play_pair  # noqa: E402
from shared_storage import StorageNode, file_system, group, logical, storage  # noqa: E402
from volume import confirmed, resource, run, volumes  # noqa: E402

NAME = "shop"
COMMON = "/srv/common"
DISK = 120  # mebibytes
FENCED = pathlib.Path("/tmp/fenced")
HELD = pathlib.Path("/tmp/fencing-is-held")
LVMLOCKD = pathlib.Path("/run/lvmlockd.pid")

# It stands for a switch that turns a node off: it says so when the node does not answer any more.
AGENT = f"""#!/bin/sh
node=$(sed -n 's/^node=//p')
[ ! -e {HELD} ] || echo "node-$node" >{HELD}
while [ -e {HELD} ] || ping -c 1 -W 1 "10.99.0.$node" >/dev/null 2>&1; do sleep 0.2; done
echo "node-$node" >>{FENCED}
"""


def step(text):
    print(f"\n== {text}", flush=True)


def show(text):
    print(textwrap.indent(text.strip(), "  "), flush=True)


def shared(own="", size=56, journals=2):
    """The volume group; both nodes have the same but for the volume 'own'."""
    fencing = ("<lock-manager><fencing>agent</fencing><fence-agent>/tmp/fence_lab</fence-agent>"
               "</lock-manager>")
    gfs2 = f"<journals>{journals}</journals><journal-size>8</journal-size>"
    volumes_ = logical("own", 8, more=own) + logical(
        "common", size, file_system("gfs2", COMMON, gfs2=gfs2),
        "<activation>shared</activation>")
    return storage(fencing + group(["/dev/drbd0"], volumes_, NAME, "<lock-type>dlm</lock-type>"))


def show_xml(text):
    root = minidom.parseString(text).documentElement
    root.removeAttribute("xmlns:nc")
    show(root.toprettyxml("  "))


def commit(node, content, seconds=300):
    error = node.set(content, seconds)
    assert error == "", error


def replicate(nodes):
    step("A disk on each node, replicated by DRBD; both nodes are primary")
    net = "<allow-two-primaries>true</allow-two-primaries>"
    for node in nodes:
        commit(node, volumes(resource(disk=node.disk("disk", DISK), net=net, rate=200000)))
        assert node.call("<create-metadata/>", "r0", 0) == ""
    for node in nodes:
        node.until("peer/connection-state", "Connected")
    assert nodes[0].call(confirmed("primary", "use-local-data")) == ""
    wait_for(lambda: nodes[1].is_("volume/disk-state", "UpToDate"), "both disks to be equal", 400)
    assert nodes[1].call("<primary/>") == ""
    show(run("drbdadm", "-c", str(nodes[0].daemon.run / "volumes" / "drbd.conf"), "role", "r0"))


def share(nodes):
    step("A volume group on it, under the cluster's locks: one volume for node-1, one for both")
    show_xml(shared(journals=1))
    commit(nodes[0], shared(journals=1))
    nodes[0].shows("logical-volume[name='own']/exclusive-holder", "node-1", NAME)
    step("node-2 is refused: the file system has one journal. node-1 adds one")
    wait_for(lambda: "few-journals" in nodes[0].storage_alarms(), "the alarm", 120)
    others = "<node><name>node-2</name><activation>none</activation></node>"
    refusal = nodes[1].refusal(shared(others, journals=1))
    show(refusal)
    assert "has no journal left for this node" in refusal
    commit(nodes[0], shared())
    step("node-2 cannot have the volume that node-1 uses")
    refusal = nodes[1].refusal(shared())
    show(refusal)
    assert f"{NAME}/own is in use on node-1" in refusal
    step("node-2 takes part without that volume, and mounts the common one")
    commit(nodes[1], shared(others))


def use(nodes):
    step("Each node reads what the other one writes")
    for number, node in enumerate(nodes, 1):
        node.store(f"{COMMON}/from-{number}", f"written by node-{number}")
    for number, node in enumerate(reversed(nodes), 1):
        text = node.text(f"{COMMON}/from-{number}")
        show(f"node-{3 - number} reads: {text}")
        assert text == f"written by node-{number}"


def lose_lock_manager():
    step("lvmlockd is killed on node-1, and the agent starts it again")
    pid = int(LVMLOCKD.read_text(encoding="ascii"))
    os.kill(pid, signal.SIGKILL)

    def runs():
        with contextlib.suppress(FileNotFoundError, ValueError):
            other = int(LVMLOCKD.read_text(encoding="ascii"))
            return other != pid and pathlib.Path(f"/proc/{other}").exists()
        return False
    wait_for(runs, "lvmlockd", 120)


def grow(nodes):
    step("The file system grows while both use it")
    before = os.statvfs(COMMON).f_blocks
    commit(nodes[0], shared(size=100))
    commit(nodes[1], shared("<node><name>node-2</name><activation>none</activation></node>", 100))
    after = os.statvfs(COMMON).f_blocks
    show(f"from {before * 4 >> 10} to {after * 4 >> 10} MiB")
    assert after > before
    nodes[1].store(f"{COMMON}/after-growth", "x" * (1 << 20))
    assert len(nodes[0].text(f"{COMMON}/after-growth")) == 1 << 20


def lose(nodes):
    step("node-2 loses its power; it is fenced, and node-1 goes on")
    begun = time.monotonic()
    if "slow-fencing" in sys.argv:
        HELD.touch()
    nodes[1].lose_power()
    if "slow-fencing" in sys.argv:
        wait_for(lambda: "recovery-waits" in nodes[0].storage_alarms(), "the alarm", 180)
        show(f"its locks have been waiting for fencing for {time.monotonic() - begun:.0f} s")
        assert HELD.read_text(encoding="ascii") == "node-2\n", "the fence agent was called"
        advice = advice_of(noria(nodes[0].daemon, "alarms").out, "dlm_tool")
        follow_advice(advice)
        FENCED.write_text(f"node-2, by {advice}", encoding="ascii")
    wait_for(FENCED.exists, "node-2 to be fenced", 120)
    nodes[0].store(f"{COMMON}/from-2", "replaced by node-1")
    assert nodes[0].text(f"{COMMON}/from-2") == "replaced by node-1"
    show(f"fenced: {FENCED.read_text(encoding='ascii').strip()}; its file was replaced after "
         f"{time.monotonic() - begun:.1f} s")
    wait_for(lambda: nodes[0].look("logical-volume[name='common']/file-system/mounters", NAME)
             == ["1"], "one node to be left")


def play(*nodes):
    step("A cluster of two nodes")
    for node in nodes:
        commit(node, two_nodes("<wait-for-all>false</wait-for-all>"))
    replicate(nodes)
    share(nodes)
    use(nodes)
    lose_lock_manager()
    grow(nodes)
    lose(nodes)
    step("Every step did what it says")


def main():
    prepare_cluster(pacemaker=False)
    pathlib.Path("/tmp/fence_lab").write_text(AGENT, encoding="ascii")
    pathlib.Path("/tmp/fence_lab").chmod(0o755)
    play_pair(StorageNode(shared=True), [play], seconds=400)


if __name__ == "__main__":
    main()
