# What differs between distributions of Linux: paths, programs and names of packages. Each becomes a
# macro of the generated header "distribution.h", and -DNAME=VALUE sets it. The C source has no such
# text of its own (tests/portable).
#
# On Debian's family nothing is searched, so a package does not depend on what its builder had
# installed. Elsewhere the first path that exists is taken.
cmake_policy(VERSION 3.25)
cmake_host_system_information(RESULT family QUERY DISTRIB_ID DISTRIB_ID_LIKE)
string(REGEX MATCH "debian|ubuntu" family "${family}")
string(COMPARE NOTEQUAL "${family}" "" family)
option(NORIA_DEBIAN "Take the paths and the names of packages that Debian has" ${family})

# Set NAME, unless the command line has, and add its macro to the header.
function(noria_setting name debian elsewhere)
  if(DEFINED ${name})
    set(value "${${name}}")
  elseif(NORIA_DEBIAN)
    set(value "${debian}")
  else()
    set(value "${elsewhere}")
  endif()
  set(${name} "${value}" PARENT_SCOPE)
  string(REGEX REPLACE "[\\\"]" "\\\\\\0" value "${value}")
  set_property(GLOBAL APPEND_STRING PROPERTY distribution_macros "#define ${name} \"${value}\"\n")
endfunction()

# The agent uses its paths from another working directory than the build's.
function(noria_need_full_path name path)
  if(NOT path MATCHES "^/")
    message(FATAL_ERROR "${name} needs a full path, not '${path}'.")
  endif()
endfunction()

# A path: Debian's, then those of other systems. If none exists elsewhere, the last one is taken.
function(noria_path name debian)
  foreach(path ${debian} ${ARGN})
    set(found ${path})
    if(EXISTS ${CMAKE_SYSROOT}${path})
      break()
    endif()
  endforeach()
  noria_setting(${name} ${debian} ${found})
  noria_need_full_path(${name} "${${name}}")
  if(NOT NORIA_DEBIAN AND EXISTS "${CMAKE_SYSROOT}${${name}}")
    message(STATUS "${name}=${${name}}")
  elseif(NOT NORIA_DEBIAN)
    message(STATUS "${name}=${${name}} (not on this machine)")
  endif()
  set(${name} "${${name}}" PARENT_SCOPE)
endfunction()

# Install a script of integrations/resource-agents. Its line NORIA_NAME="VALUE" gets the value of
# that setting. The source has Debian's value, so the script also runs from the source tree.
function(noria_install_agent script folder name)
  set(source ${CMAKE_SOURCE_DIR}/integrations/resource-agents/${script})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
  file(READ ${source} text)
  string(REGEX REPLACE "\n(NORIA_[A-Z_]+)( ?= ?)\"[^\"]*\"" "\n\\1\\2\"@\\1@\"" text "${text}")
  string(CONFIGURE "${text}" text @ONLY)
  file(WRITE ${CMAKE_BINARY_DIR}/resource-agents/${script} "${text}")
  install(PROGRAMS ${CMAKE_BINARY_DIR}/resource-agents/${script} DESTINATION ${folder} RENAME ${name})
endfunction()

# The file with the certificates of all authorities that the system trusts.
noria_path(NORIA_AUTHORITIES /etc/ssl/certs/ca-certificates.crt
  /etc/ssl/ca-bundle.pem /etc/pki/tls/certs/ca-bundle.crt)

noria_path(NORIA_HEARTBEAT_DAEMON /usr/libexec/heartbeat/heartbeat
  /usr/lib64/heartbeat/heartbeat /usr/lib/heartbeat/heartbeat /usr/libexec/heartbeat/heartbeat)
noria_path(NORIA_HEARTBEAT_SCRIPTS /usr/share/heartbeat)
noria_path(NORIA_SYSTEMD_UNITS /usr/lib/systemd/system)
noria_path(NORIA_OCF_ROOT /usr/lib/ocf)
noria_path(NORIA_PACEMAKER_SCHEMAS /usr/share/pacemaker)
noria_path(NORIA_SBD_OPTIONS_FILE /etc/default/sbd /etc/sysconfig/sbd)
noria_path(NORIA_DRBD_SCRIPTS /usr/lib/drbd)

# The program that takes a service's name and an action, whatever the init system is.
noria_setting(NORIA_SERVICE_PROGRAM service service)

