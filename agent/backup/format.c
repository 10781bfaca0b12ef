/*
 * Writes and parses backup files.
 */
#include "agent/backup/format.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/record.h"

#define MAGIC "noria backup "
#define FILES_MAX 10000

bool backup_holds(const char *name)
{
    static const char *const held[] = {
        "running",    "journal.[0-9]*", "history.[0-9]*", "history-running.[0-9]*",
        "startup",    "ssh_host_*",     "host-keys/*",    "snmp/engine-id",
        "snmp/boots", "group/*",        "restconf.crt",   "restconf.key",
        "confirm",    "revoked-tokens"};
    const size_t length = strlen(name);
    if (!length || length >= BACKUP_NAME_SIZE || name[length - 1] == '/' ||
        strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-/") !=
            length)
        return false;
    for (size_t i = 0; i < COUNT(held); i++)
        if (!fnmatch(held[i], name, FNM_PATHNAME | FNM_PERIOD))
            return true;
    return false;
}

bool backup_holds_folder(const char *name)
{
    return !strcmp(name, "host-keys") || !strcmp(name, "snmp") || !strcmp(name, "group");
}

void backup_add(struct backup *backup, const char *name, char *data, size_t size)
{
    array_grow(&backup->files, backup->count, &backup->room, sizeof(*backup->files));
    struct backup_file *file = &backup->files[backup->count++];
    *file = (struct backup_file){.data = data, .size = size};
    memccpy(file->name, name, '\0', sizeof(file->name) - 1);
}

struct backup_file *backup_find(const struct backup *backup, const char *name)
{
    for (size_t i = 0; i < backup->count; i++)
        if (!strcmp(backup->files[i].name, name))
            return &backup->files[i];
    return NULL;
}

static bool write_files(FILE *out, const void *arg)
{
    const struct backup *backup = arg;
    fprintf(out, "%" PRId64 " %s\n", backup->time, backup->host);
    for (size_t i = 0; i < backup->count; i++) {
        fprintf(out, "%s %zu\n", backup->files[i].name, backup->files[i].size);
        fwrite(backup->files[i].data, 1, backup->files[i].size, out);
    }
    return !ferror(out);
}

enum outcome backup_write(const struct backup *backup, char **data, size_t *size, struct error *err)
{
    const size_t first = sizeof(BACKUP_FIRST_LINE) - 1;
    char *record;
    size_t length;
    enum outcome outcome = record_frame(&record, &length, write_files, backup, err);
    if (outcome != DONE)
        return outcome;
    *size = first + length;
    if ((*data = malloc(*size)))
        memcpy(mempcpy(*data, BACKUP_FIRST_LINE, first), record, length);
    explicit_bzero(record, length);
    free(record);
    return *data ? DONE : fail_memory(err);
}

/* Parse a line that has two words of printable ASCII. Return false if the line is malformed. */
static bool read_line(const char **at, const char *end, char words[2][BACKUP_NAME_SIZE])
{
    for (int i = 0; i < 2; i++) {
        size_t length = 0;
        for (; *at < end && **at > ' ' && **at <= '~' && length < BACKUP_NAME_SIZE - 1; ++*at)
            words[i][length++] = **at;
        words[i][length] = '\0';
        if (!length || *at == end || *(*at)++ != (i ? '\n' : ' '))
            return false;
    }
    return true;
}

static bool read_number(const char *word, uint64_t *number)
{
    *number = strtoull(word, NULL, 10);
    return strlen(word) <= 11 && !word[strspn(word, "0123456789")];
}

static enum outcome refuse_damaged(struct error *err)
{
    return refuse(err, TAG_INVALID_VALUE, NULL, "The backup is damaged or cut short.");
}

static enum outcome read_files(const char *at, const char *end, struct backup *backup,
                               struct error *err)
{
    char words[2][BACKUP_NAME_SIZE];
    uint64_t number;
    if (!read_line(&at, end, words) || !read_number(words[0], &number))
        return refuse_damaged(err);
    backup->time = (int64_t)number;
    memcpy(backup->host, words[1], sizeof(backup->host));
    while (at < end) {
        if (!read_line(&at, end, words) || !read_number(words[1], &number) ||
            number > (uint64_t)(end - at) || backup->count == FILES_MAX ||
            backup_find(backup, words[0]))
            return refuse_damaged(err);
        if (!backup_holds(words[0]))
            return refuse(err, TAG_INVALID_VALUE, NULL,
                          "The backup has a file '%s', which this version does not know.",
                          words[0]);
        char *data = calloc(1, (size_t)number + 1);
        if (!data)
            return fail_memory(err);
        backup_add(backup, words[0], memcpy(data, at, (size_t)number), (size_t)number);
        at += number;
    }
    return DONE;
}

enum outcome backup_read(const char *data, size_t size, struct backup *backup, struct error *err)
{
    const size_t first = sizeof(BACKUP_FIRST_LINE) - 1;
    size_t length;
    if (size < first || memcmp(data, MAGIC, strlen(MAGIC)) != 0)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "The file is no backup. 'noria load' reads what 'noria config' writes.");
    if (memcmp(data, BACKUP_FIRST_LINE, first) != 0)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "The backup is of a newer version of Noria: install that version.");
    if (!record_check((const unsigned char *)data + first, size - first, &length) ||
        length != size - first - RECORD_HEADER_SIZE)
        return refuse_damaged(err);
    return read_files(data + first + RECORD_HEADER_SIZE, data + size, backup, err);
}

void backup_clear(struct backup *backup)
{
    for (size_t i = 0; i < backup->count; i++) {
        explicit_bzero(backup->files[i].data, backup->files[i].size);
        free(backup->files[i].data);
    }
    free(backup->files);
    *backup = (struct backup){0};
}
