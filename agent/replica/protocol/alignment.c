/*
 * Members with equal entries can have different digests, because a digest is a hash of texts. Up to
 * release 0.3.0, these texts depend on the version of libyang. Such a member merges again and again
 * until the digests are equal.
 *
 * So among the members that have the same commits, one member is the reference. Each other member
 * with a different digest pulls the reference's entries. If a merge would change nothing, that
 * member reports the reference's digest as its own. Nothing is stored.
 */
#include "agent/replica/protocol/internal.h"

/* A member that cannot align its digest comes first, and then the member with the lowest id. */
static const struct peer *find_reference(const struct protocol *protocol)
{
    const struct peer *found = &protocol->self;
    for (size_t i = 0; i < protocol->peer_count; i++) {
        const struct peer *peer = &protocol->peers[i];
        if (!status_is_known(peer) || peer->silent || peer->token != protocol->self.token)
            continue;
        if (peer->status.aligns == found->status.aligns ? peer->member.id < found->member.id
                                                        : found->status.aligns)
            found = peer;
    }
    return found;
}

static void pull_reference(struct protocol *protocol)
{
    const struct peer *reference = find_reference(protocol);
    const uint64_t sides = status_of_sides(&protocol->self, reference);
    if (sides == protocol->alignment.sides)
        return;
    protocol->alignment = (struct alignment){0};
    if (reference->status.local.digest == protocol->self.status.local.digest)
        return;
    const struct commit_id pull = protocol_next_id(protocol);
    if (catch_up_send_pull(protocol, reference->member.id, pull, true))
        protocol->alignment = (struct alignment){.sides = sides, .pull = pull};
}

void alignment_advance(struct protocol *protocol)
{
    pull_reference(protocol);
    if (!protocol->puller || protocol->alignment.pull.author)
        return;
    catch_up_receive_pull(protocol, protocol->puller, &protocol->waiting_pull);
    wire_close(&protocol->waiting_pull);
    protocol->puller = 0;
}

/* Before the alignment, release 0.3.0 would report our form of a hex string as a conflict. */
void alignment_receive_pull(struct protocol *protocol, const struct peer *sender,
                            struct wire_reader *reader)
{
    if (!sender->known || sender->status.aligns || !protocol->alignment.pull.author ||
        protocol->puller) {
        catch_up_receive_pull(protocol, sender->member.id, reader);
        return;
    }
    protocol->puller = sender->member.id;
    protocol->waiting_pull = *reader;
    *reader = (struct wire_reader){.bad = true};
}

static bool has_same_entries(const struct protocol *protocol, const struct package *package)
{
    CLEANUP(merge_plan_clear) struct merge_plan plan = {.store = &protocol->host.store_of_entries};
    struct reconciliation work = {
        .log = protocol->log, .store = plan.store, .package = package, .unrelated = true};
    reconcile_plan(&work, &plan);
    return !plan.failed && !plan.choice_count;
}

bool alignment_awaits(const struct protocol *protocol, struct wire_reader reader)
{
    return protocol->alignment.pull.author &&
           commit_id_same(commit_id_read(&reader), protocol->alignment.pull);
}

void alignment_receive_package(struct protocol *protocol, struct wire_reader *reader)
{
    struct protocol_local *local = &protocol->self.status.local;
    const struct peer *reference = find_reference(protocol);
    CLEANUP(package_close) struct package package = {0};
    commit_id_read(reader);
    protocol->alignment.pull = (struct commit_id){0};
    if (!package_open(&package, reader->at, (size_t)(reader->end - reader->at)) ||
        !vector_same(&package.log.vector, &protocol->log->vector) ||
        !has_same_entries(protocol, &package))
        return;
    protocol->digest_offset += reference->status.local.digest - local->digest;
    local->digest = reference->status.local.digest;
    /* The reference must get this status before our answers to its pull and its review. */
    status_send(protocol, (struct commit_id){0}, STAGE_RELEASED, NULL);
}
