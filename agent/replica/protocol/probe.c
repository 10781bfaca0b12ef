/*
 * PROBE messages detect members that hang. They are sent while members are out of sync, or while a
 * member has a lock or an unconfirmed commit. Without probes, the others could wait forever for a
 * hung member to merge, send its commits or unlock.
 */
#include "agent/replica/protocol/internal.h"

/*
 * In milliseconds: PROBE_MS is the interval between liveness probes. A member that sends nothing
 * for SILENCE_MS counts as hung.
 */
#define PROBE_MS 1000
#define SILENCE_MS 5000

static void send_probe(struct protocol *protocol, bool asks)
{
    struct text out = protocol_message(MESSAGE_PROBE);
    protocol->probed = protocol_now(protocol);
    wire_add_number(&out, asks);
    wire_add_number(&out, protocol->probed);
    protocol_send(protocol, &out);
}

void probe_advance(struct protocol *protocol)
{
    const uint64_t now = protocol_now(protocol);
    bool differ = false;
    for (size_t i = 0; i < protocol->peer_count; i++) {
        const struct peer *peer = &protocol->peers[i];
        differ = differ || (status_is_known(peer) && !peer->silent &&
                            (peer->token != protocol->self.token || peer->status.local.locked ||
                             peer->status.local.unconfirmed ||
                             peer->status.local.digest != protocol->self.status.local.digest));
    }
    if (!differ || !protocol->differ_since)
        protocol->differ_since = differ ? now : 0;
    else if (now - protocol->differ_since >= PROBE_MS && now - protocol->asked >= PROBE_MS) {
        protocol->asked = now;
        send_probe(protocol, true);
    }
}

void probe_receive(struct protocol *protocol, uint32_t sender, struct wire_reader *reader)
{
    const bool asks = wire_number(reader);
    const uint64_t sent = wire_number(reader);
    if (!asks || reader->bad)
        return;
    if (sender != protocol->self.member.id) {
        if (protocol_now(protocol) - protocol->probed >= PROBE_MS / 2)
            send_probe(protocol, false);
        return;
    }
    /*
     * A peer's silence counts only while the group delivers messages. So measure it from when our
     * own probes began to come back without a gap.
     */
    if (sent - protocol->probe_echo > 2 * (uint64_t)PROBE_MS || !protocol->probing_since)
        protocol->probing_since = protocol_now(protocol);
    protocol->probe_echo = sent;
    for (size_t i = 0; i < protocol->peer_count; i++) {
        struct peer *peer = &protocol->peers[i];
        if (status_is_known(peer) && sent > peer->heard + SILENCE_MS &&
            sent > protocol->probing_since + SILENCE_MS)
            peer->silent = true;
    }
}
