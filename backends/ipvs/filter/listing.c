/*
 * The kernel's replies have the same form as the messages that create the table. So the same code
 * turns both into text lines, "SUBJECT<tab>DETAILS", and the lines are compared.
 */
#include "backends/ipvs/filter/listing.h"

#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/ipvs/filter/nftnl.h"
#include "base/array.h"
#include "base/file.h"
#include "privilege/privilege.h"

#define ANSWERS_MOST ((size_t)1 << 30)
#define LINE_SIZE 2048
#define NAMED 6 /* the most differences that the summary text lists */
#define TABLE "the table inet " PRIVILEGE_FILTER_TABLE

struct lines {
    char **list;
    size_t count, room;
    char line[LINE_SIZE]; /* the line being written */
    size_t length;
    char chain[NFT_NAME_MAXLEN]; /* the chain of the last rule */
    unsigned place;              /* the last rule's position in its chain */
    const char *set;             /* the set whose elements are being written */
};

/* Turning messages into lines. */

static __attribute__((format(printf, 2, 3))) void say(struct lines *lines, const char *format, ...)
{
    va_list values;
    va_start(values, format);
    vsnprintf(lines->line + lines->length, LINE_SIZE - lines->length, format, values);
    va_end(values);
    lines->length += strlen(lines->line + lines->length);
}

static void end_line(struct lines *lines)
{
    ARRAY_APPEND(lines->list, lines->count, lines->room, xstrdup(lines->line));
    lines->length = 0;
}

static void clear_lines(struct lines *lines)
{
    for (size_t i = 0; i < lines->count; i++)
        free(lines->list[i]);
    free((void *)lines->list);
}

static const char *or_empty(const char *text)
{
    return text ? text : "";
}

/*
 * Add the line for a table message. Parse errors are ignored: whatever libnftnl cannot parse is
 * missing from the line, and so shows up as a difference.
 */

static void list_table(struct lines *lines, const struct nlmsghdr *message)
{
    struct nftnl_table *table = allocated(libnftnl.nftnl_table_alloc());
    libnftnl.nftnl_table_nlmsg_parse(message, table);
    say(lines, "the table inet %s\t%u",
        or_empty(libnftnl.nftnl_table_get_str(table, NFTNL_TABLE_NAME)),
        libnftnl.nftnl_table_get_u32(table, NFTNL_TABLE_FLAGS));
    end_line(lines);
    libnftnl.nftnl_table_free(table);
}

static void list_chain(struct lines *lines, const struct nlmsghdr *message)
{
    struct nftnl_chain *chain = allocated(libnftnl.nftnl_chain_alloc());
    libnftnl.nftnl_chain_nlmsg_parse(message, chain);
    say(lines, "the chain %s\t%s %u %d %u",
        or_empty(libnftnl.nftnl_chain_get_str(chain, NFTNL_CHAIN_NAME)),
        or_empty(libnftnl.nftnl_chain_get_str(chain, NFTNL_CHAIN_TYPE)),
        libnftnl.nftnl_chain_get_u32(chain, NFTNL_CHAIN_HOOKNUM),
        libnftnl.nftnl_chain_get_s32(chain, NFTNL_CHAIN_PRIO),
        libnftnl.nftnl_chain_get_u32(chain, NFTNL_CHAIN_POLICY));
    end_line(lines);
    libnftnl.nftnl_chain_free(chain);
}

/*
 * Print an expression. First fill in the default values that the kernel's replies contain but our
 * requests omit, so that both print alike.
 */
