"""Checks whose library is not installed: who commits one is told, and one that is stored waits."""

import pathlib
import subprocess

import pytest

from health import QUICK, Listener, check, checked, request_head, set_check, status, wait_state
from netconf import RpcError, stays, wait_for
from processes import children

# The agent alone sees the libraries without one of them.
HIDE = """
layer=$1 file=$2
shift 2
mount -t tmpfs layer "$layer"
mkdir "$layer/upper" "$layer/work"
folder=$(dirname "$file")
mount -t overlay -o "lowerdir=$folder,upperdir=$layer/upper,workdir=$layer/work" hidden "$folder"
mv "$file" "$file.hidden"
exec "$@"
"""
LOGIN = "<username>olga</username><password>x</password>"


def path_of(library):
    lines = subprocess.run(["/sbin/ldconfig", "-p"], capture_output=True, text=True, check=True)
    return next(line.split()[-1] for line in lines.stdout.splitlines()
                if line.split()[0] == library)


def install(daemon, file):
    subprocess.run(["nsenter", "-t", str(daemon.process.pid), "-m", "mv", f"{file}.hidden", file],
                   check=True)


@pytest.mark.parametrize("kind, library, package", [("mysql", "libmariadb.so.3", "libmariadb3"),
                                                    ("postgresql", "libpq.so.5", "libpq5")])
def test_a_check_whose_library_is_missing(daemon_factory, tmp_path, kind, library, package):
    """Refused in a commit; kept at a start, without a verdict; at work once it is installed."""
    file, layer, listener = path_of(library), tmp_path / "layer", Listener("hang")
    layer.mkdir()
    daemon = daemon_factory(null="all", start=False)
    hidden = ["unshare", "-m", "sh", "-ec", HIDE, "sh", str(layer), file]
    wanted = f"install the package {package} ({library}: cannot open shared object file"

    def last_error():
        return (status(session)[f"127.0.0.1:{listener.port}"]["checks"].get("it", {})
                .get("last-error", ""))

    daemon.prefix = hidden
    daemon.start()
    with daemon.session() as session:
        session.set(checked(QUICK + check("it", "<tcp/>"), listener.real()))
        with pytest.raises(RpcError) as error:
            set_check(session, listener, f"<{kind}>{LOGIN}</{kind}>")
        assert wanted in error.value.message
        assert error.value.path.endswith(f"check[name='it']/{kind}")
        install(daemon, file)
        times = "<delay-loop>15</delay-loop><timeout>1</timeout><warmup>0</warmup>"
        session.set(checked(QUICK + check("port") + check("it", f"<{kind}>{LOGIN}</{kind}>", times)
                            .replace("<check>", '<check nc:operation="replace">'), listener.real()))
    daemon.stop()
    daemon.start()
    with daemon.session() as session:
        wait_for(lambda: wanted in last_error(), "the check to say what to install")
        wait_for(lambda: wanted in "".join(session.get("alarms/alarm-list/alarm/alarm-text")),
                 "the alarm to say it, too")
        stays(lambda: status(session)[f"127.0.0.1:{listener.port}"].get("state") != "down",
              "the real server is not taken out", 2)
        # Others pass, and this one runs seldom.
        stays(lambda: "checks can be run again" not in daemon.log(), "the alarm stands", 12)
        install(daemon, file)
        wait_for(lambda: "timed out" in last_error(), "the check to run")


def test_libcurl_is_opened_by_the_first_check_that_needs_it(daemon_factory):
    """It takes 2 MiB of each process. Where libnetconf2 links it, the agent has it anyway."""
    def has_libcurl():
        child, = children(daemon.process.pid, "noria-checks")
        return "/libcurl" in pathlib.Path(f"/proc/{child}/maps").read_text(encoding="utf-8")

    def answer(connection):
        if request_head(connection):
            connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")

    daemon, listener = daemon_factory(null="all"), Listener(answer)
    with daemon.session() as session:
        session.set(checked(QUICK + check("it", "<http/>"), listener.real()))
        wait_state(session, listener, "up")
        assert not has_libcurl()
        set_check(session, listener, "<http><max-redirects>1</max-redirects></http>")
        wait_for(has_libcurl, "libcurl")
