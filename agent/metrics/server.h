/*
 * The HTTP server for metrics: where it listens, and with which certificate.
 *
 * The agent opens the socket, because that may need privileges, and noria-http serves it
 * (exchange.h). Core thread.
 */
#ifndef NORIA_METRICS_SERVER_H
#define NORIA_METRICS_SERVER_H

#include "agent/core/agent.h"

/** Where pages are served, and to whom. */
struct metrics_settings {
    bool enabled;
    char address[46];
    uint16_t port;
    char *token; /**< The token that clients must present, or NULL if none is needed. Owned. */
    char *certificate, *key; /**< The files for TLS, or NULL without TLS. Owned. */
};

/**
 * Read the server's settings from a snapshot (settings.c). @return Settings for
 * metrics_settings_free().
 */
struct metrics_settings *metrics_settings_new(const struct schema *schema,
                                              const struct snapshot *running);

/** Whether two settings are equal, so that the server need not be reopened. */
bool metrics_settings_same(const struct metrics_settings *a, const struct metrics_settings *b);

/** Free settings. The argument may be NULL. */
void metrics_settings_free(struct metrics_settings *settings);

struct exchanges;

/** A running HTTP server. */
struct metrics_server;

/**
 * Open the listening socket, and start serving.
 * @param[out] server To be closed with metrics_server_close().
 */
enum outcome metrics_server_open(struct exchanges *exchanges,
                                 const struct metrics_settings *settings,
                                 struct metrics_server **server, struct error *err);

/**
 * Whether the server's certificate files have changed since it read them. Call it every few
 * seconds.
 */
bool metrics_server_is_outdated(struct metrics_server *server,
                                const struct metrics_settings *settings);

/**
 * Start a new server on the same socket, with the current certificate files. No client is refused
 * meanwhile.
 * @param before The old server. It keeps serving its existing clients, and gets no new ones. After
 *     a failure it carries on unchanged, and does not count as outdated until the files change
 *     again.
 * @param[out] server The new server. Both servers must be closed with metrics_server_close().
 */
enum outcome metrics_server_renew(const struct metrics_settings *settings,
                                  struct metrics_server *before, struct metrics_server **server,
                                  struct error *err);

/** Whether a server may still have clients, or still accepts new ones. */
bool metrics_server_is_needed(const struct metrics_server *server);

/** Close a server. Its address is free for reuse at once. The argument may be NULL. */
void metrics_server_close(struct metrics_server *server);

#endif
