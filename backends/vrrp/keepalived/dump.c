/*
 * keepalived's dump.
 */
#include "backends/vrrp/keepalived/dump.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "base/string_match.h"

#define OWNER 255

const char *vrrp_reason_name(enum vrrp_reason reason)
{
    static const char *const names[] = {[VRRP_NOT_MASTER] = "not-master",
                                        [VRRP_PRIORITY] = "priority",
                                        [VRRP_PREEMPTED] = "preempted",
                                        [VRRP_NO_RESPONSE] = "no-response"};
    return names[reason];
}

enum vrrp_reason vrrp_reason_of(const struct vrrp_dumped *dumped,
                                const struct vrrp_counters *before)
{
    static const struct vrrp_counters none;
    before = before ? before : &none;
    if (dumped->priority == OWNER ||
        dumped->counters.priority_zero_received > before->priority_zero_received)
        return VRRP_PRIORITY;
    if (dumped->counters.advertisements_received > before->advertisements_received &&
        dumped->master_priority < dumped->priority)
        return VRRP_PREEMPTED;
    return VRRP_NO_RESPONSE;
}

static unsigned long long number(const json_t *object, const char *name)
{
    json_int_t value = json_integer_value(json_object_get(object, name));
    return value > 0 ? (unsigned long long)value : 0;
}

/* keepalived numbers its states: 0 not begun, 1 backup, 2 master, 3 fault. */
static enum vrrp_state state_of(const json_t *data, const char *name)
{
    static const enum vrrp_state states[] = {VRRP_INITIALIZE, VRRP_BACKUP, VRRP_MASTER, VRRP_FAULT};
    unsigned long long state = number(data, name);
    return state < COUNT(states) ? states[state] : VRRP_INITIALIZE;
}

/* VRRP has no interval above 255 s. */
static int64_t interval_ms(const json_t *data)
{
    const double seconds = json_number_value(json_object_get(data, "master_adver_int"));
    return seconds > 0 && seconds <= 255 ? (int64_t)(seconds * 1000) : 0;
}

static void take_stats(const json_t *stats, struct vrrp_dumped *dumped)
{
    dumped->counters = (struct vrrp_counters){
        .advertisements_received = number(stats, "advert_rcvd"),
        .advertisements_sent = number(stats, "advert_sent"),
        .interval_errors = number(stats, "advert_interval_err"),
        .packet_length_errors = number(stats, "packet_len_err"),
        .ttl_errors = number(stats, "ip_ttl_err"),
        .address_list_errors = number(stats, "addr_list_err"),
        .invalid_types = number(stats, "invalid_type_rcvd"),
        .invalid_authentication_types = number(stats, "invalid_authtype"),
        .authentication_mismatches = number(stats, "authtype_mismatch"),
        .authentication_failures = number(stats, "auth_failure"),
        .priority_zero_received = number(stats, "pri_zero_rcvd"),
        .priority_zero_sent = number(stats, "pri_zero_sent"),
        .became_master = number(stats, "become_master"),
    };
}

static void take_data(const json_t *data, struct vrrp_dumped *dumped)
{
    const char *name = json_string_value(json_object_get(data, "iname"));
    free((char *)dumped->name);
    *dumped = (struct vrrp_dumped){.name = name ? xstrdup(name) : NULL,
                                   .state = state_of(data, "state"),
                                   .wanted = state_of(data, "wantstate"),
                                   .priority = (int)number(data, "effective_priority"),
                                   .master_priority = (int)number(data, "master_priority"),
                                   .master_interval_ms = interval_ms(data),
                                   .placed = json_is_true(json_object_get(data, "vipset")),
                                   .counters = dumped->counters};
}

static void take_instance(const json_t *instance, struct vrrp_dumped *dumped)
{
    take_data(json_object_get(instance, "data"), dumped);
    take_stats(json_object_get(instance, "stats"), dumped);
}

/* Identifies the text of a JSON value. That text may hold a password, so it is not kept. */
struct mark {
    size_t length;
    uint64_t hash;
};

