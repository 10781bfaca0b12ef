"""The rules of a watched commit, on a pair with real keepalived and real health checks."""

import concurrent.futures
import signal
import time

import pytest
import yaml

from cli import Terminal
from group_sync import call, edit, in_sync
from kit.ansible_modules import ManagedAgent
from kit.group_orders import agree
from kit.nodes import ADDRESS
from kit.pairs import fixture_pair, refusal  # noqa: F401 (a fixture)
from kit.watches import HISTORY, commit, is_on_trial
from netconf import SERVERS, real, server, servers, wait_for

from plugins.plugin_utils import configuration
from plugins.plugin_utils.change import Terms
from plugins.plugin_utils.session import Failure

WRONG_PORT = "set virtual-server web health check port connect-port 81"


@pytest.mark.sanitized
def test_a_wrong_check_is_rolled_back_before_its_server_goes_down(pair):
    alpha, bravo = pair
    alpha.commit("set virtual-server web health delay-loop 1h delay-before-retry 4")
    before = alpha.do("config")
    error = commit(bravo, WRONG_PORT)
    assert "The check port of 127.0.0.1 port 80 fails: connect: Connection refused" in error
    assert "had changed: virtual-server web, check port connect-port." in error
    for member in pair:
        assert member.do("config") == before and " is down" not in member.log()
        assert "Connection refused" in member.do("history", COLUMNS="400")
    assert "ended as rolled-back" in bravo.do("log", "watched")
    assert commit(alpha, "set virtual-server web health check port timeout 2") is None
    assert not is_on_trial(alpha) and not is_on_trial(bravo)
    assert "confirmed" not in alpha.do("log", COLUMNS="400") + bravo.do("log", COLUMNS="400")
    in_sync(*pair)


@pytest.mark.sanitized
def test_a_wrong_script_never_reaches_keepalived(pair):
    alpha, bravo = pair
    alpha.commit("set vrrp script proxy command /usr/bin/true",
                 "set vrrp instance web track-script proxy")
    for words in ("set", "set --member bravo"):
        error = commit(alpha, f"{words} vrrp script proxy command '/usr/bin/pgrep -x haprxy'")
        assert "script proxy ended with exit status 1" in error and "--without" not in error
    assert "to fault" not in alpha.log() + bravo.log()


def test_older_faults_and_new_services_cancel_nothing(pair):
    alpha, _ = pair
    assert commit(alpha, f"set virtual-server new address {ADDRESS}:81 real-server 127.0.0.1:81",
                  "set virtual-server new health retry 0 check port tcp",
                  "set virtual-server web real-server 127.0.0.1:82") is None
    assert commit(alpha, WRONG_PORT, watch=None) is None
    wait_for(lambda: "quorum of web is lost" in alpha.log(), "the outage")
    assert commit(alpha, "set virtual-server web health check port connect-port 83") is None
    assert commit(alpha, "delete virtual-server web health check port connect-port") is None


def test_the_setting_protects_an_unchanged_client(pair):
    alpha, bravo = pair
    alpha.commit("set commit-policy watch true")
    reply = edit(bravo, f'<virtual-servers xmlns="{SERVERS}"><virtual-server><name>web</name>'
                 '<health xmlns="urn:noria:yang:noria-health"><check><name>port</name>'
                 "<connect-port>81</connect-port></check></health></virtual-server>"
                 "</virtual-servers>")
    assert "rolled back" in reply
    bravo.wait_until("ready")
    alpha.wait_until("ready")
    assert "rolled back" in commit(alpha, WRONG_PORT, watch=None)
    watches = alpha.log().count("the watched commit")
    alpha.commit("set virtual-server web description shop real-server 127.0.0.1:80 weight 3")
    assert commit(alpha, WRONG_PORT, watch="false") is None
    assert alpha.log().count("the watched commit") == watches


