#include "base/checked_text.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "base/cleanup.h"
#include "base/file.h"

#define WORD "crc32 "

void checked_text_line(const char *text, size_t length, char line[CHECKED_LINE_SIZE])
{
    snprintf(line, CHECKED_LINE_SIZE, WORD "%08" PRIx32 "\n",
             (uint32_t)crc32_z(0, (const unsigned char *)text, length));
}

bool checked_text_has_line(const char *text)
{
    return strstr(text, WORD);
}

bool checked_text_is_damaged(const char *text)
{
    char right[CHECKED_LINE_SIZE];
    const char *line = strstr(text, WORD);
    if (!line)
        return false;
    checked_text_line(text, (size_t)(line - text), right);
    /* Do not compare the final newline, which may have been lost when somebody copied the text. */
    return strncmp(line, right, strlen(right) - 1) != 0;
}

size_t checked_number_print(uint64_t number, char text[CHECKED_NUMBER_SIZE])
{
    const size_t length = (size_t)snprintf(text, CHECKED_NUMBER_SIZE, "%020" PRIu64 "\n", number);
    checked_text_line(text, length, text + length);
    return CHECKED_NUMBER_SIZE - 1;
}

bool checked_number_parse(const char *text, size_t size, uint64_t *number)
{
    char right[CHECKED_NUMBER_SIZE];
    const uint64_t value = strtoull(text, NULL, 10);
    const size_t digits = strspn(text, "0123456789");
    const bool whole = (digits && size == digits + 1 && text[digits] == '\n') ||
                       (size == checked_number_print(value, right) && !memcmp(text, right, size));
    *number = whole ? value : 0;
    return whole;
}

bool checked_number_read(int folder, const char *name, uint64_t *number)
{
    size_t size;
    AUTO_FREE char *text = file_read_at(folder, name, CHECKED_NUMBER_SIZE, &size);
    *number = 0;
    return text ? checked_number_parse(text, size, number) : errno == ENOENT;
}

bool checked_number_write(int folder, const char *name, uint64_t number)
{
    char text[CHECKED_NUMBER_SIZE];
    const size_t size = checked_number_print(number, text);
    AUTO_CLOSE const int fd = openat(folder, name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0)
        return false;
    const bool is_new = lseek(fd, 0, SEEK_END) == 0;
    return !lseek(fd, 0, SEEK_SET) && file_write(fd, text, size) && !ftruncate(fd, (off_t)size) &&
           !fsync(fd) && (!is_new || !fsync(folder));
}