static int list_expression(struct nftnl_expr *expression, void *arg)
{
    char text[LINE_SIZE] = "";
    const char *name = libnftnl.nftnl_expr_get_str(expression, NFTNL_EXPR_NAME);
    if (!strcmp(name, "lookup") && !libnftnl.nftnl_expr_is_set(expression, NFTNL_EXPR_LOOKUP_FLAGS))
        libnftnl.nftnl_expr_set_u32(expression, NFTNL_EXPR_LOOKUP_FLAGS, 0);
    if (!strcmp(name, "dynset") &&
        !libnftnl.nftnl_expr_is_set(expression, NFTNL_EXPR_DYNSET_TIMEOUT))
        libnftnl.nftnl_expr_set_u64(expression, NFTNL_EXPR_DYNSET_TIMEOUT, 0);
    libnftnl.nftnl_expr_snprintf(text, sizeof text, expression, NFTNL_OUTPUT_DEFAULT, 0);
    say(arg, "[%s %s]", name, text);
    return 0;
}

static void list_rule(struct lines *lines, const struct nlmsghdr *message)
{
    struct nftnl_rule *rule = allocated(libnftnl.nftnl_rule_alloc());
    libnftnl.nftnl_rule_nlmsg_parse(message, rule);
    const char *chain = or_empty(libnftnl.nftnl_rule_get_str(rule, NFTNL_RULE_CHAIN));
    lines->place = strcmp(chain, lines->chain) != 0 ? 0 : lines->place + 1;
    snprintf(lines->chain, sizeof lines->chain, "%s", chain);
    say(lines, "a rule of the chain %s\t%u", chain, lines->place);
    libnftnl.nftnl_expr_foreach(rule, list_expression, lines);
    end_line(lines);
    libnftnl.nftnl_rule_free(rule);
}

static void list_set(struct lines *lines, const struct nlmsghdr *message)
{
    struct nftnl_set *set = allocated(libnftnl.nftnl_set_alloc());
    libnftnl.nftnl_set_nlmsg_parse(message, set);
    say(lines, "the set %s\t%u %u %u %ju",
        or_empty(libnftnl.nftnl_set_get_str(set, NFTNL_SET_NAME)),
        libnftnl.nftnl_set_get_u32(set, NFTNL_SET_FLAGS),
        libnftnl.nftnl_set_get_u32(set, NFTNL_SET_KEY_LEN),
        libnftnl.nftnl_set_get_u32(set, NFTNL_SET_DESC_SIZE),
        (uintmax_t)libnftnl.nftnl_set_get_u64(set, NFTNL_SET_TIMEOUT));
    end_line(lines);
    libnftnl.nftnl_set_free(set);
}

static int list_element(struct nftnl_set_elem *element, void *arg)
{
    static const uint16_t parts[] = {NFTNL_SET_ELEM_KEY, NFTNL_SET_ELEM_DATA,
                                     NFTNL_SET_ELEM_VERDICT, NFTNL_SET_ELEM_CHAIN};
    struct lines *lines = arg;
    say(lines, "an element of the set %s\t", lines->set);
    for (size_t i = 0; i < COUNT(parts); i++) {
        uint32_t size = 0, word;
        const char *data = libnftnl.nftnl_set_elem_get(element, parts[i], &size);
        if (data && parts[i] == NFTNL_SET_ELEM_CHAIN)
            say(lines, "%s", data);
        for (size_t at = 0; data && parts[i] != NFTNL_SET_ELEM_CHAIN && at + 4 <= size; at += 4) {
            memcpy(&word, data + at, sizeof word);
            say(lines, "%x ", word);
        }
    }
    end_line(lines);
    return 0;
}

static void list_elements(struct lines *lines, const struct nlmsghdr *message)
{
    struct nftnl_set *set = allocated(libnftnl.nftnl_set_alloc());
    libnftnl.nftnl_set_elems_nlmsg_parse(message, set);
    lines->set = or_empty(libnftnl.nftnl_set_get_str(set, NFTNL_SET_NAME));
    libnftnl.nftnl_set_elem_foreach(set, list_element, lines);
    libnftnl.nftnl_set_free(set);
}

