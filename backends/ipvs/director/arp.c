#include "backends/ipvs/director/arp.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "backends/ipvs/director/engine.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/kernel/rtnetlink.h"
#include "base/file.h"
#include "privilege/privilege.h"

#define VALUE_SIZE 24

static const struct parameter {
    const char *name, *file;
    long least;
    bool optional; /* Only the node's own clients need it. */
} parameters[] = {{"arp_ignore", "conf/all/arp_ignore", 1, false},
                  {"arp_announce", "conf/all/arp_announce", 2, false},
                  {"accept_local", "conf/all/accept_local", 1, true}};

/* Return 0 or an errno. */
static int read_value(const struct ipvs_engine *engine, const struct parameter *parameter,
                      long *value)
{
    const struct privilege_sysctl sysctl = {.name = parameter->file};
    char text[VALUE_SIZE] = "";
    int fd;
    if (privilege_open_sysctls(engine->path, &sysctl, 1, &fd))
        return errno;
    if (fd < 0)
        return ENOENT;
    const int error = read(fd, text, sizeof text - 1) < 0 ? errno : 0;
    close(fd);
    *value = strtol(text, NULL, 10);
    return error;
}

/* Return 0 or an errno. */
static int write_value(const struct ipvs_engine *engine, const struct parameter *parameter,
                       long value)
{
    char text[VALUE_SIZE];
    size_t failed;
    snprintf(text, sizeof text, "%ld", value);
    const struct privilege_sysctl sysctl = {.name = parameter->file, .value = text};
    if (privilege_write_sysctls(engine->path, &sysctl, 1, false, &failed))
        return errno;
    log_notice(AREA_IPVS, "local-real-server: net.ipv4.conf.all.%s is set to %ld", parameter->name,
               value);
    return 0;
}

/* Return the path of a parameter's mark. The caller frees it. */
static char *make_path(const struct ipvs_engine *engine, const struct parameter *parameter)
{
    return xformat("%s/%s.%s", engine->backend->agent->options.run_dir, parameter->name,
                   engine->name);
}

static void write_mark(const struct ipvs_engine *engine, const struct parameter *parameter,
                       long value)
{
    AUTO_FREE char *path = make_path(engine, parameter);
    AUTO_FCLOSE FILE *file = fopen(path, "we");
    if (!file || fprintf(file, "%ld\n", value) < 0 || fflush(file))
        log_warning(AREA_IPVS, "cannot write %s: %s; %s may not get its earlier value back", path,
                    strerrordesc_np(errno), parameter->name);
}

/* Return 0 or an errno. */
static int raise_value(const struct ipvs_engine *engine, const struct parameter *parameter)
{
    long value = 0;
    const int error = read_value(engine, parameter, &value);
    if (error || value >= parameter->least)
        return error;
    write_mark(engine, parameter, value);
    return write_value(engine, parameter, parameter->least);
}

int ipvs_arp_hide_loopback(const struct ipvs_engine *engine)
{
    for (size_t i = 0; i < COUNT(parameters); i++) {
        const int error = raise_value(engine, &parameters[i]);
        if (error && !parameters[i].optional)
            return error;
        if (error)
            log_warning(AREA_IPVS,
                        "cannot set net.ipv4.conf.all.%s: %s; programs on this node may not reach "
                        "the virtual address",
                        parameters[i].name, strerrordesc_np(error));
    }
    return 0;
}

/* An address stays if its removal has failed, or if the kernel cannot mark it as the agent's. */
static bool may_have_hidden_address(int requests)
{
    struct ipvs_addresses held = {0};
    bool found = ipvs_route_addresses(requests, &held) != 0;
    for (size_t i = 0; i < held.count; i++)
        found |= held.list[i].family == AF_INET && held.list[i].scope == RT_SCOPE_HOST &&
                 held.list[i].address[0] != IN_LOOPBACKNET;
    free(held.list);
    return found;
}

void ipvs_arp_restore(const struct ipvs_engine *engine, int requests)
{
    for (size_t i = 0; i < COUNT(parameters); i++) {
        long value = 0;
        AUTO_FREE char *path = make_path(engine, &parameters[i]);
        AUTO_FREE char *earlier = file_read_at(AT_FDCWD, path, VALUE_SIZE, NULL);
        if (!earlier || may_have_hidden_address(requests))
            continue;
        int error = read_value(engine, &parameters[i], &value);
        if (!error && value == parameters[i].least)
            error = write_value(engine, &parameters[i], strtol(earlier, NULL, 10));
        if (error)
            log_warning(AREA_IPVS, "cannot restore net.ipv4.conf.all.%s: %s", parameters[i].name,
                        strerrordesc_np(error));
        else
            unlink(path);
    }
}
