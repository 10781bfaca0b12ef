"""The shapes of pair-growth: a small pair, in which one list is long.

Each shape's entry 0 is that of the small pair, where it has one.
"""

import re
import subprocess
import time

from daemon import NACM
from netconf import servers
from pair_rig import CLOSED_PORT, PORT, PULSE, PULSE_SECONDS, VIRTUAL, Pair
from vrrp import vrrp

ALARMS = "urn:ietf:params:xml:ns:yang:ietf-alarms"
VIP, FIRST = "172.16.0.1", "10.1.0.1"  # the address of web, and its first real server
BOUND = "172.17.0.0/16"  # the addresses that virtual servers bind
STORING = 2  # seconds, after which an agent stores a change of its alarms
RARE_CHECK = "health delay-loop 1h warmup 2s check alive tcp"
SMALL_PAIR = [
    f"set vrrp instance web interface eth0 vrid 255 virtual-address {VIP}/32",
    "set --member alpha vrrp instance web priority 150",
    f"set virtual-server web address {VIP}:80 real-server {FIRST}:{PORT}",
    f"set virtual-server web real-server 10.2.0.1:{PORT}",
    f"set virtual-server web {RARE_CHECK}",
    f"set virtual-server pulse address {VIP}:81 real-server {PULSE}:{PORT}",
    "set virtual-server pulse health retry 0",
    f"set virtual-server pulse health delay-loop {PULSE_SECONDS * 1000:.0f}ms check alive tcp",
    "set metrics openmetrics enabled true"]


def host(network: str, number: int) -> str:
    return f"{network}.{number // 250}.{number % 250 + 1}"


def get(subtree: str) -> str:
    return f"<get><filter>{subtree}</filter></get>"


class Shape:
    """What the operations need to know of a shape."""

    name: str
    size: int  # of the large pair
    needs_ipvs = False
    moving = VIRTUAL  # the network of the addresses that VRRP moves
    # The operations whose job is on all entries. The job of any other is on one, or on none.
    on_all = "load full subtree"
    one = f"virtual-server web real-server {FIRST} {PORT}"  # for a narrow read
    key = ""  # a pattern that each entry's XML matches once

    def entry(self, number: int) -> list[str]:
        """The lines of an entry."""
        raise NotImplementedError

    def change(self, size: int, number: int) -> str:
        """A line that adds or changes one entry. No number comes twice."""
        return self.entry(size + number)[0]

    def wait_for_change(self, pair: Pair, number: int) -> None:
        """Wait for what follows the commit of that line, without asking the agents."""

    def end_change(self, pair: Pair, number: int) -> None:
        """Make the pair well again."""

    def subtree(self, numbers: range) -> str:
        """A subtree filter that names these entries."""
        raise NotImplementedError

    def addresses(self, size: int) -> int:
        """The number of addresses that VRRP moves."""
        return 1

    def bound(self, size: int) -> int:
        """The least number of addresses that the agents bind. The operation entry adds some."""
        return 0

    def count(self, reply: str) -> int:
        """The number of entries in a reply, without entry 0."""
        return len(re.findall(self.key, reply))

    def load(self, pair: Pair) -> None:
        pair.commit([line for number in range(1, pair.size) for line in self.entry(number)])

    def finish(self, pair: Pair) -> None:
        """Complete the set-up after the load, and fail unless it took effect on both members."""
        for member in pair.members:
            running = pair.ask("<get-config><source><running/></source></get-config>", member)
            count = self.count(running)
            assert count == pair.size - 1, f"{member.name} has {count} of the new {self.name}"


class VirtualServers(Shape):
    name, size, key = "virtual-servers", 2000, r"<name>s\d+<"
    on_all = Shape.on_all + " rest servers snmp metrics maintenance"

    def entry(self, number: int) -> list[str]:
        return [f"set virtual-server s{number} address {host('172.17', number)}:80 "
                f"real-server {host('10.3', number)}:{PORT} "
                f"real-server {host('10.4', number)}:{PORT}",
                f"set virtual-server s{number} {RARE_CHECK}"]

    def subtree(self, numbers: range) -> str:
        return servers("".join(f"<virtual-server><name>s{number}</name><address/></virtual-server>"
                               for number in numbers))


class RealServers(Shape):
    name, size, key = "real-servers", 5000, r"<address>10\.3\."
    on_all = Shape.on_all + " rest diagnose snmp metrics maintenance fail-over"

    def entry(self, number: int) -> list[str]:
        return [f"set virtual-server web real-server {host('10.3', number)}:{PORT}"]

    def subtree(self, numbers: range) -> str:
        return servers("<virtual-server><name>web</name>" + "".join(
            f"<real-server><address>{host('10.3', number)}</address><port>{PORT}</port><weight/>"
            "</real-server>" for number in numbers) + "</virtual-server>")


class Instances(Shape):
    name, size, key = "instances", 400, r"<name>i\d+<"
    on_all = Shape.on_all + " rest status snmp metrics maintenance fail-over"
    one = "vrrp instance web"

    def entry(self, number: int) -> list[str]:
        return [f"set vrrp instance i{number} interface eth{number % 2} vrid {number // 2 + 1} "
                f"virtual-address {host('172.17', number)}/32",
                f"set --member alpha vrrp instance i{number} priority 150"]

    def change(self, size: int, number: int) -> str:
        return f"set --member alpha vrrp instance i1 priority {150 + number}"

    def subtree(self, numbers: range) -> str:
        return vrrp("".join(f"<instance><name>i{number}</name><state/></instance>"
                            for number in numbers))

    def addresses(self, size: int) -> int:
        return size


