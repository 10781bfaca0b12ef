<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
  <!-- An LVM volume group on an empty disk. The commit formats and mounts the logical volume. -->
  <storage xmlns="urn:noria:yang:noria-storage">
    <volume-group>
      <name>data</name>
      <physical-volume><device>/dev/disk/by-id/YOUR-DISK</device></physical-volume>
      <logical-volume>
        <name>files</name>
        <size>20480</size> <!-- MiB -->
        <file-system><type>ext4</type><mount-point>/srv/files</mount-point></file-system>
      </logical-volume>
    </volume-group>
  </storage>
</config>
