/*
 * Every configured list of the YANG modules is judged, or is exempt with a reason. Every alarm is
 * a kind of a judge.
 */
#include "tests/unit/given.h"

#include <fnmatch.h>

#include "agent/event/judgement.h"

#include <cmocka.h>

/* Lists that need no judge of their own, by patterns of fnmatch(3) in which * also takes a slash.
 */
static const struct exemption {
    const char *pattern, *reason;
} exemptions[] = {
    {"/noria-compute:*/parameter", "settings of a node or partition"},
    {"/noria-storage:storage/lock-manager/*", "settings of the lock manager, which is judged"},
    {"/noria-storage:*/logical-volume/node", "a setting of a volume, for one node"},
    {"/noria-vrrp:*/@(static|virtual)-@(route|rule)*", "the agent does not read routes and rules"},
    {"/ietf-netconf-acm:*", "access rules are settings"},
    {"/noria-agent:*/@(host-key|user|community|view|target)", "settings of a protocol"},
    {"/noria-restconf:restconf/token", "a setting of a protocol"},
    {"/noria-mail:mail/recipient", "a message that is not sent raises mail-failed"},
    {"/noria-metrics*", "settings of what is measured and kept"},
    {"/noria-group-sync:*", "settings of other objects, for single members"},
    {"*/noria-health:health/check*", "the results of checks judge their real server"},
    {"/noria-volume:*/service/check/*", "the result of a check judges its service"},
    {"/noria-health:health-engine/notify-fifo", "a setting of where changes are told"},
    {"/noria-vrrp:vrrp/further-fifo", "a setting of where changes are told"},
    {"/noria-vrrp:vrrp/@(script|file|process|bfd-session|*track-*)", "inputs of an instance"},
    {"/noria-vrrp:vrrp/@(announcements/group|link-poll|interface-delay|*/unicast-peer)",
     "settings of keepalived"},
    {"/noria-vrrp:vrrp/instance/@(virtual|excluded)-address",
     "they are judged with their instance"},
    {"/noria-cluster:cluster/node/link", "links are judged with their node"},
    {"/noria-cluster:cluster/@(resource|group|clone|bundle)/*", "settings of a resource"},
    {"/noria-cluster:cluster/@(option|*-default|alert|template|capacity|node-attribute)*",
     "settings of the resource manager; drift names a difference"},
    {"/noria-cluster:cluster/@(fencing-level|tag|location|order|colocation|ticket)*",
     "constraints; drift names a difference"},
    {"/noria-null:*", "a stand-in for tests"},
};

#define EXEMPTIONS (sizeof(exemptions) / sizeof(*exemptions))

static bool used[EXEMPTIONS];

static bool is_judged(const char *path)
{
    const struct backend_ops *ops;
    for (size_t i = 0; (ops = backend_known(i)); i++)
        for (const char *const *object = ops->objects; object && *object; object++)
            if (!strcmp(*object, path))
                return true;
    return false;
}

static bool is_exempt(const char *path)
{
    for (size_t i = 0; i < EXEMPTIONS; i++)
        if (!fnmatch(exemptions[i].pattern, path, FNM_EXTMATCH))
            return used[i] = true;
    return false;
}

static LY_ERR visit_list(struct lysc_node *node, void *forgotten, ly_bool *skip_children)
{
    char path[512];
    if (!(node->flags & LYS_CONFIG_W) || node->nodetype != LYS_LIST)
        return LY_SUCCESS;
    lysc_path(node, LYSC_PATH_DATA, path, sizeof(path));
    if (!is_judged(path) && !is_exempt(path)) {
        print_error("Nothing judges %s: name it in backend_ops.objects, or exempt it.\n", path);
        ++*(size_t *)forgotten;
    }
    return LY_SUCCESS;
}

static void test_each_list_is_judged_or_exempt(void **state)
{
    size_t forgotten = 0;
    uint32_t place = 0;
    for (const struct lys_module *module; (module = ly_ctx_get_module_iter(schema->ctx, &place));)
        if (module->implemented)
            lysc_module_dfs_full(module, visit_list, &forgotten);
    assert_int_equal(forgotten, 0);
    for (size_t i = 0; i < EXEMPTIONS; i++)
        if (!used[i])
            fail_msg("The exemption of %s is not needed.", exemptions[i].pattern);
}

static void test_each_judged_path_is_configuration(void **state)
{
    const struct backend_ops *ops;
    for (size_t i = 0; (ops = backend_known(i)); i++)
        for (const char *const *object = ops->objects; object && *object; object++) {
            const struct lysc_node *node = lys_find_path(schema->ctx, NULL, *object, 0);
            if (!node || !(node->flags & LYS_CONFIG_W))
                fail_msg("%s judges %s, which is no configuration.", ops->name, *object);
        }
}

/* Alarms. */

/* Whether a kind is that of an identity. Those of noria-alarms are written without the module. */
static bool is_kind_of(const struct condition_kind *kind, const struct lysc_ident *identity)
{
    char name[256];
    const bool own = !strcmp(identity->module->name, "noria-alarms");
    snprintf(name, sizeof(name), "%s%s%s", own ? "" : identity->module->name, own ? "" : ":",
             identity->name);
    return kind->alarm && !strcmp(kind->name, name);
}

/* Count the kinds of each identity without others derived from it, and fail for one without. */
static size_t count_kinds(const struct lysc_ident *identity)
{
    const struct backend_ops *ops;
    size_t count = 0;
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(identity->derived); i++)
        count += count_kinds(identity->derived[i]);
    for (size_t i = 0; !identity->derived && (ops = backend_known(i)); i++)
        for (size_t k = 0; ops->conditions && k < ops->conditions->count; k++)
            count += is_kind_of(&ops->conditions->kinds[k], identity);
    if (!count)
        fail_msg("No judge has the alarm %s.", identity->name);
    return count;
}

static void test_alarms_and_kinds_are_the_same(void **state)
{
    const struct backend_ops *ops;
    size_t alarms = 0;
    for (size_t i = 0; (ops = backend_known(i)); i++)
        for (size_t k = 0; ops->conditions && k < ops->conditions->count; k++) {
            const struct condition_kind *kind = &ops->conditions->kinds[k];
            const bool is_fault =
                kind->nature == CONDITION_FAULT || kind->nature == CONDITION_UNKNOWN;
            assert_true(kind->name && kind->state);
            if (is_fault ? !kind->severity : kind->alarm)
                fail_msg("%s lacks a severity, or has an alarm without a fault.", kind->name);
            alarms += kind->alarm;
        }
    const struct lys_module *module = ly_ctx_get_module_implemented(schema->ctx, "noria-alarms");
    assert_string_equal(module->identities->name, "noria-alarm");
    assert_int_equal(count_kinds(module->identities), alarms);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_list_is_judged_or_exempt),
        cmocka_unit_test(test_each_judged_path_is_configuration),
        cmocka_unit_test(test_alarms_and_kinds_are_the_same),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
