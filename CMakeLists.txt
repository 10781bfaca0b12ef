cmake_minimum_required(VERSION 4.4)

# The version stands in one place, the first line of debian/changelog.
file(STRINGS debian/changelog newest LIMIT_COUNT 1)
string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" version "${newest}")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS debian/changelog)
project(noria VERSION ${version} LANGUAGES C DESCRIPTION "SNMP/NETCONF agent for Linux cluster nodes")

set(NORIA_ENTERPRISE 32473 CACHE STRING "Where NORIA-MIB is registered: N, N.7 or a whole OID")
option(NORIA_WERROR "Treat warnings as errors" OFF)
option(NORIA_SANITIZE "Build with AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
option(NORIA_SANITIZE_THREADS "Build with ThreadSanitizer" OFF)
option(NORIA_PRECOMPILE "Precompile the usual headers; this can hide a missing #include" OFF)
option(NORIA_TESTS "Build the tests" ON)
option(NORIA_FUZZ "Build the fuzzers (clang only)" OFF)

if(NOT (CMAKE_C_COMPILER_ID STREQUAL GNU AND CMAKE_C_COMPILER_VERSION VERSION_GREATER_EQUAL 16) AND
   NOT (CMAKE_C_COMPILER_ID STREQUAL Clang AND CMAKE_C_COMPILER_VERSION VERSION_GREATER_EQUAL 22))
  message(FATAL_ERROR "Noria needs GCC 16 or clang 22, or later. ${CMAKE_C_COMPILER} is "
                      "${CMAKE_C_COMPILER_ID} ${CMAKE_C_COMPILER_VERSION}: name another by CC=PROGRAM.")
endif()
set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo)
endif()

# The agent is part of the system: its files are where the system's are, unless told otherwise.
if(CMAKE_INSTALL_PREFIX_INITIALIZED_TO_DEFAULT)
  set(CMAKE_INSTALL_PREFIX /usr CACHE PATH "Where to install" FORCE)
endif()
include(GNUInstallDirs)
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
include(dist/distribution.cmake)
include_directories(${CMAKE_BINARY_DIR}/distribution)

add_compile_options(-Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wno-unused-parameter
                    -Werror=implicit-function-declaration)
if(CMAKE_C_COMPILER_ID STREQUAL Clang)
  # These also report {NULL}, the macros of libseccomp, and a long text in a list.
  add_compile_options(-Wno-missing-field-initializers -Wno-string-concatenation)
endif()
if(NORIA_WERROR)
  add_compile_options(-Werror)
endif()
if(NORIA_SANITIZE)
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=undefined
                      -fno-omit-frame-pointer)
  add_link_options(-fsanitize=address,undefined)
  if(CMAKE_C_COMPILER_ID STREQUAL Clang)
    add_compile_definitions(__SANITIZE_ADDRESS__=1) # as gcc does
    # Only clang reports NULL + 0, which each loop over an empty array computes.
    add_compile_options(-fno-sanitize=pointer-overflow)
  endif()
endif()
if(NORIA_SANITIZE_THREADS)
  add_compile_options(-fsanitize=thread -fno-omit-frame-pointer)
  add_link_options(-fsanitize=thread)
endif()
# A child program loads only the libraries that it calls. Debian's GCC links so by default, but
# other compilers do not. A sanitizer's wrappers would hide some of the calls from the linker.
if(NOT NORIA_SANITIZE AND NOT NORIA_SANITIZE_THREADS)
  add_link_options(LINKER:--as-needed)
endif()

if(NORIA_FUZZ)
  if(NOT CMAKE_C_COMPILER_ID STREQUAL Clang)
    message(FATAL_ERROR "The fuzzers need clang: use the preset fuzz")
  endif()
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

# The pieces of base/ that need no library. Every program links those that it calls.
set(base_sources alloc array cleanup hash_table interface ip_address number string_match text)
list(TRANSFORM base_sources REPLACE ".+" "${CMAKE_SOURCE_DIR}/base/\\0.c")
add_library(noria_base STATIC ${base_sources})
target_include_directories(noria_base PUBLIC ${CMAKE_SOURCE_DIR})
target_compile_definitions(noria_base PRIVATE _GNU_SOURCE)
link_libraries(noria_base)

# The daemon is a library and a page of main.c: tests and benchmarks link the real thing.
add_executable(noriad agent/main.c)
target_link_libraries(noriad PRIVATE noria)
add_dependencies(noriad noria-root noria-commands noria-hook)

include(backends/registry.cmake)
pkg_check_modules(ENGINES REQUIRED IMPORTED_TARGET
  libyang>=2.1 libnetconf2>=2.0 libssh libuv libnl-3.0 libnl-genl-3.0 netsnmp-agent netsnmp zlib
  libsystemd libssl libcrypto libcares libpcre2-8 jansson ${engine_libraries})
