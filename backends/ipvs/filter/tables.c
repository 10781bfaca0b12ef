#include "backends/ipvs/filter/tables.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "backends/ipvs/director/director.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/model/named.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/string_match.h"
#include "base/text.h"

#define DIRECTORS "/noria-director:directors/director"
#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/*
 * The name of the file that lists the nftables tables. Each line has three fields: the boot_id of
 * the boot in which the kernel had the table (or "-"), the director, and the namespace's path.
 */
#define NOTES "nftables"
#define NAT_USED "+nat" /* appended to the boot_id if translated connections may be open */
#define NOTES_MOST ((size_t)16 << 20)
#define BOOT "/proc/sys/kernel/random/boot_id"

/* -- Tables ----------------------------------------------------------------------------------- */

static struct filter_table *find_table(const struct ipvs_filter *filter, const char *director,
                                       const char *path)
{
    struct filter_table *table = filter->tables;
    while (table && (strcmp(table->director, director) != 0 ||
                     strcmp(table->path ? table->path : "", path ? path : "") != 0))
        table = table->next;
    return table;
}

/* Create a table, and add it to the list. */
static struct filter_table *add_table(struct ipvs_filter *filter, const struct snapshot *running,
                                      const char *director, const char *path)
{
    struct filter_table *table =
        filter_table_new(filter->directors, director, path, filter_tables_tidy);
    filter_table_configure(table, running);
    uv_mutex_lock(&filter->lock);
    table->next = filter->tables;
    filter->tables = table;
    uv_mutex_unlock(&filter->lock);
    return table;
}

void filter_tables_tidy(struct ipvs_directors *directors)
{
    struct ipvs_filter *filter = directors->filter;
    for (struct filter_table **place = &filter->tables; *place;) {
        struct filter_table *table = *place;
        if (filter_table_keep_nat(table) || filter_table_needs(table) || table->users[SCOPE_NONE] ||
            table->status == TABLE_MISSING) {
            place = &table->next;
            continue;
        }
        uv_mutex_lock(&filter->lock);
        *place = table->next;
        uv_mutex_unlock(&filter->lock);
        filter_table_close(table);
    }
    filter->generation++;
    filter_tables_note(filter);
}

/* The file that lists the tables. */

static const char *run_folder(const struct ipvs_filter *filter)
{
    return filter->directors->backend->agent->options.run_dir;
}

/*
 * Read the kernel's boot_id. It reveals stale files, since a reboot does not always empty the run
 * folder.
 */
static void read_boot(struct ipvs_filter *filter)
{
    AUTO_CLOSE const int file = open(BOOT, O_RDONLY | O_CLOEXEC);
    if (file < 0 || read(file, filter->boot, sizeof filter->boot - 1) <= 0)
        snprintf(filter->boot, sizeof filter->boot, "unknown");
}

void filter_tables_recall(struct ipvs_filter *filter, const struct snapshot *running)
{
    char file[PATH_MAX], *rest;
    size_t size;
    read_boot(filter);
    snprintf(file, sizeof file, "%s/" NOTES, run_folder(filter));
    filter->notes = file_read_at(AT_FDCWD, file, NOTES_MOST, &size);
    if (!filter->notes)
        return;
    char *lines = rest = xstrndup(filter->notes, size);
    for (char *path; (path = strsep(&rest, "\n"));) {
        const char *boot = strsep(&path, " "), *director = strsep(&path, " ");
        if (!director || find_table(filter, director, path))
            continue;
        struct filter_table *table = add_table(filter, running, director, path);
        table->written = starts_with(boot, filter->boot);
        table->nat.used = table->nat.inherited = table->written && strstr(boot, NAT_USED);
    }
    free(lines);
}

