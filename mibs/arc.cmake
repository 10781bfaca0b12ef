# The OID under which NORIA-MIB is registered, from NORIA_ENTERPRISE: "N" or "N.7" below
# enterprises, or a whole OID that begins with a dot or with 1.3.6.1. Makes the MIB's text and the
# agent's header, and sets for other files:
#
#   NORIA_ARC       the whole OID, without a leading dot
#   NORIA_ARC_END   its end, which tools print as numbers even if they know the standard MIBs
set(arc_enterprises 1.3.6.1.4.1)
if(NORIA_ENTERPRISE MATCHES "^(\\.|1\\.3\\.6\\.1\\.)")
  string(REGEX REPLACE "^\\.(.*)$" "\\1" NORIA_ARC "${NORIA_ENTERPRISE}")
else()
  set(NORIA_ARC "${arc_enterprises}.${NORIA_ENTERPRISE}")
endif()

string(REPLACE "." ";" arc_numbers "${NORIA_ARC}")
list(LENGTH arc_numbers arc_length)
set(arc_largest 0)
foreach(number IN LISTS arc_numbers)
  if(number GREATER arc_largest)
    set(arc_largest ${number})
  endif()
endforeach()
if(NOT NORIA_ARC MATCHES "^([01]\\.[1-3]?[0-9]|2\\.(0|[1-9][0-9]*))(\\.(0|[1-9][0-9]*))+$"
   OR arc_largest GREATER 4294967295 OR arc_length GREATER 64)
  message(FATAL_ERROR "NORIA_ENTERPRISE is '${NORIA_ENTERPRISE}', which is no OID of 3 to 64 "
    "numbers of 32 bits: write it as 32473, 32473.7 or .1.3.6.1.4.1.32473.7")
endif()

if(NORIA_ARC MATCHES "^1\\.3\\.6\\.1\\.4\\.1\\.(([0-9]+).*)$")
  set(NORIA_ARC_END ${CMAKE_MATCH_1})
  set(NORIA_ENTERPRISE_NUMBER ${CMAKE_MATCH_2})
  set(arc_text "enterprises ${NORIA_ARC_END}")
else()
  list(GET arc_numbers -1 NORIA_ARC_END)
  set(NORIA_ENTERPRISE_NUMBER 32473)
  set(arc_text ${NORIA_ARC})
  string(REGEX REPLACE "^1\\.(.*)$" "iso \\1" arc_text "${arc_text}")
endif()
if(NORIA_ENTERPRISE_NUMBER GREATER 2147483647)
  message(FATAL_ERROR "NORIA_ENTERPRISE: an engine ID takes enterprise numbers up to 2147483647")
endif()

string(REPLACE "." ", " NORIA_ARC_NUMBERS "${NORIA_ARC}")
configure_file(${CMAKE_CURRENT_LIST_DIR}/../agent/snmp/arc.h.in ${CMAKE_BINARY_DIR}/arc/arc.h @ONLY)

# By configure_file(), so that a change of the MIB's text is noticed.
configure_file(${CMAKE_CURRENT_LIST_DIR}/NORIA-MIB.txt ${CMAKE_BINARY_DIR}/arc/NORIA-MIB.txt COPYONLY)
file(READ ${CMAKE_BINARY_DIR}/arc/NORIA-MIB.txt mib)
string(REPLACE "." " " arc_text "${arc_text}")
string(REPLACE "{ enterprises 32473 }" "{ ${arc_text} }" mib "${mib}")
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/mibs/NORIA-MIB.txt CONTENT "${mib}" @ONLY)
