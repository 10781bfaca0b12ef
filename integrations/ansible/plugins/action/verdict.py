"""The action of the module 'verdict'."""

from __future__ import annotations

from ..modules.verdict import DOCUMENTATION
from ..plugin_utils import group
from ..plugin_utils.task import Options, Task


class ActionModule(Task):
    documentation = DOCUMENTATION

    def perform(self, options: Options) -> Options:
        return group.wait_for_verdict(self.connect, options)
