/*
 * Loads corosync's client libraries at run time.
 */
#include "backends/cluster/pacemaker/library.h"

#include "base/array.h"
#include "distribution.h"

static struct corosync_library corosync;

static const struct library_function cmap[] = {CMAP_FUNCTIONS(LIBRARY_FUNCTION){NULL, NULL}};
static const struct library_function quorum[] = {QUORUM_FUNCTIONS(LIBRARY_FUNCTION){NULL, NULL}};
static const struct library_function votequorum[] = {
    VOTEQUORUM_FUNCTIONS(LIBRARY_FUNCTION){NULL, NULL}};

/* The libraries of corosync 3, by their versioned file names. */
static struct library libraries[] = {
    {.file = "libcmap.so.4", .package = NORIA_PACKAGE_LIBCMAP, .functions = cmap},
    {.file = "libquorum.so.5", .package = NORIA_PACKAGE_LIBQUORUM, .functions = quorum},
    {.file = "libvotequorum.so.8", .package = NORIA_PACKAGE_LIBVOTEQUORUM, .functions = votequorum},
};

const struct corosync_library *corosync_library(void)
{
    for (size_t i = 0; i < COUNT(libraries); i++)
        if (!library_open(&libraries[i], NULL, 0))
            return NULL;
    return &corosync;
}
