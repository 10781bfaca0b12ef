/*
 * noria diagnose: find settings of the operating system that do harm at its next update, or under
 * load. Traffic flows meanwhile, so these lines are only notes.
 */
#include <fcntl.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/array.h"
#include "base/file.h"
#include "cli/operate/archive.h"
#include "cli/operate/diagnosis.h"
#include "view/data.h"

#define VALUE_SIZE 256
#define LINK_STATE_MOST 65536
#define NEEDRESTART_OVERRIDE "/etc/needrestart/conf.d/noria.conf"

/* With more connections for each hash bucket, the look-up becomes a large part of a packet's cost.
 */
#define PER_BUCKET_MOST 8
#define BITS_SHIPPED 18
#define BITS_MOST 20 /* The limit of Linux 6.1. */

/* Find the last value of a key in lines of KEY=VALUE, which are cut up. It is "" if there is none.
 */
static void find_value(char *lines, const char *key, char value[VALUE_SIZE])
{
    char name[VALUE_SIZE], found[VALUE_SIZE];
    *value = '\0';
    for (const char *line; (line = strsep(&lines, "\n"));)
        if (sscanf(line, " %255[A-Za-z_] = %255s", name, found) == 2 && !strcmp(name, key))
            snprintf(value, VALUE_SIZE, "%s", found);
}

/* Return whether a file of systemd, with its drop-ins, gives a key one of these values. */
static bool is_set(const char *file, const char *key, const char *const *values)
{
    char value[VALUE_SIZE];
    AUTO_FREE char *lines =
        archive_output_of((const char *[]){"systemd-analyze", "cat-config", file, NULL});
    find_value(lines, key, value);
    while (*values && strcasecmp(*values, value) != 0)
        values++;
    return *values;
}

/* Return the name of the .network file that manages an interface, or NULL. The caller frees it. */
static char *find_network_file(unsigned index)
{
    char file[VALUE_SIZE];
    AUTO_FREE char *path = xformat("/run/systemd/netif/links/%u", index);
    AUTO_FREE char *state = file_read_at(AT_FDCWD, path, LINK_STATE_MOST, NULL);
    find_value(state, "NETWORK_FILE", file);
    return *file ? xstrdup(basename(file)) : NULL;
}

static bool gets_virtual_address(const struct diagnosis *diagnosis, const char *interface)
{
    static const char *const lists[] = {"virtual-address", "excluded-address"};
    DATA_FOR(diagnosis->vrrp, "instance", instance) {
        const bool by_default =
            data_is(instance, "interface", interface) && !data_find(instance, "virtual-mac");
        for (size_t i = 0; i < COUNT(lists); i++)
            DATA_FOR(instance, lists[i], address)
                if (data_find(address, "interface") ? data_is(address, "interface", interface)
                                                    : by_default)
                    return true;
    }
    return data_is(diagnosis->server, "bind-address/interface", interface);
}

static void check_link(struct diagnosis *diagnosis, const char *interface, const char *name)
{
    static const char *const keeping[] = {"static", "yes", "true", "on", "1", NULL};
    AUTO_FREE char *file = xformat("systemd/network/%s", name);
    AUTO_FREE char *advice =
        xformat("set KeepConfiguration=static under [Network] in /etc/%s.d/noria.conf", file);
    /* Older versions of netplan write the second key. */
    if (!is_set(file, "KeepConfiguration", keeping) && !is_set(file, "CriticalConnection", keeping))
        NOTE(diagnosis, "systemd-networkd", advice,
             "removes the virtual addresses from %s when it restarts, as at an update", interface);
}

static void check_networkd(struct diagnosis *diagnosis)
{
    static const char *const off[] = {"no", "false", "off", "0", NULL};
    struct if_nameindex *links = if_nameindex();
    bool manages = false;
    if (!links)
        return;
    for (const struct if_nameindex *link = links; link->if_index; link++) {
        AUTO_FREE char *name = find_network_file(link->if_index);
        manages |= name != NULL;
        /* systemd-networkd leaves the addresses of the loopback alone. */
        if (name && strcmp(link->if_name, "lo") != 0 &&
            gets_virtual_address(diagnosis, link->if_name))
            check_link(diagnosis, link->if_name, name);
    }
    if_freenameindex(links);
    if (manages && data_find(diagnosis->server, "announce") &&
        !is_set("systemd/networkd.conf", "ManageForeignRoutes", off))
        NOTE(
            diagnosis, "systemd-networkd",
            "set ManageForeignRoutes=no under [Network] in /etc/systemd/networkd.conf.d/noria.conf",
            "removes the announced routes when it restarts, as at an update");
}

/* All virtual servers share the hash table, so count the connections of all. */
static void check_buckets(struct diagnosis *diagnosis)
{
    unsigned long buckets = 0, connections = 0, active, inactive;
    char line[VALUE_SIZE];
    AUTO_FCLOSE FILE *table = fopen("/proc/net/ip_vs", "re");
    if (!table || fscanf(table, "%*[^(](size=%lu", &buckets) != 1)
        return;
    while (fgets(line, sizeof line, table))
        if (sscanf(line, " -> %*s %*s %*s %lu %lu", &active, &inactive) == 2)
            connections += active + inactive;
    if (connections <= PER_BUCKET_MOST * buckets || buckets >> BITS_MOST)
        return;
    AUTO_FREE char *advice =
        xformat("put 'options ip_vs conn_tab_bits=%d' into /etc/modprobe.d/noria.conf, and reboot",
                connections >> BITS_SHIPPED ? BITS_MOST : BITS_SHIPPED);
    NOTE(diagnosis, "hash table", advice,
         "has %lu buckets for %lu connections, which slows each packet", buckets, connections);
}

void diagnosis_check_system(struct diagnosis *diagnosis)
{
    if (!data_find(diagnosis->director, "network-namespace"))
        check_networkd(diagnosis);
    check_buckets(diagnosis);
    if (!access("/usr/sbin/needrestart", F_OK) && access(NEEDRESTART_OVERRIDE, F_OK))
        NOTE(diagnosis, "needrestart", "install " NEEDRESTART_OVERRIDE ": see operating.md",
             "lacks Noria's override, so an update of a library may restart the wrong units");
}
