#include "backends/volume/use/ledger.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/model/area.h"
#include "backends/volume/model/resource_file.h"
#include "base/array.h"
#include "base/file.h"

#define FILE_MAX ((size_t)1 << 24)

#define COPY(field, value) snprintf(field, sizeof(field), "%s", (value) ? (value) : "")

const char *duty_state_name(enum service_state state)
{
    static const char *const names[] = {"stopped", "starting", "running", "stopping", "failed"};
    return names[state];
}

void duty_service_read(const struct lyd_node *node, struct duty_service *service)
{
    *service = (struct duty_service){.start_seconds = leaf_number(node, "start-timeout"),
                                     .stop_seconds = leaf_number(node, "stop-timeout")};
    COPY(service->name, leaf_value(node, "name"));
    COPY(service->unit, leaf_value(node, "unit"));
    COPY(service->start, leaf_value(node, "start-command"));
    COPY(service->stop, leaf_value(node, "stop-command"));
    COPY(service->status, leaf_value(node, "status-command"));
    COPY(service->user, leaf_value(node, "user"));
}

void duty_mount_read(const struct lyd_node *place, struct duty_mount *mount)
{
    *mount = (struct duty_mount){.minor = leaf_number(place, "minor")};
    COPY(mount->type, leaf_value(place, "file-system/type"));
    COPY(mount->point, leaf_value(place, "file-system/mount-point"));
    COPY(mount->options, leaf_value(place, "file-system/mount-options"));
}

/* The file: a line for each mount and service, with tabs between fields, which hold none. */

static void print(FILE *out, const struct duty *duty)
{
    for (size_t i = 0; i < duty->mount_count; i++) {
        const struct duty_mount *mount = &duty->mounts[i];
        fprintf(out, "mount\t%u\t%s\t%s\t%s\n", mount->minor, mount->type, mount->point,
                mount->options);
    }
    for (size_t i = 0; i < duty->service_count; i++) {
        const struct duty_service *service = &duty->services[i];
        fprintf(out, "service\t%s\t%s\t%s\t%s\t%s\t%s\t%u\t%u\t%s\n", service->name, service->unit,
                service->start, service->stop, service->status, service->user,
                service->start_seconds, service->stop_seconds, duty_state_name(service->state));
    }
}

/* It needs no stable storage: a boot ends what it says. */
static void store(const struct duty *duty)
{
    char temporary[PATH_MAX];
    if (duty_is_empty(duty)) {
        unlink(duty->file);
        return;
    }
    snprintf(temporary, sizeof(temporary), "%s.new", duty->file);
    FILE *out = fopen(temporary, "we");
    if (out)
        print(out, duty);
    if (!out || fclose(out) || rename(temporary, duty->file))
        log_error(AREA_VOLUME, "cannot write %s: %s", duty->file, strerror(errno));
}

static const char *next_field(char **line)
{
    const char *field = strsep(line, "\t");
    return field ? field : "";
}

#define READ_TEXT(field, line) snprintf(field, sizeof(field), "%s", next_field(line))
#define READ_NUMBER(line) ((unsigned)strtoul(next_field(line), NULL, 10))

static void read_service(struct duty *duty, char *line)
{
    if (!array_grow(&duty->services, duty->service_count, &duty->service_room,
                    sizeof(*duty->services)))
        return;
    struct duty_service *service = &duty->services[duty->service_count++];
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

static void read_mount(struct duty *duty, char *line)
{
    if (!array_grow(&duty->mounts, duty->mount_count, &duty->mount_room, sizeof(*duty->mounts)))
        return;
    struct duty_mount *mount = &duty->mounts[duty->mount_count++];
    mount->minor = READ_NUMBER(&line);
    READ_TEXT(mount->type, &line);
    READ_TEXT(mount->point, &line);
    READ_TEXT(mount->options, &line);
}

struct duty *duty_open(const char *folder, const char *resource, const atomic_bool *hurry)
{
    struct duty *duty = calloc(1, sizeof(*duty));
    if (!duty || asprintf(&duty->file, "%s/%s.duty", folder, resource) < 0) {
        free(duty);
        return NULL;
    }
    COPY(duty->resource, resource);
    duty->hurry = hurry;
    uv_mutex_init(&duty->lock);
    char *text = file_read_at(AT_FDCWD, duty->file, FILE_MAX, NULL), *rest = text;
    for (char *line; (line = strsep(&rest, "\n"));) {
        const char *kind = next_field(&line);
        if (!strcmp(kind, "mount"))
            read_mount(duty, line);
        else if (!strcmp(kind, "service"))
            read_service(duty, line);
    }
    free(text);
    return duty;
}

void duty_free(struct duty *duty)
{
    if (!duty)
        return;
    uv_mutex_destroy(&duty->lock);
    free(duty->services);
    free(duty->mounts);
    free(duty->file);
    free(duty);
}

bool duty_is_empty(const struct duty *duty)
{
    return !duty->service_count && !duty->mount_count;
}

/* Services. */

bool duty_service_put(struct duty *duty, size_t index, const struct duty_service *service)
{
    uv_mutex_lock(&duty->lock);
    const bool room = index < duty->service_count ||
                      array_grow(&duty->services, index, &duty->service_room, sizeof(*service));
    if (room) {
        duty->services[index] = *service;
        duty->service_count += index == duty->service_count;
    }
    uv_mutex_unlock(&duty->lock);
    store(duty);
    return room;
}

void duty_service_drop(struct duty *duty)
{
    uv_mutex_lock(&duty->lock);
    duty->service_count--;
    uv_mutex_unlock(&duty->lock);
    store(duty);
}

bool duty_service_get(struct duty *duty, const char *name, struct duty_service *service)
{
    bool found = false;
    uv_mutex_lock(&duty->lock);
    for (size_t i = 0; !found && i < duty->service_count; i++)
        if ((found = !strcmp(duty->services[i].name, name)))
            *service = duty->services[i];
    uv_mutex_unlock(&duty->lock);
    return found;
}

/* Mounts. */

const struct duty_mount *duty_mount_find(const struct duty *duty, unsigned minor)
{
    for (size_t i = 0; i < duty->mount_count; i++)
        if (duty->mounts[i].minor == minor)
            return &duty->mounts[i];
    return NULL;
}

void duty_mount_put(struct duty *duty, unsigned minor, const struct duty_mount *mount)
{
    const struct duty_mount *former = duty_mount_find(duty, minor);
    if (!former && !mount)
        return;
    if (former) {
        const size_t index = (size_t)(former - duty->mounts);
        duty->mounts[index] = duty->mounts[--duty->mount_count];
    }
    if (mount && array_grow(&duty->mounts, duty->mount_count, &duty->mount_room, sizeof(*mount)))
        duty->mounts[duty->mount_count++] = *mount;
    store(duty);
}
