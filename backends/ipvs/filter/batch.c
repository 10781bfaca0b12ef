#include "backends/ipvs/filter/batch.h"

#include <linux/netfilter/nfnetlink.h>
#include <stdlib.h>
#include <string.h>

#include "backends/ipvs/filter/rules.h"
#include "backends/ipvs/filter/settings.h"
#include "base/array.h"
#include "privilege/filter_message.h"
#include "privilege/privilege.h"

#define MESSAGE_MOST 4096 /* more than the longest rule needs */

/*
 * The most clients in a meter. The kernel takes the initial hash size from the low 16 bits, which
 * are 0 here, so the set starts small.
 */
#define METER_SIZE 262144

/*
 * The data type numbers of nft(8). The kernel stores them without interpreting them. The type of a
 * concatenated key has six bits for each field.
 */
enum { TYPE_IPV4 = 7, TYPE_IPV6 = 8, TYPE_PROTOCOL = 12, TYPE_PORT = 13, TYPE_MARK = 19 };
enum { TYPE_CLASSID = 23, TYPE_BITS = 6 };

/*
 * The netfilter hook and priority of each stage. Requests are handled after the usual filters (0),
 * which may mark them, and before IPVS (98). Replies are handled before the mangle rules (-150),
 * which may classify them. The director's own requests reach IPVS at -99. Strays are the packets
 * that IPVS has not taken, and has left to the director.
 */
static const struct {
    const char *type;
    uint32_t hook;
    int32_t priority;
} hooks[FILTER_STAGES] = {
    [STAGE_REQUESTS] = {"filter", NF_INET_LOCAL_IN, 60},
    [STAGE_NAT] = {"nat", NF_INET_POST_ROUTING, 90},
    [STAGE_REPLIES] = {"filter", NF_INET_POST_ROUTING, -160},
    [STAGE_MARKING] = {"filter", NF_INET_LOCAL_IN, 55},
    [STAGE_LOCAL_MARKING] = {"filter", NF_INET_LOCAL_OUT, -110},
    [STAGE_STRAYS] = {"filter", NF_INET_LOCAL_IN, 110},
};

/* -- Messages --------------------------------------------------------------------------------- */

/*
 * Start a message. Return NULL if out of memory. The caller passes `made` as false if it could not
 * allocate the message's content, which fails the batch.
 */
static struct nlmsghdr *begin(struct filter_batch *batch, uint16_t type, uint16_t flags, bool made)
{
    if (made && batch->room - batch->size < MESSAGE_MOST) {
        const size_t room = batch->room * 2 + MESSAGE_MOST;
        char *data = realloc(batch->data, room);
        made = data;
        batch->data = data ? data : batch->data;
        batch->room = data ? room : batch->room;
    }
    batch->failed = batch->failed || !made;
    return batch->failed ? NULL
                         : libnftnl.nftnl_nlmsg_build_hdr(batch->data + batch->size, type,
                                                          NFPROTO_INET, flags, ++batch->count);
}

static void end(struct filter_batch *batch, const struct nlmsghdr *message)
{
    batch->size += NLMSG_ALIGN(message->nlmsg_len);
}

static const char *table_of(const struct filter_batch *batch)
{
    return batch->table ? batch->table : PRIVILEGE_FILTER_TABLE;
}

/* Add a message about the table. With `owned`, the table belongs to the sending socket. */
static void put_table_as(struct filter_batch *batch, uint16_t type, uint16_t flags, bool owned)
{
    struct nftnl_table *table = allocated(libnftnl.nftnl_table_alloc());
    struct nlmsghdr *message =
        begin(batch, type, flags,
              !libnftnl.nftnl_table_set_str(table, NFTNL_TABLE_NAME, table_of(batch)));
    if (message) {
        if (owned)
            libnftnl.nftnl_table_set_u32(table, NFTNL_TABLE_FLAGS, NFT_TABLE_F_OWNER);
        libnftnl.nftnl_table_nlmsg_build_payload(message, table);
        end(batch, message);
    }
    libnftnl.nftnl_table_free(table);
}

/* Add a message that contains only the table's name. */
static void put_table(struct filter_batch *batch, uint16_t type, uint16_t flags)
{
    put_table_as(batch, type, flags, false);
}

