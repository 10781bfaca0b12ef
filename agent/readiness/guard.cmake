add_executable(noria-guard agent/readiness/noria-guard/main.c agent/readiness/noria-guard/beacons.c
  base/sandbox.c)
target_link_libraries(noria-guard PRIVATE noria_privilege PkgConfig::SECCOMP)
add_dependencies(noriad noria-guard)
install(TARGETS noria-guard DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)
