"""What the system tests start from: daemons, namespaces, and the kernel that they need."""

import contextlib
import os
import signal
import subprocess
import time

import pytest

from daemon import Daemon, make_certificate
from hangs import describe_waits

pytest.register_assert_rewrite("kit")


def pytest_addoption(parser, pluginmanager):
    for plugin in ("results", "work_queue", "selection"):
        pluginmanager.import_plugin(plugin)
    parser.addoption("--patience", type=int, default=0,
                     help="a test that hangs fails after so many seconds")


def pytest_configure():
    """The agent names the person behind sudo, and the tests expect root."""
    with contextlib.suppress(OSError), open("/proc/self/loginuid", "w", encoding="ascii") as login:
        login.write(str(2 ** 32 - 1))


def bounded(item):
    """Have what hangs fail: wherever it waits, the alarm raises an exception there."""
    patience = item.config.getoption("--patience")

    def hangs(_number, _frame):
        print(describe_waits())
        pytest.fail(f"it had not ended after {patience} s")
    signal.signal(signal.SIGALRM, hangs)
    signal.alarm(patience)
    yield
    signal.alarm(0)


pytest_runtest_setup = pytest.hookimpl(hookwrapper=True)(bounded)
pytest_runtest_call = pytest.hookimpl(hookwrapper=True)(bounded)
pytest_runtest_teardown = pytest.hookimpl(hookwrapper=True)(bounded)


def pytest_exception_interact(call, report):
    """After a time-out of a socket or a program, the test's daemons are still there."""
    if call.excinfo.errisinstance((TimeoutError, subprocess.TimeoutExpired)):
        report.sections.append(("Where the processes wait", describe_waits()))


@pytest.fixture(name="daemon_factory")
def fixture_daemon_factory(tmp_path):
    """Makes daemons, and ends them; one that a sanitizer complained of fails the test."""
    made = []

    def make(start=True, **options):
        folder = tmp_path / f"daemon{len(made)}"
        folder.mkdir()
        daemon = Daemon(folder, **options)
        made.append(daemon)
        return daemon.start() if start else daemon

    yield make
    for daemon in made:
        daemon.stop()


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    """A daemon with the null backend."""
    return daemon_factory(null=True)


@pytest.fixture(name="session")
def fixture_session(daemon):
    with daemon.session() as session:
        yield session


@pytest.fixture(name="ipvs")
def fixture_ipvs():
    """The kernel's table, empty before and after, with its time-outs and without sync daemons."""
    def clear():
        subprocess.run(["ipvsadm", "-C"], check=True)
        for role in ("master", "backup"):  # while one runs, the module cannot be unloaded
            subprocess.run(["ipvsadm", "--stop-daemon", role], check=False, capture_output=True)
        subprocess.run(["ipvsadm", "--set", "900", "120", "300"], check=True)
    subprocess.run(["modprobe", "ip_vs"], check=False, capture_output=True)
    clear()
    yield lambda *options: subprocess.run(["ipvsadm", *options], check=True, capture_output=True,
                                          text=True).stdout
    clear()


@pytest.fixture(name="netns")
def fixture_netns():
    """Makes network namespaces (or, with False, deletes one now), and deletes them in the end."""
    made = set()

    def make(name, there=True):
        subprocess.run(["ip", "netns", "add" if there else "delete", name], check=True)
        if there:  # or the kernel takes no real server there
            subprocess.run(["ip", "-n", name, "link", "set", "lo", "up"], check=True)
        (made.add if there else made.discard)(name)
        return name

    yield make
    for name in made:
        subprocess.run(["ip", "netns", "delete", name], check=True)


@pytest.fixture(name="move_clock")
def fixture_move_clock():
    """Moves the guest's clock by some seconds, and sets it right again for the next test."""
    if os.environ.get("LAB_KIND") != "uml":
        pytest.skip("the clock is the machine's, not a guest's own")
    offset = time.time() - time.monotonic()
    yield lambda seconds: time.clock_settime(time.CLOCK_REALTIME, time.time() + seconds)
    time.clock_settime(time.CLOCK_REALTIME, time.monotonic() + offset)


@pytest.fixture(name="certificates", scope="module")
def fixture_certificates(tmp_path_factory):
    folder = tmp_path_factory.mktemp("tls")
    make_certificate(folder)
    return folder
