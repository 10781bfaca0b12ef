"""Random files for keepalived, by seed. Many combine options that keepalived corrects.

A table has one option in each line. "a|b" are alternatives, ";" is a line break, and a leading
digit makes the option that many times as likely.
"""

import random

GLOBALS = """
3vrrp_strict
2vrrp_version 3|vrrp_version 2
vrrp_skip_check_adv_addr
vrrp_check_unicast_src
vrrp_garp_master_delay 7|vrrp_garp_master_delay 0
vrrp_garp_master_repeat 2
vrrp_garp_master_refresh 60
vrrp_garp_master_refresh_repeat 3
vrrp_garp_lower_prio_delay 9
vrrp_garp_lower_prio_repeat 4|vrrp_garp_lower_prio_repeat 0
vrrp_garp_extra_if all 30|vrrp_garp_extra_if 40|vrrp_vmac_garp_intvl all 50
vrrp_min_garp|vrrp_min_garp false
vrrp_lower_prio_no_advert|vrrp_lower_prio_no_advert false
vrrp_higher_prio_send_advert|vrrp_higher_prio_send_advert false
vrrp_down_timer_adverts 5
vrrp_garp_interval 0|vrrp_garp_interval 0.01
vrrp_gna_interval 0|vrrp_gna_interval 0.001
vrrp_mcast_group4 224.0.0.19|vrrp_mcast_group4 192.0.2.19
vrrp_mcast_group6 ff02::13
vrrp_startup_delay 5|vrrp_startup_delay 0.25|vrrp_startup_delay 5.000001
fifo_write_vrrp_states_on_reload
vrrp_rx_bufs_policy MTU|vrrp_rx_bufs_policy ADVERT;vrrp_rx_bufs_multiplier 4
max_auto_priority 20|max_auto_priority|max_auto_priority -1
2script_user root|script_user root;enable_script_security|script_user nobody|script_user bin daemon
dynamic_interfaces
nftables|nftables filter_vrrp
vmac_prefix mac
default_interface eth1
router_id "lb 1 (north)"
"""

SCRIPT = """
3interval 2|interval 0
2timeout 4
4weight 10|weight -20|weight 0|weight 5 reverse|weight 0 reverse
2rise 2;fall 3
2user nobody-here|user nobody|user daemon nogroup
init_fail
"""

FILE = """
4weight 0|weight 2|weight -3 reverse
2init_file 0|init_file 0 overwrite|init_file
"""

BFD = """
2source_ip 192.0.2.1
2min_rx 50;min_tx 60|idle_tx 2000
2weight 9|weight -9 reverse
2max_hops 3|ttl 9|max_hops -1|ttl 9;max_hops 20
passive
"""

TRACKING = """
2track_interface {;eth2;}|track_interface {;eth2 weight -5;eth0;}|track_interface {;eth1;}
3track_script {;check;}|track_script {;check weight 7;}|track_script {;check weight 0 reverse;}
2track_file {;flag;}|track_file {;flag weight 0;}|track_file {;flag weight 4 noreverse;}
2notify_master "/usr/bin/true master"|notify_master "/usr/bin/true gr\u00fcn" nobody
notify_fault /usr/bin/true root|notify_fault /usr/bin/true daemon nogroup|notify_fault "</a"
notify /usr/bin/true|notify /usr/bin/true|notify /nowhere/notify
track_bfd {;peer;}|track_bfd {;peer weight 6;}|track_bfd {;peer weight 6 reverse;}
"""

