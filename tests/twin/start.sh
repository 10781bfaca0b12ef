#!/bin/sh
# Finishes the boot of a node, beside its systemd: start.sh DISK
#
# DISK is a folder of the host, with what the node keeps through a reboot.
set -eu
[ -e "$1/etc/noria" ] || cp -r /etc/noria "$1/etc"
mkdir -p "$1/var/lib/noria"
for folder in /etc/systemd/system /etc/keepalived /etc/haproxy /etc/scripts /etc/noria \
    /var/lib/noria; do
    mkdir -p "$folder" "$1$folder"
    mount --bind "$1$folder" "$folder"
done
systemctl daemon-reload
systemctl start multi-user.target
