"""docs/pair-by-netconf.md runs as it stands, with real keepalived and the null backend for IPVS."""

import contextlib
import json
import os
import re
import shutil
import subprocess

import pytest

import manual
from daemon import SOURCE
from kit.networks import Network
from kit.nodes import Member
from kit.ssh import keygen
from netconf import wait_for

PAGE = "docs/pair-by-netconf.md"
HOSTS = "127.0.0.1 localhost switch\n192.0.2.11 alpha\n192.0.2.12 bravo\n"
SHOW_VIP = "ip -brief address show dev eth0 to 192.0.2.80"


class Workstation:
    """The reader's machine at the switch, with the page's files. It runs the commands in order."""

    def __init__(self, home, switch, ends):
        self.home, self.ends, self.commands = home, ends, []
        (home / ".ssh").mkdir()
        (home / "hosts").write_text(HOSTS)
        (home / "ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.03\n")
        self.prefix = [*switch.prefix, "unshare", "--mount", "sh", "-ec",
                       'mount --bind hosts /etc/hosts; eval "exec $0"']
        self.options = {"cwd": home, "stdin": subprocess.DEVNULL, "env": {
            "HOME": home, "PATH": f"/usr/bin:/usr/sbin:{os.environ['PATH']}", "LC_ALL": "C.UTF-8",
            "SNMP_PERSISTENT_DIR": home / "snmp"}}
        user, *blocks = manual.blocks(PAGE)
        self.user = user.text.replace("ssh-ed25519 YOUR-KEY",
                                      keygen(home / ".ssh" / "id_ed25519", "ed25519"))
        lines = manual.PAGES[PAGE].read_text().splitlines()
        for block in blocks:
            step = "\n".join(lines[:block.line - 2]).rpartition("\n\n")[2]
            if file := re.search(r"[Ss]ave this .*?`(.*?)`", step):
                (home / file[1]).write_text(block.text)
            elif "netopeer2-cli" in block.section:
                files = re.findall(r"--content (\S+)", block.text)
                assert files and all((home / name).exists() for name in files)
            else:
                self.commands += block.text.splitlines()

    def next_command(self, word):
        assert word in self.commands[0]
        return self.commands.pop(0)

    def output(self, command):
        done = subprocess.run([*self.prefix, command], capture_output=True, text=True, timeout=400,
                              check=False, **self.options)
        assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
        return done.stdout

    def run(self, word):
        return self.output(self.next_command(word))

    def repeat(self, word, condition):
        command = self.next_command(word)
        wait_for(lambda: condition(self.output(command)), command, pause=1)

    def start(self, command, name):
        """Returns a function that reads the output so far."""
        with open(self.home / name, "wb") as log:
            process = self.ends.enter_context(subprocess.Popen(
                [*self.prefix, command], stdout=log, stderr=log, **self.options))
        self.ends.callback(process.kill)
        return (self.home / name).read_text


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    """The workstation, which also is both real servers, and two newly installed nodes."""
    with Network(tmp_path) as network, contextlib.ExitStack() as ends:
        network.switch.ip("link set lo up", *(f"address add 192.0.2.{number}/24 dev switch0"
                                              for number in (9, 101, 102)))
        reader = Workstation(tmp_path, network.switch, ends)
        reader.start("python3 -m http.server 80", "web.log")
        for number, name in (11, "alpha"), (12, "bravo"):
            member = Member(tmp_path / name, number, network.switch, name)
            network.members.append(member)
            patient = member.config.read_text().partition("</netconf-server>")[2]
            member.config.write_text((SOURCE / "dist" / "noria.xml").read_text().replace(
                "</netconf-server>", f"{reader.user}</netconf-server>{patient}"))
            member.start()
        yield reader, *network.members


def holds_vip(member):
    return bool(subprocess.check_output([*member.node.prefix, *SHOW_VIP.split()]))


@pytest.mark.skipif(not shutil.which("ansible-playbook"), reason="ansible is not installed")
def test_a_pair_is_built_and_patched_by_netconf(site):
    reader, alpha, bravo = site
    reader.run("ssh-keyscan")
    reader.run("join.py")
    reader.repeat("members.xml", lambda reply: reply.count(">level<") == 2)
    assert "<ok/>" in reader.run("pair.xml")
    reader.repeat("members.xml", lambda data: data.count(">well<") == 2 and ">redundant<" in data)
    wait_for(lambda: holds_vip(alpha), "alpha to be master", pause=0.2)

    events = reader.start(reader.next_command("events.py"), "events.log")
    traps = reader.start(reader.next_command("snmptrapd"), "traps.log")
    self_test = re.search(r"`(\.1\.3\.6[.\d]+)`", manual.PAGES[PAGE].read_text())[1]
    reader.repeat("test.xml", lambda _: "<self-test" in events() and f"{self_test}\t" in traps())

    assert "<ok/>" in reader.run("begin.xml")
    assert holds_vip(bravo) and not holds_vip(alpha)
    wait_for(lambda: "<planned-move" in events() and '"maintenance"' in traps(), "the events")
    alpha.restart()
    wait_for(lambda: "The session is closed" in events(), "events.py to exit")
    assert "<ok/>" in reader.run("end.xml")
    assert holds_vip(alpha)

    enter = {each.name: " ".join(each.node.prefix) for each in (alpha, bravo)}
    (reader.home / "patch.yml").write_text(json.dumps([{
        "ansible.builtin.raw": "echo {{ inventory_hostname }} $({{ enter[inventory_hostname] }} "
                               f"{SHOW_VIP}) >>{reader.home}/patched",
        "vars": {"ansible_connection": "local", "enter": enter}}]))
    reader.run("rolling.yml")
    assert (reader.home / "patched").read_text() == "alpha\nbravo\n", "neither had the VIP"
    assert [each.status().findtext("duty") for each in (alpha, bravo)] == ["in-service"] * 2
    assert not reader.commands
