"""A device group whose members serve RESTCONF, with users who log in by any wire."""

import contextlib
import socket

from daemon import AGENT, nacm
from group_sync import edit, in_sync
from kit.hosts import socket_in
from kit.networks import Network
from kit.nodes import Member
from kit.ssh import keygen
from kit.ssh_session import SshSession
from netconf import SERVERS, wait_for
from restconf import HASH, PASSWORD, Client, basic, settings


def rule(name, action, rights, path):
    return (f"<rule><name>{name}</name><access-operations>{rights}</access-operations>"
            f'<path xmlns:v="{SERVERS}">{path}</path><action>{action}</action></rule>')


SERVER = "/v:virtual-servers/v:virtual-server"
# ops may change all virtual servers. She reads no secret, no access rule, and not these nodes.
RULES = nacm("<group><name>ops</name><user-name>ops</user-name></group>",
             "<rule-list><name>ops</name><group>ops</group>"
             + rule("entry", "deny", "read", f"{SERVER}[v:name='payroll']")
             + rule("leaf", "deny", "read", f"{SERVER}/v:real-server/v:description")
             + rule("inner", "deny", "read", f"{SERVER}/v:real-server[v:port='81']")
             + rule("all", "permit", "create update delete", "/v:virtual-servers") + "</rule-list>")


def connect(member, port):
    made = socket_in(member.node)
    made.settimeout(120)
    made.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    made.connect(("127.0.0.1", port))
    return made


class UserSession(SshSession):
    def connect(self, path, timeout):
        """path: the member and the user."""
        return self.log_in(connect(path[0], 830), timeout, username=path[1], password=PASSWORD)


class WiredMember(Member):
    def client(self, user="admin", token=None):
        client = Client(8443, self.state / "restconf.crt",
                        f"Bearer {token}" if token else basic(user))
        client.connection._create_connection = lambda *_: connect(self, 8443)
        return client

    def user_session(self, user):
        return UserSession((self, user))

    def as_user(self, user, *arguments, **options):
        """Run the command by SSH."""
        ssh = (f"ssh -F none -i {self.folder.parent}/key -o StrictHostKeyChecking=no "
               "-o LogLevel=error -o UserKnownHostsFile=/dev/null -o BatchMode=yes")
        return self.noria("-H", f"{user}@127.0.0.1", *arguments, NORIA_SSH=ssh, **options)

    def serves(self):
        with contextlib.suppress(OSError), self.client() as client:
            return client.ask("GET", "/restconf").status == 200
        return False


def users(folder, *names):
    key = (folder / "key.pub").read_text().strip()
    return f'<netconf-server xmlns="{AGENT}">' + "".join(
        f"<user><name>{name}</name><password>{HASH}</password><authorized-key>{key}"
        "</authorized-key></user>" for name in names) + "</netconf-server>"


@contextlib.contextmanager
def wired_pair(folder):
    """Two members in sync, with the users admin and ops."""
    keygen(folder / "key", "ed25519")
    with Network(folder) as network:
        network.member_class = WiredMember
        pair = network(2)
        in_sync(*pair)
        assert "<ok/>" in edit(pair[0], users(folder, "admin", "ops") + RULES)
        for member in pair:
            assert "<ok/>" in edit(member, settings("<enabled>true</enabled>"))
            wait_for(member.serves, "RESTCONF")
        yield pair
