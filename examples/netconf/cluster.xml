<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
  <!-- A pacemaker cluster of two nodes, with two links. -->
  <cluster xmlns="urn:noria:yang:noria-cluster">
    <name>shop</name>
    <!-- Make the key by: head -c 128 /dev/urandom | base64 -w0 -->
    <totem><key>YOUR-KEY</key></totem>
    <quorum><two-node>true</two-node></quorum>
    <node>
      <name>node-1</name>
      <id>1</id>
      <link><number>0</number><address>10.0.0.1</address></link>
      <link><number>1</number><address>10.0.1.1</address></link>
    </node>
    <node>
      <name>node-2</name>
      <id>2</id>
      <link><number>0</number><address>10.0.0.2</address></link>
      <link><number>1</number><address>10.0.1.2</address></link>
    </node>
  </cluster>
</config>
