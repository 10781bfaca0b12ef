# shellcheck shell=bash
# What the steps of scenes can call. N is the node's number, 1 or 2.

sudo() { "$@"; } # the reader is root

# plug NAMESPACE INTERFACE LAN: a cable to the switch 0 or 1. Namespace 1 is the node's own.
plug() {
    ip -n switches link add "to-$1-$3" master "lan$3" up type veth peer name "$2" netns "$1"
}

# The node has 192.0.2.1N on eth0, and 198.51.100.N+1 on eth1. The lab's own link carries both
# networks as VLANs.
start_node() {
    local lan
    ip netns add switches
    [ ! -e /sys/class/net/eth0 ] || printf 'link set %s\n' 'eth0 down' 'eth0 name lab up' | ip -b -
    for lan in 0 1; do
        ip -n switches link add "lan$lan" up type bridge mcast_snooping 0
        plug 1 "eth$lan" "$lan"
        [ -e /sys/class/net/lab ] || continue
        ip link add link lab name "trunk$lan" netns switches type vlan id "1$lan"
        ip -n switches link set "trunk$lan" master "lan$lan" up
    done
    ip -b - <<END
link set eth0 up
link set eth1 up
address add 192.0.2.1$N/24 dev eth0
address add 198.51.100.$((N + 1))/24 dev eth1
route add default via 192.0.2.254
END
    systemctl start noriad
}

# machine NAME LAN ADDRESS...: another machine, as a network namespace.
machine() {
    ip netns add "$1"
    plug "$1" eth0 "$2"
    {
        printf 'link set %s up\n' lo eth0
        printf 'address add %s/24 dev eth0\n' "${@:3}"
    } | ip -n "$1" -b -
}

# web_server [MACHINE]: it answers "OK" and its address on port 80.
web_server() {
    cat >"/run/web$1.conf" <<END
pid /run/web$1.pid;
events {}
http { access_log off; server { return 200 "OK \$server_addr\n"; } }
END
    ${1:+ip netns exec "$1"} nginx -c "/run/web$1.conf" 2>/dev/null
}

# HAProxy answers "OK" and the node's name on the ports 80 and 443, without TLS.
proxy() {
    printf '%s\n' 'frontend web' 'mode http' 'timeout client 1h' 'bind :80,:443' \
        "http-request return status 200 content-type text/plain string 'OK $HOSTNAME'" >/run/proxy.cfg
    haproxy -D -n 100 -f /run/proxy.cfg
}

