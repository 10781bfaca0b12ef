"""Which files tests/lint/run gives to clang-tidy, in a small repository."""

import os
import shutil
import subprocess

import pytest

from daemon import SOURCE

FILES = {"base/inner.h": "", "base/near.c": '#include "base/inner.h"\n', "other.c": "",
         ".clang-tidy": "", "tests/lint/old-files": "", "tests/lint/passed": "HEAD\n",
         ".clang-format": "", "build/cmake": "#!/bin/sh\n",
         "build/read": "", "build/clang-tidy-22": '#!/bin/sh\necho "$4" >>build/read\n'}


@pytest.mark.parametrize("changed, read", [
    ("other.c", {"other.c"}), ("new.c", {"new.c"}), ("base/inner.h", set()),
    (".clang-tidy", {"base/near.c", "other.c"}), (".clang-format", set())])
def test_the_linter_reads_each_changed_file_or_all_after_new_settings(tmp_path, changed, read):
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    for program in ("clang-tidy-22", "cmake"):
        (tmp_path / "build" / program).chmod(0o755)
    shutil.copy(SOURCE / "tests/lint/run", tmp_path / "tests/lint")
    subprocess.run("git init -q && git add . && git -c user.name=a -c user.email=a@example.net "
                   f"commit -qm passed && echo >>{changed} && tests/lint/run c --recent",
                   shell=True, check=True, cwd=tmp_path, timeout=60,
                   env={"PATH": f"{tmp_path}/build:{os.environ['PATH']}"})
    assert set((tmp_path / "build/read").read_text().split()) == read
