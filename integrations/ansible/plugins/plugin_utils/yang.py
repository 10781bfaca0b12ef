"""YANG modules (RFC 7950) as one tree of plain dictionaries, which can be cached as JSON.

The tree has what spelling and encoding need. Constraints stay with the agent, which validates.

    node: kind, name, module, children, keys, type, units; and flags: state, secret, presence,
          ordered
    type: base, typedefs; and by its base: range, digits, names, patterns, members
"""

from __future__ import annotations

import re
from typing import Any

Node = dict[str, Any]
Type = dict[str, Any]

TOKEN = re.compile(r'//[^\n]*|/\*.*?\*/|("[^"\\]*(?:\\.[^"\\]*)*"|\'[^\']*\'|[;{}]|[^\s;{}]+)',
                   re.S)
ESCAPES = {"n": "\n", "t": "\t", '"': '"', "\\": "\\"}
DATA = ("container", "list", "leaf", "leaf-list", "rpc", "output")
SECRET_NAMES = ("password", "passphrase", "secret", "private-key", "auth-key", "privacy-key")


class Statement:
    def __init__(self, keyword: str, argument: str, parent: Statement | None) -> None:
        self.keyword, self.argument, self.parent = keyword, argument, parent
        self.children: list[Statement] = []

    def each(self, keyword: str) -> list[Statement]:
        return [child for child in self.children if child.keyword == keyword]

    def value(self, keyword: str) -> str:
        return next((child.argument for child in self.each(keyword)), "")

    def module(self) -> Statement:
        return self.parent.module() if self.parent else self


def unquote(token: str) -> str:
    if token[0] == '"':
        return re.sub(r"\\(.)", lambda found: ESCAPES.get(found[1], found[0]), token[1:-1])
    return token[1:-1] if token[0] == "'" else token


def parse(text: str) -> Statement:
    top = at = Statement("", "", None)
    words: list[str] = []
    tokens: list[str] = [token for token in TOKEN.findall(text) if token]
    for token in tokens:
        if token == "}":
            at = at.parent or top
        elif token in (";", "{"):
            statement = Statement(words[0], "".join(map(unquote, words[1:])),
                                  None if at is top else at)
            at.children.append(statement)
            at, words = statement if token == "{" else at, []
        elif token != "+":
            words.append(token)
    return top.children[0]


def descend(node: Node | None, path: str) -> Node | None:
    for step in filter(None, path.split("/")):
        name = step.strip().rpartition(":")[2]
        node = next((child for child in node["children"] if child["name"] == name),
                    None) if node else None
    return node


def flatten(node: Node) -> None:
    """Take choices and cases out: they have no name in data."""
    children: list[Node] = []
    for child in node["children"]:
        flatten(child)
        children += child["children"] if child["kind"] in ("choice", "case") else [child]
    node["children"] = children


