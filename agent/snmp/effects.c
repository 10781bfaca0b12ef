#include "agent/snmp/effects.h"

#include "agent/datastore/lookup.h"
#include "agent/preview/addresses.h"

static void compare(struct preview *preview, const struct preview_change *changes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const struct lyd_node *source = child_node(changes[i].after, "source-address");
        if (!source || leaf_is(changes[i].before, "source-address", lyd_get_value(source)))
            continue;
        AUTO_FREE char *what = xformat("Notifications to %s", leaf_value(changes[i].after, "name"));
        preview_check_source(preview, source, what);
    }
}

const struct preview_part snmp_effects = {.path = "/noria-agent:snmp-agent/target",
                                          .compare = compare};
