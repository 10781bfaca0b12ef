#include "backends/ipvs/director/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <netlink/msg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "agent/group/group.h"
#include "agent/program/program.h"
#include "agent/replica/peers.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/engine.h"
#include "backends/ipvs/director/guard_file.h"
#include "backends/ipvs/director/placement.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/routes/admission.h"
#include "base/file.h"

#define SOON_MS 100
#define TOUCH_MS 1000

struct ipvs_guard {
    struct ipvs_engine *engine;
    char *path, *temporary; /* Of the file. Owned. */
    uint64_t token;
    struct program *program; /* Or NULL. */
    uv_timer_t timer;        /* Runs while the file is there, or is due. */
    bool due;
    bool failing; /* A failure has been logged. */
};

/* The file. */

static void add_head(const struct ipvs_guard *guard, struct text *file)
{
    const struct group *group = guard->engine->backend->agent->group;
    struct group_member members[GROUP_MEMBERS_MAX];
    struct ipvs_guard_head head = {.token = guard->token};
    const size_t count = group_members(group, members);
    for (size_t i = 0; i < count; i++) {
        union ipvs_guard_peer *peer =
            members[i].id == group_self(group) ? &head.self : &head.peers[i];
        if (members[i].present && uv_ip4_addr(members[i].address, members[i].port, &peer->narrow))
            uv_ip6_addr(members[i].address, members[i].port, &peer->wide);
    }
    text_add(file, (const char *)&head, sizeof head);
}

/* @param msg Freed; NULL for want of memory. */
static void add_request(void *arg, struct nl_msg *msg)
{
    struct text *file = arg;
    if (msg)
        text_add(file, (const char *)nlmsg_hdr(msg), NLMSG_ALIGN(nlmsg_hdr(msg)->nlmsg_len));
    file->failed |= !msg;
    nlmsg_free(msg);
}

static void add_requests(const struct ipvs_guard *guard, struct text *file)
{
    const struct ipvs_engine *engine = guard->engine;
    IPVS_EACH_ROUTE(&ipvs_announcer_keeper(engine->announcer)->book, route)
        if ((route->guarded = ipvs_route_needs_guard(engine->backend->agent, route)))
            add_request(file, ipvs_routes_deletion(&route->key));
    const size_t routes_end = file->length;
    ipvs_placement_each_guarded(engine->placement, add_request, file);
    /* No member takes an address before it has noticed that the holder's agent hangs. */
    if (!file->failed && file->length > routes_end)
        ((struct ipvs_guard_head *)file->data)->hang_seconds =
            GROUP_SILENT_SECONDS + IPVS_GUARD_SECONDS;
}

/* The file need not outlive a boot, so the core thread does not wait for a disk. */
static bool write_file(const struct ipvs_guard *guard, const struct text *file)
{
    const int fd = open(guard->temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0)
        return false;
    const bool whole = file_write(fd, file->data, file->length);
    return !close(fd) && whole && !rename(guard->temporary, guard->path);
}

/* The process. */

static void note_failure(struct ipvs_guard *guard, const char *what, const char *why)
{
    if (!guard->failing)
        log_error(AREA_IPVS, "director %s keeps its clients if the agent dies: %s: %s",
                  guard->engine->name, what, why);
    guard->failing = true;
}

static void on_ended(void *arg, const struct program_result *result)
{
    struct ipvs_guard *guard = arg;
    char ending[PROGRAM_ENDING_SIZE];
    guard->program = NULL;
    if (result->fault)
        note_failure(guard, "noria-guard", program_ending(result, ending));
}

static void start_process(struct ipvs_guard *guard)
{
    char token[24];
    int fd;
    const int error = ipvs_route_open(guard->engine->path, 0, &fd);
    if (error) {
        note_failure(guard, "netlink", strerrordesc_np(error));
        return;
    }
    snprintf(token, sizeof token, "%" PRIu64, guard->token);
    char *arguments[] = {"noria-guard", guard->path, token, NULL};
    guard->program =
        program_start(guard->timer.loop,
                      &(struct program_options){
                          .arguments = arguments, .socket = &fd, .done = on_ended, .arg = guard});
    close(fd);
}

/* @return Whether a guard is needed. */
static bool instruct(struct ipvs_guard *guard)
{
    struct text file = {0};
    add_head(guard, &file);
    if (guard->engine->sock)
        add_requests(guard, &file);
    const bool needed = file.failed || file.length > sizeof(struct ipvs_guard_head);
    guard->due = needed && (file.failed || !write_file(guard, &file));
    if (guard->due)
        note_failure(guard, guard->path, strerrordesc_np(file.failed ? ENOMEM : errno));
    if (guard->due || !needed)
        unlink(guard->path);
    text_free(&file);
    return needed;
}

static void on_timer(uv_timer_t *timer)
{
    struct ipvs_guard *guard = timer->data;
    if ((guard->due || utimensat(AT_FDCWD, guard->path, NULL, 0)) && !instruct(guard))
        uv_timer_stop(timer);
    else if (!guard->program && !guard->due)
        start_process(guard);
}

void ipvs_guard_review(struct ipvs_guard *guard)
{
    const bool active = uv_is_active((uv_handle_t *)&guard->timer);
    if (guard->due || (!active && !replica_in_group(guard->engine->backend->agent)))
        return;
    guard->due = true;
    uv_timer_start(&guard->timer, on_timer, SOON_MS, TOUCH_MS);
}

/* Life. */

static void on_closed(uv_handle_t *timer)
{
    struct ipvs_guard *guard = timer->data;
    free(guard->path);
    free(guard->temporary);
    free(guard);
}

/* The process does not work in the agent's folder, so the path is absolute. */
static char *make_path(const struct ipvs_engine *engine, const char *prefix)
{
    const char *given = engine->backend->agent->options.run_dir;
    char *folder = realpath(given, NULL), *path;
    if (asprintf(&path, "%s/%s.%s", folder ? folder : given, prefix, engine->name) < 0)
        path = NULL;
    free(folder);
    return path;
}

struct ipvs_guard *ipvs_guard_begin(struct ipvs_engine *engine)
{
    struct ipvs_guard *guard = calloc(1, sizeof *guard);
    if (!guard)
        return NULL;
    *guard = (struct ipvs_guard){.engine = engine,
                                 .path = make_path(engine, "guard"),
                                 .temporary = make_path(engine, "new-guard"),
                                 .token = uv_hrtime()};
    uv_timer_init(engine->backend->loop, &guard->timer);
    guard->timer.data = guard;
    if (!guard->path || !guard->temporary) {
        uv_close((uv_handle_t *)&guard->timer, on_closed);
        return NULL;
    }
    unlink(guard->path);
    return guard;
}

void ipvs_guard_end(struct ipvs_guard *guard)
{
    if (!guard)
        return;
    if (!guard->engine->member)
        unlink(guard->path);
    program_leave(guard->program);
    uv_close((uv_handle_t *)&guard->timer, on_closed);
}
