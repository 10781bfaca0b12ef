"""The laws of the plays on a pair, judged by what clients get and what both members show."""

import collections
import re
import time

from at_random_pair_network import FLOW, HALF_CLOSED, IDLE, OFF, RESET, SILENT, STOPPING, UP, WRONG
from at_random_pair_site import DELETED, KEPT, LOST, OPEN
from netconf import RpcError, wait_for
from verdict import Verdict

LAWS = {
    "tables": "both members have the same servers in their tables, with the same weights",
    "choice": "both members choose the same server for a client",
    "checks": "each server has its checks, also a removed one that has clients",
    "row": "the state shows a removed server that has clients, and the configuration does not",
    "commit": "a commit names each removed server that stays, with its connections",
    "connection": "a server keeps its connections, unless a rule ends them",
    "cut": "a removed server that is off or has another role loses its clients, as by force-down",
    "leaves": "a server that stays only for its clients leaves after the last one",
    "drain": "a drain ends exactly when no client is left, and counts what it cuts or moves",
    "new": "new clients reach the servers that should serve, and no other",
    "sticky": "sticky clients and UDP senders leave the backups, and until then the status tells",
    "status": "the status is critical exactly while no server that passes its checks serves",
    "role": "with selects-role, exactly the servers that do not answer are down",
    "reply": "each order succeeds",
}
Breach = collections.namedtuple("Breach", "law service text")

PATIENCE = 30  # seconds for the agents to follow a step
NEW_CLIENTS, KNOCKS, REGULARS = 8, 100, 4  # of a virtual server
# The kernel's mh fills its slots in the order in which the servers were added. That changes the
# choice for about one client in a thousand. A server that only one member has changes it for many.
UNLIKE = 2
LIFETIME = 200  # A drain or a removal cuts after 300 seconds, so the clients hang up before.


def wait_for_laws(judge, patience=PATIENCE):
    """Returns the breaches that last."""
    found = []

    def is_lawful():
        found[:] = judge()
        return not found
    try:
        wait_for(is_lawful, "the laws", patience, pause=0.4)
    except AssertionError:
        if not found:
            raise
    return found


def describe(breach):
    return (f"{breach.service or 'the pair'} breaks the law '{breach.law}', that "
            f"{LAWS[breach.law]}:\n    {breach.text}")


# -- The clients -----------------------------------------------------------------------------------

def ask_anew(site, service, source=None):
    """A short client."""
    connection = site.clients.connect(service.kind, service.port, source, patience=3)
    connection.close()
    return connection.host


def hold(site, service, one, is_half_closed=False):
    """Hold one more connection to a server that serves."""
    for _ in range(200):
        connection = site.clients.connect(service.kind, service.port)
        if connection.host == one.host:
            break
        connection.close()
        assert connection.host != SILENT, f"a new client of {service.name} gets no answer"
    assert connection.host == one.host, f"no client of {service.name} reaches {one.host}"
    if is_half_closed and not service.is_udp:
        connection.half_close()
    service.held.append(connection)
    if service.is_sticky:
        service.regulars[connection.source[0]] = one.host
        service.regulars = dict(list(service.regulars.items())[-REGULARS:])


def release_unbound(site):
    """Hang up the connections of which the rules say nothing, so that no count is in doubt."""
    now = time.monotonic()
    for service in site.services:
        for one in service.servers:
            is_awaited = service.is_udp and service.is_waiting_backup(one) and one.life == UP
            if service.find_fate(one) == OPEN and not is_awaited:
                service.hang_up(service.find_held(one))
        service.hang_up(each for each in service.held if now > each.opened + LIFETIME)


# -- What the members show -------------------------------------------------------------------------

def judge_row(service, one, row, is_configured):
    """Yields the name of each law that the row breaks."""
    has_clients = bool(service.find_held(one)) and service.find_fate(one) == KEPT
    if one.is_removed() and has_clients and (not row or row.enabled or row.cause != one.setting):
        yield "row"
    elif ((has_clients or not one.is_removed())
          and (not row or row.health != ("up" if one.life == UP else "down"))):
        yield "checks"
    if is_configured == (one.setting == DELETED):
        yield "row"
    # The flows of short UDP clients last for minutes, and a drain waits for them.
    if one.order == "drain" and not one.is_removed() and (has_clients or not service.is_udp):
        if not row or row.is_drained == has_clients:
            yield "drain"


