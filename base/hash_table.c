#include "base/hash_table.h"

#include <stdlib.h>
#include <string.h>

#define FIRST_SIZE 64

/* An odd number without a pattern: 2^64 divided by the golden ratio. */
#define FACTOR UINT64_C(0x9e3779b97f4a7c15)

/*
 * Multiply, and fold the upper half into the lower. After a multiplication only the upper bits
 * depend on all input bits, but the lower bits select the bucket.
 */
static uint64_t mix(uint64_t hash)
{
    hash *= FACTOR;
    return hash ^ (hash >> 32);
}

uint64_t hash_bytes(uint64_t hash, const void *bytes, size_t size)
{
    const unsigned char *at = bytes;
    uint64_t word;
    hash = mix(hash + size + 1);
    for (; size >= sizeof(word); size -= sizeof(word), at += sizeof(word)) {
        memcpy(&word, at, sizeof(word));
        hash = mix(hash ^ word);
    }
    for (word = 0; size; size--)
        word = word << 8 | *at++;
    return mix(mix(hash ^ word));
}

uint64_t hash_text(uint64_t hash, const char *text)
{
    return hash_bytes(hash, text, strlen(text));
}

static struct hash_link **bucket_of(const struct hash_table *table, uint64_t hash)
{
    return table->size ? &table->buckets[hash & (table->size - 1)]
                       : (struct hash_link **)&table->single;
}

static void put(struct hash_table *table, struct hash_link *link)
{
    struct hash_link **bucket = bucket_of(table, link->hash);
    link->next = *bucket;
    *bucket = link;
}

/* Double the number of buckets. If out of memory, keep the existing buckets. */
static void grow(struct hash_table *table)
{
    struct hash_table larger = {.size = table->size ? table->size * 2 : FIRST_SIZE};
    struct hash_link *link, *next;
    larger.buckets = calloc(larger.size, sizeof(struct hash_link *));
    if (!larger.buckets)
        return;
    for (size_t i = 0; i < table->size || !i; i++) {
        for (link = table->size ? table->buckets[i] : table->single; link; link = next) {
            next = link->next;
            put(&larger, link);
        }
    }
    larger.count = table->count;
    free(table->buckets);
    *table = larger;
}

void hash_table_add(struct hash_table *table, struct hash_link *link, uint64_t hash)
{
    if (table->count >= table->size)
        grow(table);
    link->hash = hash;
    put(table, link);
    table->count++;
}

void hash_table_add_text(struct hash_table *table, struct hash_link *link, const char *text)
{
    link->text = text;
    hash_table_add(table, link, hash_text(0, text));
}

void *hash_table_find(const struct hash_table *table, uint64_t hash,
                      bool (*same)(const void *thing, const void *key), const void *key)
{
    struct hash_link *link = *bucket_of(table, hash);
    while (link && (link->hash != hash || !same(link, key)))
        link = link->next;
    return link;
}

void *hash_table_find_text(const struct hash_table *table, const char *text)
{
    uint64_t hash = hash_text(0, text);
    struct hash_link *link = *bucket_of(table, hash);
    while (link && (link->hash != hash || strcmp(link->text, text) != 0))
        link = link->next;
    return link;
}

void hash_table_remove(struct hash_table *table, struct hash_link *link)
{
    struct hash_link **at = bucket_of(table, link->hash);
    while (*at != link)
        at = &(*at)->next;
    *at = link->next;
    table->count--;
}

void *hash_table_next(const struct hash_table *table, const void *thing)
{
    const struct hash_link *link = thing;
    if (link && link->next)
        return link->next;
    if (!table->size)
        return link ? NULL : table->single;
    for (size_t i = link ? (link->hash & (table->size - 1)) + 1 : 0; i < table->size; i++)
        if (table->buckets[i])
            return table->buckets[i];
    return NULL;
}

void hash_table_clear(struct hash_table *table)
{
    free(table->buckets);
    *table = (struct hash_table){0};
}
