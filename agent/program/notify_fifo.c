#include "agent/program/notify_fifo.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/core/backend.h"
#include "agent/datastore/lookup.h"
#include "agent/event/hook_alarm.h"
#include "agent/program/node_file.h"
#include "agent/program/program.h"
#include "base/command_line.h"
#include "base/log.h"

#define LINE_SIZE 512

struct fifo {
    const struct notify_fifos *all;
    struct entry *entry;    /* a reference to its configuration */
    int fd;                 /* open for reading, too, so the FIFO always has a reader */
    bool full;              /* the last line was lost; logged once */
    struct program *reader; /* NULL while the script does not run */
};

struct notify_fifos {
    const struct backend *backend;
    struct log_area *area;
    size_t count;
    struct fifo list[];
};

/* Readers. */

/* @param ending How the script has ended, or NULL if it runs. */
static void report(const struct fifo *fifo, const char *ending)
{
    const struct lyd_node *script = child_node(fifo->entry->node, "script");
    AUTO_FREE char *path = allocated(lyd_path(script, LYD_PATH_STD, NULL, 0));
    if (ending)
        log_warning(fifo->all->area, "the reader of the FIFO %s %s",
                    leaf_value(fifo->entry->node, "path"), ending);
    hook_alarm_note(fifo->all->backend->agent, path, lyd_get_value(script), ending);
}

static void on_ended(void *arg, const struct program_result *result)
{
    struct fifo *fifo = arg;
    char ending[PROGRAM_ENDING_SIZE];
    fifo->reader = NULL;
    report(fifo, program_ending(result, ending));
}

static void start_reader(struct fifo *fifo, const char *script)
{
    static const struct program_variable none[] = {{NULL, NULL}};
    const char *name = leaf_value(fifo->entry->node, "user"), *missing = NULL;
    AUTO_FREE struct program_user *user = name ? program_user_new(name, NULL, &missing) : NULL;
    if (name && !user) {
        report(fifo, "is not run: its user is not known on this node");
        return;
    }
    size_t count = 0;
    AUTO_FREE char **own = command_line_split(script, &count);
    AUTO_FREE char **words = xcalloc(count + 2, sizeof(*words));
    memcpy(words, own, count * sizeof(*words));
    words[count] = (char *)leaf_value(fifo->entry->node, "path");
    const struct program_options options = {.arguments = words,
                                            .configured = true,
                                            .variables = none,
                                            .user = user,
                                            .done = on_ended,
                                            .arg = fifo};
    fifo->reader = program_start(fifo->all->backend->loop, &options);
    report(fifo, NULL);
}

static void start_readers(struct notify_fifos *fifos)
{
    for (size_t i = 0; i < fifos->count; i++) {
        const char *script = leaf_value(fifos->list[i].entry->node, "script");
        if (script && fifos->list[i].fd < 0)
            report(&fifos->list[i], "is not run: its FIFO cannot be opened");
        else if (script)
            start_reader(&fifos->list[i], script);
    }
}

static void end_readers(struct notify_fifos *fifos)
{
    for (size_t i = 0; fifos && i < fifos->count; i++) {
        program_cancel(fifos->list[i].reader);
        fifos->list[i].reader = NULL;
    }
}

/* FIFOs. */

/* @return false with errno. */
static bool open_fifo(struct fifo *fifo)
{
    const char *path = leaf_value(fifo->entry->node, "path");
    if (fifo->fd < 0 && (node_file_stat(path, &(struct stat){0}) || errno != ETIMEDOUT))
        fifo->fd = privilege_open_fifo(path, leaf_value(fifo->entry->node, "user"));
    return fifo->fd >= 0;
}

static enum outcome refuse_fifo(const struct lyd_node *node, int error, struct error *err)
{
    const char *file = leaf_value(node, "path");
    AUTO_FREE char *path = allocated(lyd_path(node, LYD_PATH_STD, NULL, 0));
    if (error == EEXIST)
        return refuse(err, TAG_INVALID_VALUE, path,
                      "There is something else than a FIFO at %s: name another path.", file);
    if (error == ESRCH)
        return refuse(err, TAG_INVALID_VALUE, path, "There is no user %s on this node.",
                      leaf_value(node, "user"));
    return refuse(err, TAG_INVALID_VALUE, path, "The FIFO %s cannot be had: %s.", file,
                  error == ETIMEDOUT ? "its file system does not answer" : strerror(error));
}

/* Return the FIFOs of a snapshot, not yet open. */
static struct notify_fifos *new_fifos(const struct backend *backend,
                                      const struct notify_fifo_list *list,
                                      const struct snapshot *snapshot)
{
    const struct entry_list entries = lookup_list(backend->schema, snapshot, list->path);
    struct notify_fifos *fifos = xcalloc(1, sizeof(*fifos) + entries.count * sizeof(*fifos->list));
    *fifos = (struct notify_fifos){.backend = backend, .area = list->area, .count = entries.count};
    for (size_t i = 0; i < entries.count; i++)
        fifos->list[i] =
            (struct fifo){.all = fifos, .entry = entry_ref(entries.entries[i]), .fd = -1};
    return fifos;
}

void notify_fifos_open(const struct backend *backend, const struct notify_fifo_list *list,
                       const struct snapshot *running, struct notify_fifos **fifos)
{
    struct notify_fifos *made = *fifos = new_fifos(backend, list, running);
    for (size_t i = 0; i < made->count; i++)
        if (!open_fifo(&made->list[i]))
            log_warning(made->area, "cannot open the FIFO %s: %s",
                        leaf_value(made->list[i].entry->node, "path"), strerror(errno));
    start_readers(made);
}

enum outcome notify_fifos_plan(const struct backend *backend, const struct notify_fifo_list *list,
                               const struct change_set *changes, struct notify_fifos **planned,
                               struct error *err)
{
    bool changed = false;
    for (size_t i = 0; i < changes->count && !changed; i++)
        changed = !strcmp(changes->changes[i].unit->path, list->path);
    if (!changed)
        return DONE;
    struct notify_fifos *made = *planned = new_fifos(backend, list, changes->after);
    for (size_t i = 0; i < made->count; i++)
        if (!open_fifo(&made->list[i]))
            return refuse_fifo(made->list[i].entry->node, errno, err);
    return DONE;
}

void notify_fifos_swap(struct notify_fifos **current, struct notify_fifos **planned)
{
    struct notify_fifos *before = *current;
    if (!*planned)
        return;
    end_readers(before);
    *current = *planned;
    *planned = before;
    start_readers(*current);
}

void notify_fifos_write(struct notify_fifos *fifos, const char *format, ...)
{
    char line[LINE_SIZE];
    va_list arguments;
    if (!fifos || !fifos->count)
        return;
    va_start(arguments, format);
    vsnprintf(line, sizeof(line), format, arguments);
    va_end(arguments);
    size_t length = strlen(line);
    line[length++] = '\n';
    for (size_t i = 0; i < fifos->count; i++) {
        struct fifo *fifo = &fifos->list[i];
        const bool lost = !open_fifo(fifo) || write(fifo->fd, line, length) < 0;
        if (lost && !fifo->full)
            log_warning(fifos->area, "the FIFO %s loses lines: %s",
                        leaf_value(fifo->entry->node, "path"), strerror(errno));
        fifo->full = lost;
    }
}

void notify_fifos_free(struct notify_fifos *fifos)
{
    end_readers(fifos);
    for (size_t i = 0; fifos && i < fifos->count; i++) {
        if (fifos->list[i].fd >= 0)
            close(fifos->list[i].fd);
        entry_unref(fifos->list[i].entry);
    }
    free(fifos);
}
