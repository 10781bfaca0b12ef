"""The filter and the edit for each state of a task. Pure functions over trees.

A section is a container that holds lists, such as 'vrrp'. A task works on the entries that it names
in a section, so it reads no others.
"""

from __future__ import annotations

from collections import Counter

from .session import Failure
from .tree import Tree, find
from .yang import Node

MANY = 100  # a filter with more entries of one list asks for all of the list


def is_section(node: Node) -> bool:
    return node["kind"] == "container" and not node.get("presence") and any(
        not child.get("state") and (child["kind"] == "list" or is_section(child))
        for child in node["children"])


def is_own(node: Node) -> bool:
    """Whether a child of a section is one of its own settings."""
    return node["kind"] != "list" and not is_section(node) and not node.get("state")


def selection(wanted: Tree, exact: bool = False, whole_lists: bool = False) -> Tree:
    """A subtree filter for all that an edit can change; 'exact': for just what is named."""
    chosen = wanted.stub()
    counts = Counter(child.node["name"] for child in wanted.children.values())
    for child in wanted.children.values():
        node = child.node
        if node["kind"] == "list":
            whole = not exact and (counts[node["name"]] > MANY or node.get("ordered"))
            chosen.add(Tree(node) if whole or whole_lists else child.stub())
        elif is_section(node) and not child.operation and not child.bare:
            inner = selection(child, exact, whole_lists)
            if inner.children:
                chosen.add(inner)
        else:
            for each in [node] if exact or not wanted.node["name"] else filter(
                    is_own, wanted.node["children"]):
                chosen.add(Tree(each))
            chosen.add(Tree(node))
    for node in wanted.lists if whole_lists else []:
        chosen.add(Tree(node))
    return chosen


def keep_secrets(wanted: Tree, held: Tree) -> None:
    """Copy the secrets that are not stated, in nodes that are."""
    for key, child in held.children.items():
        if key in wanted.children:
            keep_secrets(wanted.children[key], child)
        elif child.node.get("secret") and child.node["kind"] == "leaf":
            wanted.add(child)


def drop_removals(wanted: Tree) -> None:
    """Within a replacement, to leave a node out is to remove it."""
    wanted.children = {key: child for key, child in wanted.children.items() if not child.operation}
    for child in wanted.children.values():
        drop_removals(child)


def replace(wanted: Tree, held: Tree | None, whole_lists: bool) -> None:
    """Make an edit of a section that replaces its named entries, and its own settings if any."""
    held = held or Tree(wanted.node)
    has_own = wanted.node["name"] and any(is_own(each.node) for each in wanted.children.values())
    for key, child in wanted.children.items():
        if child.operation or "type" in child.node:
            continue
        if is_section(child.node):
            replace(child, held.children.get(key), whole_lists)
            continue
        drop_removals(child)
        keep_secrets(child, held.children.get(key) or Tree(child.node))
        child.operation = "replace"
    for key, child in held.children.items():
        unnamed = whole_lists and any(child.node is node for node in wanted.lists)
        if key not in wanted.children and (
                unnamed or has_own and is_own(child.node) and not child.node.get("secret")):
            wanted.add(child.stub("remove"))


def deletion(wanted: Tree, held: Tree) -> Tree:
    """The edit that removes each named node that is there, and names nothing in it."""
    edit = wanted.stub()
    for child in wanted.settings():
        if child.node["kind"] == "leaf-list" and child.bare:
            found = [each for each in held.children.values() if each.node is child.node]
        else:
            found = [held.children[child.key]] if child.key in held.children else []
        for each in found:
            whole = child.bare or "type" in child.node
            inner = each.stub("remove") if whole else deletion(child, each)
            if whole or inner.settings():
                edit.add(inner)
    return edit


def member_rows(root: Node, wanted: Tree, member: str) -> dict[str, list[dict[str, object]]]:
    """The settings of group-sync by which a tree holds for one member alone."""
    rows: dict[str, list[dict[str, object]]] = {"member-value": [], "placement": []}

    def walk(tree: Tree, path: str) -> None:
        for child in tree.settings():
            node = child.node
            if child.password or node.get("secret") or child.operation:
                raise Failure(f"'{node['name']}' cannot be set for one member alone.")
            step = ":".join(child.key[:2]).removeprefix(f"{tree.node['module']}:")
            for name, value in zip(node.get("keys", ["."]), child.key[2:]):
                step += f'[{name}="{value}"]' if "'" in value else f"[{name}='{value}']"
            if node["kind"] == "leaf":
                rows["member-value"].append(
                    {"path": f"{path}/{step}", "member": member, "value": child.value})
            elif child.settings():
                walk(child, f"{path}/{step}")
            elif node["kind"] != "container" or node.get("presence"):
                rows["placement"].append({"path": f"{path}/{step}", "member": [member]})
    if not find(root, "group-sync"):
        raise Failure("This agent has no device groups.")
    walk(wanted, "")
    return rows


def drop_leaves(wanted: Tree) -> None:
    """Leave only containers and entries, with their keys."""
    for child in wanted.settings():
        drop_leaves(child)
        if child.node["kind"] == "leaf":
            del wanted.children[child.key]


def drop_empty_placements(edit: Tree, held: Tree) -> None:
    """A placement goes with its last member, so that all members have the entry again."""
    for top in edit.children.values():
        for key, row in top.children.items():
            if row.node["name"] == "placement" and len(row.settings()) == len(
                    held.children[top.key].children[key].settings()):
                top.children[key] = row.stub("remove")
