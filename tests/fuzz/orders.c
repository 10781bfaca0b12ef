/*
 * Lines of the files of orders and verdicts: what is read of them is printed, and read again, as it
 * was.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/orders/internal.h"
#include "agent/steering/store.h"
#include "agent/steering/target.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

typedef const char *parser(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                           struct order *order);
typedef void printer(FILE *stream, const char *target, const struct order *order);

/* A name that is understood is the name of its target. */
static void check_name(const char *name)
{
    struct steering_target target;
    struct target_words words;
    if (target_parse(ORDER_ON_MORE, name, &words, &target) &&
        strcmp(target_name(&target).text, name) != 0)
        abort();
}

static void check_order(const char *line, const char *end, parser *parse, printer *print)
{
    struct order order, again;
    char target[ORDER_TARGET_SIZE], read[ORDER_TARGET_SIZE], *printed = NULL;
    size_t size;
    const char *next = parse(line, end, target, &order);
    if (!next)
        return;
    if (next <= line || next > end)
        abort();
    check_name(target);
    FILE *stream = open_memstream(&printed, &size);
    print(stream, target, &order);
    fclose(stream);
    if (parse(printed, printed + size, read, &again) != printed + size ||
        strcmp(target, read) != 0 || order.kind != again.kind || order.value != again.value ||
        order.marks != again.marks || order.since != again.since || order.until != again.until ||
        strcmp(order.owner, again.owner) != 0 || strcmp(order.reason, again.reason) != 0)
        abort();
    free(printed);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct steering_table table = {0};
    struct error error = {0};
    char *text = calloc(1, size + 1);
    if (!text)
        abort();
    if (size)
        memcpy(text, data, size);
    check_order(text, text + size, steering_parse_order, steering_print_order);
    check_order(text, text + size, orders_parse, orders_print);
    steering_read_verdicts(&table, text, size, &error);
    error_clear(&error);
    steering_table_clear(&table);
    free(text);
    return 0;
}
