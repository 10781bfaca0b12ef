"""A build by distcc on the nodes of a pool, by a virtual address on its controller."""

import os
import subprocess

from daemon import SOURCE
from health import HASTY, check, health
from netconf import real, server, servers

ADDRESS, PORT = "10.77.0.100", 3632

MAKEFILE = """
objects = $(patsubst %.c,%.o,$(wildcard *.c))
all: $(objects)
"""


def start_compiler(machine):
    """distccd gives up root, and on some machines only root may write to /tmp."""
    machine.begin("env", "TMPDIR=/dev/shm", "distccd", "--no-detach", "--daemon", "--allow",
                  "10.77.0.0/24", "--jobs", "2", "--log-level", "info", "--log-stderr")


def start_compilers(pool):
    """distccd on each node, and the virtual address."""
    pool.head.run("ip", "address", "add", f"{ADDRESS}/32", "dev", "lo")
    for machine in pool.nodes:
        start_compiler(machine)


def compilers(pool):
    """The virtual server, as configuration."""
    reals = "".join(real(machine.address, PORT) for machine in pool.nodes)
    return servers(server("distcc", health(HASTY + check("distccd")) + reals, ADDRESS, PORT))


def compiled(machine):
    """How many files a machine has compiled."""
    return (machine.folder / f"{machine.name}.log").read_text(errors="replace").count("COMPILE_OK")


def begin_build(pool, folder, files):
    """Have files compiled by integrations/slurm-jobs/compile; return its process."""
    source, notes = folder / "source", folder / "distcc"
    for path in (source, notes):
        path.mkdir()
    (source / "Makefile").write_text(MAKEFILE)
    for number in range(files):
        (source / f"part{number}.c").write_text(
            f"#include <stdio.h>\nint part{number}(void) {{ return puts(\"{number}\"); }}\n")
    return subprocess.Popen(
        [*pool.head.prefix, str(SOURCE / "integrations/slurm-jobs/compile"), ADDRESS, str(source)],
        env={**os.environ, "JOBS": "4", "DISTCC_IO_TIMEOUT": "30", "DISTCC_DIR": str(notes)},
        stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)


def built(folder):
    """How many files there are."""
    return len(list((folder / "source").glob("*.o")))
