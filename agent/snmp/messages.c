#include "agent/snmp/messages.h"

#include <stdlib.h>
#include <string.h>

/* A sanity limit on the number of users or targets, far above any real configuration. */
#define COUNT_MAX 100000

/* --- users and targets --- */

/* Read at most `room` bytes into `to`, and return their number. More mark `octets` as bad. */
static size_t get_bytes(struct octets *octets, unsigned char *to, size_t room)
{
    size_t length;
    const unsigned char *data = octets_get_data(octets, &length);

    octets->bad = octets->bad || length > room;
    if (octets->bad || !length)
        return 0;
    memcpy(to, data, length);
    return length;
}

static void put_user(struct octets *octets, const struct snmp_user *user)
{
    octets_put_text(octets, user->name);
    octets_put_text(octets, user->hash);
    octets_put_data(octets, user->auth.octets, user->auth.length);
    octets_put_data(octets, user->privacy.octets, user->privacy.length);
}

static void get_user(struct octets *octets, struct snmp_user *user)
{
    user->name = octets_get_text(octets);
    user->hash = octets_get_text(octets);
    user->auth.length = get_bytes(octets, user->auth.octets, sizeof(user->auth.octets));
    user->privacy.length = get_bytes(octets, user->privacy.octets, sizeof(user->privacy.octets));
}

static void put_destination(struct octets *octets, const struct snmp_destination *destination)
{
    octets_put_text(octets, destination->name);
    octets_put_text(octets, destination->address);
    octets_put(octets, destination->port);
    octets_put_text(octets, destination->source);
    octets_put_text(octets, destination->community);
    octets_put_text(octets, destination->user);
    put_user(octets, &destination->remote);
    octets_put_data(octets, destination->engine.octets, destination->engine.length);
    octets_put(octets, destination->inform);
    octets_put(octets, destination->timeout);
    octets_put(octets, destination->retries);
}

static void get_destination(struct octets *octets, struct snmp_destination *destination)
{
    destination->name = octets_get_text(octets);
    destination->address = octets_get_text(octets);
    destination->port = (uint16_t)octets_get(octets);
    destination->source = octets_get_text(octets);
    destination->community = octets_get_text(octets);
    destination->user = octets_get_text(octets);
    get_user(octets, &destination->remote);
    octets->bad = octets->bad || !destination->name || !destination->address;
    destination->engine.length =
        get_bytes(octets, destination->engine.octets, sizeof(destination->engine.octets));
    destination->inform = octets_get(octets);
    destination->timeout = octets_get(octets);
    destination->retries = octets_get(octets);
}

void messages_put_managers(struct octets *octets, const struct snmp_settings *settings)
{
    octets_put(octets, (uint32_t)settings->user_count);
    for (size_t i = 0; i < settings->user_count; i++)
        put_user(octets, &settings->users[i]);
    octets_put(octets, (uint32_t)settings->destination_count);
    for (size_t i = 0; i < settings->destination_count; i++)
        put_destination(octets, &settings->destinations[i]);
}

/*
 * Read the length of a list, and allocate room for that many items. On failure, mark `octets` as
 * bad and return NULL.
 */
static void *get_list(struct octets *octets, size_t size, size_t *count)
{
    *count = octets_get(octets);
    void *list = *count <= COUNT_MAX ? calloc(*count + 1, size) : NULL;
    octets->bad = octets->bad || !list;
    if (octets->bad)
        *count = 0;
    return list;
}

struct snmp_settings *messages_get_managers(struct octets *octets)
{
    struct snmp_settings *settings = xcalloc(1, sizeof(*settings));

    settings->mode = SNMP_MASTER;
    settings->users = get_list(octets, sizeof(*settings->users), &settings->user_count);
    for (size_t i = 0; i < settings->user_count; i++)
        get_user(octets, &settings->users[i]);
    settings->destinations =
        get_list(octets, sizeof(*settings->destinations), &settings->destination_count);
    for (size_t i = 0; i < settings->destination_count; i++)
        get_destination(octets, &settings->destinations[i]);
    for (size_t i = 0; i < settings->user_count; i++)
        octets->bad = octets->bad || !settings->users[i].name;
    if (!octets->bad)
        return settings;
    snmp_settings_free(settings);
    return NULL;
}

/* --- counters --- */

#define COUNTERS NETSNMP_STAT_MAX_STATS

void messages_put_counters(struct octets *octets)
{
    static u_int told[COUNTERS]; /* Safe, because only one thread of a process uses Net-SNMP. */
    for (int i = 0; i < COUNTERS; i++) {
        u_int counted = snmp_get_statistic(i);
        if (counted == told[i])
            continue;
        octets_put(octets, (uint32_t)i + 1);
        octets_put(octets, counted - told[i]);
        told[i] = counted;
    }
    octets_put(octets, 0);
}

void messages_get_counters(struct octets *octets)
{
    for (uint32_t which; (which = octets_get(octets));) {
        uint32_t count = octets_get(octets);
        if (which <= COUNTERS)
            snmp_increment_statistic_by((int)which - 1, (int)count);
    }
}
