/*
 * The log of events: records whose headers are right, with any payload, of which each ends with a
 * zero. The log is opened, read to its end, and goes on. The input is also parsed as a file with
 * one of the log's times.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "agent/event/replay.h"
#include "base/checked_text.h"
#include "base/log.h"
#include "base/record.h"

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static char folder[] = "/dev/shm/noria-fuzz-XXXXXX";

static void empty_folder(void)
{
    char command[80];
    snprintf(command, sizeof(command), "rm -rf %s", folder);
    if (system(command))
        fprintf(stderr, "%s is left\n", folder);
}

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
    log_set_level(0); /* most of what comes is wrong */
    return mkdtemp(folder) && !atexit(empty_folder) ? 0 : -1;
}

static void write_log(const char *data, size_t size)
{
    unsigned char header[RECORD_HEADER_SIZE];
    char path[80];
    snprintf(path, sizeof(path), "%s/events.%020d", folder, 1);
    FILE *file = fopen(path, "w");
    for (const char *end = data + size; file && data < end;) {
        size_t length = strnlen(data, (size_t)(end - data));
        char *payload = strndup(data, length);
        record_header(header, payload, length + 1);
        fwrite(header, sizeof(header), 1, file);
        fwrite(payload, length + 1, 1, file);
        free(payload);
        data += length + 1;
    }
    if (!file || fclose(file))
        abort();
}

static void parse_time(const char *data, size_t size)
{
    uint64_t number;
    char *text = strndup(data, size);
    const bool damaged = checked_text_is_damaged(text);
    if (checked_number_parse(text, strlen(text), &number) && damaged)
        abort();
    free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct replay_limits limits = {.bytes = 1 << 20, .events = 1000};
    struct error error = {0};
    struct replay *replay = NULL;
    struct replay_record record;
    parse_time((const char *)data, size);
    write_log((const char *)data, size);
    if (replay_open(folder, &limits, &replay, &error) != DONE)
        abort();
    struct replay_reader *reader = replay_reader_new(replay);
    while (replay_next(reader, &record))
        if (record.number > replay_last(replay) || strlen(record.xml) > size)
            abort();
    replay_reader_free(reader);
    record = (struct replay_record){.number = replay_last(replay), .time = 1, .xml = "<a/>"};
    if (!replay_append(replay, &record) || replay_write(replay, &error) != DONE)
        abort();
    replay_close(replay);
    return 0;
}
