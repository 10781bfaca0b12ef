/*
 * The NACM rules (/ietf-netconf-acm:nacm), compiled into the form that access checks use.
 *
 * They are built from a valid configuration entry. From then on they are immutable and
 * reference-counted, so any thread may read them while it holds a reference.
 */
#ifndef NORIA_ACCESS_RULES_H
#define NORIA_ACCESS_RULES_H

#include "agent/datastore/entry.h"

/** The kinds of access (RFC 8341, 2.2), which are the bits of a rule's access-operations. */
enum access_right {
    ACCESS_CREATE = 1,
    ACCESS_READ = 2,
    ACCESS_UPDATE = 4,
    ACCESS_DELETE = 8,
    ACCESS_EXEC = 16,
    ACCESS_ANY = 31,
};

/** A predicate of a rule's path. */
struct rule_predicate {
    const struct lysc_node *key; /**< The list key or leaf-list whose value is compared. */
    char *value; /**< The canonical value to match; NULL stands for the user's name. Owned. */
};

/** One rule. */
struct rule {
    bool any_module;
    /**
     * The module that the rule names. It is NULL if the agent has not loaded that module, and the
     * rule then matches nothing.
     */
    const struct lys_module *module;
    enum rule_type { RULE_ANY, RULE_OPERATION, RULE_NOTIFICATION, RULE_DATA } type;
    char *name; /**< The name of the operation or notification; NULL matches any. Owned. */
    /** For RULE_DATA: the schema node that the rule covers; NULL means all data. */
    const struct lysc_node *where;
    /** The predicates on the node 'where' and on its ancestors. Owned. */
    struct rule_predicate *predicates;
    size_t predicate_count, predicate_room;
    unsigned int rights; /**< Bit mask of enum access_right. */
    bool permit;
};

/** A list of rules for some groups. */
struct rule_list {
    bool any_group;
    char **groups; /**< The array and its strings are owned. */
    size_t group_count;
    struct rule *rules; /**< In the configured order. Owned. */
    size_t rule_count;
};

/** A group of users. */
struct rule_group {
    char *name;   /**< Owned. */
    char **users; /**< The array and its strings are owned. */
    size_t user_count;
};

/**
 * All rules, and the defaults that apply where no rule matches. Other code may read the fields, but
 * must not change them.
 */
struct access_rules {
    atomic_uint refs;
    bool enabled;
    bool read_default; /**< For this default and the next two, true means permit. */
    bool write_default;
    bool exec_default;
    bool external_groups;      /**< Also use the groups that the transport reports. */
    struct rule_group *groups; /**< Owned. */
    size_t group_count;
    struct rule_list *lists; /**< In the configured order. Owned. */
    size_t list_count;
};

/**
 * Compile the container /ietf-netconf-acm:nacm into rules.
 * @param nacm The validated container, with its defaults filled in.
 * @param[out] rules Gets the rules, with one reference.
 * @return REFUSED if the agent cannot interpret a rule; the error has that rule's path.
 */
enum outcome access_rules_new(const struct lyd_node *nacm, struct access_rules **rules,
                              struct error *err);

/** Take another reference to the rules, and return them. */
struct access_rules *access_rules_ref(struct access_rules *rules);

/** Release a reference. The argument may be NULL. */
void access_rules_unref(struct access_rules *rules);

/**
 * Compile the path of a rule (rule_path.c).
 * @param rule The function sets its fields `where` and `predicates`. The rule owns the predicates,
 *     even after a failure.
 * @param path A node-instance-identifier in libyang's canonical form, with module names as
 *     prefixes.
 * @param at The leaf that holds the path. An error is reported at this leaf.
 */
enum outcome rule_compile_path(struct rule *rule, const char *path, const struct lyd_node *at,
                               struct error *err);

#endif
