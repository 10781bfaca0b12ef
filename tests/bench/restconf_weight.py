"""What one weight costs by RESTCONF, beside 10,000 virtual servers and without the disk.

The last line is 'ratio R': the median PATCH on an open connection, over the median edit-config of
running on an open session of NETCONF over SSH.
"""

import socket
import ssl
import statistics
import tempfile
import time
import urllib.parse

from commit_scale import (BLOCK, LARGE, MEMORY, ROUNDS, Changer, check_weight, local, name,
                          over_ssh, start)
from daemon import AGENT, USER, free_port
from netconf import servers
from pairs import Ratio, conclude, in_turn, spread
from restconf import ALL, DATA, HASH, JSON, VS, basic, settings
from varied import virtual, weighted

GOAL = 1.5


def by_netconf(client, number, weight):
    """A function that makes the change."""
    config = servers(weighted(number, weight))
    message = client.message(f"<edit-config><target><running/></target><config>{config}</config>"
                             "</edit-config>")
    return lambda: client.ask(message)


def by_restconf(connection, number, weight):
    address, port = virtual(number).reals[-1][:2]
    body = f'{{"{VS}:real-server":[{{"address":"{address}","port":{port},"weight":{weight}}}]}}'
    key = f"{urllib.parse.quote(address)},{port}"
    request = (f"PATCH {DATA}{ALL}/virtual-server={name(number)}/real-server={key} HTTP/1.1"
               f"\r\nHost: localhost\r\nAuthorization: {basic(USER)}\r\nContent-Type: {JSON}\r\n"
               f"Content-Length: {len(body)}\r\n\r\n{body}").encode()

    def change():
        connection.sendall(request)
        answer = connection.recv(65536)
        assert answer.startswith(b"HTTP/1.1 204") and answer.endswith(b"\r\n\r\n"), answer
    return change


def block(prepare, client, reader):
    """The median time of some changes, each to a new weight."""
    took = []
    for _ in range(BLOCK):
        weight = next(Changer.weights)
        number = weight * 37 % LARGE
        change = prepare(client, number, weight)
        before = time.perf_counter()
        change()
        took.append(time.perf_counter() - before)
    check_weight(reader, number, weight)
    return statistics.median(took)


def main():
    with tempfile.TemporaryDirectory(prefix="noria-bench.", dir=MEMORY) as folder:
        daemon, _, _ = start(folder, LARGE)
        try:
            port = free_port()
            with daemon.session() as session:
                session.set(settings(f"<enabled>true</enabled><port>{port}</port>")
                            + f'<netconf-server xmlns="{AGENT}"><user><name>{USER}</name>'
                            f"<password>{HASH}</password></user></netconf-server>")
            context = ssl.create_default_context(cafile=daemon.state / "restconf.crt")
            https = context.wrap_socket(socket.create_connection(("127.0.0.1", port)),
                                        server_hostname="localhost")
            reader, ssh = local(daemon), over_ssh(daemon)
            took = in_turn({"RESTCONF": lambda: block(by_restconf, https, reader),
                            "NETCONF over SSH": lambda: block(by_netconf, ssh, reader)},
                           ROUNDS // BLOCK, warm_up=1)
        finally:
            daemon.stop()
    for wire, seconds in took.items():
        print(f"{wire}: {spread(seconds)}")
    conclude("one weight, RESTCONF over NETCONF", Ratio(*took.values()), GOAL)


if __name__ == "__main__":
    main()
