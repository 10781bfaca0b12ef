/*
 * Import the options of drbd.conf(5). Most YANG leaves have the same name, values and unit as
 * DRBD's option.
 */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "importer/drbd/drbd.h"

/* The kernel's limit on the length of shared-secret. */
enum { SECRET_MAX_LENGTH = 63 };

/* Option names of older DRBD versions, each with its current name. */
static const char *const aliases[][2] = {{"rate", "resync-rate"}, {"after", "resync-after"}};

/* The options that have no leaf in Noria's YANG modules, each with the reason. */
static const struct {
    const char *name, *why;
} without[] = {
    {"size", "the size is that of the disks"},
    {"bitmap", "a node without a disk has 'diskless'"},
    {"discard-my-data", "ending a split brain is an action"},
    {"become-primary-on", "the role is no configuration: see the action 'primary'"},
};

/* For each section of drbd.conf, the YANG containers that hold its options. */
static const struct {
    const char *section, *containers[5];
} sections[] = {
    {"net", {"net-options"}},
    /* "net-options" is included because DRBD 8.4 has 'fencing' in the section 'disk'. */
    {"disk", {"disk-options", "resync-options", "net-options"}},
    {"syncer", {"net-options", "disk-options", "resync-options", "resource-options"}},
    {"options", {"resource-options"}},
};

/* An option that is being imported, and the YANG leaf that it maps to. */
struct option {
    struct import *import;
    const struct drbd_statement *statement;
    const char *name; /* without the prefix "no-" */
    bool no;
    struct lyd_node *resource;
    const char *container;
    const struct lysc_node *leaf;
};

static bool find_leaf(struct option *option, const char *section)
{
    const struct lysc_node *above = option->resource->schema;
    for (size_t i = 0; i < COUNT(sections); i++)
        for (size_t k = 0; !strcmp(sections[i].section, section) && sections[i].containers[k];
             k++) {
            option->container = sections[i].containers[k];
            const struct lysc_node *in =
                lys_find_child(above, above->module, option->container, 0, LYS_CONTAINER, 0);
            option->leaf = in ? lys_find_child(in, in->module, option->name, 0, LYS_LEAF, 0) : NULL;
            if (option->leaf)
                return !!strcmp(section, "disk") || k < 2 || !strcmp(option->name, "fencing");
        }
    return false;
}

/*
 * Return the unit that DRBD assumes for an option's number without a suffix, as a power of two of
 * bytes: 10 for KiB, 9 for sectors, 0 otherwise.
 */
static unsigned shift_of(const char *name)
{
    static const char *const kibibytes[] = {"resync-rate", "c-max-rate", "c-min-rate"};
    static const char *const sectors[] = {"congestion-fill", "c-fill-target", "peer-ack-window"};
    for (size_t i = 0; i < 3; i++)
        if (!strcmp(name, kibibytes[i]))
            return 10;
        else if (!strcmp(name, sectors[i]))
            return 9;
    return 0;
}

/*
 * Parse a number with an optional suffix K, M, G or s (sectors), and convert it to multiples of
 * 2^`unit` bytes. As in drbdadm, a fraction is rounded up.
 * @return False if the text is not such a number.
 */
static bool read_number(const char *text, unsigned unit, char number[24])
{
    static const struct {
        char suffix;
        unsigned shift;
    } suffixes[] = {{'K', 10}, {'M', 20}, {'G', 30}, {'s', 9}};
    size_t digits = strspn(text, "0123456789");
    unsigned shift = unit;
    if (!digits || digits > 10 || (text[digits] && text[digits + 1]))
        return false;
    if (text[digits]) {
        size_t i = 0;
        while (i < 4 && suffixes[i].suffix != text[digits] &&
               (i == 3 || suffixes[i].suffix != toupper((unsigned char)text[digits])))
            i++;
        if (i == 4)
            return false;
        shift = suffixes[i].shift;
    }
    unsigned long long octets = strtoull(text, NULL, 10) << shift;
    snprintf(number, 24, "%llu", (octets + (1ULL << unit) - 1) >> unit);
    return true;
}

/* Convert a value from DRBD's notation, and set the option's leaf to it. */
static void set(const struct option *option, const char *value)
{
    const struct place place = option->statement->place;
    const LY_DATA_TYPE type = ((const struct lysc_node_leaf *)option->leaf)->type->basetype;
    AUTO_FREE char *path = xformat("%s/%s", option->container, option->name), *made = NULL;
    char number[24];
    if (type == LY_TYPE_BOOL) {
        bool yes = !strcmp(value, "yes");
        if (!yes && strcmp(value, "no") != 0)
            import_left(option->import, place, "%s %s: it must be yes or no", option->name, value);
        else
            import_leaf(option->import, place, option->resource, path, yes ? "true" : "false");
    } else if (type == LY_TYPE_UINT32) {
        if (!read_number(value, shift_of(option->name), number))
            import_left(option->import, place, "%s %s: it must be a number", option->name, value);
        else
            import_leaf(option->import, place, option->resource, path, number);
    } else if (!strcmp(option->name, "fencing") && strcmp(value, "dont-care") != 0) {
        import_left(option->import, place,
                    "fencing %s: no peer is fenced; set cluster-manager pacemaker, or "
                    "use a quorum or a second link against a split brain",
                    value);
    } else if (!strcmp(option->name, "shared-secret") && strlen(value) > SECRET_MAX_LENGTH) {
        import_left(option->import, place, "shared-secret: DRBD takes at most %d characters",
                    SECRET_MAX_LENGTH);
    } else if (!strcmp(option->name, "shared-secret")) {
        import_secret(option->import, place, option->resource, path, value);
    } else {
        if (!strcmp(option->name, "protocol") && value[0] && !value[1])
            made = xformat("%c", toupper((unsigned char)*value));
        else if (!strcmp(option->name, "resync-after") && !strchr(value, '/'))
            made = xformat("%s/0", value);
        import_leaf(option->import, place, option->resource, path, made ? made : value);
    }
}

static const char *why_without(const char *name)
{
    for (size_t i = 0; i < COUNT(without); i++)
        if (!strcmp(name, without[i].name))
            return without[i].why;
    return "DRBD has no such option here, or Noria nothing like it";
}

void drbd_option(struct import *import, const char *section, const struct drbd_statement *statement,
                 struct lyd_node *node)
{
    struct option option = {
        .import = import, .statement = statement, .name = statement->words[0], .resource = node};
    if (statement->odd)
        return;
    option.no = !strncmp(option.name, "no-", 3);
    option.name += option.no ? 3 : 0;
    for (size_t i = 0; i < COUNT(aliases); i++)
        if (!strcmp(option.name, aliases[i][0]))
            option.name = aliases[i][1];
    if (!find_leaf(&option, section)) {
        import_left(import, statement->place, "%s: %s", drbd_keyword(statement),
                    why_without(option.name));
        return;
    }
    const bool flag = ((const struct lysc_node_leaf *)option.leaf)->type->basetype == LY_TYPE_BOOL;
    const char *value =
        flag && statement->count == 1 ? option.no ? "no" : "yes" : drbd_value(import, statement);
    if (value)
        set(&option, value);
}

void drbd_options_end(struct import *import, struct lyd_node *node)
{
    const struct lyd_node *net = import_find(node, "net-options");
    struct lyd_node *secret = import_find(net, "shared-secret");
    if (!secret || import_find(net, "cram-hmac-alg"))
        return;
    import_same(import, import_place(secret),
                "shared-secret: DRBD does not use it without a cram-hmac-alg; set both to "
                "authenticate the peers");
    lyd_free_tree(secret);
}
