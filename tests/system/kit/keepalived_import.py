"""Import a keepalived.conf, commit it, and compare what keepalived makes of both."""

import contextlib
import difflib
import grp
import os
import pathlib
import pwd
import re
import signal
import subprocess
import tempfile

import pytest

from daemon import Daemon
from kit.importer import left, run
from netconf import wait_for
from vrrp import keepalived_version

LINKS = """ip -batch - <<END
link set lo up
link add eth0 up address 02:00:00:00:10:00 type bridge
link add eth1 up address 02:00:00:00:10:01 type bridge
link add eth2 up address 02:00:00:00:10:02 type bridge
link add live up type veth peer name far
link set far up
address add 203.0.113.1/24 dev live
address add 192.0.2.1/24 dev eth0
address add 198.51.100.1/24 dev eth1
END
exec "$@"
"""
ISOLATED = ["unshare", "-n", "sh", "-c", LINKS, "sh"]

# Where the agent's file differs on purpose, and what is state rather than a setting.
IGNORED = re.compile(r"noria\.|Notify priority changes|smtp|Tracked files|Using src_ip = [^(]*$|"
                     r"Unicast TTL = 255|"
                     r"Num member|Flags| Weight = |Use VMAC for VIPs|but using multicast|"
                     r"receive higher priority advert|  Path = ")
# Words that make no difference, and what only decides on the source of own traffic.
NOISE = re.compile(r" \(using VRID\)| use_vmac| weight 1(?= no_track)| proto 18(?=.* no_track)|"
                   r"(?<=Sync Group = G), \w+| set$|"
                   r" deprecated| preferred_lft \w+")
HOOK = re.compile(r"'/usr/bin/env' (?:'sh' '-c' 'test -e [^']*' )?"
                  r"'[^']*noria-hook' '([^':]+):?([^']*)' \S+ (?:'/usr/bin/setpriv' "
                  r"'--reuid=(\S+)' '--regid=(\S+)' '--clear-groups' )?(.*)"
                  r"(, uid:gid |(?:\n   .*)*?\n   Script uid:gid = )0:0")
GLOBAL = re.compile(r"mcast group|(ARP|NA) interval|nftables|strict|startup_delay|rx_bufs|prefix|"
                    r"Max auto priority = [1-9]|Router ID|states on reload")

# The script writes its identity and its other arguments to the file in its first argument.
TELL = '#!/bin/sh\nname=$1; shift\necho $(id -u) $(id -G) "$@" >"${0%/*}/told/$name"\n'


def read_log(stream):
    """Debian 13 writes a long line in pieces, so the parent's line can cut one of the child."""
    for line in stream:
        if cut := re.fullmatch(r"(.+)\w{3} \w{3} [ \d:]{16}: Startup complete\n", line):
            line = cut[1] + next(stream, "")
        yield line.partition(": ")[2].rstrip()


@contextlib.contextmanager
def keepalived(text, folder, *options, prefix=()):
    """Runs a file; yields the lines of the log."""
    for old in folder.glob("*.pid"):
        old.unlink()
    (folder / "tried.conf").write_text(text)
    with subprocess.Popen([*prefix, "timeout", "60", "keepalived", "-nlGd", *options,
                           "-f", folder / "tried.conf", "-p", folder / "main.pid",
                           "-r", folder / "vrrp.pid", "-c", folder / "check.pid"],
                          stderr=subprocess.PIPE, text=True, start_new_session=True) as process:
        try:
            yield read_log(process.stderr)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def as_its_user(hook):
    """A hook or a script without the programs that give it its user."""
    user, group = hook.group(3, 4) if hook[3] else hook.group(1, 2)
    gid = grp.getgrnam(group).gr_gid if group else pwd.getpwnam(user).pw_gid
    return f"{hook[5]}{hook[6]}{pwd.getpwnam(user).pw_uid}:{gid}"


def effective(dump):
    """A dump with the defaults filled in that keepalived applies while it runs."""
    dump = re.sub(r"'[/\w]*/sh' '-c' '(<.*)'", r"\1", HOOK.sub(as_its_user, dump))
    dump = dump.replace("'/bin/", "'/usr/bin/")  # keepalived resolves only a command's first word
    dump = re.sub(r"(Interval = (\d+) sec\n +Timeout = )0", r"\1\2", dump)
    dump = re.sub(r"BACKUP(?=(\n  .*)*?\n +Priority = 255)", "MASTER", dump)
    if "VRRP check unicast_src = true" in dump:
        dump = dump.replace("Check unicast src : no", "Check unicast src : yes")
    return dump


def config_id():
    """The --config-id that the agent gives the installed keepalived."""
    return "escapes.once" if keepalived_version() >= (2, 3, 2) else "escapes.twice"


def dump_of(text, folder):
    lines = []
    options = ["-i", config_id()] if "@escapes" in text else []
    with keepalived(text, folder, "-P", "-B", *options, prefix=ISOLATED) as log:
        for line in log:
            assert "exited due to" not in line, f"keepalived crashes on {folder}/tried.conf"
            if "< Interfaces >" in line:
                return "\n".join(lines)
            if line.startswith("------<") or (lines and line.startswith(" ")):
                lines.append(NOISE.sub("", line))
    raise AssertionError(f"keepalived does not run {folder}/tried.conf")


