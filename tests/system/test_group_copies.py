"""Members whose lists differ, copies of machines, and the commands that their alarms advise."""

import re
import shlex
import shutil

import pytest

from group_sync import in_sync, running, servers
from kit.device_groups import alarm, no_alarm
from kit.group_orders import WEB
from kit.networks import Network, fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import GROUP, wait_until_whole
from kit.pairs import refusal
from netconf import wait_for


def follow(member, text, begin="noria"):
    """Run each advised command that begins so, as it is printed. Returns the output."""
    commands = [shlex.split(each) for each in re.findall(rf"'({begin}\b[^']*)'", text)]
    assert commands, text
    return "".join(member.do(*words[1:]) if words[0] == "noria" else member.node.run(*words)
                   for words in commands)


def copy_of(original, network):
    """Another node with the state of a member. It is not started."""
    copy = network.add()
    original.stop()
    shutil.copytree(original.state, copy.state)
    original.start()
    return copy


def test_group_removal_by_a_minority_needs_a_word_and_reaches_the_others(group_factory):
    alpha, bravo, charlie = group_factory(3)
    alpha.cut()
    alpha.wait_for_present()
    wait_until_whole(bravo, charlie)
    assert "--alone" in refusal(alpha, "group", "invite")
    refused = refusal(alpha, "group", "remove", "bravo")
    assert "1 of 3" in refused and "bravo" in alpha.states()
    follow(alpha, refused)
    alpha.mend()
    wait_for(lambda: "bravo" not in charlie.states(), "charlie to learn", 120, 0.5)
    wait_for(lambda: "all members use the new key" in alpha.log(), "the new key", 120, 0.5)
    in_sync(alpha, charlie)


def test_group_removal_counts_no_member_that_hangs_and_a_leave_says_who_misses_it(group_factory):
    alpha, bravo, charlie = group_factory(3)
    charlie.stop()
    alpha.wait_for_present(bravo)
    with bravo.hanging():
        alpha.do("set", "null", "item", "lonely")
        assert "cannot take part" in refusal(alpha, "commit")
        assert "1 of 3" in refusal(alpha, "group", "remove", "charlie")
    in_sync(alpha, bravo)
    said = alpha.do("group", "leave")
    assert "that this node has left: charlie." in said and "still counts this node" in said
    charlie.start()
    wait_for(lambda: set(charlie.states()) == {"bravo", "charlie"}, "charlie to learn", 120, 0.5)


def test_group_member_that_was_removed_unawares_is_told_to_leave(group_factory):
    alpha, bravo = group_factory(2)
    alpha.do("configure", text="set device-group away-alarm-delay 1\n"
                               "set group-sync commit-needs all\ncommit\n")
    bravo.cut()
    text = alarm(alpha, "group-member-away")
    assert "1 of 2" in refusal(alpha, "group", "remove", "bravo")
    follow(alpha, text, "noria group remove")
    follow(bravo, alarm(bravo, "group-member-away"), "noria group leave")
    assert list(alpha.states()) == ["alpha"] and not bravo.states()
    assert "is in the group" in follow(bravo, refusal(bravo, "group", "leave"))


def test_group_member_from_before_a_join_meets_the_others(group_factory, tmp_path):
    alpha, bravo = group_factory(2)
    bravo.stop()
    shutil.copytree(bravo.state, tmp_path / "snapshot")
    in_sync(alpha, bravo.start())
    [charlie] = group_factory(1)
    charlie.join(alpha)
    bravo.stop()
    shutil.rmtree(bravo.state)
    shutil.copytree(tmp_path / "snapshot", bravo.state)
    in_sync(alpha, bravo.start(), charlie)


def damage_list_of_members(member):
    """Start the member with a damaged file. Returns the file, and what it held."""
    member.stop()
    file = member.state / "group" / "members"
    held = file.read_bytes()
    file.write_bytes(held[:-1])
    member.start()
    return file, held


def test_group_member_with_a_damaged_list_of_members_waits_for_a_word(group_factory):
    alpha, bravo = group_factory(2, configuration=WEB)
    alpha.do("configure", text="set --member bravo virtual-server web scheduler lc\ncommit\n")
    before = running(bravo)
    file, held = damage_list_of_members(bravo)
    text = alarm(bravo, "group-transport-down")
    bravo.do("set", "virtual-server", "web", "description", "lost")
    assert "cannot read its list of members" in refusal(bravo, "commit")
    assert "is damaged" in refusal(bravo, "group", "invite")
    bravo.do("discard")
    bravo.do("configure", text="set snmp-agent listen own address 127.0.0.1 port 161\ncommit\n"
                               "delete snmp-agent listen own\ncommit\n")
    with bravo.session() as session:
        session.rpc("<lock><target><running/></target></lock>")
    assert running(bravo) == before
    file.write_bytes(held)
    in_sync(alpha, bravo.restart())

    damage_list_of_members(bravo)
    follow(alpha, follow(bravo, text))
    no_alarm(bravo, "group-transport-down")
    assert "earlier membership" not in bravo.join(alpha)
    in_sync(alpha, bravo)
    assert servers(bravo)["web"].findtext("scheduler").endswith(":lc")


