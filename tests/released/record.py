"""Record what a release stores, so that later versions are held against it.

Copy this file into tests/system of that release, build it, and run

    NORIA_BUILD=build/release unshare -n sh -c \\
        'ip link set lo up && /usr/bin/python3 tests/system/record.py FOLDER'
"""

import pathlib
import shutil
import sys
import tempfile

from cli import noria
from daemon import Daemon
from deploy import expect, run, sorry, tags
from kit.alarms import ALARMS, agentx, is_active, on_alarm
from kit.clocks import YEAR, own_clock
from kit.ssh import keygen
from kit.steering import act, drain, judge, verdict
from netconf import AGENT, SERVERS, real, server, servers, wait_for
from vrrp import VRRP, action, instance, vrrp

HEALTH = "urn:noria:yang:noria-health"
NAME = "shop"
ADDRESSES = [f"10.0.0.{number}" for number in range(1, 7)]
REASON = 'two\nlines, a\ttab, "quotes" &amp; an umlaut: ä'

# The file 'availability' and a cluster manager's orders name the boot in which they were written.
# The agent gets a made-up one.
OTHER_BOOT = ["unshare", "--mount", "sh", "-c", 'echo 12345678 > "$0/boot" && '
              'mount --bind "$0/boot" /proc/sys/kernel/random/boot_id && exec "$@"']


def configure(session):
    """Nothing listens, so that the state can be taken over anywhere."""
    maintained = ('<maintenance xmlns="urn:noria:yang:noria-operations"><order>force-down</order>'
                  "<owner>ann</owner><reason>new disk</reason></maintenance>")
    session.set(servers(server(NAME, "".join(real(address, 80) for address in ADDRESSES) +
                               real("2001:db8::9", 8080, maintained), "192.0.2.1", 80)))
    session.set(vrrp("".join(instance(name, vrid=vrid, address=f"10.9.0.{vrid}",
                                      more="<enabled>false</enabled>")
                             for vrid, name in enumerate(("east", "west", "north"), 1))))
    session.rpc("<copy-config><source><running/></source><target><startup/></target></copy-config>")
    session.set(agentx("/nonexistent/master"))


def order(session):
    act(session, "drain", ADDRESSES[0], f"<reason>{REASON}</reason><timeout>0</timeout>", name=NAME)
    act(session, "force-down", ADDRESSES[1], "<until>2100-01-01T00:00:00Z</until>", name=NAME)
    act(session, "force-up", ADDRESSES[2], name=NAME)
    act(session, "override-weight", ADDRESSES[3], "<weight>7</weight>", name=NAME)
    session.rpc(action("<override-priority><priority>90</priority><reason>lines\nand\ttabs</reason>"
                       "</override-priority>", "east"))
    session.rpc(action(f'<fail-over xmlns="{VRRP}"><hold-time>60</hold-time></fail-over>', "west"))


def drain_and_check(session):
    """An order for a host, and a check that passes anywhere: it makes the file 'availability'."""
    check = (f'<health xmlns="{HEALTH}"><warmup>0</warmup><check>'
             "<name>flag</name><file><path>/nonexistent/flag</path><weight>0</weight>"
             "<absent>true</absent></file></check></health>")
    session.set(servers(server("checked", real("10.0.1.1", 80) + real("10.0.1.2", 80) + check,
                               "192.0.2.2", 80)))
    drain(session, "10.0.1.2", "<reason>new rack</reason>")
    wait_for(lambda: "virtual-server-availability-day-ratio" in session.data(
        "get", '<filter type="xpath" xmlns:m="urn:noria:yang:noria-metrics" '
               'select="/m:metrics/m:metric[m:sample]/m:name"/>'), "the first check")


def check_sorry_servers(session):
    """One sorry server is up, one is down, and one is on the host that is drained later."""
    checks = (f'<health xmlns="{HEALTH}"><warmup>0</warmup><retry>0</retry>'
              "<check-sorry-servers>true</check-sorry-servers>"
              "<check><name>fixed</name><on/></check></health>")
    failing = f'<health xmlns="{HEALTH}"><check><name>fixed</name><off/></check></health>'
    backups = sorry(real("10.0.1.2", 80) + real("10.0.3.3", 80) + real("10.0.3.4", 80, failing))
    session.set(servers(server("backed", real("10.0.3.1", 80) + checks + backups, "192.0.2.5", 80)))
    states = "virtual-servers/virtual-server/sorry-server/health/status/state"
    wait_for(lambda: sorted(session.get(states)) == ["down", "up", "up"], "the sorry servers")


def order_by_tag(daemon, session):
    """The drain of the tag blue also reaches a sorry server, and a second virtual server."""
    session.set(servers(
        server("tagged", real("10.0.4.1", 80, tags("blue", "rack")) +
               real("10.0.4.2", 80, tags("canary")) + real("10.0.4.3", 80) + real("10.0.4.4", 80) +
               sorry(real("10.0.4.9", 80, tags("blue"))), "192.0.2.6", 80) +
        server("six", real("2001:db8::1", 80, tags("blue")) + real("2001:db8::2", 80),
               "2001:db8:1::1", 80)))
    run(daemon, "call drain-tag tag blue timeout 0 wait-for persistence reason release")
    run(daemon, "call override-weight-tag tag canary weight 5 until 2100-01-01T00:00:00Z")


