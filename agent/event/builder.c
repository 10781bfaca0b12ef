#include "agent/event/builder.h"

#include <inttypes.h>
#include <stdio.h>

#include "agent/core/agent.h"
#include "base/clock.h"

struct lyd_node *notice_new(const struct agent *agent, const char *module, const char *name)
{
    return agent && agent->events ? notice_new_in(agent->schema->ctx, module, name) : NULL;
}

struct lyd_node *notice_new_in(const struct ly_ctx *ctx, const char *module, const char *name)
{
    const struct lys_module *found = ly_ctx_get_module_implemented(ctx, module);
    struct lyd_node *notice = NULL;
    return found && !lyd_new_inner(NULL, found, name, 0, &notice) ? notice : NULL;
}

void notice_add(struct lyd_node *notice, const char *leaf, const char *value)
{
    /*
     * On failure, clear the error that libyang has stored. Otherwise the next failed request on
     * this thread would report this stale error as its cause.
     */
    if (notice && value && lyd_new_term(notice, NULL, leaf, value, 0, NULL))
        ly_err_clean((struct ly_ctx *)LYD_CTX(notice), NULL);
}

void notice_add_nonempty(struct lyd_node *notice, const char *leaf, const char *value)
{
    notice_add(notice, leaf, value && *value ? value : NULL);
}

void notice_add_number(struct lyd_node *notice, const char *leaf, uint64_t value)
{
    char text[24];
    snprintf(text, sizeof(text), "%" PRIu64, value);
    notice_add(notice, leaf, text);
}

void notice_add_flag(struct lyd_node *notice, const char *leaf, bool value)
{
    notice_add(notice, leaf, value ? "true" : "false");
}

void notice_add_time(struct lyd_node *notice, const char *leaf, int64_t nanoseconds)
{
    char text[CLOCK_TEXT_SIZE];
    notice_add(notice, leaf, nanoseconds ? clock_text(nanoseconds, text) : NULL);
}
