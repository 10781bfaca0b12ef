"""The action of the module 'maintenance'."""

from __future__ import annotations

from ..modules.maintenance import DOCUMENTATION
from ..plugin_utils import duty
from ..plugin_utils.task import Options, Task


class ActionModule(Task):
    documentation = DOCUMENTATION

    def perform(self, options: Options) -> Options:
        patience = options["timeout"] if options["state"] == "in-service" else 0
        with self.connect(seconds=patience) as node, node.another(options["member"]) as session:
            return duty.change(session, options, self.check)