INSTANCE = """
6state MASTER|state BACKUP
7priority 100|priority 150|priority 255|priority 1
3advert_int 2|advert_int 0.5|advert_int 1.234
2nopreempt|preempt
2preempt_delay 10|preempt_delay 0|preempt_delay 0.5|preempt_delay 2.75
2accept|no_accept|accept;no_accept|no_accept;accept
strict_mode|strict_mode off
2authentication {;auth_type PASS;auth_pass ü1234567;}|authentication {;auth_type AH;auth_pass x;}
2use_vmac|use_vmac own@N|use_vmac own@N 02:00:00:00:00:0@N|use_vmac own@N 02:00:00:00:01:
use_vmac_addr
vmac_xmit_base
promote_secondaries
dont_track_primary
track_src_ip
check_unicast_src
unicast_ttl 9
skip_check_adv_addr|skip_check_adv_addr off
lower_prio_no_advert|lower_prio_no_advert false
higher_prio_send_advert|higher_prio_send_advert false
down_timer_adverts 2|down_timer_adverts 3
garp_master_delay 5|garp_master_delay 1
garp_master_repeat 5|garp_master_repeat 1
garp_master_refresh 0|garp_master_refresh 20
garp_lower_prio_delay 0|garp_lower_prio_delay 3
garp_lower_prio_repeat 0|garp_lower_prio_repeat 3
garp_extra_if 0|garp_extra_if all 10|garp_extra_if 10|garp_extra_if 10 all
kernel_rx_buf_size 65536
linkbeat_use_polling
notify_deleted
virtual_ipaddress_excluded {;192.0.2.20@N;2001:db8:1::@N/64;}
virtual_ipaddress_excluded {;198.51.100.9 dev eth1;}|virtual_ipaddress_excluded {;192.0.2.11;}
"""

IPV4 = """
2version 2|version 3
3unicast_peer {;192.0.2.2;}|unicast_peer {;192.0.2.2 min_ttl 250;192.0.2.3;}
2unicast_src_ip 192.0.2.1|mcast_src_ip 192.0.2.1
mcast_dst_ip 224.0.0.20|mcast_dst_ip 192.0.2.20
old_unicast_checksum|old_unicast_checksum never
"""

IPV6 = """
version 3
native_ipv6
2unicast_peer {;2001:db8::2;}
mcast_dst_ip ff02::14|mcast_dst_ip ff05::14
"""

ADDRESS = """
3dev eth0|dev eth1
scope link|scope global
label eth0:@N|label web@N
brd +|brd 192.0.2.255|broadcast -
peer 192.0.2.99
noprefixroute
no_track
use_vmac
"""

ROUTES = """
2to 10.@N.0.0/16 via 192.0.2.254|10.@N.0.0/16 gw 192.0.2.254 dev eth0|blackhole 10.@N.0.0/16
default via 192.0.2.254 table @N|any dev eth0 table @N|src 192.0.2.1 10.0.0.@N dev eth0
10.1@N.0.0/16 via 192.0.2.253 or 192.0.2.254|10.1@N.0.0/16 via inet 192.0.2.254 dev eth0
10.2@N.0.0/16 nexthop via 192.0.2.253 weight 2 nexthop via 192.0.2.254 dev eth0
10.3@N.0.0/16 dev eth1 protocol static|10.3@N.0.0/16 dev eth1 protocol static no_track
10.4@N.0.0/16 dev eth1 metric 5 scope link mtu lock 1400|mtu lock 1400 10.4@N.0.0/16 dev eth1
2001:db8:@N::/48 dev eth0|default6 dev eth0 metric @N|10.5@N.0.0/16 via 2001:db8::fe
2to 10.@N.0.0/16 dev eth1 metric 7|to 10.@N.0.0/16 dev eth1 table 9;10.@N.0.0/16 dev eth0 tos 16
10.@N.0.0/16 via 192.0.2.252 dev eth0|default via 192.0.2.253 metric 9
"""

RULES = """
from 10.@N.0.0/16 table 5|from 10.0.0.@N lookup 5|from all to 10.@N.0.0/16 table 5
fwmark 0x1@N/0xff table 6 order 10@N|iif eth1 prohibit priority 10@N|iif eth1 type blackhole
to 2001:db8::@N table 7 preference 20@N|from 10.0.0.0/8 to 2001:db8::/32 table 7 order 20@N
oif eth1 table 8 protocol 4|oif eth1 table 8 protocol 4 no_track|oif eth1 table 8 pref 30@N
2to 10.9.0.0/16 table 9 preference 10@N|from 2001:db8:9::/48 table 9;iif eth2 goto 900 order 20@N
"""

