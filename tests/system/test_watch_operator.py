"""The operator outranks a watch: its limits, its end, and the requests that wait for it."""

import concurrent.futures
import contextlib
import json
import re
import signal
import socket
import subprocess
import time

import pytest

import cli
from daemon import USER, free_port
from kit.ansible_modules import ManagedAgent as Play
from kit.pairs import fixture_pair  # noqa: F401 (a fixture)
from kit.watches import (SLOW_SCRIPT, SOON, commit, error_of,  # noqa: F401 (fixtures)
                         find_way_back, fixture_node, fixture_started, is_on_trial)
from netconf import real, server, servers, wait_for
from restconf import DATA, JSON, REAL, VS, WEB, basic

GROUP = "urn:noria:yang:noria-device-group"


def set_weight(weight):
    return ("<edit-config><target><running/></target><config>"
            + servers(server("web", real("10.0.0.1", 80, f"<weight>{weight}</weight>")))
            + "</config></edit-config>")


def leave_by_socket(node):
    with node.session() as session:
        session.request(set_weight(9))
        time.sleep(0.3)


def leave_by_restconf(node):
    with node.client() as client:
        client.connection.request("PATCH", DATA + REAL, json.dumps(
            {f"{VS}:real-server": [{"weight": 9}]}),
            {"Authorization": basic("admin"), "Content-Type": JSON})
        time.sleep(0.3)


def leave_by_program(node, *command):
    """Kill the client's program, and keep its input open."""
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        base = "urn:ietf:params:xml:ns:netconf:base:1.0"
        client.stdin.write(
            f'<hello xmlns="{base}"><capabilities><capability>urn:ietf:params:netconf:base:1.0'
            f'</capability></capabilities></hello>]]>]]><rpc xmlns="{base}" message-id="1">'
            f"{set_weight(9)}</rpc>]]>]]>".encode())
        client.stdin.flush()
        client.stdout.read1()
        time.sleep(0.5)
        client.kill()


def leave_by_ssh(node):
    leave_by_program(node, *node.ssh.split(), "-p", str(node.ssh_port), f"{USER}@127.0.0.1", "-s",
                     "netconf")


def leave_by_subsystem(node):
    leave_by_program(node, cli.NORIA, "--socket", node.socket, "--subsystem")


@pytest.mark.sanitized
@pytest.mark.parametrize("leave", [leave_by_socket, leave_by_restconf, leave_by_ssh,
                                   leave_by_subsystem])
def test_watch_drops_the_request_of_a_client_that_has_gone(node, leave):
    with node.watching() as watched, node.session() as later:
        leave(node)
        later.request("<lock><target><running/></target></lock>")
        time.sleep(0.2)
        node.do("commit --cancel")
        assert "cancelled" in error_of(watched)
        later.reply()
    assert node.weight() == "3"


def test_watch_still_serves_a_client_that_has_only_ended_its_input(node):
    with node.watching(), node.session() as waiting:
        waiting.request(set_weight(9))
        waiting.socket.shutdown(socket.SHUT_WR)
        time.sleep(0.3)
        node.do("commit --cancel")
        waiting.reply()
    assert node.weight() == "9"


@pytest.mark.sanitized
@pytest.mark.threads
def test_watch_keeps_the_order_of_the_waiting_requests(node):
    with node.watching() as watched, contextlib.ExitStack() as stack:
        waiting = [stack.enter_context(node.session()) for _ in range(6)]
        for weight, session in enumerate(waiting, 4):
            session.request(set_weight(weight))
            time.sleep(0.1)
        began = time.monotonic()
        node.do("commit --no-watch")
        assert time.monotonic() - began < SOON
        for session in (watched, *waiting):
            session.reply()
    revisions = [line.split()[0] for line in node.do("history").splitlines()[-6:-1]]
    assert [re.search(r"^-.* weight (\d)", node.do(f"compare {number}"), re.M)[1]
            for number in revisions] == list("45678")
    assert node.weight() == "9"
    assert "not seen" in node.log()


