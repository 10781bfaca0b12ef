"""The action of the module 'restore'."""

from __future__ import annotations

import pathlib

from ..modules.restore import DOCUMENTATION
from ..plugin_utils import configuration
from ..plugin_utils.play import check_agreement
from ..plugin_utils.session import Failure
from ..plugin_utils.task import Options, Task


class ActionModule(Task):
    documentation = DOCUMENTATION

    def perform(self, options: Options) -> Options:
        path, terms = pathlib.Path(options["src"]), self.terms(options)
        terms.accept_loss = True  # commit-policy refuses no restore
        try:
            text = path.read_bytes().decode()
        except (OSError, UnicodeError) as error:
            raise Failure(f"Cannot read {path}: {error}") from None
        with self.connect() as session:
            check_agreement(self, session, options)
            return configuration.apply_xml(session, text, True, terms)
