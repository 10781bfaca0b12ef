# Fuzzers: a program for each file (tools/fuzz runs them).
if(left_out_engines)
  message(FATAL_ERROR "The fuzzers need all engines; these are left out: ${left_out_engines}")
endif()
file(GLOB fuzzers CONFIGURE_DEPENDS *.c)
add_custom_target(fuzzers)
foreach(source ${fuzzers})
  get_filename_component(name ${source} NAME_WE)
  add_executable(fuzz_${name} ${source})
  target_link_libraries(fuzz_${name} PRIVATE noria_import)
  add_dependencies(fuzzers fuzz_${name})
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  target_compile_options(fuzz_${name} PRIVATE -Wno-unused-function)
  target_compile_definitions(fuzz_${name} PRIVATE
    NORIA_TEST_YANG_DIRS="${CMAKE_SOURCE_DIR}/yang:${CMAKE_SOURCE_DIR}/tests/yang:${NORIA_STANDARD_YANG_DIRS}")
endforeach()

# This one plays the agent to noria-http.
target_sources(fuzz_order PRIVATE ${CMAKE_SOURCE_DIR}/agent/metrics/noria-http/server.c
  ${CMAKE_SOURCE_DIR}/agent/metrics/noria-http/request.c
  ${CMAKE_SOURCE_DIR}/agent/http/noria-servers/child.c)
target_link_libraries(fuzz_order PRIVATE PkgConfig::HTTP)
target_link_libraries(fuzz_lines PRIVATE noria_grammar)
file(GLOB firewall_sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/cli/firewall/*.c)
target_sources(fuzz_firewall PRIVATE ${firewall_sources})
