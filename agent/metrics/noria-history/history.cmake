# noria-history, where RRDtool's library is there to build it with.
pkg_check_modules(RRD QUIET IMPORTED_TARGET librrd zlib)
if(RRD_FOUND)
  file(GLOB history_sources CONFIGURE_DEPENDS agent/metrics/noria-history/*.c)
  add_executable(noria-history ${history_sources} base/checked_text.c base/file.c
    base/hash_table.c base/text.c)
  target_include_directories(noria-history PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(noria-history PRIVATE PkgConfig::RRD)
  target_compile_definitions(noria-history PRIVATE _GNU_SOURCE)
  install(TARGETS noria-history DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)
endif()