static void put_chain(struct filter_batch *batch, const struct filter_name *name, bool add)
{
    char text[FILTER_NAME_SIZE];
    struct nftnl_chain *chain = allocated(libnftnl.nftnl_chain_alloc());
    bool made =
        !libnftnl.nftnl_chain_set_str(chain, NFTNL_CHAIN_TABLE, table_of(batch)) &&
        !libnftnl.nftnl_chain_set_str(chain, NFTNL_CHAIN_NAME, filter_name_text(name, text));
    if (made && add && name->container == CHAIN_HOOK) {
        made = !libnftnl.nftnl_chain_set_str(chain, NFTNL_CHAIN_TYPE, hooks[name->use].type);
        libnftnl.nftnl_chain_set_u32(chain, NFTNL_CHAIN_HOOKNUM, hooks[name->use].hook);
        libnftnl.nftnl_chain_set_s32(chain, NFTNL_CHAIN_PRIO, hooks[name->use].priority);
        libnftnl.nftnl_chain_set_u32(chain, NFTNL_CHAIN_POLICY, NF_ACCEPT);
    }
    struct nlmsghdr *message =
        begin(batch, add ? NFT_MSG_NEWCHAIN : NFT_MSG_DELCHAIN, add ? NLM_F_CREATE : 0, made);
    if (message) {
        libnftnl.nftnl_chain_nlmsg_build_payload(message, chain);
        end(batch, message);
    }
    libnftnl.nftnl_chain_free(chain);
}

/* Add a message that appends a rule, or without `add` deletes all rules of the object's chain. */
static void put_rule(struct filter_batch *batch, const struct filter_object *object, bool add)
{
    char text[FILTER_NAME_SIZE];
    struct nftnl_rule *rule = allocated(libnftnl.nftnl_rule_alloc());
    const bool made = !libnftnl.nftnl_rule_set_str(rule, NFTNL_RULE_TABLE, table_of(batch)) &&
                      !libnftnl.nftnl_rule_set_str(rule, NFTNL_RULE_CHAIN,
                                                   filter_name_text(&object->name, text)) &&
                      (!add || filter_rule_express(object, rule));
    struct nlmsghdr *message = begin(batch, add ? NFT_MSG_NEWRULE : NFT_MSG_DELRULE,
                                     add ? NLM_F_CREATE | NLM_F_APPEND : 0, made);
    if (message) {
        libnftnl.nftnl_rule_nlmsg_build_payload(message, rule);
        end(batch, message);
    }
    libnftnl.nftnl_rule_free(rule);
}

/* -- Sets ------------------------------------------------------------------------------------- */

/* Allocate a set object, and fill in its table and its name. Return NULL if out of memory. */
static struct nftnl_set *new_set(const struct filter_name *name)
{
    char text[FILTER_NAME_SIZE];
    struct nftnl_set *set = allocated(libnftnl.nftnl_set_alloc());
    if (!libnftnl.nftnl_set_set_str(set, NFTNL_SET_TABLE, PRIVILEGE_FILTER_TABLE) &&
        !libnftnl.nftnl_set_set_str(set, NFTNL_SET_NAME, filter_name_text(name, text)))
        return set;
    libnftnl.nftnl_set_free(set);
    return NULL;
}

static bool maps_to_number(const struct filter_name *name)
{
    return name->container == SET_SERVICES || name->container == SET_VALUES;
}

static bool maps_to_chain(const struct filter_name *name)
{
    return name->container == SET_CHAINS || name->container == SET_PORT_CHAINS;
}

/*
 * Record the byte order in the set's user data, since nft(8) otherwise prints numbers byte-swapped.
 * Return false if out of memory.
 */
static bool define_byte_order(struct nftnl_set *set, bool key_is_number, bool data_is_number)
{
    enum { KEY_ORDER, DATA_ORDER, HOST_ENDIAN = 1 };
    const struct __attribute__((packed)) {
        uint8_t type, size;
        uint32_t value;
    } notes[] = {{KEY_ORDER, 4, HOST_ENDIAN}, {DATA_ORDER, 4, HOST_ENDIAN}};
    const uint32_t size = (key_is_number + data_is_number) * sizeof *notes;
    return !size || !libnftnl.nftnl_set_set_data(set, NFTNL_SET_USERDATA,
                                                 &notes[key_is_number ? 0 : 1], size);
}