def test_group_member_without_its_list_of_members_waits_for_a_word(group_factory):
    [alpha] = group_factory(1)
    alpha.invite()
    alpha.stop()
    shutil.rmtree(alpha.state / "group")
    text = alarm(alpha.start(), "group-transport-down")
    assert "group/members is missing" in text
    alpha.do("set", "null", "item", "lost")
    assert "cannot read its list of members" in refusal(alpha, "commit")
    follow(alpha, text)
    no_alarm(alpha, "group-transport-down")
    alpha.do("commit")
    assert "in no device group" in alpha.restart().do("group")


def test_group_member_is_replaced_by_a_node_with_its_saved_configuration(group_factory):
    alpha, bravo = group_factory(2, configuration=WEB)
    alpha.do("configure", text="""set --member bravo virtual-server web scheduler lc
        set virtual-server left address 203.0.113.8:80
        set --member alpha virtual-server left
        set virtual-server right address 203.0.113.9:80
        set --member bravo virtual-server right
        commit
        """)
    saved = bravo.do("config")
    bravo.stop()
    alpha.wait_for_present()
    removal = alpha.do("group", "remove", "bravo")
    assert re.findall("No member has (.*) now", removal) == ["virtual-server right"]
    [new] = group_factory(1, name="bravo")
    new.do("load", "--replace", "-", text=saved)
    new.do("commit")
    new.join(alpha)
    in_sync(alpha, new)
    assert set(servers(new)) == {"web", "right"}
    assert servers(new)["web"].findtext("scheduler").endswith(":lc")
    follow(alpha, new.do("group", "leave"))
    assert set(servers(alpha)) == {"web", "left", "right"}


@pytest.fixture(name="network", scope="module")
def fixture_network(tmp_path_factory):
    with Network(tmp_path_factory.mktemp("copies")) as network:
        network(2, configuration=WEB)
        yield network


@pytest.fixture(name="pair")
def fixture_pair(network):
    in_sync(*network.members[:2])
    return network.members[:2]


def test_group_config_of_a_part_has_its_member_lines(pair):
    alpha, _ = pair
    real = "virtual-server web real-server 198.51.100.77:80"
    alpha.do("set", *real.split())
    alpha.do("set", "--member", "bravo", *real.split(), "weight", "7")
    for part in ("virtual-server", "virtual-server web real-server", real,
                 real + " weight"):
        assert re.search("^--member bravo .* weight 7$",
                         alpha.do("config", "--candidate", *part.split()), re.MULTILINE), part
    assert "--member" not in alpha.do("config", "--candidate", "device-group")
    assert "--member" not in alpha.do("config", "--candidate", *real.split(), "upper-threshold")
    clients = ["virtual-server", "web", "allowed-client"]
    alpha.do("set", "--member", "bravo", *clients, "2001:db8::/32")
    assert "--member bravo" in alpha.do("config", "--candidate", *clients)
    assert "weight 7" not in alpha.do("config", "virtual-server", "web")
    alpha.do("discard")


def test_group_refusal_of_a_leave_names_what_ends_a_lock_or_a_trial(pair):
    alpha, _ = pair
    with alpha.session() as session:
        session.rpc("<lock><target><running/></target></lock>")
        follow(alpha, refusal(alpha, "group", "leave"))
    alpha.do("set", "null", "item", "tried")
    alpha.do("commit", "--confirm", "10m")
    follow(alpha, refusal(alpha, "group", "leave"))
    assert "tried" not in running(alpha)
    alpha.do("discard")


def test_group_refusal_of_a_commit_names_what_ends_a_local_confirmed_commit(pair):
    alpha, _ = pair
    alpha.do(*"set snmp-agent listen own address 127.0.0.1 port 161".split())
    alpha.do("commit", "--confirm", "10m")
    alpha.do("set", "null", "item", "shared")
    follow(alpha, refusal(alpha, "commit"))
    assert "<name>own<" not in running(alpha)
    alpha.do("discard")


def test_group_clone_stays_out_and_leaves_alone(network, pair):
    clone = copy_of(pair[1], network)
    clone.node.run("sysctl", "net.ipv4.ip_nonlocal_bind=1")
    text = alarm(clone.start(), "group-transport-down")
    assert "copy of bravo" in text and "nothing more to do" in follow(clone, text)
    assert f"{clone.name} is in the group" in clone.do("group", "invite")
    clone.stop()
    in_sync(*pair)


