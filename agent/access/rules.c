/*
 * Rules, from their configuration.
 */
#include "agent/access/rules.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"

struct access_rules *access_rules_ref(struct access_rules *rules)
{
    atomic_fetch_add_explicit(&rules->refs, 1, memory_order_relaxed);
    return rules;
}

static void free_names(char **names, size_t count)
{
    for (size_t i = 0; i < count; i++)
        free(names[i]);
    free(names);
}

static void free_rule(struct rule *rule)
{
    for (size_t i = 0; i < rule->predicate_count; i++)
        free(rule->predicates[i].value);
    free(rule->predicates);
    free(rule->name);
}

static void free_list(struct rule_list *list)
{
    for (size_t i = 0; i < list->rule_count; i++)
        free_rule(&list->rules[i]);
    free(list->rules);
    free_names(list->groups, list->group_count);
}

void access_rules_unref(struct access_rules *rules)
{
    if (!rules || atomic_fetch_sub_explicit(&rules->refs, 1, memory_order_acq_rel) != 1)
        return;
    for (size_t i = 0; i < rules->group_count; i++) {
        free(rules->groups[i].name);
        free_names(rules->groups[i].users, rules->groups[i].user_count);
    }
    free(rules->groups);
    for (size_t i = 0; i < rules->list_count; i++)
        free_list(&rules->lists[i]);
    free(rules->lists);
    free(rules);
}

/* The values of a leaf-list. */
static char **copy_names(const struct lyd_node *node, const char *name, size_t *count)
{
    char **names = xcalloc(lookup_count(node, name), sizeof(*names));
    CHILDREN(node, name, child)
        names[(*count)++] = xstrdup(lyd_get_value(child));
    return names;
}

static void add_groups(struct access_rules *rules, const struct lyd_node *groups)
{
    rules->groups = xcalloc(lookup_count(groups, "group"), sizeof(*rules->groups));
    CHILDREN(groups, "group", node) {
        struct rule_group *group = &rules->groups[rules->group_count++];
        group->name = xstrdup(leaf_value(node, "name"));
        group->users = copy_names(node, "user-name", &group->user_count);
    }
}

/* "*", or names of bits with spaces between them. */
static unsigned int read_rights(const char *text)
{
    static const struct {
        const char *name;
        enum access_right right;
    } bits[] = {{"create", ACCESS_CREATE},
                {"read", ACCESS_READ},
                {"update", ACCESS_UPDATE},
                {"delete", ACCESS_DELETE},
                {"exec", ACCESS_EXEC}};
    unsigned int rights = 0;
    if (!strcmp(text, "*"))
        return ACCESS_ANY;
    for (; *text; text += strcspn(text, " "), text += *text == ' ')
        for (size_t i = 0; i < COUNT(bits); i++)
            if (strcspn(text, " ") == strlen(bits[i].name) &&
                !strncmp(text, bits[i].name, strlen(bits[i].name)))
                rights |= bits[i].right;
    return rights;
}

static enum outcome add_rule(struct rule *rule, const struct lyd_node *node, struct error *err)
{
    const char *module = leaf_value(node, "module-name");
    rule->any_module = !strcmp(module, "*");
    if (!rule->any_module)
        rule->module = ly_ctx_get_module_implemented(LYD_CTX(node), module);
    rule->rights = read_rights(leaf_value(node, "access-operations"));
    rule->permit = !strcmp(leaf_value(node, "action"), "permit");
    /* At most one of the three is there: they are cases of one choice. */
    const char *operation = leaf_value(node, "rpc-name");
    const char *name = operation ? operation : leaf_value(node, "notification-name");
    const struct lyd_node *path = child_node(node, "path");
    if (name) {
        rule->type = operation ? RULE_OPERATION : RULE_NOTIFICATION;
        rule->name = strcmp(name, "*") != 0 ? xstrdup(name) : NULL;
    } else if (path) {
        rule->type = RULE_DATA;
        return rule_compile_path(rule, lyd_get_value(path), path, err);
    }
    return DONE;
}

static enum outcome add_list(struct rule_list *list, const struct lyd_node *node, struct error *err)
{
    enum outcome outcome = DONE;
    list->groups = copy_names(node, "group", &list->group_count);
    for (size_t i = 0; i < list->group_count; i++)
        list->any_group |= !strcmp(list->groups[i], "*");
    list->rules = xcalloc(lookup_count(node, "rule"), sizeof(*list->rules));
    CHILDREN(node, "rule", child)
        if (outcome == DONE)
            outcome = add_rule(&list->rules[list->rule_count++], child, err);
    return outcome;
}

enum outcome access_rules_new(const struct lyd_node *nacm, struct access_rules **result,
                              struct error *err)
{
    struct access_rules *rules = xcalloc(1, sizeof(*rules));
    enum outcome outcome = DONE;
    atomic_init(&rules->refs, 1);
    rules->enabled = leaf_flag(nacm, "enable-nacm");
    rules->external_groups = leaf_flag(nacm, "enable-external-groups");
    rules->read_default = leaf_is(nacm, "read-default", "permit");
    rules->write_default = leaf_is(nacm, "write-default", "permit");
    rules->exec_default = leaf_is(nacm, "exec-default", "permit");
    add_groups(rules, child_node(nacm, "groups"));
    rules->lists = xcalloc(lookup_count(nacm, "rule-list"), sizeof(*rules->lists));
    CHILDREN(nacm, "rule-list", node)
        if (outcome == DONE)
            outcome = add_list(&rules->lists[rules->list_count++], node, err);
    if (outcome == DONE)
        *result = rules;
    else
        access_rules_unref(rules);
    return outcome;
}