@pytest.mark.sanitized
@pytest.mark.threads
def test_watch_adds_no_later_edit_to_a_commit_that_waits(node):
    with concurrent.futures.ThreadPoolExecutor() as pool, node.session() as waiting:
        pool.submit(cli.noria, node, "--private", "configure", text="set virtual-server slow "
                    "health check page timeout 60 http url /\ncommit --watch\n")
        wait_for(lambda: "<watched>" in node.state_of_commit(), "the watch")
        waiting.edit(servers(server("web", real("10.0.0.1", 80, "<weight>9</weight>"))))
        with node.session() as gone:
            gone.request("<commit/>")
            time.sleep(0.3)
        time.sleep(0.3)
        waiting.request("<commit/>")
        time.sleep(0.3)
        node.do("set virtual-server web description half-done")
        node.do("commit --cancel")
        waiting.reply()
    assert node.weight() == "9" and "half-done" not in node.do("config")
    rest = node.do("compare")
    assert "half-done" in rest and "weight" not in rest and "page" not in rest


def test_watch_ends_at_the_limit_of_a_confirmed_commit(node):
    began = time.monotonic()
    with node.watching("<confirmed/><confirm-timeout>2</confirm-timeout>") as watched:
        assert "time for a confirmation ran out" in error_of(watched)
    assert 2 <= time.monotonic() - began < SOON and "page" not in node.do("config")


def test_watch_uses_up_the_time_of_a_confirmed_commit(node):
    with node.watching("<confirmed/><confirm-timeout>5</confirm-timeout>") as watched:
        began = time.monotonic()
        time.sleep(3)
        while True:  # An earlier test may have left a connection.
            with contextlib.suppress(OSError), node.silent.accept()[0] as check:
                check.recv(999)
                check.sendall(b"HTTP/1.0 200 OK\r\n\r\n")
            if "<watched>" not in node.state_of_commit():
                break
            node.silent.settimeout(0.2)
        watched.reply()
        wait_for(lambda: "page" not in node.do("config"), "the rollback", pause=0.1)
    assert time.monotonic() - began < 7


def test_watch_is_cancelled_by_a_user_with_a_rule(node):
    def cancel():
        return cli.noria(node, "-H", f"{USER}@127.0.0.1:{node.ssh_port}", "commit", "--cancel",
                         NORIA_SSH=node.ssh)
    with node.watching() as watched:
        done = cancel()
        assert done.status == 0, done
        assert "cancelled" in error_of(watched)
    assert "commit by root is rolled-back: It was cancelled" in node.log()
    node.do("set virtual-server web description tried")
    node.do("commit --confirm 1m")
    assert "only that user" in " ".join(cancel().err.split())
    node.do("commit --cancel")


def test_watch_ends_by_the_operator_of_another_member(pair):
    alpha, bravo = pair
    alpha.commit(*SLOW_SCRIPT)
    for words, is_kept in (("--cancel", False), ("--no-watch", True)):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            error = pool.submit(commit, alpha, "set vrrp script proxy command '/usr/bin/test -d /'")
            wait_for(lambda: is_on_trial(bravo), "the trial")
            bravo.do("commit", words)
            assert (error.result(SOON) is None) == is_kept
        assert ("test -d" in alpha.do("config")) == is_kept
    assert "not seen: " in bravo.do("history", COLUMNS="400")


def test_watch_that_is_ended_takes_no_election_for_harm(pair):
    alpha, bravo = pair
    with concurrent.futures.ThreadPoolExecutor() as pool:
        error = pool.submit(commit, alpha, "set vrrp instance web vrid 15 advertise-interval 2s")
        wait_for(lambda: is_on_trial(bravo), "the trial")
        wait_for(lambda: "unserved" in alpha.noria("group").out, "the election")
        bravo.do("commit", "--no-watch")
        assert error.result(SOON) is None
    assert "virtual-router-id 15" in alpha.do("config")


