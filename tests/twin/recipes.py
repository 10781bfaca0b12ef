"""The manual's commands, with the addresses of a kind.

The recipes of getting-started.md are read from examples/, and a test keeps the two equal.
"""

import re
from pathlib import Path

from kinds import DATAGRAMS, NODES, SECURE, STICKY, WEB

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"
PROXY_SCRIPT = "/usr/bin/pgrep -x haproxy"
# The lines of getting-started.md for systemd-networkd.
KEEP_ADDRESSES = "KeepConfiguration=static"
KEEP_ROUTES = "ManageForeignRoutes=no\nManageForeignRoutingPolicyRules=no"


def read_example(name, words):
    """The lines of an example, in which some words are replaced."""
    lines = re.findall(r"^set .*", (EXAMPLES / f"{name}.conf").read_text(), re.M)
    return [" ".join(words.get(word, word) for word in line.split()) for line in lines]


def directors(kind):
    reals = ("198.51.100.11", "198.51.100.12") if kind.method == "nat" else (
        "192.0.2.101", "192.0.2.102")
    lines = read_example(f"directors-{kind.method}", {
        "192.0.2.80/24": f"{kind.virtual}/{kind.prefix}",
        "198.51.100.1/24": f"{kind.gateway}/{kind.prefix}",
        "192.0.2.80:80": kind.endpoint(kind.virtual, WEB),
        **{f"{real}:80": kind.endpoint(kind.real(name), WEB) for real, name in zip(reals, "ab")},
        **({"vrid": "address-family ipv6 vrid"} if kind.ipv6 else {})})
    if kind.scheduler != "mh":
        lines += ["delete virtual-server web scheduler-flags",
                  f"set virtual-server web scheduler {kind.scheduler}"]
    if kind.persistence:
        lines.append(f"set virtual-server web persistence timeout {kind.persistence}s")
    return lines


def proxies(kind):
    """In production, the second port has "Sticky clients" of pair-recipes.md."""
    lines = read_example("proxies", {})
    if not kind.production:
        return lines
    secure = next(line.split()[2] for line in lines if f"address {kind.virtual}:{SECURE}" in line)
    return [*lines, f"delete virtual-server {secure} scheduler-flags",
            f"set virtual-server {secure} persistence timeout {STICKY}s",
            *(f"set virtual-server echo {words}" for words in (
                f"address {kind.virtual}:{DATAGRAMS} protocol udp",
                "scheduler mh scheduler-flags port forwarding-method dr local-real-server true",
                *(f"real-server {kind.real(name)}:{DATAGRAMS}" for name in NODES),
                "health delay-loop 1s timeout 1s check udp payload 3f require-reply 3f"))]


def proxy(kind):
    """A weight is a row of the table in vrrp.md."""
    weighted = [f"set vrrp instance web track-script proxy weight {kind.script_weight}",
                f"set vrrp script proxy interval {kind.script_interval}"]
    return [*read_example("proxy", {"150": str(kind.priorities[0])}),
            *(weighted if kind.script_weight else [])]


# pair-recipes.md, for two proxies that share the load.
PROXY_AFTER_AGENT = r"""mkdir -p /etc/systemd/system/haproxy.service.d
printf '[Unit]\nAfter=noriad.service\n' >/etc/systemd/system/haproxy.service.d/noria.conf"""

# from-keepalived.md, "Move without an outage". The import ends with 3 if it has a remark.
IMPORT = """systemctl enable --now noriad
umask 077
noria-import keepalived /etc/keepalived/keepalived.conf >noria.xml || [ $? = 3 ]
noria load noria.xml"""
VALIDATE = """noria compare
noria validate"""
LOWER_PRIORITY = r"""sed -i.before -E 's/^(\s*priority) .*/\1 1/' /etc/keepalived/keepalived.conf
systemctl reload keepalived"""


def switch_to_noria(kind):
    """Step 4 of that page."""
    stop = "systemctl disable --now keepalived"
    if kind.is_director:
        stop = f"ipvsadm -Sn >table; {stop}; ipvsadm -R <table"
    return f"{stop}\nsystemctl mask keepalived\nnoria commit"
