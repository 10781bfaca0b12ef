"""The steps of the plays on a pair. A new kind is a function, and a row in a table below.

A step returns its text, or None if it finds nothing to act on. No step takes the last server that
works, except beside the floor.
"""

import contextlib
import copy
import dataclasses

from at_random_pair_laws import judge_wait
from at_random_pair_network import OFF, STOPPING, UP, WRONG
from at_random_pair_site import DELETED, DISABLED, ENABLED, KEPT
from netconf import RpcError

FORCE = "<force>true</force>"
SHORT_WAIT = 6  # seconds: twice the time after which a drain moves UDP senders


@dataclasses.dataclass
class Round:
    """The member that gets the commands of a round, and what is judged after its commit."""
    site: object
    member: object
    removed: list = dataclasses.field(default_factory=list)  # (virtual server, server)
    waits: list = dataclasses.field(default_factory=list)  # generators of breaches


def keeps_serving(service, chosen, **changes):
    """Whether a server that works is left after these changes of the chosen servers."""
    trial = copy.copy(service)
    trial.reals, trial.backups = ([dataclasses.replace(one, **changes) if one in chosen else one
                                   for one in pool] for pool in (service.reals, service.backups))
    return bool(trial.find_serving())


def pick(draw, service, candidates, **changes):
    """A server that the others can spare. One with clients is likelier."""
    spare = [one for one in candidates if keeps_serving(service, [one], **changes)]
    weights = [4 if service.find_held(one) else 1 for one in spare]
    return draw.choices(spare, weights)[0] if spare else None


def find_enabled(servers):
    return [one for one in servers if one.setting == ENABLED]


def find_staying(service):
    """The removed servers that stay for their clients."""
    return [one for one in service.servers if one.is_removed() and service.find_held(one)
            and service.find_fate(one) == KEPT]


# -- Steps of one virtual server -------------------------------------------------------------------

def remove(draw, now, service, candidates, setting):
    if one := pick(draw, service, candidates, setting=setting):
        now.site.remove(service, one, setting)
        now.removed.append((service, one))
    return one and f"{one.host} is {setting}"


def delete(draw, now, service):
    return remove(draw, now, service, find_enabled(service.servers), DELETED)


def disable(draw, now, service):
    return remove(draw, now, service, find_enabled(service.reals), DISABLED)


def add(draw, now, service):
    """The operator also resumes the server, in case an order has outlasted the removal."""
    def resume_quietly():
        with contextlib.suppress(RpcError):
            now.site.order(now.member, service, one, "resume")

    if not (removed := [each for each in service.servers if each.is_removed()]):
        return None
    now.site.add(service, one := draw.choice(removed))
    if not one.is_backup:
        now.site.after_commit.append(resume_quietly)
    return f"{one.host} is added or enabled"


def set_weight_0(draw, now, service):
    if one := pick(draw, service, [each for each in find_enabled(service.servers) if each.weight],
                   weight=0):
        now.site.set_weight(service, one, 0)
    return one and f"{one.host} gets the weight 0"


def restore_weight(draw, now, service):
    if one := pick(draw, service, [each for each in find_enabled(service.servers)
                                   if not each.weight], weight=1):
        now.site.set_weight(service, one, draw.choice((1, 1, 2)))
    return one and f"{one.host} gets the weight {one.weight}"


def start_drain(now, service, one, has_timeout=False):
    """The reply is judged at the end of the round, so that the waits overlap."""
    held = service.find_held(one)
    wait = SHORT_WAIT if (held or service.is_udp) and not has_timeout else 30
    session, one.order = now.member.session(), "drain"
    content = f"{FORCE}<wait>{wait}</wait>" + "<timeout>4</timeout>" * has_timeout
    session.request(now.site.make_action(service, one, "drain", content))
    now.waits.append(await_drain(service, one, session, held if has_timeout else []))
    return f"{one.host} is drained{' for 4 s' * has_timeout}, with a wait"


def await_drain(service, one, session, cuts):
    for connection in cuts:
        service.held.remove(connection)
    yield from judge_wait(service, one, session, cuts)
    for connection in cuts:
        connection.close()


