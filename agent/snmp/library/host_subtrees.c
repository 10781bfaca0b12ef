/*
 * The OID subtrees of the host's MIBs. This file is separate from host.c so that noria-snmp need
 * not link Net-SNMP's MIB modules.
 */
#include "agent/snmp/library/host.h"

static bool is_below(const oid *name, size_t length, const oid *root, size_t root_length)
{
    return length >= root_length && !snmp_oid_compare(name, root_length, root, root_length);
}

bool snmp_host_has(const oid *name, size_t length)
{
    static const oid mib_2[] = {1, 3, 6, 1, 2, 1};
    static const oid ucdavis[] = {1, 3, 6, 1, 4, 1, 2021};
    static const oid groups[] = {2, 3, 4, 5, 6, 7, 10, 25, 31, 48, 49, 50, 55};
    const size_t root = OID_LENGTH(mib_2);

    if (length <= root || !is_below(name, length, mib_2, root))
        return is_below(name, length, ucdavis, OID_LENGTH(ucdavis));
    for (size_t i = 0; i < OID_LENGTH(groups); i++)
        if (groups[i] == name[root])
            return true;
    return false;
}
