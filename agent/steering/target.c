/*
 * The name of a host's wide drain is its address, and store.h has that of a server's order on its
 * service. Each other order has such a name:
 *
 *     service|weight SOURCE PORT WORD [VIRTUAL-SERVER]
 */
#include "agent/steering/target.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/steering/store.h"
#include "base/array.h"
#include "base/string_match.h"

static const char *const sources[] = {
    [STEERING_OF_SERVER] = "server",     [STEERING_OF_TAG] = "tag",
    [STEERING_OF_HOST] = "host",         [STEERING_OF_MEMBER] = "member-maintenance",
    [STEERING_OF_SETTING] = "setting",   [STEERING_OF_REMOVAL] = "removal",
    [STEERING_OF_POOL] = "compute-pool",
};

const char *steering_source_name(enum steering_source source)
{
    return sources[source];
}

/* A maintenance is stored under its host, and a setting or a removal is not stored at all. */
static bool read_source(const char *name, enum steering_source *source)
{
    for (size_t i = 0; i < COUNT(sources); i++)
        if (same_string(name, sources[i])) {
            *source = (enum steering_source)i;
            return i != STEERING_OF_MEMBER && i != STEERING_OF_SETTING && i != STEERING_OF_REMOVAL;
        }
    return false;
}

uint16_t target_hash_tag(const char *tag)
{
    return (uint16_t)hash_text(0, tag);
}

struct steering_target target_of_key(const struct steering_key *key)
{
    return (struct steering_target){
        .word = key->address, .port = key->port, .virtual_server = key->virtual_server};
}

struct steering_key target_key(const struct steering_target *target)
{
    return (struct steering_key){target->virtual_server, target->word, target->port, false};
}

static enum order_scope scope_of(const struct steering_target *target)
{
    if (target->source == STEERING_OF_HOST && !target->virtual_server)
        return ORDER_ON_HOST;
    return target->source == STEERING_OF_SERVER && !target->is_weight ? ORDER_ON_REAL
                                                                      : ORDER_ON_MORE;
}

struct order_name target_name(const struct steering_target *target)
{
    const struct steering_key key = target_key(target);
    struct order_name name = {.scope = scope_of(target)};
    if (name.scope == ORDER_ON_HOST)
        snprintf(name.text, sizeof(name.text), "%s", target->word);
    else if (name.scope == ORDER_ON_REAL)
        steering_target_of_key(&key, name.text);
    else
        snprintf(name.text, sizeof(name.text), "%s %s %u %s%s%s",
                 target->is_weight ? "weight" : "service", sources[target->source],
                 (unsigned)target->port, target->word, target->virtual_server ? " " : "",
                 target->virtual_server ? target->virtual_server : "");
    return name;
}

static bool parse_more(const char *name, struct target_words *words, struct steering_target *target)
{
    char sort[16], source[32], port[8];
    const int count = sscanf(name, "%15s %31s %7s %255s %255s", sort, source, port, words->word,
                             words->virtual_server);
    if (count < 4 || !read_source(source, &target->source))
        return false;
    target->is_weight = !strcmp(sort, "weight");
    target->port = (uint16_t)strtoul(port, nullptr, 10);
    target->virtual_server = count == 5 ? words->virtual_server : nullptr;
    if (target->source != STEERING_OF_TAG &&
        (count != 5 || strlen(words->word) >= STEERING_ADDRESS_SIZE))
        return false;
    const bool has_weights =
        target->source == STEERING_OF_SERVER || target->source == STEERING_OF_TAG;
    return (has_weights || !target->is_weight) && !(target_selects(target) && target->port) &&
           !strcmp(target_name(target).text, name);
}

bool target_parse(enum order_scope scope, const char *name, struct target_words *words,
                  struct steering_target *target)
{
    struct steering_names names;
    struct steering_key key;
    *target = (struct steering_target){.word = words->word};
    if (scope == ORDER_ON_MORE)
        return parse_more(name, words, target);
    if (scope == ORDER_ON_HOST) {
        target->source = STEERING_OF_HOST;
        return snprintf(words->word, sizeof(words->word), "%s", name) < STEERING_ADDRESS_SIZE;
    }
    if (!steering_key_of_target(name, &names, &key))
        return false;
    snprintf(words->word, sizeof(words->word), "%s", key.address);
    snprintf(words->virtual_server, sizeof(words->virtual_server), "%s", key.virtual_server);
    target->port = key.port;
    target->virtual_server = words->virtual_server;
    return true;
}

json_t *target_to_json(const struct steering_target *target)
{
    return allocated(json_pack("{ss ss* si ss*}", "source", sources[target->source], "word",
                               target->word, "port", (int)target->port, "virtual-server",
                               target->virtual_server));
}

bool target_of_json(const json_t *json, struct steering_target *target)
{
    *target = (struct steering_target){
        .word = json_string_value(json_object_get(json, "word")),
        .port = (uint16_t)json_integer_value(json_object_get(json, "port")),
        .virtual_server = json_string_value(json_object_get(json, "virtual-server"))};
    return read_source(json_string_value(json_object_get(json, "source")), &target->source) &&
           (target_selects(target) ? target->word : target->virtual_server);
}

static bool has_tag(const struct lyd_node *node, const char *tag)
{
    CHILDREN(node, "tag", leaf)
        if (!strcmp(lyd_get_value(leaf), tag))
            return true;
    return false;
}

bool target_covers(const struct steering_target *target, const struct lyd_node *node)
{
    const struct lyd_node *server = lyd_parent(node);
    if (target->virtual_server && !leaf_is(server, "name", target->virtual_server))
        return false;
    if (target->source == STEERING_OF_TAG)
        return has_tag(node, target->word) || has_tag(steering_find_twin(node), target->word);
    if (target->word && !leaf_is(node, "address", target->word))
        return false;
    const struct steering_key key = steering_key_of(node, nullptr);
    const bool is_host = target->source == STEERING_OF_HOST;
    if (target->word && !is_host && key.port != target->port)
        return false;
    return !key.sorry || steering_find_twin(node) ||
           (is_host && steering_sorry_is_checked(server, node));
}
