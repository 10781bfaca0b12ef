"""A day whose agents run beside the drill's own program, as in the scene 'group'."""

import abc
import collections
import inspect
import os
import time
import traceback
from pathlib import Path
from typing import Any, Iterable, Sequence

from day import count_processor_time
from plan import Odds, Step, draw
from world import STUCK, Failure, NotNow


class LocalDay(abc.ABC):
    """The methods of a subclass that are marked by @step are the steps; one is all_well()."""

    scene = ""  # the first word of its steps

    def __init__(self, logs: Path, without: Sequence[str]) -> None:
        self.logs, self.without = logs, without
        self.taken: list[tuple[str, list[str]]] = []  # steps, each with its commands

    @abc.abstractmethod
    def begin(self) -> None:
        """Start and configure the agents."""

    @abc.abstractmethod
    def take(self, step: Step) -> None:
        """Take a step by carry_out(), and check."""

    @abc.abstractmethod
    def check(self) -> None:
        """Raise a Failure if something stays wrong."""

    @abc.abstractmethod
    def end(self) -> None:
        """Put the evidence among the logs, and end the agents."""

    @classmethod
    def find_odds(cls) -> dict[str, Odds]:
        return {f"{cls.scene}-{name.replace('_', '-')}": method.odds
                for name, method in inspect.getmembers(cls) if hasattr(method, "odds")}

    def trace(self, text: object) -> None:
        now = time.time()
        with open(self.logs / "commands", "a", encoding="utf-8") as log:
            print(f"{time.strftime('%T', time.gmtime(now))}.{int(now % 1 * 10)}", text, file=log)

    def carry_out(self, step: Step, arguments: dict[str, Any]) -> bool:
        """Call a step's method; false if the step is left out, or does not fit the state."""
        if any(word in str(step) for word in self.without):
            return False
        self.taken.append((str(step), []))
        try:
            getattr(self, step.kind.removeprefix(f"{self.scene}-").replace("-", "_"))(**arguments)
        except NotNow:
            self.taken.pop()
            return False
        return True

    def play(self, steps: Iterable[Step], count: int) -> None:
        self.begin()
        self.check()
        for step in steps:
            if len(self.taken) >= count:
                break
            self.take(step)
        self.check()

    def run(self, order: dict[str, Any]) -> dict[str, Any]:
        """Play the steps of an order, or those of its seed. Returns the outcome for main.py."""
        failure, signature = "", ""
        try:
            if "steps" in order:
                self.play(map(Step.parse, order["steps"]), len(order["steps"]))
            else:
                self.play(draw(order["seed"], self.find_odds()), order["count"])
                self.take(Step(f"{self.scene}-all-well"))
        except Failure as failed:
            failure, signature = str(failed), f"{failed.check}: {failed.topic}"
        except (EOFError, OSError):
            failure = f"check {STUCK}: an agent does not answer: {traceback.format_exc()}"
            signature = "unreachable"
        except Exception:
            failure = f"the drill itself: {traceback.format_exc()}"
        self.trace(failure)
        processor = count_processor_time(os.getpid())
        self.end()
        counts = collections.Counter(line.split()[0] for line, _ in self.taken)
        return {"failure": failure, "signature": signature, "taken": self.taken, "counts": counts,
                "processor": processor}
