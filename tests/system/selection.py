"""
A plug-in of pytest: which tests a run takes. Only the markers of a test decide (tests/README.md).

With --plan, no test runs. The chosen tests are sorted into a queue for each build and each place,
and tools/check starts runs that work through these queues (work_queue.py). A queue is named
BUILD-PLACE. In the release tier, each file for the lab has a queue BUILD-PLACE-FILE.
"""

import pathlib

import results
import summary
import work_queue
from engine_tests import engine_of

MARKERS = (
    "smoke: belongs to the smoke tier; the release tier also runs it under sanitizers",
    "release(part, ...): belongs to the release tier, and needs these parts of tools/packages",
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
    parser.addoption("--without-engines", action="store_true",
                     help="leave out the tests that CI runs on Debian 13, or on both Debians")
    parser.addoption("--alone", action="store_true",
                     help="run the tests that share fixtures, and give each test new ones")
    plan = parser.getgroup("plan")
    plan.addoption("--plan", type=pathlib.Path,
                   help="with --collect-only: write the queues of the tests into this folder")
    plan.addoption("--build", default="release", help="the preset of the build to test")
    plan.addoption("--engines-on", metavar="RELEASE",
                   help="give the engines' tests to the build on this Debian")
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
    if option.without_engines and (engine_of(item) or has(item, "both_debians")):
        return False
    return (option.word in item.nodeid and (not option.alone or shared_fixtures(item))
            and (not option.engines or can_move(item)))


def can_move(item):
    """Whether a test is of an engine, and needs nothing of the machine's own system."""
    return engine_of(item) and not has(item, "both_debians")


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
    """A test of the release tier may leave its guest unusable, so its file has its own queue."""
    place = "solo" if has(item, "solo") else place_of(item)
    if option.no_namespaces and place == "host" and has(item, "loopback"):
        place = "loopback"
    apart = has(item, "release") and has(item, "kernel")
    return f"{build}-{place}" + (f"-{item.path.stem}" if apart else "")


def obstacle_of(item, option):
    """Why this machine cannot run a test, if it cannot."""
    if has(item, "kernel"):
        return option.no_guests
    return None if has(item, "loopback") else option.no_namespaces


def packages_of(queue, item):
    """The parts of tools/packages that a test needs besides those of its tier."""
    parts = {part for marker in item.iter_markers("release") for part in marker.args}
    if place_of(item) in ("guests", "nftables"):
        parts.add("nftables")  # a test cannot download the kernel for qemu: it has no network
    if queue.startswith("sanitize-") and place_of(item) != "host":
        parts.add("libasan")
    return parts


def without_settled(queue, tests, settled):
    """
    A test may have failed because of its neighbour, so the tests of its fixtures run again too.
    The release tier's tests in one guest build on each other, so all of them do.
    """
    left = {item for item in tests if f"{queue}/{item.nodeid}" not in settled}
    if any(has(item, "release") and has(item, "kernel") for item in left):
        return tests
    spoiled = {fixture for item in left for fixture in shared_fixtures(item)}
    return [item for item in tests if item in left or shared_fixtures(item) & spoiled]


def sort_into_queues(items, option):
    """Also record each test as due or skipped, so that the summary misses none."""
    queues = {}
    for item in items:
        for build, tier in runs_of(item, option):
            if not is_asked_for(tier, option):
                continue
            queue = queue_of(item, build, option)
            if obstacle := obstacle_of(item, option):
                results.record(queue, "skip", item.nodeid, obstacle)
            else:
                results.record(queue, "due", item.nodeid, engine_of(item))
                queues.setdefault(queue, []).append(item)
    return queues


def write_plan(items, option):
    """Write the queues, and beside their folder what tools/check has to prepare for them."""
    settled = summary.Results(option.results).settled() if option.results else set()
    parts = set()
    for queue, tests in sort_into_queues(items, option).items():
        if tests := without_settled(queue, tests, settled):
            work_queue.write(option.plan / queue, tests)
        for item in tests:
            parts |= packages_of(queue, item)
        if option.engines_on or any(has(item, "both_debians") for item in tests):
            option.plan.with_suffix(".both-debians").touch()
    option.plan.with_suffix(".packages").write_text("".join(f"{part}\n" for part in sorted(parts)))


def pytest_collection_modifyitems(session, config, items):
    option = config.option
    meant = [item for item in items if is_meant(item, option)]
    if option.plan and not session.testsfailed:  # else a file could not be imported
        write_plan(meant, option)
    elif not option.queue:
        kept = [item for item in meant if is_asked_for(tier_of(item), option)]
        config.hook.pytest_deselected(items=list(set(items) - set(kept)))
        items[:] = kept
