/*
 * The table of shapes, which maps YANG nodes to the CIB's XML elements.
 */
#include "backends/cluster/pacemaker/cib_shape.h"

#include <stddef.h>
#include <string.h>

#include "backends/cluster/pacemaker/cib_pairs.h"

/* clang-format off */
#define ATTRIBUTES(...) (const struct cib_attribute_shape[]){__VA_ARGS__, {NULL, NULL, false}}
#define PARTS(...) (const struct cib_shape *const[]){__VA_ARGS__, NULL}
/* clang-format on */

/* Map a leaf to the XML attribute of the same name. */
#define SAME(name) {name, name, false}
#define SECONDS(name) {name, name, true}

/* Rules. */

static const struct cib_shape expression = {
    .node = "expression",
    .element = "expression",
    .attributes = ATTRIBUTES(SAME("attribute"), SAME("operation"), SAME("value"), SAME("type"),
                             SAME("value-source")),
};

static const struct cib_shape duration = {
    .node = "duration",
    .element = "duration",
    .naming = CIB_BY_OWNER,
    .attributes = ATTRIBUTES(SAME("years"), SAME("months"), SAME("weeks"), SAME("days"),
                             SAME("hours"), SAME("minutes"), SAME("seconds")),
};

static const struct cib_shape specification = {
    .node = "date-spec",
    .element = "date_spec",
    .naming = CIB_BY_OWNER,
    .attributes = ATTRIBUTES(SAME("years"), SAME("months"), SAME("monthdays"), SAME("hours"),
                             SAME("minutes"), SAME("seconds"), SAME("yeardays"), SAME("weekyears"),
                             SAME("weeks"), SAME("weekdays")),
};

static const struct cib_shape date = {
    .node = "date-expression",
    .element = "date_expression",
    .attributes = ATTRIBUTES(SAME("operation"), SAME("start"), SAME("end")),
    .parts = PARTS(&duration, &specification),
};

static const struct cib_shape resource_expression = {
    .node = "resource-expression",
    .element = "rsc_expression",
    .attributes = ATTRIBUTES(SAME("class"), SAME("provider"), SAME("type")),
};

static const struct cib_shape operation_expression = {
    .node = "operation-expression",
    .element = "op_expression",
    .attributes = ATTRIBUTES({"operation", "name", false}, SECONDS("interval")),
};

/*
 * A rule without a score. The YANG module restricts which kinds of expression the rule may contain
 * in each place, and how deeply rules may nest.
 */
static const struct cib_shape condition = {
    .node = "rule",
    .element = "rule",
    .attributes = ATTRIBUTES(SAME("boolean-op")),
    .parts = PARTS(&expression, &date, &resource_expression, &operation_expression, &condition),
};

static const struct cib_shape rule = {
    .node = "rule",
    .element = "rule",
    .attributes =
        ATTRIBUTES(SAME("score"), SAME("score-attribute"), SAME("role"), SAME("boolean-op")),
    .parts = PARTS(&expression, &date, &condition),
};

/* Named sets of name-value pairs. */

#define NAMED_SET(NODE, ELEMENT, SECTION)                                                          \
    {.node = (NODE),                                                                               \
     .element = (ELEMENT),                                                                         \
     .within = (SECTION),                                                                          \
     .lists = CIB_IS_A_SET,                                                                        \
     .whole = true,                                                                                \
     .attributes = ATTRIBUTES(SAME("score")),                                                      \
     .parts = PARTS(&condition)}

static const struct cib_shape option_set =
    NAMED_SET("option-set", "cluster_property_set", "crm_config");
static const struct cib_shape resource_defaults =
    NAMED_SET("resource-default-set", "meta_attributes", "rsc_defaults");
static const struct cib_shape operation_defaults =
    NAMED_SET("operation-default-set", "meta_attributes", "op_defaults");
const struct cib_shape cib_rule_set = NAMED_SET("rule-set", "meta_attributes", NULL);

/* Resources. */

