#include "base/interface.h"

#include <string.h>

bool interface_first_name(const char *name, char first_name[IF_NAMESIZE])
{
    const unsigned index = if_nametoindex(name);
    return index && if_indextoname(index, first_name);
}

bool interface_exists(const char *name)
{
    char first_name[IF_NAMESIZE];
    return interface_first_name(name, first_name) && !strcmp(first_name, name);
}