def drain_as_team(daemon):
    """The user eve has rights on one virtual server, so her drain of a host is of another kind."""
    def commit(*lines):
        done = noria(daemon, "configure", text="\n".join([*lines, "commit\n"]))
        assert done.status == 0, done.err
    key = daemon.folder / "key"
    path = "/noria-virtual-server:virtual-servers/virtual-server[name='tagged']"
    public = " ".join(keygen(key, "ed25519").split()[:2])
    commit(f"set netconf-server listen team address 127.0.0.1 port {daemon.ssh_port}",
           f"set netconf-server user eve authorized-key '{public}'",
           "set nacm groups group team user-name eve", "set nacm rule-list team group team",
           f'set nacm rule-list team rule own action permit access-operations exec path "{path}"')
    done = noria(daemon, "-H", f"eve@127.0.0.1:{daemon.ssh_port}", "call", "drain-host", "address",
                 "10.0.4.3", "timeout", "0", NORIA_SSH=(
                     f"ssh -F none -i {key} -o StrictHostKeyChecking=no -o BatchMode=yes "
                     "-o UserKnownHostsFile=/dev/null"))
    assert done.status == 0, done.err
    commit("delete netconf-server listen team", "delete netconf-server user eve")


def fail_below_floor(daemon, session):
    """Both servers fail, and min-servers keeps the one that has failed last."""
    def checked(address):
        (daemon.folder / address).write_text("0\n")
        return real(address, 80, f'<health xmlns="{HEALTH}"><check><name>flag</name><file><path>'
                    f"{daemon.folder / address}</path><weight>0</weight><initial>1</initial>"
                    "</file></check></health>")

    def wait_for_states(*states):
        wait_for(lambda: session.get("virtual-servers/virtual-server[name='floor']/real-server/"
                                     "health/status/state") == list(states), f"{states}")
    floor = (f'<health xmlns="{HEALTH}"><warmup>0</warmup><retry>0</retry>'
             "<min-servers>1</min-servers></health>")
    session.set(servers(server("floor", checked("10.0.5.1") + checked("10.0.5.2") + floor,
                               "192.0.2.7", 80)))
    wait_for_states("up", "up")
    (daemon.folder / "10.0.5.1").unlink()
    wait_for_states("down", "up")
    (daemon.folder / "10.0.5.2").unlink()
    expect(session, "health/status/exception", {"floor 10.0.5.2": "kept"})


def order_as_cluster_manager(session):
    """The agent recognises these orders by their reason, and marks them with the boot."""
    reason = "<reason>ordered by the cluster manager</reason>"
    session.set(servers(server("managed", "<enabled>false</enabled>", "192.0.2.3", 80)))
    session.rpc(f'<order-virtual-servers xmlns="{SERVERS}"><kind>serve</kind><name>managed</name>'
                f"{reason}</order-virtual-servers>")
    session.rpc(action(f"<override-priority><priority>254</priority>{reason}</override-priority>",
                       "north"))


def order_with_clock_ahead(daemon):
    """The next start finds this order's date in the future, and makes the file 'order-starts'."""
    prefix = daemon.prefix
    own_clock(daemon)(30)
    with daemon.session() as session:
        session.set(servers(server("timed", real("10.0.2.1", 80), "192.0.2.4", 80)))
        act(session, "force-down", "10.0.2.1", f"<duration>{70 * YEAR}</duration>", name="timed")
    daemon.prefix = prefix


def find(session):
    judge(session, verdict(ADDRESSES[4], "down", name=NAME) +
          verdict(ADDRESSES[5], "up", name=NAME, more="<weight>3</weight>") +
          f"<quorum-lost-of>{NAME}</quorum-lost-of>")
    wait_for(lambda: is_active(session), "the alarm")
    session.rpc(on_alarm(f'<set-operator-state xmlns="{ALARMS}"><state>ack</state>'
                         "<text>a look at it: ä</text></set-operator-state>"))


def watch(daemon):
    """Watched commits with both outcomes, and one that the watch does not cover.

    The journal has its own form for an emptied container.
    """
    def commit(line):
        return noria(daemon, "configure", text=f"{line}\ncommit\n")
    check = "set virtual-server checked health check"
    for line in ("set commit-policy watch true", "delete commit-policy watch",
                 "set commit-policy watch true", f"{check} flag file path /nonexistent/other"):
        done = commit(line)
        assert done.status == 0, done.err
    done = commit(f"{check} port tcp")  # no real server can be reached
    assert "rolled back" in done.err, done
    assert noria(daemon, "discard").status == 0
    done = commit("set health-engine check-marks first 7000 last 7100")
    assert "not watched" in done.out, done
    done = commit("set commit-policy refuse-loss true")
    assert done.status == 0, done.err


def revoke(daemon, session):
    """Make two tokens, and revoke one. A lock keeps its entry in the configuration."""
    def do(line):
        done = noria(daemon, *line.split())
        assert done.status == 0, done.err
    do("set netconf-server user admin password an-example")
    do("commit")
    for name in ("valid", "void"):
        do(f"call create-token name {name} user admin")
    session.rpc("<lock><target><running/></target></lock>")
    do("call revoke-token name void")


def main():
    target = pathlib.Path(sys.argv[1])
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder, null="all", configuration=f'<netconf-server xmlns="{AGENT}"/>',
                        prefix=[*OTHER_BOOT, folder])
        daemon.start()
        try:
            order_with_clock_ahead(daemon)
            daemon.kill()  # for the event unexpected-restart
            daemon.start()
            with daemon.session() as session:
                configure(session)
                order(session)
                order_as_cluster_manager(session)
                find(session)
                check_sorry_servers(session)
                drain_and_check(session)
                order_by_tag(daemon, session)
                drain_as_team(daemon)
                fail_below_floor(daemon, session)
                watch(daemon)
                revoke(daemon, session)
            wait_for((daemon.state / "status").exists, "a change of the status")
        finally:
            daemon.stop()
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(daemon.state, target,
                        ignore=shutil.ignore_patterns("ssh_host*", "host-keys"))


if __name__ == "__main__":
    main()
