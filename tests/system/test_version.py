"""The programs, the packages, NETCONF, SNMP and the news agree on the version."""

import re
import subprocess

import pytest

from daemon import BUILD, SOURCE
from kit.snmp import AGENT_VERSION, snmp, wait_for_snmp

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]

SYS_DESCR = ".1.3.6.1.2.1.1.1.0"
# dpkg gives the packages the version of the first entry.
VERSION = re.match(r"noria \((\d+\.\d+\.\d+)", (SOURCE / "debian" / "changelog").read_text())[1]


@pytest.mark.parametrize("program", ["noriad", "bin/noria", "noria-import"])
def test_a_program_has_the_version_of_the_packages(program):
    done = subprocess.run([BUILD / program, "--version"], capture_output=True, text=True,
                          timeout=60, check=True)
    assert done.stdout.split()[:2] == [(BUILD / program).name, VERSION]


def test_netconf_and_snmp_have_the_version_of_the_packages(daemon, session):
    assert session.get("agent/version") == [VERSION]
    wait_for_snmp(daemon)
    assert f'"{VERSION}"' in snmp("snmpget", daemon.snmp_port, AGENT_VERSION).stdout
    assert f"Noria {VERSION}" in snmp("snmpget", daemon.snmp_port, SYS_DESCR).stdout


def test_the_news_begin_with_the_version_of_the_packages():
    assert re.search(r"^## (\S+)", (SOURCE / "NEWS.md").read_text(), re.M)[1] == VERSION


def test_the_version_is_higher_than_that_of_the_last_release():
    released = SOURCE / "tests" / "released"
    commit = re.search(r"^last=(\w+)", (released / "build").read_text(), re.M)[1]
    last = re.search(rf"{commit}, version ([\d.]+)", (released / "README.md").read_text())[1]
    assert [*map(int, VERSION.split("."))] > [*map(int, last.split("."))]
