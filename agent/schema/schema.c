/*
 * The YANG modules, and how their data is cut into units.
 */
#include "agent/schema/schema.h"

#include <stdlib.h>
#include <string.h>

#include "agent/schema/defaults.h"
#include "agent/schema/libyang.h"
#include "agent/schema/modules.h"
#include "agent/schema/one_form.h"
#include "agent/schema/sample.h"
#include "base/array.h"
#include "base/log.h"
#include "base/string_match.h"
#include "distribution.h"

/* Those that the core itself needs. */
static const struct yang_module core_modules[] = {
    {.name = "ietf-netconf",
     .features = {"writable-running", "candidate", "confirmed-commit", "rollback-on-error",
                  "validate", "startup", "url", "xpath"}},
    {.name = "ietf-netconf-monitoring"},
    {.name = "ietf-netconf-with-defaults"},
    {.name = "noria-default-tag"},
    {.name = "noria-private-candidate"},
    {.name = "ietf-datastores"},
    {.name = "ietf-origin"},
    {.name = "ietf-netconf-nmda", .features = {"origin", "with-defaults"}},
    {.name = "nc-notifications"},
    {.name = "notifications"},
    {.name = "ietf-netconf-notifications"},
    {.name = "ietf-netconf-acm"},
    {.name = "ietf-alarms",
     .features = {"operator-actions", "alarm-history", "alarm-summary", "service-impact-analysis"}},
    {.name = "noria-alarms"},
    {.name = "noria-agent"},
    {.name = NULL},
};

static void add_unit(struct schema *schema, const struct lysc_node *top,
                     const struct lysc_node *list)
{
    schema->units = xreallocarray(schema->units, schema->unit_count + 1, sizeof(*schema->units));
    struct unit *unit = &schema->units[schema->unit_count];
    *unit = (struct unit){.top = top, .list = list, .rank = schema->unit_count++};
    unit->config = (list ? list : top)->flags & LYS_CONFIG_W;
    unit->path = allocated(lysc_path(list ? list : top, LYSC_PATH_LOG, NULL, 0));
}

/*
 * A container's own unit comes before those of its lists, so that it is read and applied first.
 * Snapshots order entries by their keys: a list whose order is the user's stays in the container's
 * own unit, which keeps it.
 */
static void add_units_of(struct schema *schema, const struct lysc_node *top)
{
    add_unit(schema, top, NULL);
    for (const struct lysc_node *child = lysc_node_child(top); child; child = child->next)
        if (child->nodetype == LYS_LIST && (child->flags & LYS_CONFIG_W) &&
            !(child->flags & LYS_KEYLESS) && !lysc_is_userordered(child))
            add_unit(schema, top, child);
}

/*
 * Our own modules, and the standard ones that configure the agent. Those with state of their own
 * (yang-library, monitoring) are not ours to store.
 */
static bool is_ours(const struct lys_module *module)
{
    static const char *const standard[] = {"ietf-netconf-acm", "ietf-alarms"};
    return module->implemented && (starts_with(module->name, "noria-") ||
                                   string_index(module->name, standard, COUNT(standard)) >= 0);
}

static enum outcome make_units(struct schema *schema, struct error *err)
{
    const struct lys_module *module;
    uint32_t index = 0;
    while ((module = ly_ctx_get_module_iter(schema->ctx, &index))) {
        const struct lysc_node *node;
        if (!is_ours(module))
            continue;
        LY_LIST_FOR(module->compiled->data, node)
        {
            if (node->nodetype != LYS_CONTAINER)
                return fail(err, TAG_OPERATION_FAILED, NULL,
                            "Module %s has the top-level node %s, which is no container.",
                            module->name, node->name);
            add_units_of(schema, node);
        }
    }
    return DONE;
}

/* Have libyang deal with some types in our way. */
static enum outcome mend_types(struct schema *schema, const char *const *search,
                               struct modules *files, struct error *err)
{
    struct sample sample = {0};
    enum outcome outcome = sample_make(search, files, &sample, err);
    if (outcome == DONE)
        outcome = schema_mend_xpath(schema->ctx, &sample, err);
    if (outcome == DONE) {
        schema_use_one_form(schema->ctx);
        schema_read_decimal(schema->ctx);
        schema_quicken_values(schema->ctx, &sample);
    }
    sample_free(&sample);
    return outcome;
}

