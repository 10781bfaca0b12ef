"""A task's YAML, in the names and spellings of 'noria set', as a tree."""

from __future__ import annotations

import difflib
import re
from collections.abc import Mapping
from typing import Any

from . import values
from .session import Failure
from .tree import Tree, find, is_short, words
from .values import VOCABULARY, fold
from .yang import Node

Way = list[Node]


def children(parent: Node) -> list[Node]:
    return [node for node in parent["children"] if not node.get("state")]


def ways(parent: Node) -> list[Way]:
    """What can be named in a place. At the top, that includes the lists of its containers."""
    direct = [[node] for node in children(parent)]
    return direct + [[top, node] for top, in direct if not parent["name"]
                     for node in children(top) if node["kind"] == "list"]


def by_name(parent: Node, name: str) -> Way | None:
    module, _, name = name.rpartition(":")
    found = [way for way in ways(parent)
             if fold(way[-1]["name"]) == fold(name) and module in ("", way[-1]["module"])]
    found = [way for way in found if len(way) == 1] or found
    if len(found) > 1:
        names = [f"{way[0]['name']}: {{{name}: ...}}" if way[1:] else f"{way[0]['module']}:{name}"
                 for way in found]
        raise Failure(f"There are several '{name}': write {' or '.join(names)}.")
    found = found or [way for way in ways(parent) if way[1:] and way[0]["name"] == f"{name}s"]
    return found[0] if len(found) == 1 else None


def by_synonym(parent: Node, means: str) -> tuple[Way, str | None] | None:
    way: Way = []
    for word in means.split():
        if way and "type" in way[-1]:
            return (way, word) if values.read(way[-1], word) is not None else None
        step = by_name(way[-1] if way else parent, word)
        if not step:
            return None
        way += step
    return way, None


def meaning(parent: Node, name: str) -> tuple[Way, str | None, str | None] | None:
    """The nodes that a key leads to, the value that it implies, and the unit of a bare number."""
    known: dict[str, tuple[Way, str | None, str | None]] = parent.setdefault("meanings", {})
    way = None if name in known else by_name(parent, name)
    if way:
        known[name] = way, None, None
    if name in known:
        return known[name]
    for means, unit in values.synonyms("settings", name, parent["name"]):
        found = by_synonym(parent, means)
        if found:
            return *found, unit
    for means in (f"{name[2:]} false", f"{name[2:]} enabled false"):  # nopreempt
        found = by_synonym(parent, means) if name.lower().startswith("no") else None
        if found and found[1] and found[0][-1]["type"]["base"] == "boolean":
            return *found, None
    return None


def advise(name: str, where: str, names: list[str]) -> str:
    nearest = difflib.get_close_matches(name.lower().replace("_", "-"), names, 1, 0)
    advice = f"; the nearest name is '{nearest[0]}'. There can be " if nearest else ""
    return f"'{name}' is not known in {where}{advice}{', '.join(names)}."


def is_switch(value: Any) -> bool | None:
    """Whether a value says on or off. A name alone is on."""
    if value is None or isinstance(value, bool):
        return value is not False
    word = values.spell_name({}, value) if isinstance(value, str) and value.isalpha() else None
    return None if word is None else word == "true"


