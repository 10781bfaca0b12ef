"""How the rig waits, and how it gives up."""

import time

PATIENCE = 120  # seconds


class NoEffect(Exception):
    """A set-up or an event did not take effect."""


def need(condition, what):
    if not condition:
        raise NoEffect(what)


def wait(condition, what, seconds=PATIENCE, pause=0.1):
    deadline = time.monotonic() + seconds
    while not (found := condition()):
        need(time.monotonic() < deadline, f"waited {seconds} s for {what}")
        time.sleep(pause)
    return found


def sleep_until(moment):
    time.sleep(max(0, moment - time.monotonic()))
