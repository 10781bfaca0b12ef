"""noria-import: of a file that is not as it should be comes what keepalived makes of it.

keepalived itself is the judge: 'keepalived -t' says of each case what is wrong.
"""

import re
import subprocess

import pytest

from kit.importer import DIFFERENT, check, left, lists, run, without_space

pytestmark = pytest.mark.engine("keepalived")

# A namespace of its own, with the interfaces that the cases name.
JUDGE = """ip link set lo up
for i in 0 1; do ip link add eth$i type bridge; ip link set eth$i up; done
exec keepalived -t -l -f "$1"
"""


def judged(file):
    """What keepalived says of a configuration."""
    done = subprocess.run(["unshare", "-n", "sh", "-c", JUDGE, "sh", file], capture_output=True,
                          text=True, errors="replace", timeout=60, check=False)
    return done.stdout + done.stderr


def server(settings="", real="weight 1", head="virtual_server 192.0.2.10 80",
           method="lb_kind NAT", protocol="protocol TCP", algorithm="lb_algo rr"):
    """A virtual server; its own settings are in line 5, the real server's in line 7."""
    return f"""{head} {{
{algorithm}
{method}
{protocol}
{settings}
real_server 198.51.100.11 80 {{
{real}
}}
}}
"""


def instance(settings="", addresses="192.0.2.10", priority="priority 100"):
    """An instance; its own settings are in line 5."""
    return f"""vrrp_instance VI_1 {{
interface eth0
virtual_router_id 51
{priority}
{settings}
virtual_ipaddress {{
{addresses}
}}
}}
"""


AUTHENTICATION = "authentication {{\nauth_type {0}\nauth_pass {1}\n}}"

