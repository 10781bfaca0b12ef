"""The cluster's programs in a guest: a resource that leaves traces, and a fence agent.

Both are short shell scripts, as programs are slow to start there. They reach the drill by files in
its folder. A guest caches the host's files but not its listings, so they look at names alone.
"""

from pathlib import Path

from world import Node

RUNNING = "/run/drill."  # with the name of a service, in a guest: it runs there

METADATA = """echo '<resource-agent name="{name}"><version>1.0</version><parameters>{parameters}
</parameters><actions><action name="monitor" timeout="120" interval="3600"/></actions>
</resource-agent>'"""

# A service has the name of its resource, unless a parameter says otherwise. Like a mount, it cannot
# stop while its user runs.
RESOURCE_AGENT = """#!/bin/sh
name=${{OCF_RESOURCE_INSTANCE%:*}}
service=${{OCF_RESKEY_service:-$name}}
case $1 in
start)
    : >"{running}$service"
    : >"{folder}/runs/$service.{number}"
    set -- "{folder}/runs/$service".*
    [ -z "$OCF_RESKEY_CRM_meta_clone_max" ] || set -- one
    echo "start $name $#" >>"{folder}/logs/traces.{number}" ;;
stop)
    if [ -e "{running}$OCF_RESKEY_user" ]; then
        echo "busy $name 0" >>"{folder}/logs/traces.{number}"
        exit 1
    fi
    [ "$service" = "$name" ] || sleep 1
    rm -f "{running}$service" "{folder}/runs/$service.{number}"
    echo "stop $name 0" >>"{folder}/logs/traces.{number}" ;;
monitor) [ -e "{running}$service" ] || exit 7 ;;
meta-data) {metadata} ;;
*) exit 3 ;;
esac
"""

FENCE_AGENT = """#!/bin/sh
while IFS== read -r key value; do
    case $key in action) action=$value ;; nodename) node=${{value#node-}} ;; esac
done
case $action in
off | reboot)
    : >"{folder}/fence.$node"
    while ls "{folder}" | grep -qx "fence.$node"; do sleep 1; done ;;
metadata) {metadata} ;;
esac
"""


def metadata(name: str, *parameters: str) -> str:
    return METADATA.format(name=name, parameters="".join(
        f'<parameter name="{one}"><content type="string"/></parameter>' for one in parameters))


class Traces:
    """What the resources have written on all nodes."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.read_lines: dict[int, int] = {}
        (folder / "runs").mkdir()

    def install(self, node: Node) -> None:
        node.machine.put("/usr/lib/ocf/resource.d/drill/trace", RESOURCE_AGENT.format(
            folder=self.folder, number=node.number, running=RUNNING,
            metadata=metadata("trace", "colour", "service", "user")), 0o755)
        node.machine.put("/usr/sbin/fence_drill", FENCE_AGENT.format(
            folder=self.folder, metadata=metadata("fence_drill", "plug")), 0o755)

    def news(self, node: Node) -> list[tuple[str, str, int]]:
        """Since the last call: each action, its resource, and on how many nodes that then ran.

        A clone counts once.
        """
        file = self.folder / "logs" / f"traces.{node.number}"
        lines = file.read_text().split("\n")[:-1] if file.exists() else []
        first, self.read_lines[node.number] = self.read_lines.get(node.number, 0), len(lines)
        return [(action, name, int(count)) for action, name, count in map(str.split, lines[first:])]

    def end_all(self, node: Node) -> None:
        """The node is off."""
        for file in (self.folder / "runs").glob(f"*.{node.number}"):
            file.unlink()

    def fence_request(self, node: Node) -> Path:
        """A file that exists while a fence agent waits for the node to be switched off."""
        return self.folder / f"fence.{node.number}"
