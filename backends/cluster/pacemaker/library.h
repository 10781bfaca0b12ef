/*
 * Loads corosync's client libraries at run time, so that a node without corosync does not need
 * them.
 *
 * The function pointers have the same names as the functions in corosync's headers. They do not
 * change once the libraries are loaded.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_LIBRARY_H
#define NORIA_CLUSTER_PACEMAKER_LIBRARY_H

#include <corosync/cmap.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>

#include "base/library.h"

/** The functions that Noria uses from each library (see base/library.h). */
#define CMAP_FUNCTIONS(X)                                                                          \
    X(corosync, cmap_initialize_map)                                                               \
    X(corosync, cmap_finalize)                                                                     \
    X(corosync, cmap_fd_get)                                                                       \
    X(corosync, cmap_dispatch)                                                                     \
    X(corosync, cmap_get_string)                                                                   \
    X(corosync, cmap_get_uint8)                                                                    \
    X(corosync, cmap_get_uint32)                                                                   \
    X(corosync, cmap_iter_init)                                                                    \
    X(corosync, cmap_iter_next)                                                                    \
    X(corosync, cmap_iter_finalize)                                                                \
    X(corosync, cmap_track_add)

#define QUORUM_FUNCTIONS(X)                                                                        \
    X(corosync, quorum_initialize)                                                                 \
    X(corosync, quorum_finalize)                                                                   \
    X(corosync, quorum_fd_get)                                                                     \
    X(corosync, quorum_dispatch)                                                                   \
    X(corosync, quorum_context_set)                                                                \
    X(corosync, quorum_context_get)                                                                \
    X(corosync, quorum_trackstart)                                                                 \
    X(corosync, quorum_getquorate)

#define VOTEQUORUM_FUNCTIONS(X)                                                                    \
    X(corosync, votequorum_initialize)                                                             \
    X(corosync, votequorum_finalize)                                                               \
    X(corosync, votequorum_getinfo)

/** Pointers to the functions of corosync's libraries. */
struct corosync_library {
    CMAP_FUNCTIONS(LIBRARY_MEMBER)
    QUORUM_FUNCTIONS(LIBRARY_MEMBER)
    VOTEQUORUM_FUNCTIONS(LIBRARY_MEMBER)
};

/**
 * Load corosync's libraries, unless they are already loaded. Call it from one thread only.
 * @return The function pointers, which stay valid for ever, or NULL if the libraries are not
 *     installed.
 */
const struct corosync_library *corosync_library(void);

#endif