static enum outcome load_modules(struct schema *schema, const struct yang_module *modules,
                                 struct error *err)
{
    for (const struct yang_module *module = modules; module->name; module++) {
        const char *features[COUNT(module->features)];
        memcpy(features, module->features, sizeof(features));
        if (!ly_ctx_load_module(schema->ctx, module->name, NULL, features))
            return fail(err, TAG_OPERATION_FAILED, NULL,
                        "Cannot load the YANG module %s (%s): install its package (%s or %s) or "
                        "name its folder by --yang-dirs.",
                        module->name, ly_errmsg(schema->ctx), NORIA_PACKAGE_AGENT,
                        NORIA_PACKAGE_STANDARD_MODULES);
    }
    return DONE;
}

/* Compile once, at the end: by default libyang compiles again after each module that it loads. */
static enum outcome load_all(struct schema *schema, const struct yang_module *const *others,
                             struct error *err)
{
    enum outcome outcome = load_modules(schema, core_modules, err);
    for (; *others && outcome == DONE; others++)
        outcome = load_modules(schema, *others, err);
    if (outcome == DONE && ly_ctx_compile(schema->ctx))
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "Cannot compile the YANG modules (%s): install the package %s again, or "
                    "check the folders of --yang-dirs.",
                    ly_errmsg(schema->ctx), NORIA_PACKAGE_AGENT);
    ly_ctx_unset_options(schema->ctx, LY_CTX_EXPLICIT_COMPILE);
    return outcome;
}

enum outcome schema_load(const char *const *search, const struct yang_module *const *others,
                         struct schema **result, struct error *err)
{
    ly_log_options(LY_LOLOG | LY_LOSTORE);
    libyang_begin_log();
    struct schema *schema = xcalloc(1, sizeof(*schema));
    struct modules *files = modules_new(search);
    if (ly_ctx_new(NULL, LY_CTX_DISABLE_SEARCHDIR_CWD | LY_CTX_EXPLICIT_COMPILE, &schema->ctx)) {
        fail_memory(err);
        goto out;
    }
    for (const char *const *folder = search; *folder; folder++) {
        /* A folder that is not there is no error: the modules may be in another. */
        if (ly_ctx_set_searchdir(schema->ctx, *folder))
            log_info(AREA_YANG, "no folder %s", *folder);
    }
    ly_ctx_set_module_imp_clb(schema->ctx, modules_give, files);
    if (load_all(schema, others, err) != DONE || mend_types(schema, search, files, err) != DONE ||
        make_units(schema, err) != DONE ||
        fingerprint_take(schema->ctx, files, schema->fingerprint, err) != DONE)
        goto out;
    schema->rules = rules_find(schema);
    if (!defaults_share(schema->ctx)) {
        fail_memory(err);
        goto out;
    }
    ly_ctx_set_module_imp_clb(schema->ctx, NULL, NULL);
    modules_free(files);
    ly_err_clean(schema->ctx, NULL);
    *result = schema;
    return DONE;
out:
    modules_free(files);
    schema_free(schema);
    return FAILED;
}

void schema_free(struct schema *schema)
{
    if (!schema)
        return;
    rules_free(schema->rules, schema->unit_count);
    for (size_t i = 0; i < schema->unit_count; i++)
        free(schema->units[i].path);
    if (schema->units)
        defaults_free(schema->ctx);
    free(schema->units);
    ly_ctx_destroy(schema->ctx);
    free(schema);
}

/*
 * Where an error is. Of what is missing libyang tells the place in the schema, which is no
 * instance: the instance that lacks it is put in front of the missing node's name.
 */
static char *location_of(const struct ly_err_item *item, const char *instance)
{
    char *data_path = libyang_data_path(item);
    if (data_path)
        return data_path;
    AUTO_FREE char *path = libyang_schema_path(item);
    if (!instance)
        return TAKE(path);
    const char *name = path ? strrchr(path, '/') : NULL;
    return xformat("%s%s", instance, name ? name : "");
}

