"""ansible-playbook with the collection and the playbooks of integrations/ansible."""

import json
import os
import pathlib
import shutil
import subprocess

import cli
from daemon import SOURCE, USER

PLAYBOOKS = SOURCE / "integrations" / "ansible"
# The programs of a later ansible-core than Debian's, whose Python has paramiko.
CURRENT = pathlib.Path(os.environ.get("NORIA_ANSIBLE") or "/var/cache/noria-ansible/bin")


def ansible(folder, program, *arguments, prefix=(), status=0, programs=None, warnings=False,
            **more):
    """Run one of Ansible's programs, Debian's or that in a folder, with a home of its own."""
    command = [f"{programs}/{program}"] if programs else ["/usr/bin/python3", shutil.which(program)]
    environment = {**os.environ, "HOME": str(folder), "ANSIBLE_HOST_KEY_CHECKING": "False",
                   "ANSIBLE_LOCAL_TEMP": str(folder / "local"), "ANSIBLE_NOCOLOR": "1",
                   "ANSIBLE_PERSISTENT_CONTROL_PATH_DIR": str(folder / "pc"),
                   "ANSIBLE_CONFIG": str(PLAYBOOKS / "ansible.cfg"),
                   "ANSIBLE_LIBSSH_LOOK_FOR_KEYS": "False", "PYTHONWARNINGS": "ignore",
                   "XDG_CACHE_HOME": cli.CACHE.name, "PYTHONPATH": "", "LC_ALL": "C.UTF-8", **more}
    result = subprocess.run([*prefix, *command, *arguments], env=environment, cwd=folder,
                            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=800,
                            check=False)
    assert result.returncode == status, result.stdout + result.stderr
    return result.stdout + (result.stderr if warnings else "")


def calm_settings(folder):
    """
    The path of a copy of our ansible.cfg that saves processor time: by default Ansible looks a
    thousand times a second whether a task has ended.
    """
    place = folder / "calm"
    place.mkdir()
    (place / "netconf_plugins").symlink_to(PLAYBOOKS / "netconf_plugins")
    (place / "ansible.cfg").write_text((PLAYBOOKS / "ansible.cfg").read_text().replace(
        "[defaults]\n", "[defaults]\ninternal_poll_interval = 0.03\n"))
    return str(place / "ansible.cfg")


def host(folder, address, port=830):
    """The variables of a node with the user of make_user()."""
    return {"ansible_host": address, "ansible_port": port, "ansible_user": USER,
            "ansible_ssh_private_key_file": str(folder / "key"), "ansible_password": "",
            "ansible_connection": "ansible.netcommon.netconf", "ansible_network_os": "noria",
            "ansible_python_interpreter": "/usr/bin/python3"}


def fleet_player(folder, groups, prefix=(), **options):
    """A function that runs a playbook, or a list of plays, on hosts by their groups."""
    inventory = folder / "inventory.json"
    inventory.write_text(json.dumps({name: {"hosts": hosts} for name, hosts in groups.items()}))
    (folder / "backup").mkdir(exist_ok=True)

    def play(playbook, *arguments, status=0, **variables):
        more = {}
        if isinstance(playbook, list):
            (folder / "plays.yml").write_text(json.dumps(playbook))
            playbook = folder / "plays.yml"
            more = {"ANSIBLE_COLLECTIONS_PATH": str(PLAYBOOKS / "collections")}
        variables = {"backup_folder": str(folder / "backup"), **variables}
        return ansible(folder, "ansible-playbook", "-i", inventory, *arguments, "-e",
                       json.dumps(variables), PLAYBOOKS / playbook, prefix=prefix, status=status,
                       **{**more, **options})
    return play


def player(folder, daemon, port, **options):
    """The same for the daemon's node alone."""
    return fleet_player(folder, {"directors": {"lb1": host(folder, "127.0.0.1", port)}},
                        daemon.prefix, **options)


def play_of(tasks, hosts="directors", **keywords):
    return {"hosts": hosts, "gather_facts": False, "tasks": tasks, **keywords}
