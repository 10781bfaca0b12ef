/*
 * The certificates and keys that a check names. Libraries read them during a run, on the core
 * thread. So a run begins only when their file systems have answered (base/path_probe.h).
 */
#ifndef NORIA_HEALTH_TLS_FILES_H
#define NORIA_HEALTH_TLS_FILES_H

#include "backends/health/io/check.h"

struct tls_files;

/** Collect them. @param[out] files NULL if the check names none. @return false: out of memory. */
bool tls_files_new(const struct lyd_node *config, struct tls_files **files);

/** Probe the files, and then call the checker's start(). NULL calls it at once. */
void tls_files_start(struct tls_files *files, struct check_job *job);

/** Stop probing. @return The path that was waited for; NULL: the checker has been started. */
const char *tls_files_cancel(struct tls_files *files);

/** Free them while no probe is under way. NULL is legal. */
void tls_files_free(struct tls_files *files);

#endif
