# Unit tests: a program for each file, of pure logic alone, or in a namespace of its own.
pkg_check_modules(CMOCKA REQUIRED IMPORTED_TARGET cmocka)
if(CMOCKA_VERSION VERSION_GREATER_EQUAL 2)
  include_directories(SYSTEM cmocka_2)
endif()
if(CMAKE_CROSSCOMPILING_EMULATOR)
  add_compile_definitions(NORIA_EMULATED=1) # emulation.h
endif()
file(GLOB tests CONFIGURE_DEPENDS *.c)
noria_drop_left_out_tests(tests)
# ThreadSanitizer has something to see only in tests whose code runs on several threads.
if(NORIA_SANITIZE_THREADS)
  foreach(source ${tests})
    file(STRINGS ${source} threads
      REGEX "pthread_create|uv_thread_create|uv_loop_init|journal_open|events_start")
    if(NOT threads)
      list(REMOVE_ITEM tests ${source})
    endif()
  endforeach()
endif()
foreach(source ${tests})
  get_filename_component(name ${source} NAME_WE)
  add_executable(unit_${name} ${source})
  target_link_libraries(unit_${name} PRIVATE noria_import noria_client PkgConfig::CMOCKA)
  # Each has most of the agent in it, and takes twice as long to link with debug information, which
  # the preset 'debug' is for. With sanitizers it stays: their reports name lines.
  if(CMAKE_BUILD_TYPE STREQUAL RelWithDebInfo AND NOT NORIA_SANITIZE)
    target_link_options(unit_${name} PRIVATE -Wl,--strip-debug)
  endif()
  # Tables of cases leave out what does not apply.
  target_compile_options(unit_${name} PRIVATE -Wno-missing-field-initializers)
  target_compile_definitions(unit_${name} PRIVATE
    NORIA_TEST_YANG_DIRS="${CMAKE_SOURCE_DIR}/yang:${CMAKE_SOURCE_DIR}/tests/yang:${NORIA_STANDARD_YANG_DIRS}"
    NORIA_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
  add_test(NAME unit/${name} COMMAND unit_${name})
endforeach()

# This one has a queue of transactions of its own.
if(TARGET unit_confirmed)
  target_link_options(unit_confirmed PRIVATE -Wl,--wrap=transactions_submit
    -Wl,--wrap=transactions_newest)
endif()

# This one answers in place of Slurm's programs, and of the rest of the agent.
if(TARGET unit_compute_maintenance)
  target_link_options(unit_compute_maintenance PRIVATE -Wl,--wrap=command_start
    -Wl,--wrap=compute_has_slurmd -Wl,--wrap=conditions_publish
    -Wl,--wrap=readiness_in_maintenance -Wl,--wrap=readiness_set_remaining)
endif()
