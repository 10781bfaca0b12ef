/*
 * Framing.
 */
#include "agent/netconf/wire/frame.h"

#include <stdint.h>
#include <string.h>

#include "base/xml_scan.h"

void frame_add(struct frame_reader *reader, const void *bytes, size_t length)
{
    size_t over = reader->start;
    reader->received.may_fail = true;
    /* To move what is left only when it is the smaller part is to move each byte once or so. */
    if (over > reader->received.length / 2) {
        text_drop(&reader->received, over);
        reader->start = 0;
        reader->position -= over;
        reader->message -= over;
    }
    text_add(&reader->received, bytes, length);
}

size_t frame_waiting(const struct frame_reader *reader)
{
    return reader->received.length - reader->start;
}

/* Hand a message over, and begin the next one behind it; of the two the shorter one is copied. */
static enum frame_result cut(struct frame_reader *reader, size_t length, size_t taken,
                             struct text *message)
{
    struct text *in = &reader->received, copy = {.may_fail = true};
    size_t rest = in->length - taken;
    bool short_one = length && length <= rest;
    text_add(&copy, in->data + (short_one ? reader->start : taken), short_one ? length : rest);
    if (copy.failed)
        return FRAME_NO_MEMORY;
    if (short_one) {
        *message = copy;
        reader->start = taken;
    } else {
        text_drop(in, reader->start);
        *message = *in;
        message->length = length;
        message->data[length] = '\0';
        *in = copy;
        reader->start = 0;
    }
    reader->position = reader->message = reader->start;
    return FRAME_MESSAGE;
}

static const char *end_of_first_tag(const char *at, const char *end);

static const char end_mark[] = "]]>]]>";
#define END_MARK_SIZE (sizeof(end_mark) - 1)

/* Keep nothing of what was handed over or skipped, which may be much. */
static void drop_taken(struct frame_reader *reader)
{
    struct text *in = &reader->received, rest = {.may_fail = true};
    text_add(&rest, in->data + reader->start, in->length - reader->start);
    text_free(in);
    *in = rest;
    reader->start = reader->position = reader->message = 0;
}

/* Drop what has come of a message. Returns whether all of it has. */
static bool skip_to_end_mark(struct frame_reader *reader)
{
    const struct text *in = &reader->received;
    size_t there = in->length - reader->start;
    const char *end = memmem(in->data + reader->start, there, end_mark, END_MARK_SIZE);
    if (end)
        reader->start = (size_t)(end - in->data) + END_MARK_SIZE;
    else if (there >= END_MARK_SIZE)
        reader->start = in->length - END_MARK_SIZE + 1; /* the mark may have begun */
    reader->position = reader->message = reader->start;
    reader->skipping = !end;
    return end;
}

/* Hand over the beginning of a message beyond the limit; what else comes of it is skipped. */
static enum frame_result cut_long(struct frame_reader *reader, size_t length, struct text *message)
{
    const char *start = reader->received.data + reader->start;
    const char *end = end_of_first_tag(start, start + length);
    text_add(message, start, end ? (size_t)(end - start) : 0);
    reader->beyond = false;
    return message->failed ? FRAME_NO_MEMORY : FRAME_TOO_LONG;
}

static enum frame_result next_by_end_mark(struct frame_reader *reader, struct text *message)
{
    const size_t size = END_MARK_SIZE;
    const struct text *in = &reader->received;
    if (reader->skipping && !skip_to_end_mark(reader))
        return FRAME_MORE;
    size_t from = reader->position > reader->start + size ? reader->position - size : reader->start;
    const char *end = memmem(in->data + from, in->length - from, end_mark, size);
    size_t to = end ? (size_t)(end - in->data) : in->length;
    /* Its last bytes may be the beginning of the mark. */
    if (to - reader->start > reader->limit + (end ? 0 : size - 1)) {
        enum frame_result result = cut_long(reader, reader->limit, message);
        skip_to_end_mark(reader);
        drop_taken(reader);
        return result;
    }
    if (end)
        return cut(reader, to - reader->start, to + size, message);
    reader->position = in->length;
    return FRAME_MORE;
}

/*
 * The line before a chunk, "\n#<size>\n", or behind the last one, "\n##\n" (RFC 6242, 4.2).
 * Returns its length, 0 if more is needed, -1 if it is none; *size is 0 for the last.
 */