#define OPERATION(NODE)                                                                            \
    {.node = (NODE),                                                                               \
     .element = "op",                                                                              \
     .within = "operations",                                                                       \
     .naming = CIB_BY_OPERATION,                                                                   \
     .lists = CIB_HAS_SETS,                                                                        \
     .attributes =                                                                                 \
         ATTRIBUTES(SAME("name"), SECONDS("interval"), SECONDS("timeout"), SAME("role"),           \
                    SAME("on-fail"), SAME("enabled"), SECONDS("start-delay"),                      \
                    SAME("interval-origin"), SAME("record-pending"), SAME("description"))}

static const struct cib_shape operation = OPERATION("operation");
const struct cib_shape cib_role_operation = OPERATION("role-operation");

#define PRIMITIVE(NODE, ELEMENT, SECTION)                                                          \
    {.node = (NODE),                                                                               \
     .element = (ELEMENT),                                                                         \
     .within = (SECTION),                                                                          \
     .lists = CIB_HAS_SETS,                                                                        \
     .attributes = ATTRIBUTES(SAME("class"), SAME("provider"), SAME("type"), SAME("template"),     \
                              SAME("description")),                                                \
     .parts = PARTS(&operation, &cib_role_operation)}

static const struct cib_shape template = PRIMITIVE("template", "template", "resources");
static const struct cib_shape resource = PRIMITIVE("resource", "primitive", "resources");
const struct cib_shape cib_member = PRIMITIVE("member", "primitive", NULL);

static const struct cib_shape group = {
    .node = "group",
    .element = "group",
    .within = "resources",
    .lists = CIB_HAS_SETS,
    .attributes = ATTRIBUTES(SAME("description")),
    .parts = PARTS(&cib_member),
};

const struct cib_shape cib_inner_group = {
    .node = "group-settings",
    .element = "group",
    .lists = CIB_HAS_SETS,
    .attributes = ATTRIBUTES(SAME("description")),
};

/* A clone's members are not listed in .parts, because they may be wrapped in a group. */
static const struct cib_shape clone_shape = {
    .node = "clone",
    .element = "clone",
    .within = "resources",
    .lists = CIB_HAS_SETS,
    .attributes = ATTRIBUTES(SAME("description")),
};

#define RUNTIME(NAME)                                                                              \
    {.node = (NAME),                                                                               \
     .element = (NAME),                                                                            \
     .naming = CIB_BY_NOTHING,                                                                     \
     .attributes =                                                                                 \
         ATTRIBUTES(SAME("image"), SAME("replicas"), SAME("replicas-per-host"),                    \
                    SAME("promoted-max"), SAME("run-command"), SAME("network"), SAME("options"))}

static const struct cib_shape podman = RUNTIME("podman");
static const struct cib_shape docker = RUNTIME("docker");
static const struct cib_shape rkt = RUNTIME("rkt");

static const struct cib_shape port = {
    .node = "port-mapping",
    .element = "port-mapping",
    .attributes = ATTRIBUTES(SAME("port"), SAME("internal-port"), SAME("range")),
};

static const struct cib_shape network = {
    .node = "network",
    .element = "network",
    .naming = CIB_BY_NOTHING,
    .attributes = ATTRIBUTES(SAME("ip-range-start"), SAME("control-port"), SAME("host-interface"),
                             SAME("host-netmask"), SAME("add-host")),
    .parts = PARTS(&port),
};

static const struct cib_shape folder = {
    .node = "storage-mapping",
    .element = "storage-mapping",
    .within = "storage",
    .attributes = ATTRIBUTES(SAME("source-dir"), SAME("source-dir-root"), SAME("target-dir"),
                             SAME("options")),
};

static const struct cib_shape bundle = {
    .node = "bundle",
    .element = "bundle",
    .within = "resources",
    .lists = CIB_HAS_SETS,
    .attributes = ATTRIBUTES(SAME("description")),
    .parts = PARTS(&podman, &docker, &rkt, &network, &folder, &cib_member),
};

/* Constraints. */

static const struct cib_shape reference = {
    .node = "resource", .element = "resource_ref", .naming = CIB_BY_VALUE};

