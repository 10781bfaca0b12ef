#include "agent/steering/order_book.h"

#include <stdlib.h>
#include <string.h>

#include "agent/steering/steering.h"
#include "base/yang_string.h"

#define WEEK (7 * INT64_C(86400000000000))
#define PAGES_KEPT 2000

struct order_page *order_book_find(const struct order_book *book, enum order_scope scope,
                                   const char *target)
{
    return hash_table_find_text(&book->pages[scope], target);
}

static struct order_page *page_for(struct order_book *book, enum order_scope scope,
                                   const char *target)
{
    struct order_page *page = order_book_find(book, scope, target);
    if (page)
        return page;
    page = xcalloc(1, sizeof(*page) + strlen(target) + 1);
    page->scope = scope;
    memcpy(page->target, target, strlen(target) + 1);
    hash_table_add_text(&book->pages[scope], &page->link, page->target);
    return page;
}

/*
 * Return the slot of a group member in `page`. If the member has no slot yet, create one with
 * `stamp` 0.
 */
static struct order_slot *slot_for(struct order_page *page, uint32_t member)
{
    for (size_t i = 0; i < page->count; i++)
        if (page->slots[i].member == member)
            return &page->slots[i];
    page->slots = xreallocarray(page->slots, page->count + 1, sizeof(*page->slots));
    page->slots[page->count] = (struct order_slot){.member = member, .fate = ORDER_REVOKED};
    return &page->slots[page->count++];
}

const struct order_slot *order_page_newest(const struct order_page *page)
{
    const struct order_slot *newest = NULL;
    for (size_t i = 0; i < page->count; i++)
        if (!newest || page->slots[i].stamp > newest->stamp)
            newest = &page->slots[i];
    return newest;
}

struct order_slot *order_page_winner(const struct order_page *page)
{
    struct order_slot *winner = NULL;
    for (size_t i = 0; i < page->count; i++) {
        struct order_slot *slot = &page->slots[i];
        if (slot->fate != ORDER_REVOKED &&
            (!winner || slot->order.since > winner->order.since ||
             (slot->order.since == winner->order.since && slot->member > winner->member)))
            winner = slot;
    }
    return winner;
}

struct order_page *order_book_give(struct order_book *book, enum order_scope scope,
                                   const char *target, uint32_t member, const struct order *order)
{
    struct order_page *page = page_for(book, scope, target);
    struct order_slot *own = slot_for(page, member);
    const int64_t next = order_page_newest(page)->stamp + 1;
    for (size_t i = 0; i < page->count; i++)
        page->slots[i].fate = ORDER_REVOKED;
    *own = (struct order_slot){member, order->since > next ? order->since : next,
                               order->kind ? ORDER_LIVE : ORDER_REVOKED, *order};
    yang_string_mend(own->order.owner); /* Truncation may have split a UTF-8 character. */
    yang_string_mend(own->order.reason);
    page->settled = page->in_force = false;
    return page;
}

#define SLOT_FORMAT "{sI ss sI sI sI sI sI sI sI sI ss ss}"

bool order_page_to_json(const struct order_page *page, json_t *array)
{
    for (size_t i = 0; i < page->count; i++) {
        const struct order_slot *slot = &page->slots[i];
        const struct order *order = &slot->order;
        json_t *json =
            json_pack(SLOT_FORMAT, "scope", (json_int_t)page->scope, "target", page->target,
                      "member", (json_int_t)slot->member, "stamp", (json_int_t)slot->stamp, "fate",
                      (json_int_t)slot->fate, "kind", (json_int_t)order->kind, "value",
                      (json_int_t)order->value, "marks", (json_int_t)order->marks, "since",
                      (json_int_t)order->since, "until", (json_int_t)order->until, "owner",
                      order->owner, "reason", order->reason);
        if (json_array_append_new(array, json))
            return false;
    }
    return true;
}

bool order_book_to_json(const struct order_book *book, json_t *array)
{
    for (size_t scope = 0; scope < ORDER_SCOPES; scope++)
        for (const struct order_page *page = NULL;
             (page = hash_table_next(&book->pages[scope], page));)
            if (!order_page_to_json(page, array))
                return false;
    return true;
}

