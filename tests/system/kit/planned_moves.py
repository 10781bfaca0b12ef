"""Follow a planned move between the members of a group."""

from netconf import wait_for

# The agent gets another boot's number.
REBOOTED = ["unshare", "--mount", "sh", "-c", 'echo 12345678 >"$0/boot" && '
            'mount --bind "$0/boot" /proc/sys/kernel/random/boot_id && exec "$@"']


def leaf(member, path):
    return member.status().findtext(path)


def wait_for_leaf(member, path, value):
    wait_for(lambda: leaf(member, path) == value, f"{path} to be {value}", pause=0.1)


def share_proxies(alpha, bravo):
    alpha.commit("delete virtual-server web real-server 127.0.0.1:80",
                 *(f"set virtual-server web real-server {one.address}:80"
                   for one in (alpha, bravo)))
    bravo.wait_until("ready", alpha)


def is_back(alpha):
    return (leaf(alpha, "duty"), leaf(alpha, "move/state"), alpha.answerer()) == (
        "in-service", "undone", "alpha")
