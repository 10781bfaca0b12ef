"""
A plug-in of pytest: which tests a run takes. The markers give the tier of a test, and turns.py says
which tests of the default tier have their turn (tests/README.md).

With --plan, no test runs. The chosen tests are sorted into a queue for each build and each place,
and tools/check starts runs that work through these queues (work_queue.py). A queue is named
BUILD-PLACE.
"""

import collections
import pathlib

import results
import summary
import turns
import work_queue
from engine_tests import engine_of

MARKERS = (
    "smoke: belongs to the smoke tier; the release tier also runs it under sanitizers",
    "release: CI cannot run it, so it belongs to the release tier",
    "needs(part, ...): needs these parts of tools/packages, so runs on this Debian",
    "solo: with 'release' and 'guests': measures times, so runs beside no other test",
    "sanitized: CI runs it under ASan and UBSan, and the release tier without them",
    "confined: like 'sanitized', but CI also runs it without them, to have the seccomp filter",
    "threads: the release tier also runs it under ThreadSanitizer",
    "loopback: needs no namespace, so also runs in an ordinary container",
    "kernel: needs IPVS, DRBD or another module, so runs in the lab",
    "packet_filter: also needs iptables, so runs with LAB_KERNEL=packaged",
    "nftables: also needs nftables for IP, so runs with tools/lab -q",
    "guests: boots guests of its own",
    "engine(name): tests this engine, so CI runs it on Debian 13",
    "both_debians: has a node on Debian 12 and one on Debian 13",
)


def pytest_addoption(parser):
    parser.addoption("--tier", action="append", choices=["smoke", "default", "release", "all"],
                     help="run this tier; may be repeated. Without it, all tiers run")
    parser.addoption("--word", default="", help="run the tests whose name holds this word")
    parser.addoption("--engines", action="store_true",
                     help="run the tests that CI runs on Debian 13 alone")
    parser.addoption("--without-solo", action="store_true",
                     help="leave out the tests that run beside no other test")
    parser.addoption("--alone", action="store_true",
                     help="run the tests that share fixtures, and give each test new ones")
    plan = parser.getgroup("plan")
    plan.addoption("--plan", type=pathlib.Path,
                   help="with --collect-only: write the queues of the tests into this folder")
    plan.addoption("--build", default="release", help="the preset of the build to test")
    plan.addoption("--engines-on", metavar="RELEASE",
                   help="give the engines' tests to the build on this Debian")
    plan.addoption("--batches", choices=["due", "costly", "unmeasured"],
                   help="plan only those that CI runs on this commit, those that take turns, or "
                   "those whose cost is to be measured")
    plan.addoption("--measure", action="append", default=[], metavar="WORD",
                   help="a batch whose name holds this word counts as unmeasured")
    plan.addoption("--part", metavar="K/N", help="plan one of N pieces of the batches")
    plan.addoption("--results", type=pathlib.Path,
                   help="leave out the tests that the results in this folder have settled")
    plan.addoption("--no-namespaces", metavar="REASON", help="skip the tests that need them")
    plan.addoption("--no-guests", metavar="REASON", help="skip the tests of the lab")


def pytest_configure(config):
    config.option.strict_markers = True  # a misspelt marker would move a test to another tier
    for marker in MARKERS:
        config.addinivalue_line("markers", marker)


def has(item, marker):
    return item.get_closest_marker(marker) is not None


def tier_of(item):
    return next((tier for tier in ("release", "smoke") if has(item, tier)), "default")


def place_of(item):
    """Where a test runs: 'host', or in guests that it boots itself, or in one of three kernels."""
    if has(item, "kernel"):
        return next((other for other in ("nftables", "packet_filter") if has(item, other)), "lab")
    return "guests" if has(item, "guests") else "host"


def is_asked_for(tier, option):
    return not option.tier or "all" in option.tier or tier in option.tier


def shared_fixtures(item):
    """The fixtures that outlast a test, but not those of pytest itself."""
    used = (found[-1] for found in item._fixtureinfo.name2fixturedefs.values())
    return {(item.path, fixture.argname) for fixture in used
            if fixture.scope != "function" and not fixture.func.__module__.startswith("_pytest")}


def is_meant(item, option):
    if option.without_solo and has(item, "solo"):
        return False
    return (option.word in item.nodeid and (not option.alone or shared_fixtures(item))
            and (not option.engines or can_move(item)))


def can_move(item):
    """Whether a test is of an engine, and needs nothing of the machine's own system."""
    return engine_of(item) and not has(item, "both_debians") and not has(item, "needs")


def runs_of(item, option):
    """Each build that runs a test, with the tier of that run. Only gcc's ASan works in a guest."""
    tier, place = tier_of(item), place_of(item)
    build = option.engines_on if option.engines_on and can_move(item) else option.build
    if option.word or option.engines or option.build != "release" or tier == "release":
        yield build, tier
        return
    once = tier == "default" and place == "host" and has(item, "sanitized") and not can_move(item)
    yield build, "release" if once else tier
    marked = has(item, "sanitized") or has(item, "confined")
    if place == "host" and (marked or tier == "smoke"):
        yield "clang", "default" if marked else "release"
    if place == "lab" and (marked or tier == "smoke"):
        yield "sanitize", "release"
    if place == "host" and has(item, "threads"):
        yield "thread", "release"


