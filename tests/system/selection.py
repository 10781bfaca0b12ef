"""
A plug-in of pytest: which tests a run takes. tests/README.md has the rule for the tiers.

With --plan, no test runs. The chosen tests are sorted into a queue for each build and each place,
and tools/check starts runs that work through these queues (work_queue.py).
"""

import hashlib
import pathlib
import re

import slow_tests
import work_queue
from engine_tests import engine_of

# So many named cases join the long tier; a file with a guest of its own counts as one.
NAMED_SHARE = 2
# One in so many test functions of each file runs under AddressSanitizer. A sanitized program takes
# several times as long in a guest.
SAMPLE = {"host": 5, "guests": 5, "lab": 12}
# The only file that the short tier also runs under AddressSanitizer.
SANITIZED_IN_SHORT = "test_wires.py"
# In these files, threads share most: the trees of libyang, snapshots, the journal.
THREADED = {"test_edit.py", "test_operations.py", "test_confirmed.py", "test_storage.py",
            "test_reading.py", "test_snmp.py", "test_restconf.py", "test_restconf_credentials.py"}
# From this cost on, a test comes last in the long tier, unless its name shows a promise to users.
COSTLY = 5
PROMISES = re.compile("released|upgrade|acknowledged")
# No other test covers the fence handler beside pacemaker 3, or an engine that is installed late.
NEVER_COSTLY = {"test_the_handler_does_not_wait_for_a_peer_whose_state_the_cluster_knows",
                "test_a_pool_is_made_as_the_page_says"}
# bird and nftables have no test in the short tier. So these stay on the machine's own system.
AT_HOME = {"test_announce_is_not_silent_while_packets_come", "test_source_nat_brings_replies_back"}


def pytest_addoption(parser):
    parser.addoption("--tier", choices=["short", "long", "all"],
                     help="run this tier; the default is each test that is not marked 'named'")
    parser.addoption("--word", default="", help="run the tests whose name holds this word")
    parser.addoption("--seed", default="", help="any text; it chooses the samples")
    parser.addoption("--alone", action="store_true",
                     help="run the tests that share fixtures, and give each test new ones")
    parser.addoption("--engines-on", metavar="RELEASE",
                     help="with --plan: give the engines' tests to the build on this Debian")
    parser.addoption("--plan", type=pathlib.Path,
                     help="with --collect-only: write the queues of the tests into this folder")


def has(item, marker):
    return item.get_closest_marker(marker) is not None


def tier_of(item):
    """'short', 'long' or 'named'."""
    if has(item, "named"):
        return "named"
    if has(item, "needs") or (slow_tests.cost(item) and not has(item, "short")):
        return "long"
    return "short"


def place_of(item):
    """Where a test runs: 'host', or in guests that it boots itself, or in one of three kernels."""
    if has(item, "kernel"):
        return next((other for other in ("nftables", "packet_filter") if has(item, other)), "lab")
    return "guests" if has(item, "guests") else "host"


def has_own_guest(item):
    """The named tests of such a file build on each other, and may leave their guest unusable."""
    return has(item, "named") and has(item, "kernel")


def queue_of(item):
    """The name of a test's queue, without the build."""
    if has(item, "quiet"):
        return "quiet"
    return f"{place_of(item)}_{item.path.stem}" if has_own_guest(item) else place_of(item)


def is_costly(item):
    """Whether a time limit may keep the long tier from beginning this test."""
    return (queue_of(item) == place_of(item) and not PROMISES.search(item.nodeid) and
            item.originalname not in NEVER_COSTLY and
            (has(item, "named") or slow_tests.cost(item) >= COSTLY))


def dice(seed, text):
    """Not a CRC: it is linear, so tests with names of one length would always be drawn together."""
    return int(hashlib.sha256(f"{seed} {text}".encode()).hexdigest(), 16)


