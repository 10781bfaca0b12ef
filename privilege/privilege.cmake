# The process that does for the agent what takes rights. It has none of the agent's libraries; what
# it shares with the agent is a library that both link.
file(GLOB shared_sources CONFIGURE_DEPENDS privilege/*.c)
list(REMOVE_ITEM shared_sources ${CMAKE_SOURCE_DIR}/privilege/client.c
  ${CMAKE_SOURCE_DIR}/privilege/root.c ${CMAKE_SOURCE_DIR}/privilege/address.c)
list(FILTER shared_sources EXCLUDE REGEX "main\\.c$")
list(FILTER sources EXCLUDE REGEX "/privilege/[a-z_]*main\\.c$")
foreach(name file log log_queue message namespace process stall task thread)
  list(APPEND shared_sources ${CMAKE_SOURCE_DIR}/base/${name}.c)
endforeach()
noria_engine_files(grants grants.c ${engines})
list(APPEND shared_sources ${grants} ${CMAKE_BINARY_DIR}/registry/grants_registry.c)
list(REMOVE_ITEM sources ${shared_sources})
add_library(noria_privilege STATIC ${shared_sources})
target_include_directories(noria_privilege PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(noria_privilege PUBLIC Threads::Threads)
target_compile_definitions(noria_privilege PUBLIC _GNU_SOURCE)

add_executable(noria-root privilege/main.c)
target_link_libraries(noria-root PRIVATE noria_privilege)

# The same outside the service's sandbox, for the operator's commands and files.
add_executable(noria-commands privilege/commands_main.c)
target_link_libraries(noria-commands PRIVATE noria_privilege)

# keepalived runs the operator's hooks by it.
add_executable(noria-hook privilege/hook_main.c base/string_match.c)
target_include_directories(noria-hook PRIVATE ${CMAKE_SOURCE_DIR})
target_compile_definitions(noria-hook PRIVATE _GNU_SOURCE)
install(TARGETS noria-root noria-commands noria-hook DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/noria)