class Addresses(Shape):
    name, size, key = "addresses", 1000, r"<address>172\.17\."
    on_all = Shape.on_all + " rest maintenance fail-over"
    one = f"vrrp instance web virtual-address {VIP}"

    def entry(self, number: int) -> list[str]:
        return [f"set vrrp instance web virtual-address {host('172.17', number)}/32"]

    def subtree(self, numbers: range) -> str:
        return vrrp("<instance><name>web</name>" + "".join(
            f"<virtual-address><address>{host('172.17', number)}</address></virtual-address>"
            for number in numbers) + "</instance>")

    def addresses(self, size: int) -> int:
        return size


class BindAddresses(VirtualServers):
    name, needs_ipvs, moving = "bind-address", True, VIP

    def entry(self, number: int) -> list[str]:
        return [f"set virtual-server s{number} address {host('172.17', number)}:80 "
                f"bind-address interface eth0 real-server {host('10.3', number)}:{PORT}"]

    def bound(self, size: int) -> int:
        return size - 1

    def finish(self, pair: Pair) -> None:
        super().finish(pair)
        for member in pair.members:
            table = subprocess.check_output([*member.node.prefix, "cat", "/proc/net/ip_vs"])
            assert table.count(b"\nTCP") == pair.size + 1, f"the kernel of {member.name} lacks some"


class Rules(Shape):
    name, size, key = "rules", 500, r"<name>list\d+<"
    one = "nacm rule-list list1"

    def entry(self, number: int) -> list[str]:
        return [f"set nacm rule-list list{number} rule weights action permit "
                "access-operations update path "
                "/noria-virtual-server:virtual-servers/virtual-server/real-server/weight",
                f"set nacm rule-list list{number} group team{number}",
                f"set nacm groups group team{number} user-name user{number}"]

    def change(self, size: int, number: int) -> str:
        return f"set nacm rule-list list1 rule more{number} action deny"

    def subtree(self, numbers: range) -> str:
        return f'<nacm xmlns="{NACM}">' + "".join(
            f"<rule-list><name>list{number}</name></rule-list>" for number in numbers) + "</nacm>"


class Alarms(Shape):
    """The load brings real servers that fail. They are deleted before the other operations."""

    name, size = "alarms", 4000
    on_all = "load full snmp"

    def entry(self, number: int) -> list[str]:
        return [f"set virtual-server gone real-server {host('10.3', number)}:{CLOSED_PORT}"]

    def change(self, size: int, number: int) -> str:
        """It brings one more alarm."""
        return f"set virtual-server pulse real-server {host('10.4', number)}:{CLOSED_PORT}"

    def wait_for_change(self, pair: Pair, number: int) -> None:
        raised = re.compile(rf"real-server-down.*{re.escape(host('10.4', number))}\b")
        pair.wait_for(lambda: all(raised.search(member.log()[-10000:]) for member in pair.members),
                      "the new alarm")
        time.sleep(STORING)  # until the agents store it

    def end_change(self, pair: Pair, number: int) -> None:
        pair.commit([self.change(pair.size, number).replace("set", "delete", 1)])
        time.sleep(STORING)  # until the agents store that

    def subtree(self, numbers: range) -> str:
        """It asks for the active alarms instead."""
        return (f'<alarms xmlns="{ALARMS}"><alarm-list><alarm><is-cleared>false</is-cleared>'
                "</alarm></alarm-list></alarms>")

    def load(self, pair: Pair) -> None:
        pair.commit([f"set virtual-server gone address {VIP}:82 real-server {FIRST}:{PORT}",
                     f"set virtual-server gone {RARE_CHECK}",
                     "set virtual-server gone health retry 0",
                     *(line for number in range(pair.size) for line in self.entry(number))])

    def counts(self, pair: Pair, kind: str) -> list[int]:
        """The number of each member's alarms that are cleared, or not-cleared."""
        request = get(f'<alarms xmlns="{ALARMS}"><summary/></alarms>')
        return [sum(map(int, re.findall(rf"<{kind}>(\d+)<", pair.ask(request, member))))
                for member in pair.members]

    def finish(self, pair: Pair) -> None:
        """The agent limits its cleared alarms, so the output says how many it has kept."""
        pair.wait_for(lambda: min(self.counts(pair, "not-cleared")) >= pair.size, "the alarms")
        pair.commit(["delete virtual-server gone"])
        pair.wait_for(lambda: not any(self.counts(pair, "not-cleared")), "the end of the alarms")
        kept = min(self.counts(pair, "cleared"))
        assert kept, "a member has kept no cleared alarm"
        print(f"  {pair.size} alarms were raised and cleared; the members keep {kept}", flush=True)
        time.sleep(STORING)  # until the agents store them


SHAPES = {shape.name: shape for shape in (VirtualServers(), RealServers(), Instances(), Addresses(),
                                          Rules(), Alarms(), BindAddresses())}
