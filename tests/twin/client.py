"""The client, and what it suffers.

README.md describes the sorts of its connections.
"""

import asyncio
import collections
import dataclasses
import socket
import time

from farm import reset
from kinds import WEB
from real_servers import ASK, SUBSCRIBE
from switch import Host
from waiting import need

PAUSE = 0.1  # seconds between new connections
LATE = 0.95  # seconds; TCP repeats a SYN after one
SLOW = 0.1  # seconds
# Seconds without a failure that end an outage. While one of two real servers is dead, a shorter
# series of successes comes by chance.
RECOVERED = 1.45
EACH = 8  # connections of each sort
LAST_ANSWER = 20  # seconds for the last request of a kept connection; TCP may have backed off
MESSAGE = 8  # seconds for a server's message; TCP sends it six times by then


@dataclasses.dataclass
class Kept:
    """A connection that stays open through an event."""

    sort: str
    real: str
    task: asyncio.Task


class Client(Host):
    def __init__(self, switch, kind):
        super().__init__(switch, "client", "outside", [
            kind.client, kind.other_client, *kind.returning_clients, *kind.sticky_clients], kind)
        self.port = WEB
        self.failures = []  # when the failed new connections began
        self.slow = []  # when the slow ones began and ended
        self.last_served = 0
        self.pausing = False  # while True, the client opens no new connections
        self.renewing = False
        self.draining = None  # the name of the node in maintenance, which sticky clients may leave
        self.kept, self.ending, self.tasks = [], asyncio.Event(), set()
        self.loop.call_soon_threadsafe(self.launch, self.keep_trying())

    def launch(self, coroutine):
        task = self.loop.create_task(coroutine)
        self.tasks.add(task)  # the loop has only a weak reference
        task.add_done_callback(self.tasks.discard)
        return task

    async def ask(self, connection, request=ASK):
        """The name of the real server that answers."""
        await self.loop.sock_sendall(connection, request)
        if not (answer := await self.loop.sock_recv(connection, 16)):
            raise ConnectionResetError
        return answer.decode()

    async def connect(self, source, port, seconds, request=ASK):
        """A connection that has had its first answer, and its real server; or None."""
        connection = socket.socket(self.family)
        connection.setblocking(False)
        connection.bind((source, 0))
        try:
            async with asyncio.timeout(seconds):
                await self.loop.sock_connect(connection, (self.kind.virtual, port))
                return connection, await self.ask(connection, request)
        except OSError:
            reset(connection)
            return None

    async def try_once(self):
        began = time.monotonic()
        if opened := await self.connect(self.kind.client, self.port, LATE):
            reset(opened[0])
            self.last_served = max(self.last_served, began)
            if time.monotonic() > began + SLOW:
                self.slow.append((began, time.monotonic()))
        else:
            self.failures.append(began)

    async def keep_trying(self):
        while True:
            if not self.pausing:
                self.launch(self.try_once())
            await asyncio.sleep(PAUSE)

    async def use(self, connection, sort, ending):
        """Keep a connection until it is released; whether it has lasted."""
        try:
            if sort in ("idle", "waiting"):
                await ending.wait()
            if sort == "waiting":  # a packet of the client would let a director find it again
                async with asyncio.timeout(MESSAGE):
                    return bool(await self.loop.sock_recv(connection, 16))
            while not ending.is_set():
                await asyncio.sleep(0.5)
                await self.ask(connection)
            return bool(await self.ask(connection))
        except OSError:
            return False
        finally:
            reset(connection)

    async def renew(self, delay):
        """Keep one connection after the other for a second each; whether all have lasted."""
        await asyncio.sleep(delay)
        while self.renewing:
            opened = await self.connect(self.kind.client, self.port, LATE)
            await asyncio.sleep(1)
            if opened:
                try:
                    await self.ask(opened[0])
                except OSError:
                    return False
                finally:
                    reset(opened[0])
        return True

    def keep_renewing(self):
        """Have young connections at each moment of an event."""
        async def begin():
            self.renewing = True
            self.kept += [Kept("renewed", "", self.launch(self.renew(number / EACH)))
                          for number in range(EACH)]
        self.call(begin())

    async def come_back(self, source, real):
        """Whether a client gets the same real server again at the event's end."""
        await self.ending.wait()
        if opened := await self.connect(source, self.port, LAST_ANSWER):
            reset(opened[0])
        return bool(opened) and opened[1] == real

    def visit(self):
        """Let the returning clients connect and leave. They overlap, so that wlc spreads them."""
        async def visit_all():
            opened = {source: await self.connect(source, self.port, 10)
                      for source in self.kind.returning_clients}
            need(all(opened.values()), "a returning client cannot connect")
            for source, (connection, real) in opened.items():
                reset(connection)
                self.kept.append(Kept("returning", real, self.launch(self.come_back(source, real))))
        self.call(visit_all())

    def choose_way(self, _number):
        """The source address and the port of one of a sort's connections."""
        return self.kind.client, self.port

    def open(self, sort):
        async def open_all():
            request = SUBSCRIBE if sort == "waiting" else ASK
            opened = await asyncio.gather(*(self.connect(*self.choose_way(number), 30, request)
                                            for number in range(EACH)))
            self.kept += [Kept(sort, real, self.launch(self.use(connection, sort, self.ending)))
                          for connection, real in filter(None, opened)]
            return all(opened)
        need(self.call(open_all()), f"the client cannot open its {sort} connections")

    def count_open(self, real):
        return sum(one.real == real and not one.task.done() for one in self.kept)

    def release(self):
        """Let the open connections have their last answer, and end. The renewed ones go on."""
        async def end():
            self.ending.set()
            self.ending = asyncio.Event()
        self.call(end())

    def close_all(self, stopped):
        """After release(): the lost connections by sort, except those of stopped real servers."""
        async def close():
            self.renewing = False
            lasted, hanging = await asyncio.wait([one.task for one in self.kept],
                                                 timeout=LAST_ANSWER)
            lost = collections.Counter(
                one.sort for one in self.kept
                if one.real not in stopped and not (one.task in lasted and one.task.result()))
            for task in hanging:
                task.cancel()
            self.kept = []
            return dict(lost)
        return self.call(close())

    def other_is_answered(self, port, seconds):
        """Try once from the second address."""
        opened = self.call(self.connect(self.kind.other_client, port, seconds))
        if opened:
            reset(opened[0])
        return bool(opened)

    def is_served(self, seconds=1):
        """Whether all new connections of the last seconds were answered."""
        return self.last_served > max([time.monotonic() - LATE,
                                       *(one + LATE + seconds for one in self.failures[-20:])])

    def find_outages(self, since, moves):
        """The beginnings and ends of the times in which new connections failed, all or a share.

        While nobody has the address, the former master may queue a SYN, and pass it on after the
        move. Whether the answer then arrives is chance, so such a wait counts as a failure, too.
        """
        waited = [began for began, ended in list(self.slow)
                  if any(began < move < ended + SLOW for move in moves)]
        found = []
        for moment in sorted(one for one in [*self.failures, *waited] if one > since):
            if found and moment - found[-1][1] < RECOVERED:
                found[-1][1] = moment + PAUSE
            else:
                found.append([moment, moment + PAUSE])
        return found