def named_share(items, seed):
    """Some of the named cases that need nothing beyond the packages of the long tier."""
    lots = {}
    for item in items:
        if has(item, "named") and not has(item, "needs"):
            lots.setdefault(item.path.name if has_own_guest(item) else item.nodeid, []).append(item)
    drawn = sorted(lots, key=lambda name: dice(seed, name))[:NAMED_SHARE]
    return [item for name in drawn for item in lots[name]]


def is_meant(item, word):
    """A named test is meant only by the word of its marker, or by its whole name."""
    named = item.get_closest_marker("named")
    if named and "::" not in word:
        return named.args == (word,)
    return word in f"system/{item.nodeid}"


def shares_fixtures(item):
    return any(found[-1].scope == "module" for found in item._fixtureinfo.name2fixturedefs.values())


def chosen(items, option):
    """The tests that run with the release build."""
    if option.tier == "all":
        return items
    if option.tier == "short":
        return [item for item in items if tier_of(item) == "short"]
    if option.tier == "long":
        share = named_share(items, option.seed)
        return [item for item in items if item in share or tier_of(item) == "long"]
    return [item for item in items
            if is_meant(item, option.word) and (not option.alone or shares_fixtures(item))]


def sampled(items, seed):
    """Every so many test functions of each file and place; the seed says where to begin."""
    files = {}
    for item in items:
        files.setdefault((item.path.name, place_of(item)), {})[item.originalname] = None
    functions = set()
    for (file, place), names in files.items():
        first = dice(seed, file) % SAMPLE[place]
        functions.update((file, name) for name in list(names)[first::SAMPLE[place]])
    return [item for item in items if (item.path.name, item.originalname) in functions]


def under_sanitizers(items, option):
    """The tests for the builds 'sanitize' and 'thread'."""
    usual = [item for item in items if is_meant(item, option.word) and not has(item, "once") and
             place_of(item) in SAMPLE]
    if option.tier == "short":
        return [item for item in usual if item.path.name == SANITIZED_IN_SHORT], []
    threaded = [item for item in usual if item.path.name in THREADED and place_of(item) == "host"]
    return usual if option.word else sampled(usual, option.seed), threaded


def can_move(item):
    """Whether a test is of an engine, and needs nothing of the machine's own system."""
    return (engine_of(item.nodeid) and item.originalname not in AT_HOME and
            not has(item, "both_debians") and not has(item, "quiet"))


def write_plan(items, option):
    builds = {"release": chosen(items, option)}
    builds["sanitize"], builds["thread"] = under_sanitizers(items, option)
    if option.tier == "long":  # a slow test runs once, unless the sanitizer may make it skip
        sanitized = {item for item in builds["sanitize"] if not has(item, "skipif")}
        builds["release"] = [item for item in builds["release"] if item not in sanitized]
    if option.engines_on:
        builds[option.engines_on] = [item for item in builds["release"] if can_move(item)]
        builds["release"] = [item for item in builds["release"] if not can_move(item)]
    queues = {}
    for build, tests in builds.items():
        may_wait = option.tier == "long" and build not in ("sanitize", "thread")
        for item in tests:
            suffix = "_costly" if may_wait and is_costly(item) else ""
            queues.setdefault(f"{build}-{queue_of(item)}{suffix}", []).append(item)
    for name, tests in queues.items():
        batches = work_queue.make_batches(tests)
        if name.endswith("_costly"):  # a time limit then hits other tests on each day
            batches.sort(key=lambda batch: dice(option.seed, batch[0].nodeid))
        work_queue.write(option.plan / name, batches)
    if any(has(item, "both_debians") for item in builds["release"]):
        (option.plan / "both-debians").touch()


def pytest_collection_modifyitems(config, items):
    if config.option.plan:
        write_plan(items, config.option)
    if not config.option.queue:
        kept = chosen(items, config.option)
        config.hook.pytest_deselected(items=list(set(items) - set(kept)))
        items[:] = kept
