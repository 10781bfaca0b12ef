"""An agent with users who log in by SSH: admin may do all, olga may set weights, eve nothing."""

from ncclient import manager

from cli import noria
from daemon import nacm
from kit.ssh import keygen
from netconf import SERVERS, real, server, servers

WEB = servers(server("web", real("10.0.0.1", 80, "<weight>3</weight>"), "192.0.2.1", 80)
              + server("mail", "", "192.0.2.2", 25))
RULES = ("<rule-list><name>weights</name><group>operator</group><rule><name>weights</name>"
         f'<path xmlns:v="{SERVERS}">/v:virtual-servers/v:virtual-server/v:real-server/v:weight'
         "</path><action>permit</action></rule></rule-list>")
WRITER = "<community><name>writer</name><write-as>admin</write-as></community></snmp-agent>"


class Users:
    """The agent has the virtual servers web and mail, and an SNMP community 'writer'."""

    def __init__(self, daemon_factory, folder):
        self.daemon = daemon_factory(start=False, null="all")
        self.key = folder / "key"
        key = keygen(self.key, "ed25519")
        users = "".join(f"<user><name>{name}</name><authorized-key>{key}</authorized-key></user>"
                        for name in ("admin", "olga", "eve"))
        self.daemon.config.write_text(
            self.daemon.default_configuration(users).replace("</snmp-agent>", WRITER) + WEB
            + nacm("<group><name>operator</name><user-name>olga</user-name></group>", RULES))
        self.daemon.start()

    def run(self, user, line, text=None):
        """A line of noria; root's goes by the local socket."""
        host = [] if user == "root" else ["-H", f"{user}@127.0.0.1:{self.daemon.ssh_port}"]
        return noria(self.daemon, *host, *line.split(), text=text, NORIA_SSH=(
            f"ssh -F none -i {self.key} -o StrictHostKeyChecking=no -o LogLevel=error "
            "-o UserKnownHostsFile=/dev/null -o BatchMode=yes"))

    def do(self, user, *lines):
        """Run commands of noria that must succeed; return the output of the last one."""
        for line in lines:
            done = self.run(user, line)
            assert done.status == 0, f"{line}: {done.err}"
        return done.out

    def refused(self, user, line):
        """Why a line is refused."""
        done = self.run(user, line)
        assert done.status == 1, f"{line}: {done.out} {done.err}"
        return done.err

    def connect(self, user, **options):
        return manager.connect(host="127.0.0.1", port=self.daemon.ssh_port, hostkey_verify=False,
                               timeout=120, username=user, key_filename=str(self.key),
                               allow_agent=False, look_for_keys=False,
                               password="", **options)  # ncclient 0.6.17 reads no key without one
