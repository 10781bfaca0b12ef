<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
  <!-- Ask each real server of virtual-server.xml for a page. -->
  <virtual-servers xmlns="urn:noria:yang:noria-virtual-server">
    <virtual-server>
      <name>web</name>
      <health xmlns="urn:noria:yang:noria-health">
        <delay-loop>2</delay-loop> <!-- seconds -->
        <timeout>1</timeout>
        <check>
          <name>page</name>
          <http>
            <virtual-host>www.example</virtual-host>
            <url><path>/health</path><regex>^OK</regex></url>
          </http>
        </check>
      </health>
    </virtual-server>
  </virtual-servers>
</config>
