noria_optional_engine("replicated volumes, by DRBD" SOURCES importer/drbd/)
if(NOT NORIA_VOLUME)
  return()
endif()

noria_install_agent(agent.py ${ocf_destination}/resource.d/noria volume)
noria_install_agent(drbd_handler.py lib/ocf/lib/noria drbd-handler)
