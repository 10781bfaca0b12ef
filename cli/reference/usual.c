#include "cli/reference/usual.h"

#include <string.h>

#include "base/array.h"
#include "cli/reference/roff.h"

#define LINE_MOST 256

/* In the order of the page. A part without lines needs no setting on most nodes. */
static const struct {
    const char *name, *lines;
} parts[] = {
    {"virtual-servers", "set virtual-server web address 192.0.2.80:80 scheduler mh\n"
                        "set virtual-server web real-server 198.51.100.11:80 weight 2\n"
                        "set virtual-server web health delay-loop 2s check http url /health\n"},
    {"vrrp", "set vrrp script proxy command '/usr/bin/pgrep -x haproxy'\n"
             "set vrrp instance web interface eth0 vrid 51 priority 150\n"
             "set vrrp instance web track-script proxy virtual-address 192.0.2.80/24\n"
             "set vrrp instance web track-readiness true keep-connections eth1\n"},
    {"directors", "set director main timeouts tcp 1h\n"
                  "set director main parameters conntrack true\n"},
    {"health-engine", NULL},
    {"mail", "set mail smtp server mail.example.org\n"
             "set mail recipient operators address ops@example.org\n"},
    {"device-group", "set device-group failure-timeout 5s\n"},
    {"group-sync", "set --member alpha vrrp instance web priority 150\n"},
    {"volumes", "set volume db node alpha address 10.0.0.1:7788\n"
                "set volume db node bravo address 10.0.0.2:7788\n"
                "set volume db volume 0 minor 0 disk /dev/vg0/db\n"
                "set volume db volume 0 file-system type ext4 mount-point /srv/db\n"},
    {"storage", "set storage volume-group data physical-volume /dev/sdb\n"
                "set storage volume-group data logical-volume web size 10G\n"},
    {"cluster", "set cluster name shop quorum two-node true\n"
                "set cluster node alpha id 1 link 0 address 10.0.0.1\n"
                "set cluster resource web class systemd type nginx\n"},
    {"compute-pool", "set compute-pool cluster-name lab\n"
                     "set compute-pool controller head address 10.0.0.254\n"
                     "set compute-pool node 'n[1-40]' address '10.0.0.[1-40]' cpus 16\n"
                     "set compute-pool partition all nodes ALL default true\n"},
    {"netconf-server", "set netconf-server user admin password\n"},
    {"nacm", "set nacm groups group admin user-name olga\n"},
    {"snmp-agent", "set snmp-agent listen local address 0.0.0.0\n"
                   "set snmp-agent community public source 192.0.2.0/24\n"
                   "set snmp-agent target nms address 192.0.2.9 community public\n"},
    {"restconf", "set restconf enabled true\n"},
    {"metrics", "set metrics openmetrics enabled true\n"},
    {"metrics-history", "set metrics-history enabled true\n"},
    {"alarms", NULL},
};

const size_t usual_part_count = COUNT(parts);

/* The commonest comes first. */
static const char *const examples[] = {
    "proxy.conf",        "proxies.conf",       "two-masters.conf", "directors-nat.conf",
    "directors-dr.conf", "directors-bgp.conf", "database.conf"};

size_t usual_rank(const char *part)
{
    size_t rank = 0;
    while (rank < usual_part_count && strcmp(parts[rank].name, part) != 0)
        rank++;
    return rank;
}

/* Write lines as they are, without filling them. */
static void write_lines(FILE *out, const char *lines)
{
    char line[LINE_MOST];
    for (size_t length; *lines; lines += length + (lines[length] == '\n')) {
        length = strcspn(lines, "\n");
        snprintf(line, sizeof(line), "%.*s", (int)length, lines);
        roff_line(out, "", line, "");
    }
}

void usual_write(FILE *out, const char *part)
{
    const size_t rank = usual_rank(part);
    if (rank == usual_part_count || !parts[rank].lines) {
        fputs(".PP\nMost users need none of these settings.\n", out);
        return;
    }
    fputs(".PP\nMost users need only settings like these:\n.PP\n.EX\n", out);
    write_lines(out, parts[rank].lines);
    fputs(".EE\n", out);
}

bool usual_write_examples(FILE *out, const char *folder)
{
    for (size_t i = 0; i < COUNT(examples); i++) {
        char path[4096], line[LINE_MOST];
        snprintf(path, sizeof(path), "%s/%s", folder, examples[i]);
        FILE *file = fopen(path, "re");
        if (!file)
            return false;
        roff_line(out, ".SS ", examples[i], "\n.EX");
        while (fgets(line, sizeof(line), file))
            write_lines(out, line);
        fputs(".EE\n", out);
        fclose(file);
    }
    return true;
}
