/*
 * The certificate and key files of a check. Libraries read these files during a run, on the core
 * thread, which must not block. A run therefore starts only after their file systems have responded
 * (base/path_probe.h).
 */
#ifndef NORIA_HEALTH_TLS_FILES_H
#define NORIA_HEALTH_TLS_FILES_H

#include "backends/health/io/check.h"

struct tls_files;

/**
 * Collect the TLS files that a check's configuration names.
 * @param[out] files NULL if the check names none.
 * @return false if out of memory.
 */
bool tls_files_new(const struct lyd_node *config, struct tls_files **files);

/** Probe the files, then call the checker's start(). If `files` is NULL, call it at once. */
void tls_files_start(struct tls_files *files, struct check_job *job);

/** Stop probing. Return the path that was pending, or NULL if the checker has already started. */
const char *tls_files_cancel(struct tls_files *files);

/** Free `files`, which may be NULL. No probe may be in progress. */
void tls_files_free(struct tls_files *files);

#endif
