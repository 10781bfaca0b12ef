#!/bin/sh
# Gives a guest the network namespace 'node', with eth0 and eth1: cables.sh NUMBER
#
# The guest's own interfaces never lose their carrier, so each reaches the node by a bridge and a
# pair of veth. To pull a cable, take cable0 or cable1 down.
set -eu
echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6
echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6
ip netns add node
ip -n node link set lo up
for link in 0 1; do
    echo "link add name plug$link up type bridge mcast_snooping 0
link set vec$((link + 1)) master plug$link up
link add name cable$link master plug$link up type veth peer name eth$link \
address 02:00:00:00:0$link:0$1 netns node"
done | ip -batch -

# The node's systemd can limit memory only if the control group above it allows that.
mount -t cgroup2 groups /sys/fs/cgroup
echo +memory >/sys/fs/cgroup/cgroup.subtree_control
umount /sys/fs/cgroup