# Text, what keepalived says, what is listed, what is written; "!" in front: what is not written.
CASES = {
    "lower-case method": (
        server("", "weight 1", method="lb_kind dr"), "unknown .dr. routing method", ["3 lb_kind"],
        ["<forwarding-method>nat<", "<port>80<"]),
    "port of another virtual server": (
        server("", "TCP_CHECK {\n}", method="lb_kind DR", head="virtual_server 192.0.2.10 8080"),
        "ports don't match - resetting", ["6 real_server"],
        ["<address>198.51.100.11</address><port>8080<", "<connect-port>80<"]),
    "no protocol": (
        server(protocol=""), "no protocol set - defaulting to UDP", ["1 virtual_server"],
        ["<protocol>udp<"]),
    "unknown protocol": (
        server(protocol="protocol TPC"), "Unknown protocol TPC", ["4 protocol"],
        ["<protocol>udp<"]),
    "no method": (
        server(method=""), "no forwarding method set", ["1 virtual_server"],
        ["<forwarding-method>nat<"]),
    "unknown scheduler": (
        server(algorithm="lb_algo WRR"), "Invalid lvs_scheduler", ["2 lb_algo"], ["wlc<"]),
    "persistence of 0 seconds": (
        server("persistence_timeout 0"), "persistence_timeout invalid", ["5 persistence_timeout"],
        ["!persistence"]),
    "persistence with a unit": (
        server("persistence_timeout 300s"), "persistence_timeout invalid",
        ["5 persistence_timeout"], ["!persistence"]),
    "all ports": (
        server(head="virtual_server 192.0.2.10 0"), "zero port only valid", ["1 virtual_server"],
        ["<persistence><timeout>360<"]),
    "one-packet scheduling": (
        server("ops"), "one packet scheduling requires UDP", ["5 ops"], ["!one-packet"]),
    "a flag of another scheduler": (
        server("sh-port"), "only applies to sh scheduler", ["5 sh-port"], ["!scheduler-flags"]),
    "a quorum that cannot be met": (
        server("quorum 5\nhysteresis 3"), "reducing quorum to 1", ["5 quorum", "6 hysteresis"],
        ["<quorum>1<", "<hysteresis>0<"]),
    "a quorum that cannot be gained": (
        server("quorum 3\nhysteresis 1", "weight 3"), None, ["6 hysteresis"], ["<hysteresis>1<"]),
    "a quorum without weights": (
        server("quorum 2", "weight 0"), "reducing quorum", ["5 quorum"], ["<quorum>1<"]),
    "strict mode": (
        "global_defs {\nvrrp_strict\n}\n" + instance(), None, [], ["<accept-mode>false<"]),
    "a name with a colon": (
        instance().replace("VI_1", "web:80"), None, ["1 vrrp_instance"], ["<name>web_80<"]),
    "a delay with a fraction": (
        instance("preempt_delay 2.5"), None, [], ["<hold-time>2<", "<hold-time-fraction>0.5<"]),
    "an address of two instances": (
        instance() + instance(addresses="192.0.2.10/24\n192.0.2.9").replace("1 {", "2 {")
        .replace("51", "52"), None, [], ["192.0.2.9<", "<prefix-length>24<", "<shared>true<"]),
    "a quorum of 0": (server("quorum 0"), "Setting to 1", ["5 quorum"], ["<quorum>1<"]),
    "another family": (
        server("real_server 2001:db8::1 80 {\n}"), "Address family .* don't match",
        ["5 real_server"], ["!2001:db8"]),
    "no real server": (
        "virtual_server 192.0.2.10 80 {\nprotocol TCP\n}\n", "has no real servers - ignoring",
        ["1 virtual_server", "1 nothing"], ["!<virtual-server>"]),
    "a weight that is too much": (
        server("", "weight 70000"), None, ["7 weight"], ["<weight>65535<"]),
    "no such group": (
        server(head="virtual_server group none"), None,
        ["1 virtual_server", "1 nothing"], ["!<virtual-server>"]),
    "the old name of retry": (
        server("", "HTTP_GET {\nurl {\npath /\n}\nnb_get_retry 3\n}"), "nb_get_retry is deprecated",
        [], ["<retry>3<"]),
    "a check without a url": (
        server("", "HTTP_GET {\n}"), "no urls specified - ignoring", ["7 HTTP_GET"], ["!<check>"]),
    "a url without a path": (
        server("", "HTTP_GET {\nurl {\n}\n}"), "url has no path - ignoring", ["8 url"],
        ["!<check>"]),
    "the same path of two virtual hosts": (
        server("", "HTTP_GET {\nurl {\npath /\nvirtualhost a.example\n}\n"
               "url {\npath /\nvirtualhost b.example\nregex </html>\n}\nconnect_timeout 3\n}"),
        None, [], ["<name>http</name><timeout>3", "a.example", "<name>http-2</name><timeout>3",
                   "<max-body>16777216</max-body><url><path>/</path><virtual-host>b.example"]),
    "a check by a script of the user of all scripts": (
        "global_defs {\nscript_user nobody nogroup\n}\n"
        + server("", "MISC_CHECK {\nmisc_path /usr/bin/true\n}"), None, [],
        ["<user>nobody</user><group>nogroup</group>"]),
    "a track_file that comes too late": (
        server("", "FILE_CHECK {\ntrack_file f\n}") + "track_file f {\nfile /run/f\n}\n",
        "track_file f not found", ["7 FILE_CHECK"], ["!<check>"]),
    "a switch in capitals": (
        server("", "inhibit_on_failure NO\nTCP_CHECK {\n}"), "Invalid inhibit_on_failure",
        ["7 inhibit_on_failure"], ["!<on-failure>"]),
    "a time with a unit": (
        server("delay_loop 5s", "TCP_CHECK {\n}"), "invalid number '5s'", ["5 delay_loop"],
        ["<delay-loop>60"]),
    "a keyword with an error": (
        server("delayloop 5"), "Unknown keyword 'delayloop'", ["5 delayloop"], ["<real-server>"]),
    "a brace too many": (
        instance() + server() + "}\n", "Extra '}' found", ["19 this"],
        ["<instance>", "<virtual-server>"]),
    "a brace too few": (
        server().rstrip()[:-1], "1 missing '}'s", ["1 virtual_server"], ["<virtual-server>"]),
    "no opening brace": (
        instance().replace("VI_1 {", "VI_1"), "Missing '{' at beginning", ["1 vrrp_instance"],
        ["<priority>100<"]),
    "a block with an error in its name": (
        instance("virtual_ipadress {\n192.0.2.9\n}"), "Unexpected '{' - ignoring",
        ["5 virtual_ipadress"], ["<instance>", "!<virtual-address>"]),
    "no preemption of a master": (
        instance("state MASTER\nnopreempt"), "nopreempt will not work with initial state MASTER",
        ["6 nopreempt"], ["<initial-state>master<", "!<preempt>"]),
    "a delay of a master": (
        instance("state MASTER\npreempt_delay 5"), "preempt delay will not work",
        ["6 preempt_delay"], ["!<preempt>"]),
    "a delay without preemption": (
        instance("nopreempt\npreempt_delay 5"), "incompatible with nopreempt", ["6 preempt_delay"],
        ["<preempt><enabled>false</enabled></preempt>"]),
    "a state in lower case": (
        instance("state master"), "defaulting to BACKUP", ["5 state"],
        ["<initial-state>backup<"]),
    "a priority that is none": (
        instance(priority="priority 300"), "Using default 100", ["4 priority"], ["<priority>100<"]),
    "half a second in version 2": (
        instance("advert_int 1.5"), "must be an integer. rounding", ["5 advert_int"],
        ["<advertise-interval>200<"]),
    "a password in version 3": (
        instance("version 3\n" + AUTHENTICATION.format("PASS", "s3cret")),
        "VRRP version 3 does not support authentication", ["6 authentication"],
        ["!<authentication>"]),
    "a kind of authentication in lower case": (
        instance(AUTHENTICATION.format("pass", "s3cret")), "unknown authentication type",
        ["6 auth_type"], ["!<authentication>"]),
    "a password of nine characters": (
        instance(AUTHENTICATION.format("PASS", "123456789")), "Truncating auth_pass",
        ["7 auth_pass"], ["<password>12345678<"]),
    "a master with AH": (
        instance("state MASTER\n" + AUTHENTICATION.format("AH", "s3cret")),
        "incompatible with AH", ["5 state"], ["<initial-state>backup<"]),
    "an address of another family": (
        instance(addresses="192.0.2.10\n2001:db8::1"), "address family must match",
        ["8 2001"], ["!2001:db8"]),
    "an address with an error": (
        instance(addresses="192.0.2.10\n192.0.2.300"), "parsed invalid IP", ["8 192.0.2.300"],
        ["!192.0.2.300"]),
    "a time to live without peers": (
        instance("unicast_ttl 5"), "Cannot use unicast_ttl without unicast peers",
        ["5 unicast_ttl"], ["!<unicast-ttl>"]),
    "the own interface": (
        instance("track_interface {\neth0\neth1\n}"), "since own interface", ["6 track_interface"],
        ["<track-interface><interface>eth1<"]),
    "a script that is not there": (
        instance("track_script {\nnone\n}"), "track script none not found", ["6 track_script"],
        ["!<track-script>"]),
    "a weight of 254": (
        instance("track_interface {\neth1 weight 254\n}"), "cannot be .*254", ["6 eth1"],
        ["<weight>253<"]),
    "a weight in a group": (
        "vrrp_sync_group G {\ngroup {\nVI_1\n}\n}\n"
        + instance("track_interface {\neth1 weight 5\n}"), "ignoring eth1 tracked interface weight",
        ["11 track_interface"], ["<interface>eth1</interface><weight>0<"]),
    "members outside of their block": (
        "vrrp_sync_group G {\nVI_1\n}\n" + instance(), "has no (virtual router|members)",
        ["2 VI_1"], ["!<sync-group>"]),
    "a rule without a preference": (
        instance("virtual_rules {\nfrom 192.0.2.0/24 table 5\n}"), "setting to 16384",
        ["6 virtual_rules"], ["<preference>16384<"]),
    "no address": (
        instance().replace("virtual_ipaddress {\n192.0.2.10\n}\n", ""),
        "at least one is sensible", [], ["<instance>", "!<virtual-address>"]),
    "a script after one that is not there": (
        'vrrp_script chk {\nscript nowhere\nscript "/usr/bin/killall -0 nginx"\n}\n' + instance(
            "track_script {\nchk\n}"), None, ["2 script"],
        ["<command>/usr/bin/killall -0 nginx<", "<script>chk<"]),
    "a path without a slash": (
        server("", "HTTP_GET {\nurl {\npath health?a=1\n}\n}"), None, [],
        ["<path>/health?a=1<", "<request-target>health?a=1<"]),
    "an ipvlan without an address": (
        instance("use_ipvlan"), "requires a source ip address", ["1 vrrp_instance"],
        ["!<instance>"]),
    "a special password": (
        instance(AUTHENTICATION.format("PASS", "k@$#x")), None, [], ["<password>k@$<"]),
}