def test_watch_leaves_a_playbook_the_time_to_confirm(pair):
    alpha, _ = pair
    Play(alpha).apply("virtual-servers: {virtual-server: [{name: web, forwarding-method: tun}]}",
                      watched=True, confirm=24, watch=12, status="warning")
    assert "forwarding-method tun" in alpha.do("config") and not is_on_trial(alpha)


def test_watch_of_a_playbook_is_cancelled_in_spite_of_its_lock(pair):
    alpha, bravo = pair
    alpha.commit(*SLOW_SCRIPT)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for member in pair:
            task = pool.submit(Play(alpha).apply, "vrrp: {script: [{name: proxy, command: "
                               "/usr/bin/test -d /}]}", watched=True)
            wait_for(lambda: is_on_trial(bravo), "the trial")
            member.do("commit", "--cancel")
            assert "cancelled" in str(task.exception(SOON))
            wait_for(lambda: not any(map(is_on_trial, pair)), "the rollback")
    assert "test -d" not in bravo.do("config")


def test_watch_drops_the_request_of_a_forwarded_client_that_has_gone(pair):
    alpha, bravo = pair
    alpha.commit(*SLOW_SCRIPT)
    with concurrent.futures.ThreadPoolExecutor() as pool, bravo.session() as later:
        error = pool.submit(commit, alpha, "set vrrp script proxy command '/usr/bin/test -d /'")
        wait_for(lambda: is_on_trial(bravo), "the trial")
        with alpha.session() as gone:
            gone.rpc(f'<forward-session xmlns="{GROUP}"><member>bravo</member></forward-session>')
            gone.request(set_weight(9))
            time.sleep(0.3)
        later.request("<lock><target><running/></target></lock>")
        time.sleep(0.3)
        alpha.do("commit", "--cancel")
        assert "cancelled" in error.result(SOON)
        later.reply()
    assert "weight 9" not in bravo.do("config")


def test_watch_awaits_no_recovery_against_the_operator(pair):
    """The real servers die during the watch, so the rollback does not help."""
    alpha, bravo = pair
    alpha.commit(*SLOW_SCRIPT)
    for member, words in ((bravo, "--cancel"), (alpha, "--no-watch")):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            error = pool.submit(commit, alpha, "set vrrp script proxy command '/usr/bin/test -d /'")
            wait_for(lambda: is_on_trial(bravo), "the trial")
            bravo.stop_service()
            wait_for(lambda: not is_on_trial(bravo), "the rollback")
            assert not concurrent.futures.wait([error], 1).done
            member.do("commit", words)
            assert "was rolled back" in error.result(SOON)
        bravo.start_service()
        bravo.wait_until("ready")


def test_watch_keeps_no_commit_before_each_member_has_answered(pair):
    alpha, bravo = pair
    alpha.commit("set virtual-server web health delay-before-retry 100ms")
    for port in range(81, 84):
        assert "on bravo" in commit(
            alpha, f"set --member bravo virtual-server web health check port connect-port {port}")
    # A silent member holds up a watch that has seen all else, so a cancel still acts.
    with concurrent.futures.ThreadPoolExecutor() as pool, alpha.session() as operator:
        error = pool.submit(commit, alpha,
                            "set --member alpha vrrp instance web gratuitous-arp delay 3")
        wait_for(lambda: all(map(is_on_trial, pair)), "the trial")
        time.sleep(0.3)  # for its first reports
        bravo.process.send_signal(signal.SIGSTOP)
        time.sleep(6)  # The watch takes under 5 s, and then waits 5 s for the answers.
        operator.request("<cancel-commit/>")
        time.sleep(0.2)
        bravo.process.send_signal(signal.SIGCONT)
        assert "cancelled" in str(error.result())


