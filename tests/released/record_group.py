"""Record the state folders of a device group of two, whose members have committed apart.

It needs root and corosync.

    NORIA_BUILD=build/release PYTHONPATH=tests/system \\
        /usr/bin/python3 tests/released/record_group.py FOLDER
"""

import pathlib
import shutil
import sys
import tempfile
from collections.abc import Iterable

from group_sync import edit, in_sync, no_server, server
from kit.group_orders import agree
from kit.networks import Network
from kit.nodes import Member
from kit.planned_moves import REBOOTED
from netconf import real

# libyang 2 and 3 print an identity differently, and only libyang 3 sorts lists.
UNSORTED = "<scheduler>rr</scheduler>" + "".join(real(f"198.51.100.{host}", 80)
                                                 for host in (30, 9, 200))


def commit(member: Member, configuration: str) -> None:
    reply = edit(member, configuration)
    assert "<ok/>" in reply, reply


def make_up_boot(*members: Member) -> None:
    """Otherwise a stored move would be read differently until this machine reboots."""
    for member in members:
        member.prefix = [*member.prefix, *REBOOTED, str(member.folder)]
        member.restart()
    in_sync(*members)


def share_unsorted(alpha: Member) -> None:
    """Commit schedulers, lists and a leaf-list that no later commit touches."""
    commit(alpha, server("unsorted", 5, more=UNSORTED))
    alpha.do("set", "--member", "bravo", "virtual-server", "unsorted", "scheduler", "sh")
    for user in ("zoe", "ann", "max"):
        alpha.do("set", "nacm", "groups", "group", "ops", "user-name", user)
    alpha.do("commit")


def send_traps_from_own_address(alpha: Member, bravo: Member) -> None:
    target = ("snmp-agent", "target", "manager")
    alpha.do("set", *target, "address", "127.0.0.1", "community", "example")
    for member in (alpha, bravo):
        alpha.do("set", "--member", member.name, *target, "source-address", member.address)
    alpha.do("commit", "--watch")


def send_traps_as_local_user(alpha: Member) -> None:
    """The target is shared, but its user is not. So bravo stores a reference to nothing."""
    alpha.do("set", "snmp-agent", "user", "ann", "password", "an example")
    alpha.do("set", "snmp-agent", "target", "secure", "address", "127.0.0.1", "user", "ann")
    alpha.do("commit")


def order_by_tag(alpha: Member, bravo: Member) -> None:
    """Each member gives an order for a tag. A commit then ends one of the drains."""
    entry = "set virtual-server tagged"
    alpha.commit(f"{entry} address 192.0.2.7:80 real-server 10.0.4.4:80",
                 *(f"{entry} real-server 10.0.4.{host}:80 tag {tag}"
                   for host, tag in ((1, "blue"), (2, "canary"), (3, "blue"))),
                 f"{entry} sorry-server 10.0.4.9:80 tag blue")
    alpha.do("call", "drain-tag", "tag", "blue", "timeout", "0", "reason", "release")
    bravo.do("override-weight", "--tag", "canary", "5")
    bravo.commit("delete virtual-server tagged real-server 10.0.4.3:80")
    bravo.commit(f"{entry} real-server 10.0.4.3:80 tag blue")


def work(alpha: Member, bravo: Member) -> None:
    """A member value, a placement and an order; then each side has commits that the other lacks."""
    make_up_boot(alpha, bravo)
    alpha.do("group", "link", "remove", "0")  # leaves a gap in the links' numbers
    share_unsorted(alpha)
    send_traps_from_own_address(alpha, bravo)
    send_traps_as_local_user(alpha)
    commit(alpha, server("web", 1, more="<scheduler>wrr</scheduler>") +
           server("old", 2, more=UNSORTED) + server("own", 3))
    commit(alpha, server("local", 6, more=real(bravo.address, 80)))  # the maintenance drains it
    alpha.do("set", "--member", "bravo", "virtual-server", "web", "description", "of bravo")
    alpha.do("set", "--member", "alpha", "virtual-server", "own")
    alpha.do("commit")
    alpha.do("drain", "--host", "198.51.100.11", "--reason", "new disk")
    # 'noria group maintenance' would wait for the drain, which does not end with null backends.
    bravo.do("call", "begin-maintenance", "force", "true", "reason", "new fan")
    order_by_tag(alpha, bravo)
    agree([alpha, bravo], {"198.51.100.11": "drain", bravo.address: "drain", "10.0.4.1": "drain",
                           "10.0.4.2": "override-weight"})
    bravo.stop()
    commit(alpha, server("web", 1, weight=5) + no_server("old"))
    alpha.do("set", "virtual-server", "tagged", "description", "commented")
    alpha.do("commit", "--comment", "apart on alpha")
    alpha.stop()
    commit(bravo.start(), server("web", 1, more="<scheduler>lc</scheduler>") + server("new", 4))
    bravo.do("set", "virtual-server", "new", "description", "commented")
    bravo.do("commit", "--comment", "apart on bravo")
    bravo.stop()


def copy_state(members: Iterable[Member], target: pathlib.Path) -> None:
    for member in members:
        # The last two files tie a member to its machine: any other one would be a clone.
        shutil.copytree(member.state, target / member.name, ignore=shutil.ignore_patterns(
            "ssh_host*", "host-keys", "*events", "group-machine", "group-interface"))


def main() -> None:
    target = pathlib.Path(sys.argv[1])
    shutil.rmtree(target, ignore_errors=True)
    with tempfile.TemporaryDirectory() as folder, Network(pathlib.Path(folder)) as network:
        members = network(2, links=2)
        work(*members)
        copy_state(members, target)


if __name__ == "__main__":
    main()