@pytest.mark.parametrize("name", CASES)
def test_what_keepalived_makes_of_it(name, tmp_path):
    text, said, listed, written = CASES[name]
    file = tmp_path / "keepalived.conf"
    file.write_text(text)
    if said:
        assert re.search(said, judged(file))
    done = run("keepalived", file)
    assert left(done) == listed, done.stderr
    made = without_space(done.stdout)
    for part in written:
        assert (part[1:] not in made) if part[0] == "!" else (part in made), made
    checked = check(done.stdout, tmp_path)
    assert checked.returncode == 0, checked.stderr


def test_what_is_alike_is_told_in_words(tmp_path):
    """Of two instances with one ID the first one is kept; keepalived does not start with them."""
    file = tmp_path / "keepalived.conf"
    other = instance().replace("VI_1", "VI_2").replace("192.0.2.10", "192.0.2.20")
    file.write_text(instance() + other + "vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n")
    assert "both use VRID 51" in judged(file)
    done = run("keepalived", file)
    assert [line.removeprefix(f"{file}:") for line in done.stderr.splitlines()] == [
        "Behaves differently:",
        "10: instance VI_2: it has the same interface, address-family, virtual-router-id, id-space "
        "as VI_1",
        "22: member VI_2: there is none that could be carried over"]
    assert "<name>VI_1<" in done.stdout and "<name>VI_2<" not in done.stdout


