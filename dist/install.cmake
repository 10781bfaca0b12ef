# What 'cmake --install' puts where.
install(TARGETS noriad DESTINATION ${CMAKE_INSTALL_SBINDIR})
file(GLOB modules CONFIGURE_DEPENDS yang/*.yang)
file(GLOB payloads CONFIGURE_DEPENDS examples/netconf/*.xml)
foreach(engine ${left_out_engines})
  list(FILTER modules EXCLUDE REGEX "/noria-${engine}\\.yang$")
  list(FILTER payloads EXCLUDE REGEX "/${engine}[a-z-]*\\.xml$")
endforeach()
install(FILES ${payloads} DESTINATION ${CMAKE_INSTALL_DATADIR}/noria/examples/netconf)
install(FILES ${modules} DESTINATION ${CMAKE_INSTALL_DATADIR}/noria/yang)
install(FILES ${CMAKE_BINARY_DIR}/mibs/NORIA-MIB.txt DESTINATION ${CMAKE_INSTALL_DATADIR}/snmp/mibs)
install(FILES dist/noriad.8 DESTINATION ${CMAKE_INSTALL_MANDIR}/man8)

# The unit has the lines that its engines need, each engine's unit.conf.
noria_engine_files(fragments unit.conf ${engines})
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${fragments})
foreach(fragment ${fragments})
  file(READ ${fragment} lines)
  string(APPEND ENGINE_LINES "\n${lines}")
endforeach()
configure_file(dist/noriad.service.in ${CMAKE_BINARY_DIR}/noriad.service @ONLY)
configure_file(dist/noria-commands.service.in ${CMAKE_BINARY_DIR}/noria-commands.service @ONLY)
configure_file(dist/noria-commands.socket ${CMAKE_BINARY_DIR}/noria-commands.socket COPYONLY)
configure_file(dist/noria-shutdown.service ${CMAKE_BINARY_DIR}/noria-shutdown.service COPYONLY)
configure_file(dist/noria-notice.service ${CMAKE_BINARY_DIR}/noria-notice.service COPYONLY)
install(FILES ${CMAKE_BINARY_DIR}/noriad.service ${CMAKE_BINARY_DIR}/noria-commands.service
  ${CMAKE_BINARY_DIR}/noria-commands.socket ${CMAKE_BINARY_DIR}/noria-shutdown.service
  ${CMAKE_BINARY_DIR}/noria-notice.service DESTINATION lib/systemd/system)

# Install a file of dist/ in a folder below /etc, unless the operator already has that file.
function(noria_install_setting source folder name permissions)
  set(folder ${CMAKE_INSTALL_FULL_SYSCONFDIR}/${folder})
  install(CODE "
    if(NOT EXISTS \"\$ENV{DESTDIR}${folder}/${name}\")
      file(INSTALL DESTINATION \"${folder}\" RENAME ${name} PERMISSIONS ${permissions}
           FILES \"${CMAKE_SOURCE_DIR}/dist/${source}\")
    endif()")
endfunction()

# It may hold a user's keys.
noria_install_setting(noria.xml noria noria.xml "OWNER_READ OWNER_WRITE")
noria_install_setting(needrestart.conf needrestart/conf.d noria.conf
  "OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ")
install(FILES dist/modprobe.conf DESTINATION lib/modprobe.d RENAME 0-0-noria.conf)

# Each Munin plugin is one file, so it gets a copy of the code that several of them share.
foreach(part limit read)
  file(READ integrations/munin/${part}.pl code)
  string(TOUPPER ${part} name)
  string(STRIP "${code}" NORIA_MUNIN_${name})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS integrations/munin/${part}.pl)
endforeach()

# Where Debian's munin-node looks for plugins.
file(GLOB plugins CONFIGURE_DEPENDS integrations/munin/*.in)
noria_engine_files(engine_plugins munin/*.in ${engines})
foreach(source ${plugins} ${engine_plugins})
  get_filename_component(plugin ${source} NAME_WE)
  configure_file(${source} ${CMAKE_BINARY_DIR}/munin/${plugin} @ONLY
    FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
  install(PROGRAMS ${CMAKE_BINARY_DIR}/munin/${plugin} DESTINATION ${CMAKE_INSTALL_DATADIR}/munin/plugins)
endforeach()

install(PROGRAMS integrations/munin/noria_ DESTINATION ${CMAKE_INSTALL_DATADIR}/munin/plugins)

# Where Ansible looks for collections. ansible-galaxy lists one by its galaxy.yml.
install(DIRECTORY integrations/ansible/
  DESTINATION ${CMAKE_INSTALL_DATADIR}/ansible/collections/ansible_collections/noria/noria
  REGEX "/integrations/ansible/(collections|backup|inventory\\.yml)$" EXCLUDE
  PATTERN __pycache__ EXCLUDE PATTERN "*.tar.gz" EXCLUDE)

# Alert rules for Prometheus, and a dashboard for Grafana.
install(FILES integrations/prometheus/rules.yml integrations/prometheus/dashboard.json
  DESTINATION ${CMAKE_INSTALL_DATADIR}/noria/prometheus)

# A template for Zabbix, and commands for Nagios and Icinga.
foreach(file zabbix/noria.yaml nagios/noria.cfg nagios/noria.conf)
  get_filename_component(folder ${file} DIRECTORY)
  configure_file(integrations/${file}.in ${CMAKE_BINARY_DIR}/${file} @ONLY)
  install(FILES ${CMAKE_BINARY_DIR}/${file} DESTINATION ${CMAKE_INSTALL_DATADIR}/noria/${folder})
endforeach()

# Where pacemaker and Heartbeat look for agents. The name by which it is called is the agent's.
foreach(agent virtual-server vrrp)
  noria_install_agent(agent.py ${ocf_destination}/resource.d/noria ${agent})
endforeach()
noria_install_agent(heartbeat ${CMAKE_INSTALL_FULL_SYSCONFDIR}/ha.d/resource.d noria)
