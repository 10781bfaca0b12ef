"""The SSH channel of a session.

The connection of ansible.netcommon cannot ask for a private candidate, and its one session outlasts
the task. So each task has sessions of its own.
"""

from __future__ import annotations

import os
import socket
import tempfile
from contextlib import suppress
from dataclasses import dataclass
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
        self.client = paramiko.SSHClient()
        where = f"{login.host} port {login.port}"
        try:
            self._connect(paramiko, login)
            channel = self.client.get_transport().open_session(timeout=login.timeout)
            channel.settimeout(login.timeout)
        except (paramiko.AuthenticationException, paramiko.BadHostKeyException,
                FileNotFoundError, Failure) as error:
            self.close()
            raise Failure(f"Cannot log in to {where}: {error}") from None
        except (OSError, EOFError, paramiko.SSHException) as error:
            self.close()
            raise Unreachable(f"No NETCONF session with {where}: {error}") from None
        try:
            channel.invoke_subsystem("netconf")
        except (OSError, EOFError, paramiko.SSHException):
            self.close()
            raise Unreachable(f"{where} refuses the subsystem netconf: sshd lacks the line "
                              "'Subsystem netconf', or the agent has too many sessions.") from None
        self.sendall, self.recv = channel.sendall, channel.recv

    def _connect(self, paramiko: Any, login: Login) -> None:
        options: dict[str, Any] = {}
        if login.ssh_config:
            options = paramiko.SSHConfig.from_path(
                os.path.expanduser(login.ssh_config)).lookup(login.host)
        host, user = options.get("hostname", login.host), login.user or options.get("user")
        if login.checks_host_key:
            load_known_hosts(self.client)
            self.client.set_missing_host_key_policy(KnownWithoutPort(host))
        else:
            self.client.set_missing_host_key_policy(paramiko.AutoAddPolicy())
        proxy = login.proxy_command or options.get("proxycommand")
        if proxy:
            for mark, value in (("%h", host), ("%p", login.port), ("%r", user)):
                proxy = proxy.replace(mark, str(value))
            way = paramiko.ProxyCommand(proxy)
        else:
            way = socket.create_connection((host, login.port), min(login.timeout, 20))
            way.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        keys = [os.path.expanduser(login.key_file)] if login.key_file else options.get(
            "identityfile")
        self.client.connect(host, login.port, user, login.password or None, key_filename=keys,
                            sock=way, timeout=login.timeout, banner_timeout=login.timeout,
                            auth_timeout=login.timeout, look_for_keys=not keys)

    def close(self) -> None:
        self.client.close()
