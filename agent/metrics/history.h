/*
 * The history of metrics, which the child program noria-history stores for the agent.
 *
 * That program owns the files, and links RRDtool's library (agent/metrics/noria-history). The agent
 * starts it, feeds it each sample from a separate thread, and queries it over a socket in the run
 * folder.
 */
#ifndef NORIA_METRICS_HISTORY_H
#define NORIA_METRICS_HISTORY_H

#include "agent/core/agent.h"
#include "agent/metrics/sampler.h"
#include "base/text.h"

struct history_settings;

/** The built-in backend that applies /noria-metrics-history:metrics-history (history_backend.c). */
extern const struct backend_ops metrics_history_backend;

/** Start recording samples, if that is configured. Core thread. Call it once the sampler runs. */
void metrics_history_start(struct agent *agent);

/** Stop recording samples. Core thread. Call it before the sampler stops. */
void metrics_history_stop(struct agent *agent);

/* Queries (history_client.c), for any thread that may block. */

/** A connection to noria-history. */
struct history_client {
    int fd;           /**< -1 if not connected. */
    struct text line; /**< The last reply. */
};

/**
 * Connect to noria-history.
 * @param limit_ms The timeout for each reply.
 * @return FAILED if the program is not running.
 */
enum outcome history_client_open(struct agent *agent, unsigned limit_ms,
                                 struct history_client *client, struct error *err);

/**
 * Send a request to noria-history, and wait for the reply.
 * @param request One line, without its line feed (agent/metrics/noria-history/main.c).
 * @return The text after "ok" in the reply, valid until the next call. NULL on failure, with the
 *     error set; its outcome is REFUSED if the program has no such data.
 */
char *history_client_ask(struct history_client *client, const char *request, struct error *err);

/** Read 'size' bytes of raw data that follow a reply line. */
enum outcome history_client_take(struct history_client *client, size_t size, struct text *octets,
                                 struct error *err);

/** Close a connection. Calling this twice is harmless. */
void history_client_close(struct history_client *client);

/* Names in the history's files (history_names.c). Pure functions. */

/** The buffer size for a metric's name in the RRD files. */
#define HISTORY_METRIC_SIZE 20

/**
 * Convert a metric's name to its form in the RRD files, such as "in_bytes". @return The buffer
 * 'name'.
 */
const char *history_metric_name(const char *metric, char name[HISTORY_METRIC_SIZE]);

/** Append a resource's name in the form that its file name has, such as "web+10.0.0.1+80". */
void history_add_resource(struct text *text, const char *resource);

/* Feeding samples to noria-history (history_feed.c), from one thread. */

/** The state of the connection that feeds samples to noria-history. */
struct history_feed;

/**
 * Create the state for sending samples to noria-history.
 * @param settings Must outlive the result.
 */
struct history_feed *history_feed_new(struct agent *agent, const struct history_settings *settings);

/** Send a sample to noria-history. @return false if the program does not accept it. */
bool history_feed_send(struct history_feed *feed, struct sample *sample);

/**
 * Queue the renaming of the history files that belong to a renamed configuration entry, such as a
 * virtual server. The files are renamed before the next sample is sent. Any thread.
 * @param label The metric label that holds the entry's name. Only metrics that have it as their
 *     first label are affected.
 */
void history_feed_rename(struct history_feed *feed, const char *label, const char *from,
                         const char *to);

/** Abort any send in progress, and make all later sends fail. Any thread. */
void history_feed_cut(struct history_feed *feed);

/** Close and free a feed. The argument may be NULL. */
void history_feed_free(struct history_feed *feed);

/* The rpcs on the history (history_operations.c). */

/** Run the rpc read-metrics-history, on the client's thread. */
void history_run_read(struct backend *backend, struct backend_call *call);
/** Run the rpc draw-metrics-history, on the client's thread. */
void history_run_draw(struct backend *backend, struct backend_call *call);

/** Write the path of noria-history's socket. */
void history_socket(const struct agent *agent, char *path, size_t size);

#endif