static bool write_notes(const struct ipvs_filter *filter, const char *notes)
{
    AUTO_CLOSE const int folder = open(run_folder(filter), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return folder >= 0 && (*notes ? file_replace(folder, NOTES, NOTES ".new", notes, strlen(notes))
                                  : file_remove(folder, NOTES));
}

void filter_tables_note(struct ipvs_filter *filter)
{
    struct text text = {0};
    if (!filter->tables && !filter->notes)
        return;
    for (const struct filter_table *table = filter->tables; table; table = table->next)
        text_printf(&text, "%s%s %s%s%s\n", table->written ? filter->boot : "-",
                    table->nat.used ? NAT_USED : "", table->director, table->path ? " " : "",
                    table->path ? table->path : "");
    char *notes = text_take(&text);
    if (!same_string(notes, filter->notes) && !write_notes(filter, notes))
        log_warning(AREA_IPVS,
                    "cannot write %s/" NOTES ": %s; the next start may leave old rules in nftables",
                    run_folder(filter), strerrordesc_np(errno));
    free(filter->notes);
    filter->notes = filter->tables ? notes : NULL;
    if (!filter->tables)
        free(notes);
}

/* -- Virtual servers -------------------------------------------------------------------------- */

static bool is_number(const void *number, const void *value)
{
    return ((const struct filter_number *)number)->value == *(const uint32_t *)value;
}

/*
 * Create the record of a virtual server. Its number in nftables is a hash of its name, because the
 * datastore numbers a configuration entry only when the commit is stored. The hash is the same
 * after a restart, so the table need not be rewritten, and its counters continue.
 */
static struct filter_server *new_server(struct ipvs_filter *filter, const char *name)
{
    const size_t size = strlen(name) + 1;
    struct filter_server *server = xcalloc(1, sizeof *server + size);
    memcpy(server->name, name, size);
    uint32_t value = (uint32_t)hash_text(0, name);
    while (!value || value == UINT32_MAX ||
           hash_table_find(&filter->numbers, value, is_number, &value))
        value++;
    server->number.value = value;
    hash_table_add(&filter->numbers, &server->number.link, value);
    uv_mutex_lock(&filter->lock);
    hash_table_add_text(&filter->servers, &server->link, server->name);
    uv_mutex_unlock(&filter->lock);
    return server;
}

static void leave_table(struct filter_server *server)
{
    struct filter_table *table = server->table;
    if (!table)
        return;
    table->users[server->needs.scope]--;
    table->tracked -= server->needs.conntrack;
    table->nat.users -= (server->features & FILTER_BIT(FILTER_SOURCE_NAT)) != 0;
    filter_claim_release(&server->needs.claim, &table->ruleset);
}

static void free_server(struct ipvs_filter *filter, struct filter_server *server)
{
    if (!server)
        return;
    leave_table(server);
    hash_table_remove(&filter->numbers, &server->number.link);
    uv_mutex_lock(&filter->lock);
    hash_table_remove(&filter->servers, &server->link);
    uv_mutex_unlock(&filter->lock);
    free(server);
}

static void lay_out(struct ipvs_filter *filter, struct filter_server *server,
                    struct filter_table *table, const struct filter_settings *settings)
{
    struct filter_needs needs;
    filter_lay_out(&table->ruleset, settings, server->number.value, table->scope, &needs);
    if (!needs.claim.count) {
        free_server(filter, server);
        return;
    }
    leave_table(server);
    server->needs = needs;
    table->users[needs.scope]++;
    table->tracked += needs.conntrack;
    table->nat.users += (settings->features & FILTER_BIT(FILTER_SOURCE_NAT)) != 0;
    uv_mutex_lock(&filter->lock);
    if (settings->features & ~server->features)
        server->since = clock_now();
    server->features = settings->features;
    server->mark = needs.mark;
    server->table = table;
    uv_mutex_unlock(&filter->lock);
}

/*
 * Return a virtual server's nftables table, which is created if necessary, or NULL if no table is
 * needed.
 */
static struct filter_table *table_for(struct ipvs_filter *filter, const struct snapshot *running,
                                      const struct filter_settings *settings)
{
    const struct backend *backend = filter->directors->backend;
    char *path = NULL;
    if (!settings->node || !steering_serves(backend->agent, settings->node))
        return NULL;
    const char *director = ipvs_desired_director(settings->node);
    if (strcmp(director, IPVS_MAIN) != 0)
        path = ipvs_director_path(lookup_node(backend->schema, running, DIRECTORS, director));
    struct filter_table *table = find_table(filter, director, path);
    if (!table && settings->features)
        table = add_table(filter, running, director, path);
    free(path);
    return table;
}

void filter_tables_want(struct ipvs_filter *filter, const struct snapshot *running,
                        const struct lyd_node *node, bool gone)
{
    const struct filter_settings settings = filter_settings_of(gone ? NULL : node);
    if (!settings.features && !filter->tables)
        return;
    struct filter_table *table = table_for(filter, running, &settings);
    const char *name = leaf_value(node, "name");
    struct filter_server *server = hash_table_find_text(&filter->servers, name);
    if (table)
        lay_out(filter, server ? server : new_server(filter, name), table, &settings);
    else
        free_server(filter, server);
}

static void want_all(struct ipvs_filter *filter, const struct snapshot *running)
{
    EACH_ENTRY(filter->directors->backend->schema, running, SERVERS, entry)
        filter_tables_want(filter, running, entry->node, false);
}

/*
 * Return whether translated connections may still be open. They end when the director loses its
 * last virtual server, or turns conntrack off.
 */
static bool may_have_connections(struct ipvs_filter *filter, const struct snapshot *running,
                                 const struct filter_table *table)
{
    const struct schema *schema = filter->directors->backend->schema;
    if (leaf_is(lookup_node(schema, running, DIRECTORS, table->director), "parameters/conntrack",
                "false"))
        return false;
    EACH_ENTRY(schema, running, SERVERS, entry)
        if (table_for(filter, running, &(struct filter_settings){.node = entry->node}) == table)
            return true;
    return false;
}

void filter_tables_complete(struct ipvs_filter *filter, const struct snapshot *running, bool all)
{
    bool again = false;
    if (all)
        want_all(filter, running);
    for (struct filter_table *table = filter->tables; table; table = table->next) {
        again = again || table->scope != filter_table_needs(table);
        table->scope = filter_table_needs(table);
        table->nat.unwanted =
            table->nat.used && !table->nat.users && !may_have_connections(filter, running, table);
    }
    if (again)
        want_all(filter, running);
}

void filter_tables_close(struct ipvs_filter *filter)
{
    for (struct filter_server *server = hash_table_next(&filter->servers, NULL), *next; server;
         server = next) {
        next = hash_table_next(&filter->servers, server);
        free_server(filter, server);
    }
    hash_table_clear(&filter->servers);
    hash_table_clear(&filter->numbers);
    while (filter->tables) {
        struct filter_table *table = filter->tables;
        filter->tables = table->next;
        filter_table_close(table);
    }
    free(filter->notes);
}
