#include "agent/group/roster.h"

#include <jansson.h>
#include <string.h>

#include "base/ip_address.h"

bool roster_is_name(const char *name)
{
    size_t length =
        strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_");
    return length && length < GROUP_NAME_SIZE && !name[length] && *name != '-';
}

int roster_address(const char *text, char canonical[GROUP_ADDRESS_SIZE])
{
    struct ip_address address;
    if (ip_parse(text, &address))
        ip_text(address, canonical);
    return address.family;
}

const struct roster_member *roster_find(const struct roster *roster, uint32_t id)
{
    for (size_t i = 0; i < roster->count; i++)
        if (roster->members[i].id == id)
            return &roster->members[i];
    return NULL;
}

const struct roster_member *roster_find_name(const struct roster *roster, const char *name)
{
    for (size_t i = 0; i < roster->count; i++)
        if (!strcmp(roster->members[i].name, name))
            return &roster->members[i];
    return NULL;
}

const struct roster_member *roster_find_address(const struct roster *roster, const char *address)
{
    for (size_t i = 0; i < roster->count; i++)
        for (size_t link = 0; link < roster->links; link++)
            if (!strcmp(roster->members[i].addresses[link], address))
                return &roster->members[i];
    return NULL;
}

const struct roster_member *roster_rival(const struct roster *roster,
                                         const struct roster_member *member)
{
    for (size_t i = 0; i < roster->count; i++)
        for (size_t link = 0; link < roster->links; link++)
            if (!strcmp(roster->members[i].addresses[link], member->addresses[link]))
                return &roster->members[i];
    return roster_find_name(roster, member->name);
}

bool roster_is_removed(const struct roster *roster, uint32_t id)
{
    return id <= GROUP_ID_MAX && roster->removed[id / 8] & 1U << id % 8;
}

void roster_remove(struct roster *roster, uint32_t id)
{
    const struct roster_member *member = roster_find(roster, id);
    if (member) {
        size_t place = (size_t)(member - roster->members);
        memmove(&roster->members[place], &roster->members[place + 1],
                (--roster->count - place) * sizeof(*member));
    }
    if (id > GROUP_ID_MAX || roster_is_removed(roster, id))
        return;
    roster->removed[id / 8] |= 1U << id % 8;
    roster->removals++;
}

void roster_add(struct roster *roster, const struct roster_member *member)
{
    if (roster_find(roster, member->id))
        return;
    while (!roster_is_removed(roster, member->id)) {
        const struct roster_member *rival = roster_rival(roster, member);
        if (!rival && roster->count == GROUP_MEMBERS_MAX)
            rival = &roster->members[roster->count - 1];
        if (rival) {
            roster_remove(roster, rival->id > member->id ? rival->id : member->id);
            continue;
        }
        size_t place = roster->count++;
        for (; place && roster->members[place - 1].id > member->id; place--)
            roster->members[place] = roster->members[place - 1];
        roster->members[place] = *member;
        return;
    }
}

bool roster_merge(struct roster *roster, const struct roster *other)
{
    const size_t count = roster->count, removals = roster->removals;
    if (other->links != roster->links)
        return false;
    for (uint32_t id = 1; other->removals && id <= GROUP_ID_MAX; id++)
        if (roster_is_removed(other, id))
            roster_remove(roster, id);
    for (size_t i = 0; i < other->count; i++)
        roster_add(roster, &other->members[i]);
    return roster->count != count || roster->removals != removals;
}

static json_t *member_to_json(const struct roster_member *member, size_t links)
{
    json_auto_t *addresses = json_array();
    int failed = 0;
    for (size_t link = 0; link < links; link++)
        failed |= json_array_append_new(addresses, json_string(member->addresses[link]));
    if (failed)
        return NULL;
    return json_pack("{si ss sO}", "id", (int)member->id, "name", member->name, "addresses",
                     addresses);
}

json_t *roster_to_json(const struct roster *roster)
{
    json_auto_t *members = json_array();
    json_auto_t *removed = json_array();
    int failed = 0;
    for (size_t i = 0; i < roster->count; i++)
        failed |=
            json_array_append_new(members, member_to_json(&roster->members[i], roster->links));
    for (uint32_t id = 1; roster->removals && id <= GROUP_ID_MAX; id++)
        if (roster_is_removed(roster, id))
            failed |= json_array_append_new(removed, json_integer(id));
    if (failed)
        return NULL;
    return json_pack("{si sO sO}", "links", (int)roster->links, "members", members, "removed",
                     removed);
}

static bool is_id(json_int_t id)
{
    return id >= 1 && id <= GROUP_ID_MAX;
}

static bool member_from_json(json_t *json, size_t links, struct roster_member *member)
{
    json_int_t id;
    const char *name;
    json_t *addresses;
    if (json_unpack(json, "{sI ss so}", "id", &id, "name", &name, "addresses", &addresses) ||
        !is_id(id) || !roster_is_name(name) || json_array_size(addresses) != links)
        return false;
    *member = (struct roster_member){.id = (uint32_t)id};
    memcpy(member->name, name, strlen(name));
    for (size_t link = 0; link < links; link++) {
        const char *address = json_string_value(json_array_get(addresses, link));
        if (!address || !roster_address(address, member->addresses[link]))
            return false;
    }
    return true;
}

bool roster_from_json(json_t *json, struct roster *roster)
{
    json_int_t links;
    json_t *members, *removed;
    if (json_unpack(json, "{sI so so}", "links", &links, "members", &members, "removed",
                    &removed) ||
        links < 1 || links > GROUP_LINKS_MAX || json_array_size(members) > GROUP_MEMBERS_MAX)
        return false;
    *roster = (struct roster){.links = (size_t)links};
    for (size_t i = 0; i < json_array_size(removed); i++) {
        json_int_t id = json_integer_value(json_array_get(removed, i));
        if (!is_id(id))
            return false;
        roster_remove(roster, (uint32_t)id);
    }
    for (size_t i = 0; i < json_array_size(members); i++) {
        struct roster_member member;
        if (!member_from_json(json_array_get(members, i), roster->links, &member))
            return false;
        roster_add(roster, &member);
    }
    return true;
}
