"""The action of the module 'verdict'."""

from __future__ import annotations

import time
from contextlib import nullcontext

from ..modules.verdict import DOCUMENTATION
from ..plugin_utils import group
from ..plugin_utils.session import Failure, Session, Unreachable, ticks
from ..plugin_utils.task import Options, Task


class ActionModule(Task):
    documentation = DOCUMENTATION

    def perform(self, options: Options) -> Options:
        deadline = time.monotonic() + options["timeout"]
        for _ in ticks(options["timeout"]):
            try:
                with self.connect() as session, (group.everybody(session) if options["group"]
                                                 else nullcontext([session])) as members:
                    return self.wait(members, options, deadline)
            except Unreachable as error:  # the node may be booting
                last = error
        raise last

    def wait(self, members: list[Session], options: Options, deadline: float) -> Options:
        since = time.monotonic()
        for _ in ticks(deadline - since + options["hold"]):
            verdict, now = group.verdict(members), time.monotonic()
            result = {"status": verdict.status, "reasons": verdict.reasons,
                      "pending": verdict.pending}
            unsettled = options["settled"] and verdict.pending
            if verdict.is_within(options["status"]) and not unsettled:
                if now - since >= options["hold"]:
                    return {"changed": False, **result}
            elif now >= deadline:
                break
            else:
                since = now
        raise Failure(" ".join([str(verdict), *verdict.pending[:5]]), **result)
