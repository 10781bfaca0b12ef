/*
 * Sync: on a person's word, a member replaces its shared entries by those of another one.
 *
 * It is a merge that the other member wins in every entry. Catch-ups and merges rest meanwhile.
 */
#include <stdio.h>
#include <stdlib.h>

#include "agent/replica/protocol/internal.h"

static bool can_send(const struct peer *peer)
{
    return peer && status_is_known(peer) && !peer->silent;
}

static bool is_occupied(const struct protocol *protocol)
{
    return protocol->round.active || protocol->catch_up.state == CATCH_UP_RUNNING;
}

static bool is_frozen(const struct protocol *protocol)
{
    return protocol->self.status.local.locked || protocol->self.status.local.unconfirmed;
}

enum outcome protocol_sync(struct protocol *protocol, uint32_t source, struct error *err)
{
    if (!can_send(protocol_peer(protocol, source)))
        return refuse(err, TAG_RESOURCE_DENIED, NULL,
                      "%s is away, hangs, or lacks the group's configuration: 'noria group' shows "
                      "the other members.",
                      protocol_name(protocol, source));
    if (protocol->broken)
        return refuse(err, TAG_RESOURCE_DENIED, NULL,
                      "The agent lacks memory: run 'systemctl restart noriad'.");
    if (is_frozen(protocol))
        return refuse(err, TAG_IN_USE, NULL, "%s",
                      protocol->self.status.local.locked
                          ? "A session has locked running: try again when it is done. 'noria show "
                            "netconf-state/sessions' lists the sessions."
                          : "A confirmed commit is pending: 'noria commit --cancel' ends it.");
    protocol->sync.source = source;
    protocol->sync.pull = (struct commit_id){0};
    sync_advance(protocol);
    return DONE;
}

bool protocol_awaits_sync(const struct protocol *protocol)
{
    return protocol->sync.source;
}

void protocol_cancel_sync(struct protocol *protocol)
{
    protocol->sync.source = 0;
}

void sync_advance(struct protocol *protocol)
{
    struct sync *sync = &protocol->sync;
    if (!can_send(protocol_peer(protocol, sync->source)) || is_frozen(protocol))
        sync->source = 0;
    if (!sync->source || sync->pull.author || is_occupied(protocol))
        return;
    struct text out = protocol_message(MESSAGE_PULL);
    protocol->catch_up.state = CATCH_UP_IDLE;
    sync->pull = protocol_next_id(protocol);
    wire_add_number(&out, sync->source);
    commit_id_write(&out, sync->pull);
    wire_add_number(&out, true); /* a whole package */
    vector_write(&out, &protocol->log->vector);
    vector_write(&out, &protocol->log->checkpoint);
    if (!protocol_send(protocol, &out))
        sync->source = 0;
}

static void begin_job(struct protocol *protocol, struct package *package)
{
    struct catch_up *catch_up = &protocol->catch_up;
    struct reconciliation *work = &catch_up->work;
    struct sync *sync = &protocol->sync;
    char note[sizeof(protocol->self.member.name) + 16];
    snprintf(note, sizeof(note), "a sync on %s", protocol->self.member.name);
    reconciliation_clear(work);
    *work = (struct reconciliation){.log = protocol->log,
                                    .store = &protocol->host.store_of_entries,
                                    .package = package,
                                    .id = protocol_next_id(protocol),
                                    .note = note};
    reconcile(work);
    work->package = NULL;
    work->note = NULL;
    free(sync->orders);
    sync->orders = wire_copy(wire_string(&package->reader), &work->failed);
    if (work->failed) {
        reconciliation_clear(work);
        return;
    }
    snprintf(catch_up->member, sizeof(catch_up->member), "%s",
             protocol_name(protocol, sync->source));
    catch_up->job = (struct protocol_job){.kind = ROUND_CATCH_UP,
                                          .member = catch_up->member,
                                          .changes = work->changes.length ? work->changes.data : "",
                                          .replaces = true,
                                          .orders = sync->orders};
    catch_up->state = CATCH_UP_RUNNING;
    protocol->host.begin(protocol->host.arg, &catch_up->job);
}

void sync_receive_package(struct protocol *protocol, struct wire_reader *reader)
{
    struct sync *sync = &protocol->sync;
    struct package package;
    if (!commit_id_same(commit_id_read(reader), sync->pull) || reader->bad)
        return;
    sync->pull = (struct commit_id){0};
    if (is_occupied(protocol))
        return;
    if (package_open(&package, reader->at, (size_t)(reader->end - reader->at)) && package.whole &&
        package.log.vector.count)
        begin_job(protocol, &package);
    sync->source = 0;
    package_close(&package);
}
