/*
 * keepalived.conf(5): what its blocks are.
 */
#include "importer/keepalived/keepalived.h"
#include "importer/keepalived/keepalived_correct.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "importer/service.h"

/*
 * The agent would turn expire_nodest_conn on. A director whose checks fail for a while would then
 * forget connections that it keeps under keepalived. So keep the parameter off if it is off now.
 */
static void keep_expiry(struct import *import, const struct statement *server)
{
    char value = '\0';
    const int fd =
        server ? open("/proc/sys/net/ipv4/vs/expire_nodest_conn", O_RDONLY | O_CLOEXEC) : -1;
    if (fd < 0)
        return;
    if (read(fd, &value, 1) == 1 && value == '0')
        import_leaf(import, server->place, service_main_director(import, server->place),
                    "parameters/expire-nodest-conn", "false");
    close(fd);
}

void import_keepalived(struct import *import, const char *text, const char *file)
{
    static const char *const elsewhere[] = {"virtual_server_group", "SSL",
                                            "vrrp_instance",        "vrrp_sync_group",
                                            "vrrp_script",          "vrrp_track_file",
                                            "track_file",           "bfd_instance",
                                            "vrrp_track_process",   "track_process",
                                            "static_ipaddress",     "static_routes",
                                            "static_rules",         "track_group",
                                            "garp_group",           "interface_up_down_delays",
                                            "linkbeat_interfaces",  NULL};
    struct statement *all = keepalived_read(import, text, file, keepalived_rules);
    keepalived_correct(import, &all);
    for (const struct statement *one = all; one; one = one->next) {
        size_t i = 0;
        while (elsewhere[i] && strcmp(one->words[0], elsewhere[i]))
            i++;
        if (!strcmp(one->words[0], "global_defs"))
            keepalived_settings(import, all, one);
        else if (!strcmp(one->words[0], "virtual_server"))
            keepalived_virtual_server(import, all, one);
        else if (!elsewhere[i])
            keepalived_left(import, one);
    }
    keepalived_separate_servers(import);
    keep_expiry(import, statement_find(all, "virtual_server", NULL));
    keepalived_vrrp(import, all);
    keepalived_mail(import, all);
    statements_free(all);
}