static const struct cib_shape set = {
    .node = "set",
    .element = "resource_set",
    .attributes = ATTRIBUTES(SAME("sequential"), SAME("require-all"), SAME("action"), SAME("role"),
                             SAME("ordering"), SAME("score")),
    .parts = PARTS(&reference),
};

static const struct cib_shape location = {
    .node = "location",
    .element = "rsc_location",
    .within = "constraints",
    .whole = true,
    .attributes = ATTRIBUTES({"resource", "rsc", false}, {"resource-pattern", "rsc-pattern", false},
                             SAME("node"), SAME("score"), SAME("role"), SAME("resource-discovery")),
    .parts = PARTS(&set, &rule),
};

static const struct cib_shape order = {
    .node = "order",
    .element = "rsc_order",
    .within = "constraints",
    .whole = true,
    .attributes = ATTRIBUTES(SAME("first"), SAME("then"), SAME("first-action"), SAME("then-action"),
                             SAME("kind"), SAME("symmetrical"), SAME("require-all")),
    .parts = PARTS(&set),
};

static const struct cib_shape colocation = {
    .node = "colocation",
    .element = "rsc_colocation",
    .within = "constraints",
    .whole = true,
    .attributes = ATTRIBUTES({"resource", "rsc", false}, {"with", "with-rsc", false},
                             {"role", "rsc-role", false}, {"with-role", "with-rsc-role", false},
                             SAME("node-attribute"), SAME("score"), SAME("influence")),
    .parts = PARTS(&set),
};

static const struct cib_shape ticket = {
    .node = "ticket",
    .element = "rsc_ticket",
    .within = "constraints",
    .whole = true,
    .attributes = ATTRIBUTES({"resource", "rsc", false}, {"role", "rsc-role", false},
                             SAME("ticket"), SAME("loss-policy")),
    .parts = PARTS(&set),
};

/* The remaining CIB sections: tags, alerts and fencing levels. */

static const struct cib_shape tagged = {
    .node = "reference", .element = "obj_ref", .naming = CIB_BY_VALUE};

static const struct cib_shape tag = {
    .node = "tag", .element = "tag", .within = "tags", .whole = true, .parts = PARTS(&tagged)};

static const struct cib_shape recipient = {
    .node = "recipient",
    .element = "recipient",
    .naming = CIB_BY_RECIPIENT,
    .lists = CIB_HAS_SETS | CIB_TIMEOUT,
    .attributes = ATTRIBUTES(SAME("value"), SAME("description")),
};

static const struct cib_shape alert = {
    .node = "alert",
    .element = "alert",
    .within = "alerts",
    .lists = CIB_HAS_SETS | CIB_TIMEOUT,
    .attributes = ATTRIBUTES(SAME("path"), SAME("description")),
    .parts = PARTS(&recipient),
};

static const struct cib_shape level = {
    .node = "fencing-level",
    .element = "fencing-level",
    .within = "fencing-topology",
    .whole = true,
    .attributes = ATTRIBUTES({"node", "target", false}, {"level", "index", false}),
};

const struct cib_shape *const cib_entries[] = {
    &template,           &resource, &group, &clone_shape, &bundle, &location,   &order,
    &colocation,         &ticket,   &tag,   &alert,       &level,  &option_set, &resource_defaults,
    &operation_defaults, NULL};

const struct cib_pair_shape cib_pair_lists[] = {
    {"option", "crm_config", "cluster_property_set", CIB_OPTION_SET, "option-set"},
    {"resource-default", "rsc_defaults", "meta_attributes", CIB_RESOURCE_SET,
     "resource-default-set"},
    {"operation-default", "op_defaults", "meta_attributes", CIB_OPERATION_SET,
     "operation-default-set"},
    {"capacity", "node", "utilization", NULL, NULL},
    {"node-attribute", "node", "instance_attributes", NULL, NULL},
    {NULL, NULL, NULL, NULL, NULL},
};

const struct cib_shape *cib_shape_find(const struct cib_shape *const *shapes, const char *node)
{
    for (; shapes && *shapes; shapes++)
        if (!strcmp((*shapes)->node, node))
            return *shapes;
    return NULL;
}
