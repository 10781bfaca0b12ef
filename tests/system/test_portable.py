"""Other systems than Debian 12: the build's settings, an older kernel, and the checks of both."""

import errno
import os
import pathlib
import re
import shutil
import subprocess

import pytest

from kit.wires import see_a_change_through_every_wire
from daemon import BUILD, SOURCE, YANG_DIRS
from users import Users

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]

OLD_KERNEL = str(SOURCE / "tests/portable/old-kernel")
YUMA = pathlib.Path("/usr/share/yuma/modules")


def run(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, check=False, **options)


def configure(root, *options):
    """Run dist/distribution.cmake for the system in a folder."""
    return run("cmake", f"-DCMAKE_SYSROOT={root}", "-DCMAKE_INSTALL_PREFIX=/usr", *options, "-P",
               SOURCE / "dist/distribution.cmake", cwd=root)


def macros(root, *options):
    done = configure(root, *options)
    assert done.returncode == 0, done.stderr
    header = (root / "distribution/distribution.h").read_text()
    return dict(re.findall(r'#define (\w+) "(.*)"', header))


def make_system(root, release, *files):
    for name in ("etc/os-release", *files):
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(release)


def copy_needed_modules(root, folder):
    """Copy those that the build misses in an empty system, and an import; return their names."""
    names = re.findall(r"([\w-]+)@([\d-]+)\.yang", configure(root).stderr)
    (root / folder).mkdir(parents=True)
    for name, revision in names:
        undated = YUMA / f"ietf-derived/{name}.yang"
        shutil.copy(next(YUMA.glob(f"*/{name}@{revision}.yang"), undated), root / folder)
    # Debian's copy of notifications.yang imports it.
    shutil.copy(YUMA / "netconfcentral/yuma-ncx.yang", root / folder)
    return [name for name, _ in names]


OF_RHEL = ("etc/pki/tls/certs/ca-bundle.crt", "usr/lib64/heartbeat/heartbeat",
           "var/spool/slurm/ctld/state")


@pytest.mark.parametrize("release", ["ID=debian\n", "ID=ubuntu\nID_LIKE=debian\n"])
def test_debians_settings_do_not_depend_on_what_is_installed(tmp_path, release):
    make_system(tmp_path, release, *OF_RHEL)
    copy_needed_modules(tmp_path, "usr/share/yuma/modules/ietf")
    found = macros(tmp_path)
    assert found["NORIA_AUTHORITIES"] == "/etc/ssl/certs/ca-certificates.crt"
    assert found["NORIA_HEARTBEAT_DAEMON"] == "/usr/libexec/heartbeat/heartbeat"
    assert found["NORIA_SLURMCTLD_STATE"] == "/var/lib/slurm/slurmctld"
    assert found["NORIA_QUERY_PROGRAM"] == "dpkg-query"
    assert set(YANG_DIRS.split(":")[2:]) <= set(found["NORIA_STANDARD_YANG_DIRS"].split(":"))


def test_another_systems_paths_are_found_or_given(tmp_path):
    make_system(tmp_path, 'ID="rocky"\nID_LIKE="rhel centos fedora"\n', *OF_RHEL)
    copy_needed_modules(tmp_path, "usr/local/share/yang/modules/ietf")
    found = macros(tmp_path, "-DNORIA_PACKAGE_DRBD=drbd9x-utils")
    assert found["NORIA_AUTHORITIES"] == "/etc/pki/tls/certs/ca-bundle.crt"
    assert found["NORIA_HEARTBEAT_DAEMON"] == "/usr/lib64/heartbeat/heartbeat"
    assert found["NORIA_SLURMCTLD_STATE"] == "/var/spool/slurm/ctld"
    assert found["NORIA_STANDARD_YANG_DIRS"] == "/usr/local/share/yang/modules/ietf"
    assert (found["NORIA_INSTALL_COMMAND"], found["NORIA_QUERY_PROGRAM"]) == ("dnf install", "rpm")
    assert found["NORIA_PACKAGE_DRBD"] == "drbd9x-utils"


def test_the_build_names_the_missing_modules_and_revisions(tmp_path):
    make_system(tmp_path, "ID=fedora\n")
    copy_needed_modules(tmp_path, "ietf")
    (tmp_path / "ietf/ietf-alarms@2019-09-11.yang").unlink()
    (tmp_path / "ietf/yuma-ncx.yang").unlink()
    (tmp_path / "ietf/ietf-netconf@2013-09-29.yang").touch()  # the agent would take the newest
    other = tmp_path / "ietf/nc-notifications.yang"
    other.write_text(other.read_text().replace("2008-07-14", "2008-07-15"))
    done = configure(tmp_path, "-DNORIA_STANDARD_YANG_DIRS=/ietf")
    assert done.returncode != 0
    assert re.findall(r"^ {4}(\S.*)", done.stderr.replace(f"{tmp_path}/ietf/", ""), re.M) == [
        "ietf-alarms@2019-09-11.yang",
        "ietf-netconf@2011-06-01.yang, in place of the revision '2013-09-29' in "
        "ietf-netconf@2013-09-29.yang",
        "nc-notifications@2008-07-14.yang, in place of the revision '2008-07-15' in "
        "nc-notifications.yang",
        "yuma-ncx.yang, which notifications.yang imports"]


