/*
 * Sets of host keys: plain values, read from the configuration and loaded from files.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/netconf/wire/hostkey.h"
#include "base/log.h"
#include "base/string_match.h"

void hostkey_clear(struct hostkey *key)
{
    free(key->name);
    free(key->where);
    free(key->file);
    free(key->line);
    free(key->fingerprint);
    free(key->reason);
    ssh_key_free(key->key);
}

void hostkey_set_free(struct hostkey_set *set)
{
    for (size_t i = 0; i < set->count; i++)
        hostkey_clear(&set->all[i]);
    free(set->all);
    *set = (struct hostkey_set){0};
}

/* What the configuration says. */

static enum hostkey_algorithm algorithm_named(const char *name)
{
    enum hostkey_algorithm algorithm = HOSTKEY_ED25519;
    while (algorithm < HOSTKEY_ALGORITHMS && strcmp(name, hostkey_algorithm_names[algorithm]))
        algorithm++;
    return algorithm;
}

static void set_names(struct hostkey *key, const char *state_dir, const char *name,
                      const char *file)
{
    key->name = xstrdup(name);
    key->made = !file;
    key->file = file ? xformat("%s/host-keys/%s", state_dir, file)
                     : xformat("%s/ssh_host_%s_key", state_dir, name);
}

void hostkey_set_read_own(const char *state_dir, struct hostkey_set *set)
{
    *set = (struct hostkey_set){.all = xcalloc(2, sizeof(*set->all))};
    for (enum hostkey_algorithm a = HOSTKEY_ED25519; a <= HOSTKEY_ECDSA; a++) {
        struct hostkey *key = &set->all[set->count++];
        key->algorithm = a;
        set_names(key, state_dir, hostkey_algorithm_names[a], NULL);
    }
}

enum outcome hostkey_read_entry(const char *state_dir, const struct entry *entry,
                                struct hostkey *key, struct error *err)
{
    const char *algorithm = leaf_value(entry->node, "algorithm");
    const char *file = leaf_value(entry->node, "file");
    key->where = xformat("%s%s", entry->unit->path, entry->key);
    key->bits = (int)leaf_number(entry->node, "size");
    key->algorithm = algorithm ? algorithm_named(algorithm) : HOSTKEY_ALGORITHMS;
    if (!file && !algorithm)
        return refuse(err, TAG_MISSING_ELEMENT, key->where,
                      "A size needs an algorithm: name ed25519, ecdsa or rsa.");
    set_names(key, state_dir, leaf_value(entry->node, "name"), file);
    return DONE;
}

enum outcome hostkey_set_read(const struct schema *schema, const char *state_dir,
                              const struct snapshot *snapshot, struct hostkey_set *set,
                              struct error *err)
{
    const struct entry_list list =
        lookup_list(schema, snapshot, "/noria-agent:netconf-server/host-key");
    enum outcome outcome = DONE;
    if (list.count)
        *set = (struct hostkey_set){.all = xcalloc(list.count, sizeof(*set->all))};
    else
        hostkey_set_read_own(state_dir, set);
    for (size_t i = 0; i < list.count && outcome == DONE; i++)
        outcome = hostkey_read_entry(state_dir, list.entries[i], &set->all[set->count++], err);
    if (outcome != DONE)
        hostkey_set_free(set);
    return outcome;
}

static bool same_key(const struct hostkey *a, const struct hostkey *b)
{
    return !strcmp(a->name, b->name) && !strcmp(a->file, b->file) && a->made == b->made &&
           a->bits == b->bits && same_string(a->where, b->where) &&
           (!a->made || a->algorithm == b->algorithm);
}

bool hostkey_set_same(const struct hostkey_set *a, const struct hostkey_set *b)
{
    bool same = a->count == b->count;
    for (size_t i = 0; i < a->count && same; i++)
        same = same_key(&a->all[i], &b->all[i]);
    return same;
}

/* Keys from files. A set that is loaded belongs to nobody else yet. */

static enum outcome load_key(struct hostkey *key, struct error *err)
{
    enum outcome outcome;
    if (key->made && access(key->file, F_OK) && errno == ENOENT) {
        outcome = hostkey_make(key->algorithm, key->bits, &key->key, err);
        key->fresh = true;
    } else {
        outcome = hostkey_read(key->file, key->where, &key->key, err);
    }
    if (outcome != DONE)
        return outcome;
    enum hostkey_algorithm algorithm = hostkey_algorithm_of(key->key);
    if (key->made && algorithm != key->algorithm)
        return refuse(err, TAG_INVALID_VALUE, key->where,
                      "There is a host key %s already, and it is of %s: take another name for one "
                      "of %s, or remove the file.",
                      key->file, hostkey_algorithm_names[algorithm],
                      hostkey_algorithm_names[key->algorithm]);
    key->algorithm = algorithm;
    return hostkey_describe(key->key, &key->line, &key->fingerprint, err);
}

static const struct hostkey *find_algorithm(const struct hostkey_set *set,
                                            const struct hostkey *wanted)
{
    for (const struct hostkey *key = set->all; key < wanted; key++)
        if (key->key && key->algorithm == wanted->algorithm)
            return key;
    return NULL;
}

static enum outcome load_in_set(const struct hostkey_set *set, struct hostkey *key,
                                struct error *err)
{
    enum outcome outcome = load_key(key, err);
    const struct hostkey *other = outcome == DONE ? find_algorithm(set, key) : NULL;
    if (other)
        outcome = refuse(err, TAG_INVALID_VALUE, key->where,
                         "The host keys %s and %s are both of %s: a server has one of each "
                         "algorithm, so delete one.",
                         other->name, key->name, hostkey_algorithm_names[key->algorithm]);
    return outcome;
}

enum outcome hostkey_set_load(struct hostkey_set *set, struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < set->count && outcome == DONE; i++)
        outcome = load_in_set(set, &set->all[i], err);
    return outcome;
}

enum outcome hostkey_set_write(const char *folder, struct hostkey_set *set, struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < set->count && outcome == DONE; i++) {
        struct hostkey *key = &set->all[i];
        if (key->key && key->made && !key->fresh)
            hostkey_add_checksum(folder, key->file);
        if (!key->key || !key->fresh)
            continue;
        outcome = hostkey_write(key->key, folder, key->file, err);
        if (outcome == DONE)
            log_info(AREA_SSH, "made the host key %s, %s", key->file, key->fingerprint);
    }
    return outcome;
}

bool hostkey_set_add(const struct hostkey_set *set, struct ipc_message *message)
{
    bool good = true;
    for (size_t i = 0; i < set->count && good; i++) {
        char *text = NULL;
        if (!set->all[i].key)
            continue;
        good = ssh_pki_export_privkey_base64(set->all[i].key, NULL, NULL, NULL, &text) == SSH_OK &&
               ipc_add(message, text);
        if (text)
            explicit_bzero(text, strlen(text));
        ssh_string_free_char(text);
    }
    return good;
}

size_t hostkey_set_load_some(struct hostkey_set *set)
{
    size_t usable = 0;
    for (size_t i = 0; i < set->count; i++) {
        struct hostkey *key = &set->all[i];
        CLEANUP(error_clear) struct error err = {0};
        if (load_in_set(set, key, &err) == DONE) {
            usable++;
        } else {
            log_error(AREA_SSH, "the host key %s is not used: %s", key->name, err.message);
            key->reason = xstrdup(error_message(&err));
            ssh_key_free(key->key);
            key->key = NULL;
        }
    }
    return usable;
}
