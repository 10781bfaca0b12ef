"""Plays a scene of the manual: manual_guests.py SCENE INSTALLATION, on each of its guests.

A guest is a Debian that systemd has booted, with Noria installed and a root shell in a terminal.
The first guest is in command. It goes on after a failure, so that one run shows all of them.
"""

import difflib
import os
import pathlib
import pty
import re
import select
import subprocess
import sys
import termios
import time

import manual
from netconf import RpcError, Session, wait_for
from rig import obey, own_number, reach

SOCKET = "/run/noria/netconf.sock"
LONG = 240  # seconds for a command: a guest is slow, and may share two processors with other work
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "LC_ALL": "C.UTF-8",
               "TERM": "dumb", "NO_COLOR": "1", "SYSTEMD_PAGER": "",
               "LVM_SUPPRESS_FD_WARNINGS": "1", "LAB_CACHE": os.environ.get("LAB_CACHE", "")}
# Any part of a command that fails counts. ^C ends the command, and not the shell.
SHELL = r"""
cd; . /opt/source/tests/system/scenes/functions.sh; set -o pipefail; trap : INT
trap 'status=$?' ERR
while IFS= read -r -d '' -u "$1" line; do
    status=0; eval "$line"; printf '\001%d\002' $((status ? status : $?))
done
"""
DELAYS = "journalctl -q | grep -iE 'timed out|not scheduled|token has not|latency' | tail -20"
ANSWERS = {r"\[y/N\] $": "y", r"(New password.*|Again): $": "correct horse"}
NO_VALUE = re.compile(r"= No Such |\A.*= No more variables")
POSTGRESQL = re.compile(r"(?<=postgresql[@/])\d+(?=[-/]main)|(?<=pg_conftool )\d+")
# A reader repeats these until the node has come that far.
LOOKS = re.compile(r"(curl|snmpwalk|snmptable) |(sudo )?noria( --member \w+| -H \S+)?"
                   r"( +#.*|$| (status|servers|diagnose|cluster|vrrp|volumes|storage|alarms|graph|"
                   r"group( conflicts)?$))")


def difference(command, output, named="", before=None):
    """
    How an output differs from the page's, or else from the usual lines and those that are named.
    The last command of a block gets what the others have printed before it.
    """
    if command.output:
        return "\n".join(difflib.unified_diff(manual.comparable(command.output),
                                              manual.comparable(output), "page", "node",
                                              lineterm=""))
    lacks = [] if before is None else manual.missing(f"{before}\n{output}", named)
    return "".join([*(f"\nunexpected: {line}"
                      for line in manual.unexpected(command.text, output, named)[:20]),
                    *(f"\nmissing: {line}" for line in lacks)])


class Node:
    """This guest. Its methods take and return what XML-RPC can carry."""

    def __init__(self, name, installation):
        environment = {**ENVIRONMENT, "N": os.environ["LAB_NODE"]}
        machine = subprocess.Popen(
            ["unshare", "--pid", "--mount", "--fork", "--mount-proc", "--kill-child",
             "sh", manual.SCENES / "boot.sh", name, installation, manual.SOURCE], env=environment)
        wait_for(lambda: machine.poll() is not None or os.path.exists("/run/systemd/private"),
                 "systemd", LONG, pause=0.1)
        first = pathlib.Path(f"/proc/{machine.pid}/task/{machine.pid}/children").read_text().strip()
        self.terminal, own = pty.openpty()
        termios.tcsetwinsize(own, (50, 120))
        lines, self.lines = os.pipe()
        subprocess.Popen(["nsenter", "--target", first, "--mount", "--pid", "setsid",
                          "--ctty", "bash", "-c", SHELL, "bash", str(lines)],
                         stdin=own, stdout=own, stderr=own, pass_fds=[lines], env=environment)

    def run(self, command):
        """Type a command, and answer its questions. Returns its status and output."""
        os.write(self.lines, f"{command}\0".encode())
        seen = ""
        while not (end := re.search("\x01(\\d+)\x02", seen)):
            if not select.select([self.terminal], [], [], LONG)[0]:
                os.write(self.terminal, b"\x03")
                continue
            seen += os.read(self.terminal, 65536).decode(errors="replace")
            for question, answer in ANSWERS.items():
                if re.search(question, seen):
                    os.write(self.terminal, f"{answer}\n".encode())
        return int(end[1]), re.sub(r"[\0-\x08\x0b-\x1f]", "", seen[:end.start()])

    def write(self, path, text):
        return self.run(f"cat >>{path} <<'END OF FILE'\n{text.rstrip()}\nEND OF FILE")

    def request(self, text):
        try:
            with Session(SOCKET) as session:
                return 0, session.rpc(text)
        except RpcError as error:
            return 1, str(error)


