/*
 * noria-snmp speaks SNMP on behalf of noriad, as an unprivileged user.
 *
 * The agent starts it with a message socket as standard input, and passes it the sockets on which
 * managers send requests. This process parses the managers' messages: it handles BER, message
 * processing and the User-based Security Model, and holds the users' keys. The agent supplies the
 * answers. When the agent exits, the message socket closes, and this process exits too.
 */
#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>
#include <signal.h>
#include <stdio.h>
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

/*
 * Get the engine ID and the boot count (RFC 3414, 2.2.2) from the agent, which stores them, and
 * initialise Net-SNMP.
 */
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

/* Return the shorter of two timeouts, where -1 means infinite. */
static int shorter(int one, int other)
{
    return one < 0 || (other >= 0 && other < one) ? other : one;
}

/* Run one iteration of the poll loop. */
static void serve(void)
{
    size_t managers = managers_count(), targets = targets_count();
    AUTO_FREE struct pollfd *polled = xcalloc(managers + targets + 1, sizeof(*polled));

    polled[0] = (struct pollfd){.fd = STDIN_FILENO, .events = POLLIN};
    int wait = shorter(managers_poll(polled + 1), targets_poll(polled + 1 + managers));
    if (poll(polled, managers + targets + 1, link_is_woken() ? 0 : wait) < 0)
        memset(polled, 0, sizeof(*polled)); /* poll() was interrupted, so nothing has arrived. */
    else if (polled[0].revents)
        link_read();
    targets_read(polled + 1 + managers, targets);
    managers_read(polled + 1, managers);
}

int main(void)
{
    signal(SIGPIPE, SIG_IGN);
    /* Lower this process's priority, so that SNMP reads do not delay configuration commits. */
    background_enter(BACKGROUND_ANSWERS);
    if (!begin()) {
        fprintf(stderr, "noria-snmp is started by noriad.\n");
        return 2;
    }
    if (!sandbox_enter(SANDBOX_DATAGRAMS)) {
        perror("noria-snmp: cannot give up its rights");
        return 1;
    }
    for (;;) {
        instructions_do(&engine);
        managers_forget();
        serve();
    }
}
