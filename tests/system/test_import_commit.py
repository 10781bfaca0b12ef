"""A file that keepalived runs imports, commits, and does the same.

keepalived is the judge: it runs the file and the agent's version of it, and the settings that it
prints must be equal. Virtual servers must give the same table. NORIA_SEEDS=FIRST-LAST tries others.
"""

import os
import re

import pytest

from keepalived_files import refused_file, servers_file, static_file, vrrp_file
from kit.importer import SAMPLES, left, run
from kit.keepalived_import import (TRACKS, assert_same, checked, commit,  # noqa: F401 (a fixture)
                                   differences, fixture_agent, keepalived, router, script)
from netconf import RpcError, wait_for
from vrrp import instance, vrrp

pytestmark = pytest.mark.engine("keepalived")


def seeds(count):
    first, last = os.environ.get("NORIA_SEEDS", f"1-{count}").split("-")
    return range(int(first), int(last) + 1)


def imported(text):
    done = run("keepalived", "-", text=text)
    assert done.returncode in (0, 3), done.stderr
    return done.stdout


@pytest.mark.parametrize("seed", seeds(25))
def test_random_instances_do_the_same(agent, tmp_path, seed):
    (tmp_path / "flag").write_text("0\n")
    text = vrrp_file(seed, tmp_path)
    (tmp_path / "original.conf").write_text(text)
    theirs = assert_same(text, commit(agent, imported(text)), tmp_path)
    assert sum("Virtual Router ID" in line for line in theirs) == 4


@pytest.mark.parametrize("seed", seeds(3))
def test_random_static_entries_do_the_same(agent, tmp_path, seed):
    text = static_file(seed)
    xml = imported(text)
    assert "<run-without-instances>true" in xml
    assert any("192.0.2.80" in line for line in assert_same(text, commit(agent, xml), tmp_path))


@pytest.mark.parametrize("seed", seeds(6))
def test_what_is_refused_in_a_random_file_is_listed_and_the_rest_commits(agent, tmp_path, seed):
    (tmp_path / "open").write_text("#!/bin/sh\n")
    (tmp_path / "open").chmod(0o777)
    text, refused = refused_file(seed, tmp_path)
    done = run("keepalived", "-", text=text)
    assert refused <= {int(line.split()[0]) for line in left(done)}, done.stderr
    assert 'vrrp_instance "VI_1"' in commit(agent, done.stdout)


@pytest.mark.parametrize("file", [file for file in sorted(SAMPLES.glob("keepalived.conf.*"))
                                  if "vrrp_instance" in file.read_text()], ids=lambda f: f.name)
def test_the_samples_of_keepalived_commit(agent, file):
    text = re.sub(r"/(usr/local|etc|path\w*|opt)/[\w./-]+", "/usr/bin/true", file.read_text())
    for one in {text, file.read_text()}:
        assert commit(agent, imported(one)).count("vrrp_instance") >= 1


PEER = "unicast_peer {{;192.0.2.{};}}".format
# A file, and the keywords that the import lists.
SAME = {
    "missing script": (script("script /nowhere/check") + TRACKS, ["script"]),
    "script that is not executable": (script("script /etc/passwd") + TRACKS, ["script"]),
    "missing user": (script("script /usr/bin/true;user nobody-here") + TRACKS, ["script"]),
    "missing group": (router("notify /usr/bin/true root no-group-here"), ["notify"]),
    "missing script_user": (
        "global_defs {;script_user nobody-here;};" + router("notify /usr/bin/true"),
        ["script_user", "notify"]),
    "one VRID with other peers": (router(PEER(2)) + router(PEER(3), 2) + router("", 3), []),
    "peer and source with a mask": (router(PEER("2/24") + ";unicast_src_ip 192.0.2.1/24"), []),
    "one VRID with other groups": (router() + router("mcast_dst_ip 224.0.0.20", 2), []),
    "one address thrice": (
        "static_ipaddress {;192.0.2.11 dev eth1;};" + router()
        + router("strict_mode", 1, "twin").replace("51", "52"), []),
    "fractions": ("global_defs {;vrrp_startup_delay 0.25;};" + router("preempt_delay 1.5"), []),
    "label": (router(address="label web"), []),
    "router_id": ('global_defs {;router_id "lb 1 (north)";};' + router(), []),
    "ipvlan": (router("use_ipvlan ipvl0 192.0.2.9/24 private"), []),
    "ipvlan without a name": (router("use_ipvlan 192.0.2.9", address="dev eth1"), []),
}


@pytest.mark.parametrize("name", SAME)
def test_a_file_does_the_same(agent, tmp_path, name):
    text, listed = SAME[name]
    text = ("global_defs {;router_id test;};" + text).replace(";", "\n")
    done = run("keepalived", "-", text=text)
    assert [line.split()[1] for line in left(done)] == listed, done.stderr
    assert_same(text, commit(agent, done.stdout), tmp_path)


