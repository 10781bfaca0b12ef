"""NETCONF as a subsystem of the system's sshd: its users, groups, PAM and certificates hold.

The nodes have a network and users of their own. Clients come from one more network namespace.
"""

import json
import os
import subprocess
import sys

import pytest

import cli
import sanitizer
from daemon import AGENT, nacm
from group_sync import in_sync
from kit.networks import Network
from kit.nodes import Member
from kit.ssh import hash_of, keygen
from netconf import BASE, SERVERS, real, server, servers, wait_for
from playbooks import fleet_player, play_of

PASSWORD = "correct horse"
SET_WEIGHT = "set virtual-server web real-server 10.0.0.1 80 weight"
GROUPS = {"people": 4000, "lb-admins": 4001, "lb-operators": 4002}
# pam_group makes pat an administrator; PAM refuses locked.
USERS = {"anna": ["lb-admins"], "olga": ["lb-operators"], "eve": [], "pat": [],
         "locked": ["lb-admins"]}
PAM = """auth optional pam_group.so
auth required pam_unix.so nodelay
account required pam_succeed_if.so user != locked
session required pam_permit.so
"""
RULES = ("<rule-list><name>admins</name><group>lb-admins</group><rule><name>all</name>"
         "<action>permit</action></rule></rule-list>"
         "<rule-list><name>weights</name><group>lb-operators</group><rule><name>weights</name>"
         f'<path xmlns:v="{SERVERS}">/v:virtual-servers/v:virtual-server/v:real-server/v:weight'
         "</path><action>permit</action></rule></rule-list>")
ADMIT = (f'<netconf-server xmlns="{AGENT}"><system-group>lb-admins</system-group>'
         "<system-group>lb-operators</system-group></netconf-server>")
WEB = servers(server("web", real("10.0.0.1", 80), "192.0.2.80", 80))

OWN_USERS = ('for f in passwd group shadow pam.d security/group.conf; '
             'do mount --bind "$0/$f" /etc/$f; done')
# Other users cannot reach the test's folder, nor perhaps the build.
OWN_RUN = ('mount -t tmpfs -o mode=755 run /run; mkdir /run/sshd /run/noria; touch /run/command; '
           'mount --bind "$1" /run/noria; mount --bind "$2" /run/command; shift 2')
COMMAND = ["/run/command", "--socket", "/run/noria/netconf.sock"]

NCCLIENT = """
import sys
from ncclient import manager
host, password, config = sys.argv[1:]
with manager.connect(host=host, port=22, username="anna", password=password, hostkey_verify=False,
                     allow_agent=False, look_for_keys=False, timeout=120) as session:
    session.edit_config(config, target="running")
    print(session.get_config("running").data_xml)
"""


def write_users(folder):
    for part in ("pam.d", "security"):
        (folder / part).mkdir(parents=True)
    hashed = hash_of(PASSWORD)
    with open("/etc/passwd") as passwd, open("/etc/group") as group:
        (folder / "passwd").write_text(passwd.read() + "".join(
            f"{user}:x:{4100 + number}:{GROUPS['people']}::/:/bin/sh\n"
            for number, user in enumerate(USERS)))
        (folder / "group").write_text(group.read() + "".join(
            f"{name}:x:{number}:{','.join(user for user in USERS if name in USERS[user])}\n"
            for name, number in GROUPS.items()))
    (folder / "shadow").write_text("".join(f"{user}:{hashed}:20000::::::\n" for user in USERS))
    (folder / "pam.d" / "sshd").write_text(PAM)
    (folder / "security" / "group.conf").write_text("sshd;*;pat;Al0000-2400;lb-admins\n")


def messages(*operations):
    hello = (f'<hello xmlns="{BASE}"><capabilities><capability>urn:ietf:params:netconf:base:1.0'
             "</capability></capabilities></hello>]]>]]>")
    return (hello + "".join(f'<rpc xmlns="{BASE}" message-id="1">{each}</rpc>]]>]]>'
                            for each in operations)).encode()


class Node(Member):
    """A member whose agent sees the users of write_users()."""

    def __init__(self, folder, *arguments, **options):
        super().__init__(folder, *arguments, **options)
        self.etc = folder.parent / "etc"
        self.prefix += ["unshare", "--mount", "sh", "-ec", f'{OWN_USERS}; exec "$@"', str(self.etc)]

    def as_system(self):
        """A prefix for programs that other users' processes come from."""
        return [*self.node.prefix, "unshare", "--mount", "sh", "-ec",
                f'{OWN_USERS}; {OWN_RUN}; exec "$@"', self.etc, self.run, cli.NORIA]

    def as_user(self, user, *arguments):
        """Run the command on the node, without sudo."""
        done = subprocess.run(
            [*self.as_system(), "setpriv", "--reuid", user, "--regid", "people", "--init-groups",
             *COMMAND, *arguments], capture_output=True, text=True,
            env={"PATH": os.environ["PATH"]}, timeout=120, check=False)
        sanitizer.note(done.stderr)
        return done


