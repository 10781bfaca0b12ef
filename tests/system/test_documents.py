"""The manual's commands work as they stand, in each page's order, from the shipped configuration.

Virtual servers have null backends. No commit reaches disks, a cluster or Slurm here.
"""

import contextlib
import re
import shlex
import socket
import subprocess
import textwrap

import pytest

from cli import NORIA, environment, noria
from daemon import BUILD, SOURCE, YANG_DIRS, Daemon, make_certificate
from netconf import BASE, RpcError, real, server, servers, wait_for

PAGES = [SOURCE / "README.md", *sorted((SOURCE / "docs").glob("*.md"))]
SHIPPED = (SOURCE / "dist" / "noria.xml").read_text()
OWN_NETWORK = ["unshare", "-n", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]

# What the pages tell the reader to make.
VARIABLES = {"KEY": "A" * 172, "PASSWORD": "secret"}
KEEPALIVED_CONF = """
virtual_server 192.0.2.1 25 {
    lb_algo rr
    lb_kind NAT
    protocol TCP
    real_server 10.0.0.1 25 {
    }
}
"""

COMMAND = re.compile(r"^(?:sudo |\w+# )?((?:noria|noria-import keepalived|snmpwalk|curl)(?: .*)?)$",
                     re.M)
ENGINE = "(volumes?|storage|cluster|compute-pool)"
# These exit with the node's state, which is not well without servers; 3 is an error.
LOOKS = re.compile(r"noria(?: status| servers| diagnose| cluster|$)")
NOT_RUN = re.compile("|".join([
    r"noria (group|--member|-H) ?",  # needs a second node
    r"noria .* --member ",
    r"noria .* \| jq ",  # jq is not among the tests' packages
    rf"noria call ({ENGINE}|preview-changes|show-jobs)",  # needs the engine
    r"noria delete storage .* physical-volume",  # needs the group of storage.md
    r"noria call alarms .*hook-failed",  # needs the alarm: test_hooks.py runs it
    r"noria graph",  # needs a history
    r"noria restore",  # asks at a terminal
]))


def blocks(text):
    """Each indented block of a page up to an empty line, by the number of its first line."""
    lines, first, found = text.splitlines(), None, []
    for number, line in enumerate([*lines, ""]):
        if line.startswith("    ") and first is None:
            first = number
        elif not line.startswith("    ") and first is not None:
            found.append((first + 1, textwrap.dedent("\n".join(lines[first:number])).strip()))
            first = None
    return found


def snippets(page):
    return [(line, block) for line, block in blocks(page.read_text()) if re.match(r"<\w", block)]


def commands(page):
    """The commands of each block of a page, and the block's first line."""
    for line, block in blocks(page.read_text()):
        found = COMMAND.findall(block.replace("\\\n", " "))
        if found:
            yield line, found


def command_lines(page):
    """The lines by which a block configures, as 'noria load' takes them, and its first line."""
    for line, found in commands(page):
        edits = [command.removeprefix("noria ") for command in found
                 if re.match("noria (set|delete) ", command)]
        if edits:
            yield line, "\n".join(edits)


def fill_in(text):
    for name, value in VARIABLES.items():
        text = text.replace(f'"${name}"', value)
    return text


@contextlib.contextmanager
def new_node(folder):
    daemon = Daemon(folder, null="all", configuration=SHIPPED, prefix=OWN_NETWORK).start()
    try:
        wait_for(lambda: "It is starting" not in noria(daemon).out, "all backends to be up")
        yield daemon
    finally:
        keepalived = daemon.run / "vrrp" / "keepalived.pid"
        if noria(daemon, "config", "vrrp").out:  # keepalived would outlive the agent
            assert noria(daemon, "load", "--replace", "-", text=SHIPPED).status == 0
            assert noria(daemon, "commit").status == 0
            wait_for(lambda: not keepalived.exists(), "keepalived to end")
        daemon.stop()


@pytest.fixture(name="home", scope="module")
def fixture_home(tmp_path_factory):
    """The reader's files, in place of /root and of those in /etc."""
    home = tmp_path_factory.mktemp("home")
    (home / ".ssh").mkdir()
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", home / ".ssh/id_ed25519"],
                   check=True)
    make_certificate(home)
    (home / "certificate").rename(home / "server.pem")
    (home / "key").rename(home / "server.key")
    (home / "keepalived.conf").write_text(KEEPALIVED_CONF)
    return home


def run_in_shell(daemon, home, command):
    """In the agent's network. A command that asks for a password gets one."""
    programs = (f'noria() {{ {NORIA} --socket {daemon.socket} "$@"; }}; noria-import() '
                f'{{ {BUILD}/noria-import --yang-dirs {YANG_DIRS} "$@"; }}; ')
    command = re.sub("/etc/noria/|/etc/keepalived/|/root/", f"{home}/", command)
    command = command.replace(" --wait", "")  # without a kernel, no drain ends
    return subprocess.run(["nsenter", "-n", "-t", str(daemon.process.pid), "bash", "-o", "pipefail",
                           "-c", programs + command], cwd=home, input="correct horse\n", text=True,
                          env=environment(HOME=str(home), no_proxy="*", **VARIABLES),
                          capture_output=True, timeout=120, check=False)


