"""ansible-playbook with the playbooks of integrations/ansible, against one agent."""

import json
import os
import shutil
import subprocess

from daemon import SOURCE, USER

PLAYBOOKS = SOURCE / "integrations" / "ansible"


def player(folder, daemon, port):
    """A function that runs a playbook on the daemon's node, as the user of make_user()."""
    inventory = folder / "inventory.json"
    inventory.write_text(json.dumps({"directors": {"hosts": {"lb1": {
        "ansible_host": "127.0.0.1", "ansible_port": port, "ansible_user": USER,
        "ansible_ssh_private_key_file": str(folder / "key"), "ansible_password": "",
        "ansible_connection": "ansible.netcommon.netconf", "ansible_network_os": "noria",
        "ansible_python_interpreter": "/usr/bin/python3"}}}}))
    environment = {**os.environ, "HOME": str(folder), "ANSIBLE_HOST_KEY_CHECKING": "False",
                   "ANSIBLE_LOCAL_TEMP": str(folder / "local"), "ANSIBLE_NOCOLOR": "1",
                   "ANSIBLE_PERSISTENT_CONTROL_PATH_DIR": str(folder / "pc"),
                   "ANSIBLE_CONFIG": str(PLAYBOOKS / "ansible.cfg"),
                   "ANSIBLE_LIBSSH_LOOK_FOR_KEYS": "False", "PYTHONWARNINGS": "ignore",
                   "PYTHONPATH": "", "LC_ALL": "C.UTF-8"}

    def play(name, *options, status=0, **variables):
        variables = {"backup_folder": str(folder / "backup"), **variables}
        result = subprocess.run(
            [*daemon.prefix, "/usr/bin/python3", shutil.which("ansible-playbook"), "-i", inventory,
             *options, "-e", json.dumps(variables), PLAYBOOKS / name], env=environment,
            capture_output=True, text=True, timeout=240, check=False)
        assert result.returncode == status, result.stdout + result.stderr + daemon.log()
        return result.stdout

    (folder / "backup").mkdir()
    return play
