# The child programs that talk to the network for the agent, without rights.
pkg_check_modules(SSH REQUIRED IMPORTED_TARGET libssh)

add_executable(noria-ssh agent/netconf/noria-ssh/main.c agent/netconf/noria-ssh/client.c agent/netconf/noria-ssh/channel.c base/sandbox.c
  base/message.c base/ipc.c)
target_include_directories(noria-ssh PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(noria-ssh PRIVATE PkgConfig::SSH PkgConfig::SECCOMP)
target_compile_definitions(noria-ssh PRIVATE _GNU_SOURCE)
add_dependencies(noriad noria-ssh)
install(TARGETS noria-ssh DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)

file(GLOB snmp_sources CONFIGURE_DEPENDS agent/snmp/noria-snmp/*.c)
add_executable(noria-snmp ${snmp_sources})
target_link_libraries(noria-snmp PRIVATE noria)
add_dependencies(noriad noria-snmp)
install(TARGETS noria-snmp DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)

pkg_check_modules(HTTP REQUIRED IMPORTED_TARGET libmicrohttpd)
set(http_child agent/http/noria-servers/child.c)
add_executable(noria-http agent/metrics/noria-http/main.c agent/metrics/noria-http/server.c agent/metrics/noria-http/request.c
  ${http_child} base/sandbox.c
  base/background.c base/descriptor_limit.c base/message.c base/ipc.c)
target_include_directories(noria-http PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(noria-http PRIVATE PkgConfig::HTTP PkgConfig::SECCOMP)
target_compile_definitions(noria-http PRIVATE _GNU_SOURCE)
add_dependencies(noriad noria-http)
install(TARGETS noria-http DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)

pkg_check_modules(TLS REQUIRED IMPORTED_TARGET gnutls)
file(GLOB restconf_sources CONFIGURE_DEPENDS agent/restconf/noria-restconf/*.c)
add_executable(noria-restconf ${restconf_sources} ${http_child} base/sandbox.c base/descriptor_limit.c base/message.c
  base/ipc.c)
target_include_directories(noria-restconf PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(noria-restconf PRIVATE PkgConfig::HTTP PkgConfig::TLS PkgConfig::SECCOMP)
target_compile_definitions(noria-restconf PRIVATE _GNU_SOURCE)
add_dependencies(noriad noria-restconf)
install(TARGETS noria-restconf DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)
