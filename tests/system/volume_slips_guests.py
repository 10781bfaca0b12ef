"""Slips and harmless changes on a volume that follows a VRRP instance (slips.py).

    tools/lab -n 3 -- /usr/bin/python3 tests/system/volume_slips_guests.py
"""

import shlex

import slips
import volume_readiness_guests as pair
from volume_host import BASE, service

SLIPS = ["set volume r0 volume 0 file-system mount-options noatim",
         "set volume r0 service app start-command /usr/bin/false",
         f"set volume r0 service app check port {pair.PORT + 1} tcp",
         "set vrrp instance web vrid 15",
         "set vrrp script db command /usr/bin/false; set vrrp instance web track-script db",
         "set volume r0 enabled false"]
HARMLESS = ["set volume r0 connection-alarm-delay 60",
            "set volume r0 net-options max-buffers 4000",
            "set vrrp instance web virtual-address 10.99.0.101/24"]


class Server(pair.Server, slips.Operator):
    """A server on which the operator works."""


@pair.scene
def slips_on_a_volume(client, alpha, bravo):
    pair.serve_in_group(alpha, bravo, more=service("app"))
    pair.follow_address(alpha)
    pair.move_address_to_first(client, alpha, bravo)
    slow_starts(client, alpha, bravo)
    addresses_without_a_way(client, alpha, bravo)
    failures = []
    for check, table in ((slips.check_slip, SLIPS), (slips.check_harmless, HARMLESS)):
        for lines in table:
            try:
                check(bravo, client.store, lines)
            except AssertionError as failure:
                failures.append(f"{lines}: {failure}")
    assert not failures, failures
    outcome = slips.play(bravo, client.store, "set vrrp instance web vrid 15", slips.ACCEPT)
    assert outcome[0] == slips.KEPT, outcome


def addresses_without_a_way(client, alpha, bravo):
    def place(network):
        return "; ".join(f"set volume r0 node node-{number} address {network}.{number}"
                         for number in (1, 2))

    def store_and_cut():
        if "10.99.0.1" in alpha.do("config", "volume"):
            alpha.cut(True)
        return client.store()
    outcome, _, text = slips.play(bravo, store_and_cut, "set volume r0 connection-alarm-delay 5; "
                                  f"{place('10.99.0')} => {place('10.98.0')}")
    alpha.cut(False)
    assert outcome == slips.STOPPED and "is not connected" in text, (outcome, text)


def slow_starts(client, *nodes):
    """The service answers 15 s after its start, which is later than the start-period."""
    answers = f"{BASE}/answers"
    start = "set volume r0 service app start-command " + shlex.quote(
        f'/bin/sh -c "rm {answers} && {BASE}/service app start && '
        f'{{ (sleep 15 && cp /bin/true {answers}) >/dev/null 2>&1 & }}"')
    for timeout, expected in ((60, slips.KEPT), (5, slips.STOPPED)):
        for node in nodes:
            node.run("cp", "--remove-destination", "/bin/true", answers)
        outcome, _, text = slips.play(
            nodes[0], client.store, f"set volume r0 service app start-timeout {timeout} check "
            f"delay-loop 1 command path {answers} => {start}", slips.ACCEPT)
        assert outcome == expected and ("its check" in text) == (timeout == 5), (outcome, text)


if __name__ == "__main__":
    pair.main(Server, ["slips_on_a_volume"])
