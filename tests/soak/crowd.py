"""All clients of the table at once, each on a thread of its own."""

import collections
import logging
import threading
import time
import traceback

import paramiko

from clients import CLIENTS
from netconf import RpcError, wait_for

# The agent refuses a client, or is away.
REFUSALS = (OSError, EOFError, RpcError, paramiko.SSHException)
PATIENCE = 240

logging.getLogger("paramiko").setLevel(logging.CRITICAL)  # refusals are counted here


class Crowd:
    """Clients that take turns until the end of the 'with' block."""

    def __init__(self, place):
        self.place = place
        self.turns = collections.Counter()
        self.refused = collections.Counter()
        self.last_refusal = {}
        self.faults = []
        self.threads = [threading.Thread(target=self.serve, args=(function, number), daemon=True)
                        for count, function in CLIENTS for number in range(1, count + 1)]

    def __enter__(self):
        self.place.over.clear()
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *exc):
        self.place.over.set()
        end = time.monotonic() + PATIENCE
        for thread in self.threads:
            thread.join(max(0, end - time.monotonic()))
            assert not thread.is_alive(), "a client has not ended"
        if not exc[0]:
            self.check()

    def serve(self, function, number):
        """One client: turn after turn."""
        name = function.__name__
        while not self.place.over.is_set():
            try:
                function(self.place, number)
                self.turns[name] += 1
                self.place.over.wait(self.place.rest)
            except REFUSALS as refusal:
                self.refused[name] += 1
                self.last_refusal[name] = repr(refusal)
                self.place.over.wait(self.place.rest / 4)
            except Exception:  # pylint: disable=broad-except  # shown by check()
                self.faults.append(f"{name}: {traceback.format_exc()}")
                return

    def check(self):
        """Fail if a client was given a wrong answer, or the agent has ended."""
        assert not self.faults, "\n".join(self.faults)
        process = self.place.daemon.process
        assert not process or process.poll() is None, \
            f"noriad ended with status {process.returncode}:\n{self.place.daemon.log()[-6000:]}"

    def wait_for_turns(self):
        """Until every kind of client has had another turn, whatever went wrong before."""
        before = dict(self.turns)

        def missing():
            self.check()
            return [function.__name__ for _, function in CLIENTS
                    if self.turns[function.__name__] <= before.get(function.__name__, 0)]
        try:
            wait_for(lambda: not missing(), "a turn of each client", PATIENCE)
        except AssertionError as error:
            late = {name: self.last_refusal.get(name) for name in missing()}
            raise AssertionError(f"{error}; without a turn, with their last refusals: {late}") \
                from error
