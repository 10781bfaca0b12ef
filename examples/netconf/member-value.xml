<config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
  <!-- In a device group, make alpha the preferred master of vrrp.xml. The others keep 100. -->
  <group-sync xmlns="urn:noria:yang:noria-group-sync">
    <member-value>
      <!-- The path begins with the module's name, and needs no XML prefix. -->
      <path>/noria-vrrp:vrrp/instance[name='web']/priority</path>
      <member>alpha</member>
      <value>150</value>
    </member-value>
  </group-sync>
</config>
