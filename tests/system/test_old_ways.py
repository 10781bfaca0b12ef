"""The linter that keeps small jobs with the shared pieces of base/."""

import subprocess

import pytest

from daemon import SOURCE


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
    (tmp_path / "agent").mkdir()
    (tmp_path / "agent/new.c").write_text(f"/*\n */\n{code}\n")
    done = subprocess.run([SOURCE / "tests/lint/old-ways", tmp_path], capture_output=True,
                          text=True, check=False)
    assert done.returncode == (1 if advice else 0)
    assert not advice or done.stdout.startswith(f"agent/new.c:3: use {advice}")
