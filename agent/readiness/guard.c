#include "agent/readiness/guard.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/group/datagram.h"
#include "agent/program/child_watch.h"
#include "agent/program/program.h"
#include "agent/readiness/internal.h"
#include "base/file.h"
#include "base/timer.h"

#define SOON_MS 100
#define TOUCH_MS 1000

struct guard {
    struct guard_owner owner;
    /*
     * The absolute paths of noria-guard's working folder, its input file, and the temporary file
     * for replacing that file. Owned.
     */
    char *folder, *path, *temporary;
    struct guard_head head;    /* The header of that file. */
    struct program *program;   /* The noria-guard process, or NULL. */
    struct child_watch *watch; /* Created when the first process starts. */
    uv_timer_t *timer;         /* Runs while noria-guard's input file exists or needs writing. */
    bool due;
    bool failing; /* A failure has already been logged. */
};

void guard_list_item(struct guard_list *list, const struct guard_item *item)
{
    text_add(&list->items, (const char *)item, sizeof(*item));
}

void guard_list_service(struct guard_list *list, enum service_kind kind, const char *name)
{
    struct guard_item item = {.kind = GUARD_SERVICE};
    item.service = htobe64(service_hash(kind, name));
    guard_list_item(list, &item);
}

static bool is_in_group(const struct guard *guard)
{
    const struct group *group = guard->owner.agent->group;
    return group && group_self(group);
}

static void note_failure(struct guard *guard, const char *what, const char *why)
{
    if (!guard->failing)
        log_error(AREA_GROUP, "track-readiness does not cover a dead agent: %s: %s", what, why);
    guard->failing = true;
}

/* The noria-guard process. */

static void on_ended(void *arg, const struct program_result *result)
{
    struct guard *guard = arg;
    char ending[PROGRAM_ENDING_SIZE];
    guard->program = NULL;
    if (result->fault)
        note_failure(guard, "noria-guard", program_ending(result, ending));
    else if (guard->owner.ended)
        guard->owner.ended(guard->owner.arg);
}

static void start_process(struct guard *guard, const char *namespace)
{
    char token[24];
    AUTO_CLOSE const int fd = privilege_open_netlink(namespace, NETLINK_ROUTE, 0);
    if (fd < 0) {
        note_failure(guard, "netlink", strerror(errno));
        return;
    }
    snprintf(token, sizeof(token), "%" PRIu64, guard->head.token);
    char *arguments[] = {"noria-guard", guard->path, token, NULL};
    const struct program_options options = {.arguments = arguments,
                                            .folder = guard->folder,
                                            .socket = &fd,
                                            .done = on_ended,
                                            .arg = guard};
    guard->program = program_start(guard->timer->loop, &options);
    if (!guard->watch)
        guard->watch = child_watch_start(
            guard->timer->loop,
            &(struct child_watch_options){.name = "noria-guard", .program = &guard->program});
}

/* Copy the group's cookie and ports into the header. Return whether they have changed. */
static bool update_head(struct guard *guard)
{
    const struct group *group = guard->owner.agent->group;
    const struct guard_head before = guard->head;
    if (!is_in_group(guard))
        return false;
    guard->head.cookie = group_datagram_cookie(group);
    group_datagram_get_ports(group, &guard->head.first_port, &guard->head.last_port);
    return memcmp(&before, &guard->head, sizeof(before)) != 0;
}

/*
 * Write noria-guard's input file. The file need not survive a reboot, so it is not synced, which
 * would block the core thread.
 */

static bool write_file(struct guard *guard, const struct guard_list *list)
{
    guard->head.seconds = MAX(list->seconds, GUARD_SECONDS);
    const int fd = open(guard->temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0)
        return false;
    const bool whole = file_write(fd, (const char *)&guard->head, sizeof(guard->head)) &&
                       file_write(fd, list->items.data, list->items.length);
    return !close(fd) && whole && !rename(guard->temporary, guard->path);
}

/*
 * Write the backend's items to noria-guard's input file and start that process. If there are no
 * items, remove the file. Return whether the process is needed.
 */
static bool instruct(struct guard *guard)
{
    struct guard_list list = {0};
    if (is_in_group(guard))
        guard->owner.list(guard->owner.arg, &list);
    const bool needed = list.items.failed || list.items.length;
    guard->due = needed && (list.items.failed || !write_file(guard, &list));
    if (guard->due)
        note_failure(guard, guard->path, strerror(list.items.failed ? ENOMEM : errno));
    if (guard->due || !needed)
        unlink(guard->path);
    else if (!guard->program)
        start_process(guard, list.namespace);
    text_free(&list.items);
    return needed;
}

static void on_timer(uv_timer_t *timer)
{
    struct guard *guard = timer->data;
    guard->due |= update_head(guard);
    if ((guard->due || !guard->program || utimensat(AT_FDCWD, guard->path, NULL, 0)) &&
        !instruct(guard))
        uv_timer_stop(timer);
    else
        services_send_heartbeats(guard->owner.agent->services);
}

void guard_review(struct guard *guard)
{
    if (guard->due || (!uv_is_active((uv_handle_t *)guard->timer) && !is_in_group(guard)))
        return;
    guard->due = true;
    uv_timer_start(guard->timer, on_timer, SOON_MS, TOUCH_MS);
}

/* Creating and freeing a guard. */

struct guard *guard_begin(const struct guard_owner *owner, const char *file)
{
    struct guard *guard = xmalloc(sizeof(*guard));
    char *folder = realpath(owner->agent->options.run_dir, NULL);
    folder = folder ? folder : xstrdup(owner->agent->options.run_dir);
    *guard = (struct guard){.owner = *owner,
                            .folder = folder,
                            .path = xformat("%s/%s", folder, file),
                            .temporary = xformat("%s/new-%s", folder, file),
                            .head.token = uv_hrtime(),
                            .timer = timer_new(&owner->agent->loop, guard)};
    unlink(guard->path);
    return guard;
}

void guard_end(struct guard *guard, bool stays)
{
    if (!guard)
        return;
    if (!stays)
        unlink(guard->path);
    child_watch_end(guard->watch);
    program_leave(guard->program);
    timer_free(guard->timer);
    free(guard->folder);
    free(guard->path);
    free(guard->temporary);
    free(guard);
}
