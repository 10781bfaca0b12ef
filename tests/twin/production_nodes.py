"""A node of the kind 'production', with Debian's kernel, udev, systemd-networkd and needrestart."""

import re
import subprocess
import sys

import files
import recipes
from kinds import DATAGRAMS, LINKS, SECURE, WEB
from machines import SOURCE
from nodes import HERE, UNITS, Node
from waiting import need, wait

NETWORKS, NETWORKD = "/etc/systemd/network", "/etc/systemd/networkd.conf.d"
BUCKETS = 1 << files.CONN_TAB_BITS

# udev gets only the network cards, since a guest takes long for all its devices.
EARLY_BOOT = f"""systemctl start systemd-udevd
udevadm trigger --action=add --subsystem-match=net
[ ! -e {files.TUNING} ] || sh -e {files.TUNING}
"""
# What dpkg and the scripts of the packages do for new versions of OpenSSL, systemd and udev.
NEW_PACKAGES = """for library in /usr/lib/*/libssl.so.3 /usr/lib/*/libcrypto.so.3; do
    cp "$library" "$library.dpkg-new"
    mv "$library.dpkg-new" "$library"
done
systemctl daemon-reexec
systemctl try-restart systemd-networkd systemd-journald systemd-udevd"""


def network_file(kind, number, link):
    gateway = f"Gateway={kind.address(link, 254)}\n" if link == "outside" else ""
    return f"""[Match]
Name=eth{LINKS.index(link)}
[Network]
Address={kind.node(number, link)}/{kind.prefix}
IPv6AcceptRA=no
{gateway}{recipes.KEEP_ADDRESSES}
"""


class ProductionNode(Node):
    KEPT = (*Node.KEPT, NETWORKS, NETWORKD)

    def install(self, kind, installation):
        super().install(kind, installation)
        self.write("/etc/scripts/network", EARLY_BOOT)
        for link in LINKS:
            self.write(f"{NETWORKS}/10-{link}.network", network_file(kind, self.number, link))
        self.write(f"{NETWORKD}/routes.conf", f"[Network]\n{recipes.KEEP_ROUTES}\n")
        self.write("/etc/scripts/responder.py", (HERE / "responder.py").read_text())
        self.write(f"{UNITS}/responder.service",
                   "[Service]\nExecStart=/usr/bin/python3 -S /etc/scripts/responder.py "
                   f"{DATAGRAMS} {kind.virtual} {kind.real(self.name)}\n")
        self.enable_unit("responder", UNITS)
        self.enable_unit("systemd-networkd")
        self.enable_unit("systemd-networkd-wait-online")

    def check_set_up(self):
        kernel = self.must("uname", "-r").strip()
        packaged = subprocess.check_output(["linux.uml", "--version"], text=True).strip()
        need(kernel == packaged, f"{self.name} runs Linux {kernel}, and not {packaged}")
        self.sh("systemctl is-active systemd-udevd")
        self.await_networkd()
        table = self.sh("ipvsadm -Ln")
        for wanted in (f"size={BUCKETS}", f"TCP .*:{WEB} mh", f"TCP .*:{SECURE} mh.* persistent",
                       f"UDP .*:{DATAGRAMS} mh"):
            need(re.search(wanted, table), f"the table of {self.name} lacks '{wanted}': {table}")

    def await_networkd(self):
        wait(lambda: len(re.findall(r"eth\d .* routable +configured",
                                    self.sh("networkctl list"))) == len(LINKS),
             f"systemd-networkd to manage the links of {self.name}", seconds=30, pause=1)

    def stop_proxy_gracefully(self):
        """HAProxy stops listening, and ends with its last connection."""
        self.sh("kill -USR1 $(cat /run/haproxy.pid)")
        wait(lambda: not self.sh(f"ss -Hltn sport {WEB} or sport {SECURE}"),
             f"the proxy of {self.name} to stop listening", seconds=20, pause=1)

    def install_needrestart(self, spared):
        """Until the next boot. The operator tells it to spare some units."""
        folder = subprocess.check_output([SOURCE / "tests/lab/unpack", "needrestart"], text=True)
        self.sh(f"tar -x --keep-directory-symlink -C / -f {folder.strip()}/root.tar")
        self.write("/etc/needrestart/conf.d/local.conf", "".join(
            f"$nrconf{{override_rc}}{{qr(^{unit})}} = 0;\n" for unit in spared))

    def upgrade_packages(self):
        """needrestart restarts units without a question, as on Ubuntu."""
        before = self.find_processes("systemd-network")
        self.sh(NEW_PACKAGES)
        need(self.find_processes("systemd-network") != before, "systemd-networkd has not restarted")
        self.await_networkd()
        printed = self.sh("needrestart -l -r a")
        print(f"{self.name}: {printed}", file=sys.stderr)
        need("haproxy.service" in printed, f"needrestart misses the old library: {printed}")