# Where Noria's own resource agents are installed. A root in /usr follows the prefix.
string(REGEX REPLACE "^/usr/lib/" "lib/" ocf_destination ${NORIA_OCF_ROOT})
set(handler ${CMAKE_INSTALL_PREFIX}/lib/ocf/lib/noria/drbd-handler)
noria_setting(NORIA_DRBD_HANDLER ${handler} ${handler})

# The fence agent of dlm_controld on a node that has this library of pacemaker 3.
set(handler ${CMAKE_INSTALL_PREFIX}/lib/ocf/lib/noria/dlm-fence)
noria_setting(NORIA_DLM_FENCE ${handler} ${handler})
noria_path(NORIA_FENCING_LIBRARY /usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}/libstonithd.so.56
  /usr/lib64/libstonithd.so.56)

# The folders that a new slurm.conf names.
noria_path(NORIA_SLURMCTLD_STATE /var/lib/slurm/slurmctld /var/spool/slurm/ctld /var/spool/slurmctld)
noria_path(NORIA_SLURMD_SPOOL /var/lib/slurm/slurmd /var/spool/slurm/d /var/spool/slurmd)
noria_path(NORIA_SLURM_LOGS /var/log/slurm)

# For advice: where sanlock's options are set, and what installs a package.
noria_path(NORIA_SANLOCK_OPTIONS_FILE /etc/default/sanlock /etc/sysconfig/sanlock)
noria_setting(NORIA_SANLOCK_OPTIONS sanlock_opts SANLOCKOPTS)
set(installer dnf)
if(EXISTS ${CMAKE_SYSROOT}/usr/bin/zypper)
  set(installer zypper)
endif()
noria_setting(NORIA_INSTALL_COMMAND "apt install" "${installer} install")

# The folder in share/zsh for the completion of 'noria'.
noria_setting(NORIA_ZSH_COMPLETIONS vendor-completions site-functions)

# For 'noria support': the program that lists installed packages by patterns, and its option.
noria_setting(NORIA_QUERY_PROGRAM dpkg-query rpm)
noria_setting(NORIA_QUERY_OPTION -W -qa)

# Packages that messages name. Elsewhere they have the names of their projects.
noria_setting(NORIA_PACKAGE_BIRD bird2 bird)
noria_setting(NORIA_PACKAGE_COROSYNC corosync corosync)
noria_setting(NORIA_PACKAGE_DLM dlm-controld dlm)
noria_setting(NORIA_PACKAGE_DRBD drbd-utils drbd-utils)
noria_setting(NORIA_PACKAGE_GFS2 gfs2-utils gfs2-utils)
noria_setting(NORIA_PACKAGE_KEEPALIVED keepalived keepalived)
noria_setting(NORIA_PACKAGE_LIBCMAP libcmap4 corosync)
noria_setting(NORIA_PACKAGE_LIBCPG libcpg4 corosync)
noria_setting(NORIA_PACKAGE_LIBCURL libcurl4 libcurl)
noria_setting(NORIA_PACKAGE_LIBMARIADB libmariadb3 mariadb-connector-c)
noria_setting(NORIA_PACKAGE_LIBNFTNL libnftnl11 libnftnl)
noria_setting(NORIA_PACKAGE_LIBPQ libpq5 libpq)
noria_setting(NORIA_PACKAGE_LIBQUORUM libquorum5 corosync)
noria_setting(NORIA_PACKAGE_LIBVOTEQUORUM libvotequorum8 corosync)
noria_setting(NORIA_PACKAGE_LVM lvm2 lvm2)
noria_setting(NORIA_PACKAGE_LVMLOCKD lvm2-lockd lvm2-lockd)
noria_setting(NORIA_PACKAGE_PACEMAKER pacemaker pacemaker)
noria_setting(NORIA_PACKAGE_SCONTROL slurm-client slurm)
noria_setting(NORIA_PACKAGE_SLURMCTLD slurmctld slurm-slurmctld)
noria_setting(NORIA_PACKAGE_STANDARD_MODULES libyuma-base yuma123)
noria_setting(NORIA_PACKAGE_AGENT noria noria)
noria_setting(NORIA_PACKAGE_HISTORY noria-history noria)
noria_setting(NORIA_PACKAGE_TOOLS noria-tools noria)

