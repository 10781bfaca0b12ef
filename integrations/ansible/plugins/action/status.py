"""The action of the module 'status'."""

from __future__ import annotations

from contextlib import suppress
from functools import partial

from ..modules.status import DOCUMENTATION
from ..plugin_utils import group
from ..plugin_utils.play import named_hosts
from ..plugin_utils.session import Failure, Unreachable
from ..plugin_utils.task import Options, Task


class ActionModule(Task):
    documentation = DOCUMENTATION

    def perform(self, options: Options) -> Options:
        try:
            return group.wait_for_status(self.connect, options)
        except Unreachable:
            if not options["may_be_away"]:
                raise
            own = self._task.delegate_to or self.variables["inventory_hostname"]
            for host in (each for each in named_hosts(self) if each != own):
                with suppress(Failure), self.visit(self.login(host), host) as session:
                    if group.serves_without(session, own, self.login().host):
                        break
            else:
                raise
        return {**group.wait_for_status(partial(self.connect, host), options), "away": True}
