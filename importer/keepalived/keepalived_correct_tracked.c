/*
 * Correct the definitions of what can be tracked (scripts, files, processes, BFD sessions) and the
 * references to them. keepalived accepts only a reference to a definition that comes earlier in the
 * file.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/string_match.h"
#include "importer/keepalived/keepalived_correct.h"
#include "importer/service.h"

/* The definition of something that can be tracked. */
struct defined {
    const char *kind; /* the keyword that tracks it, such as "track_script" */
    char *name;       /* owned by this struct */
    /* Whether the definition can be used. If not, the reason has already been reported. */
    bool usable;
    /* The definition's "weight" statement. NULL means the default weight. */
    const struct statement *weight;
};

/* The definitions found so far. */
struct tracking {
    struct import *import;
    void *names; /* a tsearch() tree of struct defined */
};

static int compare(const void *a, const void *b)
{
    const struct defined *one = a, *other = b;
    int kinds = strcmp(one->kind, other->kind);
    return kinds ? kinds : strcmp(one->name, other->name);
}

static void free_defined(void *defined)
{
    free(((struct defined *)defined)->name);
    free(defined);
}

static const struct defined *find(const struct tracking *tracking, const char *kind,
                                  const char *name)
{
    const struct defined wanted = {.kind = kind, .name = (char *)name};
    void *const *found = tfind(&wanted, &tracking->names, compare);
    return found ? *found : NULL;
}

static void add(struct tracking *tracking, const char *kind, const char *name, bool usable,
                const struct statement *weight)
{
    if (find(tracking, kind, name))
        return; /* keepalived uses the first definition of a name */
    struct defined *defined = xmalloc(sizeof(*defined));
    *defined = (struct defined){kind, xstrdup(name), usable, weight};
    allocated(tsearch(defined, &tracking->names, compare));
}

/* Recording the definitions of what can be tracked. */

/*
 * The blocks that define something to track. Each row has the block's keyword, the keyword of the
 * track_* block that refers to it, the setting that the block requires, and that setting's synonym.
 */
static const struct definition {
    const char *keyword, *kind, *needs, *synonym;
} definitions[] = {
    {"vrrp_script", "track_script", "script", NULL},
    {"track_file", "track_file", "file", NULL},
    {"vrrp_track_file", "track_file", "file", NULL},
    {"track_process", "track_process", "process", NULL},
    {"vrrp_track_process", "track_process", "process", NULL},
    {"bfd_instance", "track_bfd", "neighbor_ip", "neighbour_ip"},
};

static const struct definition *definition_of(const struct statement *statement)
{
    for (size_t i = 0; i < COUNT(definitions); i++)
        if (!strcmp(statement->words[0], definitions[i].keyword))
            return &definitions[i];
    return NULL;
}

/* Give a vrrp_script without a timeout keepalived's default, which is its interval. */
static void add_timeout(struct statement *script)
{
    const char *interval = statement_argument(statement_find(script->child, "interval", NULL));
    if (!statement_find(script->child, "timeout", NULL))
        statement_add(&script->child, script->place, "timeout", interval ? interval : "1");
}

/* Limit max_hops of a bfd_instance to its ttl, as keepalived does. -1 means any number of hops. */
static void correct_hops(struct statement *session, const struct statement *neighbor)
{
    if (!statement_find(session->child, "ttl", "hoplimit") && strchr(neighbor->words[1], ':'))
        statement_add(&session->child, session->place, "hoplimit", "64");
    const char *ttl = statement_argument(statement_find(session->child, "ttl", "hoplimit"));
    ttl = ttl ? ttl : "255";
    for (struct statement *one = session->child; one; one = one->next)
        if (!strcmp(one->words[0], "max_hops") &&
            strtoul(one->words[1], NULL, 10) > strtoul(ttl, NULL, 10))
            statement_set(one, 1, ttl);
}

/* Record the definition of something that can be tracked. Return whether it is usable. */
static bool take_definition(struct tracking *tracking, const struct definition *definition,
                            struct statement *statement)
{
    const struct statement *needed =
        statement_find(statement->child, definition->needs, definition->synonym);
    const char *name = statement_argument(statement);
    if (!name)
        import_left(tracking->import, statement->place, "%s: it lacks its name",
                    definition->keyword);
    else if (!needed)
        import_same(tracking->import, statement->place,
                    "%s %s: %s is missing, so keepalived ignores this block and its trackers",
                    definition->keyword, name, definition->needs);
    bool usable = name && statement_argument(needed);
    if (usable && !strcmp(definition->keyword, "vrrp_script"))
        add_timeout(statement);
    if (usable && !strcmp(definition->keyword, "bfd_instance"))
        correct_hops(statement, needed);
    if (name)
        add(tracking, definition->kind, name, usable,
            usable ? statement_find(statement->child, "weight", NULL) : NULL);
    return usable;
}

/* The track_* blocks of instances and groups. */

/*
 * Correct a tracking weight. keepalived reduces a weight of 254 (the maximum in its older versions)
 * to 253, except when tracking files and processes.
 */
