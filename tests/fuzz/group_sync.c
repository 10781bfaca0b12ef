/*
 * The messages by which members of a device group keep their configuration: each line is one. The
 * member has a log with a few versions, and runs each transaction that the messages ask for.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/replica/protocol/protocol.h"
#include "base/string_match.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct version_log version_log;
static uint64_t milliseconds;
static enum { NOTHING, PREPARE, APPLY, STORE, ABANDON } next;

static bool drop(void *arg, const char *data, size_t size)
{
    return true;
}

static uint64_t now(void *arg)
{
    return milliseconds;
}

static void begin(void *arg, const struct protocol_job *job)
{
    if (!strcmp(job->changes, job->member)) /* both are strings */
        abort();
    next = job->only_check ? STORE : PREPARE;
}

static void apply(void *arg, uint32_t before, uint32_t after)
{
    next = APPLY;
}

static void describe(void *arg, struct text *out, enum delta_kind kind, struct commit_id id)
{
    delta_of_commit(out, &version_log, kind, id, "note", &(struct entry_change){"a", "1", "2"}, 1);
}

static void store(void *arg, const char *deltas)
{
    next = STORE;
}

static void abandon(void *arg)
{
    next = ABANDON;
}

static void take_back(void *arg)
{
}

static const char *text(void *arg, const char *name)
{
    return strcmp(name, "a") != 0 ? NULL : "2";
}

static bool each(void *arg, void (*function)(void *context, const char *name, const char *text),
                 void *context)
{
    function(context, "a", "2");
    return true;
}

static bool compare(void *arg, const struct entry_versions *entry, struct differences *found)
{
    const bool conflict = !same_string(entry->base, entry->texts[SIDE_THEIRS]);
    struct difference *difference =
        differences_add(found, entry->name, entry->name, conflict ? SIDE_BOTH : SIDE_OURS);
    shown_settings_add(&difference->settings, entry->name, entry->texts[SIDE_OURS],
                       entry->texts[SIDE_THEIRS], SIDE_BOTH);
    return true;
}

/* A name that begins with "r" is that of a row. */
static void row_target(void *arg, const char *name, char **node, char **owner)
{
    *node = *name == 'r' ? strdup(name + 1) : NULL;
    *owner = *name == 'r' ? strdup(name + 1) : NULL;
}

static void run_transaction(struct protocol *protocol)
{
    while (next != NOTHING) {
        const int step = next;
        struct error error = {0};
        next = NOTHING;
        if (step == PREPARE)
            protocol_prepared(protocol, 0, NULL, NULL);
        else if (step == APPLY)
            protocol_applied(protocol);
        else
            protocol_ended(protocol, step == STORE ? JOB_STORED : JOB_STALE, &error,
                           &(struct protocol_local){0});
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct protocol_member members[] = {{1, true, "\n1"}, {2, true, "\n2"}};
    const struct protocol_host host = {
        drop,  now,     begin, apply,     describe,
        store, abandon, NULL,  take_back, {text, each, compare, NULL, row_target, NULL},
        NULL,  NULL};
    if (!version_log_apply(&version_log, "2 1 1 1 2 1 1 5 1 1:a 1:1 5 1 0 1 0 0 - 1:2 - "))
        abort();
    struct protocol *protocol = protocol_new(&host, &version_log, 7);
    milliseconds = 1;
    protocol_set_members(protocol, 1, members, 2);
    for (const uint8_t *at = data, *end; at < data + size; at = end + 1) {
        const char *reason;
        end = memchr(at, '\n', (size_t)(data + size - at));
        end = end ? end : data + size;
        milliseconds += 300;
        protocol_receive(protocol, 2, at, (size_t)(end - at));
        run_transaction(protocol);
        protocol_sync_state(protocol, 2, &reason);
        protocol_resolve(protocol, 2, NULL, 0, "root", NULL);
    }
    protocol_free(protocol);
    version_log_clear(&version_log);
    return 0;
}
