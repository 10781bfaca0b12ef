#include "agent/node/shortage.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>
#include <zlib.h>

#include "agent/node/neighbour_table.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "privilege/privilege.h"

#define TEXT_MOST (1 << 20)
#define DROP_COLUMN 10 /* The column "drop" of /proc/net/stat/nf_conntrack, counted from 0. */
/*
 * The number of hash buckets for counting TCP connections per peer. It is large enough that
 * collisions hardly inflate the count of the busiest peer.
 */
#define PEER_BUCKETS 4096

bool shortage_reaches(const struct shortage_level *level, unsigned percent)
{
    return level->limit && level->used * 100 >= level->limit * percent;
}

/* -- Conntrack -------------------------------------------------------------------------------- */

/* Return the text of a kernel table, to be freed, or NULL with errno set. */
static char *read_table(const char *namespace, enum privilege_table table)
{
    char *text = NULL;
    size_t size;
    AUTO_CLOSE int fd = privilege_open_table(namespace, table);
    return fd >= 0 && file_read(fd, TEXT_MOST, &text, &size) ? text : NULL;
}

/* Sum up the column "drop" of the statistics, which have a heading and one line per processor. */
static uint64_t sum_drops(char *statistics)
{
    uint64_t sum = 0;
    for (char *at = statistics; (at = strchr(at, '\n')) && *++at;) {
        uint64_t value = 0;
        for (int column = 0; column <= DROP_COLUMN; column++)
            value = strtoull(at, &at, 16);
        sum += value;
    }
    return sum;
}

/*
 * nf_conntrack_max is one global setting, but limits each network namespace separately. The drop
 * statistics exist only in a kernel with CONFIG_NF_CONNTRACK_PROCFS.
 */
struct shortage_level shortage_read_conntrack(const char *namespace)
{
    AUTO_FREE char *limit =
        file_read_at(AT_FDCWD, "/proc/sys/net/netfilter/nf_conntrack_max", 64, NULL);
    AUTO_FREE char *count = limit ? read_table(namespace, PRIVILEGE_CONNTRACK_COUNT) : NULL;
    struct shortage_level level = {.unknown = !count && errno != ENOENT};
    if (count) {
        level.used = strtoull(count, NULL, 10);
        level.limit = strtoull(limit, NULL, 10);
    }
    AUTO_FREE char *statistics =
        count ? read_table(namespace, PRIVILEGE_CONNTRACK_STATISTICS) : NULL;
    level.counts_drops = statistics;
    level.drops = statistics ? sum_drops(statistics) : 0;
    return level;
}

/* -- Neighbours ------------------------------------------------------------------------------- */

/*
 * Read the usage from the dump's message about the table itself. That message comes first, before
 * the parameters of each interface.
 */
static bool take_table(struct nlmsghdr *message, void *arg)
{
    struct shortage_level *level = arg;
    struct nlattr *attributes[NDTA_MAX + 1];
    struct ndt_config config = {0};
    struct ndt_stats statistics = {0};
    if (nlmsg_parse(message, sizeof(struct ndtmsg), attributes, NDTA_MAX, NULL) ||
        !attributes[NDTA_THRESH3])
        return true;
    nla_memcpy(&config, attributes[NDTA_CONFIG], sizeof config);
    nla_memcpy(&statistics, attributes[NDTA_STATS], sizeof statistics);
    *level = (struct shortage_level){.used = config.ndtc_entries,
                                     .limit = nla_get_u32(attributes[NDTA_THRESH3]),
                                     .drops = statistics.ndts_table_fulls,
                                     .counts_drops = true};
    return false;
}

struct shortage_level shortage_read_neighbours(int family)
{
    struct shortage_level level = {0};
    level.unknown = !neighbour_table_dump(RTM_GETNEIGHTBL, family, take_table, &level);
    return level;
}

/*
 * Subtract a neighbour entry from `level->used` if it does not count towards the table's limit. The
 * kernel's neigh_alloc() exempts permanent and externally learnt entries, and frees stale ones.
 */
static bool take_neighbour(struct nlmsghdr *message, void *arg)
{
    struct shortage_level *level = arg;
    const struct ndmsg *neighbour = nlmsg_data(message);
    if ((neighbour->ndm_state & (NUD_PERMANENT | NUD_STALE | NUD_FAILED)) ||
        (neighbour->ndm_flags & NTF_EXT_LEARNED))
        level->used--;
    return shortage_reaches(level, SHORTAGE_LOW);
}

