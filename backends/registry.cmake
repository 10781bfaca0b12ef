# The engines, and how the build finds what each of them brings.

# They start and apply in this order: check results come before the engine that forwards by them, and
# storage before the cluster that is to mount it.
set(all_engines health ipvs volume storage vrrp cluster compute null)

# Let an engine be left out by -DNORIA_<ENGINE>=OFF. For its engine.cmake.
#   LIBRARIES  packages of pkg-config that the agent links for this engine alone
#   SOURCES    beginnings of the paths of its sources outside its folder
macro(noria_optional_engine summary)
  cmake_parse_arguments(own "" "" "LIBRARIES;SOURCES" ${ARGN})
  string(TOUPPER ${engine} upper)
  option(NORIA_${upper} "Build the engine for ${summary}" ON)
  if(NORIA_${upper})
    list(APPEND engine_libraries ${own_LIBRARIES})
  else()
    list(APPEND left_out_engines ${engine})
    list(APPEND left_out_sources backends/${engine}/ ${own_SOURCES})
  endif()
endmacro()

foreach(engine ${all_engines})
  include(backends/${engine}/engine.cmake OPTIONAL)
endforeach()
set(engines ${all_engines})
list(REMOVE_ITEM engines ${left_out_engines})

# Take the sources of engines that are left out from a list of paths.
function(noria_drop_left_out list)
  foreach(path ${left_out_sources})
    string(REPLACE ";${CMAKE_SOURCE_DIR}/${path}" ";LEFT_OUT" ${list} ";${${list}}")
  endforeach()
  list(FILTER ${list} EXCLUDE REGEX "^(LEFT_OUT|$)")
  set(${list} ${${list}} PARENT_SCOPE)
endfunction()

# Take the tests from a list that name the folder or the YANG module of an engine that is left out.
function(noria_drop_left_out_tests list)
  foreach(engine ${left_out_engines})
    foreach(source ${${list}})
      file(STRINGS ${source} mentions REGEX "backends/${engine}/|noria-${engine}")
      if(mentions)
        list(REMOVE_ITEM ${list} ${source})
      endif()
    endforeach()
  endforeach()
  set(${list} ${${list}} PARENT_SCOPE)
endfunction()

# Find the files that match a pattern in the folders of some engines, in the order of the engines.
function(noria_engine_files result pattern)
  set(found)
  foreach(engine ${ARGN})
    file(GLOB files CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/backends/${engine}/${pattern})
    list(APPEND found ${files})
  endforeach()
  set(${result} ${found} PARENT_SCOPE)
endfunction()

# Write registry/ARRAY.c in the build folder: an array of pointers, ended by NULL. Each of ENGINES
# that has FILE defines "const struct TYPE <engine>_SYMBOL" there. Those of FIRST come first.
function(noria_registry array)
  cmake_parse_arguments(the "" "FILE;TYPE;SYMBOL" "ENGINES;FIRST" ${ARGN})
  set(order ${the_FIRST} ${the_ENGINES})
  list(REMOVE_DUPLICATES order)
  foreach(engine ${order})
    noria_engine_files(file ${the_FILE} ${engine})
    if(file AND engine IN_LIST the_ENGINES)
      string(APPEND declarations "extern const struct ${the_TYPE} ${engine}_${the_SYMBOL};\n")
      string(APPEND members "&${engine}_${the_SYMBOL}, ")
    endif()
  endforeach()
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/registry/${array}.c
    CONTENT "${declarations}const struct ${the_TYPE} *const ${array}[] = {${members}0};\n")
endfunction()

noria_registry(backend_registry FILE backend.c TYPE backend_ops SYMBOL backend ENGINES ${engines})
noria_registry(named_files_registry FILE named_files.c TYPE named_files SYMBOL named_files
  ENGINES ${engines})
noria_registry(grants_registry FILE grants.c TYPE grants SYMBOL grants ENGINES ${engines})
# The command noria also manages other nodes, so it knows the engines that are left out, too.
noria_registry(view_registry FILE status/view.c TYPE view_section SYMBOL view
  ENGINES ${all_engines} FIRST vrrp)

list(TRANSFORM left_out_engines REPLACE ".+" "\"\\0\", " OUTPUT_VARIABLE names)
string(JOIN "" names ${names})
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/registry/left_out_engines.c
  CONTENT "const char *const left_out_engines[] = {${names}0};\n")
