"""What a task of Ansible costs that names one virtual server, beside 10,000 and beside 100.

The agents have the null backend. The times are those that Ansible measures for each task, without
its own start. The last line is 'ratio R': the worst of the ratios of all kinds of tasks.
"""

import datetime
import itertools
import json
import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from commit_scale import LARGE, SMALL  # noqa: E402
from daemon import PERMIT_ADMIN, Daemon, make_user  # noqa: E402
from pairs import Ratio, conclude, show, spread  # noqa: E402
from playbooks import fleet_player, host, play_of  # noqa: E402
from scale import scaled  # noqa: E402
from varied import HEAVIEST, configuration, endpoint, virtual  # noqa: E402

ROUNDS = scaled(7, 1)


def tasks(weight):
    """Each kind of task once. The first two change the weight."""
    def config(state, weight, **keywords):
        one = virtual(7)
        server = {"name": one.name, "address": endpoint(one.address, one.port),
                  "real-server": [{"address": endpoint(*one.reals[0][:2]),
                                   "weight": HEAVIEST + weight}]}
        return {"noria.noria.config": {"state": state, "config": {"virtual-server": [server]}},
                "diff": True, **keywords}
    return {"merged": config("merged", weight), "replaced": config("replaced", weight + 1),
            "unchanged": config("replaced", weight + 1),
            "check": config("merged", weight, check_mode=True),
            "gathered": config("gathered", weight)}


def measure(folder, daemons):
    """The seconds of each round, by kind of task and size."""
    play = fleet_player(folder, {"directors": {
        f"n{size}": {**host(folder, "127.0.0.1", 22), "ansible_connection": "local",
                     "noria_port": daemon.ssh_port} for size, daemon in daemons.items()}},
        ANSIBLE_STDOUT_CALLBACK="ansible.posix.json")
    steps = [{"name": f"{kind} {size}", "delegate_to": f"n{size}", **task}
             for number in range(ROUNDS + 1) for kind, task in tasks(2 + 2 * number).items()
             for size in list(daemons)[::-1 if number % 2 else 1]]
    took = {}
    for step in json.loads(play([play_of(steps, f"n{SMALL}")]))["plays"][0]["tasks"]:
        kind = step["task"]["name"].split()[0]
        assert step["hosts"][f"n{SMALL}"]["changed"] == (kind not in ("unchanged", "gathered"))
        start, end = (datetime.datetime.fromisoformat(step["task"]["duration"][each])
                      for each in ("start", "end"))
        took.setdefault(step["task"]["name"], []).append((end - start).total_seconds())
    return {task: times[1:] for task, times in took.items()}  # the first round fills the cache


def main():
    with tempfile.TemporaryDirectory() as path:
        folder, daemons = pathlib.Path(path), {}
        user = make_user(folder)
        try:
            for size in (SMALL, LARGE):
                (folder / str(size)).mkdir()
                daemon = daemons[size] = Daemon(folder / str(size), null="all")
                daemon.config.write_text(daemon.default_configuration(user) + PERMIT_ADMIN
                                         + configuration(size))
                daemon.start()
            took = measure(folder, daemons)
        finally:
            for daemon in daemons.values():
                daemon.stop()
    for kind, size in itertools.product(tasks(0), daemons):
        print(f"{kind} beside {size}: {spread(took[f'{kind} {size}'])}")
    ratios = [show(kind, Ratio(took[f"{kind} {LARGE}"], took[f"{kind} {SMALL}"]))
              for kind in tasks(0)]
    conclude("the worst kind of task", max(ratios, key=lambda ratio: ratio.median), most=2)


if __name__ == "__main__":
    main()
