#include "backends/health/io/pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "agent/datastore/lookup.h"
#include "backends/health/io/check.h"

/* About 10 ms at most. The heap is counted in KiB. */
#define MATCH_LIMIT 200000
#define HEAP_LIMIT 1024

/* PCRE2 counts that limit anew at each place where a match may begin. These steps are for all. */
#define STEPS_MIN 2000000
#define STEPS_PER_OCTET 16

struct pattern {
    pcre2_code *code;
    pcre2_match_data *match;
    pcre2_match_context *limits;
};

static struct pattern *compile(const char *text, uint32_t options, char *error, size_t size)
{
    int number;
    PCRE2_SIZE offset;
    struct pattern *pattern = xcalloc(1, sizeof(*pattern));
    pattern->code =
        pcre2_compile((PCRE2_SPTR)text, PCRE2_ZERO_TERMINATED,
                      options | PCRE2_DOTALL | PCRE2_USE_OFFSET_LIMIT | PCRE2_AUTO_CALLOUT, &number,
                      &offset, NULL);
    if (!pattern->code) {
        unsigned char reason[120];
        pcre2_get_error_message(number, reason, sizeof(reason));
        snprintf(error, size, "The regular expression is wrong at offset %zu: %s.", offset, reason);
        pattern_free(pattern);
        return NULL;
    }
    pattern->match = allocated(pcre2_match_data_create(1, NULL));
    pattern->limits = allocated(pcre2_match_context_create(NULL));
    pcre2_set_match_limit(pattern->limits, MATCH_LIMIT);
    pcre2_set_heap_limit(pattern->limits, HEAP_LIMIT);
    pcre2_jit_compile(pattern->code, PCRE2_JIT_COMPLETE); /* without it, it is slower */
    return pattern;
}

struct pattern *pattern_new(const char *text, char *error, size_t size)
{
    return compile(text, 0, error, size);
}

/* Return the bits of the leaf-list regex-option. */
static uint32_t options_of(const struct lyd_node *config)
{
    static const struct {
        const char *name;
        uint32_t bit;
    } known[] = {
        {"allow-empty-class", PCRE2_ALLOW_EMPTY_CLASS},    {"alt-bsux", PCRE2_ALT_BSUX},
        {"alt-circumflex", PCRE2_ALT_CIRCUMFLEX},          {"alt-verbnames", PCRE2_ALT_VERBNAMES},
        {"dollar-endonly", PCRE2_DOLLAR_ENDONLY},          {"firstline", PCRE2_FIRSTLINE},
        {"match-unset-backref", PCRE2_MATCH_UNSET_BACKREF}};
    uint32_t options = 0;
    CHILDREN(config, "regex-option", option)
        for (size_t i = 0; i < COUNT(known); i++)
            options |= strcmp(lyd_get_value(option), known[i].name) ? 0 : known[i].bit;
    return options;
}

enum outcome pattern_parse(const struct lyd_node *config, const char *leaf,
                           struct pattern **pattern, struct error *err)
{
    char error[200];
    const char *text = leaf_value(config, leaf);
    *pattern = text ? compile(text, options_of(config), error, sizeof(error)) : NULL;
    return !text || *pattern ? DONE : check_refuse(config, leaf, err, "%s", error);
}

void pattern_free(struct pattern *pattern)
{
    if (!pattern)
        return;
    pcre2_match_context_free(pattern->limits);
    pcre2_match_data_free(pattern->match);
    pcre2_code_free(pattern->code);
    free(pattern);
}

static int count_step(pcre2_callout_block *step, void *arg)
{
    size_t *left = arg;
    return --*left ? 0 : PCRE2_ERROR_CALLOUT;
}

enum pattern_match pattern_match_within(const struct pattern *pattern, const char *data,
                                        size_t size, size_t from, size_t to)
{
    if (from > size || from > to)
        return PATTERN_NO;
    size_t steps = STEPS_MIN + STEPS_PER_OCTET * size;
    pcre2_set_callout(pattern->limits, count_step, &steps);
    pcre2_set_offset_limit(pattern->limits, to < size ? to : PCRE2_UNSET);
    int result = pcre2_match(pattern->code, (PCRE2_SPTR)(size ? data : ""), size, from, 0,
                             pattern->match, pattern->limits);
    return result >= 0                     ? PATTERN_YES
           : result == PCRE2_ERROR_NOMATCH ? PATTERN_NO
                                           : PATTERN_TOO_MUCH;
}

enum pattern_match pattern_match(const struct pattern *pattern, const char *data, size_t size)
{
    return pattern_match_within(pattern, data, size, 0, SIZE_MAX);
}