/* Define the type and the length of a set's key. Return false if out of memory. */
static bool define_key(struct nftnl_set *set, const struct filter_name *name)
{
    const uint32_t address = name->family == AF_INET6 ? TYPE_IPV6 : TYPE_IPV4;
    const uint32_t address_size = name->family == AF_INET6 ? 16 : 4;
    const bool services = name->container == SET_SERVICES || name->container == SET_OTHERS;
    uint32_t type = services ? TYPE_MARK : TYPE_CLASSID, size = 4;
    if (name->container == SET_PORT_CHAINS || name->container == SET_SOURCES ||
        name->container == SET_REAL_SERVERS) {
        type = address;
        size = address_size;
    } else if (name->container == SET_CLIENTS || name->container == SET_METER) {
        type = type << TYPE_BITS | address;
        size += address_size;
    } else if (services && name->match != MATCH_MARK) {
        type = address << TYPE_BITS | TYPE_PROTOCOL;
        size += address_size;
    }
    if (services && name->match == MATCH_PORT) {
        type = type << TYPE_BITS | TYPE_PORT;
        size += 4;
    }
    libnftnl.nftnl_set_set_u32(set, NFTNL_SET_KEY_TYPE, type);
    libnftnl.nftnl_set_set_u32(set, NFTNL_SET_KEY_LEN, size);
    return define_byte_order(set, type == TYPE_MARK || type == TYPE_CLASSID, maps_to_number(name));
}

/*
 * Fill in a set's attributes. A set that gets no size becomes a hash table that grows. Return false
 * if out of memory.
 */
static bool define_set(struct nftnl_set *set, const struct filter_name *name, uint32_t id)
{
    uint32_t flags = 0;
    if (!define_key(set, name))
        return false;
    if (maps_to_number(name)) {
        flags = NFT_SET_MAP;
        libnftnl.nftnl_set_set_u32(set, NFTNL_SET_DATA_TYPE, TYPE_CLASSID);
        libnftnl.nftnl_set_set_u32(set, NFTNL_SET_DATA_LEN, 4);
    } else if (maps_to_chain(name)) {
        flags = NFT_SET_MAP;
        libnftnl.nftnl_set_set_u32(set, NFTNL_SET_DATA_TYPE, NFT_DATA_VERDICT);
    } else if (name->container == SET_METER) {
        flags = NFT_SET_EVAL;
        libnftnl.nftnl_set_set_u32(set, NFTNL_SET_DESC_SIZE, METER_SIZE);
    } else if (name->container == SET_COUNTERS) {
        struct nftnl_expr *counter = libnftnl.nftnl_expr_alloc("counter");
        if (!counter)
            return false;
        libnftnl.nftnl_set_add_expr(set, counter);
    }
    if (name->container == SET_METER && name->use == FILTER_RATE) {
        /* A client's entry expires once its token bucket has refilled. */
        const uint64_t seconds = FILTER_BURST_OF(name->value) / FILTER_RATE_OF(name->value) + 2;
        flags |= NFT_SET_TIMEOUT;
        libnftnl.nftnl_set_set_u64(set, NFTNL_SET_TIMEOUT, seconds * 1000);
    }
    libnftnl.nftnl_set_set_u32(set, NFTNL_SET_FLAGS, flags);
    libnftnl.nftnl_set_set_u32(set, NFTNL_SET_ID, id);
    return true;
}

static void put_set(struct filter_batch *batch, const struct filter_name *name, bool add)
{
    struct nftnl_set *set = new_set(name);
    struct nlmsghdr *message =
        begin(batch, add ? NFT_MSG_NEWSET : NFT_MSG_DELSET, add ? NLM_F_CREATE : 0,
              set && (!add || define_set(set, name, batch->count)));
    if (message) {
        libnftnl.nftnl_set_nlmsg_build_payload(message, set);
        end(batch, message);
    }
    if (set)
        libnftnl.nftnl_set_free(set);
}

/* Add an element's key to a set, and with `whole` also its data. Return false if out of memory. */
static bool add_element(struct nftnl_set *set, const struct filter_object *object, bool whole)
{
    char text[FILTER_NAME_SIZE];
    struct nftnl_set_elem *element = allocated(libnftnl.nftnl_set_elem_alloc());
    libnftnl.nftnl_set_elem_add(set, element);
    libnftnl.nftnl_set_elem_set(element, NFTNL_SET_ELEM_KEY, object->key, object->key_size);
    if (whole && maps_to_number(&object->name))
        libnftnl.nftnl_set_elem_set(element, NFTNL_SET_ELEM_DATA, &object->data, 4);
    if (!whole || !maps_to_chain(&object->name))
        return true;
    struct filter_name chain = {
        .container = CHAIN_VALUE, .use = FILTER_PORTS, .value = object->data};
    if (object->name.container == SET_CHAINS) {
        chain.use = object->name.use;
        memcpy(&chain.value, object->key, sizeof chain.value);
    }
    filter_name_text(&chain, text);
    libnftnl.nftnl_set_elem_set_u32(element, NFTNL_SET_ELEM_VERDICT, (uint32_t)NFT_JUMP);
    return !libnftnl.nftnl_set_elem_set(element, NFTNL_SET_ELEM_CHAIN, text,
                                        (uint32_t)strlen(text) + 1);
}