static bool within(json_int_t number, json_int_t least, json_int_t most)
{
    return number >= least && number <= most;
}

static bool is_target(const char *target, enum order_scope scope)
{
    const size_t room = scope == ORDER_ON_HOST ? STEERING_ADDRESS_SIZE : ORDER_TARGET_SIZE;
    const char *end = target;
    while ((unsigned char)*end >= ' ')
        end++;
    return !*end && end > target && (size_t)(end - target) < room;
}

static bool merge_slot(struct order_book *book, json_t *json)
{
    json_int_t scope, member, stamp, fate, kind, value, marks, since, until;
    const char *target, *owner, *reason;
    if (json_unpack(json, SLOT_FORMAT, "scope", &scope, "target", &target, "member", &member,
                    "stamp", &stamp, "fate", &fate, "kind", &kind, "value", &value, "marks", &marks,
                    "since", &since, "until", &until, "owner", &owner, "reason", &reason) ||
        !within(scope, 0, ORDER_SCOPES - 1) || !is_target(target, (enum order_scope)scope) ||
        !within(member, 1, UINT32_MAX) || !within(stamp, 1, INT64_MAX / 2) ||
        !within(fate, ORDER_LIVE, ORDER_REVOKED) ||
        !within(kind, fate != ORDER_REVOKED, scope == ORDER_ON_HOST ? 1 : STEERING_ORDER_WEIGHT) ||
        !within(value, 0, INT32_MAX) || !within(marks, 0, UINT32_MAX) || since < 0 || until < 0 ||
        strlen(owner) >= ORDER_OWNER_SIZE || strlen(reason) >= ORDER_REASON_SIZE)
        return false;
    struct order_page *page = page_for(book, (enum order_scope)scope, target);
    struct order_slot *slot = slot_for(page, (uint32_t)member);
    if (stamp < slot->stamp || (stamp == slot->stamp && fate <= slot->fate))
        return true; // NOLINT(clang-analyzer-unix.Malloc): the book has the page
    slot->stamp = stamp;
    slot->fate = (enum order_fate)fate;
    slot->order = (struct order){.kind = (unsigned)kind,
                                 .value = (int32_t)value,
                                 .marks = (uint32_t)marks,
                                 .since = since,
                                 .until = until};
    memcpy(slot->order.owner, owner, strlen(owner));
    memcpy(slot->order.reason, reason, strlen(reason));
    page->settled = page->in_force = false;
    return true;
}

bool order_book_merge(struct order_book *book, json_t *array)
{
    bool whole = json_is_array(array);
    for (size_t i = 0; i < json_array_size(array); i++)
        whole = merge_slot(book, json_array_get(array, i)) && whole;
    return whole;
}

static void drop(struct order_book *book, struct order_page *page)
{
    hash_table_remove(&book->pages[page->scope], &page->link);
    free(page->slots);
    free(page);
}

void order_book_prune(struct order_book *book, int64_t before)
{
    for (size_t scope = 0; scope < ORDER_SCOPES; scope++) {
        struct order_page *page = hash_table_next(&book->pages[scope], NULL), *next;
        for (; page; page = next) {
            const struct order_slot *winner = order_page_winner(page);
            next = hash_table_next(&book->pages[scope], page);
            if (order_page_newest(page)->stamp < before && !page->in_force &&
                (!winner || winner->fate != ORDER_LIVE))
                drop(book, page);
        }
    }
}

size_t order_book_size(const struct order_book *book)
{
    size_t size = 0;
    for (size_t scope = 0; scope < ORDER_SCOPES; scope++)
        size += book->pages[scope].count;
    return size;
}

void order_book_trim(struct order_book *book, int64_t now)
{
    for (int64_t weeks = 512; weeks; weeks /= 2)
        if (order_book_size(book) > PAGES_KEPT)
            order_book_prune(book, now - weeks * WEEK);
}

void order_book_clear(struct order_book *book)
{
    for (size_t scope = 0; scope < ORDER_SCOPES; scope++) {
        struct order_page *page = hash_table_next(&book->pages[scope], NULL), *next;
        for (; page; page = next) {
            next = hash_table_next(&book->pages[scope], page);
            drop(book, page);
        }
        hash_table_clear(&book->pages[scope]);
    }
}
