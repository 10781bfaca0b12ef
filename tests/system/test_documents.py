"""The manual is true: its blocks run as they stand, on guests with systemd and the real engines.

scenes/README.md says what a new block or page needs.
"""

import os
import re
import shlex
import shutil
import socket
import subprocess
import sys

import pytest

import manual
from cli import noria
from daemon import BUILD, SOURCE, Daemon
from netconf import BASE, real, server, servers


def settings_of(page):
    """The lines of a page that set something on each member."""
    return [line for _, text in manual.command_lines(page) for line in text.splitlines()
            if line.startswith("set ") and "--member" not in line]


SCENES = manual.scenes()
SLOW_PAGES = sorted({scene.page for scene in SCENES.values()
                     if scene.slow and settings_of(scene.page)})


@pytest.fixture(name="installation")
def fixture_installation(tmp_path_factory):
    """With a shared fixture, one failed scene would be repeated together with all others."""
    folder = tmp_path_factory.mktemp("installation") / "root"
    subprocess.run(["env", f"DESTDIR={folder}", "cmake", "--install", BUILD], check=True,
                   stdout=subprocess.DEVNULL, umask=0o022)
    yield folder
    shutil.rmtree(folder)


def marks_of(scene):
    return [pytest.mark.needs(*scene.packages)] if scene.packages else []


def play(scene, installation, folder):
    """The guests share an empty disk, /dev/ubda."""
    starter = folder / "starter"
    starter.write_text(f'#!/bin/sh\nexec "$@" ubd0c={folder}/disk {scene.boot}\n')
    starter.chmod(0o755)
    with open(folder / "disk", "wb") as disk:
        disk.truncate(24 << 30)
    done = subprocess.run(
        [SOURCE / "tools" / "lab", *(["-q"] if scene.qemu else ["-u", "-k", starter]), "-n",
         str(len(scene.nodes)), "-m", "1G", "-t", "840", "--", sys.executable,
         manual.SCENES.with_name("manual_guests.py"), scene.name, installation],
        stdin=subprocess.DEVNULL, check=False)
    (folder / "disk").unlink()
    assert done.returncode == 0, "look for FAILED in the output"


@pytest.mark.guests
@pytest.mark.parametrize("name", [
    pytest.param(name, marks=marks_of(scene)) for name, scene in SCENES.items()])
def test_the_manual_runs_as_it_stands(name, installation, tmp_path):
    play(SCENES[name], installation, tmp_path)


def test_each_block_of_the_manual_is_run_or_listed():
    for scene in SCENES.values():
        cues = [cue for cue in scene.plan() if isinstance(cue, manual.Cue)]
        headings = re.findall(r"^#+ (.*)", manual.PAGES[scene.page].read_text(), re.M)
        assert set(scene.sections) <= set(headings), scene.name
        assert not scene.slow or [str(cue.block) for cue in cues if not cue.named] == [], (
            f"CI does not play scenes/{scene.name}.scene: name these blocks there, and run it")
    for page, text, test in manual.NOT_RUN:
        assert any(block.text.startswith(text.removeprefix("> ")) or
                   any(command.text.startswith(text) for command in block.commands)
                   for block in manual.blocks(page)), f"scenes/not-run: {page} has no '{text}'"
        file, _, function = test.partition("::")
        source = (SOURCE / file).read_text()
        assert not function or re.search(rf"^(def )?{function}\(", source, re.M), test


def test_the_manual_is_read_and_compared_exactly():
    first, second = manual.Block("", 1, "", "alpha# noria a \\\n  b\nDone.\n\n$ noria").commands
    assert first == manual.Command("noria a \\\n  b", "alpha", "Done.\n")
    assert second == manual.Command("noria")
    shown = manual.comparable("web  2 min  2 of 2  310  1.2 MiB  0 B")
    assert manual.comparable("web 3 d 4 h 2 of 2 0 0 B 0 B\n\n") == shown
    assert manual.comparable("web  2 min  1 of 2  310  1.2 MiB  0 B") != shown


def test_an_output_that_the_reader_does_not_expect_is_found():
    warning, question = "noria: The disk is slow.", "Commit? [y/N] y"
    assert manual.unexpected("sudo noria commit  # why", "Committed.\n") == []
    assert manual.unexpected("noria commit", f"{warning}\nCommitted.") == [warning]
    assert manual.unexpected("noria commit", "") == [manual.NOTHING]
    assert manual.unexpected("noria set a", "") == []
    assert manual.unexpected("noria set a", "Committed.") == ["Committed."]
    assert manual.unexpected("a", f"b\n{warning}\n{question}", "*") == [warning, question]
    assert manual.unexpected("a", f"{warning}\n{question}", "noria: * slow.\n? Commit? *") == []
    assert manual.missing("web  up  2 s", "web up *\nmail up *\n? news *") == ["mail up *"]