def queue_of(item, build, option):
    place = "solo" if has(item, "solo") else place_of(item)
    if option.no_namespaces and place == "host" and has(item, "loopback"):
        place = "loopback"
    return f"{build}-{place}"


def batch_of(item):
    """A file's tests share its fixtures. A test that boots guests is long enough to go alone."""
    if not has(item, "guests"):
        return item.path.name
    return f"{item.path.name}::{item.originalname if shared_fixtures(item) else item.name}"


def obstacle_of(item, option):
    """Why this machine cannot run a test, if it cannot."""
    if has(item, "kernel"):
        return option.no_guests
    return None if has(item, "loopback") else option.no_namespaces


def needs_of(item):
    return {part for marker in item.iter_markers("needs") for part in marker.args}


def packages_of(queue, item):
    """The parts of tools/packages that a test needs besides those of its tier."""
    parts = needs_of(item)
    if place_of(item) in ("guests", "nftables"):
        parts.add("nftables")  # a test cannot download the kernel for qemu: it has no network
    if queue.startswith("sanitize-") and place_of(item) != "host":
        parts.add("libasan")
    return parts


def without_settled(queue, tests, settled):
    """
    A test may have failed because of its neighbour, so the tests of its fixtures run again too.
    The tests in one guest may build on each other, so all of them do.
    """
    left = {item for item in tests if f"{queue}/{item.nodeid}" not in settled}
    if any(has(item, "kernel") for item in left):
        return tests
    spoiled = {fixture for item in left for fixture in shared_fixtures(item)}
    return [item for item in tests if item in left or shared_fixtures(item) & spoiled]


def sort_into_batches(items, option):
    """By the name of each batch, a pair of the queue and the test for each run of a test."""
    batches = collections.defaultdict(list)
    for item in items:
        for build, tier in runs_of(item, option):
            if is_asked_for(tier, option):
                batches[batch_of(item)].append((queue_of(item, build, option), item))
    return batches


def estimate(name, runs, costs):
    """The processor seconds of a batch, with the installation of its rare packages."""
    parts = {part for _, item in runs for part in needs_of(item)}
    return turns.estimate(name, costs, len(runs)) + turns.INSTALLATION * len(parts)


def find_due(batches, costs):
    turn, changed = turns.read_history(turns.COSTS.parent)
    results.record("system", "turn", "share", f"{turn + 1} of {turns.SHARES}")
    for file in changed:
        results.record("system", "changed", file)
    estimates = {name: estimate(name, runs, costs) for name, runs in batches.items()}
    return turns.choose(estimates, costs, turn, changed)


def choose_batches(batches, costs, option):
    """The batches to run. The longest come first, so that all jobs end at about one time."""
    names = set(batches)
    if option.batches == "due":
        names = find_due(batches, costs)
    elif option.batches == "costly":
        names = {name for name in names if not turns.runs_always(name, costs)}
    elif option.batches == "unmeasured":
        cases = {name: len(runs) for name, runs in batches.items()}
        names = turns.find_unmeasured(cases, costs, option.measure)
    if option.part:
        names = turns.pick_piece(names, *map(int, option.part.split("/")))
    for name, runs in batches.items():
        results.record("system", "planned" if name in names else "waits", name, str(len(runs)))
    clock = {name: costs[name].clock if name in costs else len(batches[name]) for name in names}
    return {name: batches[name] for name in sorted(names, key=lambda name: (-clock[name], name))}


def sort_into_queues(batches, option):
    """Also record each test as due or skipped, so that the summary misses none."""
    queues = collections.defaultdict(dict)
    for name, runs in batches.items():
        for queue, item in runs:
            if obstacle := obstacle_of(item, option):
                results.record(queue, "skip", item.nodeid, obstacle)
            else:
                results.record(queue, "due", item.nodeid, engine_of(item))
                queues[queue].setdefault(name, []).append(item)
    return queues


def write_plan(items, option):
    """Write the queues, and beside their folder what tools/check has to prepare for them."""
    parts, costs = set(), turns.read_costs()
    settled = summary.Results(option.results).settled() if option.results else set()
    chosen = choose_batches(sort_into_batches(items, option), costs, option)
    for queue, batches in sort_into_queues(chosen, option).items():
        batches = {name: left for name, tests in batches.items()
                   if (left := without_settled(queue, tests, settled))}
        if batches:
            apart = {name for name in batches if turns.runs_apart(name, costs)}
            work_queue.write(option.plan / queue, batches, apart)
        for item in (item for tests in batches.values() for item in tests):
            parts |= packages_of(queue, item)
            if option.engines_on or has(item, "both_debians"):
                option.plan.with_suffix(".both-debians").touch()
    option.plan.with_suffix(".packages").write_text("".join(f"{part}\n" for part in sorted(parts)))


def pytest_collection_modifyitems(session, config, items):
    option = config.option
    meant = [item for item in items if is_meant(item, option)]
    if option.plan and not session.testsfailed:  # else a file could not be imported
        write_plan(meant, option)
    elif not option.batch:
        kept = [item for item in meant if is_asked_for(tier_of(item), option)]
        config.hook.pytest_deselected(items=list(set(items) - set(kept)))
        items[:] = kept
