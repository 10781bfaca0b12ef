/*
 * Describe the tables of virtual servers and real servers. Their state comes from the backends ipvs
 * and health.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "view/data.h"
#include "view/table.h"

#define SERVERS "virtual-servers/virtual-server[name]"
#define HEALTH "health/status/"
#define OFFER "[{announce/oper-status=offered}, offered|{announce/oper-status?}, not offered]"
#define DOWN "{" HEALTH "state=down}"

/* Who gets the clients of a virtual server in place of its real servers. */
#define SERVED_BY                                                                                  \
    "[{health/status/served-by=backup-pool}, backup pool serves|"                                  \
    "{health/status/served-by=sorry-page}, sorry page]"

/* Where an order comes from. The server's own order has no words here. */
#define SOURCE                                                                                     \
    "{source=tag}tag {tag}[{team?}, by a team]|{source=host}host[{team?}, by a team]|"             \
    "{source=member-maintenance}member in maintenance|{source=setting}configured|"                 \
    "{source=compute-pool}compute pool"

/* Where a real server's place in the kernel's table does not follow from its check's result. */
#define PLACE                                                                                      \
    "[{health/status/exception=kept}kept, |" DOWN "[{oper-status=active}gets clients, ]|"          \
    "{oper-status=drained}no new clients, |{oper-status=withdrawn}no clients, ]"

static void write_up(FILE *out, const struct view_row *row)
{
    const uint64_t up = data_number(row->object, HEALTH "servers-up");
    const uint64_t unchecked = data_number(row->object, HEALTH "servers-unchecked");
    const uint64_t all = up + data_number(row->object, HEALTH "servers-down");
    if (data_find(row->object, HEALTH "servers-up") && (!unchecked || unchecked < all))
        fprintf(out, "%" PRIu64 " of %" PRIu64, up - unchecked, all);
    else if (unchecked || !data_find(row->object, "health"))
        fputs("unchecked", out);
}

static const struct view_column server_columns[] = {
    {"VIRTUAL SERVER", "{name}", .ink = INK_NAME, .shrinks = SHRINK_CUT},
    {"ADDRESS", "{:service}", .shrinks = SHRINK_LATE},
    {"STATE", "{*}" SERVED_BY OFFER, .ink = INK_STATE},
    {"UP", .cell = write_up},
    {"NEW/S", "{statistics/connection-rate:amount}", .right = true},
    {"IN/S", "{statistics/in-byte-rate:octets}", .right = true},
    {"OUT/S", "{statistics/out-byte-rate:octets}", .right = true},
    {"DESCRIPTION", "{description}", .shrinks = SHRINK_SPARE},
    {0},
};

static const struct view_table tables[] = {
    {.objects = SERVERS,
     .state = "{order/kind=stand-by}stands by|{oper-status=disabled}disabled|"
              "{enabled=false}{oper-status=}disabled|{" HEALTH "suspended=true}suspended|"
              "{" HEALTH "quorum-state=lost}quorum lost|{oper-status=no-real-server}no real server|"
              "{oper-status=active}{announce/exported=false}not exported|"
              "{!}{oper-status=active}serves|{oper-status}|{!}serves|unknown",
     .off = "{oper-status=disabled}|{enabled=false}{oper-status=}",
     .failed = "{" HEALTH "quorum-state=lost}|{oper-status=no-real-server}|{oper-status=absent}",
     .more = "",
     .columns = server_columns},
    {0},
};

const struct view_section view_servers = {
    .container = "/noria-virtual-server:virtual-servers",
    .areas = {"virtual-servers", "directors"},
    .filter = FILTER_SERVERS_BEGIN "<virtual-server><name/>" FILTER_SERVER
                                   "</virtual-server>" FILTER_SERVERS_END,
    .tables = tables,
    .command = "servers",
    .nothing = "No virtual server is configured.",
};

size_t view_faulty_servers(const struct view_status *node_status, char **names, size_t most)
{
    /* The conditions of one virtual server are neighbours by their path. Mark the worst of each. */
    AUTO_FREE bool *is_worst = xcalloc(node_status->count, sizeof(*is_worst));
    const size_t above = strlen(SERVERS_PATH);
    const struct view_condition *worst = NULL;
    size_t count = 0;
    for (size_t i = 0; i < node_status->count; i++) {
        const struct view_condition *at = node_status->by_path[i];
        if (at->tone < TONE_WARNING || !view_path_is_within(at->path, SERVERS_PATH))
            continue;
        if (worst &&
            !strncmp(worst->path, at->path, above + strcspn(at->path + above, VIEW_STEP) + 1)) {
            if (worst < at)
                continue;
            is_worst[worst - node_status->conditions] = false;
        }
        worst = at;
        is_worst[worst - node_status->conditions] = at->path[above];
    }
    for (size_t i = 0; i < node_status->count && count < most; i++) {
        const char *path = node_status->conditions[i].path;
        if (is_worst[i])
            names[count++] = xstrndup(path + above, strcspn(path + above, VIEW_STEP));
    }
    return count;
}

