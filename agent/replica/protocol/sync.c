/*
 * The rpc sync-from: at an operator's request, a member replaces its shared configuration with that
 * of another member.
 *
 * This is a merge that the other member wins in every entry. Ordinary catch-ups and merges pause
 * meanwhile.
 */
#include <stdlib.h>

#include "agent/replica/protocol/internal.h"

/*
 * The timeout for receiving the other member's configuration, in milliseconds. The wait continues
 * even if that member is unresponsive or absent for a while.
 */
#define SYNC_MS 25000

static bool answers(const struct peer *peer)
{
    return peer && peer->member.present && peer->known && !peer->silent;
}

const char *protocol_fresh_source(const struct protocol *protocol)
{
    const char *name = NULL;
    for (size_t i = 0; i < protocol->peer_count; i++) {
        const struct peer *peer = &protocol->peers[i];
        if (peer->member.present && (!peer->known || peer->status.vector.count))
            return NULL;
        name = !name && answers(peer) ? peer->member.name : name;
    }
    return protocol->log->vector.count ? NULL : name;
}

/*
 * Return whether this member can copy the configuration of `peer`. A peer that has lost its commits
 * qualifies only if it is not about to recover them from another member.
 */
static bool is_source(const struct protocol *protocol, const struct peer *peer)
{
    return answers(peer) &&
           (peer->status.vector.count || peer->status.held || protocol_fresh_source(protocol));
}

static bool is_occupied(const struct protocol *protocol)
{
    return protocol->round.active || protocol->catch_up.state == CATCH_UP_RUNNING;
}

static enum outcome check_self(const struct protocol *protocol, struct error *err)
{
    if (protocol->broken)
        return refuse(err, TAG_RESOURCE_DENIED, NULL,
                      "The agent lacks memory: run 'systemctl restart noriad'.");
    if (protocol->self.status.local.locked)
        return refuse(err, TAG_IN_USE, NULL,
                      "A session has locked running: try again when it is done. 'noria show "
                      "netconf-state/sessions' lists the sessions.");
    if (protocol->self.status.local.unconfirmed)
        return refuse(err, TAG_IN_USE, NULL,
                      "A confirmed commit is pending: 'noria commit --cancel' ends it.");
    return DONE;
}

enum outcome protocol_sync(struct protocol *protocol, uint32_t source, struct error *err)
{
    const struct peer *peer = protocol_peer(protocol, source);
    struct sync *sync = &protocol->sync;
    if (!is_source(protocol, peer))
        return refuse(err, TAG_RESOURCE_DENIED, NULL,
                      "%s %s. 'noria group' shows the other members.",
                      protocol_name(protocol, source),
                      answers(peer) ? "has lost the group's configuration, and is still catching up"
                                    : "is away or does not answer");
    if (check_self(protocol, err) != DONE)
        return REFUSED;
    error_clear(&sync->error);
    sync->source = source;
    sync->pull = (struct commit_id){0};
    sync->since = protocol_now(protocol);
    sync_advance(protocol);
    return DONE;
}

bool protocol_awaits_sync(const struct protocol *protocol)
{
    return protocol->sync.source;
}

void protocol_end_sync(struct protocol *protocol, struct error *err)
{
    protocol->sync.source = 0;
    error_move(err, &protocol->sync.error);
}

static enum outcome check_time(const struct protocol *protocol, struct error *err)
{
    if (protocol_now(protocol) - protocol->sync.since < SYNC_MS)
        return DONE;
    if (is_occupied(protocol))
        return fail(err, TAG_IN_USE, NULL,
                    "This member is busy with a commit, and nothing was changed: try again. 'noria "
                    "status' shows whether an engine hangs.");
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "%s has not sent its configuration within %d s, and nothing was changed. 'noria "
                "group' shows whether that member is away or hangs.",
                protocol_name(protocol, protocol->sync.source), SYNC_MS / 1000);
}

void sync_advance(struct protocol *protocol)
{
    struct sync *sync = &protocol->sync;
    if (sync->source &&
        (check_self(protocol, &sync->error) != DONE || check_time(protocol, &sync->error) != DONE))
        sync->source = 0;
    if (!sync->source || sync->pull.author || is_occupied(protocol) ||
        !is_source(protocol, protocol_peer(protocol, sync->source)))
        return;
    protocol->catch_up.state = CATCH_UP_IDLE;
    sync->pull = protocol_next_id(protocol);
    if (!catch_up_send_pull(protocol, sync->source, sync->pull, true))
        sync->pull = (struct commit_id){0};
}

/*
 * The source of the sync has lost its commit log, so start a new log in the data received from it
 * (`package`), with a first commit as for a new group. A member that later returns with the old
 * commits then has no commit in common with the new log, so all differences become conflicts.
 * @param[out] delta Receives the serialised first commit. `package` borrows it.
 */
static bool begin_log(struct protocol *protocol, struct package *package, struct text *delta)
{
    delta_of_founding(delta, protocol_next_id(protocol));
    package->delta = delta->data;
    return version_log_apply(&package->log, package->delta);
}

static bool begin_job(struct protocol *protocol, struct package *package, bool founds)
{
    struct protocol_job *job = &protocol->catch_up.job;
    struct sync *sync = &protocol->sync;
    const struct reconciliation inputs = {.package = package};
    bool failed = false;
    free(sync->orders);
    sync->orders = wire_copy(wire_string(&package->reader), &failed);
    if (failed || !catch_up_prepare_job(protocol, "a sync", sync->source, inputs))
        return false;
    job->replaces = true;
    job->founds = founds;
    job->orders = sync->orders;
    protocol->host.begin(protocol->host.arg, job);
    return true;
}

void sync_receive_package(struct protocol *protocol, struct wire_reader *reader)
{
    struct sync *sync = &protocol->sync;
    struct package package;
    CLEANUP(text_free) struct text delta = {0};
    if (!commit_id_same(commit_id_read(reader), sync->pull) || reader->bad)
        return;
    sync->pull = (struct commit_id){0};
    if (is_occupied(protocol) || !is_source(protocol, protocol_peer(protocol, sync->source)))
        return;
    const bool read =
        package_open(&package, reader->at, (size_t)(reader->end - reader->at)) && package.whole;
    const bool founds = !package.log.vector.count;
    if (!read || (founds && !begin_log(protocol, &package, &delta)) ||
        !begin_job(protocol, &package, founds))
        fail(&sync->error, TAG_OPERATION_FAILED, NULL,
             "This member cannot read the configuration of %s, and nothing was changed. If 'noria "
             "show device-group/status' shows a newer version there, upgrade this member.",
             protocol_name(protocol, sync->source));
    sync->source = 0;
    package_close(&package);
}
