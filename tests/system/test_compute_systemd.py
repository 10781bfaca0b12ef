"""The commands of docs/compute.md on a Debian that systemd has booted, with its slurmctld.service.

The machine is a container: this one's programs, with changes in memory.
"""

import os
import subprocess

import pytest

import manual
from daemon import BUILD, SOURCE, YANG_DIRS
from volume import resource, volumes

pytestmark = pytest.mark.engine("Slurm")

CONTAINER = """
set -eu
mount -t tmpfs run /run
mount -t tmpfs changes "$1"
mkdir "$1/upper" "$1/work" "$1/root"
mount -t overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" overlay "$1/root"
rm -f "$1"/root/etc/systemd/system/*.wants/*
rm -rf "$1/root/etc/slurm/slurm.conf" "$1/root/var/lib/noria"
echo head >"$1/root/etc/hostname"
cp -r "$1.files/." "$1/root"
systemd-nspawn --quiet --register=no --keep-unit --resolv-conf=off --private-network \\
    --bind-ro="$2:/opt/build" --bind-ro="$3:/opt/source" -D "$1/root" --boot -- \\
    --unit=steps.target >"$1/console" 2>&1 || true
cat "$1/root/result" || tail -n 30 "$1/console"
"""

TARGET = """
[Unit]
Requires=basic.target
After=basic.target
Wants=steps.service
"""

SERVICE = """
[Service]
Type=oneshot
ExecStart=/bin/sh -c '/bin/bash /steps >/result 2>&1 && echo well >>/result'
ExecStopPost=systemctl --no-block poweroff
"""

STEPS = """
set -eux
trap 'journalctl --no-pager -q -u noriad -u slurmctld | tail -n 20' ERR
start() { systemctl show -P InvocationID slurmctld; }  # the PID may change without one
answers() { for _ in $(seq 600); do "$@" && return; sleep 0.1; done; false; }
ip link add lan type bridge
ip address add 10.0.0.254/24 dev lan
ip link set lan up
# The engines' folders come after the agent's start, as their packages would bring them.
folders='etc/slurm etc/corosync etc/ha.d etc/lvm var/lib/drbd run/lvm run/heartbeat'
modes=$(stat -c '%%a %%U %%G' $folders)
tar -cf /engines.tar $folders
rm -r $folders
systemctl start munge noriad
tar -xf /engines.tar --skip-old-files
systemd-tmpfiles --create heartbeat.conf
[ "$(stat -c '%%a %%U %%G' $folders)" = "$modes" ]
for folder in $folders etc/dlm; do
    nsenter --mount --target "$(systemctl show -P MainPID noriad)" test -w "/$folder"
done
PATH=/opt/build/bin:$PATH
%s
[ "$(sinfo -h -o %%D)" = 40 ]
scontrol show config | grep 'ResumeTimeout *= 600 '
noria set compute-pool power-saving suspend-after 1h suspend-program /bin/true \\
    resume-program /bin/true
noria call preview-pool
noria validate
noria discard
before=$(start)
noria set compute-pool partition fast nodes 'n[1-2]'
noria commit
[ "$(start)" = "$before" ]
scontrol show partition fast
noria set compute-pool node m1 address 10.0.0.50
noria commit
[ "$(start)" != "$before" ]
answers sh -c "noria show compute-pool/status/node | grep -q m1"
systemctl stop slurmctld
noria delete compute-pool partition fast
noria commit
systemctl is-active slurmctld
# A purge and a new installation replace the folder.
cp -a /etc/slurm /etc/slurm.new
rm -r /etc/slurm
mv /etc/slurm.new /etc/slurm
noria set compute-pool partition late nodes n1
noria commit 2>&1 | tr -s ' \n' ' ' | grep 'systemctl restart noriad'
noria discard
# The agent has systemd load a module that was missing at the start.
if [ ! -e /sys/module/drbd ]; then
    noria load /volume.xml
    noria commit 2>&1 | grep 'no module drbd'
    [ -e /run/asked-for-drbd ]
fi
"""


def commands():
    """What the page says about making a pool."""
    return next(block.text for block in manual.blocks("docs/compute.md")
                if "cluster-name lab" in block.text)


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def test_a_pool_is_made_as_the_page_says(tmp_path):
    root, files = tmp_path / "machine", tmp_path / "machine.files"
    root.mkdir()
    units = files / "etc" / "systemd" / "system"
    write(units / "steps.target", TARGET)
    write(units / "steps.service", SERVICE)
    write(units / "noriad.service", (BUILD / "noriad.service").read_text().replace(
        "ExecStart=/usr/sbin/noriad",
        "ExecStart=/opt/build/noriad --yang-dirs " + YANG_DIRS.replace(str(SOURCE), "/opt/source")))
    write(files / "etc" / "noria" / "noria.xml",
          '<snmp-agent xmlns="urn:noria:yang:noria-agent"><location>Rack 7</location></snmp-agent>')
    write(units / "modprobe@drbd.service",
          "[Service]\nType=oneshot\nExecStart=touch /run/asked-for-drbd\n")
    write(files / "volume.xml", volumes(resource(disk="/dev/nonexistent")))
    write(files / "steps", STEPS % commands())
    done = subprocess.run(["unshare", "-m", "sh", "-c", CONTAINER, "sh", root, BUILD, SOURCE],
                          check=False, capture_output=True, text=True, timeout=300,
                          env={**os.environ, "LC_ALL": "C.UTF-8"})
    assert done.stdout.endswith("\nwell\n"), done.stdout + done.stderr
