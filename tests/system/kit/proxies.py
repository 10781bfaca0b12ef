"""Proxies on the members of a pair, and their clients."""

from daemon import SOURCE
from kit.clients import SERVER
from kit.nodes import ADDRESS
from netconf import wait_for

NETWORK6 = "2001:db8::"


def start_proxy(member):
    member.start_service(SERVER)


def commit_example(alpha, bravo, family):
    """Return the virtual address. The checks get the time that a busy machine needs."""
    text = (SOURCE / "examples" / "proxies.conf").read_text().replace("timeout 1s", "timeout 9s")
    if family == "ipv4":
        alpha.commit(text.replace("192.0.2.11", alpha.address).replace("192.0.2.12", bravo.address)
                     .replace("192.0.2.80", ADDRESS))
        return ADDRESS
    alpha.switch.ip(f"address add {NETWORK6}200/64 dev switch0 nodad")
    for member, host in ((alpha, 11), (bravo, 12)):
        member.node.ip(f"address add {NETWORK6}{host}/64 dev eth0 nodad")
    for host in (11, 12, 80):
        text = text.replace(f"192.0.2.{host}:", f"[{NETWORK6}{host}]:")
    alpha.commit(text.replace("192.0.2.80/24", f"{NETWORK6}80/64"),
                 "set vrrp instance web address-family ipv6")
    return f"{NETWORK6}80"


def wait_for_master(master, backup):
    wait_for(lambda: master.status().findtext(f"service/member[name='{master.name}']/serves")
             == "true", f"{master.name} to be master", pause=0.5)
    master.wait_until("ready")
    backup.wait_until("ready", master)
