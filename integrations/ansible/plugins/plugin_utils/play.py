"""What the other hosts of a play state in the same task.

Ansible runs a task for each host in a process of its own, and with 'serial' one after the other.
To fail before the first commit, each process evaluates the task for the other hosts, too. A value
that a host gets only later, as by set_fact, cannot be foreseen. So each process also leaves a note
of what it has stated, in Ansible's private folder for this run.
"""

from __future__ import annotations

import hashlib
import json
import pathlib
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any
from xml.etree.ElementTree import Element

from ansible import constants
from ansible.errors import AnsibleError
from ansible.module_utils.common.validation import check_type_dict
from ansible.playbook.task_include import TaskInclude
from ansible.plugins.loader import lookup_loader

from . import agreement, group, schema
from .agreement import STATING, Statement
from .files import write_privately
from .session import Failure, Session
from .ssh import Login
from .task import Options, Task


def play_of(action: Task) -> Any:
    """Ansible's object for the task's play."""
    parent = action._task
    while not getattr(parent, "_play", None):
        parent = parent._parent
    return parent._play


def named_hosts(action: Task) -> list[str]:
    """The hosts that the play names, also those that have failed or that --limit leaves out."""
    inventory = action._task.get_variable_manager()._inventory
    named = inventory.get_hosts(play_of(action).hosts, ignore_limits=True,
                                ignore_restrictions=True)
    return list(dict.fromkeys([*action.variables["ansible_play_hosts_all"],
                               *(host.name for host in named)]))


def plain(value: Any, omit: Any = None) -> Any:
    """A value as JSON can hold it: decrypted, and without what is omitted."""
    if isinstance(value, Mapping):
        return {key if key is None or isinstance(key, bool) else plain(str(key)): plain(each, omit)
                for key, each in value.items() if not (isinstance(each, str) and each == omit)}
    if isinstance(value, (list, tuple)):
        return [plain(each, omit) for each in value]
    return value if value is None or isinstance(value, (int, float)) else "".join(str(value))


def texts(value: Any) -> Iterator[str]:
    """All texts in a value."""
    if isinstance(value, (dict, list)):
        for each in value.values() if isinstance(value, dict) else value:
            yield from texts(each)
    elif isinstance(value, str):
        yield value


def statement_of(options: Mapping[str, Any]) -> Statement:
    """What the options of a task state."""
    found = {"state": "merged", **{name: plain(options[name]) for name in STATING
                                   if options.get(name) is not None}}
    return {**found, "config": check_type_dict(found["config"])} if "config" in found else found


