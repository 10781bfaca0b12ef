"""A NETCONF session over SSH, with the interface of one over the local socket."""

import paramiko

from netconf import Session


class SshSession(Session):
    """A subclass says in connect() how to reach the agent, and returns what log_in() gives."""

    def log_in(self, link, timeout, **login):
        """link: a socket. login: the user's name, with a password or a key."""
        self.transport = paramiko.Transport(link)
        self.transport.banner_timeout = self.transport.auth_timeout = timeout
        self.transport.connect(**login)
        channel = self.transport.open_session(timeout=timeout)
        channel.settimeout(timeout)
        channel.invoke_subsystem("netconf")
        return channel

    def __exit__(self, *exc):
        self.transport.close()
