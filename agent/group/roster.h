/*
 * The roster: the members of a group, as a set in which a removal wins. Members that merge each
 * other's rosters end up with equal ones, in whatever order they merge.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_GROUP_ROSTER_H
#define NORIA_GROUP_ROSTER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct json_t;

#define GROUP_MEMBERS_MAX 8
#define GROUP_LINKS_MAX 4
#define GROUP_NAME_SIZE 65    /**< Room for a name, with its ending zero. */
#define GROUP_ADDRESS_SIZE 46 /**< Likewise for a numeric address. */
#define GROUP_ID_MAX 65534    /**< knet's ids have 16 bits. */

/** A member that is not removed. */
struct roster_member {
    uint32_t id;
    char name[GROUP_NAME_SIZE];
    char addresses[GROUP_LINKS_MAX][GROUP_ADDRESS_SIZE]; /**< By link. */
};

/** A roster. A plain value; {0} is empty. */
struct roster {
    size_t links; /**< How many addresses each member has. */
    size_t count;
    struct roster_member members[GROUP_MEMBERS_MAX]; /**< By rising id. */
    uint32_t removals;                               /**< How many ids are removed. */
    uint8_t removed[GROUP_ID_MAX / 8 + 1];           /**< A bit for each id. */
};

/** Whether a host name can be that of a member: letters, digits, '.', '-' and '_'. */
bool roster_is_name(const char *name);

/** Write a numeric address in its canonical form. @return AF_INET, AF_INET6, or 0 if it is none. */
int roster_address(const char *text, char canonical[GROUP_ADDRESS_SIZE]);

/** A member by its id or its name. Borrowed; NULL: there is none. */
const struct roster_member *roster_find(const struct roster *roster, uint32_t id);
const struct roster_member *roster_find_name(const struct roster *roster, const char *name);

/** The member that has an address on any link. Borrowed; NULL: there is none. */
const struct roster_member *roster_find_address(const struct roster *roster, const char *address);

/** The member that has the name or an address of another one. Borrowed; NULL: there is none. */
const struct roster_member *roster_rival(const struct roster *roster,
                                         const struct roster_member *member);

/** Whether an id is that of a removed member. */
bool roster_is_removed(const struct roster *roster, uint32_t id);

/**
 * Add a member, unless its id is known. Of two rivals, and of too many members, the one with the
 * highest id is removed: two nodes may have been admitted at the same time.
 */
void roster_add(struct roster *roster, const struct roster_member *member);

/** Remove a member for good. */
void roster_remove(struct roster *roster, uint32_t id);

/** Add what another roster of the same group knows. @return Whether the roster has changed. */
bool roster_merge(struct roster *roster, const struct roster *other);

/** A roster as JSON. @return One reference; NULL for want of memory. */
struct json_t *roster_to_json(const struct roster *roster);

/** Read that. @param json May be NULL. @return false: it is no roster. */
bool roster_from_json(struct json_t *json, struct roster *roster);

#endif
