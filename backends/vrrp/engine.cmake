add_executable(noria-log backends/vrrp/noria-log/main.c)
add_dependencies(noriad noria-log)
install(TARGETS noria-log DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)