@pytest.mark.sanitized
def test_a_named_loss_is_refused_until_it_is_accepted(pair):
    alpha, bravo = pair
    alpha.commit("set commit-policy refuse-loss true")
    good = alpha.do("history").splitlines()[-1].split()[0]
    loss, text = "set virtual-server web port 8080", f"{ADDRESS}:80 will no longer be served"
    assert text in commit(bravo, loss, watch=None)
    reply = edit(bravo, f'<virtual-servers xmlns="{SERVERS}"><virtual-server><name>web</name>'
                 "<port>8080</port></virtual-server></virtual-servers>")
    assert text in reply and "in the candidate" in reply
    task = "virtual-server: [{name: web, port: 8080}]"
    with pytest.raises(Failure, match="accept_loss"):
        ManagedAgent(alpha).apply(task)
    alpha.do(*loss.split())
    assert "--accept-loss" in refusal(alpha, "commit", "--yes")
    assert "8080" not in bravo.do("config")
    terminal = Terminal(alpha, "commit")
    terminal.wait_for("Commit? [y/N]")
    terminal.type("y\n")
    wait_for(lambda: "8080" in bravo.do("config"), "the commit", pause=0.2)
    terminal.end()
    assert "no longer be served" in commit(alpha, f"rollback {good}", "delete vrrp", watch=None)
    alpha.commit(f"rollback {good}")
    with ManagedAgent(alpha).session() as session:
        result = configuration.apply(session, yaml.safe_load(task), "merged", None,
                                     Terms(accept_loss=True))
    assert text in " ".join(result["warnings"])
    alpha.do(*"delete virtual-server web".split())
    alpha.do("commit", "--accept-loss")


def test_two_edits_at_once_cannot_make_a_loss_together(pair):
    hosts = ("127.0.0.1", "127.0.0.2")
    pair[0].commit("set commit-policy refuse-loss true")
    for second in pair * 2:
        assert "<ok/>" in edit(pair[0], servers(server("web", "".join(
            real(host, 80, "<weight>1</weight>") for host in hosts))))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            replies = list(pool.map(edit, (pair[0], second), (
                servers(server("web", real(host, 80, "<weight>0</weight>"))) for host in hosts)))
        assert sum("no real server will take" in reply for reply in replies) == 1, replies


def test_a_server_that_an_order_serves_is_guarded_on_each_member(pair):
    alpha, bravo = pair
    alpha.commit("set virtual-server web enabled false", "set commit-policy refuse-loss true")
    alpha.do(*"call virtual-server web serve force true".split())
    wait_for(lambda: "Loss" in bravo.do("configure", text="delete virtual-server web\nvalidate\n"
                                        "discard\n"), "the order's report", pause=0.2)
    assert "rolled back" in commit(bravo, WRONG_PORT)


@pytest.mark.sanitized
def test_watched_commits_take_turns_and_make_one_revision_each(pair):
    def add_servers(member, first):
        return [edit(member, servers(server("web", real(f"127.0.0.{first + number}", 80))))
                for number in range(6)]
    pair[0].commit("set commit-policy watch true")
    before = len(pair[1].do("history").splitlines())
    with concurrent.futures.ThreadPoolExecutor() as pool:
        replies = sum(pool.map(add_servers, pair * 2, (10, 20, 30, 40)), [])
    assert all("<ok/>" in reply for reply in replies), replies
    assert len(pair[1].do("history").splitlines()) == before + len(replies)


def test_the_history_names_what_the_watch_has_not_covered(pair):
    alpha, bravo = pair
    alpha.do(*"set health-engine check-marks first 7000 last 7100".split())
    assert "not watched: health-engine" in alpha.do("commit", "--watch", "--comment", "tuning")
    assert "tuning; not watched: health-engine" in bravo.do("history", COLUMNS="400")
    assert "ended as kept; not watched" in alpha.do("log", "watched", COLUMNS="400")


def test_the_history_names_a_member_that_has_not_answered(pair):
    alpha, bravo = pair
    with concurrent.futures.ThreadPoolExecutor() as pool:
        error = pool.submit(commit, alpha, "set vrrp instance web gratuitous-arp delay 3")
        wait_for(lambda: is_on_trial(bravo), "the trial")
        bravo.process.send_signal(signal.SIGSTOP)
        time.sleep(12)
        bravo.process.send_signal(signal.SIGCONT)
    assert error.result() is None
    assert "not seen: " in alpha.do("history", COLUMNS="400").splitlines()[-1]