def test_blocks_that_configure_end_with_a_commit_or_a_validation():
    for block in (block for page in manual.PAGES for block in manual.blocks(page)):
        verbs = re.findall(r"^(?:sudo )?noria (set|delete|commit|validate)\b(?! --member)",
                           "\n".join(command.text for command in block.commands), re.M)
        assert verbs[-1:] in ([], ["commit"], ["validate"]), block


@pytest.fixture(name="shown", scope="module")
def fixture_shown(tmp_path_factory):
    """A node without engines that has the virtual server of noriad(8)."""
    daemon = Daemon(tmp_path_factory.mktemp("shown"), null="all").start()
    with daemon.session() as session:
        session.set(servers(server("web", real("10.0.0.1", 80), "192.0.2.80", 80)))
    yield daemon
    daemon.stop()


@pytest.mark.parametrize("page", SLOW_PAGES)
def test_cli_knows_the_settings_of_slow_scenes(shown, page):
    """What CI can afford of them."""
    done = noria(shown, "load", "-", text=manual.fill_in("\n".join([*settings_of(page), ""])))
    assert noria(shown, "discard").status == 0
    assert done.status == 0, done.err


def call_lines(page):
    """What a page has 'noria call' do, in its blocks and between its words."""
    return re.findall(r"noria (call [^\n`#]+)", manual.PAGES[page].read_text())


@pytest.mark.parametrize("page", [page for page in manual.PAGES if call_lines(page)])
def test_cli_knows_the_calls_that_a_page_shows(shown, page):
    for line in call_lines(page):
        explained = noria(shown, *shlex.split(line.removesuffix(" --help")), "--help")
        assert (explained.status, explained.err) == (0, ""), f"{page}: {line}"


def page_block(page, text):
    [found] = [block.text for block in manual.blocks(page) if text in block.text]
    return found


def test_promtool_accepts_the_configuration_of_the_page(installation, tmp_path):
    text = page_block("docs/metrics.md", "scrape_configs")
    (tmp_path / "prometheus.yml").write_text(text.replace("/usr/", f"{installation}/usr/"))
    done = subprocess.run(["promtool", "check", "config", tmp_path / "prometheus.yml"],
                          capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, ""), done.stdout
    assert "1 rule files found" in done.stdout


def test_the_packages_get_the_enterprise_number_of_the_page():
    """test_monitoring_files.py shows what CMake makes of the number."""
    setting, program = page_block("docs/snmp.md", "NORIA_ENTERPRISE").split()
    assert program == "tools/package"
    planned = subprocess.run(
        ["env", setting, "make", "--dry-run", "-f", "debian/rules", "override_dh_auto_configure"],
        cwd=SOURCE, capture_output=True, text=True, check=True).stdout
    assert f"-D{setting}" in planned.split()


@pytest.mark.guests
def test_the_demonstration_of_the_manual_runs():
    """What tools/demo starts after it has built Noria."""
    done = subprocess.run(
        [SOURCE / "tools" / "lab", "-m", "1G", "-t", "600", "--", "sh", "-c",
         'modprobe ip_vs; exec "$0"', SOURCE / "tests" / "demo" / "director"],
        env={**os.environ, "NORIA_BUILD": str(BUILD.resolve())}, stdin=subprocess.DEVNULL,
        capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, ""), done.stdout


def test_the_request_of_the_manual_page_is_answered(shown):
    text = (SOURCE / "dist" / "noriad.8").read_text().split("weight.xml <<'EOT'\n")[1]
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(30)
        connection.connect(shown.socket)
        connection.sendall(text.split("EOT\n")[0].encode())
        answer = b""
        while answer.count(b"]]>]]>") < 2:
            answer += connection.recv(65536)
    assert f'<rpc-reply xmlns="{BASE}" message-id="1"><ok/></rpc-reply>' in answer.decode()


def test_the_manual_names_the_areas_of_the_log():
    page = (SOURCE / "dist" / "noriad.8").read_text()
    listed = page.split("Fl -debug Ar areas")[1].split(".It Fl")[0]
    words = set(re.findall(r"[a-z]+", " ".join(re.findall(r"^\.Cm (.*)$", listed, re.M))))
    said = subprocess.run([BUILD / "noriad", "--help"], capture_output=True, text=True,
                          check=True).stdout
    areas = re.search(r"debug lines of some areas.*?:\s+(.*?), or all", said, re.S).group(1)
    assert words == {*re.findall(r"\w+", areas), "all"}
