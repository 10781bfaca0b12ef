#include "agent/group/membership.h"

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/group/group.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/record.h"
#include "base/state_folder.h"

#define FILE_NAME "members"
#define FILE_MAX ((size_t)1 << 20)

bool group_key_make(struct group_key *key, uint32_t removals)
{
    unsigned char random[GROUP_KEY_SIZE / 2];
    if (getrandom(random, sizeof(random), 0) != (ssize_t)sizeof(random))
        return false;
    for (size_t i = 0; i < sizeof(random); i++)
        snprintf(key->text + 2 * i, 3, "%02x", random[i]);
    key->removals = removals;
    return true;
}

json_t *group_key_to_json(const struct group_key *key)
{
    return json_pack("{ss si}", "text", key->text, "removals", (int)key->removals);
}

bool group_key_from_json(json_t *json, struct group_key *key)
{
    const char *text;
    json_int_t removals;
    if (json_unpack(json, "{ss sI}", "text", &text, "removals", &removals) || removals < 0 ||
        removals > GROUP_ID_MAX || (*text && strlen(text) != GROUP_KEY_SIZE - 1))
        return false;
    *key = (struct group_key){.removals = (uint32_t)removals};
    memcpy(key->text, text, strlen(text));
    return true;
}

char *membership_print(const struct membership *membership)
{
    json_t *invitations = json_array();
    int failed = 0;
    for (size_t i = 0; i < membership->invitation_count; i++) {
        const struct group_invitation *invitation = &membership->invitations[i];
        failed |= json_array_append_new(
            invitations, json_pack("{ss sI ss sI}", "hash", invitation->hash, "expires",
                                   (json_int_t)invitation->expires, "used-by", invitation->used_by,
                                   "given", (json_int_t)invitation->given));
    }
    json_auto_t *json = json_pack(
        "{si si so so so so}", "self", (int)membership->self, "port", (int)membership->port,
        "roster", roster_to_json(&membership->roster), "key", group_key_to_json(&membership->key),
        "spare", group_key_to_json(&membership->spare), "invitations", invitations);
    return json && !failed ? json_dumps(json, JSON_COMPACT) : NULL;
}

int64_t group_invitation_rest(const struct group_invitation *invitation)
{
    /*
     * A negative age means that the clock was set back around a restart. The real age is then
     * unknown, so the invitation counts as expired.
     */
    const int64_t age = clock_since(invitation->given);
    return age < 0 ? age : invitation->expires - invitation->given - age;
}

static bool parse_invitation(json_t *json, struct group_invitation *invitation)
{
    const char *hash, *name;
    json_int_t expires, given = 0;
    if (json_unpack(json, "{ss sI ss s?I}", "hash", &hash, "expires", &expires, "used-by", &name,
                    "given", &given) ||
        given < 0 || expires < given || strlen(hash) != sizeof(invitation->hash) - 1 ||
        (*name && !roster_is_name(name)))
        return false;
    *invitation = (struct group_invitation){.expires = expires, .given = given};
    memcpy(invitation->hash, hash, strlen(hash));
    memcpy(invitation->used_by, name, strlen(name));
    return true;
}

static bool from_json(json_t *json, struct membership *membership)
{
    json_int_t self, port;
    json_t *invitations = json_object_get(json, "invitations");
    if (json_unpack(json, "{sI sI}", "self", &self, "port", &port) || self < 1 ||
        self > GROUP_ID_MAX || port < 1 || port > UINT16_MAX - GROUP_LINKS_MAX ||
        json_array_size(invitations) > GROUP_INVITATIONS_MAX)
        return false;
    membership->self = (uint32_t)self;
    membership->port = (uint16_t)port;
    membership->invitation_count = json_array_size(invitations);
    for (size_t i = 0; i < membership->invitation_count; i++)
        if (!parse_invitation(json_array_get(invitations, i), &membership->invitations[i]))
            return false;
    return roster_from_json(json_object_get(json, "roster"), &membership->roster) &&
           group_key_from_json(json_object_get(json, "key"), &membership->key) &&
           group_key_from_json(json_object_get(json, "spare"), &membership->spare) &&
           (roster_find(&membership->roster, membership->self) ||
            roster_is_removed(&membership->roster, membership->self));
}

bool membership_parse(const char *text, size_t size, struct membership *membership)
{
    json_auto_t *json = json_loadb(text, size, 0, NULL);
    const bool good = from_json(json, membership);
    if (!good)
        *membership = (struct membership){0};
    return good;
}

enum outcome membership_load(const char *state_dir, struct membership *membership,
                             struct error *err)
{
    char path[PATH_MAX];
    size_t size, length;
    *membership = (struct membership){0};
    snprintf(path, sizeof(path), "%s/" GROUP_FOLDER "/" FILE_NAME, state_dir);
    AUTO_FREE char *data = file_read_at(AT_FDCWD, path, FILE_MAX, &size);
    if (!data && errno == ENOENT)
        return DONE;
    if (!data)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot read %s: %s.", path, strerror(errno));
    if (record_check((unsigned char *)data, size, &length) &&
        membership_parse(data + RECORD_HEADER_SIZE, length, membership))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL, "%s is damaged, or of a newer version.", path);
}

static bool print_text(FILE *stream, const void *text)
{
    return fputs(text, stream) >= 0;
}

/*
 * Replace the membership file, or remove it if 'data' is NULL. Return false on failure, with errno
 * set.
 */
static bool write_file(int state, const char *data, size_t size)
{
    if (mkdirat(state, GROUP_FOLDER, 0700) ? errno != EEXIST : fsync(state) != 0)
        return false;
    AUTO_CLOSE const int folder = openat(state, GROUP_FOLDER, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder < 0)
        return false;
    bool written = data ? file_replace(folder, FILE_NAME, FILE_NAME ".new", data, size)
                        : file_remove(folder, FILE_NAME);
    int reason = errno;
    if (!data)
        unlinkat(state, GROUP_FOLDER, AT_REMOVEDIR); /* fails harmlessly if other files remain */
    errno = reason;
    return written;
}

enum outcome membership_store(const char *state_dir, const struct membership *membership,
                              struct error *err)
{
    AUTO_FREE char *data = NULL;
    size_t size = 0;
    if (membership->self) {
        AUTO_FREE char *text = membership_print(membership);
        enum outcome framed =
            text ? record_frame(&data, &size, print_text, text, err) : fail_memory(err);
        if (framed != DONE)
            return framed;
    }
    if (state_folder_change(state_dir, GROUP_FOLDER "/" FILE_NAME, data, size, write_file))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "Cannot write %s/" GROUP_FOLDER "/" FILE_NAME ": %s%s.", state_dir,
                state_folder_strerror(errno), file_advice(errno));
}
