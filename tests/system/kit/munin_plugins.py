"""Agents and settings for the plug-ins of Munin."""

import os
import socket
import subprocess

from daemon import SOURCE, free_port
from kit.snmp import wait_for_snmp

VOLUMES = ('<volumes xmlns="urn:noria:yang:noria-volume"><resource><name>data</name>'
           "<enabled>false</enabled>"
           "<node><name>one</name><address>192.0.2.1</address><port>7788</port></node>"
           "<node><name>two</name><address>192.0.2.2</address><port>7788</port></node>"
           "<volume><number>0</number><minor>7</minor><disk>/dev/none</disk></volume>"
           "</resource></volumes>")
STORAGE = ('<storage xmlns="urn:noria:yang:noria-storage"><volume-group><name>data</name>'
           "<physical-volume><device>/dev/none</device></physical-volume><logical-volume>"
           "<name>web</name><size>100</size><file-system><type>gfs2</type></file-system>"
           "</logical-volume></volume-group></storage>")

PLUGIN = SOURCE / "integrations" / "munin" / "noria_"


def answering(daemon):
    wait_for_snmp(daemon)
    return daemon


def is_free(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


class Munin:
    """munin-node with our plugin for each kind of resource that it suggests."""

    def __init__(self, folder, port):
        self.folder = folder
        for part in ("plugins", "conf.d", "state", "log"):
            (folder / part).mkdir(parents=True)
        (folder / "conf.d" / "noria").write_text(
            f"[noria_*]\nuser root\nenv.url http://127.0.0.1:{port}/metrics\n")
        (folder / "plugins" / "noria_node").symlink_to(PLUGIN)
        self.port = free_port()
        self.config = folder / "munin-node.conf"
        self.config.write_text(
            f"log_file {folder}/log/node\npid_file {folder}/node.pid\nbackground 0\nsetsid 0\n"
            f"user root\ngroup root\nhost 127.0.0.1\nport {self.port}\nallow ^127\\.0\\.0\\.1$\n"
            "host_name lb1.example.org\n")
        for kind in self.run("noria_node", "suggest").split():
            if kind != "node":
                (folder / "plugins" / f"noria_{kind}").symlink_to(PLUGIN)

    def run(self, plugin, mode=""):
        done = subprocess.run(
            ["munin-run", "--config", self.config, "--servicedir", self.folder / "plugins",
             "--sconfdir", self.folder / "conf.d", plugin, *([mode] if mode else [])],
            capture_output=True, text=True, timeout=60, check=False,
            env={**os.environ, "MUNIN_PLUGSTATE": str(self.folder / "state")})
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def graphs(self, plugin, mode=""):
        """{graph: {attribute: value}}"""
        return {graph.splitlines()[0]: dict(line.split(" ", 1) for line in graph.splitlines()[1:]
                                            if line)
                for graph in self.run(plugin, mode).split("multigraph ")[1:]}
