#include "agent/snmp/cache.h"

#include <stdlib.h>

#include "agent/snmp/pages.h"
#include "base/log.h"
#include "base/memory.h"
#include "base/processor_time.h"

#define LIFETIME_MIN UINT64_C(1000000000)
#define LIFETIME_PER_COST 20

/* What is read together. */
struct source {
    const struct lysc_node *top;
    uint64_t expires; /* By uv_hrtime(). */
    uint64_t rests;   /* The earliest time at which a change may cause the next read. */
    bool failed;      /* The last time; it is logged once. */
};

/* A table, whose rows are read all at once, or by pages. */
struct cached {
    struct snmp_rows rows;
    struct snmp_pages pages;
    struct source *source;
};

struct snmp_cache {
    struct agent *agent;
    size_t count;
    uint64_t now;           /* When the request at hand came, by uv_hrtime(). */
    unsigned change_count;  /* That of the agent, when the last request came. */
    size_t last;            /* The table that was asked for last. */
    struct source *sources; /* As many as tables suffice. */
    size_t source_count;
    struct cached tables[];
};

static const struct lysc_node *top_of(const struct lysc_node *node)
{
    while (node->parent)
        node = node->parent;
    return node;
}

static struct source *source_of(struct snmp_cache *cache, const struct lysc_node *node)
{
    const struct lysc_node *top = top_of(node);

    for (size_t i = 0; i < cache->source_count; i++) {
        if (cache->sources[i].top == top)
            return &cache->sources[i];
    }
    return NULL;
}

static enum outcome add_table(struct snmp_cache *cache, const struct snmp_table *table,
                              struct error *err)
{
    struct cached *made = &cache->tables[cache->count++];

    if (snmp_rows_init(&made->rows, table, cache->agent->schema->ctx, err) != DONE)
        return FAILED;
    snmp_pages_init(&made->pages, cache->agent, &made->rows);
    made->source = source_of(cache, made->rows.schema);
    if (!made->source) {
        made->source = &cache->sources[cache->source_count++];
        *made->source = (struct source){.top = top_of(made->rows.schema)};
    }
    return DONE;
}

enum outcome snmp_cache_new(struct agent *agent, const struct snmp_table *const *tables,
                            struct snmp_cache **cache, struct error *err)
{
    size_t count = 0;

    while (tables[count])
        count++;
    struct snmp_cache *made = xcalloc(1, sizeof(*made) + count * sizeof(made->tables[0]));
    made->agent = agent;
    made->sources = xcalloc(count, sizeof(*made->sources));
    for (size_t i = 0; i < count; i++) {
        if (add_table(made, tables[i], err) != DONE) {
            snmp_cache_free(made);
            return FAILED;
        }
    }
    *cache = made;
    return DONE;
}

void snmp_cache_free(struct snmp_cache *cache)
{
    if (!cache)
        return;
    for (size_t i = 0; i < cache->count; i++) {
        snmp_pages_end(&cache->tables[i].pages);
        snmp_rows_free(&cache->tables[i].rows);
    }
    free(cache->sources);
    free(cache);
}

static bool is_status(const struct lysc_node *top)
{
    return !strcmp(top->name, "verdict");
}

/* All of one container and of the lists in it. */
static enum outcome read_state(struct agent *agent, const struct lysc_node *top,
                               struct operational *state, struct error *err)
{
    const struct schema *schema = agent->schema;
    AUTO_FREE struct entry_choice *choices = xcalloc(schema->unit_count, sizeof(*choices));

    for (size_t i = 0; i < schema->unit_count; i++) {
        choices[i].wanted = choices[i].all = schema->units[i].top == top;
        choices[i].named = is_status(top); /* it is empty unless it is named */
    }
    return operational_read_bare(agent, choices, state, err);
}

static enum outcome read_source(struct snmp_cache *cache, struct source *source, struct error *err)
{
    struct operational state = {0};
    enum outcome outcome = read_state(cache->agent, source->top, &state, err);

    for (size_t i = 0; i < cache->count && outcome == DONE; i++) {
        struct snmp_rows *rows = &cache->tables[i].rows;
        if ((rows->asked || rows->filled) && cache->tables[i].source == source)
            snmp_pages_fill(cache->agent, rows, &state);
    }
    operational_free(&state);
    memory_give_back();
    return outcome;
}

/* At the end of a lifetime: what nobody asked for in it is not read anew. */
static void forget_unasked(struct snmp_cache *cache, const struct source *source)
{
    for (size_t i = 0; i < cache->count; i++) {
        struct snmp_rows *rows = &cache->tables[i].rows;
        if (cache->tables[i].source != source)
            continue;
        if (!rows->asked)
            snmp_rows_empty(rows);
        rows->asked = false;
    }
}

