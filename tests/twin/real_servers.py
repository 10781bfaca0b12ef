"""Real servers. Each answers a check by HTTP, and any other request with its name."""

import asyncio

from kinds import JOB, MINOR, SHOP, WEB
from switch import Host

PORTS = {"a": (WEB, SHOP), "b": (WEB, SHOP), "c": (MINOR, JOB)}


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
            self.transport.write(self.server.name.encode())

    def connection_lost(self, _):
        self.server.connections.discard(self.transport)


class RealServer(Host):
    def __init__(self, switch, kind, name):
        super().__init__(switch, f"real-{name}", kind.servers_link, [kind.real(name)], kind)
        self.name, self.listeners, self.connections = name, [], set()
        if kind.method == "nat":
            self.ip(f"route add default via {kind.gateway}")
        elif kind.method == "dr":
            self.ip(f"address add {kind.virtual} dev lo")
        self.start()

    def start(self):
        async def listen():
            self.listeners = [
                await self.loop.create_server(lambda: Answerer(self), port=port, family=self.family)
                for port in PORTS[self.name]]
        self.call(listen())

    def stop(self):
        async def close():
            for one in [*self.listeners, *self.connections]:
                one.close()
        self.call(close())

    def ignore(self, client, whether):
        """Drop the answers to one client, as a firewall would."""
        self.ip(f"route {'add' if whether else 'delete'} blackhole {client}")
