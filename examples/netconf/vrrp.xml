<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
  <!-- The VIP of virtual-server.xml and the real servers' gateway fail over together. -->
  <vrrp xmlns="urn:noria:yang:noria-vrrp">
    <instance>
      <name>web</name>
      <interface>eth0</interface>
      <virtual-router-id>51</virtual-router-id>
      <advertise-interval>100</advertise-interval> <!-- centiseconds -->
      <track-readiness>true</track-readiness>
      <keep-connections>eth1</keep-connections>
      <virtual-address>
        <address>192.0.2.80</address>
        <prefix-length>24</prefix-length>
      </virtual-address>
      <virtual-address>
        <address>198.51.100.1</address>
        <prefix-length>24</prefix-length>
        <interface>eth1</interface>
      </virtual-address>
    </instance>
  </vrrp>
</config>
