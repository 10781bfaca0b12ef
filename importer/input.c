/*
 * Decode the bytes of a file into UTF-8 text.
 */
#include "importer/input.h"

#include <errno.h>
#include <iconv.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/yang_string.h"

/* U+FFFD, the replacement for an invalid character, in UTF-8. */
#define REPLACEMENT "\xEF\xBF\xBD"

/* The byte-order mark in UTF-8. It can also occur in mid-file, where files were concatenated. */
#define MARK "\xEF\xBB\xBF"

/* Control-Z, which old editors append to a text file. */
#define END_OF_FILE '\x1A'

/* The bytes of a file. */
struct octets {
    char *data; /* NUL-terminated; owned by this struct */
    size_t length;
};

/*
 * Detect UTF-16 by its byte-order mark or by the positions of zero bytes. Return the encoding's
 * name, or NULL if the text is not UTF-16.
 */
static const char *utf16_of(const char *octets, size_t length)
{
    if (length < 2)
        return NULL;
    if (!memcmp(octets, "\xFF\xFE", 2) ||
        (length > 3 && octets[0] && !octets[1] && octets[2] && !octets[3]))
        return "UTF-16LE";
    if (!memcmp(octets, "\xFE\xFF", 2) ||
        (length > 3 && !octets[0] && octets[1] && !octets[2] && octets[3]))
        return "UTF-16BE";
    return NULL;
}

/* Convert text from UTF-16 to UTF-8. Invalid sequences become REPLACEMENT. */
static struct octets convert(const char *from, size_t length, const char *encoding)
{
    iconv_t converter = iconv_open("UTF-8", encoding);
    /* A 2-byte unit of UTF-16 needs at most 3 bytes in UTF-8. */
    size_t room = 2 * length + sizeof(REPLACEMENT);
    struct octets made = {.data = xmalloc(room + 1)};
    char *to = made.data, *at = (char *)from;
    while (length && converter != (iconv_t)-1 && iconv(converter, &at, &length, &to, &room)) {
        size_t unit = length < 2 ? length : 2;
        memcpy(to, REPLACEMENT, sizeof(REPLACEMENT));
        to += strlen(REPLACEMENT);
        room -= strlen(REPLACEMENT);
        at += unit;
        length -= unit;
    }
    if (converter != (iconv_t)-1)
        iconv_close(converter);
    *to = '\0';
    made.length = (size_t)(to - made.data);
    return made;
}

/* Write a non-ASCII byte of Windows-1252 as UTF-8. Return the position after it. */
static char *put_western(unsigned char octet, char *to)
{
    static const uint16_t special[32] = {
        0x20AC, 0xFFFD, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160,
        0x2039, 0x0152, 0xFFFD, 0x017D, 0xFFFD, 0xFFFD, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022,
        0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0xFFFD, 0x017E, 0x0178};
    unsigned character = octet < 0xA0 ? special[octet - 0x80] : octet;
    if (character >= 0x800)
        *to++ = (char)(0xE0 | character >> 12);
    *to++ = (char)(character >= 0x800 ? 0x80 | (character >> 6 & 0x3F) : 0xC0 | character >> 6);
    *to++ = (char)(0x80 | (character & 0x3F));
    return to;
}

/* The decoded text so far. */
struct output {
    char *begin, *to;
    unsigned line; /* the number of the current line */
    bool comment;  /* a comment has begun in the current line */
    bool recoded;  /* Whether any line had bytes that were decoded as Windows-1252. */
    /* The first line with Windows-1252 outside a comment, or 0 if there is none. */
    unsigned western;
};

static void put_line_end(struct output *output)
{
    *output->to++ = '\n';
    output->line++;
    output->comment = false;
}

/*
 * Convert a line end to LF. The input may be LF, one or more CRs followed by LF, or CR alone.
 * @return The input position after the line end.
 */
static const char *take_line_end(struct output *output, const char *at)
{
    size_t returns = strspn(at, "\r");
    if (at[returns] == '\n') {
        put_line_end(output);
        return at + returns + 1;
    }
    for (size_t i = 0; i < returns; i++)
        put_line_end(output);
    return at + returns;
}

/*
 * Handle a byte that does not begin a valid character for a YANG string, such as a control code or
 * invalid UTF-8.
 */
static void take_odd(struct output *output, unsigned char octet)
{
    if (octet >= 0x80) {
        if (!output->western && !output->comment)
            output->western = output->line;
        output->recoded = true;
        output->to = put_western(octet, output->to);
    } else if (octet) {
        *output->to++ = octet == '\f' || octet == '\v' ? ' ' : '?';
    }
}

/*
 * Copy one character to the output, or convert one invalid byte.
 * @return The input position after it.
 */
static const char *take_character(struct output *output, const char *at)
{
    unsigned char first = (unsigned char)*at;
    size_t wanted = first < 0x80 ? 1 : first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
    size_t length = yang_string_length(at, wanted);
    if (!length) {
        take_odd(output, first);
        return at + 1;
    }
    output->comment = output->comment || first == '#' || first == '!';
    if (length != strlen(MARK) || memcmp(at, MARK, length) != 0) {
        memcpy(output->to, at, length);
        output->to += length;
    }
    return at + length;
}

char *input_decode(struct import *import, const char *name, const char *octets, size_t length)
{
    const char *encoding = utf16_of(octets, length);
    struct octets converted = encoding ? convert(octets, length, encoding) : (struct octets){0};
    const char *at = encoding ? converted.data : octets;
    const char *end = at + (encoding ? converted.length : length);
    while (end > at && (end[-1] == END_OF_FILE || !end[-1]))
        end--;
    /* A byte of Windows-1252 needs at most three bytes in UTF-8. */
    struct output output = {.begin = xmalloc(3 * (size_t)(end - at) + 1), .line = 1};
    output.to = output.begin;
    while (at < end)
        at = *at == '\r' || *at == '\n' ? take_line_end(&output, at) : take_character(&output, at);
    *output.to = '\0';
    free(converted.data);
    import->recoded |= output.recoded;
    if (output.western)
        import_left(import, (struct place){import_file(import, name), output.western},
                    "characters that are not in UTF-8 are taken as Windows-1252 (Western "
                    "European); if that is wrong, save the file in UTF-8");
    return allocated(realloc(output.begin, (size_t)(output.to - output.begin) + 1));
}

char *input_take(struct import *import, FILE *stream, const char *name)
{
    size_t length = 0, room = 1 << 16;
    AUTO_FREE char *octets = xmalloc(room);
    while (!feof(stream) && !ferror(stream)) {
        length += fread(octets + length, 1, room - length - 1, stream);
        if (room - length < 2)
            octets = allocated(realloc(octets, room *= 2));
    }
    octets[length] = '\0';
    return ferror(stream) ? NULL : input_decode(import, name, octets, length);
}

char *input_read(struct import *import, struct place place, const char *name)
{
    AUTO_FCLOSE FILE *stream = fopen(name, "re");
    char *text = stream ? input_take(import, stream, name) : NULL;
    if (!text)
        import_left(import, place, "%s cannot be read: %s", name, strerror(errno));
    return text;
}