def test_the_outcome_needs_no_client_and_a_second_user_waits(pair):
    alpha, bravo = pair
    alpha.do(*"set vrrp instance web gratuitous-arp delay 3".split())
    with alpha.session() as session:
        session.request(f'<commit><watch xmlns="{HISTORY}">true</watch></commit>')
        wait_for(lambda: is_on_trial(bravo), "the trial")
    assert "<ok/>" in call(bravo, "<lock><target><running/></target></lock>")
    bravo.commit("set virtual-server web description second")
    assert "commit by root is kept" in alpha.log() and "delay 3" in bravo.do("config")


def test_a_commit_ends_with_the_agent_that_watches_it(pair):
    alpha, bravo = pair
    with concurrent.futures.ThreadPoolExecutor() as pool:
        pool.submit(commit, alpha, "set vrrp instance web gratuitous-arp delay 3")
        wait_for(lambda: is_on_trial(bravo), "the trial")
        alpha.kill()
    wait_for(lambda: "delay 3" not in bravo.do("config"), "the rollback", 20, pause=0.3)
    assert "delay 3" not in alpha.start().do("config")


def test_a_watched_commit_still_awaits_the_confirmation_that_its_user_wants(pair):
    alpha, bravo = pair
    assert commit(alpha, "set virtual-server web scheduler rr",
                  more="<confirmed/><persist>mine</persist>") is None
    assert is_on_trial(bravo)
    assert commit(bravo, "set virtual-server web scheduler lc",
                  more="<persist-id>mine</persist-id>") is None
    assert not is_on_trial(alpha) and "scheduler lc" in alpha.do("config")


def test_the_checks_of_a_plain_commit_run_at_once(pair):
    alpha, _ = pair
    began = time.monotonic()
    alpha.commit("set virtual-server web health delay-loop 1h", WRONG_PORT)
    alpha.wait_until("not-ready")
    alpha.commit("delete virtual-server web health check port connect-port")
    alpha.wait_until("ready")
    assert time.monotonic() - began < 30


def test_the_command_and_the_collection_ask_for_a_watch(pair):
    alpha, _ = pair
    alpha.commit("set virtual-server web health retry 3")
    with pytest.raises(Failure, match="rolled back"):
        ManagedAgent(alpha).apply("virtual-server: [{name: web, health: {check: "
                                  "[{name: port, connect-port: 81}]}}]", watched=True)
    alpha.do(*WRONG_PORT.split())
    assert "--no-watch" in refusal(alpha, "commit", "--watch")
    alpha.do(*WRONG_PORT.replace("81", "80").split())
    done = alpha.noria("commit", "--watch")
    assert (done.status, done.err) == (0, "")


@pytest.mark.parametrize("terms", [
    pytest.param({"watched": True}, id="watched"),
    pytest.param({"confirm": 60, "watch": 30}, id="confirmed")])
def test_a_slip_fails_its_task_on_a_host_that_comes_late(pair, terms):
    """The second task begins during the first one's trial, and commits while its harm lasts."""
    alpha, bravo = pair
    alpha.commit("set vrrp script proxy command /usr/bin/true interval 1 fall 3 rise 5",
                 "set vrrp instance web track-script proxy weight -60")
    slip = "vrrp: {script: [{name: proxy, command: /usr/bin/false}]}"
    with concurrent.futures.ThreadPoolExecutor() as pool:
        first = pool.submit(ManagedAgent(alpha).apply, slip, **terms)
        wait_for(lambda: first.done() or is_on_trial(bravo), "the trial")
        second = pool.submit(ManagedAgent(bravo).apply, slip, **terms)
    for task in (first, second):
        assert "script proxy" in str(task.exception())
    assert "/usr/bin/false" not in alpha.do("config")


