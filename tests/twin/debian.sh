#!/bin/sh
# Gives a guest the packages of another Debian, before its systemd starts: debian.sh ROOT
#
# ROOT is a root folder of tools/on, and stays unchanged. The guest keeps its kernel and its modules.
set -eu
modules=/lib/modules/$(uname -r)
mkdir -p /run/debian/modules
mount --bind "$modules" /run/debian/modules
for folder in /var/lib /var/log /etc /usr; do
    changes=/run/debian$folder
    mkdir -p "$changes/upper" "$changes/work"
    mount -t overlay -o "lowerdir=$1$folder,upperdir=$changes/upper,workdir=$changes/work" \
        debian "$folder"
done
mkdir -p /lib/modules
ln -s /run/debian/modules "$modules"
