#include "base/number.h"

#include <errno.h>
#include <stdlib.h>

bool number_parse(const char *string, uint64_t most, uint64_t *number)
{
    char *end;
    if (!string || *string < '0' || *string > '9')
        return false;
    errno = 0;
    const uint64_t parsed = strtoull(string, &end, 10);
    if (errno || *end || parsed > most)
        return false;
    *number = parsed;
    return true;
}
