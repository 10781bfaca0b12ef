"""What goes wrong on the node while clients are at work: a table, a function each."""

import errno
import os
import resource
import signal

from footprint import COMPANIONS, descriptors
from netconf import wait_for
from processes import children


def full_disk(place, crowd):
    """No space is left under the state folder until a commit has been refused for that."""
    filler = place.disk / "filler"

    def refused():
        with open(filler, "ab", buffering=0) as file:
            try:
                while file.write(bytes(4096)):
                    pass
            except OSError:
                pass
        crowd.check()
        return any("No space left" in text for text in crowd.last_refusal.values())
    crowd.last_refusal.clear()
    try:
        wait_for(refused, "a commit to be refused because the disk is full", 120)
    finally:
        filler.unlink()


def few_descriptors(place, crowd):
    """The agent may open hardly more than it has open, until that has kept it from something."""
    pid = place.daemon.process.pid
    before = resource.prlimit(pid, resource.RLIMIT_NOFILE)
    limit = before[0]
    met = place.daemon.log().count(os.strerror(errno.EMFILE))

    def used_up():
        nonlocal limit
        limit = min(limit, descriptors(pid) + 1)  # clients may have left meanwhile
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (limit, before[1]))
        crowd.check()
        return place.daemon.log().count(os.strerror(errno.EMFILE)) > met
    try:
        wait_for(used_up, "the agent to run out of descriptors", 120)
    finally:
        resource.prlimit(pid, resource.RLIMIT_NOFILE, before)


def killed_companions(place, crowd):
    """Each process without rights is killed, and the agent starts another one."""
    agent = place.daemon.process.pid
    for name in COMPANIONS:
        [before] = children(agent, name)
        os.kill(before, signal.SIGKILL)

        def another(name=name, before=before):
            crowd.check()
            return any(pid != before for pid in children(agent, name))
        wait_for(another, f"another {name}", 120)


TROUBLES = (full_disk, few_descriptors, killed_companions)
