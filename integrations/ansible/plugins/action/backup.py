"""The action of the module 'backup'."""

from __future__ import annotations

from ..modules.backup import DOCUMENTATION
from ..plugin_utils import files
from ..plugin_utils.task import Options, Task


class ActionModule(Task):
    documentation = DOCUMENTATION

    def perform(self, options: Options) -> Options:
        with self.connect() as session:
            changed = files.save(session, options["dest"], options["keep"], self.check)
            if options["save"] and not self.check:
                session.copy("running", "startup")
        return {"changed": changed, "dest": options["dest"]}
