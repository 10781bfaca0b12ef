"""Which engine a system test is about. The default tier runs these tests on Debian 13."""

import collections
import platform
import re

# The words with which the names of an engine's files begin, after 'test_'.
FILES = {
    "Heartbeat": "cluster_heartbeat group_heartbeat",
    "pacemaker": "cluster group_cluster import_cib import_cluster twin_cluster",
    "DRBD": "volume import_volume rename_volume",
    "LVM": "shared_storage storage_data storage_status group_storage import_storage",
    "Slurm": "compute group_compute",
    "BGP": "announce readiness_routes",
    "nftables": "nftables firewalls",
    "IPVS": "ipvs adoption bind_address checked_sorry_traffic connections directors drains drift "
            "gone_servers group_drains groups hashing health_traffic health_way "
            "readiness_addresses readiness_directors rename_traffic serving settings "
            "sorry_servers statistics steered traffic unanswered",
    "keepalived": "vrrp failover group_vrrp import keepalived_mib readiness",
    "device group": "group_commit group_conflicts group_members group_merge group_orders "
                    "group_repair group_status group_systemd",
}


def engine_of(test):
    """The first engine that claims the file of a test's name, or None."""
    file = test.partition("::")[0].rpartition("/")[2]
    return next((engine for engine, words in FILES.items()
                 if re.match(rf"test_({'|'.join(words.split())})[_.]", file)), None)


def count_passed(names, own_release):
    """The number of cases by engine and release. A case counts once, also if two builds ran it."""
    passed = {("trixie" if name.startswith("trixie-") else own_release, name.partition("/")[2])
              for name in names}
    return collections.Counter((engine_of(test), release)
                               for release, test in passed if engine_of(test))


def table(names):
    """The lines that count the tests of these names; none if no test is of an engine."""
    counts = count_passed(names, platform.freedesktop_os_release().get("VERSION_CODENAME", "here"))
    releases = sorted({release for _, release in counts})
    rows = [f"{engine:14}" + "".join(f"{counts[engine, release]:10}" for release in releases)
            for engine in sorted(FILES, key=str.lower)]
    return [" " * 14 + "".join(f"{release:>10}" for release in releases), *rows] if counts else []