class Forecast:
    """The task as it would run on one host. 'behind': the host has not come as far as the task."""

    def __init__(self, action: Task, steps: list[Any], host: str, behind: bool) -> None:
        self.action, self.steps = action, steps
        self.manager = action._task.get_variable_manager()
        self.variables: Options = self.manager.get_vars(
            play=play_of(action), host=self.manager._inventory.get_host(host),
            task=steps[-1])
        own = action.variables
        self.variables.update({name: own[name] for name in own if name.startswith(
            ("ansible_play_", "ansible_search_path"))})
        self.borrowed = self.borrow(host) if behind else []

    def borrow(self, host: str) -> list[Any]:
        """Take the running host's facts and results where this one has none yet. Returns them."""
        own, facts = self.action.variables, self.variables.get("ansible_facts", {})
        caches = self.manager._nonpersistent_fact_cache, self.manager._vars_cache
        names = [name for cache in caches for name in cache.get(own["inventory_hostname"], {})
                 if name not in cache.get(host, {})]
        lacking = {name: value for name, value in own.get("ansible_facts", {}).items()
                   if name not in facts}
        names += [each for name in lacking for each in (name, f"ansible_{name}")
                  if each not in self.variables]
        self.variables["ansible_facts"] = {**lacking, **facts}
        self.variables.update({name: own[name] for name in names if name in own})
        return [lacking, *(own[name] for name in names if name in own)]

    def templar(self, variables: Options) -> Any:
        return self.action._templar.copy_with_new_env(available_variables=variables)

    def rounds(self, step: Any, variables: Options) -> Iterator[Options]:
        """The variables for each item of a task's loop that meets the task's conditions."""
        templar, control = self.templar(variables), step.loop_control
        items = [None] if step.loop is None else templar.template(step.loop)
        if step.loop_with:
            lookup = lookup_loader.get(step.loop_with, loader=self.action._loader, templar=templar)
            items = lookup.run(items if isinstance(items, list) else [items], variables=variables)
        for index, item in enumerate(items):
            inner = dict(variables)
            if step.loop is not None:
                inner[control and control.loop_var or "item"] = item
            if control and control.index_var:
                inner[control.index_var] = index
            templar = self.templar(inner)
            if (all(map(templar.evaluate_conditional, step.when))  # since ansible-core 2.19
                    if hasattr(templar, "evaluate_conditional")
                    else step.evaluate_conditional(templar, inner)):
                yield inner

    def options(self, step: Any, variables: Options) -> Options:
        """The options of a task, with those of module_defaults."""
        arguments = dict(step.args)
        layers = [values for each in step.module_defaults or [] for name, values in each.items()
                  if name.rpartition(".")[2] == step.action.rpartition(".")[2]]
        if not isinstance(step, TaskInclude):
            layers += [arguments.pop(name, {}) for name in ("_variable_params", "_raw_params")]
        found = plain(self.templar(variables).template([*layers, arguments]), variables.get("omit"))
        return {name: value for layer in found for name, value in layer.items()}

    def runs(self, depth: int = 0, outer: Options | None = None) -> Iterator[Options]:
        """The variables of each run of the task, through the includes that lead to it."""
        step = self.steps[depth]
        for variables in self.rounds(step, outer or self.variables):
            if step is self.steps[-1]:
                yield variables
            elif self.options(step, variables) == self.options(step, self.action.variables):
                yield from self.runs(depth + 1, variables)

    def statements(self) -> Iterator[tuple[Statement, Login]]:
        """What each run states, and to which node."""
        task = self.steps[-1]
        for variables in self.runs():
            node = self.templar(variables).template(
                task.delegate_to or variables["inventory_hostname"])
            statement = statement_of(self.options(task, variables))
            if statement["state"] != "gathered":
                yield statement, self.action.login(node, variables)


class Play:
    """The hosts of a task that changes the configuration."""

    def __init__(self, action: Task) -> None:
        self.action = action
        chain, parent = [action._task], action._task._parent
        while parent:
            if isinstance(parent, TaskInclude):
                chain.insert(0, parent)
            parent = parent._parent
        steps = [each for each in chain if not getattr(each, "statically_loaded", False)]
        # An included task gets a new identity for each batch of hosts.
        self.identity = [steps[0]._uuid, *(each.get_path() for each in chain)]
        # Ansible has put this host's values into the running task.
        self.steps = [type(each).load(
            each.get_ds(), block=each._parent, role=each._role, loader=action._loader,
            variable_manager=action._task.get_variable_manager()) for each in steps]

    def note(self, *subject: Any) -> pathlib.Path:
        """The file of a note that all processes of this task share."""
        name = hashlib.sha256(repr((self.identity, subject)).encode()).hexdigest()
        return pathlib.Path(constants.DEFAULT_LOCAL_TMP) / f"noria-{name}"

    def recall(self, host: str) -> list[tuple[Statement, str]]:
        """What a host has stated, and to which member."""
        note = self.note("stated", host)
        return [(statement, member) for statement, member
                in json.loads(note.read_text() if note.exists() else "[]")]

    def member_at(self, login: Login, host: str, members: list[Element]) -> str:
        """The member that a login leads to. A node that does not answer is known by its names."""
        note = self.note("member", route(login))
        if not note.exists():
            try:
                with self.action.visit(login, host) as session:
                    write_privately(note, own_identity(group.status(session)))
            except Failure:
                write_privately(note, "?")
        found = note.read_text()
        return found if found != "?" else next(
            (identity(each) for each in members if group.is_called(each, host, login.host)), "")

    def founder(self, host: str) -> Any:
        """The host whose group the role group lets a host join."""
        forecast = Forecast(self.action, self.steps, host, False)
        return forecast.templar(forecast.variables).template(forecast.variables["group_joined_by"])

    def foresee(self, host: str, behind: bool) -> tuple[list[tuple[Statement, Login]], set[str]]:
        """What a host would state, and the texts that it has only borrowed from this host."""
        with suppress(AnsibleError, Failure, TypeError, AttributeError):  # its own task will tell
            forecast = Forecast(self.action, self.steps, host, behind)
            runs = list(forecast.statements())
            nodes = "".join(sorted({route(login) for _, login in runs}))
            if nodes != self.nodes(host):
                write_privately(self.note("nodes", host), nodes)
            return runs, set(texts(forecast.borrowed))
        return [], set()

    def nodes(self, host: str) -> str:
        """The routes of a host's task, as any process has last foreseen them; empty if none has."""
        note = self.note("nodes", host)
        return note.read_text() if note.exists() else ""


