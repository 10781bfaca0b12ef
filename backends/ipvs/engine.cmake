# Opened while the agent runs (base/library.h), so only its headers are needed here.
pkg_check_modules(NFTNL REQUIRED libnftnl)

add_executable(noria-guard backends/ipvs/noria-guard/main.c)
target_link_libraries(noria-guard PRIVATE noria_privilege)
add_dependencies(noriad noria-guard)
install(TARGETS noria-guard DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)
