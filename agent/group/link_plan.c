#include "agent/group/link_plan.h"

#include <string.h>

#include "base/string_match.h"

enum outcome link_read_address(const char *text, char address[GROUP_ADDRESS_SIZE],
                               struct error *err)
{
    if (roster_address(text, address) && strcmp(address, "0.0.0.0") != 0 &&
        strcmp(address, "::") != 0 && !starts_with(address, "fe80:"))
        return DONE;
    return refuse(err, TAG_INVALID_VALUE, NULL,
                  "%s cannot be a member's address: name one that the other nodes reach.", text);
}

/* Put the requested addresses in the order of the roster's members. */
static enum outcome read_ends(const struct roster *roster, const struct link_end *ends,
                              size_t count, char addresses[][GROUP_ADDRESS_SIZE], struct error *err)
{
    for (const struct link_end *end = ends; end < ends + count; end++) {
        const struct roster_member *member = roster_find_name(roster, end->member);
        if (!member)
            return refuse(err, TAG_DATA_MISSING, NULL,
                          "The group has no member %s: see 'noria group'.", end->member);
        if (link_read_address(end->address, addresses[member - roster->members], err) != DONE)
            return REFUSED;
    }
    for (size_t i = 0; i < roster->count; i++)
        if (!*addresses[i])
            return refuse(err, TAG_MISSING_ELEMENT, NULL,
                          "A link needs an address for each member: name that of %s.",
                          roster->members[i].name);
    return DONE;
}

static bool link_has(const struct roster *roster, size_t link, char addresses[][GROUP_ADDRESS_SIZE])
{
    for (size_t i = 0; i < roster->count; i++)
        if (strcmp(roster->members[i].addresses[link], addresses[i]) != 0)
            return false;
    return true;
}

/* Give a member its address on a link that the roster already has. */
static enum outcome place(struct roster *roster, struct roster_member *member, size_t link,
                          const char address[GROUP_ADDRESS_SIZE], struct error *err)
{
    const struct roster_member *owner = roster_find_address(roster, address);
    const struct roster_member *first = &roster->members[0];
    if (owner && owner != member)
        return refuse(err, TAG_DATA_EXISTS, NULL, "%s is an address of %s, so %s cannot use it.",
                      address, owner->name, member->name);
    memcpy(member->addresses[link], address, GROUP_ADDRESS_SIZE);
    if (!strchr(address, ':') != !strchr(first->addresses[link], ':'))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "%s and %s are not of the same family: a link has either IPv4 or IPv6.",
                      first->addresses[link], address);
    return DONE;
}

enum outcome link_plan_addition(struct roster *roster, const struct link_end *ends, size_t count,
                                size_t *number, struct error *err)
{
    char addresses[GROUP_MEMBERS_MAX][GROUP_ADDRESS_SIZE] = {0};
    if (read_ends(roster, ends, count, addresses, err) != DONE)
        return REFUSED;
    for (*number = 0; roster->link_mask >> *number & 1; (*number)++)
        if (link_has(roster, *number, addresses))
            return DONE;
    if (*number == GROUP_LINKS_MAX)
        return refuse(err, TAG_RESOURCE_DENIED, NULL,
                      "The group has %d links, and can have no more: remove one first. 'noria "
                      "group link' lists them.",
                      GROUP_LINKS_MAX);
    roster->link_mask |= 1U << *number;
    roster->link_changes++;
    for (size_t i = 0; i < roster->count; i++)
        if (place(roster, &roster->members[i], *number, addresses[i], err) != DONE)
            return REFUSED;
    return DONE;
}

enum outcome link_plan_removal(struct roster *roster, size_t number, struct error *err)
{
    if (number >= GROUP_LINKS_MAX || !(roster->link_mask >> number & 1))
        return refuse(err, TAG_DATA_MISSING, NULL,
                      "The group has no link %zu: 'noria group link' lists its links.", number);
    if (roster_link_count(roster) == 1)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "Link %zu is the group's only link: add another one first.", number);
    roster->link_mask &= ~(1U << number);
    roster->link_changes++;
    for (size_t i = 0; i < roster->count; i++)
        memset(roster->members[i].addresses[number], 0, GROUP_ADDRESS_SIZE);
    return DONE;
}

enum link_evidence link_find_best(const struct link_sight *sight, unsigned links, bool in_use,
                                  size_t *best)
{
    enum link_evidence found = LINK_CARRIES_NOTHING;
    *best = (size_t)__builtin_ctz(links);
    if (in_use)
        links &= sight->connected;
    for (size_t link = 0; link < GROUP_LINKS_MAX; link++)
        if (links >> link & 1 && sight->probes[link] > found) {
            found = sight->probes[link];
            *best = link;
        }
    return found;
}