GROUP = "3sync_group_tracking_weight|global_tracking\n"

LINKS = """
garp_group {;garp_interval 0.1;interface eth0;}|garp_group {;interfaces {;eth1;eth2;};}
linkbeat_interfaces {;eth1 IOCTL;}
interface_up_down_delays {;eth0 0.2 0.3;}
static_ipaddress {;198.51.100.9/24 dev eth1;}|static_ipaddress {;198.51.100.9 no_track;}
"""

SERVER = """
8lb_algo rr|lb_algo wlc|lvs_sched sh|lvs_sched mh|lb_algo lblc|lb_algo WRR
8lb_kind NAT|lb_kind DR|lvs_method TUN|lvs_method TUN type gue port 6080|lvs_method TUN type gre
8protocol TCP|protocol TCP|protocol UDP|protocol sctp
3persistence_timeout 50|persistence_timeout|persistence_timeout 0
2persistence_granularity @MASK
ops
2sh-port|sh-fallback|mh-port|flag-1|flag-3
2alpha
omega
2inhibit_on_failure
2quorum 2|quorum 1;hysteresis 1|quorum 50
weight 4
2sorry_server @NET99 80|sorry_server @NET99 8080;sorry_server_inhibit|sorry_server @NET99
sorry_server_lvs_method NAT|sorry_server_lvs_method DR
virtualhost www.example
connect_timeout 90
quorum_up /usr/bin/true
"""

REAL = """
5weight 0|weight 2|weight 100
lvs_method NAT|lvs_method DR|lvs_method TUN
2uthreshold 100|uthreshold 100;lthreshold 50
inhibit_on_failure|inhibit_on_failure false
alpha|alpha false
notify_down "/usr/bin/true down"
3TCP_CHECK {;}|TCP_CHECK {;connect_port 81;}|MISC_CHECK {;misc_path /usr/bin/false;}
2HTTP_GET {;url {;path /;status_code 200-299;};}|SSL_GET {;url {;path /a;};enable_sni;}
SMTP_CHECK {;helo_name a.example;}|DNS_CHECK {;name example;}|UDP_CHECK {;require_reply;}
"""


# Whole blocks. A " #" marks each line that the import has to list.
ROUTER = ("vrrp_instance {} {{;interface eth2;virtual_router_id {};{};"
          "virtual_ipaddress {{;{};}};}}")
REFUSED = [
    "vrrp_script open {;script @FOLDER/open #;user root;};"
    + ROUTER.format("A", 61, "track_script {;open weight 5;}", "10.61.0.1"),
    "global_defs {;notify_fifo @FOLDER/fifo;notify_fifo_script @FOLDER/open root #;}",
    ROUTER.format("B", 62, "notify_stop @FOLDER/open root #", "10.62.0.1"),
    ROUTER.format("C", 63, "", "10.63.0.1;10.63.0.1 dev eth1 #"),
    ROUTER.format("D", 64, "unicast_fault_no_peer #", "10.64.0.1"),
    "SSL {;ca /root/ca.pem #;key /home/lb/key.pem #;};virtual_server 10.0.0.1 443 {;protocol TCP;"
    "lb_algo rr;lb_kind NAT;real_server 127.0.0.1 1 {;SSL_GET {;url {;path /;};};};}",
]


