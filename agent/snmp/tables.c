#include "agent/snmp/tables.h"

#include "agent/core/backend.h"
#include "base/array.h"

const struct snmp_table **snmp_tables_gather(void)
{
    const struct snmp_table **tables = NULL;
    size_t count = 0, room = 0;
    const struct backend_ops *ops;

    for (size_t i = 0; (ops = backend_known(i)); i++)
        for (const struct snmp_table *const *at = ops->tables; at && *at; at++)
            ARRAY_APPEND(tables, count, room, *at);
    ARRAY_APPEND(tables, count, room, NULL);
    return tables;
}
