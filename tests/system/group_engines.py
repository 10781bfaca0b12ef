"""Device groups whose members are the machines of a real engine, or guests."""

import contextlib

from daemon import AGENT, Daemon
from group_sync import in_sync
from kit.nodes import GROUP, PATIENT_MS, Member


def listening(failure_timeout=PATIENT_MS):
    """The configuration with which an agent can found a group or join one."""
    return f"""
<netconf-server xmlns="{AGENT}">
  <listen><name>all</name><address>0.0.0.0</address><port>830</port></listen>
</netconf-server>
<device-group xmlns="{GROUP}"><failure-timeout>{failure_timeout}</failure-timeout></device-group>"""


class MachineMember(Member):
    """A member on a machine.Machine, which has its network already."""

    def __init__(self, folder, machine, address):
        self.node, self.name = machine, machine.name
        self.address, self.addresses = address, [address]
        folder.mkdir()
        Daemon.__init__(self, folder, null="all", prefix=machine.prefix, configuration=listening())

    def configure(self, *lines):
        """Commit the lines of 'noria configure'; a cli.Result. A refusal leaves no candidate."""
        done = self.noria("configure", text="\n".join([*lines, ""]))
        with self.session() as session:
            session.rpc("<discard-changes/>")
        return done

    def commit(self, *lines):
        """Likewise, and it has to succeed."""
        done = self.configure(*lines, "commit")
        assert done.status == 0, f"{self.name}: {lines}: {done.out}{done.err}"


@contextlib.contextmanager
def group_on(folder, machines, addresses):
    """An agent on each machine, all in one group."""
    members = [MachineMember(folder / f"agent-{machine.name}", machine, address)
               for machine, address in zip(machines, addresses)]
    with contextlib.ExitStack() as ends:
        for member in members:
            ends.callback(member.stop)
            member.start()
        for member in members[1:]:
            member.do("group", "join", members[0].invite(*members[0].address_options()), "--yes")
        in_sync(*members)
        yield members
