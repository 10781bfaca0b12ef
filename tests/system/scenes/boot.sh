#!/bin/sh
# Makes a guest a newly installed node, and becomes its systemd: boot.sh NAME INSTALLATION SOURCE
set -eu
echo "$1" >/etc/hostname
echo "$1" >/proc/sys/kernel/hostname
printf '%s\n' '127.0.0.1 localhost' "192.0.2.1$N $1" >/etc/hosts
: >/etc/resolv.conf
printf '%032d\n' "$N" >/etc/machine-id # udev makes MAC addresses of it

# Nothing of the host's own services and their state stays, and only the journal starts at the boot.
mkdir -p /opt/noria /opt/source /run/units
mount --bind "$2" /opt/noria
mount --bind "$3" /opt/source
cd /lib/systemd/system
cp -P sysinit.target.wants/systemd-journald.service /run/units
for folder in /root /etc/systemd/system sysinit.target.wants; do
    mount -t tmpfs -o mode=755 empty "$folder"
done
cp -P /run/units/* sysinit.target.wants
rm -f sockets.target.wants/systemd-udevd-*
rm -f tmp.mount ./*.wants/tmp.mount # in Debian 13, it would hide the folders of the host in /tmp
rm -rf /var/lib/noria /etc/noria /etc/corosync/corosync.conf /etc/slurm/slurm.conf
cp -rsf /opt/noria/usr /
cp -r /opt/noria/etc /
mkdir -p /run/lock

mount -t cgroup2 groups /sys/fs/cgroup
mkdir /sys/fs/cgroup/node
echo $$ >/sys/fs/cgroup/node/cgroup.procs
umount /sys/fs/cgroup
mount --make-rshared / # as systemd does outside a container
export container=test SYSTEMD_GENERATOR_PATH=/nonexistent
exec unshare --cgroup /lib/systemd/systemd --unit=basic.target --log-target=journal --show-status=no
