#include "agent/status.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>

#include "agent/core/agent.h"
#include "agent/datastore/snapshot.h"
#include "base/log.h"
#include "base/offload.h"

#define STATUS_SIZE 1024

static void notify(const char *subject, void *message)
{
    sd_notify(0, message);
}

bool status_notify(const char *message)
{
    char text[STATUS_SIZE];
    /* A call that waits behind another one is dropped at its limit. READY must arrive. */
    const char *subject = strcmp(message, "READY=1") ? "systemd" : "systemd's start job";
    const struct offload_call call = {subject, notify, text, sizeof(text)};
    snprintf(text, sizeof(text), "%s", message);
    return !getenv("NOTIFY_SOCKET") || offload_wait(&call, OFFLOAD_MS, NULL);
}

/* A message to systemd has a line for each of its assignments. */
static void send_status(char *text)
{
    for (char *at = text; *at; at++)
        if ((unsigned char)*at < ' ')
            *at = ' ';
    status_notify(text);
}

/* What is known of a backend; the reason is copied. @return Whether it has reported anything. */
static bool look_at(struct backend *backend, bool *up, char *reason, size_t size)
{
    uv_mutex_lock(&backend->lock);
    bool reported = backend->last_change;
    *up = backend->up;
    snprintf(reason, size, "%s", backend->reason ? backend->reason : "the reason is not known");
    uv_mutex_unlock(&backend->lock);
    return reported;
}

/* A text is sent once: where nobody reads, sending waits as soon as there are a few. */
void status_tell(const struct agent *agent)
{
    static char told[STATUS_SIZE];
    char text[STATUS_SIZE], reason[STATUS_SIZE / 2];
    bool up;
    size_t length =
        (size_t)snprintf(text, sizeof(text), "STATUS=%s", agent->ready ? "Ready" : "Starting");
    for (size_t i = 0; i < agent->backend_count && length < sizeof(text); i++)
        if (look_at(&agent->backends[i], &up, reason, sizeof(reason)) && !up)
            length += (size_t)snprintf(text + length, sizeof(text) - length, "; %s is down: %s",
                                       agent->backends[i].ops->name, reason);
    if (!strcmp(text, told))
        return;
    snprintf(told, sizeof(told), "%s", text);
    send_status(text);
}

void status_tell_failure(const char *reason)
{
    char text[STATUS_SIZE];
    snprintf(text, sizeof(text), "STATUS=Cannot start: %s", reason);
    send_status(text);
}

void status_log(struct agent *agent)
{
    char reason[STATUS_SIZE];
    bool up;
    struct snapshot *running = agent_running(agent);
    log_notice(AREA_AGENT, "noriad " NORIA_VERSION ": %zu entries at revision %llu, state in %s",
               running->count, (unsigned long long)running->revision, agent->options.state_dir);
    snapshot_unref(running);
    for (size_t i = 0; i < agent->backend_count; i++) {
        const char *name = agent->backends[i].ops->name;
        if (!look_at(&agent->backends[i], &up, reason, sizeof(reason)))
            continue;
        if (up)
            log_notice(AREA_AGENT, "backend %s is up", name);
        else
            log_notice(AREA_AGENT, "backend %s is down: %s", name, reason);
    }
}
