#include "agent/event/listener_judge.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/ip_address.h"

static const struct condition_kind kinds[] = {
    [LISTENER_NOT_LISTENING] = {"not-listening", "not listening", .severity = ALARM_WARNING,
                                .advice = "Add the address again, or listen on another one."},
    [LISTENER_ADDRESS_UNKNOWN] = {"listener-unknown", "unknown", .nature = CONDITION_UNKNOWN,
                                  .severity = ALARM_WARNING},
    [LISTENER_KEYS_UNFIT] = {"keys-unfit", "keys unfit", .severity = ALARM_WARNING},
};

const struct condition_table listener_conditions = CONDITION_TABLE(kinds);

/*
 * Check that the node still has an address, by binding a temporary socket to it. This is needed
 * because a listening socket stays open when the node loses its address. The bind honours
 * ip_nonlocal_bind.
 * @return 0, or an errno.
 */
static int try_address(const char *text)
{
    union socket_address address = {0};
    if (uv_ip4_addr(text, 0, &address.v4) && uv_ip6_addr(text, 0, &address.v6))
        return EINVAL;
    const int trial = socket(address.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (trial < 0)
        return errno;
    setsockopt(trial, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){1}, sizeof(int));
    const int error = bind(trial, &address.any, sizeof(address)) ? errno : 0;
    close(trial);
    return error;
}

/*
 * Whether a server has reported itself down. A server that is still starting does not count as
 * down; unobserved.c reports that case.
 */
static bool is_down(struct backend *part)
{
    uv_mutex_lock(&part->lock);
    const bool down = part->reason;
    uv_mutex_unlock(&part->lock);
    return down;
}

void listener_judge(struct backend *part, const struct lyd_node *listener, enum listener_use use,
                    struct judgement *judgement)
{
    if (use != LISTENER_UNUSED && is_down(part))
        return;
    judgement_saw(judgement, listener);
    const char *address = leaf_value(listener, "address");
    const int error = use == LISTENER_BOUND ? try_address(address) : 0;
    if (error == EADDRNOTAVAIL)
        judgement_add_for(judgement, LISTENER_NOT_LISTENING, listener,
                          "This node no longer has the address %s, so no client reaches %s there.",
                          address, part->ops->name);
    else if (error && !ip_is_needless_wildcard(address, error))
        judgement_add_for(judgement, LISTENER_ADDRESS_UNKNOWN, listener,
                          "The agent cannot check whether this node has the address %s: %s.",
                          address, strerrordesc_np(error));
}
