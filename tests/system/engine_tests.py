"""
Which engine a system test is about. The long tier runs these tests on Debian 13.

    engine_tests.py RESULTS     count the passed tests of each engine and release (results.py)
"""

import collections
import pathlib
import platform
import re
import sys

# The words with which the names of an engine's files begin, after 'test_'.
FILES = {
    "Heartbeat": "cluster_heartbeat group_heartbeat",
    "pacemaker": "cluster group_cluster import_cib import_cluster twin_cluster",
    "DRBD": "volume import_volume rename_volume",
    "LVM": "shared_storage storage_data storage_status group_storage import_storage",
    "Slurm": "compute group_compute",
    "BGP": "announce readiness_routes",
    "nftables": "nftables firewalls",
    "IPVS": "ipvs adoption bind_address connections directors drains drift gone_servers "
            "group_drains groups hashing health_traffic health_way readiness_addresses "
            "readiness_directors rename_traffic serving settings sorry_servers statistics steered "
            "traffic unanswered",
    "keepalived": "vrrp failover group_vrrp import keepalived_mib readiness",
    "device group": "group_commit group_conflicts group_members group_merge group_orders "
                    "group_repair group_status group_systemd",
}


def engine_of(test):
    """The first engine that claims the file of a test's name, or None."""
    file = test.partition("::")[0].rpartition("/")[2]
    return next((engine for engine, words in FILES.items()
                 if re.match(rf"test_({'|'.join(words.split())})[_.]", file)), None)


def count_passed(results, own_release):
    """The number of cases by engine and release. A case counts once, also if two builds ran it."""
    passed = set(re.findall(r"^(?:ok|again)\t(bookworm|trixie|).*?/(test_\w+\.py::.*)", results,
                            re.M))
    return collections.Counter((engine_of(test), release or own_release)
                               for release, test in passed if engine_of(test))


def main(path):
    own_release = platform.freedesktop_os_release().get("VERSION_CODENAME", "here")
    counts = count_passed(pathlib.Path(path).read_text(), own_release)
    releases = sorted({release for _, release in counts})
    print(" " * 14 + "".join(f"{release:>10}" for release in releases))
    for engine in sorted(FILES, key=str.lower):
        print(f"{engine:14}" + "".join(f"{counts[engine, release]:10}" for release in releases))


if __name__ == "__main__":
    main(sys.argv[1])
