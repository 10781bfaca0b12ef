#include "agent/snmp/pages.h"

#include <stdlib.h>
#include <string.h>

#include "base/log.h"

/* A MIB table with fewer configuration entries than this is read as a whole, not in pages. */
#define ENTRIES_MIN 500

/*
 * The number of configuration entries, such as virtual servers, in a page. It is small enough for a
 * backend to query the state of just these entries. With more, the IPVS backend would read the
 * kernel's whole table for every page, which is slow.
 */
#define PAGE_ENTRIES 16

/*
 * Pages stay valid for one second (in nanoseconds), or for a multiple of the time that reading them
 * took.
 */
#define LIFETIME_MIN UINT64_C(1000000000)
#define LIFETIME_PER_COST 20

/* The MIB rows of up to PAGE_ENTRIES consecutive configuration entries. */
struct snmp_page {
    struct snmp_rows rows; /* rows.leaves is borrowed from snmp_pages.model. */
};

/* Return the YANG list whose instances supply the first part of the table's index. */
static const struct lysc_node *first_list(const struct snmp_table *table,
                                          const struct lysc_node *row)
{
    for (size_t i = 1; i < table->index_count && row; i++) {
        do
            row = row->parent;
        while (row && row->nodetype != LYS_LIST);
    }
    return row;
}

void snmp_pages_init(struct snmp_pages *pages, struct agent *agent, const struct snmp_rows *model)
{
    const struct snmp_table *table = model->table;
    const struct lysc_node *others[] = {model->other, model->third};

    *pages = (struct snmp_pages){.agent = agent, .model = model};
    if (!table->index_count || table->index || (table->index_count == 1 && table->number))
        return;
    const struct lysc_node *list = first_list(table, model->schema);
    for (size_t i = 0; i < 2; i++)
        if (others[i] && first_list(table, others[i]) != list)
            return;
    if (list && list->nodetype == LYS_LIST)
        pages->unit = schema_unit_of_list(agent->schema, list);
}

void snmp_pages_end(struct snmp_pages *pages)
{
    /*
     * clang's analyzer warns falsely about a second call of this function. It does not see that the
     * last statement resets `pages`.
     */
    // NOLINTBEGIN(clang-analyzer-unix.Malloc)
    for (size_t i = 0; i < pages->slot_count; i++) {
        struct snmp_page *page = pages->slots[i];
        if (!page)
            continue;
        page->rows.leaves = NULL;
        snmp_rows_free(&page->rows);
        free(page);
    }
    free(pages->slots);
    // NOLINTEND(clang-analyzer-unix.Malloc)
    free(pages->places);
    snapshot_unref(pages->running);
    *pages = (struct snmp_pages){.unit = pages->unit, .model = pages->model, .agent = pages->agent};
}

static int compare_places(const void *a, const void *b)
{
    uint32_t left = ((const struct snmp_place *)a)->number;
    uint32_t right = ((const struct snmp_place *)b)->number;

    return (left > right) - (left < right);
}

/* Allocate the page slots, and fill `places` with the configuration entries, sorted by number. */
static void find_places(struct snmp_pages *pages, size_t first, size_t count)
{
    pages->places = xcalloc(count, sizeof(*pages->places));
    pages->slots = xcalloc(count / PAGE_ENTRIES + 1, sizeof(*pages->slots));
    for (size_t i = first; i < first + count; i++) {
        const struct entry *entry = pages->running->entries[i];
        pages->places[pages->count++] = (struct snmp_place){entry->number, entry};
    }
    qsort(pages->places, pages->count, sizeof(*pages->places), compare_places);
    pages->slot_count = (pages->count + PAGE_ENTRIES - 1) / PAGE_ENTRIES;
}

bool snmp_pages_begin(struct snmp_pages *pages)
{
    size_t count, first;

    snmp_pages_end(pages);
    if (!pages->unit)
        return false;
    uint64_t began = uv_hrtime();
    pages->running = agent_running(pages->agent);
    first = snapshot_range(pages->running, pages->unit, &count);
    if (count < ENTRIES_MIN) {
        snmp_pages_end(pages);
        return false;
    }
    find_places(pages, first, count);
    pages->cost = uv_hrtime() - began;
    pages->expires = began + LIFETIME_MIN + LIFETIME_PER_COST * pages->cost;
    return true;
}

void snmp_pages_fill(struct agent *agent, struct snmp_rows *rows, const struct operational *state)
{
    const struct snmp_table *table = rows->table;
    AUTO_SNAPSHOT struct snapshot *running = table->look ? agent_running(agent) : NULL;

    if (table->look)
        table->look(agent->schema, running);
    snmp_rows_fill(rows, state);
    if (table->look)
        table->look(agent->schema, NULL);
}