class Compiler:
    def __init__(self, texts: list[str]) -> None:
        self.modules = {module.argument: module for module in map(parse, texts)}
        self.derived: dict[str, list[str]] = {}
        for name, module in self.modules.items():
            for identity in module.each("identity"):
                for base in identity.each("base"):
                    self.derived.setdefault(self.qualify(base), []).append(
                        f"{name}:{identity.argument}")

    def qualify(self, reference: Statement) -> str:
        """'MODULE:NAME' for an argument with or without a prefix."""
        prefix, _, name = reference.argument.rpartition(":")
        module = reference.module()
        imported = [each.argument for each in module.each("import")
                    if each.value("prefix") == prefix]
        return f"{imported[0] if imported else module.argument}:{name}"

    def definition(self, keyword: str, reference: Statement) -> Statement | None:
        module, name = self.qualify(reference).split(":")
        scope = reference if module == reference.module().argument else self.modules.get(module)
        while scope:
            for each in scope.each(keyword):
                if each.argument == name:
                    return each
            scope = scope.parent
        return None

    def identities(self, base: str) -> list[str]:
        return [name for each in self.derived.get(base, [])
                for name in (each, *self.identities(each))]

    def type_of(self, owner: Statement) -> Type:
        """The type of a leaf or typedef, with the units."""
        result = self.resolve(owner.each("type")[0])
        return {**result, "units": owner.value("units")} if owner.each("units") else result

    def resolve(self, statement: Statement) -> Type:
        typedef = self.definition("typedef", statement)
        result: Type = {"base": statement.argument, "typedefs": [], "patterns": []}
        if typedef:
            result = self.type_of(typedef)
            result["typedefs"].append(typedef.argument)
        names = [each.argument for each in statement.each("enum") + statement.each("bit")
                 if each.value("status") != "deprecated"]
        for base in statement.each("base"):
            names += self.identities(self.qualify(base))
        result["patterns"] += [each.argument for each in statement.each("pattern")
                               if not each.each("modifier")]
        more = {"names": names, "range": statement.value("range"), "path": statement.value("path"),
                "digits": statement.value("fraction-digits"),
                "members": [self.resolve(each) for each in statement.each("type")]}
        return {**result, **{name: value for name, value in more.items() if value}}

    def add(self, parent: Node, body: Statement, module: str) -> None:
        """Add the nodes that the children of a statement define."""
        for statement in body.children:
            if statement.keyword == "uses":
                self.use(parent, statement, module)
            elif statement.keyword in (*DATA, "choice", "case"):
                holder = parent
                if parent["kind"] == "choice" and statement.keyword != "case":
                    holder = {**parent, "kind": "case", "name": statement.argument, "children": []}
                    parent["children"].append(holder)
                node = {"kind": statement.keyword, "name": statement.argument or "output",
                        "module": module, "children": []}
                holder["children"].append(node)
                self.describe(node, statement)
                self.add(node, statement, module)

    def use(self, parent: Node, uses: Statement, module: str) -> None:
        grouping = self.definition("grouping", uses)
        if grouping:
            self.add(parent, grouping, module)
        for statement in uses.each("refine") + uses.each("augment"):
            target = descend(parent, statement.argument)
            if target:
                self.describe(target, statement)
                self.add(target, statement, module)

    def describe(self, node: Node, statement: Statement) -> None:
        if statement.each("type"):
            node["type"] = self.type_of(statement)
        marked = any(each.keyword.endswith(":default-deny-all") for each in statement.children)
        found = {"keys": statement.value("key").split(),
                 "state": statement.value("config") == "false" or node["kind"] == "rpc",
                 "presence": bool(statement.each("presence")),
                 "ordered": statement.value("ordered-by") == "user",
                 # The mark on access control hides rules from other users; they are no secrets.
                 "secret": marked and node["kind"] != "rpc"
                 and node["module"] != "ietf-netconf-acm"}
        node.update({name: value for name, value in found.items() if value})

    def tree(self, implemented: list[str]) -> Node:
        root: Node = {"kind": "container", "name": "", "module": "", "children": []}
        waiting = []
        for name in implemented:
            self.add(root, self.modules[name], name)
            waiting += [(each, name) for each in self.modules[name].each("augment")]
        # The target of an augment can come from one with a shorter path.
        for augment, name in sorted(waiting, key=lambda each: each[0].argument.count("/")):
            target = descend(root, augment.argument)
            if target:
                self.add(target, augment, name)
        flatten(root)
        finish([root])
        root["namespaces"] = {name: module.value("namespace")
                              for name, module in self.modules.items()}
        return root


def follow(type_: Type, way: list[Node]) -> Type:
    """The type behind references. 'way' leads from the root to the leaf."""
    if "members" in type_:
        return {**type_, "members": [follow(member, way) for member in type_["members"]]}
    if type_["base"] != "leafref":
        return type_
    path = re.sub(r"\[.*?\]", "", type_["path"], flags=re.S).strip()
    way = way[:1] if path.startswith("/") else list(way)
    for step in filter(None, path.split("/")):
        child = descend(way[-1], step)
        if not child and step.strip() != "..":
            return {"base": "string", "typedefs": [], "patterns": []}
        way = [*way, child] if child else way[:-1]
    return {**follow(way[-1]["type"], way),
            **({"units": type_["units"]} if "units" in type_ else {})}


def finish(way: list[Node]) -> None:
    """Resolve references, and hand the mark of a secret down."""
    for child in way[-1]["children"]:
        if "type" in child:
            child["type"] = follow(child["type"], [*way, child])
        is_text = "type" in child and child["type"]["base"] == "string"
        if way[-1].get("secret") or is_text and child["name"].endswith(SECRET_NAMES):
            child["secret"] = True
        finish([*way, child])