def test_group_member_on_another_machine_waits_for_a_word(group_factory):
    def start_on(uuid):
        alpha.stop()
        alpha.prefix = [*alpha.node.prefix, "unshare", "--mount", "sh", "-ec", """
            mount -n -t tmpfs none /sys/class; mkdir -p /sys/class/dmi/id
            echo "$0" >/sys/class/dmi/id/product_uuid; exec "$@" """, uuid]
        return alpha.start()

    alpha = group_factory.add()
    start_on("first").invite()
    text = alarm(start_on("second"), "group-transport-down")
    assert "another machine" in text and alpha.status().findtext("ring-up") == "false"
    follow(alpha, text, "rm")
    no_alarm(alpha, "group-transport-down")


def mac_of(member):
    return member.node.run("ip", "-brief", "link", "show", "eth0").split()[2]


@pytest.mark.parametrize("prefix", ["192.0.2.", "2001:db8::"])
def test_group_clone_with_the_same_address_never_enters_the_ring(group_factory, prefix):
    def add_address(member, number):
        member.node.ip(f"address replace {prefix}{number}/{'64 nodad' if ':' in prefix else 24} "
                       "dev eth0")

    alpha, bravo = group_factory(2, joined=False)
    for member in (alpha, bravo):
        add_address(member, member.number)
    alpha.do("configure", text="set netconf-server listen six address :: port 8300\ncommit\n")
    bravo.do("group", "join", alpha.invite("--address", prefix + "1"), "--yes",
             "--address", prefix + "2")
    clone = copy_of(bravo, group_factory)
    in_sync(alpha, bravo)
    add_address(clone, 2)
    assert "this one stays out" in alarm(clone.start(), "group-member-cloned")
    text = alarm(clone, "group-transport-down")
    assert "member alpha is present" not in clone.log()
    assert "nothing more to do" in follow(clone, text, "noria group leave")
    no_alarm(clone, "group-member-cloned")
    clone.node.ip("link set eth0 down")  # its kernel still answers for the address
    alpha.node.ip("neigh flush all")
    in_sync(alpha, bravo)


def test_group_member_with_a_new_network_card_is_no_clone(pair):
    alpha, bravo = pair
    bravo.stop()
    bravo.node.ip("link set eth0 address 02:00:00:00:00:77")
    alpha.node.ip("neigh flush all")
    in_sync(alpha, bravo.start())
    assert "group-member-cloned" not in bravo.alarms()


def test_group_clone_with_the_same_mac_address_gives_way(group_factory):
    alpha, bravo = group_factory(2)
    clone = copy_of(bravo, group_factory)
    in_sync(alpha, bravo)
    clone.node.ip(f"link set eth0 address {mac_of(bravo)}",
                  f"address add {bravo.address}/24 dev eth0")
    for member in (bravo, clone):  # an answer by ARP could go to the other one
        member.node.ip(f"neigh replace {alpha.address} lladdr {mac_of(alpha)} dev eth0")
    clone.start()
    text = alarm(alpha, "group-member-cloned")
    assert "this one stays out" in alarm(clone, "group-member-cloned")
    in_sync(alpha, bravo)
    assert "group-member-cloned" not in bravo.alarms()
    clone.node.ip(f"address delete {bravo.address}/24 dev eth0")
    follow(clone.restart(), text)
    no_alarm(alpha, "group-member-cloned")
    assert set(alpha.states()) == {"alpha", "bravo"} and not clone.states()


def test_group_renamed_member_keeps_its_values(pair):
    alpha, bravo = pair
    alpha.do("set", "--member", "bravo", "virtual-server", "web", "description", "of-bravo")
    alpha.do("commit")
    bravo.node.run("hostname", "zulu")
    assert "set-hostname bravo" in alarm(bravo.restart(), "group-member-renamed")
    in_sync(alpha, bravo)
    assert servers(bravo)["web"].findtext("description") == "of-bravo"
    bravo.node.run("hostname", "bravo")
    no_alarm(bravo, "group-member-renamed")


def test_group_member_takes_a_new_name_and_address_by_a_new_join(group_factory):
    alpha, bravo = group_factory(2)
    bravo.node.run("hostname", "zulu")
    bravo.restart()
    bravo.node.ip(f"address delete {bravo.address}/24 dev eth0",
                  "address add 192.0.2.99/24 dev eth0")
    wait_for(lambda: f"address {bravo.address}." in " ".join(bravo.noria().out.split()),
             "the cause")
    bravo.do("group", "leave")
    alpha.do("group", "remove", "bravo", "--alone")
    bravo.name = "zulu"
    bravo.join(alpha)
    in_sync(alpha, bravo)
    alpha.do("configure", text="set null item a\nset --member zulu null item a value own\ncommit\n")
    assert "own" in bravo.do("show", "null")


