"""The last release's clients work with this agent, and the manual's steps lead back to it."""

import json
import re
import subprocess

import pytest
import yaml

import manual
from cli import environment
from daemon import AGENT, PERMIT_ADMIN, make_user
from group_sync import SYNC, edit, in_sync
from kit.group_orders import agree
from kit.nodes import ADDRESS
from kit.pairs import instance
from kit.upgrades import (LAST, OWN_SYSTEM, THIS_TREE, fixture_pair,  # noqa: F401 (a fixture)
                          install)
from netconf import wait_for
from playbooks import PLAYBOOKS, ansible, calm_settings, fleet_player, host, play_of

# Shared settings that the last release does not know, with a value for each.
NEW_SETTINGS = {}

# What the manual's steps quote, but do not tell the reader to run.
NAMES = {"startup", "noria"}


def released(path, release=LAST):
    return OWN_SYSTEM.released_tree(release) / path


def run(member, build, line):
    """Run the command of a build, which must succeed."""
    done = subprocess.run(
        [*member.node.prefix, build / "bin" / "noria", "--socket", member.socket, *line.split()],
        env=environment(XDG_CACHE_HOME=str(member.folder / "cache")), stdin=subprocess.DEVNULL,
        capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 0, f"{line}: {done.stdout}{done.stderr}"
    return done.stdout


def steps(section):
    """The commands in the numbered steps of a section of the manual, each with its step's text."""
    text = manual.PAGES["docs/how-to.md"].read_text().split(f"# {section}\n")[1].split("\n#")[0]
    return [(command, step) for step in re.findall(r"^\d\. .*(?:\n   .*)*", text, re.M)
            for command in re.findall(r"`(.*?)`", step) if command not in NAMES]


def follow(command, member, release):
    """Run a command of the manual. The test stands in for APT and systemd."""
    for shown, own in (("/var/lib/noria", member.state), ("/root", member.folder),
                       ("restore", "restore --yes")):
        command = command.replace(f" {shown}", f" {own}")
    program, *words = command.split()
    if command == "noria delete SETTING":
        for setting in NEW_SETTINGS:
            run(member, member.build, f"delete {setting}")
    elif program == "noria":
        run(member, member.build, " ".join(words))
    elif program == "systemctl":
        getattr(member, words[0])()
    elif program == "apt":
        install(member, release, OWN_SYSTEM)
        if member.process:
            member.restart()
    else:
        assert program == "mv" and all(word.startswith(str(member.state)) for word in words)
        subprocess.run([program, *words], check=True)


def use_command(pair, release, _):
    alpha, bravo = pair
    build = released("build/release", release)
    for line in ("set virtual-server web real-server 127.0.0.2:80 weight 7", "compare", "validate",
                 "commit --confirm 10m", "commit", "history", "drain web 127.0.0.2"):
        run(alpha, build, line)
    agree(pair, {"127.0.0.2": "drain"})
    assert "weight 7" in run(bravo, build, "config")
    run(bravo, build, "resume web 127.0.0.2")
    agree(pair, {})
    for view in ("group", "vrrp", "alarms"):
        json.loads(run(alpha, build, f"--json {view}"))
    run(alpha, build, "group maintenance")
    assert alpha.answerer() == "bravo"
    run(alpha, build, "group take-back")


def released_player(pair, release, folder):
    user = f'<netconf-server xmlns="{AGENT}">{make_user(folder)}</netconf-server>'
    assert "<ok/>" in edit(pair[0], user + PERMIT_ADMIN)
    hosts = {member.name: {**host(folder, member.address), "ansible_connection": "local"}
             for member in pair}
    collections = released("integrations/ansible/collections", release)
    return fleet_player(folder, {"directors": hosts}, pair[0].switch.prefix,
                        ANSIBLE_CONFIG=calm_settings(folder),
                        ANSIBLE_COLLECTIONS_PATH=str(collections))


def use_collection(pair, release, folder):
    play = released_player(pair, release, folder)
    before, file = pair[1].do("config"), str(folder / "saved.xml")
    change = {"virtual-server": [{"name": "web", "scheduler": "lc"}]}
    drain = {"order": "drain", "address": "127.0.0.2", "wait": False}
    play([play_of([{"noria.noria.facts": {}}, {"noria.noria.backup": {"dest": file}},
                   {"noria.noria.config": {"config": change, "confirm": 120, "watch": 0}},
                   {"noria.noria.order": drain}], "alpha")])
    assert "scheduler lc" in pair[1].do("config")
    agree(pair, {"127.0.0.2": "drain"})
    play([play_of([{"noria.noria.order": {"order": "resume", "address": "127.0.0.2"}},
                   {"noria.noria.restore": {"src": file}}, {"noria.noria.status": {}}], "alpha")])
    assert pair[1].do("config") == before
    agree(pair, {})


def use_patch_play(pair, release, folder):
    """Each member notes who has the address while it is patched."""
    note = f"echo {{{{ inventory_hostname }}}} $(cat </dev/tcp/{ADDRESS}/80) >>{folder}/notes"
    (folder / "patch.yml").write_text(json.dumps(
        [{"ansible.builtin.shell": note, "args": {"executable": "/bin/bash"}}]))
    play = released_player(pair, release, folder)
    play([play_of([], roles=["noria.noria.rolling"], serial=1)], rolling_tasks="patch.yml",
         rolling_hold=0)
    assert (folder / "notes").read_text() == "alpha bravo\nbravo alpha\n"
    assert [member.status().findtext("duty") for member in pair] == ["in-service"] * 2


@pytest.mark.parametrize("release, before", [pytest.param(LAST, OWN_SYSTEM, id=LAST)])
@pytest.mark.parametrize("use, way_back, node", [
    pytest.param(use_command, "Downgrade if the new version does not run", "master", id="command"),
    pytest.param(use_collection, "Downgrade if the new version does not run", "standby",
                 id="collection"),
    pytest.param(use_patch_play, "Downgrade", "master", id="play")])
def test_what_worked_with_a_release_works_and_a_node_goes_back(pair, release, tmp_path, use,
                                                               way_back, node):
    alpha, bravo = pair
    alpha.commit(*instance("web", 51, ADDRESS))
    alpha.comes_to_serve()
    for member in pair:
        follow(steps("Upgrade")[0][0], member, release)
    for member in pair:
        install(member, THIS_TREE, OWN_SYSTEM)
        member.restart()
        in_sync(*pair)
    alpha.commit(*(f"set {setting} {value}" for setting, value in NEW_SETTINGS.items()),
                 "set virtual-server web description upgraded")
    bravo.wait_until("ready", alpha)
    use(pair, release, tmp_path)
    alpha.comes_to_serve()

    old, new = pair if node == "master" else reversed(pair)
    for command, step in steps(way_back):
        follow(command, new if "another member" in step else old, release)
    wait_for(old.answers, "the older agent")
    in_sync(*pair)
    assert old.build != new.build and "upgraded" in run(old, old.build, "config")
    run(old, old.build, "set virtual-server web description downgraded")
    run(old, old.build, "commit")
    assert "downgraded" in new.do("config")
    alpha.comes_to_serve()
    wait_for(lambda: not bravo.holds() and old.noria().status == 0, "a pair that is well")


@pytest.mark.parametrize("release, before", [pytest.param(LAST, OWN_SYSTEM, id=LAST)])
def test_a_member_value_with_the_removed_cipher_name_still_opens(pair):
    alpha, bravo = pair
    path = "/noria-agent:snmp-agent/target[name='manager']/remote-user/privacy/protocol"
    assert "<ok/>" in edit(alpha, f'<group-sync xmlns="{SYNC}"><member-value><path>{path}</path>'
                           "<member>bravo</member><value>aes</value></member-value></group-sync>")
    install(bravo, THIS_TREE, OWN_SYSTEM)
    in_sync(alpha, bravo.restart())
    bravo.commit("set virtual-server web description upgraded")
    assert "upgraded" in alpha.do("config")


def collection_version(folder):
    return yaml.safe_load((folder / "galaxy.yml").read_text())["version"]


def test_the_manual_upgrades_the_collection_of_the_last_release_to_a_higher_version(tmp_path):
    then, now = map(collection_version, (released("integrations/ansible"), PLAYBOOKS))
    assert [*map(int, now.split("."))] > [*map(int, then.split("."))]
    assert re.search(r"^## ([\d.]+)", (PLAYBOOKS / "CHANGELOG.md").read_text(), re.M)[1] == now

    command, = re.findall(r"^    (ansible-galaxy .*)", manual.PAGES["docs/ansible.md"].read_text(),
                          re.M)
    installed = tmp_path / ".ansible/collections/ansible_collections/noria/noria/MANIFEST.json"
    for source, version in ((released("integrations"), then), (PLAYBOOKS.parent, now)):
        (tmp_path / "integrations").unlink(missing_ok=True)
        (tmp_path / "integrations").symlink_to(source)
        ansible(tmp_path, *command.split())
        assert json.loads(installed.read_text())["collection_info"]["version"] == version
    assert "drain" in ansible(tmp_path, "ansible-doc", "noria.noria.order")
