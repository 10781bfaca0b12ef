/*
 * keepalived's dump.
 */
#include "backends/vrrp/keepalived/dump.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/pool.h"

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

static void take_counters(const json_t *stats, struct vrrp_counters *counters)
{
    *counters = (struct vrrp_counters){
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

/* The result borrows its name from the instance. */
static struct vrrp_dumped read_instance(const json_t *instance)
{
    const json_t *data = json_object_get(instance, "data");
    struct vrrp_dumped dumped = {.name = json_string_value(json_object_get(data, "iname")),
                                 .state = state_of(data, "state"),
                                 .wanted = state_of(data, "wantstate"),
                                 .priority = (int)number(data, "effective_priority"),
                                 .master_priority = (int)number(data, "master_priority"),
                                 .master_interval_ms = interval_ms(data),
                                 .placed = json_is_true(json_object_get(data, "vipset"))};
    take_counters(json_object_get(instance, "stats"), &dumped.counters);
    return dumped;
}

/* The instances of a dump. The pool holds their names. */
struct instances {
    struct vrrp_dumped *list;
    size_t count, room;
    struct pool pool;
};

static const char *skip_space(const char *text)
{
    return text + strspn(text, " \t\r\n");
}

/* Return whether the text is a whole array. One tree of all instances would take half as long
 * again. */
static bool read_array(const char *text, const char *end, struct instances *instances)
{
    const char *at = skip_space(text);
    for (char before = '['; *at == before; before = ',') {
        at = skip_space(at + 1);
        if (*at == ']')
            break;
        json_error_t error;
        json_auto_t *instance = json_loadb(at, (size_t)(end - at), JSON_DISABLE_EOF_CHECK, &error);
        if (!instance)
            return false;
        struct vrrp_dumped dumped = read_instance(instance);
        if (dumped.name) {
            dumped.name =
                strcpy(pool_take(&instances->pool, strlen(dumped.name) + 1, 1), dumped.name);
            ARRAY_APPEND(instances->list, instances->count, instances->room, dumped);
        }
        at = skip_space(at + error.position);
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

bool vrrp_dump_read(const char *text, size_t length,
                    void (*take)(const struct vrrp_dumped *dumped, void *arg), void *arg)
{
    AUTO_FREE char *ascii = has_end(text, length) ? malloc(length + 1) : NULL;
    struct instances instances = {0};
    if (!ascii)
        return false;
    /* keepalived may cut a password within a character, and jansson refuses what is not UTF-8. */
    for (size_t i = 0; i < length; i++)
        ascii[i] = (char)((unsigned char)text[i] < 0x80 ? text[i] : '?');
    ascii[length] = '\0';
    const bool whole = read_array(ascii, ascii + length, &instances);
    explicit_bzero(ascii, length);
    for (size_t i = 0; whole && i < instances.count; i++)
        take(&instances.list[i], arg);
    free(instances.list);
    pool_clear(&instances.pool);
    return whole;
}
