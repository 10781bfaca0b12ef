"""Real servers. Each answers a check by HTTP, and any other request with its name.

In a pair of proxies, the answer is the name of the node whose HAProxy has sent the request.
"""

import asyncio

from kinds import JOB, MINOR, NODES, SHOP, WEB
from switch import Host

PORTS = {"a": (WEB, SHOP), "b": (WEB, SHOP), "c": (MINOR, JOB)}
ASK, SUBSCRIBE = b"?", b"!"  # requests; the second gets another answer at RealServer.speak()


class Answerer(asyncio.Protocol):
    def __init__(self, server):
        self.server, self.transport = server, None

    def connection_made(self, transport):
        self.transport = transport
        self.server.connections.add(transport)

    def data_received(self, data):
        if data.startswith(b"GET"):
            self.transport.write(b"HTTP/1.0 200 OK\r\nContent-Length: 3\r\n\r\nOK\n")
            self.transport.close()
        else:
            if data == SUBSCRIBE:
                self.server.subscribers.add(self)
            self.answer()

    def answer(self):
        source = self.transport.get_extra_info("peername")[0]
        self.transport.write(self.server.proxies.get(source, self.server.name).encode())

    def connection_lost(self, _):
        self.server.connections.discard(self.transport)
        self.server.subscribers.discard(self)


class RealServer(Host):
    def __init__(self, switch, kind, name):
        super().__init__(switch, f"real-{name}", kind.servers_link, [kind.real(name)], kind)
        self.name, self.listeners, self.connections = name, [], set()
        self.subscribers = set()
        self.proxies = {kind.node(number, "inside"): node
                        for number, node in enumerate(NODES, 1) if kind.balances_proxies}
        if kind.method == "nat":
            self.ip(f"route add default via {kind.gateway}")
        elif not kind.has_proxy:
            self.ip(f"address add {kind.virtual} dev lo")
        self.start()

    def start(self, addresses=None):
        async def listen():
            self.listeners = [
                await self.loop.create_server(
                    lambda: Answerer(self), addresses, port, family=self.family)
                for port in PORTS[self.name]]
        self.call(listen())

    def stop(self):
        async def close():
            for one in [*self.listeners, *self.connections]:
                one.close()
        self.call(close())

    def speak(self):
        """Send a message to each client that waits for one."""
        async def send():
            while self.subscribers:
                self.subscribers.pop().answer()
        self.call(send())

    def ignore(self, client, whether):
        """Drop the answers to one client, as a firewall would."""
        self.ip(f"route {'add' if whether else 'delete'} blackhole {client}")
