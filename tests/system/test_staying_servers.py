"""A server that stays for its connections stays on both directors of a pair, whichever boots."""

import pytest

from at_random_pair_laws import describe, hold, judge
from at_random_pair_network import STOPPING, UP
from at_random_pair_site import DELETED, Site

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]


def check_laws(site):
    """Among them: equal tables, equal choices of mh, and an answer on each held connection."""
    if found := judge(site):
        pytest.fail("\n".join(map(describe, found)), pytrace=False)


def hold_idle(site, service, one):
    for _ in range(3):
        hold(site, service, one)


def find_idle_hosts(member):
    return {host for weights in member.read_table().values()
            for host, weight in weights.items() if not weight}


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    """Two real servers and a backup hold idle connections. The pool's real servers have failed."""
    with Site(tmp_path, ("web", "pool")) as site:
        site.start()
        web, pool = site.services
        for one in pool.reals:
            site.set_life(one, STOPPING)
        check_laws(site)
        for service, one in ((web, web.reals[0]), (web, web.reals[1]), (pool, pool.backups[0])):
            hold_idle(site, service, one)
        yield site


def set_aside(site):
    """Give each of the three another reason to get no new clients. Returns their hosts."""
    web, pool = site.services
    site.set_weight(web, web.reals[0], 0)
    site.remove(web, web.reals[1], DELETED)
    site.commit(site.master)
    for one in pool.reals:
        site.set_life(one, UP)
    return {web.reals[0].host, web.reals[1].host, pool.backups[0].host}


def check_end(site, hosts):
    """Both members have kept the servers, and let them go after their last clients."""
    check_laws(site)
    assert [len(service.held) for service in site.services] == [6, 3]
    assert list(map(find_idle_hosts, site.members)) == [hosts, hosts]
    for service in site.services:
        service.hang_up(service.held)
    check_laws(site)
    assert list(map(find_idle_hosts, site.members)) == [set(), set()]


def test_staying_servers_keep_their_clients_while_both_directors_are_patched(site):
    hosts = set_aside(site)
    for member in reversed(site.members):
        site.patch(member)
    check_end(site, hosts)


def test_staying_servers_reach_a_director_that_was_off_during_the_commit(site):
    """Alpha returns as master, so its table has to be whole before it takes the addresses."""
    alpha = site.master
    site.switch_off(alpha)
    hosts = set_aside(site)
    site.boot(alpha)
    check_end(site, hosts)


def test_staying_servers_outlast_the_master_after_a_boot_of_the_standby(site):
    alpha, bravo = site.members
    hosts = set_aside(site)
    site.switch_off(bravo)
    site.boot(bravo)
    check_laws(site)
    site.switch_off(alpha)
    check_laws(site)
    site.boot(alpha)
    check_end(site, hosts)


def test_staying_servers_include_a_backup_with_only_a_half_closed_client(tmp_path):
    with Site(tmp_path, ("pool", "sticky")) as site:
        site.start()
        reals = [one for service in site.services for one in service.reals]
        for one in reals:
            site.set_life(one, STOPPING)
        check_laws(site)
        for service in site.services:
            hold(site, service, service.backups[0], is_half_closed=True)
        for one in reals:
            site.set_life(one, UP)
        check_laws(site)
