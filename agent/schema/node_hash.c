#include "agent/schema/node_hash.h"

#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang.h"

/* After libyang's headers, which it does not include itself. */
#include <libyang/plugins_types.h>

uint32_t node_hash(const struct lyd_node *node)
{
    const struct lysc_node *schema = node->schema;
    uint32_t hash = libyang_hash(0, schema->module->name, strlen(schema->module->name));
    hash = libyang_hash(hash, schema->name, strlen(schema->name));
    for (node = lyd_child(node); node && lysc_is_key(node->schema); node = node->next) {
        const struct lyd_value *value = &((const struct lyd_node_term *)node)->value;
        ly_bool made = 0;
        size_t length = 0;
        const void *binary =
            value->realtype->plugin->print(NULL, value, LY_VALUE_LYB, NULL, &made, &length);
        hash = libyang_hash(hash, binary, binary ? length : 0);
        if (made)
            free((void *)binary);
    }
    return libyang_hash(hash, NULL, 0);
}
