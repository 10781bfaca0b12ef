/*
 * noria-snmp: speaks SNMP for noriad, as a user without rights.
 *
 * The agent starts it, with a socket for messages as standard input, and hands over the sockets
 * that managers ask at. What they send is read here: BER, message processing and the User-based
 * Security Model, whose keys this process has. What they ask for is the agent's to answer. When the
 * agent ends, the socket does, and so does this process.
 */
#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/snmp/noria-snmp/instructions.h"
#include "agent/snmp/noria-snmp/link.h"
#include "agent/snmp/noria-snmp/manager.h"
#include "agent/snmp/noria-snmp/report.h"
#include "agent/snmp/noria-snmp/target.h"
#include "agent/snmp/start.h"
#include "base/background.h"
#include "base/sandbox.h"

static struct snmp_engine_id engine;

/* --- the engine --- */

/* The agent keeps the number of boots (RFC 3414, 2.2.2). */
static bool begin(void)
{
    size_t length;
    link_begin();
    if (link_ask(SNMP_HELLO) != SNMP_ENGINE)
        return false;
    const unsigned char *id = octets_get_data(link_answer(), &length);
    uint32_t boots = octets_get(link_answer());
    if (!id || length > sizeof(engine.octets) || !boots)
        return false;
    memcpy(engine.octets, id, length);
    engine.length = length;
    report_library();
    snmp_library_configure(&engine, NULL);
    netsnmp_ds_set_boolean(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_DONT_PERSIST_STATE, 1);
    init_snmp("noria-snmp");
    snmp_library_boot_after(boots - 1);
    managers_begin(&engine);
    set_enginetime(engine.octets, (u_int)engine.length, boots, 0, TRUE);
    return true;
}

/* @return The shorter of two times; -1 is one without end. */
static int shorter(int one, int other)
{
    return one < 0 || (other >= 0 && other < one) ? other : one;
}

/* @return false for want of memory. */
static bool serve(void)
{
    size_t managers = managers_count(), targets = targets_count();
    struct pollfd *polled = calloc(managers + targets + 1, sizeof(*polled));
    if (!polled)
        return false;
    polled[0] = (struct pollfd){.fd = STDIN_FILENO, .events = POLLIN};
    int wait = shorter(managers_poll(polled + 1), targets_poll(polled + 1 + managers));
    if (poll(polled, managers + targets + 1, link_is_woken() ? 0 : wait) < 0)
        memset(polled, 0, sizeof(*polled)); /* interrupted: nothing has come */
    else if (polled[0].revents)
        link_read();
    targets_read(polled + 1 + managers, targets);
    managers_read(polled + 1, managers);
    free(polled);
    return true;
}

int main(void)
{
    signal(SIGPIPE, SIG_IGN);
    background_enter(BACKGROUND_ANSWERS); /* commits go first */
    if (!begin()) {
        fprintf(stderr, "noria-snmp is started by noriad.\n");
        return 2;
    }
    if (!sandbox_enter(SANDBOX_DATAGRAMS)) {
        perror("noria-snmp: cannot give up its rights");
        return 1;
    }
    do {
        instructions_do(&engine);
        managers_forget();
    } while (serve());
    return 1;
}
