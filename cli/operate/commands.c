/*
 * The table of the operational commands, such as drain, fail-over and backup.
 */
#include "cli/operate/operate.h"

#include "cli/terminal.h"
#include "view/data.h"
#include "view/format.h"

static const char drain_help[] =
    "REAL is a real server of the virtual server SERVER: 10.0.0.1:80, 10.0.0.1 80,\n"
    "[2001:db8::1]:80, or its address alone. Without REAL, all real servers drain.\n"
    "  --host ADDRESS     in place of SERVER: all real servers with this address,\n"
    "                     also those that are configured later\n"
    "  --tag TAG          in place of SERVER: all servers that have this tag,\n"
    "                     also those that get it later\n"
    "  --reason TEXT      why, for others to read\n"
    "  --timeout TIME     close the connections that are left then; 0: never;\n"
    "                     default: 300s\n"
    "  --wait             return when no connection is left\n"
    "  --force            also if no other server of a virtual server works\n"
    "\nA drained server gets no new clients until 'noria resume'.\n\n"
    "  --director [NAME]  in place of SERVER: withdraw the routes of all virtual\n"
    "                     servers with 'announce', and go on forwarding. --wait\n"
    "                     returns at silence, or fails after --timeout\n"
    "  --for TIME         with --director: end the drain after this time\n"
    "  --force            with --director: also if no other member is ready\n";

static const char call_help[] =
    "The words lead to an action or rpc, as those of 'set' do to a leaf; then comes\n"
    "its input:\n"
    "  noria call virtual-server web real-server 10.0.0.1 80 force-down\n"
    "  noria call cluster node alpha standby reason 'new disk'\n"
    "'noria call cluster node alpha --help' lists what can follow there.\n"
    "  --show-secrets     show passwords and keys that the answer has\n";

const struct command operate_commands[] = {
    {.name = "drain",
     .usage = "SERVER [REAL]",
     .most = ANY_WORDS,
     .summary = "Drain real servers: they get no new clients",
     .run = operate_drain,
     .gives_orders = true,
     .help = drain_help},
    {.name = "resume",
     .usage = "[SERVER [REAL]]",
     .most = ANY_WORDS,
     .summary = "End an order on real servers; alone: a fail-over",
     .run = operate_resume,
     .gives_orders = true,
     .help = "  --host ADDRESS     in place of SERVER: the order for a host\n"
             "  --tag TAG          in place of SERVER: the drain and the weight of a tag\n"
             "  --wait             first wait until the servers pass their checks\n"
             "  --timeout TIME     with --wait: fail after this time, and resume nothing;\n"
             "                     0: never; default: 300s\n"
             "  --director [NAME]  in place of SERVER: the drain of a director\n"
             "  --vrrp NAME        in place of SERVER: the order on one VRRP instance\n"
             "  --force            take addresses back although this node is not ready\n"
             "\nA resume ends only the orders of what it names, and says which others hold.\n"},
    {.name = "override-weight",
     .usage = "SERVER [REAL] WEIGHT",
     .most = ANY_WORDS,
     .summary = "Give real servers another weight, without a commit",
     .run = operate_override_weight,
     .gives_orders = true,
     .help = "  --tag TAG          in place of SERVER: all servers that have or get this tag\n"
             "  --reason TEXT      why, for others to read\n"
             "  --for TIME         end the order after this time\n"},
    {.name = "fail-over",
     .usage = "[NAME]",
     .most = ANY_WORDS,
     .summary = "Hand VRRP addresses over until 'noria resume'",
     .run = operate_fail_over,
     .gives_orders = true,
     .help = "NAME is a VRRP instance; without it, all instances are handed over. If no other\n"
             "node takes the addresses within some seconds, this node takes them again.\n"
             "  --reason TEXT      why, for others to read\n"
             "  --force            give them up even if no other node is ready, or heard\n"},
    {.name = "call",
     .usage = "NAME [KEY|VALUE] ...",
     .most = ANY_WORDS,
     .summary = "Call an action or rpc of the YANG modules",
     .names_entries = true,
     .run = operate_call,
     .gives_orders = true,
     .help = call_help},
    {.name = "diagnose",
     .usage = "[SERVER]",
     .most = 1,
     .summary = "Find why a virtual server does not answer clients",
     .run = operate_diagnose},
    {.name = "backup",
     .usage = "FILE",
     .least = 1,
     .most = 1,
     .summary = "Save configuration, secrets, host keys and history",
     .run = operate_backup,
     .work = "Making the backup"},
    {.name = "restore",
     .usage = "FILE",
     .least = 1,
     .most = ANY_WORDS,
     .summary = "Make this node the one that a backup is of",
     .run = operate_restore,
     .work = "Restoring",
     .help = "It shows the difference and asks. Then the agent starts anew; services go on.\n"
             "  -y, --yes          do not ask\n"
             "  --force            restore it, though an engine refuses the configuration\n"},
    {.name = "support",
     .usage = "[FILE]",
     .most = 1,
     .summary = "Write an archive for a support request, no secrets",
     .run = operate_support},
    {.name = NULL},
};

bool operate_read(struct session *session, const char *name, struct operate_server *server)
{
    struct error err = {0};
    AUTO_FREE char *text = format_xml(name);
    AUTO_FREE char *filter = xformat(
        FILTER_SERVERS_BEGIN "<virtual-server><name>%s</name></virtual-server>" FILTER_SERVERS_END,
        text);
    *server = (struct operate_server){0};
    if (session_get(session, filter, &server->data, &err) != DONE)
        return command_failed(&err), false;
    server->server = data_find(data_sibling(server->data, "virtual-servers"), "virtual-server");
    if (server->server && *name) /* An empty name in the filter would match every virtual server. */
        return true;
    lyd_free_all(server->data);
    server->data = NULL;
    terminal_error("there is no virtual server '%s'; see 'noria servers'", name);
    return false;
}
