"""This version of the agent beside an earlier one, in one run.

    versions.py FOLDER [PART...]   where the earlier one is, with its build in build/release;
                                   of edits, walks and checks only these; or 'alone', checks as
                                   many as health-alone has, on this machine; or 'idle', the
                                   processor time at rest; or 'load', the processor time and the
                                   memory of the varied configuration, on this machine; or 'page',
                                   the processor time for an idle status page in Chromium

The last line is 'ratio R', the largest of the ratios. Run by tools/bench on a kernel with ip_vs.
One part alone, when tools/bench has built the earlier version once:

    tools/lab -w -m 2G -t 600 -- sh -c 'modprobe ip_vs; export NORIA_BUILD=$PWD/build/release
        python3 tests/bench/versions.py build/earlier checks'
"""

import contextlib
import functools
import itertools
import pathlib
import statistics
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

import varied  # noqa: E402
from browser import Browser  # noqa: E402
from commit_scale import check_size, local, memory  # noqa: E402
from daemon import BUILD, SOURCE, YANG_DIRS, Daemon, free_port  # noqa: E402
from health_checks import ALONE, agent_configuration, measure, web_server  # noqa: E402
from ipvs import LARGE, SMALL, Writes, edit, seconds_until  # noqa: E402
from kit.commands import commit  # noqa: E402
from namespaces import agent  # noqa: E402
from netconf import wait_for  # noqa: E402
from pairs import PAIRS, Ratio, in_turn, show, spread  # noqa: E402
from scale import meets, scaled  # noqa: E402
from snmp_walk import wait_until_served, walk  # noqa: E402
from status_page import TOKEN  # noqa: E402
from usage import processor_time  # noqa: E402

ROUNDS, EDITS = 15, scaled(10, 1)
CHECKS = scaled((2000, 400), (20, 4))  # so many by TCP and by HTTP each second
IDLE = scaled(60, 1)  # seconds; each periodic job of the agent runs at least once in them
MOST = 1.1


class Earlier(Daemon):
    """The agent of the earlier version, with its own models. A tiny run has no such version."""

    source = scaled(pathlib.Path(sys.argv[1]).resolve(), SOURCE)
    build = scaled(source / "build" / "release", BUILD)
    yang_dirs = YANG_DIRS.replace(str(SOURCE), str(source))


KINDS = {"earlier": Earlier, "this": Daemon}


def compare(what, took, unit, most=MOST):
    """Print and return the ratio of this version over the earlier one."""
    print(f"versions: {what}: {spread(took['this'], unit)}, earlier "
          f"{spread(took['earlier'], unit)}")
    return show(f"versions: {what}", Ratio(took["this"], took["earlier"]), most).median


def bench_edits(sessions, size):
    """One weight by edit-config and commit: until the kernel has it, and until the reply."""
    def edits(writes, prepare):
        times = [seconds_until(writes, weight, prepare(weight))
                 for weight in itertools.islice(weights, EDITS)]
        return [statistics.median(each) for each in zip(*times)]

    weights = itertools.count(2)
    found = in_turn({name: functools.partial(edits, Writes(inside), edit(session))
                     for name, (inside, _, session) in sessions.items()}, ROUNDS, warm_up=1)
    return max(compare(f"one weight of {size} x 4 {what}",
                       {name: [one[at] for one in rounds] for name, rounds in found.items()}, "ms")
               for at, what in enumerate(("in the kernel", "committed")))


def bench_walks(sessions, _):
    """A walk of the virtual servers of KEEPALIVED-MIB."""
    def variable(inside, daemon, _):
        wait_until_served(inside, daemon.snmp_port)
        return walk(inside, daemon.snmp_port, 100000)[0]

    return compare("a variable of a walk", in_turn(
        {name: functools.partial(variable, *one) for name, one in sessions.items()}), "us")


def bench_checks(checks):
    """Processor time of health checks."""
    def one_check(name):
        with tempfile.TemporaryDirectory() as folder:
            daemon = KINDS[name](folder, null="all").start()
            with daemon.session() as session:
                session.set(agent_configuration(*checks, 1))
            figures = measure(name, daemon.process.pid)
            daemon.stop()
        assert meets(figures.rate > 0.97 * sum(checks)), "every check is run each second"
        return figures.cpu

    with web_server():
        return compare("a health check", in_turn(
            {name: functools.partial(one_check, name) for name in KINDS}), "us")


