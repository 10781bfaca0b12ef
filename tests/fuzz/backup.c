/*
 * The file of a backup: what is taken names no file outside the state folder, and is written and
 * read again as it was. The input is the whole file, and the content of a record that is sound.
 */
#include "tests/fuzz/fuzz.h"

#include "agent/backup/format.h"
#include "base/record.h"

static void try_file(const char *data, size_t size)
{
    struct backup backup = {0}, again = {0};
    char *written = NULL;
    if (backup_read(data, size, &backup, NULL) == DONE) {
        for (size_t i = 0; i < backup.count; i++)
            if (*backup.files[i].name == '/' || strstr(backup.files[i].name, "/."))
                abort();
        if (backup_write(&backup, &written, &size, NULL) != DONE ||
            backup_read(written, size, &again, NULL) != DONE || again.count != backup.count)
            abort();
    }
    free(written);
    backup_clear(&backup);
    backup_clear(&again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const size_t first = sizeof(BACKUP_FIRST_LINE) - 1;
    char *file = malloc(first + RECORD_HEADER_SIZE + size);
    memcpy(file, BACKUP_FIRST_LINE, first);
    memcpy(file + first + RECORD_HEADER_SIZE, data, size);
    record_header((unsigned char *)file + first, (const char *)data, size);
    try_file(file, first + RECORD_HEADER_SIZE + size);
    try_file((const char *)data, size);
    free(file);
    return 0;
}
