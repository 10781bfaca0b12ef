"""Any member of a device group shows all, and what is wrong between them is an alarm."""

import pathlib
import re
import subprocess

import pytest

from cli import advice_of, follow_advice
from daemon import AGENT
from group_sync import SYNC, edit, in_sync, item, items
from kit.device_groups import alarm, no_alarm
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import GROUP, wait_until_whole
from kit.pairs import shared_members
from netconf import RpcError, wait_for
from vrrp import instance, vrrp

SNMP = (f'<snmp-agent xmlns="{AGENT}"><listen><name>all</name><address>127.0.0.1</address>'
        "<port>161</port></listen><community><name>public</name></community></snmp-agent>")
TOKEN = "correct-horse-battery-staple"
TABLE = ".1.3.6.1.4.1.32473.1.1.14.1.1"


def seen(member, other, leaf):
    return member.status().findtext(f"member[name='{other.name}']/{leaf}")


fixture_pair = shared_members(links=2, configuration=SNMP)  # Each test leaves them together.


def test_group_shows_the_verdict_of_each_member(pair):
    alpha, bravo = pair
    wait_for(lambda: all(seen(alpha, member, "summary") == "All is well" for member in pair),
             "the summaries", pause=0.2)
    assert seen(alpha, bravo, "verdict") == seen(alpha, alpha, "verdict") == "well"
    assert "Group: alpha well, bravo well" in alpha.do("status")
    row, = (line for line in alpha.do("group").splitlines() if line.startswith("bravo"))
    assert "well" in row and "192.0.2.2, 198.51.100.2" in row
    index = seen(alpha, bravo, "id")
    values = alpha.node.run("snmpget", "-v2c", "-cpublic", "-t10", "-m", "", "-Oqv", "127.0.0.1",
                            *(f"{TABLE}.{column}.{index}" for column in (2, 4, 7, 8)))
    assert values.splitlines() == ['"bravo"', "2", "0", '"All is well"']


def test_group_status_page_shows_the_members(pair):
    alpha, bravo = pair
    with alpha.session() as session:
        session.set('<metrics xmlns="urn:noria:yang:noria-metrics"><openmetrics><enabled>true'
                    f"</enabled><token>{TOKEN}</token></openmetrics></metrics>")

    def section():
        page = subprocess.run([*alpha.node.prefix, "curl", "-sf", "--noproxy", "*", "-u",
                               f"any:{TOKEN}", "http://127.0.0.1:9830/"], capture_output=True,
                              text=True, check=False).stdout
        return page.partition('id="group"')[2].partition("</section>")[0]

    def threshold(content, operation="merge"):
        with alpha.session() as session:
            session.set('<metrics xmlns="urn:noria:yang:noria-metrics"><threshold '
                        f'nc:operation="{operation}"><name>link</name>{content}</threshold>'
                        "</metrics>")

    shown = wait_for(section, "the page", pause=0.2)
    assert bravo.name in shown and "this node" in shown
    threshold("<metric>node-interface-up</metric><under>2</under><resource>lo</resource>")
    wait_for(lambda: section().count('"state worse">in sync, warning<') == 2, "both in yellow")
    threshold("", "delete")
    wait_for(lambda: "warning" not in section(), "both to be well")


def test_group_link_that_is_down_is_an_alarm_and_the_ring_goes_on(pair):
    alpha, bravo = pair
    since = seen(alpha, bravo, "since")
    bravo.cut(1)
    assert "Link 1 does not reach bravo at 198.51.100.2" in alarm(alpha, "group-link-down")
    follow_advice(advice_of(alarm(alpha, "group-link-down"), "noria"), alpha)
    wait_for(lambda: "group-link-down" in seen(bravo, alpha, "summary"), "alpha's verdict on bravo")
    assert seen(bravo, alpha, "verdict") == "warning" and seen(alpha, bravo, "since") == since
    bravo.mend()
    no_alarm(alpha, "group-link-down")
    no_alarm(bravo, "group-link-down")


