"""Moves guests from a full processor to one that is idle, or has fewer busy guests.

The lab ties each guest to one processor, which makes it four times as fast. But the rigs of a run
often keep their first nodes busy at the same time, and these may share a processor.
"""

import contextlib
import os
import random
import time
from pathlib import Path

PERIOD = 0.4  # seconds, on average
FULL, IDLE = 0.1, 0.45  # idle shares of a processor's time
BUSY = 0.3  # the share of the time in which the kernel of a busy guest runs, or waits to run
SEARCHES_EVERY = 5  # periods between two searches for guests


def list_threads(process):
    with contextlib.suppress(OSError):
        return os.listdir(f"/proc/{process}/task")
    return []


def read_words(path):
    with contextlib.suppress(OSError):
        return Path(path).read_text().split()
    return []


def list_children(process):
    return [child for thread in list_threads(process)
            for child in read_words(f"/proc/{process}/task/{thread}/children")]


def find_guests(process):
    """The kernels among the descendants of a process."""
    if read_words(f"/proc/{process}/comm") == ["linux.uml"]:
        return [process]
    return [guest for child in list_children(process) for guest in find_guests(child)]


def read_idle_seconds():
    """By processor. Programs with a low priority give way, so their time counts as idle."""
    rows = {row[0]: row for row in map(str.split, Path("/proc/stat").read_text().splitlines())}
    return {number: (int(nice) + int(idle)) / os.sysconf("SC_CLK_TCK")
            for number in os.sched_getaffinity(0)
            for _, _, nice, _, idle, *_ in [rows[f"cpu{number}"]]}


def read_use(guest):
    """A kernel's processor, and the seconds that it has run or waited to run."""
    fields, nanoseconds = (read_words(f"/proc/{guest}/{name}") for name in ("stat", "schedstat"))
    return int(fields[38]) if fields else None, sum(map(int, nanoseconds[:2])) / 1e9


def move(guest, processor):
    """Each process of the guest is a child of its kernel."""
    for task in [*list_threads(guest), *list_children(guest)]:
        with contextlib.suppress(OSError):
            os.sched_setaffinity(int(task), {processor})


def balance_once(guests):
    idle, used = read_idle_seconds(), {guest: read_use(guest)[1] for guest in guests}
    seconds = random.uniform(0.5, 1.5) * PERIOD  # or two runs would move their guests in step
    time.sleep(seconds)
    shares = {number: (now - idle[number]) / seconds for number, now in read_idle_seconds().items()}
    demands = {number: {} for number in shares}
    for guest in guests:
        processor, now = read_use(guest)
        if processor in demands and now > used[guest]:
            demands[processor][guest] = (now - used[guest]) / seconds
    busy = {number: sum(one > BUSY for one in demands[number].values()) for number in shares}
    order = sorted(shares, key=lambda number: (max(shares[number], FULL), -busy[number]))
    source, target = order[0], order[-1]
    if shares[source] < FULL and demands[source] and (
            shares[target] > IDLE or busy[source] > busy[target] + 1):
        move(random.choices(list(demands[source]), list(demands[source].values()))[0], target)


def balance():
    """Run for ever, and care for the guests that this process has started."""
    while True:
        guests = find_guests(os.getpid())
        for _ in range(SEARCHES_EVERY):
            balance_once(guests)