static void correct_weight(struct import *import, struct statement *line, const char *kind)
{
    char *end;
    long weight = strtol(line->words[2], &end, 10);
    bool wide = !strcmp(kind, "track_file") || !strcmp(kind, "track_process");
    if (end == line->words[2] || *end || weight < -254 || weight > 254) {
        import_same(import, line->place,
                    "%s: the weight %s must be a number from -253 to 253; keepalived ignores it",
                    line->words[0], line->words[2]);
        statement_cut(line, 1);
    } else if (!wide && labs(weight) == 254) {
        import_same(import, line->place, "%s: keepalived takes the weight %s as %s253",
                    line->words[0], line->words[2], weight < 0 ? "-" : "");
        statement_set(line, 2, weight < 0 ? "-253" : "253");
    }
}

/*
 * If a tracking line gives no weight, or no 'reverse' or 'noreverse', copy the missing words from
 * the definition of the tracked item.
 */
static void take_weight(struct statement *line, const struct statement *weight)
{
    for (size_t i = line->count - 1; weight && i < weight->count; i++)
        statement_set(line, 1 + i, weight->words[i]);
}

/*
 * Correct a tracking line of the form 'NAME [weight NUMBER [reverse | noreverse]]'. Return whether
 * keepalived tracks the item.
 */
static bool correct_line(struct tracking *tracking, struct statement *line, const char *kind)
{
    struct import *import = tracking->import;
    const char *name = line->words[0];
    const struct defined *defined = find(tracking, kind, name);
    bool interface = !strcmp(kind, "track_interface");
    if (!interface && !defined)
        import_same(import, line->place,
                    "%s %s: nothing of that name is defined above, so keepalived ignores it", kind,
                    name);
    if (!interface && (!defined || !defined->usable))
        return false;
    if (line->count == 1) {
        take_weight(line, defined ? defined->weight : NULL);
        return true;
    }
    if (strcmp(line->words[1], "weight") != 0 || line->count == 2) {
        import_same(import, line->place,
                    "%s %s: 'weight NUMBER' must follow; keepalived ignores it", kind, name);
        return false;
    }
    correct_weight(import, line, kind);
    take_weight(line, defined ? defined->weight : NULL);
    return true;
}

static void correct_lines(struct tracking *tracking, struct statement *block)
{
    for (struct statement **at = &block->child; *at;) {
        const struct statement *earlier = block->child;
        while (earlier != *at && strcmp(earlier->words[0], (*at)->words[0]) != 0)
            earlier = earlier->next;
        if (earlier != *at)
            import_same(tracking->import, (*at)->place, "%s %s: it is tracked already",
                        block->words[0], (*at)->words[0]);
        if (earlier != *at || !correct_line(tracking, *at, block->words[0]))
            statement_drop(at);
        else
            at = &(*at)->next;
    }
}

static void correct_trackers(struct tracking *tracking, struct statement *of)
{
    static const char *const kinds[] = {"track_interface", "track_script", "track_file",
                                        "track_process", "track_bfd"};
    for (struct statement *one = of->child; one; one = one->next)
        if (one->block && string_index(one->words[0], kinds, COUNT(kinds)) >= 0)
            correct_lines(tracking, one);
}

/*
 * Correcting the health checks FILE_CHECK and BFD_CHECK, which refer to a tracked file or a BFD
 * session.
 */

/* Return whether the file or BFD session that a check refers to is defined and usable. */
static bool correct_check(struct tracking *tracking, const struct statement *check)
{
    bool file = !strcmp(check->words[0], "FILE_CHECK");
    const char *keyword = file ? "track_file" : "name";
    const char *name = statement_argument(statement_find(check->child, keyword, NULL));
    const struct defined *defined =
        name ? find(tracking, file ? "track_file" : "track_bfd", name) : NULL;
    if (!name)
        import_same(tracking->import, check->place, "%s: it lacks %s; keepalived ignores it",
                    check->words[0], keyword);
    else if (!defined)
        import_same(tracking->import, check->place,
                    "%s: no %s %s is defined above, so keepalived ignores it", check->words[0],
                    file ? "track_file" : "bfd_instance", name);
    return defined && defined->usable;
}

static void correct_followers(struct tracking *tracking, struct statement *server)
{
    for (struct statement *real = server->child; real; real = real->next)
        for (struct statement **at = &real->child; *at;) {
            bool follows =
                !strcmp((*at)->words[0], "FILE_CHECK") || !strcmp((*at)->words[0], "BFD_CHECK");
            if (follows && !correct_check(tracking, *at))
                statement_drop(at);
            else
                at = &(*at)->next;
        }
}

void correct_tracked(struct import *import, struct statement **all)
{
    struct tracking tracking = {.import = import};
    for (struct statement **at = all; *at;) {
        struct statement *now = *at;
        const struct definition *definition = definition_of(now);
        if (definition && !take_definition(&tracking, definition, now)) {
            statement_drop(at);
            continue;
        }
        if (!strcmp(now->words[0], "vrrp_instance") || !strcmp(now->words[0], "vrrp_sync_group"))
            correct_trackers(&tracking, now);
        else if (!strcmp(now->words[0], "virtual_server"))
            correct_followers(&tracking, now);
        at = &now->next;
    }
    tdestroy(tracking.names, free_defined);
}
