/*
 * Configurations in files that a client names by URL (RFC 6241, 8.8).
 *
 * "file:///NAME" refers to a file below the folder that /noria-agent:netconf-server/url-directory
 * sets, and no other file can be named. The path must not contain "..", a name that starts with a
 * dot, or a symbolic link, and it must lead to a regular file. Any thread.
 */
#ifndef NORIA_TRANSACTION_URL_H
#define NORIA_TRANSACTION_URL_H

#include "agent/core/agent.h"

/** The maximum size of a file that url_read() reads, in bytes. */
#define URL_FILE_MAX ((size_t)256 << 20)

/**
 * Read a configuration from a URL.
 * @param[out] owner The tree that holds the data. Free it with lyd_free_all().
 * @param[out] config The first top-level node, or NULL if the configuration is empty.
 */
enum outcome url_read(struct agent *agent, const char *url, struct lyd_node **owner,
                      struct lyd_node **config, struct error *err);

/**
 * Write a configuration to a URL, replacing any existing file. The file gets mode 0600, and is
 * durable on return.
 * @param xml The XML document (document.h).
 */
enum outcome url_write(struct agent *agent, const char *url, const char *xml, size_t size,
                       struct error *err);

/** Delete the file at a URL. If it does not exist, refuse with data-missing. */
enum outcome url_delete(struct agent *agent, const char *url, struct error *err);

#endif
