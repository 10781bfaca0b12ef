#!/bin/sh
# Finishes the boot of a node, beside its systemd: start.sh DISK [FOLDER...]
#
# DISK is a folder of the host, with what the node keeps through a reboot: the FOLDERs and those below.
set -eu
disk=$1
shift
[ -e "$disk/etc/noria" ] || cp -r /etc/noria "$disk/etc"
# The keepalived of Debian 13 does not start without this file of its package.
options=/etc/keepalived/keepalived.config-opts
[ ! -e $options ] || install -D -m 644 $options "$disk$options"
for folder in /etc/systemd/system /etc/keepalived /etc/haproxy /etc/scripts /etc/noria \
    /var/lib/noria "$@"; do
    mkdir -p "$folder" "$disk$folder"
    mount --bind "$disk$folder" "$folder"
done
systemctl daemon-reload
systemctl start multi-user.target
