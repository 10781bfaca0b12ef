"""What a commit by a private candidate costs, beside 10,000 virtual servers and without the disk.

The last line is 'ratio R': the median edit-config and commit of one leaf by a private candidate,
over that by the shared one, as in commit_scale.py. Other private candidates have edits meanwhile.
"""

import statistics
import tempfile

from commit_scale import BLOCK, LARGE, MEMORY, ROUNDS, Changer, Merger, edit, local, start
from netconf import server, servers
from pairs import Ratio, conclude, in_turn, show, spread

PRIVATE = "<capability>urn:ietf:params:netconf:capability:private-candidate:1.0</capability>"
OTHERS = 30
GOAL = 1.2


def block(changer):
    """The median time of some commits."""
    for _ in range(BLOCK):
        changer.change()
    changer.check()
    return statistics.median(changer.took[-BLOCK:])


def compare(kind, daemon):
    changers = {"private": kind(local(daemon, PRIVATE), LARGE),
                "shared": kind(local(daemon), LARGE)}
    changers["private"].round = LARGE // 2  # other virtual servers than the shared one's
    took = in_turn({name: lambda changer=changer: block(changer)
                    for name, changer in changers.items()}, ROUNDS // BLOCK, warm_up=1)
    for name, seconds in took.items():
        print(f"{kind.__name__}, {name} candidate: {spread(seconds)}")
    return Ratio(took["private"], took["shared"])


def main():
    with tempfile.TemporaryDirectory(prefix="noria-bench.", dir=MEMORY) as folder:
        daemon, _, _ = start(folder, LARGE)
        try:
            others = [local(daemon, PRIVATE) for _ in range(OTHERS)]
            for number, client in enumerate(others):
                client.ask(client.message(edit(servers(server("draft", mark=number + 1)))))
            show("a commit that merges, private over shared", compare(Merger, daemon), GOAL)
            ratio = compare(Changer, daemon)
        finally:
            daemon.stop()
    conclude("an edit and its commit, private over shared", ratio, GOAL)


if __name__ == "__main__":
    main()
