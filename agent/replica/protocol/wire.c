#include "agent/replica/protocol/wire.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS_MAX 16

static void add_digits(struct text *out, uint64_t number, char end)
{
    char digits[DIGITS_MAX + 2];
    text_add(out, digits, (size_t)snprintf(digits, sizeof(digits), "%" PRIx64 "%c", number, end));
}

void wire_add_number(struct text *out, uint64_t number)
{
    add_digits(out, number, ' ');
}

void wire_add_string(struct text *out, const char *string)
{
    if (string)
        add_digits(out, strlen(string), ':');
    text_add_string(out, string ? string : "-");
    text_add(out, " ", 1);
}

struct wire_reader wire_open(const void *data, size_t size)
{
    char *copy = malloc(size + 1);
    if (!copy)
        return (struct wire_reader){.bad = true};
    if (size)
        memcpy(copy, data, size);
    copy[size] = '\0';
    return (struct wire_reader){
        .copy = copy, .at = copy, .end = copy + size, .bad = strlen(copy) != size};
}

void wire_close(struct wire_reader *reader)
{
    free(reader->copy);
    *reader = (struct wire_reader){.bad = true};
}

static uint64_t read_digits(struct wire_reader *reader, char end)
{
    const size_t count = reader->bad ? 0 : strspn(reader->at, "0123456789abcdef");
    reader->bad = !count || count > DIGITS_MAX || reader->at[count] != end;
    if (reader->bad)
        return 0;
    const uint64_t number = strtoull(reader->at, NULL, 16);
    reader->at += count + 1;
    return number;
}

uint64_t wire_number(struct wire_reader *reader)
{
    return read_digits(reader, ' ');
}

size_t wire_count(struct wire_reader *reader)
{
    const uint64_t count = wire_number(reader);
    reader->bad = reader->bad || count > (uint64_t)(reader->end - reader->at);
    return reader->bad ? 0 : count;
}

const char *wire_string(struct wire_reader *reader)
{
    if (!reader->bad && !strncmp(reader->at, "- ", 2)) {
        reader->at += 2;
        return NULL;
    }
    const uint64_t length = read_digits(reader, ':');
    char *string = reader->at;
    reader->bad =
        reader->bad || length >= (uint64_t)(reader->end - string) || string[length] != ' ';
    if (reader->bad)
        return NULL;
    string[length] = '\0';
    reader->at += length + 1;
    return string;
}

const char *wire_word(struct wire_reader *reader)
{
    const char *word = wire_string(reader);
    reader->bad = !word;
    return word ? word : "";
}

char *wire_copy(const char *string, bool *failed)
{
    char *copy = string ? strdup(string) : NULL;
    *failed = *failed || (string && !copy);
    return copy;
}