def test_group_forwards_commands_to_a_member(pair):
    alpha, bravo = pair
    assert "bravo (this)" in alpha.noria("--member", "bravo", "group").out
    assert "alpha (this)" in alpha.noria("--member", "alpha", "group").out
    assert "no member zulu" in alpha.noria("--member", "zulu", "servers").err
    with alpha.session() as session, bravo.session() as there:
        session.rpc(f'<forward-session xmlns="{GROUP}"><member>bravo</member></forward-session>')
        assert len(session.rpc("<get/>")) > 20000, "a reply in several pieces"
        with pytest.raises(RpcError, match="no such operation"):
            session.rpc('<nothing xmlns="urn:nothing"/>')
        session.rpc(
            '<create-subscription xmlns="urn:ietf:params:xml:ns:netconf:notification:1.0"/>')
        there.rpc(f'<emit-self-test xmlns="{AGENT}"/>')
        wait_for(lambda: "self-test" in session.receive(), "bravo's event")


def test_group_finds_a_member_by_its_address(pair):
    alpha, bravo = pair
    for address in bravo.addresses:
        assert "bravo (this)" in alpha.do("--member", address, "group")
    assert alpha.do("config", "--member", bravo.address) == alpha.do("config", "--member", "bravo")
    assert "Nothing differs" in alpha.do("group", "sync", "--dry-run", "--from", bravo.address)
    assert "bravo" in alpha.do("group", "take-back", bravo.address)
    assert "no member 192.0.2.99" in alpha.noria("servers", "--member", "192.0.2.99").err
    assert alpha.do("servers", "--member", bravo.address) == bravo.do("servers")


def test_group_says_whose_candidate_a_forwarded_edit_is_in(pair):
    alpha, _ = pair
    for line in ("set device-group away-alarm-delay 77", "delete device-group away-alarm-delay"):
        done = alpha.noria("--member", "bravo", *line.split())
        assert done.status == 0 and "candidate of bravo" in done.err and "all members" in done.err
        assert f"'noria {line.split()[0]} --member bravo ...'" in done.err
    alpha.do("--member", "bravo", "discard")


def test_group_member_checks_the_access_of_a_forwarded_user(pair):
    alpha, _ = pair
    hashed = alpha.node.run("openssl", "passwd", "-6", "apple").strip()
    alpha.do("set", "netconf-server", "user", "eve", "password", hashed)
    alpha.do("commit")
    client = f"""
from ncclient import manager, operations, xml_
with manager.connect(host="127.0.0.1", username="eve", password="apple", hostkey_verify=False,
                     look_for_keys=False, allow_agent=False) as session:
    session.dispatch(xml_.to_ele(
        '<forward-session xmlns="{GROUP}"><member>bravo</member></forward-session>'))
    print(session.get(("subtree", '<device-group xmlns="{GROUP}"/>')))
    try:
        session.dispatch(xml_.to_ele('<leave xmlns="{GROUP}"/>'))
    except operations.RPCError as error:
        print(error.message)"""
    said = alpha.node.run("/usr/bin/python3", "-c", client)
    assert "<node-name>bravo<" in said and "The user eve may not execute leave" in said


