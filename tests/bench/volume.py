"""Replicated volumes: writes and notifications. Run by tools/bench on both nodes of a lab.

The agent configures one volume, and drbdadm another one by a file that people would write. The
same writes go through both in turn, each to a peer by protocol C. The last line is 'ratio R': the
time of those through the agent's volume, over that of the others. Before it stands how long after
drbdsetup tells a change of role its notification comes by NETCONF.
"""

import functools
import itertools
import mmap
import os
import pathlib
import statistics
import subprocess
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from netconf import wait_for  # noqa: E402
from pairs import Ratio, conclude, in_turn, spread, timed  # noqa: E402
from scale import scaled  # noqa: E402
from volume import VolumeNode, confirmed, resource, run, volumes  # noqa: E402

SIZE = 32  # mebibytes
BLOCK = 65536
WRITES = 2000
CHANGES = scaled(100, 2)
NOTIFICATION = "urn:ietf:params:xml:ns:netconf:notification:1.0"
SHARE = pathlib.Path(os.environ["LAB_SHARE"])

BY_HAND = """\
global {{ usage-count no; cmd-timeout-short 30; }}
resource hand {{
    net {{ verify-alg crc32c; ping-int 1; connect-int 1; timeout 9; }}
    disk {{ c-plan-ahead 0; resync-rate 40000; }}
    device /dev/drbd1;
    disk {disk};
    meta-disk internal;
    on node-1 {{ address 10.99.0.1:7801; }}
    on node-2 {{ address 10.99.0.2:7801; }}
}}
"""


def make_volumes(node):
    """One by each way, on this node."""
    assert node.set(volumes(resource(disk=node.disk("agent", SIZE)))) == ""
    assert node.call("<create-metadata/>", "r0", 0) == ""
    file = node.folder / "hand.conf"
    file.write_text(BY_HAND.format(disk=node.disk("hand", SIZE)))
    run("drbdadm", "-c", str(file), "create-md", "--force", "hand")
    run("drbdadm", "-c", str(file), "up", "hand")
    return file


def states():
    return [line.split(" ds:")[1].split()[0]
            for line in pathlib.Path("/proc/drbd").read_text(encoding="ascii").splitlines()
            if " ds:" in line]


def acknowledge_at_once():
    """
    Have TCP delay no acknowledgement between the nodes: its 40 ms meet single writes by chance, and
    are twenty times what a write takes.
    """
    node = os.environ["LAB_NODE"]
    run("ip", "route", "replace", "10.99.0.0/24", "dev", "eth0", "src", f"10.99.0.{node}",
        "quickack", "1")
    assert "quickack 1" in run("ip", "route"), "acknowledgements are not delayed"


def compare_writes():
    """
    Single writes, each on both disks when it returns. The two devices take turns, so that what else
    the machine does meets both.
    """
    devices = [os.open(f"/dev/drbd{minor}", os.O_RDWR | os.O_DIRECT) for minor in (0, 1)]
    data = mmap.mmap(-1, BLOCK)
    data.write(os.urandom(BLOCK))

    def write(device, blocks):
        return timed(os.pwrite, device, data, next(blocks) * BLOCK)

    took = in_turn({name: functools.partial(write, device, itertools.cycle(range(SIZE // 2 * 16)))
                    for name, device in zip(("by the agent", "by hand"), devices)}, WRITES)
    for device in devices:
        os.close(device)
    for name, times in took.items():
        print(f"a write of {BLOCK >> 10} KiB, volume configured {name}: {spread(times)}")
    return Ratio(took["by the agent"], took["by hand"])


def follow_roles(told):
    """When drbdsetup itself tells a role, in order."""
    with subprocess.Popen(["drbdsetup", "events2", "r0"], stdout=subprocess.PIPE,
                          text=True) as process:
        for line in process.stdout:
            if line.startswith("change resource") and "role:" in line:
                told.append(time.perf_counter())
                if len(told) == CHANGES:
                    process.terminate()
                    return


def time_notifications(node):
    told, delays = [], []
    threading.Thread(target=follow_roles, args=(told,), daemon=True).start()
    with node.daemon.session() as session:
        session.rpc(f'<create-subscription xmlns="{NOTIFICATION}"/>')
        time.sleep(1)  # until drbdsetup listens
        for number in range(CHANGES):
            role = "secondary" if number % 2 == 0 else "primary"
            with subprocess.Popen(["drbdsetup", role, "0"]):  # which ends after the change is told
                while "volume-role-change" not in session.receive():
                    pass
                come = time.perf_counter()
            wait_for(lambda count=number: len(told) > count, "the change")
            delays.append(max(0, come - told[number]) * 1000)
    delays.sort()
    print(f"a change of role by NETCONF, after drbdsetup tells it: median "
          f"{statistics.median(delays):.1f} ms, p99 {delays[CHANGES * 99 // 100 - 1]:.1f} ms",
          flush=True)


def main():
    node = VolumeNode()
    node.start()
    acknowledge_at_once()
    file = make_volumes(node)
    if os.environ["LAB_NODE"] == "2":
        wait_for(lambda: (SHARE / "measured").exists(), "the other node", 900)
        node.stop()
        return
    node.until("peer/connection-state", "Connected")
    assert node.call(confirmed("primary", "use-local-data")) == ""
    run("drbdadm", "-c", str(file), "primary", "--force", "hand")
    wait_for(lambda: states() == ["UpToDate/UpToDate"] * 2, "the first synchronisation", 300)
    time_notifications(node)
    ratio = compare_writes()
    (SHARE / "measured").touch()
    node.stop()
    conclude("the agent's volume over the one by hand", ratio)


if __name__ == "__main__":
    main()
