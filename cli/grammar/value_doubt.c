/*
 * Warn about values that are valid but probably not intended. For example, "advertise-interval 1"
 * means 10 ms, and "10.1.2.3/8" means 10.0.0.0/8.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "base/array.h"
#include "base/ip_address.h"
#include "cli/grammar/quantity.h"
#include "cli/grammar/value.h"

/*
 * For leaves with a small unit, the larger unit that a user who types a small number probably
 * means.
 */
static const struct {
    const char *units, *expected;
    double most;  /* A number above this is assumed to be meant in the leaf's own unit. */
    double alone; /* Used instead of `most` for a leaf whose default is not known. */
} small_units[] = {
    {"microseconds", "ms", 5000, 999}, {"milliseconds", "s", 60, 0},
    {"centiseconds", "s", 10, 10},     {"tenths of a second", "s", 60, 0},
    {"mebibytes", "GiB", 64, 32},      {"kibibytes per second", "MiB/s", 1000, 0},
};

/*
 * Return a leaf's YANG default, or else the number after "Default:" in its description, which is
 * the default of the underlying program. Return 0 if there is neither.
 */
static double usual_value(const struct lysc_node *node)
{
    const char *named = node->dsc ? strstr(node->dsc, "Default:") : NULL;
    if (libyang_has_default(node))
        return (double)strtoull(libyang_default(node, 0), NULL, 10);
    return named ? (double)strtoull(named + strlen("Default:"), NULL, 10) : 0;
}

/* Return the unit that the user has more likely meant for a bare number, or NULL. */
static const char *likely_unit(const struct lysc_node *node, uint64_t number)
{
    const char *units = value_units(node);
    double usual = usual_value(node), typed = (double)number;
    for (size_t i = 0; i < COUNT(small_units); i++) {
        if (strcmp(small_units[i].units, units) != 0)
            continue;
        bool small = usual > 0 ? typed <= small_units[i].most && typed * 10 <= usual
                               : typed <= small_units[i].alone;
        return small ? small_units[i].expected : NULL;
    }
    if (!strcmp(units, "seconds"))
        return usual > 0 && usual <= 10 && number % 500 == 0 ? "ms" : NULL;
    return !strcmp(units, "hours") && number % 3600 == 0 ? "s" : NULL;
}

static bool is_network(const struct lysc_type *type)
{
    return type->basetype == LY_TYPE_UNION
               ? is_network(((const struct lysc_type_union *)type)->types[0])
               : value_type_is(type, "-prefix");
}

static char *doubt_network(const struct lysc_node *node, const char *word)
{
    struct ip_address address;
    char text[INET6_ADDRSTRLEN];
    AUTO_FREE char *value = value_read(node, word);
    char *length = value;
    const char *host = strsep(&length, "/");
    if (!length || !ip_parse(host, &address))
        return NULL;
    const struct ip_address network = ip_prefix(address, (unsigned)strtoul(length, NULL, 10));
    if (!memcmp(network.octets, address.octets, sizeof(address.octets)))
        return NULL;
    return xformat("'%s %s' is the whole network %s/%s. If you meant one host, write %s.",
                   node->name, word, ip_text(network, text), length, host);
}

char *value_doubt(const struct lysc_node *node, const char *word)
{
    char is[QUANTITY_SIZE];
    if (is_network(value_type(node)))
        return doubt_network(node, word);
    if (!value_units(node) || word[strspn(word, "0123456789")] ||
        !quantity_write(word, value_units(node), is))
        return NULL;
    const char *unit = likely_unit(node, strtoull(word, NULL, 10));
    AUTO_FREE char *other = unit ? xformat("%s%s", word, unit) : NULL;
    if (!other || !value_fits(node, other))
        return NULL;
    return xformat("'%s %s' is %s, as a bare number is in %s. If you meant %s, write that.",
                   node->name, word, is, quantity_name(value_units(node)), other);
}
