#include "backends/ipvs/sync/request.h"

#include <sys/param.h>

#include "backends/ipvs/model/settings.h"

/*
 * A standby asks again after this pause if it has got only a part of the table. It also asks once
 * after the whole table, since real servers may have come into its own table meanwhile.
 */
#define NEXT_COPY_MS 15000

/* The least pause between a copy and the request after a loss. */
#define REPAIR_PAUSE_MS 5000

/* A silence that is over within this time does not change the status. */
#define GRACE_MS 10000

void sync_request_begin(struct sync_request *request, int64_t now)
{
    if (request->has_whole) {
        request->token++;
        request->is_sent = request->is_answered = false;
    }
    request->has_whole = request->has_part = false;
    request->lacked_at = request->due = now;
}

void sync_request_end(struct sync_request *request)
{
    request->token += request->is_sent;
    request->heard_at = 0;
    request->is_sent = request->is_answered = request->has_lost = request->wants_copy = false;
}

bool sync_request_send(struct sync_request *request, int64_t now)
{
    request->is_sent = request->due && now >= request->due;
    return request->is_sent;
}

void sync_request_hear(struct sync_request *request, int64_t heard_at, bool hears_agent,
                       bool has_lost, int64_t now)
{
    const int64_t due = request->ended_at ? MAX(now, request->ended_at + REPAIR_PAUSE_MS) : now;
    request->has_lost |=
        has_lost || (request->heard_at && heard_at - request->heard_at > SYNC_SILENCE_MS);
    request->heard_at = heard_at;
    request->is_answered |= request->has_lost && hears_agent;
    if (!hears_agent || request->is_sent || !(request->has_lost || request->wants_copy))
        return;
    if (request->has_lost)
        request->lacked_at = now;
    request->due = request->due ? MIN(request->due, due) : due;
    request->has_lost = request->wants_copy = false;
}

void sync_request_end_copy(struct sync_request *request, bool whole, int64_t now)
{
    if (whole)
        request->lacked_at = 0;
    request->token++;
    request->due = request->has_whole && !request->lacked_at ? 0 : now + NEXT_COPY_MS;
    request->ended_at = now;
    request->is_sent = false;
    request->has_whole |= whole;
    request->is_answered = request->has_part = !request->has_whole;
}

void sync_request_age(struct sync_request *request, uint32_t coverage, int64_t now)
{
    const uint32_t seconds = coverage ? coverage : ipvs_standard_timeouts[IPVS_TIMEOUT_TCP];
    if (!request->lacked_at || !request->heard_at || now - request->heard_at > SYNC_SILENCE_MS ||
        now - request->lacked_at <= INT64_C(1000) * seconds)
        return;
    request->has_whole = true;
    request->has_part = request->is_answered = false;
    request->lacked_at = 0;
}

enum connection_table_progress sync_request_get_progress(const struct sync_request *request,
                                                         int64_t now)
{
    const bool lacks = request->is_answered && !request->has_whole;
    if (request->heard_at && now - request->heard_at > GRACE_MS)
        return lacks ? CONNECTION_TABLE_BEHIND : CONNECTION_TABLE_SILENT;
    if (request->has_whole)
        return CONNECTION_TABLE_RECEIVED;
    if (request->has_part)
        return CONNECTION_TABLE_PARTIAL;
    return lacks ? CONNECTION_TABLE_COMING : CONNECTION_TABLE_UNANSWERED;
}
