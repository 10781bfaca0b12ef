"""The engines that the marker 'engine' may name. CI runs their tests on Debian 13."""

import collections
import platform

ENGINES = ("BGP", "device group", "DRBD", "Heartbeat", "IPVS", "keepalived", "LVM", "nftables",
           "pacemaker", "Slurm")


def engine_of(item):
    """The engine that a test's marker names, or ''."""
    marker = item.get_closest_marker("engine")
    if not marker:
        return ""
    if len(marker.args) != 1 or marker.args[0] not in ENGINES:
        raise ValueError(f"{item.nodeid}: the marker 'engine' takes one of {', '.join(ENGINES)}")
    return marker.args[0]


def count_passed(engines, own_release):
    """The number of cases by engine and release. A case counts once, also if two builds ran it."""
    passed = {(engine, "trixie" if name.startswith("trixie-") else own_release,
               name.partition("/")[2]) for name, engine in engines.items() if engine}
    return collections.Counter((engine, release) for engine, release, _ in passed)


def table(engines):
    """The lines that count tests, from the engine of each by its name; none without an engine."""
    own_release = platform.freedesktop_os_release().get("VERSION_CODENAME", "here")
    counts = count_passed(engines, own_release)
    releases = sorted({release for _, release in counts})
    rows = [f"{engine:14}" + "".join(f"{counts[engine, release]:10}" for release in releases)
            for engine in ENGINES]
    return [" " * 14 + "".join(f"{release:>10}" for release in releases), *rows] if counts else []