def check_candidate(daemon):
    """Against the YANG modules alone."""
    path = daemon.folder / "candidate.xml"
    with daemon.session() as session:
        reply = session.rpc("<get-config><source><candidate/></source></get-config>")
    path.write_text(re.search("<data.*?>(.*)</data>", reply, re.S).group(1))
    done = subprocess.run([BUILD / "noriad", "--check", "-c", path, "--yang-dirs", YANG_DIRS],
                          capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("page", [page for page in PAGES if list(commands(page))],
                         ids=lambda page: page.name)
def test_cli_runs_the_commands_of_a_page(tmp_path, home, page):
    needs_engine = False
    with new_node(tmp_path) as daemon:
        for line, found in commands(page):
            for command in found:
                needs_engine |= bool(re.match(f"noria set {ENGINE} ", command))
                if NOT_RUN.match(command) or needs_engine and command.startswith("noria commit"):
                    continue
                done = run_in_shell(daemon, home, command)
                where = f"{page.name}, line {line}: {command}\n{done.stdout}{done.stderr}"
                assert done.returncode in ((0, 1, 2) if LOOKS.match(command) else (0,)), where
                assert "No Such Object" not in done.stdout, where
        if needs_engine:
            check_candidate(daemon)


def test_cli_blocks_that_configure_end_with_a_commit():
    for page in PAGES:
        for line, found in commands(page):
            verbs = re.findall(r"^noria (set|delete|commit)\b(?! --member)", "\n".join(found), re.M)
            assert verbs[-1:] in ([], ["commit"]), f"{page.name}, line {line}"


@pytest.fixture(name="shown", scope="module")
def fixture_shown(tmp_path_factory):
    """A node with the virtual server that the examples of NETCONF name."""
    with new_node(tmp_path_factory.mktemp("shown")) as daemon:
        with daemon.session() as session:
            session.set(servers(server("web", real("198.51.100.11", 80), "192.0.2.80", 80))
                        + '<netconf-server xmlns="urn:noria:yang:noria-agent">'
                        f"<url-directory>{daemon.folder}/url</url-directory></netconf-server>")
        yield daemon


@pytest.mark.parametrize("page", [page for page in PAGES if snippets(page)],
                         ids=lambda page: page.name)
def test_netconf_takes_the_requests_of_a_page(shown, page):
    with shown.session() as session:
        for line, text in snippets(page):
            try:
                session.rpc(text)
            except RpcError as error:
                raise AssertionError(f"{page.name}, line {line}: {error}\n{text}") from None
            if "<confirmed/>" in text:
                session.rpc("<cancel-commit/>")


def call_lines(page):
    """What a page has 'noria call' do, in its blocks and between its words."""
    return re.findall(r"noria (call [^\n`#]+)", page.read_text())


@pytest.mark.parametrize("page", [page for page in PAGES if call_lines(page)],
                         ids=lambda page: page.name)
def test_cli_knows_the_calls_that_a_page_shows(shown, page):
    for line in call_lines(page):
        explained = noria(shown, *shlex.split(line.removesuffix(" --help")), "--help")
        assert (explained.status, explained.err) == (0, ""), f"{page.name}: {line}"


def test_every_page_that_has_commands_is_read():
    assert {page.name for page in PAGES if snippets(page)} >= {"netconf.md", "metrics.md"}
    assert {page.name for page in PAGES if list(command_lines(page))} >= {
        "README.md", "getting-started.md", "how-to.md", "operating.md", "virtual-servers.md",
        "directors.md", "health.md", "vrrp.md", "snmp.md", "volumes.md", "clusters.md"}


def test_documents_link_to_headings_that_exist():
    for page in [*PAGES, SOURCE / "NEWS.md", SOURCE / "CONTRIBUTING.md"]:
        for name, anchor in re.findall(r"\]\(([\w./-]*)#([\w-]+)\)", page.read_text()):
            text = (page.parent / name if name else page).read_text().lower()
            assert anchor in [re.sub(r"[^\w -]", "", heading).replace(" ", "-") for heading in
                              re.findall(r"^#+ (.*)", text, re.M)], f"{page.name}: {name}#{anchor}"


def requests():
    """What the pages have ssh(1) send."""
    page = (SOURCE / "docs" / "netconf.md").read_text()
    manual = (SOURCE / "dist" / "noriad.8").read_text()
    yield "netconf.md", page.split("$ cat web.xml\n")[1].split("    $ ssh")[0]
    yield "noriad.8", manual.split("weight.xml <<'EOT'\n")[1].split("EOT\n")[0]


@pytest.mark.parametrize("page, text", requests())
def test_a_request_by_ssh_is_answered(shown, page, text):
    if page == "noriad.8":  # another real server of the same name
        text = text.replace("10.0.0.1", "198.51.100.11")
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(30)
        connection.connect(shown.socket)
        connection.sendall(text.encode())
        answer = b""
        while answer.count(b"]]>]]>") < 2:
            answer += connection.recv(65536)
    assert f'<rpc-reply xmlns="{BASE}" message-id="1"><ok/></rpc-reply>' in answer.decode()


def test_the_manual_names_the_areas_of_the_log():
    manual = (SOURCE / "dist" / "noriad.8").read_text()
    listed = manual.split("Debug lines of some areas")[1].split(".It Fl")[0]
    words = set(re.findall(r"[a-z]+", " ".join(re.findall(r"^\.Cm (.*)$", listed, re.M))))
    said = subprocess.run([BUILD / "noriad", "--help"], capture_output=True, text=True,
                          check=True).stdout
    areas = re.search(r"debug lines of some areas.*?:\s+(.*?), or all", said, re.S).group(1)
    assert words == {*re.findall(r"\w+", areas), "all"}