class Reader:
    """'naming': the settings only name nodes, for a deletion or a filter."""

    def __init__(self, naming: bool) -> None:
        self.naming = naming
        self.way: list[Tree] = []

    def where(self) -> str:
        return " ".join(words(tree) for tree in self.way[1:]) or "the configuration"

    def wrong(self, node: Node, what: str) -> Failure:
        return Failure(f"'{node['name']}' in {self.where()} {what}.")

    def fill(self, tree: Tree, settings: Mapping[Any, Any]) -> None:
        self.way.append(tree)
        for name, value in settings.items():
            if name is None or isinstance(name, bool):  # YAML has read a word as a value
                name = {None: "null", True: "on", False: "off"}[name]
            if self.take_password(tree, fold(str(name)), value):
                continue
            found = meaning(tree.node, str(name))
            if not found:
                raise Failure(advise(str(name), self.where(), [
                    way[-1]["name"] for way in ways(tree.node) if not way[1:] or is_short(*way)]))
            way, implied, unit = found
            if implied:
                value = self.imply(way[-1], implied, value, str(name))
            elif unit and re.fullmatch(values.NUMBER, str(value)):
                value = f"{value}{unit}"
            at = tree
            for node in way[:-1]:
                at = at.add(Tree(node))
            if way:
                self.put(at, way[-1], value)
        self.way.pop()

    def imply(self, leaf: Node, implied: str, value: Any, name: str) -> str:
        switch = is_switch(value)
        if switch is None or not switch and implied != "false":
            raise Failure(f"'{name}' in {self.where()} can only be true: it stands for "
                          f"'{leaf['name']}: {implied}'.")
        return implied if switch else "true"

    def take_password(self, tree: Tree, name: str, value: Any) -> bool:
        node = tree.node
        if self.naming or name not in ("password", "passwordfile") or not (
                node["module"] == "noria-agent" and (node["name"] in ("auth", "privacy")
                                                     or find(node, "privacy")
                                                     or find(node, "password"))):
            return False
        if isinstance(value, (int, float)):  # 0123 has become 83, and 'yes' True
            raise self.wrong({"name": "password"}, "needs quotes: YAML has not read it as text")
        text = self.word({"name": "password"}, value)
        if name == "passwordfile":
            try:
                with open(text, encoding="utf-8") as file:
                    text = file.readline().rstrip("\r\n")
            except OSError as error:
                raise Failure(f"Cannot read {text}: {error.strerror}.") from None
        elif find(node, "password") and re.fullmatch(r"\$[56y]\$.+", text):
            return False
        if not text:
            raise self.wrong({"name": "password"}, "needs a value")
        tree.password = text
        return True

    def word(self, node: Node, value: Any) -> str:
        if value is None or isinstance(value, (Mapping, list, tuple)):
            raise self.wrong(node, "needs one value")
        if isinstance(value, bool):
            return str(value).lower()
        if re.search("[\x00-\x08\x0b\x0c\x0e-\x1f]", str(value)):
            raise self.wrong(node, "has a control character")
        return "".join(str(value))  # a plain string, also of one of Ansible's

    def put(self, parent: Tree, node: Node, value: Any) -> None:
        many = value if isinstance(value, (list, tuple)) else [value]
        if node["kind"] == "list":
            self.put_list(parent, node, value)
        elif node["kind"] == "container":
            self.put_container(parent, node, value)
        elif self.naming and (value is None or node["kind"] == "leaf"
                              and node["name"] not in parent.node.get("keys", ())):
            named = parent.add(Tree(node))
            named.bare, named.ignored = True, value not in (None, "", {}, [])
        elif node["type"]["base"] == "empty":
            if is_switch(value) is None:
                raise self.wrong(node, "is true or false")
            parent.add(Tree(node)).operation = "" if is_switch(value) else "remove"
        elif node["kind"] == "leaf-list":
            for word in (self.word(node, one) for one in many):
                whole = node.get("secret") or values.read(node, word) is not None
                for one in [word] if whole else word.split(","):
                    self.put_leaf(parent, node, one)
        elif node["type"]["base"] == "bits":
            self.put_leaf(parent, node, " ".join(self.word(node, one) for one in many))
        else:
            self.put_leaf(parent, node, self.word(node, value))

    def put_leaf(self, parent: Tree, leaf: Node, word: str) -> None:
        value = values.read(leaf, word)
        parts = values.split_endpoint(parent.node, leaf, word) if value is None else None
        for node, part in parts or [(leaf, word)]:
            value = values.read(node, part) if parts else value
            given = Tree(node, part if value is None else value)
            if parent.add(given).value != given.value:
                raise self.wrong(node, "is given twice, with different values")

    def put_container(self, parent: Tree, node: Node, value: Any) -> None:
        tree = parent.add(Tree(node))
        if isinstance(value, Mapping):
            tree.bare = not value
            return self.fill(tree, value)
        switch = is_switch(value)
        tree.bare = bool(switch) and self.naming
        for name, alone, places, _ in [] if tree.bare else VOCABULARY["main_leaves"]:
            leaf = find(node, name)
            if not leaf or leaf["kind"] != "leaf" or node["name"] not in (
                    places or node["name"]).split():
                continue
            if switch is None or name == "enabled" and (value is not None or alone):
                return self.fill(tree, {name: alone if value is None else value})
        if switch is None:
            raise self.wrong(node, "needs a mapping of settings")
        if not switch and not self.naming:
            tree.operation = "remove"

    def put_list(self, parent: Tree, node: Node, value: Any) -> None:
        keys = node["keys"]
        parent.lists.append(node)
        if value is None:
            raise self.wrong(node, "needs a list of entries")
        if isinstance(value, Mapping) and fold(keys[0]) not in (fold(str(key)) for key in value):
            if not all(rest is None or isinstance(rest, Mapping) for rest in value.values()):
                raise self.wrong(node, f"needs its '{keys[0]}'")
            entries = list(value.items())
        else:
            entries = [(None, each) if isinstance(each, Mapping) else (each, None)
                       for each in (value if isinstance(value, (list, tuple)) else [value])]
        for name, settings in entries:
            self.put_entry(parent, node, name, settings or {})

    def put_entry(self, parent: Tree, node: Node, name: Any, settings: Mapping[Any, Any]) -> None:
        keys, named = node["keys"], Tree(node)
        folded = [fold(key) for key in keys]
        if name is not None:
            self.fill(named, dict(zip(keys, self.word(node, name).split(None, len(keys) - 1))))
        rest = {key: value for key, value in settings.items() if fold(str(key)) not in folded}
        self.fill(named, {key: self.word({"name": key}, value)
                          for key, value in settings.items() if key not in rest})
        for key in keys:
            if not named.child(key):
                self.fill(named, rest)  # a mistyped key gets its advice
                for leaf in named.children.values():  # a mistyped 'ADDRESS:PORT' is not split
                    if not leaf.node.get("secret") and values.read(leaf.node, leaf.value) is None:
                        raise self.wrong(node, f"has an invalid {words(leaf)}")
                raise self.wrong(node, f"needs its '{key}'")
        named.keys = tuple(named.text(key) or "" for key in keys)
        entry = parent.add(named.stub())
        entry.bare = not rest
        # Within an entry, 'http: {url: /up}' reads as a value, although it names an entry of 'url'.
        entry.ignored = (self.naming and entry.bare and name is not None and keys != ["name"]
                         and not parent.keys and any(each.keys for each in self.way))
        for leaf in [] if self.naming else named.settings():
            entry.add(leaf)
        self.fill(entry, rest)


def read(root: Node, settings: Mapping[Any, Any], naming: bool) -> Tree:
    """Raises Failure for a key or a form that the schema lacks."""
    tree = Tree(root)
    Reader(naming).fill(tree, settings)
    return tree
