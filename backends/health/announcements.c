#include "backends/health/announcements.h"

#include <stdlib.h>
#include <sys/queue.h>

#include "backends/health/fifo.h"
#include "base/log.h"

/* How long is told in one go, and the pause behind it. */
#define SLICE (2 * HEALTH_MS)
#define PAUSE_MS 2

/* The verdict on a real server, or, without one, the quorum of a service. */
struct announcement {
    TAILQ_ENTRY(announcement) link;       /* of all, in their order */
    struct announcement *next_of_service; /* of service->untold, in theirs */
    struct health_service *service;
    struct health_server *server;
    struct health_occasion occasion;
    struct probe_result result; /* of the occasion; its error is owned */
    struct health_quorum quorum;
};

struct announcements {
    TAILQ_HEAD(, announcement) all;
    uv_idle_t turn; /* until the loop has turned once, to those who steer */
    uv_timer_t pause;
    bool turned;
    unsigned handles;
};

static void tell(const struct announcement *it)
{
    if (it->server) {
        emit_server_event(it->server, &it->occasion);
        if (it->server->sorry || it->server->is_removed || it->occasion.is_repeat)
            return;
        fifo_server(it->server, &it->occasion);
        hook_server(it->server, &it->occasion);
    } else {
        emit_quorum_event(it->service, &it->quorum);
        fifo_quorum(it->service, &it->quorum);
        hook_quorum(it->service, &it->quorum);
    }
}

/* Tell the first one of a service, and free it. */
static void tell_first_of(struct announcements *announcements, struct health_service *service)
{
    struct announcement *it = service->untold;
    service->untold = it->next_of_service;
    TAILQ_REMOVE(&announcements->all, it, link);
    tell(it);
    free((char *)it->result.error);
    free(it);
}

/* The first of all is the first of its service, too. */
static void tell_first(struct announcements *announcements)
{
    tell_first_of(announcements, TAILQ_FIRST(&announcements->all)->service);
}

static void tell_slice(uv_timer_t *pause)
{
    struct announcements *announcements = pause->data;
    uint64_t end = uv_hrtime() + SLICE;
    log_hold();
    while (!TAILQ_EMPTY(&announcements->all) && uv_hrtime() < end)
        tell_first(announcements);
    log_release();
    uv_update_time(pause->loop);
    if (!TAILQ_EMPTY(&announcements->all))
        uv_timer_start(pause, tell_slice, PAUSE_MS, 0);
}

static void on_turn(uv_idle_t *turn)
{
    struct announcements *announcements = turn->data;
    if (!announcements->turned) {
        announcements->turned = true;
        return;
    }
    uv_idle_stop(turn);
    tell_slice(&announcements->pause);
}

static void announce(const struct announcement *what)
{
    struct announcements *announcements = what->service->engine->announcements;
    struct announcement *it = xmemdup(what, sizeof(*what));
    if (what->occasion.result) {
        it->result = *what->occasion.result;
        it->result.error = xstrdup(it->result.error);
        it->occasion.result = &it->result;
    }
    if (TAILQ_EMPTY(&announcements->all) && !uv_is_active((uv_handle_t *)&announcements->pause)) {
        announcements->turned = false;
        uv_idle_start(&announcements->turn, on_turn);
    }
    TAILQ_INSERT_TAIL(&announcements->all, it, link);
    if (it->service->untold)
        it->service->last_untold->next_of_service = it;
    else
        it->service->untold = it;
    it->service->last_untold = it;
}

void queue_server_report(struct health_server *server, const struct health_occasion *occasion)
{
    announce(&(struct announcement){
        .service = server->service, .server = server, .occasion = *occasion});
}

void queue_quorum_report(struct health_service *service)
{
    announce(&(struct announcement){
        .service = service, .quorum = {.lost = service->lost, .weight_up = service->weight_up}});
}

void flush_service_reports(struct health_service *service)
{
    while (service->untold)
        tell_first_of(service->engine->announcements, service);
}

struct announcements *announcements_new(uv_loop_t *loop)
{
    struct announcements *announcements = xcalloc(1, sizeof(*announcements));
    TAILQ_INIT(&announcements->all);
    announcements->handles = 2;
    uv_idle_init(loop, &announcements->turn);
    uv_timer_init(loop, &announcements->pause);
    announcements->turn.data = announcements->pause.data = announcements;
    return announcements;
}

static void closed(uv_handle_t *handle)
{
    struct announcements *announcements = handle->data;
    if (!--announcements->handles)
        free(announcements);
}

void announcements_free(struct announcements *announcements)
{
    while (!TAILQ_EMPTY(&announcements->all))
        tell_first(announcements);
    uv_close((uv_handle_t *)&announcements->turn, closed);
    uv_close((uv_handle_t *)&announcements->pause, closed);
}
