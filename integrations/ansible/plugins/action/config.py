"""The action of the module 'config'."""

from __future__ import annotations

from ..modules.config import DOCUMENTATION
from ..plugin_utils import configuration
from ..plugin_utils.play import check_agreement
from ..plugin_utils.session import Failure
from ..plugin_utils.task import Options, Task


class ActionModule(Task):
    documentation = DOCUMENTATION
    rules = {"mutually_exclusive": [("config", "xml"), ("member", "xml")]}

    def perform(self, options: Options) -> Options:
        state, terms = options["state"], self.terms(options)
        if options["xml"] is not None and state != "merged":
            raise Failure("XML says by its attributes what to replace or delete: omit the state.")
        if options["member"] is not None and state not in ("merged", "deleted"):
            raise Failure("The values of one member can be merged or deleted.")
        if options["config"] is None and options["xml"] is None and state != "gathered":
            raise Failure(f"The state {state} needs the option config.")
        with self.connect() as session:
            if state == "gathered":
                return {"changed": False, "gathered": configuration.gather(
                    session, options["config"], options["show_secrets"])}
            check_agreement(self, session, options)
            if options["xml"] is not None:
                return configuration.apply_xml(session, "".join(options["xml"]), False, terms)
            return configuration.apply(session, options["config"], state, options["member"], terms)
