#include "backends/volume/use/ledger.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/program/generated_file.h"
#include "backends/volume/model/area.h"
#include "backends/volume/model/resource_file.h"
#include "base/array.h"
#include "base/file.h"
#include "base/text.h"

#define FILE_MAX ((size_t)1 << 24)

#define COPY(field, value) snprintf(field, sizeof(field), "%s", (value) ? (value) : "")

const char *ledger_state_name(enum ledger_state state)
{
    static const char *const names[] = {"stopped", "starting", "running", "stopping", "failed"};
    return names[state];
}

void ledger_service_read(const struct lyd_node *node, struct ledger_service *service)
{
    *service = (struct ledger_service){.start_seconds = leaf_number(node, "start-timeout"),
                                       .stop_seconds = leaf_number(node, "stop-timeout")};
    COPY(service->name, leaf_value(node, "name"));
    COPY(service->unit, leaf_value(node, "unit"));
    COPY(service->start, leaf_value(node, "start-command"));
    COPY(service->stop, leaf_value(node, "stop-command"));
    COPY(service->status, leaf_value(node, "status-command"));
    COPY(service->user, leaf_value(node, "user"));
}

void ledger_mount_read(const struct lyd_node *place, struct ledger_mount *mount)
{
    *mount = (struct ledger_mount){.minor = leaf_number(place, "minor")};
    COPY(mount->type, leaf_value(place, "file-system/type"));
    COPY(mount->point, leaf_value(place, "file-system/mount-point"));
    COPY(mount->options, leaf_value(place, "file-system/mount-options"));
}

/*
 * Write the ledger's file, with one line for each mount and service. Tabs separate the fields,
 * which never contain a tab.
 */

static void print(struct text *text, const struct ledger *ledger)
{
    for (size_t i = 0; i < ledger->mount_count; i++) {
        const struct ledger_mount *mount = &ledger->mounts[i];
        text_printf(text, "mount\t%u\t%s\t%s\t%s\n", mount->minor, mount->type, mount->point,
                    mount->options);
    }
    for (size_t i = 0; i < ledger->service_count; i++) {
        const struct ledger_service *service = &ledger->services[i];
        text_printf(text, "service\t%s\t%s\t%s\t%s\t%s\t%s\t%u\t%u\t%s\n", service->name,
                    service->unit, service->start, service->stop, service->status, service->user,
                    service->start_seconds, service->stop_seconds,
                    ledger_state_name(service->state));
    }
}

/*
 * Store the ledger in its file. No fsync is needed, because a reboot also ends the mounts and
 * services.
 */
static void store(const struct ledger *ledger)
{
    struct text text = {0};

    print(&text, ledger);
    /* For an empty record, `text.data` stays NULL, which deletes the file. */
    if (!generated_file_put(GENERATED_RUN, ledger->file, text.data, text.length))
        log_error(AREA_VOLUME, "cannot write %s: %s", ledger->file, strerror(errno));
    text_free(&text);
}

static const char *next_field(char **line)
{
    const char *field = strsep(line, "\t");
    return field ? field : "";
}

#define READ_TEXT(field, line) snprintf(field, sizeof(field), "%s", next_field(line))
#define READ_NUMBER(line) ((unsigned)strtoul(next_field(line), NULL, 10))

static void read_service(struct ledger *ledger, char *line)
{
    array_grow(&ledger->services, ledger->service_count, &ledger->service_room,
               sizeof(*ledger->services));
    struct ledger_service *service = &ledger->services[ledger->service_count++];
    READ_TEXT(service->name, &line);
    READ_TEXT(service->unit, &line);
    READ_TEXT(service->start, &line);
    READ_TEXT(service->stop, &line);
    READ_TEXT(service->status, &line);
    READ_TEXT(service->user, &line);
    service->start_seconds = READ_NUMBER(&line);
    service->stop_seconds = READ_NUMBER(&line);
    service->state = strcmp(next_field(&line), "running") ? SERVICE_FAILED : SERVICE_RUNNING;
    snprintf(service->fault, sizeof(service->fault),
             "The service %s did not run when the agent ended.", service->name);
}

