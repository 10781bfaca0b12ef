#include "agent/core/state.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "agent/schema/libyang.h"
#include "base/alloc.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"

/* A value that does not fit is logged again after so many nanoseconds. */
#define UNFIT_PAUSE (UINT64_C(60) * 1000000000)

/* libyang must be told to look for a child in an operation's output, and not in its input. */
static bool is_output(const struct lyd_node *parent)
{
    return parent->schema && (parent->schema->nodetype & (LYS_RPC | LYS_ACTION) ||
                              parent->schema->flags & LYS_IS_OUTPUT);
}

/* State is read again and again, so each node is logged only once in a while. */
static void log_unfit(const struct lyd_node *parent, const char *name, const char *value)
{
    static atomic_uint_fast64_t last_told;
    static _Atomic(const void *) last_leaf;
    const uint64_t now = uv_hrtime();
    if (atomic_load(&last_told) && now - atomic_load(&last_told) < UNFIT_PAUSE &&
        atomic_load(&last_leaf) == name)
        return;
    atomic_store(&last_told, now);
    atomic_store(&last_leaf, name);
    AUTO_FREE char *path = allocated(lyd_path(parent, LYD_PATH_STD, NULL, 0));
    if (parent->schema && !lys_find_child(parent->schema, parent->schema->module, name, 0, 0,
                                          is_output(parent) ? LYS_GETNEXT_OUTPUT : 0))
        log_error(AREA_AGENT, "no YANG module has the leaf %s/%s", path, name);
    else if (is_output(parent)) /* An output may be a secret. */
        log_warning(AREA_AGENT, "the output %s/%s is left out: its value is invalid", path, name);
    else
        log_warning(AREA_AGENT, "the state %s/%s is left out: it cannot hold \"%s\"", path, name,
                    value);
}

/* Handle libyang's result for a new node. Return whether the node exists. */
static bool was_added(LY_ERR result, const struct lyd_node *parent, const char *name,
                      const char *value)
{
    if (result == LY_EMEM)
        out_of_memory();
    if (result)
        log_unfit(parent, name, value ? value : "");
    return !result;
}

struct lyd_node *state_add_container(struct lyd_node *parent, const char *name)
{
    struct lyd_node *container = NULL;
    if (!parent)
        return NULL;
    const LY_ERR result = lyd_new_inner(parent, NULL, name, is_output(parent), &container);
    return was_added(result, parent, name, NULL) ? container : NULL;
}

struct lyd_node *state_add_row(struct lyd_node *parent, const char *list, const char *key,
                               const char *second)
{
    struct lyd_node *row = NULL;
    if (!parent)
        return NULL;
    const LY_ERR result = lyd_new_list(parent, NULL, list, is_output(parent), &row, key, second);
    return was_added(result, parent, list, key) ? row : NULL;
}

/* Find or add a container. Its name need not end with a zero. */
static struct lyd_node *container_of(struct lyd_node *parent, const char *name, size_t length)
{
    char whole[64];
    for (struct lyd_node *child = lyd_child(parent); child; child = child->next)
        if (child->schema && !strncmp(child->schema->name, name, length) &&
            !child->schema->name[length])
            return child;
    snprintf(whole, sizeof(whole), "%.*s", (int)length, name);
    return state_add_container(parent, whole);
}

static void add_leaf(struct lyd_node *parent, const char *name, const char *value,
                     bool is_canonical)
{
    for (const char *slash; parent && (slash = strchr(name, '/')); name = slash + 1)
        parent = container_of(parent, name, (size_t)(slash - name));
    if (!parent)
        return;
    const LY_ERR result = is_canonical && !is_output(parent)
                              ? libyang_add_canonical(parent, name, value)
                              : lyd_new_term(parent, NULL, name, value, is_output(parent), NULL);
    was_added(result, parent, name, value);
}

void state_add(struct lyd_node *parent, const char *name, const char *value)
{
    if (value)
        add_leaf(parent, name, value, false);
}

void state_add_flag(struct lyd_node *parent, const char *name, bool value)
{
    state_add(parent, name, value ? "true" : "false");
}

void state_add_number(struct lyd_node *parent, const char *name, uint64_t value)
{
    /* A large read makes 100,000s of these: no printf() here, and none in libyang after it. */
    char text[24], *at = text + sizeof(text);
    *--at = '\0';
    do
        *--at = (char)('0' + value % 10);
    while (value /= 10);
    add_leaf(parent, name, at, true);
}

void state_add_time(struct lyd_node *parent, const char *name, int64_t nanoseconds)
{
    char text[CLOCK_TEXT_SIZE];
    if (nanoseconds)
        state_add(parent, name, clock_text(clock_restated(nanoseconds), text));
}
