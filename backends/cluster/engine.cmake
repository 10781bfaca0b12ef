noria_optional_engine("clusters, by pacemaker or Heartbeat"
  LIBRARIES libxml-2.0
  SOURCES base/xml_element.c importer/cib/ importer/cluster_ importer/cman/ importer/corosync/
          importer/heartbeat/ importer/xml.c)
if(NOT NORIA_CLUSTER)
  return()
endif()

# Opened while the agent runs (base/library.h), so only their headers are needed here.
foreach(header cmap quorum votequorum)
  find_path(COROSYNC_INCLUDE_${header} corosync/${header}.h)
  if(NOT COROSYNC_INCLUDE_${header})
    message(FATAL_ERROR "The headers of corosync are missing: install them (tools/packages build), "
                        "or leave clusters out with -DNORIA_CLUSTER=OFF")
  endif()
endforeach()

include(backends/cluster/heartbeat/noria-heartbeat/heartbeat.cmake)
