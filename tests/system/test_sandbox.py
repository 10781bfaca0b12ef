"""Under the shipped units and a real systemd, the node is the node, and the agent stays closed."""

import pathlib
import re
import subprocess
import urllib.request

import pytest

from cli import advice_of, noria
from daemon import SOURCE
from kit.importer import run as import_file
from kit.sandbox import agent_of, attempt, configure, shows
from netconf import wait_for
from service_manager import IN_A_GUEST, SOCKET, booted

pytestmark = [pytest.mark.kernel, IN_A_GUEST]

LOG = pathlib.Path("/run/sandbox.log")
DISKS = """
modprobe loop
for name in home srv; do
    truncate -s 8M /run/$name.img
    mkfs.ext4 -q /run/$name.img
    mount -o loop /run/$name.img /$name
done
for folder in /root /tmp /var/log; do mount -t tmpfs -o mode=1777 none $folder; done
chmod 700 /root
echo 'vrrp_instance own {
interface sand1
virtual_router_id 9
virtual_ipaddress {
203.0.113.9
}
}' >/srv/keepalived.conf
head -c 3M /dev/zero >/home/large
cp /usr/bin/id /srv/id-of-root
chmod u+s /srv/id-of-root
ip link add sand0 type veth peer name sand1
ip address add 203.0.113.2/24 dev sand0
ip link set sand0 up
ip link set sand1 up
"""
KEEPALIVED = """[Service]
ExecStart=/usr/sbin/keepalived --dont-fork --vrrp --use-file /srv/keepalived.conf
"""
WEB = "virtual-server web"


@pytest.fixture(name="node", scope="module")
def fixture_node():
    LOG.touch()
    try:
        with booted((SOURCE / "dist" / "noria.xml").read_text(), LOG,
                    {"keepalived.service": KEEPALIVED}, DISKS) as run:
            yield run
            for place in (WEB, "vrrp"):
                attempt(f"delete {place}")
    finally:
        print(LOG.read_text())
        subprocess.run(["ip", "link", "delete", "sand0"], check=False)


def write_script(node, path, text):
    node("sh", "-c", 'printf "#!/bin/sh\\n%s\\n" "$1" >"$0"; chmod 755 "$0"', path, text)


def scrape():
    with urllib.request.urlopen("http://127.0.0.1:9830/metrics", timeout=30) as page:
        return page.read().decode()


def failed_hooks():
    return [line for line in noria(SOCKET, "alarms").lines if "hook-failed" in line]


def test_sandbox_metrics_and_host_mibs_tell_the_file_systems_of_the_node(node):
    configure("set metrics openmetrics enabled true", "set metrics sampling interval 1",
              "set snmp-agent host-mibs true")

    def metric(name, point):
        found = re.search(rf'^noria_node_file_system_{name}{{.*"{point}"}} (\S+)', scrape(), re.M)
        return found and found[1]
    blocks, size = map(int, node("stat", "-f", "-c", "%b %S", "/home").split())
    assert int(wait_for(lambda: metric("size_bytes", "/home"), "a sample")) == blocks * size
    assert metric("read_only", "/srv") == "0"

    def column(oid):
        lines = node("snmpwalk", "-v2c", "-cpublic", "-t10", "-Oqn", "127.0.0.1", oid).splitlines()
        return {line.split()[0].rpartition(".")[2]: line.split(None, 1)[1].strip('"')
                for line in lines}
    rows = {name: row for row, name in column(".1.3.6.1.2.1.25.2.3.1.3").items()}
    assert column(".1.3.6.1.2.1.25.2.3.1.5")[rows["/home"]] == str(blocks)
    points = {name: row for row, name in column(".1.3.6.1.2.1.25.3.8.1.2").items()}
    assert set(points) <= set(node("findmnt", "-rno", "TARGET").split())
    assert column(".1.3.6.1.2.1.25.3.8.1.5")[points["/srv"]] in ("1", "readWrite")

    node("mount", "-o", "remount,ro", "/srv")
    wait_for(lambda: metric("read_only", "/srv") == "1", "what is read-only", pause=0.5)
    node("mount", "-o", "remount,rw", "/srv")