def drain(draw, now, service):
    """A removed server takes a drain, too."""
    candidates = [one for one in find_enabled(service.servers) + find_staying(service)
                  if not one.is_backup and not one.order and one.life == UP
                  and service.find_fate(one) == KEPT]
    one = pick(draw, service, candidates, order="drain")
    return one and start_drain(now, service, one, has_timeout=draw.random() < 0.3)


def force_down(draw, now, service):
    if one := pick(draw, service, [each for each in find_staying(service) if not each.is_backup]):
        now.site.order(now.member, service, one, "force-down")
    return one and f"the removed {one.host} is forced down"


def resume(draw, now, service):
    if not (ordered := [one for one in find_enabled(service.reals) if one.order]):
        return None
    now.site.order(now.member, service, one := draw.choice(ordered), "resume")
    return f"{one.host} is resumed"


def list_failures(service):
    return (STOPPING, OFF, WRONG) if service.name in ("floor", "role") else (STOPPING, OFF)


def fail(draw, now, service, candidates=None):
    life = draw.choice(list_failures(service))
    candidates = service.servers if candidates is None else candidates
    if one := pick(draw, service, [each for each in candidates if each.life not in (life, OFF)],
                   life=life):
        now.site.set_life(one, life)
    return one and f"{one.host} is {life}"


def fail_removed(draw, now, service):
    return fail(draw, now, service, find_staying(service))


def fail_reals(draw, now, service):
    """All real servers fail, beside a backup pool or a floor."""
    working = [one for one in service.reals if one.life == UP and not one.is_removed()]
    if not working or not (service.name == "floor" or keeps_serving(service, working, life=OFF)):
        return None
    for one in working:
        now.site.set_life(one, draw.choice(list_failures(service)))
    return ", ".join(f"{one.host} is {one.life}" for one in working)


def recover(draw, now, service):
    if not (failed := [one for one in service.servers if one.life != UP]):
        return None
    now.site.set_life(one := draw.choice(failed), UP)
    return f"{one.host} is up"


def recover_reals(_draw, now, service):
    if any(not one.is_backup for one in service.find_serving()):
        return None
    failed = [one for one in service.reals if one.life != UP]
    for one in failed:
        now.site.set_life(one, UP)
    return failed and "all real servers are up"


def lose_last_client(draw, _now, service):
    serving = service.find_serving()
    if not (staying := [one for one in service.servers
                        if one not in serving and service.find_held(one)]):
        return None
    service.hang_up(service.find_held(one := draw.choice(staying)))
    return f"the clients of {one.host} hang up"


SERVICE_STEPS = {delete: 6, disable: 3, add: 5, set_weight_0: 5, restore_weight: 4, drain: 5,
                 force_down: 3, resume: 5, fail: 3, fail_removed: 10, fail_reals: 8, recover: 5,
                 recover_reals: 30, lose_last_client: 3}


# -- Steps of the directors ------------------------------------------------------------------------

def end_outages(site):
    """A member is not ready while only failed servers serve. Returns the virtual servers."""
    failed = [service for service in site.services if not service.find_serving()]
    for service in failed:
        for one in service.reals:
            site.set_life(one, UP)
    site.wait_until_ready()
    return failed


def is_whole(site):
    return len(site.running) == 2


def patch(draw, site):
    """A maintenance of the only member in service would be refused."""
    if not is_whole(site) or site.master is not site.members[0]:
        return None
    site.patch(member := draw.choice(site.members))
    return f"{member.name} is patched"


def move(_draw, site):
    if not is_whole(site):
        return None
    site.move()
    return f"the addresses move to {site.master.name}"


def lose_power(draw, site):
    """The member stays off for the next round, and so misses a commit."""
    if not is_whole(site) or site.master is not site.members[0]:
        return None
    site.switch_off(member := draw.choice((site.master, *site.members)))
    return f"{member.name} loses its power"


def boot(_draw, site):
    if is_whole(site):
        return None
    site.boot(member := site.find_other(site.master))
    return f"{member.name} boots"


DIRECTOR_STEPS = {patch: 3, move: 1, lose_power: 3, boot: 1}
