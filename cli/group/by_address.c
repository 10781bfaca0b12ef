/*
 * Look up the members of the device group that the user names by an address.
 */
#include <stdio.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/grammar/endpoint.h"
#include "cli/group/group.h"
#include "view/data.h"

const char *group_member_name(struct session *session, const char *word, struct format *room)
{
    struct endpoint_address address;
    AUTO_TREE struct lyd_node *data = NULL;
    const char *name = word;
    bool is_name = false;
    if (!endpoint_read_address(word, &address) || *address.port)
        return word;
    /* Ignore errors: the command then reports that no member has this name. */
    session_get(session, GROUP_FILTER, &data, NULL);
    DATA_FOR(data_find(data_sibling(data, "device-group"), "status"), "member", member) {
        is_name = is_name || data_is(member, "name", word);
        DATA_FOR(member, "link", link)
            if (data_is(link, "address", address.address)) {
                snprintf(room->text, sizeof(room->text), "%s", data_text(member, "name"));
                name = room->text;
            }
    }
    return is_name ? word : name;
}

/* Return whether an argument stands where the command expects a member. */
static bool names_member(char *const *argv, int at)
{
    static const char *const verbs[] = {"remove", "hand-over", "maintenance", "take-back", "sync"};
    const char *before = argv[at - 1];
    if (strcmp(*argv, "group") != 0)
        return !strcmp(before, "--member");
    if (string_index(argv[1], verbs, COUNT(verbs)) >= 0)
        return strcmp(before, "--reason") != 0;
    return !strcmp(before, "--take");
}

void group_name_member(struct session *session, int argc, char **argv, struct format *room)
{
    for (int i = 2; session && i < argc; i++)
        if (names_member(argv, i) && group_member_name(session, argv[i], room) == room->text) {
            argv[i] = room->text;
            return;
        }
}
