namespace: noria
name: noria
version: 1.5.0
readme: README.md
authors:
  - Noria maintainers
description: Configure and operate Noria's load balancers and clusters by NETCONF
repository: https://noria.invalid/noria
license:
  - Apache-2.0
tags: [networking, linux, netconf, ipvs]
# 'collections' links to this folder, so that the playbooks here need no installation.
build_ignore: [collections, backup, inventory.yml, "*.tar.gz"]