def test_the_first_sync_daemon_counts(tmp_path):
    file = tmp_path / "keepalived.conf"
    file.write_text(instance("lvs_sync_daemon_interface eth0") + instance(
        "lvs_sync_daemon_interface eth1", "192.0.2.11").replace("VI_1", "VI_2").replace("51", "52"))
    assert "ignoring" in judged(file)
    done = run("keepalived", file)
    assert "eth1" not in done.stdout and "keepalived ignores it" in done.stderr


@pytest.mark.parametrize("daemon, settings, kept, number", [
    ("eth1 VI_1", "", ["eth1"], ["51"]),
    ("eth1 inst VI_1 id 9", "", ["eth1"], ["9"]),
    ("", "lvs_sync_daemon_interface eth1", ["eth1"], ["0"]),
    ("eth1 VI_1 9", "", ["eth1"], ["9"]),
    ("eth1 VI_1 0 ttl 2", "", ["eth1"], ["0"]),
    ("eth1 id 9 inst VI_1", "", ["eth1"], ["9"]),
    ("eth1 maxlen 1200 inst VI_1", "", ["eth1"], ["51"]),
    ("eth1 id 9", "", [], ["9"]),
    ("eth1", "", [], [])])
def test_the_instance_of_the_sync_daemons_keeps_connections(tmp_path, daemon, settings, kept,
                                                            number):
    file = tmp_path / "keepalived.conf"
    file.write_text((daemon and f"global_defs {{\nlvs_sync_daemon {daemon}\n}}\n")
                    + instance(settings))
    done = run("keepalived", file)
    assert re.findall("<keep-connections>(.*?)<", done.stdout) == kept
    assert re.findall("<sync-id>(.*?)<", done.stdout) == 2 * number


def test_what_some_version_obeys_is_a_difference():
    """keepalived 2.3.3 obeys each marked line, except those that stand for a later version."""
    text = r"""global_defs {
        use_symlink_paths  #
        vrrp_skip_check_adv_addr off  #
    }
    later_keyword  #
    later_block {  #
    }
    vrrp_script it {
        script "/usr/bin/test \"a\""  #
        interval 0.5  #
        timeout 1.5  #
    }
    vrrp_sync_group all {
        later_flag  #
        group {
            VI_1
        }
    }
    """ + instance("v3_checksum_as_v2  #\nuse_vmac group 7 name mac0  #",
                   "192.0.2.10 later_option  #") + server(real="weight 70000  #")
    done = run("keepalived", "/dev/stdin", text=text)
    assert lists(done) == {DIFFERENT: [f"{number} {line.split()[0]}" for number, line
                                       in enumerate(text.splitlines(), 1) if "#" in line]}
    assert "<virtual-mac><interface>mac0<" in without_space(done.stdout)
