# The nodes of a fleet. Copy it to inventory.yml and put your own in.
all:
  children:
    directors:
      hosts:
        lb1.example.net:
        lb2.example.net:
      vars:
        # The modules of ansible.netcommon need this connection. For noria.noria alone, any
        # connection will do: then leave out this line, the next two, and ansible_password.
        ansible_connection: ansible.netcommon.netconf
        ansible_network_os: noria
        ansible_port: 830
        ansible_user: ansible
        ansible_ssh_private_key_file: ~/.ssh/id_ed25519
        # The ncclient of Debian 13 cannot read a key without one: this is the key's, if it has one.
        ansible_password: ""
