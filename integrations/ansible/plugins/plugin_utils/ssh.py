"""The SSH channel of a session.

The connection of ansible.netcommon cannot ask for a private candidate, and its one session outlasts
the task. So each task has sessions of its own.
"""

from __future__ import annotations

import functools
import os
import re
import shlex
import socket
import subprocess
import tempfile
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from .session import Failure, Unreachable


@dataclass
class Login:
    host: str
    port: int
    user: str | None
    password: str | None
    key_file: str | None
    checks_host_key: bool
    proxy_command: str | None
    ssh_config: str | None
    timeout: float
    ssh_arguments: str = ""  # those that Ansible gives to ssh for the host's other tasks


@functools.lru_cache(maxsize=None)
def find_bastion(host: str, arguments: str, config: str | None) -> tuple[str, str] | None:
    """The host name and the proxy command by which OpenSSH reaches a host, if it has a proxy."""
    try:
        words = (["-F", os.path.expanduser(config)] if config else []) + shlex.split(arguments)
        lines = subprocess.run(["ssh", "-G", *words, "--", host], stdin=subprocess.DEVNULL,
                               capture_output=True, text=True, check=False).stdout.splitlines()
    except (OSError, ValueError):
        return None
    found = dict(line.partition(" ")[::2] for line in lines)
    if found.get("proxycommand", "none") != "none":
        return found["hostname"], shlex.join(["sh", "-c", f"exec {found['proxycommand']}"])
    earlier, _, last = found.get("proxyjump", "none").rpartition(",")
    hop = re.fullmatch(r"(?:(.+)@)?(?:\[(.+)\]|([^:]+))(?::(\d+))?", last)
    if not hop or last == "none":
        return None
    files = [word[2:] or after for word, after in zip(words, [*words[1:], ""]) if word[:2] == "-F"]
    options = {"-F": files[-1] if files else None, "-J": earlier, "-l": hop[1], "-p": hop[4]}
    return found["hostname"], shlex.join([
        "ssh", *(word for name, value in options.items() if value for word in (name, value)),
        "-o", "BatchMode=yes", "-o", "ConnectTimeout=20", "-W", "[%h]:%p", "--", hop[2] or hop[3]])


def load_known_hosts(client: Any) -> None:
    """Later versions of paramiko fail at a line with a marker, such as '@cert-authority'."""
    with suppress(OSError), open(os.path.expanduser("~/.ssh/known_hosts"), "rb") as known, \
            tempfile.NamedTemporaryFile() as plain:
        lines = known.readlines()
        revoked = {word for line in lines if line.lstrip().startswith(b"@revoked")
                   for word in line.split()[3:4]}
        plain.writelines(line for line in lines
                         if not line.lstrip().startswith(b"@") and revoked.isdisjoint(line.split()))
        plain.flush()
        client.load_host_keys(plain.name)


class KnownWithoutPort:
    """paramiko's policy for a host that known_hosts lacks under the name '[HOST]:PORT'."""

    def __init__(self, host: str) -> None:
        self.host = host

    def missing_host_key(self, client: Any, name: str, key: Any) -> None:
        if not client.get_host_keys().check(self.host, key):
            raise Failure(f"The host key of {name} is not in ~/.ssh/known_hosts. Add it by "
                          "ssh-keyscan, after you have checked it.")


class Channel:
    """The subsystem 'netconf' of a host, with sendall, recv and close."""

    def __init__(self, login: Login) -> None:
        try:
            import paramiko
        except ImportError:
            raise Failure("The collection needs the Python module paramiko.") from None
        self.proxy: subprocess.Popen[bytes] | None = None
        bastion = None if login.proxy_command else find_bastion(
            login.host, login.ssh_arguments, login.ssh_config)
        if not bastion:
            self._open(paramiko, login)
            return
        try:
            self._open(paramiko, replace(login, proxy_command=bastion[1]), bastion[0])
        except Failure as failure:  # a bastion may forward nothing but port 22
            try:
                self._open(paramiko, login)
            except Failure as direct:
                raise type(failure)(f"By the bastion: {failure} Directly: {direct}") from None

    def _open(self, paramiko: Any, login: Login, real_name: str | None = None) -> None:
        self.client = paramiko.SSHClient()
        where = f"{login.host} port {login.port}"
        try:
            self._connect(paramiko, login, real_name)
            channel = self.client.get_transport().open_session(timeout=login.timeout)
            channel.settimeout(login.timeout)
        except (paramiko.AuthenticationException, paramiko.BadHostKeyException,
                FileNotFoundError, Failure) as error:
            self.close()
            raise Failure(f"Cannot log in to {where}: {error}") from None
        except (OSError, EOFError, paramiko.SSHException) as error:
            said = self.close()
            advice = "" if login.proxy_command or isinstance(error, ConnectionRefusedError) else (
                " If the host is behind a bastion, set noria_proxy_command.")
            raise Unreachable(
                f"No NETCONF session with {where}: {said or error}.{advice}") from None
        try:
            channel.invoke_subsystem("netconf")
        except (OSError, EOFError, paramiko.SSHException):
            self.close()
            raise Unreachable(f"{where} refuses the subsystem netconf: sshd lacks the line "
                              "'Subsystem netconf', or the agent has too many sessions.") from None
        self.sendall, self.recv = channel.sendall, channel.recv

    def _connect(self, paramiko: Any, login: Login, real_name: str | None) -> None:
        options: dict[str, Any] = {}
        if login.ssh_config:
            options = paramiko.SSHConfig.from_path(
                os.path.expanduser(login.ssh_config)).lookup(login.host)
        host = str(real_name or options.get("hostname", login.host))
        user = login.user or options.get("user")
        if login.checks_host_key:
            load_known_hosts(self.client)
            self.client.set_missing_host_key_policy(KnownWithoutPort(host))
        else:
            self.client.set_missing_host_key_policy(paramiko.AutoAddPolicy())
        proxy = login.proxy_command or options.get("proxycommand")
        if proxy:
            for mark, value in (("%h", host), ("%p", login.port), ("%r", user)):
                proxy = proxy.replace(mark, str(value))
            way, theirs = socket.socketpair()  # paramiko's ProxyCommand misses the proxy's end
            with theirs:
                self.proxy = subprocess.Popen(shlex.split(proxy), stdin=theirs.fileno(),
                                              stdout=theirs.fileno(), stderr=subprocess.PIPE)
        else:
            way = socket.create_connection((host, login.port), min(login.timeout, 20))
            way.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        keys = [os.path.expanduser(login.key_file)] if login.key_file else options.get(
            "identityfile")
        self.client.connect(host, login.port, user, login.password or None, key_filename=keys,
                            sock=way, timeout=login.timeout, banner_timeout=login.timeout,
                            auth_timeout=login.timeout, look_for_keys=not keys)

    def close(self) -> str:
        """Returns the last error that a proxy command has printed."""
        self.client.close()
        proxy, self.proxy = self.proxy, None
        if not proxy or not proxy.stderr:
            return ""
        with proxy:
            proxy.kill()
            os.set_blocking(proxy.stderr.fileno(), False)  # a child of the proxy may live on
            return " ".join((proxy.stderr.read() or b"").decode(errors="replace").split())[-300:]
