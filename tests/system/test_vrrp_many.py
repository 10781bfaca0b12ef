"""Many VRRP instances move as one, and many addresses cost what their number suggests."""

import pathlib
import re
import subprocess

import pytest
from ncclient import manager
from ncclient.operations import RPCError
from ncclient.xml_ import to_ele

from daemon import SANITIZED, nacm
from kit.access import HASH
from kit.pairs import directors, refusal
from kit.planned_moves import leaf
from move_clients import TAKE_BACK, by_collection
from netconf import RpcError, wait_for
from vrrp import VRRP, action, instance, vrrp

pytestmark = pytest.mark.engine("keepalived")

RULES = f"""<rule-list><name>operator</name><group>operator</group>
  <rule><name>not-b</name><path xmlns:v="{VRRP}">/v:vrrp/v:instance[v:name='b']/v:fail-over</path>
    <access-operations>exec</access-operations><action>deny</action></rule>
  <rule><name>others</name><path xmlns:v="{VRRP}">/v:vrrp/v:instance/v:fail-over</path>
    <access-operations>exec</access-operations><action>permit</action></rule></rule-list>"""


def address(number):
    return f"172.17.{number // 250}.{number % 250 + 1}"


def count_held(member):
    return subprocess.check_output(
        [*member.node.prefix, "ip", "-o", "address", "show", "to", "172.17.0.0/16"],
        text=True).count(": eth")


def wait_until_held(member, other, count):
    wait_for(lambda: (count_held(member), count_held(other)) == (count, 0),
             f"{member.name} to have all addresses", pause=0.3)


def give_instances(alpha, bravo, count):
    """They are on two links, and prefer alpha."""
    lines = alpha.run / "instances.conf"
    lines.write_text("".join(
        f"set vrrp instance i{n} interface eth{n % 2} vrid {n // 2 + 1} "
        f"virtual-address {address(n)}/32\nset --member alpha vrrp instance i{n} priority 150\n"
        for n in range(count)))
    alpha.do("load", str(lines))
    alpha.do("commit")
    wait_until_ready(alpha, bravo, count)


def wait_until_ready(alpha, bravo, count):
    wait_until_held(alpha, bravo, count)
    wait_for(lambda: alpha.noria("group").status == 0, "a ready standby", pause=0.5)


def list_orders(daemon):
    with daemon.session() as session:
        return session.get("vrrp/instance/order/kind")


@pytest.fixture(name="members")
def fixture_members(tmp_path):
    with directors(tmp_path, links=2) as members:
        yield members


@pytest.mark.parametrize("count", [6, 400])
def test_a_fail_over_of_all_instances_is_one_move(members, count):
    """The advertisements of 400 instances overflow a socket's default buffer."""
    alpha, bravo = members
    give_instances(alpha, bravo, count)
    assert alpha.do("fail-over").count("has the addresses now") == count
    assert (leaf(alpha, "move/state"), leaf(alpha, "move/instance")) == ("done", None)
    wait_until_held(bravo, alpha, count)
    assert alpha.do("resume").count("takes part in VRRP again") == count
    assert re.findall(r"the (\S+) by root is moving", alpha.log()) == ["fail-over", "take-back"]
    wait_until_ready(alpha, bravo, count)
    alpha.do("fail-over")
    assert by_collection(alpha, "maintenance") is None
    assert by_collection(alpha, TAKE_BACK) is None and not list_orders(alpha)
    wait_until_held(alpha, bravo, count)


def test_one_instance_without_a_taker_keeps_all_instances(members):
    alpha, bravo = members
    give_instances(alpha, bravo, 4)
    alpha.commit("set --member bravo vrrp instance i3 enabled false")
    assert "i3" in refusal(alpha, "fail-over")
    assert not list_orders(alpha) and "is moving" not in alpha.log()
    bravo.stop()  # Its keepalived goes on, so only the move itself shows that i3 has no taker.
    alpha.wait_for_present()
    assert "is undone: the VRRP instance i3" in refusal(alpha, "fail-over")
    assert not list_orders(alpha)
    wait_until_held(alpha, bravo, 4)