LONG = "n" * 64
# A file, the keywords that the import lists, and a part of the result with its count.
COMMITS = {
    "check and hook": (checked("notify_up /nowhere/up;MISC_CHECK {;misc_path /nowhere/check;}"),
                       ["notify_up", "misc_path"], "nowhere", 0),
    "user of a check": (checked("MISC_CHECK {;misc_path /usr/bin/true;user nobody-here;}"),
                        ["misc_path"], "<check>", 0),
    "CA file": ("SSL {;ca /nowhere/ca.pem;};" + checked("SSL_GET {;url {;path /;};}"),
                ["ca"], "<https>", 1),
    "FIFO": ("global_defs {;notify_fifo /nowhere/all;lvs_notify_fifo /run/lvs nobody-here;};",
             ["notify_fifo", "lvs_notify_fifo"], "fifo", 0),
    "folder of a tracked file": (
        "track_file flag {;file /nowhere/flag;};" + router("track_file {;flag;}", 1),
        [], "<track-file>", 1),
    "long names": (
        script("script /usr/bin/true", LONG + "s")
        + router(f"track_script {{;{LONG}s;}}", 1, LONG + "1")
        + router("", 2, LONG + "2").replace("51", "52")
        + f"vrrp_sync_group G {{;group {{;{LONG}1;{LONG}2;}};}};",
        ["vrrp_instance", "vrrp_instance"], LONG[:56] + "-", 6),
    "readers without a FIFO": (
        "global_defs {;lvs_notify_fifo_script /usr/bin/true;notify_fifo_script /usr/bin/true;};",
        ["lvs_notify_fifo_script", "notify_fifo_script"], "script", 0),
    "e-mail without a server": ("global_defs {;notification_email {;a@example.org;};smtp_alert;};",
                                ["notification_email"], "mail", 0),
    "VMAC on a VMAC": (router("use_vmac;use_vmac_addr", address="use_vmac"),
                       ["use_vmac"], "own-mac", 0),
}


@pytest.mark.parametrize("name", COMMITS)
def test_a_file_commits(agent, name):
    text, listed, part, count = COMMITS[name]
    text += router("", 9).replace("51", "59")
    done = run("keepalived", "-", text=text.replace(";", "\n"))
    assert [line.split()[1] for line in left(done)] == listed, done.stderr
    assert done.stdout.count(part) == count, done.stdout
    commit(agent, done.stdout)


def test_what_would_keep_a_commit_back_is_listed():
    done = run("ldirectord", "-", text="virtual=192.0.2.1:80\n\treal=10.0.0.1:80 masq\n"
               "\tchecktype=external\n\tcheckcommand=/nowhere/a\n\tfallbackcommand=/nowhere/b\n")
    assert done.stderr.count("this node has no program /nowhere/") == 2, done.stderr


@pytest.mark.kernel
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
BFD = "<bfd-session><name>{}</name><neighbor>192.0.2.2</neighbor>{}</bfd-session>".format
REFUSED = {
    "bfd-session b max-hops'":
        instance() + BFD("b", "<hop-limit>3</hop-limit><max-hops>4</max-hops>"),
    "bfd-session b source'": instance() + BFD("b", "<source>2001:db8::1</source>"),
    "bfd-session b neighbor'": instance() + BFD("a", "") + BFD("b", ""),
    f"bfd-session {LONG} name'": instance() + BFD(LONG, ""),
    "file f file'": instance() + "<file><name>f</name><file>/dev/null</file>"
                                 "<overwrite>true</overwrite></file>",
    "startup-delay'": instance() + "<startup-delay>9999</startup-delay>",
    "instance web gratuitous-arp delay'":
        instance(more="<gratuitous-arp><delay>9999</delay></gratuitous-arp>"),
    "instance web virtual-rule 7 further-rule 1'": instance(
        more="<virtual-rule><preference>7</preference><table>7</table><further-rule><number>1"
             "</number><table>none</table></further-rule></virtual-rule>"),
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


@pytest.mark.parametrize("more", ["", "<unicast-peer><address>192.0.2.2</address></unicast-peer>"])
def test_an_id_space_alone_separates_no_instances(agent, more):
    twin = instance("twin", more=more + "<id-space>1</id-space>", address="10.9.0.2")
    with pytest.raises(RpcError, match="web has this virtual-router-id, too"):
        commit(agent, vrrp(instance(more=more) + twin))


def test_many_harmless_warnings_hide_no_error(agent):
    many = "".join(instance(f"i{n}", vrid=100 + n, address=f"10.9.1.{n}")
                   + f"<sync-group><name>g{n}</name><member>i{n}</member></sync-group>"
                   for n in range(50))
    assert commit(agent, vrrp(many)).count("vrrp_sync_group") == 50
    with pytest.raises(RpcError, match="instance web preempt hold-time"):
        commit(agent, vrrp(many + instance(more=STRICT + HOLD)))