def judge_status(service, verdict):
    """Nobody answers the knocks of judge_choices(), so a new master may raise no-replies."""
    own = [each for each in verdict.conditions if each.kind != "no-replies"
           and f"virtual-server[name='{service.name}']" in (each.resource or "")]
    text = f"the conditions are {[(each.status, each.kind, each.text) for each in own]}"
    if any(each.status == "critical" for each in own) == bool(service.find_serving()):
        yield "status", text
    if service.name == "role":
        said = " ".join(f"{each.resource} {each.text}" for each in own
                        if each.kind.endswith("real-server-down"))
        for one in service.reals:
            if one.is_wanted() and (one.host in said) != (one.life in (STOPPING, OFF)):
                yield "role", f"{one.host} is {one.life}, and {text}"


def judge_shown(site):
    for member in site.running:
        rows, configured = site.read(member), site.read_configured(member)
        verdict = Verdict(site.find_session(member))
        for service in site.services:
            for one in service.servers:
                row = rows[service.name].get(one.host)
                for law in judge_row(service, one, row, one.host in configured[service.name]):
                    yield Breach(law, service.name, f"{member.name} shows {row} for {one}, which "
                                                    f"has {service.find_held(one)}")
            for law, text in judge_status(service, verdict):
                yield Breach(law, service.name, f"on {member.name}, {text}")


def judge_commit(said, removed, known):
    """
    `removed` has the pairs of a virtual server and a server. `known` are the connections in the
    table of the member that commits: a standby lacks those of the last seconds.
    """
    for service, one in removed:
        if not (held := service.find_held(one)) or service.find_fate(one) != KEPT:
            continue
        has_count = any(each.kind == IDLE and each.source in known for each in held)
        wanted = f"{re.escape(one.host)} .*stays" + r".* \d+ connection" * has_count
        if not re.search(wanted, said):
            yield Breach("commit", service.name, f"{held} stay, and the commit says {said!r}")


# -- The tables ------------------------------------------------------------------------------------

def must_have_left(service, one):
    """Sticky clients may still return to a server with weight 0, and UDP flows last for minutes."""
    if service.find_fate(one) == LOST:
        return True
    if service.find_held(one) or service.is_udp:
        return False
    return (one.is_removed() or service.is_waiting_backup(one)
            or (not one.weight and not service.is_sticky))


def judge_tables(site):
    tables = {member.name: member.read_table() for member in site.running}
    for service in site.services:
        own = {name: table.get(service.port, {}) for name, table in tables.items()}
        if any(each != own[site.master.name] for each in own.values()):
            yield Breach("tables", service.name, f"the weights are {own}")
        for one in service.servers:
            if must_have_left(service, one) and any(one.host in each for each in own.values()):
                law = "cut" if service.find_held(one) else "leaves"
                yield Breach(law, service.name, f"{one} stays: the weights are {own}")


def judge_choices(site):
    if len(site.running) < 2:
        return
    knocks = {service: [(next(site.clients.addresses), 4000) for _ in range(KNOCKS)]
              for service in site.services if service.find_serving()}
    choices = []
    # The standby is first, since it might get a copy of the master's choice.
    for member in site.find_other(site.master), site.master:
        for service, sources in knocks.items():
            for source in sources:
                member.knock(service.kind, source, service.port)
        choices.append(member.read_connections())
    for service, sources in knocks.items():
        pairs = [tuple(each.get(source) for each in choices) for source in sources]
        unlike = [pair for pair in pairs if pair[0] != pair[1] or not pair[0]]
        if len(unlike) > UNLIKE:
            yield Breach("choice", service.name, f"for {len(unlike)} of {KNOCKS} clients, the "
                                                 f"standby and the master choose {set(unlike)}")


# -- What the clients get --------------------------------------------------------------------------

def find_lawful_answers(service):
    """The floor may keep a server with a wrong answer. It keeps a dead one only if all fail."""
    lawful = {one.host for one in service.find_serving()}
    if service.name == "floor":
        wanted = [one for one in service.reals if one.is_wanted()]
        if not lawful and any(one.life != WRONG for one in wanted):
            lawful = {RESET}
        lawful |= {one.host for one in wanted if one.life == WRONG}
    return lawful


def spares_sticky_clients(site):
    """The kernel can only untie the sticky clients of all servers with weight 0 at once."""
    table = site.master.read_table()
    return any(table[service.port].get(one.host) == 0
               for service in site.services if service.is_sticky for one in service.reals)


