#include "backends/compute/model/resources.h"

#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/*
 * Return the count at the end of a Gres item, where the suffix K means 1024. An item without a
 * count gives 1.
 */
static uint64_t count_in_item(const char *item, size_t length)
{
    static const char units[] = "KMGTP";
    const char *colon = memrchr(item, ':', length);
    char *end;
    if (!colon || !isdigit((unsigned char)colon[1]))
        return 1;
    uint64_t count = strtoull(colon + 1, &end, 10);
    if (end == item + length)
        return count;
    const char *unit = strchr(units, toupper((unsigned char)*end));
    return unit && end + 1 == item + length ? count << (10 * (unit - units + 1)) : 1;
}

static uint64_t count_of_kind(const char *list, const char *kind, size_t length)
{
    uint64_t sum = 0;
    for (size_t size; *list; list += size + (list[size] == ',')) {
        size = strcspn(list, ",");
        if (strcspn(list, ":,") == length && !strncmp(list, kind, length))
            sum += count_in_item(list, size);
    }
    return sum;
}

bool conf_resources_equal(const char *kinds, const char *one, const char *other)
{
    for (size_t length; *kinds; kinds += length + (kinds[length] == ',')) {
        length = strcspn(kinds, ",");
        if (count_of_kind(one, kinds, length) != count_of_kind(other, kinds, length))
            return false;
    }
    return true;
}

bool conf_resources_known(const char *kinds, const char *list)
{
    for (size_t size; *list; list += size + (list[size] == ',')) {
        size = strcspn(list, ",");
        if (!count_of_kind(kinds, list, strcspn(list, ":,")))
            return false;
    }
    return true;
}

void conf_resources_drop_sockets(char *list)
{
    for (char *open = list, *close; (open = strchr(open, '(')) && (close = strchr(open, ')'));)
        memmove(open, close + 1, strlen(close + 1) + 1);
}
