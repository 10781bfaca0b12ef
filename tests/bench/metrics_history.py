"""The history of metrics: what sampling and keeping cost, in percent of a core.

Two agents sample the health of 5,000 virtual servers every second, one of them with a history of
15,000 series, and are watched in the same periods. The last line is 'ratio R': the part of a core
that this agent and noria-history take together. It keeps 30 samples and then writes them to the
files, as it does in 5 minutes with the usual interval of 10 seconds; each period gets its share of
that work. Fails if keeping takes more than a quarter of a core.
"""

import contextlib
import os
import pathlib
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon, free_port  # noqa: E402
from health import Listener, check, health  # noqa: E402
from metrics import METRICS  # noqa: E402
from netconf import server, servers, wait_for  # noqa: E402
from pairs import PAIRS, Ratio, conclude  # noqa: E402
from scale import meets, scaled  # noqa: E402
from usage import processor_time  # noqa: E402

HISTORY = "urn:noria:yang:noria-metrics-history"
SERVERS, SERIES, WATCHED, MOST = scaled(5000, 20), 3, scaled(30, 2), 0.25
TICKS = os.sysconf("SC_CLK_TCK")
SELDOM = "<delay-loop>3600</delay-loop>"


def spent(daemon):
    """Seconds of processor time of the agent, and of its processes that run or have ended."""
    fields = pathlib.Path(f"/proc/{daemon.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
    return processor_time(daemon.process.pid) + (int(fields[13]) + int(fields[14])) / TICKS


def tell(what, seconds):
    """The part of a core that something took."""
    print(f"metrics-history: {what}: {100 * seconds / WATCHED:.1f} % of a core", flush=True)
    return seconds / WATCHED


def has_ended(daemon):
    """Whether the program that keeps the history has."""
    return subprocess.run(["pgrep", "-P", str(daemon.process.pid), "noria-history"], check=False,
                          capture_output=True).returncode == 1


@contextlib.contextmanager
def sampling(up):
    """An agent that samples, and a session. Without a reader, it would skip the virtual servers."""
    reader = f"<openmetrics><enabled>true</enabled><port>{free_port()}</port></openmetrics>"
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder, null="all").start()
        try:
            with daemon.session(timeout=300) as session:
                session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>1</interval>'
                            f"</sampling>{reader}</metrics>" + servers("".join(
                                server(f"s{i:04}", health(SELDOM + check("tcp")) + up.real(),
                                       f"10.0.{i >> 8}.{i & 255}", 80) for i in range(SERVERS))))
                yield daemon, session
        finally:
            daemon.stop()


def period(*daemons):
    """The processor time of each agent in the same period."""
    before = [spent(daemon) for daemon in daemons]
    time.sleep(WATCHED / PAIRS)  # the time that is measured
    return [spent(daemon) - seconds for daemon, seconds in zip(daemons, before)]


def main():
    up = Listener()
    with sampling(up) as (plain, _), sampling(up) as (daemon, session):
        session.set(f'<metrics-history xmlns="{HISTORY}"><enabled>true</enabled>'
                    "<metric>virtual-server-*</metric><archive><resolution>10</resolution>"
                    "<period>3600</period></archive><archive><resolution>60</resolution>"
                    "<period>86400</period></archive></metrics-history>")
        files = daemon.state / "metrics-history" / "virtual-server"
        wait_for(lambda: len(list(files.glob("*.rrd"))) == SERVERS, "all files", 120)
        alone, kept = zip(*(period(plain, daemon) for _ in range(PAIRS)))
        before = spent(daemon)
        session.set(f'<metrics-history xmlns="{HISTORY}"><enabled>false</enabled>'
                    "</metrics-history>")
        wait_for(lambda: has_ended(daemon), "the files to be written")
        writing = spent(daemon) - before
    kept = [seconds + writing / PAIRS for seconds in kept]
    sampled = tell(f"{SERVERS * SERIES} series sampled each second", sum(alone))
    keeping = tell("the same, and kept", sum(kept)) - sampled
    assert meets(keeping < MOST), f"keeping takes {100 * keeping:.0f} % of a core"
    conclude("metrics-history: sampled and kept, of one core",
             Ratio(kept, [WATCHED / PAIRS] * PAIRS))


if __name__ == "__main__":
    main()