def route(login: Login) -> str:
    """The parts of a login that decide which node it reaches."""
    return repr(plain((login.host, login.port, login.proxy_command, login.ssh_arguments)))


def identity(member: Element) -> str:
    """What tells a member from the members of other groups."""
    return " ".join(each.text or "" for path in ("name", "id", "link/address")
                    for each in member.iterfind(path))


def own_identity(status: Element) -> str:
    """The identity of the node that has this status; empty without a group."""
    return "".join(map(identity, status.iterfind("member[local='true']")))


def check_agreement(action: Task, session: Session, options: Options) -> None:
    """Raise Failure if another host states another value for a setting that the group shares."""
    variables, once = action.variables, action._task.run_once
    own, running = variables["inventory_hostname"], list(variables["ansible_play_hosts_all"])
    batch, alive = variables["ansible_play_batch"], variables["ansible_play_hosts"]
    # A restore with --limit, and a task with run_once, choose the host that speaks for the group.
    hosts = [host for host in (running if once or "src" in options else named_hosts(action))
             if host != own and not (once and host in batch)]
    status = group.status(session) if hosts else Element("status")
    members, here = status.findall("member"), own_identity(status)
    founder = "group_joined_by" in variables  # the role group is about to join the play's hosts
    if not hosts or not members and not founder:
        return
    play, now = Play(action), statement_of(options)
    write_privately(play.note("stated", own), json.dumps([*play.recall(own), (now, here)]))
    ours = [statement for statement, login in play.foresee(own, False)[0]
            if login == action.login()]
    ours = ours if now in ours else [now]
    finished = set(running[:running.index(own) if own in running else 0]) & set(alive) - set(batch)
    # Hosts that delegate to the same nodes do not speak for members, and there can be hundreds.
    nodes = play.nodes(own) or None
    for host in hosts:
        if play.nodes(host) == nodes:
            continue
        runs: list[tuple[Statement, Any]]
        if host in finished:
            runs, borrowed = play.recall(host), set[str]()
        else:
            runs, borrowed = play.foresee(host, behind=host not in batch)
        if play.nodes(host) == nodes or [statement for statement, _ in runs] == ours:
            continue
        runs = [(statement, node if isinstance(node, str) else play.member_at(node, host, members))
                for statement, node in runs]
        joining = founder and host in running and play.founder(host) == play.founder(own)
        theirs = [statement for statement, node in runs
                  if joining or node != here and node in map(identity, members)]
        agreed = play.note("agreed", own, ours, host, theirs)
        if not theirs or theirs == ours or agreed.exists() or host in finished and all(
                each in theirs for each in ours):
            continue
        found = agreement.clashes(session, schema.load(session), ours, theirs,
                                  action.terms(options))
        names = list(dict.fromkeys(" ".join(words) for words, keys in found
                                   if borrowed.isdisjoint(keys)))
        if names:
            raise Failure(
                f"{own} and {host} state different values for {'; '.join(names[:5])}. Their device "
                "group shares the configuration, so one host would overwrite the other. This task "
                f"has committed nothing on {own}. State the same on all members, and give a member "
                "its own value by a task of noria.noria.config with 'member: NAME', or by "
                "group_member_config of the role group.", settings=names)
        agreed.touch()
