/*
 * Correct faulty addresses, routes and routing rules in a keepalived.conf.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/ip_address.h"
#include "base/string_match.h"
#include "importer/keepalived/keepalived_correct.h"
#include "importer/service.h"

/*
 * The preference that keepalived gives to the first routing rule without a preference. Each further
 * rule without one gets the next lower number.
 */
#define FIRST_PREFERENCE 16384

/*
 * The options that may follow an address. `value` says whether the option takes a value, and
 * `of_ipv4` whether it is only for IPv4.
 */
static const struct option_word {
    const char *name;
    bool value, of_ipv4;
} words[] = {{"dev", true},
             {"scope", true, true},
             {"broadcast", true, true},
             {"brd", true, true},
             {"label", true, true},
             {"peer", true},
             {"home"},
             {"-nodad"},
             {"mngtmpaddr"},
             {"noprefixroute"},
             {"autojoin"},
             {"no_track"},
             {"use_vmac"},
             {"preferred_lft", true},
             {"track_group", true}};

static const struct option_word *find_word(const char *name)
{
    for (size_t i = 0; i < COUNT(words); i++)
        if (!strcmp(name, words[i].name))
            return &words[i];
    return NULL;
}

/* Remove an invalid prefix length. keepalived then uses /32 or /128. */
static void correct_length(struct import *import, struct statement *line, bool ipv6)
{
    char *slash = strchr(line->words[0], '/'), *end;
    if (!slash)
        return;
    unsigned long length = strtoul(slash + 1, &end, 10);
    if (end > slash + 1 && !*end && length <= (ipv6 ? 128 : 32))
        return;
    import_same(import, line->place, "%s: keepalived takes /%d, since there is no such length",
                line->words[0], ipv6 ? 128 : 32);
    *slash = '\0';
}

/* Correct an address that has mutually exclusive options. */
static void correct_options(struct import *import, struct statement *line)
{
    const char *keyword = statement_value(line, "brd") ? "brd" : "broadcast";
    const char *broadcast = statement_value(line, keyword);
    const bool peer = statement_value(line, "peer");
    char *slash = strchr(line->words[0], '/');
    const unsigned long whole = strchr(line->words[0], ':') ? 128 : 32;
    const unsigned long length = slash ? strtoul(slash + 1, NULL, 10) : whole;
    if (peer && slash && length != whole) {
        import_same(import, line->place, "%s: keepalived takes /%lu, as it has a peer",
                    line->words[0], whole);
        *slash = '\0';
    }
    if (broadcast && (peer || (strchr("+-", *broadcast) && length > 30))) {
        import_same(import, line->place, "%s: it has no broadcast address; keepalived ignores %s",
                    line->words[0], keyword);
        statement_remove(line, keyword, 1);
    }
}

/* Correct one line with an address. Return whether keepalived accepts the address. */
static bool correct_address(struct import *import, struct statement *line)
{
    AUTO_FREE char *address = xstrndup(line->words[0], strcspn(line->words[0], "/"));
    bool ipv6 = ip_family(address) == AF_INET6, taken = ip_family(address) != AF_UNSPEC;
    if (!taken) {
        import_same(import, line->place, "%s: it is no IP address; keepalived ignores it",
                    line->words[0]);
        return false;
    }
    if (ipv6 && (statement_value(line, "brd") || statement_value(line, "broadcast"))) {
        import_same(import, line->place,
                    "%s: IPv6 has no broadcast; keepalived ignores the address", line->words[0]);
        return false;
    }
    const char *peer = statement_value(line, "peer");
    if (peer && ip_family(peer) != ip_family(address)) {
        import_same(import, line->place,
                    "%s: the peer %s is no address of its family; keepalived ignores the peer",
                    line->words[0], peer);
        statement_remove(line, "peer", 1);
    }
    correct_length(import, line, ipv6);
    for (size_t i = 1; i < line->count;) {
        const struct option_word *word = find_word(line->words[i]);
        size_t count = word && word->value ? 2 : 1;
        if (word && i + count > line->count) {
            import_same(import, line->place,
                        "%s: %s lacks its value; keepalived ignores the address", line->words[0],
                        word->name);
            return false;
        }
        if (word && !(word->of_ipv4 && ipv6)) {
            i += count;
            continue;
        }
        if (word)
            import_same(import, line->place, "%s: only IPv4 has it; keepalived ignores %s",
                        line->words[0], word->name);
        else
            import_left(
                import, line->place,
                "%s: the import knows no option %s, and leaves it out; " KEEPALIVED_MAY_OBEY,
                line->words[0], line->words[i]);
        statement_remove_at(line, i, count);
    }
    correct_options(import, line);
    return true;
}

static void correct_addresses(struct import *import, struct statement *block)
{
    for (struct statement **at = &block->child; *at;)
        if (correct_address(import, *at))
            at = &(*at)->next;
        else
            statement_drop(at);
}

/* Routes and rules. */

static bool mixes_families(const struct statement *line)
{
    bool ipv4 = false, ipv6 = false;
    for (size_t i = 0; i < line->count; i++) {
        AUTO_FREE char *address = xstrndup(line->words[i], strcspn(line->words[i], "/"));
        ipv4 |= ip_family(address) == AF_INET;
        ipv6 |= ip_family(address) == AF_INET6;
    }
    return ipv4 && ipv6;
}

/*
 * Remove 'prepend', which is the default, and 'add'. keepalived takes a route with a type as if it
 * had 'add'. Noria's file names every type but 'unicast'.
 */