/* A node is there whose "when" is false. */
static bool is_condition(const struct ly_err_item *item)
{
    return item->msg && !strncmp(item->msg, "When condition ", 15);
}

/* RFC 7950, 15, says what a constraint of the data model answers. */
static enum error_tag tag_of(const struct ly_err_item *item)
{
    if (same_string(item->apptag, SCHEMA_TOO_BIG))
        return TAG_TOO_BIG;
    if (same_string(item->apptag, "missing-choice") ||
        same_string(item->apptag, "instance-required"))
        return TAG_DATA_MISSING;
    if (is_condition(item))
        return TAG_UNKNOWN_ELEMENT; /* 8.3.1 */
    if (item->apptag || item->vecode == LYVE_OTHER)
        return TAG_OPERATION_FAILED;
    if (item->msg &&
        (!strncmp(item->msg, "Mandatory ", 10) || strstr(item->msg, "missing its key")))
        return TAG_MISSING_ELEMENT;
    return TAG_INVALID_VALUE;
}

bool schema_is_marked(const struct lysc_node *node, const char *extension)
{
    for (; node; node = node->parent) {
        LY_ARRAY_COUNT_TYPE i;
        LY_ARRAY_FOR(node->exts, i)
        {
            const struct lysc_ext *definition = node->exts[i].def;
            if (!strcmp(definition->name, extension) &&
                !strcmp(definition->module->name, "ietf-netconf-acm"))
                return true;
        }
    }
    return false;
}

/*
 * To what an operation is given libyang hands the mark of the operation down: of that, texts alone
 * can be secrets.
 */
static bool is_secret(const struct lysc_node *node)
{
    const struct lysc_node *operation = node;
    while (operation && !(operation->nodetype & (LYS_RPC | LYS_ACTION)))
        operation = operation->parent;
    bool text = !(node->nodetype & LYD_NODE_TERM) ||
                ((const struct lysc_node_leaf *)node)->type->basetype == LY_TYPE_STRING;
    return schema_is_marked(node, "default-deny-all") &&
           (text || !operation || !schema_is_marked(operation, "default-deny-all"));
}

/* Values are in quotes, behind what is wrong: 'Unsatisfied length - string "x" length is ...'. */
static char *told_of_secret(const struct lysc_node *node, const char *message)
{
    size_t length = strcspn(message, "\"");
    const char *dash = memmem(message, length, " - ", 3);
    length = dash ? (size_t)(dash - message) : length;
    while (length && message[length - 1] == ' ')
        length--;
    return xformat("The value of %s, which is not shown, is not valid: %.*s.", node->name,
                   (int)length, message);
}

/* Without what libyang 3 adds of a union: lines on why each of its types refuses the value. */
static int length_of_message(const char *message)
{
    static const char end[] = "no matching subtype found";
    const char *found = strstr(message, "no matching subtype found:\n");
    return (int)(found ? (size_t)(found - message) + strlen(end) : strlen(message));
}

char *schema_told_of_value(const struct lysc_node *node, const char *message)
{
    const char *prefix = after_prefix(message, "Failed to resolve prefix ");
    if (prefix)
        return xformat(
            "No xmlns declares the prefix %.*s: add xmlns:PREFIX with the namespace of its module.",
            (int)strcspn(prefix, "."), prefix);
    if (!strchr(message, '"') || !node)
        return xstrdup(message);
    if (is_secret(node))
        return told_of_secret(node, message);
    AUTO_FREE char *allowed = schema_allowed(node, message);
    const int length = length_of_message(message);
    return xformat(allowed ? "%.*s%s It may be %s." : "%.*s%s", length, message,
                   message[length] ? "." : "", allowed);
}

/* A module folds its error-message into lines, which a sentence does not have. */
static void unfold(char *text)
{
    char *to = text;
    for (; *text; text++) {
        const bool folded = *text == '\n';
        *to++ = (char)(folded ? ' ' : *text);
        if (folded)
            text += strspn(text + 1, "\n ");
    }
    *to = '\0';
}

