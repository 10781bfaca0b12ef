"""The linter that keeps small jobs with the shared pieces of base/ and of the tests' kit."""

import subprocess

import pytest

from daemon import SOURCE


def lint(tree, files):
    for name, text in {"agent/new.c": "", **files}.items():
        (tree / name).parent.mkdir(parents=True)
        (tree / name).write_text(text)
    return subprocess.run([SOURCE / "tests/lint/old-ways", tree], capture_output=True, text=True,
                          check=False)


@pytest.mark.parametrize("code, advice", [
    ("n = sizeof(all) / sizeof(*all);", "COUNT()"),
    ("n = sizeof set->all /\n    sizeof set->all[0];", "COUNT()"),
    ("one = calloc(1, sizeof(*one));", "xcalloc()"),
    ("one = malloc(sizeof *one);", "xcalloc()"),
    ('name = strdup("config");', "xstrdup()"),
    ('is = !strncmp(line, PREFIX, strlen(PREFIX));', "starts_with()"),
    ("inet_pton(AF_INET, text, &address);", "ip_parse()"),
    ("stream = open_memstream(&text, &size);", "text_printf()"),
    ("frame = malloc(sizeof(*frame) + size);", None),
    ("body = strdup(request); /* not inet_pton(3) */", None),
    ("n = size / sizeof(*all);", None)])
def test_old_ways_are_found_in_a_new_file(tmp_path, code, advice):
    done = lint(tmp_path, {"agent/new.c": f"/*\n */\n{code}\n"})
    assert done.returncode == (1 if advice else 0)
    assert not advice or done.stdout.startswith(f"agent/new.c:3: use {advice}")


@pytest.mark.parametrize("code, refused", [
    ("from test_snmp import walk", True),
    ("    from system.test_snmp import (", True),
    ("import os, test_snmp as snmp", True),
    ("from . import test_snmp", True),
    ("from kit.snmp_traps import self_test  # as test_snmp.py does", False),
    ("import latest_release", False)])
def test_an_import_from_a_test_is_found_in_an_old_file_too(tmp_path, code, refused):
    done = lint(tmp_path, {"tests/system/test_edit.py": f"\n{code}\n"})
    assert done.returncode == refused
    assert done.stdout.startswith("tests/system/test_edit.py:2: use tests/system/kit") == refused


@pytest.mark.parametrize("code, refused", [
    ("from kit.nodes import Member\nsys.path.insert(0, SYSTEM)\n", True),
    ("sys.path.insert(0, SYSTEM)\nfrom kit.nodes import Member\n", False)])
def test_a_benchmark_imports_the_kit_only_when_it_is_on_the_path(tmp_path, code, refused):
    done = lint(tmp_path, {"tests/bench/new.py": code})
    assert done.returncode == refused
    assert done.stdout.startswith("tests/bench/new.py: import the kit after") == refused
