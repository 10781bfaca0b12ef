# What the command and the status page share: the node's status as they read it, and all tables.
pkg_check_modules(NORIA_VIEW REQUIRED IMPORTED_TARGET libyang>=2.1)
file(GLOB view_sources CONFIGURE_DEPENDS view/*.c)
noria_engine_files(engine_views status/view.c ${all_engines})
add_library(noria_view STATIC ${view_sources} ${engine_views}
  ${CMAKE_BINARY_DIR}/registry/view_registry.c base/clock.c)
target_include_directories(noria_view PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(noria_view PUBLIC PkgConfig::NORIA_VIEW)
target_compile_definitions(noria_view PUBLIC _GNU_SOURCE)
