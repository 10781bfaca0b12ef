/*
 * The configuration in the group's simulation: five entries of three numbers, and four rows of one.
 *
 *     the model        entries 3 and 4 exclude each other; a row needs its entry
 *     on each member   entries 1 and 2 differ in their first field, with that member's rows
 *     all engines      entries 0 and 2 differ in their last field
 *     a picky engine   takes no new 2 in a second field
 */
#ifndef NORIA_TEST_GROUP_MODEL_H
#define NORIA_TEST_GROUP_MODEL_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/replica/protocol/differences.h"
#include "base/string_match.h"

#define MEMBERS 5
#define FIRST_ROW 5
#define ENTRIES 9
#define FIELDS 3
#define TEXT_SIZE 40

/* An entry whose first field is 0 does not exist. */
struct configuration {
    unsigned values[ENTRIES][FIELDS];
};

/* A member value replaces the first field. A placement has a bit for each member. */
static const struct {
    size_t entry, member;
    bool placement;
} rows[ENTRIES] = {[FIRST_ROW] = {1, 1, false}, {2, 0, false}, {1, 0, true}, {3, 0, true}};

static const char *const names[ENTRIES] = {"/e0", "/e1", "/e2", "/e3", "/e4",
                                           "/a5", "/v6", "/p7", "/p8"};

static size_t entry_of(const char *name)
{
    return (size_t)(name[2] - '0');
}

static const char *text_of(const unsigned values[FIELDS], char text[TEXT_SIZE])
{
    snprintf(text, TEXT_SIZE, "%u %u %u", values[0], values[1], values[2]);
    return values[0] ? text : NULL;
}

static void values_of(const char *text, unsigned values[FIELDS])
{
    char *rest = (char *)text;
    for (size_t i = 0; i < FIELDS; i++)
        values[i] = text ? (unsigned)strtoul(rest, &rest, 10) : 0;
}

static bool equal(const struct configuration *one, const struct configuration *other)
{
    return !memcmp(one, other, sizeof(*one));
}

/* The rules. */

/* @return Whether there was a row without its entry. */
static bool drop_orphans(struct configuration *configuration)
{
    bool any = false;
    for (size_t i = FIRST_ROW; i < ENTRIES; i++) {
        if (configuration->values[i][0] && !configuration->values[rows[i].entry][0]) {
            configuration->values[i][0] = 0;
            any = true;
        }
    }
    return any;
}

static bool is_valid_on(const struct configuration *configuration, size_t member)
{
    unsigned first[FIRST_ROW];
    for (size_t i = 0; i < FIRST_ROW; i++)
        first[i] = configuration->values[i][0];
    for (size_t i = FIRST_ROW; i < ENTRIES; i++) {
        const unsigned value = configuration->values[i][0];
        if (value && (rows[i].placement ? !(value >> member & 1) : rows[i].member == member))
            first[rows[i].entry] = rows[i].placement ? 0 : value;
    }
    return (!configuration->values[3][0] || !configuration->values[4][0]) &&
           (!first[1] || first[1] != first[2]);
}

static bool is_valid(const struct configuration *configuration, size_t members)
{
    for (size_t i = 0; i < members; i++)
        if (!is_valid_on(configuration, i))
            return false;
    return true;
}

static bool engine_takes(const struct configuration *before, const struct configuration *after,
                         bool picky)
{
    for (size_t i = 0; picky && i < FIRST_ROW; i++)
        if (after->values[i][1] == 2 && before->values[i][1] != 2)
            return false;
    return !after->values[0][2] || after->values[0][2] != after->values[2][2];
}

/* Merging. The path of a setting is the name of its entry, a slash, and the number of its field. */

static enum side who_changed(bool ours, bool theirs)
{
    return ours && theirs ? SIDE_BOTH : ours ? SIDE_OURS : SIDE_THEIRS;
}

static bool store_compare(void *arg, const struct entry_versions *entry, struct differences *found)
{
    unsigned base[FIELDS], ours[FIELDS], theirs[FIELDS];
    struct difference *whole = NULL;
    values_of(entry->base, base);
    values_of(entry->texts[SIDE_OURS], ours);
    values_of(entry->texts[SIDE_THEIRS], theirs);
    if (!base[0] || !ours[0] || !theirs[0])
        whole = differences_add(found, entry->name, entry->name,
                                who_changed(!same_string(entry->base, entry->texts[SIDE_OURS]),
                                            !same_string(entry->base, entry->texts[SIDE_THEIRS])));
    for (size_t i = 0; i < FIELDS; i++) {
        char path[TEXT_SIZE], own[TEXT_SIZE], other[TEXT_SIZE];
        if (ours[i] == theirs[i])
            continue;
        snprintf(path, sizeof(path), "%.3s/%zu", entry->name, i);
        snprintf(own, sizeof(own), "%u", ours[i]);
        snprintf(other, sizeof(other), "%u", theirs[i]);
        const enum side changed = who_changed(ours[i] != base[i], theirs[i] != base[i]);
        struct difference *part = whole ? whole : differences_add(found, path, NULL, changed);
        shown_settings_add(&part->settings, path, own, other, SIDE_BOTH);
    }
    return true;
}

static bool store_combine(void *arg, const struct entry_versions *entry, const enum side *taken,
                          char **merged)
{
    unsigned ours[FIELDS], theirs[FIELDS];
    char text[TEXT_SIZE];
    bool failed = false;
    values_of(entry->texts[SIDE_OURS], ours);
    values_of(entry->texts[SIDE_THEIRS], theirs);
    for (size_t i = 0; i < FIELDS; i++)
        if (ours[i] != theirs[i])
            ours[i] = *taken++ == SIDE_OURS ? ours[i] : theirs[i];
    *merged = wire_copy(text_of(ours, text), &failed);
    return !failed;
}

static void store_row_target(void *arg, const char *name, char **node, char **owner)
{
    if (entry_of(name) < FIRST_ROW)
        return;
    *node = strdup(names[rows[entry_of(name)].entry]);
    *owner = strdup(names[rows[entry_of(name)].entry]);
}

#endif