/* Whether a message of libyang quotes the schema alone, and no value. */
static bool is_about_structure(const char *message)
{
    static const char *const beginnings[] = {
        "Mandatory node \"",     "Mandatory choice \"", "Too few \"",
        "Too many \"",           "When condition \"",   "Must condition \"",
        "Data for both cases \""};
    for (size_t i = 0; i < COUNT(beginnings); i++)
        if (starts_with(message, beginnings[i]))
            return true;
    return false;
}

/* The same of an error with its place; what a reference names is no secret. */
static char *told_of(const struct schema *schema, const struct ly_err_item *item, const char *path)
{
    const struct lysc_node *node = NULL;
    AUTO_FREE char *message = xstrdup(item->msg);
    if (path && strchr(message, '"') && !is_about_structure(message) &&
        (!item->apptag || strcmp(item->apptag, "instance-required") != 0))
        node = lys_find_path(schema->ctx, NULL, path, 0); /* the item is gone if that fails */
    char *told = schema_told_of_value(node, message);
    unfold(told);
    return told;
}

/*
 * The leaves that are the same in two instances, of the one that libyang names last: 'Unique data
 * leaf(s) "a b/c" not satisfied in "/m:x/y[k='1']" and "/m:x/y[k='2']".'
 */
static void add_non_unique(const struct ly_err_item *item, struct error *err)
{
    char *names = NULL, *rest = NULL;
    const char *last = strstr(item->msg, "\" and \"/"), *end = strrchr(item->msg, '"');
    if (!last || end <= last + 7 || sscanf(item->msg, "%*[^\"]\"%m[^\"]", &names) != 1)
        return;
    last += 7;
    for (char *name = strtok_r(names, " ", &rest); name; name = strtok_r(NULL, " ", &rest)) {
        AUTO_FREE char *path = xformat("%.*s/%s", (int)(end - last), last, name);
        error_add_non_unique(err, path);
    }
    free(names);
}

/* What error-info has to say of a broken rule. */
static void explain_rule(const struct ly_err_item *item, const struct lysc_node *missing,
                         struct error *err)
{
    if (!err)
        return;
    if (missing && missing->nodetype == LYS_CHOICE && !err->missing_choice)
        err->missing_choice = xstrdup(missing->name);
    if (same_string(item->apptag, "data-not-unique") && !err->non_unique)
        add_non_unique(item, err);
}

enum outcome schema_refuse_tree(const struct schema *schema, const struct lyd_node *tree,
                                const char *instance, struct error *err, const char *fallback)
{
    const struct ly_err_item *item = ly_err_first(schema->ctx);
    /* The first error is the cause; those after it follow from it. */
    while (item && item->level != LY_LLERR)
        item = item->next;
    if (!item)
        return refuse(err, TAG_OPERATION_FAILED, instance, "%s", fallback);
    const struct lysc_node *missing = libyang_missing(schema->ctx, item);
    AUTO_FREE char *path = missing ? schema_path_of_missing(tree, missing) : NULL;
    if (!path) {
        path = location_of(item, instance);
        char *last = path && missing && missing->nodetype == LYS_CHOICE ? strrchr(path, '/') : NULL;
        if (last && last > path)
            *last = '\0';
    }
    enum error_tag tag = tag_of(item);
    AUTO_FREE char *app_tag = tag != TAG_TOO_BIG ? xstrdup(item->apptag) : NULL;
    AUTO_FREE char *told = missing ? schema_told_of_missing(missing) : told_of(schema, item, path);
    bool first = !err || err->outcome == DONE;
    refuse(err, tag, path, "%s", told);
    error_set_app_tag(err, app_tag);
    if (first)
        explain_rule(item, missing, err);
    ly_err_clean(schema->ctx, NULL);
    return REFUSED;
}

enum outcome schema_refuse(const struct schema *schema, const char *instance, struct error *err,
                           const char *fallback)
{
    return schema_refuse_tree(schema, NULL, instance, err, fallback);
}
