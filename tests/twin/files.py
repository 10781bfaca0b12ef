"""The files that an operator has written on a node: keepalived's, HAProxy's and the network's."""

from kinds import GREEDY_CHECK, JOB, LINKS, MINOR, SHOP, WEB, WEIGHTS
from recipes import PROXY_SCRIPT

# It is ordered as Debian's networking.service is.
NETWORKING = """[Unit]
DefaultDependencies=no
Wants=network.target
After=local-fs.target network-pre.target
Before=network.target shutdown.target network-online.target
Conflicts=shutdown.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -e /etc/scripts/network
ExecStop=/bin/sh -c 'ip link set eth0 down; ip link set eth1 down'
"""
GREEDY = """#!/bin/sh
[ ! -e /run/greedy ] || exec choom -n 1000 dd if=/dev/zero of=/dev/null bs=200M count=1
"""


def network_script(kind, number):
    forwarding = "net.ipv6.conf.all.forwarding" if kind.ipv6 else "net.ipv4.ip_forward"
    lines = [f"sysctl -qw {forwarding}=1"] if kind.is_director else []
    for index, link in enumerate(LINKS):
        lines += [f"ip link set eth{index} up",
                  f"ip address add {kind.node(number, link)}/{kind.prefix} dev eth{index}"]
    if kind.ipv6:  # as ifup does
        lines.append('while [ -n "$(ip address show tentative)" ]; do sleep 0.3; done')
    lines.append(f"ip route add default via {kind.address('outside', 254)}")
    return "\n".join([*lines, ""])


def haproxy_cfg(kind):
    servers = "".join(f"  server {name} {kind.real(name)}:{WEB} weight {weight}\n"
                      for name, weight in WEIGHTS.items())
    return f"""global
  maxconn 500
defaults
  mode tcp
  timeout connect 5s
  timeout client 1h
  timeout server 1h
listen web
  bind :{WEB}
{servers}"""


def virtual_server(kind, port, weights):
    """The timers are those of Noria's side: the recipe's, and else its defaults."""
    page = "HTTP_GET {\n      url {\n        path /\n      }\n    }"
    reals, delay, check = {
        WEB: (weights, 10, page), SHOP: (weights, 2, page),
        MINOR: ({"c": 1}, 10, "TCP_CHECK {\n    }"),
        JOB: ({"c": 1}, 2, f"MISC_CHECK {{\n      misc_path {GREEDY_CHECK}\n    }}")}[port]
    servers = "".join(f"""  real_server {kind.real(name)} {port} {{
    weight {weight}
    {check}
  }}
""" for name, weight in reals.items())
    return f"""virtual_server {kind.virtual} {port} {{
  protocol TCP
  lb_algo wrr
  lb_kind {kind.method.upper()}
  delay_loop {delay}
  retry 1
  delay_before_retry 1
{servers}}}
"""


def keepalived_conf(kind, number, ports, weights):
    more_addresses = f"    {kind.gateway}/{kind.prefix} dev eth1\n" if kind.method == "nat" else ""
    if kind.is_director:
        interface = f"eth{LINKS.index(kind.servers_link)}"
        head, tracked = f"global_defs {{\n  lvs_sync_daemon {interface} inst web\n}}\n", ""
        tail = "".join(virtual_server(kind, port, weights) for port in ports)
    else:
        weight = f"  weight {kind.script_weight}\n" if kind.script_weight else ""
        head = (f'vrrp_script proxy {{\n  script "{PROXY_SCRIPT}"\n'
                f"  interval {kind.script_interval}\n  timeout 5\n{weight}}}\n")
        tracked, tail = "  track_script {\n    proxy\n  }\n", ""
    return f"""{head}vrrp_instance web {{
  state {"MASTER" if number == 1 else "BACKUP"}
  interface eth0
  virtual_router_id 51
  priority {kind.priorities[number - 1]}
  virtual_ipaddress {{
    {kind.virtual}/{kind.prefix}
{more_addresses}  }}
{tracked}}}
{tail}"""