class Play:
    """The nodes by their names, and what has failed on them."""

    def __init__(self, nodes):
        self.nodes, self.first = nodes, next(iter(nodes))
        self.failures, self.token = 0, ""

    def attempt(self, place, name, text, act, statuses=(0,), judge=lambda _: "", repeated=False):
        """Do something on a node, and judge its status and its output. Returns the output."""
        began, pause = time.monotonic(), 0.3
        while True:
            status, output = act(self.nodes[name])
            fault = (f"exit status {status}" if status not in statuses else
                     "SNMP has no value" if NO_VALUE.search(output) else judge(output))
            if not fault or not repeated or time.monotonic() > began + (
                    20 if self.failures else LONG / 2):
                break
            time.sleep(pause := min(2 * pause, 4))
        self.token = [self.token, *re.findall(manual.TOKEN, output)][-1]
        print(f"{name}# {text}    [{time.monotonic() - began:.1f} s]\n"
              + output[-3000 if fault else -1200:], end="", flush=True)
        if fault:
            self.failures += 1
            print(f"\nFAILED at {place}: {fault}\n{self.nodes[name].run('noria')[1]}", flush=True)
        return output

    def step(self, step):
        for name in step.nodes:
            self.attempt("a step of the scene", name, step.text, lambda node: node.run(self.typed(
                step.text)), repeated=step.repeated)

    def typed(self, command):
        """A reader types the real token, and the version of PostgreSQL that the node has."""
        command = POSTGRESQL.sub(lambda _: max(os.listdir("/usr/lib/postgresql")), command)
        return command.replace("noria1-TOKEN", self.token)

    def command(self, cue, name, command, before):
        if command.text.startswith("cat ") and command.output:  # the reader's own file
            self.nodes[name].write(command.text[4:], command.output)
        return self.attempt(
            cue.block, name, command.text, lambda node: node.run(self.typed(command.text)),
            cue.statuses, lambda output: difference(command, output, cue.output, before),
            bool(LOOKS.match(command.text)))

    def cue(self, cue):
        block = cue.block
        for name in cue.nodes or [self.first]:
            if cue.file:
                self.attempt(block, name, f"(add to {cue.file})",
                             lambda node: node.write(cue.file, block.text))
            elif block.is_request:
                self.attempt(block, name, block.text, lambda node: node.request(block.text),
                             judge=lambda reply: difference(manual.Command(block.text), reply,
                                                            cue.output, ""))
            else:
                commands = [each for each in block.commands if not manual.is_listed(block, each)]
                printed = ""
                for command in commands:
                    printed += "\n" + self.command(cue, command.node or name, command,
                                                   printed if command is commands[-1] else None)

    def play(self, scene):
        self.step(manual.Step("start_node", scene.nodes, False))
        for item in scene.plan():
            (self.cue if isinstance(item, manual.Cue) else self.step)(item)
        if self.failures:
            for name, node in self.nodes.items():
                print(f"The journal of {name}:\n{node.run('journalctl -q -n 40')[1]}")
                print(f"Its signs of a busy machine:\n{node.run(DELAYS)[1]}")


def main(name, installation):
    scene, number = manual.scenes()[name], own_number()
    assert os.environ["LAB_KIND"] in ("uml", "qemu"), "a scene changes the whole machine"
    nodes = [Node(scene.nodes[number - 1], installation)]
    if len(scene.nodes) > 1:
        if number == 2:
            return obey(nodes[0])
        nodes.append(reach(2, 2 * LONG))
    play = Play(dict(zip(scene.nodes, nodes)))
    play.play(scene)
    for node in nodes[1:]:
        node.end()
    print(f"{play.failures} failures")
    return bool(play.failures)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
