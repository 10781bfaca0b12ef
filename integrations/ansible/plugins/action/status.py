"""The action of the module 'status'."""

from __future__ import annotations

from ..modules.status import DOCUMENTATION
from ..plugin_utils import group
from ..plugin_utils.task import Options, Task


class ActionModule(Task):
    documentation = DOCUMENTATION

    def perform(self, options: Options) -> Options:
        return group.wait_for_status(self.connect, options)
