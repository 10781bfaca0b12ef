/*
 * Maps the cluster's events to PCMK-MIB. That MIB has a single notification, which always carries
 * all objects. They are filled in the way that pacemaker's own alert agent fills them.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "backends/cluster/mib/tables.h"

#define LENGTH(...) (sizeof((oid[]){__VA_ARGS__}) / sizeof(oid))
#define NAME(...) .name = {__VA_ARGS__}, .length = LENGTH(__VA_ARGS__)

/* The OID of pacemaker, { enterprises 32723 }. */
#define PACEMAKER 1, 3, 6, 1, 4, 1, 32723

/*
 * Set a string value. An empty text becomes "n/a", because the MIB's strings must have at least one
 * byte.
 */
static bool set_text(struct snmp_value *value, const char *text, size_t length)
{
    if (!text || !length) {
        text = "n/a";
        length = strlen(text);
    }
    value->length = length > SNMP_TEXT_MAX ? SNMP_TEXT_MAX : length;
    memcpy(value->text, text, value->length);
    return true;
}

static bool set_leaf(struct snmp_value *value, const struct lyd_node *event, const char *leaf)
{
    const char *text = leaf_value(event, leaf);
    return set_text(value, text, text ? strlen(text) : 0);
}

static bool nothing(const struct lyd_node *event, struct snmp_value *value)
{
    return set_text(value, NULL, 0);
}

static bool node(const struct lyd_node *event, struct snmp_value *value)
{
    return set_leaf(value, event, leaf_value(event, "target") ? "target" : "node");
}

/*
 * Return the index of the last underscore in the first `length` bytes of `text`, or 0 if there is
 * none. Underscores separate the resource, the operation and the interval, as in
 * "web_monitor_10000".
 */
static size_t last_mark(const char *text, size_t length)
{
    while (length && text[length - 1] != '_')
        length--;
    return length ? length - 1 : 0;
}

static bool resource(const struct lyd_node *event, struct snmp_value *value)
{
    const char *operation = leaf_value(event, "operation");
    if (!operation)
        return set_leaf(value, event, "resource");
    return set_text(value, operation,
                    last_mark(operation, last_mark(operation, strlen(operation))));
}

static bool operation(const struct lyd_node *event, struct snmp_value *value)
{
    const char *text = leaf_value(event, "operation");
    if (!text)
        return set_leaf(value, event, leaf_value(event, "action") ? "action" : "state");
    size_t end = last_mark(text, strlen(text)), begin = last_mark(text, end);
    begin += text[begin] == '_';
    return set_text(value, text + begin, end - begin);
}

static bool description(const struct lyd_node *event, struct snmp_value *value)
{
    static const char *const leaves[] = {"reason", "result", "state"};
    size_t i = 0;
    while (i < 2 && !leaf_value(event, leaves[i]))
        i++;
    return set_leaf(value, event, leaves[i]);
}

/* Set the value to the exit status of the resource agent, or to 0 if no operation has failed. */
static bool code(const struct lyd_node *event, struct snmp_value *value)
{
    const char *text = leaf_value(event, "code");
    value->number = text ? strtoul(text, NULL, 10) : 0;
    return true;
}

/*
 * Set the value to 0. This function supplies the notification's status and its expected exit code,
 * because every reported operation has finished and was expected to exit with 0.
 */
static bool zero(const struct lyd_node *event, struct snmp_value *value)
{
    value->number = 0;
    return true;
}

#define EVENT(text)                                                                                \
    {                                                                                              \
        .kind = SNMP_FOREIGN_PACEMAKER, .module = "noria-cluster", .event = (text),                \
        NAME(PACEMAKER, 2, 1), .objects = {                                                        \
            {NAME(PACEMAKER, 1, 1), .kind = KIND_STRING, .derive = node},                          \
            {NAME(PACEMAKER, 1, 2), .kind = KIND_STRING, .derive = resource},                      \
            {NAME(PACEMAKER, 1, 3), .kind = KIND_STRING, .derive = operation},                     \
            {NAME(PACEMAKER, 1, 4), .kind = KIND_STRING, .derive = description},                   \
            {NAME(PACEMAKER, 1, 5), .kind = KIND_INTEGER, .derive = zero},                         \
            {NAME(PACEMAKER, 1, 6), .kind = KIND_INTEGER, .derive = code},                         \
            {NAME(PACEMAKER, 1, 7), .kind = KIND_INTEGER, .derive = zero},                         \
            {NAME(PACEMAKER, 1, 8), .kind = KIND_STRING, .derive = nothing},                       \
            {NAME(PACEMAKER, 1, 9), .kind = KIND_STRING, .derive = nothing},                       \
        }                                                                                          \
    }

const struct snmp_foreign_notification cluster_foreign_notifications[] = {
    EVENT("cluster-node-change"),
    EVENT("cluster-resource-change"),
    EVENT("cluster-resource-failure"),
    EVENT("cluster-fencing"),
    {.module = NULL},
};
