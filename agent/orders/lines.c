/*
 * Reads and writes the state file that holds operator orders (temporary overrides, such as a
 * drain).
 *
 * Unless an engine has its own format, each order is one line of tab-separated fields:
 *
 *     TARGET KIND VALUE SINCE UNTIL OWNER REASON MARKS
 *
 * Lines written by the first release have no MARKS.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "agent/orders/internal.h"

enum { TARGET, KIND, VALUE, SINCE, UNTIL, OWNER, REASON, MARKS, WORDS };

void orders_print(FILE *stream, const char *target, const struct order *order)
{
    fprintf(stream, "%s\t%u\t%" PRId32 "\t%" PRId64 "\t%" PRId64 "\t%s\t%s\t%" PRIu32 "\n", target,
            order->kind, order->value, order->since, order->until, order->owner, order->reason,
            order->marks);
}

/*
 * Write one line for each target that has an order. If a newer order on the target is waiting for
 * this write, that order is written instead of the order in force.
 */
bool orders_write(FILE *stream, const void *arg)
{
    const struct orders *orders = arg;
    const struct order_target *target = NULL;
    while ((target = hash_table_next(&orders->targets, target))) {
        const struct order *order = target->newest ? target->newest->order : target->order;
        if (order && order->kind)
            (orders->type->print ? orders->type->print : orders_print)(stream, target->name, order);
    }
    return !ferror(stream);
}

const char *orders_parse(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                         struct order *order)
{
    char text[2 * ORDER_TARGET_SIZE + ORDER_REASON_SIZE], *rest = text, *words[WORDS] = {0};
    const char *stop = memchr(line, '\n', (size_t)(end - line));
    if (!stop || (size_t)(stop - line) >= sizeof(text))
        return NULL;
    memcpy(text, line, (size_t)(stop - line));
    text[stop - line] = '\0';
    for (size_t i = 0; i < WORDS && rest; i++)
        words[i] = strsep(&rest, "\t");
    if (!words[REASON] || strlen(words[TARGET]) >= ORDER_TARGET_SIZE ||
        strlen(words[OWNER]) >= sizeof(order->owner) ||
        strlen(words[REASON]) >= sizeof(order->reason))
        return NULL;
    snprintf(target, ORDER_TARGET_SIZE, "%s", words[TARGET]);
    *order = (struct order){.kind = (unsigned)strtoul(words[KIND], NULL, 10),
                            .value = (int32_t)strtol(words[VALUE], NULL, 10),
                            .marks = words[MARKS] ? (uint32_t)strtoul(words[MARKS], NULL, 10) : 0,
                            .since = strtoll(words[SINCE], NULL, 10),
                            .until = strtoll(words[UNTIL], NULL, 10)};
    snprintf(order->owner, sizeof(order->owner), "%s", words[OWNER]);
    snprintf(order->reason, sizeof(order->reason), "%s", words[REASON]);
    return stop + 1;
}

static bool is_kind(const struct orders_type *type, unsigned kind)
{
    for (unsigned i = 0; type->kinds[i].name; i++)
        if (i == kind)
            return kind != ORDER_NONE;
    return false;
}

enum outcome orders_read_file(void *arg, char *data, size_t size, struct error *err)
{
    struct orders *orders = arg;
    const struct orders_type *type = orders->type;
    const char *line = data, *end = data + size;
    char target[ORDER_TARGET_SIZE];
    struct order order;
    while (line < end) {
        line = (type->parse ? type->parse : orders_parse)(line, end, target, &order);
        if (!line || !is_kind(type, order.kind))
            return fail(err, TAG_OPERATION_FAILED, NULL, "It holds a line that is not understood.");
        orders_recall(orders, target, &order);
    }
    return DONE;
}