static void correct_insertion(struct import *import, struct statement *line, const char *block)
{
    statement_remove(line, "prepend", 0);
    if (statement_remove(line, "add", 0) || statement_index(line, "unicast") < line->count)
        import_left(import, line->place,
                    "%s: with add or unicast, keepalived gives way to an existing route with the "
                    "same destination and metric; Noria puts its route in front of that one",
                    block);
}

static void correct_routing(struct import *import, struct statement *block)
{
    for (struct statement **at = &block->child; *at;) {
        struct statement *line = *at;
        if (mixes_families(line)) {
            import_same(import, line->place,
                        "%s: the line mixes IPv4 and IPv6; keepalived ignores it", block->words[0]);
            statement_drop(at);
            continue;
        }
        if (statement_index(line, "no_track") == line->count &&
            statement_remove(line, "protocol", 1))
            import_same(import, line->place, "%s: keepalived ignores protocol without no_track",
                        block->words[0]);
        if (strstr(block->words[0], "routes"))
            correct_insertion(import, line, block->words[0]);
        /* Drop "inet" or "inet6" after "via": the gateway's address shows the family. */
        for (size_t i = 0; i + 2 < line->count; i++)
            if (!strcmp(line->words[i], "via") && !strncmp(line->words[i + 1], "inet", 4))
                statement_remove_at(line, i + 1, 1);
        at = &line->next;
    }
}

static bool has_preference(const struct statement *line)
{
    static const char *const names[] = {"preference", "priority", "order"};
    for (size_t i = 0; i + 1 < line->count; i++)
        if (string_index(line->words[i], names, COUNT(names)) >= 0)
            return true;
    return false;
}

/*
 * If a routing rule has an invalid network after 'from' or 'to', return that word. Otherwise return
 * NULL.
 */
static const char *wrong_network(const struct statement *line)
{
    for (size_t i = 0; i + 1 < line->count; i++) {
        const char *text = line->words[i + 1];
        if ((strcmp(line->words[i], "from") && strcmp(line->words[i], "to")) ||
            !strcmp(text, "all") || !strcmp(text, "any") || !strcmp(text, "default"))
            continue;
        AUTO_FREE char *address = xstrndup(text, strcspn(text, "/"));
        if (ip_family(address) == AF_UNSPEC)
            return text;
    }
    return NULL;
}

static bool is_ipv6(const struct statement *line)
{
    for (size_t i = 0; i < line->count; i++)
        if (strchr(line->words[i], ':') || !strcmp(line->words[i], "inet6"))
            return true;
    return false;
}

/* Remove sport or dport if its value is no range. keepalived places the rule without it. */
static void correct_ports(struct import *import, struct statement *line, const char *keyword)
{
    const char *ports = statement_value(line, keyword);
    if (!ports || strchr(ports, '-'))
        return;
    import_same(import, line->place,
                "%s %s: keepalived needs a range, such as 80-80, so the rule applies to all ports",
                keyword, ports);
    statement_remove(line, keyword, 1);
}

static void correct_rules(struct import *import, struct statement *block, unsigned next[2])
{
    for (struct statement **at = &block->child; *at;) {
        struct statement *line = *at;
        const char *wrong = wrong_network(line);
        if (wrong) {
            import_same(import, line->place, "%s: %s is no network; keepalived ignores the rule",
                        block->words[0], wrong);
            statement_drop(at);
            continue;
        }
        if (statement_value(line, "pref")) {
            import_same(import, line->place,
                        "%s: keepalived ignores a rule with pref; write preference",
                        block->words[0]);
            statement_drop(at);
            continue;
        }
        correct_ports(import, line, "sport");
        correct_ports(import, line, "dport");
        if (!has_preference(line)) {
            char preference[16];
            snprintf(preference, sizeof(preference), "%u", next[is_ipv6(line)]--);
            import_same(import, line->place, "%s: the rule has no preference; keepalived takes %s",
                        block->words[0], preference);
            statement_set(line, line->count, "preference");
            statement_set(line, line->count, preference);
        }
        at = &line->next;
    }
}

/* Applying the corrections to whole blocks. */

static void correct_block(struct import *import, struct statement *block, unsigned next[2])
{
    static const char *const addresses[] = {"static_ipaddress", "virtual_ipaddress",
                                            "virtual_ipaddress_excluded"};
    if (string_index(block->words[0], addresses, COUNT(addresses)) >= 0)
        correct_addresses(import, block);
    const char *keyword = block->words[0];
    /* In virtual_ipaddress, a repeated line counts: advertisements carry the address twice. */
    if (!strcmp(keyword, "static_ipaddress") || !strcmp(keyword, "virtual_ipaddress_excluded"))
        statement_drop_repeated(import, &block->child, NULL);
    const bool rules = !strcmp(keyword, "static_rules") || !strcmp(keyword, "virtual_rules");
    if (rules || !strcmp(keyword, "static_routes") || !strcmp(keyword, "virtual_routes"))
        correct_routing(import, block);
    if (rules)
        correct_rules(import, block, next);
    /* Drop no_track from static entries, which are tracked only through a track_group. */
    if (starts_with(keyword, "static_"))
        for (struct statement *line = block->child; line; line = line->next)
            statement_remove(line, "no_track", 0);
}

void correct_placed(struct import *import, struct statement **all)
{
    /* The next automatic preference of a routing rule, for IPv4 and for IPv6. */
    unsigned next[2] = {FIRST_PREFERENCE, FIRST_PREFERENCE};
    for (struct statement *one = *all; one; one = one->next) {
        correct_block(import, one, next);
        for (struct statement *inner = one->child; inner && !strcmp(one->words[0], "vrrp_instance");
             inner = inner->next)
            correct_block(import, inner, next);
    }
}