static void read_mount(struct ledger *ledger, char *line)
{
    array_grow(&ledger->mounts, ledger->mount_count, &ledger->mount_room, sizeof(*ledger->mounts));
    struct ledger_mount *mount = &ledger->mounts[ledger->mount_count++];
    mount->minor = READ_NUMBER(&line);
    READ_TEXT(mount->type, &line);
    READ_TEXT(mount->point, &line);
    READ_TEXT(mount->options, &line);
}

struct ledger *ledger_open(const char *folder, const char *resource, const atomic_bool *hurry)
{
    struct ledger *ledger = xcalloc(1, sizeof(*ledger));

    ledger->file = xformat("%s/%s.duty", folder, resource);
    COPY(ledger->resource, resource);
    ledger->hurry = hurry;
    uv_mutex_init(&ledger->lock);
    char *text = file_read_at(AT_FDCWD, ledger->file, FILE_MAX, NULL), *rest = text;
    for (char *line; (line = strsep(&rest, "\n"));) {
        const char *kind = next_field(&line);
        if (!strcmp(kind, "mount"))
            read_mount(ledger, line);
        else if (!strcmp(kind, "service"))
            read_service(ledger, line);
    }
    free(text);
    return ledger;
}

void ledger_free(struct ledger *ledger)
{
    if (!ledger)
        return;
    uv_mutex_destroy(&ledger->lock);
    free(ledger->services);
    free(ledger->mounts);
    free(ledger->file);
    free(ledger);
}

bool ledger_is_empty(const struct ledger *ledger)
{
    return !ledger->service_count && !ledger->mount_count;
}

/* Services. */

void ledger_service_put(struct ledger *ledger, size_t index, const struct ledger_service *service)
{
    uv_mutex_lock(&ledger->lock);
    if (index < ledger->service_count)
        ledger->services[index] = *service;
    else
        ARRAY_APPEND(ledger->services, ledger->service_count, ledger->service_room, *service);
    uv_mutex_unlock(&ledger->lock);
    store(ledger);
}

bool ledger_service_has_check(const struct ledger_service *service)
{
    return *service->unit || *service->status;
}

const struct ledger_service *ledger_find_failed(const struct ledger *ledger)
{
    for (size_t i = 0; i < ledger->service_count; i++)
        if (ledger->services[i].state == SERVICE_FAILED)
            return &ledger->services[i];
    return NULL;
}

void ledger_service_drop(struct ledger *ledger)
{
    uv_mutex_lock(&ledger->lock);
    ledger->service_count--;
    uv_mutex_unlock(&ledger->lock);
    store(ledger);
}

bool ledger_service_get(struct ledger *ledger, const char *name, struct ledger_service *service)
{
    bool found = false;
    uv_mutex_lock(&ledger->lock);
    for (size_t i = 0; !found && i < ledger->service_count; i++)
        if ((found = !strcmp(ledger->services[i].name, name)))
            *service = ledger->services[i];
    uv_mutex_unlock(&ledger->lock);
    return found;
}

/* Mounts. */

const struct ledger_mount *ledger_mount_find(const struct ledger *ledger, unsigned minor)
{
    for (size_t i = 0; i < ledger->mount_count; i++)
        if (ledger->mounts[i].minor == minor)
            return &ledger->mounts[i];
    return NULL;
}

void ledger_mount_put(struct ledger *ledger, unsigned minor, const struct ledger_mount *mount)
{
    const struct ledger_mount *former = ledger_mount_find(ledger, minor);
    if (!former && !mount)
        return;
    if (former) {
        const size_t index = (size_t)(former - ledger->mounts);
        ledger->mounts[index] = ledger->mounts[--ledger->mount_count];
    }
    if (mount)
        ARRAY_APPEND(ledger->mounts, ledger->mount_count, ledger->mount_room, *mount);
    store(ledger);
}
