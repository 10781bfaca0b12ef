"""Two guests that share a volume group by sanlock; one of them is lost, and the other takes over.

test_shared_storage_guests.py boots them with a disk (rig.py).
"""

import pathlib
import subprocess
import time

from netconf import wait_for
from rig import DISK, play_pair
from shared_storage import StorageNode, file_system, group, logical, storage
from volume import run

COMMON = "/srv/common"
HOSTS = "".join(f"<host><name>node-{number}</name><id>{number}</id></host>" for number in (1, 2))
SHARED = storage(f"<lock-manager>{HOSTS}</lock-manager>" + group(
    [DISK], logical("data", 40, file_system("ext4", COMMON)),
    more="<lock-type>sanlock</lock-type>"))
IO_TIMEOUT = 2  # seconds, in place of 10: others get the locks of a lost node after 8 times that
DEAD = 8 * IO_TIMEOUT + 60  # and the time of its watchdog


def start_sanlock():
    """Returns this guest, which has sanlock and no cluster."""
    node = StorageNode(shared=True, replicated=False)
    # wdmd 3.9 opens the watchdog at its start, and must be able to stop it again.
    run("modprobe", "softdog", "nowayout=0")
    for folder in ("/run/sanlock", "/run/wdmd"):
        pathlib.Path(folder).mkdir()
    run("wdmd")
    run("sanlock", "daemon")
    subprocess.run(["lvmlockd", "--gl-type", "sanlock", "--adopt", "1", "--sanlock-timeout",
                    str(IO_TIMEOUT)], check=True, stdout=subprocess.DEVNULL,
                   stderr=subprocess.DEVNULL)
    return node


def refuse(first, second):
    assert second.set(SHARED, 200) == ""
    second.store(f"{COMMON}/file", "written by node-2")
    refusal = first.set(SHARED, 200)
    assert "vg/data is in use on node-2" in refusal, refusal
    assert f"ends its locks {DEAD} seconds after the loss" in refusal, refusal


def take_over(first, second):
    second.lose_power()
    lost = time.monotonic()
    error = first.set(SHARED, 200)
    assert error == "", error
    [fault] = first.look("fault")
    assert fault.startswith("vg/data is locked by node-2, which is lost. "), fault
    wait_for(lambda: "not-as-configured" in first.storage_alarms(), "the alarm")
    assert time.monotonic() - lost < DEAD
    wait_for(lambda: first.mounted(COMMON) == "ext4", "the volume", DEAD + 60)
    assert time.monotonic() - lost > DEAD - 3 * IO_TIMEOUT
    assert first.text(f"{COMMON}/file") == "written by node-2"
    first.shows("logical-volume/exclusive-holder", "node-1")
    wait_for(lambda: "not-as-configured" not in first.storage_alarms(), "the alarm to clear")


if __name__ == "__main__":
    play_pair(start_sanlock(), (refuse, take_over), "sanlock client log_dump", seconds=230)
