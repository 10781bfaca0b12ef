/*
 * What steering knows.
 */
#include "agent/steering/table.h"

#include <stdlib.h>
#include <string.h>

#include "base/alloc.h"

static uint64_t hash_key(const struct steering_key *key)
{
    uint64_t hash = hash_text(hash_text(0, key->virtual_server), key->address);
    return hash_bytes(hash, &key->port, sizeof(key->port));
}

struct steering_key steering_record_key(const struct steering_record *record)
{
    return (struct steering_key){record->service->name, record->address, record->port,
                                 record->sorry};
}

/* Virtual servers. */

struct steering_service *steering_table_service(const struct steering_table *table,
                                                const char *name)
{
    return hash_table_find_text(&table->services, name);
}

struct steering_service *steering_table_add_service(struct steering_table *table, const char *name)
{
    struct steering_service *service = steering_table_service(table, name);
    if (service)
        return service;
    service = xcalloc(1, sizeof(*service));
    service->name = xstrdup(name);
    hash_table_add_text(&table->services, &service->link, service->name);
    return service;
}

void steering_table_remove_service(struct steering_table *table, struct steering_service *service)
{
    hash_table_remove(&table->services, &service->link);
    free(service->name);
    free(service);
}

/* Real servers. */

static bool has_key(const void *thing, const void *wanted)
{
    const struct steering_record *record = thing;
    const struct steering_key *key = wanted;
    return record->port == key->port && record->sorry == key->sorry &&
           !strcmp(record->address, key->address) &&
           !strcmp(record->service->name, key->virtual_server);
}

struct steering_record *steering_table_find(const struct steering_table *table,
                                            const struct steering_key *key)
{
    return hash_table_find(&table->records, hash_key(key), has_key, key);
}

struct steering_record *steering_table_add(struct steering_table *table,
                                           const struct steering_key *key)
{
    struct steering_record *record = steering_table_find(table, key);
    if (record)
        return record;
    struct steering_service *service = steering_table_add_service(table, key->virtual_server);
    record = xcalloc(1, sizeof(*record));
    record->address = xstrdup(key->address);
    record->port = key->port;
    record->sorry = key->sorry;
    record->service = service;
    record->verdict.weight = STEERING_WEIGHT_CONFIGURED;
    record->connections = -1;
    record->next_of_service = service->records;
    record->at_service = &service->records;
    if (service->records)
        service->records->at_service = &record->next_of_service;
    service->records = record;
    hash_table_add(&table->records, &record->link, hash_key(key));
    return record;
}

void steering_table_remove(struct steering_table *table, struct steering_record *record)
{
    hash_table_remove(&table->records, &record->link);
    *record->at_service = record->next_of_service;
    if (record->next_of_service)
        record->next_of_service->at_service = record->at_service;
    free(record->address);
    steering_record_order(table, record, &(struct steering_order){0});
    for (size_t i = 0; i < SLOTS; i++)
        free(record->own[i]);
    free(record);
}

void steering_record_read(const struct steering_record *record, struct steering_server *server)
{
    *server =
        (struct steering_server){.verdict.weight = STEERING_WEIGHT_CONFIGURED, .connections = -1};
    if (record) {
        server->verdict = record->verdict;
        server->stay = record->stay;
        server->connections = record->connections;
    }
    if (record && record->order)
        server->order = *record->order;
}

void steering_order_assign(struct steering_order **place, const struct steering_order *order)
{
    struct steering_order *copy = order->kind ? xmemdup(order, sizeof(*order)) : NULL;
    free(*place);
    *place = copy;
}

void steering_record_order(struct steering_table *table, struct steering_record *record,
                           const struct steering_order *order)
{
    if (record->order && !order->kind) {
        *record->at_ordered = record->next_ordered;
        if (record->next_ordered)
            record->next_ordered->at_ordered = record->at_ordered;
    } else if (!record->order && order->kind) {
        record->next_ordered = table->ordered;
        record->at_ordered = &table->ordered;
        if (table->ordered)
            table->ordered->at_ordered = &record->next_ordered;
        table->ordered = record;
    }
    steering_order_assign(&record->order, order);
}

bool steering_record_has_orders(const struct steering_record *record)
{
    bool any = record->order;
    for (size_t i = 0; i < SLOTS; i++)
        any |= record->own[i] != NULL;
    return any;
}

bool steering_record_is_empty(const struct steering_record *record)
{
    return !steering_record_has_orders(record) && !record->stay &&
           steering_verdict_is_empty(&record->verdict);
}

/* Tags and hosts. */

static uint64_t hash_selector(const struct steering_selector *key)
{
    const uint64_t hash = hash_text(0, key->word);
    return key->virtual_server ? hash_text(hash, key->virtual_server) : hash;
}

static bool is_selector(const void *thing, const void *wanted)
{
    const struct steering_selector *one = thing, *key = wanted;
    return one->source == key->source && !strcmp(one->word, key->word) &&
           (!key->virtual_server || !strcmp(one->virtual_server, key->virtual_server));
}

struct steering_selector *steering_table_selector(const struct steering_table *table,
                                                  enum steering_source source, const char *word,
                                                  const char *virtual_server)
{
    const struct hash_table *selectors = virtual_server ? &table->teams : &table->wide;
    const struct steering_selector key = {
        .source = source, .word = (char *)word, .virtual_server = (char *)virtual_server};
    return selectors->count ? hash_table_find(selectors, hash_selector(&key), is_selector, &key)
                            : NULL;
}

struct steering_selector *steering_table_add_selector(struct steering_table *table,
                                                      enum steering_source source, const char *word,
                                                      const char *virtual_server)
{
    struct steering_selector *selector =
        steering_table_selector(table, source, word, virtual_server);
    if (selector)
        return selector;
    selector = xcalloc(1, sizeof(*selector));
    selector->source = source;
    selector->word = xstrdup(word);
    selector->virtual_server = xstrdup(virtual_server);
    hash_table_add(virtual_server ? &table->teams : &table->wide, &selector->link,
                   hash_selector(selector));
    return selector;
}

void steering_table_remove_selector(struct steering_table *table,
                                    struct steering_selector *selector)
{
    hash_table_remove(selector->virtual_server ? &table->teams : &table->wide, &selector->link);
    free(selector->word);
    free(selector->virtual_server);
    free(selector->drain);
    free(selector->weight);
    free(selector);
}

static void clear_selectors(struct steering_table *table, struct hash_table *selectors)
{
    for (struct steering_selector *at = hash_table_next(selectors, NULL), *next; at; at = next) {
        next = hash_table_next(selectors, at);
        steering_table_remove_selector(table, at);
    }
    hash_table_clear(selectors);
}

void steering_table_clear(struct steering_table *table)
{
    struct steering_service *service;
    while ((service = hash_table_next(&table->services, NULL))) {
        while (service->records)
            steering_table_remove(table, service->records);
        steering_table_remove_service(table, service);
    }
    hash_table_clear(&table->records);
    hash_table_clear(&table->services);
    clear_selectors(table, &table->wide);
    clear_selectors(table, &table->teams);
}
