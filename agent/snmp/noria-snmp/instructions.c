#include "agent/snmp/noria-snmp/instructions.h"

#include "agent/snmp/noria-snmp/ahead.h"
#include "agent/snmp/noria-snmp/link.h"
#include "agent/snmp/noria-snmp/manager.h"
#include "agent/snmp/noria-snmp/report.h"
#include "agent/snmp/noria-snmp/target.h"
#include "agent/snmp/usm.h"
#include "agent/snmp/wire/pdu.h"
#include "base/log.h"

static void take_managers(const struct snmp_engine_id *engine)
{
    struct snmp_settings *settings = messages_get_managers(link_answer());
    if (!settings) {
        report(LOG_LEVEL_ERROR, "noria-snmp has no memory for the users and targets");
        return;
    }
    snmp_usm_apply(engine, settings);
    targets_set(settings, engine);
    snmp_settings_free(settings);
}

static void take_notification(void)
{
    netsnmp_variable_list *variables = pdu_get_variables(link_answer());
    if (!link_answer()->bad)
        targets_notify(variables);
    snmp_free_varbind(variables);
}

/* Fetch and carry out one instruction. Return whether more may be waiting. */
static bool fetch(const struct snmp_engine_id *engine)
{
    link_begin();
    switch (link_ask(SNMP_FETCH)) {
    case SNMP_MANAGERS:
        take_managers(engine);
        return true;
    case SNMP_SOCKET:
        managers_add(link_file(), octets_get(link_answer()));
        return true;
    case SNMP_CLOSE:
        managers_close(octets_get(link_answer()));
        return true;
    case SNMP_NOTIFY:
        take_notification();
        return true;
    default:
        return false;
    }
}

void instructions_do(const struct snmp_engine_id *engine)
{
    if (!link_is_woken())
        return;
    link_rest();
    ahead_forget();
    while (fetch(engine))
        continue;
}
