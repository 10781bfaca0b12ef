"""The nodes that YANG modules define, with their enumerated values, read from the text."""

import re

TOKEN = re.compile(r"""\s+|//[^\n]*|/\*.*?\*/|
                   ("(?:[^"\\]|\\.)*"|'[^']*'|[{};+]|[^\s{};"']+)""", re.S | re.X)
NODES = {"container", "list", "leaf", "leaf-list", "anydata", "anyxml", "rpc", "action",
         "notification", "input", "output"}
DATA = {"container", "list", "leaf", "leaf-list"}
VALUES = {"enum", "bit"}


class Statement:
    """One statement of a module, with those inside it."""

    def __init__(self, module, keyword, argument=""):
        self.module = module
        self.keyword = keyword
        self.argument = argument
        self.inside = []

    def all(self):
        yield self
        for statement in self.inside:
            yield from statement.all()

    def texts(self, *keywords):
        return [statement for statement in self.inside if statement.keyword in keywords]


def parse(text):
    """The module statement of a file."""
    tokens = iter([found[1] for found in TOKEN.finditer(text) if found[1]])
    module = re.search(r"^\s*module\s+([\w-]+)", text, re.M)[1]
    top = Statement(module, "")
    open_ones = [top]
    words = []
    for token in tokens:
        if token in "{;":
            keyword, *argument = words
            argument = "".join(word.strip("\"'") for word in argument if word != "+")
            statement = Statement(module, keyword, argument)
            open_ones[-1].inside.append(statement)
            if token == "{":
                open_ones.append(statement)
            words = []
        elif token == "}":
            open_ones.pop()
        else:
            words.append(token)
    return top.inside[0]


class Schema:
    """Modules together: groupings are put where they are used, augments where they point."""

    def __init__(self, folder):
        modules = [parse(path.read_text()) for path in sorted(folder.glob("*.yang"))]
        self.prefixes = {module.argument: {
            statement.texts("prefix")[0].argument: statement.argument
            for statement in module.texts("import")} for module in modules}
        self.named = {(statement.module, statement.keyword, statement.argument): statement
                      for module in modules for statement in module.all()
                      if statement.keyword in ("grouping", "typedef")}
        self.nodes = set()
        self.secrets = set()
        self.not_configurable = set()
        for module in modules:
            self.take(module, module.argument, "")
            for augment in module.texts("augment"):
                path = "/" + "/".join(self.with_module(name, module.argument)
                                      for name in augment.argument.strip("/").split("/"))
                self.take(augment, module.argument, path)

    def with_module(self, name, module):
        prefix, _, rest = name.rpartition(":")
        return f"{self.prefixes[module].get(prefix, module)}:{rest}"

    def definition(self, keyword, statement):
        module, _, name = self.with_module(statement.argument, statement.module).partition(":")
        return self.named.get((module, keyword, name))

    def take(self, parent, module, path):
        """The nodes in a statement are of the module that uses them, not of a grouping's."""
        for statement in parent.inside:
            if statement.keyword in NODES:
                below = f"{path}/{module}:{statement.argument or statement.keyword}"
                self.nodes.add(f"{statement.keyword} {below}")
                if statement.keyword in DATA and statement.texts("nacm:default-deny-all"):
                    self.secrets.add(below)
                if statement.keyword not in DATA or any(
                        config.argument == "false" for config in statement.texts("config")):
                    self.not_configurable.add(below)
                self.take(statement, module, below)
            elif statement.keyword in VALUES:
                self.nodes.add(f"{statement.keyword} {path} {statement.argument}")
            elif statement.keyword in ("choice", "case"):
                self.take(statement, module, path)
            elif statement.keyword in ("uses", "type"):
                kind = {"uses": "grouping", "type": "typedef"}[statement.keyword]
                found = self.definition(kind, statement)
                if found:
                    self.take(found, module, path)
                self.take(statement, module, path)


def schema_nodes(folder):
    """The nodes of the modules in a folder: 'leaf /module:container/leaf', 'enum /... value'."""
    return sorted(Schema(folder).nodes)


def identities(folder):
    """The identities of the modules in a folder, such as alarm types: 'module:name base'."""
    modules = [parse(path.read_text()) for path in folder.glob("*.yang")]
    return sorted(f"{module.argument}:{identity.argument} {base}".strip()
                  for module in modules for identity in module.texts("identity")
                  for base in [base.argument.rpartition(":")[2]
                               for base in identity.texts("base")] or [""])


def schema_secrets(folder):
    """The paths of data that access control keeps from all users who have no rule for it."""
    return sorted(Schema(folder).secrets)


def configurable_leaves(folder):
    """The leaves and leaf-lists of configuration below these modules' own top-level containers,
    without the names of modules: '/container/leaf'."""
    schema = Schema(folder)
    leaves = set()
    for keyword, path, *_ in (node.split(" ") for node in schema.nodes):
        names = path.split("/")
        above = ["/".join(names[:depth]) for depth in range(2, len(names) + 1)]
        if (keyword in ("leaf", "leaf-list") and f"container {above[0]}" in schema.nodes and
                schema.not_configurable.isdisjoint(above)):
            leaves.add(re.sub(r"[\w-]+:", "", path))
    return leaves


def to_outline(nodes):
    """The same as text, where what is below a node is indented and values stand behind it."""
    keywords, values, lines = {}, {}, []
    for node in nodes:
        keyword, path, *value = node.split(" ")
        if value:
            values.setdefault(path, []).append(f"{keyword}={value[0]}")
        else:
            keywords[path] = keyword
    for path in list(keywords):  # of an augment, what it adds to is another module's
        while path := path.rpartition("/")[0]:
            keywords.setdefault(path, "foreign")
    for path, keyword in sorted(keywords.items(), key=lambda node: node[0].split("/")):
        depth, name = path.count("/") - 1, path.rpartition("/")[2]
        lines.append(" ".join([" " * depth + keyword, name, *values.get(path, [])]))
    return "\n".join(lines) + "\n"


def from_outline(text):
    """What to_outline() was given."""
    nodes, names = [], []
    for line in text.splitlines():
        depth = len(line) - len(line.lstrip())
        keyword, name, *values = line.split()
        names[depth:] = [name]
        path = "/" + "/".join(names)
        if keyword != "foreign":
            nodes.append(f"{keyword} {path}")
        nodes += [f"{value.partition('=')[0]} {path} {value.partition('=')[2]}" for value in values]
    return sorted(nodes)
