/*
 * What the server can do, and whether that is what it could do when it last ran (RFC 6470, 2.2).
 *
 * Capabilities come from modules and features, so they change with the program: what an upgrade has
 * changed is told at the first start after it, to those who ask for past events, too.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/event/notices.h"
#include "agent/netconf/internal.h"
#include "agent/netconf/wire/libnetconf2.h"
#include "agent/rpc/selection/elements.h"
#include "base/array.h"
#include "base/log.h"
#include "base/state_file.h"

/* In the state folder: a capability a line. */
#define FILE_NAME "capabilities"
#define FILE_MAX ((size_t)1 << 20)

/* Capabilities, in the order in which the hello has them. */
struct set {
    char **all;
    size_t count, room;
};

static void set_free(struct set *set)
{
    for (size_t i = 0; i < set->count; i++)
        free(set->all[i]);
    free(set->all);
}

/* The set owns libnetconf2's array. Return false if there is none. */
static bool read_present(struct agent *agent, struct set *set)
{
    set->all = libnetconf2_capabilities(agent->schema->ctx);
    while (set->all && set->all[set->count])
        set->count++;
    return set->all;
}

struct runs {
    struct set past, present;
};

static enum outcome read_past(void *arg, char *data, size_t size, struct error *err)
{
    struct runs *runs = arg;
    for (const char *line = data; *line;) {
        size_t length = strcspn(line, "\n");
        if (length)
            ARRAY_APPEND(runs->past.all, runs->past.count, runs->past.room, xstrndup(line, length));
        line += length + (line[length] == '\n');
    }
    return DONE;
}

static bool write_present(FILE *stream, const void *arg)
{
    const struct runs *runs = arg;
    for (size_t i = 0; i < runs->present.count; i++)
        fprintf(stream, "%s\n", runs->present.all[i]);
    return !ferror(stream);
}

static const struct state_file_type file_type = {
    .name = FILE_NAME,
    .what = "capabilities",
    .area = AREA_NETCONF,
    .limit = FILE_MAX,
    .text = "urn:noria:stored-capabilities?crc32=" STATE_FILE_SUM "\n",
    .write = write_present,
    .read = read_past,
};

/* Whether two are the same but for their parameters. */
static bool same_name(const char *a, const char *b)
{
    size_t length = strcspn(a, "?");
    return length == strcspn(b, "?") && !memcmp(a, b, length);
}

static const char *find(const struct set *set, const char *capability)
{
    for (size_t i = 0; i < set->count; i++)
        if (same_name(set->all[i], capability))
            return set->all[i];
    return NULL;
}

/* What of one set another lacks, and what has other parameters there. */
static size_t compare(const struct set *set, const struct set *with, const char *missing,
                      const char *modified, struct capability_change *changes)
{
    size_t count = 0;
    for (size_t i = 0; i < set->count; i++) {
        const char *other = find(with, set->all[i]);
        if (!other)
            changes[count++] = (struct capability_change){missing, set->all[i]};
        else if (modified && strcmp(other, set->all[i]) != 0)
            changes[count++] = (struct capability_change){modified, set->all[i]};
    }
    return count;
}

/* @return Whether they differ. */
static bool tell(struct agent *agent, const struct set *past, const struct set *present)
{
    AUTO_FREE struct capability_change *changes =
        xcalloc(past->count + present->count, sizeof(*changes));
    size_t count = compare(present, past, "added-capability", "modified-capability", changes);
    count += compare(past, present, "deleted-capability", NULL, changes + count);
    if (count) {
        log_notice(AREA_NETCONF, "%zu NETCONF capabilities changed since the last run", count);
        event_capability_change(agent, changes, count);
    }
    return count;
}

void capabilities_compare(struct agent *agent)
{
    struct runs runs = {0};
    struct state_file *file =
        read_present(agent, &runs.present)
            ? state_file_open(&file_type, &agent->loop, agent->options.state_dir, &runs)
            : NULL;
    if (file && (!runs.past.count || tell(agent, &runs.past, &runs.present)))
        state_file_changed(file);
    state_file_close(file);
    set_free(&runs.past);
    set_free(&runs.present);
}

static bool names(const struct lyd_node *element, const char *capability)
{
    static const char spaces[] = " \t\r\n";
    const char *value = lyd_get_value(element);
    if (!value || strcmp(LYD_NAME(element), "capability") != 0)
        return false;
    value += strspn(value, spaces);
    const size_t length = strcspn(value, "? \t\r\n");
    return length == strlen(capability) && !memcmp(value, capability, length);
}

bool capabilities_have(const struct netconf_server *server, const char *hello,
                       const char *capability)
{
    struct lyd_node *tree = NULL;
    bool has = false;
    if (!strstr(hello, capability)) /* most sessions are spared the parser */
        return false;
    elements_read(server->bare, hello, &tree);
    for (const struct lyd_node *list = lyd_child(tree); list; list = list->next)
        for (const struct lyd_node *at = lyd_child(list); at; at = at->next)
            has = has || names(at, capability);
    lyd_free_all(tree);
    ly_err_clean(server->bare, NULL);
    return has;
}
