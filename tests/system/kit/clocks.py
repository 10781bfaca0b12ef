"""Give an agent a clock of its own."""

import datetime
import pathlib

YEAR = 365 * 86400


def own_clock(daemon):
    """Restart a daemon with a clock of its own. Returns the function that sets its offset."""
    library, = pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")
    file = daemon.folder / "offset"

    def step(seconds):
        file.with_suffix(".new").write_text(f"{seconds:+}\n")
        file.with_suffix(".new").rename(file)

    step(0)
    daemon.stop()
    daemon.prefix = [*daemon.prefix, "env", f"LD_PRELOAD={library}", "DONT_FAKE_MONOTONIC=1",
                     f"FAKETIME_TIMESTAMP_FILE={file}", "FAKETIME_NO_CACHE=1",
                     "FAKETIME_FORCE_MONOTONIC_FIX=0", "NO_FAKE_STAT=1"]
    daemon.start()
    return step


def seconds_of(text):
    return datetime.datetime.fromisoformat(text).timestamp()