def bench_idle(daemons):
    """Processor time at rest. Both agents are measured in the same seconds."""
    took = {name: [] for name in daemons}
    time.sleep(IDLE / 2)  # until the work that follows the load is done
    for _ in range(PAIRS):
        before = {name: processor_time(daemon.process.pid) for name, daemon in daemons.items()}
        time.sleep(IDLE)
        for name, daemon in daemons.items():
            took[name].append((processor_time(daemon.process.pid) - before[name]) / IDLE)
    return compare(f"a second at rest beside {LARGE} x 4", took, "ms")


def bench_load():
    """Processor time of a load for each real server, and resident memory at rest."""
    def load(kind):
        with tempfile.TemporaryDirectory() as folder:
            daemon = kind(folder, null="all").start()
            try:
                with daemon.session(timeout=600) as session:
                    before = processor_time(daemon.process.pid)
                    session.set(config)
                    seconds = processor_time(daemon.process.pid) - before
                size = memory(daemon)
                check_size(local(daemon), LARGE)
            finally:
                daemon.stop()
        return seconds / varied.real_count(LARGE), size

    config = varied.configuration(LARGE)
    found = in_turn({name: functools.partial(load, kind) for name, kind in KINDS.items()})
    took, sizes = ({name: [one[at] for one in found[name]] for name in KINDS} for at in (0, 1))
    print(f"versions: resident memory at rest: {statistics.median(sizes['this']):.0f} MiB, earlier "
          f"{statistics.median(sizes['earlier']):.0f} MiB")
    show("versions: resident memory at rest", Ratio(sizes["this"], sizes["earlier"]), 1)
    return compare("processor time of a load for each real server", took, "us")


def bench_page():
    """Processor time of an agent with an open page, less that of its twin without a page."""
    def start(kind):
        daemon = kind(stack.enter_context(tempfile.TemporaryDirectory()), null="all").start()
        stack.callback(daemon.stop)
        port = free_port()
        with daemon.session(timeout=600) as session:
            session.set(varied.configuration(LARGE))
            session.set(varied.passing(LARGE))
        commit(daemon, f"set metrics openmetrics enabled true port {port} token {TOKEN}",
               "set metrics sampling interval 3600")  # A sample costs far more than the page.
        return daemon.process.pid, f"http://wall:{TOKEN}@127.0.0.1:{port}/"

    def seconds():
        before = [processor_time(pid) for pid in pids]
        time.sleep(IDLE)
        return [(processor_time(pid) - old) / IDLE for pid, old in zip(pids, before)]

    def is_live(browser):
        return "Live" in browser.run("return document.getElementById('live').innerText") \
            and f"{LARGE} virtual servers" in browser.run("return document.body.innerText")

    with contextlib.ExitStack() as stack:
        pids, urls = zip(*(start(kind) for kind in KINDS.values() for _ in range(2)))
        browsers = [stack.enter_context(Browser()) for _ in KINDS]
        for browser, url in zip(browsers, urls[::2]):
            browser.open(url)
            wait_for(functools.partial(is_live, browser), "the page")
        time.sleep(IDLE / 2)  # until the work that follows the load is done
        rounds = [seconds() for _ in range(PAIRS)]
        assert all(map(is_live, browsers))
    print(f"versions: a second without a page: {spread([one[3] for one in rounds])}")
    return compare(f"a second of an idle page beside {LARGE} virtual servers",
                   {name: [one[2 * at] - one[2 * at + 1] for one in rounds]
                    for at, name in enumerate(KINDS)}, "ms", 2)


def main(parts):
    ratios = []
    for size in (SMALL, LARGE):
        wanted = [bench for name, bench in (("edits", bench_edits), ("walks", bench_walks))
                  if name in parts and (size == SMALL or name == "edits")]
        if wanted:
            with agent(size, Earlier) as earlier, agent(size) as this:
                sessions = {"earlier": earlier, "this": this}
                ratios += [bench(sessions, size) for bench in wanted]
    if "idle" in parts:
        with agent(LARGE, Earlier) as (_, earlier, _), agent(LARGE) as (_, this, _):
            ratios.append(bench_idle({"earlier": earlier, "this": this}))
    if "load" in parts:
        ratios.append(bench_load())
    if "page" in parts:
        ratios.append(bench_page())
    if "checks" in parts:
        ratios.append(bench_checks(CHECKS))
    if "alone" in parts:
        ratios.append(bench_checks(ALONE))
    print(f"ratio {max(ratios):.2f}")


if __name__ == "__main__":
    main(sys.argv[2:] or ["edits", "walks", "checks"])
