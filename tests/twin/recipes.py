"""The manual's commands, with the addresses of a kind. When a page changes, change its recipe."""

from kinds import WEB, WEIGHTS

PROXY_SCRIPT = "/usr/bin/pgrep -x haproxy"


def one_director(kind):
    """getting-started.md, "One director"."""
    web = "set virtual-server web"
    return [f"{web} address {kind.endpoint(kind.virtual, WEB)} "
            f"bind-address interface eth0 prefix-length {kind.prefix}",
            f"{web} scheduler mh scheduler-flags 'fallback port'",
            *([f"{web} forwarding-method dr"] if kind.method == "dr" else []),
            *(f"{web} real-server {kind.endpoint(kind.real(name), WEB)} weight {weight}"
              for name, weight in WEIGHTS.items()),
            f"{web} health delay-loop 2s check page http url /"]


def moving_gateway(kind):
    """getting-started.md, "Give the real servers a gateway that can move". Only nat has one."""
    gateway = f"set vrrp instance web virtual-address {kind.gateway}/{kind.prefix} interface eth1"
    return ["set vrrp instance web interface eth0 vrid 51 track-readiness true",
            *(["set vrrp instance web address-family ipv6"] if kind.ipv6 else []),
            *([gateway] if kind.method == "nat" else [])]


def moving_address(kind):
    """getting-started.md, "Let VRRP move the virtual address, too"."""
    return ["delete virtual-server web bind-address",
            f"set vrrp instance web virtual-address {kind.virtual}/{kind.prefix}",
            "set director main parameters sloppy-tcp true",
            "set director main sync-daemon vrrp-instance web",
            "set director main sync-daemon master interface eth1",
            "set director main sync-daemon backup interface eth1",
            "set director main parameters sync-refresh-period 4s sync-threshold 0 sync-period 0"]


def preferred_master(kind):
    """getting-started.md, "Add bravo"."""
    return [f"set --member alpha vrrp instance web priority {kind.priorities[0]}"]


def proxy_address(kind):
    """vrrp.md, "An address for nginx or HAProxy", and the row of its table with a weight."""
    weighted = [f"set vrrp instance web track-script proxy weight {kind.script_weight}",
                f"set vrrp script proxy interval {kind.script_interval}"]
    return [f"set vrrp script proxy command '{PROXY_SCRIPT}'",
            "set vrrp instance web interface eth0 vrid 51 "
            f"virtual-address {kind.virtual}/{kind.prefix}",
            "set vrrp instance web track-script proxy",
            "set vrrp instance web notify-master '/usr/bin/logger This node has the web address'",
            *(weighted if kind.script_weight else []),
            *preferred_master(kind)]


# from-keepalived.md, "Move without an outage". The import ends with 3 if it has a remark.
IMPORT = """systemctl enable --now noriad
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