static void refresh(struct snmp_cache *cache, struct cached *table, uint64_t now)
{
    struct error err = {0};
    struct source *source = table->source;
    struct snmp_rows *rows = &table->rows;

    if (source->expires > now && (rows->filled || source->failed)) {
        rows->asked = true;
        return;
    }
    if (source->expires <= now)
        forget_unasked(cache, source);
    rows->asked = true;
    uint64_t began = uv_hrtime();
    const int64_t used = processor_ms();
    enum outcome outcome = read_source(cache, source, &err);
    now = uv_hrtime();
    /* The status has no rows to walk, and a busy node must not go on saying that it is well. */
    const uint64_t lifetime = (is_status(source->top) ? 1 : LIFETIME_PER_COST) * (now - began);
    source->expires = now + (lifetime > LIFETIME_MIN ? lifetime : LIFETIME_MIN);
    source->rests = now + (uint64_t)(processor_ms() - used) * 1000000;
    if (outcome != DONE && !source->failed)
        log_error(AREA_SNMP, "the state of %s could not be read: %s", source->top->name,
                  error_message(&err));
    source->failed = outcome != DONE;
    log_debug(AREA_SNMP, "%s read in %.1f ms", source->top->name, (double)(now - began) / 1e6);
    error_clear(&err);
}

/* Whether a table is read by pages. That may change when what was read is too old. */
static bool is_paged(struct cached *table, uint64_t now)
{
    struct snmp_pages *pages = &table->pages;

    if (!pages->unit || (table->rows.filled && table->source->expires > now))
        return false;
    if (pages->running && pages->expires > now)
        return true;
    if (!snmp_pages_begin(pages))
        return false;
    snmp_rows_empty(&table->rows);
    table->rows.asked = false;
    return true;
}

static struct cached *find(struct snmp_cache *cache, const struct snmp_table *table)
{
    for (size_t i = 0; i < cache->count; i++) {
        size_t at = (cache->last + i) % cache->count;
        if (cache->tables[at].rows.table == table) {
            cache->last = at;
            return &cache->tables[at];
        }
    }
    return NULL;
}

/*
 * End the lifetime of all rows after a commit or an order. A source first rests for as much time as
 * its read took of the processor. Otherwise a stream of commits would make each step of a walk read
 * a large table anew.
 */
static void expire_after_change(struct snmp_cache *cache)
{
    for (size_t i = 0; i < cache->source_count; i++)
        if (cache->sources[i].expires > cache->sources[i].rests)
            cache->sources[i].expires = cache->sources[i].rests;
    for (size_t i = 0; i < cache->count; i++)
        cache->tables[i].pages.expires = 0;
}

void snmp_cache_begin_request(struct snmp_cache *cache)
{
    const unsigned change_count = atomic_load(&cache->agent->change_count);

    cache->now = uv_hrtime();
    if (change_count != cache->change_count)
        expire_after_change(cache);
    cache->change_count = change_count;
}

const struct snmp_rows *snmp_cache_rows(struct snmp_cache *cache, const struct snmp_table *table,
                                        const oid *suffix, size_t length)
{
    struct cached *cached = find(cache, table);
    const struct snmp_rows *rows = NULL;

    if (is_paged(cached, cache->now))
        rows = snmp_pages_rows(&cached->pages, suffix, length);
    else
        refresh(cache, cached, cache->now);
    return rows ? rows : &cached->rows;
}

const struct snmp_rows *snmp_cache_next(struct snmp_cache *cache, const struct snmp_table *table,
                                        const oid *suffix, size_t length, bool inclusive,
                                        struct snmp_instance *at)
{
    struct cached *cached = find(cache, table);

    if (is_paged(cached, cache->now))
        return snmp_pages_next(&cached->pages, suffix, length, inclusive, at);
    refresh(cache, cached, cache->now);
    return snmp_rows_next(&cached->rows, suffix, length, inclusive, at) ? &cached->rows : NULL;
}

const struct snmp_rows *snmp_cache_last(const struct snmp_cache *cache,
                                        const struct snmp_table *table)
{
    for (size_t i = 0; i < cache->count; i++)
        if (cache->tables[i].rows.table == table)
            return &cache->tables[i].rows;
    return NULL;
}

void snmp_cache_expire(struct snmp_cache *cache)
{
    for (size_t i = 0; i < cache->source_count; i++)
        cache->sources[i].expires = 0;
    for (size_t i = 0; i < cache->count; i++)
        cache->tables[i].pages.expires = 0;
}
