"""The manual of the module 'order'. Its code is in ../action."""

DOCUMENTATION = r"""
module: order
author: Noria maintainers
version_added: 1.0.0
short_description: Drain, force or resume real servers
description:
  - Gives an order on a real server, on all of a virtual server, on a host in all virtual
    servers, or on all servers with a tag. The configuration stays, so C(resume) brings back the
    former weight.
  - Each of these targets has its own orders, and a server is out while any order keeps it out.
    The task reports a change if its target lacked the order, whatever other orders hold.
  - C(resume) ends only the orders of its target, and warns of those that still hold.
  - The node needs Noria 0.9.0 or later.
  - In a device group the order holds on all members, and the task waits for all that are present.
options:
  order:
    description: The order. A host takes only C(drain) and C(resume), a tag also C(override-weight).
    type: str
    choices: [drain, resume, force-down, force-up, override-weight]
    required: true
  virtual_server:
    description: The virtual server. Without it, the order is for a host or a tag.
    type: str
  address:
    description: The real server's address, or C(ADDRESS:PORT). Without it, all real servers.
    type: str
  port:
    description: The real server's port, if the virtual server has the address more than once.
    type: str
  tag:
    description:
      - In place of I(virtual_server) and I(address), all real and sorry servers with this tag.
      - The order lasts until the tag's C(resume), and covers servers that get the tag later.
      - With I(wait=false), C(drain) takes a tag that no server has yet. With a wait, it fails.
    type: str
    version_added: 1.4.0
  reason:
    description:
      - Why, for others to read. Without it, the reason is C(by Ansible).
      - C(resume) with I(tag) and a reason ends only the orders with exactly that reason.
    type: str
  only_own:
    description:
      - For C(drain) and C(resume) of a host or a tag. Leave the target's orders alone if their
        reason is not I(reason).
      - C(resume) does not end such an order. I(cut) does not shorten it, but lets the task succeed
        with a warning after I(timeout).
    type: bool
    default: false
    version_added: 1.5.0
  wait:
    description: Whether C(drain) waits until no connection is left.
    type: bool
    default: true
  wait_for:
    description: Whether C(drain) also waits for idle clients that persistence ties to the server.
    type: str
    choices: [connections, persistence]
    default: connections
  timeout:
    description: Seconds after which a wait fails. The order that holds then stays.
    type: int
    default: 300
  cut:
    description:
      - Have the node cut off the connections that C(drain) has left after I(timeout).
      - If the host or the tag drains already, that drain keeps its reason.
      - A server's own drain counts before that of its host or tag, and keeps its own time limit.
    type: bool
    default: false
  force:
    description: Let C(drain) take the last working server of a virtual server that has several.
    type: bool
    default: false
    version_added: 1.4.0
  keep_serving:
    description:
      - Refuse to take out the last working server, also by C(force-down), and also in a virtual
        server that has no other.
      - The node decides that when it gets the order, so check mode does not foresee a refusal.
    type: bool
    default: false
  wait_for_health:
    description:
      - Before C(resume), wait until the servers have passed their health checks anew. A server
        that another order keeps out is not waited for.
      - With C(selects-role), a server in another role need not pass, but has to answer.
    type: bool
    default: false
  weight:
    description: The weight for C(override-weight).
    type: int
  duration:
    description: Seconds after which C(force-down), C(force-up) or C(override-weight) ends.
    type: int
"""

EXAMPLES = r"""
- name: Drain a host in all virtual servers, and wait ten minutes at most
  noria.noria.order:
    order: drain
    address: 198.51.100.11
    reason: new kernel
    timeout: 600

- name: Bring it back when it passes its checks
  noria.noria.order:
    order: resume
    address: 198.51.100.11
    wait_for_health: true

- name: Give the canaries few clients, in all virtual servers
  noria.noria.order:
    order: override-weight
    tag: canary
    weight: 1

- name: Keep the next release out of service, before any server has its tag
  noria.noria.order:
    order: drain
    tag: green
    wait: false

- name: Give one real server few clients for an hour
  noria.noria.order:
    order: override-weight
    virtual_server: web
    address: 198.51.100.12:80
    weight: 1
    duration: 3600
"""

RETURN = r"""
real_servers:
  description:
    - The real servers on each member, each with the order that is now in force.
    - For a host, its checked sorry servers are listed too, with the status C(sorry). For a tag,
      all tagged sorry servers are.
  returned: success
  type: list
  elements: dict
  sample:
    - {member: lb1, virtual_server: web, address: 10.0.0.1, port: 80, status: withdrawn,
       order: drain, owner: ansible, reason: new kernel}
host_reason:
  description: The reason of the host's drain that holds now, whatever orders its real servers have.
  returned: success
  type: str
lacking_members:
  description: Members that have not got the order. They get it when they return.
  returned: success
  type: list
  elements: str
"""
