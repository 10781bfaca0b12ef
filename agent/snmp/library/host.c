/*
 * The node's own MIBs.
 */
#include "agent/snmp/library/host.h"

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include <net-snmp/agent/net-snmp-agent-includes.h>

#include <net-snmp/agent/mib_modules.h>
#include <stdbool.h>

#include "agent/snmp/library/host_mounts.h"
#include "base/log.h"

/*
 * Modules as Net-SNMP names them; the others read from those of the first line. Of UCD-SNMP-MIB,
 * the modules that run commands or restart the agent are left out. So is hrSWInstalledTable: it
 * runs dpkg-query, and the agent cannot run programs itself.
 */
static char modules[] = "cpu cpu_linux hw_mem hw_fsys swrun "
                        "interface ifTable ifXTable dot3StatsTable "
                        "ip_scalars ip ipAddressTable ipAddressPrefixTable ipDefaultRouterTable "
                        "inetNetToMediaTable inetCidrRouteTable ipSystemStatsTable ipIfStatsTable "
                        "icmp tcp tcpTable tcpConnectionTable tcpListenerTable udp udpTable "
                        "udpEndpointTable at var_route ipCidrRouteTable "
                        "ipv6 ipv6ScopeZoneIndexTable "
                        "hr_system hrh_storage hrh_filesys hr_device hr_other hr_proc hr_network "
                        "hr_print hr_disk hr_partition "
                        "hrSWRunTable hrSWRunPerfTable "
                        "memory vmstat loadave disk_hw diskio";

/* Reads the processors' counters. The library exports it, but does not install its header. */
NetsnmpCacheLoad netsnmp_cpu_arch_load;

static void forget_callbacks(int event)
{
    const struct snmp_gen_callback *first;

    while ((first = snmp_callback_list(SNMP_CALLBACK_LIBRARY, event)) && first->sc_callback)
        snmp_unregister_callback(SNMP_CALLBACK_LIBRARY, event, first->sc_callback, NULL, 0);
}

/*
 * Some modules finish their start when the library reads its configuration, which it has done
 * already. So their callbacks are called here, without those of the library itself.
 */
static void start_modules(void)
{
    forget_callbacks(SNMP_CALLBACK_PRE_READ_CONFIG);
    forget_callbacks(SNMP_CALLBACK_POST_READ_CONFIG);
    add_to_init_list(modules);
    init_mib_modules();
    snmp_call_callbacks(SNMP_CALLBACK_LIBRARY, SNMP_CALLBACK_PRE_READ_CONFIG, NULL);
    snmp_call_callbacks(SNMP_CALLBACK_LIBRARY, SNMP_CALLBACK_POST_READ_CONFIG, NULL);
}

void snmp_host_register(void)
{
    static char all_disks[] = "includeAllDisks 10%";
    static char load_limits[] = "load 12 12 12", swap_limit[] = "swap 16000"; /* as snmpd's */
    static bool begun; /* the library's modules cannot begin twice in a process */

    if (begun) {
        log_warning(AREA_SNMP, "IF-MIB, HOST-RESOURCES-MIB and the like are not served any more, "
                               "after mode agentx or a restore: restart the agent");
        return;
    }
    begun = true;
    snmp_host_use_node_mounts();
    /* A file server that does not answer must not hold up those who ask for something else. */
    netsnmp_ds_set_boolean(NETSNMP_DS_APPLICATION_ID, NETSNMP_DS_AGENT_SKIPNFSINHOSTRESOURCES, 1);
    start_modules();
    /* The library's first reading comes after five seconds; a manager would see a leap from 0. */
    netsnmp_cpu_arch_load(NULL, NULL);
    netsnmp_config(all_disks);
    netsnmp_config(load_limits);
    netsnmp_config(swap_limit);
}
