# Opened while the agent runs (base/library.h), so only their headers are needed here.
pkg_check_modules(OPENED REQUIRED libcurl libpq libmariadb)

add_executable(noria-checks backends/health/noria-checks/main.c backends/health/noria-checks/runner.c)
target_link_libraries(noria-checks PRIVATE noria)
add_dependencies(noriad noria-checks)
install(TARGETS noria-checks DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)
