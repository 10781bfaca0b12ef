<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
  <!-- A load balancer with NAT and two real servers. The node needs IP forwarding. -->
  <virtual-servers xmlns="urn:noria:yang:noria-virtual-server">
    <virtual-server>
      <name>web</name>
      <address>192.0.2.80</address>
      <port>80</port>
      <scheduler>mh</scheduler>
      <scheduler-flags>port</scheduler-flags>
      <forwarding-method>nat</forwarding-method>
      <real-server><address>198.51.100.11</address><port>80</port></real-server>
      <real-server><address>198.51.100.12</address><port>80</port><weight>2</weight></real-server>
    </virtual-server>
  </virtual-servers>
</config>
