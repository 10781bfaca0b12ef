"""Lists of steps: drawn from a seed, read from a file, and made shorter. They need no guest."""

import dataclasses
import random
from typing import Callable, Iterator, Mapping, Sequence


@dataclasses.dataclass(frozen=True)
class Step:
    """A kind of step with its arguments; as a line: 'volume-write node=1 resource=web'."""

    kind: str
    arguments: tuple[tuple[str, str], ...] = ()

    def __str__(self) -> str:
        return " ".join([self.kind, *(f"{name}={value}" for name, value in self.arguments)])

    @staticmethod
    def parse(line: str) -> "Step":
        kind, *words = line.split()
        return Step(kind, tuple((word.partition("=")[0], word.partition("=")[2]) for word in words))


@dataclasses.dataclass(frozen=True)
class Odds:
    """How often a kind of step is drawn, and the values that each of its arguments can have."""

    weight: float
    choices: Mapping[str, Sequence[str]]


def draw(seed: int, kinds: Mapping[str, Odds]) -> Iterator[Step]:
    """Steps without end. They depend on nothing but the seed and the kinds."""
    dice = random.Random(seed)
    names = sorted(kinds)
    weights = [kinds[name].weight for name in names]
    while True:
        [name] = dice.choices(names, weights)
        yield Step(name, tuple((argument, dice.choice(values))
                               for argument, values in kinds[name].choices.items()))


def parse(text: str) -> tuple[str, list[Step]]:
    """The scene and the steps of a file. '#' begins a comment."""
    lines = [line.partition("#")[0].strip() for line in text.splitlines()]
    lines = [line for line in lines if line]
    if not lines or len(lines[0].split()) != 2 or not lines[0].startswith("scene "):
        raise ValueError("the first line has to be 'scene NAME'")
    return lines[0].split()[1], [Step.parse(line) for line in lines[1:]]


def shrink(steps: Sequence[Step], fails: Callable[[list[Step]], bool],
           may_go_on: Callable[[], bool]) -> list[Step]:
    """The shortest list found that still fails and ends with the same step.

    A trial boots two guests, so the likely lists come first: the last steps alone. Then ever
    smaller pieces are left out, until no single step can go or may_go_on() says no.
    """
    best = list(steps)
    tried = set()

    def attempt(shorter: list[Step]) -> bool:
        nonlocal best
        if tuple(shorter) in tried or not may_go_on():
            return False
        tried.add(tuple(shorter))
        if not fails(shorter):
            return False
        best = shorter
        return True

    length = 1
    while length < len(best) and not attempt(best[-length:]):
        length *= 3
    piece = len(best) // 2
    while piece and may_go_on():
        start, before = 0, len(best)
        while start < len(best) - 1:
            if not attempt(best[:start] + best[min(start + piece, len(best) - 1):]):
                start += piece
        if piece > 1 or len(best) == before:
            piece //= 2
    return best