pkg_check_modules(SECCOMP REQUIRED IMPORTED_TARGET libseccomp)
if(NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$" OR NOT CMAKE_SIZEOF_VOID_P EQUAL 8)
  message(WARNING "base/sandbox.c lists the system calls of amd64 and arm64. On other processors, "
                  "the child programs may fail, or be confined less.")
endif()

file(GLOB_RECURSE sources CONFIGURE_DEPENDS base/*.c privilege/*.c agent/*.c backends/*.c)
list(REMOVE_ITEM sources ${CMAKE_SOURCE_DIR}/agent/main.c ${base_sources})
noria_drop_left_out(sources)
foreach(array backend_registry named_files_registry left_out_engines)
  list(APPEND sources ${CMAKE_BINARY_DIR}/registry/${array}.c)
endforeach()
# The engines' tables are in the library noria_view.
list(FILTER sources EXCLUDE REGEX "/status/view\\.c$")
# A folder noria-NAME is a child program, beside the part that starts it.
list(FILTER sources EXCLUDE REGEX "/noria-[a-z]+/[^/]+$")
# What differs between versions of a library is in a file for each, such as libyang_2.c.
string(REGEX MATCH "^[0-9]+" libyang_version "${ENGINES_libyang_VERSION}")
string(REGEX MATCH "^[0-9]+" libnetconf2_version "${ENGINES_libnetconf2_VERSION}")
if(libnetconf2_version EQUAL 4) # what Noria calls of it is as in 3
  set(libnetconf2_version 3)
endif()
foreach(library libyang libnetconf2)
  if(NOT sources MATCHES "/${library}_${${library}_version}\\.c")
    message(FATAL_ERROR "Noria needs libyang 2, 3 or 6, and libnetconf2 2, 3 or 4; "
                        "${library} ${ENGINES_${library}_VERSION} is installed")
  endif()
  list(FILTER sources EXCLUDE REGEX "/${library}_[^${${library}_version}]\\.c$")
endforeach()
if(libyang_version EQUAL 6)
  include_directories(SYSTEM agent/schema/libyang_6)
  list(FILTER sources EXCLUDE REGEX "/schema_values\\.c$")
endif()
if(ENGINES_libssh_VERSION VERSION_GREATER_EQUAL 0.12) # no earlier one has ssh_pki_generate_key()
  set_source_files_properties(agent/netconf/wire/hostkey.c PROPERTIES
    COMPILE_OPTIONS -Wno-deprecated-declarations)
endif()
include(privilege/privilege.cmake)
include(view/view.cmake)
include(mibs/arc.cmake)
set_source_files_properties(agent/snmp/access.c agent/snmp/notifier.c agent/snmp/system.c
  agent/snmp/table.c agent/snmp/engine_id.c PROPERTIES INCLUDE_DIRECTORIES ${CMAKE_BINARY_DIR}/arc)
add_library(noria STATIC ${sources})
target_include_directories(noria PUBLIC ${CMAKE_SOURCE_DIR} PRIVATE ${OPENED_INCLUDE_DIRS})
target_link_libraries(noria PUBLIC noria_privilege noria_view PkgConfig::ENGINES PkgConfig::SECCOMP
  Threads::Threads crypt m)
target_compile_definitions(noria PUBLIC
  _GNU_SOURCE
  NORIA_VERSION="${PROJECT_VERSION}"
  NORIA_LIBYANG="${ENGINES_libyang_VERSION}"
  NORIA_YANG_DIR="${CMAKE_INSTALL_FULL_DATADIR}/noria/yang"
  NORIA_CONFIG_FILE="${CMAKE_INSTALL_FULL_SYSCONFDIR}/noria/noria.xml"
  NORIA_STATE_DIR="${CMAKE_INSTALL_FULL_LOCALSTATEDIR}/lib/noria"
  NORIA_RUN_DIR="${CMAKE_INSTALL_FULL_RUNSTATEDIR}/noria")

include(dist/install.cmake)
include(agent/children.cmake)
include(agent/group/group.cmake)
include(agent/readiness/guard.cmake)
include(importer/import.cmake)
include(cli/grammar/grammar.cmake)
include(agent/metrics/noria-history/history.cmake)
include(cli/noria.cmake)

# This saves a fifth of the time. The preset debug and clang-tidy find a file that lacks an #include.
if(NORIA_PRECOMPILE)
  foreach(library noria noria_client noria_import)
    target_precompile_headers(${library} PRIVATE <stdio.h> <stdlib.h> <string.h> <libyang/libyang.h>)
  endforeach()
  target_precompile_headers(noria PRIVATE <uv.h>)
  # The kernel's struct sched_param and struct tcp_info clash with the C library's.
  set_source_files_properties(base/background.c backends/health/io/received.c
    PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endif()

if(NORIA_TESTS)
  enable_testing()
  add_subdirectory(tests/unit)
endif()
if(NORIA_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
