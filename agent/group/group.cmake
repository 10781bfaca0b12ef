# noria-group: the node's end of a device group's ring. It opens corosync's libraries when it runs.
option(NORIA_GROUP "Build noria-group, without which a node cannot be in a device group" ON)
if(NOT NORIA_GROUP)
  return()
endif()

file(GLOB group_sources CONFIGURE_DEPENDS agent/group/noria-group/*.c)
pkg_check_modules(GROUP_OPENED libcpg libcmap)
if(NOT GROUP_OPENED_FOUND)
  message(FATAL_ERROR "The headers of corosync are missing: install them (tools/packages build), "
                      "or leave device groups out with -DNORIA_GROUP=OFF")
endif()
pkg_check_modules(GROUP_ZLIB REQUIRED IMPORTED_TARGET zlib)
add_executable(noria-group ${group_sources} agent/group/pieces.c base/library.c)
target_link_libraries(noria-group PRIVATE noria_privilege PkgConfig::GROUP_ZLIB)
add_dependencies(noriad noria-group)
install(TARGETS noria-group DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)
