/*
 * The target of an order: what an operator has named, and under which name the order is stored.
 * No function here changes anything. Any thread.
 */
#ifndef NORIA_STEERING_TARGET_H
#define NORIA_STEERING_TARGET_H

#include <jansson.h>

#include "agent/steering/order_book.h"
#include "agent/steering/steering.h"

/** A real server, all real servers of a virtual server, a tag or a host. It borrows its strings. */
struct steering_target {
    /** STEERING_OF_SERVER, _TAG or _HOST. A server's removal and pool order have their own. */
    enum steering_source source;
    const char *word; /**< The tag or the address. nullptr means each real server. */
    uint16_t port;    /**< Of a real server. */
    /** With a tag or a host, that of a team's order. The wide order has nullptr. */
    const char *virtual_server;
    bool is_weight; /**< Which of the target's two orders is meant, where a name is needed. */
};

/** The name of one stored order. */
struct order_name {
    enum order_scope scope;
    char text[ORDER_TARGET_SIZE];
};

/** Buffers for the strings of a parsed target. */
struct target_words {
    char word[256], virtual_server[256];
};

/** Return whether a target is a tag or a host. */
static inline bool target_selects(const struct steering_target *target)
{
    return target->source == STEERING_OF_TAG || target->source == STEERING_OF_HOST;
}

/** Return whether a target is an operator's, whose order all members of a group have. */
static inline bool target_is_shared(const struct steering_target *target)
{
    return target_selects(target) || target->source == STEERING_OF_SERVER;
}

/** Return the target of one real server. It borrows the key's strings. */
[[nodiscard]] struct steering_target target_of_key(const struct steering_key *key);

/** Return the key of a target that is one real server. It borrows the target's strings. */
[[nodiscard]] struct steering_key target_key(const struct steering_target *target);

/** Return the name under which a target's order is stored. The target must have a word. */
[[nodiscard]] struct order_name target_name(const struct steering_target *target);

/**
 * Parse the name of a stored order.
 * @param[out] target Its strings point into `words`.
 * @return false if the name is not understood.
 */
[[nodiscard]] bool target_parse(enum order_scope scope, const char *name,
                                struct target_words *words, struct steering_target *target);

/** Return a new JSON object for a message to the other members. */
[[nodiscard]] json_t *target_to_json(const struct steering_target *target);

/** Read such an object, whose strings the target borrows. Return false if it is not understood. */
[[nodiscard]] bool target_of_json(const json_t *json, struct steering_target *target);

/**
 * Return whether a target covers the node of a real server or a sorry server. A sorry server shares
 * the orders of the real server with its address and port. With checks, it follows its host.
 */
[[nodiscard]] bool target_covers(const struct steering_target *target, const struct lyd_node *node);

/** Return the hash by which release 0.8.0 has told its tags apart. */
[[nodiscard]] uint16_t target_hash_tag(const char *tag);

/** Return the name of a source in the YANG type order-source. The string is static. */
[[nodiscard]] const char *steering_source_name(enum steering_source source);

#endif
