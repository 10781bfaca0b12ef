"""Plays one change with a watched commit under a client, and says what has come of it.

The law: no slip leaves clients unserved for more than five seconds, unless the preview has named
that loss.
"""

import concurrent.futures
import re
import shlex
import threading
import time

import cli
from netconf import RpcError, wait_for

LONGEST_GAP = 5
NAMED, STOPPED, KEPT = "named by the preview", "refused or rolled back", "kept"


class Operator:
    """The two ways to an agent. The methods return what XML-RPC can carry."""

    daemon, prefix = None, ()

    def type(self, line):
        done = cli.noria(self.daemon, *shlex.split(line), prefix=self.prefix)
        return done.status, done.out + done.err

    def send(self, request):
        with self.daemon.session(timeout=150) as session:
            try:
                return 0, session.rpc(request)
            except RpcError as error:
                return 1, error.message


def must(operator, line):
    status, text = operator.type(line)
    assert status == 0, f"{line}: {text}"
    return text


def find_longest_gap(is_served, end):
    """A service that is down at the end gets the time to break the law."""
    last, longest, served = time.monotonic(), 0, True
    while not end.wait(0.1) or (not served and longest <= LONGEST_GAP):
        served = is_served()
        longest = max(longest, time.monotonic() - last)
        last = time.monotonic() if served else last
    return longest


def commit_under_client(operator, is_served, by_netconf):
    end = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        gap = pool.submit(find_longest_gap, is_served, end)
        try:
            status, text = operator.send(
                '<commit><watch xmlns="urn:noria:yang:noria-history">true</watch></commit>'
            ) if by_netconf else operator.type("commit --watch")
            time.sleep(1)
        finally:
            end.set()
    return STOPPED if status else KEPT, gap.result(), text


def play(operator, is_served, lines, agrees=False):
    """Return the outcome, the longest gap in seconds, and the agent's words. Then undo the change.

    The operator stops at a loss that the preview names, unless `agrees`. Changes with an odd
    number of characters are committed by NETCONF.
    """
    wait_for(lambda: is_served() and operator.type("group")[0] == 0, "a healthy pair", 120, 0.5)
    revision = max(map(int, re.findall(r"^ *(\d+) ", must(operator, "history"), re.M)))
    try:
        for line in lines.split("; "):
            must(operator, line)
        _, preview = operator.send('<preview-commit xmlns="urn:noria:yang:noria-preview"/>')
        if "<loss>true" in preview and not agrees:
            return NAMED, 0, " ".join(re.findall("<text>(.*?)<", preview))
        return commit_under_client(operator, is_served, len(lines) % 2)
    finally:
        must(operator, f"rollback {revision}")
        must(operator, "commit")


def check_slip(operator, is_served, lines):
    outcome, gap, text = play(operator, is_served, lines)
    print(f"{lines}: {outcome}, longest gap {gap:.1f} s: {text}")
    assert outcome != KEPT and gap <= LONGEST_GAP, (outcome, gap, text)


def check_harmless(operator, is_served, lines):
    outcome, gap, text = play(operator, is_served, lines)
    assert outcome == KEPT and gap <= LONGEST_GAP, (outcome, gap, text)