class Draw(random.Random):
    """The parts of one file."""

    def options(self, table, separator=";"):
        chosen = []
        for line in filter(None, table.splitlines()):
            weighted = line[0].isdigit() and line[1].isalpha()
            if self.random() < (int(line[0]) if weighted else 1) / 9:
                chosen.append(self.choice(line[weighted:].split("|")))
        return separator.join(chosen)

    def block(self, keyword, table):
        lines = self.options(table)
        return f"{keyword} {{;{lines};}};" if lines else ""

    def instance(self, number):
        if self.random() < 0.25:
            family, first = IPV6, self.choice(["fe80::@N/64", "2001:db8::1@N"])
            second = "2001:db8::2@N/64"
        else:
            family, first, second = IPV4, "192.0.2.1@N/24", "192.0.2.2@N" + self.choice(["", "/24"])
        interface = self.choice(["eth0", "eth0", "eth1"])
        options, more = self.options(INSTANCE + family + TRACKING), self.options(ADDRESS, " ")
        if options.count("use_vmac") == 2:  # a third has keepalived put a VMAC on the VMAC
            more = more.replace("use_vmac", "")
        if "use_vmac" not in options and family == IPV4 and self.random() < 0.2:
            options += ";use_ipvlan " + self.choice(["ipvl@N 192.0.2.3@N/24 vepa", "192.0.2.3@N"])
        return (f"vrrp_instance VI_@N {{;interface {interface};virtual_router_id 5@N;{options};"
                f"virtual_ipaddress {{;{first};{second} {more};}};"
                + self.block("virtual_routes", ROUTES) + self.block("virtual_rules", RULES)
                + "};").replace("@N", str(number))

    def server(self, number):
        """A virtual server whose checks never end, so the kernel's table does not change."""
        net, mask, family = self.choice([("198.51.100.", "255.255.255.0", "inet")] * 3
                                        + [("2001:db8::", "64", "inet6")])
        group = f"virtual_server_group g{number} {{;@NET{number} 80;@NET{number} 443;}};"
        head = self.choice([f"virtual_server @NET{number} 80 {{"] * 3 + [
            f"virtual_server @NET{number} 0 {{", f"{group}virtual_server group g{number} {{",
            f"virtual_server fwmark {number} {{;ip_family {family}"])
        ports = [80, 80, 8080] + [0] * (" 80 {" in head)
        reals = "".join(f"real_server @NET10{n} {self.choice(ports)} {{;"
                        f"{self.options(REAL)};}};" for n in range(self.randint(1, 3)))
        return (f"{head};warmup 4000;retry 100;{self.options(SERVER)};{reals}}};"
                .replace("@NET", net).replace("@MASK", mask))


def vrrp_file(seed, folder):
    """Four instances on eth0 to eth2. The tracked file is in the folder."""
    draw = Draw(seed)
    members = ";".join(f"VI_{n}" for n in draw.sample(range(1, 5), draw.randint(0, 3)))
    command = draw.choice(["/usr/bin/true", "/usr/bin/true", '"</etc/passwd"'])
    static = draw.block("static_routes", ROUTES) + draw.block("static_rules", RULES)
    return (f"global_defs {{;router_id test;{draw.options(GLOBALS)};}};{draw.options(LINKS)};"
            f"vrrp_script check {{;script {command};{draw.options(SCRIPT)};}};"
            f"track_file flag {{;file {folder}/flag;{draw.options(FILE)};}};"
            f"bfd_instance peer {{;neighbor_ip 192.0.2.2;{draw.options(BFD)};}};"
            + static.replace("@N", "5")
            + f"vrrp_sync_group G {{;group {{;{members};}};{draw.options(GROUP + TRACKING)};}};"
            + "".join(draw.instance(number) for number in range(1, 5))).replace(";", "\n")


def static_file(seed):
    """Static entries without an instance."""
    draw = Draw(seed)
    static = draw.block("static_routes", ROUTES) + draw.block("static_rules", RULES)
    return (f"global_defs {{;router_id test;{draw.options(GLOBALS)};}};{draw.options(LINKS)};"
            "static_ipaddress {;192.0.2.80/32 dev lo;};" + static.replace("@N", "5")
            ).replace(";", "\n")


def refused_file(seed, folder):
    """A file of vrrp_file() with lines that the import refuses, and their numbers.

    All users may change the program "open" in the folder.
    """
    draw = Draw(seed)
    blocks = ";".join(draw.sample(REFUSED, 4)).replace("@FOLDER", str(folder))
    text = vrrp_file(seed, folder) + blocks.replace(";", "\n") + "\n"
    return text, {n for n, line in enumerate(text.splitlines(), 1) if line.endswith(" #")}


def servers_file(seed):
    """Twenty virtual servers."""
    draw = Draw(seed)
    return "".join(draw.server(number) for number in range(1, 21)).replace(";", "\n")
