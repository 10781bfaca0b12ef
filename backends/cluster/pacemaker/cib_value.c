/*
 * Parses booleans, times, scores and roles in the same way as pacemaker's lib/common.
 */
#include "backends/cluster/pacemaker/cib_value.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/array.h"

/* Limits for the numbers in a time, which prevent overflow. */
#define NUMBER_MAX 100000000000
#define DURATION_MAX 100000000

static bool is_among(const char *value, const char *const *words)
{
    for (; value && *words; words++)
        if (!strcasecmp(value, *words))
            return true;
    return false;
}

bool cib_is_true(const char *value)
{
    static const char *const words[] = {"true", "on", "yes", "y", "1", NULL};
    return is_among(value, words);
}

bool cib_is_false(const char *value)
{
    static const char *const words[] = {"false", "off", "no", "n", "0", NULL};
    return is_among(value, words);
}

/*
 * Parse an ISO 8601 duration after its "P". Pacemaker accepts hours and seconds even without a
 * preceding "T".
 */
static int64_t read_duration(const char *text)
{
    static const char units[] = "YMWDHS";
    static const int64_t seconds[] = {31536000, 2592000, 604800, 86400, 3600, 1};
    int64_t sum = -1;
    bool of_day = false;
    while (*text) {
        if (*text == 'T') {
            of_day = true;
            text++;
            continue;
        }
        char *end;
        long long number = strtoll(text, &end, 10);
        const char *unit = *end ? strchr(units, *end) : NULL;
        if (!isdigit((unsigned char)*text) || !unit || number > DURATION_MAX || sum > NUMBER_MAX)
            return -1;
        sum = (sum < 0 ? 0 : sum) + number * (*unit == 'M' && of_day ? 60 : seconds[unit - units]);
        text = end + 1;
    }
    return sum < 0 ? -1 : sum * 1000;
}

int64_t cib_milliseconds(const char *value, bool interval)
{
    /* Pacemaker checks only the beginning of a unit, so "secs" and "minutes" are valid too. */
    static const struct {
        const char *unit;
        int64_t factor, divisor;
    } units[] = {{"ms", 1, 1}, {"us", 1, 1000}, {"s", 1000, 1}, {"m", 60000, 1}, {"h", 3600000, 1}};
    char *end;
    if (interval && *value == 'P')
        return read_duration(value + 1);
    long long number = strtoll(value, &end, 10);
    if (end == value || number < 0 || number > NUMBER_MAX)
        return -1;
    end += strspn(end, " ");
    if (!*end)
        return number * 1000;
    for (size_t i = 0; i < COUNT(units); i++)
        if (!strncasecmp(end, units[i].unit, strlen(units[i].unit)))
            return number * units[i].factor / units[i].divisor;
    return -1;
}

long cib_score(const char *value)
{
    if (!value)
        return 0;
    if (!strcmp(value + (*value == '+' || *value == '-'), "INFINITY"))
        return *value == '-' ? -CIB_INFINITY : CIB_INFINITY;
    long score = strtol(value, NULL, 10);
    if (score < -CIB_INFINITY)
        return -CIB_INFINITY;
    return score > CIB_INFINITY ? CIB_INFINITY : score;
}

const char *cib_role(const char *role)
{
    if (!strcasecmp(role, "Master"))
        return "Promoted";
    return strcasecmp(role, "Slave") ? role : "Unpromoted";
}

bool cib_holds_role(const char *attribute)
{
    static const char *const names[] = {"role", "rsc-role", "with-rsc-role", "target-role", NULL};
    return is_among(attribute, names);
}

const char *cib_value_normal(const char *attribute, const char *value, char text[CIB_VALUE_SIZE])
{
    static const char *const times[] = {"interval", "timeout", "start-delay", NULL};
    static const char *const flags[] = {"sequential", "require-all",    "symmetrical", "enabled",
                                        "influence",  "record-pending", "add-host",    NULL};
    if (is_among(attribute, times)) {
        int64_t time = cib_milliseconds(value, !strcmp(attribute, "interval"));
        snprintf(text, CIB_VALUE_SIZE, "%" PRId64, time / 1000);
        return time < 0 || time % 1000 ? NULL : text;
    }
    if (is_among(attribute, flags) && (cib_is_true(value) || cib_is_false(value)))
        return cib_is_true(value) ? "true" : "false";
    if (!strcmp(attribute, "score") && labs(cib_score(value)) == CIB_INFINITY)
        return cib_score(value) < 0 ? "-INFINITY" : "INFINITY";
    return cib_holds_role(attribute) ? cib_role(value) : value;
}

bool cib_value_same(const char *attribute, const char *one, const char *other)
{
    char first[CIB_VALUE_SIZE], second[CIB_VALUE_SIZE];
    if (!one || !other || !strcmp(one, other))
        return !one == !other;
    if (!strcmp(attribute, "score"))
        return cib_score(one) == cib_score(other);
    one = cib_value_normal(attribute, one, first);
    other = cib_value_normal(attribute, other, second);
    return one && other && !(cib_holds_role(attribute) ? strcasecmp : strcmp)(one, other);
}

bool cib_option_same(const char *name, const char *one, const char *other)
{
    return (cib_is_true(one) && cib_is_true(other)) || (cib_is_false(one) && cib_is_false(other)) ||
           cib_value_same(name, one, other);
}

/* Several names are checked, because Pacemaker 3.0.2 renamed the option. */
bool cib_turns_fencing_off(const char *name, const char *value)
{
    static const char *const names[] = {"stonith-enabled", "stonith_enabled", "fencing-enabled",
                                        NULL};
    return is_among(name, names) && value && !cib_is_true(value);
}
