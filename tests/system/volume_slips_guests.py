"""Slips and harmless changes on a volume that follows a VRRP instance (slips.py).

    tools/lab -n 3 -- /usr/bin/python3 tests/system/volume_slips_guests.py
"""

import slips
import volume_readiness_guests as pair
from volume_host import service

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
    failures = []
    for check, table in ((slips.check_slip, SLIPS), (slips.check_harmless, HARMLESS)):
        for lines in table:
            try:
                check(bravo, client.store, lines)
            except AssertionError as failure:
                failures.append(f"{lines}: {failure}")
    assert not failures, failures
    outcome = slips.play(bravo, client.store, "set vrrp instance web vrid 15", agrees=True)
    assert outcome[0] == slips.KEPT, outcome


if __name__ == "__main__":
    pair.main(Server, ["slips_on_a_volume"])