# What Debian's package corosync starts.
sample_cluster() {
    cat >/etc/corosync/corosync.conf <<END
totem {
version: 2
cluster_name: debian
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
END
    systemctl start corosync
}

# example NAME: commit a shipped example in place of what the last one has set.
example() {
    local part
    for part in vrrp virtual-servers directors group-sync; do noria delete "$part" 2>/dev/null || :; done
    noria commit && noria load "/usr/share/noria/examples/$1.conf" && noria commit --yes
}

# real_servers GATEWAY ADDRESS...: web servers behind eth1, as the machine "servers".
real_servers() {
    machine servers 1 "${@:2}"
    ip -n servers route add default via "$1"
    web_server servers
}

# fetch ADDRESS: as a client in front of eth0.
fetch() {
    [ -e /run/netns/client ] || machine client 0 "192.0.2.20$N"
    ip netns exec client curl -sS --max-time 10 "http://$1/"
}

# start_client ADDRESS: client.py asks from now on, in front of eth0.
start_client() {
    fetch "$1" || return
    : >/run/requests
    ip netns exec client python3 -S /opt/source/tests/system/scenes/client.py "$1" >>/run/requests &
    client=$! judged=0
    served 0
}

stop_client() { kill "$client"; }

# Wait for an answer on each of the client's five connections. What has gone wrong since the last
# call is printed, and left in /run/faults. A scene calls this after a step that may interrupt.
served_again() {
    local from tries=60
    from=$(wc -l </run/requests)
    until sleep 1.2 && awk -v from="$from" 'NR > from && $2 == "ok" && !seen[$1]++ { count++ }
        END { exit count < 5 }' /run/requests; do
        ((--tries)) || break
    done
    judged=$(awk -v from="$judged" 'BEGIN { printf "" >"/run/faults" }
        NR > from && $2 != "ok" { print >"/run/faults" } END { print NR }' /run/requests)
    cat /run/faults
    ((tries))
}

# served [MOVES]: no open connection has broken since the last call, and no request was lost or late.
# Each move of the address may cost the one new request in flight, and delay one on each connection.
served() {
    served_again && awk -v moves="${1:-0}" '/^kept. failed/ || ++count[$1] > moves { exit 1 }' /run/faults
}

# What a boot does to a director. The client and the real servers live in this guest, and go on.
lose_memory() {
    systemctl stop noriad noria-commands
    pkill -F /run/noria/vrrp/keepalived.pid || :
    while pgrep -x keepalived >/dev/null; do sleep 0.2; done
    rm -rf /run/noria/*
    ipvsadm --stop-daemon master 2>/dev/null || :
    ipvsadm --stop-daemon backup 2>/dev/null || :
    ipvsadm -C && grep -o '^ip_vs[a-z_]*' /proc/modules | xargs rmmod &&
        sysctl -w net.ipv4.ip_forward=0
}

# holds ADDRESS: whether eth0 has it.
holds() { ip -o address show dev eth0 | grep -F " $1/"; }

# Whether all members of the group are ready for all services.
all_ready() {
    noria group >/dev/null && noria show device-group status service >/run/services &&
        grep -E 'readiness +ready' /run/services && ! grep -E 'readiness +(not|unknown)' /run/services
}

stands_by() { noria vrrp | grep -E '^[^ ]+ +backup ' && all_ready; }

# disk PATH SIZE: an empty one.
disk() {
    local file=/var/tmp/disk$((++disks))
    modprobe loop
    truncate -s "$2" "$file"
    mkdir -p "${1%/*}"
    mv "$(losetup --show --find "$file")" "$1"
}

# A guest reaches no mirror. apt then knows only the packages that tools/packages has installed.
without_mirror() { rm -rf /var/lib/apt/{lists/*,extended_states} /etc/apt/sources.list.d/*; }

# What a whole boot does for LVM and clusters, and other scenes can spare.
finish_boot() {
    systemd-tmpfiles --create --prefix=/run
    systemctl start systemd-udevd
    modprobe dm-mod
}

# login USER: root's key opens the agent for this user.
login() {
    ssh_key
    printf 'set netconf-server user %s authorized-key "%s"\ncommit\n' "$1" \
        "$(cat ~/.ssh/id_ed25519.pub)" | noria configure
}

ssh_key() {
    mkdir -p ~/.ssh
    echo StrictHostKeyChecking accept-new >~/.ssh/config
    ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
}

# configure LINE...: set and commit.
configure() { { printf 'set %s\n' "$@" && echo commit; } | noria configure; }

# power_switch FIRST SECOND: a fence agent in place of IPMI's. These nodes have the boards 192.0.2.21
# and 192.0.2.22. The agent resets nothing, but adds the board's node to /run/fenced. It fails without
# a login, and if pacemaker meant another node.
power_switch() {
    printf '%s\n' "192.0.2.21 $1" "192.0.2.22 $2" >/run/boards
    cat >/usr/sbin/fence_ipmilan <<'END'
#!/bin/bash
declare -A given
while IFS== read -r name value; do given[$name]=$value; done
if [[ $*${given[action]} = *metadata* ]]; then
    echo '<resource-agent name="fence_ipmilan"><parameters>'
    printf '<parameter name="%s"/>' port ip lanplus username password
    echo '</parameters><actions><action name="reboot"/><action name="monitor"/></actions></resource-agent>'
    exit
fi
victim=$(sed -n "s/^${given[ip]} //p" /run/boards)
[[ $victim && ${given[username]} && ${given[password]} ]] || exit 1
case ${given[action]} in
    monitor) ;;
    reboot | off) echo "$victim" >>/run/fenced && [ "$victim" = "${given[port]}" ] ;;
    *) exit 1 ;;
esac
END
    chmod +x /usr/sbin/fence_ipmilan
}

# configure_with_fencing LINE...: also set the devices power-1 and power-2, for power_switch.
configure_with_fencing() {
    local board node device lines=()
    while read -r board node; do
        device="cluster resource power-${board: -1}"
        lines+=("$device class stonith type fence_ipmilan"
            "$device parameter pcmk_host_list value $node parameter ip value $board"
            "$device parameter username value admin secret password value secret")
    done </run/boards
    configure "${lines[@]}" "$@"
}

# What a reset does to a node's cluster.
restart_cluster() {
    systemctl kill --signal=KILL pacemaker corosync || :
    systemctl stop pacemaker corosync && systemctl start pacemaker
}

# As Debian's package makes it, with a short log.
postgres_cluster() {
    rm -rf /etc/postgresql/* /var/lib/postgresql/*
    pg_createcluster "$(ls /usr/lib/postgresql)" main -- --no-sync --wal-segsize=1 >/dev/null
}
