"""The small C programs that benchmarks hold the agent against."""

import functools
import pathlib
import subprocess
import tempfile

_folder = tempfile.TemporaryDirectory()  # removed when the benchmark ends


@functools.cache
def compiled(name: str, library: str | None = None, *more: str) -> pathlib.Path:
    """
    NAME.c of this folder, compiled at its first use. The library is one or more names of
    pkg-config. The other arguments go to the compiler.
    """
    path = pathlib.Path(_folder.name) / name
    flags = subprocess.check_output(["pkg-config", "--cflags", "--libs", library],
                                    text=True).split() if library else []
    subprocess.run(["cc", "-O2", "-o", path, pathlib.Path(__file__).with_name(f"{name}.c"), *more,
                    *flags], check=True)
    return path