class Site:
    """A group of two, an sshd on the first member, and a client's machine."""

    def __init__(self, network, folder):
        self.folder = folder
        write_users(folder / "etc")
        network.member_class = Node
        self.alpha, self.bravo = network(2, configuration=nacm("", RULES) + WEB)
        in_sync(self.alpha, self.bravo)
        self.charlie = network.add(configuration=nacm("", RULES) + servers(
            server("payroll", real("10.0.0.2", 80), "192.0.2.81", 80)))
        self.client = self.charlie.node.prefix
        for key in ("authority", "host", "key"):
            keygen(folder / key, "ed25519")
        subprocess.run(["ssh-keygen", "-q", "-s", folder / "authority", "-I", "test",
                        "-n", ",".join(USERS), folder / "key.pub"], check=True)
        options = " ".join(f"{name}={value}" for name, value in cli.SANITIZER_OPTIONS.items()
                           if name in ("ASAN_OPTIONS", "UBSAN_OPTIONS"))
        (folder / "sshd_config").write_text(
            f"ListenAddress {self.alpha.address}\nHostKey {folder}/host\nPidFile none\nUsePAM yes\n"
            f"TrustedUserCAKeys {folder}/authority.pub\nAuthorizedKeysFile none\nSetEnv {options}\n"
            f"Subsystem netconf {' '.join(COMMAND)} --subsystem\n")
        self.ssh = (f"ssh -F none -i {folder}/key -o StrictHostKeyChecking=no -o LogLevel=error "
                    "-o UserKnownHostsFile=/dev/null -o BatchMode=yes")
        self.sshd = subprocess.Popen([*self.alpha.as_system(), "/usr/sbin/sshd", "-D",
                                      "-E", folder / "log", "-f", folder / "sshd_config"],
                                     stdin=subprocess.DEVNULL)

    def listens(self):
        assert self.sshd.poll() is None, "sshd has ended"
        return (self.folder / "log").exists() and "listening" in (self.folder / "log").read_text()

    def noria(self, user, line, text=None):
        return cli.noria(self.alpha, "-H", f"{user}@{self.alpha.address}:22", *line.split(),
                         text=text, prefix=self.client, NORIA_SSH=self.ssh)

    def open(self, user, terminal="-T"):
        """ssh, which has begun to read the agent's hello: a terminal is raw by then."""
        ssh = subprocess.Popen(
            [*self.client, *self.ssh.split(), terminal, "-s", f"{user}@{self.alpha.address}",
             "netconf"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        assert ssh.stdout.read(1) == b"<"
        return ssh

    def call(self, user, operation, terminal="-T"):
        """The reply to one request."""
        with self.open(user, terminal) as ssh:
            said, _ = ssh.communicate(messages(operation, "<close-session/>"), 120)
        return said.decode().split("]]>]]>")[1]

    def commit(self, line):
        self.alpha.do("configure", text=f"{line}\ncommit\n")


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("site")
    with Network(folder) as network:
        site = Site(network, folder)
        try:
            wait_for(site.listens, "sshd")
            site.before = site.noria("anna", "config")
            with site.alpha.session() as session:
                session.set(ADMIT)
            yield site
        finally:
            site.sshd.terminate()
            site.sshd.wait(60)


def test_only_the_named_groups_get_in(site):
    assert site.before.status == 3 and "noria set netconf-server system-group" in site.before.err
    refused = site.noria("eve", "config")
    assert (refused.status, refused.out) == (3, "") and "eve is in no group" in refused.err
    assert site.noria("locked", "config").status == 3
    assert "user locked" not in site.alpha.log()


def test_rules_for_the_groups_of_the_system_decide(site):
    done = site.noria("olga", "--private configure", f"{SET_WEIGHT} 7\ncommit\n")
    assert done.status == 0, done.err
    assert "weight 7" in site.bravo.do("config") and " olga " in site.alpha.do("history")
    refused = site.noria("olga", "set virtual-server web description x")
    assert refused.status == 1 and "olga may not" in refused.err
    assert "rule-list" not in site.noria("olga", "config").out
    for user in ("anna", "pat"):
        assert "rule-list" in site.noria(user, "config").out
    assert "Only root" in site.call("anna", f'<backup xmlns="{AGENT}"/>')


def test_external_groups_can_be_turned_off(site):
    site.commit("set nacm enable-external-groups false")
    try:
        assert "olga may not" in site.noria("olga", f"{SET_WEIGHT} 8").err
    finally:
        site.commit("delete nacm enable-external-groups")


def test_a_session_ends_when_its_group_is_no_longer_admitted(site):
    follower = subprocess.Popen(
        [*site.alpha.as_system(), "setpriv", "--reuid", "olga", "--regid", "people",
         "--init-groups", *COMMAND, "log", "--follow"], stdout=subprocess.PIPE)
    with follower:
        follower.stdout.readline()
        site.commit("delete netconf-server system-group lb-operators")
        try:
            wait_for(lambda: "olga is no longer admitted" in site.alpha.log(), "the session's end")
        finally:
            follower.terminate()
            site.commit("set netconf-server system-group lb-operators")


def test_the_last_group_of_administrators_stays(site):
    refused = site.noria("anna", "--private configure",
                         "delete netconf-server system-group lb-admins\ncommit\n")
    assert refused.status == 1 and "no administrator a way in" in refused.err


def test_another_member_finds_the_groups_itself(site):
    assert "rule-list" in site.noria("anna", "--member bravo config").out
    refused = site.noria("olga", "--member bravo set virtual-server web description x")
    assert "olga may not" in refused.err
    assert "bravo has no user pat" in site.noria("pat", "--member bravo config").err


def test_a_terminal_changes_no_byte(site):
    request = f"<get-config>{' ' * 10000}\n<source><running/></source></get-config>"
    plain = site.call("olga", request)
    assert "<name>web</name>" in plain and site.call("olga", request, terminal="-tt") == plain


def test_a_client_that_goes_away_leaves_no_lock(site):
    with site.open("anna") as ssh, site.alpha.session() as session:
        def holders():
            return session.get("netconf-state/datastores/datastore/locks")
        ssh.stdin.write(messages("<lock><target><running/></target></lock>"))
        try:
            wait_for(holders, "the lock")
        finally:
            ssh.kill()
        wait_for(lambda: not holders(), "the end of the lock")


def test_the_command_needs_no_sudo_on_the_node(site):
    assert "virtual-server web" in site.alpha.as_user("olga", "config").stdout
    assert "eve is in no group" in site.alpha.as_user("eve", "config").stderr


def test_an_administrator_by_a_system_group_sees_what_a_join_changes(site):
    site.charlie.start()
    try:
        with site.charlie.session() as session:
            session.set(ADMIT)
        done = site.charlie.as_user("anna", "group", "join", site.alpha.invite(), "--dry-run")
    finally:
        site.charlie.stop()
    assert "virtual-server payroll" in done.stdout, done.stdout + done.stderr


def test_rules_for_a_system_group_get_no_warning(site):
    lines = "".join(f"set {line}\n" for line in (
        "nacm groups group own user-name ann", "nacm rule-list more group lb-admins",
        "nacm rule-list more group lb-adnims"))
    said = site.alpha.noria("--private", "configure", text=lines).err
    assert "no group 'lb-adnims'" in said and "no group 'lb-admins'" not in said


def test_ncclient_logs_in_by_a_password(site):
    text = "by ncclient"
    edit = servers(server("web", f"<description>{text}</description>"))
    done = subprocess.run(
        [*site.client, sys.executable, "-c", NCCLIENT, site.alpha.address, PASSWORD,
         f'<config xmlns="{BASE}">{edit}</config>'],
        capture_output=True, text=True, timeout=240, check=False)
    assert text in done.stdout and text in site.alpha.do("config"), done.stderr


def test_ansible_reads_by_netconf_get(site, tmp_path):
    variables = {"ansible_port": 22, "ansible_user": "olga", "ansible_password": PASSWORD,
                 "ansible_connection": "ansible.netcommon.netconf",
                 "ansible_python_interpreter": sys.executable}
    done = subprocess.run(
        [*site.client, sys.executable, "/usr/bin/ansible", "all", "-i", f"{site.alpha.address},",
         "-e", json.dumps(variables), "-m", "ansible.netcommon.netconf_get",
         "-a", "source=running"],
        env={"PATH": "/usr/sbin:/usr/bin", "HOME": str(tmp_path), "LC_ALL": "C.UTF-8",
             "ANSIBLE_HOST_KEY_CHECKING": "False", "ANSIBLE_LOCAL_TEMP": str(tmp_path / "local"),
             "ANSIBLE_PERSISTENT_CONTROL_PATH_DIR": str(tmp_path / "pc"),
             "ANSIBLE_PERSISTENT_COMMAND_TIMEOUT": "120",
             "ANSIBLE_PERSISTENT_CONNECT_TIMEOUT": "150"},
        stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=400, check=False)
    assert done.returncode == 0 and "<name>web</name>" in done.stdout, done.stdout + done.stderr
    assert "rule-list" not in done.stdout


def test_the_collection_logs_in_by_a_certificate(site, tmp_path):
    """Its commit on trial also asks bravo, as anna."""
    play = fleet_player(tmp_path, {"directors": {"alpha": {
        "ansible_host": site.alpha.address, "ansible_user": "anna", "noria_port": 22,
        "ansible_ssh_private_key_file": str(site.folder / "key")}}}, site.client, warnings=True)
    output = play([play_of([
        {"noria.noria.config": {"confirm": 120, "watch": 0, "status": "critical", "config": {
            "virtual-server": [{"name": "web", "description": "by the collection"}]}}},
        {"noria.noria.backup": {"dest": "anna.xml"}},
        {"noria.noria.backup": {"dest": "olga.xml"}, "vars": {"noria_user": "olga"}},
        {"noria.noria.facts": {}, "vars": {"noria_user": "eve"}}])], status=2)
    assert "by the collection" in site.bravo.do("config")
    assert "anna.xml is incomplete" not in output and "olga.xml is incomplete" in output
    assert "eve is in no group" in output
