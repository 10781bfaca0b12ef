#include "agent/schema/node_hash.h"

#include <stdlib.h>
#include <string.h>

/* After libyang's headers, which it does not include itself. */
#include <libyang/plugins_types.h>

/* Jenkins's "one at a time", as libyang has it. */
static uint32_t hash_more(uint32_t hash, const char *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++) {
        hash += (uint32_t)bytes[i];
        hash += hash << 10;
        hash ^= hash >> 6;
    }
    return hash;
}

uint32_t node_hash(const struct lyd_node *node)
{
    const struct lysc_node *schema = node->schema;
    uint32_t hash = hash_more(0, schema->module->name, strlen(schema->module->name));
    hash = hash_more(hash, schema->name, strlen(schema->name));
    for (node = lyd_child(node); node && lysc_is_key(node->schema); node = node->next) {
        const struct lyd_value *value = &((const struct lyd_node_term *)node)->value;
        ly_bool made = 0;
        size_t length = 0;
        const void *binary =
            value->realtype->plugin->print(NULL, value, LY_VALUE_LYB, NULL, &made, &length);
        hash = hash_more(hash, binary, binary ? length : 0);
        if (made)
            free((void *)binary);
    }
    hash += hash << 3;
    hash ^= hash >> 11;
    return hash + (hash << 15);
}