/* Add a message about one element of a set. If `object` is NULL, the message only names the set. */
static void put_elements(struct filter_batch *batch, uint16_t type, uint16_t flags,
                         const struct filter_name *name, const struct filter_object *object)
{
    struct nftnl_set *set = new_set(name);
    struct nlmsghdr *message =
        begin(batch, type, flags,
              set && (!object || add_element(set, object, type == NFT_MSG_NEWSETELEM)));
    if (message) {
        libnftnl.nftnl_set_elems_nlmsg_build_payload(message, set);
        end(batch, message);
    }
    if (set)
        libnftnl.nftnl_set_free(set);
}

/* -- Batches ---------------------------------------------------------------------------------- */

static void put_object(struct filter_batch *batch, const struct filter_object *object, bool add)
{
    if (object->kind == FILTER_CHAIN)
        put_chain(batch, &object->name, add);
    else if (object->kind == FILTER_SET)
        put_set(batch, &object->name, add);
    else if (object->kind == FILTER_ELEMENT)
        put_elements(batch, add ? NFT_MSG_NEWSETELEM : NFT_MSG_DELSETELEM, add ? NLM_F_CREATE : 0,
                     &object->name, object);
    else
        put_rule(batch, object, add);
}

/* A list of items. sort() orders them by chain or set, and then by position in the chain. */
struct items {
    const struct filter_item **list;
    size_t count, room;
};

static void collect(struct items *items, const struct filter_item *item)
{
    ARRAY_APPEND(items->list, items->count, items->room, item);
}

static int order_names(const void *a, const void *b)
{
    const struct filter_item *const *one = a, *const *other = b;
    return memcmp(&(*one)->object.name, &(*other)->object.name, sizeof(struct filter_name));
}

static int order_items(const void *a, const void *b)
{
    const struct filter_item *const *one = a, *const *other = b;
    return memcmp(&(*one)->object, &(*other)->object, sizeof(struct filter_object));
}

static void sort(struct items *items)
{
    if (items->count)
        qsort((void *)items->list, items->count, sizeof(struct filter_item *), order_items);
}

static bool has_chain_of(const struct items *sorted, const struct filter_item *rule)
{
    return bsearch((const void *)&rule, (const void *)sorted->list, sorted->count,
                   sizeof(struct filter_item *), order_names);
}

/* Collect the wanted rules of the chains in `changed`, or of all chains if that is NULL. */
static void collect_rules(const struct filter_ruleset *ruleset, const struct items *changed,
                          struct items *rules)
{
    if (changed && !changed->count)
        return;
    for (const struct filter_item *rule = NULL; (rule = hash_table_next(&ruleset->rules, rule));)
        if (rule->users && (!changed || has_chain_of(changed, rule)))
            collect(rules, rule);
    sort(rules);
}

static void add_rules(struct filter_batch *batch, struct items *rules)
{
    for (size_t i = 0; i < rules->count; i++)
        put_rule(batch, &rules->list[i]->object, true);
    free((void *)rules->list);
}

void filter_batch_remove(struct filter_batch *batch)
{
    put_table(batch, NFT_MSG_NEWTABLE, NLM_F_CREATE);
    put_table(batch, NFT_MSG_DELTABLE, 0);
}

void filter_batch_make(struct filter_batch *batch, const struct filter_ruleset *ruleset)
{
    struct items rules = {0}, containers = {0};
    const struct filter_item *item = NULL;
    put_table(batch, NFT_MSG_NEWTABLE, NLM_F_CREATE);
    while ((item = hash_table_next(&ruleset->others, item)))
        if (item->users && item->object.kind != FILTER_ELEMENT)
            collect(&containers, item);
    sort(&containers); /* makes nft's listing easier to read */
    for (size_t i = 0; i < containers.count; i++)
        put_object(batch, &containers.list[i]->object, true);
    free((void *)containers.list);
    while ((item = hash_table_next(&ruleset->others, item)))
        if (item->users && item->object.kind == FILTER_ELEMENT)
            put_object(batch, &item->object, true);
    collect_rules(ruleset, NULL, &rules);
    add_rules(batch, &rules);
}

