"""The memory of the 35,000 health checks of 10,000 varied virtual servers, between their runs.

It is what the agent takes with the checks, less what it takes when each virtual server disables
them. So their configuration does not count. The last line is 'ratio R': the memory with the checks,
before their first run, over that without.
"""

import functools
import pathlib
import re
import statistics
import tempfile
import time

from commit_scale import LARGE, MEMORY
from daemon import Daemon
from pairs import Ratio, conclude, in_turn
from varied import configuration, virtual
from verdict import wait_until_well

CHECKS = sum(len(virtual(number).reals) for number in range(LARGE) if virtual(number).check)


def resident(text: str, checks: int, passing: bool = False) -> float:
    """The MiB of an agent that has started with a configuration."""
    with tempfile.TemporaryDirectory(prefix="noria-bench.", dir=MEMORY) as folder:
        daemon = Daemon(pathlib.Path(folder), null="all")
        daemon.config.write_text(daemon.default_configuration() + text)
        daemon.start()
        try:
            with daemon.session() as session:
                if passing:
                    wait_until_well(session)
                engine = session.data("get", '<filter type="subtree"><health-engine xmlns='
                                             '"urn:noria:yang:noria-health"/></filter>')
            assert f"<checks>{checks}</checks>" in engine, engine
            time.sleep(0.5)  # the agent gives memory back after a reply
            status = pathlib.Path(f"/proc/{daemon.process.pid}/status").read_text(encoding="ascii")
            return int(status.split("RssAnon:")[1].split()[0]) / 1024
        finally:
            daemon.kill()


def main() -> None:
    varied = configuration(LARGE)
    waiting = varied.replace("<delay-loop>", "<warmup>86400</warmup><delay-loop>")
    disabled = waiting.replace("<warmup>", "<enabled>false</enabled><warmup>")
    passing = re.sub("<tcp/>|<http>.*?</http>", "<on/>", waiting).replace(">86400</warmup>",
                                                                          ">0</warmup>")
    found = in_turn({"before their first run": functools.partial(resident, waiting, CHECKS),
                     "after a run has passed": functools.partial(resident, passing, CHECKS, True),
                     "disabled": functools.partial(resident, disabled, 0)})
    without = found.pop("disabled")
    for what, sizes in found.items():
        print(f"{CHECKS} checks {what}: "
              f"{statistics.median(sizes) - statistics.median(without):.1f} MiB")
    conclude("the agent with those checks, over without",
             Ratio(found["before their first run"], without))


if __name__ == "__main__":
    main()
