/*
 * Build, write and check records: checksummed pieces of a file.
 */
#include "base/record.h"

#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "base/file.h"
#include "base/text.h"

static const char magic[8] = {'N', 'O', 'R', 'I', 'A', '1', '\r', '\n'};

/*
 * The size of the pieces that record_write_file() writes. Writing one piece takes well below a
 * millisecond.
 */
#define PIECE_SIZE 65536

static void make_header(unsigned char header[RECORD_HEADER_SIZE], size_t length, uint32_t checksum)
{
    uint32_t size = htole32((uint32_t)length), sum = htole32(checksum);
    memcpy(header, magic, sizeof(magic));
    memcpy(header + 8, &size, 4);
    memcpy(header + 12, &sum, 4);
}

void record_header(unsigned char header[RECORD_HEADER_SIZE], const char *payload, size_t length)
{
    make_header(header, length, (uint32_t)crc32_z(0, (const unsigned char *)payload, length));
}

static ssize_t add_piece(void *cookie, const char *data, size_t size)
{
    struct text *text = cookie;
    text_add(text, data, size);
    return text->failed ? 0 : (ssize_t)size;
}

/* open_memstream() would copy and clear its whole buffer each time that it grows. */
enum outcome record_frame(char **data, size_t *size, bool (*write_payload)(FILE *, const void *),
                          const void *arg, struct error *err)
{
    unsigned char header[RECORD_HEADER_SIZE] = {0};
    struct text text = {.may_fail = true};
    FILE *stream = fopencookie(&text, "w", (cookie_io_functions_t){.write = add_piece});
    if (!stream)
        return fail_memory(err);
    bool whole = fwrite(header, sizeof(header), 1, stream) == 1 && write_payload(stream, arg);
    text.failed |= fclose(stream) || !whole;
    *size = text.length;
    if (!(*data = text_take(&text)))
        return fail_memory(err);
    if (*size - RECORD_HEADER_SIZE > UINT32_MAX) {
        free(*data);
        *data = NULL;
        return fail(err, TAG_OPERATION_FAILED, NULL, "There is too much to store: 4 GiB at most.");
    }
    record_header(header, *data + RECORD_HEADER_SIZE, *size - RECORD_HEADER_SIZE);
    memcpy(*data, header, sizeof(header));
    return DONE;
}

/* The state of the stream through which record_write_file() writes a payload. */
struct sink {
    int fd;
    size_t length;
    uint32_t sum;
    void (*rest)(void);
};

static ssize_t take_piece(void *cookie, const char *data, size_t size)
{
    struct sink *sink = cookie;
    if (!file_write(sink->fd, data, size))
        return 0; /* fopencookie(3) takes 0 as an error. */
    sink->length += size;
    sink->sum = (uint32_t)crc32_z(sink->sum, (const unsigned char *)data, size);
    if (sink->rest)
        sink->rest();
    return (ssize_t)size;
}

bool record_write_file(int fd, bool (*write_payload)(FILE *, const void *), const void *arg,
                       void (*rest)(void), size_t *size)
{
    static const cookie_io_functions_t functions = {.write = take_piece};
    unsigned char header[RECORD_HEADER_SIZE] = {0};
    char piece[PIECE_SIZE];
    struct sink sink = {.fd = fd, .rest = rest};
    /* Reserve the space for the header, which is written once the length and checksum are known. */
    if (!file_write(fd, (char *)header, sizeof(header)))
        return false;
    FILE *stream = fopencookie(&sink, "w", functions);
    if (!stream)
        return false;
    setvbuf(stream, piece, _IOFBF, sizeof(piece));
    bool whole = write_payload(stream, arg);
    if (fclose(stream) || !whole)
        return false;
    if (sink.length > UINT32_MAX) {
        errno = EFBIG;
        return false;
    }
    make_header(header, sink.length, sink.sum);
    *size = sizeof(header) + sink.length;
    return pwrite(fd, header, sizeof(header), 0) == (ssize_t)sizeof(header);
}

bool record_check(const unsigned char *data, size_t size, size_t *length)
{
    uint32_t payload, sum;
    *length = 0;
    if (size < RECORD_HEADER_SIZE || memcmp(data, magic, sizeof(magic)) != 0)
        return false;
    memcpy(&payload, data + 8, 4);
    memcpy(&sum, data + 12, 4);
    *length = le32toh(payload);
    return size - RECORD_HEADER_SIZE >= *length &&
           crc32_z(0, data + RECORD_HEADER_SIZE, *length) == le32toh(sum);
}

/* The magic starts with "NORIA" and one digit, which is the format's version. */
bool record_is_newer(const unsigned char *data, size_t size)
{
    return size >= 8 && !memcmp(data, magic, 5) && data[5] > magic[5] && data[5] <= '9' &&
           !memcmp(data + 6, magic + 6, 2);
}
