"""Record the state folders of a pair while a planned move is under way.

It needs root, corosync and keepalived.

    NORIA_BUILD=build/release PYTHONPATH=tests/system \\
        /usr/bin/python3 tests/released/record_move.py FOLDER
"""

import pathlib
import shutil
import sys
import tempfile

from kit.nodes import ADDRESS, Member
from kit.pairs import directors, instance
from kit.planned_moves import wait_for_leaf
from netconf import wait_for
from record_group import copy_state, make_up_boot

CHECK = "health delay-loop 300ms retry 0 check port tcp"


def work(alpha: Member, bravo: Member) -> None:
    """No IPVS counts connections here, so the drain of alpha's real server keeps the move open.

    Nothing listens on port 25. The move stores that virtual server's name, to excuse its fault.
    """
    make_up_boot(alpha, bravo)
    alpha.start_service()
    bravo.start_service()
    alpha.commit(*(f"set virtual-server web address {ADDRESS}:80 real-server {one.address}:80"
                   for one in (alpha, bravo)),
                 f"set virtual-server web {CHECK}", *instance("web", 51, ADDRESS))
    alpha.comes_to_serve()
    bravo.wait_until("ready", alpha)
    alpha.commit(f"set virtual-server mail address {ADDRESS}:25 real-server {bravo.address}:25",
                 f"set virtual-server mail {CHECK}")
    wait_for(lambda: all("quorum-lost" in one.alarms() for one in (alpha, bravo)), "the fault")
    alpha.do("call", "begin-maintenance", "reason", "new fan")
    wait_for_leaf(alpha, "move/draining", "true")
    alpha.stop()
    bravo.stop()


def main() -> None:
    target = pathlib.Path(sys.argv[1])
    shutil.rmtree(target, ignore_errors=True)
    with tempfile.TemporaryDirectory() as folder, directors(pathlib.Path(folder)) as members:
        work(*members)
        copy_state(members, target)


if __name__ == "__main__":
    main()