@pytest.mark.parametrize("name", ["NORIA_STANDARD_YANG_DIRS", "NORIA_HEARTBEAT_DAEMON"])
def test_the_build_refuses_a_relative_path(tmp_path, name):
    make_system(tmp_path, "ID=fedora\n")
    done = configure(tmp_path, f"-D{name}=here")
    assert done.returncode != 0 and f"{name} needs a full path, not 'here'." in done.stderr


def test_the_manual_lists_the_modules_that_the_build_asks_for(tmp_path):
    make_system(tmp_path, "ID=fedora\n")
    asked = re.findall(r"([\w-]+)@([\d-]+)\.yang", configure(tmp_path).stderr)
    page = (SOURCE / "docs/developing.md").read_text()
    listed = re.findall(r"`([\w-]+)` \| (\d{4}-\d\d-\d\d)", page)
    assert asked and sorted(listed) == sorted(asked)


def test_the_modules_that_the_build_asks_for_are_enough(tmp_path):
    make_system(tmp_path, "ID=fedora\n")
    assert "ietf-netconf" in copy_needed_modules(tmp_path, "ietf")
    done = run(BUILD / "noriad", "--check", "-c", SOURCE / "dist/noria.xml", "--yang-dirs",
               f"{SOURCE}/yang:{tmp_path}/ietf")
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("code, fault", [
    ('open("/etc/default/sanlock")', "the path /etc/default/sanlock"),
    ('"/usr/"\n"share/yuma"', "the path /usr/share/yuma"),
    ("c == '\"' ? \"dpkg-query\" : 0", "the program dpkg-query"),
    ('char *stop[] = {"service", name, "stop"}', "the program service"),
    ('"service %s status"', "the program service"),
    ('"Install "\n"drbd-utils."', "the package drbd-utils"),
    ('{.package = "libnew1"}', "the package libnew1"),
    ('{"libnew.so.1", "libnew1"}', "the package libnew1"),
    ('getpwnam("Debian-snmp")', "the name Debian-snmp"),
    ('/* "apt install bird2" */ "install the package " NORIA_PACKAGE_BIRD', None)])
def test_the_check_of_the_source_finds_a_distributions_names(tmp_path, code, fault):
    (tmp_path / "agent").mkdir()
    (tmp_path / "agent/new.c").write_text(f"\n{code}\n")
    done = run(SOURCE / "tests/portable/source", tmp_path)
    assert done.returncode == (1 if fault else 0)
    assert not fault or done.stdout.startswith(f"agent/new.c:2: {fault} belongs in dist/")


def test_the_check_of_the_source_reads_the_resource_agents(tmp_path):
    script = tmp_path / "integrations/resource-agents/new"
    script.parent.mkdir(parents=True)
    script.write_text('NORIA_OCF_ROOT="/usr/lib/ocf"\ncd /usr/lib/drbd\n')
    assert run(SOURCE / "tests/portable/source", tmp_path).stdout.startswith(
        "integrations/resource-agents/new:2: the path /usr/lib/drbd belongs in dist/")


def test_the_old_kernel_lacks_the_calls_after_5_14():
    call = ("import ctypes, sys; libc = ctypes.CDLL(None, use_errno=True); "
            "libc.syscall(int(sys.argv[1]), -1, 0, 0); print(ctypes.get_errno())")
    pidfd_open, futex_waitv = "434", "449"
    assert int(run(OLD_KERNEL, "/usr/bin/python3", "-c", call, futex_waitv).stdout) == errno.ENOSYS
    assert int(run(OLD_KERNEL, "/usr/bin/python3", "-c", call, pidfd_open).stdout) == errno.EINVAL


def test_every_wire_works_on_the_old_kernel(daemon_factory, tmp_path):
    users = Users(lambda **options: daemon_factory(prefix=[OLD_KERNEL], **options), tmp_path)
    see_a_change_through_every_wire(users)


BUILD_LOG = "".join(["   dh_auto_configure -- -DNORIA_TESTS=OFF\n[0/2] Re-checking\n",
                     *(f"[{done}/200] cc -c file.c\n" for done in range(1, 201)),
                     "-- Installing: a\n-- Installing: b\n   dh_builddeb\n"])


def test_a_log_gets_each_step_of_the_packaging_and_each_tenth():
    log = run(SOURCE / "tools/progress", input=BUILD_LOG).stdout
    said = re.findall(r"^ *\d+ s  (.*)$", log, re.M)
    assert said == ["configuring", "compiling: 1 of 200 (0 %)",
                    *(f"compiling: {2 * part} of 200 ({part} %)" for part in range(10, 101, 10)),
                    "collecting the files", "compressing the packages"]


def test_a_terminal_gets_the_progress_of_the_packaging_in_one_line():
    ours, theirs = os.openpty()
    with open(ours, "rb", buffering=0) as screen, subprocess.Popen(
            SOURCE / "tools/progress", stdin=subprocess.PIPE, stdout=theirs, bufsize=0) as progress:
        os.close(theirs)
        shown = b""
        for done in 1, 2:  # each is shown before the next one is there
            progress.stdin.write(b"[%d/200] cc -c file.c\n" % done)
            while b"%d of 200" % done not in shown:
                shown += screen.read(100)
        progress.communicate()
    assert shown.count(b"\r") == 2 and b"\n" not in shown
