#include "backends/health/messages/dns_question.h"

#include <string.h>

#define LABEL_MAX 63
#define ENCODED_MAX 255 /* the longest encoded name, including its length octets */

/* Consume the first label of a name. Return its length, or 0 if it is empty or too long. */
static size_t read_label(const char **name, unsigned char *label)
{
    size_t length = 0;
    const char *at = *name;
    for (; *at && *at != '.'; at++) {
        if (*at == '\\' && at[1])
            at++;
        if (length == LABEL_MAX)
            return 0;
        label[length++] = (unsigned char)*at;
    }
    *name = *at ? at + 1 : at;
    return length;
}

/* Encode a name as length-prefixed labels, ending with the empty root label. */
static size_t write_name(const char *name, unsigned char *to)
{
    size_t size = 0;
    if (!strcmp(name, "."))
        name = "";
    while (*name) {
        unsigned char label[LABEL_MAX];
        size_t length = read_label(&name, label);
        if (!length || size + 1 + length + 1 > ENCODED_MAX)
            return 0;
        to[size] = (unsigned char)length;
        memcpy(to + size + 1, label, length);
        size += 1 + length;
    }
    to[size] = 0;
    return size + 1;
}

size_t dns_question_make(const char *name, int type, unsigned char question[DNS_QUESTION_MAX])
{
    /* Recursion is desired, and there is one question. */
    static const unsigned char header[12] = {[2] = 0x01, [5] = 1};
    size_t size = write_name(name, question + sizeof(header));
    if (!size)
        return 0;
    memcpy(question, header, sizeof(header));
    unsigned char *at = question + sizeof(header) + size;
    memcpy(at, (unsigned char[]){(unsigned char)(type >> 8), (unsigned char)type, 0, 1}, 4);
    return sizeof(header) + size + 4;
}
