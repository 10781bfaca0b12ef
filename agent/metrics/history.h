/*
 * The history of metrics: what the program noria-history keeps for the agent, and how it is read.
 *
 * The program has the files, and RRDtool's library (agent/metrics/noria-history). The agent starts
 * it, feeds it with each sampling on a thread of its own, and asks it over a socket in the run
 * folder.
 */
#ifndef NORIA_METRICS_HISTORY_H
#define NORIA_METRICS_HISTORY_H

#include "agent/core/agent.h"
#include "agent/metrics/sampler.h"
#include "base/text.h"

struct history_settings;

/** The part: /noria-metrics-history:metrics-history. history_backend.c */
extern const struct backend_ops metrics_history_backend;

/** Begin to keep samples, if that is configured. Core thread, when the sampler runs. */
void metrics_history_start(struct agent *agent);

/** End it. Core thread, before the sampler stops. */
void metrics_history_stop(struct agent *agent);

/* Reading, history_client.c: any thread that may wait. */

/** A connection to the program. */
struct history_client {
    int fd;           /**< -1: there is none. */
    struct text line; /**< The last answer. */
};

/** Connect. @param limit_ms For each answer. @return FAILED if the program does not run. */
enum outcome history_client_open(struct agent *agent, unsigned limit_ms,
                                 struct history_client *client, struct error *err);

/**
 * Ask. @param request A line without its end (agent/metrics/noria-history/main.c).
 * @return What follows "ok" in the answer, borrowed until the next call; NULL with the error set:
 *         REFUSED if the program says that there is nothing.
 */
char *history_client_ask(struct history_client *client, const char *request, struct error *err);

/** Read octets that follow an answer. */
enum outcome history_client_take(struct history_client *client, size_t size, struct text *octets,
                                 struct error *err);

/** End a connection; again is no harm. */
void history_client_close(struct history_client *client);

/* Names, history_names.c: pure. */

/** Room for a metric's name as the files have it. */
#define HISTORY_METRIC_SIZE 20

/** A metric's name as the files have it: "in_bytes". @return name. */
const char *history_metric_name(const char *metric, char name[HISTORY_METRIC_SIZE]);

/** Add a resource's name as its file has it, "web+10.0.0.1+80". */
void history_add_resource(struct text *text, const char *resource);

/* Feeding, history_feed.c: one thread. */

/** What feeds the program. */
struct history_feed;

/** @param settings They outlive it. @return NULL for want of memory. */
struct history_feed *history_feed_new(struct agent *agent, const struct history_settings *settings);

/** Send a sample to the program. @return false: it does not take any. */
bool history_feed_send(struct history_feed *feed, struct sample *sample);

/**
 * Have the files of an entry's resources renamed before the next sample is sent. Any thread.
 * @param label The first label of those resources.
 */
void history_feed_rename(struct history_feed *feed, const char *label, const char *from,
                         const char *to);

/** Have a sending under way end, and each one after it fail. Any thread. */
void history_feed_cut(struct history_feed *feed);

/** End it; NULL is legal. */
void history_feed_free(struct history_feed *feed);

/* Operations, history_operations.c. */

/** read-metrics-history, on the asker's thread. */
void history_run_read(struct backend *backend, struct backend_call *call);
/** draw-metrics-history, likewise. */
void history_run_draw(struct backend *backend, struct backend_call *call);

/** The path of the program's socket. */
void history_socket(const struct agent *agent, char *path, size_t size);

#endif