def test_a_further_instance_must_exist_and_be_permitted(daemon_factory):
    def fail_over(*names):
        further = "".join(f"<further-instance>{name}</further-instance>" for name in names)
        return action(f"<fail-over><until-resume/>{further}</fail-over>", "a")

    daemon = daemon_factory(start=False, null="all")
    group = "<group><name>operator</name><user-name>operator</user-name></group>"
    user = f"<user><name>operator</name><password>{HASH}</password></user>"
    daemon.config.write_text(daemon.default_configuration(user) + nacm(group, RULES))
    with daemon.start().session() as root:
        root.set(vrrp("".join(
            instance(name, vrid=n + 1, address=address(n), more="<enabled>false</enabled>")
            for n, name in enumerate("abc"))))
        with pytest.raises(RpcError, match="no VRRP instance d "):
            root.rpc(fail_over("b", "d"))
    with manager.connect(host="127.0.0.1", port=daemon.ssh_port, hostkey_verify=False, timeout=120,
                         username="operator", password="secret", allow_agent=False,
                         look_for_keys=False) as client:
        with pytest.raises(RPCError) as denied:
            client.dispatch(to_ele(fail_over("c", "b")))
        assert denied.value.tag == "access-denied" and not list_orders(daemon)
        client.dispatch(to_ele(fail_over("c", "a", "c")))
    daemon.kill()
    assert list_orders(daemon.start()) == ["fail-over"] * 2


def test_a_burst_of_changes_asks_for_few_dumps(members):
    """keepalived's dump has all instances, so one for each change would grow by the square."""
    alpha, bravo = members
    give_instances(alpha, bravo, 100)
    status = pathlib.Path(f"/proc/{int((bravo.run / 'vrrp' / 'vrrp.pid').read_text())}/io")

    def count_written():
        return int(re.search(r"wchar: (\d+)", status.read_text())[1])

    before = count_written()
    alpha.kill_keepalived()
    wait_for(lambda: bravo.log().count("from backup to master") >= 100, "the takeover", pause=0.3)
    assert count_written() - before < 10 << 20, "a dump and its record have 0.3 MiB"


@pytest.mark.skipif(SANITIZED, reason="the memory is the sanitizer's")
def test_a_preview_copies_an_instance_once_for_each_member(members):
    """A copy for each address took 786 MiB."""
    alpha, bravo = members
    give_instances(alpha, bravo, 1)
    alpha.commit(*(f"set vrrp instance i0 excluded-address {address(n)}" for n in range(1, 500)))
    status = pathlib.Path(f"/proc/{alpha.process.pid}/status").read_text(encoding="ascii")
    assert int(re.search(r"VmHWM:\s*(\d+) kB", status)[1]) < 100 << 10
    wait_until_held(alpha, bravo, 500)


def test_a_move_repeats_the_checks_of_the_virtual_servers_that_it_takes_along(members):
    """The instance i1 is in the sync group of i0, and i2 stays."""
    alpha, bravo = members

    def last_runs():
        with bravo.session() as session:
            return session.get("virtual-servers/virtual-server/real-server/health/status/check/"
                               "last-run")

    def checked_again_by(*command):
        before = last_runs()
        alpha.do(*command)
        return [old != new for old, new in zip(before, last_runs(), strict=True)]

    for member in members:
        member.start_service()
    give_instances(alpha, bravo, 3)
    alpha.commit("set vrrp sync-group both member i0", "set vrrp sync-group both member i1",
                 *(f"set virtual-server s{n} address {address(n)}:80 real-server 127.0.0.{n + 1}:80"
                   for n in range(4)),
                 *(f"set virtual-server s{n} health delay-loop 1h warmup 1s check port tcp"
                   for n in range(4)))
    wait_for(lambda: len(last_runs()) == 4, "the first checks")
    wait_until_ready(alpha, bravo, 3)
    assert checked_again_by("fail-over", "i0") == [True, True, False, False]
    alpha.do("resume")
    wait_until_ready(alpha, bravo, 3)
    assert checked_again_by("group", "maintenance") == [True] * 4