def test_sandbox_checks_see_the_programs_and_files_of_the_node(node):
    write_script(node, "/home/check",
                 '[ "$(/srv/id-of-root -u)" = 0 ] && [ ! -e /tmp/maintenance ]')
    configure(f"set {WEB} address 203.0.113.80 port 80",
              f"set {WEB} health delay-loop 0.5 retry 0",
              f"set {WEB} real-server 203.0.113.11 80 health check own command path /home/check "
              "user nobody",
              f"set {WEB} real-server 203.0.113.12 80 health check flag file path /tmp/flag")

    def down():
        return re.findall(r"203\.0\.113\.(\d+)\S* +real-server-down", noria(SOCKET, "alarms").out)
    wait_for(lambda: noria(SOCKET, "servers", "web").out.count(" up") == 2, "both to pass",
             pause=0.5)
    watches = node("sh", "-c", f"cat /proc/{agent_of(node)}/fdinfo/*")
    device, inode = map(int, node("stat", "-c", "%d %i", "/tmp").split())
    assert f" ino:{inode:x} sdev:{device:x} " in watches, "a change is seen at once"
    node("sh", "-c", "touch /tmp/maintenance; echo 1 >/tmp/flag")
    wait_for(lambda: sorted(down()) == ["11", "12"], "both to fail", pause=0.5)
    node("rm", "/tmp/maintenance", "/tmp/flag")
    wait_for(lambda: not down(), "both to pass again", pause=0.5)

    node("touch", "/root/ca.pem")
    assert "is hidden from the agent" in attempt(
        f"set {WEB} health check page https ca-file /root/ca.pem").err


def test_sandbox_advice_starts_the_agent_and_stops_another_keepalived(node):
    node("systemctl", "stop", "noriad")
    node("systemctl", "start", "keepalived")
    node("sh", "-c", advice_of(noria(SOCKET).err, "systemctl"))
    configure("set vrrp instance web interface sand0 virtual-router-id 51 advertise-interval 10",
              "set vrrp instance web virtual-address 203.0.113.1 prefix-length 24")
    alarms = wait_for(lambda: re.search(".*another keepalived.*", noria(SOCKET, "alarms").out),
                      "the alarm", pause=0.5)
    node("sh", "-c", advice_of(alarms[0], "systemctl"))
    shows("vrrp/instance/state", "master")
    configure("delete vrrp instance web")


def test_sandbox_scripts_of_vrrp_work_as_under_keepalived(node):
    write_script(node, "/root/alive", "mktemp >/tmp/tracked")
    write_script(node, "/root/tell", 'echo "$@" "$(id -un)" "$TMPDIR" >>/var/log/vrrp; exit 3')
    configure("set vrrp script alive command /root/alive interval 1",
              "set vrrp instance web interface sand0 virtual-router-id 51 advertise-interval 10",
              "set vrrp instance web virtual-address 203.0.113.1 prefix-length 24",
              "set vrrp instance web track-script alive",
              "set vrrp instance web notify-master \"/root/tell 'two  words'\"",
              "set vrrp instance web notify-any '/usr/bin/touch /tmp/changed'")
    wait_for(lambda: node("cat", "/var/log/vrrp") == "two  words root", "the hook", pause=0.5)
    assert node("ls", "/tmp/changed", "/tmp/tracked").split() == ["/tmp/changed", "/tmp/tracked"]
    [alarm] = wait_for(failed_hooks, "the alarm", pause=0.5)
    assert "notify-master /root/tell ended with exit status 3" in alarm

    keepalived = node("cat", "/run/noria/vrrp/keepalived.pid")
    node("systemctl", "restart", "noriad")
    shows("vrrp/instance", "master")
    assert node("cat", "/run/noria/vrrp/keepalived.pid") == keepalived and failed_hooks()
    configure("delete vrrp instance web notify-master")
    assert not failed_hooks()


