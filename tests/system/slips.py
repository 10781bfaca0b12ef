"""Commits one change by NETCONF under a client, with both settings of commit-policy.

The law: no slip leaves clients unserved for more than five seconds, unless the manual names its
cost. A change is a list of commands. Those before '=>' prepare it, and are committed unguarded.
"""

import concurrent.futures
import re
import shlex
import threading
import time

import cli
from netconf import RpcError, wait_for

STAYS = re.compile(r"Virtual server \S+ \S+ port \d+ stays [^.]+\.")  # the note on a deleted server
LONGEST_GAP = 5
STOPPED, KEPT = "refused or rolled back", "kept"
POLICY = "set commit-policy watch true refuse-loss true"
ACCEPT = '<accept-loss xmlns="urn:noria:yang:noria-history">true</accept-loss>'
UNGUARDED = "commit --no-watch --accept-loss"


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


def commit_under_client(operator, is_served, inputs):
    end = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        gap = pool.submit(find_longest_gap, is_served, end)
        try:
            status, text = operator.send(f"<commit>{inputs}</commit>")
            time.sleep(1)
        finally:
            end.set()
    return STOPPED if status else KEPT, gap.result(), text


def play(operator, is_served, lines, inputs=""):
    """Return the outcome, the longest gap in seconds, and the agent's words. Then undo it all."""
    wait_for(lambda: is_served() and operator.type("group")[0] == 0, "a healthy pair", 120, 0.5)
    revision = max(map(int, re.findall(r"^ *(\d+) ", must(operator, "history"), re.M)))
    first, _, change = lines.rpartition(" => ")
    try:
        for line in [POLICY, *filter(None, first.split("; ")), UNGUARDED]:
            must(operator, line)
        wait_for(is_served, "the prepared service", 60, 0.2)
        time.sleep(3 * bool(first))  # for the first results of its checks
        for line in change.split("; "):
            must(operator, line)
        outcome, gap, text = commit_under_client(operator, is_served, inputs)
        if outcome == KEPT:
            text = "".join(re.findall("<note>(.*?)<", operator.send(
                '<get><filter><last-rollback xmlns="urn:noria:yang:noria-history"/></filter></get>'
            )[1]))
        print(f"{lines}: {outcome}, longest gap {gap:.1f} s: {text}")
        return outcome, gap, text
    finally:
        must(operator, f"rollback {revision}")
        must(operator, "commit --no-watch")


def check_slip(operator, is_served, lines):
    outcome, gap, text = play(operator, is_served, lines)
    assert outcome == STOPPED and gap <= LONGEST_GAP, (outcome, gap, text)


def check_harmless(operator, is_served, lines):
    outcome, gap, text = play(operator, is_served, lines)
    assert outcome == KEPT and gap <= LONGEST_GAP, (outcome, gap, text)
    assert not text or STAYS.fullmatch(text), text