# The standard YANG modules that libyang does not bring itself.
set(standard_modules
  ietf-alarms@2019-09-11
  ietf-netconf@2011-06-01
  ietf-netconf-acm@2018-02-14
  ietf-netconf-monitoring@2010-10-04
  ietf-netconf-nmda@2019-01-07
  ietf-netconf-notifications@2012-02-06
  ietf-netconf-with-defaults@2011-06-01
  ietf-origin@2018-02-14
  nc-notifications@2008-07-14
  notifications@2008-07-14)

# Their folders and libyang's own, with colons between them.
set(of_debian /usr/share/yang/modules/libyang)
foreach(folder ietf iana ietf-derived netconfcentral)
  list(APPEND of_debian /usr/share/yuma/modules/${folder})
endforeach()
string(REPLACE /usr/ /usr/local/ of_sources "${of_debian}")
set(existing)
foreach(folder ${of_debian} ${of_sources} /usr/share/yang/modules/ietf /usr/local/share/yang/modules/ietf)
  if(IS_DIRECTORY ${CMAKE_SYSROOT}${folder})
    list(APPEND existing ${folder})
  endif()
endforeach()
list(JOIN of_debian : of_debian)
list(JOIN existing : existing)
noria_setting(NORIA_STANDARD_YANG_DIRS ${of_debian} "${existing}")

string(REPLACE : ";" folders "${NORIA_STANDARD_YANG_DIRS}")
foreach(folder ${folders})
  noria_need_full_path(NORIA_STANDARD_YANG_DIRS "${folder}")
endforeach()

# Set `file` and `revision` to those of the module that the agent would load: the newest that is
# named NAME@REVISION.yang, or else NAME.yang. Both are empty if there is none.
function(noria_find_module name)
  set(file "")
  set(revision "")
  foreach(folder ${folders})
    file(GLOB paths ${CMAKE_SYSROOT}${folder}/${name}@*.yang)
    foreach(path ${paths})
      string(REGEX REPLACE ".*@(.*)\\.yang$" "\\1" date ${path})
      if(date STRGREATER revision)
        set(file ${path})
        set(revision ${date})
      endif()
    endforeach()
  endforeach()
  foreach(folder ${folders})
    if(NOT file AND EXISTS ${CMAKE_SYSROOT}${folder}/${name}.yang)
      set(file ${CMAKE_SYSROOT}${folder}/${name}.yang)
      # The first revision in a file is its newest.
      file(STRINGS ${file} line REGEX "^[ \t]*revision[ \t]+[\"']?[0-9]" LIMIT_COUNT 1)
      string(REGEX MATCH "[0-9-]+" revision "${line}")
    endif()
  endforeach()
  return(PROPAGATE file revision)
endfunction()

block()
  set(missing "")
  set(known ietf-datastores ietf-inet-types ietf-yang-metadata ietf-yang-types) # libyang has these
  string(REGEX REPLACE "@[0-9-]+" "" names "${standard_modules}")
  list(APPEND known ${names})
  foreach(module ${standard_modules})
    string(REGEX REPLACE "@.*" "" name ${module})
    noria_find_module(${name})
    if(NOT file)
      string(APPEND missing "  ${module}.yang\n")
      continue()
    elseif(NOT module STREQUAL "${name}@${revision}")
      string(APPEND missing "  ${module}.yang, in place of the revision '${revision}' in ${file}\n")
      continue()
    endif()
    # The copies of some modules import more than their RFC does.
    set(importer ${file})
    file(STRINGS ${importer} lines REGEX "^[ \t]*import[ \t]+[^ \t]+[ \t]*{")
    string(REGEX MATCHALL "import[ \t]+[\"']?[A-Za-z0-9_.-]+" imports "${lines}")
    list(TRANSFORM imports REPLACE "^import[ \t\"']+" "")
    list(REMOVE_ITEM imports ${known})
    foreach(import ${imports})
      noria_find_module(${import})
      if(NOT file)
        string(APPEND missing "  ${import}.yang, which ${importer} imports\n")
      endif()
    endforeach()
  endforeach()
  if(missing)
    message(FATAL_ERROR "These standard YANG modules are missing:\n${missing}"
      "Install the package ${NORIA_PACKAGE_STANDARD_MODULES}, or name their folders by "
      "-DNORIA_STANDARD_YANG_DIRS=FOLDER:FOLDER. The folders are now '${NORIA_STANDARD_YANG_DIRS}'.")
  endif()
endblock()

get_property(macros GLOBAL PROPERTY distribution_macros)
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/distribution/distribution.h @ONLY
  CONTENT "/* Made by dist/distribution.cmake. */\n@macros@")