def test_a_commit_that_came_too_early_is_the_repair_later(pair, tmp_path):
    alpha, bravo = pair
    old, new = tmp_path / "old", tmp_path / "new"
    old.touch()
    alpha.commit(f"set vrrp script proxy command '/usr/bin/test -e {old}' interval 1",
                 "set vrrp instance web track-script proxy weight -60")
    move = f"set vrrp script proxy command '/usr/bin/test -e {new}'"
    assert "was rolled back, because" in commit(alpha, move)
    old.rename(new)
    wait_for(lambda: all("script proxy" in str(each.alarms()) for each in pair), "the fault")
    assert commit(bravo, move) is None


def test_a_new_real_server_gets_no_client_before_its_check(pair):
    alpha, _ = pair
    alpha.commit("set virtual-server web health retry 100")
    assert commit(alpha, "set virtual-server web real-server 127.0.0.1:82",
                  "set virtual-server web real-server 127.0.0.2:80") is None
    states = {real.findtext("port"): real.findtext("health/status/state") for real in alpha.read(
        f'<virtual-servers xmlns="{SERVERS}"/>').iter("real-server")}
    assert "not watched: the clients of " in alpha.do("history", COLUMNS="400")
    assert "not seen" not in alpha.do("history", COLUMNS="400")
    assert states == {"80": "up", "82": "unchecked"}
    assert "127.0.0.2 port 80 of web is down" not in alpha.log()
    alpha.do(*"delete virtual-server web health".split())
    assert "port 82 is down, and will get clients" in " ".join(alpha.do("validate").split())


def test_a_commit_is_not_good_while_its_only_real_server_is_silent(pair):
    alpha, _ = pair
    for member in pair:
        member.node.ip("neigh replace 192.0.2.77 lladdr 02:00:00:00:00:77 dev eth0")
    assert "192.0.2.77 port 80 fails" in commit(
        alpha, "delete virtual-server web real-server 127.0.0.1:80",
        "set virtual-server web real-server 192.0.2.77:80",
        "set virtual-server web health timeout 2 retry 3")


def test_the_repair_of_a_weighted_script_goes_through(pair):
    """keepalived keeps the script's failure over the reload, so the instance faults briefly."""
    alpha, _ = pair
    alpha.commit("set vrrp script proxy command /usr/bin/false",
                 "set vrrp instance web track-script proxy weight -60")
    for member in pair:
        wait_for(lambda one=member: "vrrp-tracked-failed" in one.alarms(), "the fault", pause=0.5)
    assert commit(alpha, "set vrrp script proxy command /usr/bin/true",
                  "delete vrrp instance web track-script proxy weight") is None


def test_a_new_real_server_is_not_held_back_if_the_old_ones_take_no_clients(pair):
    alpha, _ = pair
    alpha.commit("set virtual-server web health retry-up 3 delay-before-retry 1m")
    assert commit(alpha, "set virtual-server web real-server 127.0.0.1:80 weight 0",
                  "set virtual-server web real-server 127.0.0.2:80") is None
    assert " down " not in alpha.do("servers", "web")


def test_a_drain_lasts_until_the_deletion_of_its_server_is_final(pair):
    alpha, bravo = pair
    second = "virtual-server web real-server 127.0.0.2:80"
    alpha.commit(f"set {second}")
    alpha.do("drain", "web", "127.0.0.2:80")
    assert "rolled back" in commit(alpha, f"delete {second}", WRONG_PORT)
    agree(pair, {"127.0.0.2": "drain"})
    alpha.do("delete", *second.split())
    alpha.do("commit", "--confirm", "1m")
    alpha.do("commit")
    bravo.commit(f"set {second}")
    agree(pair, {})


def test_two_masters_are_seen_although_the_peers_agent_is_stopped(pair):
    """Each advertisement restarts the other master's timer, so only the quicker one is heard."""
    alpha, bravo = pair
    alpha.commit("set --member bravo vrrp instance web advertise-interval 30")
    bravo.stop()
    alpha.wait_for_present()
    assert "holds an address" in commit(
        alpha, "set vrrp instance web virtual-address 192.0.2.105/24")
