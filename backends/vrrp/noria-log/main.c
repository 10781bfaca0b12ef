/*
 * noria-log passes keepalived's messages from standard input to syslog. It drops those that tell an
 * operator nothing, because systemd cannot filter a unit's messages before version 253.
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

/*
 * The agent's requests for statistics cause the first kind. The others come for each packet, after
 * a line "Sending/queueing" that has named the address already.
 */
static bool is_noise(const char *message)
{
    return starts_with(message, "Printing VRRP ") ||
           starts_with(message, "Sending gratuitous ARP on ") ||
           starts_with(message, "Sending unsolicited Neighbour Advert on ");
}

/* Skip the timestamp at the start of a line, such as "Sat Dec 26 16:38:38 2026: ". */
static const char *skip_time(const char *line)
{
    int length = 0;
    (void)sscanf(line, "%*3s %*3s %*2[0-9] %*8[0-9:] %*4[0-9]: %n", &length);
    return line + length;
}

int main(void)
{
    char line[4096];
    fcntl(STDIN_FILENO, F_SETLK, &(struct flock){.l_type = F_RDLCK});
    openlog("keepalived", 0, LOG_DAEMON);
    while (fgets(line, sizeof(line), stdin)) {
        line[strcspn(line, "\n")] = '\0';
        const char *message = skip_time(line);
        if (*message && !is_noise(message))
            syslog(LOG_INFO, "%s", message);
    }
    return EXIT_SUCCESS;
}
