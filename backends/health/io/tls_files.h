/*
 * The certificate and key files of a health check. Libraries read these files during the check, on
 * the core thread, which must not block. So before each run, a helper thread first tests that the
 * files' file systems do not hang (base/path_probe.h).
 */
#ifndef NORIA_HEALTH_TLS_FILES_H
#define NORIA_HEALTH_TLS_FILES_H

#include "backends/health/io/check.h"

struct tls_files;

/** Collect the TLS files that a check's configuration names. Return NULL if it names none. */
struct tls_files *tls_files_new(const struct lyd_node *config);

/**
 * Test asynchronously that the files' file systems respond, and then call the checker's start(). If
 * `files` is NULL, call start() at once.
 */
void tls_files_start(struct tls_files *files, struct check_job *job);

/**
 * Cancel the test of the files. Return the path that was still being tested, or NULL if the checker
 * has already started.
 */
const char *tls_files_cancel(struct tls_files *files);

/** Free `files`, which may be NULL. No test from tls_files_start() may be in progress. */
void tls_files_free(struct tls_files *files);

#endif
