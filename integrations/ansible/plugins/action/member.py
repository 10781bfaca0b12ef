"""The action of the module 'member'."""

from __future__ import annotations

import socket

from ..modules.member import DOCUMENTATION
from ..plugin_utils import membership
from ..plugin_utils.session import Failure
from ..plugin_utils.task import Options, Task


class ActionModule(Task):
    documentation = DOCUMENTATION

    def address(self, host: str | None) -> str:
        name = self.login(host).host
        try:
            return str(socket.getaddrinfo(name, None)[0][4][0])
        except OSError as error:
            raise Failure(f"Cannot resolve {name}: {error}. Name its addresses.") from None

    def perform(self, options: Options) -> Options:
        for option, host in (("addresses", None), ("inviter_addresses", options["inviter"])):
            options[option] = options[option] or [self.address(host)]
        with self.connect() as node, self.connect(options["inviter"]) as inviter:
            return membership.join(node, inviter, options, self.check)