def settings(text, folder):
    """What keepalived makes of a file's VRRP, as "object: setting"."""
    found, section, subject = [], "", ""
    for line in effective(dump_of(text, folder)).splitlines():
        if line.startswith("------<"):
            section = subject = line.strip("-<> ")
        elif section == "Global definitions":
            found += [line] * bool(GLOBAL.search(line))
        else:
            subject = subject if line.startswith("  ") else line
            # Only a track_group tracks static entries. The agent tracks no route without an
            # interface, as keepalived 2.2 cannot.
            if section.startswith("Static") or (re.match(r" *(prepend|append) ", line)
                                                and " dev " not in line.split("nexthop")[0]):
                line = re.sub(r" no_track| proto(col)? 18| weight 1\b", "", line)
            line = line.replace(" metric 1024", "")  # the default of IPv6
            if not IGNORED.search(subject + line):
                found.append(f"{subject}: {line.strip()}")
    return sorted(found)


def differences(theirs, ours):
    return "\n".join(line for line in difflib.unified_diff(theirs, ours, n=0) if line[0] != "@")


def assert_same(theirs, ours, folder):
    """An event of the new links may reach keepalived before its dump, and change a state."""
    for _ in range(3):
        expected = settings(theirs, folder)
        different = differences(expected, settings(ours, folder))
        if "Wantstate = FAULT" not in different:
            break
    assert not different, different
    return expected


@pytest.fixture(name="agent", scope="module")
def fixture_agent(tmp_path_factory):
    daemon = Daemon(tmp_path_factory.mktemp("agent"), null="all", prefix=ISOLATED).start()
    yield daemon
    daemon.stop()
    daemon.kill_keepalived()


@contextlib.contextmanager
def committed(agent, xml):
    """Commits, yields the session, and takes the commit back."""
    with agent.session() as session:
        try:
            session.set(xml)
        finally:
            session.rpc("<discard-changes/>")
        try:
            yield session
        finally:
            session.set("".join(f'<{top} nc:operation="remove"/>' for top in re.findall(
                r'^<([\w-]+ xmlns="[^"]+")', xml, re.M)))


def free_interface_names(agent):
    """The next case may want the same names. keepalived deletes its interfaces when it ends, but
    not if it is told to end in its first milliseconds."""
    pid = str(agent.process.pid)

    def interfaces():
        return re.findall(r"vrrp\.[^:]+", pathlib.Path(f"/proc/{pid}/net/dev").read_text())

    def keepalived_has_ended():
        return subprocess.run(["pgrep", "--ns", pid, "--nslist", "net", "-x", "keepalived"],
                              stdout=subprocess.DEVNULL, check=False).returncode == 1

    wait_for(lambda: not interfaces() or keepalived_has_ended(), "keepalived to end")
    for name in interfaces():
        subprocess.run(["nsenter", "-t", pid, "-n", "ip", "link", "delete", name], check=True)


def commit(agent, xml):
    """Commits, and takes it back. Returns the file that keepalived got, without the FIFO."""
    with committed(agent, xml):
        text = (agent.run / "vrrp" / "keepalived.conf").read_text()
    free_interface_names(agent)
    return re.sub(r".*vrrp_notify_fifo.*", "", text)


def router(more="", number=1, name=None, address=""):
    return (f"vrrp_instance {name or f'VI_{number}'} {{;interface eth0;virtual_router_id 51;{more};"
            f"virtual_ipaddress {{;192.0.2.1{number} {address};}};}};")


def script(lines, name="check"):
    return f"vrrp_script {name} {{;{lines};}};"


TRACKS = router("track_script {;check;}")


def checked(check):
    return ("virtual_server 192.0.2.80 80 {;protocol TCP;lb_algo rr;lb_kind NAT;"
            f"real_server 127.0.0.1 80 {{;{check};}};}};")


@pytest.fixture(name="tell")
def fixture_tell():
    """A program that all users can run."""
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        folder = pathlib.Path(name)
        folder.chmod(0o755)
        (folder / "told").mkdir()
        (folder / "told").chmod(0o1777)
        (folder / "tell").write_text(TELL)
        (folder / "tell").chmod(0o755)
        yield folder / "tell"


def take_told(tell, count):
    """Waits for so many files, and removes them."""
    def read():
        found = {file.name: file.read_text() for file in (tell.parent / "told").iterdir()}
        return len(found) == count and all(found.values()) and found
    found = wait_for(read, f"{count} scripts to run", pause=0.2)
    for name in found:
        (tell.parent / "told" / name).unlink()
    return found


def convert(text, *options):
    return run(*options, "keepalived", "-", text=text.replace(";", "\n"))


def running(more=""):
    """An instance that soon becomes master: the other interfaces have no carrier."""
    return router(f"version 3;advert_int 0.1;{more}").replace("eth0", "live")


def misc(command, more=""):
    return f'MISC_CHECK {{;misc_path "{command}";{more};}}'


def keywords(done):
    return [line.split()[1] for line in left(done)]


def get(url, more="", kind="HTTP_GET"):
    return checked(f"{kind} {{;{more};url {{;{url};}};}}")


def exactly(text, *options):
    done = convert(text, *options)
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


MARKED = ("global_defs {;nftables_ipvs;};virtual_server_group g {;192.0.2.80 80;192.0.2.80 443;};"
          + checked("TCP_CHECK {;warmup 4000;}").replace("192.0.2.80 80 {",
                                                         "group g {;persistence_timeout 60"))