const char *view_find_check_error(const struct lyd_node *server)
{
    DATA_FOR(server, HEALTH "check", check)
        if (data_is(check, "state", "down") && data_find(check, "last-error"))
            return data_text(check, "last-error");
    return "";
}

char *view_describe_sorry(const struct lyd_node *sorry)
{
    const struct view_row row = {.table = &view_real_servers, .object = sorry};
    return view_text(&row,
                     "[{health/status/state!=unchecked} is {health/status/state}"
                     "[ ({#SINCE})][{in-use=true}, and]|"
                     "{order/kind?} is unchecked[{in-use=true}, and]]"
                     "[{in-use=true}[" DOWN " gets the clients| serves in their place]]"
                     "[: {#WHY}][; {removal}][; {active-connections!=0}{active-connections} open]"
                     "[; {#ORDER}][; tags {#TAGS}]");
}

static void write_why(FILE *out, const struct view_row *row)
{
    fputs(view_find_check_error(row->object), out);
}

/* @param row Its object is the order. */
static void write_order(FILE *out, const struct view_row *row, bool is_drained, bool is_alone)
{
    const char *kind = is_drained ? "drained" : data_text(row->object, "kind");
    const char *reason = data_text(row->object, "reason");
    AUTO_FREE char *terms = view_text(row, "[ {weight}][ by {owner}][ {since:age} ago]");
    AUTO_FREE char *source = view_text(row, SOURCE);
    fprintf(out, "%s%s", kind, terms);
    if (*source || !is_alone)
        fprintf(out, " (%s)", *source ? source : "this server");
    if (*reason)
        fprintf(out, ": %s", reason);
}

/* Write all orders on a real or sorry server, the one in force first. STATE shows a removal. */
static void write_orders(FILE *out, const struct view_row *row)
{
    const struct lyd_node *server = row->object;
    /* An agent of 0.8.0 has only the order in force. */
    const char *list = data_find(server, "covering-order") ? "covering-order" : "order";
    const bool is_alone = data_count(server, list) == 1;
    bool is_first = true;
    DATA_FOR(server, list, order) {
        if (!data_find(order, "kind") || data_is(order, "kind", "leave"))
            continue;
        const bool is_drain = data_is(order, "kind", "drain");
        const bool is_overruled = data_is(server, "order/kind", "force-up") &&
                                  (is_drain || data_is(order, "kind", "force-down"));
        if (!is_first)
            fputs(is_overruled ? "; overruled: " : "; also ", out);
        write_order(out, &(struct view_row){.table = row->table, .object = order},
                    is_drain && data_is(server, "order/drained", "true"), is_alone);
        is_first = false;
    }
}

static const struct view_column real_columns[] = {
    {"REAL SERVER", "{:endpoint}", .ink = INK_NAME, .shrinks = SHRINK_LATE},
    {"STATE", PLACE "{*}", .ink = INK_STATE},
    {"SINCE", "{order/kind=leave}{order/since:age}|{enabled=false}|{" HEALTH "since:age}",
     .right = true},
    {"WEIGHT", "{effective-weight}|{oper-status=withdrawn}0|{weight}", .right = true},
    {"OPEN", "{statistics/active-connections}|{order/connections-left}", .right = true},
    {"NEW/S", "{statistics/connection-rate:amount}", .right = true, .shrinks = SHRINK_SPARE},
    {"IN/S", "{statistics/in-byte-rate:octets}", .right = true, .shrinks = SHRINK_SPARE},
    {"OUT/S", "{statistics/out-byte-rate:octets}", .right = true, .shrinks = SHRINK_SPARE},
    {"WHY", .cell = write_why, .shrinks = SHRINK_WRAP},
    {"TAGS", "{tag:all}", .shrinks = SHRINK_SPARE},
    {"DESCRIPTION", "{description}", .shrinks = SHRINK_SPARE},
    {"ORDER", .cell = write_orders, .shrinks = SHRINK_WRAP_BELOW},
    {0},
};

const struct view_table view_real_servers = {
    .objects = SERVERS "/real-server[address][port]",
    .state = "{enabled=false}[{removal}|disabled][{order/drained=false}, drains|"
             "{order/kind=leave}{order/drained=}, drains]|"
             "{" HEALTH "flapping=true}flapping|{" HEALTH "exception=other-role}other role|"
             "{" HEALTH "exception=slow-start}slow start|{" HEALTH "state=down}down|"
             "{oper-status!=active}{oper-status!=drained}{oper-status!=withdrawn}{oper-status}|"
             "{" HEALTH "state=up}up|unchecked",
    .off = "{oper-status=disabled}|{enabled=false}",
    .failed = DOWN "{" HEALTH "exception!=other-role}|{oper-status=absent}",
    .wording = WORD_BESIDE_ORDER,
    .columns = real_columns,
};
