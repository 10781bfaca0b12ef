#include "agent/program/kept_socket.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

#include "base/offload.h"

struct notice {
    char text[128];
    int fd; /* or -1 */
};

static char kept_name[64]; /* of the socket that systemd has, or "" */
static int inherited = -1;

static void send_notice(const char *subject, void *data)
{
    const struct notice *notice = data;
    sd_pid_notify_with_fds(0, 0, notice->text, &notice->fd, notice->fd >= 0);
}

static void tell_systemd(const char *request, int fd)
{
    struct notice notice = {.fd = fd};
    snprintf(notice.text, sizeof notice.text, "%s\nFDNAME=%s", request, kept_name);
    if (getenv("NOTIFY_SOCKET"))
        offload_wait(&(struct offload_call){"systemd", send_notice, &notice, sizeof notice},
                     OFFLOAD_MS, NULL);
}

void kept_socket_inherit(void)
{
    const char *name = getenv("LISTEN_FDNAMES");
    snprintf(kept_name, sizeof kept_name, "%s", name ? name : "");
    if (sd_listen_fds(true) == 1)
        inherited = SD_LISTEN_FDS_START;
}

int kept_socket_take(const char *name)
{
    const int fd = inherited;
    if (strcmp(name, kept_name) != 0)
        return -1;
    inherited = -1;
    return fd;
}

void kept_socket_give(const char *name, int fd)
{
    kept_socket_remove();
    snprintf(kept_name, sizeof kept_name, "%s", name);
    tell_systemd("FDSTORE=1\nFDPOLL=0", fd);
}

void kept_socket_remove(void)
{
    if (*kept_name)
        tell_systemd("FDSTOREREMOVE=1", -1);
    if (inherited >= 0)
        close(inherited);
    *kept_name = '\0';
    inherited = -1;
}
