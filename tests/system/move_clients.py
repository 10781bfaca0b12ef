"""The clients that can order a planned move. Each call returns its error message, or None."""

import json
import subprocess

from kit.ansible_modules import ManagedAgent
from kit.nodes import GROUP
from netconf import RpcError
from restconf import JSON, PASSWORD

from plugins.plugin_utils import duty
from plugins.plugin_utils.session import Failure, leaves

MAINTENANCE, HAND_OVER, TAKE_BACK = "maintenance", "hand-over", "take-back"
RESTCONF_PORT = 8443


def by_command(member, kind, force=False, seconds=40):
    done = member.noria("group", kind, *["--force"] * force, "--timeout", str(seconds))
    assert done.status in (0, 1), done
    return " ".join(done.err.split()) if done.status else None


def make_request(kind, force, seconds):
    """The name of the rpc, and its input."""
    given = {"force": force, "wait": seconds}
    if kind == TAKE_BACK:
        return "end-maintenance", given
    return "begin-maintenance", {"hand-over": kind == HAND_OVER, **given}


def by_netconf(member, kind, force=False, seconds=40):
    name, given = make_request(kind, force, seconds)
    with member.session() as session:
        try:
            session.rpc(f'<{name} xmlns="{GROUP}">{leaves(given)}</{name}>')
        except RpcError as error:
            return error.message
    return None


def by_restconf(member, kind, force=False, seconds=40):
    name, given = make_request(kind, force, seconds)
    body = subprocess.check_output(
        [*member.node.prefix, "curl", "-sS", "--noproxy", "*", "--max-time", "90",
         "--cacert", member.state / "restconf.crt",
         "-u", f"admin:{PASSWORD}", "-H", f"Content-Type: {JSON}",
         "-d", json.dumps({"noria-device-group:input": given}),
         f"https://localhost:{RESTCONF_PORT}/restconf/operations/noria-device-group:{name}"])
    errors = json.loads(body or "{}").get("ietf-restconf:errors")
    return errors and errors["error"][0]["error-message"]


def by_collection(member, kind, force=False, seconds=40):
    state = {HAND_OVER: "handed-over", TAKE_BACK: "in-service"}.get(kind, kind)
    with ManagedAgent(member).session() as session:
        try:
            duty.change(session, {"state": state, "reason": "patch", "force": force,
                                  "timeout": seconds}, False)
        except Failure as failure:
            return str(failure)
    return None


CLIENTS = {"command": by_command, "netconf": by_netconf, "restconf": by_restconf,
           "collection": by_collection}
