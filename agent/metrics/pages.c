#include "agent/metrics/pages.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>
#include <zlib.h>

#include "base/file.h"

#define GZIP_LEAST 1400 /* in bytes; a shorter text fits into one packet anyway */
#define GZIP_LEVEL 4    /* higher levels take longer and hardly compress better */

const struct page *const pages[] = {
    &status_page,
    &changes_page,
    &metrics_page,
    NULL,
};

void page_header(struct page_answer *answer, const char *name, const char *value)
{
    if (answer->header_count == PAGE_HEADERS_MAX)
        return;
    answer->headers[answer->header_count].name = name;
    answer->headers[answer->header_count++].value = value;
}

void page_note(struct page_answer *answer, unsigned status, const char *text)
{
    answer->status = status;
    answer->text = text;
    page_header(answer, "Content-Type", "text/plain; charset=utf-8");
}

int page_memory(void)
{
    return memfd_create("page", MFD_CLOEXEC | MFD_ALLOW_SEALING);
}

void page_seal(int file)
{
    fcntl(file, F_ADD_SEALS, F_SEAL_WRITE | F_SEAL_GROW | F_SEAL_SHRINK | F_SEAL_SEAL);
}

/* Compress a text with gzip, in place. On failure, return false and leave the text unchanged. */
static bool compress_text(struct text *text)
{
    z_stream stream = {0};
    struct text packed = {0};
    if (deflateInit2(&stream, GZIP_LEVEL, Z_DEFLATED, MAX_WBITS + 16, 8, Z_DEFAULT_STRATEGY))
        return false;
    packed.capacity = deflateBound(&stream, text->length);
    packed.data = malloc(packed.capacity);
    stream.next_in = (unsigned char *)text->data;
    stream.avail_in = (unsigned)text->length;
    stream.next_out = (unsigned char *)packed.data;
    stream.avail_out = (unsigned)packed.capacity;
    bool done = packed.data && deflate(&stream, Z_FINISH) == Z_STREAM_END;
    packed.length = stream.total_out;
    deflateEnd(&stream);
    if (done) {
        text_free(text);
        *text = packed;
    } else {
        text_free(&packed);
    }
    return done;
}

bool page_text(const struct page_request *request, const char *type, struct text *text,
               struct page_answer *answer)
{
    bool packed =
        !text->failed && request->gzip && text->length >= GZIP_LEAST && compress_text(text);
    answer->file = text->failed ? -1 : page_memory();
    answer->length = text->length;
    bool written = answer->file >= 0 && file_write(answer->file, text->data, text->length);
    text_free(text);
    if (!written)
        return false;
    page_seal(answer->file);
    page_header(answer, "Content-Type", type);
    page_header(answer, "Vary", "Accept-Encoding, Authorization");
    if (packed)
        page_header(answer, "Content-Encoding", "gzip");
    return true;
}