/* An instance, and the texts that it was read from. */
struct vrrp_dump_entry {
    struct vrrp_dumped dumped;
    struct mark data, stats;
};

/*
 * Parse one JSON value into `dumped`, unless it has the text that was parsed last.
 * @return The end of the value. NULL if there is no value, or if `at` is NULL.
 */
static const char *read_value(const char *at, const char *end, struct mark *last,
                              void (*take)(const json_t *value, struct vrrp_dumped *dumped),
                              struct vrrp_dumped *dumped)
{
    if (!at)
        return NULL;
    const size_t rest = (size_t)(end - at);
    if (last->length && last->length <= rest && hash_bytes(0, at, last->length) == last->hash)
        return at + last->length;
    json_error_t error;
    json_auto_t *value = json_loadb(at, rest, JSON_DISABLE_EOF_CHECK, &error);
    if (!value)
        return NULL;
    take(value, dumped);
    *last = (struct mark){(size_t)error.position, hash_bytes(0, at, (size_t)error.position)};
    return at + last->length;
}

static const char *skip_text(const char *at, const char *text)
{
    return at && starts_with(at, text) ? at + strlen(text) : NULL;
}

/*
 * "data" is most of an instance's text, and changes seldom. So keepalived's usual layout is read in
 * two parts, and any other as a whole. Return the end of the instance, or NULL.
 */
static const char *read_instance(const char *text, const char *end, struct vrrp_dump_entry *entry)
{
    const char *at = skip_text(text, "{\"data\":");
    at = read_value(at, end, &entry->data, take_data, &entry->dumped);
    at = skip_text(at, ",\"stats\":");
    at = read_value(at, end, &entry->stats, take_stats, &entry->dumped);
    if (skip_text(at, "}"))
        return at + 1;
    entry->data = entry->stats = (struct mark){0};
    return read_value(text, end, &(struct mark){0}, take_instance, &entry->dumped);
}

static const char *skip_space(const char *text)
{
    return text + strspn(text, " \t\r\n");
}

/*
 * Read the instances into the first `*count` entries of the dump. Return whether the text is a
 * whole array.
 */
static bool read_array(const char *text, const char *end, struct vrrp_dump *dump, size_t *count)
{
    const char *at = skip_space(text);
    for (char before = '['; *at == before; before = ',') {
        at = skip_space(at + 1);
        if (*at == ']')
            break;
        if (*count == dump->count)
            ARRAY_APPEND(dump->entries, dump->count, dump->room, (struct vrrp_dump_entry){0});
        at = read_instance(at, end, &dump->entries[(*count)++]);
        if (!at)
            return false;
        at = skip_space(at);
    }
    return at != skip_space(text) && *at == ']' && skip_space(at + 1) == end;
}

/* keepalived writes the dump in pieces. jansson would notice a missing end only after a parse. */
static bool has_end(const char *text, size_t length)
{
    while (length && isspace((unsigned char)text[length - 1]))
        length--;
    return length && text[length - 1] == ']';
}

bool vrrp_dump_read(struct vrrp_dump *dump, char *text, size_t length,
                    void (*take)(const struct vrrp_dumped *dumped, void *arg), void *arg)
{
    size_t count = 0;
    if (!has_end(text, length))
        return false;
    /* keepalived may cut a password within a character, and jansson refuses what is not UTF-8. */
    for (size_t i = 0; i < length; i++)
        if ((unsigned char)text[i] >= 0x80)
            text[i] = '?';
    const bool whole = read_array(text, text + length, dump, &count);
    explicit_bzero(text, length);
    for (size_t i = 0; whole && i < count; i++)
        if (dump->entries[i].dumped.name)
            take(&dump->entries[i].dumped, arg);
    return whole;
}

void vrrp_dump_clear(struct vrrp_dump *dump)
{
    for (size_t i = 0; i < dump->count; i++)
        free((char *)dump->entries[i].dumped.name);
    free(dump->entries);
    *dump = (struct vrrp_dump){0};
}