static int chunk_line(const char *line, size_t length, uint64_t *size)
{
    if ((length > 0 && line[0] != '\n') || (length > 1 && line[1] != '#'))
        return -1;
    if (length < 3)
        return 0;
    *size = 0;
    if (line[2] == '#')
        return length < 4 ? 0 : line[3] == '\n' ? 4 : -1;
    if (line[2] < '1' || line[2] > '9')
        return -1;
    for (size_t i = 2; i < length && i < 13; i++) {
        if (line[i] == '\n')
            return *size <= UINT32_MAX ? (int)i + 1 : -1;
        if (line[i] < '0' || line[i] > '9')
            return -1;
        *size = *size * 10 + (uint64_t)(line[i] - '0');
    }
    return length < 13 ? 0 : -1;
}

/* Take what has come of the present chunk; of a message that is skipped it is dropped. */
static void take_chunk(struct frame_reader *reader)
{
    struct text *in = &reader->received;
    size_t there = in->length - reader->position;
    size_t part = there < reader->remaining ? there : reader->remaining;
    if (part && !reader->skipping) {
        memmove(in->data + reader->message, in->data + reader->position, part);
        reader->message += part;
    }
    reader->position += part;
    reader->remaining -= part;
    if (reader->skipping)
        reader->start = reader->message = reader->position;
    else if (reader->remaining)
        in->length = reader->position = reader->message;
}

/* Whether enough has come of a message beyond the limit for cut_long(). */
static bool shows_its_tag(const struct frame_reader *reader)
{
    const char *start = reader->received.data + reader->start;
    size_t length = reader->message - reader->start;
    return !reader->remaining || length > XML_TAG_MAX || end_of_first_tag(start, start + length);
}

/* Chunks are put together in place: the message grows where it begins in what was received. */
static enum frame_result next_by_chunks(struct frame_reader *reader, struct text *message)
{
    const struct text *in = &reader->received;
    for (;;) {
        take_chunk(reader);
        size_t length = reader->message - reader->start;
        if (reader->beyond && shows_its_tag(reader)) {
            enum frame_result result = cut_long(reader, length, message);
            reader->skipping = true;
            reader->start = reader->position;
            drop_taken(reader);
            return result;
        }
        if (reader->remaining)
            return FRAME_MORE;
        uint64_t size;
        int line = chunk_line(in->data + reader->position, in->length - reader->position, &size);
        if (line <= 0)
            return line ? FRAME_BROKEN : FRAME_MORE;
        reader->position += (size_t)line;
        if (!size && reader->skipping)
            reader->start = reader->message = reader->position;
        else if (!size)
            return length ? cut(reader, length, reader->position, message) : FRAME_BROKEN;
        reader->skipping &= size > 0;
        reader->beyond = !reader->skipping && size > reader->limit - length;
        reader->remaining = size;
    }
}

enum frame_result frame_next(struct frame_reader *reader, bool chunked, struct text *message)
{
    message->may_fail = true;
    if (reader->received.failed)
        return FRAME_NO_MEMORY;
    if (!frame_waiting(reader))
        return FRAME_MORE;
    return chunked ? next_by_chunks(reader, message) : next_by_end_mark(reader, message);
}

/* NULL if the tag has not come as a whole. */
static const char *end_of_first_tag(const char *at, const char *end)
{
    struct xml_tag tag = {0};
    at = xml_first_tag(at, end);
    end = at ? xml_behind_tag(at, end, &tag) : end;
    return tag.whole ? end : NULL;
}

bool frame_envelope(const struct text *message, struct text *envelope)
{
    const char *start = message->data, *end = start + message->length;
    const char *tag = message->length ? xml_first_tag(start, end) : NULL;
    end = tag ? end_of_first_tag(tag, end) : NULL;
    if (!end || end - tag > XML_TAG_MAX)
        return false;
    size_t length = (size_t)(end - tag) - 1;
    text_add(envelope, tag, length - (tag[length - 1] == '/'));
    text_add_string(envelope, "/>");
    return !envelope->failed;
}

bool frame_is_safe(const char *message, size_t length, bool (*well_formed)(void *arg), void *arg)
{
    const char *end = message + length, *at = message, *tag, *other;
    struct xml_tag found = {0};
    for (size_t tags = 0; tags < 2;) {
        tag = memchr(at, '<', (size_t)(end - at));
        if (!tag || end - tag < 2)
            return true;
        other = xml_behind_other(tag, end);
        at = other ? other : xml_behind_tag(tag, end, &found);
        tags += !other;
    }
    if (!xml_is_named(tag, at, "action"))
        return true;
    at += strspn(at, " \t\r\n");
    bool text =
        !found.empty && (at == end || *at != '<' || (end - at > 8 && !memcmp(at, "<![", 3)));
    return !text && well_formed(arg);
}

void frame_strip(struct text *message)
{
    message->length = xml_strip(message->data, message->length);
}
