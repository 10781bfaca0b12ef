/*
 * Runs the agent's recorder of the sync daemon alone, which needs no IPVS.
 *
 *   recording INTERFACE FOLDER
 *
 * It prints the number of its records after each line of input.
 */
#define _GNU_SOURCE
#include <netinet/in.h>
#include <stdio.h>

#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/sync/recorder.h"

/* The backend's own definition would link the whole agent in. */
struct log_area ipvs_area = {.name = "ipvs"};

int main(int argc, char **argv)
{
    struct ipvs_daemon daemon = {
        .on = true, .ttl = 1, .port = 8848, .family = AF_INET, .group = {224, 0, 0, 81}};
    if (argc != 3)
        return 2;
    snprintf(daemon.interface, sizeof daemon.interface, "%s", argv[1]);
    struct sync_recorder *recorder = sync_recorder_begin(&daemon, if_nametoindex(argv[1]), argv[2]);
    if (!recorder || recorder->tap.fd < 0)
        return 1;
    recorder->sends = true;
    while (getchar() != EOF) {
        printf("%zu\n", sync_records_count(recorder->records));
        fflush(stdout);
    }
    sync_recorder_end(recorder);
    return 0;
}