def test_sandbox_hooks_and_scripts_of_vrrp_run_as_the_script_user(node):
    """A hook that another user can change since its commit is not run as root."""
    write_script(node, "/srv/track", "mktemp >/tmp/made")
    write_script(node, "/srv/hook", "id -un >>/tmp/users")
    configure("set vrrp script-user nobody", "set vrrp script alive command /srv/track interval 1",
              "set vrrp instance other interface sand0 virtual-router-id 52 advertise-interval 10",
              "set vrrp instance other virtual-address 203.0.113.3 prefix-length 24",
              "set vrrp instance other track-script alive",
              "set vrrp instance other notify-master /srv/hook")
    wait_for(lambda: node("cat", "/tmp/users") == "nobody", "the hook", pause=0.5)
    wait_for(lambda: node("cat", "/tmp/made").startswith("/tmp/tmp."), "the script", pause=0.5)
    configure("set vrrp script-user root")
    node("chmod", "777", "/srv/hook")
    assert noria(SOCKET, "call", "vrrp", "instance", "other", "fail-over", "hold-time",
                 "1").status == 0
    wait_for(lambda: "others than root can change it" in "".join(failed_hooks()), "the alarm",
             pause=0.5)
    assert node("cat", "/tmp/users") == "nobody"
    configure("delete vrrp instance other")


IMPORTED = """
global_defs {
lvs_notify_fifo /run/lines
lvs_notify_fifo_script "/srv/who reader" daemon
}
vrrp_instance moved {
interface sand0
virtual_router_id 53
notify_backup "/srv/who backup" nobody daemon
notify "/srv/who any" root
virtual_ipaddress {
203.0.113.4
}
}
virtual_server 203.0.113.81 80 {
protocol TCP
lb_algo rr
lb_kind NAT
quorum_up "/srv/who quorum" root
real_server 127.0.0.1 1 {
notify_down "/srv/who down" nobody nogroup
TCP_CHECK {
warmup 0
retry 0
}
}
}
"""


def test_sandbox_imported_hooks_change_their_user(node):
    """The import gives these hooks their users by setpriv."""
    write_script(node, "/srv/who", 'echo $1 $(id -un) $(id -Gn) >/tmp/who-$1')
    imported = import_file("--other-node", "keepalived", "-",
                           text=IMPORTED)
    assert imported.stdout.count("setpriv") == 2, imported.stderr
    assert noria(SOCKET, "load", "-", text=imported.stdout).status == 0
    assert noria(SOCKET, "commit").status == 0
    wait_for(lambda: node("sh", "-c", "cat /tmp/who-*").splitlines() == [
        "any root root", "backup nobody daemon", "down nobody nogroup", "quorum root root",
        "reader daemon daemon"], "the hooks", pause=0.5)
    configure("delete vrrp instance moved", "delete virtual-server tcp-203.0.113.81-80",
              "delete health-engine notify-fifo /run/lines")


def test_sandbox_keeps_the_processes_of_the_agent_closed(node):
    agent = agent_of(node)
    for pid in (agent, node("pgrep", "-P", agent, "-x", "noria-root")):
        assert "NoNewPrivs:\t1" in node("cat", f"/proc/{pid}/status")
        assert "large" not in node("ls", f"/proc/{pid}/root/home")
        node("touch", f"/proc/{pid}/root/srv/written")
    assert "written" not in node("ls", "/srv")


def test_sandbox_the_agent_starts_anew_when_its_commands_are_lost(node):
    """Without the socket, commands still have the node's files."""
    before = agent_of(node)
    node("sh", "-c", "rm /run/test-units/noria-commands.socket; systemctl daemon-reload")
    node("systemctl", "stop", "noria-commands.socket", "noria-commands.service")
    wait_for(lambda: agent_of(node) not in ("0", before) and
             node("systemctl", "is-active", "noriad") == "active", "another agent", pause=0.5)
    assert "noria-commands.socket does not listen" in LOG.read_text()
    write_script(node, "/home/count", "echo 42")
    configure("set metrics openmetrics enabled true", "set metrics sampling interval 1",
              "set metrics own-metric answer command /home/count interval 1")
    wait_for(lambda: re.search(r"answer.* 42$", scrape(), re.M), "its value", pause=0.5)


def test_sandbox_restore_starts_the_agent_anew_and_services_go_on(node, tmp_path):
    configure("set virtual-server kept address 192.0.2.91:80")
    assert noria(SOCKET, "backup", str(tmp_path / "backup")).status == 0
    configure("set virtual-server later address 192.0.2.92:80")
    before = agent_of(node)
    done = noria(SOCKET, "restore", "--yes", str(tmp_path / "backup"))
    assert done.status == 0, done.err
    table = node("ipvsadm", "-Ln")
    assert agent_of(node) != before and "192.0.2.91:80" in table and "192.0.2.92" not in table
    configure("delete virtual-server kept")
