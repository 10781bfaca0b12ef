#include "cli/configure/file_text.h"

#include <errno.h>
#include <fcntl.h>
#include <iconv.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/xml_file.h"
#include "base/yang_string.h"
#include "cli/terminal.h"
#include "importer/foreign_file.h"

/* The maximum size of a file to be loaded, in bytes. */
#define FILE_MAX (256 << 20)

#define BYTE_ORDER_MARK "\xEF\xBB\xBF"

/*
 * Detect UTF-16 by its byte order mark or, if the text starts with an ASCII character, by that
 * character's zero byte.
 * @return The name of the encoding, or NULL if the data is not UTF-16.
 */
static const char *utf16_of(const char *data, size_t size)
{
    if (size < 2 || size % 2)
        return NULL;
    if (!memcmp(data, "\xFF\xFE", 2) || (data[0] && !data[1]))
        return "UTF-16LE";
    return !memcmp(data, "\xFE\xFF", 2) || (!data[0] && data[1]) ? "UTF-16BE" : NULL;
}

/* Replace allocated data by their conversion to UTF-8. On failure, leave them as they are. */
static void convert(const char *encoding, char **data, size_t *size)
{
    /* One byte, or two bytes of UTF-16, become at most three bytes of UTF-8. */
    size_t left = *size, room = 3 * left;
    iconv_t converter = iconv_open("UTF-8", encoding);
    if ((intptr_t)converter == -1)
        return;
    char *text = calloc(room + 1, 1), *end = text, *from = *data;
    if (text && iconv(converter, &from, &left, &end, &room) != (size_t)-1) {
        free(*data);
        *data = text;
        *size = (size_t)(end - text);
    } else {
        free(text);
    }
    iconv_close(converter);
}

/* Return the encoding to convert a file from, or NULL to take the file as it is. */
static const char *encoding_of(const char *data, size_t size, char room[XML_ENCODING_SIZE])
{
    const char *utf16 = utf16_of(data, size);
    /* Editors save UTF-8 without changing the declaration, so valid UTF-8 overrules it. */
    if (utf16 || yang_string_length(data, size) == size)
        return utf16;
    return xml_file_encoding(data, size, room);
}

char *file_text_read(const char *name)
{
    char *text = NULL, room[XML_ENCODING_SIZE];
    size_t size = 0;
    const int fd = strcmp(name, "-") != 0 ? open(name, O_RDONLY | O_CLOEXEC) : STDIN_FILENO;
    const int reason = fd >= 0 && file_read(fd, FILE_MAX, &text, &size) ? 0 : errno;
    if (fd > STDIN_FILENO)
        close(fd);
    if (reason || !text) {
        terminal_error("cannot read %s: %s", name, strerror(reason));
        return NULL;
    }
    const char *encoding = encoding_of(text, size, room);
    if (encoding)
        convert(encoding, &text, &size);
    if (strlen(text) != size) {
        const struct foreign_file *foreign = foreign_file_of(text, NULL);
        if (foreign)
            terminal_error("%s is %s: %s", name, foreign->kind, foreign->advice);
        else
            terminal_error("cannot read %s: it is not a text file", name);
        free(text);
        return NULL;
    }
    const size_t mark = strlen(BYTE_ORDER_MARK);
    if (!strncmp(text, BYTE_ORDER_MARK, mark))
        memmove(text, text + mark, size - mark + 1);
    return text;
}
