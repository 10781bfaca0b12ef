"""A real systemd in a guest, with the agent in its shipped units.

systemd is the first process of namespaces of its own, and starts nothing but these units.
"""

import contextlib
import os
import pathlib
import shutil
import subprocess

import pytest

from daemon import BUILD, SOURCE, YANG_DIRS
from netconf import wait_for

IN_A_GUEST = pytest.mark.skipif(os.environ.get("LAB_KIND") != "uml",
                                reason="the control groups are the machine's")
SOCKET = "/run/noria/netconf.sock"
UNITS = pathlib.Path("/run/test-units")
# The unit hides /home and /tmp, where the build may be.
PROGRAMS, MODULES = UNITS / "build", UNITS / "source"
BOOT = f"""
mount -t cgroup2 groups /sys/fs/cgroup
mkdir -p "/sys/fs/cgroup/systemd-$(uname -n)" {PROGRAMS} {MODULES}
echo $$ >"/sys/fs/cgroup/systemd-$(uname -n)/cgroup.procs"
umount /sys/fs/cgroup
uname -n >/etc/hostname
mount --rbind {BUILD} {PROGRAMS}
mount --rbind {SOURCE} {MODULES}
export container=test SYSTEMD_UNIT_PATH={UNITS} SYSTEMD_GENERATOR_PATH=/nonexistent
eval "$1"
mount --make-rshared /  # as systemd does outside a container
exec unshare --cgroup /lib/systemd/systemd --unit=tests.target --log-target=null --show-status=no
"""
PLAIN = "[Unit]\nDefaultDependencies=no\n"


def unit_files(configuration, log, others, options="-l info", build=BUILD):
    """The texts of the files in UNITS, by their names."""
    yang = YANG_DIRS.replace(str(SOURCE), str(MODULES))
    output = f"StandardError=append:{log}\nStandardOutput=null\n"
    changes = {
        "noriad.service": f"[Service]\n{output}ExecStart=\nExecStart={PROGRAMS}/noriad "
                          f"--yang-dirs {yang} -c {UNITS}/noria.xml {options}\n",
        "noria-commands.service": f"[Service]\n{output}ExecStart=\n"
                                  f"ExecStart={PROGRAMS}/noria-commands\n",
        "noria-commands.socket": ""}
    others = {"tests.target": "Wants=noriad.service\n", **others}
    return {"noria.xml": configuration, **{name: PLAIN + text for name, text in others.items()},
            **{name: (build / name).read_text() + PLAIN + text for name, text in changes.items()
               if name not in others}}


def write_units(configuration, log, others):
    UNITS.mkdir()
    for name, text in unit_files(configuration, log, others).items():
        (UNITS / name).write_text(text)


def output_of(*command):
    return subprocess.run(command, capture_output=True, text=True, check=False,
                          timeout=120).stdout.strip()


@contextlib.contextmanager
def booted(configuration, log, others=None, before=":"):
    """Give a function that runs a command beside systemd, and returns its output.

    others: more units by their names; before: commands for a shell before systemd starts.
    """
    shutil.rmtree("/var/lib/noria", ignore_errors=True)  # the guest's copy
    write_units(configuration, log, others or {})
    with subprocess.Popen(["unshare", "--pid", "--mount", "--uts", "--fork", "--mount-proc",
                           "--kill-child", "sh", "-ec", BOOT, "sh", before]) as machine:
        first = None
        try:
            first = wait_for(lambda: output_of("pgrep", "-P", str(machine.pid)), "systemd")

            def run(*command):
                return output_of("nsenter", "--target", first, "--mount", "--pid", *command)
            wait_for(lambda: run("systemctl", "is-active", "noriad") == "active", "the agent",
                     pause=0.5)
            yield run
        finally:
            machine.kill()
            wait_for(lambda: not os.path.exists(f"/proc/{first}/cwd"), "the end of systemd")
            for folder in (PROGRAMS, MODULES):  # never with what was mounted there
                with contextlib.suppress(FileNotFoundError):
                    folder.rmdir()
            for folder in (UNITS, "/run/noria", "/run/systemd", "/var/lib/noria"):
                shutil.rmtree(folder, ignore_errors=True)
