# noria: the command line. A library and a page of main.c, as the daemon is. Of the agent's code it
# takes what it calls, and of libraries only these: the program has to start at once.
pkg_check_modules(NORIA_CLIENT REQUIRED IMPORTED_TARGET libyang>=2.1 libnetconf2>=2.0 libedit
  libssh jansson)
file(GLOB client_sources CONFIGURE_DEPENDS cli/*.c cli/configure/*.c cli/firewall/*.c
     cli/group/*.c cli/look/*.c cli/operate/*.c)
list(REMOVE_ITEM client_sources ${CMAKE_SOURCE_DIR}/cli/main.c)
list(FILTER client_sources EXCLUDE REGEX "/libnetconf2_[^${libnetconf2_version}]\\.c$")
add_library(noria_client STATIC ${client_sources}
  base/address_link.c base/file.c base/path_name.c agent/group/token.c
  agent/schema/modules.c agent/schema/one_form.c agent/schema/sample.c agent/schema/schema_types.c
  agent/schema/secret_keys.c base/xml_file.c base/xml_scan.c importer/foreign_file.c)
target_include_directories(noria_client PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(noria_client PUBLIC noria_grammar noria_view PkgConfig::NORIA_CLIENT crypt)
if(libyang_version EQUAL 6) # for lyd_new_term_bin() of agent/schema/libyang_6
  target_link_libraries(noria_client PUBLIC crypto)
endif()
target_compile_definitions(noria_client PUBLIC $<TARGET_PROPERTY:noria,INTERFACE_COMPILE_DEFINITIONS>)
add_executable(noria-cli cli/main.c)
# In a folder of its own: a target of this name is there already.
set_target_properties(noria-cli PROPERTIES OUTPUT_NAME noria
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
target_link_libraries(noria-cli PRIVATE noria_client)
install(TARGETS noria-cli DESTINATION ${CMAKE_INSTALL_BINDIR})
install(FILES dist/noria.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES cli/completion.bash RENAME noria
  DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
install(FILES cli/completion.zsh RENAME _noria
  DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/${NORIA_ZSH_COMPLETIONS})

# noria.conf(5) and noria-alarms(7), from the modules that are installed (dist/install.cmake).
# tools/reference runs the same program for docs/reference.
pkg_check_modules(NORIA_SNMP REQUIRED IMPORTED_TARGET netsnmp)
file(GLOB reference_sources CONFIGURE_DEPENDS cli/reference/*.c)
add_executable(noria-reference ${reference_sources})
target_compile_definitions(noria-reference PRIVATE
  NORIA_EXAMPLES="${CMAKE_INSTALL_FULL_DATADIR}/noria/examples")
target_link_libraries(noria-reference PRIVATE noria_grammar PkgConfig::NORIA_CLIENT PkgConfig::NORIA_SNMP)
file(GLOB examples CONFIGURE_DEPENDS examples/*.conf)
install(FILES ${examples} DESTINATION ${CMAKE_INSTALL_DATADIR}/noria/examples)
add_custom_command(OUTPUT noria.conf.5 noria-alarms.7 DEPENDS noria-reference ${modules} ${examples}
  VERBATIM COMMAND noria-reference man ${CMAKE_SOURCE_DIR}/examples
    ${CMAKE_SOURCE_DIR}/yang ${modules})
add_custom_target(reference ALL DEPENDS noria.conf.5 noria-alarms.7)
# With the command, so that whoever builds that alone has its manual.
add_dependencies(noria-cli reference)
install(FILES ${CMAKE_BINARY_DIR}/noria.conf.5 DESTINATION ${CMAKE_INSTALL_MANDIR}/man5)
install(FILES ${CMAKE_BINARY_DIR}/noria-alarms.7 DESTINATION ${CMAKE_INSTALL_MANDIR}/man7)
