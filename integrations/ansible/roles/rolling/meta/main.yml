galaxy_info:
  author: Noria maintainers
  description: A rolling change of real servers or members
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [all]
