<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
  <!-- A DRBD volume on an empty disk of each node. After the commit, make one node primary. -->
  <volumes xmlns="urn:noria:yang:noria-volume">
    <resource>
      <name>web</name>
      <node><name>alpha</name><address>10.0.0.1</address><port>7788</port></node>
      <node><name>bravo</name><address>10.0.0.2</address><port>7788</port></node>
      <net-options>
        <protocol>C</protocol>
        <verify-alg>sha256</verify-alg>
      </net-options>
      <volume>
        <number>0</number>
        <minor>0</minor>
        <disk>/dev/vg0/web</disk>
        <verify-interval>168</verify-interval> <!-- hours -->
        <file-system>
          <type>ext4</type>
          <mount-point>/srv/web</mount-point>
          <create>true</create>
        </file-system>
      </volume>
    </resource>
  </volumes>
</config>
