#include "agent/steering/book_files.h"

#include <stdlib.h>

#include "agent/group/ring.h"
#include "base/cleanup.h"

constexpr size_t RECENT_MAX = 200; /* pages */

struct book_files {
    struct state_file_waiter fold; /* Must be the first field. */
    struct order_book *book;
    struct state_file *whole, *recent;
    /* For each scope, the changed pages' targets, each with the number of its last change. Owned.
     */
    json_t *changed[ORDER_SCOPES];
    json_int_t last;    /* The number of the last change. */
    json_int_t folding; /* That number when the write of the whole book was asked for, or 0. */
};

static bool write_whole(FILE *stream, const void *arg)
{
    const struct book_files *files = arg;
    json_auto_t *slots = json_array();
    return order_book_to_json(files->book, slots) && !json_dumpf(slots, stream, JSON_COMPACT);
}

static bool write_recent(FILE *stream, const void *arg)
{
    const struct book_files *files = arg;
    json_auto_t *slots = json_array();
    const char *target;
    const json_t *unused;
    bool whole = true;
    for (enum order_scope scope = 0; scope < ORDER_SCOPES; scope++)
        json_object_foreach(files->changed[scope], target, unused)
        {
            const struct order_page *page = order_book_find(files->book, scope, target);
            whole = whole && (!page || order_page_to_json(page, slots));
        }
    return whole && !json_dumpf(slots, stream, JSON_COMPACT);
}

static enum outcome read_slots(void *arg, char *data, size_t size, struct error *err)
{
    const struct book_files *files = arg;
    json_auto_t *slots = json_loadb(data, size, 0, nullptr);
    if (order_book_merge(files->book, slots))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, nullptr, "It holds orders that are not understood.");
}

static const struct state_file_type whole_type = {
    .name = "group-orders",
    .what = "orders of the group",
    .advice = "The other members send theirs again.",
    .area = AREA_STEERING,
    .limit = RING_MESSAGE_MAX,
    .write = write_whole,
    .read = read_slots,
};

static const struct state_file_type recent_type = {
    .name = "group-orders-recent",
    .what = "orders of the group",
    .advice = "The other members send theirs again.",
    .area = AREA_STEERING,
    .limit = RING_MESSAGE_MAX,
    .write = write_recent,
    .read = read_slots,
};

static size_t count_changed(const struct book_files *files)
{
    size_t count = 0;
    for (size_t scope = 0; scope < ORDER_SCOPES; scope++)
        count += json_object_size(files->changed[scope]);
    return count;
}

/* A page stays among the recent ones until the whole book's file has its last change. */
static void on_folded(struct state_file_waiter *waiter, enum outcome outcome, struct error *err)
{
    struct book_files *files = (struct book_files *)waiter;
    const char *target;
    const json_t *number;
    void *next;
    for (size_t scope = 0; outcome == DONE && scope < ORDER_SCOPES; scope++)
        json_object_foreach_safe(files->changed[scope], next, target, number)
        {
            if (json_integer_value(number) <= files->folding)
                json_object_del(files->changed[scope], target);
        }
    files->folding = 0;
    if (files->recent)
        state_file_changed(files->recent);
}

static void fold(struct book_files *files)
{
    if (files->folding)
        return;
    files->folding = ++files->last;
    state_file_store(files->whole, &files->fold);
}

static void mark(struct book_files *files, const struct order_page *page)
{
    json_object_set_new_nocheck(files->changed[page->scope], page->target,
                                json_integer(++files->last));
}

struct book_files *book_files_open(struct order_book *book, uv_loop_t *loop, const char *folder)
{
    struct book_files *files = xcalloc(1, sizeof(*files));
    files->fold.stored = on_folded;
    files->book = book;
    files->recent = state_file_open(&recent_type, loop, folder, files);
    for (size_t scope = 0; scope < ORDER_SCOPES; scope++) {
        files->changed[scope] = json_object();
        for (const struct order_page *page = nullptr;
             (page = hash_table_next(&book->pages[scope], page));)
            mark(files, page);
    }
    files->whole = state_file_open(&whole_type, loop, folder, files);
    return files;
}

void book_files_note(struct book_files *files, const struct order_page *page)
{
    mark(files, page);
    state_file_changed(files->recent);
    if (count_changed(files) > RECENT_MAX)
        fold(files);
}

void book_files_note_all(struct book_files *files)
{
    state_file_changed(files->whole);
    state_file_changed(files->recent);
}

void book_files_store(struct book_files *files, struct state_file_waiter *waiter)
{
    state_file_store(files->recent, waiter);
    if (count_changed(files) > RECENT_MAX)
        fold(files);
}

/* Release 0.8.0 reads only the whole book's file, so a downgrade needs all pages there. */
void book_files_close(struct book_files *files)
{
    if (count_changed(files)) {
        state_file_changed(files->whole);
        fold(files);
    }
    state_file_close(files->whole);
    state_file_close(TAKE(files->recent));
    for (size_t scope = 0; scope < ORDER_SCOPES; scope++)
        json_decref(files->changed[scope]);
    free(files);
}
