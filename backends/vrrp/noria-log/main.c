/*
 * noria-log passes keepalived's messages from standard input to syslog. It drops the messages that
 * the agent's requests for statistics cause, because systemd cannot filter a unit's messages before
 * version 253.
 *
 * noria-log exits with keepalived, and outlives the agent. The next agent process finds it by its
 * lock on the FIFO.
 */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/string_match.h"

#define NOISE "Printing VRRP "

/* Skip the timestamp at the start of a line, such as "Sat Dec 26 16:38:38 2026: ". */
static const char *skip_time(const char *line)
{
    int length = 0;
    (void)sscanf(line, "%*3s %*3s %*2[0-9] %*8[0-9:] %*4[0-9]: %n", &length);
    return line + length;
}

int main(void)
{
    char line[4096], last[sizeof(line)] = "";
    fcntl(STDIN_FILENO, F_SETLK, &(struct flock){.l_type = F_RDLCK});
    openlog("keepalived", 0, LOG_DAEMON);
    while (fgets(line, sizeof(line), stdin)) {
        line[strcspn(line, "\n")] = '\0';
        /* Each gratuitous ARP gives a line, and keepalived sends five at once for each address. */
        if (!strcmp(line, last))
            continue;
        strcpy(last, line);
        const char *message = skip_time(line);
        if (*message && !starts_with(message, NOISE))
            syslog(LOG_INFO, "%s", message);
    }
    return EXIT_SUCCESS;
}
