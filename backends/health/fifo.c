#include "backends/health/fifo.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/program/node_file.h"
#include "backends/health/io/area.h"
#include "privilege/privilege.h"

#define UNIT "/noria-health:health-engine/notify-fifo"
#define LINE_SIZE 512

struct fifo {
    char *path, *user; /* owned */
    int fd;            /* open for reading, too, so the FIFO always has a reader */
    bool full;         /* the last line was lost; logged once */
};

struct health_fifos {
    size_t count;
    struct fifo list[];
};

/* @return false with errno. */
static bool open_fifo(struct fifo *fifo)
{
    if (fifo->fd < 0 && (node_file_stat(fifo->path, &(struct stat){0}) || errno != ETIMEDOUT))
        fifo->fd = privilege_open_fifo(fifo->path, fifo->user);
    return fifo->fd >= 0;
}

static enum outcome add(struct health_fifos *fifos, const struct lyd_node *node, bool starting,
                        struct error *err)
{
    struct fifo *fifo = &fifos->list[fifos->count++];
    const char *user = leaf_value(node, "user");
    fifo->fd = -1;
    fifo->path = strdup(leaf_value(node, "path"));
    if (!fifo->path || (user && !(fifo->user = strdup(user))))
        return fail_memory(err);
    if (open_fifo(fifo) || (starting && errno == ETIMEDOUT))
        return DONE;
    int error = errno;
    char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    enum outcome outcome =
        error == EEXIST
            ? refuse(err, TAG_INVALID_VALUE, path,
                     "There is something else than a FIFO at %s: name another path.", fifo->path)
        : error == ESRCH
            ? refuse(err, TAG_INVALID_VALUE, path, "There is no user %s on this node.", user)
            : refuse(err, TAG_INVALID_VALUE, path, "The FIFO %s cannot be had: %s.", fifo->path,
                     error == ETIMEDOUT ? "its file system does not answer" : strerror(error));
    free(path);
    return outcome;
}

enum outcome health_fifos_new(const struct schema *schema, const struct snapshot *snapshot,
                              bool starting, struct health_fifos **fifos, struct error *err)
{
    const struct entry_list list = lookup_list(schema, snapshot, UNIT);
    struct health_fifos *made = calloc(1, sizeof(*made) + list.count * sizeof(*made->list));
    enum outcome outcome = made ? DONE : fail_memory(err);
    for (size_t i = 0; i < list.count && outcome == DONE; i++)
        outcome = add(made, list.entries[i]->node, starting, err);
    if (outcome == DONE)
        *fifos = made;
    else
        health_fifos_free(made);
    return outcome;
}

void health_fifos_free(struct health_fifos *fifos)
{
    for (size_t i = 0; fifos && i < fifos->count; i++) {
        if (fifos->list[i].fd >= 0)
            close(fifos->list[i].fd);
        free(fifos->list[i].path);
        free(fifos->list[i].user);
    }
    free(fifos);
}

static void write_line(struct health_fifos *fifos, const char *line)
{
    for (size_t i = 0; i < fifos->count; i++) {
        struct fifo *fifo = &fifos->list[i];
        bool lost = !open_fifo(fifo) || write(fifo->fd, line, strlen(line)) < 0;
        if (lost && !fifo->full)
            log_warning(AREA_HEALTH, "the FIFO %s loses lines: %s", fifo->path, strerror(errno));
        fifo->full = lost;
    }
}

/* "[192.0.2.1]:tcp:80", "FWM 7", "[NAME]:0" of a group. */
static void put_service(const struct health_service *service, char text[LINE_SIZE / 2])
{
    if (service->group)
        snprintf(text, LINE_SIZE / 2, "[%s]:0", service->name);
    else if (!strcmp(service->protocol, "fwm"))
        snprintf(text, LINE_SIZE / 2, "FWM %s", service->virtual_address);
    else
        snprintf(text, LINE_SIZE / 2, "[%s]:%s:%s", service->virtual_address, service->protocol,
                 service->virtual_port);
}

static struct health_fifos *fifos_of(const struct health_service *service)
{
    struct health_fifos *fifos = service->engine->fifos;
    return fifos && fifos->count ? fifos : NULL;
}

void fifo_server(const struct health_server *server, const struct health_occasion *occasion)
{
    const struct health_service *service = server->service;
    char line[LINE_SIZE], virtual[LINE_SIZE / 2];
    bool mark = !strcmp(service->protocol, "fwm");
    if (!fifos_of(service) || occasion->health == STEERING_UNCHECKED)
        return;
    put_service(service, virtual);
    snprintf(line, sizeof(line), "RS [%s]:%s:%u %s %s\n", server->address,
             mark ? "none" : service->protocol, server->port, virtual,
             occasion->health == STEERING_DOWN ? "DOWN" : "UP");
    write_line(fifos_of(service), line);
}

void fifo_quorum(const struct health_service *service, const struct health_quorum *quorum)
{
    char line[LINE_SIZE], virtual[LINE_SIZE / 2];
    if (!fifos_of(service))
        return;
    put_service(service, virtual);
    snprintf(line, sizeof(line), "VS %s %s\n", virtual, quorum->lost ? "DOWN" : "UP");
    write_line(fifos_of(service), line);
}