static void put_changed(struct filter_batch *batch, const struct filter_ruleset *ruleset,
                        enum filter_kind kind, bool add)
{
    for (const struct filter_item *item = ruleset->touched; item; item = item->next_touched)
        if (item->object.kind == kind && filter_item_changes(item) && item->held != add)
            put_object(batch, &item->object, add);
}

static bool is_new_chain(const struct items *chains, const struct filter_item *rule)
{
    return chains->count && has_chain_of(chains, rule);
}

/* Rules have no state, so a chain with any changed rule is simply flushed and refilled. */
void filter_batch_change(struct filter_batch *batch, const struct filter_ruleset *ruleset)
{
    struct items changed = {0}, chains = {0}, rules = {0};
    for (const struct filter_item *item = ruleset->touched; item; item = item->next_touched) {
        if (item->object.kind == FILTER_RULE && filter_item_changes(item))
            collect(&changed, item);
        else if (item->object.kind == FILTER_CHAIN && !item->held)
            collect(&chains, item);
    }
    sort(&changed);
    sort(&chains);
    for (size_t i = 0; i < changed.count; i++)
        if ((!i || order_names((void *)&changed.list[i - 1], (void *)&changed.list[i])) &&
            !is_new_chain(&chains, changed.list[i]))
            put_rule(batch, &changed.list[i]->object, false);
    for (int kind = FILTER_ELEMENT; kind >= FILTER_CHAIN; kind--)
        put_changed(batch, ruleset, kind, false);
    for (int kind = FILTER_CHAIN; kind <= FILTER_ELEMENT; kind++)
        put_changed(batch, ruleset, kind, true);
    collect_rules(ruleset, &changed, &rules);
    add_rules(batch, &rules);
    free((void *)changed.list);
    free((void *)chains.list);
}

void filter_batch_probe(struct filter_batch *batch)
{
    put_table(batch, NFT_MSG_NEWTABLE, NLM_F_CREATE);
    put_chain(batch, &(struct filter_name){.container = CHAIN_HOOK, .use = STAGE_REQUESTS}, true);
}

/* The table's single rule has no effect on packets, but its presence keeps conntrack active. */
void filter_batch_nat_hooks(struct filter_batch *batch, bool owned, bool wanted)
{
    const struct filter_object rule = {.name = {.container = CHAIN_HOOK, .use = STAGE_NAT},
                                       .rule = {.kind = RULE_PASS_REPLIES}};
    batch->table = owned ? PRIVILEGE_OWNED_NAT_TABLE : PRIVILEGE_LASTING_NAT_TABLE;
    filter_batch_remove(batch);
    if (!wanted)
        return;
    put_table_as(batch, NFT_MSG_NEWTABLE, NLM_F_CREATE, owned);
    put_chain(batch, &rule.name, true);
    put_rule(batch, &rule, true);
}

/*
 * put_table() can build all four requests, since each takes the table's name in the same netlink
 * attribute.
 */
void filter_batch_ask_outline(struct filter_batch *batch)
{
    put_table(batch, NFT_MSG_GETTABLE, 0);
    put_table(batch, NFT_MSG_GETCHAIN, NLM_F_DUMP);
    put_table(batch, NFT_MSG_GETSET, NLM_F_DUMP);
    put_table(batch, NFT_MSG_GETRULE, NLM_F_DUMP);
}

void filter_batch_ask_elements(struct filter_batch *batch, const struct filter_name *set)
{
    put_elements(batch, NFT_MSG_GETSETELEM, NLM_F_DUMP, set, NULL);
}

const struct nlmsghdr *filter_batch_next(const struct filter_batch *batch,
                                         const struct nlmsghdr *message)
{
    const size_t at =
        message ? (size_t)((const char *)message - batch->data) + NLMSG_ALIGN(message->nlmsg_len)
                : 0;
    return at < batch->size ? (const struct nlmsghdr *)(batch->data + at) : NULL;
}

void filter_batch_clear(struct filter_batch *batch)
{
    free(batch->data);
    *batch = (struct filter_batch){0};
}
