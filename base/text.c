/*
 * Text that grows.
 */
#include "base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool reserve(struct text *text, size_t more)
{
    size_t needed = text->length + more + 1;
    if (needed <= text->capacity)
        return true;
    size_t capacity = text->capacity ? text->capacity : 512;
    while (capacity < needed)
        capacity *= 2;
    char *data = realloc(text->data, capacity);
    if (!data) {
        if (!text->may_fail)
            out_of_memory();
        text->failed = true;
        return false;
    }
    text->data = data;
    text->capacity = capacity;
    return true;
}

void text_add(struct text *text, const char *bytes, size_t length)
{
    if (!length || text->failed || !reserve(text, length))
        return;
    memcpy(text->data + text->length, bytes, length);
    text->length += length;
    text->data[text->length] = '\0';
}

void text_add_string(struct text *text, const char *string)
{
    text_add(text, string, strlen(string));
}

void text_vprintf(struct text *text, const char *format, va_list args)
{
    char piece[256];
    va_list again;
    va_copy(again, args);
    const int length = vsnprintf(piece, sizeof(piece), format, args);
    if (length < 0)
        text->failed = true;
    else if ((size_t)length < sizeof(piece))
        text_add(text, piece, (size_t)length);
    else if (!text->failed && reserve(text, (size_t)length))
        text->length += vsnprintf(text->data + text->length, (size_t)length + 1, format, again);
    va_end(again);
}

void text_printf(struct text *text, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    text_vprintf(text, format, args);
    va_end(args);
}

const char *text_string(const struct text *text)
{
    return text->length ? text->data : "";
}

void text_join(struct text *text, struct text *rest)
{
    const bool rest_may_fail = rest->may_fail;
    rest->may_fail = text->may_fail; /* The two may change places. */
    text->failed |= rest->failed;
    if (!text->failed && rest->length > text->length && reserve(rest, text->length)) {
        const struct text head = *text;
        memmove(rest->data + head.length, rest->data, rest->length + 1);
        if (head.length)
            memcpy(rest->data, head.data, head.length);
        rest->length += head.length;
        *text = *rest;
        *rest = head;
    } else {
        text_add(text, rest->data, rest->length);
    }
    rest->may_fail = rest_may_fail;
    text_free(rest);
}

void text_drop(struct text *text, size_t length)
{
    if (!length)
        return;
    text->length -= length;
    memmove(text->data, text->data + length, text->length + 1);
}

char *text_take(struct text *text)
{
    char *data = text->failed ? NULL : text->data ? text->data : xstrdup("");
    if (text->failed)
        free(text->data);
    *text = (struct text){.may_fail = text->may_fail};
    return data;
}

void text_free(struct text *text)
{
    free(text->data);
    *text = (struct text){.may_fail = text->may_fail};
}