def test_group_member_that_is_away_is_an_alarm_whose_advice_works(group_factory):
    alpha, bravo = group_factory(2)
    alpha.do("set", "device-group", "away-alarm-delay", "1")
    alpha.do("commit")
    holder = ("import socket, sys; s = socket.socket(type=socket.SOCK_DGRAM);"
              "s.bind(('', 5415)); print(flush=True); sys.stdin.read()")
    bravo.stop()
    wait_for(lambda: ":1527 " not in bravo.node.run("cat", "/proc/net/udp"), "the free port")
    with subprocess.Popen([*bravo.node.prefix, "/usr/bin/python3", "-c", holder],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        bravo.start()
        assert "UDP port 5415 of 192.0.2.2 is taken" in alarm(bravo, "group-transport-down")
        assert "bravo is away" in alarm(alpha, "group-member-away")
        status = alpha.noria("status")
        assert status.status == 1 and "bravo away" in status.out
        for name in ("bravo", bravo.address):
            assert "bravo is away" in alpha.noria("--member", name, "servers").err
    no_alarm(bravo, "group-transport-down")
    no_alarm(alpha, "group-member-away")

    bravo.stop()
    follow_advice(advice_of(alarm(alpha, "group-member-away"), "noria"), alpha)
    assert list(alpha.states()) == ["alpha"]
    no_alarm(alpha, "group-member-away")
    assert "noria group remove bravo" in bravo.start().do("group", "leave")


def test_group_tells_of_a_clock_that_is_off(group_factory):
    alpha, bravo = group_factory(2)
    library, = pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")
    bravo.prefix += ["env", f"LD_PRELOAD={library}", "FAKETIME=+90", "DONT_FAKE_MONOTONIC=1",
                     "FAKETIME_FORCE_MONOTONIC_FIX=0"]  # or each timed wait ends at once, and spins
    bravo.restart()
    assert re.search(r"bravo is (8|9)\d s ahead of", alarm(alpha, "group-clocks-differ"))
    assert re.search(r"alpha is (8|9)\d s behind", alarm(bravo, "group-clocks-differ"))
    in_sync(alpha, bravo)
    assert "<ok/>" in edit(bravo, item("early")) and "early" in items(alpha)
    bravo.prefix = bravo.node.prefix
    bravo.restart()
    no_alarm(alpha, "group-clocks-differ")


@pytest.fixture(name="directors")
def fixture_directors(group_factory):
    """A pair with a VRRP instance on its second link."""
    return group_factory(2, links=2, configuration=vrrp(instance(interface="eth1")))


def test_group_hands_addresses_over_and_sees_two_masters(directors):
    alpha, bravo = directors

    def masters():
        return [member.findtext("name") for member in alpha.status().findall("member")
                if member.findtext("master-of") == "web"]

    def states():
        return sorted(member.vrrp_state() for member in directors)
    wait_for(lambda: len(masters()) == 1 and states() == ["backup", "master"], "a master",
             pause=0.3)
    first, = masters()
    giver, taker = directors if first == "alpha" else directors[::-1]
    assert "<ok/>" in edit(giver, item("picky") + f"""<group-sync xmlns="{SYNC}"><member-value>
        <path>/noria-null:null/item[name='picky']/apply</path><member>{taker.name}</member>
        <value>fail</value></member-value></group-sync>""", "candidate")
    giver.do("commit", "--without", taker.name)
    wait_for(lambda: alpha.states()[taker.name] == "held", "the member to be held", pause=0.2)
    refused = alpha.noria("group", "hand-over", first)
    assert refused.status and "has another configuration" in refused.err and masters() == [first]
    said = alpha.do("group", "hand-over", first, "--force")
    second, = {"alpha", "bravo"} - {first}
    wait_for(lambda: masters() == [second], "the other master", pause=0.2)
    refused = bravo.noria("group", "hand-over", second)
    assert refused.status == 1 and "No other member could take over" in refused.err
    follow_advice(advice_of(said, "noria"), bravo)
    bravo.cut(1)
    text = alarm(alpha, "group-two-masters")
    assert "alpha and bravo are both master of the VRRP instance web" in text
    assert "web" in alpha.noria(*advice_of(text, "noria vrrp").split()[1:]).out
    bravo.mend()
    no_alarm(alpha, "group-two-masters")


def test_group_member_that_reaches_only_some_stays_out(group_factory):
    alpha, bravo, charlie = group_factory(3)
    for member in (alpha, bravo, charlie):
        with member.session() as session:
            session.set(f'<device-group xmlns="{GROUP}"><failure-timeout>1000</failure-timeout>'
                        "</device-group>")
    alpha.deafen(charlie)
    charlie.deafen(alpha)
    out, *_ = wait_for(lambda: [member for member in (alpha, charlie)
                                if "leaves the ring for 30 s" in member.log()], "a rest", 180, 0.5)
    other = alpha if out is charlie else charlie
    text = alarm(out, "group-unstable")
    assert f"No link reaches {other.name}" in text
    shown = out.noria(*advice_of(text, "noria group").split()[1:]).out
    assert all(member.name in shown for member in (alpha, bravo, charlie))
    wait_until_whole(bravo, other)


def test_group_advises_a_longer_failure_timeout_for_a_ring_that_breaks(group_factory):
    alpha, bravo = group_factory(2)

    def break_ring():
        bravo.stop()
        alpha.wait_for_present()
        text = alpha.alarms().get("group-unstable", "")
        bravo.start()
        alpha.wait_for_present(bravo)
        return "only slow" in text and text
    text = wait_for(break_ring, "the advice", 300)
    for begin in ("noria set", "noria commit"):
        follow_advice(advice_of(text, begin), alpha)
    in_sync(alpha, bravo)
    assert "failure-timeout 6s" in bravo.do("config", "device-group")