@pytest.mark.parametrize("words, address", [
    ("metrics openmetrics address", "192.0.2.1"),
    ("virtual-server web health check it bind-address", "198.18.0.1")])
def test_group_shares_no_address_of_one_member(pair, words, address):
    alpha, _ = pair
    alpha.node.ip(f"address replace {address}/24 dev eth0")
    alpha.do(*"set virtual-server web health check it tcp".split())
    alpha.do("set", *words.split(), address)
    follow(alpha, refusal(alpha, "commit"))
    alpha.do("commit")
    for name in ("alpha", "bravo"):
        shown = alpha.noria("config", "--member", name, words.split()[0]).out
        assert (address in shown.split()) == (name == "alpha")


@pytest.mark.parametrize("options", [[], ["--take-group"]])
def test_group_join_brings_no_address_of_the_founder(group_factory, options):
    alpha, bravo = group_factory(2, joined=False)
    alpha.do("set", "metrics", "openmetrics", "enabled", "true", "address", alpha.address)
    alpha.do("commit")
    assert f"this node gets {bravo.address}" in bravo.join(alpha, *options)
    in_sync(alpha, bravo)
    for member in (alpha, bravo):
        assert member.address in alpha.do("config", "--member", member.name, "metrics").split()


def test_group_join_gives_no_member_an_address_of_the_node_that_all_take(group_factory):
    alpha, bravo = group_factory(2, joined=False, configuration=WEB)
    bravo.node.ip("address add 198.18.0.2/24 dev eth0")
    bravo.do("set", "metrics", "openmetrics", "enabled", "true", "address", bravo.address)
    bravo.do(*"set virtual-server web health check it tcp".split())
    bravo.do(*"set virtual-server web health check it bind-address 198.18.0.2".split())
    bravo.do("commit")
    said = bravo.join(alpha, "--take-node")
    assert f"alpha gets {alpha.address} instead" in said and "alpha gets the default" in said
    in_sync(alpha, bravo)
    for member in (alpha, bravo):
        assert member.address in alpha.do("config", "--member", member.name, "metrics").split()
        shown = alpha.do("config", "--member", member.name, "virtual-server", "web")
        assert ("198.18.0.2" in shown) == (member is bravo)

    alpha.do("set", "--member", "alpha", "metrics", "openmetrics", "address", bravo.address)
    alpha.do("commit")
    follow(alpha, alarm(alpha, "group-foreign-address"))
    no_alarm(alpha, "group-foreign-address")


def test_group_member_serves_only_its_own_users(pair):
    alpha, bravo = pair
    hashed = alpha.node.run("openssl", "passwd", "-6", "apple").strip()
    alpha.do("set", "netconf-server", "user", "lab", "password", hashed)
    alpha.do("set", "--member", "bravo", "netconf-server", "user", "lab")
    alpha.do("commit")
    client = f"""
from ncclient import manager, operations, xml_
with manager.connect(host="127.0.0.1", username="lab", password="apple", hostkey_verify=False,
                     look_for_keys=False, allow_agent=False) as session:
    try:
        print(session.dispatch(xml_.to_ele(
            '<forward-session xmlns="{GROUP}"><member>alpha</member></forward-session>')))
    except operations.RPCError as error:
        print(error.tag, error.message)"""
    said = bravo.node.run("/usr/bin/python3", "-c", client)
    assert "access-denied The member alpha has no user lab" in said
    follow(bravo, said)
    assert "session-id" in bravo.node.run("/usr/bin/python3", "-c", client)


@pytest.mark.parametrize("prefix", ["192.0.2.", "2001:db8::"])
def test_group_names_a_link_that_loses_large_packets(group_factory, prefix):
    alpha, bravo = group_factory(2, joined=False)
    for member in (alpha, bravo):
        member.node.ip(f"address add 2001:db8::{member.number}/64 dev eth0 nodad")
    if ":" in prefix:
        follow(alpha, refusal(alpha, "group", "invite", "--address", prefix + "1"))
    bravo.do("group", "join", alpha.invite("--address", prefix + "1"), "--yes",
             "--address", prefix + "2")
    bravo.switch.ip(f"link set {bravo.port(0)} mtu 1400")
    text = alarm(alpha, "group-link-mtu")
    assert "1500 bytes" in text and "mtu 1500" in follow(alpha, text, "ip")
    for member in (alpha, bravo):
        member.node.ip("link set eth0 mtu 1400")
    no_alarm(alpha, "group-link-mtu")
