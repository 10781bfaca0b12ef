"""A file that keepalived runs imports, commits, and does the same.

keepalived is the judge: it runs the file and the agent's version of it, and the settings that it
prints must be equal. Virtual servers must give the same table. NORIA_SEEDS=FIRST-LAST tries others.
"""

import contextlib
import difflib
import os
import re
import signal
import subprocess

import pytest

from daemon import BUILD, YANG_DIRS, Daemon
from keepalived_files import servers_file, vrrp_file
from netconf import RpcError, wait_for
from test_import import SAMPLES, run
from vrrp import Node, instance, vrrp

LINKS = """ip -batch - <<END
link set lo up
link add eth0 up address 02:00:00:00:10:00 type bridge
link add eth1 up address 02:00:00:00:10:01 type bridge
link add eth2 up address 02:00:00:00:10:02 type bridge
address add 192.0.2.1/24 dev eth0
address add 198.51.100.1/24 dev eth1
END
exec "$@"
"""
ISOLATED = ["unshare", "-n", "sh", "-c", LINKS, "sh"]

# Where the agent's file differs on purpose, and what is state rather than a setting.
IGNORED = re.compile(r"noria\.|Notify priority changes|smtp|Tracked files|Using src_ip = [^(]*$|"
                     r"Num member|Flags| Weight = |Use VMAC for VIPs|but using multicast")
# Words that make no difference, noria-hook, and what only decides on the source of own traffic.
NOISE = re.compile(r" \(using VRID\)| use_vmac| weight 1(?= no_track)| proto 18(?=.* no_track)|"
                   r"(?<=Sync Group = G), \w+| set$|'/usr/bin/env' '[^']*noria-hook' \S+ \S+ |"
                   r" deprecated| preferred_lft \w+")
GLOBAL = re.compile(r"mcast group|(ARP|NA) interval|nftables|strict|startup_delay|rx_bufs|prefix|"
                    r"Max auto priority = [1-9]")


def seeds(count):
    first, last = os.environ.get("NORIA_SEEDS", f"1-{count}").split("-")
    return range(int(first), int(last) + 1)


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
            yield (line.partition(": ")[2].rstrip() for line in process.stderr)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def effective(dump):
    """A dump with the defaults filled in that keepalived applies while it runs."""
    dump = re.sub(r"(Interval = (\d+) sec\n +Timeout = )0", r"\1\2", dump)
    dump = re.sub(r"BACKUP(?=(\n  .*)*?\n +Priority = 255)", "MASTER", dump)
    if "VRRP check unicast_src = true" in dump:
        dump = dump.replace("Check unicast src : no", "Check unicast src : yes")
    return dump


def dump_of(text, folder):
    lines = []
    with keepalived(text, folder, "-P", "-B", prefix=ISOLATED) as log:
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
            if section.startswith("Static"):  # only a track_group tracks these
                line = re.sub(r" no_track| proto(col)? 18", "", line)
            if not IGNORED.search(subject + line):
                found.append(f"{subject}: {line.strip()}")
    return sorted(found)


def differences(theirs, ours):
    return "\n".join(line for line in difflib.unified_diff(theirs, ours, n=0) if line[0] != "@")


def imported(text):
    done = run("keepalived", "-", text=text)
    assert done.returncode in (0, 3), done.stderr
    return done.stdout


@pytest.fixture(name="agent", scope="module")
def fixture_agent(tmp_path_factory):
    daemon = Daemon(tmp_path_factory.mktemp("agent"), null="all", prefix=ISOLATED).start()
    yield daemon
    daemon.stop()
    Node(0, daemon).kill_keepalived()


def commit(agent, xml):
    """Commits, and takes it back. Returns the file that keepalived got, without the FIFO."""
    with agent.session() as session:
        try:
            session.set(xml)
        finally:
            session.rpc("<discard-changes/>")
        text = (agent.run / "vrrp" / "keepalived.conf").read_text()
        session.set("".join(f'<{top} nc:operation="remove"/>' for top in re.findall(
            r'^<([\w-]+ xmlns="[^"]+")', xml, re.M)))
    return re.sub(r".*vrrp_notify_fifo.*", "", text)


@pytest.mark.once
@pytest.mark.parametrize("seed", seeds(25))
def test_random_instances_do_the_same(agent, tmp_path, seed):
    (tmp_path / "flag").write_text("0\n")
    text = vrrp_file(seed, tmp_path)
    (tmp_path / "original.conf").write_text(text)
    theirs = settings(text, tmp_path)
    assert sum("Virtual Router ID" in line for line in theirs) == 4
    different = differences(theirs, settings(commit(agent, imported(text)), tmp_path))
    assert not different, different


@pytest.mark.parametrize("file", [file for file in sorted(SAMPLES.glob("keepalived.conf.*"))
                                  if "vrrp_instance" in file.read_text()], ids=lambda f: f.name)
