"""noria support: an archive with what somebody needs to help, and without any secret."""

import json
import stat
import tarfile

import pytest

from cli import noria
from kit.access import HASH

COMMUNITY, OLD, SHORT = "hidden-community", "hidden-until-now", "q"
AUTHENTICATION, PRIVACY, LOGIN = ":".join(["a7"] * 32), ":".join(["5e"] * 16), "hidden-login"
SECRETS = [COMMUNITY, OLD, AUTHENTICATION, PRIVACY, LOGIN, HASH]


LINES = f"""
snmp-agent community {COMMUNITY}
snmp-agent community {SHORT}
snmp-agent user olga auth protocol sha256 key {AUTHENTICATION}
snmp-agent user olga privacy key {PRIVACY}
netconf-server user olga password {HASH}
virtual-server shop address 127.0.0.80 port 80
virtual-server shop health check page ftp username anna password {LOGIN}
virtual-server shop real-server 127.0.0.1 9
"""


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    """An agent with secrets of all kinds, also one that was in use earlier."""
    daemon = daemon_factory(null="all")
    for lines in (f"snmp-agent community {OLD}", f"delete snmp-agent community {OLD}\n" + LINES):
        for words, text in ((["load", "-"], lines), (["commit"], None)):
            done = noria(daemon, *words, text=text)
            assert done.status == 0, done.err
    return daemon


def unpack(path):
    with tarfile.open(path) as archive:
        return {entry.name.split("/")[1]: archive.extractfile(entry).read().decode()
                for entry in archive}


def test_cli_packs_up_what_helps_and_no_secret(daemon, tmp_path):
    path = tmp_path / "support.tar.gz"
    done = noria(daemon, "support", str(path))
    assert done.status == 0 and str(path) in done.out, done.err
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    files = unpack(path)
    assert "virtual-server shop" in files["configuration"]
    assert "noria-virtual-server:virtual-servers" in json.loads(files["state.json"])
    assert "noria" in files["version"] and "Linux" in files["kernel"]
    assert "root committed revision" in files["events"] and "root" in files["history"]
    assert {"alarms", "journal", "status", "addresses", "ipvs"} <= files.keys()
    for name, text in files.items():
        assert not [secret for secret in SECRETS if secret in text], name
        assert f"'{SHORT}'" not in text and f'"{SHORT}"' not in text, name


def test_cli_overwrites_no_file_by_an_archive(daemon, tmp_path):
    path = tmp_path / "mine"
    path.write_text("kept")
    for there, said in ((path, "File exists"), (tmp_path / "no" / "folder", "No such file")):
        done = noria(daemon, "support", str(there))
        assert (done.status, done.out) == (3, "") and said in done.err
    assert path.read_text() == "kept"
