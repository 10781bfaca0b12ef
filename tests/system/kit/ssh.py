"""Keys, passwords and logins for NETCONF over SSH."""

import subprocess

import pytest
from ncclient import manager

from daemon import PERMIT_ADMIN

PASSWORD = "correct horse"


def hash_of(password):
    return subprocess.run(["openssl", "passwd", "-6", password], check=True, capture_output=True,
                          text=True).stdout.strip()


def keygen(path, kind):
    bits = {"rsa": ["-b", "2048"], "ecdsa": ["-b", "256"]}.get(kind, [])
    subprocess.run(["ssh-keygen", "-q", "-t", kind, *bits, "-N", "", "-f", path], check=True)
    return path.with_suffix(".pub").read_text().strip()


@pytest.fixture(name="keys", scope="module")
def fixture_keys(tmp_path_factory):
    folder = tmp_path_factory.mktemp("keys")
    return {kind: (folder / kind, keygen(folder / kind, kind))
            for kind in ("ed25519", "ecdsa", "rsa", "stranger")
            if kind != "stranger"} | {"stranger": (folder / "stranger",
                                                   keygen(folder / "stranger", "ed25519"))}


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory, keys):
    daemon = daemon_factory(start=False, null=True)
    authorized = "".join(f"<authorized-key>{keys[kind][1]}</authorized-key>"
                         for kind in ("ed25519", "ecdsa", "rsa"))
    daemon.config.write_text(daemon.default_configuration(
        f"<user><name>admin</name><password>{hash_of(PASSWORD)}</password>{authorized}</user>"
        f"<user><name>keyless</name></user>") + PERMIT_ADMIN)
    return daemon.start()


def connect(daemon, **options):
    """With a key, too, ncclient of Debian 13 wants a password."""
    options = {"username": "admin", "password": "", "allow_agent": False,
               "look_for_keys": False} | options
    return manager.connect(host="127.0.0.1", port=daemon.ssh_port, hostkey_verify=False,
                           timeout=120, **options)
