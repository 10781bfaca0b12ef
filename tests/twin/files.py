"""The files that an operator has written on a node: keepalived's, HAProxy's and the network's."""

from kinds import (DATAGRAMS, FORWARD_DELAY, GREEDY_CHECK, JOB, LINKS, MINOR, SECURE, SHOP, STICKY,
                   WEB, WEIGHTS)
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
# What Debian's package corosync starts.
SAMPLE_CLUSTER = """totem {
  version: 2
  cluster_name: debian
  crypto_cipher: none
  crypto_hash: none
}
quorum {
  provider: corosync_votequorum
}
nodelist {
  node {
    name: node1
    nodeid: 1
    ring0_addr: 127.0.0.1
  }
}
"""
TUNING = "/etc/scripts/tuning"  # runs at each boot, if it exists
CONN_TAB_BITS = 18


def network_script(kind, number):
    forwarding = "net.ipv6.conf.all.forwarding" if kind.ipv6 else "net.ipv4.ip_forward"
    lines = [f"sysctl -qw {forwarding}=1"] if not kind.has_proxy else []
    for index, link in enumerate(LINKS):
        lines += [f"ip link set eth{index} up",
                  f"ip address add {kind.node(number, link)}/{kind.prefix} dev eth{index}"]
    if kind.ipv6:  # as ifup does
        lines.append('while [ -n "$(ip address show tentative)" ]; do sleep 0.3; done')
    lines.append(f"ip route add default via {kind.address('outside', 254)}")
    return "\n".join([*lines, f"[ ! -e {TUNING} ] || sh -e {TUNING}", ""])


def tuning_script(kind):
    """Gives the kernel of keepalived's director the parameters that Noria's agent sets."""
    script = f"""modprobe ip_vs conn_tab_bits={CONN_TAB_BITS}
sysctl -qw net.ipv4.vs.sloppy_tcp=1 net.ipv4.vs.expire_nodest_conn=1 \\
    net.ipv4.vs.sync_refresh_period=4 net.ipv4.vs.sync_threshold='0 0'
"""
    if kind.has_proxy:  # with backup_only, the backup sends no connection back to the master
        script += f"""sysctl -qw net.ipv4.vs.backup_only=1 \\
    net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
ip address add {kind.virtual}/32 dev lo
"""
    if kind.production:
        script += "sysctl -qw net.ipv4.vs.expire_quiescent_template=1\n"
    return script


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
  bind :{SECURE}
{servers}"""


def scheduling(kind, port):
    """The main services have the kind's scheduler, and the others have Noria's default."""
    if port == SECURE and kind.production:
        return f"lb_algo mh\n  mh-fallback\n  persistence_timeout {STICKY}"
    if port not in (WEB, SECURE, DATAGRAMS):
        return "lb_algo wlc"
    flags = ["mh-port", "mh-fallback"] if kind.scheduler == "mh" else []
    persistence = [f"persistence_timeout {kind.persistence}"] if kind.persistence else []
    return "\n  ".join([f"lb_algo {kind.scheduler}", *flags, *persistence])


def virtual_server(kind, port, weights):
    """The timers are those of Noria's side: the recipe's, and else its defaults."""
    page = "HTTP_GET {\n      url {\n        path /\n      }\n    }"
    quick = "TCP_CHECK {\n      connect_timeout 1\n    }"
    if kind.production:  # a proxy that stops gracefully keeps its connections
        quick += "\n    inhibit_on_failure"
    echo = "UDP_CHECK {\n      connect_timeout 1\n      payload 3f\n      require_reply 3f\n    }"
    reals, delay, check = {
        SECURE: (weights, 1, quick),
        # Weight 0 moves no sender, so the operator deletes a drained real server.
        DATAGRAMS: ({name: weight for name, weight in weights.items() if weight}, 1, echo),
        WEB: (weights, 1, quick) if kind.has_proxy else (weights, 2, page),
        SHOP: (weights, 2, page),
        MINOR: ({"c": 1}, 10, "TCP_CHECK {\n    }"),
        JOB: ({"c": 1}, 2, f"MISC_CHECK {{\n      misc_path {GREEDY_CHECK}\n    }}")}[port]
    servers = "".join(f"""  real_server {kind.real(name)} {port} {{
    weight {weight}
    {check}
  }}
""" for name, weight in reals.items())
    return f"""virtual_server {kind.virtual} {port} {{
  protocol {"UDP" if port == DATAGRAMS else "TCP"}
  {scheduling(kind, port)}
  lb_kind {kind.method.upper()}
  delay_loop {delay}
  retry 1
  delay_before_retry 1
{servers}}}
"""


def keepalived_conf(kind, priority, ports, weights, slow_ports):
    """A director that has started learns connections for some seconds, before it preempts."""
    more_addresses = f"    {kind.gateway}/{kind.prefix} dev eth1\n" if kind.method == "nat" else ""
    delay = f"  vrrp_startup_delay {FORWARD_DELAY + 3}\n" if slow_ports else ""
    if kind.is_director:
        sync = f"  lvs_sync_daemon eth{LINKS.index(kind.sync_link)} inst web\n"
        script, more = "", "  preempt_delay 12\n"
        tail = "".join(virtual_server(kind, port, weights) for port in ports)
    else:
        weight = f"  weight {kind.script_weight}\n" if kind.script_weight else ""
        script = (f'vrrp_script proxy {{\n  script "{PROXY_SCRIPT}"\n'
                  f"  interval {kind.script_interval}\n  timeout 5\n{weight}}}\n")
        sync, more, tail = "", "  track_script {\n    proxy\n  }\n", ""
    return f"""global_defs {{
  vrrp_higher_prio_send_advert true
{delay}{sync}}}
{script}vrrp_instance web {{
  state BACKUP
  interface eth0
  virtual_router_id 51
  priority {priority}
  virtual_ipaddress {{
    {kind.virtual}/{kind.prefix}
{more_addresses}  }}
{more}}}
{tail}"""
