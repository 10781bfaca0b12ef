argument_specs:
  main:
    short_description: From empty machines to a device group
    description:
      - Installs and starts the agent with a user for Ansible, joins the play's hosts to one group, configures the
        group, and waits until it is well. A second run changes nothing, and accepts the faults from before it.
    options:
      group_install:
        description: Whether to install and start the agent. The default is true unless the connection is NETCONF.
        type: bool
      group_packages:
        description: The packages, which have to be in the machine's sources of APT.
        type: list
        elements: str
        default: [noria, noria-tools, corosync, keepalived]
      group_public_key:
        description: The public key by which C(noria_user) logs in to a new agent. The installation needs it.
        type: str
      group_initial_file:
        description: The file that the agent reads at its first start.
        type: str
        default: /etc/noria/noria.xml
      group_founder:
        description: The host whose group the others join. The default is the play's first host.
        type: str
      group_addresses:
        description: A host's address on each link. The default is the one that Ansible connects to.
        type: list
        elements: str
      group_take:
        description: What holds if a node's configuration differs from the group's; see M(noria.noria.member).
        type: str
        choices: [both, group, node]
      group_config:
        description: Settings to merge, as M(noria.noria.config) takes them. The hosts have to agree on shared ones.
        type: dict
        default: {}
      group_member_config:
        description: Settings that hold on one host alone.
        type: dict
        default: {}
      group_timeout:
        description: Seconds for each wait.
        type: int
        default: 120
