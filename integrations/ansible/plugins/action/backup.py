"""The action of the module 'backup'."""

from __future__ import annotations

from ansible.utils.display import Display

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
            if not files.is_complete(session):
                Display().warning(f"{options['dest']} is incomplete: the user may not read the "
                                  "access rules, and probably no secrets.")
        return {"changed": changed, "dest": options["dest"]}