@pytest.fixture(name="four")
def fixture_four(node):
    """Four real servers that are up. They listen on one port, and those in `moved` on a second."""
    old, new = free_port(), free_port()
    with contextlib.ExitStack() as stack:
        def listen(number, port):
            return stack.enter_context(socket.create_server((f"127.0.0.{number}", port)))
        listeners = [listen(number, old) for number in range(1, 5)]
        for number in range(1, 5):
            node.do("set virtual-server shop address 192.0.2.3:80 "
                    f"real-server 127.0.0.{number}:{old}")
        node.do("set virtual-server shop health delay-loop 1h delay-before-retry 300ms retry 0 "
                "check port tcp")
        node.do("commit")
        wait_for(lambda: node.do("servers shop").count(" up ") >= 4, "the checks", pause=0.1)
        yield listeners, lambda number: listen(number, new), new


@pytest.mark.sanitized
@pytest.mark.parametrize("moved, dead, is_kept", [
    (1, 0, False), (2, 0, False), (3, 0, True), (1, 3, True), (2, 1, True), (1, 1, False)])
def test_watch_rolls_back_a_check_that_half_of_the_living_servers_fail(node, four, moved, dead,
                                                                       is_kept):
    listeners, move, port = four
    for number in range(1, moved + 1):
        move(number)
    for listener in listeners[4 - dead:]:
        listener.close()
    node.do(f"set virtual-server shop health check port connect-port {port}")
    downs = node.log().count(" is down")
    done = cli.noria(node, "commit", "--watch")
    assert (done.status == 0) == is_kept, done
    assert is_kept or "fails: connect" in " ".join(done.err.split())
    assert is_kept or dead or node.log().count(" is down") == downs


def test_watch_refuses_no_loss_of_a_service_that_serves_nobody(node, four):
    listeners, _, _ = four
    node.do("set commit-policy refuse-loss true")
    node.do("set virtual-server shop health delay-loop 200ms")
    node.do("commit")
    for listener in listeners[1:]:
        listener.close()
    wait_for(lambda: cli.noria(node, "servers", "shop").out.count(" down ") == 3, "it", pause=0.1)
    node.do("set virtual-server shop health enabled false")
    assert "Loss" in node.do("validate")
    listeners[0].close()
    wait_for(lambda: "Loss" not in node.do("validate"), "the outage", 10, pause=0.2)
    node.do("discard")
    node.do("set virtual-server shop sorry-server 127.0.0.9:80")
    node.do("commit")
    node.do("delete virtual-server shop sorry-server 127.0.0.9:80")
    assert "sorry servers serve its clients now" in " ".join(cli.noria(node, "commit").err.split())


def test_watch_refuses_no_repair_of_an_instance_without_a_master(pair):
    alpha, bravo = pair
    alpha.commit("set vrrp instance web interface eht0", "set commit-policy refuse-loss true")
    wait_for(lambda: "Loss" not in bravo.do(
        "configure", text="set vrrp instance web interface eth0\nvalidate\ndiscard\n"),
        "the outage", 20, pause=0.3)
    bravo.commit("set vrrp instance web interface eth0")


def test_watch_keeps_an_accepted_switch_to_the_sorry_server(node, four):
    node.do("set virtual-server shop sorry-server 127.0.0.9:80")
    node.do("commit")
    for listener in four[0]:
        node.do("set virtual-server shop real-server %s:%d weight 0" % listener.getsockname())
    node.do(find_way_back(cli.noria(node, "commit", "--watch").err))
    node.do("commit --watch --accept-loss")
    assert "weight 0" in node.do("config")


def test_watch_tells_restconf_a_way_past_a_loss_that_works(node):
    node.do("set commit-policy refuse-loss true")
    node.do("commit")
    with node.client() as client:
        assert "accept-loss=true" in client.ask("DELETE", DATA + WEB).error["error-message"]
        assert client.ask("DELETE", f"{DATA}{WEB}?accept-loss=true").status == 204


def test_watch_is_not_turned_off_silently_by_a_file(node, tmp_path):
    (tmp_path / "old").write_text(node.do("config"))
    node.do("set commit-policy watch true")
    node.do("commit")
    assert "commit-policy watch true" in node.do(f"load --replace {tmp_path}/old")
