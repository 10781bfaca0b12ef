"""A node of the pair: a guest of the drill's rack, which boots systemd and keeps its disk."""

import contextlib
import os
import shlex
import signal
from datetime import datetime
from pathlib import Path

import files
from kinds import CLIENT_NODE, GREEDY_CHECK, LINKS, NODES
from machines import SOURCE, Machine
from waiting import need, wait

HERE = Path(__file__).resolve().parent
UNITS = "/etc/systemd/system"
PATH = "PATH=/usr/sbin:/usr/bin:/sbin:/bin"
FIND_SYSTEMD = "until [ -e /run/systemd/private ]; do sleep 0.2; done; pgrep -ox systemd"


class Node(Machine):
    """The folder 'system' is its disk. Commands of sh() run beside its systemd."""

    CARD = "depth=128"  # the options of a network card
    KEPT = ("/etc/corosync",)  # the folders on its disk, besides those of start.sh

    def __init__(self, folder, number, disks):
        super().__init__(folder, number, disks)
        self.name = (*NODES, CLIENT_NODE)[number - 1]
        self.kind = self.installation = self.systemd = None
        self.root = None  # the root folder of another Debian, for the next boot
        self.address_logs = []  # one for each boot

    def plug_disks(self, swapped=()):
        """The power switch gives these lines to the kernel. They add two network cards."""
        (self.folder / f"disks.{self.number}").write_text("".join(
            f"vec{index}:transport=tap,ifname={link}{self.number},{self.CARD}\n"
            for index, link in enumerate(LINKS, 1)))

    def write(self, path, text):
        """Put a file on the disk. A running guest has a cache, so it writes the file itself."""
        file = self.system / path.lstrip("/")
        if self.on and self.systemd:
            self.sh(f"cat >{path}", text)
        else:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text)
            file.chmod(0o755 if text.startswith("#!") else 0o644)

    def install(self, kind, installation):
        """Fill the disk before the first boot. Debian enables the unit of each package."""
        self.kind, self.installation = kind, installation
        self.write(f"{UNITS}/networking.service", files.NETWORKING)
        self.write("/etc/scripts/network", files.network_script(kind, self.number))
        self.write(GREEDY_CHECK, files.GREEDY)
        units = self.system / UNITS.lstrip("/")
        (units / "multi-user.target.wants").mkdir()
        self.enable_unit("networking", UNITS)
        for needless in ("getty.target", "systemd-logind.service"):
            (units / needless).symlink_to("/dev/null")
        self.enable_unit("keepalived")
        if kind.has_proxy:
            self.write("/etc/haproxy/haproxy.cfg", files.haproxy_cfg(kind))
            self.enable_unit("haproxy")

    def install_corosync(self):
        """Before the first boot, add the package that only a device group needs."""
        self.write("/etc/corosync/corosync.conf", files.SAMPLE_CLUSTER)
        self.enable_unit("corosync")

    def enable_unit(self, name, folder="/lib/systemd/system"):
        link = self.system / UNITS.lstrip("/") / "multi-user.target.wants" / f"{name}.service"
        link.symlink_to(f"{folder}/{name}.service")

    def must(self, *command, text=""):
        """Run a command in the guest, outside the node."""
        answer = self.run(*map(str, command), text=text)
        need(answer.ok, f"{self.name}: '{command[-1]}' ended with {answer.status}: {answer.text}")
        return answer.text

    def beside_systemd(self, script):
        return ("nsenter", "--target", self.systemd, "--mount", "--pid", "--net", "env", "-i", PATH,
                "HOME=/root", "sh", "-ec", f"cd; {script}")

    def sh(self, script, text=""):
        return self.must(*self.beside_systemd(script), text=text)

    def succeeds(self, script):
        return self.run(*self.beside_systemd(script)).ok

    def configure(self, lines):
        """Give lines to the host's noria, which costs far less than the guest's."""
        for line in lines:
            answer = self.noria(*shlex.split(line))
            need(answer.ok, f"{self.name}: 'noria {line}': {answer.text}")

    def commit(self, lines):
        self.configure([*lines, "commit"])

    def mount_debian(self):
        if self.root:
            self.must("sh", HERE / "debian.sh", self.root)

    def boot(self):
        """From a running kernel to the enabled services."""
        self.mount_debian()
        self.must("sh", HERE / "cables.sh", self.number)
        log = self.folder / "logs" / f"addresses.{self.number}.{len(self.address_logs)}"
        log.touch()
        self.address_logs.append(log)
        self.ask("spawn", "addresses", "ip -n node -ts -o monitor address".split(), str(log))
        self.spawn("systemd", "env", "-i", PATH, f"N={self.number}", "ip", "netns", "exec", "node",
                   "unshare", "--pid", "--mount", "--fork", "--mount-proc", "sh",
                   str(SOURCE / "tests/system/scenes/boot.sh"), self.name, str(self.installation),
                   str(SOURCE))
        self.systemd = self.must("sh", "-c", FIND_SYSTEMD).strip()
        self.sh(f"sh {HERE}/start.sh {self.system} {' '.join(self.KEPT)}")
        self.spawn("journal", "journalctl", "--directory=/run/log/journal", "--follow",
                   "--lines=all", "--output=short-precise")

    def switch_on(self):
        super().switch_on()
        self.boot()

    def shut_down(self):
        """The first half of an orderly reboot; switch_on() is the second."""
        self.succeeds("systemctl --no-block reboot")  # the shutdown may end this command
        wait(lambda: self.ask("look", [], {}, False)["children"]["systemd"] is not None,
             f"the shutdown of {self.name}", pause=0.5)
        self.flush_disks()
        self.switch_off()

    def flush_disks(self):
        """Write out what the guest has mounted for the node. The host's folders need nothing."""

    def upgrade(self, installation):
        """What the packages do."""
        self.installation = installation
        self.sh(f"mount --bind {installation} /opt/noria; cp -rsf /opt/noria/usr /; "
                "systemctl daemon-reload; systemctl restart noriad")

    def set_cable(self, plugged, link="outside"):
        self.must("ip", "link", "set", f"cable{LINKS.index(link)}", "up" if plugged else "down")

    @contextlib.contextmanager
    def paused(self):
        """Stop the guest's kernel. The rig's namespace of processes holds only its own guests."""
        def is_kernel(process):
            with contextlib.suppress(OSError):
                words = (process / "cmdline").read_bytes().split(b"\0")
                return b"linux" in words[0] and any(
                    f"{LINKS[0]}{self.number},".encode() in word for word in words)
        need(os.getpid() == 1, "the rig has no namespace of processes of its own")
        group = os.getpgid(int(next(filter(is_kernel, Path("/proc").glob("[0-9]*"))).name))
        os.killpg(group, signal.SIGSTOP)
        try:
            yield
        finally:
            os.killpg(group, signal.SIGCONT)

    def find_processes(self, name):
        return self.must("pgrep", "-x", name).split()

    def kill_processes(self, pids):
        """This starts a single program, so it is on time also on a busy machine."""
        self.run("kill", "-KILL", *pids)

    @contextlib.contextmanager
    def proxy_broken(self):
        """Debian's unit restarts HAProxy at once. Here each start fails, and the end repairs it."""
        self.sh("mount --bind /dev/null /usr/sbin/haproxy")
        yield
        self.sh("umount /usr/sbin/haproxy; systemctl reset-failed haproxy; systemctl start haproxy")

    def await_run(self, program):
        self.must("nsenter", "--target", self.systemd, "--mount", "/usr/bin/python3", "-S",
                  HERE / "next_run.py", program)

    def count_agent_starts(self):
        journal = self.folder / "logs" / f"programs.{self.number}"
        return journal.read_bytes().count(b"Started noriad.service")

    def follow_address(self):
        """Whether the node has the virtual address, and when it has gained it, by time.time().

        A copy of the address on lo attracts no clients, and does not count.
        """
        has, gains = False, []
        for log in self.address_logs:
            has = False
            for line in log.read_text().split("\n")[:-1]:
                if f" {self.kind.virtual}/" in line and " eth0 " in line:
                    had, has = has, "Deleted" not in line
                    if has and not had:
                        gains.append(datetime.fromisoformat(line[1:line.index("]")]).timestamp())
        return has and self.on, gains
