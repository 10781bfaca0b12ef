/*
 * Watching Heartbeat: a program noria-heartbeat that runs for as long as Heartbeat does.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_WATCH_H
#define NORIA_CLUSTER_HEARTBEAT_WATCH_H

#include <stdbool.h>

#include "backends/cluster/model/engine.h"

struct program;

/** Where Heartbeat takes clients, for as long as it runs. */
#define HEARTBEAT_SOCKET "/run/heartbeat/register"

/** The known state of Heartbeat. Zero it and set the host before beginning. */
struct heartbeat_watch {
    struct cluster_host *host;
    struct program *program; /**< noria-heartbeat, or NULL. */
    struct program *files;   /**< The program that compares files, or NULL. */
    char differ[64];         /**< Names of files that differ between the nodes. */
    uv_timer_t due;          /**< Looks for Heartbeat, or ends a program that is silent. */
    char *report;            /**< The output since the last "end". Owned. */
    size_t size, room;
    char *last;    /**< The last whole report. Owned. */
    char held[16]; /**< What this node held last, as heartbeat_status_add() has it. */
    bool moves;    /**< Resources are on their way. */
    char *stopped; /**< Resources that the node holds and that do not run, as " a b ". Owned. */
    struct cluster_state *state; /**< The state published last; NULL: none yet. */
    void (*heard)(void *arg);    /**< Called when Heartbeat has said something. */
    void *arg;
};

/** Begin watching. The host gets the present state, and each change. */
void heartbeat_watch_begin(struct heartbeat_watch *watch);

/** Whether Heartbeat has said that it runs. */
bool heartbeat_runs(const struct heartbeat_watch *watch);

/** Whether this node holds the groups that prefer a node. */
bool heartbeat_holds(const struct heartbeat_watch *watch, const char *preferred);

/** Publish the state again, as haresources has changed. */
void heartbeat_watch_refresh(struct heartbeat_watch *watch);

/** Set the member 'stopped' to a copy of a text, or to NULL, and publish a change. */
void heartbeat_watch_set_stopped(struct heartbeat_watch *watch, const char *names);

/** End; closed() comes later, when the watch may be freed. */
void heartbeat_watch_end(struct heartbeat_watch *watch, uv_close_cb closed);

#endif
