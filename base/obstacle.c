#include "base/obstacle.h"

#include <string.h>

const char *obstacle_word(const char *kind)
{
    static const char *const words[][2] = {
        {"address-absent", "address absent"}, {"forwarding-off", "forwarding off"},
        {"link-down", "link down"},           {"no-route", "no route"},
        {"not-accepted", "not accepted"},     {"full", "full"}};
    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
        if (!strcmp(kind, words[i][0]))
            return words[i][1];
    return NULL;
}
