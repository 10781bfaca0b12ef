<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
  <!-- A Slurm pool of 40 nodes. Send it to the controller, whose host name is node-1. -->
  <compute-pool xmlns="urn:noria:yang:noria-compute">
    <cluster-name>lab</cluster-name>
    <controller><name>node-1</name><address>10.0.0.1</address></controller>
    <node>
      <name>n[1-40]</name>
      <address>10.0.2.[1-40]</address>
      <cpus>16</cpus>
      <memory>63488</memory> <!-- MiB -->
    </node>
    <partition><name>all</name><nodes>ALL</nodes><default>true</default></partition>
  </compute-pool>
</config>
