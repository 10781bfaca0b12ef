noria_optional_engine("replicated volumes, by DRBD" SOURCES importer/drbd/)
if(NOT NORIA_VOLUME)
  return()
endif()

install(PROGRAMS integrations/resource-agents/agent.py DESTINATION ${ocf_destination}/resource.d/noria RENAME volume)
install(PROGRAMS integrations/resource-agents/drbd_handler.py DESTINATION lib/ocf/lib/noria RENAME drbd-handler)