static int compare_keys(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/*
 * Read the operational state of `count` consecutive configuration entries, and fill `rows` from it.
 * Entries that cannot yield rows of this table are skipped.
 */
static enum outcome read_entries(struct snmp_pages *pages, size_t first, size_t count,
                                 struct snmp_rows *rows, struct error *err)
{
    struct agent *agent = pages->agent;
    struct entry_choice *choices = xcalloc(agent->schema->unit_count, sizeof(*choices));
    char *keys[PAGE_ENTRIES];
    size_t key_count = 0;
    struct operational state;

    for (size_t i = first; i < first + count; i++)
        if (snmp_rows_may_have(pages->model, pages->places[i].entry->node))
            keys[key_count++] = pages->places[i].entry->key;
    qsort(keys, key_count, sizeof(*keys), compare_keys);
    choices[pages->unit->rank] = (struct entry_choice){
        .wanted = true,
        .keys = keys,
        .key_count = key_count,
        .shallow = pages->model->schema == pages->unit->list && !pages->model->other};
    enum outcome outcome = operational_read_bare(agent, choices, &state, err);
    free(choices);
    if (outcome != DONE)
        return outcome;
    /*
     * Skip a configuration entry that has been deleted and recreated since the pages were laid out.
     * It has a new number, and so belongs to another page.
     */
    for (size_t i = 0; i < state.count; i++) {
        uint32_t number = state.entries[i]->number;
        if (number < pages->places[first].number ||
            number > pages->places[first + count - 1].number)
            state.nodes[i] = NULL;
    }
    snmp_pages_fill(agent, rows, &state);
    operational_free(&state);
    return DONE;
}

/* Return the page in a slot, reading it first if necessary. */
static const struct snmp_page *page_at(struct snmp_pages *pages, size_t slot)
{
    struct error err = {0};

    pages->last = slot;
    if (pages->slots[slot])
        return pages->slots[slot];
    struct snmp_page *page = xcalloc(1, sizeof(*page));
    page->rows = (struct snmp_rows){.table = pages->model->table,
                                    .schema = pages->model->schema,
                                    .other = pages->model->other,
                                    .third = pages->model->third,
                                    .leaves = pages->model->leaves,
                                    .leaf_count = pages->model->leaf_count};
    size_t first = slot * PAGE_ENTRIES, end = first + PAGE_ENTRIES;
    size_t count = (end < pages->count ? end : pages->count) - first;
    uint64_t began = uv_hrtime();
    enum outcome outcome = read_entries(pages, first, count, &page->rows, &err);
    if (outcome != DONE && !pages->failed)
        log_error(AREA_SNMP, "the state of %s could not be read: %s", pages->unit->path,
                  error_message(&err));
    error_clear(&err);
    pages->failed = pages->failed || outcome != DONE;
    uint64_t now = uv_hrtime();
    log_debug(AREA_SNMP, "%s: read the state of %zu of %zu entries in %.1f ms",
              pages->model->table->name, count, pages->count, (double)(now - began) / 1e6);
    pages->cost += now - began;
    uint64_t expires = now + LIFETIME_PER_COST * pages->cost;
    if (expires > pages->expires)
        pages->expires = expires;
    pages->slots[slot] = page;
    return page;
}

/*
 * Return the page slot of the first configuration entry whose number is at least `number`. Return
 * slot_count if there is no such entry.
 */
static size_t slot_of(const struct snmp_pages *pages, oid number)
{
    size_t low = 0, high = pages->count;

    /* A table walk usually continues in the slot that was used last. */
    if (pages->last < pages->slot_count) {
        size_t first = pages->last * PAGE_ENTRIES, end = first + PAGE_ENTRIES;
        if (pages->places[first].number <= number && end < pages->count &&
            number < pages->places[end].number) {
            low = first;
            high = end;
        }
    }
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (pages->places[middle].number < number)
            low = middle + 1;
        else
            high = middle;
    }
    return low < pages->count ? low / PAGE_ENTRIES : pages->slot_count;
}

const struct snmp_rows *snmp_pages_rows(struct snmp_pages *pages, const oid *suffix, size_t length)
{
    /*
     * suffix[0] is the sub-identifier of the table's Entry object, suffix[1] is the column, and the
     * index starts at suffix[2]. If no row can match, any page will do.
     */
    size_t slot = length > 2 ? slot_of(pages, suffix[2]) : 0;

    if (!pages->slot_count)
        return NULL;
    return &page_at(pages, slot < pages->slot_count ? slot : 0)->rows;
}

/* Find the next instance in one column, searching the pages from `slot` onwards. */
static const struct snmp_rows *next_in_column(struct snmp_pages *pages, size_t column, size_t slot,
                                              const oid *suffix, size_t length, bool inclusive,
                                              struct snmp_instance *at)
{
    while (slot < pages->slot_count) {
        const struct snmp_page *page = page_at(pages, slot);
        if (snmp_rows_next(&page->rows, suffix, length, inclusive, at) && at->column == column)
            return &page->rows;
        slot++;
    }
    return NULL;
}

const struct snmp_rows *snmp_pages_next(struct snmp_pages *pages, const oid *suffix, size_t length,
                                        bool inclusive, struct snmp_instance *at)
{
    const struct snmp_table *table = pages->model->table;
    const struct snmp_rows *rows = NULL;
    size_t column = 0;

    if (length > 0 && suffix[0] != 1) {
        if (suffix[0] > 1)
            return NULL;
        length = 0;
    }
    if (length > 1 && at->column < table->column_count &&
        table->columns[at->column].id == suffix[1])
        column = at->column;
    while (length > 1 && column < table->column_count && table->columns[column].id < suffix[1])
        column++;
    if (length > 2 && column < table->column_count && table->columns[column].id == suffix[1]) {
        rows =
            next_in_column(pages, column, slot_of(pages, suffix[2]), suffix, length, inclusive, at);
        column++;
    }
    for (; !rows && column < table->column_count; column++) {
        const oid start[] = {1, table->columns[column].id};
        rows = next_in_column(pages, column, 0, start, 2, false, at);
    }
    return rows;
}