static struct shortage_level read_live_neighbours(int family)
{
    struct shortage_level level = shortage_read_neighbours(family);
    if (shortage_reaches(&level, SHORTAGE_LOW))
        level.unknown = !neighbour_table_dump(RTM_GETNEIGH, family, take_neighbour, &level);
    return level;
}

/* -- Local ports ------------------------------------------------------------------------------ */

/* The sockets of one protocol whose port is in ip_local_port_range. */
struct ports {
    unsigned long first, last;
    uint32_t exclusive;           /* sockets that do not share their port */
    uint32_t peers[PEER_BUCKETS]; /* TCP connections, counted by a hash of the peer */
    uint32_t busiest;             /* the largest count in peers[] */
};

/*
 * Count the sockets in a file like /proc/net/tcp, whose lines begin like "7: 0100007F:9C40
 * 0100007F:0050".
 */
static void count_sockets(const char *path, bool tcp, struct ports *ports)
{
    char line[256], own[8], peer[48];
    AUTO_FCLOSE FILE *table = fopen(path, "re");
    while (table && fgets(line, sizeof line, table)) {
        if (sscanf(line, "%*s %*[0-9A-F]:%7s %47s", own, peer) != 2)
            continue;
        const unsigned long port = strtoul(own, NULL, 16);
        if (port < ports->first || port > ports->last)
            continue;
        uint32_t *count = &ports->peers[crc32_z(0, (Bytef *)peer, strlen(peer)) % PEER_BUCKETS];
        if (!tcp || strstr(peer, ":0000"))
            ports->exclusive++;
        else if (++*count > ports->busiest)
            ports->busiest = *count;
    }
}

static uint64_t count_ports(bool tcp, unsigned long first, unsigned long last)
{
    struct ports ports = {.first = first, .last = last};
    count_sockets(tcp ? "/proc/net/tcp" : "/proc/net/udp", tcp, &ports);
    count_sockets(tcp ? "/proc/net/tcp6" : "/proc/net/udp6", tcp, &ports);
    return (uint64_t)ports.exclusive + ports.busiest;
}

static uint64_t number_behind(const char *text, const char *words)
{
    const char *at = strstr(text, words);
    return at ? strtoull(at + strlen(words), NULL, 10) : 0;
}

/*
 * Read the usage of the local port range. TCP can use a port once per peer, but UDP only once in
 * total.
 */
static struct shortage_level read_ports(void)
{
    AUTO_FREE char *range =
        file_read_at(AT_FDCWD, "/proc/sys/net/ipv4/ip_local_port_range", 64, NULL);
    AUTO_FREE char *sockets = file_read_at(AT_FDCWD, "/proc/net/sockstat", TEXT_MOST, NULL);
    struct shortage_level level = {.unknown = !range || !sockets};
    if (range && sockets) {
        char *rest;
        const unsigned long first = strtoul(range, &rest, 10), last = strtoul(rest, NULL, 10);
        level.limit = last - first + 1;
        level.used = number_behind(sockets, " used ") + number_behind(sockets, " orphan ") +
                     number_behind(sockets, " tw ");
        if (shortage_reaches(&level, SHORTAGE_LOW)) {
            const uint64_t tcp = count_ports(true, first, last);
            const uint64_t udp = count_ports(false, first, last);
            level.used = tcp > udp ? tcp : udp;
        }
    }
    return level;
}

/* -- Descriptors ------------------------------------------------------------------------------ */

int64_t shortage_count_descriptors(void)
{
    int64_t count = 0;
    AUTO_CLOSEDIR DIR *folder = opendir("/proc/self/fd");
    if (!folder)
        return -1;
    for (const struct dirent *entry; (entry = readdir(folder));)
        count += *entry->d_name != '.';
    return count - 1; /* not counting the descriptor of opendir() */
}

static struct shortage_level read_descriptors(void)
{
    struct rlimit limit;
    const int64_t count = shortage_count_descriptors();
    if ((count < 0 && errno != EMFILE) || getrlimit(RLIMIT_NOFILE, &limit))
        return (struct shortage_level){.unknown = true};
    return (struct shortage_level){.used = count < 0 ? limit.rlim_cur : (uint64_t)count,
                                   .limit = limit.rlim_cur};
}

void shortage_read_all(struct shortage_level levels[SHORTAGE_KINDS])
{
    levels[SHORTAGE_CONNTRACK] = shortage_read_conntrack(NULL);
    levels[SHORTAGE_NEIGHBOURS_V4] = read_live_neighbours(AF_INET);
    levels[SHORTAGE_NEIGHBOURS_V6] = read_live_neighbours(AF_INET6);
    levels[SHORTAGE_PORTS] = read_ports();
    levels[SHORTAGE_DESCRIPTORS] = read_descriptors();
}
