#include "backends/vrrp/model/long_lines.h"

#include <ctype.h>
#include <string.h>

/* keepalived reads a line into 1,024 bytes, which also hold the newline and a zero. */
#define LINE_MOST 1022

/* Return a line's first word, after the condition on keepalived's version that it may have. */
static const char *find_keyword(const char *line)
{
    line += strspn(line, " ");
    if (*line == '@')
        line += strcspn(line, " ");
    return line + strspn(line, " ");
}

enum outcome vrrp_long_lines_check(const char *text, const char *former, struct error *err)
{
    const char *block = text;
    for (const char *line = text, *end; (end = strchr(line, '\n')); line = end + 1) {
        const size_t length = (size_t)(end - line);
        if (isalpha((unsigned char)*line))
            block = line;
        if (length <= LINE_MOST || (former && memmem(former, strlen(former), line, length + 1)))
            continue;
        const char *keyword = find_keyword(line);
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "In keepalived.conf, the line '%.*s' of %.*s would have %zu bytes, but "
                      "keepalived reads only %d. Shorten the setting, or put a long command into "
                      "a script.",
                      (int)strcspn(keyword, " \n"), keyword, (int)strcspn(block, "{\n") - 1, block,
                      length, LINE_MOST);
    }
    return DONE;
}