def judge_told(site, service, clients):
    """Where a move would cost sessions, it may take the time of a drain. The status says so."""
    verdict = Verdict(site.find_session(site.master))
    if not any(f"[name='{service.name}']" in (each.resource or "") and "backup" in each.text.lower()
               for each in verdict.conditions):
        yield Breach("sticky", service.name, f"a backup keeps {clients}; the status is {verdict}")


def judge_returning(site, service, lawful):
    """A sticky client may return to a server that gets no new clients, but not to a backup."""
    for source, former in service.regulars.items():
        one = next(each for each in service.servers if each.host == former)
        answer = ask_anew(site, service, source)
        if answer in lawful:
            service.regulars[source] = answer
        elif service.is_waiting_backup(one) and answer == former:
            if not (service.is_udp or spares_sticky_clients(site)):
                yield Breach("sticky", service.name, f"{source} still gets the backup {answer}")
            else:
                yield from judge_told(site, service, source)
        elif service.find_fate(one) == LOST or answer != (former if one.life == UP else RESET) or (
                one.life != UP and not one.is_removed()):
            yield Breach("new", service.name, f"{source} returns, and gets {answer} after {one}")


def judge_senders(site, service):
    for one in filter(service.is_waiting_backup, service.backups if service.is_udp else ()):
        service.hang_up(each for each in service.find_held(one) if each.ask(2) != one.host)
        if flows := service.find_held(one):
            yield from judge_told(site, service, flows)


def judge_answers(site):
    for service in site.services:
        if not service.find_serving() and any(one.life == OFF for one in service.reals):
            continue  # The kernel would count an unanswered client for a minute.
        lawful = find_lawful_answers(service)
        for _ in range(NEW_CLIENTS):
            if (answer := ask_anew(site, service)) not in lawful:
                yield Breach("new", service.name, f"a client gets {answer}, not {sorted(lawful)}")
                break
        yield from judge_returning(site, service, lawful)
        yield from judge_senders(site, service)


def judge_cut(service, connection):
    """A client that is cut gets a reset or another server. A half-closed one hears nothing."""
    if connection.kind == HALF_CLOSED:
        is_cut = connection.ask(1) != connection.host
    else:
        is_cut = connection.ask(10) not in (connection.host, SILENT)
    if not is_cut:
        yield Breach("cut", service.name, f"{connection} still hangs on")


def judge_connections(site):
    for service in site.services:
        for one in service.servers:
            for connection in service.find_held(one):
                if (fate := service.find_fate(one)) == LOST:
                    yield from judge_cut(service, connection)
                elif fate == OPEN or (answer := connection.ask(8)) == one.host:
                    continue
                elif connection.kind != HALF_CLOSED or site.farm.stalled < connection.opened:
                    yield Breach("connection", service.name, f"{connection} gets {answer}; {one}")
                service.hang_up([connection])


def judge_wait(service, one, session, cuts):
    """
    The reply to a drain's wait. `cuts` are the clients that the drain's timeout has to end.
    Without a timeout, the wait expires if the server has clients.
    """
    try:
        with session:
            reply = session.reply()
    except RpcError as error:
        if error.app_tag != "still-draining":
            yield Breach("reply", service.name, f"the drain of {one.host}: {error}")
        elif cuts or not (service.find_held(one) or service.is_udp):
            yield Breach("drain", service.name, f"the wait for {one.host} ends with {error}")
        return
    leaf = "flows-moved" if any(each.kind == FLOW for each in cuts) else "connections-cut"
    counted = int((re.findall(rf"{leaf}[^>]*>(\d+)<", reply) or [0])[0])
    is_counted = counted >= len(cuts) if service.is_udp else counted == len(cuts)
    if service.find_held(one) or not is_counted:
        yield Breach("drain", service.name, f"{one.host} has {service.find_held(one)}, and has "
                                            f"lost {cuts}; the reply is {reply}")
        service.hang_up(service.find_held(one))


def judge(site):
    """Wait until the agents have followed a step. Returns all breaches."""
    release_unbound(site)
    found = wait_for_laws(lambda: [*judge_shown(site), *judge_tables(site)])
    patience = 3 if found else PATIENCE  # A play that has failed need not wait again.
    found += wait_for_laws(lambda: judge_answers(site), patience)
    # Each try has other clients, so many tries would hide a fault.
    if list(judge_choices(site)):
        found += judge_choices(site)
    return found + list(judge_connections(site))
