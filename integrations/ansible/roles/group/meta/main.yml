galaxy_info:
  author: Noria maintainers
  description: From empty machines to a device group
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [all]
