/*
 * noria-log: passes keepalived's messages from standard input to syslog, without those about the
 * agent's requests for statistics. systemd cannot filter a unit's messages before version 253.
 *
 * It goes into the background, and ends with keepalived, so it outlives the agent.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#define NOISE "Printing VRRP "

/* A line begins with the time: "Sat Dec 26 16:38:38 2026: ". */
static const char *skip_time(const char *line)
{
    int length = 0;
    (void)sscanf(line, "%*3s %*3s %*2[0-9] %*8[0-9:] %*4[0-9]: %n", &length);
    return line + length;
}

int main(void)
{
    char line[4096];
    if (fork() > 0) /* if it fails, the foreground will do */
        return EXIT_SUCCESS;
    openlog("keepalived", 0, LOG_DAEMON);
    while (fgets(line, sizeof(line), stdin)) {
        line[strcspn(line, "\n")] = '\0';
        const char *message = skip_time(line);
        if (*message && strncmp(message, NOISE, strlen(NOISE)) != 0)
            syslog(LOG_INFO, "%s", message);
    }
    return EXIT_SUCCESS;
}
