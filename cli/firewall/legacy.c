#include "cli/firewall/legacy.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/alloc.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/ip_address.h"
#include "cli/firewall/rule.h"

#define DEPTH_MOST 16
#define CHAINS_MOST 1000 /* A packet that enters more chains is assumed to pass. */

struct walk {
    const char *rules, *found;
    const struct firewall_packet *packet;
    unsigned chains;
};

bool firewall_legacy_has_table(const char *name, bool is_v6)
{
    const char *path = is_v6 ? "/proc/net/ip6_tables_names" : "/proc/net/ip_tables_names";
    AUTO_FREE char *names = file_read_at(AT_FDCWD, path, 256, NULL);
    return names && strstr(names, name);
}

static bool is_in_prefix(const char *text, char *prefix_text)
{
    struct ip_address address, prefix;
    if (!ip_parse(text, &address) || !ip_parse(strsep(&prefix_text, "/"), &prefix))
        return false;
    if (prefix_text && strtoul(prefix_text, NULL, 10) < prefix.length)
        prefix.length = (uint8_t)strtoul(prefix_text, NULL, 10);
    return ip_covers(prefix, address);
}

/* The list is like "80,8000:8080". */
static bool is_in_ports(uint16_t port, char *list)
{
    for (char *range; (range = strsep(&list, ","));) {
        const unsigned long first = strtoul(range, &range, 10);
        if (port >= first && port <= (*range ? strtoul(range + 1, NULL, 10) : first))
            return true;
    }
    return false;
}

static void match_option(struct firewall_effect *effect, const char *option, char *value,
                         bool inverted)
{
    const struct firewall_packet *packet = &effect->packet;
    bool known = true, matches = true;
    if (!strcmp(option, "-d") && packet->to.address)
        matches = is_in_prefix(packet->to.address, value);
    else if (!strcmp(option, "-s") && packet->from.address)
        matches = is_in_prefix(packet->from.address, value);
    else if (!strcmp(option, "-i") && packet->from.interface)
        matches = strchr(value, '+') ? !strncmp(packet->from.interface, value, strlen(value) - 1)
                                     : !strcmp(packet->from.interface, value);
    else if (!strcmp(option, "-p"))
        matches = !strcmp(value, packet->protocol == IPPROTO_TCP   ? "tcp"
                                 : packet->protocol == IPPROTO_UDP ? "udp"
                                                                   : "sctp");
    else if ((!strcmp(option, "--dport") || !strcmp(option, "--dports")) && packet->to.port)
        matches = is_in_ports(packet->to.port, value);
    else if (!strcmp(option, "--dst-type"))
        matches = strstr(value, "LOCAL");
    else
        known = !strcmp(option, "-m") || !strcmp(option, "--comment");
    firewall_require(effect, known, matches != inverted);
}

/* Cut the next word off a line. A word in quotes may have spaces. Return "" at the end. */
static char *take_word(char **line)
{
    char *word = *line, *end = word;
    for (bool quoted = false; *end && (quoted || *end != ' '); end++)
        if (*end == '\\' && end[1])
            end++;
        else if (*end == '"')
            quoted = !quoted;
    *line = *end ? end + 1 : end;
    *end = '\0';
    return word;
}

/* Evaluate the options of a rule, and return its target. */
static const char *evaluate(char *line, struct firewall_effect *effect)
{
    while (*line) {
        const char *option = take_word(&line);
        const bool inverted = !strcmp(option, "!");
        if (inverted)
            option = take_word(&line);
        if (!strcmp(option, "-j") || !strcmp(option, "-g"))
            return take_word(&line);
        if (*line == '-') /* The option has no value. */
            firewall_require(effect, false, false);
        else
            match_option(effect, option, take_word(&line), inverted);
    }
    return "";
}

/* Return whether the walk has ended. A rule that may spare the packet is assumed to do so. */
static bool walk_chain(struct walk *walk, const char *chain, unsigned depth)
{
    if (depth > DEPTH_MOST || ++walk->chains > CHAINS_MOST)
        return true;
    AUTO_FREE char *start = xformat("\n-A %s ", chain);
    for (const char *at = walk->rules; (at = strstr(at, start)); at++) {
        const char *options = at + strlen(start);
        AUTO_FREE char *line = xformat("%.*s", (int)strcspn(options, "\n"), options);
        struct firewall_effect effect = {.match = FIREWALL_YES, .packet = *walk->packet};
        const char *target = evaluate(line, &effect);
        if (effect.match != FIREWALL_NO && (!strcmp(target, "ACCEPT") || !strcmp(target, "RETURN")))
            return !strcmp(target, "ACCEPT");
        if (effect.match != FIREWALL_YES)
            continue;
        if (!strcmp(target, "DNAT") || !strcmp(target, "REDIRECT"))
            walk->found = at + 1;
        if (walk->found || walk_chain(walk, target, depth + 1))
            return true;
    }
    return false;
}

const char *firewall_legacy_find_dnat(const char *rules, const struct firewall_packet *packet)
{
    struct walk walk = {.rules = rules, .packet = packet};
    walk_chain(&walk, "PREROUTING", 0);
    return walk.found;
}
