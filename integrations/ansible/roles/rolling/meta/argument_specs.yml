argument_specs:
  main:
    short_description: A rolling change of real servers or members
    description:
      - Takes the play's host out of service, runs your tasks, and brings it back. The play needs C(serial) of 1.
      - A new fault ends the play. A host whose tasks fail stays out of service, until a later run succeeds.
    options:
      rolling_tasks:
        description: The file with your tasks, beside the playbook or with its whole path.
        type: str
        required: true
      rolling_directors:
        description:
          - The hosts of the inventory that have the play's hosts as real servers. Of a device group, one is enough.
          - Without directors, the play's hosts are members of a device group.
        type: list
        elements: str
        default: []
      rolling_address:
        description: The host's address as a real server, or a list of its addresses. The default is C(ansible_host).
        type: list
        elements: str
      rolling_tag:
        description: In place of C(rolling_address), the tag of the host's real servers and sorry servers.
        type: str
      rolling_reason:
        description: The reason of the order. Orders with another reason stay, such as a weight or a colleague's drain.
        type: str
        default: rolling change by Ansible
      rolling_drain_timeout:
        description: Seconds to wait for connections or services to leave.
        type: int
        default: 300
      rolling_cut:
        description:
          - Cut off the connections that a real server has left after C(rolling_drain_timeout), and go on.
          - A drain that has another reason is not cut, but the play goes on.
        type: bool
        default: false
      rolling_timeout:
        description: Seconds to wait for the health checks and for the status after your tasks.
        type: int
        default: 300
      rolling_hold:
        description: Seconds for which no new fault may appear before the next host.
        type: int
        default: 2