def test_the_samples_of_keepalived_commit(agent, file):
    text = re.sub(r"/(usr/local|etc|path\w*|opt)/[\w./-]+", "/usr/bin/true", file.read_text())
    assert commit(agent, imported(text)).count("vrrp_instance") >= 1


@pytest.mark.parametrize("user", ["keepalived_script", "other"])
def test_scripts_do_not_become_root_unnoticed(tmp_path, user):
    (tmp_path / "passwd").write_text(f"root:x:0:0::/:/bin/sh\n{user}:x:999:999::/:/bin/false\n")
    text = ("global_defs {;enable_script_security;};vrrp_instance a {;interface eth0;"
            "virtual_router_id 1;notify /usr/bin/true;};").replace(";", "\n")
    done = subprocess.run(["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/passwd && "$@"',
                           tmp_path / "passwd", BUILD / "noria-import", "--yang-dirs", YANG_DIRS,
                           "keepalived", "-"],
                          input=text, capture_output=True, text=True, timeout=60, check=False)
    assert ("<script-user>keepalived_script<" in done.stdout) == (user != "other")
    assert ("Noria runs them as root" in done.stderr) == (user == "other")


@pytest.mark.kernel
@pytest.mark.once
@pytest.mark.parametrize("seed", seeds(3))
def test_random_virtual_servers_give_the_same_table(ipvs, daemon_factory, tmp_path, seed):
    def table():
        """Without idle servers, and without the agent's help for hashing schedulers."""
        rows = re.sub(r"[sm]h-fallback,?|(?<=lblc)r|.* -w 0.*\n", "", ipvs("-Sn"))
        return sorted(row.removesuffix(" -b ") for row in rows.splitlines())
    text = servers_file(seed)
    with keepalived(text, tmp_path, "-C") as log:
        assert any("Global definitions" in line for line in log)
        theirs = table()
    assert len(theirs) > 20
    ipvs("-C")
    with daemon_factory().session() as session:
        session.set(imported(text))
        wait_for(table, "the table")
        different = differences(theirs, table())
        assert not different, different


STRICT = "<strict>true</strict>"
HOLD = "<preempt><hold-time>12</hold-time></preempt>"
WEIGHT = "<track-interface><interface>eth1</interface><weight>5</weight></track-interface>"
GROUP = "<sync-group><name>g</name><member>web</member>{}</sync-group>"
ROUTE = "<destination>10.0.0.0/8</destination><interface>eth0</interface><table>none</table>"
REFUSED = {
    "instance web accept-mode': set it to false":
        STRICT + instance(more="<version>vrrp-v2</version>", interval=100),
    "instance web preempt hold-time': it needs initial-state backup":
        instance(more="<initial-state>master</initial-state>" + HOLD),
    "instance web preempt hold-time': delete it, or set strict false": instance(more=STRICT + HOLD),
    "instance web virtual-mac transmit-base'":
        instance(more=STRICT + "<virtual-mac><transmit-base>true</transmit-base></virtual-mac>"),
    "instance web track-interface weight': set it to 0, or set members-weigh":
        instance(more=WEIGHT) + GROUP.format(""),
    "instance web track-agent weight'":
        instance(priority=255, more="<track-agent><weight>-5</weight></track-agent>"),
    "sync-group g track-interface weight'": instance(priority=255) + GROUP.format(WEIGHT),
    "instance web virtual-route 10.0.0.0/8'":
        instance(more=f"<virtual-route>{ROUTE}</virtual-route>"),
    "static-route 10.0.0.0/8'": instance() + f"<static-route>{ROUTE}</static-route>",
    "instance web interface'": instance(interface="lo"),
    "multicast-group'": instance() + "<multicast-group>192.0.2.9</multicast-group>",
    "script s interval'": instance() + "<script><name>s</name><command>/usr/bin/true</command>"
                                       "<interval>9999</interval></script>",
}


@pytest.mark.parametrize("words", REFUSED, ids=lambda words: re.sub(r"\W+", "-", words))
def test_a_refusal_names_the_setting(agent, words):
    with pytest.raises(RpcError) as refused:
        commit(agent, vrrp(REFUSED[words]))
    assert f"'vrrp {words}" in refused.value.message
    assert ("web" in refused.value.path) == words.startswith("instance")


def test_many_harmless_warnings_hide_no_error(agent):
    many = "".join(instance(f"i{n}", vrid=100 + n, address=f"10.9.1.{n}")
                   + f"<sync-group><name>g{n}</name><member>i{n}</member></sync-group>"
                   for n in range(50))
    assert commit(agent, vrrp(many)).count("vrrp_sync_group") == 50
    with pytest.raises(RpcError, match="instance web preempt hold-time"):
        commit(agent, vrrp(many + instance(more=STRICT + HOLD)))