static void list_message(struct lines *lines, const struct nlmsghdr *message)
{
    static void (*const listers[])(struct lines *, const struct nlmsghdr *) = {
        [NFT_MSG_NEWTABLE] = list_table,      [NFT_MSG_DELTABLE] = list_table,
        [NFT_MSG_NEWCHAIN] = list_chain,      [NFT_MSG_DELCHAIN] = list_chain,
        [NFT_MSG_NEWRULE] = list_rule,        [NFT_MSG_DELRULE] = list_rule,
        [NFT_MSG_NEWSET] = list_set,          [NFT_MSG_DELSET] = list_set,
        [NFT_MSG_NEWSETELEM] = list_elements, [NFT_MSG_DELSETELEM] = list_elements,
    };
    const size_t type = NFNL_MSG_TYPE(message->nlmsg_type);
    if (type < COUNT(listers) && listers[type])
        listers[type](lines, message);
}

static int order_lines(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Turn a batch's messages into sorted lines, and free the batch. Return 0 or an errno. */
static int list_batch(struct lines *lines, struct filter_batch *batch)
{
    for (const struct nlmsghdr *message = NULL; (message = filter_batch_next(batch, message));)
        list_message(lines, message);
    if (lines->count)
        qsort((void *)lines->list, lines->count, sizeof *lines->list, order_lines);
    const bool failed = batch->failed;
    filter_batch_clear(batch);
    return failed ? ENOMEM : 0;
}

static void copy_subject(const char *line, char text[FILTER_SUBJECT_SIZE])
{
    snprintf(text, FILTER_SUBJECT_SIZE, "%.*s", (int)strcspn(line, "\t"), line);
}

const char *filter_subject(const struct filter_batch *batch, uint32_t number,
                           char text[FILTER_SUBJECT_SIZE])
{
    struct lines lines = {0};
    for (const struct nlmsghdr *message = NULL; (message = filter_batch_next(batch, message));)
        if (message->nlmsg_seq == number)
            list_message(&lines, message);
    copy_subject(lines.count ? lines.list[0] : TABLE, text);
    clear_lines(&lines);
    return text;
}

/* -- Comparing -------------------------------------------------------------------------------- */

/*
 * Send the batch's requests, and replace them by the replies (none on error). Return 0 or an errno.
 */
static int ask(const char *path, struct filter_batch *batch)
{
    int error = batch->failed ? ENOMEM : 0;
    AUTO_CLOSE const int file = error ? -1 : privilege_read_filter(path, batch->data, batch->size);
    if (!error && file < 0)
        error = errno;
    filter_batch_clear(batch);
    if (!error && !file_read(file, ANSWERS_MOST, &batch->data, &batch->size)) {
        error = errno;
        *batch = (struct filter_batch){0};
    }
    return error;
}

void filter_differences_add(struct filter_differences *differences, const char *what,
                            const char *how)
{
    const size_t length = strlen(differences->text);
    char *end = differences->text + length;
    if (differences->count < NAMED)
        snprintf(end, sizeof differences->text - length, "%s%s %s", length ? "; " : "", what, how);
    else if (differences->count == NAMED)
        snprintf(end, sizeof differences->text - length, "; and more");
    differences->count++;
}

/* Skip a line and its duplicates, which a dump can have while the kernel resizes a set. */
static void skip(const struct lines *lines, size_t *at)
{
    const char *line = lines->list[*at];
    while (++*at < lines->count && !strcmp(lines->list[*at], line))
        ;
}

/* Compare two sorted lists of lines, and report each differing subject once. */
static void merge(const struct lines *wanted, const struct lines *held,
                  struct filter_differences *differences)
{
    enum { LACKS = 1, HAS_MORE = 2 };
    static const char *const words[] = {"", "is missing", "was added", "was changed"};
    char subject[FILTER_SUBJECT_SIZE] = "", next[FILTER_SUBJECT_SIZE];
    unsigned found = 0;
    for (size_t w = 0, h = 0; w < wanted->count || h < held->count;) {
        const int order = w == wanted->count ? 1
                          : h == held->count ? -1
                                             : strcmp(wanted->list[w], held->list[h]);
        if (order) {
            copy_subject(order < 0 ? wanted->list[w] : held->list[h], next);
            if (found && strcmp(next, subject) != 0) {
                filter_differences_add(differences, subject, words[found]);
                found = 0;
            }
            memcpy(subject, next, sizeof subject);
            found |= order < 0 ? LACKS : HAS_MORE;
        }
        if (order <= 0)
            skip(wanted, &w);
        if (order >= 0)
            skip(held, &h);
    }
    if (found)
        filter_differences_add(differences, subject, words[found]);
}

int filter_compare(const char *path, const struct filter_ruleset *ruleset,
                   struct filter_differences *differences)
{
    struct filter_batch batch = {0};
    struct lines wanted = {0}, held = {0};
    filter_batch_ask_outline(&batch);
    for (const struct filter_item *item = NULL; (item = hash_table_next(&ruleset->others, item));)
        if (item->users && item->object.kind == FILTER_SET &&
            item->object.name.container != SET_METER)
            filter_batch_ask_elements(&batch, &item->object.name);
    int error = ask(path, &batch);
    if (!error)
        error = list_batch(&held, &batch);
    if (!error && !held.count) {
        differences->absent = true;
        filter_differences_add(differences, TABLE, "is missing");
    } else if (!error) {
        filter_batch_make(&batch, ruleset);
        error = list_batch(&wanted, &batch);
        if (!error)
            merge(&wanted, &held, differences);
    }
    clear_lines(&wanted);
    clear_lines(&held);
    return error;
}

/* -- Counters --------------------------------------------------------------------------------- */

struct counting {
    struct filter_counters *counters;
    struct filter_counter counter;
};

static int add_counter(struct nftnl_expr *expression, void *arg)
{
    struct counting *counting = arg;
    struct filter_counters *counters = counting->counters;
    if (strcmp(libnftnl.nftnl_expr_get_str(expression, NFTNL_EXPR_NAME), "counter") != 0)
        return 0;
    counting->counter.packets = libnftnl.nftnl_expr_get_u64(expression, NFTNL_EXPR_CTR_PACKETS);
    ARRAY_APPEND(counters->list, counters->count, counters->room, counting->counter);
    return 0;
}

static int count_element(struct nftnl_set_elem *element, void *arg)
{
    struct counting *counting = arg;
    uint32_t size = 0;
    const void *key = libnftnl.nftnl_set_elem_get(element, NFTNL_SET_ELEM_KEY, &size);
    if (!key || size != sizeof counting->counter.number)
        return 0;
    memcpy(&counting->counter.number, key, size);
    return libnftnl.nftnl_set_elem_expr_foreach(element, add_counter, counting);
}

/* The requests are in the order of the features, so a reply's sequence number gives its feature. */
int filter_read_counters(const char *path, struct filter_counters *counters)
{
    struct filter_batch batch = {0};
    for (unsigned feature = 0; feature < FILTER_COUNTED; feature++)
        filter_batch_ask_elements(
            &batch, &(struct filter_name){.container = SET_COUNTERS, .use = (uint8_t)feature});
    int error = ask(path, &batch);
    for (const struct nlmsghdr *message = NULL;
         !error && (message = filter_batch_next(&batch, message));) {
        struct counting counting = {counters, {.feature = message->nlmsg_seq - 1}};
        struct nftnl_set *set = allocated(libnftnl.nftnl_set_alloc());
        if (libnftnl.nftnl_set_elems_nlmsg_parse(message, set) < 0 ||
            libnftnl.nftnl_set_elem_foreach(set, count_element, &counting) < 0)
            error = ENOMEM;
        libnftnl.nftnl_set_free(set);
    }
    filter_batch_clear(&batch);
    return error;
}
