/*
 * Reads the certificate, key and password files of health checks, before their runs. A helper
 * thread does the reading, since a file system may hang. A file is read once a second at most,
 * however many checks name it. Its content goes to io/pem_file.h, here and in noria-checks. Core
 * thread.
 */
#ifndef NORIA_HEALTH_TLS_FILES_H
#define NORIA_HEALTH_TLS_FILES_H

#include "backends/health/child.h"
#include "backends/health/io/check.h"

struct tls_files;

/** Collect the files that a check needs. Return NULL if it needs none. */
struct tls_files *tls_files_new(const struct lyd_node *config);

/**
 * Bring the files' content up to date, and then call `ready`, at once or later. If this node lacks
 * the resources for that, the run ends instead. `files` may be NULL.
 */
void tls_files_read(struct tls_files *files, struct check_job *job,
                    void (*ready)(struct check_job *job));

/** After tls_files_read(): whether a file has another secret than the job has parsed. */
bool tls_files_have_new_secret(const struct tls_files *files);

/** Send noria-checks the content that it does not have yet. `files` may be NULL. */
void tls_files_send(struct tls_files *files, struct health_child *child);

/** Cancel tls_files_read(). Return the path that it waited for, or NULL if it was not waiting. */
const char *tls_files_cancel(struct tls_files *files);

/** Free `files`, which may be NULL. No tls_files_read() may be waiting. */
void tls_files_free(struct tls_files *files);

#endif
